/** Loads beside another client that uses their nonces, and testnets that only say so. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test, type TestContext } from 'node:test'
import { refusalCode } from '@shardnet/client/rpc'
import { bytesOfHex, hexOf } from '@shardnet/protocol/primitives'
import { computeTransactionId } from '@shardnet/protocol/wire'
import { resolveCriteria, CriteriaSpec } from '../src/analysis/criteria.ts'
import { createShardnetDriver } from '../src/drivers/shardnet/driver.ts'
import { runOpenLoop } from '../src/engine/run.ts'
import { LoadResult } from '../src/result/result.ts'
import { type LoadOptions, runLoad } from '../src/runs/runs.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import { fakeTestnet, type FakeTestnet } from './fake-testnet.ts'
import type { FakeValidator } from './fake-validator.ts'

const SENT = 300

/** Returns a validator's refusal code for the load's transaction with this number, or 0. */
type Conduct = (offer: {
  readonly number: number
  readonly bytes: Uint8Array
  readonly isFirst: boolean
  readonly seat: number
  readonly validator: FakeValidator
}) => number

async function load(t: TestContext, conduct: Conduct, prepare?: (testnet: FakeTestnet) => void) {
  const testnet = await fakeTestnet(t, { shards: 1 })
  const numbers = new Map<string, number>()
  for (const seat of [0, 1, 2, 3]) {
    const validator = testnet.validator(0, seat)
    validator.refuse = (bytes) => {
      const isFirst = !numbers.has(hexOf(bytes))
      const number = numbers.getOrInsert(hexOf(bytes), numbers.size)
      return conduct({ number, bytes, isFirst, seat, validator })
    }
  }
  prepare?.(testnet)
  return LoadResult.parse(judgeRun(await runLoad(buildOptions(t, testnet, SENT))))
}

function buildOptions(t: TestContext, testnet: FakeTestnet, count: number): LoadOptions {
  return {
    network: testnet.network,
    targets: testnet.targets,
    workload: {
      profile: 'payments',
      crossShard: 0,
      accounts: 'uniform',
      payloadBytes: 0,
      fee: 1,
      validityHeights: 1_000,
      seed: 7,
    },
    arrivals: { process: 'constant', schedule: [{ rate: 100, forMs: 10 * count }] },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    signal: t.signal,
    pauses: { unansweredMs: 300, acknowledgedMs: 1_500, lostMs: 50, refusedMs: 100 },
    drainMsMax: 3_000,
  }
}

/** Another client's transaction with the payer and nonce of the given one. */
function rivalOf(bytes: Uint8Array): Buffer {
  return Buffer.concat([bytes.subarray(0, -64), randomBytes(64)])
}

/** Another client is quicker than the transactions with these numbers, which then get `code`. */
function overtaking(isOvertaken: (number: number) => boolean, code: number): Conduct {
  return ({ number, bytes, isFirst, validator }) => {
    if (!isOvertaken(number)) return 0
    if (isFirst) validator.pool(rivalOf(bytes))
    return code
  }
}

for (const [how, code] of Object.entries({ refused: refusalCode.NONCE_USED, 'found stale': 0 }))
  test(`a transaction that is ${how} after a payment by hand is noted, and fails nothing`, async (t) => {
    const { counts, verdict } = await load(
      t,
      overtaking((number) => number === 50, code),
    )
    assert.deepEqual([counts.committed, counts.failedByCode], [SENT - 1, { DISPLACED: 1 }])
    assert.ok(['passed', 'generatorLimited'].includes(verdict.kind), verdict.reasons.join())
    assert.match(
      verdict.notes.join(),
      /1 of 300 transactions could not run, because another client/,
    )
  })

/** Makes a testnet's blocks contain another client's payments, and waits for `blocks` of them. */
function payMeanwhile(testnet: FakeTestnet, payments: readonly Uint8Array[], blocks: number) {
  const { promise, resolve } = Promise.withResolvers<void>()
  for (const bytes of payments) testnet.validator(0, 0).pool(bytes)
  let left = blocks
  testnet.onEvent = () => (--left === 0 ? resolve() : undefined)
  return promise
}

/** Starts a testnet that refuses used nonces, and a driver for several short loads on it. */
async function prepareShortLoads(t: TestContext) {
  const testnet = await fakeTestnet(t, { shards: 1, blockMs: 100 })
  const sent: Uint8Array[] = []
  const nonceOf = (bytes: Uint8Array) => Buffer.from(bytes).readUInt32BE(44)
  for (const seat of [0, 1, 2, 3])
    testnet.validator(0, seat).refuse = (bytes) => {
      sent.push(bytes)
      const isUsed = testnet.noncesSeen.get(hexOf(bytes.subarray(8, 40)))?.includes(nonceOf(bytes))
      return isUsed ? refusalCode.NONCE_USED : 0
    }
  const options = buildOptions(t, testnet, 20)
  const driver = createShardnetDriver(options)
  return { testnet, sent, run: async () => (await runOpenLoop(driver, options)).counts }
}

test('a payment before a load connects, or between its trials, makes no transaction lost', async (t) => {
  const rehearsal = await prepareShortLoads(t)
  await rehearsal.run()
  const [first = assert.fail()] = rehearsal.sent.splice(0)
  await rehearsal.run()
  const [second = assert.fail()] = rehearsal.sent
  const { testnet, run } = await prepareShortLoads(t)
  for (const bytes of [first, second]) {
    await payMeanwhile(testnet, [rivalOf(bytes)], 2)
    const { lost, committed, failedByCode } = await run()
    assert.deepEqual([lost, committed, failedByCode], [0, 19, { DISPLACED: 1 }])
  }
})

test('a load reads the nonces of a new testnet that has made many blocks', async (t) => {
  const testnet = await fakeTestnet(t, { shards: 1, blockMs: 10 })
  for (const seat of [0, 1, 2, 3]) testnet.validator(0, seat).nonceBaseAt = () => 1
  await payMeanwhile(testnet, [], 40)
  await runLoad(buildOptions(t, testnet, 20))
  assert.equal(Math.min(...[...testnet.noncesSeen.values()].flat()), 1)
})

test('a second load on the same accounts makes a run invalid', async (t) => {
  const conduct = overtaking((number) => number % 2 === 0, refusalCode.NONCE_USED)
  const { counts, verdict } = await load(t, conduct)
  assert.deepEqual([verdict.kind, counts.lost], ['invalid', 0])
  assert.match(verdict.reasons.join(), /150 of 300 transactions could not run/)
})

test('a testnet that calls more nonces used than other clients have used fails', async (t) => {
  const { counts, verdict } = await load(t, ({ number, bytes, isFirst, validator }) => {
    if (number === 50 && isFirst) validator.pool(rivalOf(bytes))
    return [50, 60, 70].includes(number) ? refusalCode.NONCE_USED : 0
  })
  assert.deepEqual([verdict.kind, counts.lostByAnswer], ['failed', { NONCE_USED: 2 }])
  assert.match(verdict.reasons.join(), /last answer to 2 of the lost .* was “NONCE_USED”/)
})

/** Another client pays from an account that the load does not have. */
function payBeside({ bytes, validator }: Parameters<Conduct>[0]): void {
  validator.pool(rivalOf(bytes).fill(randomBytes(32), 8, 40))
}

test('one validator that calls every nonce used costs nothing, also beside another client', async (t) => {
  const { counts } = await load(t, (offer) => {
    payBeside(offer)
    return offer.seat === 0 ? refusalCode.NONCE_USED : 0
  })
  assert.equal(counts.committed, SENT)
})

test('a nonce that the load’s own copy has used is not put down to another client', async (t) => {
  let executed = new Set<string>()
  const hasRun = (bytes: Uint8Array) => executed.has(hexOf(bytes.subarray(-64, -56)))
  const conduct: Conduct = (offer) => {
    payBeside(offer)
    // The first validator lies and lets it run. Its copies are refused before its block is seen.
    if (offer.isFirst) offer.validator.pool(offer.bytes)
    return offer.isFirst || hasRun(offer.bytes) ? refusalCode.NONCE_USED : refusalCode.NONCE_TAKEN
  }
  const { counts, admission } = await load(t, conduct, (testnet) => {
    executed = testnet.executedOk
    for (const seat of [0, 1, 2, 3]) testnet.validator(0, seat).reportDelayMs = 1_200
  })
  assert.ok((admission.refusalsByCode['NONCE_USED'] ?? 0) >= 2)
  assert.equal(counts.committed, SENT)
})

test('lost transactions are told with their own last answer, and with no other', async (t) => {
  let lost: Uint8Array = new Uint8Array()
  const { verdict, configuration } = await load(t, ({ number, isFirst, bytes }) => {
    if (number === 50) lost = bytes
    if (number === 50) return refusalCode.DISK_LOW
    return isFirst ? refusalCode.NOT_VOTING : 0
  })
  assert.deepEqual(
    verdict.reasons.filter((reason) => reason.includes('answer to')),
    ['The last answer to 1 of the lost transactions was “DISK_LOW” (short of disk space)'],
  )
  const id = computeTransactionId(bytesOfHex(configuration.networkId), lost)
  assert.ok(verdict.reasons.includes(`Lost: ${id}`), verdict.reasons.join('\n'))
})
