/**
 * The criteria on the run itself: whether it took place as specified, and whether the generator
 * kept its schedule and saw what happened. None of them blames the chain.
 */
import { coveredMs, findLongest, lengthMs, overlaps, subtractSpans } from '../common/spans.ts'
import { unusualGapMs } from '../counting/block-intervals.ts'
import { isWatchOnlyRun } from '../result/chain-shape.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import { findLoadEndMs, seriesLengthMs } from '../result/result.ts'
import { describeUnseenPeriod } from '../result/unseen-shape.ts'
import { STALL_MS } from './account.ts'
import { countFailures, DISPLACED_CAUSE } from './failures.ts'
import { type Finding, findIf, type Judgement, truncateSentences } from './finding.ts'
import { isBehind, type JudgedRun } from './judged-run.ts'

/** The largest difference between the time of a restart and the time that a backend reports. */
const MARKED_WITHIN_MS = 10_000
/** The median lateness that a busy machine explains. */
const USUAL_LATENESS_MS_MAX = 250
/** The shortest window in which a stage without any commit counts against the run. */
const JUDGED_WINDOW_MS_MIN = 10_000
/** The share of the sent transactions that other clients may displace in a valid run. */
const DISPLACED_SHARE_MAX = 0.01

/** Lists how a run differed from its specification. */
export function listDeviations(run: JudgedRun): readonly string[] {
  const { figures, excuses, terms, failures } = run
  const { events, bottleneck, counts } = figures
  const texts = events.filter(({ deviation }) => deviation).map(({ text }) => text)
  const eviction = excuses.find(({ cause }) => cause === 'eviction')
  if (eviction !== undefined) {
    const shard = eviction.shard === null ? 'a shard' : terms.shard(eviction.shard).toLowerCase()
    texts.push(
      `At ${formatMs(eviction.fromMs)}, evictions or lost machines took more validators from ${shard} than it tolerates`,
    )
  }
  if (bottleneck.kind === 'requestLimit')
    texts.push(
      `The figures are not the chain’s. ${bottleneck.text} Lower the rate, or use an endpoint without this limit`,
    )
  if (countFailures(failures, 'foreign') > DISPLACED_SHARE_MAX * counts.sent)
    texts.push(`${describeDisplaced(run)}. Run the load again when it is the only one`)
  return [...new Set(texts)]
}

function describeDisplaced({ failures, figures }: JudgedRun): string {
  return `${formatCount(countFailures(failures, 'foreign'))} of ${formatCount(figures.counts.sent)} transactions could not run, because ${DISPLACED_CAUSE}`
}

/** Judges whether a run took place as specified, and to its end. */
export function judgeDeviations(run: JudgedRun): Judgement {
  const deviations = listDeviations(run)
  const abort = findAbort(run)
  const displaced = countFailures(run.failures, 'foreign')
  const areFew = displaced > 0 && displaced <= DISPLACED_SHARE_MAX * run.figures.counts.sent
  const texts = truncateSentences(deviations, 'deviations')
  return {
    expected: 'none',
    measured: texts.join('; ') || (abort.length > 0 ? 'it ended early' : 'none'),
    findings: [
      ...findIf(deviations.length > 0, 'invalid', 'deviation', () => deviations),
      ...abort,
      ...findIf(areFew, 'note', 'otherClient', () => describeDisplaced(run)),
    ],
  }
}

function findAbort({ figures }: JudgedRun): readonly Finding[] {
  const { resharding, search, events, cost, interrupted, interruption } = figures
  const abort = (code: string, text: string) => findIf(true, 'aborted', code, () => text)
  if (resharding?.earlyEnd?.kind === 'aborted')
    return abort('resharded', resharding.earlyEnd.reason)
  if (search !== null && resharding === null && events.some(({ kind }) => kind === 'pause'))
    return abort('resharded', search.endedBecause.replace(/\.$/, ''))
  if (cost?.budget?.endedTheRun)
    return abort('budget', 'The budget was used up before the schedule ended')
  return interrupted ? abort('interrupted', interruption ?? 'The run was interrupted') : []
}

/** Whether a doubt about rate and latency decides: they are asked for, or they look bad. */
function doFiguresMatter({ needsFigures, paces }: JudgedRun): boolean {
  return needsFigures || paces.some(isBehind)
}

/**
 * Whether the generator's lateness was more than a hiccup: most transactions were late, or it was
 * behind by as long as a gap that the verdict would name.
 */
function isFarBehind({ figures }: JudgedRun): boolean {
  const { generator, counts } = figures
  const { p50Ms = null, p90Ms = null, p99Ms = null } = generator.lateness ?? {}
  const unsentMs = (1 - counts.sent / Math.max(1, counts.scheduled)) * findLoadEndMs(figures)
  const behindMs = Math.max(p99Ms ?? p90Ms ?? 0, unsentMs)
  return (p50Ms ?? 0) > USUAL_LATENESS_MS_MAX || behindMs > unusualGapMs(0)
}

/** Judges whether the generator ran all the time, on a steady clock and on schedule. */
export function judgeGenerator(run: JudgedRun): Judgement {
  const { figures, terms } = run
  const { generator, search } = figures
  const { wasLimit, wasHeldBack, reasons, clockJumps, suspensions = [] } = generator
  const isLate = wasLimit && (doFiguresMatter(run) || isFarBehind(run))
  const isSuspended = suspensions.some((span) => lengthMs(span) > STALL_MS)
  const ofHiccups = isLate ? 'generatorLimited' : 'note'
  const late = wasHeldBack ? 'heldBack' : 'generatorLimited'
  const why = reasons.join('; ')
  const troubles = [
    ...(clockJumps.length > 0 ? ['its clock jumped'] : []),
    ...(suspensions.length > 0 ? [`it did not run for ${formatMs(coveredMs(suspensions))}`] : []),
    ...reasons,
  ]
  const findings = [
    ...findIf(clockJumps.length > 0, 'clockJumped', 'clockJumped', () =>
      clockJumps.slice(0, 1).map(({ atMs, byMs }) => {
        return `The clock jumped by ${(byMs / 1_000).toFixed(1)} s at ${formatMs(atMs)}, so times may be wrong: the machine slept, or its clock was set`
      }),
    ),
    ...findIf(suspensions.length > 0, isSuspended ? 'suspended' : ofHiccups, 'suspended', () => {
      const longest = findLongest(suspensions) ?? { fromMs: 0, untilMs: 0 }
      const others = suspensions.length > 1 ? `, the longest of ${suspensions.length} times` : ''
      return `The load generator did not run for ${formatMs(lengthMs(longest))} from ${formatMs(longest.fromMs)}${others}, so that time was not observed: it was suspended, or had no processor`
    }),
    ...findIf(wasLimit, isLate ? late : 'note', late, () =>
      wasHeldBack
        ? `The ${terms.network} left so many transactions open that later ones had to wait in the generator: ${why}`
        : `The load generator fell behind its schedule, so the ${terms.network} may be faster than these figures: ${why}`,
    ),
    ...findIf(search?.limit === 'generator', 'generatorLimited', 'endedSearch', () => {
      return search?.endedBecause ?? []
    }),
  ]
  const measured = troubles.join('; ') || 'held it'
  return { expected: 'keeps up with the schedule', measured, findings }
}

/** Judges whether enough of a run was seen and measured. */
export function judgeObservation(run: JudgedRun): Judgement {
  const { figures, tracks, unobserved, terms } = run
  const isMostlyUnseen = tracks.some(
    (track) =>
      track.shard !== null &&
      coveredMs(subtractSpans(track.unobserved, track.excuses)) > seriesLengthMs(figures) / 2,
  )
  const isInDoubt = doFiguresMatter(run) && hasUnexplainedUnseen(run)
  const isUnknown = isMostlyUnseen || isInDoubt || figures.counts.unobserved > 0
  const gravity = isUnknown ? 'unobserved' : 'note'
  const findings = [
    ...findIf(isUnknown || figures.unseen.length > 0, gravity, 'unseen', () => describeUnseen(run)),
    ...findIf(isMostlyUnseen, 'unobserved', 'unseen', () => {
      return `The generator could not see ${terms.aShard} for more than half of the load`
    }),
    ...findIf(isInDoubt, 'unobserved', 'figuresUnseen', () => {
      return `Rate and latency include a time in which the generator could not see ${terms.aShard}`
    }),
    ...(isWatchOnlyRun(figures) ? [] : findMissingFigures(run)),
  ]
  const unseenMs = coveredMs(unobserved)
  const measured = unseenMs === 0 ? 'all was observed' : `${formatMs(unseenMs)} were not observed`
  return { expected: 'no unobserved time that could hide a failure', measured, findings }
}

/** Whether a shard was out of sight in a window, and no fault or restart explains it. */
function hasUnexplainedUnseen({ figures: { unseen, events }, stages }: JudgedRun): boolean {
  const causes = events
    .filter(({ kind }) => kind === 'fault' || kind === 'restart' || kind === 'eviction')
    .map(({ atMs, untilMs = atMs }) => {
      return { fromMs: atMs - MARKED_WITHIN_MS, untilMs: untilMs + MARKED_WITHIN_MS }
    })
  return unseen
    .filter(({ hasMoved }) => !hasMoved)
    .filter(({ fromMs }) => !causes.some((cause) => overlaps(cause, { fromMs, untilMs: fromMs })))
    .some(({ fromMs, untilMs }) =>
      stages.some(({ window }) => fromMs < window.toMs && (untilMs ?? Infinity) > window.fromMs),
    )
}

/** Describes the gaps in the generator's observation, first those that lasted until the end. */
function describeUnseen({ figures: { unseen, counts }, terms }: JudgedRun): readonly string[] {
  const ordered = unseen.toSorted((a, b) => Number(b.untilMs === null) - Number(a.untilMs === null))
  const all = [...Map.groupBy(ordered, ({ shard }) => shard).values()].flatMap((periods) =>
    periods.slice(0, 1).map((each) => describeUnseenPeriod(each, terms)),
  )
  const texts = truncateSentences(all, 'shards that were not observed')
  if (counts.unobserved === 0) return texts
  const why =
    unseen.length > 0
      ? `the generator cannot tell whether the ${terms.nodes} failed or only its connections to them`
      : 'the run ended before their timeout'
  const count = `${formatCount(counts.unobserved)} of ${formatCount(counts.sent)} transactions`
  return [...texts, `The outcome of ${count} is unknown: ${why}`]
}

/** Finds that a run, or a stage that had the time to commit, has no rate. */
function findMissingFigures({ figures, stages }: JudgedRun): readonly Finding[] {
  const { counts, latency } = figures
  const empty = stages.filter(({ committedPerSecond }) => committedPerSecond === 0)
  const hadTime = empty.some(
    ({ offeredPerSecond, window }) =>
      offeredPerSecond > 0 && window.toMs - window.fromMs >= JUDGED_WINDOW_MS_MIN,
  )
  return findIf(hadTime || empty.length === stages.length, 'unobserved', 'notMeasured', () => {
    if (counts.sent === 0) return 'Nothing was measured: the load sent no transaction'
    if (latency.summary === null || stages.length > 1)
      return 'Nothing was measured: no transaction was seen to commit in the window'
    return `No rate was measured: all commits came before or after the window. Let the load last several times as long as the latency, which reached ${formatMs(latency.summary.maxMs)}`
  })
}
