import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { auditTestnet } from '@shardnet/audit'
import { AccountSigner, connect, type Testnet } from '@shardnet/client'
import { createPortableTrust } from '@shardnet/client/trust'
import { fetchGenesis, verifyAccount, verifyCell, verifyTransaction } from '@shardnet/client/proofs'
import {
  RpcCallError,
  RpcClient,
  rpcMethods,
  type RpcMethod,
  type RpcParams,
} from '@shardnet/client/rpc'
import { accountSeed, accountSlot, computeNetworkId } from '@shardnet/client/genesis'
import { readCellProof, verifyCellProof } from '@shardnet/protocol/ledger'
import {
  bytesOfHash,
  bytesOfHex,
  decodeWith,
  type Hash,
  hexOf,
  must,
} from '@shardnet/protocol/primitives'
import {
  deriveAccountAddress,
  type CellOperation,
  computeDealId,
  computeTransactionId,
} from '@shardnet/protocol/wire'
import { exportSnapshot, importSnapshot } from '../../src/host/snapshot/offline.ts'
import { ask, ProcessTestnet } from './testnet.ts'
import { until, WAIT_MS } from '../until.ts'

const ACCOUNTS = 20

let parent = ''
let testnet: ProcessTestnet
let whole: Testnet
let clients: RpcClient[] = []
const nonces = new Map<number, number>()

before(async () => {
  parent = await mkdtemp(join(tmpdir(), 'shardnet-rpc-'))
  const size = { shards: 1, validatorsPerShard: 4, accountsPerShard: ACCOUNTS }
  testnet = await ProcessTestnet.create(parent, { ...size, protocol: { epochBlocks: 20 } })
  clients = testnet.seats.map(({ http }) => new RpcClient(http))
  await testnet.startAll()
  whole = await connect(
    testnet.seats.map(({ http }) => http),
    { timeoutMs: WAIT_MS },
  )
})

after(async () => {
  await testnet.end()
  await rm(parent, { recursive: true, force: true })
})

function signerOf(index: number): AccountSigner {
  const seed = accountSeed('test', 0, index)
  return new AccountSigner(computeNetworkId(testnet.genesis), seed, accountSlot(0, 1, index))
}

function nextNonceOf(index: number): number {
  const nonce = nonces.get(index) ?? 0
  nonces.set(index, nonce + 1)
  return nonce
}

/** Sends an operation of an account to a validator; the id of the transaction. */
async function send(index: number, operation: CellOperation, validator = 0): Promise<Hash> {
  const terms = { nonce: nextNonceOf(index), validUntil: 5_000, fee: 100 }
  return sendBytes(signerOf(index).cellTransaction(terms, operation), validator)
}

async function sendBytes(bytes: Uint8Array, validator = 0): Promise<Hash> {
  const client = must(clients[validator], 'a client')
  // A busy machine may be late with an answer: the same bytes again do no harm.
  await until('a validator takes the transaction', () => isTaken(client, bytes))
  return computeTransactionId(bytesOfHash(computeNetworkId(testnet.genesis)), bytes)
}

/** Whether the validator has the transaction, now or from an earlier attempt. */
async function isTaken(client: RpcClient, bytes: Uint8Array): Promise<boolean> {
  try {
    await client.sendTransaction(bytes)
    return true
  } catch (error) {
    if (!(error instanceof RpcCallError)) throw error
    if (error.failure.kind !== 'rpc') return false
    const code: unknown = Reflect.get(Object(error.failure.data), 'code')
    if (code === 'NONCE_TAKEN' || code === 'NONCE_USED') return true
    // Our own nonce is right, so everything else that the API refuses is a mistake of the test.
    assert.notEqual(error.failure.code, -32_001, error.message)
    return false
  }
}

async function outcomeOf(id: string) {
  const { result, read, height } = await whole.follow({ id, shard: 0 }, { timeoutMs: WAIT_MS })
  return { result, read: read === null ? null : bytesOfHex(read), height: must(height, 'a height') }
}

async function execute(index: number, operation: CellOperation, validator = 0) {
  const { result, read } = await outcomeOf(await send(index, operation, validator))
  return { result, read: read === null ? null : Buffer.from(read).toString() }
}

/**
 * A deal of the accounts `first` and `first + 1`, which nothing else uses, with so many locks of
 * 5; its id, and that of its last lock.
 */
async function sendDeal(first: number, locks: number): Promise<{ deal: string; lock: string }> {
  const client = must(clients[0], 'a client')
  const signers = [signerOf(first), signerOf(first + 1)]
  const payers = signers.map(({ slot, key }) => ({
    address: deriveAccountAddress(slot, key),
    amount: 5,
  }))
  const deadline = (await client.status()).executedHeight + 1_000
  const terms = { payers, payees: payers, deadline, firstNonce: 0, payload: new Uint8Array(0) }
  let lock = ''
  for (const [index, signer] of signers.slice(0, locks).entries())
    lock = await sendBytes(signer.lock({ nonce: 0, validUntil: 5_000, fee: 100 }, { terms, index }))
  return { deal: hexOf(computeDealId(bytesOfHash(computeNetworkId(testnet.genesis)), terms)), lock }
}

const cell = () => signerOf(0).ownCell('register')
const one = Buffer.from('one')
const two = Buffer.from('two')

// The escrow stays open for the restarts and the snapshot below.
test('the metrics show an escrow that waits for a payer, and the supply includes it', async () => {
  await sendDeal(16, 1)
  const valueOf = await until('metrics of an escrow', async () => {
    const { text } = await must(clients[0], 'a client').get('/metrics', { timeoutMs: WAIT_MS })
    const read = (name: string) =>
      Number(new RegExp(`^shardnet_ledger_${name}\\{.* (\\S+)$`, 'm').exec(text)?.[1])
    return read('escrows_amount') > 0 && read('oldest_escrow_age_seconds') > 0 ? read : null
  })
  assert.deepEqual(['escrows', 'escrows_amount', 'supply_amount'].map(valueOf), [
    1,
    5,
    ACCOUNTS * 1_000_000,
  ])
})

test('what one client wrote another one reads through another validator', async () => {
  const get = { kind: 'get', cell: cell() } as const
  assert.deepEqual(await execute(1, get, 1), { result: 'OK', read: '' })
  const put = { kind: 'put', cell: cell(), value: one } as const
  assert.deepEqual(await execute(0, put), { result: 'OK', read: null })
  assert.deepEqual(await execute(1, get, 2), { result: 'OK', read: 'one' })
})

test('of many that compare with the same value exactly one writes', async () => {
  const racers = Array.from({ length: 8 }, (_, i) => 2 + i)
  const ids = await Promise.all(
    racers.map((index) =>
      send(
        index,
        { kind: 'compareAndSet', cell: cell(), expected: one, value: Buffer.of(index) },
        index % 4,
      ),
    ),
  )
  const results = await Promise.all(ids.map(async (id) => (await outcomeOf(id)).result))
  const winners = racers.filter((_, i) => results[i] === 'OK')
  assert.equal(winners.length, 1, results.join())
  assert.equal(results.filter((result) => result === 'CAS_MISMATCH').length, 7)
  const { read } = await execute(0, { kind: 'get', cell: cell() })
  assert.equal(read, String.fromCharCode(must(winners[0], 'a winner')))
})

test('the value that a get read is proved by its receipt to somebody who knows only the genesis', async () => {
  await execute(0, { kind: 'put', cell: cell(), value: two })
  const id = await send(1, { kind: 'get', cell: cell() }, 3)
  const source = { client: must(clients[2], 'a client'), timeoutMs: WAIT_MS }
  const question = { id, receipt: false, fromHeight: (await outcomeOf(id)).height }
  await until('the transaction', () => source.client.call('shardnet_getTransaction', question))
  const verdict = await verifyTransaction(id, createPortableTrust(testnet.genesis), source)
  assert.ok(verdict.kind === 'proved')
  assert.deepEqual([verdict.result, Buffer.from(must(verdict.read, 'a read'))], ['OK', two])
})

test('one validator proves state of a later epoch from the genesis hash, busy or idle', async () => {
  const source = { client: must(clients[3], 'a client'), timeoutMs: WAIT_MS, ageMsMax: WAIT_MS }
  const genesis = await fetchGenesis(computeNetworkId(testnet.genesis), source)
  assert.ok(genesis.kind === 'trusted')
  const trust = createPortableTrust(genesis.genesis)
  const { slot, key } = signerOf(12)
  await until('a proof of a later epoch', async () => {
    const [verdict] = await Promise.all([
      verifyAccount(deriveAccountAddress(slot, key), trust, source),
      execute(12, { kind: 'get', cell: cell() }),
    ])
    assert.ok(verdict.kind === 'proved' && verdict.account !== null)
    const { balance, nonceBase } = verdict.account
    assert.equal(Number(balance), 1_000_000 - 100 * nonceBase)
    return verdict.header.epoch > 0 && nonceBase > 0 ? verdict : null
  })
  const verdict = await verifyCell(cell(), trust, source)
  assert.ok(verdict.kind === 'proved' && two.equals(verdict.value))
})

test('a cell is shown with a proof under the state root of a certified header', async () => {
  const client = must(clients[1], 'a client')
  const verdict = await until('a proof of the cell', async () => {
    const reply = await client.call('shardnet_getCell', { key: hexOf(cell()), proof: true })
    const proof = decodeWith(bytesOfHex(must(reply?.proof, 'a proof')), readCellProof)
    assert.ok(reply !== null && proof.kind === 'value')
    // One validator's state may be behind what the others agreed on.
    if (!two.equals(reply.value)) return null
    const root = await stateRootAt(client, reply.height)
    return root === null ? null : verifyCellProof(proof.value, cell(), root as Hash)
  })
  assert.ok(verdict.kind === 'proved')
  assert.deepEqual(Buffer.from(verdict.value), two)
})

test('every method answers what the table of methods says, and no field more', async () => {
  const seat = testnet.seat(0, 1)
  const signer = signerOf(0)
  const id = await send(0, { kind: 'put', cell: cell(), value: two }, 1)
  const { height } = await outcomeOf(id)
  const terms = { nonce: nextNonceOf(0), validUntil: 5_000, fee: 100 }
  const transaction = signer.cellTransaction(terms, { kind: 'get', cell: cell() })
  const { deal, lock } = await sendDeal(18, 2)
  const params: { readonly [M in RpcMethod]: RpcParams<M> } = {
    shardnet_status: {},
    shardnet_getNetwork: {},
    shardnet_getPeers: {},
    shardnet_getAccount: {
      address: hexOf(deriveAccountAddress(signer.slot, signer.key)),
      proof: true,
    },
    shardnet_getCell: { key: hexOf(cell()), proof: true },
    shardnet_getConfigurations: {},
    shardnet_getGenesis: {},
    shardnet_getProof: { kind: 'cell', key: hexOf(cell()) },
    shardnet_getNewestHeader: {},
    shardnet_getReceipts: { batches: [{ height, index: 0 }] },
    shardnet_sendTransaction: { transaction: hexOf(transaction) },
    shardnet_getTransaction: { id: lock, fromHeight: height },
    shardnet_getDeal: { id: deal, fromHeight: height },
    shardnet_getEndpoints: {},
    shardnet_callSigned: { shard: 0, validator: 2, request: '[]' },
    shardnet_findTag: { tag: '00'.repeat(8) },
    shardnet_watch: {
      questions: [
        { address: hexOf(deriveAccountAddress(signer.slot, signer.key)), tag: '00'.repeat(8), id },
      ],
    },
    shardnet_getBlock: { height },
    shardnet_fetchCopy: { successor: '00'.repeat(32), request: '01' },
    shardnet_fetchState: { successor: '00'.repeat(32), request: '000000000000000100' },
    shardnet_getEvmBlocks: { chain: 0 },
    shardnet_getCertificate: { height: await certifiedHeightOf(must(clients[1], 'a client')) },
  }
  for (const [method, { result }] of Object.entries(rpcMethods)) {
    if (method === 'shardnet_getEvmBlocks') {
      assert.equal(await ask(seat, method, params[method]), null, 'this testnet has no chains')
      continue
    }
    // This validator may be behind those that agreed on the outcome.
    const answer = await until(`an answer to ${method}`, () =>
      ask(seat, method, Reflect.get(params, method)),
    )
    assert.deepEqual(namesIn(result.parse(answer)), namesIn(answer), method)
  }
})

test('without Ethereum chains, no snapshot is offered to a client that names no successor', async () => {
  const call = { request: '000000000000000100' }
  assert.equal((await must(clients[1], 'a client').call('shardnet_fetchState', call)).state, null)
})

test('a result, its receipt and a decision outlive kill -9, an orderly end, and a checkpoint', async () => {
  const { deal, lock } = await sendDeal(14, 2)
  const seat = testnet.seat(0, 2)
  const source = { client: must(clients[2], 'a client'), timeoutMs: WAIT_MS }
  const fromHeight = (await outcomeOf(lock)).height
  const known = async () => {
    const decision = await until('the decision of the deal', () =>
      source.client.call('shardnet_getDeal', { id: deal, fromHeight }),
    )
    const verdict = await verifyTransaction(
      lock as Hash,
      createPortableTrust(testnet.genesis),
      source,
    )
    return [decision, verdict.kind === 'proved' ? verdict.result : verdict]
  }
  const before = await known()
  assert.equal(before[1], 'LOCKED')
  // The header that proves it has to be durable before the others go.
  const { executedHeight } = await source.client.status()
  await until('the next executed block', async () =>
    (await source.client.status()).executedHeight > executedHeight ? true : null,
  )
  await Promise.all(testnet.seats.map((one) => testnet.kill(one)))
  // Alone, so that no new block can help.
  for (const end of ['stop', 'kill', 'stop'] as const) {
    await testnet.start(seat)
    const { result } = must(
      await source.client.call('shardnet_getTransaction', { id: lock }),
      'a result',
    )
    assert.deepEqual([result, await known()], ['LOCKED', before])
    await testnet[end](seat)
  }
  await testnet.startAll()
})

test('cells outlive the kill of all validators, and what each did agrees with an independent replay', async () => {
  await execute(0, { kind: 'put', cell: cell(), value: one })
  await Promise.all(testnet.seats.map((seat) => testnet.kill(seat)))
  await testnet.startAll()
  assert.deepEqual(await execute(1, { kind: 'get', cell: cell() }), { result: 'OK', read: 'one' })
  // An orderly end leaves a checkpoint; the next start reads cells from it.
  await Promise.all(testnet.seats.map((seat) => testnet.stop(seat)))
  await testnet.startAll()
  const swap = { kind: 'compareAndSet', cell: cell(), expected: one, value: two } as const
  assert.deepEqual(await execute(1, swap, 1), { result: 'OK', read: null })
  assert.deepEqual(await execute(0, { kind: 'get', cell: cell() }, 3), {
    result: 'OK',
    read: 'two',
  })
  await Promise.all(testnet.seats.map((seat) => testnet.stop(seat)))
  const { genesisFile, accountsFile, seats } = testnet
  const report = await auditTestnet({ genesisFile, accountsFile, validators: seats })
  assert.deepEqual(report.findings, [])
  assert.ok((report.perShard[0]?.results['CAS_MISMATCH'] ?? 0) >= 7)
})

test('a validator without peers starts with the state of an imported snapshot, and no vote', async () => {
  const seat = testnet.seat(0, 1)
  const { bytes, facts } = await exportSnapshot(testnet.seat(0, 3).dataDirectory, testnet.genesis)
  await rm(seat.dataDirectory, { recursive: true })
  await importSnapshot(bytes, { ...seat, networkId: facts.networkId })
  await testnet.start(seat)
  const proof = await ask(seat, 'shardnet_getProof', { kind: 'cell', key: hexOf(cell()) })
  assert.equal(proof['root'], facts.stateRoot)
  assert.partialDeepStrictEqual(await ask(seat, 'shardnet_status'), {
    executedHeight: facts.height,
    votesFromEpoch: null,
  })
})

/** The names of all fields, in the form of the value. */
function namesIn(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(namesIn)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return null
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, namesIn(field)]))
}

/** The state root that a committed header shows for an executed height; null if headers skip it. */
async function stateRootAt(client: RpcClient, height: number): Promise<string | null> {
  for (let above = height + 1; ; above++) {
    const { executed } = await until(`block ${above}`, () =>
      client.call('shardnet_getBlock', { height: above }),
    )
    if (executed.height >= height) return executed.height === height ? executed.state : null
  }
}

/** A block that its child committed has no certificate of its own. */
function certifiedHeightOf(client: RpcClient): Promise<number> {
  return until('a certified block', async () => {
    const { committedHeight: height } = await client.status()
    return (await client.call('shardnet_getCertificate', { height })) && height > 0 && height
  })
}
