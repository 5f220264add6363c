import { type CheckedFigures, prunedLines } from '../result.ts'
import { type AttackReport, untriedOf } from './attack-loop.ts'

export const ATTACKS = ['hostile-clients', 'hostile-member'] as const
/** The name of an attack scenario. */
export type Attack = (typeof ATTACKS)[number]

/** The observations of an attack scenario. */
export interface AttackFacts {
  readonly attack: Attack
  readonly seed: number
  readonly commit: string
  /** Honest transactions that were committed in each second. */
  readonly perSecond: { readonly before: number; readonly during: number; readonly after: number }
  /** The attacker's own report; null if it wrote none. */
  readonly attacker: AttackReport | null
  /** The most that log and snapshots of an honest validator took; null with large disks. */
  readonly disk: { readonly bytes: number; readonly bytesMax: number } | null
  readonly checked: CheckedFigures | null
  /** Violated invariants, including unexpected exits of validators. */
  readonly violations: readonly string[]
  /** Kept where there was a violation. */
  readonly folder: string | null
}

/** The result of an attack scenario, as `--json` writes it. */
export interface AttackResult extends AttackFacts {
  readonly format: 1
  /** The throughput under attack, as a share of that before it. */
  readonly left: number
  /** Why the run does not count; empty if it does. */
  readonly missing: readonly string[]
}

const LEFT_MIN = 0.5
/** Half a core, and what the last piece of work took beyond it. */
const CORES_MAX = 0.55

/**
 * Compares the throughput under and after the attack with that before it. The time after is no
 * baseline, because it includes what the attack delayed.
 */
export function checkAttack(facts: AttackFacts): AttackResult {
  const { before, during, after } = facts.perSecond
  const left = before === 0 ? 0 : during / before
  const rates = `${during.toFixed(1)} honest transactions a second were committed under attack and ${before.toFixed(1)} before it`
  const lost = left < LEFT_MIN ? [`${rates}: less than half`] : []
  if (after < LEFT_MIN * before)
    lost.push(
      `${after.toFixed(1)} a second after the attack and ${before.toFixed(1)} before it: it goes on`,
    )
  const { disk } = facts
  if (disk !== null && disk.bytes > disk.bytesMax)
    lost.push(`an honest validator took ${disk.bytes} bytes of a budget of ${disk.bytesMax}`)
  return {
    format: 1,
    ...facts,
    left,
    violations: [...facts.violations, ...lost],
    missing: missingOf(facts.attacker),
  }
}

function missingOf(attacker: AttackReport | null): readonly string[] {
  if (attacker === null) return ['the attacker did not attack']
  const { cores } = attacker
  return [
    ...untriedOf(attacker).map((name) => `the attacker sent no ${name}, not even in overtime`),
    ...(cores > CORES_MAX ? [`the attacker took ${cores.toFixed(2)} cores`] : []),
  ]
}

function diskLines({ disk }: AttackFacts): readonly string[] {
  if (disk === null) return []
  const [taken, budget] = [disk.bytes, disk.bytesMax].map((bytes) => (bytes / 2 ** 20).toFixed(1))
  return [`Log and snapshots of an honest validator took at most ${taken} of ${budget} MiB.`]
}

/** The result as text for the terminal. */
export function attackText(result: AttackResult): string {
  const { attack, attacker, perSecond, left, checked, violations, missing, folder } = result
  const { before, during, after } = perSecond
  const done = Object.entries(attacker?.done ?? {}).map(([name, count]) => `${count} ${name}`)
  const verdict =
    violations.length > 0
      ? [`VIOLATION by ${attack}:`, ...violations.slice(0, 20).map((line) => `  ${line}`)]
      : missing.length > 0
        ? ['DOES NOT COUNT: clean, but', ...missing.map((line) => `  ${line}`)]
        : ['CLEAN']
  return [
    `The attacker took ${attacker?.cores.toFixed(2) ?? 'no'} cores for ${done.join(', ')}.`,
    `Honest transactions committed a second: ${before.toFixed(1)} before, ${during.toFixed(1)} under attack, ${after.toFixed(1)} after it: ${(100 * left).toFixed(0)} % were left.`,
    ...diskLines(result),
    checked === null
      ? 'Nothing was checked.'
      : `Transactions: ${checked.acknowledged} acknowledged, ${checked.foundInFiles} found in the files of ${checked.validatorsRead} validators (${checked.blocks} blocks).`,
    ...prunedLines(checked),
    ...verdict,
    ...(folder === null ? [] : [`Everything is kept in ${folder}`]),
  ].join('\n')
}
