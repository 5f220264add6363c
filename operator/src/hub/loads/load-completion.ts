import type { LoadResult } from '@shardnet/load-generator'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import { addSafety } from './load-safety.ts'
import type { LoadTestHost, RunningTest } from './load-test-run.ts'

/** A result with what a step adds to it, or what that step still waits for. */
export type Completion = { readonly result: LoadResult } | { readonly waitsFor: Cause }

/**
 * Adds what the load generators cannot know. While a later step waits, it runs again every few
 * seconds on the generators' result, also in an operator that has just started.
 */
type CompletionStep = (
  host: LoadTestHost,
  test: RunningTest,
  result: LoadResult,
) => Promise<Completion>

const addFaults: CompletionStep = ({ loadFaults }, { object, loadTest }, result) =>
  Promise.resolve({ result: loadFaults.addTo(result, object, loadTest) })

/** Adds the operator's observations. It lists the pods a last time, so it is the final step. */
const addObservations: CompletionStep = async ({ witness }, test, result) => ({
  result: await witness.complete(test, result),
})

const STEPS: readonly CompletionStep[] = [addSafety, addFaults, addObservations]

/**
 * The one place where the generators' result is completed, before its verdict is the LoadTest's.
 */
export async function completeResult(
  host: LoadTestHost,
  test: RunningTest,
  collected: LoadResult,
): Promise<Completion> {
  if (test.loadTest.spec.chain !== undefined) return { result: collected }
  let result = collected
  for (const step of STEPS) {
    const completion = await step(host, test, result)
    if ('waitsFor' in completion) return completion
    result = completion.result
  }
  return { result }
}
