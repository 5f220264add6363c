/**
 * The steps of a LoadTest in a cluster, which `hub/loads/load-test-controller.ts` carries out.
 * `planLoadTest` derives the next one from the objects in the cluster, so a new leader needs no
 * memory of the run.
 *
 * A LoadTest waits until its testnet can be loaded (`load-start.ts`) and no other LoadTest of that
 * testnet is ahead of it, because two would send from the same accounts. Once its status records a
 * Job, losing that Job during the load aborts it, so that the load is not repeated. If a successor
 * takes over the ledger before the load begins, the Job is withdrawn, to be made again for the new
 * network. `generator-end.ts` gives the verdict of a load whose Job failed, and `safety-plan.ts`
 * has the steps and the resources of the safety check's Job.
 *
 * `timeline.ts` records what happens to a testnet under load, in a cluster or on one machine, and
 * `cluster-observation.ts` feeds it from Shards and pods.
 */
import {
  listResultCaveats,
  describeQuoteSource,
  formatVerdictMessage,
} from '@shardnet/load-generator/schema'
import { resolveArrivals, type LoadResult, scheduleMs } from '@shardnet/load-generator'
import type { LoadTest } from '../../api/load-test.ts'
import type { LoadTestStatus } from '../../api/testnet-status.ts'
import type { Cause, ConditionUpdate } from '../kubernetes/conditions.ts'

/** The observed state from which the next step of a LoadTest is decided. */
export interface LoadTestSnapshot {
  readonly status: LoadTestStatus
  readonly testnet: {
    /** The reason why a load cannot begin on the testnet; null if it can. */
    readonly obstacle: Cause | null
    /** The number of the serving generation. */
    readonly generation: number
    /** Whether the serving generation inherited its ledger. */
    readonly isInherited: boolean
    readonly isSuspended?: boolean
    /** Whether the serving generation has a successor. */
    readonly isResharding: boolean
    /** The indexes of the shards whose validators the load generators would not reach. */
    readonly outOfReach: readonly number[]
  } | null
  readonly job: ObservedJob | null
  /** Name of the load test of the same testnet whose turn it is; null when it is this one's. */
  readonly ahead: string | null
}

/**
 * A stand-in for the testnet when a LoadTest targets another chain, which the operator cannot see.
 */
export function createOtherChainPlaceholder(isAllowed: boolean): LoadTestSnapshot['testnet'] {
  const message =
    'spec.chain is turned off, because it lets a LoadTest use Secrets and reach any address. The chart value otherChains=true of the operator turns it on.'
  const obstacle = isAllowed ? null : { reason: 'OtherChainsOff', message }
  return { obstacle, generation: 0, isInherited: false, isResharding: false, outOfReach: [] }
}

/** The reason shown for a LoadTest that waits because the operator forbids the profile `module`. */
export const OWN_PROFILES_OFF: Cause = {
  reason: 'OwnProfilesOff',
  message:
    'The profile module and drivers are turned off, because they run code of the author of a LoadTest in pods that reach the validators. The chart value ownProfiles=true of the operator turns them on.',
}

/** The reason shown for a LoadTest that waits because the operator was started without an image. */
export const NO_OPERATOR_IMAGE: Cause = {
  reason: 'ImageMissing',
  message:
    'Load generators run the image of the operator, and it names none. Start it with --image.',
}

/** A load test of one testnet that has no verdict yet. */
export interface OpenLoadTest {
  readonly name: string
  readonly wasStarted: boolean
  readonly createdMs: number
}

/** The load test whose turn it is: one that has started, or else the oldest. Pure. */
export function pickNextLoadTest(tests: readonly OpenLoadTest[]): string | null {
  const [first] = tests.toSorted(
    (one, other) =>
      Number(other.wasStarted) - Number(one.wasStarted) ||
      one.createdMs - other.createdMs ||
      (one.name < other.name ? -1 : 1),
  )
  return first?.name ?? null
}

/** A Job of a load generator as it was found. */
export interface ObservedJob {
  /**
   * Whether the Job belongs to this load test, and not to an earlier one of the same name that is
   * not garbage-collected yet.
   */
  readonly isOurs: boolean
  readonly generation: number
  /** Whether the load has started in all pods of a LoadTest's Job. */
  readonly isUnderWay: boolean
  readonly isComplete: boolean
  /** The reason why a load's or a safety check's Job failed; null unless it has failed. */
  readonly failure: string | null
  /**
   * The known reason why the pods of a load's or a safety check's Job do not start; null if there
   * is none.
   */
  readonly podProblem: Cause | null
  readonly ageMs: number
}

/** The next step of a load test. */
export type LoadTestStep =
  | { readonly kind: 'wait'; readonly reason: string; readonly why: string }
  | { readonly kind: 'createJob' }
  /**
   * Deletes the Job of a LoadTest whose network was resharded before its load began. The LoadTest
   * then waits for a Job of the successor.
   */
  | { readonly kind: 'withdrawJob' }
  /** Waits while the load generators' pods are starting, or something keeps them from starting. */
  | { readonly kind: 'awaitPods'; readonly cause: Cause }
  | { readonly kind: 'running' }
  /** Records that the load has begun, so that the times of its faults start to count. */
  | { readonly kind: 'recordStart' }
  | { readonly kind: 'collectResult' }
  /**
   * Polls for the result while the load generators are ending. It may be there seconds before the
   * cluster marks the Job as complete.
   */
  | { readonly kind: 'pollResult' }
  /** Finds out from the load generators' pods why their Job ended without a result. */
  | { readonly kind: 'diagnoseFailure'; readonly failure: string }
  | { readonly kind: 'end'; readonly verdict: 'Aborted' | 'Error'; readonly why: string }
  | { readonly kind: 'done' }

/**
 * Decides the next step of a LoadTest. Pure. A load test runs once, on one ledger: it goes on
 * with a generation that inherits it, and is aborted by one that does not.
 */
export function planLoadTest({ status, testnet, job, ahead }: LoadTestSnapshot): LoadTestStep {
  if (status.verdict !== undefined) return { kind: 'done' }
  // Whatever becomes of its Job or its testnet, it has a result by now.
  if (status.loadEndTime !== undefined) return { kind: 'collectResult' }
  if (testnet?.isSuspended === true && job?.isComplete !== true)
    return { kind: 'end', verdict: 'Aborted', why: 'The testnet was suspended.' }
  const wasStarted = status.generators !== undefined || status.startTime !== undefined
  if (job === null || !job.isOurs) {
    if (wasStarted) {
      return { kind: 'end', verdict: 'Aborted', why: 'Its load generator was removed.' }
    }
    if (testnet === null) return waiting(NO_TESTNET, 'NoTestnet')
    if (testnet.isResharding)
      return waiting('The load test begins when the resharding has ended.', 'Resharding')
    if (testnet.obstacle !== null) return waiting(testnet.obstacle.message, testnet.obstacle.reason)
    const [first] = testnet.outOfReach
    if (first !== undefined)
      return { kind: 'wait', reason: 'OutOfReach', why: outOfReachText(first) }
    if (job !== null) return waiting(LEFT_BEHIND)
    if (ahead !== null) return waiting(afterAnother(ahead))
    return { kind: 'createJob' }
  }
  // A Job that completed before the network changed has a valid result for the old network.
  if (job.isComplete) return { kind: 'collectResult' }
  if (testnet === null) return { kind: 'end', verdict: 'Aborted', why: 'The testnet is gone.' }
  const isElsewhere = testnet.generation !== job.generation
  if (isElsewhere && !testnet.isInherited) {
    const why = `Generation ${testnet.generation} of the testnet replaced generation ${job.generation}, which it loaded.`
    return { kind: 'end', verdict: 'Aborted', why }
  }
  const hasBegun = status.startTime !== undefined
  if (isElsewhere && !hasBegun && !job.isUnderWay) return { kind: 'withdrawJob' }
  if (job.failure !== null) return { kind: 'diagnoseFailure', failure: job.failure }
  if (job.isUnderWay) return { kind: hasBegun ? 'running' : 'recordStart' }
  return hasBegun ? { kind: 'pollResult' } : planPodWait(job)
}

/** Maximum wait for a Job's pods to start, which allows for new nodes. */
export const POD_START_MS_MAX = 600_000
export const RUNNING: Cause = { reason: 'Running', message: 'The load is running.' }
export const CHECKING: Cause = {
  reason: 'CheckingSafety',
  message: 'The load has ended. A Job copies the logs of the validators and checks their safety.',
}
export const STARTING: Cause = { reason: 'Starting', message: 'The load generators are starting.' }

function planPodWait({ podProblem, ageMs }: ObservedJob): LoadTestStep {
  if (podProblem?.reason === 'PodsForbidden') {
    const why = `Its load generators cannot start. ${podProblem.message}`
    return { kind: 'end', verdict: 'Aborted', why }
  }
  if (podProblem === null || ageMs < POD_START_MS_MAX) {
    return { kind: 'awaitPods', cause: podProblem ?? STARTING }
  }
  const minutes = Math.round(POD_START_MS_MAX / 60_000)
  const why = `Its load generators could not start within ${minutes} minutes. ${podProblem.message}`
  return { kind: 'end', verdict: 'Aborted', why }
}

/** The short text of the STATUS column of a LoadTest. */
export function formatLoadTestState(
  { status, reason }: ConditionUpdate,
  { spec }: Pick<LoadTest, 'spec'>,
  runsForMs: number,
): string {
  if (status !== 'Unknown') return 'Ended'
  if (reason === CHECKING.reason) return 'Checking safety'
  if (reason === 'Waiting' || reason === 'Starting') return reason
  if (reason !== 'Running') return `Waiting: ${reason}`
  // The length of a search is not known in advance, so it has no percentage.
  if (spec.search !== undefined) return 'Running'
  const tenths = Math.floor((runsForMs / scheduleMs(resolveArrivals(spec.arrivals))) * 10)
  return `Running ${Math.min(10, tenths) * 10}%`
}

function waiting(why: string, reason = 'Waiting'): LoadTestStep {
  return { kind: 'wait', reason, why }
}

function afterAnother(name: string): string {
  return `The load test begins when LoadTest ${name} has ended: both would send from the same accounts and disturb each other.`
}

function outOfReachText(shard: number): string {
  return (
    `Load generators run in this cluster and find too few validators of shard ${shard}: they ` +
    'need 2f + 1. They reach other clusters through exposed validators, which the ' +
    'operators there report (chart value exposeValidators=true). The load starts as soon as ' +
    'enough are reported.'
  )
}

const NO_TESTNET = 'The Testnet that spec.testnet names does not exist in this namespace.'
const LEFT_BEHIND = 'The Job of an earlier load test of this name is not gone yet.'

/** Summarises a load's result as the figures and the verdict of a LoadTest's status. */
export function summariseResultForStatus(
  result: LoadResult,
): LoadTestStatus & { readonly verdict: string } {
  const { verdict, committedPerSecond, latency, search } = result
  const kind = verdict.kind.replace(/^./, (first) => first.toUpperCase())
  const percentiles = latency.byKind.map(({ kind: name, summary: { p50Ms, p99Ms } }) => {
    const p50 = p50Ms === null ? {} : { p50: `${Math.round(p50Ms)}ms` }
    const p99 = p99Ms === null ? {} : { p99: `${Math.round(p99Ms)}ms` }
    return [name, { ...p50, ...p99 }] as const
  })
  // A search always runs on one generator.
  const mayShare = kind === 'GeneratorLimited' && !search
  const reasons = mayShare ? [...verdict.reasons, MORE] : verdict.reasons
  const quotes = (verdict.quotes ?? []).map((each) => `${describeQuoteSource(each)}: ${each.text}`)
  const knee = search?.knee
  const caveats = listResultCaveats(result).join(', ')
  return {
    verdict: kind,
    ...(caveats === '' ? {} : { caveats }),
    message: truncateMessage([formatVerdictMessage({ ...verdict, reasons }), ...quotes].join(' ')),
    committedPerSecond: Math.round(committedPerSecond),
    ...(knee ? { knee: Math.round(knee.value) } : {}),
    ...(percentiles.length === 0 ? {} : { latency: Object.fromEntries(percentiles) }),
  }
}

function truncateMessage(message: string): string {
  const rest = '… The report has the rest.'
  if (message.length <= MESSAGE_CHARACTERS_MAX) return message
  return message.slice(0, MESSAGE_CHARACTERS_MAX - rest.length) + rest
}

const MESSAGE_CHARACTERS_MAX = 1_000
const MORE = 'Raise spec.generators to share the load'
