/**
 * The error rates of a comparison, on a chain whose latency drifts like the speed of a shared
 * machine. Each run goes through the real engine and verdict.
 */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { reverseOnEvenRound } from '../../src/analysis/paired.ts'
import { compareRuns } from '../../src/report/compare.ts'
import type { NamedResult } from '../../src/report/compared-runs.ts'
import { useSimulatedTime } from '../analysis/ideal-chain.ts'
import { autoregression } from '../analysis/synthetic-run.ts'
import { runScenario } from './catalogue.ts'

const COMPARISONS = process.env['SHARDNET_EXHAUSTIVE'] ? 300 : 10
const ROUNDS = 6
const RUN_SECONDS = 30
const PAUSE_SECONDS = 15
const SLOT_SECONDS = RUN_SECONDS + PAUSE_SECONDS
const MEMORY_SECONDS = 120
const EARLIER_RUNS = 10
/** The latency without drift. The wait for a block adds 5 % to it. */
const DELAY_MS = 1_000
const BLOCK_MS = 100

/** Draws the logarithm of a machine's speed in each second of some runs, with a deviation of 1. */
function drawSpeeds(seed: number, runs: number): readonly number[] {
  // The generator's first numbers depend too much on a small seed.
  return autoregression(7_919_093 * seed + 1, runs * SLOT_SECONDS, Math.exp(-1 / MEMORY_SECONDS))
}

/** Makes a run whose latency is `factor` times as long, and follows the machine's speeds. */
async function runUnderDrift(seed: number, speeds: readonly number[], drift: number, factor = 1) {
  const delayMs = (atMs: number): number => {
    const speed = must(speeds[Math.floor(atMs / 1_000)], 'a run ends within its slot')
    return factor * (DELAY_MS + BLOCK_MS / 2) * Math.exp(drift * speed) - BLOCK_MS / 2
  }
  const { result } = await runScenario({
    chain: { blockMs: BLOCK_MS, seed, delayMs },
    schedule: [{ rate: 20, forMs: 1_000 * RUN_SECONDS }],
  })
  return result
}

/**
 * Compares two builds in rounds, and returns the outcome.
 * @param drift the standard deviation of the logarithm of the machine's speed.
 * @param change the share by which the second build's latency is longer.
 */
async function compareUnderDrift(seed: number, drift: number, change: number) {
  const speeds = drawSpeeds(seed, 2 * ROUNDS)
  const before = { factor: 1, runs: [] as NamedResult[] }
  const after = { factor: 1 + change, runs: [] as NamedResult[] }
  let startSecond = 0
  for (let round = 1; round <= ROUNDS; round++) {
    for (const { factor, runs } of reverseOnEvenRound(round, [before, after])) {
      const result = await runUnderDrift(
        ROUNDS * seed + round,
        speeds.slice(startSecond),
        drift,
        factor,
      )
      runs.push({ name: String(round), result: { ...result, round: String(round) } })
      startSecond += SLOT_SECONDS
    }
  }
  return compareRuns(before.runs, after.runs, { tolerance: 0.05 }).outcome
}

const CASES = [
  { drift: 0.17, change: 0, right: ['same', 'undecided'], shareMin: 0.9 },
  { drift: 0.17, change: 0.25, right: ['worse'], shareMin: 0.85 },
  { drift: 0.05, change: 0.1, right: ['worse'], shareMin: 0.95 },
]

for (const { drift, change, right, shareMin } of CASES) {
  test(`a change of ${100 * change} % under a drift of ${100 * drift} % is ${right.join(' or ')}`, async (t) => {
    useSimulatedTime(t)
    let count = 0
    for (let seed = 1; seed <= COMPARISONS; seed++)
      if (right.includes(await compareUnderDrift(seed, drift, change))) count++
    t.diagnostic(`${count} of ${COMPARISONS}`)
    assert.ok(count >= Math.floor(shareMin * COMPARISONS), `${count} of ${COMPARISONS}`)
  })
}

const SERIES_RUNS = EARLIER_RUNS + COMPARISONS
const SERIES_SPEEDS = drawSpeeds(1, SERIES_RUNS)
/** The machine's speeds in a run: on a night of its own, or right after the run before it. */
const SPACINGS = {
  'on nights of their own': (run: number) => drawSpeeds(100 + run, 1),
  'that follow each other': (run: number) => SERIES_SPEEDS.slice(run * SLOT_SECONDS),
}

// As in a nightly series, each run is judged against the ten before it, and then joins them.
for (const [spacing, findSpeeds] of Object.entries(SPACINGS)) {
  test(`ten earlier runs ${spacing} find a doubled latency under a drift of 17 %, and rarely an equal one`, async (t) => {
    useSimulatedTime(t)
    const run = async (index: number, factor = 1) => {
      const result = await runUnderDrift(100 + index, findSpeeds(index), 0.17, factor)
      return { name: String(index), result }
    }
    const earlier: NamedResult[] = []
    while (earlier.length < EARLIER_RUNS) earlier.push(await run(earlier.length))
    const isWorse = (next: NamedResult) =>
      compareRuns(earlier, [next], { tolerance: 0.05 }).outcome === 'worse'
    const alarms = { equal: 0, doubled: 0 }
    for (let index = EARLIER_RUNS; index < SERIES_RUNS; index++) {
      const equal = await run(index)
      if (isWorse(equal)) alarms.equal++
      if (isWorse(await run(index, 2))) alarms.doubled++
      earlier.shift()
      earlier.push(equal)
    }
    const text = `${JSON.stringify(alarms)} of ${COMPARISONS}`
    t.diagnostic(text)
    assert.ok(alarms.equal <= Math.ceil(0.05 * COMPARISONS), text)
    assert.ok(alarms.doubled >= Math.floor(0.95 * COMPARISONS), text)
  })
}
