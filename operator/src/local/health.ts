/**
 * The health of a local testnet. The judge of `@shardnet/node/observe` decides whether its shards
 * commit; this file adds the supervisor's knowledge, for example of processes and of a resharding.
 */
import {
  AVAILABILITIES,
  describeActiveFault,
  judgeShard,
  judgeTestnet,
  type Member,
  formatValidatorNames,
  formatWholeSeconds,
  type ShardState,
  type ShardVerdict,
  chooseShownState,
  formatStateSummary,
  describeTestnetHealth,
  type TestnetVerdict,
} from '@shardnet/node/observe'
import { computeStallTimeoutMs } from '@shardnet/client/genesis'
import { seatName } from '@shardnet/protocol/wire'
import { formatFault } from '../api/fault-text.ts'
import { planFreshNetwork } from '../plan/network/network-plan.ts'
import { describeRpcNodeGaps, explainRpcNodeNotServing } from '../plan/network/rpc-node.ts'
import {
  findLatestAnswer,
  listCommitteeMembers,
  type Observation,
  buildReconfigurationStatus,
  type ReconfigurationStatus,
} from './observation.ts'
import { buildSuggestedCommands, adviseStartFromSnapshots } from './state/advice.ts'
import type { TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'

/**
 * The state of a local validator as `status` shows it. One that is `cutOff` is ready but in a
 * partition, and one that is `unknown` does not answer.
 */
export type ValidatorHealth =
  | Exclude<ValidatorStatus['state'], 'running'>
  | 'ready'
  | 'cutOff'
  | 'notReady'
  | 'crashLooping'
  | 'unknown'

/** The health of a local testnet, with the terms of a Testnet's STATUS in a cluster. */
export interface Health {
  /**
   * The overall state of a local testnet. Every shard commits in `Available` and, despite a
   * problem, in `Degraded`.
   */
  readonly state: TestnetVerdict['state'] | 'Resharding' | 'Ending' | 'Stopped'
  /**
   * The most specific reason for a local testnet's state, from those in docs/reference/states.md;
   * null if there is none.
   */
  readonly reason: string | null
  /**
   * A one-line status, such as `Unavailable: QuorumMissing, FaultActive` (symptom, cause) or
   * `Starting 3/8`.
   */
  readonly summary: string
  /**
   * An explanation of a local testnet's health for the user: the symptom, its expected end, and
   * advice.
   */
  readonly message: string
  /** Whether every shard commits the transactions of clients; null when that was not seen. */
  readonly commits: boolean | null
  /** The number of ready validators in the serving generation. */
  readonly ready: number
  readonly shardStates: readonly (ShardState | 'stopped')[]
  readonly reconfiguration: ReconfigurationStatus | null
}

interface Finding extends Pick<Health, 'state' | 'message' | 'commits'> {
  readonly reasons: readonly string[]
  /** A progress text of a start or a resharding, shown in place of the state and its reasons. */
  readonly summary?: string
}

/** Consecutive early exits after which a validator counts as crash-looping. */
export const CRASH_LOOP_DEATHS = 3
const LARGE_LEDGER_ACCOUNTS = 100_000
/** The phases of a resharding in which no generation takes transactions. */
export const PAUSED_PHASES: ReadonlySet<string> = new Set(['draining', 'cancelling', 'starting'])

/**
 * Judges all shards once, and returns a function that gives any validator's state as the testnet's
 * web page would show it.
 */
export function createValidatorHealthJudge(seen: Observation, verdicts = judgeAllShards(seen)) {
  const members = new Map(verdicts.flatMap((each) => each.members.map((one) => [one.name, one])))
  return (validator: ValidatorStatus): ValidatorHealth => {
    const own = validatorHealth(seen, validator)
    const member = seen.status.validators.includes(validator) && members.get(seatName(validator))
    if (!member || own === 'standby') return own
    const hits = seen.status.faults.filter(({ targets }) => targets.includes(validator.name))
    const faults = hits.map(({ fault }) => fault)
    const shown = chooseShownState(member, faults)
    // The supervisor has a more exact state for a validator that is not ready.
    return shown === 'ready' || shown === 'cutOff' ? shown : own
  }
}

/** The state of one validator by its process and its latest answer alone. */
function validatorHealth(seen: Observation, validator: ValidatorStatus): ValidatorHealth {
  const { state, name, deathsInRow } = validator
  if (seen.supervisor === 'silent') return 'unknown'
  const answer = findLatestAnswer(seen, name)
  if (answer?.standby) return 'standby'
  if (answer !== undefined) return answer.notReady === null ? 'ready' : 'notReady'
  if (state === 'running' || state === 'standby') return 'unknown'
  if (state === 'starting' && validator.registration !== undefined) return 'notReady'
  const isDown = state === 'waiting' || state === 'starting'
  return isDown && deathsInRow >= CRASH_LOOP_DEATHS ? 'crashLooping' : state
}

/** Judges the health of a local testnet. Pure: `up`, `ls`, `status` and their JSON all print it. */
export function judgeLocalHealth(seen: Observation): Health {
  const { validators, resharding, network, document, rpcNode } = seen.status
  const verdicts = judgeAllShards(seen)
  const states = validators.map(createValidatorHealthJudge(seen, verdicts))
  const ofAll = supervisorFinding(seen) ?? ceremonyFinding(seen) ?? pauseFinding(seen)
  const finding = ofAll ?? networkFinding(seen, verdicts, states)
  const { state, reasons, commits } = finding
  const ready = states.filter((each) => each === 'ready' || each === 'cutOff').length
  const { shards, validatorsPerShard } = network ?? document.spec
  const progress: Partial<Record<Health['state'], string>> = {
    Starting: `Starting ${ready}/${shards * validatorsPerShard}`,
    Resharding: `Resharding: ${resharding?.phase} ${resharding?.progress}`.trim(),
  }
  const isRpcNodeNamed = commits === true || hasRpcNodeFailed(seen.status)
  const message = [
    finding.message,
    (isRpcNodeNamed ? describeRpcNodeProblem(seen.status) : null) ?? [],
    describeRpcNodeGaps(rpcNode?.report),
    faultSentences(seen),
  ]
  return {
    state,
    reason: reasons.at(-1) ?? null,
    commits,
    ready,
    summary: finding.summary ?? progress[state] ?? formatStateSummary(finding),
    message: message.flat().join(' '),
    shardStates: verdicts.map(({ reason }) => ofAll?.shards ?? AVAILABILITIES[reason].row),
    reconfiguration: buildReconfigurationStatus(
      seen,
      AVAILABILITIES[verdicts[0]?.reason ?? 'Starting'].status !== 'False',
    ),
  }
}

/**
 * Whether a testnet is unavailable for a reason that waiting cannot cure: missing voters or
 * crash-looping validators.
 */
export function isHealthUnrecoverable({
  state,
  reason,
}: Pick<Health, 'state' | 'reason'>): boolean {
  return state === 'Unavailable' && (reason === 'VotersMissing' || reason === 'ValidatorFails')
}

/**
 * Computes the time without a block after which this testnet's shards count as stalled at their
 * start, when timeouts are twice as long.
 */
export function computeStartupStallMs({ network, document }: TestnetStatus): number {
  const { protocol, validatorsPerShard } = network ?? planFreshNetwork(document, 1, 'local')
  return computeStallTimeoutMs(2 * protocol.viewTimeoutMs, validatorsPerShard)
}

/** A finding about a local testnet's health that also decides the state of every shard. */
type OverallFinding = Finding & { readonly shards: Health['shardStates'][number] }

function supervisorFinding({ status, supervisor }: Observation): OverallFinding | null {
  const { up, down, logs } = buildSuggestedCommands(status.name)
  const stopped = { state: 'Stopped', reasons: [], commits: false, shards: 'stopped' } as const
  if (supervisor === 'silent') {
    const message = `The testnet's supervisor does not answer: it is starting, or hangs. To stop it: ${down}`
    const reasons = ['SupervisorSilent']
    return { state: 'Unknown', reasons, message, commits: null, shards: 'unknown' }
  }
  if (supervisor === 'died') {
    const message = `The testnet's supervisor exited unexpectedly (see ${logs}). To resume it: ${up}`
    return { ...stopped, reasons: ['SupervisorDied'], message }
  }
  if (supervisor === 'stopped') {
    const verb = status.network === null ? 'The testnet has no ledger. To start it' : 'To resume it'
    return { ...stopped, message: `${verb}: ${up}` }
  }
  if (status.state !== 'ending') return null
  return { ...stopped, state: 'Ending', message: 'The testnet is being stopped.' }
}

function ceremonyFinding(seen: Observation): OverallFinding | null {
  const { ceremony, validators, problem } = seen.status
  if (ceremony === undefined || problem !== null) return null
  const failing = validators.find((each) => validatorHealth(seen, each) === 'crashLooping')
  const starting = { commits: false, shards: 'starting' } as const
  if (failing === undefined)
    return { ...starting, state: 'Starting', reasons: [], message: ceremony }
  const message = `${ceremony} Validator ${seatName(failing)} ${explainSilence(seen, failing)}.`
  return { ...starting, state: 'Unavailable', reasons: ['ValidatorFails'], message }
}

function pauseFinding({ status }: Observation): OverallFinding | null {
  const { resharding } = status
  if (resharding === null || !PAUSED_PHASES.has(resharding.phase)) return null
  const message = ['No generation accepts transactions.', ...reshardingSentences(status)].join(' ')
  const paused = { message, commits: false, shards: 'paused' } as const
  return resharding.problem === null
    ? { ...paused, state: 'Resharding', reasons: [] }
    : { ...paused, state: 'Unavailable', reasons: ['ReshardingStalled'] }
}

function networkFinding(
  { status }: Observation,
  shards: readonly ShardVerdict[],
  states: readonly ValidatorHealth[],
): Finding {
  const { problem, resharding, faults } = status
  const { state } = judgeTestnet(shards)
  const commits = state === 'Unknown' ? null : state === 'Available' || state === 'Degraded'
  const own = [
    ...(problem !== null && (commits || state === 'Starting') ? ['SupervisorFails'] : []),
    ...(resharding?.problem && commits ? ['ReshardingStalled'] : []),
  ]
  // A validator that moves to a shard which has not applied the move is in no committee.
  const isAway = states.includes('notReady')
  const verdict = judgeTestnet(shards, [
    ...own,
    ...(faults.length > 0 ? ['FaultActive'] : []),
    ...(isAway ? ['ValidatorsNotReady'] : []),
    ...(hasRpcNodeFailed(status) ? ['RpcNodeFails'] : []),
  ])
  const message = [
    describeTestnetHealth(shards),
    verdict.reasons.includes('VotersMissing') ? votersAdvice(status) : [],
    problem ?? [],
    reshardingSentences(status),
  ]
  const finding = { ...verdict, commits, message: message.flat().join(' ') }
  const isFailing = own.length > 0 || verdict.reasons.includes('ValidatorFails')
  if (resharding !== null && commits && !isFailing)
    return { ...finding, state: 'Resharding', reasons: [] }
  const isAwaited = verdict.state === 'Available' && describeRpcNodeProblem(status) !== null
  return isAwaited ? { ...finding, state: 'Starting', summary: 'Starting: RPC node' } : finding
}

function judgeAllShards(seen: Observation): readonly ShardVerdict[] {
  return Array.from({ length: seen.status.network?.shards ?? 1 }, (_, at) =>
    judgeLocalShard(seen, at),
  )
}

function judgeLocalShard(seen: Observation, shard: number): ShardVerdict {
  const { status, nowMs } = seen
  const validators = listCommitteeMembers(seen, shard)
  const size = (status.network ?? status.document.spec).validatorsPerShard
  const looping = validators.filter((each) => validatorHealth(seen, each) === 'crashLooping').length
  const isHit = status.faults.some(({ targets }) =>
    validators.some((v) => targets.includes(v.name)),
  )
  const isNew = !isHit && looping === 0 && isStarting(seen, validators)
  const members = validators.map((each) => buildMember(seen, each))
  const verdict = judgeShard({ shard, size, members, nowMs, isNew })
  const isCommitting = verdict.reason === 'Committing'
  // A shard that a cancelled resharding has stopped makes blocks, and takes no transactions.
  const rounds = verdict.members.flatMap(({ answer }) => (answer ? [answer.drain?.round] : []))
  if (isCommitting && rounds.every((round = 'open') => round !== 'open'))
    return { ...verdict, reason: 'Resharding', problem: null }
  // Waiting cures an outage if the others make a quorum when they are back.
  const isCause = looping > 0 && (isCommitting || size - looping < verdict.needed)
  return isCause ? { ...verdict, problem: 'ValidatorFails' } : verdict
}

function buildMember(seen: Observation, validator: ValidatorStatus): Member {
  const { name, state, registration } = validator
  return {
    name: seatName(validator),
    history: seen.histories.get(name),
    isDown:
      state !== 'running' && state !== 'standby' && findLatestAnswer(seen, name) === undefined,
    isKeyless: registration?.isRefused === true,
    note: explainSilence(seen, validator),
  }
}

function isStarting({ status, nowMs }: Observation, members: readonly ValidatorStatus[]): boolean {
  const isNew = ({ state, upAtMs, deathsInRow }: ValidatorStatus): boolean =>
    upAtMs === null
      ? deathsInRow === 0 && (state === 'starting' || state === 'stopped')
      : nowMs - upAtMs <= computeStartupStallMs(status)
  return members.length === 0 || members.some(isNew)
}

/** Explains in a clause why a validator's process does not answer. */
function explainSilence(seen: Observation, validator: ValidatorStatus): string | undefined {
  const { lastEnd, startsAtMs, deathsInRow, logFile, registration } = validator
  const when = startsAtMs === null ? 'now' : `in ${formatWholeSeconds(startsAtMs - seen.nowMs)}`
  const clauses: Partial<Record<ValidatorHealth, string>> = {
    notReady: `is not ready (${registration?.message})`,
    starting: 'is starting',
    paused: 'is paused',
    waiting: `exited (${lastEnd}) and restarts ${when}`,
    crashLooping: `exited ${deathsInRow} times in a row (${lastEnd}; see ${logFile}) and restarts ${when}`,
  }
  return clauses[validatorHealth(seen, validator)]
}

/** Returns the advice for a shard with too few voters. */
function votersAdvice({ name, networkId, document }: TestnetStatus): string {
  const keys =
    document.spec.genesis.keys === 'Distributed'
      ? 'A lost disk is a lost key, and a new key gets a seat only after a quorum of the former ones has ended an epoch. '
      : ''
  return `${keys}If you moved data folders away, stop the testnet (${buildSuggestedCommands(name).down}) and move them back; an older copy must never vote. ${adviseStartFromSnapshots(networkId ?? 'HASH')}`
}

/** Explains in a sentence why the RPC node does not serve the testnet; null if it does. */
export function describeRpcNodeProblem({ rpcNode, url, network }: TestnetStatus): string | null {
  if (rpcNode?.report) return explainRpcNodeNotServing(rpcNode.report, network?.generation ?? 1)
  if (!rpcNode?.lastEnd) return 'The RPC node has not started.'
  return `${url} does not answer: the RPC node exited (${rpcNode.lastEnd}; see ${rpcNode.logFile}) and restarts.`
}

/** Whether the RPC node does not serve, although it awaits neither its start nor a genesis. */
function hasRpcNodeFailed(status: TestnetStatus): boolean {
  const { report, lastEnd } = status.rpcNode ?? {}
  const isAwaited = report ? report.serving !== status.network?.generation : !lastEnd
  return !isAwaited && describeRpcNodeProblem(status) !== null
}

/** Describes the step that a resharding waits for, and why it is stalled. */
function reshardingSentences({ resharding }: TestnetStatus): string[] {
  return [...new Set([resharding?.message ?? [], resharding?.problem ?? []].flat())]
}

function faultSentences({ status, nowMs }: Observation): string[] {
  return status.faults.map(({ id, fault, targets, endsAtMs }) => {
    const names = status.validators.filter(({ name }) => targets.includes(name)).map(seatName)
    return describeActiveFault({ id, text: formatFault(fault), names }, endsAtMs - nowMs)
  })
}

/**
 * Describes in a clause how far the start of a testnet with a large ledger is; null for a small
 * ledger, which takes no time worth telling, and once all validators are up.
 */
export function describeLedgerProgress(status: TestnetStatus): string | null {
  const { document, derivedAccounts, validators, ceremony } = status
  const { shards, genesis } = document.spec
  const { accounts = { shards, perShard: genesis.accountsPerShard } } = status.network ?? {}
  const total = (accounts.shards ?? shards) * accounts.perShard
  if (total < LARGE_LEDGER_ACCOUNTS || ceremony !== undefined) return null
  const all = `${total.toLocaleString('en-US')} accounts`
  if (derivedAccounts !== undefined && derivedAccounts < total)
    return `deriving the keys of ${all}, ${Math.floor((100 * derivedAccounts) / total)} % done`
  if (validators.length === 0) return `writing the genesis of ${all}`
  const up = validators.filter(({ state }) => state === 'running').length
  if (up === validators.length) return null
  return `the validators build their ledgers of ${all}, ${up} of ${validators.length} done`
}

/**
 * Describes in a clause why a starting testnet is not ready yet; null if there is nothing to
 * report.
 */
export function describeStartupWait({ ceremony, validators }: TestnetStatus): string | null {
  // The steps of a ceremony are printed as they happen.
  if (ceremony !== undefined) return null
  if (validators.length === 0) return 'keys, accounts and genesis are being generated'
  const late = validators.filter(({ state }) => state !== 'running')
  if (late[0] === undefined) return null
  return `${formatValidatorNames(late.map(seatName))} did not open a port for clients yet; see ${late[0].logFile}`
}
