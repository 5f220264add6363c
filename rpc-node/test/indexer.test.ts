import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bytesOfHex, hashOfBytes } from '@shardnet/protocol/primitives'
import { type CommitEvent, TAG_BYTES } from '@shardnet/protocol/wire'
import { Indexer } from '../src/index/indexer.ts'
import { Segments } from '../src/index/segments.ts'
import { Submissions } from '../src/index/submissions.ts'
import { machineFor } from './machine.ts'

const NETWORK = { id: hashOfBytes(new Uint8Array(32)) }
const BATCH_COUNT = 500

test('under heavy load, one sender cannot crowd the transactions of others out', async (context) => {
  const archive = { get: () => undefined, trustOf: () => undefined }
  const ports = { ...machineFor(context), archive, log: assert.fail }
  const submissions = new Submissions(ports.clock)
  const indexer = new Indexer(await Segments.open(ports), submissions, ports)
  let height = 0
  /** Forwards a transfer, and confirms a block that has it in a full batch. */
  const send = (owner: string) => {
    const bytes = new Uint8Array(168).fill(1, 1, 2).fill(1, 60, 62)
    bytes.fill(++height, 104)
    const sent = submissions.add(NETWORK.id, bytes, owner) ?? assert.fail('it is malformed')
    const tags = new Uint8Array(BATCH_COUNT * TAG_BYTES)
    tags.set(bytesOfHex(sent.tag))
    const batches = [{ tags, count: BATCH_COUNT }]
    const event = { shard: 0, height, timeMs: 0, batches, credits: [], forfeits: [], decisions: [] }
    indexer.onBlock(NETWORK, event as unknown as CommitEvent, 0)
    return sent
  }
  const flood = Array.from({ length: 100 }, () => send('stranger'))
  const { missed } = indexer
  send('user')
  assert.equal(indexer.missed, missed)
  assert.equal(flood.filter(({ isLeftOut }) => isLeftOut).length * BATCH_COUNT, missed)
  assert.ok(missed > 0)
})
