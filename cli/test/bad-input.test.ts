import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { createCliProgram } from '../src/program.ts'
import { LocalTestnet } from './local-testnet.ts'

/** Command line, and what each line of the answer must say. */
const refused: readonly (readonly [string, readonly RegExp[]])[] = [
  ['start --shards 0', [/--shards: expected a whole number from 1 to 1024, got 0/]],
  ['start --shards two', [/--shards: expected a whole number from 1 to 1024, got "two"/]],
  [
    'start --validators 3',
    [/--validators: expected at least 4, or 3 with program.tolerates set to minority/],
  ],
  ['start --rate 0', [/--rate: expected at least 1, got 0/]],
  ['start --rate -5', [/--rate: expected at least 1, got -5/]],
  ['start --duration 3', [/--duration: expected a duration/]],
  ['start --duration 0s', [/--duration: expected a duration above zero/]],
  ['start --cross-shard 101%', [/--cross-shard: expected a percentage/]],
  ['start --cross-shard 30', [/--cross-shard: expected a percentage/]],
  ['start --seed x', [/--seed: expected .*number, got "x"/]],
  ['start --name Big_Name', [/--name: expected a name/]],
  ['start missing.yaml', [/FILE: expected a readable file, got "missing.yaml"/]],
  ['start --fast --shrads 2', [/--fast: .*unknown flag/, /--shrads: .* --shards.*unknown flag/]],
  [
    'start missing.yaml --shards 0 --rate x --duration 3 --seed -1',
    [/FILE/, /--shards/, /--seed/, /--rate/, /--duration/],
  ],
  ['start bad.yaml --shards 0', [/bad.yaml:4: Testnet x: spec.shrads/, /--shards/]],
  ['start --rate', [/argument missing/]],
  ['start --profile swaps', [/--profile: expected .*payments.*hot-account.*cells/]],
  ['start --profile cells --cross-shard 30%', [/--cross-shard: expected no crossShard with/]],
  ['start --profile mix --rate x', [/--rate: expected/]],
  ['send deal --json .', [/--json: expected a file that can be written/]],
  ['start --json . --rate 0', [/--json: expected a file that can be written/, /--rate/]],
  ['load --json bad.yaml/x --target 127.0.0.1:1', [/--json: expected a file that can be written/]],
  ['start --out bad.yaml', [/--out: expected a folder that can be written, got "bad.yaml"/]],
  ['start --replay nowhere.csv', [/--replay: expected a readable file/]],
  ['start --replay empty.csv', [/empty.csv: expected a transfer .*got no rows/]],
  [
    'start --replay bad.csv --shards 0',
    [/bad.csv:3: column 3 \(to\): expected an address/, /bad.csv:4: column 1 /, /--shards/],
  ],
  ['start --replay good.csv --rate 5', [/--rate: expected none with a replay that has/]],
  ['start --profile nowhere.js', [/--profile: expected a readable file/]],
  ['start --profile clock.js', [/clock.js:1: draw 1 at .*Date is not deterministic/]],
  ['start fault.yaml --shards 1', [/spec.faults\[0\].selector.shards\[0\]: expected below 1 /]],
  ['start --set rows=5', [/rows: expected no rows with profile payments \(it is for .*replay/]],
  [
    'load search.yaml --duration 5s --slo p90=1s',
    [/--duration: expected none in a search/, /--slo: expected p99=TIME/],
  ],
  ['start small.yaml', [/spec.workload.blobBytesMax: expected at most 100/]],
  [
    'start --rate 900000 --duration 10m',
    [/spec.arrivals.schedule: expected a rate of at most/, /spec.workload.validityHeights/],
  ],
  [
    'load --target ftp://x 127.0.0.1:1 http://127.0.0.1:1/ --seed x',
    [/--seed: expected .*number, got "x"/],
  ],
  [
    'load --target ftp://x 127.0.0.1:1 http://127.0.0.1:1/',
    [/--target: expected an address .*got "ftp:\/\/x"/, /--target: expected each address once/],
  ],
  [
    'load --target ftp://x/token https://y/token https://y/token',
    [/got "ftp:\/\/x\/…"/, /got https:\/\/y\/… again/],
  ],
  ['load --target 127.0.0.1:1 --name x', [/--name: expected no name together with --target/]],
  [
    'verify account 12 --max-age 3 --target ftp://x --name y',
    [
      /ACCOUNT: expected shard\/index/,
      /--genesis: .*got nothing/,
      /--max-age/,
      /--target/,
      /--name/,
    ],
  ],
  [
    'snapshot export nowhere bad.yaml',
    [/VALIDATOR: .*--genesis-file/, /FILE: expected a new file/],
  ],
  [
    'snapshot import bad.yaml nowhere --json bad.yaml',
    [/--json: expected another/, /VALIDATOR: .*--genesis and --shard/],
  ],
  ['snapshot export nowhere - --json -', [/VALIDATOR: /, /--json: expected a file/]],
  ['up --snapshot bad.yaml --mode x', [/--mode: /, /--genesis: expected 64/]],
  ['sweep --repeat 0 --simulate --cluster', [/--repeat: /, /--cluster: expected none/]],
  ['sweep', [/--vary: expected one or two, such as shards=1,2,4, got 0/]],
  [
    'join East --capacity many --server http://1.2.3.4 --timeout 0 --cloud moon',
    [
      /NAME: expected a name/,
      /--context: expected the context/,
      /--server: expected a URL/,
      /--timeout: expected whole seconds/,
      /--cloud: expected one of/,
      /--capacity: expected/,
    ],
  ],
  ['join east --context a --hub-context a', [/--hub-context: expected another context/]],
  [
    'send --from x --to 1 --amount 0 --timeout 5 --cell y --target ftp://a:b@c/',
    [/--from: /, /--to: /, /--amount: /, /--timeout: /, /--cell: /, /--target: .*"ftp:\/\/…@c/],
  ],
  ['balance 0/1 x --key-file bad.csv', [/ACCOUNT: .*got "x"/, /--key-file: .*got something else/]],
  ['transaction 12 --genesis 13', [/ID: expected 64/, /--genesis: expected 64/]],
  ['start a b', [/too many arguments/]],
  ['frobnicate', [/unknown command/]],
  ['verify block 5 --genesis 12', [/verify: expected one of the commands account, .*got "block"/]],
  ['verify --genesis 12', [/verify: expected one of the commands account, .*got "--genesis"/]],
  ['report list', [/report: expected one of the commands ls, .*got "list"/]],
  ['help frobnicate', [/help: expected one of the commands start, .*got "frobnicate"/]],
  ['status a --name b', [/TESTNET: expected one testnet, got a and b/]],
  ['check nowhere', [/expected a testnet of this machine, or a folder with a genesis.json/]],
  ['load --out -', [/--out: expected a folder/]],
  ['fault kill --validator 0/1,2', [/--validator: expected either only indexes, or in every/]],
  ['fault kill --validator 0/1 --shard 1', [/--shard: expected none when --validator/]],
  ['logs x y --lines all', [/--lines: expected/, /VALIDATOR: expected a validator as shard/]],
  ['fault kill 1', [/VALIDATOR: expected a validator as shard\/index/]],
  ['fault kill 0/1 --shard 1', [/--shard: expected none when VALIDATOR/]],
  ['logs 0/1 --shard 1', [/--shard: expected none when VALIDATOR/]],
  ['status nowhere', [/There is no testnet named nowhere on this machine/]],
  [
    'scale 0 --name demo --validators 3 --set reshard=Maybe --drain-timeout 5',
    [
      / N: expected a whole number from 1 to 1024, got 0/,
      /--validators/,
      / reshard: .*Live/,
      /--drain-timeout: expected a duration/,
      /--name: expected a testnet that exists/,
    ],
  ],
  ['down nowhere', [/There is no testnet named nowhere/]],
  ['load', [/There is no testnet named local/]],
  ['load missing.yaml', [/FILE: expected a readable file/]],
  ['report show nothing', [/REPORT: expected the name, folder, page or result file/]],
  ['report rm', [/REPORT: expected names of reports, or --all/]],
  ['report rm /', [/REPORT: expected a folder with a result.json/]],
  ['fault kill', [/--role or --all: expected one of them, to select .* 0\/1, got nothing/]],
  ['fault kill --all --shard 0', [/--all: expected either --all or VALIDATOR, --shard/]],
  ['fault loss --direction up', [/--direction: expected one of both, outbound, inbound, got "up"/]],
  ['fault pause', [/--for: expected the duration of the fault, such as 30s, got nothing/]],
  [
    'fault delay --for 1x --shard 0,a --role boss',
    [/--for: expected a duration/, /--shard: expected a/, /--role: expected one of proposer/],
  ],
  ['fault delay', [/--latency: expected the latency .* 100ms/, /--for: expected the duration/]],
  ['fault kill --shard 0', [/There is no testnet named local/]],
  ['fault kill --latency 3s', [/--latency: .*unknown flag/]],
  ['fault apply missing.yaml', [/FILE: expected a readable file/]],
  ['fault apply bad.yaml', [/bad.yaml:4: Testnet x: spec.shrads/]],
  ['completion tcsh', [/value 'tcsh' is invalid/]],
]

const SEARCH = [
  'apiVersion: shardnet.dev/v1alpha1',
  'kind: LoadTest',
  'metadata: {name: load}',
  'spec: {testnet: x, search: {rateMax: 400}}',
  '',
]

const files: Readonly<Record<string, string>> = {
  'clock.js': 'export default () => () => Date.now()',
  'empty.csv': '',
  'good.csv': 'timeMs,from,to\n0,a,b\n',
  'bad.csv': 'timeMs,from,to\n5,a,b\n6,a,nobody\nsoon,b,a\n',
  'search.yaml': SEARCH.join('\n'),
  'fault.yaml': [
    'apiVersion: shardnet.dev/v1alpha1',
    'kind: Testnet',
    'metadata: {name: x}',
    '---',
    'apiVersion: shardnet.dev/v1alpha1',
    'kind: LoadTest',
    'metadata: {name: load}',
    'spec: {testnet: x, faults: [{action: kill, selector: {shards: [1]}}]}',
    '',
  ].join('\n'),
  'small.yaml': [
    'apiVersion: shardnet.dev/v1alpha1',
    'kind: Testnet',
    'metadata: {name: x}',
    'spec: {protocol: {payloadBytesMax: 100}}',
    '---',
    'apiVersion: shardnet.dev/v1alpha1',
    'kind: LoadTest',
    'metadata: {name: load}',
    'spec: {testnet: x, workload: {profile: blob}}',
    '',
  ].join('\n'),
}

describe('bad input exits with 2, lists all problems and no stack', { concurrency: 2 }, () => {
  const file =
    'apiVersion: shardnet.dev/v1alpha1\nkind: Testnet\nmetadata: {name: x}\nspec: {shrads: 2}\n'
  for (const [line, expected] of refused) {
    test(line, async (context) => {
      const testnet = LocalTestnet.forTest(context)
      writeFileSync(join(testnet.home, 'bad.yaml'), file)
      for (const [name, text] of Object.entries(files))
        writeFileSync(join(testnet.home, name), text)
      const { code, output, errors } = await testnet.run(line)
      assert.equal(code, 2, errors)
      for (const pattern of expected) assert.match(errors, pattern)
      assert.doesNotMatch(errors, /\n\s+at /)
      assert.equal(output, '')
    })
  }
})

test('config print prints the effective documents, and accepts its own output', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const first = await testnet.run([
    'config',
    'print',
    '--shards',
    '3',
    '--rate',
    '70',
    '--duration',
    '9s',
  ])
  assert.equal(first.code, 0, first.errors)
  writeFileSync(join(testnet.home, 'printed.yaml'), first.output)
  const second = await testnet.run(['config', 'print', 'printed.yaml'])
  assert.equal(second.output, first.output)
  assert.match(first.output, /shards: 3/)
  assert.match(first.output, /rate: 70\n\s+for: 9s/)
})

test('help lists the main options of start', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const { code, output } = await testnet.run(['start', '--help'])
  assert.equal(code, 0)
  const flags = ['out', 'duration', 'shards', 'validators', 'rate', 'cross-shard', 'seed', 'json']
  for (const flag of flags) assert.match(output, new RegExp(`--${flag} `))
})

test('completion scripts know every command', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  for (const shell of ['bash', 'zsh', 'fish']) {
    const { code, output } = await testnet.run(['completion', shell])
    assert.equal(code, 0)
    const words = new Set(output.match(/[\w-]+/g))
    for (const command of createCliProgram(() => undefined).commands)
      assert.ok(words.has(command.name()), `${shell} lacks ${command.name()}`)
  }
})
