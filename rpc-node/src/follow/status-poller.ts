import { RpcCallError, RpcClient } from '@shardnet/client/rpc'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import type { Network } from './network.ts'
import { historyAfter, type PolledStatus, type StatusHistory } from './steady-status.ts'

const ANSWER = { timeoutMs: 2_500, answerBytesMax: 16_384 }
/** The time between two rounds, which grows with the number of validators. */
const PERIOD_MS = { least: 900, perValidator: 8, most: 4_000 }
/** How long an overview waits for a round, so that a validator that hangs does not hold it up. */
const WAIT_MS = 300

/** Polls the status of a network's validators, but only while somebody looks at the page. */
export class StatusPoller {
  readonly #network: Network
  readonly #periodMs: number
  readonly #answers = new Map<string, StatusHistory>()
  readonly #pending = new Set<string>()
  #round = { atMs: -Infinity, settled: Promise.resolve() }

  constructor(network: Network) {
    const { shards, validatorsPerShard } = network.description
    const { least, perValidator, most } = PERIOD_MS
    this.#network = network
    this.#periodMs = Math.min(most, Math.max(least, perValidator * shards * validatorsPerShard))
  }

  /** Starts a round if one is due. Resolves when its answers are here, or after a short time. */
  refresh(): Promise<void> {
    const atMs = performance.now()
    const network = this.#network
    if (network.isFollowed && atMs - this.#round.atMs >= this.#periodMs) {
      const asked = network.shards.flatMap((shard) => network.membersOf(shard))
      const settled = new Promise<void>((resolve) => {
        setTimeout(resolve, WAIT_MS).unref()
        void Promise.all(asked.map((id) => this.#ask(id))).then(() => resolve())
      })
      this.#round = { atMs, settled }
    }
    return this.#round.settled
  }

  /** The validator's steady status; undefined if it has no address, or was not asked lately. */
  statusOf(id: Seat): PolledStatus | undefined {
    return this.#historyOf(id)?.status
  }

  #historyOf(id: Seat): StatusHistory | undefined {
    const known = this.#answers.get(seatName(id))
    const ageMsMax = 2 * (this.#periodMs + ANSWER.timeoutMs)
    return known && performance.now() - known.atMs <= ageMsMax ? known : undefined
  }

  async #ask(id: Seat): Promise<void> {
    const [name, address] = [seatName(id), this.#network.addressOf(id)]
    if (address === null || this.#pending.has(name)) return
    this.#pending.add(name)
    const status = await new RpcClient(address).status(ANSWER).then(
      ({ networkId, notReady, disk, cpuWait = 0, messages }): PolledStatus =>
        networkId === this.#network.id
          ? { kind: 'answered', notReady: notReady?.slice(0, 200) ?? null, disk, cpuWait, messages }
          : { kind: 'unreachable' },
      (error: unknown): PolledStatus => {
        if (!(error instanceof RpcCallError)) throw error
        return { kind: error.failure.kind === 'unreachable' ? 'unreachable' : 'silent' }
      },
    )
    this.#pending.delete(name)
    this.#answers.set(name, historyAfter(this.#historyOf(id), status, performance.now()))
  }
}
