import { type KeyObject, sign } from 'node:crypto'
import blst from '@chainsafe/blst'
import {
  ACCOUNTS_PER_SHARD,
  BALANCE,
  type LargeScaleGenesis,
  type LargeScalePlan,
  type Signer,
} from '@shardnet/model/parts'
import {
  resolveCertificateScheme,
  accountSeed,
  sliceShardAccounts,
  hashAccountTable,
  buildGenesisCommittees,
  createGenesis,
  createRootSecret,
  deriveAccountTable,
  type GenesisWithKeys,
  computeNetworkId,
  privateKeyOfSeed,
} from '@shardnet/node/config'
import { createCrypto } from '@shardnet/node/parts'
import { SignatureKernel } from '@shardnet/node/signatures'
import { bytesOfHash, type CryptoPort, hexOf, joinBytes, must } from '@shardnet/protocol/primitives'
import { type Seat, seatName, SIGNATURE_BYTES } from '@shardnet/protocol/wire'

/** The order of the groups of BLS12-381. */
const ORDER = 0x73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001n

/** A network that both the simulation and a real validator can run. */
export interface RealNetwork extends GenesisWithKeys {
  readonly table: Uint8Array
}

/** Real keys and proofs of possession for every seat, and the plan's protocol parameters. */
export function createRealNetwork(plan: LargeScalePlan): RealNetwork {
  const { shards, size, timing, batchAgeMs } = plan
  const seed = `calibration ${plan.seed}`
  const kernel = SignatureKernel.load()
  const table = deriveAccountTable({ seed, shards, perShard: ACCOUNTS_PER_SHARD }, (seeds) =>
    kernel.derivePublicKeys(seeds),
  )
  const tableHash = hashAccountTable(table)
  const created = createGenesis({
    seed,
    shards,
    validatorsPerShard: size,
    // The validator waits for its connections, and for nothing at all after the replay.
    protocol: { ...timing, viewTimeoutMs: 600_000, batchAgeMs, epochBlocks: 0 },
    accounts: { perShard: ACCOUNTS_PER_SHARD, balance: String(BALANCE), tableHash },
    rootSecret: createRootSecret(),
  })
  return { ...created, table }
}

/** That network as a simulation needs it. */
export function simulatedGenesisOf(network: RealNetwork, signer: Signer): LargeScaleGenesis {
  const committees = buildGenesisCommittees(network.genesis)
  return {
    networkId: computeNetworkId(network.genesis),
    committees,
    committeeSizes: committees.map(({ members }) => members.length),
    accounts: committees.map((_, shard) =>
      sliceShardAccounts(network.table, ACCOUNTS_PER_SHARD, shard),
    ),
    signer,
  }
}

/**
 * Real signatures for all members and clients. Only the `timed` member verifies, which is enough
 * where all are honest, and the CPU time of its calls is measured.
 */
export class RealSigner implements Signer {
  /** Of the timed member's calls so far, in all threads. */
  spentMs = 0
  readonly #network: RealNetwork
  readonly #networkId: Uint8Array
  readonly #timed: Seat
  readonly #accountKeys = new Map<number, KeyObject>()

  constructor(network: RealNetwork, timed: Seat) {
    this.#network = network
    this.#networkId = bytesOfHash(computeNetworkId(network.genesis))
    this.#timed = timed
  }

  cryptoOf(seat: Seat): CryptoPort {
    const port = createCrypto(
      this.#keysOf(seat.shard, seat.validator),
      resolveCertificateScheme(this.#network.genesis),
    )
    if (seatName(seat) !== seatName(this.#timed))
      return { ...port, verifyAggregate: () => true, verifyPeer: () => true }
    return new Proxy(port, {
      get:
        (_, name: keyof CryptoPort) =>
        (...given: unknown[]) => {
          const before = process.cpuUsage()
          const answer: unknown = Reflect.apply(must(port[name], 'a port has calls'), port, given)
          const { user, system } = process.cpuUsage(before)
          this.spentMs += (user + system) / 1_000
          return answer
        },
    })
  }

  signTogether(shard: number, validators: readonly number[], preimage: Uint8Array): Uint8Array {
    if (resolveCertificateScheme(this.#network.genesis) === 'ed25519')
      return joinBytes(
        validators.map((each) =>
          createCrypto(this.#keysOf(shard, each), 'ed25519').signVote(preimage),
        ),
      )
    // One signature under the sum of the secrets is the sum of their signatures.
    let sum = 0n
    for (const validator of validators)
      sum += BigInt(`0x${hexOf(this.#keysOf(shard, validator).blsSecret.reveal())}`)
    const secret = Buffer.from((sum % ORDER).toString(16).padStart(64, '0'), 'hex')
    return blst.SecretKey.fromBytes(secret).sign(preimage).toBytes()
  }

  signTransfer(shard: number, account: number, transfer: Uint8Array): void {
    const end = transfer.length - SIGNATURE_BYTES
    const signed = joinBytes([this.#networkId, transfer.subarray(0, end)])
    transfer.set(sign(null, signed, this.#accountKeyOf(shard, account)), end)
  }

  #accountKeyOf(shard: number, account: number): KeyObject {
    const index = shard * ACCOUNTS_PER_SHARD + account
    const known = this.#accountKeys.get(index)
    if (known !== undefined) return known
    const key = privateKeyOfSeed(accountSeed(this.#network.genesis.seed, shard, account))
    this.#accountKeys.set(index, key)
    return key
  }

  #keysOf(shard: number, validator: number) {
    return must(this.#network.keys[shard]?.[validator], 'a seat has keys')
  }
}
