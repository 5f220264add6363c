/**
 * What a comparison says of its runs apart from their figures: which earlier runs are the history
 * of a new one, why the sides may not be comparable, and in which facts they differ.
 */
import { nameStandout } from '../result/breakdown-text.ts'
import type { LoadResult } from '../result/result.ts'
import { formatStageSize } from '../result/resharding-text.ts'
import { withholdOption } from '../result/withheld.ts'
import { listRunDoubts, listSetupCaveats } from '../verdict/caveats.ts'
import { expectedArrivalCount, scheduleMs } from '../workload/arrivals/arrivals.ts'
import { RUN_METRICS } from './run-metrics.ts'

/** A result with the name, such as its file, under which a comparison lists it. */
export interface NamedResult {
  readonly name: string
  readonly result: LoadResult
}

/** The aspects in which runs have to agree to be of one setup, besides their arrivals. */
const SETUP: Readonly<Record<string, (result: LoadResult) => unknown>> = {
  size: ({ configuration }) => [configuration.shards, configuration.validatorsPerShard],
  'signature scheme': ({ configuration }) => configuration.certificates,
  workload: ({ configuration: { workload } }) => {
    const { profile, fee, validityHeights, sha256, placement, replay } = workload
    const { options, ...settings } = workload.settings
    const own = identifyOptions(options)
    return [profile, settings, own, fee, validityHeights, sha256, placement?.sha256, replay]
  },
  'kind: only some are simulated': ({ simulated }) => simulated === undefined,
  'mode: only some ran in dense mode': ({ configuration }) => configuration.mode === 'dense',
  'chain, or finality setting': ({ chain }) => [chain?.kind, chain?.finality, chain?.quorum],
}

/** Identifies the options of a workload, in any order, and whether or not a result has digests. */
function identifyOptions(options: unknown): readonly string[] {
  return Object.entries(options ?? {})
    .map(([name, text]) => `${name}=${withholdOption(String(text))}`)
    .sort()
}

const findFormat = ({ measuredInFormat, format }: LoadResult) => measuredInFormat ?? format

/** Identifies a run's testnet and load. Seeds, faults, images and machines are no part of it. */
function identifySetup({ result }: NamedResult): string {
  // The arrivals of a search are those of the rate that it has found.
  const arrivals = result.search === null && result.configuration.arrivals
  return JSON.stringify([...Object.values(SETUP).map((of) => of(result)), arrivals])
}

/** Whether all these runs had the same testnet and load, and were measured alike. */
export function haveOneSetup(runs: readonly NamedResult[]): boolean {
  return new Set(runs.map((run) => `${findFormat(run.result)} ${identifySetup(run)}`)).size === 1
}

/**
 * Selects the runs `before` that are not also among those `after`; all of them if there are none.
 * @returns those runs, whether they are others, and a sentence on the runs of both sides.
 */
export function selectOtherRuns(before: readonly NamedResult[], after: readonly NamedResult[]) {
  const texts = new Set(after.map(({ result }) => JSON.stringify(result)))
  const { others = [], shared = [] } = Object.groupBy(before, ({ result }) =>
    texts.has(JSON.stringify(result)) ? 'shared' : 'others',
  )
  const isLone = others.length === 0
  const fate = isLone ? 'no other run is there to judge it by' : 'is left out of the earlier runs'
  const remarks = shared.map(({ name }) => ({ name, text: `it is on both sides, and ${fate}` }))
  return { runs: isLone ? before : others, isLone, warnings: mergeRemarks(remarks) }
}

/**
 * Selects the stored runs against which the runs `after` are judged: those of their setup and
 * testnet that passed. A condition that would leave no run is dropped.
 * @returns those runs, and a sentence for each reason for which others were left out.
 */
export function selectHistory(before: readonly NamedResult[], after: readonly NamedResult[]) {
  const testnets = new Set(after.map(({ result }) => result.name))
  const setups = new Set(after.map(identifySetup))
  const formats = new Set(after.map(({ result }) => findFormat(result)))
  const conditions: Readonly<Record<string, (run: NamedResult) => boolean>> = {
    'it had another testnet or load': (run) => setups.has(identifySetup(run)),
    'its result has another format': ({ result }) => formats.has(findFormat(result)),
    'it did not pass': ({ result }) => result.verdict.kind === 'passed',
    // Each run of a sweep has a testnet of its own.
    'its testnet had another name': ({ result }) =>
      testnets.has(result.name) || Boolean(result.round),
  }
  let runs = before
  const remarks = []
  for (const [reason, holds] of Object.entries(conditions)) {
    const kept = runs.filter(holds)
    if (kept.length === 0) continue
    const text = `${reason}, and is left out of the earlier runs`
    remarks.push(...runs.filter((run) => !kept.includes(run)).map(({ name }) => ({ name, text })))
    runs = kept
  }
  const [only, ...more] = new Set(runs.map(({ result }) => result.name))
  if (runs.length > 1 && more.length === 0 && !testnets.has(only ?? ''))
    remarks.push(...runs.map(({ name }) => ({ name, text: `it ran on the other testnet ${only}` })))
  return { runs, warnings: mergeRemarks(remarks) }
}

/**
 * Formats the mean scheduled rates of the runs on one side of a comparison. Unlike counted rates,
 * they do not vary by chance.
 */
function formatOfferedRates(side: readonly NamedResult[]): string {
  const rates = side.map(({ result }) => {
    const { process, schedule } = result.configuration.arrivals
    if (process === 'recorded' || process === 'saturation') return process
    const arrivals = { process, schedule }
    return `${Number(((1_000 * expectedArrivalCount(arrivals)) / scheduleMs(arrivals)).toFixed(1))}/s`
  })
  return [...new Set(rates)].sort().join(', ')
}

/** Whether the load ended before the testnet had recovered from a fault. */
function hasNotRecovered(result: LoadResult): boolean {
  return RUN_METRICS.some(({ of }) => of(result) === Infinity)
}

function listRemarks(result: LoadResult): readonly string[] {
  const { verdict, counts, resharding } = result
  const marks = listRunDoubts(result)
  const remarks = [
    verdict.kind !== 'passed' && `its verdict is ${verdict.kind}`,
    counts.lost > 0 &&
      `it lost ${counts.lost} of ${counts.sent} transactions, which are not included in its latency`,
    hasNotRecovered(result) && 'its load ended before the testnet had recovered from a fault',
    marks.length > 0 && `its figures are in doubt (${marks.join(', ')})`,
    ...listSetupCaveats(result).map(
      (mark) => `its figures are not those of real validators (${mark})`,
    ),
    resharding !== null &&
      `the testnet was resharded during the run; stage ${resharding.mainStage + 1} of ${resharding.stages.length} is compared`,
  ]
  return remarks.filter((remark) => remark !== false)
}

/**
 * Merges equal remarks on compared runs into one sentence that names the first run and counts the
 * others.
 */
function mergeRemarks(remarks: readonly Record<'name' | 'text', string>[]): string[] {
  return [...Map.groupBy(remarks, ({ text }) => text)].map(([text, [first, ...others]]) => {
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`
    return `${first?.name}${more}: ${text}`
  })
}

/** Lists the reasons why two sides of runs may not be comparable. */
export function listWarnings(
  before: readonly NamedResult[],
  after: readonly NamedResult[],
): string[] {
  const all = [...before, ...after]
  const remarks = all.flatMap(({ name, result }) =>
    listRemarks(result).map((text) => ({ name, text })),
  )
  const warnings = mergeRemarks(remarks)
  const warnIfDifferent = (what: string, of: (result: LoadResult) => unknown): void => {
    const values = new Set(all.map(({ result }) => JSON.stringify(of(result))))
    if (values.size > 1) warnings.push(`The runs differ in ${what}`)
  }
  warnIfDifferent('the format of their results, so not all figures were measured alike', findFormat)
  for (const [what, of] of Object.entries(SETUP)) warnIfDifferent(what, of)
  const a = formatOfferedRates(before)
  const b = formatOfferedRates(after)
  if (a === b) warnIfDifferent('arrivals', ({ configuration }) => configuration.arrivals)
  else if (all.some(({ result }) => result.search === null))
    warnings.push(`The runs have different rates (${a} against ${b})`)
  return warnings
}

/** Lists what was set for a run or happened in it, and may explain a change of its figures. */
function listFacts({ result: { configuration, events, resharding, breakdown } }: NamedResult) {
  const { placement } = configuration.workload
  // What follows in parentheses names the fault's object, which is new in each run.
  const faults = events.flatMap(({ kind, text }) =>
    kind === 'fault' ? text.replace(/ \(Fault .*/s, '') : [],
  )
  const losses = events.filter(({ kind }) => kind === 'restart' || kind === 'eviction')
  return [
    { name: 'faults', value: faults.join('; ') || 'none' },
    { name: 'crashes and evictions', value: String(losses.length) },
    { name: 'reshardings', value: resharding?.stages.map(formatStageSize).join(' to ') ?? 'none' },
    ...(breakdown ? [{ name: 'slow part', value: nameStandout(breakdown.standout) }] : []),
    ...(placement ? [{ name: 'account placement', value: placement.name }] : []),
    ...configuration.facts,
  ]
}

/** Lists the facts that are not the same in all runs, with the distinct values of each side. */
export function listDifferingFacts(before: readonly NamedResult[], after: readonly NamedResult[]) {
  const names = new Set([...before, ...after].flatMap(listFacts).map(({ name }) => name))
  return [...names].flatMap((name) => {
    const findValue = (run: NamedResult) => listFacts(run).find((fact) => fact.name === name)?.value
    const listValues = (runs: readonly NamedResult[]) => [
      ...new Set(runs.map((run) => findValue(run) ?? 'not recorded')),
    ]
    if (listValues([...before, ...after]).length === 1) return []
    return [{ name, before: listValues(before), after: listValues(after) }]
  })
}
