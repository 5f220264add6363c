/**
 * Runs the generations of a resharded ledger as one world after the other. A successor needs only
 * the files of its predecessor, so the two do not have to run at the same time. Once a world has
 * decided on its successor, `predecessor-servers.ts` plays its validators: honest ones serve the
 * snapshots in their folders, and Byzantine ones may serve outdated ones. `copy-servers.ts` does
 * the same for early copies. The clients' memory and the checkers' replays are handed on too, so
 * that the invariants are checked across generations.
 *
 * Before the successor starts, this file checks that no snapshot of shard 0 gives the ledger to
 * another successor that the owner had named (I23). `generation-plans.ts` draws the plans. The
 * drain within a world is driven by `world/resharding.ts`. `runGenerations` also takes a plan that
 * does not reshard, which is then a single world.
 */

import { buildReplicaTrust } from '@shardnet/protocol/consensus'
import { must } from '@shardnet/protocol/primitives'
import { Inheritance } from '@shardnet/protocol/snapshot'
import { createWorld } from '../adversary/byzantine-world.ts'
import { mergedPeaks } from '../meters/peaks.ts'
import type { Violation } from '../checkers/verdict.ts'
import { FaultCounts } from '../faults/fault-counts.ts'
import { inheritanceContextOf } from '../world/genesis.ts'
import type { NamedSuccessor } from '../world/owner.ts'
import type { Predecessor } from '../world/predecessor.ts'
import type { RunResult } from '../world/run-result.ts'
import type { World } from '../world/world.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import { successorPlanOf } from './generation-plans.ts'
import { PredecessorServers } from './predecessor-servers.ts'

/**
 * Runs the world of a plan, and then that of each successor: only files pass between them, so one
 * can follow the other. The result covers all; a plan without a resharding is one world.
 * @param print receives every line of the trace with its simulated time; null for none.
 */
export function runGenerations(
  first: WorldPlan,
  print: ((line: string, atMs: number) => void) | null = null,
): RunResult {
  let plan = first
  let predecessor: Predecessor | null = null
  let total: RunResult | null = null
  for (let generation = 1; ; generation++) {
    const startMs = total?.simulatedMs ?? 0
    const stamp = print && ((line: string) => print(line, startMs + world.queue.nowMs))
    const world: World = createWorld(plan, stamp, predecessor)
    const result = world.run()
    total = total === null ? result : sumOf(total, result, generation)
    if (total.violation !== null || plan.reshard === undefined) return total
    const next = successionOf(world)
    if ('invariant' in next) return { ...total, violation: next }
    ;({ plan, predecessor } = next)
    stamp?.(`generation ${generation + 1} begins with ${plan.shards} shards of ${plan.size}`)
  }
}

/** The successor of a world that has decided; a violation if a second one could inherit too. */
export function successionOf(
  world: World,
): { readonly plan: WorldPlan; readonly predecessor: Predecessor } | Violation {
  const servers = new PredecessorServers(world)
  const decided = must(world.checkers.drains.of(0), 'the world has decided').successor
  const { successors } = must(world.resharding, 'the world reshards').owner
  const heir = must(
    successors.find(({ networkId }) => networkId === decided),
    'the owner has named it',
  )
  const violation = rivalViolation(world, servers, heir, successors)
  if (violation !== null) return violation
  return { predecessor: predecessorOf(world, servers), plan: successorPlanOf(world.plan, heir) }
}

function predecessorOf(world: World, servers: PredecessorServers): Predecessor {
  const { genesis, checkers } = world
  return {
    ...buildReplicaTrust(genesis.replicaOptionsOf({ shard: 0, validator: 0 })),
    configurations: checkers.moves.configurations,
    accounts: genesis.accounts.flat(),
    replays: checkers.reExecution.replays,
    clients: world.clientMemory(),
    chains: checkers.chains.models,
    pool: world.pool,
    usedNonces: checkers.drains.usedNonces,
    answer: (to, asker, request) => servers.answer(to, asker, request),
    answerCopy: (question) => servers.answerCopy(question),
  }
}

/** I23: no snapshot that shard 0 ever had makes another successor believe in a decision. */
function rivalViolation(
  world: World,
  servers: PredecessorServers,
  heir: NamedSuccessor,
  successors: readonly NamedSuccessor[],
): Violation | null {
  const { genesis, checkers, plan, queue } = world
  const from = { shard: 0, validator: 0 }
  for (const { networkId, shards } of successors.filter(
    (one) => one.networkId !== heir.networkId,
  )) {
    const parameters = { ...genesis.ledgerParametersOf(0), networkId, shards }
    const context = inheritanceContextOf(plan, parameters, predecessorOf(world, servers))
    for (const epoch of checkers.archive[0]?.keys() ?? []) {
      const rival = new Inheritance({ ...context, timeoutMs: 1, pollMs: 1 })
      const request = must(rival.requests(0)[0], 'it asks shard 0 first').bytes
      rival.onAnswer(from, must(servers.show(0, epoch, request), 'an offer'), 0)
      if (!rival.isDecided) continue
      const message = `snapshot ${epoch} of shard 0 gives the ledger to a second successor`
      return { invariant: 'I23 inheritance', message, atMs: queue.nowMs }
    }
  }
  return null
}

/** The result of the worlds so far and of one more generation. */
export function sumOf(before: RunResult, more: RunResult, generation: number): RunResult {
  const counts = new FaultCounts()
  for (const [name, times] of [before, more].flatMap(({ faults }) => Object.entries(faults)))
    counts.add(name, times)
  counts.add(`reshard: generation ${generation} ran`)
  const { violation } = more
  return {
    ...before,
    violation: violation && {
      invariant: violation.invariant,
      message: `generation ${generation}: ${violation.message}`,
      atMs: before.simulatedMs + violation.atMs,
    },
    traceHash: `${before.traceHash} ${more.traceHash}`,
    events: before.events + more.events,
    simulatedMs: before.simulatedMs + more.simulatedMs,
    heightMin: Math.min(before.heightMin, more.heightMin),
    heights: before.heights + more.heights,
    votes: before.votes + more.votes,
    submitted: before.submitted + more.submitted,
    acknowledged: before.acknowledged + more.acknowledged,
    committed: before.committed + more.committed,
    faults: counts.entries(),
    peaks: mergedPeaks(before.peaks, more.peaks),
  }
}
