/**
 * The decisions of a member about one Shard. `member/shard-controller.ts` calls
 * `planShard` again after each step, until it gets one that ends the reconcile.
 *
 * The order of the steps matters. When all validators are first ready, the report of that comes
 * after the step that closes activations, the right to vote from an empty disk. The step that
 * replaces lost disks is taken only after that report, since their validators could otherwise vote
 * at once.
 *
 * `rollout.ts` chooses the outdated pods to replace, and `recovery.ts` the pods to evict for a
 * deleted volume claim. `readiness-history.ts` decides when pods are inspected. `shard-status.ts`
 * makes the status and its conditions from a `ShardSnapshot`, with the verdict of
 * `shard-health.ts`, the rates of `shard-figures.ts` and the phase of `shard-phase.ts`.
 */
import type { Shard } from '../../api/shard.ts'
import type { ShardStatus } from '../../api/testnet-status.ts'
import { type PodProblem, PROGRAMS_OFF } from '../kubernetes/pod-problem.ts'
import type { SetReport } from './shard-snapshot.ts'
import { isActivated } from './shard-health.ts'

/** The observed state of a Shard between two steps of one reconciliation. */
export interface ShardObservation {
  readonly shard: Shard
  readonly before: ShardStatus
  /** The StatefulSet's summary; null while there is no StatefulSet. */
  readonly set: SetReport | null
  /** Whether the StatefulSet existed when the reconciliation began. */
  readonly hadSet: boolean
  /** Whether some pods have an older revision of the StatefulSet. */
  readonly hasOutdatedPods: boolean
  /** Whether the Secret with a Shard's validator keys was there when it was read last. */
  readonly hasKeys: boolean
  /**
   * The key Secret's `activations`: null if it has none, and undefined if the Secret was not read
   * this time.
   */
  readonly activations: string | null | undefined
  readonly arePodsDue: boolean
  /** The age of the Shard object. */
  readonly ageMs: number
  /** The image for a Shard that names none; empty if the operator has none either. */
  readonly defaultImage: string
  /** Whether the operator's chart admits `spec.program`. */
  readonly programs?: boolean | undefined
  /** The kinds of step that the current reconciliation of a Shard has already taken. */
  readonly done: ReadonlySet<ShardStep['kind']>
}

/** The next step of a reconciliation. `setActivations`, `wait` and `report` end it. */
export type ShardStep =
  /**
   * The reconciliation step that writes to the key Secret whether a validator with an empty disk
   * may be activated.
   */
  | { readonly kind: 'setActivations'; readonly activations: 'open' | 'closed' }
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'applyChildren' }
  /**
   * The reconciliation step that replaces a Shard's outdated pods, as many as may be unavailable.
   */
  | { readonly kind: 'rollOut' }
  /**
   * The reconciliation step that inspects a Shard's pods, to find out why its validators do not
   * start.
   */
  | { readonly kind: 'inspectPods' }
  /**
   * The reconciliation step that replaces deleted disks. It waits until activations are closed: an
   * empty disk would vote at once.
   */
  | { readonly kind: 'recover' }
  /** Apply the disruption budget, which a Shard needs only once its validators are all ready. */
  | { readonly kind: 'completeChildren' }
  | { readonly kind: 'closeActivations' }
  | { readonly kind: 'report'; readonly problem: PodProblem | null }

/**
 * The age up to which a Shard without keys is not reported. The hub applies the keys right after
 * the Shard.
 */
const KEYS_WITHIN_MS = 10_000

const KEYS_MISSING: PodProblem = {
  reason: 'KeysMissing',
  message: 'The Secret with the keys is missing; the hub restores it once it reaches this cluster.',
}

const IMAGE_MISSING: PodProblem = {
  reason: 'ImageMissing',
  message: 'Neither the Testnet nor the operator names an image: set spec.image.',
}

/** Decides the next step in a member cluster's reconciliation of a Shard. */
export function planShard(observed: ShardObservation): ShardStep {
  const { shard, before, set, done } = observed
  const wasActivated = before.activated === true
  const activations = missingActivations(observed)
  if (activations !== null) return { kind: 'setActivations', activations }
  if (!observed.hasKeys && !wasActivated && observed.ageMs < KEYS_WITHIN_MS) {
    return { kind: 'wait', ms: PAUSE_MS_MIN }
  }
  const problem = observed.hasKeys ? imageProblem(observed) : KEYS_MISSING
  const once = (kind: Intermediate, isWanted: boolean): readonly ShardStep[] =>
    isWanted && !done.has(kind) ? [{ kind }] : []
  const isReady = isActivated({ shard, set })
  const isFirstTime = isReady && !(wasActivated && observed.hadSet)
  const [step] = [
    ...once('applyChildren', problem === null),
    ...once('rollOut', observed.hasOutdatedPods),
    ...once('inspectPods', set !== null && !isReady && observed.arePodsDue),
    ...once('completeChildren', isFirstTime && problem === null),
    ...once('closeActivations', isFirstTime),
    ...once('recover', wasActivated && set !== null && problem === null),
  ]
  return step ?? { kind: 'report', problem }
}

type Intermediate = Exclude<ShardStep['kind'], 'setActivations' | 'wait' | 'report'>

/**
 * The activations to write if the Secret has none, as after restored keys, or wrong ones; else
 * null.
 */
function missingActivations({
  before,
  set,
  activations,
}: ShardObservation): 'open' | 'closed' | null {
  if (activations === undefined) return null
  if (before.activated === true) return activations === 'closed' ? null : 'closed'
  if (activations !== null) return null
  return (set?.ready ?? 0) === 0 ? 'open' : 'closed'
}

function imageProblem({ shard, defaultImage, programs }: ShardObservation): PodProblem | null {
  if (shard.spec.program !== undefined && programs !== true) return PROGRAMS_OFF
  return (shard.spec.image ?? defaultImage) === '' ? IMAGE_MISSING : null
}

/** The poll intervals while validators start (`SOON_MS`) and while they run (`FIGURES_MS`). */
const SOON_MS = 5_000
const FIGURES_MS = 30_000
/** The poll interval during a rollout for each validator, since every poll asks all of them. */
const ROLLOUT_MS_PER_VALIDATOR = 250
const PAUSE_MS_MIN = 500

/** Computes the delay after which a Shard is reconciled again without an event. */
export function nextReconcileMs(
  { shard, set }: Pick<ShardObservation, 'shard' | 'set'>,
  due: { readonly podsInMs: number; readonly lookupInMs: number | null },
): number {
  // Nobody reports when the validator that was replaced last has caught up, and the next one waits
  // for that.
  const { count } = shard.spec.ordinals
  const rolloutMs = Math.min(SOON_MS, ROLLOUT_MS_PER_VALIDATOR * count)
  const readyMs = (set?.updated ?? 0) < count ? rolloutMs : FIGURES_MS
  const startingMs = set === null ? SOON_MS : Math.min(SOON_MS, due.podsInMs)
  const podsMs = isActivated({ shard, set }) ? readyMs : startingMs
  return Math.max(PAUSE_MS_MIN, Math.min(podsMs, due.lookupInMs ?? FIGURES_MS))
}
