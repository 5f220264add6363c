import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { type LogPart, findFailureLogLines, readScriptError } from '../../src/logs/log-quotes.ts'

const folder = mkdtempSync(join(tmpdir(), 'shardnet-quotes-'))
after(() => rmSync(folder, { recursive: true }))

/** Writes a log whose last block was seen between two lists of lines. */
function writeLog(validator: string, before: readonly string[], later: readonly string[]): LogPart {
  const file = join(folder, `validator-${validator}.log`)
  const head = ['# shardnet: validator starts', ...before, ''].join('\n')
  writeFileSync(file, `${head}${later.join('\n')}\n`)
  return { validator, file, from: Buffer.byteLength(head) }
}

const PEER = 'E[2027-01-04|12:00:03.001] Stopping peer for error module=p2p peer=7a err=EOF'
const ROUTINE = 'I[2027-01-04|12:00:03.002] Timed out module=consensus err=null'
const known = (height: number) => `E[2027-01-04|12:00:0${height}.000] index failed height=${height}`

/** The lines after the last block, and the quote from them. */
const LOGS: Readonly<Record<string, readonly [readonly string[], RegExp | null]>> = {
  CometBFT: [
    [
      known(2),
      PEER,
      ROUTINE,
      `E[2027-01-04|12:00:04.000] invalid block err="AppHash ${'AB'.repeat(32)}"`,
    ],
    /invalid block err="AppHash ABABABAB…"$/,
  ],
  'the Cosmos SDK': [
    [
      '\u001B[90m1:02PM\u001B[0m \u001B[32mINF\u001B[0m no error here',
      '1:02PM ERR halt per configuration',
    ],
    /^1:02PM ERR halt per configuration$/,
  ],
  geth: [
    [
      'INFO [01-04|12:00:04.000] Imported err=nil',
      'WARN [01-04|12:00:05.000] Slow',
      'ERROR[01-04|12:00:06.000] BAD BLOCK',
    ],
    /BAD BLOCK/,
  ],
  Node: [
    [
      'file:///app.js:3',
      "  if (full) throw new RangeError('full')",
      '  ^',
      'RangeError: full',
      '    at run (app.js:3)',
      PEER,
    ],
    /^RangeError: full at run \(app.js:3\)$/,
  ],
  Python: [
    [
      'Traceback (most recent call last):',
      '  File "error.py", line 1',
      '    raise KeyError(k)',
      "KeyError: 'k'",
    ],
    /^KeyError/,
  ],
  Go: [[PEER, 'panic: close of closed channel', 'goroutine 1 [running]:'], /^panic: close of/],
  Rust: [
    ["thread 'main' panicked at src/a.rs:1:1:", 'no such account'],
    /a.rs:1:1: no such account$/,
  ],
  shardnet: [
    [
      '{"level":30,"time":1,"msg":"no error"}',
      '{"level":60,"time":2,"msg":"halted","err":{"message":"disk"}}',
    ],
    /fatal halted err="disk"$/,
  ],
  'a panic after another error, with a level in its message': [
    ['E[2027-01-04|12:00:04.000] index is slow', 'panic: signing info not found'],
    /^panic: signing info/,
  ],
  'a panic after 20 MB': [
    [...Array.from({ length: 2_500 }, () => `tx ${'ab'.repeat(4_000)}`), 'panic: late'],
    /^panic: late$/,
  ],
  'only a lost peer': [[ROUTINE, PEER], /Stopping peer/],
  'nothing new': [[known(3), ROUTINE], null],
}

for (const [name, [later, expected]] of Object.entries(LOGS))
  test(`the first new error after the last block is quoted: ${name}`, () => {
    const quotes = findFailureLogLines([writeLog('0', [known(1)], later)])
    if (expected === null) assert.deepEqual(quotes, [])
    else assert.match(quotes[0]?.text ?? '', expected)
  })

test('validators with the same kind of error share a quote, which names its line', () => {
  const parts = [3, 1].map((index) => writeLog(String(index), [ROUTINE], [ROUTINE, known(index)]))
  const quote = { validators: ['3', '1'], file: 'logs/validator-3.log', line: 4, text: known(3) }
  assert.deepEqual(findFailureLogLines(parts), [quote])
})

test('errors during a stop that was asked for are no cause, and a silent end has its last line', () => {
  const part = writeLog('0', [], ['error: interrupted', 'goodbye'])
  const skipped = [{ from: part.from, until: part.from + 1 }]
  assert.deepEqual(findFailureLogLines([{ ...part, skipped }]), [])
  assert.equal(findFailureLogLines([{ ...part, skipped, hasEnded: true }])[0]?.text, 'goodbye')
})

test('the complaint of a script is its uncaught error, or else its last line', () => {
  const thrown = ['Error: supply differs', '    at check (check.js:3)', 'Node.js v24.0.0']
  assert.equal(readScriptError(writeLog('0', [], thrown).file), 'Error: supply differs')
  assert.equal(readScriptError(writeLog('0', [], ['Error: retrying', 'too few']).file), 'too few')
})
