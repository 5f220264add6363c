import assert from 'node:assert/strict'
import { appendFileSync, mkdtempDisposableSync, readdirSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { PodLog } from '../../src/host/startup/pod-log.ts'
import { until } from '../until.ts'

function start(file: string) {
  const printed: string[] = []
  const log = new PodLog(file, { write: (text) => printed.push(text) })
  return { log, lines: () => printed.join('').split('\n').slice(0, -1) }
}

test('a process prints the lines of earlier ones once, with a crash message and a torn line', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-pod-log-'))
  const file = join(folder.path, 'validator.log')
  const first = start(file)
  first.log.write('one\n')
  first.log.keep('crashed\n')
  assert.deepEqual(first.lines(), ['one'])
  start(file).log.write('two\n')
  appendFileSync(file, 'tor')
  const lines = start(file)
    .lines()
    .map((line) => (line.includes('kept on the volume') ? 'start' : line))
  assert.deepEqual(lines, ['one', 'crashed', 'start', 'two', 'tor', 'start'])
})

test('the volume keeps a bounded end of the log', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-pod-log-'))
  const file = join(folder.path, 'validator.log')
  const { log } = start(file)
  for (let round = 0; round < 5; round++) {
    await until('a rotation', () => {
      log.write(`${round} ${'x'.repeat(20_000)}\n`)
      return readdirSync(folder.path).length > 1 && statSync(file).size <= 20_003
    })
    for (let i = 0; i < 3; i++) log.write(`${round} ${'y'.repeat(20_000)}\n`)
  }
  log.write('last\n')
  const lines = start(file).lines()
  assert.equal(lines.at(-2), 'last')
  assert.match(lines[0] ?? '', /^[1-4] [xy]{20000}$/)
  assert.ok(lines.join('').length < 257 * 1_024)
  assert.equal(readdirSync(folder.path).length, 2)
})

test('a volume that cannot be written leaves the printed log', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-pod-log-'))
  const { log, lines } = start(join(folder.path, 'missing', 'validator.log'))
  log.write('one\n')
  assert.match(lines().join('\n'), /^The log is not kept on the volume: .*ENOENT.*\none$/)
})
