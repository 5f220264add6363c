import type { LoadResult } from '@shardnet/load-generator'

/** A validator is stuck if its height has not risen for this long before the run's end. */
const STUCK_MS = 5_000

/** A validator by its name, such as `demo-g1-shard-0-2`, and by its id, such as `0/2`. */
interface Named {
  readonly name: string
  readonly id: string
}

/**
 * Finds the time of a validator's first crash in a run, or of its last block if it is stuck.
 * Returns Infinity for a healthy one.
 */
export function findFailureTime({ name, id }: Named, { events, validatorHeights }: LoadResult) {
  const crash = events.find(
    ({ kind, text }) => kind === 'restart' && [name, id].includes(text.split(' ', 1)[0] ?? ''),
  )
  if (crash !== undefined) return crash.atMs
  const { timeMs = [], validators = [] } = validatorHeights ?? {}
  const heights = validators.find((each) => each.name === id)?.heights
  if (heights === undefined) return Infinity
  const lastMs = timeMs[heights.indexOf(Math.max(...heights.map((height) => height ?? 0)))] ?? 0
  return lastMs < (timeMs.at(-1) ?? 0) - STUCK_MS ? lastMs : Infinity
}

/**
 * Orders validators by how likely their logs explain a run: those that crashed or are stuck, the
 * earliest first, then the slow part and those that missed the roll call, then those that were
 * stopped, and then the others.
 */
export function sortBySuspicion<Validator extends Named>(
  validators: readonly Validator[],
  result: LoadResult,
): Validator[] {
  const standout = result.breakdown?.standout
  const stopped = new Set(result.events.flatMap((event) => event.stopped ?? []))
  const rank = ({ id }: Named): number => {
    if (result.rollCall?.stuck.some(({ name }) => name === id) === true) return 0
    if (standout?.kind === 'validator' && standout.name === id) return 0
    if (standout?.kind === 'shard' && id.startsWith(`${standout.shard}/`)) return 0
    return stopped.has(id) ? 1 : 2
  }
  return validators
    .map((each) => ({ each, atMs: findFailureTime(each, result), rank: rank(each) }))
    .sort((a, b) => Math.sign(a.atMs - b.atMs) || a.rank - b.rank)
    .map(({ each }) => each)
}
