import { toolFolder } from '@shardnet/bench/peers'
import { copyFileSync, globSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import type { Expectation } from './expectations.ts'
import { VERDICT_CODES, type Workplace } from './workplace.ts'

const Measured = z.number().nullable()

/** The figures of a result that a later release has to read as they are. */
const Figures = z.object({
  name: z.string(),
  startedAt: z.string(),
  offeredPerSecond: Measured,
  committedPerSecond: Measured,
  verdict: z.object({ kind: z.string() }),
  safety: z.object({ kind: z.string() }),
  counts: z.object({ sent: z.int(), committed: z.int() }),
  latency: z.object({ summary: z.object({ p50Ms: Measured, p99Ms: Measured }) }),
  search: z.object({ knee: z.object({ value: z.number() }).nullable() }).nullable(),
})

/** The flags of `start` for each report. */
const RUNS = {
  measured: '--rate 50 --duration 15s',
  simulated: '--simulate --rate 100 --duration 15s',
  failed: '--simulate --shards 1 --rate 60 --duration 20s --slo p99=1ms',
  search: '--simulate --shards 1 --set search={} --rate 50 --set simulation.uplinkMbit=1',
}

/** Records the reports of a real run, and of simulated ones that pass, fail and search. */
export async function recordResults(place: Workplace): Promise<Expectation<'results'>> {
  for (const [name, flags] of Object.entries(RUNS))
    await place.run(`start ${flags} --out results/${name}`, VERDICT_CODES)
  return { kind: 'results', reports: await readReports(place, 'results/*') }
}

/** Records the report of a `spec.program`: CometBFT under a partition. */
export async function recordProgram(place: Workplace): Promise<Expectation<'results'>> {
  const tools = await toolFolder('CometBFT', new AbortController().signal)
  copyFileSync(join(tools, 'cometbft'), join(place.folder, 'cometbft'))
  copyFileSync(join(place.clone, 'examples', 'cometbft.yaml'), join(place.folder, 'chain.yaml'))
  const flags = '--rate 10 --set program.env.PROGRAM=./cometbft --out results/program'
  await place.run(`start chain.yaml ${flags}`, VERDICT_CODES)
  return { kind: 'results', reports: await readReports(place, 'results/*') }
}

/** Records a simulated sweep with a baseline, and the comparison of its two points. */
export async function recordSweep(place: Workplace): Promise<Expectation<'sweep'>> {
  const points = '--vary protocol.blockIntervalMs=10,200 --baseline 10 --repeat 3'
  const load = '--simulate --shards 1 --rate 25 --duration 8s'
  await place.run(`sweep ${points} ${load} --out sweep`, VERDICT_CODES)
  const runs = { a: './sweep/runs/10-*', b: './sweep/runs/200-*' }
  const { exitCode, fields } = await place.ask(`report diff ${runs.a} ${runs.b}`, VERDICT_CODES)
  const figures = z.object({ outcome: z.string(), pairs: z.int() }).parse(fields)
  const reports = await readReports(place, 'sweep/runs/*')
  return { kind: 'sweep', reports, diff: { ...runs, exitCode, figures } }
}

async function readReports(place: Workplace, pattern: string) {
  const reports: Expectation<'results'>['reports'] = {}
  for (const path of globSync(pattern, { cwd: place.folder }).toSorted()) {
    const { exitCode, fields } = await place.ask(`report show ./${path} --out again`, VERDICT_CODES)
    reports[path] = { exitCode, figures: Figures.parse(fields) }
  }
  return reports
}
