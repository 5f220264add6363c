import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LogError } from '@shardnet/protocol/log'
import { blockHashOf, type Proposal } from '@shardnet/protocol/wire'
import { ChainIndex } from '../../src/runtime/chain/chain-index.ts'
import { ChainReader } from '../../src/host/chain/chain-reader.ts'
import { blockLookups } from '../../src/host/rpc/lookups.ts'
import { startOf } from '../snapshot/epoch-ends.ts'
import { tableHash } from '../../src/host/crypto/table-hash.ts'

test('a final block is null before it is durable, pruned if it goes during the read, and may be damaged', async () => {
  const { header } = startOf(1).link
  const index = new ChainIndex(tableHash)
  let read = (): Promise<never> => Promise.reject(new LogError('damaged', 'The checksum differs.'))
  const lookups = blockLookups(new ChainReader({ read: () => read() }, index))
  const block = async () => (await lookups.shardnet_getBlock({ height: 1 }))()
  index.addFinal({ height: 1, hash: blockHashOf(header) })
  assert.equal(await block(), null)
  index.add({ kind: 'proposal', proposal: { header } as Proposal }, 64)
  await assert.rejects(block(), { code: 'damaged' })
  read = () => {
    index.add({ kind: 'epochStart', ...startOf(1) }, 128)
    index.dropBefore(1)
    return Promise.reject(new LogError('pruned', 'The record was pruned.'))
  }
  await assert.rejects(block(), { name: 'PrunedError', lowestHeight: header.height + 1 })
})
