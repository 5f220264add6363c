/**
 * Decides how a ledger passes from a predecessor to a successor, and which of the two must stay.
 * `planTestnet` calls it for both backends.
 *
 * The successor is created first, and its validators stand by. Only when all of them do and each
 * old shard has a quorum does the plan begin an attempt, by storing a record with the successor.
 * The predecessor's sets first get the request to drain from a later plan, which sees that record.
 * A signed request never expires, and whoever has seen it can submit it. As long as the ledger is
 * to be kept, a successor with a recorded attempt therefore stays until the old shard 0 proves an
 * outcome, and taking the edit back asks for a cancel. If the outcome is the handover, the
 * successor has the ledger, and serves once each of its shards has a block. After any other outcome
 * it may be removed or tried again.
 *
 * A backend must store a record only if neither it nor the generation's removal mark has changed
 * since they were observed. Then, of two operators with different views, only one succeeds. A new
 * successor is created only when at most one other generation is still being removed, so a flapping
 * autoscaler cannot pile up successors.
 *
 * `drain.ts` has the timeout, and reads an attempt's outcome from the proof. `resharding-state.ts`
 * words the phases and problems, and `validator-reports.ts` weighs what validators report. In a
 * cluster, `cut-check.ts` decides how long the predecessor stays for a check of the inherited
 * state. A check without a result is repeated, and one with a finding is not, because pruning could
 * make a later one pass.
 */
import { isDeepStrictEqual } from 'node:util'
import { formatExpectedGot, checkSuccessorEpochs } from '@shardnet/node/config'
import type { AttemptRecord, DrainRequest } from '../../api/resharding.ts'
import type { Action } from '../network/action.ts'
import {
  hasDrainOutcome,
  isAttemptUnsettled,
  findLatestProvedDrain,
  settleAttempt,
} from './drain.ts'
import {
  findShardsBelowCount,
  isGenerationLiving,
  findShardsWithoutQuorum,
  isSuccessor,
} from '../network/generations.ts'
import type { NetworkPlan } from '../network/network-plan.ts'
import type { ObservedGeneration, ObservedTestnet } from '../network/observed.ts'
import {
  cannotReshardProblem,
  describeDrainingPhase,
  type GenerationPair,
  findAttemptProblem,
  REPEAT_AFTER_MS,
  type Resharding,
  describeStandbyPhase,
  explainStandbyWait,
  describeStartingPhase,
} from './resharding-state.ts'
import { isGenerationWanted, type WantedNetwork } from '../network/wanted.ts'

/** The generations to keep, and the actions that hand the ledger from one to the next. */
export interface GenerationPlan {
  /** The generation that should run. */
  readonly network: NetworkPlan
  readonly serving: NetworkPlan
  /**
   * The generations that stay and follow the Testnet's pod fields. One that does not exist yet is
   * created.
   */
  readonly kept: readonly NetworkPlan[]
  readonly actions: readonly Action[]
  readonly resharding: Resharding | null
}

/** The inputs from which a resharding is planned. */
export interface ReshardingInput {
  readonly wanted: WantedNetwork
  readonly observed: ObservedTestnet
  /** The generation that holds the testnet's ledger, and would give it up in a resharding. */
  readonly holder: ObservedGeneration
  /** The network plan of a new successor generation; null if none is wanted. */
  readonly next: NetworkPlan | null
}

/**
 * Plans the next step of a resharding: which of the ledger's holder, its predecessor and its
 * successor stay, and the actions to take.
 */
export function planResharding(situation: ReshardingInput): GenerationPlan {
  const { wanted, observed, holder, next } = situation
  const living = observed.generations.filter(isGenerationLiving)
  const predecessor = living.find((each) => isSuccessor(holder, each))
  // A successor that has served does not start again when it loses a quorum.
  const isStarting = holder.cut === undefined && findShardsWithoutQuorum(holder).length > 0
  if (predecessor !== undefined && isStarting) return planStart({ from: predecessor, to: holder })
  const successors = living
    .filter((each) => isSuccessor(each, holder))
    .map((each) => withKnownAttempt(each, holder, observed))
  const unsettled = successors.filter(({ attempt }) => isAttemptUnsettled(attempt))
  const [running] = unsettled
  if (running?.attempt !== undefined) {
    const course = planAttempt(situation, running, running.attempt)
    return { ...course, kept: [holder, ...unsettled].map(({ network }) => network) }
  }
  const { network } = holder
  const actions = drainRequests(holder, null)
  const alone = { network, serving: network, kept: [network], actions, resharding: null }
  if (next === null) return alone
  const standby = successors.findLast((each) => isGenerationWanted(wanted, each))
  const course =
    standby === undefined ? planSuccessor(situation, next) : planStandby(situation, standby)
  return { ...course, actions: [...actions, ...course.actions] }
}

function courseOfPair(
  pair: GenerationPair,
  stateOf: (pair: GenerationPair) => Resharding,
  actions: readonly Action[] = [],
): GenerationPlan {
  const from = pair.from.network
  const to = pair.to.network
  return { network: to, serving: from, kept: [from, to], actions, resharding: stateOf(pair) }
}

/**
 * Plans a resharding that is decided. Clients move once every new shard has a block or a quorum of
 * ready validators, because a kubelet reports readiness seconds late.
 */
function planStart(pair: GenerationPair, actions: readonly Action[] = []): GenerationPlan {
  const course = courseOfPair(pair, describeStartingPhase, actions)
  const silent = findShardsBelowCount(pair.to, 1, ({ hasResumed }) => Number(hasResumed === true))
  const isLate = findShardsWithoutQuorum(pair.to).some((shard) => silent.includes(shard))
  return isLate ? course : { ...course, serving: pair.to.network }
}

/**
 * Returns a successor with the record of its drain attempt restored from the predecessor's
 * validator sets, if that record is behind.
 */
function withKnownAttempt(
  successor: ObservedGeneration,
  holder: ObservedGeneration,
  { revision = 0 }: ObservedTestnet,
): ObservedGeneration {
  const proved = findLatestProvedDrain(holder, 0)
  const attempts = [
    ...holder.shards.flatMap(({ drainRequest: request }) =>
      request?.successor.networkId === successor.networkId ? [request.attempt] : [],
    ),
    ...(proved?.successor === successor.networkId ? [proved.attempt] : []),
  ]
  const attempt = Math.max(0, ...attempts)
  if (attempt <= (successor.attempt?.attempt ?? 0)) return successor
  const record = { attempt, state: 'cancelling', atAgeMs: 0, revision, timeouts: 0 } as const
  return { ...successor, attempt: record }
}

/** Plans the creation of a successor, once at most one other generation is still being removed. */
function planSuccessor({ observed, holder }: ReshardingInput, next: NetworkPlan): GenerationPlan {
  const pair = { from: holder, to: { network: next, networkId: '', shards: [] } }
  const why = findReshardObstacle(holder, next)
  const course = courseOfPair(pair, () =>
    describeStandbyPhase(pair, why === null ? null : cannotReshardProblem(holder, why)),
  )
  const others = observed.generations.filter((each) => each !== holder)
  if (why === null && others.length <= 1 && !others.some(isGenerationLiving)) return course
  const alone = { ...course, network: holder.network, kept: [holder.network] }
  if (why !== null || course.resharding === null) return alone
  const going = others.map(({ network }) => network.generation).join(' and ')
  const message = `Generation ${next.generation} is created once generation ${going} is removed.`
  return { ...alone, resharding: { ...course.resharding, message } }
}

function findReshardObstacle(holder: ObservedGeneration, successor: NetworkPlan): string | null {
  if (holder.cannotReshard !== undefined) return holder.cannotReshard
  if (holder.network.protocol.epochBlocks === 0)
    return 'a handover needs epochs, and its protocol.epochBlocks is 0'
  const [problem] = checkSuccessorEpochs(successor.protocol, 'spec.protocol')
  if (problem !== undefined) return `${problem.path}: ${formatExpectedGot(problem)}`
  const isGiven = findLatestProvedDrain(holder, 0)?.round === 'decided'
  return isGiven ? 'it has already handed the ledger to a network that no longer exists' : null
}

/**
 * Plans the standby phase of a resharding, whose successor matches the Testnet and has no running
 * drain attempt.
 */
function planStandby(
  { observed, holder }: ReshardingInput,
  successor: ObservedGeneration,
): GenerationPlan {
  const { ageMs, revision = 0 } = observed
  const pair = { from: holder, to: successor }
  const last = successor.attempt
  const same = last !== undefined && last.revision >= revision ? last : null
  const why = findReshardObstacle(holder, successor.network)
  const problem =
    why !== null ? cannotReshardProblem(holder, why) : same && findAttemptProblem(pair, same)
  const isResting = same?.state === 'timedOut' && ageMs < same.atAgeMs + REPEAT_AFTER_MS
  const describeState = () => describeStandbyPhase(pair, problem)
  if (problem?.isStalled === true || isResting || explainStandbyWait(pair) !== null)
    return courseOfPair(pair, describeState)
  const attempt = Math.max(last?.attempt ?? 0, findLatestProvedDrain(holder, 0)?.attempt ?? 0) + 1
  const timeouts = same?.timeouts ?? 0
  const record = { attempt, state: 'running', atAgeMs: ageMs, revision, timeouts } as const
  return courseOfPair(pair, describeState, [
    { kind: 'recordAttempt', network: successor.network, record },
  ])
}

/** Plans a resharding whose attempt is recorded without an outcome. */
function planAttempt(
  { wanted, observed, holder, next }: ReshardingInput,
  successor: ObservedGeneration,
  record: AttemptRecord,
): GenerationPlan {
  const pair = { from: holder, to: successor }
  const { network, networkId } = successor
  const describeState = () => describeDrainingPhase(pair, record, observed.ageMs)
  const store = (changed: AttemptRecord): readonly Action[] => [
    { kind: 'recordAttempt', network, record: changed },
  ]
  const outcome = settleAttempt(record, networkId, findLatestProvedDrain(holder, 0), observed.ageMs)
  // The record is not written while the testnet is paused; clients move all the same.
  if (outcome?.state === 'decided') return planStart(pair, store(outcome))
  if (outcome !== null)
    return courseOfPair(pair, () => describeStandbyPhase(pair, null), store(outcome))
  if (record.state === 'running' && (next === null || !isGenerationWanted(wanted, successor)))
    return courseOfPair(pair, describeState, store({ ...record, state: 'cancelling' }))
  const request = {
    attempt: record.attempt,
    successor: { generation: network.generation, networkId, shards: network.shards },
    isCancelled: record.state === 'cancelling',
  }
  return courseOfPair(pair, describeState, drainRequests(holder, request))
}

/**
 * The actions that give a drain request to the predecessor's validator sets, or withdraw it. A
 * request is replaced only by a later one or by its cancel, and withdrawn only when it is over.
 */
function drainRequests(
  holder: ObservedGeneration,
  request: DrainRequest | null,
): readonly Action[] {
  const proved = findLatestProvedDrain(holder, 0)
  const isDue = (known: DrainRequest | undefined): boolean => {
    if (known === undefined) return request !== null
    if (isDeepStrictEqual(known, request)) return false
    if (hasDrainOutcome(known.attempt, proved)) return true
    if (request === null) return false
    return known.attempt === request.attempt ? request.isCancelled : known.attempt < request.attempt
  }
  return holder.shards
    .filter(({ isGoing = false, drainRequest }) => !isGoing && isDue(drainRequest))
    .map(({ plan }) => ({ kind: 'requestDrain', shard: plan, request }))
}
