import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { ArgumentError, chaosArguments } from '../src/arguments.ts'
import { problemOfResultFile } from '../src/result-file.ts'

const MAIN = join(import.meta.dirname, '..', 'src', 'main.ts')

test('everything has its default, and everything can be said', () => {
  const { seed, ...others } = chaosArguments([]) ?? assert.fail()
  assert(Number.isInteger(seed))
  assert.deepEqual(others, { play: null, epochs: 1, lengthMs: 180_000, json: null, rate: 120 })
  const words = ['--seed', '7', '--for', '1m30s', '--json=-', '--rate', '40']
  const said = chaosArguments(words)
  assert.deepEqual(said, { play: null, epochs: 1, seed: 7, lengthMs: 90_000, json: '-', rate: 40 })
  const played = chaosArguments(['--seed', '7', '--play', 'hostile-member'])
  assert.deepEqual(played, {
    play: 'hostile-member',
    epochs: 1,
    seed: 7,
    lengthMs: 45_000,
    json: null,
    rate: 400,
  })
  assert.equal(chaosArguments(['--help']), null)
})

test('every problem is told at once', () => {
  const words = [
    '--seed',
    'x',
    '--for',
    '3',
    '--rate',
    '0',
    '--play',
    'no',
    '--sede',
    '1',
    'loose',
    '--json',
  ]
  assert.throws(
    () => chaosArguments(words),
    (error) => {
      assert(error instanceof ArgumentError)
      const text = error.problems.join('\n')
      for (const flag of [
        '--seed:',
        '--for:',
        '--rate:',
        '--play:',
        '--sede:',
        'got loose',
        '--json:',
      ])
        assert(text.includes(flag), `${flag} in ${text}`)
      return true
    },
  )
})

test('bad input ends with 2 and no stack trace', () => {
  const { status, stderr } = spawnSync(process.execPath, [MAIN, '--for', 'soon'], {
    encoding: 'utf8',
  })
  assert.equal(status, 2)
  assert.match(stderr, /--for: expected a length of time/)
  assert.doesNotMatch(stderr, /\n\s+at /)
})

test('a file that no result can be written to ends with 2 and one sentence, before anything starts', () => {
  const args = [MAIN, '--json', join(import.meta.dirname, 'no-such-folder', 'result.json')]
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  assert.deepEqual([status, stdout], [2, ''])
  assert.match(stderr, /^--json: .*no-such-folder.* cannot be written \(ENOENT.*\)\n$/)
})

test('a look at the file for the result changes nothing', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-chaos-test-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'result.json')
  assert.equal(problemOfResultFile(file), null)
  assert.equal(existsSync(file), false)
  writeFileSync(file, 'the one before')
  assert.equal(problemOfResultFile(file), null)
  assert.equal(readFileSync(file, 'utf8'), 'the one before')
  assert.match(problemOfResultFile(folder) ?? '', /is a folder$/)
  assert.match(problemOfResultFile(join(file, 'below')) ?? '', /cannot be written/)
})
