import { describePlan, describeResult } from './describe-size.ts'
import { runSize } from './run-size.ts'
import type { SizeArguments } from './size-arguments.ts'
import type { SizePlan } from './size-plan.ts'
import type { SizeResult } from './size-result.ts'

const PROGRESS_MS = 10_000

/** Runs and reports; progress goes to standard error. @throws InputError as `runSize` does. */
export async function performSize(
  { plan, workers }: Omit<SizeArguments, 'json'>,
  say: (line: string) => void,
): Promise<SizeResult> {
  for (const line of describePlan(plan)) say(line)
  const onProgress = createProgress(plan)
  const result = await runSize(plan, workers === null ? { onProgress } : { onProgress, workers })
  for (const line of describeResult(result)) say(line)
  return result
}

/** The time left follows the pace since the last line: the first seconds of a run are cheaper. */
function createProgress({ loadMs }: SizePlan): (nowMs: number, open: number) => void {
  let last = { wallMs: performance.now(), nowMs: 0 }
  return (nowMs, open) => {
    const wallMs = performance.now()
    if (wallMs - last.wallMs < PROGRESS_MS) return
    const leftSeconds = ((loadMs - nowMs) * (wallMs - last.wallMs)) / (nowMs - last.nowMs) / 1_000
    const left =
      leftSeconds < 120 ? `${Math.ceil(leftSeconds)} s` : `${Math.ceil(leftSeconds / 60)} min`
    const text =
      nowMs < loadMs
        ? `about ${left} left of the load`
        : `waiting for ${open.toLocaleString('en')} transfers`
    process.stderr.write(`${(nowMs / 1_000).toFixed(1)} s simulated, ${text}\n`)
    last = { wallMs, nowMs }
  }
}
