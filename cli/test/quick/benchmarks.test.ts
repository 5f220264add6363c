import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { planSimulation } from '@shardnet/model'
import { planLargeScale } from '@shardnet/model/parts'
import type { RunDocuments } from '@shardnet/operator/api'
import { type DocumentFlags, readRunDocuments } from '../../src/arguments/flags.ts'
import { openBackend } from '../../src/backends/open-backend.ts'
import { createCliProgram } from '../../src/program.ts'
import { PROJECT_ROOT } from '../../src/process/place.ts'
import { planSweep } from '../../src/sweep/plan.ts'

// The commands have to find their manifests from any folder.
process.env['INIT_CWD'] = tmpdir()

const read = (path: string) => readFileSync(join(PROJECT_ROOT, path), 'utf8')
const sections = read('docs/reference/benchmarks.md').split(/^## /m)

/** Runs a text's scripts in `sh`, and returns the words after `shardnet` of each command. */
function commandsIn(text: string): string[][] {
  const blocks = text.match(/(?<=^```sh\n).*?(?=^```$)/gms) ?? []
  const stubs = `shardnet() { echo "$(printf '%s\\t' "$@")"; }; npx() { "$@"; }; npm() { :; }; sleep() { :; }`
  const script = [stubs, ...blocks.filter((block) => /^(?:npx | *)shardnet /m.test(block))]
  const lines = execFileSync('sh', ['-c', script.join('\n')], { encoding: 'utf8' })
  return [...new Set(lines.match(/.+/g))].map((line) => line.split('\t').slice(0, -1))
}

/** Parses and checks a command as `shardnet` does, and returns the runs that it would make. */
async function runsOf(words: readonly string[]): Promise<readonly RunDocuments[]> {
  const program = createCliProgram(() => undefined)
  const command = program.commands.find((each) => each.name() === words[0]) ?? assert.fail()
  command.action(() => undefined)
  // Placing the accounts for a whole search would take minutes.
  const isPlaced = words.some((word) => word.startsWith('accountPlacement'))
  const brief = ['search.rateMax=2000', 'epoch=1000000'].flatMap((each) => ['--set', each])
  await program.parseAsync([...words, ...(isPlaced ? brief : [])], { from: 'user' })
  const [file] = command.args
  const flags = command.opts<
    DocumentFlags & { readonly vary: string[]; readonly baseline?: string }
  >()
  if (words[0] === 'scale' || words[0] === 'down') return []
  const backend = await openBackend(flags)
  if (words[0] === 'sweep') {
    const { runs } = planSweep({
      file,
      flags,
      vary: flags.vary,
      baseline: flags.baseline,
      repeats: 1,
      backend,
    })
    return runs.map(({ testnet, load }) => ({ testnet, loadTest: load.loadTest }))
  }
  const { testnet, loadTest } = readRunDocuments(file, flags)
  backend.check({ testnet, isEphemeral: true, load: { loadTest } })
  return [{ testnet, loadTest }]
}

async function runsIn(heading: string): Promise<readonly RunDocuments[]> {
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? assert.fail(heading)
  return (await Promise.all(commandsIn(section).map(runsOf))).flat()
}

const withoutCriteria = (plan: object) => ({ ...plan, criteria: null })

function summaryOf({ testnet: { spec }, loadTest }: RunDocuments): string {
  const { search, workload, arrivals } = loadTest.spec
  const load = search === undefined ? arrivals.schedule[0]?.rate : 'search'
  const size = `${spec.shards}x${spec.validatorsPerShard}`
  const every = spec.protocol.reconfiguration?.every
  return [size, load, workload.profile, workload.crossShard, every].filter(Boolean).join(' ')
}

test('the commands of the page are accepted, and make the runs that it describes', async () => {
  const expected = {
    'How noisy is the machine?': ['1x4 500 payments 0%'],
    'What does one shard carry?': [250, 500, 1_000, 2_000, 4_000].map(
      (rate) => `1x4 ${rate} payments 0%`,
    ),
    'How does it compare with CometBFT?': ['1x7 50 payments 30%'],
    'What do more shards gain?': [
      ...[1, 2, 4, 8, 16].map((shards) => `${shards}x4 search payments 30%`),
      ...[2, 4, 8, 16].map((shards) => `${shards}x4 search synthetic-ethereum`),
    ],
    'How wrong is the model?': [
      '1x7 100 payments 30%',
      '2x4 50 payments 50%',
      '1x4 1000 payments 30%',
    ],
    'How long do resharding and reconfiguration pause?': [
      '1x4 50 payments 30%',
      '2x4 50 payments 30% 10s',
    ],
  }
  // Runs that differ only in their seed, placement or simulation have the same summary.
  for (const [heading, runs] of Object.entries(expected))
    assert.deepEqual([...new Set((await runsIn(heading)).map(summaryOf))], runs, heading)
})

test('the size of 2018 has the settings for large committees', async () => {
  const [plan = assert.fail()] = (await runsIn('Does the size of 2018 work?')).map(planSimulation)
  const choices = { shards: 112, size: 370, rate: 120_000, crossShare: 0.5, loadMs: 60_000 }
  const sites = plan.sites ?? assert.fail()
  assert.deepEqual(
    withoutCriteria(plan),
    withoutCriteria(planLargeScale({ ...choices, sites, entries: 10 })),
  )
})

test('the size of 2018 is priced on the machines and in the regions that give its delays', async () => {
  const [run] = await runsOf(['start', 'benchmarks/2018.yaml', '--simulate'])
  const { placement, simulation } = run?.testnet.spec ?? assert.fail()
  const seats = planSimulation(run ?? assert.fail()).sites?.ofValidators.flat() ?? []
  assert.deepEqual(
    simulation?.places?.map(({ cloud, region, machines }) => [`${cloud}-${region}`, machines]),
    placement.regions?.map((name, index) => [name, seats.filter((at) => at === index).length]),
  )
})

test('the setting of RapidChain has the values for large committees, and default entries', async () => {
  const runs = await runsOf(['start', 'benchmarks/rapidchain.yaml', '--simulate'])
  const choices = { shards: 16, size: 250, rate: 7_384, crossShare: 0.94 }
  const plan = planLargeScale({ ...choices, delayMs: 100, uplinkMbit: 20 })
  assert.deepEqual(runs.map(planSimulation).map(withoutCriteria), [withoutCriteria(plan)])
})

test('the README’s sweep is accepted', async () => {
  const commands = commandsIn(/^## Compare an idea.*?^## /ms.exec(read('README.md'))?.[0] ?? '')
  const runs = (await Promise.all(commands.map(runsOf))).flat()
  assert.deepEqual(
    runs.map(({ testnet }) => testnet.spec.shards),
    [2, 2, 4, 4, 8, 8, 16, 16],
  )
})

test('the page, or one on the model, names every manifest', () => {
  const pages = [
    ...sections,
    read('docs/explanation/large-scale-simulation.md'),
    read('docs/how-to/simulate.md'),
  ]
  const named = new Set(pages.join().match(/(?<= benchmarks\/)\S+/g))
  assert.deepEqual(named, new Set(readdirSync(join(PROJECT_ROOT, 'benchmarks'))))
})

test('only a simulation may exceed the limits on validators and rate, and no real testnet takes its fields', async () => {
  const large = '--shards 272 --validators 370 --rate 1100000'
  assert.equal((await runsOf(`start ${large} --simulate`.split(' '))).length, 1)
  await assert.rejects(runsOf(`start ${large}`.split(' ')), /65536 at most, except in a simulation/)
  await assert.rejects(runsOf(['start', '--rate', '1100000']), /cores can sign/)
  await assert.rejects(
    runsOf(['start', 'benchmarks/2018.yaml']),
    /spec\.simulation: expected none without --simulate/,
  )
})
