/** The chains, accounts and contracts of the scenario `hostile-contracts`. */
import { OTHER_PROGRAMS, PLAIN_OPCODES, type Program } from '@shardnet/node/evm-dear-programs'
import { testAccountOf, type TransactionFields, wordsOf } from '@shardnet/node/evm-fixtures'
import { must } from '@shardnet/protocol/primitives'

/** The chain that each party uses. */
export const CHAIN = { throughRpcNode: 0, honest: 1, toValidators: 2, filled: 3 } as const

/** Five transactions with this gas limit fill a block, and a sixth is deferred. */
const DEAR_GAS = 3_990_000n
/** The first three end within the meter's bound at that gas, and the meter aborts the others. */
const DEAR_PROGRAMS = [
  'MULMOD by 136 bits',
  'MULMOD by 255 bits',
  'modexp, half a power of two, 32 bytes, exponent of 32',
  'ecrecover',
  'BLS12-381 G2 sum of 2',
  'KZG point evaluation',
].map((name) => must(PLAIN_OPCODES[name] ?? OTHER_PROGRAMS[name], `there is a program ${name}`))
/** Writes new storage slots from the number in its call data on, while it has gas. */
const FILLER: Program = { code: '5f355b8080556001015a61c3501060025700' }
const PROGRAMS = [...DEAR_PROGRAMS, FILLER]

const addressOf = (program: Program) => `0x${wordsOf(0xdea0 + PROGRAMS.indexOf(program)).slice(24)}`

/** The honest client's account. */
export const HONEST = testAccountOf(0)
/** The account that fills a chain. */
export const FILLING = testAccountOf(1)
/** The account whose nonce 0 is never sent. */
export const GAPPED = testAccountOf(2)
/**
 * The senders of the dear programs, each with the transaction that it repeats. A sender waits for
 * several blocks until it has its result, so it takes many of them to fill every block.
 */
export const DEAR_SENDERS = Array.from({ length: 240 }, (_, index) => {
  const program = must(DEAR_PROGRAMS[index % DEAR_PROGRAMS.length], 'there are programs')
  const fields = { ...program.fields, to: addressOf(program), gas: DEAR_GAS }
  return { account: testAccountOf(3 + index), fields }
})
/** An `eth_call` that loops until it has used all the gas that a call gets. */
export const LOOPING_CALL = { to: addressOf(must(DEAR_PROGRAMS[0], 'there are programs')) }

/** The `round`-th transaction that adds about this many storage slots, at most 700. */
export function fillingFields(round: number, slots: number): TransactionFields {
  const gas = BigInt(75_000 + 22_200 * slots)
  return { to: addressOf(FILLER), gas, data: `0x${wordsOf(1 + 1_000 * round)}` }
}

const ACCOUNTS = [HONEST, FILLING, GAPPED, ...DEAR_SENDERS.map(({ account }) => account)]

/** The `evm` of the testnet. Its chains have the smallest size, so that one fills up quickly. */
export const EVM = {
  chains: 4,
  cellsMax: 1_024,
  alloc: Object.fromEntries([
    ...ACCOUNTS.map(({ address }) => [address, { balance: `0x${(10n ** 27n).toString(16)}` }]),
    ...PROGRAMS.map((each) => [addressOf(each), { balance: '0x0', code: `0x${each.code}` }]),
  ]),
}
