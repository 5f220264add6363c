import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setFlagsFromString } from 'node:v8'
import { resultCode, resultNameOf } from '@shardnet/protocol/wire'
import { createEvmEngine } from '../../../src/evm/index.ts'
import { ALICE, candidateOf, MemoryChains, TEST_PARAMETERS } from '../fixtures.ts'
import { OTHER_PROGRAMS, PLAIN_OPCODES, type Program } from './dear-programs.ts'

/** The highest time for a unit of work, as a multiple of that of the dearest plain opcode. */
const RATIO_MAX = 1.5
const RUNS = 3

// V8 optimises in the background, whenever a busy machine lets it. This makes it do so at once.
setFlagsFromString('--wasm-sync-tier-up')

const addressOf = (index: number) => `0x${(0xffff + index).toString(16).padStart(40, '0')}`

/** The least processor time for a unit of work, in nanoseconds. */
function costOf(name: string, { code, fields, others = [] }: Program): number {
  const contracts = [code, ...others].map((each, index) => [
    addressOf(index),
    { balance: '0x0', code: `0x${each}` },
  ])
  const alloc = { ...TEST_PARAMETERS.alloc, ...Object.fromEntries(contracts) }
  const chains = new MemoryChains({ ...TEST_PARAMETERS, chains: 1, alloc })
  const inputOf = (more: object) =>
    chains.inputOf([candidateOf(ALICE.address, { to: addressOf(0), ...more })])
  const costs: number[] = []
  let gas = 2_000_000n
  while (costs.length < RUNS) {
    // A new instance has no code in its cache. A transfer makes it set up its tables.
    const engine = createEvmEngine({})
    engine.execute(chains.parameters, inputOf({ to: ALICE.address }), chains.read)
    const input = inputOf({ gas, ...fields })
    const before = process.cpuUsage()
    const {
      results: [result = 0],
      work,
    } = engine.execute(chains.parameters, input, chains.read)
    const { user, system } = process.cpuUsage(before)
    // An aborted transaction counts its unused gas as work, which would flatter the program.
    if (result === resultCode.aborted) gas /= 2n
    else if (result === resultCode.ok) costs.push((1_000 * (user + system)) / work)
    else assert.fail(`${name}: ${resultNameOf(result)}`)
  }
  return Math.min(...costs)
}

test('no program takes much more time for its work than the dearest plain opcode', (context) => {
  const measure = (programs: Readonly<Record<string, Program>>) =>
    Object.entries(programs).map(([name, program]) => {
      const cost = costOf(name, program)
      context.diagnostic(`${cost.toFixed(1).padStart(6)} ns  ${name}`)
      return { name, cost }
    })
  const limit = RATIO_MAX * Math.max(...measure(PLAIN_OPCODES).map(({ cost }) => cost))
  assert.deepEqual(
    measure(OTHER_PROGRAMS).filter(({ cost }) => cost > limit),
    [],
  )
})
