import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { planSimulation } from '@shardnet/model'
import { parse } from 'yaml'
import { suggestSetFlag } from '../../src/arguments/fields.ts'
import {
  type DocumentFlags,
  applyTestnetChangeFlags,
  applyLoadFlags,
  readRunDocuments,
} from '../../src/arguments/flags.ts'
import { renderCommentedYaml } from '../../src/view/explained-yaml.ts'

const read = (set: readonly string[], flags: DocumentFlags = {}) =>
  readRunDocuments(undefined, { ...flags, set })

test('--set takes values, lists, groups and keys of maps, on top of the flags', () => {
  const { testnet, loadTest } = read(
    [
      'shards=3',
      'spec.genesis.balance=5000',
      'corsOrigins=https://a.example,https://b.example',
      'nodeSelector.kubernetes.io/os=linux',
      'faults[0]={action: pause, selector: {shards: [1]}}',
      'faults[0].for=2s',
      'LoadTest.resources.limits.cpu=2',
      'workload.hotShare=5%',
      'workload.profile=hot-account',
    ],
    { shards: '1' },
  )
  assert.partialDeepStrictEqual(testnet.spec, {
    shards: 3,
    genesis: { balance: '5000' },
    corsOrigins: ['https://a.example', 'https://b.example'],
    nodeSelector: { 'kubernetes.io/os': 'linux' },
  })
  assert.deepEqual(testnet.spec.resources, {})
  assert.partialDeepStrictEqual(loadTest.spec, {
    faults: [{ action: 'pause', selector: { shards: [1] }, for: '2s' }],
    resources: { limits: { cpu: 2 } },
    workload: { profile: 'hot-account', hotShare: '5%' },
  })
})

test('the --set that a refusal shows makes the documents valid', () => {
  const cases: readonly (readonly [string, DocumentFlags])[] = [
    ['workload.profile=token', {}],
    ['workload.profile=cells', { evm: true }],
    ['workload.deals=10%', { rate: '900000', duration: '1s' }],
    ['protocol.blockIntervalMs=500', { rate: '900000', duration: '5m' }],
    ...[
      'workload.payloadBytes=9',
      'workload.profile=market',
      'protocol.epochBlocks=50',
      'LoadTest.resources.limits.cpu=2',
      'simulation.wholeShards=5',
    ].map((setting) => [setting, { simulate: true }] as const),
  ]
  for (const [setting, flags] of cases) {
    const set = [setting]
    const check = () => (flags.simulate ? planSimulation(read(set, flags)) : read(set, flags))
    assert.throws(check, ({ message }: Error) => {
      const [, quoted, plain] = /--set (?:'(.*)'|(\S+))$/m.exec(message) ?? assert.fail(message)
      return set.push(quoted ?? plain ?? '') > 0
    })
    assert.doesNotThrow(check, set.join(' '))
  }
})

test('an empty value removes a field, and @FILE reads the value from a file', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-fields-'))
  context.after(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'every'), '20s\n')
  const { testnet } = read([`protocol.reconfiguration.every=@${join(folder, 'every')}`, 'shards=3'])
  assert.deepEqual(testnet.spec.protocol.reconfiguration, { every: '20s' })
  const set = ['protocol.reconfiguration=', 'shards=', 'genesis.evm.chains=']
  assert.deepEqual(applyTestnetChangeFlags(testnet, { set }, []), read([]).testnet)
})

test('a bad setting is refused with its field and what was expected', () => {
  for (const [setting, expected] of [
    ['shards', /--set: expected PATH=VALUE/],
    ['batchAge=1', /--set: expected a field .* such as protocol.batchAgeMs, .*got "batchAge"/],
    ['constructor=1', /--set: expected a field/],
    ['protocol.batchAgeMs=soon', / protocol.batchAgeMs: expected a number, got "soon"$/],
    ['genesis={', / genesis: expected YAML, got Flow map must end with a \}$/],
    ['faults[1].action=kill', /spec.faults\[0\]: expected a group of fields, got nothing/],
    ['genesis.seed=@nowhere', / genesis.seed: expected a readable file/],
  ] as const)
    assert.throws(() => read([setting]), expected)
  assert.throws(
    () => applyLoadFlags(read([]).loadTest, { set: ['shards=3'] }),
    /expected a field of a LoadTest, got "shards": this command does not change the Testnet/,
  )
})

test('the flags of a search are fields of spec.search', () => {
  const flags = { search: true, rate: '20', slo: 'p99=2s,p50=1s', set: ['search.trial=8s'] }
  assert.partialDeepStrictEqual(applyLoadFlags(read([]).loadTest, flags).spec.search, {
    rateMin: 20,
    trial: '8s',
    p50Max: '1s',
    p99Max: '2s',
  })
})

test('removing the search, or a field of none, leaves --rate to the schedule', () => {
  for (const [set, flags] of [
    ['search=', { search: true }],
    ['search.trial=', {}],
  ] as const) {
    const { search, arrivals } = read([set], { ...flags, rate: '77' }).loadTest.spec
    assert.deepEqual([search, arrivals.schedule[0]?.rate], [undefined, 77], set)
  }
})

test('a value that contains itself is refused like any other', () => {
  assert.throws(
    () => read(['affinity=&a {nodeAffinity: *a}']),
    /affinity: .* an alias inside its own anchor/,
  )
})

test('a setting that cannot take effect is refused once', () => {
  assert.throws(() => read(['testnet=other']), /--set testnet: .* --name/)
  assert.throws(() => read(['protocol=abc', 'protocol.batchAgeMs=3']), /^[^\n]*a group[^\n]*$/)
  assert.throws(() => read(['region=mars'], { regions: 'aws-us-east-1' }), /--set region=aws-us/)
})

test('an Ethereum load has no region, and a search no mix of several phases', () => {
  const regions = 'aws-us-east-1'
  const evm = { regions, evm: true, profile: 'erc20' }
  assert.throws(() => read([`region=${regions}`], evm), /spec.region: expected none with Ethereum/)
  assert.doesNotThrow(() => read([], evm))
  const phase = '{for: 20s, weights: {payments: 1}}'
  const mixOf = (phases: string, search: boolean) => () =>
    read([`workload.phases=[${phases}]`], { profile: 'mix', search })
  assert.throws(
    mixOf(`${phase}, ${phase}`, true),
    /workload.phases: expected one phase in a search/,
  )
  assert.doesNotThrow(mixOf(`${phase}, ${phase}`, false))
  assert.doesNotThrow(mixOf(phase, true))
})

test('the cores of this machine limit no rate in a cluster', () => {
  const flags = { rate: '5000000', duration: '1m' }
  assert.throws(() => read([], flags), /cores can sign/)
  assert.equal(read([], { ...flags, cluster: true }).loadTest.spec.arrivals.schedule[0]?.rate, 5e6)
})

test('a flag that is named like a field leads to its --set', () => {
  assert.deepEqual(['--deals', '--failed-max', '--search', '--shard'].map(suggestSetFlag), [
    '--set workload.deals=VALUE',
    '--set criteria.failedMax=VALUE',
    "--set 'search={}'",
    null,
  ])
  assert.notEqual(read(['search={}']).loadTest.spec.search, undefined)
})

test('config print also names the fields that are not set', () => {
  const { testnet, loadTest } = read([])
  const text = renderCommentedYaml(testnet) + renderCommentedYaml(loadTest)
  for (const path of ['simulation.wholeShards', 'search.trial', 'criteria.failedMax'])
    for (const name of path.split('.')) assert.match(text, new RegExp(`\\b${name}\\b`), path)
  assert.deepEqual(parse(renderCommentedYaml(testnet)), testnet)
})
