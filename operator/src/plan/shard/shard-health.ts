import { stallAfterMsOf } from '@shardnet/client/genesis'
import { faultyMaxOf, quorumOf } from '@shardnet/protocol/wire'
import { commitStateOf, starvationText, SYMPTOM_OF } from '@shardnet/node/commit-state'
import { observationOfWatch } from './commit-watch.ts'
import { type Cause, type ConditionUpdate, momentText } from '../kubernetes/conditions.ts'
import { hasMoves, type NetworkPlan } from '../network/network-plan.ts'
import type { SeatsReport, ShardSnapshot } from './shard-snapshot.ts'

/**
 * Reasons of `Degraded` that say what is wrong but not why, the gravest first. Any other reason is
 * a cause, and wins over them.
 */
export const SYMPTOMS = [
  'QuorumMissing',
  'NotCommitting',
  'NoAnswer',
  'ValidatorsNotReady',
  'DiskLow',
  'ValidatorsBehind',
] as const

export function isSymptom(reason: string): boolean {
  return SYMPTOMS.some((each) => each === reason)
}

const NAMES_MAX = 3

/** The advice that ends every condition message about a lack of CPU. */
export const CPU_ADVICE = 'Raise spec.resources.requests.cpu and any limits.cpu, or lower the load.'

function withStarvation(message: string, { commits }: ShardSnapshot): string {
  const share = commits?.starvation ?? null
  return share === null ? message : `${message} ${starvationText(share)} ${CPU_ADVICE}`
}

/** Whether the validators of a Shard commit blocks, as far as the member saw. */
export function shardAvailable(snapshot: ShardSnapshot, isActivated: boolean): ConditionUpdate {
  const { shard, set, commits, resharding } = snapshot
  const { validatorsPerShard, protocol } = shard.spec.network
  if ((resharding?.drain?.round ?? 'open') !== 'open')
    return available(
      'False',
      'Resharding',
      'The shard accepts no transactions: it drains for a successor.',
    )
  const ready = set?.ready ?? 0
  const isMixed = hasMixed(snapshot)
  // A part of a shard cannot count the others.
  const quorum = shard.spec.ordinals.count < validatorsPerShard ? 1 : quorumOf(validatorsPerShard)
  const needed = isMixed ? 0 : quorum
  const watched = observationOfWatch(commits, { needed, ready })
  // Pods of a node that lost its API server count as not ready, and may go on voting. A set that
  // is still starting has to show a quorum of ready pods.
  const seen = isActivated ? watched : { ...watched, readyAtRise: undefined }
  switch (commitStateOf(seen, stallAfterMsOf(protocol, validatorsPerShard))) {
    case 'noQuorum': {
      const message = `${ready} of ${shard.spec.ordinals.count} validators are ready; the shard needs ${needed}.`
      return available('False', isActivated ? SYMPTOM_OF.noQuorum : 'Starting', message)
    }
    case 'committing':
      return available('True', 'Committing', withStarvation('The shard commits blocks.', snapshot))
    case 'stalled': {
      const detail = isMixed
        ? `. ${suspectsProblem(snapshot)?.message ?? 'Its members answer.'} Further configurations wait for it.`
        : `, although ${ready} pods are ready.`
      const message = `No block was seen since ${momentText(seen.riseTimesMs[0] ?? seen.sinceMs)}, at height ${commits?.answered?.height}${detail}`
      return available('False', SYMPTOM_OF.stalled, message)
    }
    case 'unknown':
      if (commits?.isSilent !== true) return undecided(snapshot)
      if (isMixed)
        return { ...NO_ANSWER, message: 'No pod of status.committee answers the operator.' }
      return wasReached(snapshot) ? NO_ANSWER : NEVER_REACHED
  }
}

/** Whether the committee may by now be other pods than those of the set, which then say nothing. */
export function areSeatsMixed(
  { keys }: Pick<NetworkPlan, 'keys'>,
  { configuration }: SeatsReport = {},
): boolean {
  return configuration !== undefined && (configuration > 0 || keys !== undefined)
}

function hasMixed({ shard, seats }: ShardSnapshot): boolean {
  return areSeatsMixed(shard.spec.network, seats)
}

function available(
  status: ConditionUpdate['status'],
  reason: string,
  message: string,
): ConditionUpdate {
  return { type: 'Available', status, reason, message }
}

const NO_ANSWER = available(
  'Unknown',
  'NoAnswer',
  'No validator answers the operator, although pods are ready. They may be paused, short of CPU, or on a dead node.',
)
const NEVER_REACHED = available(
  'Unknown',
  'NotObserved',
  'No block was seen yet: no validator has answered a poll. They may be short of CPU, or the operator may run outside their cluster.',
)

/** Whether a validator of the Shard ever answered an operator. */
export function wasReached({ commits, before }: ShardSnapshot): boolean {
  return (commits?.answered ?? null) !== null || before.observedTime !== undefined
}

const HANDED_OVER_MS = 90_000

/** The condition before a new leader has its own observation: the previous one, if it is recent. */
function undecided({ before, commits }: ShardSnapshot): ConditionUpdate {
  const was = before.conditions?.find(({ type }) => type === 'Available')
  const ageMs = (commits?.last.atMs ?? Number.NaN) - Date.parse(before.observedTime ?? '')
  const isKept = was?.reason === 'Committing' || was?.reason === 'NotCommitting'
  return isKept && ageMs < HANDED_OVER_MS
    ? available(was.status, was.reason, was.message)
    : NEVER_REACHED
}

type ShardStage = 'starting' | 'rollingOut' | 'running'

/** The most specific thing that is wrong with a Shard; null if nothing is. */
export function shardProblem(
  snapshot: ShardSnapshot,
  availability: ConditionUpdate,
  phase: ShardStage,
): Cause | null {
  const { podProblem, commits, before } = snapshot
  const cause = podProblem ?? recoveryProblem(snapshot, availability)
  if (cause !== null) return cause
  const symptom = symptomOf(snapshot, availability, phase)
  if ((commits?.starvation ?? null) === null || symptom?.reason === 'DiskLow') return symptom
  // The symptoms of starved validators change with each poll. So that the condition does not flap,
  // `CpuStarved` stays for as long as the validators lack CPU.
  const wasNamed = before.conditions?.some(({ reason }) => reason === 'CpuStarved') === true
  if (symptom === null && !(wasNamed && availability.status === 'True')) return null
  const message = withStarvation(symptom?.message ?? 'The shard is slow.', snapshot)
  return { reason: 'CpuStarved', message }
}

function symptomOf(
  snapshot: ShardSnapshot,
  availability: ConditionUpdate,
  phase: ShardStage,
): Cause | null {
  const { shard, set } = snapshot
  if (isSymptom(availability.reason)) return availability
  // Validators are expected to be away, or to stop, at these times.
  if (phase !== 'running' || availability.reason === 'Resharding') return null
  const missing = shard.spec.ordinals.count - (set?.ready ?? 0)
  if (missing > 0) {
    const message = `${missing} of ${shard.spec.ordinals.count} validators ${missing === 1 ? 'is' : 'are'} not ready.`
    return { reason: 'ValidatorsNotReady', message }
  }
  const isCurrent = snapshot.commits?.last.ready === set?.ready
  return isCurrent && wasReached(snapshot) ? suspectsProblem(snapshot) : null
}

function suspectsProblem(snapshot: ShardSnapshot): Cause | null {
  const { commits } = snapshot
  const who = hasMixed(snapshot) ? 'In its committee' : 'Ready'
  const suspects = [...(commits?.suspects ?? [])].filter(([, { isRepeated }]) => isRepeated)
  const texts = {
    DiskLow: 'Refusing transactions until they have disk space (raise spec.storage.size)',
    NoAnswer: `${who}, but not answering`,
    ValidatorsBehind: `${who}, but behind`,
  }
  for (const [reason, text] of Object.entries(texts)) {
    const names = suspects.filter(([, each]) => each.reason === reason).map(([name]) => name)
    const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
    if (names.length > 0)
      return { reason, message: `${text}: ${names.sort().slice(0, NAMES_MAX).join(', ')}${more}.` }
  }
  return null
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
  if (hasMoves(shard.spec.network))
    return { reason, message: `${note} Each reconfiguration ends an epoch.` }
  if (height === null || epochStartHeight === undefined) return { reason, message: note }
  const blocks = Math.max(0, epochStartHeight + protocol.epochBlocks - height)
  // Each of the observer's turns to propose costs a view timeout.
  const blockMs = protocol.idleBlockIntervalMs + protocol.viewTimeoutMs / (validatorsPerShard - 1)
  const minutes = Math.max(1, Math.round((blocks * blockMs) / 60_000))
  const end = `The epoch ends in ${blocks} blocks: about ${minutes} min, or less under load.`
  return { reason, message: `${note} ${end}` }
}
