import assert from 'node:assert/strict'
import { test } from 'node:test'
import { faultsOf, planWithout } from '../src/run/seed-faults.ts'

test('the name of a fault leaves out all its variants, and nothing else', () => {
  const faultsWithout = (...names: string[]) =>
    Array.from({ length: 20 }, (_, seed) => faultsOf(planWithout(seed + 1, names))).flat()
  const all = faultsWithout()
  assert(all.includes('crash of all') && all.includes('drop'))
  const others = all.filter((name) => !/^crash|^long absence$|^drop$/.test(name))
  assert.deepEqual(faultsWithout('kill', 'loss'), others)
})
