/**
 * Ethereum's JSON-RPC as the `Chain` that `../chain/driver.ts` loads. The API has no codes for the
 * reasons of a refusal, so they are recognised by the messages of geth, anvil and Hardhat. Outcomes
 * come from the receipts of a whole block, with single receipts as a fallback, and a receipt must
 * name the block for which it was read.
 *
 * The rest of this folder has the other parts of a load on an EVM chain. `funder.ts` pays the
 * senders and can take the money back. `senders.ts` counts their nonces and signs their
 * transactions, with the keys of `signing.ts`. `testnet-driver.ts` spreads one load over Ethereum
 * chains of a testnet, whose RPC node `rpc-node-watch.ts` observes, and `application-driver.ts`
 * runs an application on one chain or several. `runs/chain-load.ts` and `runs/evm-load.ts` put
 * these parts together.
 */
import { z } from 'zod'
import { ChainInputError } from '../../workload/profiles/chain-spec.ts'
import { classifySubmitError, type Chain, type ErrorPatterns, type Header } from '../chain/chain.ts'
import { type Endpoint, RpcError, catchRpcError } from '../chain/endpoint.ts'
import { isMethodUnavailable } from '../chain/network.ts'
import { encodeSignedTransaction, type Hex } from './signing.ts'

/** The schema of a number in Ethereum's JSON-RPC: hex with a `0x` prefix, parsed to a bigint. */
export const Quantity = z
  .string()
  .regex(/^0x[\da-f]{1,64}$/i)
  .transform(BigInt)
export const Count = Quantity.transform(Number)
const Height = Count.pipe(z.int())
const Hash = z.string().regex(/^0x[\da-f]{64}$/)
/** The schema of a byte string in Ethereum's JSON-RPC: hex with a `0x` prefix. */
export const HexText = z.custom<Hex>((text) => typeof text === 'string' && text.startsWith('0x'))
export const Block = z.object({
  number: Height,
  hash: Hash,
  parentHash: Hash,
  timestamp: Count.optional(),
  difficulty: Quantity.nullish().catch(null),
  gasUsed: Count,
  gasLimit: Count,
  baseFeePerGas: Quantity.nullish(),
  transactions: z.array(z.string()),
})
const Syncing = z.literal(false).or(z.object({ currentBlock: Count, highestBlock: Count }))
const Status = z.object({
  blockHash: z.string(),
  transactionHash: Hash,
  status: z.string().regex(/^0x0*[01]$/),
  contractAddress: HexText.nullish(),
  logs: z.array(z.object({ address: HexText, topics: z.array(HexText), data: HexText })).nullish(),
})
export const Receipt = Status.extend({
  blockNumber: Height,
  gasUsed: Quantity.nullish(),
  effectiveGasPrice: Quantity.nullish(),
})

/**
 * The number of failures in a row, while single receipts work, after which `eth_getBlockReceipts`
 * is given up.
 */
const MISSES_MAX = 3
/** For each endpoint, the number of consecutive failures of `eth_getBlockReceipts`. */
const misses = new WeakMap<Endpoint, number>()

/**
 * The height up to which a node may still lack a finality tag. Ethereum has a finalized block after
 * four epochs of 32.
 */
const UNTAGGED_BLOCKS_MAX = 160
const NO_BLOCK_YET = /block not found|unknown block|no result/i
/** Matches geth's answer, which shows at any height that it knows the tag and has no such block. */
const NAMES_TAG = /(?:finalized|safe) block not found/i

/**
 * Matches the error for a node's own limit on gas times fee cap, which protects its users from a
 * mistake.
 */
export const FEE_LIMIT = /exceeds the configured cap/i
const FEE_ADVICE = '; lower the fee cap (--fee-cap), or raise the node’s --rpc.txfeecap'

/** The error messages of geth, anvil and Hardhat by kind, since the protocol has no codes. */
const ERRORS: ErrorPatterns = [
  ['known', /already known|already imported|\bknown transaction/i],
  ['nonceUsed', /nonce too low/i],
  ['full', /pool is full|account limit exceeded|future transaction tries to replace/i],
  ['other', /replacement/i],
  // geth says this when its pool is full and the transaction pays no more than the cheapest there.
  ['full', /^transaction underpriced$/i],
  ['fee', /less than block base fee|underpriced|below minimum|too low for the next block/i],
  ['fee', /(?:gas ?price|tip|fee).{0,40}too low|insufficient fee/i],
  ['invalid', /insufficient funds|intrinsic gas|floor data gas|gas limit/i],
  ['invalid', FEE_LIMIT],
  [
    'invalid',
    /enough funds|insufficient balance|at least \d+ gas|(?:transaction|tx) type|eip-?1559/i,
  ],
  ['invalid', /invalid (?:sender|chain|signature)|oversized|not supported|decode|rlp|too short/i],
]

export function encodeQuantity(value: number | bigint): string {
  return `0x${value.toString(16)}`
}

/** The `Chain` for Ethereum's execution API (github.com/ethereum/execution-apis). */
export const evmChain: Chain & Required<Pick<Chain, 'encode'>> = {
  callsMax: 100,
  encode: encodeSignedTransaction,
  checkNodes: mustHaveReceipts,
  async identify(endpoint) {
    const chainId = String(await endpoint.read(Height, 'eth_chainId', []))
    const first = await this.headers(endpoint, [0]).catch(catchRpcError)
    const client = await endpoint.read(z.string(), 'web3_clientVersion', []).catch(catchRpcError)
    return {
      chainId,
      genesis: first instanceof RpcError ? null : (first[0]?.hash ?? null),
      client: client instanceof RpcError ? 'unknown' : endpoint.printable(client),
    }
  },
  head: (endpoint) => endpoint.read(Height, 'eth_blockNumber', []),
  earliest: () => Promise.resolve(0),
  async isSyncing(endpoint) {
    const sync = await endpoint.read(Syncing, 'eth_syncing', []).catch(catchRpcError)
    // geth also answers with an object while it only indexes
    // (verification/findings/geth-syncing-at-genesis.sh).
    if (!(sync instanceof RpcError)) return sync !== false && sync.currentBlock < sync.highestBlock
    if (['silent', 'limited'].includes(sync.code)) throw sync
    return false
  },
  async tagged(endpoint, tag) {
    const read = (name: string) => endpoint.read(Block, 'eth_getBlockByNumber', [name, false])
    const block = await read(tag).catch(catchRpcError)
    if (!(block instanceof RpcError)) return { height: block.number, hash: block.hash }
    // Under proof of stake, whose blocks have no difficulty, a node lacks the tag at first.
    if (!NO_BLOCK_YET.test(block.message)) throw block
    const { difficulty, number } = await read('latest')
    const mayBeUnknown = number > UNTAGGED_BLOCKS_MAX && !NAMES_TAG.test(block.message)
    if (difficulty !== 0n || mayBeUnknown) throw block
    return { height: 0, hash: '' }
  },
  async headers(endpoint, heights) {
    const params = heights.map((height) => [encodeQuantity(height), false])
    return (await endpoint.readAll(Block, 'eth_getBlockByNumber', params)).map((block, index) => {
      const { number: height, hash, parentHash: parent, transactions: ids } = block
      if (height !== heights[index])
        throw new RpcError('malformed', 'eth_getBlockByNumber: the node returned a different block')
      const gas = {
        used: block.gasUsed,
        limit: block.gasLimit,
        baseFee: block.baseFeePerGas ?? null,
      }
      return { height, hash, parent, transactions: ids.length, ids, gas, time: block.timestamp }
    })
  },
  async outcomes(endpoint, headers) {
    return (await readReceipts(endpoint, headers)).map((receipts) =>
      receipts.map(({ transactionHash: id, status, logs, contractAddress }) => {
        return {
          id,
          failure: Number(status) === 1 ? null : 'reverted',
          logs: logs ?? [],
          created: contractAddress ?? undefined,
        }
      }),
    )
  },
  async submit(endpoint, transactions) {
    const calls = transactions.map(({ wire }) => ['eth_sendRawTransaction', [wire]] as const)
    return (await endpoint.send(calls)).map((reply) => {
      if ('kind' in reply) return { kind: 'limited', text: reply.words }
      if ('error' in reply)
        return classifySubmitError(
          reply.error + (FEE_LIMIT.test(reply.error) ? FEE_ADVICE : ''),
          ERRORS,
        )
      if (typeof reply.result === 'string') return { kind: 'accepted' }
      throw new RpcError('malformed', 'eth_sendRawTransaction: no hash')
    })
  },
}

/**
 * Checks that every endpoint has `eth_getTransactionReceipt`.
 * @throws {ChainInputError} if one lacks it.
 */
async function mustHaveReceipts(endpoints: readonly Endpoint[]): Promise<void> {
  const call = ['eth_getTransactionReceipt', [`0x${'11'.repeat(32)}`]] as const
  for (const endpoint of endpoints) {
    const error = await endpoint.read(z.unknown(), ...call).catch(catchRpcError)
    if (!(error instanceof RpcError) || !isMethodUnavailable(error)) continue
    const got = `${endpoint.name}, which returns ${error.message}`
    throw ChainInputError.of('endpoints', 'nodes that give receipts', got)
  }
}

/** Reads receipts by block, or one by one where that method is missing or incomplete. */
async function readReceipts(endpoint: Endpoint, headers: readonly Header[]) {
  const single = (ids: readonly string[]) => {
    const params = ids.map((id) => [id])
    return endpoint.readAll(Status, 'eth_getTransactionReceipt', params)
  }
  const ids = headers.flatMap((header) => header.ids ?? [])
  const missed = misses.get(endpoint) ?? 0
  if (missed < MISSES_MAX) {
    const params = headers.map(({ hash }) => [hash])
    const whole = await endpoint
      .readAll(z.array(Status), 'eth_getBlockReceipts', params)
      .then((lists) => groupReceipts(headers, lists.flat()))
      .catch(catchRpcError)
    if (!(whole instanceof RpcError)) {
      misses.delete(endpoint)
      return whole
    }
    if (!['refused', 'malformed', 'denied'].includes(whole.code)) throw whole
    // This call throws if the node only lags, which must not count against the block method.
    await single(ids.slice(-1))
    misses.set(endpoint, isMethodUnavailable(whole) ? MISSES_MAX : missed + 1)
  }
  return groupReceipts(headers, await single(ids))
}

/**
 * Groups receipts by block.
 * @throws {RpcError} unless every transaction has a receipt from its own block.
 */
function groupReceipts(headers: readonly Header[], receipts: readonly z.infer<typeof Status>[]) {
  const byId = new Map(receipts.map((each) => [each.transactionHash, each]))
  return headers.map(({ hash, ids = [] }) =>
    ids.map((id) => {
      const receipt = byId.get(id)
      if (receipt?.blockHash === hash) return receipt
      throw new RpcError('malformed', 'the receipts are not those of their block')
    }),
  )
}
