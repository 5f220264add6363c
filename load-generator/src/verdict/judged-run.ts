import { asksForFigures, type Criteria } from '../analysis/criteria.ts'
import { isWatchOnlyRun } from '../result/chain-shape.ts'
import type { Stage } from '../result/resharding-shape.ts'
import { formatStageSize } from '../result/resharding-text.ts'
import type { LoadFigures, SafetyCheck } from '../result/result.ts'
import { chooseVerdictWording, type VerdictWording } from '../result/terms.ts'
import { type Account, accountForRun, type Track } from './account.ts'
import { type Failure, groupFailures } from './failures.ts'
import { measurePace, type Pace } from './pace.ts'

/** The input of every criterion: a run's figures and events, and the account of its time. */
export interface JudgedRun extends Account {
  readonly figures: LoadFigures
  readonly criteria: Criteria
  readonly terms: VerdictWording
  readonly safety: SafetyCheck
  /** Whether a backend watched the processes of the testnet. */
  readonly isSupervised: boolean
  /** Whether the run sent a schedule that it was meant to carry. */
  readonly isScheduled: boolean
  /** Whether a criterion asks for rate, latency or steadiness. */
  readonly needsFigures: boolean
  readonly failures: readonly Failure[]
  /** The pace of each track that has judged time; empty unless the run is scheduled. */
  readonly paces: readonly Pace[]
}

/** The safety check of a run that had none. */
export const NOT_CHECKED: SafetyCheck = { kind: 'notChecked', findings: [], facts: [] }

/** Prepares figures, which have all the events of their run, for the criteria. Pure. */
export function prepareRun(
  figures: LoadFigures,
  safety = NOT_CHECKED,
  isSupervised = false,
): JudgedRun {
  const { search, configuration } = figures
  const { criteria, arrivals } = configuration
  const account = accountForRun(figures)
  const needsFigures = asksForFigures(criteria) || search !== null
  const isScheduled =
    search === null && arrivals.process !== 'saturation' && !isWatchOnlyRun(figures)
  const paces = isScheduled
    ? account.tracks.flatMap((track) => measurePace(track, figures, needsFigures) ?? [])
    : []
  return {
    ...account,
    figures,
    criteria,
    terms: chooseVerdictWording(figures),
    safety,
    isSupervised,
    isScheduled,
    needsFigures,
    failures: groupFailures(figures, account),
    paces,
  }
}

/** Whether a track fell behind its load. */
export function isBehind({ isOverloaded, growth }: Pace): boolean {
  return isOverloaded || growth > 0
}

/** Names the transfers that a track has; null if it is a shard's or the network's. */
export function describeTransfers({ payer }: Track, { terms }: JudgedRun): string | null {
  return payer === undefined
    ? null
    : `the transfers from ${terms.shard(payer).toLowerCase()} to others`
}

/** Names a stage, as in `stage 2 (4 shards × 7 validators)`. */
export function formatStageName(stage: Stage, stages: readonly Stage[]): string {
  return `stage ${stages.indexOf(stage) + 1} (${formatStageSize(stage)})`
}

/** The words that introduce a remark on a stage; empty if it is the only one. */
export function formatStagePrefix(stage: Stage, stages: readonly Stage[]): string {
  return stages.length > 1 ? `In ${formatStageName(stage, stages)}: ` : ''
}
