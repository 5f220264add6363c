import type { Interference } from '../cluster/api-proxy/interference.ts'
import type { Disturbance, Golden, LifecycleScenario } from './lifecycle.ts'
import { killAt, nameOf } from './write-points.ts'

/** One thing that goes wrong once in one lifecycle of a testnet. */
export interface Misfortune {
  readonly name: string
  /** The shortest lifecycle in which it can happen, undisturbed. */
  readonly golden: Golden
  /** `onReached` is called when it happens: a lifecycle does not always come to it. */
  readonly disturbance: (onReached: () => void) => Disturbance
}

/** What happens in several lifecycles is tried in the shortest of them. */
export function inShortest<T>(
  { short, rolled, resharded }: Goldens,
  of: (golden: Golden) => readonly T[],
  nameOfEach: (each: T) => string,
): readonly { readonly golden: Golden; readonly each: T }[] {
  const found = new Map<string, { readonly golden: Golden; readonly each: T }>()
  for (const golden of [short, rolled, resharded])
    for (const each of of(golden)) {
      const name = nameOfEach(each)
      if (!found.has(name)) found.set(name, { golden, each })
    }
  return [...found.values()]
}

/** Undisturbed lifecycles. */
export type Goldens = Readonly<Record<LifecycleScenario, Golden>>

/**
 * Kills the operator at one of its writes: before the API server receives it, or after it took
 * effect but before the response.
 */
export function kills(goldens: Goldens): readonly Misfortune[] {
  return inShortest(goldens, ({ points }) => points, nameOf).map(({ golden, each }) => ({
    name: `killed ${nameOf(each)}`,
    golden,
    disturbance: (onReached) => (kill) =>
      killAt(each, () => {
        onReached()
        kill()
      }),
  }))
}

/** Drops one event from a watch, which then continues. */
export function lostEvents(golden: Golden, events: Iterable<string>): readonly Misfortune[] {
  return [...events].map((name) => ({
    name: `lost ${name}`,
    golden,
    disturbance: (onReached) => () => losing(name, onReached),
  }))
}

function losing(wanted: string, onReached: () => void): Interference {
  let isLost = false
  return {
    onWatchEvent: (_, { type, kind, name }) => {
      if (isLost || `${type} ${kind} ${name}` !== wanted) return 'pass'
      isLost = true
      onReached()
      return 'drop'
    },
  }
}
