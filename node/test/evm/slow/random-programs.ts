import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import type { Hex } from '../fixtures.ts'

const CONTRACTS = 32
const FIRST_CONTRACT = 0xc000
const SEED = process.env['SHARDNET_SEED'] ?? '1'

/** Opcodes with one result, by their number of operands. BLOCKHASH and PREVRANDAO are left out. */
const OPERATORS = [
  '30 32 33 34 36 38 3a 3d 41 42 43 45 46 47 48 4a 58 59 5a',
  '15 19 1e 35 49',
  '01 02 03 04 05 06 07 0a 0b 10 11 12 13 14 16 17 18 1a 1b 1c 1d',
  '08 09',
].map((opcodes) => opcodes.split(' '))

let draws = 0
const noise = () => hash('sha256', `${SEED} ${draws++}`)
const below = (bound: number) => Number.parseInt(noise().slice(0, 8), 16) % bound
const oneOf = <T>(choices: readonly T[]) => choices[below(choices.length)] ?? assert.fail()
const times = (count: number, make: () => string) => Array.from({ length: count }, make).join('')
const push = (digits: string) => `${(0x5f + digits.length / 2).toString(16)}${digits}`
const number = (value: number) => push(value.toString(16).padStart(4, '0'))
const small = (bound: number) => number(below(bound))
const range = () => small(100) + small(100)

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

/** Random code of at most so many statements, which logs much of what it computes. */
export function program(statements: number): Hex {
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

/** The accounts of the random contracts that programs call, by address. */
export function randomContracts() {
  const contracts = Array.from({ length: CONTRACTS }, (_, index) => {
    const at = `0x${(FIRST_CONTRACT + index).toString(16).padStart(40, '0')}`
    return [at, { balance: '0x100', code: program(4) }] as const
  })
  return Object.fromEntries(contracts)
}
