import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Ledger } from '@shardnet/protocol/ledger'
import { must, ZERO_HASH } from '@shardnet/protocol/primitives'
import { parametersOf } from '@shardnet/protocol/testing'
import { batchDigestOf, type BlockBody, EMPTY_BODY } from '@shardnet/protocol/wire'
import { tableHash } from '../../src/host/crypto/table-hash.ts'
import { processClock } from '../../src/host/validator/runtime-ports.ts'
import { BlockExecutor, type Execution } from '../../src/runtime/chain/block-executor.ts'
import { ChainIndex } from '../../src/runtime/chain/chain-index.ts'
import { startOf } from '../snapshot/epoch-ends.ts'
import { firstProposal, signedBatch } from '../wire/support/block-vectors.ts'

/** An executor whose log is empty, so that it finds only the bodies that it keeps in memory. */
function createExecutor() {
  const ledger = Ledger.genesis(parametersOf(0, 1), new Uint8Array(0), 0, tableHash)
  const executions: Execution[] = []
  const executor = new BlockExecutor(
    { ledger, index: new ChainIndex(tableHash), bodyBytesMax: 2 ** 20 },
    {
      clock: processClock,
      log: {
        append: () => assert.fail('nothing is logged'),
        hasAmpleSpace: () => true,
        lookUp(lookup, completion) {
          const step = lookup.next()
          assert(step.done)
          completion.done(step.value)
        },
      },
    },
    { executed: (each) => executions.push(each), fatal: (error) => assert.fail(String(error)) },
  )
  const execute = (body: BlockBody): Execution => {
    const proposal = { ...firstProposal, header: { ...firstProposal.header, height: 1 }, body }
    executor.enqueue({ kind: 'commit', hash: ZERO_HASH, proposal, certificate: null })
    return must(executions[0], 'the block is executed')
  }
  return { executor, execute }
}

test('a commit event holds no more memory than its bytes', () => {
  const { event } = createExecutor().execute(EMPTY_BODY).notice
  assert.equal(event.buffer.byteLength, event.length)
})

test('a new epoch frees the batches that the last one did not order', () => {
  const { executor, execute } = createExecutor()
  executor.keepBody({ kind: 'batch', signed: signedBatch, body: new Uint8Array(0) })
  executor.keepBody({ kind: 'epochStart', ...startOf(1) })
  const batch = { author: 0, sequence: 1, length: 0, digest: batchDigestOf(signedBatch.header) }
  assert.throws(() => execute({ ...EMPTY_BODY, batches: [batch] }), /a final batch is in the log/)
})
