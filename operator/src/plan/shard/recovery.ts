import type { ProtocolParameters } from '@shardnet/node/config'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'

/** The fields of a validator's `shardnet_status` that say whether it votes. */
export interface VotingReport {
  readonly epoch: number
  readonly configuration?: number
  readonly votesFromEpoch: number | null
  readonly notReadyCode: string | null
}

/**
 * A validator's pod with the state of its volume claim, in a set that recovers from a deleted
 * claim.
 */
export interface PodOnDisk {
  readonly name: string
  readonly uid: string
  /**
   * The state of the pod's volume claim. A `deleted` one keeps its data while a scheduled pod uses
   * it.
   */
  readonly claim: 'there' | 'deleted' | 'gone'
  readonly isUnscheduled: boolean
  readonly isLeaving: boolean
  /** Whether the validator has just reported that it is ready, and so votes. */
  readonly isVoting: boolean
  /** The number of the configuration under which the pod's validator votes. */
  readonly configuration?: number | undefined
}

/** The state of a volume claim, which is undefined if there is none. */
export function readVolumeClaimState(claim: KubernetesObject | undefined): PodOnDisk['claim'] {
  if (claim === undefined) return 'gone'
  return claim.metadata.deletionTimestamp === undefined ? 'there' : 'deleted'
}

/**
 * Chooses the pods with a deleted volume claim to evict now, so that they get new disks. Unlike in
 * a rollout, one that is down already needs the disruption budget too: its votes go with its disk,
 * and a shard in which more than f validators lost theirs never ends the epoch after which they
 * would vote again. One that votes under an older configuration counts as away: its committee may
 * still lack a lost disk.
 */
export function planRecovery(
  pods: readonly PodOnDisk[],
  wanted: number,
  unavailableMax: number,
): readonly PodOnDisk[] {
  const newest = Math.max(0, ...pods.map(({ configuration = 0 }) => configuration))
  const staying = pods
    .filter(({ isLeaving }) => !isLeaving)
    .map((pod) => ((pod.configuration ?? 0) < newest ? { ...pod, isVoting: false } : pod))
  // A pod that was created before its old claim was gone holds no data, and may wait for a new
  // claim for ever.
  const early = staying.filter((pod) => pod.isUnscheduled && pod.claim === 'gone')
  const spare = unavailableMax - (wanted - staying.filter(({ isVoting }) => isVoting).length)
  if (spare < 0) return early
  const holders = staying.filter((pod) => !pod.isUnscheduled && pod.claim !== 'there')
  const voters = holders.filter(({ isVoting }) => isVoting)
  return [...early, ...holders.filter(({ isVoting }) => !isVoting), ...voters.slice(0, spare)]
}

/** A phase of a validator's recovery from a lost volume, as reason and note of an Event. */
export interface RecoveryPhase {
  readonly reason: 'VolumeLost' | 'ValidatorJoining' | 'ValidatorObserving' | 'ValidatorVoting'
  readonly note: string
}

export function buildVolumeLostPhase(
  name: string,
  { epochBlocks }: ProtocolParameters,
): RecoveryPhase {
  const next =
    epochBlocks === 0
      ? 'Its pod is left running, since it could not vote on an empty disk.'
      : 'It gets an empty disk as soon as enough other validators of its shard vote. Do not delete the pods of deleted claims, or the shard may stop for good.'
  return { reason: 'VolumeLost', note: `The volume claim of ${name} was deleted. ${next}` }
}

export function buildJoiningPhase(name: string): RecoveryPhase {
  const note = `${name} joins its shard: it fetches the missing state from the other validators.`
  return { reason: 'ValidatorJoining', note }
}

/**
 * The phase of recovery from a lost volume that a validator's status implies; null between two
 * phases.
 */
export function deriveRecoveryPhase(
  name: string,
  { epoch, votesFromEpoch, notReadyCode }: VotingReport,
  { epochBlocks }: ProtocolParameters,
): RecoveryPhase | null {
  if (notReadyCode === null)
    return { reason: 'ValidatorVoting', note: `${name} votes again, in epoch ${epoch}.` }
  if (epochBlocks === 0) return null
  if (votesFromEpoch === null || notReadyCode === 'joining') return buildJoiningPhase(name)
  if (votesFromEpoch === epoch) return null
  const note = `${name} started on an empty or old disk, so it votes only from epoch ${votesFromEpoch}.`
  return { reason: 'ValidatorObserving', note }
}
