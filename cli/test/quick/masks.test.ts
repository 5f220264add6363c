import assert from 'node:assert/strict'
import { test } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { addMasks, maskBytes, maskResult, maskText } from '../../src/results/masks.ts'
import { withholdVaried } from '../../src/sweep/plan.ts'

const VARIABLES = {
  A: 'pass "wörd"',
  B: 'pass "wörd" and more',
  PIN: 'hunter2',
  URL: 'https://node.example/v3/0123456789abcdef',
  PEM: 'first line\n  second line\n',
  CHAIN: 'shardnet',
  LEVEL: '1',
  BUG: 'restart',
}
addMasks(new Map(Object.entries(VARIABLES).map(([name, text]) => [`program.env.${name}`, text])))

test('a mask takes the bytes of its text, however that is spelled, and leaves all others', () => {
  const masks = {
    'pass "wörd" and more': '$B*******************',
    '{"a":"pass \\"wörd\\""}': '{"a":"$A************"}',
    '?a=pass%20%22w%C3%B6rd%22': '?a=$A********************',
    'hunter2!': '$PIN***!',
    'no key 0123456789abcdef': 'no key $URL************',
    'second line': '$PEM*******',
    '# shardnet: 1 restart of shardnet': '# shardnet: 1 restart of $CHAIN**',
  }
  assert.deepEqual(Object.keys(masks).map(maskText), Object.values(masks))
  const log = (text: string) => Buffer.from(`\u00FF${text}\u00C3`, 'latin1')
  assert.deepEqual(maskBytes(log('hunter2')), log('$PIN***'))
})

test('a result is masked where it quotes, and keeps its other fields', () => {
  const resultWith = (text: string) => {
    const { verdict, ...rest } = exampleResult()
    const criteria = [{ name: 'check', expected: '', measured: text, outcome: 'missed' as const }]
    const quotes = [{ validators: ['0'], file: 'a.log', line: 1, text }]
    const counts = { held: 0, broken: 1, undecided: 0, contention: 0 }
    return {
      ...rest,
      name: 'shardnet',
      verdict: { ...verdict, reasons: [text], notes: [text], criteria, quotes },
      scenario: { name: 'a', invariant: '', outcome: 'broken' as const, ...counts, example: text },
      logs: [{ name: 'pod', lines: [text] }],
    }
  }
  assert.deepEqual(maskResult(resultWith('hunter2')), resultWith('$PIN***'))
})

test('the command of a sweep keeps the values that need no mask, and the names', () => {
  const shown = {
    'program.env.A=./old,./new': 'program.env.A=./old,./new',
    'program.env.A=hush-hush as old,b': 'program.env.A=<withheld> as old,b',
    'program.env={A: hush-hush};{A: b}': 'program.env=<withheld>;{A: b}',
    'workload.options.a=0.5,hush-hush': 'workload.options.a=0.5,<withheld>',
    'program.start=@first.sh,@second.sh': 'program.start=@first.sh,@second.sh',
    'file=first.yaml,second.yaml': 'file=first.yaml,second.yaml',
  }
  const vary = Object.keys(shown)
  assert.deepEqual(withholdVaried(vary, vary), Object.values(shown))
  assert.deepEqual(withholdVaried(['--baseline', 'hush-hush'], vary), ['--baseline', '<withheld>'])
})
