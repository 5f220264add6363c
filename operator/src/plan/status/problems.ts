/**
 * Collects everything that is wrong with a testnet in one sorted list. Each problem has a reason, a
 * subject and a cluster, and every decision rests on those three. Its message has the details, and
 * is only ever quoted. The first problem is the one that the conditions name.
 *
 * To report a further problem, add it to `listProblems`, and its reason to `STALLED_REASONS` if
 * waiting does not cure it. `messages.ts` words the list.
 */
import {
  type Availability,
  countOtherShards,
  isSymptomReason,
  judgeTestnet,
  type OtherShards,
  sortBySeverity,
  sortProblemsBySpecificity,
  type TestnetVerdict,
} from '@shardnet/node/observe'
import { type Cause, formatApiTimestamp, SUSPENDED } from '../kubernetes/conditions.ts'
import type { PodProblem } from '../kubernetes/pod-problem.ts'
import { explainRpcNodeNotServing } from '../network/rpc-node.ts'
import type { Blocker } from '../testnet/hub-plan.ts'
import { isPaused, judgeEachShard } from './availability.ts'
import { describeBrokenLinks, describeCure, findBrokenLinks } from './links.ts'
import { clusterSubject, findStaleStatusCause } from './staleness.ts'
import {
  listKeptShards,
  readMemberReport,
  type ReportedShard,
  type StatusSnapshot,
} from './status-snapshot.ts'

/** The thing that has a problem. A `part` is the share of a spread shard in one cluster. */
export type Subject =
  | { readonly kind: 'testnet' | 'resharding' | 'keys' | 'link' | 'fault' | 'rpcNode' }
  | ({
      readonly kind: 'shard' | 'part'
      readonly generation: number
      readonly shard: number
    } & OtherShards)

/** One thing that is wrong with a testnet. Of many affected shards, one stands for the others. */
export interface Problem extends Cause {
  readonly subject: Subject
  /** The Cluster in which the problem lies; null for the hub's own, or for none in particular. */
  readonly cluster: string | null
  /** Whether a person has to act; if absent, the reason decides. */
  readonly isStalled?: boolean
}

/** The judgement of a testnet, from which its conditions and messages are derived. */
export interface TestnetHealth {
  readonly verdict: TestnetVerdict
  /** Why the testnet is not known to be available, which may be expected; null if it is. */
  readonly outage: Problem | null
  /** Everything that is wrong, the most specific first. */
  readonly problems: readonly Problem[]
  /** Why the RPC node does not serve all of the testnet, which may be expected; null if it does. */
  readonly rpcNode: Problem | null
  readonly isRpcNodeCutOff: boolean
}

/** The age from which a Shard without a status shows that no member runs in its cluster. */
const UNCLAIMED_MS = 60_000

/** Reasons that waiting does not cure; they set the condition `Stalled`. */
const STALLED_REASONS: ReadonlySet<string> = new Set([
  'ClusterUnknown',
  'DisksTooSmall',
  'MemoryTooSmall',
  'ImageCannotStart',
  'ImageMissing',
  'KeyRefused',
  'NoMember',
  'NodePortsExhausted',
  'PodsForbidden',
  'ProgramsOff',
  'SetupFailed',
  'ValidatorFails',
] satisfies (Blocker['reason'] | PodProblem['reason'] | 'NoMember' | 'KeyRefused')[])

/** The symptoms of a part as those of its shard, whose other parts may still make a quorum. */
const PART_REASONS: Readonly<Record<string, string>> = {
  QuorumMissing: 'ValidatorsNotReady',
  NotCommitting: 'ValidatorsBehind',
}

/** Whether a problem needs a person, because waiting does not cure it. */
export function isStalled(problem: Problem): boolean {
  return problem.isStalled ?? STALLED_REASONS.has(problem.reason)
}

/** Judges a testnet from the findings of the member clusters and of the hub. */
export function judgeHealth(snapshot: StatusSnapshot): TestnetHealth {
  const { links, isPartition, isRpcNodeCutOff } = findBrokenLinks(snapshot)
  const broken = describeBrokenLinks(links, isPartition, snapshot.lockout)
  const link = about(
    'link',
    broken && { reason: 'LinkDown', message: broken.message },
    links[0]?.from || null,
  )
  const ofShards = findGravestOutage(snapshot)
  const rpcNode = about('rpcNode', findRpcNodeCause(snapshot))
  const problems = listProblems(snapshot, { ofShards, link, rpcNode })
  const verdict = judgeTestnet(
    [{ reason: ofShards?.reason ?? 'Committing', problem: null }],
    problems.slice(0, 1).map(({ reason }) => reason),
    broken,
  )
  const outage = verdict.availability === 'LinkDown' ? link : ofShards
  return { verdict, outage, problems, rpcNode, isRpcNodeCutOff }
}

/** Lists a testnet's problems. Among equally specific ones, the order of this function decides. */
function listProblems(
  snapshot: StatusSnapshot,
  { ofShards, link, rpcNode }: Record<'ofShards' | 'link' | 'rpcNode', Problem | null>,
): readonly Problem[] {
  const { blockers, plan } = snapshot.hub
  const blocked = blockers
    .filter(({ reason }) => reason !== 'RollingOut' && reason !== 'SettingUp')
    .map((blocker) => about('testnet', blocker, blocker.cluster))
  // Validators that are meant to be gone have no problems.
  if (plan.ending !== null || plan.isSuspended) return blocked.filter((each) => each !== null)
  const symptom = isSymptomReason(ofShards?.reason ?? '') ? ofShards : null
  const reported = findGravestReport(snapshot)
  // The hub sees the symptom of a whole shard, and a member only that of its part.
  const isSuperseded = symptom !== null && isSymptomReason(reported?.reason ?? '')
  const keys = about('keys', snapshot.keyProblem)
  const ofValidators = [
    about('resharding', findCutProblem(snapshot)),
    ...blocked,
    about('resharding', plan.resharding?.problem),
    symptom,
    // A validator that joins may be waiting for its key.
    ...(reported?.reason === 'ValidatorJoining'
      ? [keys, reported]
      : [isSuperseded ? null : reported, keys]),
    link,
    about('fault', findFaultCause(snapshot)),
  ].filter((each) => each !== null)
  // The RPC node may fail only because the validators do, so it comes last.
  const ofRpcNode = [
    about('rpcNode', snapshot.rpcProblem),
    rpcNode?.reason === 'RpcNodeFails' ? rpcNode : null,
  ]
  return [...sortProblemsBySpecificity(ofValidators), ...ofRpcNode.filter((each) => each !== null)]
}

/** Gives a cause, if there is one, its subject and its cluster. */
function about(
  kind: Exclude<Subject['kind'], 'shard' | 'part'>,
  cause: Omit<Problem, 'subject' | 'cluster'> | null | undefined,
  cluster: string | null = null,
): Problem | null {
  return cause ? { ...cause, subject: { kind }, cluster } : null
}

/** The gravest availability among the shards of the serving network; null if all commit. */
function findGravestOutage(snapshot: StatusSnapshot): (Problem & { reason: Availability }) | null {
  const { resharding, serving } = snapshot.hub.plan
  if (isPaused(snapshot)) {
    const message = `Neither generation takes transactions. ${resharding?.message}`
    return { reason: 'Resharding', message, subject: { kind: 'resharding' }, cluster: null }
  }
  const out = sortBySeverity(
    judgeEachShard(snapshot).filter(({ reason }) => reason !== 'Committing'),
  )
  if (out[0] === undefined) return null
  const { shard, ...cause } = out[0]
  const subject = {
    kind: 'shard',
    generation: serving.generation,
    shard,
    ...countOtherShards(out),
  } as const
  return { ...cause, subject, cluster: null }
}

/** The most specific problem that a Shard has or reports; null if none has any. */
function findGravestReport(snapshot: StatusSnapshot): Problem | null {
  const troubled = sortProblemsBySpecificity(
    listKeptShards(snapshot).flatMap((part) => {
      const found = findPartProblem(snapshot, part)
      return found === null ? [] : [{ ...found, plan: part.plan }]
    }),
  )
  if (troubled[0] === undefined) return null
  const { plan, kind, reason, message } = troubled[0]
  const byShard = Map.groupBy(
    troubled,
    (each) => `${each.plan.network.generation}/${each.plan.shard}`,
  )
  const others = countOtherShards([...byShard.values()].flatMap(([first]) => first ?? []))
  const subject = { kind, generation: plan.network.generation, shard: plan.shard, ...others }
  return { reason, message, subject, cluster: plan.cluster }
}

function findPartProblem(
  snapshot: StatusSnapshot,
  part: ReportedShard,
): (Cause & { readonly kind: 'shard' | 'part' }) | null {
  const { plan, status, ageMs } = part
  const unseen = findStaleStatusCause(snapshot, part)
  if (unseen !== null) return { ...unseen, kind: 'shard' }
  if (status.conditions === undefined && ageMs >= UNCLAIMED_MS) {
    const role = plan.cluster === null ? 'both' : 'member'
    const message = `${clusterSubject(plan)} has no operator with the member role: install or upgrade the chart there with --set role=${role}.`
    return { reason: 'NoMember', message, kind: 'shard' }
  }
  const { problem } = readMemberReport(part)
  if (problem === undefined) return null
  const { reason, message } = problem
  if (plan.ordinals.count === plan.network.validatorsPerShard)
    return { reason, message, kind: 'shard' }
  return { reason: PART_REASONS[reason] ?? reason, message, kind: 'part' }
}

function findCutProblem({ hub }: StatusSnapshot) {
  const { held, result, message = '' } = hub.plan.cutCheck ?? {}
  if (!held) return null
  if (result === 'Failed') return { reason: 'CutCheckFailed', message, isStalled: true }
  return result === 'NotChecked' ? { reason: 'CutNotChecked', message } : null
}

/**
 * Why the RPC node does not serve the testnet; null if it does, or was not asked. That is expected
 * at the end of a start, a rollout or a resharding, and a failure at any other time.
 */
function findRpcNodeCause(snapshot: StatusSnapshot): Cause | null {
  const { rpcReport, hub, desired, before, lockout } = snapshot
  if (rpcReport === undefined) return null
  const message =
    rpcReport === null
      ? `The RPC node does not answer. See: kubectl describe pod ${desired.metadata.name}-rpc-0`
      : explainRpcNodeNotServing(rpcReport, hub.plan.serving.generation)
  const was = before.conditions?.find(({ type }) => type === 'Progressing')
  const wasServing = was?.status === 'False' && was.reason !== SUSPENDED.reason
  const reason = wasServing ? 'RpcNodeFails' : 'StartingRpcNode'
  if (message === null) return null
  return { reason, message: lockout ? `${message} ${describeCure(lockout)}` : message }
}

function findFaultCause({ faults = [] }: StatusSnapshot): Cause | null {
  const [last] = faults.toSorted((one, other) => other.endMs - one.endMs)
  if (last === undefined) return null
  const more = faults.length > 1 ? `, and ${faults.length - 1} more` : ''
  const message = `Fault ${last.name} (${last.action}) is active until ${formatApiTimestamp(last.endMs)}${more}.`
  return { reason: 'FaultActive', message }
}
