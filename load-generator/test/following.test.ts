import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { answerWith } from '@shardnet/node/answers'
import { parseMetrics } from '@shardnet/node/metrics'
import type { Answer } from '@shardnet/node/observe'
import { extractValidatorReading } from '../src/resources/reading.ts'
import type { RunEvent } from '../src/result/event-shape.ts'
import { type LoadFigures, LoadResult } from '../src/result/result.ts'
import { addRollCall } from '../src/runs/roll-call.ts'
import { judgeRun, verdictExitCode } from '../src/verdict/verdict.ts'
import { resultOf } from './scripted-run.ts'

/** A validator's answer at a time after the load; null while it gives none. */
type Course = (second: number) => Partial<Answer> | null

interface Script {
  readonly courses?: Readonly<Record<string, Course>>
  /** The course of all other validators. */
  readonly others?: Course
  readonly events?: readonly RunEvent[]
  readonly validatorsPerShard?: number
  readonly isCluster?: true
  readonly signal?: AbortSignal
}

const READING = extractValidatorReading({ shard: 0, validator: 0 }, parseMetrics(''))
const LEVEL = { executedHeight: 100 }
const FROZEN = { '0/3': () => null }
const STILL = { '0/3': () => ({ executedHeight: 96 }) }
const notReady = (notReadyCode: Answer['notReadyCode'], more: Partial<Answer> = {}) => {
  return { '0/3': () => ({ ...LEVEL, notReadyCode, ...more }) }
}

/** Lets the pauses of a roll call pass at once. The longer timers of its requests never fire. */
function skipPauses(t: TestContext): void {
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  t.mock.method(globalThis, 'setTimeout', (then: () => void, ms: number) => {
    if (ms >= 1_000) return
    nowMs += ms
    then()
  })
}

/** The figures of a healthy run of a minute, on this machine or in a cluster. */
function measure({ events = [], isCluster }: Script): LoadFigures {
  const readings = [0, 60].map((second) => {
    const cpu = { generatorCpuSeconds: 0, machineCpuSeconds: isCluster ? null : second }
    return { atMs: 1_000 * second, validators: [READING], polled: [READING], ...cpu }
  })
  const { verdict: _, deviations: __, safety: ___, ...figures } = resultOf({ events, readings })
  return figures
}

/** Calls the roll after such a run, and gives the result and the seconds that this took. */
async function run(t: TestContext, script: Script) {
  const { courses = {}, others = () => LEVEL, validatorsPerShard: size = 4 } = script
  const startMs = performance.now()
  const mock = t.mock.method(globalThis, 'fetch', (url: string) => {
    const [shard = 0, validator = 0] = new URL(url).hostname.match(/\d+/g)?.map(Number) ?? []
    const course = courses[`${shard}/${validator}`] ?? others
    const changes = course((performance.now() - startMs) / 1_000)
    if (changes === null) return Promise.reject(new TypeError('fetch failed'))
    const result = answerWith({ shard, validator, ...changes })
    return Promise.resolve(Response.json({ jsonrpc: '2.0', id: 1, result }))
  })
  const targets = Array.from({ length: 2 * size }, (_, index) => {
    const seat = { shard: Math.floor(index / size), validator: index % size }
    return { ...seat, httpAddress: `s${seat.shard}-v${seat.validator}.invalid:1` }
  })
  const signal = script.signal ?? new AbortController().signal
  const figures = await addRollCall(measure(script), targets, signal)
  mock.mock.restore()
  const seconds = (performance.now() - startMs) / 1_000
  return { figures, seconds, ...LoadResult.parse(judgeRun(figures, [])) }
}

function findOutcome({ verdict }: Pick<LoadResult, 'verdict'>) {
  return verdict.criteria.find(({ name }) => name === 'following')
}

/** Returns a function that gives the verdict of a run, with the codes of the criterion. */
function startJudging(t: TestContext) {
  skipPauses(t)
  return async (script: Script): Promise<string> => {
    const result = await run(t, script)
    return [result.verdict.kind, ...((findOutcome(result) ?? assert.fail()).codes ?? [])].join(' ')
  }
}

function event(kind: RunEvent['kind'], from: number, until: number, more = {}): RunEvent {
  return { kind, atMs: 1_000 * from, untilMs: 1_000 * until, text: kind, ...more }
}

const kill = (from: number, until: number, name = '0/3') =>
  event('fault', from, until, { stopped: [name] })

test('a healthy testnet passes at once, and one with a frozen validator fails after 30 s', async (t) => {
  skipPauses(t)
  const healthy = await run(t, {})
  assert.deepEqual([healthy.verdict.kind, healthy.seconds], ['passed', 0])
  const { verdict, seconds } = await run(t, { courses: FROZEN })
  assert.equal(verdictExitCode(verdict), 1)
  assert.equal(seconds, 30)
  assert.deepEqual(verdict.reasons, ['Validator 0/3 did not answer within 30s of the load’s end'])
})

test('an oversized answer counts as none', async (t) => {
  const courses = { '0/3': () => ({ ...LEVEL, softwareVersion: 'x'.repeat(20_000) }) }
  assert.equal(await startJudging(t)({ courses }), 'failed stuck')
})

test('every validator of a large testnet is asked', async (t) => {
  const judge = startJudging(t)
  const courses = { '1/299': () => null }
  assert.equal(await judge({ validatorsPerShard: 300, courses }), 'failed stuck')
})

test('a validator that answers and stands still fails the run, also in a cluster', async (t) => {
  const judge = startJudging(t)
  assert.equal(await judge({ courses: STILL }), 'failed stuck')
  assert.equal(await judge({ courses: STILL, isCluster: true }), 'failed stuck')
  assert.equal(await judge({ courses: notReady('starting') }), 'failed stuck')
  assert.equal(await judge({ courses: { '0/3': () => ({ executedHeight: 97 }) } }), 'passed')
})

test('a validator that comes back in time, or catches up, passes', async (t) => {
  const judge = startJudging(t)
  const backAt = (from: number) => ({ '0/3': (second: number) => (second < from ? null : LEVEL) })
  assert.equal(await judge({ courses: backAt(29) }), 'passed')
  assert.equal(await judge({ courses: backAt(31) }), 'failed stuck')
  const slow: Course = (second) => ({ executedHeight: Math.floor(second / 20) })
  assert.equal(await judge({ courses: { '0/3': slow } }), 'passed')
})

test('where starvation or the network could look the same, the run is undecided', async (t) => {
  const judge = startJudging(t)
  const doubted = 'undecided maybeStuck'
  const starved = () => ({ ...LEVEL, cpuWait: 0.8 })
  assert.equal(await judge({ courses: FROZEN, others: starved }), doubted)
  assert.equal(await judge({ courses: FROZEN, isCluster: true }), doubted)
  assert.equal(await judge({ courses: notReady('joining') }), doubted)
  assert.equal(await judge({ courses: STILL, events: [event('gap', 0, 60)] }), doubted)
  for (const more of [{}, { unplanned: true, plan: { action: 'bandwidth', selector: {} } }])
    assert.equal(await judge({ courses: STILL, events: [event('fault', 0, 60, more)] }), doubted)
})

test('a fault or an eviction excuses its own validators only if it lasts to the end', async (t) => {
  const judge = startJudging(t)
  for (const kind of ['fault', 'eviction'] as const) {
    const held = (until: number, name = '0/3') =>
      judge({ courses: FROZEN, events: [event(kind, 4, until, { stopped: [name] })] })
    assert.equal(await held(60), 'passed')
    assert.equal(await held(59), 'failed stuck')
    assert.equal(await held(60, '1/3'), 'failed stuck')
  }
  const restarting = event('outage', 50, 60, { stopped: ['0/3'] })
  assert.equal(await judge({ courses: FROZEN, events: [kill(50, 55), restarting] }), 'failed stuck')
})

test('a fault from outside the LoadTest excuses the validators that it selects', async (t) => {
  const judge = startJudging(t)
  const paused = (selector: object) => {
    const fault = event('fault', 4, 60, { unplanned: true, plan: { action: 'pause', selector } })
    return judge({ courses: FROZEN, events: [fault] })
  }
  assert.equal(await paused({ shards: [0], validators: [3] }), 'passed')
  assert.equal(await paused({ role: 'Proposer' }), 'passed')
  assert.equal(await paused({ shards: [1] }), 'failed stuck')
})

test('a fault that begins during the roll call excuses, and a later one does not', async (t) => {
  skipPauses(t)
  const { figures } = await run(t, { courses: FROZEN })
  const afterLoad = (ms: number) => new Date(Date.parse(figures.startedAt) + 60_000 + ms).toJSON()
  const rollCall = { ...(figures.rollCall ?? assert.fail()), endedAt: afterLoad(30_000) }
  const judge = (ms: number) => {
    const fault = { kind: 'fault', from: afterLoad(ms), text: 'kill' } as const
    return judgeRun({ ...figures, rollCall }, [{ ...fault, stopped: ['0/3'] }]).verdict.kind
  }
  assert.deepEqual([judge(500), judge(31_000)], ['passed', 'failed'])
})

test('a validator is not blamed when a partition takes the rest of its shard', async (t) => {
  const partition = event('fault', 4, 60, { stopped: ['0/0', '0/1', '0/2'] })
  assert.equal(await startJudging(t)({ courses: STILL, events: [partition] }), 'passed')
})

test('a move, a late edit and a resharding excuse a validator', async (t) => {
  const judge = startJudging(t)
  const reconfiguration = { newest: 1, isDrawing: false, waitsFor: [] }
  assert.equal(await judge({ courses: notReady('joining', { reconfiguration }) }), 'passed')
  assert.equal(await judge({ courses: FROZEN, events: [event('edit', 31, 31)] }), 'passed')
  assert.equal(await judge({ courses: FROZEN, events: [event('edit', 29, 29)] }), 'failed stuck')
  assert.equal(await judge({ courses: FROZEN, events: [event('pause', 4, 5)] }), 'passed')
  const rollout = event('edit', 4, 4, { deviation: true })
  assert.equal(await judge({ courses: FROZEN, events: [rollout] }), 'invalid')
})

test('a crashed validator fails only the criterion on crashes', async (t) => {
  const events = [event('restart', 4, 60)]
  assert.equal(await startJudging(t)({ courses: FROZEN, events }), 'failed')
})

test('a validator that comes back from a kill without its vote fails the run', async (t) => {
  const judge = startJudging(t)
  const courses = notReady('observing')
  assert.equal(await judge({ courses, events: [kill(6, 10)] }), 'failed stuck')
  assert.equal((await run(t, { courses })).seconds, 0)
  assert.equal(await judge({ courses, events: [kill(6, 10, '0/2')] }), 'passed observing')
  const evicted = event('eviction', 6, 10, { stopped: ['0/3'] })
  assert.equal(await judge({ courses, events: [evicted] }), 'passed observing')
})

test('validators are compared within their shard', async (t) => {
  const courses = Object.fromEntries([0, 1, 2, 3].map((at) => [`1/${at}`, STILL['0/3']]))
  assert.equal(await startJudging(t)({ courses }), 'passed')
})

test('an interruption of the roll call aborts the run', async (t) => {
  skipPauses(t)
  const stop = new AbortController()
  const interrupted: Course = (second) => {
    if (second > 5) stop.abort()
    return null
  }
  const courses = { '0/3': interrupted }
  const { verdict, seconds } = await run(t, { courses, signal: stop.signal })
  assert.equal(verdict.kind, 'aborted')
  assert.ok(seconds < 6)
})

test('an unsupervised run, and figures without a roll call, are not judged by it', async (t) => {
  skipPauses(t)
  const { figures } = await run(t, { courses: FROZEN })
  assert.equal(findOutcome(judgeRun(figures)), undefined)
  assert.equal(findOutcome(judgeRun(measure({}), [])), undefined)
})
