import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withholdVaried } from '../../src/sweep/plan.ts'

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
