import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must, ZERO_HASH } from '@shardnet/protocol/primitives'
import {
  blockHashOf,
  encodeLogRecord,
  encodePeerMessage,
  FRAME_BYTES_MAX,
  type LogRecord,
} from '@shardnet/protocol/wire'
import * as fc from 'fast-check'
import { ChainIndex } from '../../src/runtime/chain/chain-index.ts'
import { findPeerAnswer } from '../../src/runtime/chain/log-lookup.ts'
import { arbitraries } from '@shardnet/protocol/testing/wire'
import { tableHash } from '../../src/host/crypto/table-hash.ts'

const sampleOf = async <Value>(arbitrary: fc.Arbitrary<Value>): Promise<Value> =>
  must((await fc.sample(arbitrary, { seed: 1, numRuns: 1 }))[0], 'a sample')

test('long blocks without a commit certificate are served only as far as a frame holds them', async () => {
  const proposal = await sampleOf(arbitraries.proposal)
  const certificate = await sampleOf(arbitraries.certificate)
  const path = Array.from({ length: 9 }, () => ZERO_HASH)
  const shares = Array.from({ length: 171 }, (_, member) => ({ member, value: ZERO_HASH, path }))
  const draw = { context: ZERO_HASH, kind: 'void', contributor: 0, shares } as const
  const index = new ChainIndex(tableHash)
  const log: Uint8Array[] = []
  const append = (record: LogRecord) => index.add(record, log.push(encodeLogRecord(record)) - 1)
  const heights = Array.from({ length: 50 }, (_, at) => at + 1)
  for (const height of heights) {
    const header = { ...proposal.header, height }
    const body = { imports: [], batches: [], draw }
    append({ kind: 'proposal', proposal: { ...proposal, header, body } })
    index.addFinal({ height, hash: blockHashOf(header) })
  }
  const value = must(index.hashAt(50), 'the last block')
  append({ kind: 'certificate', certificate: { ...certificate, kind: 'commit', value } })

  const lengths = [1, 13, 15].map((fromHeight) => {
    const lookup = findPeerAnswer(index, { kind: 'blocks', fromHeight })
    let step = lookup.next()
    while (step.done !== true) step = lookup.next(must(log[step.value], 'a record'))
    return step.value === null ? 0 : encodePeerMessage(step.value).length
  })
  const longest = Math.max(...lengths)
  assert.ok(longest > 0.9 * FRAME_BYTES_MAX && longest <= FRAME_BYTES_MAX, `${longest} bytes`)
})
