import type { LoadResult } from '@shardnet/load-generator/counting'
import { readCheckout } from '../run/checkout.ts'
import { describePlan, describeResult, detailsOf, provenanceOf, settingsOf } from './describe.ts'
import { runLargeScale } from './run.ts'
import type { LargeScalePlan } from './plan.ts'
import { loadMachines, priceOf } from './cloud-cost.ts'

const PROGRESS_MS = 10_000

/** A large-scale simulation as the command line asks for it. */
export interface LargeScaleTask {
  readonly plan: LargeScalePlan
  /** Threads; null for one a core. */
  readonly workers: number | null
  /** File of the Layout on whose machines the cost is estimated. */
  readonly layout: string | null
  /** The command that repeats the run. */
  readonly command: string
}

/**
 * Runs the simulation, prints its summary through `log` and its progress to standard error.
 * @throws InputError as `runLargeScale` and `loadMachines` do.
 */
export async function performLargeScale(
  { plan, workers, layout, command }: LargeScaleTask,
  log: (line: string) => void,
): Promise<LoadResult> {
  const machines = loadMachines(plan, layout)
  for (const line of describePlan(plan)) log(line)
  const provenance = provenanceOf(readCheckout())
  const onProgress = createProgress(plan)
  const result = await runLargeScale(
    plan,
    workers === null ? { onProgress } : { onProgress, workers },
  )
  const cost = machines && priceOf(plan, machines, result.load.committedPerSecond)
  const facts = [...provenance, ...settingsOf(plan), ...detailsOf(result)]
  const load = {
    ...result.load,
    cost,
    configuration: { ...result.load.configuration, facts, command },
  }
  for (const line of describeResult({ ...result, load }, machines?.name ?? null)) log(line)
  return load
}

/** The time left follows the pace of the later half so far: the first seconds are cheaper. */
function createProgress({ loadMs }: LargeScalePlan): (nowMs: number, open: number) => void {
  const marks: { readonly wallMs: number; readonly nowMs: number }[] = []
  return (nowMs, open) => {
    const wallMs = performance.now()
    const [first, last] = [marks[0], marks.at(-1)]
    if (last !== undefined && wallMs - last.wallMs < PROGRESS_MS) return
    const since = marks.findLast((mark) => mark.nowMs <= nowMs / 2) ?? first
    marks.push({ wallMs, nowMs })
    if (since === undefined) return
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
