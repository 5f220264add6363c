import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import { keccak } from '@shardnet/node/evm'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import { until } from '@shardnet/node/until'
import type { ExecutedEvmBlock } from '@shardnet/protocol/evm'
import { hashOfBytes, ZERO_HASH } from '@shardnet/protocol/primitives'
import type { History } from '../src/evm/history.ts'
import type { Disk } from '../src/ports.ts'
import { machineFor, openHistory } from './machine.ts'

const CELLS = [1, 2, 3, 7, 50]
const hashOf = (text: string) => hashOfBytes(keccak(Buffer.from(text)))

/** The history stores bytes without reading them. Block n writes n to each cell that divides n. */
function blockAt(number: number): ExecutedEvmBlock {
  const writes = CELLS.filter((cell) => number > 0 && number % cell === 0).map((cell) => ({
    key: Buffer.alloc(32, cell),
    value: Buffer.from(String(number)),
  }))
  const transaction = { sender: Buffer.alloc(20), raw: Buffer.from(`transaction ${number}`) }
  return {
    chain: 0,
    number,
    hash: hashOf(`block ${number}`),
    header: Buffer.from(`header ${number}`),
    transactions: number === 0 ? [] : [transaction],
    receipts: number === 0 ? [] : [Buffer.from(`receipt ${number}`)],
    timestamp: number,
    gasUsed: 0,
    cellCount: 0,
    writes,
  }
}

function open(disk: Disk, bytesMax = Infinity): Promise<History> {
  return openHistory(disk, { chain: 0, genesis: blockAt(0), bytesMax })
}

function assertWhole(history: History): void {
  for (let number = 1; number <= history.head.number + 1; number++) {
    const isKept = number >= history.oldest && number <= history.head.number
    const read = history.stateAt(number)
    const found = {
      receipt: history.blockAt(number)?.receipts.join(),
      number: history.numberOfBlock(blockAt(number).hash),
      place: history.placeOfTransaction(hashOf(`transaction ${number}`)),
      cells: read && CELLS.map((cell) => Buffer.from(read(Buffer.alloc(32, cell))).toString()),
    }
    const cells = CELLS.map((cell) => (number < cell ? '' : String(number - (number % cell))))
    const kept = { receipt: `receipt ${number}`, number, place: { number, index: 0 }, cells }
    const absent = { receipt: undefined, number: null, place: null, cells: null }
    assert.deepEqual(found, isKept ? kept : absent)
  }
}

test('each block within the budget keeps its state, also over a restart', async (context) => {
  const { disk } = machineFor(context)
  const first = await open(disk, 40_000)
  for (let number = 1; number <= 120; number++) await first.append(blockAt(number), ZERO_HASH)
  assert.ok(first.oldest > 20 && first.oldest < 100, `the oldest block is ${first.oldest}`)
  assertWhole(first)
  await assert.rejects(open(disk), { code: 'inUse' })
  await first.close()
  const second = await open(disk, 0)
  assert.deepEqual([second.head, second.oldest], [first.head, first.oldest])
  await second.append(blockAt(121), ZERO_HASH)
  assert.deepEqual([second.oldest, second.blockAt(0)?.hash], [120, blockAt(0).hash])
  assertWhole(second)
  await second.close()
})

// classic-level 3.0.0 does not free it unasked: verification/findings/classic-level-queue-space.sh.
test('dropped blocks give their disk space back, again and again', async (context) => {
  const { disk, folder } = machineFor(context)
  const history = await open(disk, 8e6)
  const append = (receipt: Buffer) =>
    history.append({ ...blockAt(history.head.number + 1), receipts: [receipt] }, ZERO_HASH)
  for (let round = 0; round < 2; round++) {
    // The zeros displace the random bytes, and take hardly any space once they are compressed.
    // They come twice, because a compaction can miss a table that is still being written.
    const zeros = [Buffer.alloc(1), Buffer.alloc(5e6)]
    for (const receipt of [randomBytes(5e6), ...zeros, ...zeros]) await append(receipt)
    await until('free space', () => measureFolderBytes(folder), { holds: (size) => size < 2e6 })
  }
  assert.ok(history.blockAt(history.oldest) !== null && history.blockAt(0) !== null)
  await history.close()
})

test('a history continues after a gap, and keeps the receipts before it', async (context) => {
  const history = await open(machineFor(context).disk)
  await history.append(blockAt(1), ZERO_HASH)
  await history.restart(blockAt(1_050), blockAt(1_050).writes, ZERO_HASH)
  await history.append(blockAt(1_051), ZERO_HASH)
  assert.deepEqual([history.oldest, history.stateAt(1), history.blockAt(2)], [1_050, null, null])
  assert.deepEqual(history.gap, { first: 2, last: 1_049 })
  assert.equal(history.blockAt(1)?.receipts.join(), 'receipt 1')
  assert.equal(history.stateAt(1_050)?.(Buffer.alloc(32, 1)).toString(), '1050')
  await history.close()
})
