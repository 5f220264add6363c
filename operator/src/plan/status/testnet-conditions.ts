/**
 * Derives a Testnet's conditions, its column `STATUS` and its message from the hub's plan and the
 * list of `problems.ts`. Each condition has one function, in which the first rule that applies
 * decides.
 */
import { type Availability, AVAILABILITIES, formatStateSummary } from '@shardnet/node/observe'
import { must } from '@shardnet/protocol/primitives'
import {
  type Cause,
  type ConditionUpdate,
  buildDegradedCondition,
  buildKstatusConditions,
  combineReadyAndAvailable,
  joinSentences,
  truncateConditionMessage,
  SUSPENDED,
  SUSPENDING,
} from '../kubernetes/conditions.ts'
import { describeRpcNodeGaps } from '../network/rpc-node.ts'
import { placementKey } from '../network/shard-plan.ts'
import { describeAvailability, describeProblems, describeTestnet } from './messages.ts'
import { isStalled, judgeHealth, type TestnetHealth } from './problems.ts'
import { findStaleStatusCause } from './staleness.ts'
import { type ReportedShard, servingShards, type StatusSnapshot } from './status-snapshot.ts'

const STEADY_AFTER_MS = 60_000

/**
 * Computes a Testnet's conditions: Ready, Available, Progressing, Degraded, Steady, and kstatus'
 * Reconciling and Stalled.
 */
export function computeTestnetConditions(snapshot: StatusSnapshot): readonly ConditionUpdate[] {
  const health = judgeHealth(snapshot)
  const problem = describeProblems(snapshot, health)
  const stop = findStop(snapshot)
  if (stop !== null) return stoppedConditions(stop, problem)
  const { availability: reason } = health.verdict
  const message = describeAvailability(snapshot, health)
  const available = { type: 'Available', status: AVAILABILITIES[reason].status, reason, message }
  const activity = findActivity(snapshot, health)
  const ready = readyCondition(snapshot, health, available)
  const upToDate = { reason: 'UpToDate', message: findPlanned(snapshot, 'Progressing').message }
  const progressing = {
    type: 'Progressing',
    status: activity ? 'True' : 'False',
    ...(activity ?? upToDate),
  } as const
  const degraded = buildDegradedCondition(problem)
  // Without this, a testnet whose pods are all ready would count as healthy while it commits
  // nothing.
  const out = health.outage !== null && problem !== null ? available : health.rpcNode
  return [
    ready,
    available,
    progressing,
    degraded,
    steadyCondition(snapshot, [ready, progressing, degraded]),
    ...buildKstatusConditions({
      moving: activity ?? out,
      stuck: health.problems.slice(0, 1).some(isStalled) ? problem : null,
    }),
  ]
}

function findPlanned({ hub }: StatusSnapshot, wanted: 'Ready' | 'Progressing'): ConditionUpdate {
  return must(
    hub.plan.conditions.find(({ type }) => type === wanted),
    wanted,
  )
}

function readyCondition(
  snapshot: StatusSnapshot,
  health: TestnetHealth,
  available: ConditionUpdate,
): ConditionUpdate {
  const planned = findPlanned(snapshot, 'Ready')
  const notReady = ({ reason, message }: Cause) =>
    ({ type: 'Ready', status: 'False', reason, message }) as const
  if (planned.reason === 'StartingValidators') {
    if (listRollingShards(snapshot).length > 0) return { ...planned, reason: 'RollingOut' }
    return notReady(explainUnreadyValidators(snapshot, health, planned) ?? planned)
  }
  if (planned.status !== 'True') return planned
  const [unseen] = snapshot.shards.flatMap((shard) => findStaleStatusCause(snapshot, shard) ?? [])
  if (unseen !== undefined) return { type: 'Ready', status: 'Unknown', ...unseen }
  if (available.reason === 'NotObserved' && isAboutToBeObserved(snapshot))
    return notReady({ reason: 'Starting', message: available.message })
  const combined = combineReadyAndAvailable(planned, available)
  if (combined.status !== 'True') return combined
  if (health.rpcNode !== null) return notReady(health.rpcNode)
  if (health.isRpcNodeCutOff) {
    const message = 'The RPC node cannot reach every shard; see status.brokenLinks.'
    return notReady({ reason: 'LinkDown', message })
  }
  return {
    ...planned,
    message: joinSentences(planned.message, ...describeRpcNodeGaps(snapshot.rpcReport)),
  }
}

/**
 * Whether the validators of a testnet that was not ready will soon show a block or a stall. A
 * member that has reached any validator can reach the others in its cluster too.
 */
function isAboutToBeObserved(snapshot: StatusSnapshot): boolean {
  const { shards, older = [], before } = snapshot
  if (before.conditions?.find(({ type }) => type === 'Ready')?.status !== 'False') return false
  const reached = [...shards, ...older].filter(({ status }) => status.observedTime !== undefined)
  const clusters = new Set(reached.map(({ plan }) => plan.cluster))
  return servingShards(snapshot).every(({ plan }) => clusters.has(plan.cluster))
}

/** The count of ready validators with the problem that keeps the others away; null if none does. */
function explainUnreadyValidators(
  snapshot: StatusSnapshot,
  health: TestnetHealth,
  count: Cause,
): Cause | null {
  const problem = describeProblems(snapshot, health)
  return problem && { ...problem, message: joinSentences(count.message, problem.message) }
}

/**
 * The cause of the condition `Progressing`; null if nothing is under way. A rollout counts even
 * while all validators are ready.
 */
function findActivity(snapshot: StatusSnapshot, health: TestnetHealth): Cause | null {
  const { actions, plan, blockers } = snapshot.hub
  const setup = blockers.find(({ reason }) => reason === 'SettingUp')
  if (setup !== undefined) return setup
  const creation = actions.find((action) => action.kind === 'createNetwork')
  if (creation !== undefined) {
    const { generation, shards, validatorsPerShard, keys } = creation.network
    const what = keys === undefined ? 'Keys and genesis' : 'The parameters'
    const message = `${what} of generation ${generation} are being generated, for ${shards * validatorsPerShard} validators.`
    return { reason: 'CreatingGenesis', message }
  }
  const { status, reason, message } = findPlanned(snapshot, 'Progressing')
  const planned = { reason, message }
  const { phase, done = 0, total = 0 } = plan.resharding ?? {}
  if (
    reason === 'Resharding' &&
    phase === 'standby' &&
    done < total &&
    health.problems.length === 0
  )
    return explainSlowStart(snapshot, planned, 'the old network')
  if (status === 'True' && reason !== 'StartingValidators') return planned
  const [rolling, ...others] = listRollingShards(snapshot)
  if (rolling !== undefined) {
    const shards = `shard ${rolling.plan.shard}${others.length > 0 ? ` and ${others.length} more` : ''}`
    return {
      reason: 'RollingOut',
      message: `Validators of ${shards} are being replaced, a few at a time.`,
    }
  }
  if (status === 'True')
    return (
      explainUnreadyValidators(snapshot, health, planned) ??
      explainSlowStart(snapshot, planned, 'a quorum of their shard')
    )
  const { rpcNode } = health
  return rpcNode?.reason === 'StartingRpcNode'
    ? { reason: rpcNode.reason, message: rpcNode.message }
    : null
}

/**
 * Says why new validators take time. They report no CPU figures before they answer, so a lack of
 * CPU can only be named as a likely cause.
 */
function explainSlowStart(
  { desired }: StatusSnapshot,
  { reason, message }: Cause,
  peers: string,
): Cause {
  const why = `New validators have to start and connect to ${peers}, which can take minutes if they are short of CPU. See: kubectl shardnet logs ${desired.metadata.name}`
  return { reason, message: joinSentences(message, why) }
}

function listRollingShards(snapshot: StatusSnapshot): readonly ReportedShard[] {
  const outdated = outdatedShards(snapshot)
  return snapshot.shards.filter((shard) => {
    const { plan, status } = shard
    if (status.activated !== true || status.suspended === true) return false
    if (outdated.has(shard)) return true
    if (status.conditions?.some(({ reason }) => reason === 'RollingOut')) return true
    // Until Kubernetes has seen the changed StatefulSet, its Shard has the old revision.
    return status.updatedValidators !== plan.ordinals.count && status.revision === undefined
  })
}

/**
 * The STATUS column of a Testnet and the sentences behind it. If something is wrong, the first word
 * says whether every shard commits, and the current activity follows in brackets.
 */
export function summariseTestnetState(snapshot: StatusSnapshot): {
  state: string
  message: string
} {
  const health = judgeHealth(snapshot)
  const stop = findStop(snapshot)
  if (stop !== null) {
    const problem = describeProblems(snapshot, health)
    const state = formatStateSummary({
      state: stop.state,
      reasons: problem ? [problem.reason] : [],
    })
    return {
      state,
      message: truncateConditionMessage(joinSentences(stop.cause.message, problem?.message)),
    }
  }
  const activity = findActivity(snapshot, health)
  const message = truncateConditionMessage(describeTestnet(snapshot, health, activity))
  const { verdict, outage, problems } = health
  const { text, mayPause = false } = nameActivity(snapshot, activity?.reason, verdict.availability)
  const isExpected =
    mayPause && ['Starting', 'Resharding', 'NotObserved'].includes(verdict.availability)
  if (problems.length === 0 && (outage === null || isExpected))
    return { state: text ?? 'Available', message }
  const summary = formatStateSummary(verdict)
  return { state: text === undefined ? summary : `${summary} (${text})`, message }
}

/**
 * Names the operator's current activity on a testnet, if any, and whether blocks may pause for
 * it.
 */
function nameActivity(
  snapshot: StatusSnapshot,
  activity: string | undefined,
  availability: Availability,
): { readonly text?: string; readonly mayPause?: boolean } {
  const { hub, shards, desired } = snapshot
  const { network, serving, endsInMs, resharding, cutCheck, rpcNodeWait } = hub.plan
  const pausing = (text: string) => ({ text, mayPause: true })
  if (desired.spec.paused) return { text: 'Paused' }
  if (resharding !== null)
    return pausing(`Resharding: ${resharding.phase} ${resharding.done}/${resharding.total}`)
  const formatProgress = (
    list: readonly ReportedShard[],
    count: 'readyValidators' | 'updatedValidators',
  ) =>
    `${list.reduce((sum, { status }) => sum + (status[count] ?? 0), 0)}/${network.shards * network.validatorsPerShard}`
  const ready = formatProgress(shards, 'readyValidators')
  if (serving.generation !== network.generation) return { text: `Replacing ${ready}` }
  const isHeld = cutCheck?.held ? cutCheck.result !== 'Failed' : rpcNodeWait !== null
  if (isHeld) return pausing('Resharding: checking')
  if (activity === 'SettingUp') return pausing('Starting: setup')
  if (activity === 'HoldingCeremony') return pausing('Starting: ceremony')
  const activated = servingShards(snapshot).filter(
    ({ status }) => status.activated === true && status.suspended !== true,
  )
  if (activated.length < hub.plan.shards.length) return pausing(`Starting ${ready}`)
  if (activity === 'RollingOut') {
    const outdated = outdatedShards(snapshot)
    const current = shards.filter((shard) => !outdated.has(shard))
    return { text: `Updating ${formatProgress(current, 'updatedValidators')}` }
  }
  if (activity === 'StartingRpcNode') return pausing('Starting: RPC node')
  if (availability === 'Starting') return pausing(`Starting ${ready}`)
  return endsInMs === null ? {} : { text: `Ends in ${Math.ceil(endsInMs / 60_000)}m` }
}

/** The Shards whose status is not yet about the wanted specification. */
function outdatedShards({ hub, shards }: StatusSnapshot): ReadonlySet<ReportedShard> {
  const changed = new Set(
    hub.actions.flatMap((each) => (each.kind === 'applyShard' ? [placementKey(each.shard)] : [])),
  )
  return new Set(
    shards.filter(({ plan, isReported }) => !isReported || changed.has(placementKey(plan))),
  )
}

function steadyCondition(
  { before, nowMs }: StatusSnapshot,
  [ready, progressing, degraded]: readonly ConditionUpdate[],
): ConditionUpdate {
  const forMs = (type: string, status: string): number => {
    const since = before.conditions?.find((each) => each.type === type)
    return since?.status === status ? nowMs - Date.parse(since.lastTransitionTime) : 0
  }
  const calmMs = Math.min(
    forMs('Ready', 'True'),
    forMs('Progressing', 'False'),
    forMs('Degraded', 'False'),
  )
  const isCalm = progressing?.status === 'False' && degraded?.status === 'False'
  const isSteady = isCalm && ready?.status === 'True' && calmMs >= STEADY_AFTER_MS
  const steady = { type: 'Steady', status: isSteady ? 'True' : 'False' } as const
  if (isSteady) {
    const message = 'All validators have been ready for a minute, without a rollout or a problem.'
    return { ...steady, reason: 'Stable', message }
  }
  if (degraded?.status === 'True')
    return { ...steady, reason: degraded.reason, message: degraded.message }
  const message =
    'The testnet becomes steady after a minute with all validators ready and no rollout.'
  return { ...steady, reason: 'Changing', message }
}

/** Whether a testnet is being taken down and has no Shards left. */
export function isTestnetGone({ hub, shards, older = [] }: StatusSnapshot): boolean {
  return hub.plan.ending !== null && shards.length + older.length === 0
}

/** A wanted stop of all validators, which is under way or done. */
interface Stop {
  readonly state: 'Suspending' | 'Suspended' | 'Ending' | 'Ended'
  readonly cause: Cause
}

function findStop(snapshot: StatusSnapshot): Stop | null {
  const { ending, isSuspended, shards } = snapshot.hub.plan
  if (ending !== null) {
    const message = `The testnet is taken down because ${ending}.`
    return {
      state: isTestnetGone(snapshot) ? 'Ended' : 'Ending',
      cause: { reason: 'TakenDown', message },
    }
  }
  if (!isSuspended) return null
  const stopped = snapshot.shards.filter(({ status }) => status.phase === 'Suspended')
  if (stopped.length < shards.length) return { state: 'Suspending', cause: SUSPENDING }
  return { state: 'Suspended', cause: SUSPENDED }
}

/** A suspended testnet matches its spec, unlike an ended one, so no tool should fail for it. */
function stoppedConditions(
  { state, cause }: Stop,
  problem: Cause | null,
): readonly ConditionUpdate[] {
  const moving = {
    Suspending: cause,
    Suspended: null,
    Ending: { ...cause, reason: 'TakingDown' },
    Ended: null,
  }[state]
  const isGoing = state === 'Ending' || state === 'Ended'
  return [
    { type: 'Ready', status: 'False', ...cause },
    { type: 'Available', status: 'False', ...cause },
    { type: 'Progressing', status: moving ? 'True' : 'False', ...(moving ?? cause) },
    { ...buildDegradedCondition(problem), ...(isGoing && problem === null && cause) },
    { type: 'Steady', status: 'False', ...cause },
    ...buildKstatusConditions({ moving, stuck: state === 'Ended' ? cause : null }),
  ]
}
