/**
 * CometBFT's JSON-RPC as the `Chain` that `../chain/driver.ts` loads; `runs/open-chain.ts` chooses
 * it for `--chain cometbft`. Transactions leave by `broadcast_tx_sync`, whose answer has the code
 * of CheckTx. Texts and the codes of the Cosmos SDK help to tell a temporary refusal, such as a
 * full mempool, from a permanent one. Headers list no transactions, so outcomes come from `block`
 * and `block_results`, and a transaction is recognised by the SHA-256 of its bytes.
 *
 * This file also makes the transactions of the profile `kvstore`. `vote-log.ts` reads the validator
 * sets, and which validators sign.
 */
import { hash, randomBytes } from 'node:crypto'
import { z } from 'zod'
import { ChainInputError } from '../../workload/profiles/chain-spec.ts'
import {
  type Answer,
  classifySubmitError,
  type Chain,
  type Encoded,
  type ErrorPatterns,
  type Header,
  maskNumbers,
  type Outcome,
  type Source,
} from '../chain/chain.ts'
import { type Endpoint, RpcError, catchRpcError } from '../chain/endpoint.ts'
import type { Reply } from '../chain/response.ts'

/**
 * The number of keys that a load writes to CometBFT's example application kvstore, which bounds its
 * state.
 */
const KEYS = 10_000
const KVSTORE_BYTES = 100

/** The schema of a number in CometBFT's JSON-RPC: a string of decimal digits. */
export const Decimal = z
  .string()
  .regex(/^\d{1,15}$/)
  .transform(Number)
/** The schema of a CometBFT hash or address: upper-case hex, or empty where there is none. */
export const Hash = z.string().regex(/^[\dA-F]{0,64}$/)
const BlockId = z.object({ hash: Hash })
const Status = z.object({
  node_info: z.object({ network: z.string().regex(/^\P{C}{1,64}$/u), version: z.string() }),
  sync_info: z.object({
    latest_block_height: Decimal,
    earliest_block_height: Decimal,
    earliest_block_hash: Hash,
    catching_up: z.boolean(),
  }),
})
const Metas = z.object({
  block_metas: z.tuple([
    z.object({
      block_id: BlockId,
      num_txs: Decimal,
      header: z.object({ height: Decimal, last_block_id: BlockId }),
    }),
  ]),
})
const Block = z.object({
  block_id: BlockId,
  block: z.object({ data: z.object({ txs: z.array(z.string()) }) }),
})
const Result = z.object({
  code: z.int().default(0),
  codespace: z.string().default(''),
  log: z.string().default(''),
})
/** The schema of CometBFT's answer to `block_results`, whose list is null for an empty block. */
const Results = z.object({ height: Decimal, txs_results: z.array(Result).nullable() })

const ERRORS: ErrorPatterns = [
  ['known', /already exists in cache/i],
  ['full', /mempool is full|rechecking/i],
  ['invalid', /too large|too big/i],
]

/** The CheckTx codes of the Cosmos SDK (types/errors) that are not permanent refusals. */
const SDK_CODES: Readonly<Record<number, 'known' | 'full' | 'other'>> = {
  19: 'known',
  20: 'full',
  // The sequence number is wrong, for example because an earlier transaction was rejected.
  32: 'other',
}

/** The JSON-RPC of CometBFT, whose newest block is final. */
export const cometbftChain: Chain & Required<Pick<Chain, 'encode'>> = {
  callsMax: 10,
  encode,
  checkNodes: mustKeepResults,
  openSource: () => createKvstoreSource(KVSTORE_BYTES),
  async identify(endpoint) {
    const { node_info: node, sync_info: sync } = await endpoint.read(Status, 'status', {})
    return {
      // Not `printable`: proxies have the name of the chain in their paths.
      chainId: node.network,
      genesis: sync.earliest_block_height === 1 ? sync.earliest_block_hash : null,
      // See verification/findings/cometbft-version-of-other-release.sh.
      client: endpoint.printable(`CometBFT, which calls itself ${node.version}`),
    }
  },
  head: async (endpoint) => (await readSync(endpoint)).latest_block_height,
  earliest: async (endpoint) => Math.max(1, (await readSync(endpoint)).earliest_block_height),
  async isSyncing(endpoint) {
    const sync = await readSync(endpoint)
    // Without a block, a node does not tell the height at which its chain begins.
    return sync.catching_up || sync.latest_block_height === 0
  },
  headers: (endpoint, heights) => Promise.all(heights.map((each) => readHeader(endpoint, each))),
  outcomes: (endpoint, headers) => Promise.all(headers.map((each) => readOutcomes(endpoint, each))),
  async submit(endpoint, transactions) {
    // broadcast_tx_async would answer code 0 for a transaction that the application refuses.
    const calls = transactions.map(({ wire }) => ['broadcast_tx_sync', { tx: wire }] as const)
    return (await endpoint.send(calls)).map((reply) =>
      'kind' in reply ? { kind: 'limited', text: reply.words } : classifyReply(endpoint, reply),
    )
  },
}

async function readSync(endpoint: Endpoint) {
  return (await endpoint.read(Status, 'status', {})).sync_info
}

async function readHeader(endpoint: Endpoint, height: number): Promise<Header> {
  const range = { minHeight: String(height), maxHeight: String(height) }
  const [meta] = (await endpoint.read(Metas, 'blockchain', range)).block_metas
  if (meta.header.height !== height)
    throw new RpcError('malformed', 'blockchain: the node returned a different block')
  const parent = meta.header.last_block_id.hash
  return { height, hash: meta.block_id.hash, parent, transactions: meta.num_txs, gas: null }
}

async function readOutcomes(endpoint: Endpoint, header: Header): Promise<readonly Outcome[]> {
  // The results are read first, because a node may store them later than the block.
  const results = await endpoint.read(Results, 'block_results', { height: String(header.height) })
  if (results.height !== header.height)
    throw new RpcError('malformed', 'block_results: the node returned a different block')
  return (await readBlockTransactions(endpoint, header)).map(({ id }, index) => {
    const result = results.txs_results?.[index]
    if (result === undefined) throw new RpcError('malformed', 'block_results: too few results')
    return { id, failure: describeFailure(endpoint, result) }
  })
}

/**
 * Reads a block's transactions without their results, and reports each as a success.
 * @throws {RpcError}
 */
export async function readBlockTransactions(
  endpoint: Endpoint,
  header: Header,
): Promise<readonly Outcome[]> {
  const { block, block_id } = await endpoint.read(Block, 'block', { height: String(header.height) })
  if (block_id.hash !== header.hash)
    throw new RpcError('malformed', 'block: the node returned a different hash')
  return block.data.txs.map((tx) => ({
    id: hashTransaction(Buffer.from(tx, 'base64')),
    failure: null,
  }))
}

async function mustKeepResults(endpoints: readonly Endpoint[]): Promise<void> {
  for (const endpoint of endpoints) {
    const read = await endpoint.read(z.unknown(), 'block_results', {}).catch(catchRpcError)
    if (!(read instanceof RpcError) || !read.message.includes('not persisting')) continue
    const expected =
      'nodes that keep transaction results (set storage.discard_abci_responses to false)'
    throw ChainInputError.of('endpoints', expected, `${endpoint.name}, which discards them`)
  }
}

/**
 * Creates a source of `key=value` transactions for CometBFT's example application. No two are
 * equal, in this run or another.
 */
export function createKvstoreSource(bytes: number): Source {
  const run = randomBytes(8).toString('hex')
  let made = 0
  return {
    begin: () => Promise.resolve(null),
    next() {
      const text = `${made % KEYS}=${run}-${made}`.padEnd(bytes, '.')
      return { sender: made++, nonce: 0, ...encode(Buffer.from(text)) }
    },
    giveBack: () => undefined,
  }
}

function encode(bytes: Buffer): Encoded {
  return { id: hashTransaction(bytes), wire: bytes.toString('base64'), bytes: bytes.length }
}

function hashTransaction(bytes: Buffer): string {
  return hash('sha256', bytes, 'base64')
}

function describeFailure(
  endpoint: Endpoint,
  { code, codespace, log }: z.infer<typeof Result>,
): string | null {
  if (code === 0) return null
  const name = endpoint.printable(`${codespace} code ${code}`.trim())
  return log === '' ? name : `${name}: ${maskNumbers(endpoint.printable(log))}`
}

function classifyReply(endpoint: Endpoint, reply: Reply): Answer {
  if ('error' in reply) return classifySubmitError(reply.error, ERRORS)
  const { data } = Result.safeParse(reply.result)
  if (data === undefined) throw new RpcError('malformed', 'broadcast_tx_sync: no result')
  const text = describeFailure(endpoint, data)
  if (text === null) return { kind: 'accepted' }
  const kind = data.codespace === 'sdk' ? SDK_CODES[data.code] : undefined
  return { kind: kind ?? (/mempool is full/i.test(data.log) ? 'full' : 'invalid'), text }
}
