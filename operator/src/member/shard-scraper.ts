import { stallAfterMsOf } from '@shardnet/client/genesis'
import { PORTS, validatorHost } from '../objects/names.ts'
import { commitStateOf, patienceMsOf, reachedByAThird } from '@shardnet/node/commit-state'
import {
  type CommitWatch,
  commitWatchAfter,
  observationOfWatch,
} from '../plan/shard/commit-watch.ts'
import { figuresOf, recentReadings, type ShardReading } from '../plan/shard/shard-figures.ts'
import { type ShardPlan, validatorsOf } from '../plan/network/shard-plan.ts'
import { type Figures, NO_FIGURES, type SeatsReport } from '../plan/shard/shard-snapshot.ts'
import { ANSWER_MS, type Scrape, scrapeValidator } from './validator-scrape.ts'

interface Memory {
  /** The recent readings, oldest first. */
  readonly readings: readonly ShardReading[]
  readonly figures: Figures
  readonly commits: CommitWatch
  readonly rounds: number
  readonly pauseMs: number
}

const PAUSE_MS = { committing: 10_000, troubled: 4_000, unknown: 1_000 } as const
/** The longest poll interval, reached by validators that never answer, such as fake ones. */
const PAUSE_MS_MAX = 600_000
/** How many validators of a shard are asked, and how many while something is wrong. */
const ASKED = { usually: 4, troubled: 12 } as const

/** Asks validators for their figures, by the names that their headless Service gives them. */
export class ShardScraper {
  readonly #memories = new Map<string, Memory>()

  /**
   * The figures of a shard and whether it commits, fresh or from the last time.
   * @param key `namespace/name` of the Shard
   */
  async observe(
    key: string,
    shard: ShardPlan,
    set: SeatsReport & { readonly ready: number; readonly wasReached: boolean },
  ): Promise<Pick<Memory, 'figures' | 'commits'>> {
    const known = this.#memories.get(key)
    if (known !== undefined && this.dueInMs(key, set.ready) > 0) return known
    const asked = namesToAsk(set.committee ?? validatorsOf(shard).map(({ name }) => name), known)
    const atMs = Date.now()
    const answerMs = patienceMsOf(ANSWER_MS, known?.commits.starvation)
    const scrapes = await readingsOf(asked, key.split('/')[0] ?? '', answerMs)
    const names = asked.filter((name) => !isMoving(scrapes.get(name), shard, set))
    const reading = { atMs, of: new Map([...scrapes].filter(([name]) => names.includes(name))) }
    const of = new Map(names.map((name) => [name, reading.of.get(name)?.height ?? null]))
    const stalledMs = stallAfterMsOf(shard.network.protocol, shard.network.validatorsPerShard)
    const lowOnDisk = names.filter((name) => reading.of.get(name)?.isDiskLow)
    const cpuWaits = [...reading.of.values()].map(({ cpuWait }) => cpuWait)
    const heights = { atMs, of, lowOnDisk, cpuWaits, ready: set.ready }
    const commits = commitWatchAfter(known?.commits ?? null, heights, stalledMs)
    const rounds = (known?.rounds ?? 0) + 1
    const pauseMs =
      commits.answered === null && !set.wasReached
        ? Math.min(PAUSE_MS_MAX, PAUSE_MS.troubled * 2 ** (rounds - 1))
        : pauseMsOf(commits, stalledMs)
    const earlier = recentReadings(known?.readings ?? [], atMs)
    const figures = figuresOf(earlier, reading, known?.figures ?? NO_FIGURES)
    const memory = { readings: [...earlier, reading], figures, commits, rounds, pauseMs }
    this.#memories.set(key, memory)
    return memory
  }

  /** After how long the validators are asked again; soon when pods came or went since. */
  dueInMs(key: string, ready: number): number {
    const known = this.#memories.get(key)
    if (known === undefined) return Number.POSITIVE_INFINITY
    const { answered, last } = known.commits
    const pauseMs = answered !== null && ready !== last.ready ? PAUSE_MS.unknown : known.pauseMs
    return last.atMs + pauseMs - Date.now()
  }

  forget(key: string): void {
    this.#memories.delete(key)
  }
}

/** Whether a validator is still in its former shard, or has no state of this one yet. */
function isMoving(scrape: Scrape | undefined, { shard }: ShardPlan, seats: SeatsReport): boolean {
  if (scrape === undefined) return false
  return (
    (scrape.shard ?? shard) !== shard || (scrape.height === 0 && (seats.configuration ?? 0) > 0)
  )
}

function pauseMsOf(commits: CommitWatch, stalledMs: number): number {
  const state = commitStateOf(observationOfWatch(commits, { needed: 0, ready: 0 }), stalledMs)
  if (state === 'unknown' && !commits.isSilent) return PAUSE_MS.unknown
  return isWell(commits) ? PAUSE_MS.committing : PAUSE_MS.troubled
}

function isWell({ last, riseTimesMs, suspects }: CommitWatch): boolean {
  return riseTimesMs[0] === last.atMs && suspects.size === 0
}

/**
 * Chooses the validators to scrape: a sample of the committee that shifts by one in each round, and
 * from the last round the suspects and one validator that was not behind. Rates and suspicions need
 * two answers of the same validator.
 */
export function namesToAsk(
  all: readonly string[],
  known: Pick<Memory, 'readings' | 'commits' | 'rounds'> | undefined,
): readonly string[] {
  const count = known === undefined || isWell(known.commits) ? ASKED.usually : ASKED.troubled
  const spread = Array.from({ length: count }, (_, index) => {
    const place = (known?.rounds ?? 0) + Math.floor((index * all.length) / count)
    return all[place % all.length] ?? []
  })
  const answers = [...(known?.readings.at(-1)?.of ?? [])]
  const upToDate = reachedByAThird(answers, ([, reading]) => reading.executedHeight)?.[0] ?? []
  const suspects = [...(known?.commits.suspects.keys() ?? [])].slice(0, ASKED.usually)
  return [...new Set([...spread, upToDate, suspects].flat())].filter((name) => all.includes(name))
}

/** The figures of those validators that answer, by name. */
export async function readingsOf(
  names: readonly string[],
  namespace: string,
  answerMs = ANSWER_MS,
): Promise<Map<string, Scrape>> {
  const answers = await Promise.all(
    names.map(async (name) => {
      const host = validatorHost(name, namespace)
      return [name, await scrapeValidator(host, PORTS.http, answerMs)] as const
    }),
  )
  return new Map(answers.flatMap(([name, reading]) => (reading === null ? [] : [[name, reading]])))
}
