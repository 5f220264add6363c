import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { parseOptions } from '../src/options.ts'
import { problemOfResultFile } from '../src/result-file.ts'

const MAIN = join(import.meta.dirname, '..', 'src', 'main.ts')

test('every flag has a default and can be set', () => {
  const defaults = { scenario: 'faults', epochs: 1, lengthMs: 180_000, json: null, rate: 120 }
  const { seed, ...others } = parseOptions([])
  assert(Number.isInteger(seed))
  assert.deepEqual(others, defaults)
  const all = parseOptions(['--seed', '7', '--for', '1m30s', '--json=-', '--rate', '40'])
  assert.deepEqual(all, { ...defaults, seed: 7, lengthMs: 90_000, json: '-', rate: 40 })
  const attack = parseOptions(['--seed', '7', '--scenario', 'hostile-member'])
  const expected = { scenario: 'hostile-member', seed: 7, lengthMs: 45_000, rate: 400 }
  assert.deepEqual(attack, { ...defaults, ...expected })
})

test('bad input is refused in one line that names it', (context) => {
  const write = context.mock.method(process.stderr, 'write', () => true)
  for (const [words, expected] of [
    ['--seed x', /--seed.*whole number from 0/],
    ['--for 3', /--for.*duration/],
    ['--rate 0', /--rate.*from 1 to 2000/],
    ['--scenario no', /--scenario.*hostile-member/],
    ['--sede 1', /unknown option '--sede'/],
    ['loose', /too many arguments/],
    ['--json', /--json.*missing/],
  ] as const) {
    assert.throws(() => parseOptions(words.split(' ')), { exitCode: 1, message: expected })
    assert.match(String(write.mock.calls.at(-1)?.arguments[0]), /^error: .*\n$/)
  }
})

test('bad input exits with 2 and no stack trace, and --help with 0', () => {
  const run = (...words: string[]) =>
    spawnSync(process.execPath, [MAIN, ...words], { encoding: 'utf8' })
  const { status, stderr } = run('--for', 'soon')
  assert.equal(status, 2)
  assert.match(stderr, /^error: .*--for.*Expected a duration.*\n$/)
  const help = run('--help')
  assert.equal(help.status, 0)
  assert.match(help.stdout, /--scenario <name>/)
})

test('a file that no result can be written to ends with 2 and one line, before anything starts', () => {
  const args = [MAIN, '--json', join(import.meta.dirname, 'no-such-folder', 'result.json')]
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  assert.deepEqual([status, stdout], [2, ''])
  assert.match(stderr, /^--json: .*no-such-folder.* cannot be written \(ENOENT.*\)\n$/)
})

test('checking the result file changes nothing', (context) => {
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
