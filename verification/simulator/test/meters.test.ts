import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createWorld } from '../src/adversary/byzantine-world.ts'
import { SCENARIOS } from '../src/composer/scenarios.ts'
import { walkHeap } from '../src/meters/heap-walk.ts'
import { mergedPeaks } from '../src/meters/peaks.ts'
import { planOfSeed } from '../src/run/seed-rule.ts'
import { drawFocusedPlan } from '../src/world/focused-plan.ts'

test('the walk of a heap sees private fields, inherited ones too, and counts an object once', () => {
  class Base {
    readonly #table = new Map([[1, { name: 'in a table' }]])

    get size(): number {
      return this.#table.size
    }
  }
  class Holder extends Base {
    readonly #bodies: readonly Uint8Array[]

    constructor(body: Uint8Array) {
      super()
      this.#bodies = [body, body]
    }

    get count(): number {
      return this.#bodies.length
    }
  }
  const visited: object[] = []
  const bytes = walkHeap([new Holder(new Uint8Array(100_000))], [], (one) => visited.push(one))
  assert.deepEqual(visited, [{ name: 'in a table' }])
  assert.ok(bytes > 100_000 && bytes < 101_000, `${bytes}`)
})

for (const [name, planOf] of Object.entries(SCENARIOS))
  test(`composers stay within every limit: ${name}`, () => {
    const { violation, faults, peaks } = createWorld(planOf(2)).run()
    assert.equal(violation, null)
    assert.ok(Object.keys(faults).some((fault) => fault.startsWith('composed: ')))
    const [bytes = 0, limit = 0] = peaks['disk: bytes of views'] ?? []
    assert.ok(bytes > 0 && bytes <= limit, `${bytes} of ${limit}`)
  })

test("a meter's highest reading is the one nearest to its limit", () => {
  const merged = mergedPeaks({ a: [90, 1_000] }, { a: [5, 10], b: [0, 3] }, { a: [40, 100] })
  assert.deepEqual(merged, { a: [5, 10], b: [0, 3] })
})

test('a stop for lack of space is a violation unless the disk was made full', () => {
  for (const isFull of [false, true]) {
    const world = createWorld(drawFocusedPlan(1, { faults: [] }))
    const machine = world.machines[0]?.[0]
    assert.ok(machine)
    machine.disk.isFull = isFull
    world.checkers.onStopped(machine, { kind: 'disk', code: 'diskFull', message: 'no space' })
    const invariants = world.checkers.verdict.violations.map(({ invariant }) => invariant)
    assert.deepEqual(invariants, isFull ? [] : ['I25 disk'])
  }
})

test('a range of blocks that an earlier process asked for may fill a small budget', () => {
  assert.equal(createWorld(planOfSeed(7_053)).run().violation, null)
})
