import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { LoadResult } from '../../src/result/result.ts'
import { formatVerdictMessage } from '../../src/result/verdict-shape.ts'
import { listVerdictCaveats } from '../../src/verdict/caveats.ts'
import { useSimulatedTime } from '../analysis/ideal-chain.ts'
import {
  addResharding,
  addSlowdown,
  addSuspension,
  addStalls,
  DEFECTS,
  drawBetween,
  drawHealthy,
  type Drawn,
  drawShortStall,
  drawToleratedFaults,
  FAULTS,
  type Outcome,
  runScenario,
  sortForPercentile,
} from './catalogue.ts'

/** The tests below make about 100 runs together for each round. */
const ROUNDS = Number(
  process.env['SHARDNET_CASES'] ?? (process.env['SHARDNET_EXHAUSTIVE'] ? 30 : 1),
)
const FIRST_SEED = Number(process.env['SHARDNET_SEED'] ?? 1)

/** Draws healthy runs, as many with each kind of fault. `salt` gives each test its own seeds. */
function drawRuns(eachRound: number, salt: number): Drawn[] {
  return Array.from({ length: ROUNDS * eachRound * FAULTS.length }, (_, i) =>
    drawHealthy(FIRST_SEED + 100_000 * salt + i, must(FAULTS[i % FAULTS.length], 'a kind')),
  )
}

/** Runs a scenario, and holds its window and percentiles against the planted values. */
async function runAndCheckFigures(drawn: Drawn): Promise<Outcome> {
  const outcome = await runScenario(drawn)
  const { window, latency, resharding } = LoadResult.parse(outcome.result)
  if (resharding !== null) return outcome
  assert.ok(Math.abs(window.fromMs - drawn.warmUpMs) < 1, `seed ${drawn.chain.seed}`)
  for (const percent of [50, 99] as const) {
    const exactMs = sortForPercentile(outcome, percent, drawn.warmUpMs)
    const ms = latency.summary?.[`p${percent}Ms`] ?? null
    if (ms === null) assert.ok((latency.summary?.count ?? 0) < 299)
    else
      assert.ok(Math.abs(ms / exactMs - 1) <= 0.02, `seed ${drawn.chain.seed}: ${ms}, ${exactMs}`)
  }
  return outcome
}

function describeRun({ chain }: Drawn, { result }: Outcome): string {
  return `seed ${chain.seed}: ${result.verdict.kind}: ${formatVerdictMessage(result.verdict)}`
}

test('at least 99 % of the healthy runs pass, with and without faults, and name no gap', async (t) => {
  useSimulatedTime(t)
  const runs = drawRuns(5, 0)
  const others: string[] = []
  for (const drawn of runs) {
    const outcome = await runAndCheckFigures(drawn)
    if (outcome.result.verdict.kind !== 'passed') others.push(describeRun(drawn, outcome))
    assert.deepEqual(
      listVerdictCaveats(outcome.result),
      ['safety not checked'],
      describeRun(drawn, outcome),
    )
  }
  t.diagnostic(`${runs.length - others.length} of ${runs.length} passed`)
  assert.ok(others.length <= 0.01 * runs.length, others.join('\n'))
})

test('healthy runs also pass with a hiccup of the generator, and across a resharding', async (t) => {
  useSimulatedTime(t)
  const runs = drawRuns(1, 23).flatMap((drawn) => [
    addSuspension({ ...drawn, criteria: {} }, drawBetween(drawn.random, 200, 1_500)),
    addResharding(drawn),
  ])
  const others: string[] = []
  for (const drawn of runs) {
    const outcome = await runScenario(drawn)
    if (outcome.result.verdict.kind !== 'passed') others.push(describeRun(drawn, outcome))
  }
  assert.ok(others.length <= 0.01 * runs.length, others.join('\n'))
})

for (const [index, [name, plant]] of Object.entries(DEFECTS).entries()) {
  test(`no run passes with a planted defect: ${name}`, async (t) => {
    useSimulatedTime(t)
    const passed: string[] = []
    for (const drawn of drawRuns(1, 1 + index).map(plant)) {
      const outcome = await runAndCheckFigures(drawn)
      if (outcome.result.verdict.kind === 'passed') passed.push(describeRun(drawn, outcome))
    }
    assert.deepEqual(passed, [])
  })
}

test('a shorter stall is named beside the verdict with its length, wherever it falls', async (t) => {
  useSimulatedTime(t)
  for (const healthy of drawRuns(2, 20)) {
    const stall = drawShortStall(healthy)
    const drawn = addStalls(healthy, stall)
    const outcome = await runAndCheckFigures(drawn)
    const marks = listVerdictCaveats(outcome.result).join()
    const namedMs = 1_000 * Number(/with a (?:gap|stall) of ([\d.]+) s/.exec(marks)?.[1])
    const errorMs = Math.abs(namedMs - (stall.untilMs - stall.fromMs))
    assert.ok(
      errorMs <= 2.1 * drawn.chain.blockMs + 600,
      `${marks}; ${describeRun(drawn, outcome)}`,
    )
  }
})

/** A run near the edge of passing, or beyond it. */
function drawTroubled(healthy: Drawn): Drawn {
  const { random, runMs } = healthy
  const plants = Object.values(DEFECTS)
  const plant = plants[random.below(plants.length + 4)]
  if (plant !== undefined) return plant(healthy)
  const slowed = addSlowdown(
    healthy,
    drawBetween(random, 0.6, 0.9),
    drawBetween(random, 0, runMs / 2),
  )
  return addStalls(slowed, drawShortStall(healthy))
}

const WORSENINGS: readonly ((drawn: Drawn) => Drawn)[] = [
  (drawn) => {
    const fromMs = drawBetween(drawn.random, 0, drawn.runMs)
    return addStalls(drawn, { fromMs, untilMs: fromMs + 30_000 * drawn.random.float() ** 2 })
  },
  (drawn) => {
    // Beside the faults that a run has, one more could exceed f.
    const hasFaults = drawn.events?.some(({ kind }) => kind === 'fault')
    const added = hasFaults ? [] : drawToleratedFaults(drawn.random, drawn.runMs)
    return { ...drawn, events: [...(drawn.events ?? []), ...added] }
  },
  must(DEFECTS['loss'], 'a defect'),
  must(DEFECTS['crash'], 'a defect'),
]

test('a stall, a tolerated fault, a loss or a crash never makes a run pass', async (t) => {
  useSimulatedTime(t)
  const turned: string[] = []
  for (const drawn of drawRuns(1, 21).map(drawTroubled)) {
    if ((await runScenario(drawn)).result.verdict.kind === 'passed') continue
    for (const worsen of [...WORSENINGS, WORSENINGS[0] ?? assert.fail()]) {
      const outcome = await runScenario(worsen(drawn))
      if (outcome.result.verdict.kind === 'passed') turned.push(describeRun(drawn, outcome))
    }
  }
  assert.deepEqual(turned, [])
})

test('a stall after the warm-up never lowers the p99', async (t) => {
  useSimulatedTime(t)
  for (const drawn of drawRuns(1, 22)) {
    const fromMs = drawBetween(drawn.random, drawn.warmUpMs, drawn.runMs)
    const stall = { fromMs, untilMs: fromMs + 20_000 * drawn.random.float() ** 2 }
    const before = (await runScenario(drawn)).result.latency.summary?.p99Ms ?? Number.NaN
    const after = (await runScenario(addStalls(drawn, stall))).result.latency.summary?.p99Ms ?? 0
    // The engine's ticks, which depend on the backlog, decide within 10 ms when a commit is seen.
    assert.ok(after >= before - 10, `seed ${drawn.chain.seed}: ${before} ms, then ${after} ms`)
  }
})
