import { type Answer, type History, updatePollHistory, type Reply } from './history.ts'
import { extendTimeoutIfCpuStarved, measureCpuStarvation } from './judge.ts'

/** A validator whose status is polled. `address` is the `host:port` of its RPC. */
export interface PollTarget {
  readonly name: string
  readonly address: string
  /**
   * The id of the network that a polled validator should belong to. If given, an answer of another
   * network counts as a refusal, since ports are reused.
   */
  readonly networkId?: string
}

const ANSWER_MS = 3_000
/** The largest answer to `shardnet_status` that is read. */
export const STATUS_BYTES_MAX = 16_384

/** Polls `shardnet_status`, which wakes no sleeping shard, and keeps each validator's history. */
export class Poller {
  readonly #histories = new Map<string, History>()
  readonly #pending = new Map<string, Promise<void>>()

  /** The history of status polls of each validator with a finished poll, by name. */
  get histories(): ReadonlyMap<string, History> {
    return this.#histories
  }

  /** Returns a validator's answer to its latest poll; undefined if it did not answer. */
  latestAnswer(name: string): Answer | undefined {
    const reply = this.#histories.get(name)?.reply
    return typeof reply === 'string' ? undefined : reply
  }

  /**
   * Polls the status of these validators, and drops the histories of all others. Each reply counts
   * as soon as it arrives, and a validator's open request is awaited and not repeated. Resolves
   * within 3 s, or 9 s if validators are short of CPU.
   */
  async poll(targets: readonly PollTarget[]): Promise<void> {
    const names = new Set(targets.map(({ name }) => name))
    for (const name of this.#histories.keys()) if (!names.has(name)) this.#histories.delete(name)
    for (const target of targets)
      if (!this.#pending.has(target.name)) this.#pending.set(target.name, this.#ask(target))
    await Promise.all(targets.flatMap(({ name }) => this.#pending.get(name) ?? []))
  }

  async #ask(target: PollTarget): Promise<void> {
    const { name } = target
    const atMs = Date.now()
    const starvation = measureCpuStarvation([this.#histories.get(name)?.last?.answer ?? {}])
    try {
      const reply = await fetchReply(target, extendTimeoutIfCpuStarved(ANSWER_MS, starvation))
      this.#histories.set(name, updatePollHistory(this.#histories.get(name), reply, atMs))
    } finally {
      this.#pending.delete(name)
    }
  }
}

async function fetchReply({ address, networkId }: PollTarget, timeoutMs: number): Promise<Reply> {
  // A supervisor that never polls does not pay for loading the client.
  const { RpcCallError, RpcClient } = await import('@shardnet/client/rpc')
  try {
    const limits = { timeoutMs, answerBytesMax: STATUS_BYTES_MAX }
    const answer = await new RpcClient(address).status(limits)
    return answer.networkId === (networkId ?? answer.networkId) ? answer : 'refused'
  } catch (error) {
    if (!(error instanceof RpcCallError)) throw error
    return error.failure.kind === 'unreachable' ? 'refused' : 'silent'
  }
}
