import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { EPOCH_EDGES, JOIN_EDGES } from '../src/faults/edge-crash.ts'
import { drawFocusedPlan } from '../src/world/focused-plan.ts'
import type { Machine } from '../src/world/machine.ts'
import { World } from '../src/world/world.ts'

const QUIET = { ...drawFocusedPlan(2, { faults: [] }), faultPhaseMs: 6_000, checkpointMs: null }

const firstOf = (world: World) => must(world.machines[0]?.[0], 'a machine')

/** Runs a world in which these machines lose their power at an edge. */
function assertSurvives(world: World, machines: readonly Machine[], name: string): void {
  let crashes = 0
  for (const machine of machines) {
    machine.armCrash({ edges: 1, name }, 'power', () => {
      crashes++
      machine.start()
    })
  }
  assert.deepEqual([world.run().violation, crashes], [null, machines.length], name)
}

test('a shard survives a power cut of all behind each step of an epoch end', () => {
  for (const edge of EPOCH_EDGES) {
    const world = new World(QUIET)
    assertSurvives(world, world.machines.flat(), edge)
  }
})

test('a wiped validator votes again after a power cut behind each step of its join', () => {
  for (const edge of JOIN_EDGES) {
    const world = new World(QUIET)
    const machine = firstOf(world)
    world.queue.at(5_000, () => {
      machine.restart()
      machine.disk.erase()
      machine.folder.erase()
      world.checkers.onWiped(machine)
    })
    assertSurvives(world, [machine], edge)
    assert.equal(world.counts.entries()['wipe: votes again'], 1, edge)
  }
})

test('a restored validator notices, and votes again in a later epoch', () => {
  const plan = { ...drawFocusedPlan(2, { faults: ['restored folder'] }), faultPhaseMs: 12_000 }
  const { violation, faults } = new World(plan).run()
  assert.equal(violation, null)
  assert.ok((faults['restored folder: noticed'] ?? 0) > 0)
})

test('a start from an old checkpoint prunes no block that it has yet to execute', () => {
  const epochs = { ...QUIET.epochs, partsMax: 100 }
  const world = new World({ ...QUIET, epochs, checkpointMs: 10_000, faultPhaseMs: 20_000 })
  world.queue.at(19_000, () => {
    // As with a smaller budget, or a crash in front of the pruning of several parts.
    epochs.partsMax = 1
    for (const machine of world.machines.flat()) machine.restart()
  })
  const { violation, faults } = world.run()
  assert.deepEqual([violation, faults['start from: checkpoint']], [null, 4])
})
