import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRun } from '../../src/arguments/flags.ts'
import { commandPath, EXAMPLES } from '../../src/help.ts'
import { allCommands, createProgram } from '../../src/program.ts'
import { runHere } from '../run-here.ts'

const paths = allCommands(createProgram(() => undefined)).map((each) => commandPath(each).join(' '))

test('every example of the help is accepted by its command', () => {
  for (const [path, examples] of Object.entries(EXAMPLES)) {
    assert.ok(path === '' || paths.includes(path), path)
    for (const example of examples) {
      const program = createProgram(() => undefined)
      for (const command of allCommands(program)) command.action(() => undefined)
      program.parse(`${path} ${example}`.trim().split(' '), { from: 'user' })
    }
  }
})

test('the first help screen names every command, and load shows chain options on request', async (context) => {
  const { output } = await runHere(context, ['--help'])
  for (const name of paths.filter((path) => !path.includes(' ')))
    assert.match(output, new RegExp(`^(?:  ${name} |More commands:.* ${name}\\b)`, 'm'))
  const ofLoad = (await runHere(context, ['load', '--help'])).output
  assert.match(ofLoad, /--contract/)
  assert.doesNotMatch(ofLoad, /--spend-max/)
  assert.match((await runHere(context, 'load --chain evm --help'.split(' '))).output, /--spend-max/)
})

test('start has at most 20 flags, all in its help, in groups that fit 80 columns', async (context) => {
  const { output } = await runHere(context, ['start', '--help'])
  const start = createProgram(() => undefined).commands.find((each) => each.name() === 'start')
  const shown: readonly string[] = output.match(/(?<=^ {2})--[\w-]+/gm) ?? []
  assert.deepEqual(
    shown.toSorted(),
    ['--help', ...(start?.options ?? []).map(({ long = '' }) => long)].toSorted(),
  )
  assert.ok(shown.length <= 20, shown.join(' '))
  assert.deepEqual(shown.slice(0, 4), ['--shards', '--validators', '--rate', '--duration'])
  assert.deepEqual(
    output.split('\n').filter(({ length }) => length > 80),
    [],
  )
})

test('the defaults in the help are those of a run without flags', () => {
  const start = createProgram(() => undefined).commands.find((each) => each.name() === 'start')
  const defaultOf = (flag: string) =>
    /\(default: (.*)\)/.exec(
      start?.options.find(({ long }) => long === flag)?.description ?? '',
    )?.[1]
  const { testnet, loadTest } = readRun(undefined, {})
  const [step] = loadTest.spec.arrivals.schedule
  const { shards, validatorsPerShard } = testnet.spec
  assert.deepEqual(
    ['--shards', '--validators', '--rate', '--duration'].map(defaultOf),
    [shards, validatorsPerShard, step?.rate, step?.for].map(String),
  )
  assert.partialDeepStrictEqual(loadTest.spec.workload, { crossShard: defaultOf('--cross-shard') })
})
