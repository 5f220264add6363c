import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { createStallEvent } from '../src/drivers/chain/block-gaps.ts'
import type { LoadFigures } from '../src/result/result.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import { DECISION_NAMES, resultCode, resultNameOf } from '@shardnet/protocol/wire'
import type { FinalStatus } from '../src/counting/final-status.ts'
import { groupFailures } from '../src/verdict/failures.ts'
import { LoadResult } from '../src/result/result.ts'
import type { RunEvent } from '../src/result/event-shape.ts'
import { formatVerdictMessage } from '../src/result/verdict-shape.ts'
import { prepareRun } from '../src/verdict/judged-run.ts'
import { hasStalled } from '../src/verdict/progress.ts'
import { exampleSearchResult } from './example-result.ts'
import { resultOf, type RunScript } from './scripted-run.ts'

const failed = (code: string): FinalStatus => ({ kind: 'failed', code })
/** Every second transaction is of shard 1, which the faults hit. */
const OK = { kind: 'committed' } as const
const EXPIRED = { kind: 'expired' } as const
const fault = (from: number, until: number, more: Partial<RunEvent> = {}): RunEvent => {
  const times = { atMs: from * 1_000, untilMs: until * 1_000 }
  return { ...times, kind: 'fault', text: 'pause', stopped: ['1/0', '1/1'], ...more }
}
const unseen = (from: number, until: number | null, answered = 1) => {
  const times = { fromMs: from * 1_000, untilMs: until === null ? null : until * 1_000 }
  return [{ shard: 1, ...times, given: 3, answered, needed: 2 }]
}
/** The fields of a fault from outside the LoadTest, which excuses no gap. */
const FOREIGN = { unplanned: true, stopped: [] } satisfies Partial<RunEvent>
const STANDS = { withoutBlocks: [5, 45] } as const

/** By what happens: the verdict, and words of its message. */
const table: Readonly<Record<string, readonly [RunScript, string, RegExp]>> = {
  'all commit': [{}, 'passed', /is met\. Note: Safety was not checked\.$/],
  'accounts without money': [
    { ends: [failed('INSUFFICIENT'), failed('INSUFFICIENT')] },
    'failed',
    /^2 failed: INSUFFICIENT \(the accounts have too little money; raise genesis\.balance/,
  ],
  'as many failures as allowed': [
    { ends: [failed('FULL'), failed('FULL'), EXPIRED], criteria: { failedShareMax: 0.05 } },
    'passed',
    /Note: Allowed by criteria\.failedMax: 2 failed: FULL/,
  ],
  'one more than allowed': [
    { ends: [failed('FULL'), EXPIRED], criteria: { failedShareMax: 0.03 } },
    'failed',
    /2 of 60 transactions \(3\.3 %\) did not succeed, and criteria\.failedMax allows at most 3 %/,
  ],
  'a race that the profile plans': [
    { ends: [failed('CAS_MISMATCH')], profile: 'cells' },
    'passed',
    /is met/,
  ],
  'a deal refused for lack of money': [{ ends: [failed('REFUSED')] }, 'failed', /too little money/],
  'a deal refused by a busy shard': [
    { ends: [{ kind: 'failed', code: 'REFUSED', foundNoRoom: true }] },
    'failed',
    /^1 failed: REFUSED \(an outbox was full/,
  ],
  'expiry in a fault': [
    { ends: [OK, EXPIRED], events: [fault(15, 25)] },
    'passed',
    /Meanwhile, at 15/,
  ],
  'expiry beside a fault': [{ ends: [EXPIRED], events: [fault(15, 25)] }, 'failed', /^1 expired/],
  'a chain without blocks': [
    { events: [createStallEvent(9_000, 14_000)] },
    'passed',
    /No block was seen/,
  ],
  'a chain with late blocks': [
    { events: [{ kind: 'lateBlocks', atMs: 9_000, text: 'Late' }] },
    'passed',
    /Meanwhile, at 9\.00 s: Late/,
  ],
  'a resharding after many stalls': [
    {
      events: [
        ...[1, 3, 5, 7].map((second) => createStallEvent(second * 1_000, second * 1_000 + 900)),
        { kind: 'pause', atMs: 9_000, untilMs: 9_500, text: 'Resharding' },
      ],
    },
    'passed',
    /Meanwhile, at 9\.00 s: Resharding/,
  ],
  'expiry before a fault': [
    { ends: [OK, EXPIRED], events: [fault(30, 35)] },
    'failed',
    /^1 expired/,
  ],
  'no money in a fault': [
    { ends: [OK, failed('INSUFFICIENT')], events: [fault(15, 25)] },
    'failed',
    /INSUFFICIENT/,
  ],
  'expiry out of sight': [
    { ends: [OK, EXPIRED], unseen: unseen(15, 25) },
    'undecided',
    /1 expired \(they were in flight while a shard was not observed/,
  ],
  'one exposed validator too few until the end': [
    { ends: [{ kind: 'unobserved' }], withoutBlocks: [20, 60], unseen: unseen(20, null) },
    'undecided',
    /^Shard 1 was not observed from 20\.0 s to the end: 1 of the 3 .* answered, and it needs 2\./,
  ],
  'out of sight for a while': [{ unseen: unseen(20, 25) }, 'passed', /Note: Shard 1 was not obs/],
  'out of sight for most of the window': [
    { ...STANDS, unseen: unseen(5, 45, 0) },
    'undecided',
    /0 of the 3 validators/,
  ],
  'killed by a fault for most of the window': [
    { ...STANDS, unseen: unseen(5, 45, 0), events: [fault(5, 45)] },
    'passed',
    /Meanwhile/,
  ],
  'a shard stands for most of the window': [
    STANDS,
    'failed',
    /^Shard 1 confirmed no block for 41\.0 s/,
  ],
  'a shard stands for a while': [
    { withoutBlocks: [5, 20] },
    'passed',
    /Note: Shard 1 confirmed no block for 16/,
  ],
  'a shard stands for 96 s of a long run': [
    { seconds: 480, withoutBlocks: [100, 196] },
    'failed',
    /^Shard 1 confirmed no block for 97\.0 s/,
  ],
  'a shard stands to the end': [{ withoutBlocks: [40, 60] }, 'failed', /no block from 39\.0 s on/],
  'a shard stands for a while, and is then out of sight': [
    { ends: [{ kind: 'unobserved' }], withoutBlocks: [30, 60], unseen: unseen(45, null) },
    'undecided',
    /^Shard 1 was not observed from 45/,
  ],
  'a shard stands after its first block': [{ withoutBlocks: [1, 60] }, 'failed', /from 1\.00 s on/],
  'a shard has a block at each end': [{ withoutBlocks: [1, 58] }, 'failed', /no block for 57\.0 s/],
  'a few blocks are 25 s apart': [{ blockSeconds: 25 }, 'undecided', /slow blocks from stalls/],
  'a shard never makes a block': [{ withoutBlocks: [0, 60] }, 'failed', /^Shard 1 made no block\./],
  'a fault stops it': [
    { ...STANDS, events: [fault(5, 45)] },
    'passed',
    /41\.0 s .* than it tolerates/,
  ],
  'it does not recover from a fault': [
    { withoutBlocks: [5, 60], events: [fault(5, 10)] },
    'failed',
    /no block from 4\.00 s on/,
  ],
  'a fault that it should tolerate stops it': [
    { ...STANDS, events: [fault(5, 45, { stopped: ['0/0', '0/1', '1/0'] })] },
    'failed',
    /no block for 41/,
  ],
  'a fault that the LoadTest does not have stops it': [
    { ...STANDS, events: [fault(5, 45, FOREIGN)] },
    'failed',
    /no block for 41\.0 s .* Meanwhile/,
  ],
  'it is never in sight, and a fault excuses most of that time': [
    { withoutBlocks: [0, 60], unseen: unseen(0, null), events: [fault(5, 45)] },
    'undecided',
    /^Shard 1 was not seen to make a block, and was out of sight at the end/,
  ],
  'blocks are 10 s apart': [{ blockSeconds: 10 }, 'passed', /is met\. Note: Safety/],
  'the generator is always late, and no figure is asked for': [
    { isLate: true },
    'generatorLimited',
    /^The load generator fell behind/,
  ],
  'an interruption with transactions in flight': [
    { ends: [{ kind: 'unobserved' }], interrupted: true },
    'aborted',
    /1 of 60 transactions is unknown: the run ended before their timeout/,
  ],
}

for (const [name, [script, kind, words]] of Object.entries(table)) {
  test(`${name}: ${kind}`, () => {
    const { verdict } = LoadResult.parse(resultOf(script))
    assert.equal(verdict.kind, kind, formatVerdictMessage(verdict))
    assert.match(formatVerdictMessage(verdict), words)
  })
}

const CODES = [...Object.values(resultCode).map(resultNameOf), ...DECISION_NAMES].filter(
  (code) => !['OK', 'LOCKED', 'SETTLED'].includes(code),
)
const FAILURES = [...CODES.map(failed), { kind: 'refused', code: 'TOO_LARGE' } as const, EXPIRED]

test('one transaction that ends with any result but success fails a run, and is named', () => {
  for (const end of FAILURES) {
    const { kind, reasons } = resultOf({ ends: [end] }).verdict
    assert.equal(kind, 'failed')
    assert.ok(reasons[0]?.startsWith(`1 ${end.kind}${'code' in end ? `: ${end.code}` : ''} (`))
  }
})

const scripts: fc.Arbitrary<RunScript> = fc.record(
  {
    ends: fc.array(
      fc.oneof(
        fc.constantFrom(...FAILURES),
        fc.constantFrom<FinalStatus>({ kind: 'lost' }, { kind: 'unobserved' }, EXPIRED),
      ),
      { maxLength: 2 },
    ),
    withoutBlocks: fc.constantFrom([5, 45] as const, [40, 60] as const, [0, 60] as const),
    unseen: fc.constantFrom(unseen(15, 25), unseen(0, null), unseen(40, null, 3)),
    events: fc.subarray([fault(5, 45), { atMs: 9_000, kind: 'restart', text: 'ended' } as const]),
    deviations: fc.constant(['A fault hit nobody']),
    criteria: fc.constantFrom<Partial<LoadResult['configuration']['criteria']>>(
      { failedShareMax: 0.02, lostMax: 1 },
      { p99MaxMs: 100 },
      { p99MaxMs: 9_000, steady: true },
    ),
    profile: fc.constantFrom('cells'),
    interrupted: fc.constant(true),
    isLate: fc.constant(true),
  },
  { requiredKeys: [] },
)
/** Most runs have few of these troubles, so that each gets to decide. */
const fewTroubles = fc
  .tuple(scripts, fc.array(fc.boolean(), { minLength: 9, maxLength: 9 }))
  .map(([script, kept]): RunScript =>
    Object.fromEntries(Object.entries(script).filter((_, i) => kept[i])),
  )

test('every verdict reports each problem of its run once, and no other', async () => {
  const law = (script: RunScript): void => {
    const result = resultOf(script)
    const { counts, verdict, configuration } = result
    const { kind, reasons, notes, criteria } = verdict
    const named = (wanted: string) => criteria.find(({ name }) => name === wanted)?.outcome
    const failures = groupFailures(result)
    const ended = counts.failed + counts.refused + counts.expired
    assert.equal(
      failures.reduce((sum, { count }) => sum + count, 0),
      ended,
    )
    const isLoss = counts.lost > configuration.criteria.lostMax
    if (isLoss) assert.equal(kind, 'failed')
    const isSlow = script.criteria?.p99MaxMs === 100
    const [from = Infinity] = script.withoutBlocks ?? []
    const isSeenStanding =
      from < (script.unseen?.find((each) => !each.untilMs)?.fromMs ?? 1e9) / 1e3
    const hasCrash = result.events.some((event) => event.kind === 'restart')
    if (hasCrash) assert.equal(kind, 'failed')
    if (!isLoss && !hasCrash && ended === 0 && !isSlow && !isSeenStanding)
      assert.notEqual(kind, 'failed')
    if (failures.some(({ isExcused }) => isExcused))
      assert.match(notes.join(), /more validators than it tolerates/)
    if (counts.unobserved > 0) assert.ok(kind !== 'passed' && named('lost') !== 'met')
    if (script.deviations) assert.ok(kind === 'failed' || kind === 'invalid')
    if (script.interrupted === true) assert.notEqual(kind, 'passed')
    if (script.isLate === true) assert.notEqual(named('p99'), 'met')
    assert.equal(named('safety'), 'unknown')
    const judged = criteria.filter(({ name }) => name !== 'safety')
    if (kind === 'passed') assert.ok(judged.every(({ outcome }) => outcome === 'met'))
    if (kind === 'failed') assert.ok(judged.some(({ outcome }) => outcome === 'missed'))
    const why = reasons.filter((reason) => !reason.startsWith('Meanwhile'))
    assert.equal(why.length === 0, kind === 'passed')
    assert.equal(new Set([...reasons, ...notes]).size, reasons.length + notes.length)
    assert.doesNotMatch(formatVerdictMessage(verdict), /undefined|NaN|null|Infinity|\.\./)
  }
  await fc.assert(fc.property(fewTroubles, law), {
    numRuns: process.env['SHARDNET_EXHAUSTIVE'] ? 10_000 : 100,
  })
})

test('a late generator is not the bottleneck of a run that a fault brought to a standstill', () => {
  const script = { isLate: true, events: [fault(5, 45, FOREIGN)] }
  assert.equal(resultOf(script).bottleneck.kind, 'generator')
  const { bottleneck } = resultOf({ ...script, ...STANDS })
  assert.equal(bottleneck.kind, 'unknown')
  assert.match(bottleneck.text, /^A shard stalled/)
})

test('a generator is not blamed for a latency that its lateness cannot explain', () => {
  const { bottleneck, generator } = resultOf({ isLate: true, latencyMs: 3_000 })
  assert.deepEqual([bottleneck.kind, generator.wasLimit], ['unknown', false])
})

test('a full processor is the bottleneck only of a run that it limited, and a full outbox always', () => {
  const kindOf = (script: RunScript, changes: Partial<LoadFigures> = {}) => {
    const { verdict: _, ...figures } = resultOf(script)
    const bottleneck = { ...figures.bottleneck, kind: 'cpu' } as const
    return judgeRun({ ...figures, bottleneck, ...changes }).bottleneck.kind
  }
  assert.equal(kindOf({}), 'none')
  assert.equal(kindOf({ seconds: 300, criteria: { p99MaxMs: 100 } }), 'cpu')
  const { series } = resultOf({})
  const backlog = series.backlog.map((_, second) => second / 5)
  assert.equal(kindOf({}, { series: { ...series, backlog } }), 'cpu')
  const refused = { kind: 'failed', code: 'REFUSED', foundNoRoom: true } as const
  assert.equal(resultOf({ ends: [refused] }).bottleneck.kind, 'outbox')
  assert.match(resultOf({ ends: [failed('BUSY')] }).bottleneck.text, /^Full: an outbox; 1 /)
})

test("a stall in the trial that a search shows is held against that trial's length", () => {
  const { search } = exampleSearchResult()
  const searched = { ...resultOf(STANDS), search, elapsedMs: 600_000 }
  assert.ok(hasStalled(prepareRun(searched)))
})
