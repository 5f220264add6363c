import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { keccak } from '@shardnet/node/evm'
import { folderBytes } from '@shardnet/node/folder-size'
import { until } from '@shardnet/node/until'
import type { ExecutedEvmBlock } from '@shardnet/protocol/evm'
import { hashOfBytes } from '@shardnet/protocol/primitives'
import { openHistory, type OpenHistory } from '../src/evm/history.ts'
import { FolderInUseError } from '../src/index/segments.ts'

const CELLS = [1, 2, 3, 7, 50]
const hashOf = (text: string) => hashOfBytes(keccak(Buffer.from(text)))

/** The history stores bytes without reading them. Block n writes n to each cell that divides n. */
function blockAt(number: number, testnet = 'a'): ExecutedEvmBlock {
  const writes = CELLS.filter((cell) => number > 0 && number % cell === 0).map((cell) => ({
    key: Buffer.alloc(32, cell),
    value: Buffer.from(String(number)),
  }))
  const transaction = { sender: Buffer.alloc(20), raw: Buffer.from(`transaction ${number}`) }
  return {
    chain: 0,
    number,
    hash: hashOf(`block ${number} of ${testnet}`),
    header: Buffer.from(`header ${number}`),
    transactions: number === 0 ? [] : [transaction],
    receipts: number === 0 ? [] : [Buffer.from(`receipt ${number}`)],
    timestamp: number,
    gasUsed: 0,
    cellCount: 0,
    writes,
  }
}

function folderFor(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-history-'))
  context.after(() => rmSync(folder, { recursive: true }))
  return folder
}

function open(folder: string, bytesMax = Infinity, testnet = 'a'): Promise<OpenHistory> {
  return openHistory(folder, { chain: 0, genesis: blockAt(0, testnet), bytesMax })
}

function assertWhole(history: OpenHistory): void {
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
  const folder = folderFor(context)
  const first = await open(folder, 40_000)
  for (let number = 1; number <= 120; number++) await first.append(blockAt(number))
  assert.ok(first.oldest > 20 && first.oldest < 100, `the oldest block is ${first.oldest}`)
  assertWhole(first)
  await assert.rejects(open(folder), FolderInUseError)
  await first.close()
  const second = await open(folder, 0)
  assert.deepEqual([second.head, second.oldest], [first.head, first.oldest])
  await second.append(blockAt(121))
  assert.deepEqual([second.oldest, second.blockAt(0)?.hash], [120, blockAt(0).hash])
  assertWhole(second)
  await second.close()
})

// classic-level 3.0.0 does not free it unasked: findings/classic-level-queue-space.sh.
test('dropped blocks give their disk space back, again and again', async (context) => {
  const folder = folderFor(context)
  const history = await open(folder, 8e6)
  const append = (receipt: Buffer) =>
    history.append({ ...blockAt(history.head.number + 1), receipts: [receipt] })
  for (let round = 0; round < 2; round++) {
    // The zeros displace the random bytes, and take hardly any space once they are compressed.
    // They come twice, because a compaction can miss a table that is still being written.
    const zeros = [Buffer.alloc(1), Buffer.alloc(5e6)]
    for (const receipt of [randomBytes(5e6), ...zeros, ...zeros]) await append(receipt)
    await until('free space', () => folderBytes(folder), { holds: (size) => size < 2e6 })
  }
  assert.ok(history.blockAt(history.oldest) !== null && history.blockAt(0) !== null)
  await history.close()
})

test('a history continues after a gap, and keeps the receipts before it', async (context) => {
  const history = await open(folderFor(context))
  await history.append(blockAt(1))
  await history.restart(blockAt(1_050), blockAt(1_050).writes)
  await history.append(blockAt(1_051))
  assert.deepEqual([history.oldest, history.stateAt(1), history.blockAt(2)], [1_050, null, null])
  assert.equal(history.blockAt(1)?.receipts.join(), 'receipt 1')
  assert.equal(history.stateAt(1_050)?.(Buffer.alloc(32, 1)).toString(), '1050')
  await history.close()
})

test('a history lasts through successors, and ends with its ledger', async (context) => {
  const folder = folderFor(context)
  const heads: number[] = []
  for (const name of ['first', undefined, 'first', 'second']) {
    const ledger = name === undefined ? undefined : hashOf(name)
    const history = await openHistory(folder, {
      chain: 0,
      genesis: blockAt(0),
      ledger,
      bytesMax: 1e6,
    })
    heads.push(history.head.number)
    await history.append(blockAt(history.head.number + 1))
    await history.close()
  }
  assert.deepEqual(heads, [0, 1, 2, 0])
})

test('the history of another testnet, and a damaged one, start anew', async (context) => {
  const folder = folderFor(context)
  const first = await open(folder)
  await first.append(blockAt(1))
  await first.close()
  const second = await open(folder, Infinity, 'b')
  assert.equal(second.head.hash, blockAt(0, 'b').hash)
  await second.append(blockAt(1))
  await second.close()
  // Opening moves the log into a table, whose checksums LevelDB does not verify.
  await (await open(folder, Infinity, 'b')).close()
  for (const name of readdirSync(folder).filter((each) => each.endsWith('.ldb'))) {
    const text = readFileSync(join(folder, name), 'latin1')
    writeFileSync(join(folder, name), text.replace('receipt', 'deceipt'), 'latin1')
  }
  const damaged = await open(folder, Infinity, 'b')
  assert.throws(() => damaged.blockAt(1), /is damaged/)
  assert.notEqual(damaged.problem, null)
  await damaged.close()
  const third = await open(folder, Infinity, 'b')
  assert.equal(third.head.number, 0)
  await third.close()
})
