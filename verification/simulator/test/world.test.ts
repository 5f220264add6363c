import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runForkWorld } from '../src/adversary/fork-world.ts'
import { NO_DEALS } from '../src/world/deal-plan.ts'
import { NO_EPOCHS } from '../src/world/epoch-plan.ts'
import { Frame } from '../src/world/frame.ts'
import { HEALTHY_NETWORK } from '../src/world/network-plan.ts'
import { drawWorldPlan, type PlanChanges } from '../src/world/world-plan.ts'
import { World } from '../src/world/world.ts'

/** A world without faults and Byzantine validators, to have one of them brought in. */
function quietPlan(seed: number, changes: PlanChanges = {}) {
  const plan = drawWorldPlan(seed, {
    kind: 'liveness',
    shards: 1,
    size: 4,
    targetHeight: 8,
    ...changes,
  })
  const network = HEALTHY_NETWORK
  const quiet = {
    faults: new Map(),
    byzantine: 'none',
    faultPhaseMs: 3_000,
    isFrozen: false,
  } as const
  return { ...plan, network, ...quiet }
}

test('a seed leaves one trace, however often it is run and whoever decodes', () => {
  for (const seed of [3, 6]) {
    const plan = drawWorldPlan(seed, { shards: 1, size: 4 })
    const first = new World(plan).run()
    const again = new World({ ...plan, isDecodingApart: !plan.isDecodingApart }).run()
    assert.equal(again.traceHash, first.traceHash, `seed ${seed}`)
    const printed = new World(plan, () => {}).run()
    assert.equal(printed.traceHash, first.traceHash, `seed ${seed}, with lines`)
  }
})

test('two messages of one length leave two traces', () => {
  const traceOf = (byte: number) => {
    const world = new World(quietPlan(9))
    const [from, to] = [0, 1].map((validator) => ({ shard: 0, validator }))
    assert.ok(from && to)
    // Bytes that nobody can read change nothing else.
    world.queue.at(100, () => world.send(from, to, new Frame(Uint8Array.of(byte), true)))
    return world.run().traceHash
  }
  assert.equal(traceOf(254), traceOf(254))
  assert.notEqual(traceOf(254), traceOf(255))
})

test('a committee commits while f members stay frozen, and takes them back when they recover', () => {
  const frozen = new Set<string>()
  for (let seed = 1; seed <= 12; seed++) {
    const plan = quietPlan(seed, { size: seed % 4 === 0 ? 7 : 4, shards: seed % 3 === 0 ? 2 : 1 })
    const { violation, faults } = new World({ ...plan, isFrozen: true }).run()
    assert.equal(violation, null, `seed ${seed}: ${violation?.message}`)
    for (const name of Object.keys(faults)) if (name.startsWith('frozen: ')) frozen.add(name)
  }
  assert.ok(frozen.size >= 4, [...frozen].join())
})

test('no view is skipped in a busy committee whose members have different paces', () => {
  for (const seed of [3, 8, 20]) {
    const plan = quietPlan(seed, { kind: 'safety', epochs: NO_EPOCHS, deals: NO_DEALS })
    const world = new World({
      ...plan,
      isDirect: true,
      faultPhaseMs: 8_000,
      syncMs: 1,
      executeMs: 1,
      timing: { ...plan.timing, blockIntervalMs: 10 },
      load: { ...plan.load, pauseMs: 40, transfersMax: 1, silentFromMs: null },
    })
    assert.equal(world.run().violation, null)
    const replicas = world.machines.flat().flatMap(({ process }) => process?.replica ?? [])
    const paces = replicas.map(({ pacemaker }) => pacemaker.stretch)
    assert.ok(Math.max(...paces) > 3 * Math.min(...paces), `seed ${seed}: ${paces.join()}`)
    for (const { tip } of replicas) assert.equal(tip.view, tip.height, `seed ${seed}`)
  }
})

test('a frozen member that acknowledges already ordered data again violates no invariant', () => {
  assert.equal(new World(drawWorldPlan(1_040, { deals: NO_DEALS })).run().violation, null)
})

test('one member more than f that never gets well stops the committee, and that is seen', () => {
  const world = new World({ ...quietPlan(2), isFrozen: true })
  // It dies for good just before the faults freeze, and the world does not know: another one is
  // frozen beside it.
  world.queue.at(2_999, () => {
    const [silent] = world.machines.flat()
    if (silent === undefined) return
    silent.start = () => {}
    silent.crash('kill')
  })
  const { violation } = world.run()
  assert.equal(violation?.invariant, 'I11 liveness')
})

test('a fault that is undone before it affects a machine is not counted', () => {
  const world = new World(quietPlan(3))
  world.queue.at(1_000, () => {
    const [machine] = world.machines.flat()
    machine?.pause('pause')
    machine?.resume()
    machine?.jumpWallClock(60_000)
    machine?.jumpWallClock(0)
    machine?.slowDisk(100)
    machine?.slowDisk(1)
  })
  const { faults } = world.run()
  for (const name of ['pause', 'wall clock jump', 'slow disk'])
    assert.equal(faults[name], undefined)
})

test('a pause, a clock jump and a slow disk are each counted once', () => {
  const world = new World(quietPlan(3))
  world.queue.at(500, () => {
    const [first, second, third] = world.machines.flat()
    first?.pause('pause')
    second?.jumpWallClock(60_000)
    third?.slowDisk(100)
  })
  const { faults } = world.run()
  for (const name of ['pause', 'wall clock jump', 'slow disk']) assert.equal(faults[name], 1, name)
})

test('a crash armed for a named edge survives a restart, and fires when that edge is reached', () => {
  const world = new World({ ...quietPlan(4), checkpointMs: 1_000 })
  const edges: string[] = []
  world.queue.at(100, () => {
    const [machine] = world.machines.flat()
    machine?.armCrash({ edges: 1, name: 'checkpoint saved' }, 'kill', (edge) => edges.push(edge))
    machine?.crash('kill')
    machine?.start()
  })
  assert.equal(world.run().violation, null)
  assert.deepEqual(edges, ['checkpoint saved'])
})

test('a healthy world makes blocks, orders what it acknowledged, and delivers across shards', () => {
  const plan = drawWorldPlan(11, { kind: 'liveness', shards: 2, size: 4, targetHeight: 20 })
  const load = {
    pauseMs: 500,
    transfersMax: 4,
    crossShare: 0.5,
    cellShare: 0.2,
    oddShare: 0,
    silentFromMs: null,
  }
  const result = new World({ ...plan, faults: new Map(), faultPhaseMs: 5_000, load }).run()
  assert.equal(result.violation, null)
  assert.ok(result.heightMin >= 20)
  assert.ok(result.committed > 0)
})

test('votes with real signatures lead to blocks as well', () => {
  const changes = {
    kind: 'liveness',
    shards: 1,
    size: 4,
    targetHeight: 8,
    isCryptoReal: true,
  } as const
  const plan = drawWorldPlan(12, changes)
  const result = new World({ ...plan, faults: new Map(), faultPhaseMs: 2_000 }).run()
  assert.equal(result.violation, null)
  assert.ok(result.heightMin >= 8)
})

test('more than f Byzantine validators fork the chain; it is seen, the honest stop, and only Byzantine validators are proven guilty', () => {
  for (const seed of [500, 1_000]) {
    const fork = runForkWorld(seed)
    const { isForkSeen, halted, guilty, byzantineCount, isHonestAccused, unexpected } = fork
    assert.ok(isForkSeen, `seed ${seed}`)
    assert.ok(halted > 0, `seed ${seed}`)
    assert.ok(guilty.length >= byzantineCount, `seed ${seed}: ${guilty.join(' ')}`)
    assert.ok(!isHonestAccused, `seed ${seed}`)
    assert.deepEqual(unexpected, [], `seed ${seed}`)
  }
})
