import { runGenerations } from '../reshard/generations.ts'
import { runWithRpcNode } from '../rpc-node/rpc-node-run.ts'
import type { RunResult } from '../world/run-result.ts'
import type { WorldPlan } from '../world/world-plan.ts'

/**
 * Runs the worlds of a plan, beside an RPC node if it has one.
 * @param print receives every line of the trace with its simulated time; null for none.
 */
export async function runPlan(
  plan: WorldPlan,
  print: ((line: string, atMs: number) => void) | null = null,
): Promise<RunResult> {
  if (plan.rpcNode === undefined) return runGenerations(plan, print)
  return runWithRpcNode(plan, print)
}
