import { FAULT_CLASSES, type FaultClass, missingOf, type Requirements } from './faults/schedule.ts'

/**
 * A step of the schedule that has run. Times are milliseconds; `atMs` counts from the first step.
 */
export interface CompletedStep {
  readonly atMs: number
  readonly shard: number
  readonly fault: FaultClass
  readonly victims: readonly string[]
  readonly hasFired: boolean
  readonly seen: string
  readonly longestGapMs?: number
  readonly inSyncMs?: number
  readonly firstCommitMs?: number
}

/** Minimum, median and maximum of recovery times, in milliseconds. */
export interface Spread {
  readonly count: number
  readonly minMs: number
  readonly medianMs: number
  readonly maxMs: number
}

/** How much the safety check and the history checks covered. */
export interface CheckedFigures {
  readonly sent: number
  readonly acknowledged: number
  readonly committed: number
  readonly foundInFiles: number
  readonly blocks: number
  readonly validatorsRead: number
  readonly cellOperations: number
  readonly cellsChecked: number
  /**
   * Counts of the run's deals, absent if it had none. `timedOut` counts the unpaid ones that no
   * payer missed or refused.
   */
  readonly deals?: { readonly sent: number; readonly paid: number; readonly timedOut: number }
  /** Where the replay began, and the client's transactions below that; absent from the genesis. */
  readonly pruned?: { readonly replayedFrom: string; readonly transactions: number }
}

/** What pruning kept from being checked: one line, or none. */
export function prunedLines(checked: CheckedFigures | null): readonly string[] {
  if (checked?.pruned === undefined) return []
  const { replayedFrom, transactions } = checked.pruned
  return [
    `History is pruned: replayed from ${replayedFrom}; ${transactions} earlier transactions were not compared with the files.`,
  ]
}

/** The result of the scenario `faults`, as `--json` writes it. */
export interface ChaosResult {
  readonly format: 2
  readonly seed: number
  readonly lengthMs: number
  readonly ranForMs: number
  readonly isShort: boolean
  readonly commit: string
  readonly fired: Readonly<Record<FaultClass, number>>
  readonly steps: readonly CompletedStep[]
  readonly recovery: {
    readonly killedProposerLongestGap: Spread | null
    readonly restartedToInSync: Spread | null
    readonly allKilledToFirstCommit: Spread | null
  }
  readonly checked: CheckedFigures | null
  readonly violations: readonly string[]
  /** Why it does not count as a run; empty when it does. */
  readonly missing: readonly string[]
  /** Kept where there was a violation. */
  readonly folder: string | null
}

/** The observations of a run, from which `resultOf` derives its result. */
export type RunFacts = Omit<
  ChaosResult,
  'format' | 'recovery' | 'missing' | 'isShort' | 'fired'
> & {
  readonly requirements: Requirements & { readonly isShort: boolean }
  readonly fired: Readonly<Record<FaultClass, number>>
}

/** Adds the recovery statistics and the unmet coverage requirements. */
export function resultOf({ requirements, ...facts }: RunFacts): ChaosResult {
  const killed = facts.steps.filter(({ fault }) => fault === 'kill' || fault === 'killProposer')
  return {
    format: 2,
    ...facts,
    isShort: requirements.isShort,
    recovery: {
      killedProposerLongestGap: spreadOf(
        facts.steps.flatMap(({ longestGapMs }) => longestGapMs ?? []),
      ),
      restartedToInSync: spreadOf(killed.flatMap(({ inSyncMs }) => inSyncMs ?? [])),
      allKilledToFirstCommit: spreadOf(
        facts.steps.flatMap(({ firstCommitMs }) => firstCommitMs ?? []),
      ),
    },
    missing: missingOf(facts.fired, facts.checked?.acknowledged ?? 0, requirements),
  }
}

function spreadOf(times: readonly number[]): Spread | null {
  const sorted = times.map((time) => Math.round(time)).toSorted((a, b) => a - b)
  const [minMs] = sorted
  const medianMs = sorted[Math.floor(sorted.length / 2)]
  const maxMs = sorted.at(-1)
  if (minMs === undefined || medianMs === undefined || maxMs === undefined) return null
  return { count: sorted.length, minMs, medianMs, maxMs }
}

/** 0 clean, 1 a violation, 3 it does not count. */
export function exitCodeOf({
  violations,
  missing,
}: Pick<ChaosResult, 'violations' | 'missing'>): 0 | 1 | 3 {
  if (violations.length > 0) return 1
  return missing.length > 0 ? 3 : 0
}

const VIOLATIONS_SHOWN = 20

/** The result as text for the terminal. */
export function resultText(result: ChaosResult): string {
  const { seed, fired, recovery, checked, violations, missing, ranForMs, folder } = result
  const faults = FAULT_CLASSES.map((fault) => `${fault} ${fired[fault]}`).join(', ')
  const lines = [
    `Ran ${(ranForMs / 1_000).toFixed(1)} s with seed ${seed}.`,
    `Faults that happened: ${faults}.`,
    checked === null
      ? 'Nothing was checked.'
      : `Transactions: ${checked.sent} sent, ${checked.acknowledged} acknowledged, ${checked.committed} seen committed, ${checked.foundInFiles} found in the files of ${checked.validatorsRead} validators (${checked.blocks} blocks). Cells: ${checked.cellOperations} operations on ${checked.cellsChecked} cells checked. Deals: ${checked.deals?.sent ?? 0} sent, ${checked.deals?.paid ?? 0} paid.`,
    ...prunedLines(checked),
    `Killed proposer, longest time without a block: ${spreadText(recovery.killedProposerLongestGap)}`,
    `Killed validator to in sync: ${spreadText(recovery.restartedToInSync)}`,
    `All killed to first commit of every shard: ${spreadText(recovery.allKilledToFirstCommit)}`,
    ...verdictLines(violations, missing, result),
  ]
  if (folder !== null) lines.push(`Everything is kept in ${folder}`)
  return lines.join('\n')
}

function verdictLines(
  violations: readonly string[],
  missing: readonly string[],
  { seed, isShort }: ChaosResult,
): readonly string[] {
  if (violations.length > 0) {
    const shown = violations.slice(0, VIOLATIONS_SHOWN)
    const more = violations.length - shown.length
    return [
      `VIOLATION: ${violations.length} invariants were violated (repeat: npm run chaos -- --seed ${seed})`,
      ...shown.map((line) => `  ${line}`),
      ...(more > 0 ? [`  and ${more} more`] : []),
    ]
  }
  if (missing.length > 0)
    return ['DOES NOT COUNT: clean, but', ...missing.map((line) => `  ${line}`)]
  return [isShort ? 'CLEAN (short form)' : 'CLEAN']
}

function spreadText(spread: Spread | null): string {
  if (spread === null) return 'not measured'
  const { count, minMs, medianMs, maxMs } = spread
  return `${minMs} / ${medianMs} / ${maxMs} ms (min, median, max of ${count})`
}

/** The last lines of a scenario on a temporary testnet, whose folder stays after a violation. */
export function scenarioVerdict(
  violations: readonly string[],
  folder: string,
  missing: readonly string[] = [],
): readonly string[] {
  if (violations.length > 0)
    return [
      'VIOLATION:',
      ...violations.slice(0, VIOLATIONS_SHOWN),
      `Everything is kept in ${folder}`,
    ]
  return missing.length > 0 ? ['DOES NOT COUNT: clean, but', ...missing] : ['CLEAN']
}
