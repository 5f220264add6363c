import { formatMs, formatPercent } from '../result/number-text.ts'
import { findLoadEndMs, type LoadFigures } from '../result/result.ts'
import { STALL_MS } from './account.ts'
import { type Finding, findIf, type Judgement } from './finding.ts'
import { describeTransfers, formatStagePrefix, type JudgedRun } from './judged-run.ts'
import { CARRIED_SHARE_MIN, type Pace } from './pace.ts'
import { chooseLimitMs } from './progress.ts'

/** The median latency that a healthy chain may have in its first seconds on a busy machine. */
const COLD_LATENCY_MS = 3_000

/** Judges whether the load was carried, by the track with the worst pace. */
export function judgeCarried(run: JudgedRun): Judgement {
  const { paces, failures, stages } = run
  const expected = `at least ${formatPercent(CARRIED_SHARE_MIN)} of what is offered, and no growing backlog`
  const isFar = ({ peakMs, track }: Pace) => peakMs > chooseLimitMs(track.blockMs, run)
  const rank = (pace: Pace) => (pace.isOverloaded ? 3 : isFar(pace) ? 2 : pace.growth)
  const [worst] = paces.toSorted((a, b) => rank(b) - rank(a))
  if (worst === undefined) {
    if (run.excuses.length > 0) return { expected, measured: 'excused throughout', findings: [] }
    const isSlow = mayHideOverload(run.figures)
    const word = () => (isSlow ? 'The load was too short to tell its latency from an overload' : [])
    const findings = findIf(true, isSlow ? 'undecided' : 'unchecked', 'tooShort', word)
    return { expected, measured: 'not checked: too short', findings }
  }
  const without = failures.length > 0 ? ', not counting what failed' : ''
  const feeRises = stages.flatMap(({ steadyState: { causes, reasons } }) =>
    reasons.filter((_, i) => causes[i] === 'baseFeeRises'),
  )
  const growing = worst.growth > 0 ? ', and the backlog grows' : ''
  return {
    expected,
    measured: `${formatPercent(worst.share)}${without}${growing}`,
    findings: [
      ...findShortfall(worst, run, without),
      ...findIf(run.needsFigures && feeRises.length > 0, 'notSteady', 'baseFeeRises', () =>
        feeRises.map((text) => `Rate and latency would not stay as they are: ${text}`),
      ),
    ],
  }
}

/**
 * Whether the latency of a load without judged time may be that of an overload. An overload
 * lengthens the first latencies, until nothing is due in a short run.
 */
function mayHideOverload(figures: LoadFigures): boolean {
  const { maxMs = 0, p50Ms = null } = figures.latency.summary ?? {}
  if (maxMs > STALL_MS) return true
  return (p50Ms ?? 0) > Math.max(findLoadEndMs(figures), COLD_LATENCY_MS)
}

function findShortfall(pace: Pace, run: JudgedRun, without: string): readonly Finding[] {
  const { track, share, isOverloaded, growth, lagMs, peakMs } = pace
  const { stage, shard, excuses } = track
  const prefix = formatStagePrefix(stage, run.stages)
  const subject = shard === null ? `The ${run.terms.network}` : run.terms.shard(shard)
  const whose = describeTransfers(track, run)
  if (pace.isRecovering)
    return findIf(isOverloaded || growth > 0, 'undecided', 'slowRecovery', () => {
      return `${prefix}When blocks had resumed after a fault, only ${formatPercent(share)} of what was offered committed. Let the load go on for longer after the fault, to tell a slow recovery from an overload`
    })
  if (isOverloaded)
    return findIf(true, 'overloaded', 'overloaded', () => {
      return `${prefix}${subject} committed only ${formatPercent(share)} of ${whose ?? 'what was offered'} after the warm-up${without}, so latency grows with the length of the run. Lower the rate, or use a search`
    })
  if (peakMs > chooseLimitMs(track.blockMs, run))
    return findIf(true, 'overloaded', 'fellBehind', () => {
      return `${prefix}${subject} fell ${formatMs(peakMs)} behind with ${whose ?? 'its load'}, which is longer than criteria.blockGapMax lets transactions wait`
    })
  const behind = excuses.length < run.excuses.length ? 'shards without a fault were' : 'it was'
  return findIf(growth > 0, 'notSteady', 'backlogGrows', () => {
    return `${prefix}${subject} did not keep up: the backlog grows by ${formatPercent(growth)} of ${whose ?? 'what is offered'}, and ${behind} behind by ${formatMs(lagMs)} at the end. Try a lower rate`
  })
}
