import * as Rlp from 'ox/Rlp'
import {
  accountCellOf,
  codeCellsOf,
  type EvmCall,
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
const unsupported = optional(() => refuseParams('unsupported value'))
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

/** Accepts the transaction object of `eth_call` and `eth_estimateGas`. */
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
  accessList: optional(listOf(objectOf({ address: parseAddress, storageKeys: listOf(parseWord) }))),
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
    movePrecompileToAddress: unsupported,
  }),
)

/** Accepts those of geth's block overrides that are not constants of the chain. */
export const parseBlockOverrides = objectOf({
  number: optional(parseCount),
  time: optional(parseCount),
  prevRandao: optional(parseWord),
  gasLimit: unsupported,
  feeRecipient: unsupported,
  baseFeePerGas: unsupported,
  blobBaseFee: unsupported,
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
    // A storage cell's key is a hash, so an overlay cannot hide the other slots of one account.
    if (state !== undefined && (account.nonce > 0 || !keccak().equals(account.codeHash))) {
      throw new EthError(`account ${dataOf(address)} may have storage: override it by 'stateDiff'`)
    }
    const changed = accountCellOf(chain, address, {
      balance: override.balance ?? account.balance,
      nonce: override.nonce ?? account.nonce,
      codeHash: code === undefined ? account.codeHash : keccak(code),
    })
    const slots = (state ?? stateDiff ?? []).map(([slot, value]) => ({
      key: evmKeyOf(chain, evmCellKind.storage, address, slot),
      value,
    }))
    return [changed, ...slots, ...(code === undefined ? [] : codeCellsOf(chain, code))]
  })
  return new Map(cells.map(({ key, value }) => [dataOf(key), value]))
}
