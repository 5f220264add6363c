import {
  describeAs2018,
  describePlan,
  describeResult,
  type Fact,
  isViolated,
  type LargeScalePlan,
  type LargeScaleResult,
  lineOf,
  RATE_MAX,
  runLargeScale,
  searchLargeScale,
  withFacts,
} from '@shardnet/large-scale/parts'
import { searchPlanOf } from '@shardnet/load-generator'
import { must } from '@shardnet/protocol/primitives'
import { readCheckout } from '../run/checkout.ts'
import { compareSample, describeDifference } from './compare.ts'
import { loadMachines, priceOf } from './cloud-cost.ts'

const PROGRESS_MS = 10_000

/** A large-scale simulation as the command line asks for it. */
export interface LargeScaleTask {
  /** A single run, a search for the highest rate, or a comparison of a sample with a full run. */
  readonly mode: 'run' | 'search' | 'compare'
  readonly plan: LargeScalePlan
  /** The number of worker threads; null for one per core. */
  readonly workers: number | null
  /** File of the Layout on whose machines the cost is estimated. */
  readonly layout: string | null
  /** Adds the figure of 2018, and without a layout the price of that testnet's machines. */
  readonly isAs2018?: boolean
  /** The command that repeats the run. */
  readonly command: string
  /** Aborts the task, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal
}

type Log = (line: string) => void

/**
 * Runs the simulation, prints its summary through `log` and its progress to standard error. The
 * result of a search is that of its highest rate, and that of a comparison is the sample's.
 * @throws InputError as `runLargeScale` and `loadMachines` do.
 */
export async function performLargeScale(task: LargeScaleTask, log: Log): Promise<LargeScaleResult> {
  const { layout, isAs2018 = false } = task
  const machines = layout !== null || isAs2018 ? loadMachines(task.plan, layout) : null
  for (const line of describePlan(task.plan)) log(line)
  const { commit, isDirty } = readCheckout()
  const value = commit === null ? 'unknown' : commit.slice(0, 8) + (isDirty ? '-dirty' : '')
  const { result, findings: found } = await MODES[task.mode](task, log)
  const findings = isAs2018 ? [...found, describeAs2018(result)] : found
  const { plan } = result
  const cost = machines && priceOf(plan, machines, result.load.committedPerSecond)
  const { load } = withFacts(result, findings, task.command)
  const facts = [{ name: 'commit', value }, ...load.configuration.facts]
  const priced = {
    ...result,
    load: { ...load, cost, configuration: { ...load.configuration, facts } },
  }
  for (const line of describeResult(priced, machines?.name ?? null)) log(line)
  for (const finding of findings) log(lineOf(finding))
  return priced
}

/** The run that a task reports, and what other runs add to it. */
interface Performed {
  readonly result: LargeScaleResult
  readonly findings: readonly Fact[]
}

const MODES = {
  run: async (task) => ({ result: await run(task, {}), findings: [] }),
  search,
  compare,
} satisfies Record<LargeScaleTask['mode'], (task: LargeScaleTask, log: Log) => Promise<Performed>>

function optionsOf({ plan, workers, signal }: LargeScaleTask) {
  return { onProgress: createProgress(plan), signal, ...(workers !== null && { workers }) }
}

function run(task: LargeScaleTask, changes: Partial<LargeScalePlan>) {
  return runLargeScale({ ...task.plan, ...changes }, optionsOf(task))
}

/** Searches for the highest rate that the simulated network carries, without a latency limit. */
async function search(task: LargeScaleTask, log: Log): Promise<Performed> {
  const limits = { p50MaxMs: null, p99MaxMs: null }
  const request = {
    limits,
    rateMin: 1,
    rateMax: RATE_MAX,
    trialMs: task.plan.loadMs,
    hasOverload: false,
  }
  const result = await searchLargeScale(task.plan, searchPlanOf(request).search, {
    ...optionsOf(task),
    onTrial: ({ rate, outcome, reason }) =>
      log(lineOf({ name: 'trial', value: `${rate.toLocaleString('en')}/s ${outcome}: ${reason}` })),
  })
  const { knee, endedBecause } = must(result.load.search, 'a search reports itself')
  const carried = knee === null ? 'No rate is' : `${knee.value.toLocaleString('en')}/s are`
  return { result, findings: [{ name: 'search', value: `${carried} carried. ${endedBecause}` }] }
}

async function compare(task: LargeScaleTask): Promise<Performed> {
  const sample = await run(task, {})
  if (isViolated(sample)) return { result: sample, findings: [] }
  const all = await run(task, { wholeShards: task.plan.shards })
  if (isViolated(all)) return { result: all, findings: [] }
  const findings = compareSample(sample, all).map(describeDifference)
  return { result: sample, findings }
}

/** The time left follows the pace of the later half so far: the first seconds are cheaper. */
function createProgress({ loadMs }: LargeScalePlan): (nowMs: number, open: number) => void {
  const marks: { readonly wallMs: number; readonly nowMs: number }[] = []
  return (nowMs, open) => {
    const wallMs = performance.now()
    // Each trial of a search starts its simulated time anew.
    if (nowMs < (marks.at(-1)?.nowMs ?? 0)) marks.length = 0
    const [first, last] = [marks[0], marks.at(-1)]
    if (last !== undefined && wallMs - last.wallMs < PROGRESS_MS) return
    const since = marks.findLast((mark) => mark.nowMs <= nowMs / 2) ?? first
    marks.push({ wallMs, nowMs })
    if (since === undefined || since.nowMs >= nowMs) return
    const leftMs = ((loadMs - nowMs) * (wallMs - since.wallMs)) / (nowMs - since.nowMs)
    const left =
      leftMs < 120_000 ? `${Math.ceil(leftMs / 1_000)} s` : `${Math.ceil(leftMs / 60_000)} min`
    const text =
      nowMs < loadMs
        ? `about ${left} left of the load`
        : `waiting for ${open.toLocaleString('en')} transfers`
    process.stderr.write(`${(nowMs / 1_000).toFixed(1)} s simulated, ${text}\n`)
  }
}
