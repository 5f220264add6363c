import type { LoadResult, ResultMark } from '@shardnet/load-generator'
import { durationMs } from '@shardnet/load-generator/schema'
import type { FaultPlan } from '@shardnet/operator/api'
import {
  clearFaults,
  type FaultStatus,
  faultsOf,
  LocalError,
  putFaults,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { accountOfFaults, type FaultCourse } from '@shardnet/operator/plan'
import { refuse } from '../process/input-error.ts'
import { faultProblems } from '../arguments/load-input.ts'
import { localPlace } from '../process/place.ts'
import { idOfName } from '../arguments/typed-validator.ts'

/** The faults of one load test: injected when it begins, and added to its result when it ends. */
export class FaultRun {
  readonly #testnet: string
  readonly #faults: readonly FaultPlan[]
  #injection: Promise<readonly FaultStatus[]> | null = null

  /** @throws {InputError} when the testnet has no such validators. */
  constructor({ name, network }: TestnetStatus, faults: readonly FaultPlan[]) {
    this.#testnet = name
    this.#faults = faults
    refuse(faultProblems(faults, network ?? { shards: 0, validatorsPerShard: 0 }))
  }

  /**
   * Takes the load's elapsed time. The first call hands all faults to the supervisor to schedule.
   */
  at(elapsedMs: number): void {
    if (this.#faults.length === 0 || this.#injection !== null) return
    const due = this.#faults.map((fault) => {
      const leftMs = Math.round(durationMs(fault.at ?? '') - elapsedMs)
      const { at: _, ...rest } = fault
      return leftMs > 0 ? { ...rest, at: `${leftMs}ms` } : rest
    })
    this.#injection = putFaults(localPlace(), this.#testnet, due)
    this.#injection.catch(() => undefined) // Told by addTo().
  }

  /**
   * Ends what is left of the faults, and adds to a result what they did and failed to do, and the
   * faults that somebody injected beside them.
   */
  async addTo(result: LoadResult): Promise<LoadResult> {
    const { withDeviations, withMarks } = await import('@shardnet/load-generator')
    try {
      const ids = (await this.#injection)?.map(({ id }) => id) ?? []
      const known = await faultsOf(localPlace(), this.#testnet)
      for (const id of ids) await clearFaults(localPlace(), this.#testnet, id)
      const courses = this.#faults.map((_, index) =>
        localFaultCourse(known.find(({ id }) => id === ids[index])),
      )
      // A used-up budget also keeps later faults from beginning.
      const load = {
        ...result,
        interrupted: result.interrupted || result.verdict.kind === 'aborted',
      }
      const { marks, deviations } = accountOfFaults(this.#faults, courses, load)
      const others = known.filter(({ id }) => !ids.includes(id))
      const all = [...marks, ...unplannedMarksOf(others, result)]
      return withDeviations(withMarks(result, all), deviations)
    } catch (error) {
      if (!(error instanceof LocalError)) throw error
      if (this.#faults.length === 0) return result
      return withDeviations(result, [`What the faults did is unknown: ${error.message}`])
    }
  }
}

/** The report marks of the faults that overlap a run in time, flagged as unplanned. */
export function unplannedMarksOf(
  statuses: readonly FaultStatus[],
  load: Pick<LoadResult, 'startedAt' | 'elapsedMs' | 'interrupted'>,
): readonly ResultMark[] {
  const during = statuses.filter(
    ({ endedAtMs }) => (endedAtMs ?? Infinity) >= Date.parse(load.startedAt),
  )
  const faults = during.map(({ fault }) => fault)
  const { marks } = accountOfFaults(faults, during.map(localFaultCourse), load)
  return marks.map((mark) => ({ ...mark, unplanned: true }))
}

function localFaultCourse(status: FaultStatus | undefined): FaultCourse {
  const { selected, targets = [], state, appliedAtMs, endedAtMs, notes = [] } = status ?? {}
  return {
    ...{ selected, hit: targets.length, whom: targets.map(idOfName).join(', ') },
    // A validator's name ends with its shard and its number.
    shards: targets.map((name) => Number(name.split('-').at(-2))),
    startMs: appliedAtMs ?? undefined,
    endMs: endedAtMs ?? undefined,
    notes: state === 'cleared' ? [...notes, 'it was cleared'] : notes,
  }
}
