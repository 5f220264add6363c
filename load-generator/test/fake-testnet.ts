import type { Target } from '@shardnet/node/follow'
import { createHash, createPrivateKey, createPublicKey } from 'node:crypto'
import type { TestContext } from 'node:test'
import { refusalCode } from '@shardnet/client/rpc'
import { deriveAccountTable } from '@shardnet/node/config'
import { ByteWriter, bytesOfHex, hashOfBytes, hexOf, must } from '@shardnet/protocol/primitives'
import {
  type CommitEvent,
  encodeReshardRequest,
  isStopped,
  resultCode,
  writeCommitEvent,
} from '@shardnet/protocol/wire'
import type { LoadNetwork } from '../src/common/network.ts'
import { FakeValidator, type Block, type Pooled } from './fake-validator.ts'
import { LedgerShards } from './ledger-shards.ts'

const TRANSACTION_HEAD = 64
const SIGNATURE = 64

export interface FakeOptions {
  readonly shards: number
  readonly validatorsPerShard: number
  readonly accountsPerShard: number
  readonly blockMs: number
  /** Validators (of every shard) whose digests and events are wrong. */
  readonly byzantine?: readonly number[]
  /** With it, real ledgers execute, whose accounts begin with so much. */
  readonly balance?: number
  /** A drained network with ledgers, whose accounts it inherits. */
  readonly predecessor?: FakeTestnet
}

/**
 * Validators as a client sees them, without any consensus: one chain per shard, real WebSockets,
 * blocks at a fixed pace. It executes nonces exactly once and delivers credits one block later, so
 * that a wrong count cannot pass unseen.
 */
export class FakeTestnet {
  readonly network: LoadNetwork
  readonly targets: Target[] = []
  readonly executedOk = new Set<string>()
  /** By payer, the nonce of each distinct transaction that was ordered, stale ones too. */
  readonly noncesSeen = new Map<string, number[]>()
  readonly shards: LedgerShards | null
  isStalled = false
  /** Shards that make no block. */
  readonly standing = new Set<number>()
  /** Called after each block. */
  onEvent: (event: CommitEvent) => void = () => undefined
  readonly #requests: Uint8Array[] = []
  readonly #options: FakeOptions
  readonly #validators: FakeValidator[][] = []
  readonly #chains: Block[][]
  readonly #credits: { readonly source: number; readonly tag: Uint8Array }[][]
  readonly #timers: NodeJS.Timeout[] = []

  constructor(options: FakeOptions) {
    this.#options = options
    const { shards, validatorsPerShard, accountsPerShard, predecessor } = options
    this.network = {
      name: 'fake',
      networkId:
        predecessor?.successorId ?? hashOfBytes(createHash('sha256').update('fake').digest()),
      shards,
      validatorsPerShard,
      accounts: predecessor?.network.accounts ?? { shards, perShard: accountsPerShard },
      genesisSeed: 'fake',
      accountTable: predecessor?.network.accountTable ?? tableOf(shards, accountsPerShard),
    }
    const origin = predecessor?.shards ?? options.balance
    this.shards = origin === undefined ? null : new LedgerShards(this.network, origin)
    this.#chains = Array.from({ length: shards }, () => [])
    this.#credits = Array.from({ length: shards }, () => [])
  }

  get successorId() {
    return hashOfBytes(createHash('sha256').update(this.network.networkId).digest())
  }

  /** Gives shard 0 the owner's request for a successor of so many shards; null cancels. */
  request(attempt: number, shards: number | null): void {
    const owner = { networkId: this.network.networkId, key: new Uint8Array(32) }
    const successor = shards === null ? null : { networkId: this.successorId, shards }
    this.#requests.push(encodeReshardRequest(owner, { attempt, successor }))
  }

  async start(): Promise<void> {
    const { shards, validatorsPerShard, blockMs, byzantine = [] } = this.#options
    for (let shard = 0; shard < shards; shard++) {
      const committee: FakeValidator[] = []
      for (let validator = 0; validator < validatorsPerShard; validator++) {
        const chain = must(this.#chains[shard], 'a chain')
        const each = new FakeValidator(
          { networkId: this.network.networkId, shard, validator },
          chain,
          byzantine.includes(validator),
        )
        await each.start(0)
        committee.push(each)
        this.targets.push({ shard, validator, httpAddress: `127.0.0.1:${each.port}` })
      }
      this.#validators.push(committee)
      this.#timers.push(setInterval(() => this.#makeBlock(shard), blockMs))
    }
  }

  validator(shard: number, validator: number): FakeValidator {
    return must(this.#validators[shard]?.[validator], 'a validator')
  }

  async stop(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer)
    await Promise.all(this.#validators.flat().map((validator) => validator.stop()))
  }

  #makeBlock(shard: number): void {
    const committee = must(this.#validators[shard], 'a committee')
    const running = committee.filter((validator) => validator.isRunning)
    // A quorum of four with one faulty is three.
    if (this.isStalled || this.standing.has(shard) || running.length * 3 <= committee.length * 2)
      return
    const chain = must(this.#chains[shard], 'a chain')
    const height = chain.length + 1
    const pools = running.map((validator) => validator.takePool())
    const transactions = pools.flat().map(({ bytes }) => bytes)
    if (shard === 0) transactions.unshift(...this.#requests.splice(0))
    const event = this.shards?.execute(shard, transactions) ?? this.#eventOf(shard, height, pools)
    const writer = new ByteWriter(1_024)
    writeCommitEvent(writer, event)
    const block = { height, bytes: writer.finish() }
    chain.push(block)
    for (const validator of running) {
      if (event.drain !== undefined)
        validator.refuseWith = isStopped(event.drain) ? refusalCode.RESHARDING : 0
      validator.announce(block)
    }
    this.onEvent(event)
  }

  #eventOf(shard: number, height: number, pools: readonly (readonly Pooled[])[]): CommitEvent {
    const batches = pools.flatMap((pool) => this.#batchOf(shard, height, pool))
    const credits = must(this.#credits[shard], 'credits').splice(0)
    return {
      shard,
      height,
      view: height,
      blockHash: hashOfBytes(createHash('sha256').update(`${shard}/${height}`).digest()),
      timeMs: height,
      batches,
      credits: creditOutcomes(credits),
      configuration: 0,
      forfeits: new Uint8Array(0),
      decisions: [],
    }
  }

  #batchOf(
    shard: number,
    height: number,
    pool: readonly Pooled[],
  ): CommitEvent['batches'][number][] {
    if (pool.length === 0) return []
    const tags = new Uint8Array(pool.length * 8)
    const results = new Uint8Array(pool.length)
    pool.forEach(({ bytes }, i) => {
      tags.set(bytes.subarray(bytes.length - SIGNATURE, bytes.length - SIGNATURE + 8), i * 8)
      results[i] = this.#execute(shard, height, bytes)
    })
    const author = pool[0]?.validator ?? 0
    const reads = new Uint8Array(0)
    return [{ author, sequence: height, count: pool.length, tags, results, reads }]
  }

  #execute(shard: number, height: number, bytes: Uint8Array): number {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    const payer = hexOf(bytes.subarray(8, 40))
    const nonce = view.getUint32(44)
    if (height > view.getUint32(48)) return resultCode.expired
    const tag = bytes.slice(bytes.length - SIGNATURE, bytes.length - SIGNATURE + 8)
    if (this.executedOk.has(hexOf(tag))) return resultCode.stale
    const seen = this.noncesSeen.get(payer) ?? []
    this.noncesSeen.set(payer, [...seen, nonce])
    if (seen.includes(nonce)) return resultCode.stale
    this.executedOk.add(hexOf(tag))
    const payeeShard = Math.floor(
      (view.getUint16(TRANSACTION_HEAD) * this.#options.shards) / 65_536,
    )
    if (payeeShard !== shard)
      must(this.#credits[payeeShard], 'credits').push({ source: shard, tag })
    return resultCode.ok
  }
}

/** A running testnet, by default two shards of four, that stops at the end of the test. */
export async function fakeTestnet(
  t: TestContext,
  options: Partial<FakeOptions> = {},
): Promise<FakeTestnet> {
  const size = { shards: 2, validatorsPerShard: 4, accountsPerShard: 50 }
  const testnet = new FakeTestnet({ ...size, blockMs: 40, ...options })
  await testnet.start()
  t.after(() => testnet.stop())
  return testnet
}

function creditOutcomes(
  credits: readonly { readonly source: number; readonly tag: Uint8Array }[],
): CommitEvent['credits'] {
  const sources = [...new Set(credits.map((credit) => credit.source))].toSorted((a, b) => a - b)
  return sources.map((source) => {
    const tags = credits.filter((credit) => credit.source === source).map((credit) => credit.tag)
    return { source, first: 0, count: tags.length, tags: new Uint8Array(Buffer.concat(tags)) }
  })
}

function tableOf(shards: number, perShard: number): Uint8Array {
  const prefix = bytesOfHex('302e020100300506032b657004220420')
  return deriveAccountTable({ seed: 'fake', shards, perShard }, (seeds) => {
    const keys = new Uint8Array(seeds.length)
    for (let i = 0; i < seeds.length; i += 32) {
      const der = Buffer.concat([prefix, seeds.subarray(i, i + 32)])
      const key = createPublicKey(createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }))
      keys.set(key.export({ format: 'der', type: 'spki' }).subarray(-32), i)
    }
    return keys
  })
}
