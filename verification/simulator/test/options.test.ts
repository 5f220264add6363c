import assert from 'node:assert/strict'
import { test } from 'node:test'
import { InputError } from '@shardnet/node/config'
import { parseOptions } from '../src/run/options.ts'

test('parseOptions turns flags into the task to run', () => {
  assert.deepEqual(parseOptions(['--seed', '7', '--trace']).task, {
    kind: 'seed',
    seed: 7,
    isTraced: true,
    without: [],
  })
  assert.deepEqual(parseOptions(['--seeds=5']).task, { kind: 'seeds', first: 1, count: 5 })
  assert.deepEqual(parseOptions(['--reshard', '--seeds=5']).task, {
    kind: 'seeds',
    first: 1,
    count: 5,
    isReshardOnly: true,
  })
  assert.deepEqual(parseOptions(['--twins', '9', '--first=20']).task, {
    kind: 'twins',
    first: 20,
    count: 9,
  })
  assert.deepEqual(parseOptions(['--mutants', '--only', 'quorum']).task, {
    kind: 'mutants',
    only: 'quorum',
    seedsMax: 2_000,
    isQuick: false,
  })
  assert.equal(parseOptions(['--help', '--nonsense']).task.kind, 'help')
})

test('a wrong or contradicting flag is refused in one line that names it', () => {
  const cases = [
    ['--seed x', /--seed .*'x'.*Expected a whole number from 0/],
    ['--seeds 0', /--seeds .*Expected a whole number from 1/],
    ['--trase', /unknown option '--trase'.*--trace/],
    ['--seeds 2 --seed 1', /--seeds .*cannot be used with.*--seed /],
    ['--mutants --twins 1', /--twins .*cannot be used with.*--mutants/],
    ['--seed 1 --first 3', /--first .*cannot be used with/],
    [`--twins 2 --first ${2 ** 40}`, /--first: expected a range/],
    ['--reshard --seed 7', /--reshard.*cannot be used with/],
    ['--reshard --first 0', /--first: expected a range from 1/],
    ['--contracts --reshard --first 0', /--first: expected a range from 1/],
    ['--contracts --seed 7', /--contracts.*cannot be used with/],
    ['--trace', /^--trace: needs --seed or --twin$/],
    ['--quick', /^--quick: needs --mutants$/],
    ['--json --trace', /--json .*Expected a value/],
  ] as const
  for (const [words, message] of cases)
    assert.throws(
      () => parseOptions(words.split(' ')),
      (error) =>
        error instanceof InputError && message.test(error.message) && !/\n/.test(error.message),
      words,
    )
})
