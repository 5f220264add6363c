/** Words the processes of `spec.program`, for the verdict, the report and the command's summary. */
import type { ChainResult } from './chain-shape.ts'
import { formatMs } from './number-text.ts'
import {
  type Executables,
  formatExitStatus,
  type ProcessEnd,
  type ProgramResult,
} from './program-shape.ts'

const HASH_DIGITS = 12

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

/** Names validators by their indexes, as in `validators 1, 2`. */
export function formatValidators(indexes: readonly number[]): string {
  return `${indexes.length === 1 ? 'validator' : 'validators'} ${indexes.toSorted((a, b) => a - b).join(', ')}`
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
