import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { test, type TestContext } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { ByteReader, ByteWriter, type Hash } from '@shardnet/protocol/primitives'
import { type CommitEvent, readCommitEvent, writeCommitEvent } from '@shardnet/protocol/wire'
import { ConnectionPool } from '../../src/client/follow/connection-pool.ts'
import type { OpenStream, StreamHandlers, Target } from '../../src/client/follow/stream.ts'

const NETWORK = { networkId: '11'.repeat(32) as Hash, shards: 30, validatorsPerShard: 40 }
const F = 13
const USUAL = F + 4
const SEATS = Array.from({ length: NETWORK.validatorsPerShard }, (_, seat) => seat)

function encodeEvent(shard: number, height: number, timeMs: number): Uint8Array {
  const event: CommitEvent = {
    shard,
    height,
    view: height,
    blockHash: NETWORK.networkId,
    timeMs,
    configuration: 0,
    batches: [],
    credits: [],
    forfeits: new Uint8Array(0),
    decisions: [],
  }
  const writer = new ByteWriter()
  writeCommitEvent(writer, event)
  return writer.finish()
}

interface Session extends Target {
  readonly handlers: StreamHandlers
  detail: string
  next: number
}

/** Validators in memory, whose shards all have one height. Faults are those of shard 0's seats. */
class Validators {
  height = 0
  readonly sessions = new Set<Session>()
  readonly dead = new Set<number>()
  readonly lying = new Set<number>()
  readonly cutOff = new Set<number>()
  /** The seats that execute only every fourth block in time. */
  readonly slow = new Set<number>()
  /** Decides when a new stream to a shard gets its welcome. A test replaces it to delay that. */
  answer = (_shard: number, welcome: () => void): void => queueMicrotask(welcome)

  readonly open: OpenStream = (target, handlers) => {
    const session = { ...target, handlers, detail: 'none', next: 0 }
    const { shard, validator } = target
    const seat = { shard, validator }
    this.answer(shard, () => {
      if (shard === 0 && this.dead.has(validator)) return handlers.onClosed()
      this.sessions.add(session)
      const { networkId } = NETWORK
      const height = this.#heightOf(session)
      handlers.onFrame({ kind: 'welcome', networkId, id: seat, ...seat, configuration: 0, height })
    })
    return {
      subscribe: (detail, next) => Object.assign(session, { detail, next }),
      requestEvent: (height) => queueMicrotask(() => this.#send(session, height, 'full')),
      submit: () => undefined,
      bufferedBytes: () => 0,
      close: () => this.sessions.delete(session) && handlers.onClosed(),
    }
  }

  followed(shard = 0): number[] {
    return [...this.sessions].filter((each) => each.shard === shard).map((each) => each.validator)
  }

  kill(seat: number): void {
    this.dead.add(seat)
    for (const each of this.sessions)
      if (each.shard === 0 && each.validator === seat && this.sessions.delete(each))
        each.handlers.onClosed()
  }

  report(): void {
    for (const session of this.sessions)
      while (session.detail !== 'none' && session.next <= this.#heightOf(session))
        this.#send(session, session.next++, session.detail)
  }

  #heightOf({ shard, validator }: Session): number {
    if (shard === 0 && this.slow.has(validator)) return Math.floor(this.height / 4)
    return shard === 0 && this.cutOff.has(validator) ? 0 : this.height
  }

  #send(session: Session, height: number, detail: string): void {
    const { shard, validator, handlers } = session
    if (height > this.#heightOf(session))
      return handlers.onFrame({ kind: 'eventMissing', height, lowestHeight: 1 })
    const event = encodeEvent(shard, height, Number(shard === 0 && this.lying.has(validator)))
    const digest = hash('sha256', event) as Hash
    if (detail === 'full') handlers.onFrame({ kind: 'event', event })
    else handlers.onFrame({ kind: 'eventDigest', height, blockHash: digest, digest })
  }
}

async function connect(
  t: TestContext,
  validators = new Validators(),
  network = NETWORK,
  timeoutMs = 60_000,
) {
  const targets = Array.from({ length: network.shards }).flatMap((_, shard) =>
    SEATS.map((validator) => ({ shard, validator, httpAddress: `${shard}/${validator}` })),
  )
  const confirmed: CommitEvent[] = []
  const pool = new ConnectionPool(network, targets, validators.open, {
    onConfirmed: (event) => confirmed.push(event),
    onAnswer: () => undefined,
    onLost: () => undefined,
  })
  t.after(() => pool.close())
  await pool.connect(timeoutMs, t.signal)
  let nowMs = 0
  const pass = async (ticks: number, blocksPerTick = 1): Promise<void> => {
    for (let tick = 0; tick < ticks; tick++) {
      validators.height += blocksPerTick
      validators.report()
      pool.tick((nowMs += 100))
      await turn()
    }
  }
  return { validators, pool, confirmed, pass }
}

test('a large network is followed through f + 4 validators of each shard', async (t) => {
  const { validators, pool, pass } = await connect(t)
  await pass(5)
  assert.equal(validators.sessions.size, NETWORK.shards * USUAL)
  assert.deepEqual(new Set(pool.heights()), new Set([5]))
})

test('slow validators among the followed ones do not set the pace of their shard', async (t) => {
  const { validators, pool, pass } = await connect(t)
  for (const seat of validators.followed().slice(0, 4)) validators.slow.add(seat)
  await pass(100)
  assert.equal(pool.heights()[0], validators.height)
  assert.equal(validators.followed(1).length, USUAL)
})

for (const fault of ['slow', 'cutOff'] as const)
  test(`a shard is followed from its present height although four are ${fault} from the start`, async (t) => {
    const followed = (await connect(t)).validators.followed()
    const validators = new Validators()
    validators.height = 10_000
    for (const seat of followed.slice(0, 4)) validators[fault].add(seat)
    // The others answer later than the grace for a slow welcome.
    validators.answer = (shard, welcome) =>
      shard === 0 && validators.followed().length >= USUAL
        ? void setTimeout(welcome, 700)
        : queueMicrotask(welcome)
    const { pool, pass } = await connect(t, validators)
    await pass(5)
    assert.deepEqual([pool.heights()[0], pool.unseen], [10_005, []])
    assert.equal(validators.followed(1).length, USUAL)
  })

test('the time to connect counts from the last shard that was reached', async (t) => {
  const slow = new Validators()
  slow.answer = (shard, welcome) => void setTimeout(welcome, 40 * shard)
  const { pool } = await connect(t, slow, NETWORK, 400)
  assert.equal(pool.heights().length, NETWORK.shards)
  const silent = new Validators()
  silent.answer = (shard, welcome) => (shard === 7 ? undefined : queueMicrotask(welcome))
  await assert.rejects(connect(t, silent, NETWORK, 100), /^ConnectError: shard 7: 0 of 40 /)
})

test('a small network is followed through all of its validators', async (t) => {
  const { validators } = await connect(t, new Validators(), { ...NETWORK, shards: 6 })
  assert.equal(validators.sessions.size, 240)
})

test('others are followed in place of validators that are down from the start', async (t) => {
  const validators = new Validators()
  for (const seat of SEATS.slice(0, -USUAL)) validators.dead.add(seat)
  const { pool, pass } = await connect(t, validators)
  await pass(5)
  assert.equal(pool.heights()[0], 5)
})

for (const fault of ['lying', 'cutOff'] as const)
  test(`true blocks are confirmed although f of the followed validators are ${fault}`, async (t) => {
    const { validators, pool, confirmed, pass } = await connect(t)
    for (const seat of validators.followed().slice(0, F)) validators[fault].add(seat)
    await pass(18)
    assert.equal(pool.heights()[0], 18)
    assert.deepEqual(new Set(confirmed.map(({ timeMs }) => timeMs)), new Set([0]))
    assert.deepEqual([pool.unseen, validators.followed(1).length], [[], USUAL])
  })

test('a restart of each validator in turn leaves no more streams, and delays no block', async (t) => {
  const { validators, pool, pass } = await connect(t)
  for (const seat of SEATS) {
    validators.kill(seat)
    await pass(2)
    assert.equal(pool.heights()[0], validators.height)
    validators.dead.delete(seat)
  }
  assert.equal(pool.listFollowed().length, NETWORK.shards * USUAL)
})

test('a stalled shard counts as observed, and needs no more streams', async (t) => {
  const { validators, pool, pass } = await connect(t)
  await pass(100, 0)
  assert.deepEqual([pool.unseen, validators.followed().length], [[], USUAL])
})

test('a validator that is to get transactions is followed in place of another', async (t) => {
  const { validators, pool, pass } = await connect(t)
  const seat = SEATS.find((each) => !validators.followed().includes(each)) ?? 0
  pool.keep(0, seat)
  await pass(3)
  assert.equal(pool.chooseLink(0, seat)?.seat.validator, seat)
  assert.equal(validators.followed().length, USUAL)
})

/** Lets a trusted client confirm shard 0 for some ticks. */
async function vouch({ validators, pool, pass }: Awaited<ReturnType<typeof connect>>) {
  for (let tick = 0; tick < 5; tick++) {
    await pass(1)
    pool.onVouched(readCommitEvent(new ByteReader(encodeEvent(0, validators.height, 0))))
  }
  assert.deepEqual([validators.followed().length, pool.heights()[0]], [3, 5])
}

test('a shard is followed through validators again when nobody vouches for it any more', async (t) => {
  const run = await connect(t)
  await vouch(run)
  await run.pass(15)
  const heights = run.confirmed.filter(({ shard }) => shard === 0).map(({ height }) => height)
  assert.deepEqual(
    heights,
    Array.from({ length: 20 }, (_, index) => index + 1),
  )
  assert.deepEqual([run.validators.followed().length, run.pool.unseen], [USUAL, []])
})

test('a vouched shard that stalls counts as observed, and one that is gone does not', async (t) => {
  const run = await connect(t)
  await vouch(run)
  await run.pass(80, 0)
  assert.deepEqual([run.validators.followed().length, run.pool.unseen], [USUAL, []])
  const gone = await connect(t)
  await vouch(gone)
  for (const seat of SEATS) gone.validators.kill(seat)
  await gone.pass(80, 0)
  assert.equal(gone.pool.wasWatched(0, 0, 8_500), false)
})

test('a vouched event that leaves a gap confirms nothing', async (t) => {
  const { pool } = await connect(t)
  pool.onVouched(readCommitEvent(new ByteReader(encodeEvent(0, 2, 0))))
  assert.equal(pool.heights()[0], 0)
})
