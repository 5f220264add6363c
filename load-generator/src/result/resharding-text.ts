import { countText, timeText } from './number-text.ts'
import type { Pause, Resharding, Stage } from './resharding-shape.ts'

/** Formats the network size during a stage of a run, such as `4 shards × 4 validators`. */
export function layoutText({ shards, validatorsPerShard }: Stage): string {
  return `${several(shards.length, 'shard')} × ${validatorsPerShard} validators`
}

/** What a pause was for, such as `Resharding 2 → 4 shards`. */
export function changeText(
  { stage, outcome }: Pause,
  { stages }: Pick<Resharding, 'stages'>,
): string {
  if (outcome === 'cancelled') return 'Cancelled resharding'
  if (outcome === 'unfinished') return 'Unfinished resharding'
  return `Resharding ${stages[stage]?.shards.length} → ${stages[stage + 1]?.shards.length} shards`
}

/** Describes a resharding pause in one sentence: its length and the transactions it affected. */
export function pauseText(pause: Pause, resharding: Pick<Resharding, 'stages'>): string {
  const { fromMs, untilMs, drainedMs, waited, expired, dealsTimedOut } = pause
  const drain = drainedMs === null ? '' : ` (drain ${timeText(drainedMs - fromMs)})`
  const parts = [
    `paused for ${timeText(untilMs - fromMs)}${drain}`,
    `${several(waited, 'arrival')} waited`,
    ...(expired > 0 ? [`${several(expired, 'transaction')} expired`] : []),
    ...(dealsTimedOut > 0 ? [`${several(dealsTimedOut, 'deal')} timed out`] : []),
  ]
  return `${changeText(pause, resharding)}: ${parts.join(', ')}`
}

/** Of what was offered, a stage that keeps up commits at least this share in its window. */
const KEPT_UP_SHARE = 0.95

/** Caveats for comparing the throughput before and after a resharding, as sentences; often none. */
export function comparisonNotes({ stages }: Pick<Resharding, 'stages'>): string[] {
  const measured = stages.filter(({ committedPerSecond }) => committedPerSecond > 0)
  if (measured.length < 2) return []
  const hasKeptUp = measured.every(
    ({ committedPerSecond, offeredPerSecond, steadyState }) =>
      steadyState.kind !== 'notSteady' && committedPerSecond >= KEPT_UP_SHARE * offeredPerSecond,
  )
  const hasFullCores = measured.some(({ bottleneck }) =>
    bottleneck.loads.some(({ kind, load, limit }) => kind === 'cpu' && (load ?? 0) >= limit),
  )
  const keptUp =
    'Every stage committed what was offered, so the stages compare latency, not capacity.'
  const fullCores = 'A stage had no core to spare: more shards need more cores to commit more.'
  return [...(hasKeptUp ? [keptUp] : []), ...(hasFullCores ? [fullCores] : [])]
}

function several(count: number, noun: string): string {
  return `${countText(count)} ${noun}${count === 1 ? '' : 's'}`
}
