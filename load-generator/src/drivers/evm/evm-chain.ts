import { z } from 'zod'
import { answerOfError, type Chain, type ErrorWords } from '../chain/chain.ts'
import { RpcError, rpcErrorOf } from '../chain/endpoint.ts'
import { encode } from './signing.ts'

/** A number of Ethereum's JSON-RPC. */
export const Quantity = z
  .string()
  .regex(/^0x[\da-f]{1,64}$/i)
  .transform(BigInt)
export const Count = Quantity.transform(Number)
const Height = Count.pipe(z.int())
const Hash = z.string().regex(/^0x[\da-f]{64}$/)
const Block = z.object({
  number: Height,
  hash: Hash,
  parentHash: Hash,
  gasUsed: Count,
  gasLimit: Count,
  baseFeePerGas: Quantity.nullish(),
  transactions: z.array(z.unknown()),
})
const Receipts = z.array(
  z.object({
    blockHash: z.string(),
    transactionHash: Hash,
    status: z.string().regex(/^0x0*[01]$/),
  }),
)

/** The error messages of geth and anvil by kind, since the protocol has no codes for them. */
const ERRORS: ErrorWords = [
  ['known', /already known|already imported/i],
  ['nonceUsed', /nonce too low/i],
  ['full', /pool is full|account limit exceeded|future transaction tries to replace/i],
  ['other', /replacement/i],
  // A full pool of geth says this of what pays no more than its cheapest transaction.
  ['full', /^transaction underpriced$/i],
  ['fee', /less than block base fee|underpriced|below minimum/i],
  ['invalid', /insufficient funds|intrinsic gas|floor data gas|gas limit|configured cap/i],
  ['invalid', /invalid (?:sender|chain|signature)|oversized|not supported|decode|rlp|too short/i],
]

export function quantityOf(value: number | bigint): string {
  return `0x${value.toString(16)}`
}

/** The execution API of Ethereum (github.com/ethereum/execution-apis). */
export const evmChain: Chain = {
  callsMax: 100,
  firstHeight: 0,
  encode,
  async identify(endpoint) {
    const chainId = String(await endpoint.read(Height, 'eth_chainId', []))
    await endpoint.read(z.unknown(), 'eth_getBlockReceipts', ['latest'])
    const first = await this.header(endpoint, 0).catch(rpcErrorOf)
    const client = await endpoint.read(z.string(), 'web3_clientVersion', []).catch(rpcErrorOf)
    return {
      chainId,
      genesis: first instanceof RpcError ? null : first.hash,
      client: client instanceof RpcError ? 'unknown' : endpoint.printable(client),
    }
  },
  async head(endpoint, tag) {
    if (tag === 'latest') return endpoint.read(Height, 'eth_blockNumber', [])
    return (await endpoint.read(Block, 'eth_getBlockByNumber', [tag, false])).number
  },
  async header(endpoint, height) {
    const block = await endpoint.read(Block, 'eth_getBlockByNumber', [quantityOf(height), false])
    if (block.number !== height)
      throw new RpcError('malformed', 'eth_getBlockByNumber: the node returned a different block')
    const { hash, parentHash: parent, gasUsed: used, gasLimit: limit, baseFeePerGas } = block
    const gas = { used, limit, baseFee: baseFeePerGas ?? null }
    return { height, hash, parent, transactions: block.transactions.length, gas }
  },
  async outcomes(endpoint, { hash, transactions }) {
    const receipts = await endpoint.read(Receipts, 'eth_getBlockReceipts', [hash])
    if (receipts.length < transactions || receipts.some(({ blockHash }) => blockHash !== hash))
      throw new RpcError('malformed', 'eth_getBlockReceipts: not the receipts of that block')
    return receipts.map(({ transactionHash: id, status }) => {
      return { id, failure: Number(status) === 1 ? null : 'reverted' }
    })
  },
  async submit(endpoint, transactions) {
    const calls = transactions.map(({ wire }) => ['eth_sendRawTransaction', [wire]] as const)
    return (await endpoint.send(calls)).map((reply) => {
      if ('kind' in reply) return { kind: 'limited', text: reply.words }
      if ('error' in reply) return answerOfError(reply.error, ERRORS)
      if (typeof reply.result === 'string') return { kind: 'accepted' }
      throw new RpcError('malformed', 'eth_sendRawTransaction: no hash')
    })
  },
}
