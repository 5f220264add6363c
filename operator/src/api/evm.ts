import { EVM_ALLOC_BYTES_MAX } from '@shardnet/client/genesis'
import {
  EVM_CHAINS_MAX,
  EVM_SYSTEM_SENDER,
  EVM_GATEWAY,
  type EvmGenesisAccount,
  type EvmParameters,
} from '@shardnet/protocol/evm'
import { z } from 'zod'
import { isObject } from '../common/is-object.ts'
import { wholeNumberSchema } from './schema/field.ts'

/** The public mnemonic whose first ten accounts Hardhat and anvil fund too. */
export const TEST_MNEMONIC = 'test test test test test test test test test test test junk'

/** The first account of {@link TEST_MNEMONIC}. */
export const TEST_ACCOUNT = {
  address: '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266',
  privateKey: '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80',
} as const

const TEST_ADDRESSES = [
  TEST_ACCOUNT.address,
  '0x70997970C51812dc3A010C7d01b50e0d17dc79C8',
  '0x3C44CdDdB6a900fa2b585dd299e03d12FA4293BC',
  '0x90F79bf6EB2c4f870365E785982E1f101E93b906',
  '0x15d34AAf54267DB7D7c367839AAf71A00a2C6A65',
  '0x9965507D1a55bcC2695C58ba16FB37d819B0A4dc',
  '0x976EA74026E726554dB657fA54763abd0C3a0aa9',
  '0x14dC79964da2C08b23698B3D3cc7Ca32193d9955',
  '0x23618e81E3f5cdF7f54C3d65f7FBc0aBf5B21E8f',
  '0xa0Ee7A142d267C1f36714E4a8F75612F20a79720',
]
/** A billion ether, in wei. */
const TEST_BALANCE = (10n ** 27n).toString()

/**
 * The most accounts, and the most storage slots of one account, that the API server accepts in an
 * EVM `alloc`.
 */
const ENTRIES_MAX = 4_200
const ADDRESS = /^[0-9a-f]{40}$/
const WORD = 'up to 64 hexadecimal digits, in quotes'

// These fields have no patterns. Each would become a CEL rule inside a map, whose estimated cost
// an API server refuses, so `readAlloc` checks them instead.
const amount = (what: string) => {
  const error = `${what} in quotes, as decimal digits or after 0x`
  return z.union([z.string().max(78), z.int({ abort: true, error })], { error })
}

const AllocAccount = z.strictObject({
  balance: amount('wei').optional().describe('Wei, below 2^120: decimal, or hexadecimal after 0x.'),
  nonce: amount('a number').optional().describe('Nonce: decimal, or hexadecimal after 0x.'),
  code: z
    .string({ error: 'hexadecimal bytes in quotes' })
    .max(EVM_ALLOC_BYTES_MAX, { error: 'at most 128 KiB of code' })
    .optional()
    .describe('Deployed code, in hexadecimal digits.'),
  storage: z
    .record(z.string(), z.string({ error: WORD }).max(66, { error: WORD }))
    .meta({ maxProperties: ENTRIES_MAX })
    .optional()
    .describe('Values by slot, each of up to 64 hexadecimal digits.'),
})
type AllocAccount = z.infer<typeof AllocAccount>

/** The accounts of a genesis block, in the format of geth's `genesis.json`. */
export type Alloc = Readonly<Record<string, AllocAccount>>

/**
 * The fields of an account in a genesis of Besu, geth or Nethermind that hold no state, and are
 * ignored.
 */
const REMARKS = new Set(['comment', 'privatekey', 'secretkey', 'builtin'])

/** A callback that reports an invalid field of an `alloc`: its path and the expected value. */
type Refuse = (path: string[], expected: string) => void

/** The schema of the settings of a testnet's Ethereum chains, without their accounts. */
export const EvmSettings = z.strictObject({
  chains: wholeNumberSchema(1, EVM_CHAINS_MAX)
    .default(4)
    .describe('Number of chains, a power of two. A shard beyond this number holds no chain.'),
  chainId: wholeNumberSchema(1, 2 ** 52).describe('Id of chain 0; chain i has this id plus i.'),
  gasLimit: wholeNumberSchema(5_000_000, 1_000_000_000)
    .default(20_000_000)
    .describe('Gas of one block of a shard, for all its chains together.'),
  cellsMax: wholeNumberSchema(1_024, 2 ** 20)
    .default(2 ** 18)
    .describe('Number of cells (accounts, storage slots, 128 bytes of code) that fill a chain.'),
})
/** The settings of a testnet's Ethereum chains, without their accounts. */
export type EvmSettings = z.infer<typeof EvmSettings>

const AllocAddress = z.string().refine((typed) => parseHexDigits(typed, ADDRESS) !== null, {
  error: 'an address of 40 hexadecimal digits',
})

/** The schema of a Testnet's `spec.genesis.evm`. */
export const TestnetEvm = EvmSettings.extend({
  chainId: wholeNumberSchema(1, 2 ** 52)
    .optional()
    .describe(
      'Id of chain 0; chain i has this id plus i. By default each new ledger gets ids of its own, since tools cache by them.',
    ),
  alloc: z
    .record(AllocAddress, AllocAccount)
    .meta({ maxProperties: ENTRIES_MAX })
    .superRefine((alloc, context) => {
      readAlloc(alloc, (path, message) => context.addIssue({ code: 'custom', path, message }))
    })
    .optional()
    .describe(
      'Accounts with which every chain starts, by address, in geth’s format and up to 256 KiB. By default ten accounts of the public test mnemonic have a billion ether each.',
    ),
})

/**
 * Reduces an unchecked `alloc` to the fields that geth reads, whose case it ignores too. It may be
 * a whole genesis file, a chain specification of Nethermind, or a state that anvil dumped.
 */
export function trimEvmAlloc(written: unknown): unknown {
  if (!isObject(written)) return written
  const inner = written['alloc'] ?? written['accounts']
  const accounts = Object.entries(isObject(inner) ? inner : written)
  return Object.fromEntries(accounts.map(([address, account]) => [address, trimAccount(account)]))
}

function trimAccount(account: unknown): unknown {
  if (!isObject(account)) return account
  const hasBalance = Object.keys(account).some((name) => name.toLowerCase() === 'balance')
  const fields = Object.entries(account).flatMap(([name, value]) => {
    const lower = name.toLowerCase()
    if (Object.hasOwn(AllocAccount.shape, lower)) return [[lower, value]]
    // An unknown field stays, to be refused, if it may be a mistyped balance, which geth refuses
    // too, or if it is Nethermind's code that creates the account.
    const isIgnored = REMARKS.has(lower) || (hasBalance && lower !== 'constructor')
    return isIgnored ? [] : [[name, value]]
  })
  return Object.fromEntries(fields)
}

/**
 * The default id of chain 0 for a ledger that begins with this generation. It grows with the time
 * of the launch, so a later launch has other ids. It has 15 digits, of which the last two are the
 * chain's index, and lies below the highest id that wallets accept.
 * @param launchedAtMs in Unix milliseconds
 */
export function newChainId(launchedAtMs: number, generation: number): number {
  return (Math.floor(launchedAtMs) + generation) * 100
}

/**
 * Builds the `evm` section of a genesis. `alloc` was accepted once, or is absent for the
 * default accounts.
 */
export function buildEvmParameters(settings: EvmSettings, alloc: Alloc | undefined): EvmParameters {
  const { chains, chainId, gasLimit, cellsMax } = settings
  return { version: 1, chains, chainId, gasLimit, cellsMax, alloc: normaliseAlloc(alloc) }
}

/** Whether the chains of a testnet with this `alloc` give ether to {@link TEST_ACCOUNT}. */
export function fundsTestAccount(alloc: Alloc | undefined): boolean {
  return BigInt(normaliseAlloc(alloc)[TEST_ACCOUNT.address.toLowerCase()]?.balance ?? 0) > 0n
}

function normaliseAlloc(alloc: Alloc | undefined): EvmParameters['alloc'] {
  const funded = TEST_ADDRESSES.map((address) => [address, { balance: TEST_BALANCE }] as const)
  // An earlier release may have accepted what a rule refuses now, and its genesis has to stay.
  return readAlloc(alloc ?? Object.fromEntries(funded), () => undefined)
}

/** Converts an `alloc` to the one form that a genesis has, ordered by address. */
function readAlloc(alloc: Alloc, refuse: Refuse): EvmParameters['alloc'] {
  const accounts = new Map<string, EvmGenesisAccount>()
  for (const [typed, account] of Object.entries(alloc)) {
    const address = parseHexDigits(typed, ADDRESS)
    if ([EVM_GATEWAY, EVM_SYSTEM_SENDER].includes(`0x${address}`))
      refuse([typed], 'another address, since this one is the gateway or its system sender')
    if (accounts.has(`0x${address}`)) refuse([typed], 'each address once')
    const read = readAccount(account, (path, expected) => refuse([typed, ...path], expected))
    accounts.set(`0x${address}`, read)
  }
  const whole = sortedRecord(accounts)
  if (JSON.stringify(whole).length > EVM_ALLOC_BYTES_MAX) refuse([], 'at most 256 KiB of accounts')
  return whole
}

function readAccount(account: AllocAccount, refuse: Refuse): EvmGenesisAccount {
  const balance = parseUnsigned(account.balance, 120n)
  const nonce = parseUnsigned(account.nonce, 53n)
  if (balance === null)
    refuse(['balance'], `wei below 2^120, in decimal or after 0x, such as "${TEST_BALANCE}"`)
  if (nonce === null) refuse(['nonce'], 'a number below 2^53, as decimal digits or after 0x')
  const code = parseHexDigits(account.code ?? '', /^(?:[0-9a-f]{2})*$/)
  if (code === null) refuse(['code'], 'pairs of hexadecimal digits')
  else if (code.startsWith('ef01') && !/^ef0100.{40}$/.test(code))
    refuse(['code'], 'a delegation (0xef0100 and an address), since it begins with 0xef01')
  const storage = readStorage(account.storage ?? {}, refuse)
  // Ethereum lets a contract be created at such an account and clears it, which cells cannot do.
  if (storage.size > 0 && code === '' && nonce === 0n)
    refuse(['storage'], 'none for an account without code or nonce; add nonce: 1 to keep it')
  return {
    balance: `0x${(balance ?? 0n).toString(16)}`,
    ...(nonce ? { nonce: Number(nonce) } : {}),
    ...(code ? { code: `0x${code}` } : {}),
    ...(storage.size > 0 && { storage: sortedRecord(storage) }),
  }
}

/** Parses an account's storage: pads slots and values to 32 bytes, and drops zero values. */
function readStorage(storage: Readonly<Record<string, string>>, refuse: Refuse) {
  const words = new Map<string, string>()
  for (const entry of Object.entries(storage)) {
    const [slot, value] = entry.map((text) =>
      parseHexDigits(text, /^[0-9a-f]{0,64}$/)?.padStart(64, '0'),
    )
    if (slot === undefined || value === undefined)
      refuse(['storage', entry[0]], `a slot and a value of ${WORD}`)
    else if (words.has(`0x${slot}`)) refuse(['storage', entry[0]], 'each slot once')
    else words.set(`0x${slot}`, `0x${value}`)
    // YAML turns the key 0x10 without quotes into 16, which would be read as the slot 0x16.
    if (/^[1-9]\d{1,20}$/.test(entry[0]))
      refuse(['storage', entry[0]], 'a slot in quotes that begins with 0x')
  }
  return new Map([...words].filter(([, value]) => BigInt(value) !== 0n))
}

/** Returns lower-case hex without its optional `0x` prefix; null unless it matches the pattern. */
function parseHexDigits(text: string, pattern: RegExp): string | null {
  const digits = text.toLowerCase().replace(/^0x/, '')
  return pattern.test(digits) ? digits : null
}

/** Parses a decimal or hex integer, or 0 if it is absent; null unless it fits into `bits`. */
function parseUnsigned(typed: string | number | undefined, bits: bigint): bigint | null {
  const text = String(typed ?? 0)
  if (!/^(?:0x[0-9a-f]{1,64}|[0-9]{1,78})$/i.test(text)) return null
  return BigInt(text) >> bits === 0n ? BigInt(text) : null
}

function sortedRecord<Value>(map: ReadonlyMap<string, Value>): Record<string, Value> {
  return Object.fromEntries([...map].sort(([one], [other]) => (one < other ? -1 : 1)))
}
