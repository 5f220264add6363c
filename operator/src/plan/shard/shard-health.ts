/**
 * The health of a Shard. The judge of `@shardnet/node/observe` decides whether it commits; this
 * adds the facts that only a member knows: pods, volumes and rollouts.
 */
import {
  AVAILABILITIES,
  judgeShard,
  describeShardHealth,
  type ShardVerdict,
} from '@shardnet/node/observe'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import type { Cause, ConditionUpdate } from '../kubernetes/conditions.ts'
import { describePodProblem } from '../kubernetes/pod-problem.ts'
import { countQuorum, hasValidatorMoves, type NetworkPlan } from '../network/network-plan.ts'
import type { SeatsReport, ShardSnapshot } from './shard-snapshot.ts'

/** The fields of a `ShardSnapshot` that decide whether the shard commits. */
export type ShardHealthInput = Pick<
  ShardSnapshot,
  'shard' | 'set' | 'polls' | 'before' | 'seats' | 'resharding'
>

/**
 * Whether all validators of a set are ready. From then on each has votes that it must not forget.
 */
export function isActivated({ shard, set }: Pick<ShardSnapshot, 'shard' | 'set'>): boolean {
  return set !== null && set.isCurrent && set.ready >= shard.spec.ordinals.count
}

/** Judges a Shard as of its latest polls. */
export function judgeShardSnapshot(snapshot: ShardHealthInput, isRollOut = false): ShardVerdict {
  const { shard, set, polls, before, seats, resharding } = snapshot
  const { network, ordinals } = shard.spec
  const size = network.validatorsPerShard
  // A part of a shard cannot count the others.
  const quorum = ordinals.count < size ? 1 : countQuorum(network)
  const needed = areSeatsMixed(network, seats) ? 0 : quorum
  const ready = set?.ready ?? 0
  const hasRun = before.activated === true && before.suspended !== true
  const hasStarted = hasRun || isActivated(snapshot)
  const verdict = judgeShard({
    shard: shard.spec.shard,
    size,
    nowMs: polls?.atMs ?? 0,
    // An operator outside of the cluster reaches nobody, which says nothing of the validators.
    members: hasValidatorAnswered(snapshot) ? (polls?.members ?? []) : [],
    pods: { size: ordinals.count, ready, needed, sinceMs: polls?.podsSinceMs ?? 0 },
    isChanging: isRollOut || !hasStarted,
    isPaused: (resharding?.drain?.round ?? 'open') !== 'open',
    wasStarved: before.conditions?.some(({ reason }) => reason === 'CpuStarved') === true,
  })
  // A set that is still starting has to show a quorum of ready pods.
  const isStarting = !hasStarted && ready < needed && verdict.reason !== 'Resharding'
  return isStarting ? { ...verdict, reason: 'Starting', problem: null } : verdict
}

/**
 * Returns a Shard's condition `Available` and its most specific problem. `cause` is that problem
 * if it comes from a pod or a recovery, and null if the polls alone show it.
 */
export function assessShardHealth(snapshot: ShardSnapshot, isRollOut: boolean) {
  const verdict = judgeShardSnapshot(snapshot, isRollOut)
  const { reason, problem, starvation } = verdict
  const { status } = AVAILABILITIES[reason]
  const message = describeShardHealth(status === 'True' ? { ...verdict, problem: null } : verdict)
  const available: ConditionUpdate = { type: 'Available', status, reason, message }
  const judged =
    problem === null ? null : { reason: problem, message: describeShardHealth(verdict) }
  const { podProblem, remoteCluster } = snapshot
  const cause = podProblem
    ? describePodProblem(podProblem, remoteCluster)
    : recoveryProblem(snapshot, available)
  return { available, problem: cause ?? judged, cause, starvation }
}

/**
 * Whether seats were drawn, so that a shard's committee may be other pods than those of its Shard.
 * Those pods then say nothing about the shard.
 */
export function areSeatsMixed(
  { keys }: Pick<NetworkPlan, 'keys'>,
  { configuration }: SeatsReport = {},
): boolean {
  return configuration !== undefined && (configuration > 0 || keys !== undefined)
}

/** Whether a validator of the Shard ever answered an operator. */
export function hasValidatorAnswered({
  polls,
  before,
}: Pick<ShardHealthInput, 'polls' | 'before'>): boolean {
  return polls?.wasAnswered === true || before.observedTime !== undefined
}

function recoveryProblem(snapshot: ShardSnapshot, { status }: ConditionUpdate): Cause | null {
  const { shard, recovery, figures } = snapshot
  if (recovery === null) return null
  const { reason, note } = recovery
  const { height, epochStartHeight } = figures
  const { protocol, validatorsPerShard } = shard.spec.network
  if (status === 'False' && reason !== 'VolumeLost') {
    const lost = `If more than ${faultyMaxOf(validatorsPerShard)} of its validators lost their disks, it never will: delete the Testnet and create it again.`
    return {
      reason,
      message: `${note} Its recovery cannot end until the shard commits again. ${lost}`,
    }
  }
  if (reason !== 'ValidatorObserving') return { reason, message: note }
  if (hasValidatorMoves(shard.spec.network))
    return { reason, message: `${note} Each reconfiguration ends an epoch.` }
  if (height === null || epochStartHeight === undefined) return { reason, message: note }
  const blocks = Math.max(0, epochStartHeight + protocol.epochBlocks - height)
  // Each of the observer's turns to propose costs a view timeout.
  const blockMs = protocol.idleBlockIntervalMs + protocol.viewTimeoutMs / (validatorsPerShard - 1)
  const minutes = Math.max(1, Math.round((blocks * blockMs) / 60_000))
  const end = `The epoch ends in ${blocks} blocks: about ${minutes} min, or less under load.`
  return { reason, message: `${note} ${end}` }
}
