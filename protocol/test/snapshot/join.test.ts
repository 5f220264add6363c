import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ByteReader, must } from '../../src/primitives/index.ts'
import { Join, readSnapshot, type SnapshotContext } from '../../src/snapshot/index.ts'
import { encodeStateRequest, readStateRequest } from '../../src/snapshot/state-message.ts'
import { seeded, TABLE_HASH, flipped } from '../ledger/support/world.ts'
import {
  bytesOf,
  change,
  fileOf,
  ledgerOf,
  serverOf,
  snapshotContextOf,
  type Serve,
} from './support.ts'

/** In round trips, which take 1 ms here. */
const TIMEOUT_MS = 100
const ledger = ledgerOf({ count: 40 })
const context = snapshotContextOf(ledger, 200)
const file = fileOf(ledger, context)
change(ledger, { accounts: 1 })
const newerFile = fileOf(ledger, context, 2)
/** The lowest epoch beside which `file` is too old. */
const newestFile = fileOf(ledger, context, 3)
const honest = serverOf(context, file)
const newer = serverOf(context, newerFile)
const newest = serverOf(context, newestFile)
const OFFER_REQUEST = encodeStateRequest({ epoch: 1, index: null })

function joinOf(own: SnapshotContext = context, epochMin = 1): Join {
  return new Join({ ...own, self: 3, size: 4, epochMin, timeoutMs: TIMEOUT_MS })
}

/** Seats without a server are silent. */
function run(
  join: Join,
  peers: readonly Serve[],
): { file: Uint8Array; pieces: Uint8Array[]; ms: number } {
  const pieces: Uint8Array[] = []
  let ms = 0
  for (; join.draft === null; ms++) {
    assert.ok(ms < 200 * TIMEOUT_MS, 'the join ends')
    for (const { to, bytes } of join.requests(ms)) {
      const answer = peers[to]?.(bytes) ?? null
      const piece = answer === null ? null : join.onAnswer(to, answer, ms)
      if (piece !== null) pieces.push(piece)
    }
  }
  assert.equal(join.progress, 1)
  const whole = bytesOf(join.draft)
  assert.equal(whole.length, join.draft.bytesMax)
  return { file: whole, pieces, ms }
}

function indexOf(request: Uint8Array): number | null {
  return readStateRequest(new ByteReader(request)).index
}

function onlyOffers(serve: Serve): Serve {
  return (request) => (indexOf(request) === null ? serve(request) : null)
}

function switching(requests: number, before: Serve, after: Serve): Serve {
  let count = 0
  return (request) => (count++ < requests ? before : after)(request)
}

test('a small state takes two round trips, also beside peers that offer it and never serve', () => {
  const own = snapshotContextOf(ledger)
  const serve = serverOf(own, fileOf(ledger, own))
  assert.equal(run(joinOf(own), [onlyOffers(serve), onlyOffers(serve), serve]).ms, 2)
})

test('a crowded slot, many cells and a large outbox come in bounded pieces', () => {
  const scale = process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 1 : 30
  const large = ledgerOf({
    count: 5000 * scale,
    spread: 1,
    cells: 2000 * scale,
    sent: 3000 * scale,
    taken: 1100,
  })
  const own = snapshotContextOf(large)
  const expected = fileOf(large, own)
  const serve = serverOf(own, expected)
  const joined = run(joinOf(own), [serve, serve, serve])
  assert.deepEqual(joined.file, expected)
  assert.ok(joined.pieces.every(({ length }) => length < 132_000))
  assert.deepEqual(readSnapshot(joined.file, own, TABLE_HASH).ledger.roots, large.roots)
})

test('a peer that answers first and falsifies any byte of any answer costs no timeout', () => {
  const expected = fileOf(ledgerOf({ count: 3, cells: 2, sent: 5 }), context)
  const serve = serverOf(context, expected)
  for (const index of [null, ...run(joinOf(), [serve]).pieces.keys()]) {
    const truth = must(serve(encodeStateRequest({ epoch: 1, index })), 'an answer')
    for (let at = 0; at < truth.length; at++) {
      const byzantine: Serve = (request) =>
        indexOf(request) === index ? flipped(truth, at) : serve(request)
      const joined = run(joinOf(), [byzantine, serve])
      assert.deepEqual(joined.file, expected, `byte ${at} of piece ${index}`)
      assert.ok(joined.ms < TIMEOUT_MS)
    }
  }
})

test('a peer that withholds a newer state, vanishes or uses another piece size costs no timeout', () => {
  const finer = { ...context, pieceBytes: 192 - 56 }
  const recut = serverOf(finer, fileOf(ledgerOf({ count: 40 }), finer))
  for (const bad of [onlyOffers(newer), switching(5, honest, () => null), recut]) {
    const joined = run(joinOf(), [bad, bad, honest])
    assert.deepEqual(joined.file, file)
    assert.ok(joined.ms < TIMEOUT_MS)
  }
  // Even a peer that has all the time cannot make its cut the file.
  const own = { ...context, pieceBytes: 280 }
  const expected = fileOf(ledgerOf({ count: 40 }), own)
  const late = switching(1, () => null, serverOf(own, expected))
  assert.deepEqual(run(joinOf(own), [honest, late]).file, expected)
})

test('a join ignores a snapshot below its minimum epoch, and takes a newer one that is offered later', () => {
  const old: Serve = (request) => honest(indexOf(request) === null ? OFFER_REQUEST : request)
  assert.deepEqual(run(joinOf(context, 2), [old, switching(3, honest, newer)]).file, newerFile)
})

test('an old snapshot that comes first is not taken, however slow the honest peer is', () => {
  for (const delayMs of [1, 12, TIMEOUT_MS / 2, 3 * TIMEOUT_MS]) {
    const join = joinOf()
    const late = new Map<number, Uint8Array[]>()
    for (let ms = 0; join.draft === null; ms++) {
      for (const bytes of late.get(ms) ?? []) join.onAnswer(1, must(newest(bytes), 'an answer'), ms)
      const sent = join.requests(ms)
      for (const { to, bytes } of sent)
        if (to === 0) join.onAnswer(0, must(honest(bytes), 'an answer'), ms)
      late.set(
        ms + delayMs,
        sent.filter(({ to }) => to === 1).map(({ bytes }) => bytes),
      )
    }
    assert.equal(join.draft.epoch, 3, `${delayMs} ms`)
  }
})

test('an old snapshot is taken when the others are silent or withhold a newer one', () => {
  for (const others of [[], [onlyOffers(newest)], [switching(5, newest, () => null)]]) {
    const joined = run(joinOf(), [honest, ...others])
    assert.deepEqual(joined.file, file)
    assert.ok(joined.ms < 5 * TIMEOUT_MS)
  }
})

test('a peer that was behind is asked again, and serves the snapshot that another withholds', () => {
  const joined = run(joinOf(), [onlyOffers(newest), switching(2, honest, newest)])
  assert.deepEqual(joined.file, newestFile)
})

test('a join holds at most three states, and completes from a single honest peer', () => {
  const size = 31
  const withholding = Array.from({ length: 10 }, (_, at): Serve => {
    const serve = serverOf(context, fileOf(ledgerOf({ count: 40, sent: 11 + 2 * at }), context))
    const isLast = (index: number | null) =>
      index !== null && serve(encodeStateRequest({ epoch: 1, index: index + 1 })) === null
    return (request) => (isLast(indexOf(request)) ? null : serve(request))
  })
  for (const honestCount of [1, 11]) {
    const join = new Join({ ...context, self: 30, size, epochMin: 1, timeoutMs: TIMEOUT_MS })
    const peers = [...withholding, ...Array.from({ length: honestCount }, () => honest)]
    let heldMax = 0
    const measured = peers.map((serve): Serve => (request) => {
      heldMax = Math.max(heldMax, join.heldBytes)
      return serve(request)
    })
    const joined = run(join, measured)
    assert.deepEqual(joined.file, file)
    assert.ok(heldMax > 0 && heldMax <= 3 * file.length, `${heldMax} bytes`)
    assert.ok(honestCount === 1 || joined.ms < TIMEOUT_MS, 'f + 1 equal offers go first')
  }
})

test('a join whose epoch is pruned switches to a newer one, and reuses the unchanged pieces', () => {
  const all = run(joinOf(), [newer]).pieces.length
  let served = 0
  const counting: Serve = (request) => {
    if (readStateRequest(new ByteReader(request)).epoch === 2) served += 1
    return newer(request)
  }
  const joined = run(joinOf(), [switching(all - 3, honest, counting), onlyOffers(honest)])
  assert.deepEqual(joined.file, newerFile)
  assert.ok(served < all / 2 && joined.ms < TIMEOUT_MS)
})

test('the one honest peer may send rotten pieces for a while, and lose most messages', () => {
  const rotten: Serve = (request) => {
    const answer = must(honest(request), 'an answer')
    return indexOf(request) === null ? answer : flipped(answer, 20)
  }
  const serve = switching(20, rotten, honest)
  let count = 0
  const lossy: Serve = (request) =>
    (seeded(`loss ${count++}`)[0] ?? 0) < 180 ? null : serve(request)
  assert.deepEqual(run(joinOf(), [onlyOffers(honest), lossy]).file, file)
})

test('answers that all come after their timeout still count', () => {
  const join = joinOf()
  let late: ReturnType<Join['requests']> = []
  for (let ms = 0; ms < 100 * TIMEOUT_MS; ms += 2 * TIMEOUT_MS) {
    const sent = join.requests(ms).filter(({ to }) => to === 0)
    for (const { bytes } of late) join.onAnswer(0, must(honest(bytes), 'an answer'), ms)
    late = sent
  }
  assert.deepEqual(bytesOf(join.draft), file)
})

test('a flood of offers costs one check of a certificate per timeout', () => {
  let checks = 0
  const join = joinOf({
    ...context,
    trust: { ...context.trust, verifyAggregate: () => ++checks < 0 },
  })
  for (let ms = 0; ms < 2 * TIMEOUT_MS; ms++) {
    join.requests(ms)
    for (const from of [0, 3, 9]) join.onAnswer(from, must(honest(OFFER_REQUEST), 'an offer'), ms)
  }
  assert.equal(checks, 2)
})

test('a restart after any piece fetches only the rest, and ignores garbage', () => {
  const { pieces } = run(joinOf(), [honest])
  for (let kept = 0; kept <= pieces.length; kept++) {
    const join = joinOf()
    const torn = pieces[kept] ?? new Uint8Array(9)
    for (let at = 0; at < torn.length; at += at < 12 ? 1 : 17) join.restore(flipped(torn, at))
    for (const piece of [torn.subarray(0, -1), ...pieces.slice(0, kept)]) join.restore(piece)
    const bounded = switching(1 + pieces.length - kept, honest, () =>
      assert.fail('a request too many'),
    )
    assert.deepEqual(run(join, [onlyOffers(newer), bounded]).file, file)
  }
})

test('a server ignores malformed requests and reports its own damage', () => {
  assert.equal(honest(new Uint8Array(3)), null)
  assert.equal(honest(encodeStateRequest({ epoch: 1, index: 9999 })), null)
  const request = encodeStateRequest({ epoch: 1, index: 0 })
  for (const damaged of [flipped(file, 70), flipped(file, file.length - 20), file.subarray(0, 500)])
    assert.throws(() => serverOf(context, damaged)(request), { code: 'damaged' })
})
