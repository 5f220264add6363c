import { formatCount, formatMs } from './number-text.ts'
import { type Pause, pauseLengthMs, type Resharding, type Stage } from './resharding-shape.ts'

/** Formats the network size during a stage of a run, such as `4 shards × 4 validators`. */
export function formatStageSize({ shards, validatorsPerShard }: Stage): string {
  return `${formatCountedNoun(shards.length, 'shard')} × ${validatorsPerShard} validators`
}

/** Names the resharding that caused a pause, such as `Resharding 2 → 4 shards`. */
export function formatReshardingTitle(
  { stage, outcome }: Pause,
  { stages }: Pick<Resharding, 'stages'>,
): string {
  if (outcome === 'cancelled') return 'Cancelled resharding'
  if (outcome === 'unfinished') return 'Unfinished resharding'
  const [from, to] = stages.slice(stage)
  if (
    from?.shards.length === to?.shards.length &&
    from?.validatorsPerShard !== to?.validatorsPerShard
  )
    return `Resharding ${from?.validatorsPerShard} → ${to?.validatorsPerShard} validators per shard`
  return `Resharding ${from?.shards.length} → ${to?.shards.length} shards`
}

/** Describes a resharding pause in one sentence: its length and the transactions it affected. */
export function describeReshardingPause(
  pause: Pause,
  resharding: Pick<Resharding, 'stages'>,
): string {
  const { fromMs, drainedMs, waited, signedAgain = 0, expired, dealsTimedOut } = pause
  const drain = drainedMs === null ? '' : ` (drain ${formatMs(drainedMs - fromMs)})`
  const parts = [
    `paused for ${formatMs(pauseLengthMs(pause))}${drain}`,
    `${formatCountedNoun(waited, 'arrival')} waited`,
    ...(signedAgain > 0 ? [`${formatCountedNoun(signedAgain, 'transaction')} signed again`] : []),
    ...(expired > 0 ? [`${formatCountedNoun(expired, 'transaction')} expired`] : []),
    ...(dealsTimedOut > 0 ? [`${formatCountedNoun(dealsTimedOut, 'deal')} timed out`] : []),
  ]
  return `${formatReshardingTitle(pause, resharding)}: ${parts.join(', ')}`
}

/** The share of its offered rate that a stage must commit in its window to count as keeping up. */
const KEPT_UP_SHARE = 0.95

/** Caveats for comparing the throughput before and after a resharding, as sentences; often none. */
export function listStageCaveats({ stages }: Pick<Resharding, 'stages'>): string[] {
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

function formatCountedNoun(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`
}
