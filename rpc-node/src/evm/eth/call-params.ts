import * as Rlp from 'ox/Rlp'
import {
  accountCellOf,
  type AccountOverride,
  codeCellsOf,
  type ConstantOverrides,
  type EvmCall,
  type EvmEnvironment,
  evmKeyOf,
  keccak,
  readAccount,
} from '@shardnet/node/evm'
import { type CellWrite, evmCellKind, type ReadCell } from '@shardnet/protocol/evm'
import type { ChainContext } from '../ports.ts'
import { dataOf, EthError } from './answers.ts'
import { integerBytesOf } from './decoding.ts'
import {
  entriesOf,
  listOf,
  objectOf,
  optional,
  parseAddress,
  parseBytes,
  parseCount,
  parseQuantity,
  parseWord,
  refuseParams,
} from './params.ts'

const parseAmount = optional((value) => parseQuantity(value))
const parseFee = optional((value) => parseQuantity(value, 64))
/** Accepts only a missing value or null. */
export const unsupported = optional(() => refuseParams('unsupported value'))
const parseInteger = (bits: number) => (value: unknown) =>
  integerBytesOf(parseQuantity(value, bits))

/** The fields of an authorization, in the order of its RLP. */
const parseAuthorization = objectOf({
  chainId: parseInteger(256),
  address: parseAddress,
  nonce: parseInteger(64),
  yParity: parseInteger(8),
  r: parseInteger(256),
  s: parseInteger(256),
})

/** Accepts an access list of EIP-2930. */
export const parseAccessList = listOf(
  objectOf({ address: parseAddress, storageKeys: listOf(parseWord) }),
)

/** Accepts the transaction object of `eth_call` and its relatives. */
export const parseCallRequest = objectOf({
  from: optional(parseAddress),
  to: optional(parseAddress),
  gas: optional(parseCount),
  gasPrice: parseAmount,
  maxFeePerGas: parseAmount,
  maxPriorityFeePerGas: parseAmount,
  value: parseAmount,
  data: optional(parseBytes),
  input: optional(parseBytes),
  chainId: parseAmount,
  accessList: optional(parseAccessList),
  authorizationList: optional(listOf(parseAuthorization)),
  blobVersionedHashes: optional(listOf(unsupported)),
})

const parseStorage = optional(entriesOf(parseWord, parseWord))

/** Accepts geth's state overrides: changes to accounts by address. */
export const parseStateOverrides = entriesOf(
  parseAddress,
  objectOf({
    balance: parseAmount,
    nonce: optional(parseCount),
    code: optional(parseBytes),
    state: parseStorage,
    stateDiff: parseStorage,
    movePrecompileToAddress: optional(parseAddress),
  }),
)

/** Accepts geth's block overrides, also by the three older names that Foundry sends. */
export const parseBlockOverrides = objectOf({
  number: optional(parseCount),
  time: optional(parseCount),
  prevRandao: optional(parseWord),
  random: optional(parseWord),
  gasLimit: optional(parseCount),
  feeRecipient: optional(parseAddress),
  coinbase: optional(parseAddress),
  baseFeePerGas: parseFee,
  baseFee: parseFee,
  blobBaseFee: parseFee,
  beaconRoot: unsupported,
  withdrawals: unsupported,
})

/** Checks that the fields of a request agree with each other, and fills in geth's defaults. */
export function callOf(
  request: ReturnType<typeof parseCallRequest>,
  { chain, parameters }: ChainContext,
): Omit<EvmCall, 'block' | 'gasLimit'> {
  const { data, input, gasPrice, maxFeePerGas, maxPriorityFeePerGas, authorizationList } = request
  if (gasPrice !== undefined && (maxFeePerGas ?? maxPriorityFeePerGas) !== undefined) {
    throw new EthError('both gasPrice and (maxFeePerGas or maxPriorityFeePerGas) specified')
  }
  const chainId = BigInt(parameters.chainId + chain)
  if ((request.chainId ?? chainId) !== chainId) {
    throw new EthError(`chainId does not match node's (have=${request.chainId}, want=${chainId})`)
  }
  const authorizations = (authorizationList ?? []).map((each) => Object.values(each))
  return {
    chain,
    from: request.from ?? new Uint8Array(20),
    to: request.to ?? null,
    feeCap: gasPrice ?? maxFeePerGas ?? 0n,
    tipCap: gasPrice ?? maxPriorityFeePerGas ?? 0n,
    value: request.value ?? 0n,
    data: input ?? data ?? new Uint8Array(0),
    accessList: request.accessList ?? [],
    authorizations: authorizations.length === 0 ? null : Rlp.fromBytes(authorizations),
  }
}

/** A block's environment after the overrides. */
export function overriddenBlockOf(
  usual: EvmEnvironment,
  overrides: ReturnType<typeof parseBlockOverrides> | undefined,
): EvmEnvironment & ConstantOverrides {
  return {
    number: overrides?.number ?? usual.number,
    timestamp: overrides?.time ?? usual.timestamp,
    random: overrides?.prevRandao ?? overrides?.random ?? usual.random,
    gasLimit: overrides?.gasLimit,
    beneficiary: overrides?.feeRecipient ?? overrides?.coinbase,
    baseFee: overrides?.baseFeePerGas ?? overrides?.baseFee,
    blobBaseFee: overrides?.blobBaseFee,
  }
}

/** The part of state overrides that the engine applies, since no cell expresses it. */
export function overriddenAccountsOf(
  overrides: ReturnType<typeof parseStateOverrides>,
): AccountOverride[] {
  const addresses = new Set(overrides.map(([address]) => dataOf(address)))
  return overrides.map(([address, { state, movePrecompileToAddress: movedTo }]) => {
    if (movedTo !== undefined && addresses.has(dataOf(movedTo)))
      throw new EthError(`account ${dataOf(movedTo)} is already overridden`)
    return { address, movedTo: movedTo ?? null, storage: state ?? null }
  })
}

/** The cells that state overrides replace, by their keys as DATA. */
export function overriddenCellsOf(
  chain: number,
  overrides: ReturnType<typeof parseStateOverrides>,
  read: ReadCell,
): Map<string, Uint8Array> {
  const cells = overrides.flatMap(([address, override]): CellWrite[] => {
    const { code, state, stateDiff } = override
    const account = readAccount(chain, address, read)
    if (state !== undefined && stateDiff !== undefined) {
      throw new EthError(`account ${dataOf(address)} has both 'state' and 'stateDiff'`)
    }
    const changed = accountCellOf(chain, address, {
      balance: override.balance ?? account.balance,
      nonce: override.nonce ?? account.nonce,
      codeHash: code === undefined ? account.codeHash : keccak(code),
    })
    const slots = (stateDiff ?? []).map(([slot, value]) => ({
      key: evmKeyOf(chain, evmCellKind.storage, address, slot),
      value,
    }))
    return [changed, ...slots, ...(code === undefined ? [] : codeCellsOf(chain, code))]
  })
  return new Map(cells.map(({ key, value }) => [dataOf(key), value]))
}
