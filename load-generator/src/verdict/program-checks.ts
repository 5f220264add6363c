/** The criteria, notes and summary rows that only a run of `spec.program` has. */
import { formatDuration } from '../common/duration.ts'
import type { ChainResult } from '../result/chain-shape.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import {
  type Executables,
  formatExitStatus,
  isCrash,
  type ProcessEnd,
  type ProgramResult,
  Recovery,
} from '../result/program-shape.ts'
import { type Check, truncateSentences } from './checks.ts'

const HASH_DIGITS = 12
const ROUNDS_REPORTED_MIN = 3

/**
 * Checks the criteria of a run of `spec.program`, causes before their effects; none for another
 * run.
 */
export function checkChainProgramCriteria({
  program,
  recovery: recorded,
  agreement,
}: ChainResult): readonly Check[] {
  if (program === undefined) return []
  // Only results that were stored without `program` lack a part of it.
  const recovery = Recovery.optional().parse(recorded)
  // After a fork there is no common block to reach.
  const isJudged = recovery !== undefined && agreement.findings.length === 0
  const ends = checkEnds(program.ends)
  const afterLoad = isJudged
    ? [checkRecovery(recovery), checkVotes(recovery, program.ends), ...checkFinality(recovery)]
    : []
  // A validator that hangs does not stop either.
  const isAftermath = program.ends.every((each) => !isCrash(each) || each.cause === 'shutdown')
  const ordered = isAftermath ? [...afterLoad, ends] : [ends, ...afterLoad]
  return [...ordered, ...checkScript(program)]
}

/** Completes a criterion with its outcome: missed if it lists reasons, and otherwise met. */
function judge(criterion: Omit<Check, 'outcome'>): Check {
  return { ...criterion, outcome: criterion.reasons.length === 0 ? 'met' : 'missed' }
}

function checkEnds(ends: readonly ProcessEnd[]): Check {
  // A twin may refuse to go on when it meets its own votes.
  const crashes = ends.filter((each) => !each.isTwin && isCrash(each))
  return judge({
    name: 'crashes',
    expected: 'none',
    measured: formatCount(crashes.length),
    reasons: truncateSentences(crashes.map(describeProcessExit), 'such ends'),
  })
}

/** Describes a validator process that crashed, or that did not stop cleanly when asked to. */
export function describeProcessExit({
  validator,
  end,
  atMs,
  cause,
  sinceUpgradeMs,
}: ProcessEnd): string {
  const when = atMs < 0 ? 'before the load' : `at ${formatMs(atMs)}`
  if (cause === 'unasked') {
    const since =
      sinceUpgradeMs === undefined ? '' : `, ${formatMs(sinceUpgradeMs)} after its upgrade`
    return `Validator ${validator} ended unasked (${formatExitStatus(end)}) ${when}${since}`
  }
  const how = end === 'SIGKILL' ? 'had to be killed' : `ended with ${formatExitStatus(end)}`
  const occasion = cause === 'shutdown' ? 'after the run' : `for its upgrade ${when}`
  return `Validator ${validator} ${how} when it was asked to stop ${occasion}`
}

function formatValidators(indexes: readonly number[]): string {
  return `${indexes.length === 1 ? 'validator' : 'validators'} ${indexes.toSorted((a, b) => a - b).join(', ')}`
}

function capitalize(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`
}

function checkRecovery({ lagging, height, reached, withinMs, clients }: Recovery): Check {
  const within = `within ${formatDuration(withinMs)} of the load’s end`
  const reasons = [...Map.groupBy(lagging, ({ head }) => head)].map(([head, group]) => {
    const who = capitalize(formatValidators(group.map(({ validator }) => validator)))
    const state = typeof head === 'number' ? `stayed at block ${head}` : `gave no answer (${head})`
    return `${who} did not reach block ${height} ${within}, and ${state}`
  })
  return {
    name: 'recovery',
    expected: `all have the same new block ${within}`,
    measured: `${reached} of ${clients.length}`,
    // A validator that has exited is not listed as lagging: the check of crashes gives its reason.
    outcome: reached === clients.length ? 'met' : 'missed',
    reasons: [...truncateSentences(reasons, 'such validators'), ...describeConsensus(lagging)],
  }
}

/** Describes the consensus state of lagging validators, if it points to a cause. */
function describeConsensus(lagging: Recovery['lagging']): readonly string[] {
  const blocked = lagging.flatMap(({ validator, round }) => (round === 'blocked' ? validator : []))
  const rounds = Math.max(0, ...lagging.map(({ round }) => (typeof round === 'number' ? round : 0)))
  if (blocked.length > 0)
    return [
      `Consensus is blocked at ${formatValidators(blocked)}, as when a call to the application does not return`,
    ]
  return rounds < ROUNDS_REPORTED_MIN
    ? []
    : [`Consensus has tried ${rounds} rounds for the next block`]
}

function checkVotes(recovery: Recovery, ends: readonly ProcessEnd[]): Check {
  const { silent, reached, clients, duplicateVotes = {} } = recovery
  const check = {
    name: 'votes',
    expected: 'all sign a new block after the load, and none twice',
  } as const
  const honest = new Set(ends.flatMap((end) => (end.isTwin ? [] : `validator ${end.validator}`)))
  const accused = Object.keys(duplicateVotes).filter((name) => honest.has(name))
  if (accused.length > 0) {
    const reasons = accused.map(
      (name) => `The chain has evidence that ${name} signed two votes in one round`,
    )
    return judge({ ...check, measured: `${accused.length} signed twice`, reasons })
  }
  if (silent === null) return { ...check, measured: 'not checked', outcome: 'unknown', reasons: [] }
  const texts = silent.map(({ validator, isInSet, lastSigned }) => {
    const since = lastSigned === null ? 'has signed no block' : `last signed block ${lastSigned}`
    const state = isInSet
      ? 'no longer votes'
      : 'votes no more, as its key is not in the validator set'
    return `Validator ${validator} follows the chain and ${state}: it ${since}`
  })
  const measured = reached === 0 ? 'not checked' : `${reached - silent.length} of ${reached}`
  const judged = judge({ ...check, measured, reasons: truncateSentences(texts, 'such validators') })
  const isPartial = silent.length === 0 && reached < clients.length
  return isPartial ? { ...judged, outcome: 'unknown' } : judged
}

function checkFinality({ finality, withinMs }: Recovery): readonly Check[] {
  if (finality === null) return []
  const { height, stuck } = finality
  const reason = `Finality did not advance beyond block ${height} at ${formatValidators(stuck)} within ${formatDuration(withinMs)} of the load’s end (program.catchUp)`
  return [
    judge({
      name: 'finality',
      expected: 'advances after the load',
      measured: `${stuck.length === 0 ? 'went beyond' : 'stayed at'} block ${height}`,
      reasons: stuck.length === 0 ? [] : [reason],
    }),
  ]
}

function checkScript({ check }: ProgramResult): readonly Check[] {
  if (check === undefined) return []
  const criterion = { name: 'check', expected: 'exit code 0' } as const
  if (check === null)
    return [{ ...criterion, measured: 'not run', outcome: 'unknown', reasons: [] }]
  const measured = formatExitStatus(check.end)
  const reason = `program.check failed (${measured})${check.message === '' ? '' : `: ${check.message}`}`
  return [judge({ ...criterion, measured, reasons: check.end === 0 ? [] : [reason] })]
}

function formatExecutables(executables: Executables): string {
  const texts = executables.map(({ name, sha256 }) => `${name} ${sha256.slice(0, HASH_DIGITS)}`)
  return texts.join(' + ') || 'unknown'
}

function isRestart({ before, after }: ProgramResult['upgrades'][number]): boolean {
  const listHashes = (all: Executables) => String(all.map(({ sha256 }) => sha256).sort())
  return before.length > 0 && listHashes(before) === listHashes(after)
}

/** Returns a note on upgrades that changed no executable; empty if there were none. */
export function describeNoOpUpgrades(program: ProgramResult | undefined): readonly string[] {
  const validators = new Set(program?.upgrades.filter(isRestart).map(({ validator }) => validator))
  if (validators.size === 0) return []
  return [
    `The upgrade of ${formatValidators([...validators])} was a restart: the same executables ran before and after it`,
  ]
}

/** Describes the executables before and after the upgrades, by SHA-256; null without an upgrade. */
export function describeUpgrades(program: ProgramResult | undefined): string | null {
  const groups = Map.groupBy(program?.upgrades ?? [], (upgrade) => {
    const before = formatExecutables(upgrade.before)
    return isRestart(upgrade)
      ? `${before} before and after`
      : `${before} → ${formatExecutables(upgrade.after)}`
  })
  const texts = [...groups].map(
    ([change, group]) => `${formatValidators(group.map(({ validator }) => validator))}: ${change}`,
  )
  return texts.join('; ') || null
}

/**
 * Describes how many validators of a program have recovered after the load. It calls them nodes if
 * their votes were not checked.
 */
export function describeProgramRecovery({
  reached,
  clients,
  height,
  silent,
}: NonNullable<ChainResult['recovery']>): string {
  const count = `${reached} of ${clients.length}`
  const block = `have the same block ${height} after the load`
  if (silent === null) return `${count} nodes ${block}; votes were not checked`
  return `${count} validators ${block}, and ${reached - silent.length} sign new blocks`
}
