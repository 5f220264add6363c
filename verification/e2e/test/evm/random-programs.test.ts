import { EvmNode } from '@shardnet/bench/peers'
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { test } from 'node:test'
import { Rlp } from 'ox'
import {
  ALICE,
  candidateOf,
  type Hex,
  MemoryChains,
  TEST_PARAMETERS,
} from '@shardnet/node/evm-fixtures'
import { EVM_BASE_FEE } from '@shardnet/protocol/evm'

const [BLOCKS, PROGRAMS_IN_BLOCK, CONTRACTS] = [50, 200, 32]
/** So little that no program can reach the meter's limit, which anvil does not have. */
const GAS = 300_000
const FIRST_CONTRACT = 0xc000
const SEED = process.env['SHARDNET_SEED'] ?? '1'

/** Opcodes with one result, by their number of operands. BLOCKHASH and PREVRANDAO are left out. */
const OPERATORS = [
  '30 32 33 34 36 38 3a 3d 41 42 43 45 46 47 48 4a 58 59 5a',
  '15 19 1e 35 49',
  '01 02 03 04 05 06 07 0a 0b 10 11 12 13 14 16 17 18 1a 1b 1c 1d',
  '08 09',
].map((opcodes) => opcodes.split(' '))

interface Receipt {
  readonly status: Hex
  readonly cumulativeGasUsed: Hex
  readonly logs: readonly { address: Hex; topics: readonly Hex[]; data: Hex }[]
}

let draws = 0
const noise = () => hash('sha256', `${SEED} ${draws++}`)
const below = (bound: number) => Number.parseInt(noise().slice(0, 8), 16) % bound
const oneOf = <T>(choices: readonly T[]) => choices[below(choices.length)] ?? assert.fail()
const times = (count: number, make: () => string) => Array.from({ length: count }, make).join('')
const push = (digits: string) => `${(0x5f + digits.length / 2).toString(16)}${digits}`
const number = (value: number) => push(value.toString(16).padStart(4, '0'))
const small = (bound: number) => number(below(bound))
const range = () => small(100) + small(100)
const quantity = (value: number) => `0x${value.toString(16)}`

/** A contract, a precompile, an address without code, the caller or the program itself. */
function address(): string {
  const others = [1 + below(17), 0x100, 0xd000 + below(2_000)].map(number)
  return below(2) === 0 ? number(FIRST_CONTRACT + below(CONTRACTS)) : oneOf([...others, '30', '33'])
}

/** Code that leaves one word on the stack. */
function expression(depth = 2): string {
  if (depth === 0) return oneOf([small(4), small(300), push(noise()), push('ff'.repeat(32))])
  const operands = below(4)
  return oneOf([
    () => expression(0),
    () => times(operands, () => expression(depth - 1)) + oneOf(OPERATORS[operands] ?? []),
    () => small(6) + oneOf(['51', '54', '5c']),
    () => address() + oneOf(['31', '3b', '3f']),
    () => `${range()}20`,
  ])()
}

/** Code that logs the word on the stack, so that a difference shows in the receipt. */
const LOG_TOP = '5f5fa1'

function call(): string {
  const opcode = oneOf(['f1', 'f2', 'f4', 'fa'])
  const value = opcode < 'f4' ? small(2) : ''
  return `${range()}${range()}${value}${address()}${small(60_000)}${opcode}${LOG_TOP}`
}

/** Creates a contract that stores a word or destroys itself, and calls it. */
function creation(): string {
  const runtime = oneOf([`${small(9)}${small(6)}55`, `${address()}ff`]).padEnd(16, '0')
  const create = oneOf(['601060105ff0', `${small(3)}60106010${small(2)}f5`])
  return `${push(`67${runtime}5f5260086018f3`)}5f52${create}5f5f5f5f5f855af1${LOG_TOP}3f${LOG_TOP}`
}

function statement(): string {
  return oneOf([
    () => expression() + LOG_TOP,
    () => expression() + small(100) + oneOf(['52', '53']),
    () => oneOf([small(2), expression()]) + small(6) + oneOf(['55', '55', '5d']),
    () => range() + small(100) + oneOf(['37', '39', '5e', `${address()}3c`]),
    () => `${expression(1)}${expression(1)}${range()}a2`,
    call,
    () => (below(3) === 0 ? creation() : call()),
  ])()
}

function program(statements: number): Hex {
  const ends = [
    '00',
    '00',
    '00',
    `${range()}f3`,
    `${range()}fd`,
    `${address()}ff`,
    oneOf(['fe', '01', '5f56', '60ff5f5f3e']),
  ]
  return `0x${times(1 + below(statements), statement)}${oneOf(ends)}`
}

/** Status, cumulative gas and logs of a receipt of type 2, in the form of anvil's. */
function receiptOf(encoded: Uint8Array): Receipt {
  const [status, gas, , logs] = Rlp.toHex(encoded.subarray(1)) as [
    Hex,
    Hex,
    Hex,
    [Hex, Hex[], Hex][],
  ]
  return {
    status: status === '0x' ? '0x0' : '0x1',
    cumulativeGasUsed: quantity(Number(gas)) as Hex,
    logs: logs.map(([from, topics, data]) => ({ address: from, topics, data })),
  }
}

test('random programs have the status, gas and logs that they have on anvil', async (context) => {
  const contracts = Array.from({ length: CONTRACTS }, (_, index) => {
    const at = `0x${(FIRST_CONTRACT + index).toString(16).padStart(40, '0')}`
    return [at, { balance: '0x100', code: program(4) }] as const
  })
  const alloc = {
    [ALICE.address]: { balance: '0xffffffffffffffffffff', code: undefined },
    ...Object.fromEntries(contracts),
  }
  const chains = new MemoryChains({ ...TEST_PARAMETERS, chains: 1, gasLimit: 1e9, alloc })
  const flags = `--hardfork osaka --no-mining --order fifo --auto-impersonate --timestamp 1 --gas-limit 1000000000 --chain-id ${TEST_PARAMETERS.chainId}`
  using anvil = await EvmNode.start('anvil', flags, context.signal)
  await anvil.call('anvil_setCoinbase', Rlp.toHex(chains.blocks[0]?.header ?? '0xc0')[2])
  for (const [at, { balance, code }] of Object.entries(alloc)) {
    await anvil.call('anvil_setBalance', at, balance)
    if (code !== undefined) await anvil.call('anvil_setCode', at, code)
  }
  const counts = { succeeded: 0, failed: 0, logs: 0 }
  for (let block = 1; block <= BLOCKS; block++) {
    const programs = Array.from({ length: PROGRAMS_IN_BLOCK }, (_, index) => ({
      nonce: (block - 1) * PROGRAMS_IN_BLOCK + index,
      data: program(8),
    }))
    await anvil.call('anvil_setNextBlockBaseFeePerGas', quantity(EVM_BASE_FEE))
    const fees = { maxFeePerGas: quantity(2 * EVM_BASE_FEE), maxPriorityFeePerGas: '0x1' }
    for (const { nonce, data } of programs) {
      const fields = {
        from: ALICE.address,
        nonce: quantity(nonce),
        gas: quantity(GAS),
        value: '0x3',
      }
      await anvil.call('eth_sendTransaction', { ...fields, ...fees, data })
    }
    await anvil.call('evm_mine', 1_000 * block)
    const theirs = await anvil.call<Receipt[]>('eth_getBlockReceipts', quantity(block))
    const usual = { gas: BigInt(GAS), value: 3n, maxPriorityFeePerGas: 1n }
    const candidates = programs.map(({ nonce, data }) =>
      candidateOf(ALICE.address, { ...usual, nonce: BigInt(nonce), data }),
    )
    const ours = chains.execute(candidates, 1_000 * block).blocks[0]?.receipts.map(receiptOf) ?? []
    assert.deepEqual([ours.length, theirs.length], [PROGRAMS_IN_BLOCK, PROGRAMS_IN_BLOCK])
    for (const [index, { status, cumulativeGasUsed, logs }] of theirs.entries()) {
      const plainLogs = logs.map(({ address: from, topics, data }) => ({
        address: from,
        topics,
        data,
      }))
      assert.deepEqual(
        ours[index],
        { status, cumulativeGasUsed, logs: plainLogs },
        `block ${block}, program ${programs[index]?.data}`,
      )
      counts[status === '0x1' ? 'succeeded' : 'failed']++
      counts.logs += logs.length
    }
  }
  context.diagnostic(JSON.stringify(counts))
  assert.ok(Math.min(counts.succeeded, counts.failed) > (BLOCKS * PROGRAMS_IN_BLOCK) / 10)
})
