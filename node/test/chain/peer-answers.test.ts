import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  batchDigestOf,
  encodeLogRecord,
  type LogRecord,
  type PeerMessage,
} from '@shardnet/protocol/wire'
import { ChainIndex } from '../../src/runtime/chain/chain-index.ts'
import { ChainReader } from '../../src/host/chain/chain-reader.ts'
import { PeerAnswers } from '../../src/host/chain/peer-answers.ts'
import { Cluster } from '@shardnet/protocol/testing'
import { Forge } from '@shardnet/protocol/testing'
import { FaultyFiles } from '../log/faulty-files.ts'
import { FOLDER, openLog } from '../log/open-log.ts'
import { tableHash } from '../../src/host/crypto/table-hash.ts'

test('a damaged log record is reported once, and intact records are still served', async () => {
  const files = new FaultyFiles()
  const { log } = await openLog(files)
  const index = new ChainIndex(tableHash)
  const forge = new Forge(new Cluster(4, 1))
  const digests = []
  for (const text of ['spoiled', 'whole']) {
    const record: LogRecord = forge.batch(1, 1, text)
    const [position] = await log.append([encodeLogRecord(record)])
    index.add(record, position ?? 0)
    digests.push(batchDigestOf(record.signed.header))
  }
  const path = `${FOLDER}/00000001.log`
  const at = files.snapshot().get(path)?.indexOf('spoiled') ?? -1
  const file = await files.open(path, 'write')
  await file.write([Buffer.from('SPOILED')], at)
  const replies: PeerMessage[] = []
  const reported: string[] = []
  const answers = new PeerAnswers(new ChainReader(log, index), {
    reply: (_, message) => replies.push(message),
    unreadable: ({ code }) => reported.push(code),
    fatal: (error) => assert.ifError(error),
  })
  for (const digest of [...digests, ...digests]) await answers.answer(2, { kind: 'batch', digest })
  assert.deepEqual(reported, ['damaged'])
  assert.deepEqual(
    replies.map(({ kind }) => kind),
    ['batch', 'batch'],
  )
})

test('a member that asks for much does not keep another one waiting', async () => {
  const { log } = await openLog(new FaultyFiles())
  const index = new ChainIndex(tableHash)
  const record: LogRecord = new Forge(new Cluster(4, 1)).batch(1, 1, 'one')
  const [position] = await log.append([encodeLogRecord(record)])
  index.add(record, position ?? 0)
  const answered: number[] = []
  const answers = new PeerAnswers(new ChainReader(log, index), {
    reply: (to) => answered.push(to),
    unreadable: (error) => assert.ifError(error),
    fatal: (error) => assert.ifError(error),
  })
  const digest = batchDigestOf(record.signed.header)
  const asked = [...Array.from({ length: 32 }, () => 3), 1]
  await Promise.all(asked.map((from) => answers.answer(from, { kind: 'batch', digest })))
  assert.equal(answered.length, 33)
  assert(answered.indexOf(1) < 20, `${answered.indexOf(1)} answers before`)
})
