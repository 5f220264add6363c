import { stallAfterMsOf } from '@shardnet/client/genesis'
import { quorumOf, seatName } from '@shardnet/protocol/wire'
import {
  commitStateOf,
  reachedByAThird,
  type ShardState,
  stallsAtMs,
  starvationOf,
  SYMPTOM_OF,
} from '@shardnet/node/commit-state'
import { networkPlanOf } from '../plan/network/network-plan.ts'
import { commandsFor } from './state/advice.ts'
import type { FaultStatus } from './state/fault-status.ts'
import {
  cpuSentences,
  diskSentences,
  faultSentence,
  isShortOfSpace,
  NAMES_MAX,
  reshardingSentences,
  rpcNodeFailureOf,
  rpcNodeSentences,
  secondsText,
  votersMissingText,
} from './health-text.ts'
import {
  isMoving,
  currentMembers,
  type Observation,
  reconfigurationOf,
  type ReconfigurationStatus,
  type ValidatorAnswer,
} from './observation.ts'
import type { TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'

/** `ready` and `notReady` are what `/readyz` says; `unknown` is a process that does not answer. */
export type ValidatorHealth =
  | Exclude<ValidatorStatus['state'], 'running'>
  | 'ready'
  | 'notReady'
  | 'crashLooping'
  | 'unknown'

/** The health of a local testnet, with the terms of a Testnet's STATUS in a cluster. */
export interface Health {
  /**
   * The overall state. Every shard commits in `Available` and, despite a problem, in `Degraded`.
   */
  readonly state:
    | 'Available'
    | 'Degraded'
    | 'Unavailable'
    | 'Unknown'
    | 'Starting'
    | 'Resharding'
    | 'Ending'
    | 'Stopped'
  readonly reason:
    | 'VotersMissing'
    | 'ValidatorFails'
    | 'FaultActive'
    | 'QuorumMissing'
    | 'NotCommitting'
    | 'CpuStarved'
    | 'DiskLow'
    | 'ValidatorsNotReady'
    | 'Resharding'
    | 'ReshardingStalled'
    | 'NoAnswer'
    | 'RpcNodeFails'
    | 'SupervisorFails'
    | 'SupervisorSilent'
    | 'SupervisorDied'
    | null
  /** Such as `Unavailable: QuorumMissing, FaultActive` (symptom, cause) or `Starting 3/8`. */
  readonly summary: string
  /** What was seen, when it is expected to end, and what to do. */
  readonly message: string
  /** Whether every shard commits the transactions of clients; null when that was not seen. */
  readonly commits: boolean | null
  /** The number of ready validators in the serving generation. */
  readonly ready: number
  readonly shardStates: readonly (ShardState | 'stopped')[]
  readonly reconfiguration: ReconfigurationStatus | null
}

interface Finding extends Pick<Health, 'state' | 'reason' | 'message' | 'commits'> {
  /** What shows of an outage whose cause is `reason`. */
  readonly symptom?: keyof typeof SYMPTOM_OF
}

/** Consecutive early exits after which a validator counts as crash-looping. */
export const CRASH_LOOP_DEATHS = 3
const RUNNING_STATES: ReadonlySet<string> = new Set(['starting', 'standby', 'running'])
/** The phases of a resharding in which no generation takes transactions. */
export const PAUSED_PHASES: ReadonlySet<string> = new Set(['draining', 'cancelling', 'starting'])

/** The state of one validator. */
export function validatorHealth(seen: Observation, validator: ValidatorStatus): ValidatorHealth {
  const { state, name, deathsInRow } = validator
  if (seen.supervisor === 'silent') return 'unknown'
  const answer = seen.answers.get(name)
  if (answer?.standby) return 'standby'
  if (answer !== undefined) return answer.notReady === null ? 'ready' : 'notReady'
  if (state === 'running' || state === 'standby') return 'unknown'
  if (state === 'starting' && validator.registration !== undefined) return 'notReady'
  const isDown = state === 'waiting' || state === 'starting'
  return isDown && deathsInRow >= CRASH_LOOP_DEATHS ? 'crashLooping' : state
}

/** The state of a testnet. Pure: `up`, `ls`, `status` and their JSON all print this. */
export function healthOf(seen: Observation): Health {
  const { validators, resharding, network, document, faults } = seen.status
  const ofAll = supervisorFinding(seen) ?? ceremonyFinding(seen) ?? pauseFinding(seen)
  const byShard = Array.from({ length: network?.shards ?? 1 }, (_, at) => shardFinding(seen, at))
  const { symptom, ...finding } = ofAll ?? networkFinding(seen, byShard)
  const { state, reason } = finding
  const ready = readyAmong(seen, validators).length
  const { shards, validatorsPerShard } = network ?? document.spec
  const reasons = new Set([symptom ? SYMPTOM_OF[symptom] : reason, reason])
  let summary = reason === null ? state : `${state}: ${[...reasons].join(', ')}`
  if (state === 'Starting') summary = `Starting ${ready}/${shards * validatorsPerShard}`
  if (state === 'Resharding')
    summary = `Resharding: ${resharding?.phase} ${resharding?.progress}`.trim()
  const message = [
    finding.message,
    ...rpcNodeSentences(seen),
    ...faults.map((each) => faultSentence(each, seen)),
  ]
  const reconfiguration = reconfigurationOf(seen, byShard[0]?.commits !== false)
  const shardStates = byShard.map((each) => shardStateOf(ofAll ?? each))
  return { ...finding, summary, message: message.join(' '), ready, shardStates, reconfiguration }
}

function shardStateOf(finding: Finding | null): Health['shardStates'][number] {
  if (finding === null || finding.reason === 'DiskLow') return 'committing'
  const { state, reason, symptom } = finding
  if (state === 'Stopped' || state === 'Ending') return 'stopped'
  if ((reason ?? state).startsWith('Resharding')) return 'paused'
  return symptom ?? (state === 'Unknown' ? 'unknown' : 'starting')
}

/**
 * Whether a testnet is unavailable for a reason that waiting cannot cure: missing voters or
 * crash-looping validators.
 */
export function isStalled({ state, reason }: Pick<Health, 'state' | 'reason'>): boolean {
  return state === 'Unavailable' && (reason === 'VotersMissing' || reason === 'ValidatorFails')
}

/** Milliseconds without a block after which a shard of this testnet counts as stalled. */
export function stallMsOf({ network, document }: TestnetStatus): number {
  const { protocol, validatorsPerShard } = network ?? networkPlanOf(document, 1, 'local')
  return stallAfterMsOf(protocol, validatorsPerShard)
}

function supervisorFinding({ status, supervisor }: Observation): Finding | null {
  const { up, down, logs } = commandsFor(status.name)
  if (supervisor === 'silent') {
    const message = `The testnet's supervisor does not answer: it is starting, or hangs. To stop it: ${down}`
    return { state: 'Unknown', reason: 'SupervisorSilent', message, commits: null }
  }
  if (supervisor === 'died') {
    const message = `The testnet's supervisor exited unexpectedly (see ${logs}). To resume it: ${up}`
    return { state: 'Stopped', reason: 'SupervisorDied', message, commits: false }
  }
  if (supervisor === 'stopped') {
    const verb = status.network === null ? 'The testnet has no ledger. To start it' : 'To resume it'
    return { state: 'Stopped', reason: null, message: `${verb}: ${up}`, commits: false }
  }
  if (status.state !== 'ending') return null
  return { state: 'Ending', reason: null, message: 'The testnet is being stopped.', commits: false }
}

function ceremonyFinding(seen: Observation): Finding | null {
  const { ceremony, validators, problem } = seen.status
  if (ceremony === undefined || problem !== null) return null
  const failing = validators.filter((each) => validatorHealth(seen, each) === 'crashLooping')
  const message = [ceremony, ...validatorSentences(seen, failing)].join(' ')
  return failing.length === 0
    ? { state: 'Starting', reason: null, message, commits: false }
    : { state: 'Unavailable', reason: 'ValidatorFails', message, commits: false }
}

function pauseFinding(seen: Observation): Finding | null {
  const { resharding } = seen.status
  if (resharding === null || !PAUSED_PHASES.has(resharding.phase)) return null
  const message = ['No generation accepts transactions.', ...reshardingSentences(seen)].join(' ')
  return resharding.problem === null
    ? { state: 'Resharding', reason: null, message, commits: false }
    : { state: 'Unavailable', reason: 'ReshardingStalled', message, commits: false }
}

function networkFinding(seen: Observation, byShard: readonly (Finding | null)[]): Finding {
  const { problem } = seen.status
  const [worst, ...others] = byShard
    .filter((finding) => finding !== null)
    .toSorted((a, b) => rankOf(a) - rankOf(b))
  if (worst === undefined) return committingFinding(seen)
  if (worst.state === 'Starting' && problem !== null)
    return { state: 'Unavailable', reason: 'SupervisorFails', message: problem, commits: false }
  const more = others.filter(({ state }) => state === worst.state).length
  const message = [
    worst.message,
    more === 0 ? null : `${more} more ${more === 1 ? 'shard is' : 'shards are'} affected.`,
    problem,
    ...reshardingSentences(seen),
  ]
  return { ...worst, message: message.filter((each) => each !== null).join(' ') }
}

/** The sort key of a finding: permanent failures first, then other outages, then unknown states. */
function rankOf({ state, reason }: Finding): number {
  const order = ['VotersMissing', 'ValidatorFails', 'Unavailable', 'Unknown', 'Starting']
  return order.findIndex((word) => word === reason || word === state)
}

/** Why a shard does not commit; null if it does. */
function shardFinding(seen: Observation, shard: number): Finding | null {
  const members = currentMembers(seen, shard)
  const { status, answers, nowMs } = seen
  const size = (status.network ?? status.document.spec).validatorsPerShard
  const quorum = quorumOf(size)
  const said = members.flatMap(({ name }) => answers.get(name) ?? [])
  const keyless = members.filter(({ registration }) => registration?.isRefused).length
  const voters = size - keyless - observersAmong(said.filter((each) => !isMoving(each)))
  if (voters < quorum) {
    const message = votersMissingText(status, shard, { voters, quorum })
    return {
      state: 'Unavailable',
      reason: 'VotersMissing',
      symptom: 'noQuorum',
      message,
      commits: false,
    }
  }
  const ready = largestSide(readyAmong(seen, members), status.faults)
  const inState = (health: ValidatorHealth) =>
    members.filter((each) => validatorHealth(seen, each) === health)
  const unseen = inState('unknown').length
  const blocks = observeBlocks(seen, members)
  const state = commitStateOf({ ...blocks, needed: quorum, ready, unseen }, stallMsOf(status))
  const [roseAtMs] = blocks.riseTimesMs
  // One that is short of space votes for empty blocks, and acknowledges no batch.
  const withSpace = readyAmong(seen, members).filter((each) => !isShortOfSpace(seen, each))
  if (state === 'committing' && largestSide(withSpace, status.faults) >= quorum)
    return drainFinding(shard, said)
  const isHit = status.faults.some(({ targets }) => members.some((m) => targets.includes(m.name)))
  const isExplained = state !== 'unknown' && (isHit || inState('crashLooping').length > 0)
  if (!isExplained && roseAtMs === undefined && isStarting(seen, members)) {
    const message = `Shard ${shard} has not committed since the start.`
    return { state: 'Starting', reason: null, message, commits: false }
  }
  const unavailable = (reason: Finding['reason'], text: string): Finding => {
    const message = [text, ...validatorSentences(seen, members), ...diskSentences(seen, members)]
    return { state: 'Unavailable', reason, message: message.join(' '), commits: false }
  }
  if (state === 'committing' && withSpace.length + unseen < quorum)
    return unavailable('DiskLow', `Shard ${shard} makes blocks, but orders no transactions.`)
  const outage = (symptom: keyof typeof SYMPTOM_OF, text: string): Finding => {
    const other = blocks.starvation === null ? SYMPTOM_OF[symptom] : 'CpuStarved'
    const message = [text, ...cpuSentences(blocks.starvation)].join(' ')
    return { ...unavailable(isHit ? 'FaultActive' : other, message), symptom }
  }
  if (state === 'noQuorum') {
    // A validator that runs is not ready while it reaches no quorum, so both numbers are given.
    const running = members.filter((each) => RUNNING_STATES.has(each.state)).length
    const text = `Shard ${shard} needs ${quorum} ready and connected validators to commit, and has ${ready}, with ${running} of its ${size} running.`
    // Waiting cures it if the others make a quorum when they are back.
    const isCurable = size - inState('crashLooping').length >= quorum
    return { ...outage(state, text), ...(isCurable ? {} : { reason: 'ValidatorFails' }) }
  }
  if (state === 'stalled') {
    const since =
      roseAtMs === undefined ? 'since the start' : `for ${secondsText(nowMs - roseAtMs)}`
    const text = `Shard ${shard} has committed no block ${since}, with ${ready} of ${size} validators ready.`
    return outage(state, text)
  }
  const message = `Too few validators of shard ${shard} answer to tell whether it commits.`
  return { state: 'Unknown', reason: 'NoAnswer', message, commits: null }
}

/** What the answers of a shard's members show of its blocks. */
function observeBlocks(
  { status, answers, nowMs }: Observation,
  members: readonly ValidatorStatus[],
) {
  const answering = members.filter(({ name }) => answers.has(name))
  const stallMs = stallMsOf(status)
  const histories = answering.flatMap(({ name, upAtMs }) => {
    const answer = answers.get(name)
    const sinceMs = upAtMs ?? status.createdAtMs
    const riseTimesMs = answer?.commitTimesMs ?? []
    // A validator that has just started or moved has no commits to report yet.
    const isNew = nowMs - sinceMs <= stallMs || answer?.notReady !== null
    return isNew && riseTimesMs.length === 0 ? [] : [{ sinceMs, riseTimesMs }]
  })
  // Ranked by the resulting deadline, so that one validator cannot choose the shard's pace.
  const history = reachedByAThird(histories, (each) => stallsAtMs(each, stallMs))
  return {
    answeredAtMs: answering.length > 0 ? nowMs : null,
    sinceMs: Math.min(nowMs, ...answering.map(({ upAtMs }) => upAtMs ?? status.createdAtMs)),
    riseTimesMs: history?.riseTimesMs ?? [],
    starvation: starvationOf(answering.map(({ name }) => answers.get(name)?.cpuWait ?? 0)),
  }
}

/** A shard that a cancelled resharding has stopped makes blocks, and takes no transactions. */
function drainFinding(shard: number, said: readonly ValidatorAnswer[]): Finding | null {
  const isStopped = said.every(({ drain }) => drain !== null && drain.round !== 'open')
  if (!isStopped) return null
  const message = `Shard ${shard} was stopped for a resharding, and has not resumed.`
  return { state: 'Unavailable', reason: 'Resharding', message, commits: false }
}

/** Counts the validators that may not vote in the newest epoch. */
function observersAmong(said: readonly ValidatorAnswer[]): number {
  const newest = Math.max(...said.map(({ epoch }) => epoch))
  return said.filter(
    ({ standby, votesFromEpoch }) =>
      standby === null && (votesFromEpoch === null || votesFromEpoch > newest),
  ).length
}

/** The most validators that no partition keeps apart; `/readyz` does not notice one. */
function largestSide(ready: readonly ValidatorStatus[], faults: readonly FaultStatus[]): number {
  const partitions = faults.filter(({ fault }) => fault.action === 'partition')
  const sides = Map.groupBy(ready, ({ name }) =>
    partitions.map(({ targets }) => targets.includes(name)).join(),
  )
  return Math.max(0, ...[...sides.values()].map(({ length }) => length))
}

function isStarting({ status, nowMs }: Observation, members: readonly ValidatorStatus[]): boolean {
  const isNew = ({ state, upAtMs, deathsInRow }: ValidatorStatus): boolean =>
    upAtMs === null
      ? deathsInRow === 0 && (state === 'starting' || state === 'stopped')
      : nowMs - upAtMs <= stallMsOf(status)
  return members.length === 0 || members.some(isNew)
}

function committingFinding(seen: Observation): Finding {
  const { validators, resharding, problem, faults } = seen.status
  const ready = readyAmong(seen, validators).length
  const starvation = ready < validators.length ? observeBlocks(seen, validators).starvation : null
  const message = [
    `Every shard commits, with ${ready} of ${validators.length} validators ready.`,
    ...validatorSentences(seen, validators),
    ...cpuSentences(starvation),
    ...diskSentences(seen, validators),
    ...(problem === null ? [] : [problem]),
    ...reshardingSentences(seen),
  ].join(' ')
  const degraded = (reason: Finding['reason']): Finding => {
    return { state: 'Degraded', reason, message, commits: true }
  }
  if (validators.some((each) => validatorHealth(seen, each) === 'crashLooping'))
    return degraded('ValidatorFails')
  if (problem !== null) return degraded('SupervisorFails')
  if (resharding?.problem) return degraded('ReshardingStalled')
  if (resharding !== null) return { state: 'Resharding', reason: null, message, commits: true }
  if (faults.length > 0) return degraded('FaultActive')
  if (ready < validators.length) return degraded(starvation ? 'CpuStarved' : 'ValidatorsNotReady')
  if (validators.some((each) => isShortOfSpace(seen, each))) return degraded('DiskLow')
  if (rpcNodeFailureOf(seen.status) !== null) return degraded('RpcNodeFails')
  return { state: 'Available', reason: null, message, commits: true }
}

function readyAmong(seen: Observation, validators: readonly ValidatorStatus[]) {
  return validators.filter((each) => validatorHealth(seen, each) === 'ready')
}

/** Why validators are not ready; a fault's own sentence names those that it holds. */
function validatorSentences(seen: Observation, members: readonly ValidatorStatus[]): string[] {
  const sentences = members.flatMap((validator) => {
    const { name, lastEnd, startsAtMs, deathsInRow, logFile } = validator
    const when = startsAtMs === null ? 'now' : `in ${secondsText(startsAtMs - seen.nowMs)}`
    const texts: Partial<Record<ValidatorHealth, string>> = {
      notReady: `is not ready (${seen.answers.get(name)?.notReady ?? validator.registration?.message})`,
      unknown: 'does not answer',
      starting: 'is starting',
      standby: 'has no state yet',
      waiting: `exited (${lastEnd}) and restarts ${when}`,
      crashLooping: `exited ${deathsInRow} times in a row (${lastEnd}; see ${logFile}) and restarts ${when}`,
    }
    const text = texts[validatorHealth(seen, validator)]
    return text === undefined ? [] : [`Validator ${seatName(validator)} ${text}.`]
  })
  const more = sentences.length - NAMES_MAX
  return more > 0
    ? [...sentences.slice(0, NAMES_MAX), `${more} more validators are not ready.`]
    : sentences
}
