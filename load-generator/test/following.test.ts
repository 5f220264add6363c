import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseMetrics } from '@shardnet/node/metrics'
import { runOpenLoop } from '../src/engine/run.ts'
import { extractValidatorReading, type Reading } from '../src/resources/reading.ts'
import type { RunEvent } from '../src/result/event-shape.ts'
import { LoadResult } from '../src/result/result.ts'
import { parseStoredFigures } from '../src/result/stored-result.ts'
import { judgeRun, verdictExitCode } from '../src/verdict/verdict.ts'
import { idealChain, idealOptions, useSimulatedTime } from './analysis/ideal-chain.ts'
import { exampleSearchResult } from './example-result.ts'
import { resultOf, type RunScript } from './scripted-run.ts'

/** A validator's height in each second; null while it does not answer. */
type Course = (second: number) => number | null

interface Script extends RunScript {
  readonly courses?: Readonly<Record<string, Course>>
  readonly read?: readonly string[]
  /** The used share of the machine's processor; null for a cluster. */
  readonly machineShare?: number | null
  readonly processValidators?: number
}

const ALL = ['0/0', '0/1', '0/2', '0/3', '1/0', '1/1', '1/2', '1/3']
const level = (second: number) => 100 + second
const silentFrom = (from: number) => (second: number) => (second < from ? level(second) : null)
const stillFrom = (from: number) => (second: number) => level(Math.min(from, second))
const FROZEN = { '0/3': silentFrom(5) }
const STILL = { '0/3': stillFrom(5) }

/** A run of a minute whose metrics are read every five seconds. */
function run(script: Script): LoadResult {
  const { courses = {}, read = ALL, machineShare = 0.3, processValidators = 1 } = script
  const polled = read.map((name) => ({ shard: Number(name[0]), validator: Number(name[2]) }))
  const readings = Array.from({ length: 13 }, (_, index): Reading => {
    const second = 5 * index
    const validators = polled.map((id) => {
      const height = (courses[`${id.shard}/${id.validator}`] ?? level)(second)
      const text = `shardnet_consensus_skips_total 0\nshardnet_ledger_executed_height ${height}`
      if (height === null) return null
      return { ...extractValidatorReading(id, parseMetrics(text)), processValidators }
    })
    const machineCpuSeconds = machineShare === null ? null : 2 * machineShare * second
    return { atMs: 1_000 * second, validators, polled, generatorCpuSeconds: 0, machineCpuSeconds }
  })
  return LoadResult.parse(resultOf({ ...script, readings }))
}

function findOutcome({ verdict }: LoadResult) {
  return verdict.criteria.find(({ name }) => name === 'following')
}

/** The verdict of a run, with the codes of the criterion. */
function judge(script: Script): string {
  const result = run(script)
  return [result.verdict.kind, ...((findOutcome(result) ?? assert.fail()).codes ?? [])].join(' ')
}

function event(kind: RunEvent['kind'], from: number, until: number, more = {}): RunEvent {
  return { kind, atMs: 1_000 * from, untilMs: 1_000 * until, text: kind, ...more }
}

function toFigures(result: LoadResult) {
  const { verdict: _, deviations: __, safety: ___, ...figures } = result
  return figures
}

test('a validator that is frozen without a fault fails the run', () => {
  assert.equal(judge({}), 'passed')
  const { verdict } = run({ courses: FROZEN })
  assert.equal(verdictExitCode(verdict), 1)
  assert.deepEqual(verdict.reasons, [
    'Validator 0/3 no longer answered, and was not seen to follow its shard from 5.00 s to the end. No fault explains that',
  ])
  assert.equal(judge({ courses: { '0/3': silentFrom(0) } }), 'failed stuck')
})

test('a validator that answers and stands still fails the run, also in a cluster', () => {
  assert.match(run({ courses: STILL }).verdict.reasons.join(), /0\/3 stayed at block 105/)
  assert.equal(judge({ courses: STILL, machineShare: null }), 'failed stuck')
})

test('only more than ten seconds at the end count', () => {
  assert.equal(judge({ courses: { '0/3': silentFrom(45) } }), 'failed stuck')
  assert.equal(judge({ courses: { '0/3': silentFrom(50) } }), 'passed')
  const returns: Course = (second) => (second > 5 && second < 60 ? null : level(second))
  assert.equal(judge({ courses: { '0/3': returns } }), 'passed')
})

test('a slow validator passes, also if only its stream shows that it follows', () => {
  const slow: Course = (second) => (second % 10 === 0 ? 100 + second / 10 : null)
  assert.equal(judge({ courses: { '0/3': slow }, machineShare: 1 }), 'passed')
  const streaming = (heights: number[]) => {
    return { timeMs: [0, 30_000, 55_000], validators: [{ name: '0/3', heights }] }
  }
  assert.equal(judge({ courses: FROZEN, validatorHeights: streaming([1, 2, 3]) }), 'passed')
  assert.equal(judge({ courses: FROZEN, validatorHeights: streaming([1, 2, 2]) }), 'failed stuck')
})

test('where starvation or the network could look the same, the run is undecided', () => {
  const doubted = 'undecided maybeStuck'
  assert.equal(judge({ courses: FROZEN, machineShare: 0.98 }), doubted)
  assert.equal(judge({ courses: STILL, machineShare: 0.98 }), doubted)
  assert.equal(judge({ courses: FROZEN, machineShare: null }), doubted)
  assert.equal(judge({ courses: STILL, events: [event('gap', 0, 60)] }), doubted)
  for (const more of [{}, { unplanned: true, plan: { action: 'bandwidth', selector: {} } }])
    assert.equal(judge({ courses: STILL, events: [event('fault', 0, 60, more)] }), doubted)
  const { search } = exampleSearchResult()
  assert.deepEqual(findOutcome(run({ courses: STILL, figures: { search } }))?.codes, ['maybeStuck'])
})

test('a fault or an eviction explains its own validators, until half a minute after it', () => {
  for (const kind of ['fault', 'eviction'] as const) {
    const held = (from: number, until: number, name = '0/3') =>
      judge({ courses: FROZEN, events: [event(kind, from, until, { stopped: [name] })] })
    assert.equal(held(4, 60), 'passed')
    assert.equal(held(4, 45), 'passed')
    assert.equal(held(4, 10), 'failed stuck')
    assert.equal(held(40, 60), 'failed stuck')
    assert.equal(held(4, 60, '1/3'), 'failed stuck')
  }
})

test('a fault from outside the LoadTest explains the validators that it selects', () => {
  const paused = (selector: object) => {
    const fault = event('fault', 4, 60, { unplanned: true, plan: { action: 'pause', selector } })
    return judge({ courses: FROZEN, events: [fault] })
  }
  assert.equal(paused({ shards: [0], validators: [3] }), 'passed')
  assert.equal(paused({ role: 'Proposer' }), 'passed')
  assert.equal(paused({ shards: [1] }), 'failed stuck')
})

test('a validator is not blamed when a partition takes the rest of its shard', () => {
  const partition = event('fault', 4, 60, { stopped: ['0/0', '0/1', '0/2'] })
  assert.equal(judge({ courses: STILL, events: [partition] }), 'passed')
})

test('a move, an edit and a resharding explain a validator, and a move of another does not', () => {
  const courses = { '0/3': silentFrom(30) }
  const seated = (shard: number, members: string[]) =>
    judge({ courses, figures: { committees: [{ atMs: 29_000, shard, members }] } })
  assert.equal(seated(1, ['1/0', '1/1', '1/2', '0/3']), 'passed')
  assert.equal(seated(0, ['1/0', '0/1', '0/2', '0/3']), 'failed stuck')
  assert.equal(judge({ courses, events: [event('edit', 29, 29)] }), 'passed')
  assert.equal(judge({ courses: FROZEN, events: [event('pause', 4, 5)] }), 'passed')
  const rollout = event('edit', 4, 4, { deviation: true })
  assert.equal(judge({ courses: FROZEN, events: [rollout] }), 'invalid')
})

test('a crashed validator fails only the criterion on crashes', () => {
  assert.equal(judge({ courses: FROZEN, events: [event('restart', 4, 60)] }), 'failed')
})

test('a validator that catches up after a wipe passes, and without a block yet is undecided', () => {
  const wiped = (joined: number) => (second: number) =>
    second < 5 ? level(second) : Math.max(0, second - joined)
  assert.equal(judge({ courses: { '0/3': wiped(30) } }), 'passed')
  assert.equal(judge({ courses: { '0/3': wiped(90) } }), 'undecided maybeStuck')
})

test('validators are compared within their shard, so none is blamed if it stands still', () => {
  const courses = Object.fromEntries(ALL.slice(4).map((name) => [name, stillFrom(5)]))
  assert.equal(judge({ courses }), 'passed')
})

test('of a sample, those that were read are judged, and pods that are not ready leave doubt', () => {
  const read = ['0/3', '1/1']
  assert.equal(judge({ read }), 'passed')
  assert.equal(judge({ read, courses: FROZEN }), 'failed stuck')
  assert.equal(judge({ read, events: [event('outage', 20, 60)] }), 'undecided notReady')
  assert.equal(judge({ read, events: [event('outage', 20, 50)] }), 'passed')
  const fault = event('fault', 19, 60, { stopped: ['1/2'] })
  assert.equal(judge({ read, events: [fault, event('outage', 20, 60)] }), 'passed')
})

test('in dense mode a missing answer says nothing, and a height does', () => {
  assert.equal(judge({ courses: FROZEN, processValidators: 8 }), 'passed')
  assert.equal(judge({ courses: STILL, processValidators: 8 }), 'failed stuck')
})

test('an unsupervised run, and figures of 0.5.0, are not judged by it', () => {
  const figures = toFigures(run({ courses: FROZEN }))
  assert.equal(findOutcome(judgeRun(figures, []))?.outcome, 'missed')
  assert.equal(findOutcome(judgeRun(figures)), undefined)
  const { stuckValidators: _, breakdown: __, ...old } = figures
  const stored = parseStoredFigures(JSON.stringify({ ...old, format: 8 }))
  assert.ok(stored.kind === 'read')
  assert.equal(judgeRun(stored.result, []).verdict.kind, 'passed')
  assert.equal(findOutcome(judgeRun(stored.result, [])), undefined)
})

test('a long run finds a validator that hung after its last regular reading', async (t) => {
  useSimulatedTime(t)
  // A socket cannot follow simulated time.
  t.mock.method(globalThis, 'fetch', ({ host }: URL) => {
    const status = host === 'validator-1.invalid' && performance.now() > 220_000 ? 503 : 200
    return Promise.resolve(new Response('', { status }))
  })
  const figures = await runOpenLoop(idealChain({ blockMs: 100, seed: 1 }), {
    ...idealOptions(1),
    targets: [0, 1].map((validator) => {
      return { shard: 0, validator, httpAddress: `validator-${validator}.invalid` }
    }),
    arrivals: { process: 'constant', schedule: [{ rate: 5, forMs: 240_000 }] },
  })
  assert.deepEqual(findOutcome(judgeRun(figures, []))?.codes, ['maybeStuck'])
})
