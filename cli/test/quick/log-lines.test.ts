import assert from 'node:assert/strict'
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { shortenValidatorNames } from '../../src/arguments/typed-validator.ts'
import {
  formatLogJson,
  formatLogLine,
  mergeLogsByTime,
  parseLogLine,
  LogTail,
} from '@shardnet/operator/logs'

const SOURCE = 'a-g1-shard-0-2'
const own = { level: 40, time: 1_000, shard: 0, validator: 2 }
const textOf = (line: string) => formatLogLine(parseLogLine(SOURCE, line))

test('a line shows time, validator, level, message and the first fields', () => {
  const head = `1970-01-01T00:00:01.000Z  ${SOURCE}  warn `
  const cases = [
    [{ msg: 'paused', forMs: 5, why: 'two words' }, 'paused  forMs=5 why="two words"'],
    [{ msg: 'evidence', validator: 3 }, 'evidence  validator=3'],
    [{ msg: 'failed', err: { message: 'no disk', stack: 'at' } }, 'failed  err="no disk"'],
    [{ msg: 'm', a: 1, b: 2, c: 3, d: 4, e: 5, f: 6, g: 7 }, 'm  a=1 b=2 c=3 d=4 e=5 f=6 (+1)'],
    [{ msg: 'long', a: 'x'.repeat(500) }, `long  a=${'x'.repeat(79)}…`],
  ] as const
  for (const [record, expected] of cases)
    assert.equal(textOf(JSON.stringify({ ...own, ...record })), `${head}  ${expected}`)
})

test('validators of the serving generation are written as they are typed', () => {
  const testnet = { name: 'a', network: { generation: 1 } }
  assert.equal(
    shortenValidatorNames(`kill ${SOURCE}, ${SOURCE}: ${SOURCE}.`, testnet),
    'kill 0/2, 0/2: 0/2.',
  )
  const kept = `a-g2-shard-0-2 ba-g1-shard-0-2 a-g1-shard-0 logs/${SOURCE} ${SOURCE}.log`
  assert.equal(shortenValidatorNames(kept, testnet), kept)
  const line = JSON.stringify({ ...own, msg: 'ready' })
  assert.match(formatLogLine(parseLogLine('0/2', line)), /Z {2}0\/2 {2}warn +ready$/)
})

test('any line stays one line that cannot steer a terminal, and its JSON loses nothing', () => {
  const hostile = 'a\u001B[2J\r\u009B\u202E\u2028\0b'
  const odd = [{ time: 1e99 }, { time: {} }, { level: 'x' }, { err: null }, { [hostile]: hostile }]
  const lines = [
    '',
    'null',
    '7',
    '[]',
    '{"msg":',
    '{"msg":5}',
    '9999-99-99T99:99Z x',
    hostile,
    ...odd.map((fields) => JSON.stringify({ ...own, msg: `${hostile}\n`, ...fields })),
  ]
  for (const line of lines) {
    const entry = parseLogLine(SOURCE, line)
    assert.match(formatLogLine(entry), /^[ -~]+$/, line)
    assert.match(formatLogJson(entry), /^[ -~]+$/, line)
    const message = line.includes('"level"') ? `${hostile}\n` : line
    assert.partialDeepStrictEqual(JSON.parse(formatLogJson(entry)), { source: SOURCE, message })
  }
})

test('logs are merged by time, and a stack trace stays with its line', () => {
  const at = (second: number) => `1970-01-01T00:00:0${second}.000Z ${second}`
  const logs = [
    [at(1), 'trace', at(4)],
    [at(2), at(5)],
  ].map((lines) => lines.map((line) => parseLogLine('supervisor', line)))
  const messages = mergeLogsByTime(logs).map(({ message }) => message)
  assert.deepEqual(messages, ['1', 'trace', '2', '4', '5'])
})

test('a tail gives whole lines once, also of bytes that are no text and of an emptied file', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-tail-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'log')
  writeFileSync(file, Buffer.from('a\nb\nc\n\u00FF\u00FF', 'latin1'))
  const tail = new LogTail(file, 2)
  assert.deepEqual([tail.read(), new LogTail(file, 0).read()], [['b', 'c'], []])
  appendFileSync(file, 'd\n')
  assert.deepEqual([tail.read(), tail.read()], [['\uFFFD\uFFFDd'], []])
  writeFileSync(file, 'e\n')
  assert.deepEqual(tail.read(), ['e'])
})
