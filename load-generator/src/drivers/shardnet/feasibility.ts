import { BUSY_PAUSE_MS_MIN } from '@shardnet/protocol/consensus'
import { LOCK_FEE } from '@shardnet/protocol/wire'
import { formatDuration } from '../../common/duration.ts'
import type { LoadProblem } from '../../common/network.ts'
import { formatMs } from '../../result/number-text.ts'
import { ArrivalClock } from '../../workload/arrivals/arrival-clock.ts'
import {
  computeArrivalCountMax,
  expectedArrivalCount,
  peakRate,
  scheduleMs,
  type Arrivals,
} from '../../workload/arrivals/arrivals.ts'
import { hasAccountMoves } from '../../workload/moves.ts'
import {
  type PlannedLoad,
  findWorkloadMismatches,
  type WorkloadPlace,
} from '../../workload/planned-load.ts'
import { REPLAY_ROWS_MAX } from '../../workload/profiles/replay.ts'
import {
  type PayingAccounts,
  SIGNATURES_PER_WORKER,
  SIGNED_BYTES_MAX,
  planSigning,
  computeNonceCapacity,
} from './signing-plan.ts'
import { computeTransactionBytesMax } from './transaction-bytes.ts'
import {
  maxDealShare,
  isEvmWorkload,
  computePayloadBytesMax,
  VALIDITY_HEIGHTS_MAX,
  type Workload,
} from '../../workload/workload.ts'

/** The facts of the genesis and of the generator's machine that bound a load. */
export interface LoadEnvironment extends WorkloadPlace {
  readonly payloadBytesMax: number
  /** The testnet's least time from one block to the next. */
  readonly blockIntervalMs: number
  readonly cores: number
  /** The genesis balance of each account, if it is known. */
  readonly balance?: number
}

/**
 * Checks before a run whether a load fits the testnet (payload size, accounts, balances) and the
 * generator (signing rate, memory). Returns all problems; none means that the load can run.
 */
export function findLoadProblems(
  workload: Workload,
  arrivals: Arrivals,
  environment: LoadEnvironment,
): readonly LoadProblem[] {
  if (isEvmWorkload(workload))
    return [
      ...findWorkloadMismatches(workload, environment),
      ...findSignedFileProblems(workload, arrivals),
    ]
  const problems: LoadProblem[] = []
  const payload = computePayloadBytesMax(workload)
  if (payload > environment.payloadBytesMax) {
    problems.push({
      path: `spec.workload.${namePayloadField(workload)}`,
      expected: `at most ${environment.payloadBytesMax}, which the genesis allows`,
      got: String(payload),
      suggested: String(environment.payloadBytesMax),
    })
  }
  if (environment.accountsPerShard < 2) {
    problems.push({
      path: 'spec.workload',
      expected: 'at least 2 accounts in each shard of the testnet',
      got: String(environment.accountsPerShard),
    })
  }
  problems.push(
    ...findWorkloadMismatches(workload, environment),
    ...checkTraceLength(workload, arrivals),
  )
  const more = maxDealShare(workload) > 0 ? findLiveSigningProblems : findPresigningProblems
  return [...problems, ...more(workload, arrivals, environment)]
}

/**
 * Lists the reasons why a load or a search cannot run, like {@link findLoadProblems}. For a search
 * it checks the first trial instead of the schedule, and ignores the signing rate, which the search
 * finds out for itself.
 */
export function findRunProblems(
  { workload, arrivals }: PlannedLoad,
  search: { readonly rateMin: number; readonly trialMs: number } | null,
  environment: LoadEnvironment,
): readonly LoadProblem[] {
  if (search === null) return findLoadProblems(workload, arrivals, environment)
  const schedule = [{ rate: search.rateMin, forMs: search.trialMs }]
  const unlimited = { ...environment, cores: Infinity }
  return findLoadProblems(workload, { process: 'poisson', schedule }, unlimited)
}

/**
 * Reports a trace with account moves that is too short for the schedule. It cannot begin again,
 * since its accounts would move back for free.
 */
export function checkTraceLength(
  { replay, placement, seed }: Workload,
  arrivals: Arrivals,
): LoadProblem[] {
  if (!hasAccountMoves(replay)) return []
  const sent = replay.pairs.length / 2
  const shortage = findTransactionShortage(sent, arrivals, seed)
  if (shortage === null) return []
  const trained = placement?.facts.trainedOn === 'earlier' ? placement.facts.transfers : 0
  const neededRows = (computeArrivalCountMax(arrivals) * (sent + trained)) / sent
  const advice =
    neededRows > REPLAY_ROWS_MAX
      ? `a lower rate or duration (a trace has at most ${REPLAY_ROWS_MAX} transfers)`
      : shortage.expected
  const expected = `${advice}, since a trace that moves accounts is sent only once`
  const unsent = trained > 0 ? `, and ${trained} that trainOn does not send` : ''
  return [{ path: 'spec.workload.files', expected, got: `${shortage.got}${unsent}` }]
}

function findSignedFileProblems({ signed, seed }: Workload, arrivals: Arrivals): LoadProblem[] {
  if (signed === undefined) return []
  const { length } = signed.split('\n').filter((line) => line.trim() !== '')
  const shortage = findTransactionShortage(length, arrivals, seed)
  return shortage === null ? [] : [{ path: 'spec.workload.file', ...shortage }]
}

/**
 * Describes the problem if a number of transactions is too small for a schedule; null if it is
 * enough.
 */
export function findTransactionShortage(
  transactions: number,
  arrivals: Arrivals,
  seed: number,
): Pick<LoadProblem, 'expected' | 'got'> | null {
  const clock = new ArrivalClock(arrivals, seed)
  for (let taken = 0; taken < transactions; taken++) clock.take()
  if (clock.nextMs === Number.POSITIVE_INFINITY) return null
  const expected = `enough transactions for this schedule (${computeArrivalCountMax(arrivals)} suffice, or lower the rate or duration)`
  return { expected, got: `${transactions}, which run out at ${formatMs(clock.nextMs)}` }
}

/**
 * The problems of a load with deals, which is signed while it runs: a rate that the
 * cores cannot sign, or lock fees that an account cannot pay.
 */
function findLiveSigningProblems(
  workload: Workload,
  arrivals: Arrivals,
  environment: LoadEnvironment,
): LoadProblem[] {
  const { cores, balance = Number.POSITIVE_INFINITY } = environment
  const share = maxDealShare(workload)
  const problems: LoadProblem[] = []
  const rateMax = Math.floor((cores * SIGNATURES_PER_WORKER) / (1 + share))
  if (peakRate(arrivals) > rateMax) {
    problems.push({
      ...suggestSchedule(rateMax, arrivals),
      expected: `a rate of at most ${rateMax}/s, which ${cores} cores can sign during the run: deals and modules cannot be signed in advance`,
      got: `${Math.round(peakRate(arrivals))}/s`,
    })
  }
  const locks =
    2 * share * expectedArrivalCount(arrivals) * estimateBusiestShare(workload, environment)
  const fees = Math.ceil(locks) * Math.max(workload.fee, LOCK_FEE)
  if (fees > balance) {
    problems.push({
      path: 'spec.workload',
      expected: `deals whose fees a balance of ${balance} covers (a lock pays ${LOCK_FEE} at least)`,
      got: `about ${fees} in fees from one account`,
    })
  }
  return problems
}

/**
 * Builds the part of a load's problem report that names the field `spec.arrivals.schedule` and
 * suggests a schedule of the same length at a constant rate. Recorded times get no suggestion.
 */
function suggestSchedule(
  rate: number,
  arrivals: Arrivals,
): Pick<LoadProblem, 'path' | 'suggested'> {
  const path = 'spec.arrivals.schedule'
  if (arrivals.process === 'recorded') return { path }
  return { path, suggested: `[{rate: ${rate}, for: ${formatDuration(scheduleMs(arrivals))}}]` }
}

/** Estimates the share of all payments that the most popular account makes. */
function estimateBusiestShare({ accounts }: Workload, space: LoadEnvironment): number {
  // The harmonic number of n is at least ln n + 0.577.
  const among =
    accounts === 'zipf' ? Math.log(space.accountsPerShard) + 0.577 : space.accountsPerShard
  return 1 / (space.shards * among)
}

function namePayloadField(workload: Workload): string {
  return workload.profile === 'payments' ? 'payloadBytes' : 'blobBytesMax'
}

/**
 * The problems of a load that is too fast to sign while it runs, and so is signed in advance: too
 * many transactions, too many bytes, or a validity that ends within the schedule.
 */
function findPresigningProblems(
  workload: Workload,
  arrivals: Arrivals,
  environment: LoadEnvironment,
): LoadProblem[] {
  const { isBefore } = planSigning(arrivals, environment, environment.cores)
  return isBefore ? findExceededBounds(workload, arrivals, environment) : []
}

/** Whether a load can be signed before it starts, however fast the testnet's blocks are. */
export function fitsPresigning(workload: Workload, arrivals: Arrivals, accounts: PayingAccounts) {
  const environment = { ...accounts, cores: 1, blockIntervalMs: 0 }
  return findExceededBounds(workload, arrivals, environment).length === 0
}

function findExceededBounds(
  workload: Workload,
  arrivals: Arrivals,
  environment: PayingAccounts & Pick<LoadEnvironment, 'cores' | 'blockIntervalMs'>,
): LoadProblem[] {
  const { cores, blockIntervalMs } = environment
  const problems: LoadProblem[] = []
  const rate =
    `a rate of at most ${cores * SIGNATURES_PER_WORKER}/s, which ${cores} cores can sign during ` +
    'the run'
  const got = `${Math.round(peakRate(arrivals))}/s`
  const slower = suggestSchedule(cores * SIGNATURES_PER_WORKER, arrivals)
  const total = Math.ceil(expectedArrivalCount(arrivals))
  const holds = computeNonceCapacity(environment)
  if (total > holds) {
    const expected = `${rate}, or at most ${holds} transactions in all, which the accounts can sign in advance`
    problems.push({ ...slower, expected, got: `${total} at up to ${got}` })
  }
  const bytes = total * computeTransactionBytesMax(workload)
  if (bytes > SIGNED_BYTES_MAX) {
    const expected = `${rate}, or at most ${SIGNED_BYTES_MAX} bytes of transactions signed in advance`
    problems.push({ ...slower, expected, got: `${bytes} at up to ${got}` })
  }
  const heights = Math.ceil(scheduleMs(arrivals) / Math.max(BUSY_PAUSE_MS_MIN, blockIntervalMs))
  if (heights > workload.validityHeights) {
    const expected = `at least ${heights}: at ${got} all transactions are signed in advance, and must not expire within the schedule`
    problems.push({
      path: 'spec.workload.validityHeights',
      expected,
      got: String(workload.validityHeights),
      ...(heights <= VALIDITY_HEIGHTS_MAX && { suggested: String(heights) }),
    })
  }
  return problems
}
