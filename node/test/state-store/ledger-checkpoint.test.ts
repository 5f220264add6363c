import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { sliceShardAccounts, deriveAccountTable } from '../../src/config/accounts.ts'
import { StateStoreError, Ledger } from '@shardnet/protocol/ledger'
import { domainHash } from '@shardnet/protocol/primitives'
import { tableHash } from '../../src/host/crypto/table-hash.ts'
import { Checkpointer } from '../../src/host/chain/checkpointer.ts'
import { EventHistory } from '../../src/host/chain/event-history.ts'
import { EvmHistory } from '../../src/host/chain/evm-history.ts'
import { ResultHistory } from '../../src/host/chain/result-history.ts'
import { RootsHistory } from '../../src/host/chain/roots-history.ts'
import { StateStore } from '../../src/host/storage/state-store.ts'
import { until } from '../until.ts'
import { withFolder } from '../with-folder.ts'

const parameters = {
  networkId: domainHash('shardnet/test/v1'),
  shard: 1,
  shards: 2,
  outboxWindow: 64,
  accountsMax: 1_000,
}
const plan = { seed: 'demo', shards: 2, perShard: 300 }

/** Any 32 bytes do for a key here. */
const table = deriveAccountTable(plan, (seeds) => seeds.map((byte) => byte ^ 0xff))

/** A block that orders nothing. */
function emptyBlock(height: number) {
  const hash = domainHash('shardnet/test/block')
  return { height, view: height, hash, timeMs: 5, isClosing: false, imports: [], batches: [] }
}

test('a ledger that was saved comes back with the same roots, and one that lost an entry does not', async () => {
  await withFolder(async (directory) => {
    const ledger = Ledger.genesis(
      parameters,
      sliceShardAccounts(table, plan.perShard, 1),
      1_000,
      tableHash,
    )
    const store = await StateStore.open({ directory, networkId: parameters.networkId, shard: 1 })
    const { roots } = ledger.executeBlock(emptyBlock(1))
    await store.save(ledger.takeDirty())
    const stored = await store.load()
    assert.ok(stored !== null)
    assert.equal(stored.height, 1)
    const restored = Ledger.restore(parameters, stored.entries, tableHash)
    assert.equal(restored.height, 1)
    assert.deepEqual(restored.roots, roots)
    // The first entry is an account's.
    assert.throws(
      () => Ledger.restore(parameters, [...stored.entries].slice(1), tableHash),
      StateStoreError,
    )
    await store.close()
  })
})

/** A checkpointer on a real store. Its log is synced once `durable` is resolved. */
async function checkpointerFor(context: TestContext, isUnstored = false) {
  const directory = await mkdtemp(join(tmpdir(), 'shardnet-checkpoint-'))
  const store = await StateStore.open({ directory, networkId: parameters.networkId, shard: 1 })
  context.after(async () => {
    await store.close()
    await rm(directory, { recursive: true })
  })
  const ledger = Ledger.genesis(
    parameters,
    sliceShardAccounts(table, plan.perShard, 1),
    1_000,
    tableHash,
  )
  // So that it counts as stored, like an inherited ledger.
  if (isUnstored) ledger.takeDirty()
  const roots = new RootsHistory()
  const events = new EventHistory()
  const durable = Promise.withResolvers<void>()
  const log = { synced: () => durable.promise }
  const results = new ResultHistory(0)
  const histories = { roots, events, results, evmBlocks: new EvmHistory(store) }
  const checkpointer = new Checkpointer(
    { ledger, store, log, isUnstored, ...histories },
    (error) => {
      throw error
    },
  )
  const execute = (height: number): void =>
    roots.add({ height, roots: ledger.executeBlock(emptyBlock(height)).roots })
  return { checkpointer, store, durable, execute, ...histories }
}

test('a checkpoint waits for its log and is of one height, whatever is executed meanwhile', async (context) => {
  const { checkpointer, store, durable, execute, results } = await checkpointerFor(context)
  const save = context.mock.method(store, 'save')
  execute(1)
  const saved = checkpointer.finish()
  // The save has taken its changes by now, and waits.
  await new Promise(setImmediate)
  execute(2)
  assert.equal(save.mock.callCount(), 0, 'nothing is saved before the log is durable')
  durable.resolve()
  await saved
  const stored = await store.load()
  assert.ok(stored !== null)
  const history = new RootsHistory()
  const restored = Ledger.restore(parameters, history.load(results.load(stored.entries)), tableHash)
  assert.equal(restored.height, 1)
  assert.equal(history.entries.at(-1)?.height, 1)
})

test('an inherited ledger gets its first checkpoint only after all of its rows', async (context) => {
  const early = await checkpointerFor(context, true)
  early.durable.resolve()
  early.execute(1)
  await early.checkpointer.finish()
  assert.equal(early.store.height, null)

  const { checkpointer, store, durable, execute, results } = await checkpointerFor(context, true)
  durable.resolve()
  for (let height = 1; height <= 512; height++) execute(height)
  await until('a checkpoint', () => {
    checkpointer.saveIfDue()
    return store.height === 512
  })
  await checkpointer.finish()
  const entries = new RootsHistory().load(results.load((await store.load())?.entries ?? []))
  assert.equal(Ledger.restore(parameters, entries, tableHash).accountCount, plan.perShard)
})

test('a compaction follows a checkpoint and delays the next one, but not a shutdown', async (context) => {
  const { checkpointer, store, durable, execute, evmBlocks } = await checkpointerFor(context)
  const compaction = Promise.withResolvers<void>()
  const compact = context.mock.method(evmBlocks, 'compact', () => compaction.promise)
  durable.resolve()
  let height = 0
  const heightSavedWhenDue = async () => {
    for (let count = 0; count < 512; count++) execute(++height)
    checkpointer.saveIfDue()
    await checkpointer.finish(true)
    return store.height
  }
  assert.deepEqual([await heightSavedWhenDue(), await heightSavedWhenDue()], [512, 512])
  await checkpointer.finish()
  assert.deepEqual([store.height, compact.mock.callCount()], [1_024, 1])
  compaction.resolve()
  await new Promise(setImmediate)
  assert.equal(await heightSavedWhenDue(), 1_536)
  await store.close()
  await assert.doesNotReject(store.compactThrough(Uint8Array.of(0xff)))
})
