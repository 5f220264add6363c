/**
 * Puts the problems of `problems.ts` into words. Reasons and subjects choose what a message
 * mentions, so that it says nothing twice and needs no editing afterwards.
 */
import {
  describeCpuStarvation,
  EVERY_SHARD_COMMITS,
  isSymptomReason,
  prefixShardName,
} from '@shardnet/node/observe'
import { isDeepStrictEqual } from 'node:util'
import { type Cause, joinSentences } from '../kubernetes/conditions.ts'
import { chainlessShardsText } from '../network/evm-chains.ts'
import { describeRpcNodeGaps } from '../network/rpc-node.ts'
import type { Problem, TestnetHealth } from './problems.ts'
import { listKeptGenerations, servingShards, type StatusSnapshot } from './status-snapshot.ts'
import { adviseOnSurvival } from './survival.ts'

const SUSPENSION_WAITS =
  'The suspension waits until one generation, no fault and no deleted volume claim is left, and while spec.paused is set.'

/** The reasons for which a member's message begins with the availability of its shard. */
const JUDGED_REASONS: ReadonlySet<string> = new Set(['CpuStarved', 'VotersMissing'])
/** The reasons whose message is also that of the ceremony's progress. */
const CEREMONY_REASONS: ReadonlySet<string> = new Set(['CeremonyWaiting', 'CeremonyRefused'])

/** Describes one problem, after the name of its shard and cluster if it has them. */
function describeProblem(snapshot: StatusSnapshot, { subject, cluster, message }: Problem): string {
  if (!('shard' in subject)) return message
  const { kind, generation, shard } = subject
  const { resharding } = snapshot.hub.plan
  const of = listKeptGenerations(snapshot).size === 1 ? '' : ` of generation ${generation}`
  const where = kind === 'part' ? `In ${cluster}: ` : ''
  const text = prefixShardName(`Shard ${shard}${of}`, subject, `${where}${message}`)
  if (resharding?.phase !== 'standby' || generation === resharding.from.generation) return text
  return joinSentences(text, `Generation ${resharding.from.generation} keeps the ledger meanwhile.`)
}

/**
 * Selects the problems that `Degraded` mentions: the first, and beside it any of keys, links and
 * faults. A fault comes after its effect.
 */
function selectMentioned([first, ...others]: readonly Problem[]): readonly Problem[] {
  if (first === undefined) return []
  const beside = others.filter(({ subject }) => ['keys', 'link', 'fault'].includes(subject.kind))
  const effect = others.find(({ reason }) => reason === 'CpuStarved' || isSymptomReason(reason))
  return first.subject.kind === 'fault' && effect ? [effect, first] : [first, ...beside]
}

/** The cause of the condition `Degraded`; null if nothing is wrong. */
export function describeProblems(
  snapshot: StatusSnapshot,
  { problems }: TestnetHealth,
): Cause | null {
  if (problems[0] === undefined) return null
  const texts = selectMentioned(problems).map((each) => describeProblem(snapshot, each))
  return { reason: problems[0].reason, message: joinSentences(...texts) }
}

/** The message of the condition `Available`. */
export function describeAvailability(snapshot: StatusSnapshot, { outage }: TestnetHealth): string {
  if (outage !== null) return describeProblem(snapshot, outage)
  const slow = servingShards(snapshot).find(({ status }) => status.cpuWaitPercent !== undefined)
  if (slow === undefined) return EVERY_SHARD_COMMITS
  const advice = describeCpuStarvation((slow.status.cpuWaitPercent ?? 0) / 100)
  return `${EVERY_SHARD_COMMITS} Shard ${slow.plan.shard} is slow. ${advice}`
}

/**
 * A running testnet's message: whether it commits, what is under way, what is wrong, and notes.
 * @param activity the cause of the condition `Progressing`; null if that is false.
 */
export function describeTestnet(
  snapshot: StatusSnapshot,
  health: TestnetHealth,
  activity: Cause | null,
): string {
  const { outage, problems, rpcNode } = health
  const mentioned = selectMentioned(problems)
  const isUp = outage === null
  const availability = summariseAvailability(snapshot, health, mentioned)
  const underWay = activity === null || isActivityTold(activity, health) ? null : activity.message
  const wrong = describeProblems(snapshot, health)?.message
  return joinSentences(
    ...(availability === null ? [wrong, underWay] : [availability, underWay, wrong]),
    chainlessShardsText(snapshot.hub.plan.serving),
    isUp && rpcNode && !mentioned.includes(rpcNode) && activity?.reason !== rpcNode.reason
      ? rpcNode.message
      : null,
    ...describeRpcNodeGaps(snapshot.rpcReport),
    ...(isUp ? adviseOnSurvival(servingShards(snapshot)) : []),
    snapshot.desired.spec.suspend === true ? SUSPENSION_WAITS : null,
  )
}

/** Says whether the testnet commits, unless a mentioned problem says that too. */
function summariseAvailability(
  snapshot: StatusSnapshot,
  health: TestnetHealth,
  mentioned: readonly Problem[],
): string | null {
  const { outage } = health
  if (outage === null && mentioned.some(({ reason }) => reason === 'CpuStarved'))
    return EVERY_SHARD_COMMITS
  const isTold = mentioned.some(
    ({ reason, subject }) =>
      isDeepStrictEqual(subject, outage?.subject) &&
      (reason === outage?.reason || JUDGED_REASONS.has(reason)),
  )
  return isTold ? null : describeAvailability(snapshot, health)
}

/** Whether the outage or the first problem already says what the operator is waiting for. */
function isActivityTold(activity: Cause, { outage, problems: [first] }: TestnetHealth): boolean {
  if (outage?.subject.kind === 'resharding') return true
  if (first === undefined) return false
  if (first.subject.kind === 'resharding') return true
  return activity.reason === first.reason || CEREMONY_REASONS.has(first.reason)
}
