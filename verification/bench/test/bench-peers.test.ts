import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { TRANSFER_BYTES } from '../src/load-settings.ts'
import {
  parseAcceptedCount,
  parseMempoolCount,
  parseStatus,
  withBlocks,
} from '../src/peers/cometbft-answers.ts'
import { kvTransactionOf } from '../src/peers/cometbft-load.ts'
import {
  defaultTuning,
  fastTuning,
  localSettingsOf,
  withSettings,
} from '../src/peers/cometbft-settings.ts'
import { inOrderOf, missOf, OUR_SIDE, ratioMinOf, rowsOfPair } from '../src/peers/pair.ts'
import { rowsText } from '../src/result-text.ts'

/**
 * Answers of CometBFT 0.38.19 with a mempool of two: to three transactions in one request, and to
 * the calls after it.
 */
const recorded = JSON.parse(
  readFileSync(new URL('fixtures/cometbft-answers.json', import.meta.url), 'utf8'),
) as Record<string, unknown>

test('committed transactions are counted from blocks, each block once', () => {
  const chain = withBlocks({ height: 1, committed: 0 }, recorded['blockchain'])
  assert.deepEqual(chain, { height: 3, committed: 2 })
  assert.deepEqual(withBlocks(chain, recorded['blockchain']), chain)
  assert.throws(
    () => withBlocks({ height: -1, committed: 0 }, recorded['blockchain']),
    /left out block 0/,
  )
})

test('a full mempool accepts less, and any other refusal ends the measurement', () => {
  assert.equal(parseAcceptedCount(recorded['batch']), 2)
  assert.equal(parseAcceptedCount(recorded['single']), 1)
  assert.throws(() => parseAcceptedCount(recorded['twice']), /tx already exists in cache/)
})

test('status and mempool are read, and an error or another form is never taken for a count', () => {
  assert.equal(parseStatus(recorded['status']).version, '0.38.19')
  assert.ok(parseStatus(recorded['status']).height >= 3)
  assert.equal(parseMempoolCount(recorded['mempool']), 2)
  const chain = { height: 1, committed: 0 }
  assert.throws(() => withBlocks(chain, recorded['ahead']), /refused a call: min height 100/)
  assert.throws(() => parseMempoolCount(recorded['status']), { name: 'BenchError' })
})

test('transactions for CometBFT are as long as ours, differ, and set one key each', () => {
  const texts = [0, 1, 10, 10_000, 123_456_789].map((number) => kvTransactionOf(number).toString())
  assert.equal(new Set(texts).size, texts.length)
  for (const text of texts) {
    assert.equal(text.length, TRANSFER_BYTES)
    assert.match(text, /^\d{1,4}=[^=:]+$/)
  }
})

test('a setting changes its own section alone, and one that the file lacks is an error', () => {
  const toml =
    'log_level = "info"\n[rpc]\nladdr = "a"\n[p2p]\n# laddr = "b"\nladdr = "c"\npex = true'
  assert.equal(
    withSettings(toml, { log_level: 'error', 'p2p.laddr': 'd', 'p2p.pex': false }),
    'log_level = "error"\n[rpc]\nladdr = "a"\n[p2p]\n# laddr = "b"\nladdr = "d"\npex = false',
  )
  assert.throws(() => withSettings(toml, { 'rpc.pex': false }), /has no setting rpc\.pex/)
})

test('a node of CometBFT listens where it is put and dials only the others', () => {
  const own = { id: 'a', peerAddress: '127.0.0.1:1', rpcAddress: '127.0.0.1:2' }
  const other = { id: 'b', peerAddress: '127.0.0.1:3', rpcAddress: '127.0.0.1:4' }
  const settings = localSettingsOf(own, [own, other])
  assert.equal(settings['p2p.laddr'], 'tcp://127.0.0.1:1')
  assert.equal(settings['rpc.laddr'], 'tcp://127.0.0.1:2')
  assert.equal(settings['p2p.persistent_peers'], 'b@127.0.0.1:3')
  assert.equal(settings['p2p.pex'], false)
})

function pairOf(committedPerSecond: number, cpuMicroseconds: number, ratioMin = 3) {
  const rest = { loadCpuMicroseconds: 20, memoryMegabytes: 140, processorShare: 1, othersShare: 0 }
  const sides = [
    { side: fastTuning.name, committedPerSecond: 4_000, cpuMicroseconds: 500 },
    { side: defaultTuning.name, committedPerSecond: 2_000, cpuMicroseconds: 1_000 },
    { side: OUR_SIDE, committedPerSecond, cpuMicroseconds },
  ].map(({ side, ...measured }) => ({ side, saturation: { ...measured, ...rest } }))
  return rowsOfPair(2, sides, ratioMin)
}

test('a pair meets the target at its bounds, and each miss is named', () => {
  const missesOf = (rows: ReturnType<typeof pairOf>) =>
    rows.filter(({ isMet }) => isMet === false).map(missOf)
  assert.deepEqual(missesOf(pairOf(6_000, 320)), [])
  assert.deepEqual(missesOf(pairOf(5_980, 320.5)), [
    'pair 2: shardnet commits 2.99 times as much as CometBFT, defaults; the target is ≥ 3 ×',
    'pair 2: shardnet takes 320.5 µs a transaction; the target is ≤ 320 µs',
  ])
  assert.equal(missesOf(pairOf(15_000, 100, 8)).length, 1)
})

test('the table of a pair has a ratio for each tuning, and the verdicts', () => {
  assert.deepEqual(rowsText('peers', pairOf(7_000, 330)).split('\n'), [
    'pair  side                committed/s  CPU µs  generator µs  MB   busy  others  ratio  target    met',
    '2     CometBFT, tuned     4,000        500     20            140  1     0       1.75             –',
    '2     CometBFT, defaults  2,000        1,000   20            140  1     0       3.5    ≥ 3 ×     yes',
    '2     shardnet            7,000        330     20            140  1     0       –      ≤ 320 µs  NO',
  ])
})

test('a processor with IFMA has the higher target', () => {
  assert.equal(ratioMinOf('model\t: 85\nflags\t\t: fpu avx512f avx512dq\n'), 3)
  assert.equal(ratioMinOf('model\t: 2\nflags\t\t: fpu avx512f avx512ifma sha_ni\n'), 8)
})

test('each side begins every other pair', () => {
  const orders = [1, 2, 3].map((turn) => inOrderOf(turn, ['C', 'S']).join(''))
  assert.deepEqual(orders, ['CS', 'SC', 'CS'])
})

test('without Go the bench ends with 2 and names what is missing', () => {
  const main = fileURLToPath(new URL('../src/main.ts', import.meta.url))
  const { status, stderr } = spawnSync(process.execPath, [main, 'peers'], {
    encoding: 'utf8',
    env: { ...process.env, PATH: '/nowhere' },
  })
  assert.equal(status, 2, stderr)
  assert.match(stderr, /peers: expected Go 1\.26 or newer/)
})
