/** Runs an application on chains in memory, with the engine and the gateways of a testnet. */
import assert from 'node:assert/strict'
import { ContractAddress, Hash, Rlp } from 'ox'
import {
  bytesOf,
  type Candidate,
  candidateOf,
  hexOf,
  MemoryChains,
  TEST_PARAMETERS,
} from '@shardnet/node/evm-fixtures'
import { loadEvmEngine, readAccount } from '@shardnet/node/evm'
import type { EvmOutput, ExecutedEvmBlock } from '@shardnet/protocol/evm'
import { must, Random } from '@shardnet/protocol/primitives'
import { resultCode } from '@shardnet/protocol/wire'
import type { Outcome } from '../../src/drivers/chain/chain.ts'
import {
  ApplicationRun,
  type Chains,
  type Transaction,
} from '../../src/drivers/evm/application-run.ts'
import type { ScenarioResult } from '../../src/result/scenario-shape.ts'
import type { Application, Artefact, Hex } from '../../src/workload/api/application.ts'

const SENDERS = 10
const DEPLOYMENT_GAS = 8_000_000n
const BLOCKS_MAX = 1_000

/** The size of a run in memory. Each block is one second after the one before. */
export interface MemoryOptions {
  /** 2 by default. */
  readonly chains?: number
  /** The number of draws; 200 by default. */
  readonly arrivals?: number
  /** The draws for each block, which therefore race with each other; 5 by default. */
  readonly perBlock?: number
  readonly seed?: number
  /** 0.3 by default. */
  readonly crossShard?: number
  /** Replaces each artefact that is deployed, for example by one with a seeded bug. */
  readonly replace?: (artefact: Artefact) => Artefact
}

/** What became of a run's draws and of its invariant. */
export interface MemoryResult {
  readonly scenario: ScenarioResult | null
  /** By function name, the number of draws that succeeded. */
  readonly succeeded: Readonly<Record<string, number>>
  /** The number of draws with `mayRevert` that reverted. */
  readonly lostRaces: number
  /** The function names of the other draws that reverted, or whose delivery failed. */
  readonly failed: readonly string[]
}

/** Sets an application up, draws its transactions, closes it, and checks its invariant. */
export async function runInMemory(
  application: Application,
  options: MemoryOptions = {},
): Promise<MemoryResult> {
  const { arrivals = 200, perBlock = 5, seed = 1, crossShard = 0.3, replace } = options
  const world = new World(options.chains ?? 2, new Random(seed, 'delays'))
  const { run } = world
  const replaced: Application = (context) =>
    application({
      ...context,
      deploy: (chain, artefact, args) =>
        context.deploy(chain, replace?.(artefact) ?? artefact, args),
    })
  const random = new Random(seed, 'application')
  await run.setUp(replaced, { random, crossShard, options: {} })
  const drawn = Array.from({ length: arrivals }, (_, index) => {
    if (index % perBlock === 0) world.step()
    const transaction = run.draw((index * 1_000) / perBlock)
    return { id: world.submit(transaction), call: must(transaction.call, 'a draw is a call') }
  })
  await world.until(run.isSettled)
  const succeeded: Record<string, number> = {}
  const failures = drawn.filter(({ id, call: { name } }) => {
    const hasSucceeded = world.hasSucceeded.get(id)?.() === true
    if (hasSucceeded) succeeded[name] = (succeeded[name] ?? 0) + 1
    return !hasSucceeded
  })
  const failed = failures.flatMap(({ call }) => (call.mayRevert === true ? [] : call.name))
  const lostRaces = failures.length - failed.length
  return { scenario: await run.conclude(), succeeded, lostRaces, failed }
}

/** Chains whose deliveries, and whose blocks on their way to the application, are delayed. */
class World implements Chains {
  readonly chainIds: readonly bigint[]
  readonly senders: readonly (readonly Hex[])[]
  readonly run: ApplicationRun
  readonly hasSucceeded = new Map<string, () => boolean>()
  readonly #chains: MemoryChains
  readonly #random: Random
  readonly #nonces = new Map<Hex, bigint>()
  readonly #created = new Map<string, Hex>()
  readonly #unseen: ExecutedEvmBlock[][]
  #candidates: Candidate[] = []
  #messages: EvmOutput['posts'] = []
  #time = 1_800_000_000

  constructor(chains: number, random: Random) {
    this.chainIds = Array.from({ length: chains }, (_, i) => BigInt(TEST_PARAMETERS.chainId + i))
    this.senders = this.chainIds.map((id) =>
      Array.from({ length: SENDERS }, (_, i): Hex => `0x${`${id}${i}`.padStart(40, 'a')}`),
    )
    const funded = this.senders.flat().map((each) => [each, { balance: `0x1${'0'.repeat(18)}` }])
    const alloc = Object.fromEntries(funded)
    this.#chains = new MemoryChains({ ...TEST_PARAMETERS, chains, alloc })
    this.#random = random
    this.#unseen = this.chainIds.map(() => [])
    this.run = new ApplicationRun('application', this)
  }

  submit(transaction: Transaction): string {
    const { chain, sender, draft, gas = DEPLOYMENT_GAS } = transaction
    const from = must(this.senders[chain]?.[sender], 'a sender')
    const nonce = this.#nonces.get(from) ?? 0n
    const candidate = candidateOf(from, { ...draft, gas, nonce }, chain)
    const id = idOf(candidate)
    if (draft.to === undefined) this.#created.set(id, ContractAddress.fromCreate({ from, nonce }))
    this.#nonces.set(from, nonce + 1n)
    this.#candidates.push(candidate)
    this.run.track(id, transaction)
    return id
  }

  step(): void {
    const { parameters, read, cells, blocks } = this.#chains
    const deliveries = this.#messages.slice(0, this.#random.below(2 * this.#messages.length + 1))
    const input = { ...this.#chains.inputOf(this.#candidates, ++this.#time), deliveries }
    const output = loadEvmEngine().execute(parameters, input, read)
    this.#messages = [...this.#messages.slice(output.delivered), ...output.posts]
    this.#candidates = this.#candidates.filter((_, index) => {
      const result = output.results[index]
      if (result === resultCode.deferred || result === resultCode.ahead) return true
      assert(result === resultCode.ok || result === resultCode.reverted, `result code ${result}`)
      return false
    })
    for (const block of output.blocks) {
      for (const { key, value } of block.writes) cells.set(hexOf(key), value)
      blocks.push(block)
      this.#unseen[block.chain]?.push(block)
    }
    for (const unseen of this.#unseen)
      if (this.#random.chance(0.7)) for (const block of unseen.splice(0)) this.#show(block)
  }

  async send(transactions: readonly Transaction[]): Promise<void> {
    for (const transaction of transactions) this.submit(transaction)
  }

  async until(holds: () => boolean): Promise<void> {
    for (let blocks = 0; !holds(); blocks++) {
      assert(blocks < BLOCKS_MAX, 'the chains do not come to rest')
      this.step()
    }
  }

  async call(chain: number, to: Hex, data: Hex): Promise<Hex> {
    const result = this.#chains.call({ chain, to: bytesOf(to), data: bytesOf(data) })
    assert(result.kind === 'returned', `a view has ${result.kind}`)
    return hexOf(result.output)
  }

  readonly balance = async (chain: number, address: Hex): Promise<bigint> =>
    readAccount(chain, bytesOf(address), this.#chains.read).balance

  readonly wait = async (seconds: number): Promise<void> => {
    this.#time += seconds
  }

  #show({ chain, transactions, receipts, timestamp }: ExecutedEvmBlock): void {
    for (const [index, transaction] of transactions.entries()) {
      const receipt = must(receipts[index], 'each transaction has a receipt').subarray(1)
      const [status, , , logs] = Rlp.toHex(receipt) as [Hex, Hex, Hex, [Hex, Hex[], Hex][]]
      const id = idOf(transaction)
      const outcome: Outcome = {
        id,
        failure: status === '0x01' ? null : 'reverted',
        logs: logs.map(([address, topics, data]) => ({ address, topics, data })),
        created: this.#created.get(id),
      }
      const crossings = this.run.onOutcome(chain, outcome, timestamp, 0)
      const isDelivered = () => crossings.every(({ end }) => end?.isDelivered === true)
      this.hasSucceeded.set(id, () => outcome.failure === null && isDelivered())
    }
  }
}

/** All candidates have the same false signature, so their bytes do not tell the senders apart. */
function idOf({ sender, raw }: Pick<Candidate, 'sender' | 'raw'>): Hex {
  return Hash.keccak256(Buffer.concat([sender, raw]), { as: 'Hex' })
}
