import { parentPort, workerData } from 'node:worker_threads'
import { mutateOnLoad } from './mutate-source.ts'
import type { Violation } from '../checkers/verdict.ts'
import type { SearchMessage, Mutant, MutantResult } from './mutant.ts'

/**
 * A thread whose node has one bug: runs seeds, each with a few Twins scenarios beside it, until a
 * checker finds it.
 */
const { mutant, seedsMax } = workerData as { readonly mutant: Mutant; readonly seedsMax: number }
const missed = mutateOnLoad(mutant.edits)
const { drawWorldPlan } = await import('../world/world-plan.ts')
const { withLastingLinks } = await import('../world/lasting-plan.ts')
const { withTightBudgets } = await import('../world/tight-plan.ts')
const { drawFocusedPlan } = await import('../world/focused-plan.ts')
const { drawSlowMemberPlan } = await import('../world/slow-member-plan.ts')
const { createWorld } = await import('../adversary/byzantine-world.ts')
const { SCENARIOS } = await import('../composer/scenarios.ts')
const { reconfiguring } = await import('../reconfigure/reconfiguring-plans.ts')
const { withContracts } = await import('../contracts/contract-plan.ts')
const { drawDirectedWorld } = await import('../reshard/generation-plans.ts')
const { runGenerations } = await import('../reshard/generations.ts')
const { drawRpcNodeWorld } = await import('../rpc-node/rpc-plans.ts')
const { runWithRpcNode } = await import('../rpc-node/rpc-node-run.ts')
const { runScript } = await import('../reconfigure/director.ts')
const { MOVE_SCENARIOS } = await import('../reconfigure/move-scenarios.ts')
const { drawTwinsPlan } = await import('../twins/twins-plan.ts')
const { TwinsWorld } = await import('../twins/twins-world.ts')
const { LoneVoter } = await import('../adversary/lone-voter.ts')

/** Scenarios beside a seed: together they cost less than it does. */
const TWINS_PER_SEED = 4
/**
 * A name changed in the source and not in the mutant: such a process ends by itself, which proves
 * no checker.
 */
const STALE_NAME = / is not (?:defined|a function)\b|Cannot read properties of undefined/

function inTwins(seed: number): Violation | null {
  for (let scenario = 0; scenario < TWINS_PER_SEED; scenario++) {
    const { violation } = new TwinsWorld(drawTwinsPlan(TWINS_PER_SEED * seed + scenario)).run()
    if (violation !== null) return { ...violation, invariant: `${violation.invariant}, Twins` }
  }
  return null
}

async function inTestnets(seed: number): Promise<Violation | null> {
  if (mutant.hasRpcNode) return (await runWithRpcNode(drawRpcNodeWorld(seed))).violation
  if (mutant.evm) {
    const { reshard, changes } = mutant
    const plan = reshard ? drawDirectedWorld(seed, reshard) : drawWorldPlan(seed, changes)
    return runGenerations(withContracts(plan, mutant.evm)).violation
  }
  if (mutant.reshard) return runGenerations(drawDirectedWorld(seed, mutant.reshard)).violation
  if (mutant.move) return runScript(seed, MOVE_SCENARIOS[mutant.move]).violation
  if (mutant.scenario) return createWorld(SCENARIOS[mutant.scenario](seed)).run().violation
  if (mutant.focus) return createWorld(drawFocusedPlan(seed, mutant.focus)).run().violation
  if (mutant.hasSlowMember) return createWorld(drawSlowMemberPlan(seed)).run().violation
  if (mutant.drawing)
    return createWorld(reconfiguring(drawWorldPlan(seed, mutant.drawing), 1_000)).run().violation
  const plan = drawWorldPlan(seed, mutant.changes)
  return (
    createWorld(mutant.changes ? plan : withTightBudgets(withLastingLinks(plan))).run().violation ??
    inTwins(seed)
  )
}

function inLoneVoter(seed: number, rule: string): Violation | null {
  const { violations } = new LoneVoter(seed).run().verdict
  return violations.find(({ message }) => message.includes(rule)) ?? null
}

async function search(): Promise<Omit<MutantResult, 'seconds'>> {
  const [first] = missed()
  if (first !== undefined) throw new RangeError(`no module that was loaded has the mark ${first}`)
  const { name, rule } = mutant
  for (let seed = 1; seed <= seedsMax; seed++) {
    const found = rule === undefined ? await inTestnets(seed) : inLoneVoter(seed, rule)
    report({ kind: 'seed', seed })
    if (found === null) continue
    const { invariant: caughtBy, message } = found
    if (STALE_NAME.test(message)) throw new ReferenceError(`an edit has an old name: ${message}`)
    return { name, caughtBy, message, seeds: seed, hasEnded: true }
  }
  return { name, caughtBy: null, message: '', seeds: seedsMax, hasEnded: true }
}

function report(message: SearchMessage): void {
  parentPort?.postMessage(message, [])
}

report({ kind: 'end', result: await search() })
