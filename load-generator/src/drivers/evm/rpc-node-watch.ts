import { z } from 'zod'
import type { Clock } from '../../engine/driver.ts'
import type { RunEvent } from '../../result/event-shape.ts'
import type { LoadFigures } from '../../result/result.ts'

const POLL_EVERY_MS = 1_000
const ANSWER_MS = 10_000

/** The fields of the RPC node's `/api/overview` that a load reads. */
const Overview = z.object({
  nowMs: z.number(),
  network: z.object({ shards: z.int().min(1) }).nullish(),
  shards: z.array(z.object({ validators: z.array(z.object({ name: z.string() })) })),
  chains: z.array(
    z.object({
      shard: z.int(),
      head: z.object({ number: z.int() }).nullable(),
      confirmed: z.int(),
    }),
  ),
  periods: z.array(
    z.object({
      kind: z.string(),
      label: z.string(),
      fromMs: z.number(),
      untilMs: z.number().nullable(),
    }),
  ),
})
type Overview = z.infer<typeof Overview>

/**
 * Polls a testnet's RPC node once a second for facts that Ethereum's methods do not give: whether
 * it keeps up with the validators, which of them serve each chain, and when the testnet is
 * resharded.
 */
export class RpcNodeWatch {
  /** The changes of the committees, with each chain's place in the load as its shard. */
  readonly committees: NonNullable<LoadFigures['committees']> = []
  readonly #url: string
  readonly #chains: readonly number[]
  readonly #clock: Clock
  readonly #abort = new AbortController()
  /** The reshardings during the run, by their start on the RPC node's clock. */
  readonly #reshardings = new Map<number, RunEvent>()
  #previous: Overview | null = null
  #compared = 0
  #behind = 0
  #nextPollMs = 0

  /** @param chains the indexes of the chains that take load. */
  constructor(rpcNodeUrl: string, chains: readonly number[], clock: Clock) {
    this.#chains = chains
    this.#url = `${rpcNodeUrl}/api/overview`
    this.#clock = clock
  }

  /**
   * The share of the polls at which the RPC node had not yet executed a block that the validators
   * had confirmed at the poll before. It is null without two answers.
   */
  get behindShare(): number | null {
    return this.#compared === 0 ? null : this.#behind / this.#compared
  }

  /** The testnet's present number of shards, if the RPC node has told it. */
  get shards(): number | undefined {
    return this.#previous?.network?.shards
  }

  get events(): RunEvent[] {
    return [...this.#reshardings.values()]
  }

  /** Starts a poll of the RPC node if one is due and none is under way. */
  sweep(): void {
    if (this.#clock.nowMs() >= this.#nextPollMs) void this.#poll()
  }

  close(): void {
    this.#abort.abort()
  }

  async #poll(): Promise<void> {
    this.#nextPollMs = Number.POSITIVE_INFINITY
    const signal = AbortSignal.any([this.#abort.signal, AbortSignal.timeout(ANSWER_MS)])
    // The drivers of the chains report an RPC node that does not answer.
    const body = await fetch(this.#url, { signal })
      .then((response) => response.json())
      .catch(() => null)
    const { data } = Overview.safeParse(body)
    if (data !== undefined) this.#observe(data)
    this.#nextPollMs = this.#clock.nowMs() + POLL_EVERY_MS
  }

  #observe(seen: Overview): void {
    const before = this.#previous?.chains
    this.#previous = seen
    if (before !== undefined) {
      const isBehind = seen.chains.some(
        ({ head }, index) => (head?.number ?? 0) < (before[index]?.confirmed ?? 0),
      )
      this.#compared += 1
      this.#behind += Number(isBehind)
    }
    this.#recordCommittees(seen)
    const startMs = seen.nowMs - this.#clock.nowMs()
    for (const { kind, label, fromMs, untilMs } of seen.periods) {
      const times = {
        atMs: Math.max(0, fromMs - startMs),
        untilMs: (untilMs ?? seen.nowMs) - startMs,
      }
      if (kind === 'resharding' && times.untilMs > 0)
        this.#reshardings.set(fromMs, {
          kind: 'pause',
          ...times,
          text: `Resharding: ${label}, with the start of the new validators`,
        })
    }
  }

  #recordCommittees({ shards, chains }: Overview): void {
    for (const [shard, index] of this.#chains.entries()) {
      const members = shards[chains[index]?.shard ?? -1]?.validators.map(({ name }) => name)
      const before = this.committees.findLast((each) => each.shard === shard)
      if (members === undefined || members.join() === before?.members.join()) continue
      this.committees.push({ atMs: before ? this.#clock.nowMs() : 0, shard, members })
    }
  }
}
