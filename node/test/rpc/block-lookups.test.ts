import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LogError } from '@shardnet/protocol/log'
import { blockHashOf, type Proposal } from '@shardnet/protocol/wire'
import { ChainIndex } from '../../src/host/chain/chain-index.ts'
import { ChainReader } from '../../src/host/chain/chain-reader.ts'
import { blockLookups } from '../../src/host/rpc/lookups.ts'
import { startOf } from '../snapshot/epoch-ends.ts'

test('a final block is null before it is durable and once it is pruned, but not if damaged', async () => {
  const { header } = startOf(1).link
  const index = new ChainIndex()
  let error = new LogError('pruned', 'The record was pruned.')
  const lookups = blockLookups(new ChainReader({ read: () => Promise.reject(error) }, index))
  const block = async () => (await lookups.shardnet_getBlock({ height: 1 }))()
  index.addFinal({ height: 1, hash: blockHashOf(header) })
  assert.equal(await block(), null)
  index.add({ kind: 'proposal', proposal: { header } as Proposal }, 64)
  assert.equal(await block(), null)
  error = new LogError('damaged', 'The checksum differs.')
  await assert.rejects(block(), error)
})
