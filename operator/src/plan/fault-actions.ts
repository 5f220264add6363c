import type { Fault } from '../api/fault.ts'
import type { FaultStatus } from '../api/testnet-status.ts'
import { momentText, changedConditions, type ConditionUpdate } from './conditions.ts'
import { noValidatorsHere, stepsHere } from './fault-place.ts'
import {
  type FaultStep,
  type ObservedCommittee,
  planFault,
  problemsOfSelector,
} from './fault-plan.ts'
import { faultMoment, progressOf, rememberedProposers, targetsOf } from './fault-timeline.ts'
import type { ShardPlan } from './shard-plan.ts'

/** The Testnet that sets of this cluster belong to. */
export interface TestnetHere {
  readonly uid: string
  /** When its sets came here. */
  readonly sinceMs: number
}

/** What a member knows of a Fault. */
export interface ObservedFault {
  readonly fault: Fault
  readonly status: FaultStatus
  readonly createdMs: number
  readonly nowMs: number
  readonly isDeleted: boolean
  /** Its finalizer is set, so that it stays until it is undone. */
  readonly hasFinalizer: boolean
  /** What of its testnet runs in this cluster. */
  readonly parts: readonly ShardPlan[]
  /** Null where there are no parts. */
  readonly testnet: TestnetHere | null
  /** Who may propose at the moment, by shard; null while nobody was asked. */
  readonly proposers: ReadonlyMap<number, number> | null
}

/** From when to when a fault is in. A kill without a length begins and ends at once. */
export interface FaultWindow {
  readonly startMs: number
  readonly endMs: number
}

/** What is written about a Fault. */
export interface FaultReport {
  readonly kind: 'report'
  readonly status: FaultStatus
  readonly condition: ConditionUpdate
  /** What a person should know beside it. */
  readonly warnings: readonly string[]
  readonly againMs: number | null
}

export type FaultAction =
  /** Null waits until something changes. */
  | { readonly kind: 'wait'; readonly ms: number | null }
  /** Set the finalizer. */
  | { readonly kind: 'addFinalizer'; readonly ms: number }
  | { readonly kind: 'askProposers' }
  | FaultReport
  | { readonly kind: 'inject'; readonly steps: readonly FaultStep[]; readonly window: FaultWindow }
  /** Undo the steps; then report that it is over, or take the finalizer of a deleted Fault away. */
  | { readonly kind: 'undo'; readonly steps: readonly FaultStep[]; readonly isDeleted: boolean }
  /** Take the finalizer away: there is nothing left to undo. */
  | { readonly kind: 'removeFinalizer' }

/** Between two attempts, and while validators are killed again and again. */
const SOON_MS = 1_000
const NO_VALIDATORS_RETRY_MS = 5_000
/** A Fault may be created a little before its testnet; one that waits longer was forgotten. */
const TESTNET_WITHIN_MS = 600_000
/** A pause is asked for in pieces: a validator takes a minute at most. */
export const PAUSE_MS_MAX = 50_000

/**
 * Decides the next step for a Fault. Pure. The targets are written to the status before anything is
 * injected, so that the next leader continues with the same ones.
 */
export function planFaultAction(found: ObservedFault): FaultAction {
  const observed = isOfAnother(found) ? { ...found, parts: [], testnet: null } : found
  const { fault, status, createdMs, nowMs } = observed
  if (observed.isDeleted) {
    if (!observed.hasFinalizer) return { kind: 'wait', ms: null }
    return { kind: 'undo', steps: stepsBegun(observed), isDeleted: true }
  }
  const moment = faultMoment(fault, status, createdMs, nowMs)
  switch (moment.kind) {
    case 'waiting':
      return awaitTime(observed, moment.untilMs - nowMs)
    case 'begin':
      return begin(observed)
    case 'active':
      return { kind: 'inject', steps: stepsBegun(observed), window: moment }
    case 'over':
      return { kind: 'undo', steps: stepsBegun(observed), isDeleted: false }
    case 'ended':
      return observed.hasFinalizer ? { kind: 'removeFinalizer' } : { kind: 'wait', ms: null }
  }
}

/** Whether the testnet that runs here is another one than the Fault is for. */
function isOfAnother({ status, testnet }: ObservedFault): boolean {
  return status.testnetUid !== undefined && status.testnetUid !== testnet?.uid
}

/**
 * Until its time comes, a Fault finds out which testnet it is for: a later one of that name is not
 * meant.
 */
function awaitTime(observed: ObservedFault, restMs: number): FaultAction {
  const { fault, status, testnet } = observed
  if (status.testnetUid !== undefined) return { kind: 'wait', ms: restMs }
  const lost = lostFault(observed)
  if (lost !== null) return lost
  if (testnet === null) return { kind: 'wait', ms: Math.min(restMs, NO_VALIDATORS_RETRY_MS) }
  const message = `It begins ${fault.spec.at ?? 'soon'} after it was created.`
  const condition: ConditionUpdate = {
    type: 'Succeeded',
    status: 'Unknown',
    reason: 'Waiting',
    message,
  }
  const bound = { ...status, state: 'Waiting', testnetUid: testnet.uid }
  return { kind: 'report', status: bound, condition, warnings: [], againMs: restMs }
}

/** The end of a Fault whose testnet never came or is gone. */
function lostFault(observed: ObservedFault): FaultReport | null {
  const { fault, status, createdMs, nowMs, testnet } = observed
  const name = `testnet "${fault.spec.testnet}"`
  if (status.testnetUid !== undefined)
    return testnet === null ? failure(status, `The target ${name} was deleted.`) : null
  if ((testnet?.sinceMs ?? nowMs) - createdMs < TESTNET_WITHIN_MS) return null
  return failure(status, `No validator of ${name} appeared in this cluster within ten minutes.`)
}

function begin(observed: ObservedFault): FaultAction {
  const { fault, status, parts, proposers, nowMs } = observed
  const { testnet, selector } = fault.spec
  const lost = lostFault(observed)
  if (lost !== null) return lost
  if (parts.length === 0) {
    return reportIfChanged(
      status,
      { ...status, state: 'Waiting' },
      noValidatorsHere(testnet),
      NO_VALIDATORS_RETRY_MS,
    )
  }
  if (!observed.hasFinalizer) return { kind: 'addFinalizer', ms: SOON_MS }
  if (selector.role === 'Proposer' && proposers === null) return { kind: 'askProposers' }
  const committees = committeesOf(parts, proposers ?? new Map())
  const [problem] = problemsOfSelector(fault.spec, committees, parts[0]?.network.shards)
  if (problem !== undefined) {
    const { path, expected, got } = problem
    return failure(status, `${path}: expected ${expected}, got ${got}.`)
  }
  const { steps: all, warnings } = planFault(fault.metadata.name, fault.spec, committees)
  const steps = stepsHere(all, parts)
  if (steps.length === 0) {
    return failure(status, 'The selector chooses no validator that runs in this cluster.')
  }
  const startTime = momentText(nowMs)
  const targets = targetsOf(steps, selector.role)
  const testnetUid = observed.testnet?.uid ?? ''
  const begun = { ...status, state: 'Active', testnetUid, startTime, ...targets }
  const condition = progressOf([], steps.length)
  return { kind: 'report', status: begun, condition, warnings, againMs: 0 }
}

/** The same steps as at the start: proposers are those that the status remembers. */
function stepsBegun({ fault, status, parts }: ObservedFault): readonly FaultStep[] {
  if (status.startTime === undefined) return []
  const committees = committeesOf(parts, rememberedProposers(status))
  return stepsHere(planFault(fault.metadata.name, fault.spec, committees).steps, parts)
}

function committeesOf(
  parts: readonly ShardPlan[],
  proposers: ReadonlyMap<number, number>,
): readonly ObservedCommittee[] {
  return parts.map(({ shard, network }) => ({
    shard,
    size: network.validatorsPerShard,
    proposer: proposers.get(shard) ?? null,
  }))
}

/** What became of the steps of a fault that is in. */
export interface FaultOutcome {
  readonly steps: number
  /** Why validators are not hit yet, one reason each. */
  readonly failures: readonly string[]
  /** Validators that were to be killed and had no pod. */
  readonly absent: number
}

/** Decides what to report, and when to reconcile again, after an injection. Pure. */
export function planAfterInjection(
  observed: ObservedFault,
  { startMs, endMs }: FaultWindow,
  { steps, failures, absent }: FaultOutcome,
): FaultAction {
  const isOnce = startMs === endMs
  const hasFailed = failures.length > 0
  if (isOnce && !hasFailed) return endOf(observed, killedText(steps - absent, absent))
  const restMs = endMs - observed.nowMs
  const isRepeated = hasFailed || observed.fault.spec.action === 'kill'
  const againMs = isOnce ? SOON_MS : Math.min(restMs, isRepeated ? SOON_MS : PAUSE_MS_MAX)
  const { status } = observed
  return reportIfChanged(status, status, progressOf(failures, steps), Math.max(0, againMs))
}

/**
 * A report only where it says something new: a Fault that waits or is tried again is written once.
 */
function reportIfChanged(
  before: FaultStatus,
  status: FaultStatus,
  condition: ConditionUpdate,
  againMs: number,
): FaultAction {
  const isChanged = changedConditions(before.conditions ?? [], [condition]).length > 0
  return isChanged
    ? { kind: 'report', status, condition, warnings: [], againMs }
    : { kind: 'wait', ms: againMs }
}

function failure(status: FaultStatus, message: string): FaultReport {
  const condition: ConditionUpdate = {
    type: 'Succeeded',
    status: 'False',
    reason: 'CannotBegin',
    message,
  }
  const failed = { ...status, state: 'Failed' }
  return { kind: 'report', status: failed, condition, warnings: [], againMs: null }
}

/** The last report of a Fault. */
export function endOf(
  { status, nowMs }: Pick<ObservedFault, 'status' | 'nowMs'>,
  message: string,
): FaultReport {
  const condition: ConditionUpdate = {
    type: 'Succeeded',
    status: 'True',
    reason: 'Undone',
    message,
  }
  const ended = { ...status, state: 'Undone', endTime: momentText(nowMs) }
  return { kind: 'report', status: ended, condition, warnings: [], againMs: null }
}

/**
 * A validator without a pod was away already, or was killed by an operator that has ended since.
 */
function killedText(killed: number, absent: number): string {
  const text = `${killed} ${killed === 1 ? 'validator was' : 'validators were'} killed`
  return absent === 0 ? `${text}.` : `${text}; ${absent} had no pod to kill.`
}

/**
 * Whether the pod of a validator is still to be killed. One that was made after the start has taken
 * the place of one that was, unless the validator is to stay down. Times are whole seconds: a pod
 * of the same second came before.
 */
export function isToBeKilled(madeMs: number, { startMs, endMs }: FaultWindow): boolean {
  return startMs !== endMs || madeMs <= startMs
}
