import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { CommanderError } from 'commander'
import { readRunDocuments } from '../../src/arguments/flags.ts'
import { commandPath, EXAMPLES } from '../../src/help.ts'
import { PROJECT_ROOT } from '../../src/process/place.ts'
import { createCliProgram } from '../../src/program.ts'
import { listSubcommands } from '../../src/run-program.ts'
import { runHere } from '../run-here.ts'

const paths = listSubcommands(createCliProgram(() => undefined)).map((each) =>
  commandPath(each).join(' '),
)

/** Gives the words to the parser of `shardnet`, and runs nothing. */
function parse(words: readonly string[]): void {
  const program = createCliProgram(() => undefined)
  for (const command of listSubcommands(program)) command.action(() => undefined)
  program.parse(words, { from: 'user' })
}

test('every example of the help is accepted by its command', () => {
  for (const [path, examples] of Object.entries(EXAMPLES)) {
    assert.ok(path === '' || paths.includes(path), path)
    for (const example of examples) parse(`${path} ${example}`.trim().split(' '))
  }
})

/** The words of each `shardnet` and `npm start` in shell code, but for requests for help. */
function commandsIn(code: string): string[][] {
  const lines = code
    .replaceAll(/\\\n|\$\(.*?\)/g, (found) => (found === '\\\n' ? '' : 'VALUE'))
    .replaceAll(/npm start(?: --(?= ))?/g, 'shardnet start')
    .match(/(?<=(?:^ *|[$;&|] |npx |kubectl )shardnet )[a-z](?:'.*?'|".*?"|[^;&|#<>\n])*/gm)
  const commands = (lines ?? []).map((line) => [...(line.match(/(?:'.*?'|".*?"|\S)+/g) ?? [])])
  return commands.filter((words) => words[0] !== 'help' && !words.includes('--help'))
}

test('every command in the README and the docs is accepted', () => {
  const pages = globSync(['README.md', 'docs/**/*.md'], { cwd: PROJECT_ROOT })
  const commands = pages.flatMap((page) => {
    const text = readFileSync(join(PROJECT_ROOT, page), 'utf8')
    return [...text.matchAll(/```(\w*)\n(.*?)```|`([^`]+)`/gs)].flatMap(([, kind, block, span]) => {
      const code = kind === 'sh' || kind === 'console' ? block : span?.replaceAll(/\s+/g, ' ')
      return commandsIn(code ?? '').map((words) => ({ page, words, isInline: span !== undefined }))
    })
  })
  assert.ok(commands.length > 100, `${commands.length} commands`)
  const refused = commands.flatMap(({ page, words, isInline }) => {
    try {
      parse(words)
      return []
    } catch (error) {
      if (!(error instanceof CommanderError)) throw error
      // A sentence may name a command or a flag without its arguments.
      if (isInline && /missingArgument$/i.test(error.code)) return []
      return `${page}: ${words.join(' ')}: ${error.message}`
    }
  })
  assert.deepEqual(refused, [])
})

test('the first help screen names every command, and load shows chain options on request', async (context) => {
  const { output } = await runHere(context, ['--help'])
  for (const name of paths.filter((path) => !path.includes(' ')))
    assert.match(output, new RegExp(`^(?:  ${name} |More commands:.* ${name}\\b)`, 'm'))
  const ofLoad = (await runHere(context, ['load', '--help'])).output
  assert.match(ofLoad, /--price-per-hour USD/)
  assert.doesNotMatch(ofLoad, /--contract|--spend-max|--kubeconfig/)
  const helpWith = async (flags: string) =>
    (await runHere(context, `load ${flags} --help`.split(' '))).output
  assert.match(await helpWith('--chain evm'), /^(?=[^]*--contract)(?=[^]*--spend-max)/)
  assert.match(await helpWith('--cluster'), /--kubeconfig/)
})

test('start has at most 23 flags beside kubectl’s, all in its help, in groups that fit 80 columns', async (context) => {
  const { output } = await runHere(context, ['start', '--help'])
  const start = createCliProgram(() => undefined).commands.find((each) => each.name() === 'start')
  const shown: readonly string[] = output.match(/(?<=^ {2})--[\w-]+/gm) ?? []
  assert.deepEqual(
    [...shown, '--kubeconfig', '--context', '--namespace'].toSorted(),
    ['--help', ...(start?.options ?? []).map(({ long = '' }) => long)].toSorted(),
  )
  assert.match((await runHere(context, ['start', '--cluster', '--help'])).output, /--kubeconfig/)
  // The limit has room for --search, --slo and --cluster, which the command that runs a program
  // once needs.
  assert.ok(shown.length <= 23, shown.join(' '))
  assert.deepEqual(shown.slice(0, 4), ['--shards', '--validators', '--rate', '--duration'])
  assert.deepEqual(
    output.split('\n').filter(({ length }) => length > 80),
    [],
  )
})

test('the defaults in the help are those of a run without flags', () => {
  const start = createCliProgram(() => undefined).commands.find((each) => each.name() === 'start')
  const defaultOf = (flag: string) =>
    /\(default: (.*)\)/.exec(
      start?.options.find(({ long }) => long === flag)?.description ?? '',
    )?.[1]
  const { testnet, loadTest } = readRunDocuments(undefined, {})
  const [step] = loadTest.spec.arrivals.schedule
  const { shards, validatorsPerShard } = testnet.spec
  assert.deepEqual(
    ['--shards', '--validators', '--rate', '--duration'].map(defaultOf),
    [shards, validatorsPerShard, step?.rate, step?.for].map(String),
  )
  assert.partialDeepStrictEqual(loadTest.spec.workload, { crossShard: defaultOf('--cross-shard') })
})

test('the help of sweep has its own default duration', async (context) => {
  const { output } = await runHere(context, ['sweep', '--help'])
  assert.match(output, /--duration <TIME> .*\(default: 60s\)/)
})
