import assert from 'node:assert/strict'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { ALICE, BOB, hexOf } from '@shardnet/node/evm-fixtures'
import { until } from '@shardnet/node/until'
import { type Hash, must } from '@shardnet/protocol/primitives'
import { ChainService } from '../src/evm/chain-service.ts'
import { type Disk, StoreError } from '../src/ports.ts'
import { hashOf, openSession } from './eth-chain.ts'
import { CHAIN, PARAMETERS, paymentOf, runLedger } from './evm-ledger.ts'
import { type Behaviour, startValidator } from './evm-validators.ts'
import { machineFor } from './machine.ts'

const TRUE = runLedger({ length: 12, payments: 12, value: 1 })
const DISCARDED = runLedger({ length: 12, payments: 12, value: 1_000 })
const FIRST = 'a'.repeat(64) as Hash
const SECOND = 'b'.repeat(64) as Hash
/** A predecessor whose genesis the RPC node has never seen. */
const MISSED = 'c'.repeat(64) as Hash
const BOB_WEI = 10n ** 24n
const NOT_SERVED = /^-32000 this chain is not served at present/

/** Four validators, and a data folder on which services can start one after the other. */
async function start(t: TestContext) {
  const usual = { blocks: TRUE.blocks, oldest: 1, serveState: TRUE.serveState }
  const validators = await Promise.all([0, 1, 2, 3].map(() => startValidator(t, usual)))
  const machine = machineFor(t)
  const space = { isFull: false }
  const disk: Disk = {
    ...machine.disk,
    async open(path) {
      const database = await machine.disk.open(path)
      const full = new StoreError('unavailable', 'No space left on device')
      return {
        ...database,
        write: (all) => (space.isFull ? Promise.reject(full) : database.write(all)),
      }
    },
  }
  const begin = async (ledger: readonly Hash[] = [FIRST], parameters = PARAMETERS) => {
    await machine.closeAll()
    let skippedMs = 0
    const clock = { ...machine.clock, nowMs: () => performance.now() + skippedMs }
    const host = { ...machine, clock, disk, log: () => undefined, onBlock: () => undefined }
    const service = new ChainService({ parameters, bytesMax: 2 ** 30 }, CHAIN, host)
    const shard = {
      generation: 1,
      networkId: must(ledger[0], 'an id'),
      ledger,
      isServing: true,
      shard: 0,
      shards: 1,
      validatorsPerShard: 4,
      viewTimeoutMs: 1e6,
      payloadBytesMax: 1e5,
      addresses: validators.map(({ address }) => address),
      isLedgerComplete: !ledger.includes(MISSED),
    }
    service.shards = [shard]
    const session = openSession()
    /** The result of a call, or the code and message of its error. */
    const ask = async (method: string, ...params: unknown[]) => {
      const answer = await service.call(method, params, session)
      if ('error' in answer) return `${answer.error.code} ${answer.error.message}`
      return JSON.parse(JSON.stringify(answer.result)) as unknown
    }
    const tickUntil = (
      what: string,
      holds: (report: ReturnType<ChainService['tick']>) => boolean,
    ) => until(what, () => ((skippedMs += 1_000), service.tick()), { everyMs: 10, holds })
    const reach = (number: number) =>
      tickUntil(`block ${number}`, ({ head, failure }) => head?.number === number && !failure)
    const paid = async () => BigInt(String(await ask('eth_getBalance', BOB.address))) - BOB_WEI
    return { service, session, ask, tickUntil, reach, paid }
  }
  return {
    begin,
    validators,
    space,
    folder: join(machine.folder, 'evm'),
    setAll: (behaviour: Partial<Behaviour>) => {
      for (const validator of validators) Object.assign(validator, behaviour)
    },
  }
}

test('a chain answers only once its history has a present head, and then through an outage', async (t) => {
  const { begin, setAll } = await start(t)
  setAll({ fault: 'dead' })
  const { service, ask, tickUntil, reach } = await begin()
  await tickUntil('an open history', ({ head }) => head !== null)
  for (const call of [
    ['eth_getTransactionCount', ALICE.address],
    ['eth_syncing'],
    ['eth_sendRawTransaction', hexOf(paymentOf(0, 5))],
  ] as const)
    assert.match(String(await ask(call[0], ...call.slice(1))), NOT_SERVED)
  // The events that the index catches up on are true, but old.
  setAll({ fault: undefined, blocks: TRUE.blocks.slice(0, 4), hidesHead: true })
  service.onEvent(FIRST, must(TRUE.events[3], 'an event'), false)
  await tickUntil('block 3', ({ head }) => head?.number === 3)
  assert.match(String(await ask('eth_blockNumber')), NOT_SERVED)
  setAll({ blocks: TRUE.blocks, hidesHead: false })
  await reach(12)
  setAll({ fault: 'dead' })
  for (let tick = 0; tick < 20; tick++) await reach(12)
  assert.equal(await ask('eth_getTransactionCount', ALICE.address), '0xc')
})

test('an old block that a liar and a lagging validator agree on is not served as the latest', async (t) => {
  const { begin, setAll, validators } = await start(t)
  setAll({ fault: 'dead' })
  for (const validator of validators.slice(0, 2))
    Object.assign(validator, { fault: undefined, blocks: TRUE.blocks.slice(0, 4) })
  const { ask, tickUntil, reach } = await begin()
  await tickUntil('block 3', ({ head }) => head?.number === 3)
  assert.match(String(await ask('eth_blockNumber')), /not served.*no block after 3/)
  setAll({ fault: undefined })
  await reach(12)
  assert.equal(await ask('eth_blockNumber'), '0xc')
})

const OTHER_HISTORIES = {
  'may be of an earlier generation': { had: 3, now: 12, ledger: [SECOND, MISSED] },
  'is ahead of the validators': { had: 12, now: 3, ledger: [SECOND] },
  'is behind the validators': { had: 3, now: 12, ledger: [SECOND] },
  'ends before a gap': { had: 3, now: 12, oldest: 7, ledger: [SECOND] },
  'is ahead, though of their predecessor': { had: 12, now: 3, ledger: [SECOND, FIRST] },
  'is behind, though of their predecessor': { had: 3, now: 12, ledger: [SECOND, FIRST] },
}

for (const [how, { had, now, ledger, ...rest }] of Object.entries(OTHER_HISTORIES))
  test(`the history of a discarded ledger is given up if it ${how}`, async (t) => {
    const { begin, setAll, folder } = await start(t)
    setAll({ blocks: DISCARDED.blocks.slice(0, had + 1) })
    await (await begin()).reach(had)
    setAll({ blocks: TRUE.blocks.slice(0, now + 1), ...rest })
    const { tickUntil, paid, ask } = await begin(ledger)
    await tickUntil('an answer', ({ failure }) => failure === null)
    assert.equal(await paid(), BigInt(now))
    const block = await ask('eth_getBlockByNumber', '0x1')
    assert.notEqual(Reflect.get(Object(block), 'hash'), `0x${DISCARDED.blocks[1]?.hash}`)
    const kept = ledger.length > 1 ? /^1,1-set-aside-\d{8}T[\d.]+Z$/ : /^1$/
    assert.match(readdirSync(folder).join(), kept)
  })

test('a contradiction while a chain is served leaves none of the old blocks', async (t) => {
  const { begin, setAll, folder } = await start(t)
  const { ask, service, tickUntil } = await begin()
  const hashAt3 = async () => Reflect.get(Object(await ask('eth_getBlockByNumber', '0x3')), 'hash')
  let filter: unknown
  for (const { blocks, events } of [TRUE, DISCARDED, TRUE]) {
    setAll({ blocks })
    service.onEvent(FIRST, must(events[12], 'an event'), true)
    await tickUntil('an answer', ({ failure }) => failure === null)
    assert.equal(await hashAt3(), `0x${blocks[3]?.hash}`)
    filter ??= await ask('eth_newBlockFilter')
  }
  assert.equal(await ask('eth_getFilterChanges', filter), '-32000 filter not found')
  assert.equal(readdirSync(folder).length, 3, 'both earlier histories are kept aside')
})

test('a history without its file CURRENT is set aside and fetched again', async (t) => {
  const { begin, setAll, folder } = await start(t)
  for (const number of [3, 6]) {
    setAll({ blocks: TRUE.blocks.slice(0, number + 1) })
    await (await begin()).reach(number)
  }
  setAll({ blocks: TRUE.blocks })
  const { reach, paid } = await begin()
  rmSync(join(folder, '1', 'CURRENT'))
  await reach(12)
  assert.deepEqual([await paid(), readdirSync(folder).length], [12n, 2])
})

test('a second contradiction at one block is reported, and sets nothing more aside', async (t) => {
  const { begin, folder } = await start(t)
  const { tickUntil, ask } = await begin([FIRST], { ...PARAMETERS, gasLimit: 30_000_000 })
  let reports = 0
  await tickUntil('a lasting failure', ({ failure }) => {
    reports = failure === "its history differs from the validators' at block 1" ? reports + 1 : 0
    return reports === 20
  })
  assert.match(String(await ask('eth_blockNumber')), /differs .* at block 1/)
  assert.equal(readdirSync(folder).length, 2)
})

test('what happened in a gap is unknown, and is never said not to have happened', async (t) => {
  const { begin, setAll } = await start(t)
  setAll({ blocks: TRUE.blocks.slice(0, 4) })
  const { ask, reach, tickUntil, session } = await begin()
  await reach(3)
  const payment = hexOf(paymentOf(3, 1))
  const rival = hexOf(paymentOf(9, 2))
  const waiting = [payment, rival].map((raw) => ask('eth_sendRawTransactionSync', raw, 60_000))
  const filter = await ask('eth_newFilter', {})
  await ask('eth_subscribe', 'logs', {})
  setAll({ blocks: TRUE.blocks, oldest: 6 })
  await reach(12)
  const [unknown, dropped] = await Promise.all(waiting)
  assert.match(String(unknown), /^4444 .* unknown whether this transaction ran/)
  assert.match(String(dropped), /^5 nonce too low/)
  for (const [method, param] of [
    ['eth_sendRawTransaction', payment],
    ['eth_getTransactionReceipt', hashOf(payment)],
    ['eth_getTransactionByHash', hashOf(payment)],
    ['eth_getBlockByHash', `0x${TRUE.blocks[5]?.hash}`],
    ['eth_getLogs', { fromBlock: 'earliest' }],
    ['eth_getFilterChanges', filter],
  ] as const)
    assert.match(String(await ask(method, param)), /^4444 pruned history unavailable/, method)
  assert.deepEqual(await ask('eth_getFilterChanges', filter), [])
  assert.deepEqual(await ask('eth_getLogs', { fromBlock: '0x1', toBlock: '0x3' }), [])
  const { gap } = await tickUntil('the end of the subscription', () => session.isClosedByChain)
  assert.deepEqual(gap, { first: 4, last: 6 })
})

test('a disk that is full for a moment costs no accepted transaction', async (t) => {
  const { begin, setAll, space, folder } = await start(t)
  setAll({ blocks: TRUE.blocks.slice(0, 4) })
  const { ask, reach, tickUntil } = await begin()
  await reach(3)
  const hash = await ask('eth_sendRawTransaction', hexOf(paymentOf(12, 1)))
  space.isFull = true
  setAll({ blocks: TRUE.blocks })
  await tickUntil('the failure', ({ failure }) => /No space left/.test(failure ?? ''))
  space.isFull = false
  await reach(12)
  assert.equal(Reflect.get(Object(await ask('eth_getTransactionByHash', hash)), 'hash'), hash)
  assert.deepEqual(readdirSync(folder), ['1'])
})
