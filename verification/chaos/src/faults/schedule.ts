import { DISK_FAULTS, FAULT_ACTIONS } from '@shardnet/node/config'
import { Random } from '@shardnet/protocol/primitives'

const [KILL, ...OTHER_ACTIONS] = FAULT_ACTIONS
/** All classes of fault. A seed's schedule depends on their order. */
export const FAULT_CLASSES = [
  KILL,
  'killProposer',
  'killAll',
  ...OTHER_ACTIONS,
  ...DISK_FAULTS,
] as const
export type FaultClass = (typeof FAULT_CLASSES)[number]

/** One fault in one shard. */
export interface Step {
  readonly shard: number
  readonly fault: FaultClass
  /** The index of the validator; `killProposer` and `killAll` ignore it. */
  readonly victim: number
  /** How long faults with a length last. */
  readonly lengthMs: number
  /** Random numbers in [0, 1) for the fault's parameters. */
  readonly draws: readonly [number, number]
}

/**
 * The endless schedule of one shard, which depends on the seed alone.
 *
 * - A step starts when the previous victim is in sync, so at most f = 1 of the four validators is
 *   impaired at a time. `killAll` stops all, but damages no data.
 * - Every class occurs once per round, `truncateTail` last: a validator that lost a vote stops
 *   signing when it finds out, and its shard then stalls whenever another one is away. `killAll`
 *   occurs twice, in the schedule of shard 0 only.
 * - `truncateTail` always hits the same validator of a shard, its amnesiac, which the safety check
 *   treats as faulty. All other damage is restored from a copy, or was never durable.
 */
export function* stepsOf(seed: number, shard: number, size: number): Generator<Step, never> {
  const random = new Random(seed, `steps of shard ${shard}`)
  const classes = classesOf(shard)
  const amnesiac = amnesiacOf(seed, shard, size)
  for (;;) {
    for (const fault of [...random.sample(classes, classes.length), 'truncateTail' as const]) {
      const drawn = random.below(size)
      yield {
        shard,
        fault,
        victim: fault === 'truncateTail' ? amnesiac : drawn,
        lengthMs: 800 + random.below(2_201),
        draws: [random.float(), random.float()],
      }
    }
  }
}

/** The one validator of a shard that may lose durable data. */
export function amnesiacOf(seed: number, shard: number, size: number): number {
  return new Random(seed, `amnesiac of shard ${shard}`).below(size)
}

/** What comes in any order. */
function classesOf(shard: number): readonly FaultClass[] {
  const others = FAULT_CLASSES.filter((fault) => fault !== 'killAll' && fault !== 'truncateTail')
  return shard === 0 ? [...others, 'killAll', 'killAll'] : others
}

/** How often the effect of each class was observed. */
export type FiredCounts = Readonly<Record<FaultClass, number>>

/** No class has happened. */
export function nothingFired(): Record<FaultClass, number> {
  return Object.fromEntries(FAULT_CLASSES.map((fault) => [fault, 0])) as Record<FaultClass, number>
}

/** What a run needs to count. */
export interface Requirements {
  readonly firedMin: number
  readonly acknowledgedMin: number
}

/** A shorter run is the short form, which needs each class only once. */
const WHOLE_RUN_MS = 180_000

/** A whole run, or the short form, by its length. */
export function requirementsOf(lengthMs: number): Requirements & { readonly isShort: boolean } {
  const isShort = lengthMs < WHOLE_RUN_MS
  return isShort
    ? { firedMin: 1, acknowledgedMin: 2_000, isShort }
    : { firedMin: 3, acknowledgedMin: 10_000, isShort }
}

/** What is still missing for a run to count; empty when nothing is. */
export function missingOf(
  fired: FiredCounts,
  acknowledged: number,
  { firedMin, acknowledgedMin }: Requirements,
): readonly string[] {
  const classes = FAULT_CLASSES.filter((fault) => fired[fault] < firedMin).map(
    (fault) => `${fault} happened ${fired[fault]} of ${firedMin} times`,
  )
  if (acknowledged >= acknowledgedMin) return classes
  return [...classes, `${acknowledged} of ${acknowledgedMin} transactions were acknowledged`]
}
