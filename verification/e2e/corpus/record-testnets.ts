import { TEST_ACCOUNT } from '@shardnet/operator/api'
import { until } from '@shardnet/node/until'
import { type Hex, Secp256k1, TxEnvelopeEip1559 } from 'ox'
import { z } from 'zod'
import type { Ethereum, Expectation } from './expectations.ts'
import { callRpc, readHeight, sendEthereumTransaction, type Workplace } from './workplace.ts'

const EPOCH_BLOCKS = 20
const SMALL = `--set genesis.accountsPerShard=100 --set protocol.epochBlocks=${EPOCH_BLOCKS}`
const CELLS = [{ cell: 'note', from: '0/1', value: Buffer.from('hello').toString('hex') }]
/** An account that the genesis does not fund. */
const NEW_ACCOUNT = 'aa'.padStart(64, '0')
/** Creates a contract that returns a count. A call with data first raises it and emits a log. */
const COUNTER = '0x60188060095f395ff33615600f575f546001015f555f5fa05b5f545f5260205ff3'

const Indexed = z.object({
  status: z.literal('executed'),
  result: z.string(),
  height: z.int(),
  blockHash: z.string(),
})

/** Records a testnet with payments and a cell, which was resharded from three shards to two. */
export async function recordPayments(place: Workplace): Promise<Expectation<'testnet'>> {
  await place.up('pay', ['--shards 3 --mode dense', SMALL])
  const before = await send(place, 'pay', [
    '--from 0/1 --to 1/1 --amount 81',
    `--from 0/2 --to ${NEW_ACCOUNT} --amount 500`,
    'put --from 0/1 --cell note --value hello',
  ])
  await place.run('scale 2 --name pay')
  const after = await send(place, 'pay', ['--from 2/2 --to 1/1 --amount 5'])
  const accounts = ['0/1', '0/2', '1/1', '2/2', NEW_ACCOUNT]
  const read = await readTestnet(place, { name: 'pay', shards: 2, accounts }, [...before, ...after])
  await place.down('pay')
  return { ...read, cells: CELLS }
}

/** Records a testnet without a dealer. */
export async function recordDistributedKeys(place: Workplace): Promise<Expectation<'testnet'>> {
  await place.up('keys', ['--shards 1 --set genesis.keys=Distributed', SMALL])
  const ids = await send(place, 'keys', ['--from 0/1 --to 0/2 --amount 5'])
  const read = await readTestnet(place, { name: 'keys', shards: 1, accounts: ['0/1', '0/2'] }, ids)
  await place.down('keys')
  return read
}

/** Records a testnet with a contract on each of two Ethereum chains. */
export async function recordEthereum(place: Workplace): Promise<Expectation<'testnet'>> {
  const { url } = await place.up('evm', ['--evm-chains 2 --mode dense', SMALL])
  const chains = [await useChain(url, 0), await useChain(url, 1)]
  const ids = await send(place, 'evm', ['--from 0/1 --to 1/1 --amount 10'])
  const read = await readTestnet(place, { name: 'evm', shards: 2, accounts: ['0/1', '1/1'] }, ids)
  await place.down('evm')
  const calls = chains.flatMap((each) => each.calls)
  return { ...read, ethereum: { calls, next: chains.flatMap((each) => each.next) } }
}

/** Records the snapshots of both shards of a testnet, which have its payments and its cell. */
export async function recordSnapshots(place: Workplace): Promise<Expectation<'snapshots'>> {
  const { url, networkId } = await place.up('pay', ['--mode dense', SMALL])
  await send(place, 'pay', ['--from 0/1 --to 1/1', 'put --from 0/1 --cell note --value hello'])
  const balances = await place.readBalances('pay', ['0/1', '1/1'])
  const heights = await Promise.all([0, 1].map((shard) => readHeight(url, shard)))
  for (const [shard, height] of heights.entries())
    await until(
      'two epochs',
      async () => (await readHeight(url, shard)) > height + 2 * EPOCH_BLOCKS,
    )
  await place.down('pay')
  const files: Expectation<'snapshots'>['files'] = {}
  for (const shard of heights.keys()) {
    const file = `shard-${shard}.snapshot.gz`
    await place.run(`snapshot export ${shard}/0 ${file} --name pay`)
    files[file] = (await place.ask(`snapshot verify ${file} --genesis ${networkId}`)).fields
  }
  return { kind: 'snapshots', networkId, files, balances, cells: CELLS }
}

/** Records the dump of a running testnet. */
export async function recordDump(place: Workplace): Promise<Expectation<'dump'>> {
  const { networkId } = await place.up('pay', ['--mode dense', SMALL])
  await place.run('dump pay --out dump')
  await place.down('pay')
  return { kind: 'dump', files: { 'dump/status.json': { name: 'pay', networkId } } }
}

/** Sends transactions in turn, and returns their ids. */
async function send(place: Workplace, name: string, all: readonly string[]): Promise<string[]> {
  const ids = []
  for (const flags of all) {
    const { fields } = await place.ask(`send ${flags} --name ${name}`)
    ids.push(z.string().parse(fields['id']))
  }
  return ids
}

async function readTestnet(
  place: Workplace,
  { name, shards, accounts }: { name: string; shards: number; accounts: readonly string[] },
  ids: readonly string[],
): Promise<Expectation<'testnet'>> {
  const { url, networkId } = await place.readStatus(name)
  const readIndexed = async (id: string) =>
    Indexed.safeParse(await callRpc(url, 'shardnet_getTransaction', { id })).data
  const transactions = await Promise.all(
    ids.map(async (id) => ({ id, ...(await until('the index', () => readIndexed(id))) })),
  )
  const heights = await Promise.all(Array.from({ length: shards }, (_, at) => readHeight(url, at)))
  const balances = await place.readBalances(name, accounts)
  return { kind: 'testnet', name, networkId, heights, balances, cells: [], transactions }
}

/** Deploys the counter and raises it once. The transaction that raises it again is not sent. */
async function useChain(testnetUrl: string, chain: number): Promise<Ethereum> {
  const url = `${testnetUrl}/evm/${chain}`
  const chainId = Number(await callRpc(url, 'eth_chainId', []))
  const sign = (nonce: bigint, fields: { data: Hex.Hex; to?: Hex.Hex }): string => {
    const fees = { gas: 500_000n, maxFeePerGas: 10n ** 11n, maxPriorityFeePerGas: 1n }
    const envelope = TxEnvelopeEip1559.from({ chainId, nonce, ...fees, ...fields })
    const payload = TxEnvelopeEip1559.getSignPayload(envelope)
    const signature = Secp256k1.sign({ payload, privateKey: TEST_ACCOUNT.privateKey })
    return TxEnvelopeEip1559.serialize(envelope, { signature })
  }
  const created = await sendEthereumTransaction(url, sign(0n, { data: COUNTER }))
  const to = z.templateLiteral(['0x', z.string()]).parse(created.contractAddress)
  const raised = await sendEthereumTransaction(url, sign(1n, { to, data: '0x01' }))
  const questions: readonly (readonly [string, ...unknown[]])[] = [
    ['eth_chainId'],
    ['eth_getBlockByNumber', '0x0', false],
    ['eth_getBlockByNumber', raised.blockNumber, true],
    ['eth_getTransactionReceipt', created.transactionHash],
    ['eth_getTransactionReceipt', raised.transactionHash],
    ['eth_getLogs', { address: to, fromBlock: '0x0', toBlock: raised.blockNumber }],
    ['eth_getCode', to, 'latest'],
    ['eth_call', { to }, created.blockNumber],
    ['eth_call', { to }, 'latest'],
    ['eth_getBalance', TEST_ACCOUNT.address, 'latest'],
  ]
  const calls = await Promise.all(
    questions.map(async ([method, ...params]) => {
      return { chain, method, params, result: await callRpc(url, method, params) }
    }),
  )
  const result = `0x${'2'.padStart(64, '0')}`
  return { calls, next: [{ chain, raw: sign(2n, { to, data: '0x01' }), call: { to }, result }] }
}
