import assert from 'node:assert/strict'
import { readFileSync, truncateSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { ProcessTestnet, type TestValidator } from './testnet.ts'
import { untilStatus } from './status.ts'

/** Idle blocks come one a second, and a checkpoint every five. */
const HEIGHT = 12

async function untilExecuted(seat: TestValidator, height: number): Promise<number> {
  const status = await untilStatus(seat, ({ executedHeight }) => executedHeight >= height)
  return status.executedHeight
}

/** Less than the header and the first record of any group. */
const LEFT_BYTES = 30

/**
 * Cuts a log behind the first groups of its only segment (protocol/spec/log-format.md), and some
 * bytes into the next.
 */
function keepFirstGroups(file: string, share: number): void {
  const bytes = readFileSync(file)
  const ends: number[] = []
  for (let at = 64; at + 24 <= bytes.length;) {
    at += 24 + bytes.readUInt32BE(at + 12)
    ends.push(at)
  }
  truncateSync(file, (ends[Math.floor(ends.length * share)] ?? 0) + LEFT_BYTES)
}

test('a state that is ahead of its log is thrown away, and the validator follows the chain', async (context) => {
  const parent = await mkdtemp(join(tmpdir(), 'shardnet-process-'))
  const testnet = await ProcessTestnet.create(parent, { shards: 1, validatorsPerShard: 4 })
  context.after(async () => {
    await testnet.end()
    await rm(parent, { recursive: true, force: true })
  })
  await testnet.startAll()
  const seat = testnet.seat(0, 0)
  const height = await untilExecuted(seat, HEIGHT)
  await Promise.all(testnet.seats.map((each) => testnet.kill(each)))
  // One of four may forget what it signed: it counts as faulty, and still has to follow.
  keepFirstGroups(join(seat.dataDirectory, 'log', '00000001.log'), 0.4)
  await testnet.startAll()
  const { child } = seat
  await untilExecuted(seat, height + 3)
  assert.equal(seat.child, child, 'nothing ended it')
  assert.match(testnet.logOf(seat), /state is ahead of the log/)
  const dropped = `"bytes":${LEFT_BYTES},"msg":"dropped a cut-off write`
  assert.ok(testnet.logOf(seat).includes(dropped), testnet.logOf(seat))
})
