import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RunEvidence } from '../src/verdict/evidence.ts'
import { TESTNET_TERMS } from '../src/result/terms.ts'
import { LoadResult, resultJsonSchema, type SafetyCheck } from '../src/result/result.ts'
import { decideVerdict } from '../src/verdict/decision.ts'
import { verdictExitCode, judgeRun } from '../src/verdict/verdict.ts'
import { verdictKinds, type Verdict } from '../src/result/verdict-shape.ts'
import { exampleFigures, exampleResult, exampleSearchResult } from './example-result.ts'
import { notSteadySection } from './example-sections.ts'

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

const p99Of = (ms: number) => ({ ms, kindWords: '' })

const GOOD: RunEvidence = {
  terms: TESTNET_TERMS,
  criteria: {
    committedPerSecondMin: 400,
    p99MaxMs: 2_000,
    blockGapMaxMs: null,
    lostMax: 0,
    failedShareMax: 0,
    steady: true,
  },
  safety: SAFE,
  committedPerSecond: 500,
  carried: { share: 1, outcome: 'met' },
  latency: { count: 100, maxMs: 1_000 },
  worsening: [],
  warmUpPeakMs: null,
  p99: p99Of(900),
  scenario: null,
  sent: 100,
  failures: [],
  lost: 0,
  unobserved: 0,
  unseen: [],
  isWindowUnseen: false,
  progress: [],
  progressLimit: '',
  contradictions: 0,
  deviations: [],
  events: [],
  generatorReasons: [],
  clockJumps: [],
  steadyState: { kind: 'steady', causes: [], reasons: [], isDisturbed: false },
  search: null,
  budgetEndedTheRun: false,
  interrupted: false,
}
const drifting: RunEvidence['steadyState'] = {
  kind: 'notSteady',
  causes: ['backlogGrows'],
  reasons: ['the backlog grows'],
  isDisturbed: false,
}
const short: RunEvidence['steadyState'] = {
  kind: 'unknown',
  causes: ['tooShort'],
  reasons: ['too short'],
  isDisturbed: false,
}
const disturbed = { ...drifting, isDisturbed: true }
const found = {
  limit: 'testnet',
  knee: { value: 9, carried: 9, missed: 10 },
  endedBecause: '',
  overload: null,
} as const
const overload = { ...exampleOverload(), goodputDuringShare: 0.81, goodputAfterShare: 0.96 }
const jump = [{ atMs: 5_000, byMs: 60_000 }]
const noRate = {
  committedPerSecondMin: null,
  p99MaxMs: null,
  blockGapMaxMs: null,
  lostMax: 0,
  failedShareMax: 0,
  steady: false,
}
const late = ['late']
const limits = { ...GOOD.criteria, steady: false }
const half = { share: 0.5, outcome: 'missed' } as const
const stuck = [{ outcome: 'missed', text: 'Shard 0 made no block' }] as const

const table: readonly (readonly [string, Partial<RunEvidence>, Verdict['kind']])[] = [
  ['all criteria met', {}, 'passed'],
  ['exactly at the limits', { committedPerSecond: 400, p99: p99Of(2_000) }, 'passed'],
  ['too little committed', { committedPerSecond: 399.9 }, 'failed'],
  ['too slow', { p99: p99Of(2_000.1) }, 'failed'],
  ['one lost', { lost: 1 }, 'failed'],
  ['as many lost as allowed', { lost: 1, criteria: { ...noRate, lostMax: 1 } }, 'passed'],
  ['a safety finding', { safety: UNSAFE }, 'failed'],
  ['safety not checked', { safety: { ...SAFE, kind: 'notChecked' } }, 'passed'],
  ['a shard without a block', { progress: stuck }, 'failed'],
  [
    'a safety check without an answer',
    { safety: { ...SAFE, kind: 'notChecked', reason: 'no disk' } },
    'undecided',
  ],
  ['a deviation', { deviations: ['A fault hit nobody'] }, 'invalid'],
  ['a deviation, and one is lost', { deviations: ['A fault hit nobody'], lost: 1 }, 'failed'],
  [
    'too slow while a shard was not observed',
    { isWindowUnseen: true, p99: p99Of(9_000) },
    'undecided',
  ],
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
  ['the generator was the limit', { generatorReasons: late }, 'generatorLimited'],
  ['a crash', { events: [{ kind: 'restart', atMs: 0, text: 'exited' }] }, 'failed'],
  ['overloaded, without criteria', { carried: half, criteria: noRate }, 'overloaded'],
  ['overloaded, and too slow', { carried: half, p99: p99Of(9_000) }, 'overloaded'],
  ['overloaded, and one is lost', { carried: half, lost: 1 }, 'failed'],
  [
    'half was committed, because the generator was late',
    { carried: half, criteria: noRate, generatorReasons: late },
    'generatorLimited',
  ],
  ['a drift under limits alone', { steadyState: drifting, criteria: limits }, 'passed'],
  ['limits that would not hold', { worsening: ['it grows'], criteria: limits }, 'notSteady'],
  [
    'the generator was the limit and the rate is missed',
    { generatorReasons: late, committedPerSecond: 1 },
    'generatorLimited',
  ],
  [
    'the generator was the limit, nothing depends on rate',
    { generatorReasons: late, criteria: noRate },
    'passed',
  ],
  ['the generator was the limit and one is lost', { generatorReasons: late, lost: 1 }, 'failed'],
  [
    'the generator was the limit and safety failed',
    { generatorReasons: late, safety: UNSAFE },
    'failed',
  ],
  ['interrupted', { interrupted: true }, 'aborted'],
  ['interrupted, and the rate is missed', { interrupted: true, committedPerSecond: 1 }, 'aborted'],
  ['out of budget', { budgetEndedTheRun: true, interrupted: true }, 'aborted'],
  ['not steady', { steadyState: drifting }, 'notSteady'],
  ['not steady and too slow', { steadyState: drifting, p99: p99Of(9_000) }, 'failed'],
  ['not steady, nothing depends on rate', { steadyState: drifting, criteria: noRate }, 'passed'],
  ['not steady, and one is lost', { steadyState: drifting, lost: 1 }, 'failed'],
  [
    'not steady because the generator was late',
    { steadyState: drifting, generatorReasons: late },
    'generatorLimited',
  ],
  ['disturbed by a fault, criteria met', { steadyState: disturbed }, 'passed'],
  ['disturbed by a fault, too slow', { steadyState: disturbed, p99: p99Of(9_000) }, 'failed'],
  ['too short to tell', { steadyState: short }, 'undecided'],
  ['a fault hides the trend', { steadyState: { ...short, isDisturbed: true } }, 'passed'],
  ['too short to tell, but too slow', { steadyState: short, p99: p99Of(9_000) }, 'failed'],
  [
    'too short to tell, nothing depends on rate',
    { steadyState: short, criteria: noRate },
    'passed',
  ],
  ['the clock jumped', { clockJumps: jump }, 'clockJumped'],
  ['the clock jumped, nothing depends on it', { clockJumps: jump, criteria: noRate }, 'passed'],
  [
    'the clock jumped and the generator was late',
    { clockJumps: jump, generatorReasons: late },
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
  ['nothing was measured for p99', { p99: null }, 'undecided'],
  [
    'nothing was sent',
    { sent: 0, committedPerSecond: 0, p99: null, latency: null, criteria: noRate },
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
    const verdict = decideVerdict({ ...GOOD, ...change })
    assert.equal(verdict.kind, expected)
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
  assert.deepEqual(schema.required.toSorted(), Object.keys(exampleResult()).toSorted())
  assert.deepEqual(
    Object.keys(schema.properties).toSorted(),
    [
      ...Object.keys(exampleResult()),
      'simulated',
      'validatorHeights',
      'interruption',
      'round',
      'moves',
      'epochs',
      'chain',
      'reconfigurations',
      'regions',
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
  const late = {
    ...GOOD,
    criteria: noRate,
    committedPerSecond: 0,
    latency: { count: 9, maxMs: 18_272 },
  }
  assert.match(decideVerdict(late).reasons.join(), /^No rate was measured: .*latency.*18\.3 s/)
  assert.match(decideVerdict({ ...late, latency: null }).reasons.join(), /^Nothing was measured/)
})
