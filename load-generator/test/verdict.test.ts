import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Criteria } from '../src/analysis/criteria.ts'
import {
  type LoadFigures,
  LoadResult,
  resultJsonSchema,
  type SafetyCheck,
} from '../src/result/result.ts'
import { verdictExitCode, judgeRun } from '../src/verdict/verdict.ts'
import { verdictKinds, type Verdict } from '../src/result/verdict-shape.ts'
import { exampleFigures, exampleResult, exampleSearchResult } from './example-result.ts'
import { notSteadySection, searchSection } from './example-sections.ts'

function exampleOverload() {
  const overload = exampleSearchResult().search?.overload
  assert.ok(overload)
  return overload
}

const SAFE: SafetyCheck = { kind: 'passed', findings: [], facts: [] }
const UNSAFE: SafetyCheck = {
  kind: 'failed',
  findings: ['shard 1: two blocks at height 7'],
  facts: [],
}

const FIGURES = exampleFigures({ events: [] })
const { counts, generator, latency, series, steadyState } = FIGURES

/** Changes to a run of 500/s that meets limits of 400/s and 2 s, and is steady as it has to be. */
type Change = Partial<Omit<LoadFigures, 'search'>> & {
  readonly search?: Partial<NonNullable<LoadFigures['search']>>
  readonly criteria?: Partial<Criteria>
  readonly safety?: SafetyCheck
  readonly lost?: number
  readonly p99Ms?: number | null
}

function judge({ criteria, safety = SAFE, lost = 0, p99Ms = 900, search, ...change }: Change) {
  const { configuration } = FIGURES
  const summary = latency.summary && { ...latency.summary, p99Ms }
  const byKind = latency.byKind.map((each) => ({ ...each, summary: { ...each.summary, p99Ms } }))
  const figures = {
    ...FIGURES,
    counts: { ...counts, lost },
    latency: { ...latency, byKind, summary },
    search: search === undefined ? null : { ...searchSection, ...search },
    configuration: {
      ...configuration,
      criteria: { ...configuration.criteria, p99MaxMs: 2_000, ...criteria },
    },
    ...change,
  }
  return judgeRun(figures, [], safety).verdict
}

const drifting = notSteadySection
const short: LoadFigures['steadyState'] = {
  ...steadyState,
  kind: 'unknown',
  causes: ['tooShort'],
  reasons: ['too short'],
}
const outage = [
  { kind: 'fault' as const, atMs: 10_000, untilMs: 11_000, text: '', stopped: ['0/0', '0/1'] },
]
const found = { limit: 'testnet', overload: null } as const
const overload = { ...exampleOverload(), goodputDuringShare: 0.81, goodputAfterShare: 0.96 }
const jump = [{ atMs: 5_000, byMs: 60_000 }]
const noRate = { committedPerSecondMin: null, p99MaxMs: null, steady: false }
const limits = { steady: false }
const late = { ...generator, wasLimit: true, reasons: ['late'] }
const deviation = [{ kind: 'note', atMs: 0, text: 'A fault hit nobody', deviation: true } as const]
const unseen = [{ shard: 0, fromMs: 20_000, untilMs: 22_000, given: 4, answered: 1, needed: 2 }]
const suspensions = series.timeMs.map((ms) => ({ fromMs: ms + 100, untilMs: ms + 900 }))
const stuck = FIGURES.shards.map((shard) => ({ ...shard, heightLast: shard.heightFirst }))

/** The series of a run that commits this share of its load. */
function carrying(share: number): LoadFigures['series'] {
  return { ...series, backlog: series.timeMs.map((ms) => ((1 - share) * ms) / 2) }
}

const table: readonly (readonly [string, Change, Verdict['kind']])[] = [
  ['all criteria met', {}, 'passed'],
  ['exactly at the limits', { committedPerSecond: 400, p99Ms: 2_000 }, 'passed'],
  ['too little committed', { committedPerSecond: 399.9 }, 'failed'],
  ['too slow', { p99Ms: 2_000.1 }, 'failed'],
  ['one lost', { lost: 1 }, 'failed'],
  ['as many lost as allowed', { lost: 1, criteria: { ...noRate, lostMax: 1 } }, 'passed'],
  ['a safety finding', { safety: UNSAFE }, 'failed'],
  ['safety not checked', { safety: { ...SAFE, kind: 'notChecked' } }, 'passed'],
  ['a shard without a block', { shards: stuck }, 'failed'],
  [
    'a safety check without an answer',
    { safety: { ...SAFE, kind: 'notChecked', reason: 'no disk' } },
    'undecided',
  ],
  ['a deviation', { events: deviation }, 'invalid'],
  ['a deviation, and one is lost', { events: deviation, lost: 1 }, 'failed'],
  ['too slow while a shard was not observed', { unseen, p99Ms: 9_000 }, 'undecided'],
  [
    'a search that no rate satisfies',
    { search: { ...found, limit: 'floor', knee: null } },
    'failed',
  ],
  [
    'a search without an answer',
    { search: { ...found, limit: 'trials', knee: null } },
    'undecided',
  ],
  ['hiccups that hide most of the load', { generator: { ...generator, suspensions } }, 'undecided'],
  ['the generator was the limit', { generator: late }, 'generatorLimited'],
  ['a crash', { events: [{ kind: 'restart', atMs: 0, text: 'exited' }] }, 'failed'],
  ['overloaded, without criteria', { series: carrying(0.5), criteria: noRate }, 'overloaded'],
  ['overloaded, and too slow', { series: carrying(0.5), p99Ms: 9_000 }, 'overloaded'],
  ['overloaded, and one is lost', { series: carrying(0.5), lost: 1 }, 'failed'],
  [
    'half was committed, because the generator was late',
    { series: carrying(0.5), criteria: noRate, generator: late },
    'generatorLimited',
  ],
  ['a drift under limits alone', { steadyState: drifting, criteria: limits }, 'passed'],
  ['limits that would not hold', { series: carrying(0.9), criteria: limits }, 'notSteady'],
  [
    'the generator was the limit and the rate is missed',
    { generator: late, committedPerSecond: 1 },
    'generatorLimited',
  ],
  [
    'the generator had a hiccup, nothing depends on rate',
    { generator: late, criteria: noRate },
    'passed',
  ],
  ['the generator was the limit and one is lost', { generator: late, lost: 1 }, 'failed'],
  ['the generator was the limit and safety failed', { generator: late, safety: UNSAFE }, 'failed'],
  [
    'a growing backlog, without criteria',
    { series: carrying(0.85), criteria: noRate },
    'notSteady',
  ],
  ['interrupted', { interrupted: true }, 'aborted'],
  ['interrupted, and the rate is missed', { interrupted: true, committedPerSecond: 1 }, 'aborted'],
  ['not steady', { steadyState: drifting }, 'notSteady'],
  ['not steady and too slow', { steadyState: drifting, p99Ms: 9_000 }, 'failed'],
  ['not steady, nothing depends on rate', { steadyState: drifting, criteria: noRate }, 'passed'],
  ['not steady, and one is lost', { steadyState: drifting, lost: 1 }, 'failed'],
  [
    'not steady because the generator was late',
    { steadyState: drifting, generator: late },
    'generatorLimited',
  ],
  ['disturbed by a fault, criteria met', { steadyState: drifting, events: outage }, 'passed'],
  [
    'disturbed by a fault, too slow',
    { steadyState: drifting, events: outage, p99Ms: 9_000 },
    'failed',
  ],
  ['too short to tell', { steadyState: short }, 'undecided'],
  ['a fault hides the trend', { steadyState: short, events: outage }, 'passed'],
  ['too short to tell, but too slow', { steadyState: short, p99Ms: 9_000 }, 'failed'],
  [
    'too short to tell, nothing depends on rate',
    { steadyState: short, criteria: noRate },
    'passed',
  ],
  ['the clock jumped', { generator: { ...generator, clockJumps: jump } }, 'clockJumped'],
  [
    'the clock jumped, nothing depends on it',
    { generator: { ...generator, clockJumps: jump }, criteria: noRate },
    'clockJumped',
  ],
  [
    'the clock jumped and the generator was late',
    { generator: { ...late, clockJumps: jump } },
    'clockJumped',
  ],
  ['a search that found its knee', { search: found, steadyState: short }, 'passed'],
  [
    'a search that the generator ended',
    { search: { ...found, limit: 'generator' } },
    'generatorLimited',
  ],
  ['a search whose testnet stands the overload', { search: { ...found, overload } }, 'passed'],
  [
    'a search whose testnet drowns',
    { search: { ...found, overload: { ...overload, goodputDuringShare: 0.79 } } },
    'failed',
  ],
  [
    'a search whose testnet stays drowned',
    { search: { ...found, overload: { ...overload, goodputAfterShare: 0.94 } } },
    'failed',
  ],
  ['interrupted and unsafe', { interrupted: true, safety: UNSAFE }, 'failed'],
  ['nothing was measured for p99', { p99Ms: null }, 'undecided'],
  [
    'nothing was sent',
    { counts: { ...counts, sent: 0, failedByCode: {} }, committedPerSecond: 0, criteria: noRate },
    'undecided',
  ],
  ['nothing committed in the window', { committedPerSecond: 0, criteria: noRate }, 'undecided'],
  [
    'nothing committed in the window, and one is lost',
    { committedPerSecond: 0, lost: 1 },
    'failed',
  ],
]

for (const [name, change, expected] of table) {
  test(`verdict: ${name} is ${expected}`, () => {
    const verdict = judge(change)
    assert.equal(verdict.kind, expected, verdict.reasons.join())
    if (expected !== 'passed') assert.ok(verdict.reasons.length > 0, 'it says why')
  })
}

test('a limit on latency holds for each kind, and a miss names the kind', () => {
  const { configuration, latency } = exampleResult()
  // The slow kind is not rare: with too few samples for a p99, it is judged with the others.
  const byKind = latency.byKind.map((each) =>
    each.kind === 'across' ? { ...each, summary: { ...each.summary, p99Ms: 9_000 } } : each,
  )
  const criteria = { ...configuration.criteria, p99MaxMs: 5_000 }
  const figures = exampleFigures({
    configuration: { ...configuration, criteria },
    latency: { ...latency, byKind },
  })
  assert.match(
    judgeRun(figures, [], SAFE).verdict.reasons.join(),
    /p99 latency was 9.* s across shards, and has to be at most 5s/,
  )
})

test('exit codes follow the verdict', () => {
  const codes = verdictKinds.map((kind) => verdictExitCode({ kind }))
  assert.deepEqual(codes, [0, 1, 3, 3, 3, 3, 3, 3, 3])
})

test('a safety finding turns a passed verdict into a failed one', () => {
  const result = exampleResult()
  assert.equal(result.verdict.kind, 'passed')
  assert.equal(judgeRun(exampleFigures(), [], SAFE).verdict.criteria[0]?.outcome, 'met')
  const unsafe = judgeRun(exampleFigures(), [], UNSAFE)
  assert.equal(unsafe.verdict.kind, 'failed')
  assert.deepEqual(unsafe.safety.findings, UNSAFE.findings)
})

test('a produced result is what the schema says, and comes back from its text unchanged', () => {
  const result = exampleResult()
  for (const each of [result, exampleSearchResult()])
    assert.deepEqual(LoadResult.parse(JSON.parse(JSON.stringify(each))), each)
  assert.equal(LoadResult.safeParse({ ...result, format: 1 }).success, false)
  assert.equal(LoadResult.safeParse({ ...result, extra: 1 }).success, false)
})

test('the JSON Schema describes every field of the result', () => {
  const schema = resultJsonSchema() as { properties: object; required: string[]; $schema: string }
  assert.deepEqual(
    [...schema.required, 'blockGaps'].toSorted(),
    Object.keys(exampleResult()).toSorted(),
  )
  assert.deepEqual(
    Object.keys(schema.properties).toSorted(),
    [
      ...Object.keys(exampleResult()),
      'simulated',
      'validatorHeights',
      'rollCall',
      'interruption',
      'round',
      'moves',
      'epochs',
      'chain',
      'reconfigurations',
      'regions',
      'committees',
      'build',
      'measuredInFormat',
      'breakdown',
      'logs',
    ].toSorted(),
  )
})

test('only a fault beyond the tolerance excuses an unsteady run', () => {
  const drifting = exampleFigures({ steadyState: notSteadySection })
  const judgeWith = (...stopped: string[]) => {
    const fault = { kind: 'fault', atMs: 10_000, untilMs: 11_000, text: '', stopped } as const
    return judgeRun({ ...drifting, events: [fault] }).verdict.kind
  }
  assert.equal(judgeWith('0/1', '0/2'), 'passed')
  assert.equal(judgeWith('0/1', '1/2'), 'notSteady')
})

test('a validator restart inside the window makes the bottleneck unknown', () => {
  const result = exampleFigures()
  const text = 'demo-g1-shard-0-1 ended (no space left for the log) and is started again'
  const marked = judgeRun({ ...result, events: [{ kind: 'restart', atMs: 10_000, text }] })
  assert.equal(marked.bottleneck.kind, 'unknown')
  assert.match(marked.bottleneck.text, /Validators exited/)
  const before = judgeRun({ ...result, events: [{ kind: 'restart', atMs: 1_000, text }] })
  assert.deepEqual(before.bottleneck, result.bottleneck, 'outside of the window')
})

test('commits that all missed the window are not called nothing, and the advice is a longer load', () => {
  const reasonsWith = (summary: LoadFigures['latency']['summary']) =>
    judge({ criteria: noRate, committedPerSecond: 0, latency: { ...latency, summary } }).reasons
  const slow = latency.summary && { ...latency.summary, maxMs: 18_272 }
  assert.match(reasonsWith(slow).join(), /^No rate was measured: .*latency.*18\.3 s/)
  assert.match(reasonsWith(null).join(), /^Nothing was measured/)
})

test('a run whose budget was used up is aborted', () => {
  const cost = FIGURES.cost?.budget && {
    ...FIGURES.cost,
    budget: { ...FIGURES.cost.budget, endedTheRun: true },
  }
  const { kind, reasons } = judge({ cost: cost ?? null })
  assert.deepEqual(
    [kind, reasons],
    ['aborted', ['The budget was used up before the schedule ended']],
  )
})
