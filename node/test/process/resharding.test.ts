import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { bytesOfHash, hexOf, must } from '@shardnet/protocol/primitives'
import {
  deriveAccountAddress,
  drainRound,
  shardOfKey,
  computeTransactionId,
} from '@shardnet/protocol/wire'
import { AccountSigner, connect } from '@shardnet/client'
import { createPortableTrust } from '@shardnet/client/trust'
import { verifyAccount, verifyCell, verifyDrain } from '@shardnet/client/proofs'
import { RpcCallError, RpcClient } from '@shardnet/client/rpc'
import { accountSeed, accountSlot, computeNetworkId } from '@shardnet/client/genesis'
import { formatAddressBook } from '../../src/config/node-config.ts'
import { deriveOwnerSeed } from '../../src/config/validator-keys.ts'
import { ProcessTestnet, type TestValidator } from './testnet.ts'
import type { Status } from './status.ts'
import { until, WAIT_MS } from '../until.ts'

// One history in several steps: two shards become one.

const ACCOUNTS = 10_000
const BALANCE = 1_000_000

/** Enough for a new cell. */
const FEE = 100
const VALUE = Uint8Array.of(4, 2)

let parent = ''
let old: ProcessTestnet
let next: ProcessTestnet

before(async () => {
  parent = await mkdtemp(join(tmpdir(), 'shardnet-resharding-'))
  const size = { shards: 2, validatorsPerShard: 4, accountsPerShard: ACCOUNTS }
  old = await ProcessTestnet.create(parent, size)
  next = await ProcessTestnet.create(parent, { shards: 1, validatorsPerShard: 4, predecessor: old })
})

after(async () => {
  await Promise.all([old.end(), next.end()])
  await rm(parent, { recursive: true, force: true })
})

const clientOf = ({ http }: TestValidator) => new RpcClient(http, { timeoutMs: WAIT_MS })
const seatsOf = ({ seats }: ProcessTestnet, shard: number) =>
  seats.filter((one) => one.shard === shard)
const sourceOf = (seat: TestValidator) => ({ client: clientOf(seat), timeoutMs: WAIT_MS })
const termsOf = (nonce: number) => ({ nonce, validUntil: 5_000, fee: FEE })

/** Resolves when the status of each validator has been as wanted. */
async function untilEach(seats: readonly TestValidator[], isWanted: (status: Status) => boolean) {
  for (const seat of seats)
    await until(String(isWanted), () => clientOf(seat).status(), { holds: isWanted, everyMs: 25 })
}

const isReady = ({ notReady }: Status) => notReady === null

function accountOf({ genesis }: ProcessTestnet, shard: number, index: number) {
  const seed = accountSeed('test', shard, index)
  const signer = new AccountSigner(computeNetworkId(genesis), seed, accountSlot(shard, 2, index))
  return {
    signer,
    address: deriveAccountAddress(signer.slot, signer.key),
    cell: signer.ownCell('note'),
  }
}

function requestOf(
  attempt: number,
  isCancel = false,
  seed = deriveOwnerSeed(old.rootSecret).reveal(),
) {
  const successor = isCancel ? null : { networkId: computeNetworkId(next.genesis), shards: 1 }
  return new AccountSigner(computeNetworkId(old.genesis), seed, 0).reshardRequest({
    attempt,
    successor,
  })
}

/** The name of the refusal, or of the result. */
async function send(testnet: ProcessTestnet, shard: number, bytes: Uint8Array): Promise<string> {
  try {
    await clientOf(testnet.seat(shard, 0)).sendTransaction(bytes)
  } catch (error) {
    if (!(error instanceof RpcCallError) || error.failure.kind !== 'rpc') throw error
    const code: unknown = Reflect.get(Object(error.failure.data), 'code')
    if (typeof code === 'string') return code
  }
  const id = computeTransactionId(bytesOfHash(computeNetworkId(testnet.genesis)), bytes)
  const options = { timeoutMs: WAIT_MS }
  const client = await connect(
    seatsOf(testnet, shard).map(({ http }) => http),
    options,
  )
  return must((await client.follow({ id, shard }, options)).result, 'a result')
}

/** Account 0/1 pays 1/1. */
function paymentOf(testnet: ProcessTestnet, nonce: number): Uint8Array {
  const payee = { address: accountOf(testnet, 1, 1).address, amount: 7 }
  return accountOf(testnet, 0, 1).signer.transfer(termsOf(nonce), [payee])
}

/** What the light client proves of payer, payee and cell, or why it does not. */
async function proved(
  testnet: ProcessTestnet,
  validator = 0,
  trust = createPortableTrust(testnet.genesis),
) {
  const payer = accountOf(testnet, 0, 1)
  const payee = accountOf(testnet, 1, 1)
  const at = (key: Uint8Array) =>
    sourceOf(testnet.seat(shardOfKey(key, testnet.genesis.shards), validator))
  const accounts = [payer, payee].map(async ({ address }) => {
    const found = await verifyAccount(address, trust, at(address))
    return found.kind === 'invalid'
      ? found.code
      : [found.account?.balance, found.account?.nonceBase]
  })
  const cell = await verifyCell(payee.cell, trust, at(payee.cell))
  return [...(await Promise.all(accounts)), cell.kind === 'invalid' ? cell.code : hexOf(cell.value)]
}

const afterPayments = (count: number) => [
  [BigInt(BALANCE - (7 + FEE) * count), count],
  [BigInt(BALANCE + 7 * count - FEE), 1],
  hexOf(VALUE),
]

/** Sends a payment, and waits until its payee has it. */
async function pay(testnet: ProcessTestnet, nonce: number): Promise<void> {
  assert.equal(await send(testnet, 0, paymentOf(testnet, nonce)), 'OK')
  await until('the payment is proved', () => proved(testnet), {
    holds: (seen) => isDeepStrictEqual(seen, afterPayments(nonce + 1)),
  })
}

test('a successor stands by only while it reaches its predecessor and its committee', async () => {
  const first = next.seat(0, 0)
  await next.start(first)
  await untilEach([first], ({ standby }) =>
    /genesis has not arrived.*unreachable/.test(`${standby?.waitsFor}`),
  )
  await old.startAll()
  await untilEach([first], ({ standby }) => /connected to 0 of the 2/.test(`${standby?.waitsFor}`))
  await next.startAll()
  await untilEach(next.seats, ({ standby }) => standby?.phase === 'standingBy')
  const client = clientOf(first)
  assert.partialDeepStrictEqual(await client.status(), { accounts: null, inherited: null })
  assert.deepEqual(
    [(await client.get('/livez')).ok, (await client.get('/readyz')).ok],
    [true, false],
  )
  assert.match((await client.get('/metrics')).text, /^shardnet_standby\{.*\} 1$/m)
  const { parameters } = await client.call('shardnet_getNetwork', {})
  assert.equal(parameters.predecessor, computeNetworkId(old.genesis))
  await assert.rejects(client.account(hexOf(accountOf(next, 0, 1).address)), /standby: /)
  assert.equal(await send(next, 0, paymentOf(next, 0)), 'NOT_VOTING')
})

test('the old network executes a put and a payment, and refuses invalid resharding requests', async () => {
  await untilEach(old.seats, isReady)
  const { signer, cell } = accountOf(old, 1, 1)
  const put = signer.cellTransaction(termsOf(0), { kind: 'put', cell, value: VALUE })
  assert.equal(await send(old, 1, put), 'OK')
  await pay(old, 0)
  assert.equal(await send(old, 0, requestOf(1, false, accountSeed('test', 0, 1))), 'NOT_OWNER')
  assert.equal(await send(old, 0, requestOf(1).fill(7, -40, -30)), 'BAD_SIGNATURE')
  assert.equal(await send(old, 0, requestOf(2)), 'NONCE_AHEAD')
  assert.equal((await clientOf(old.seat(0, 0)).status()).drain, null)
})

test('with a shard dead the drain names it, and a cancel lets the others go on', async () => {
  await Promise.all(seatsOf(old, 1).map((seat) => old.kill(seat)))
  await untilEach(next.seats, ({ standby }) =>
    /predecessor's shard 1 answer/.test(`${standby?.waitsFor}`),
  )
  assert.equal(await send(old, 0, requestOf(1)), 'OK')
  await untilEach(
    seatsOf(old, 0),
    ({ drain }) => drain?.round === 'stopped' && drain.waitsFor[0] === 1,
  )
  assert.equal(await send(old, 0, paymentOf(old, 1)), 'RESHARDING')
  assert.equal(await send(old, 0, requestOf(1)), 'NONCE_USED')
  assert.equal(await send(old, 0, requestOf(1, true)), 'OK')
  await old.startAll()
  await untilEach(old.seats, (status) => status.drain?.round === 'open' && isReady(status))
  await pay(old, 1)
  await untilEach(next.seats, ({ standby }) => standby?.phase === 'standingBy')
})

test('after the decision the successor proves the inherited state, and the old network no longer does', async (t) => {
  // Away for the whole resharding.
  await next.kill(next.seat(0, 3))
  const present = next.seats.slice(0, 3)
  const startMs = performance.now()
  assert.equal(await send(old, 0, requestOf(2)), 'OK')
  await untilEach([old.seat(0, 0)], ({ drain }) => drain?.round === 'decided')
  const drainMs = performance.now() - startMs
  await untilEach(present, isReady)
  t.diagnostic(
    `decided after ${drainMs | 0} ms, ready after ${(performance.now() - startMs) | 0} ms`,
  )
  assert.deepEqual(await proved(next), afterPayments(2))
  assert.equal(await send(next, 0, paymentOf(next, 1)), 'NONCE_USED')
  assert.equal(await send(next, 0, paymentOf(old, 2)), 'WRONG_NETWORK')
  const { dataDirectory } = next.seat(0, 0)
  const kept: unknown = JSON.parse(await readFile(join(dataDirectory, 'inherited.json'), 'utf8'))
  // With the fee accounts of both old shards.
  const inherited = { accounts: 2 * ACCOUNTS + 2, cells: 1, balance: `${2 * ACCOUNTS * BALANCE}` }
  assert.partialDeepStrictEqual(kept, { format: 1, attempt: 2, ...inherited })
  const status = await clientOf(next.seat(0, 0)).status()
  assert.deepEqual(status.inherited, { ...inherited, balance: BigInt(inherited.balance) })
  assert.equal(status.standby, null)
  for (const seat of present) assert.match(next.logOf(seat), /"from":"copy"/)

  assert.deepEqual(await proved(old), ['resharded', 'resharded', 'resharded'])
  const stale = await verifyAccount(
    accountOf(old, 0, 1).address,
    createPortableTrust(next.genesis),
    sourceOf(old.seat(0, 0)),
  )
  assert.partialDeepStrictEqual(stale, { code: 'wrongCommittee' })
  const found = await verifyDrain(0, createPortableTrust(old.genesis), sourceOf(old.seat(0, 0)))
  assert(found.kind === 'proved')
  assert.partialDeepStrictEqual(found.drain, { attempt: 2, round: drainRound.decided })
  const block = await clientOf(old.seat(0, 0)).call('shardnet_getBlock', {
    height: found.header.height,
  })
  assert.equal(block?.executed.drain?.round, 'decided')
  assert.equal(await send(old, 0, requestOf(2, true)), 'NONCE_USED')
  assert.match(old.logOf(old.seat(1, 0)), /resharding: round drained/)
})

test('without the predecessor, a late validator joins, a killed one restarts and a wiped one observes', async () => {
  await old.end()
  const killed = next.seat(0, 1)
  const wiped = next.seat(0, 2)
  const late = next.seat(0, 3)
  await next.start(late)
  await untilEach([late], isReady)
  assert.equal((await clientOf(late).status()).inherited, null)
  await Promise.all([next.kill(killed), next.kill(wiped)])
  assert.ok(!existsSync(join(killed.dataDirectory, 'inheritance')), 'the fetched files are gone')
  await rm(wiped.dataDirectory, { recursive: true })
  await next.startAll()
  // No quorum without the votes of the late and the killed one.
  await pay(next, 2)
  await untilEach([wiped], ({ notReadyCode }) => notReadyCode === 'observing')
  assert.equal((await clientOf(killed).status()).inherited?.cells, 1)
  const { executedHeight } = await clientOf(next.seat(0, 0)).status()
  await untilEach([wiped], (status) => status.executedHeight >= executedHeight)
  assert.deepEqual(await proved(next, wiped.validator), afterPayments(3))
})

/** Makes the older of two snapshots so long that the default budget has no room for a third. */
async function useUpBudget({ dataDirectory }: TestValidator): Promise<string> {
  const folder = join(dataDirectory, 'snapshot')
  const [older = ''] = (await readdir(folder)).toSorted()
  // One snapshot of 20,000 accounts stays, and half as much for the log.
  await truncate(join(folder, older), 8 * 2 ** 30 - 1.5 * 64 * 2 * ACCOUNTS)
  return older
}

test('a used-up disk budget holds no drain up, and a kill before the first block loses nothing', async () => {
  await next.end()
  const protocol = { epochBlocks: 3, idleBlockIntervalMs: 300 }
  const size = { shards: 1, validatorsPerShard: 4 }
  old = await ProcessTestnet.create(parent, { ...size, accountsPerShard: 2 * ACCOUNTS, protocol })
  next = await ProcessTestnet.create(parent, { ...size, predecessor: old })
  const full = old.seat(0, 3)
  await old.startAll()
  const snapshots = () => readdir(join(full.dataDirectory, 'snapshot'))
  do {
    if (full.child === null) await old.start(full)
    await until('two snapshots', snapshots, { holds: isTwo, everyMs: 25 })
    await old.stop(full)
  } while (!isTwo(await snapshots()))
  const huge = await useUpBudget(full)
  await old.start(full)
  await until('the long snapshot is gone', snapshots, { holds: (names) => !names.includes(huge) })
  assert.equal(await send(old, 0, requestOf(1)), 'OK')

  const book = formatAddressBook([{ shard: 0, validator: 3, address: full.http }])
  const quorum = next.seats.slice(0, 3)
  await writeFile(join(next.folder, 'predecessor.json'), '')
  // One at a time, so that there is no block.
  for (const seat of quorum) {
    await next.start(seat)
    if (seat.validator === 0) {
      await untilEach([seat], ({ standby }) => /names no validator/.test(`${standby?.waitsFor}`))
      await writeFile(join(next.folder, 'predecessor.json'), book)
    }
    await untilEach([seat], ({ inherited }) => inherited?.accounts === 2 * ACCOUNTS)
    await next.kill(seat)
  }
  assert.notEqual(full.child, null)
  await old.end()
  await rm(join(next.seat(0, 0).dataDirectory, 'state'), { recursive: true })
  await Promise.all(quorum.map((seat) => next.start(seat)))
  await untilEach(quorum, isReady)
})

function isTwo(names: readonly string[]): boolean {
  return names.filter((name) => name.endsWith('.state')).length === 2
}
