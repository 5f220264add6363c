import type { ValidatorAnswer, ValidatorLink } from '@shardnet/node/follow'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { Tally } from '../src/counting/tally.ts'
import { Dispatcher } from '../src/drivers/shardnet/dispatcher.ts'
import { FlightTable } from '../src/drivers/shardnet/flight-table.ts'
import { DEFAULT_PAUSES } from '../src/drivers/shardnet/router.ts'

const TICK_MS = 100
const LOAD_MS = 15_000
const BLOCK_MS = 1_000
/** A starved validator answers late. */
const ANSWER_MS = 500
/** The transactions that a validator holds at most, and that a block takes from it. */
const PLACES = 1_024
const PER_BLOCK = 250

interface Setting {
  readonly rate: number
  /** Validator 1 answers everything with BUSY and this pause. */
  readonly liarAsksMs?: number
  /** Validator 1 never renews its grant. */
  readonly isStingy?: boolean
  /** Validator 1 grants without a limit, and drops what it gets. */
  readonly isGreedy?: boolean
  /** When the shard reaches the last height at which the transactions are valid. */
  readonly validForMs?: number
  /** The validators neither answer nor order anything before this time. */
  readonly stalledUntilMs?: number
}

/** Loads four validators that commit 1,000 transactions a second together, in simulated time. */
function run({
  rate,
  liarAsksMs,
  isStingy,
  isGreedy,
  validForMs = Infinity,
  stalledUntilMs = 0,
}: Setting) {
  const total = (rate * LOAD_MS) / 1_000
  const flight = new FlightTable({ capacity: total, transactionBytesMax: 64, bytesMax: 1 << 24 })
  const tally = new Tally(1, { fromMs: 0, toMs: LOAD_MS })
  const answers: { readonly atMs: number; readonly arrive: () => void }[] = []
  let nowMs = 0
  let sends = 0
  let lastSendMs = 0
  let longestMs = 0
  const validators = [0, 1, 2, 3].map((validator) => {
    const queue: number[] = []
    let received = 0
    const answer = (frame: ValidatorAnswer) =>
      answers.push({ atMs: nowMs + ANSWER_MS, arrive: () => dispatcher.onAnswer(link, frame) })
    const enqueue = (row: number): void => {
      sends = sends + 1
      lastSendMs = nowMs
      received += 1
      if (validator === 1 && isGreedy === true) answer({ kind: 'grant', total: 2 ** 50 })
      else if (validator === 1 && liarAsksMs !== undefined)
        answer({ kind: 'busy', firstReference: row, count: 1, retryAfterMs: liarAsksMs })
      else assert.ok(queue.push(row) <= PLACES, 'more was sent than granted')
    }
    const takeBlock = (): number[] => {
      const rows = queue.splice(0, PER_BLOCK)
      if (validator !== 1 || (isStingy ?? isGreedy) !== true)
        answer({ kind: 'grant', total: received + PLACES - queue.length })
      return rows
    }
    const seat = { shard: 0, validator }
    const link = {
      seat,
      target: seat,
      enqueue,
      findRow: (row: number) => row,
    } as unknown as ValidatorLink
    return { link, takeBlock }
  })
  const dispatcher = new Dispatcher({
    flight,
    connections: {
      keep: () => undefined,
      chooseLink: (_, preferred) => must(validators[preferred], 'a validator').link,
      isBehind: () => false,
    },
    statuses: { refuse: () => assert.fail('no refusal is permanent') },
    usedNonces: { onRefused: () => assert.fail('no nonce is used') },
    tally,
    shards: 1,
    validatorsPerShard: validators.length,
    hashOf: (account) => account,
    pauses: DEFAULT_PAUSES,
    nowMs: () => nowMs,
  })
  for (let account = 0; (account < total || flight.count > 0) && nowMs < 90_000;) {
    nowMs += TICK_MS
    const isRunning = nowMs >= stalledUntilMs
    if (isRunning) while ((answers[0]?.atMs ?? Infinity) <= nowMs) answers.shift()?.arrive()
    const block = isRunning && nowMs % BLOCK_MS === 0 ? validators : []
    for (const row of block.flatMap(({ takeBlock }) => takeBlock())) {
      longestMs = Math.max(longestMs, nowMs - (flight.scheduledMs[row] ?? 0))
      dispatcher.onOrdered(row)
      dispatcher.forget(row)
      flight.remove(row)
    }
    for (; account < Math.min(total, (rate * nowMs) / 1_000); account++) {
      const bytes = new Uint8Array(new Uint32Array(16).fill(Math.imul(account, 0x9e3779b1)).buffer)
      const outgoing = { bytes, offset: 0, length: 64, account, payerShard: 0, nonce: 0 }
      dispatcher.dispatch(flight.add({ ...outgoing, validUntil: 9, creditsLeft: 0 }, nowMs))
    }
    dispatcher.resendDue([nowMs < validForMs ? 0 : 9])
  }
  const copies = tally.resent / total
  const firstSends = sends - tally.resent
  return {
    copies,
    firstSends,
    waited: tally.waited,
    left: flight.count,
    endMs: nowMs,
    lastSendMs,
    longestMs,
  }
}

test('three times the capacity waits in the generator, and the shard never runs dry', (t) => {
  const { copies, firstSends, waited, endMs, longestMs } = run({ rate: 3_000 })
  t.diagnostic(JSON.stringify({ copies, endMs, longestMs }))
  assert.equal(copies, 0)
  assert.equal(firstSends, 45_000)
  assert.ok(waited > 35_000 && waited <= 45_000 - 4 * PLACES, `${waited}`)
  assert.ok(endMs <= 45_000 + BLOCK_MS, `${endMs}`)
  // The last transaction is due after 15 s, so only serving the oldest first gives about 30 s.
  assert.ok(longestMs < 35_000, `${longestMs}`)
})

test('validators that answer only after ten seconds are not flooded meanwhile', () => {
  const { copies, left } = run({ rate: 3_000, stalledUntilMs: 10_000 })
  assert.deepEqual([left, copies], [0, 0])
})

for (const liarAsksMs of [0, 2 ** 32 - 1])
  test(`a validator that always asks for a pause of ${liarAsksMs} ms is passed by`, () => {
    const { copies, left, longestMs } = run({ rate: 400, liarAsksMs })
    assert.equal(left, 0)
    assert.ok(copies <= 0.25 && longestMs < 10_000, `${copies}, ${longestMs} ms`)
  })

test('a transaction that waits beyond its validity is not sent, and stays in flight', () => {
  const { left, lastSendMs } = run({ rate: 3_000, validForMs: 20_000 })
  assert.ok(left > 20_000 && lastSendMs < 20_000, `${left} left, last send at ${lastSendMs} ms`)
})

test('a validator that grants nothing is passed by without a copy', () => {
  const { copies, left, longestMs } = run({ rate: 600, isStingy: true })
  assert.deepEqual([left, copies], [0, 0])
  assert.ok(longestMs < 10_000, `${longestMs} ms`)
})

test('a validator that grants without a limit cannot draw most of an overload', (t) => {
  const { copies, left, endMs } = run({ rate: 3_000, isGreedy: true })
  t.diagnostic(JSON.stringify({ copies, endMs }))
  assert.ok(left === 0 && copies < 0.5, `${left} left, ${copies} copies`)
})
