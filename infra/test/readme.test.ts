import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { parse } from 'yaml'
import { planNodePools, checkMachineCount } from '../src/clusters/pools.ts'
import { computePrometheusMib } from '../../dashboards/src/chart/size.ts'
import { PODS } from '../src/config/fit.ts'
import type { ManagedCloud } from '../src/config/stack-config.ts'
import { isOfCloud, matching, placeOf, record, stateAfter } from './asked.ts'
import { threeClouds } from './example-config.ts'
import type { Asked, MockFaults } from './mock-run.ts'
import { MockRunner } from './mock-runner.ts'
import { stackOf } from './stack-file.ts'
import { archiveFile, testImage } from './test-image.ts'

const INFRA = join(import.meta.dirname, '..')
const README = ['how-to/clouds.md', 'reference/stacks.md']
  .map((page) => readFileSync(join(INFRA, '../docs', page), 'utf8').replace(/^# /, '## '))
  .join('')
const folder = mkdtempSync(join(tmpdir(), 'shardnet-readme-'))
const imageArchive = archiveFile(folder, testImage(['amd64']))
const runner = new MockRunner()
after(async () => {
  rmSync(folder, { recursive: true })
  await runner.close()
})

const sectionOf = (title: string): string =>
  README.split(/^## /m).find((each) => each.startsWith(`${title}\n`)) ?? assert.fail(title)

/** The cells of a section's table, without its head. */
function rowsOf(title: string): readonly (readonly string[])[] {
  const lines = sectionOf(title).match(/^\|.*\|$/gm) ?? []
  return lines.slice(2).map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  )
}

const namesIn = (text: string): readonly string[] => text.match(/(?<=`)\w+(?=`)/g) ?? []
const kindOf = ({ type }: Asked): string => type.replace(/.*:/, '')

const fileOf = (name: string) => ({ ...stackOf(name), imageArchive, skipChecks: ['placeholders'] })

function pricesIn(said: string): readonly string[] {
  const found = /volumes: about (\S+) an hour[^]*rest costs about (\S+) an hour, \$(\S+) a month/
  return found.exec(said)?.slice(1) ?? []
}

describe('a first stack', () => {
  const rows = rowsOf('A first stack in a cloud')

  test('is there for each cloud', () => {
    const files = readdirSync(INFRA).filter((file) => file.startsWith('Pulumi.first-'))
    assert.deepEqual(
      rows.map(([file = '']) => file).toSorted(),
      files.map((file) => `\`${file}\``),
    )
    assert.equal(files.length, 3)
  })

  for (const [file = '', machines, running, ended] of rows)
    test(`${file} has the machines and the prices of the page, and the fewest that carry the README’s resharding and survive a loss`, async () => {
      const name = file.split('.')[1] ?? ''
      const config = fileOf(name)
      const run = await runner.launch(config)
      const [cloud] = stackOf(name)['clouds'] as readonly ManagedCloud[]
      assert.equal(machines, `${cloud?.machines} × \`${cloud?.machineType}\``)
      const [, least, most] = /\$(\d+) to \$(\d+) a month/.exec(README) ?? []
      const [hour, hourAfter, month] = pricesIn(run.said)
      assert.deepEqual([running, ended], [hour, hourAfter])
      assert.ok(Number(least) <= Number(month) && Number(month) <= Number(most), month)
      assert.equal(matching(run, /v1alpha1:(?:Testnet|LoadTest)$/).length, 2)
      assert.deepEqual(matching(run, /:Budget$/), [])
      // Both generations run while two shards become four.
      const both = { ...config, testnet: { ...record(stackOf(name)['testnet']), shards: 6 } }
      await runner.launch(both)
      const clouds = [{ ...cloud, machines: Number(cloud?.machines) - 1 }]
      // With fewer than four machines, one has two validators of a shard. AKS adds two.
      if (cloud?.cloud === 'azure') assert.equal(cloud.machines, 2)
      else assert.match((await runner.run({ ...both, clouds })).error ?? '', /shardnet:clouds/)
    })

  test('leaves room for what the charts request', () => {
    const valuesOf = (chart: string) =>
      parse(readFileSync(join(INFRA, '..', 'charts', chart, 'values.yaml'), 'utf8'))
    const operator = valuesOf('shardnet-operator')
    assert.equal(operator.replicas, 2)
    const charts = { ...valuesOf('shardnet-monitoring'), operator }
    charts.prometheus.resources.requests.memory = `${computePrometheusMib(charts.testnet)}Mi`
    for (const name of ['operator', 'prometheus', 'grafana'] as const) {
      const [, , vcpus, gib] = PODS[name]
      const requests = { cpu: `${vcpus * 1_000}m`, memory: `${gib * 1_024}Mi` }
      assert.deepEqual(charts[name].resources.requests, requests)
    }
  })

  test('comes with the passphrase and the place of the state', () => {
    for (const word of ['pulumi login --local', 'PULUMI_CONFIG_PASSPHRASE', '~/.pulumi'])
      assert.ok(sectionOf('A first stack in a cloud').includes(word), word)
  })
})

test('the stack of three clouds has the prices of the page', async () => {
  const { said } = await runner.launch({ ...fileOf('example'), estimateOnly: true })
  assert.deepEqual(sectionOf('Three clouds').match(/\$\d\.\d\d/g), pricesIn(said).slice(0, 2))
})

const CLOUDS = ['aws', 'gcp', 'azure'] as const

describe('“Quotas”', () => {
  const rows = rowsOf('Quotas').map(([cloud = '', quota = '', , first, three, usual = '']) => ({
    cloud: cloud.toLowerCase(),
    quota: quota.replaceAll('`', ''),
    needs: [Number(first), Number(three)],
    least: Number.parseInt(usual),
  }))

  async function readNeed(stack: string, quota: string): Promise<unknown> {
    const [saved] = matching(await runner.launch(fileOf(stack)), /:Record$/)
    const taken = Object.entries(record(saved?.inputs['taken']))
    return taken.find(([key]) => key.toLowerCase().endsWith(`/${quota.toLowerCase()}`))?.[1] ?? 0
  }

  /** The fields of `quotas` that a run names in an account with the lowest limits of the page. */
  async function listRefused(cloud: string, change: object, vcpusOnAws = 5) {
    const [entry] = stackOf(`first-${cloud}`)['clouds'] as readonly ManagedCloud[]
    const config = { ...fileOf(`first-${cloud}`), clouds: [{ ...entry, ...change }] }
    // The limits of AWS come from its provider, not from its command.
    const ofAws = cloud === 'aws' && { quotas: { 'aws/us-east-1': { vcpus: vcpusOnAws } } }
    const quotas = Object.fromEntries(rows.map(({ quota, least }) => [quota, [least, 0] as const]))
    const { error, said } = await runner.run({ ...config, ...ofAws }, { accounts: { quotas } })
    assert.doesNotMatch(said, /could not be read/)
    return error?.match(/(?<=shardnet:)\S+(?=: )/g)?.map((key) => key.replace(/.*\./, '')) ?? error
  }

  test('has the needs that `up` computes', async () => {
    assert.deepEqual(new Set(rows.map(({ cloud }) => cloud)), new Set(CLOUDS))
    for (const { cloud, quota, needs } of rows) {
      const computed = [await readNeed(`first-${cloud}`, quota), await readNeed('example', quota)]
      assert.deepEqual(needs, computed, quota)
    }
  })

  test('at their lowest hold the disks of a resharding, but not its machines', async () => {
    assert.deepEqual(await listRefused('aws', {}), ['vcpus'])
    assert.deepEqual(await listRefused('gcp', {}), ['vcpus', 'addresses'])
    assert.deepEqual(await listRefused('azure', {}), ['vcpus', 'familyVcpus'])
    assert.equal(await listRefused('aws', {}, 12), null)
  })

  test('at their lowest hold the four machines that the page names, except on AWS', async () => {
    const readChange = (title: string): object => {
      const [item = ''] = sectionOf('Quotas').split(`- **${title}:**`)[1]?.split('\n- ') ?? []
      return parse(item.match(/(?<=`)\w+: \w+(?=`)/g)?.join('\n') ?? assert.fail(title))
    }
    assert.equal(await listRefused('gcp', readChange('GCP')), null)
    assert.equal(await listRefused('azure', readChange('Azure')), null)
    assert.deepEqual(await listRefused('aws', readChange('AWS')), ['vcpus'])
    assert.equal(await listRefused('aws', readChange('AWS'), 8), null)
  })
})

const { budget, image, ...plain } = threeClouds
const members = plain.clouds.map((cloud) => ({ ...cloud, name: cloud.cloud, spotMachines: 0 }))
const hub = { ...members[0], name: 'other', region: 'us-west-2' }
const common = { ...plain, hub: 'other', clouds: [...members, hub] }
const usual = { ...common, image }
const admins = ['arn:aws:iam::210987654321:role/ops']

describe('“What it creates”', () => {
  const rows = rowsOf('What it creates')
  /** The first that matches a resource's place is its row. */
  const ALWAYS = [
    ['timers', /-end$/],
    ['clean-up', /-leftovers$/],
    ['machines', /:(?:NodeGroup|LaunchTemplate|NodePool|AgentPool)::/],
    ['network', /^aws:ec2|^gcp:compute|^azure-native:network/],
    ['identities', /^aws:iam|serviceaccount|IAMMember|authorization|managedidentity/],
    ['cluster', /Cluster::|:(?:Addon|Service|ResourceGroup)::/],
  ] as const

  test('has each resource in its cell, and no other', async () => {
    const first = await runner.launch(usual)
    // A timer's name counts the starts of its machines.
    const lasting = (each: Asked): string => placeOf(each).replace(/-\d+-end$/, '')
    const before = new Set(first.asked.map(lasting))
    const cells = new Set<string>()
    const note = (asked: readonly Asked[], rowOf: (place: string) => string): void => {
      for (const each of asked.filter((one) => isOfCloud(one) || one.type.startsWith('command:')))
        if (!/^(?:other|demo)/.test(each.name))
          cells.add(`${rowOf(placeOf(each))} | ${each.name.split('-')[0]} | ${kindOf(each)}`)
    }
    const alone = new Set<string>()
    for (const member of members) {
      const { asked } = await runner.launch({ ...usual, hub: member.name, clouds: [member] })
      for (const each of asked) alone.add(placeOf(each))
    }
    note(first.asked, (place) =>
      alone.has(place)
        ? `${ALWAYS.find(([, form]) => form.test(place))?.[0]} | always`
        : 'access for other clusters | with several',
    )
    const ended = { state: stateAfter(first), now: '2027-01-01' }
    const changes: readonly (readonly [string, Record<string, unknown>, MockFaults?])[] = [
      ['registry | without `image`', { ...common, imageArchive }],
      ['alerts | with `budget`', { ...usual, budget }],
      ['administrators | with `admins`', { ...usual, admins }],
      ['start | after an end', { ...usual, expires: '9h' }, ended],
      ...CLOUDS.map((name) => {
        return [
          'machine and address of the hub | in the hub of several',
          { ...usual, hub: name },
        ] as const
      }),
    ]
    for (const [row, config, faults] of changes) {
      const { asked } = await runner.launch(config, faults)
      note(
        asked.filter((each) => !before.has(lasting(each))),
        () => row,
      )
    }
    const written = rows.flatMap(([what, when, ...ofClouds]) =>
      ofClouds.flatMap((cell, index) =>
        namesIn(cell).map((kind) => `${what} | ${when} | ${CLOUDS[index]} | ${kind}`),
      ),
    )
    assert.deepEqual(written.toSorted(), [...cells].toSorted())
  })

  test('has the sizes at which pools are divided and clusters refused', () => {
    const figures = rows.filter(([, when]) => when === '')
    assert.deepEqual(
      figures.map(([what]) => what),
      ['most machines of a pool', 'most pools'],
    )
    for (const [index, cloud] of members.entries()) {
      const [size = 0, pools = 0] = figures.map((row) => Number(row[index + 2]?.replace(',', '')))
      const of = (machines: number) => ({ ...cloud, machines }) as ManagedCloud
      assert.deepEqual([planNodePools(of(size)).length, planNodePools(of(size + 1)).length], [1, 2])
      assert.equal(checkMachineCount(of(size * pools)), null)
      assert.notEqual(checkMachineCount(of(size * pools + 1)), null)
    }
  })
})

test('“Destroy” lists exactly the resources that outlast the deletion of a stack', async () => {
  const { asked } = await runner.launch({ ...common, hub: 'gcp', imageArchive, budget, admins })
  const outlasts = ({ type, inputs, isRetained }: Asked): boolean => {
    const [provider = '', module = '', kind = ''] = type.split(':')
    const place = join(INFRA, 'node_modules', '@pulumi', provider, module.replace(/\/.*/, ''))
    const file = readdirSync(place).find(
      (each) => each.toLowerCase() === `${kind.toLowerCase()}.d.ts`,
    )
    const [about = ''] = readFileSync(join(place, file ?? kind), 'utf8').split(/## Example|export /)
    const isKept = inputs['disableOnDestroy'] === false || 'deletionWindowInDays' in inputs
    return isRetained || isKept || /cannot be deleted|will not delete|soft-delete/.test(about)
  }
  const left = asked.filter(isOfCloud).filter(outlasts)
  const written = (sectionOf('Destroy').match(/^- \w+ `.*?:/gm) ?? []).flatMap((line) =>
    namesIn(line).map((kind) => `${line.split(' ')[1]?.toLowerCase()} ${kind}`),
  )
  assert.deepEqual(
    new Set(written),
    new Set(left.map((each) => `${each.type.replace(/[-:].*/, '')} ${kindOf(each)}`)),
  )
})
