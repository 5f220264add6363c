import type { ValidatorAnswer, ValidatorLink } from '@shardnet/node/follow'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refusalCode, type RefusalCode } from '@shardnet/client/rpc'
import { must } from '@shardnet/protocol/primitives'
import { chooseEntryCount } from '../src/counting/entries.ts'
import { Tally } from '../src/counting/tally.ts'
import { Dispatcher } from '../src/drivers/shardnet/dispatcher.ts'
import { FlightTable } from '../src/drivers/shardnet/flight-table.ts'
import { DEFAULT_PAUSES } from '../src/drivers/shardnet/router.ts'

/**
 * How a validator treats a transaction: it orders it after a delay in ms, refuses or ignores it,
 * or repeats one answer in every tick.
 */
type Conduct = (
  validator: number,
  transaction: number,
  nowMs: number,
) => number | 'refuse' | null | Answer
type Answer = (reference: number) => ValidatorAnswer

const TICK_MS = 100
const TRANSACTIONS = 600

/** Sends ten transactions a second to one shard, in simulated time. */
function run(conduct: Conduct, size = 4, isBehind = (_seat: number, _nowMs: number) => false) {
  const flight = new FlightTable({ capacity: 1_024, transactionBytesMax: 64, bytesMax: 1 << 20 })
  const tally = new Tally(1, { fromMs: 0, toMs: 60_000 })
  const latenciesMs: number[] = []
  let events: { readonly atMs: number; readonly happen: () => void }[] = []
  let nowMs = 0
  const links = Array.from({ length: size }, (__, validator) => {
    const enqueue = (row: number, generation: number): void => {
      const does = conduct(validator, flight.account[row] ?? 0, nowMs)
      const after = (ms: number, happen: () => void) =>
        events.push({
          atMs: nowMs + ms,
          happen: () => flight.generation[row] === generation && happen(),
        })
      if (does === null) return
      if (typeof does === 'function') {
        const repeat = (): void => {
          dispatcher.onAnswer(link, does(row))
          after(TICK_MS, repeat)
        }
        return void after(0, repeat)
      }
      const refusals = [{ reference: row, code: refusalCode.NONCE_AHEAD }]
      if (does === 'refuse')
        return void after(0, () => dispatcher.onAnswer(link, { kind: 'refused', refusals }))
      after(does, () => {
        dispatcher.onOrdered(row)
        latenciesMs.push(nowMs - (flight.scheduledMs[row] ?? 0))
        flight.remove(row)
      })
    }
    const seat = { shard: 0, validator }
    const link = {
      seat,
      target: seat,
      enqueue,
      findRow: (row: number) => row,
    } as unknown as ValidatorLink
    return link
  })
  const dispatcher = new Dispatcher({
    flight,
    connections: {
      keep: () => undefined,
      chooseLink: (_, preferred) => must(links[preferred], 'a validator'),
      isBehind: (_, seat) => isBehind(seat, nowMs),
    },
    statuses: { refuse: () => assert.fail('no refusal is permanent') },
    usedNonces: { onRefused: () => assert.fail('no nonce is used') },
    tally,
    shards: 1,
    validatorsPerShard: links.length,
    entries: chooseEntryCount(size, 1_000 / TICK_MS),
    hashOf: (account) => account,
    pauses: DEFAULT_PAUSES,
    nowMs: () => nowMs,
  })
  for (let account = 0; latenciesMs.length < TRANSACTIONS; account++, nowMs += TICK_MS) {
    assert.ok(nowMs < 300_000, `${flight.count} transactions are never ordered`)
    const due = events.filter(({ atMs }) => atMs <= nowMs)
    events = events.filter(({ atMs }) => atMs > nowMs)
    for (const { happen } of due) happen()
    const bytes = new Uint8Array(Uint32Array.from({ length: 16 }, () => account).buffer)
    const outgoing = { bytes, offset: 0, length: 64, account, payerShard: 0, nonce: 0 }
    if (account < TRANSACTIONS)
      dispatcher.dispatch(flight.add({ ...outgoing, validUntil: 9, creditsLeft: 0 }, nowMs))
    dispatcher.resendDue([0])
  }
  return { copies: tally.resent / TRANSACTIONS, longestMs: Math.max(...latenciesMs) }
}

const slow: Readonly<Record<string, Conduct>> = {
  'is slow from the start': (validator) => 20_000 + 5_000 * validator,
  'orders the first ones quickly': (_, __, nowMs) => (nowMs < 5_000 ? 200 : 30_000),
  'has one quick validator': (validator) => (validator === 0 ? 200 : 25_000),
  'gets slower and slower': (_, __, nowMs) => 500 + nowMs,
  'stalls for a minute and a half': (_, __, nowMs) => Math.max(200, 90_000 - nowMs),
}

for (const [name, conduct] of Object.entries(slow))
  test(`a shard that ${name} gets no copies`, () => assert.equal(run(conduct).copies, 0))

test('a quick shard’s silent validator is passed by after the shortest pause', () => {
  const { copies, longestMs } = run((validator) => (validator === 1 ? null : 200))
  assert.deepEqual([copies, longestMs], [0.25, DEFAULT_PAUSES.unansweredMs + 200])
})

test('a validator that is behind is left after one ordering time, with one copy each', () => {
  for (const orderingMs of [200, 10_000]) {
    const conduct: Conduct = (validator) => (validator === 1 ? null : orderingMs)
    const { copies, longestMs } = run(conduct, 4, (seat, nowMs) => seat === 1 && nowMs > 500)
    assert.equal(copies, 0.25)
    assert.ok(longestMs <= 2 * orderingMs + 500, `${longestMs} ms`)
  }
})

test('no copy goes early to a validator that is behind as well', () => {
  const isBehind = () => true
  assert.equal(run(() => 2_000, 4, isBehind).copies, 0)
})

test('a slow shard’s silent validator is passed by too, with one copy each', () => {
  const { copies, longestMs } = run((validator) => (validator === 1 ? null : 10_000))
  assert.equal(copies, 0.25)
  assert.ok(longestMs < 45_000, `${longestMs}`)
})

test('transactions that every validator drops do not make a quick shard look slow', () => {
  const { longestMs } = run((validator, transaction) =>
    transaction % 21 === 0 && transaction % 4 === validator ? null : 200,
  )
  assert.equal(longestMs, DEFAULT_PAUSES.unansweredMs + 200)
})

test('a refusal is retried at once on a quick shard, and seldom on a slow one', () => {
  assert.ok(run((validator) => (validator === 1 ? 'refuse' : 200)).longestMs <= 600)
  const { copies } = run((_, transaction, nowMs) =>
    transaction === 300 && nowMs < 60_000 ? 'refuse' : 20_000,
  )
  assert.equal(copies, 3 / TRANSACTIONS)
})

const refusalWith =
  (code: RefusalCode): Answer =>
  (reference) => ({ kind: 'refused', refusals: [{ reference, code }] })

const repeated: Readonly<Record<string, Answer>> = {
  BUSY: (firstReference) => ({ kind: 'busy', firstReference, count: 1, retryAfterMs: 0 }),
  MALFORMED: refusalWith(refusalCode.MALFORMED),
  NONCE_TAKEN: refusalWith(refusalCode.NONCE_TAKEN),
  'an acknowledgement': (firstReference) => ({
    kind: 'acknowledged',
    ranges: [{ firstReference, count: 1 }],
  }),
}

for (const [name, answer] of Object.entries(repeated))
  test(`a validator that repeats ${name} neither multiplies nor keeps a transaction`, () => {
    const { copies, longestMs } = run((validator) => (validator === 1 ? answer : 1_000))
    assert.ok(copies === 0.25 && longestMs < 10_000, `${copies}, ${longestMs} ms`)
  })

test('f + 1 of 16 validators get all transactions, also if the shard is slow', () => {
  const asked = new Set<number>()
  const { copies } = run((validator) => asked.add(validator).size * 3_000, 16)
  assert.deepEqual([copies, [...asked]], [0, [0, 2, 5, 8, 10, 13]])
})

test('entries that censor are replaced, so that later transactions do not wait for them', () => {
  const askedLate = new Set<number>()
  run((validator, _, nowMs) => {
    if (nowMs > 15_000) askedLate.add(validator)
    return validator < 5 ? null : 200
  }, 16)
  assert.deepEqual([askedLate.size, Math.min(...askedLate)], [6, 5])
})

test('a large shard has as few entries as carry its rate, and at most f + 1', () => {
  const counts = [0, 3_750, 20_000, Infinity].map((rate) => chooseEntryCount(370, rate))
  assert.deepEqual(counts, [10, 14, 74, 124])
})

test('a load gets past the entries of a large shard, also if all of them ignore it', () => {
  const entries = new Set<number>()
  run((validator) => entries.add(validator) && 200, 370)
  assert.equal(entries.size, 10)
  const askedLate = new Set<number>()
  const { longestMs } = run((validator, _, nowMs) => {
    if (nowMs > 15_000) askedLate.add(validator)
    return entries.has(validator) ? null : 200
  }, 370)
  assert.equal(longestMs, DEFAULT_PAUSES.unansweredMs + 200)
  assert.deepEqual([askedLate.size, askedLate.intersection(entries).size], [10, 0])
})
