import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { doCidrsOverlap } from '../src/config/address-blocks.ts'
import { parseConfig } from '../src/config/parse-config.ts'
import { isOfCloud, matching, placeOf, refusalOf, stateAfter } from './asked.ts'
import { threeClouds, TODAY } from './example-config.ts'
import type { Asked, MockRun } from './mock-run.ts'
import { MockRunner } from './mock-runner.ts'
import { NAME_RULES } from './name-rules.ts'
import type { Accounts } from './recorded-quotas.ts'
import { archiveFile, testImage } from './test-image.ts'

const runner = new MockRunner()
const folder = mkdtempSync(join(tmpdir(), 'shardnet-limits-'))
after(async () => {
  rmSync(folder, { recursive: true })
  await runner.close()
})

const [aws, gcp, azure] = threeClouds.clouds
const small = { ...threeClouds, testnet: { ...threeClouds.testnet, shards: 1 } }
const withClouds = (...clouds: readonly unknown[]) => ({ ...small, clouds })

test('a key that the program would not use is refused', async () => {
  const run = await runner.run({ ...small, expire: '1h', 'aws:profile': 'lab', 'aws:region': 'x' })
  assert.match(refusalOf(run, 'expire'), /no such key/)
  assert.match(run.error ?? '', /2 problems[^]*aws:profile: is not used/)
})

test('a logged-out cloud CLI is refused even if the provider has credentials', async () => {
  for (const [index, loggedOut] of ['aws', 'gcloud'].entries()) {
    const run = await runner.run(small, { accounts: { loggedOut } })
    assert.match(refusalOf(run, `clouds[${index}]`), /fails \(no account\)\. Run .* login`/)
  }
})

describe('names', () => {
  /** Pulumi adds up to eight characters to a name that it chooses. */
  const OURS = '-0a1b2c3'
  const THEIRS = '-4d5e6f7'
  const imageArchive = archiveFile(folder, testImage(['amd64']))
  const admins = [`arn:aws:iam::210987654321:role/${'r'.repeat(64)}`]
  const named = (nameOf: (cloud: string) => string, hubIndex: number) => ({
    ...withClouds(
      ...[aws, gcp, { ...azure, region: 'germanywestcentral' }].map((cloud, index) => ({
        ...cloud,
        name: nameOf('xyz'.charAt(index)),
        spotMachines: index === hubIndex ? 1 : 0,
        spotPricePerHour: 0.1,
      })),
    ),
    hub: nameOf('xyz'.charAt(hubIndex)),
    image: '',
    imageArchive,
    owner: 'o'.repeat(63),
    admins,
  })

  function nameOf(asked: Asked, suffix: string): string | null {
    const rule = NAME_RULES[asked.type]
    assert.ok(rule !== undefined, `name-rules.ts lacks ${asked.type}`)
    if (rule === null) return null
    const given = asked.inputs[rule.field]
    return typeof given === 'string' ? given : asked.name + suffix
  }

  function checkNames(run: MockRun): void {
    assert.equal(run.error, null)
    for (const asked of run.asked.filter(isOfCloud)) {
      const name = nameOf(asked, OURS)
      const rule = NAME_RULES[asked.type]
      if (name !== null && rule) assert.match(name, rule.form, `${placeOf(asked)}: ${rule.source}`)
    }
    // Compute Engine, "Organize resources using labels": the strictest of the three clouds.
    const [google] = matching(run, /^pulumi:providers:gcp$/)
    const labels: Record<string, string> = JSON.parse(String(google?.inputs['defaultLabels']))
    for (const text of Object.entries(labels).flat()) assert.match(text, /^[-_a-z0-9]{1,63}$/)
    // AKS' FAQ: the name of the machines' resource group has at most 80 characters.
    for (const { name, inputs } of matching(run, /ManagedCluster$/)) {
      const parts = ['MC', name + OURS, inputs['resourceName'], inputs['location']]
      assert.ok(parts.join('_').length <= 80, name)
    }
  }

  test('of every resource suit its cloud, from the shortest settings to the longest', async () => {
    const stack = `My.Stack_${'X'.repeat(91)}`
    checkNames(
      await runner.run(
        named((letter) => letter, 1),
        { suffix: OURS, stack: 'A' },
      ),
    )
    for (const hub of [0, 1])
      checkNames(
        await runner.run(
          named((letter) => letter.repeat(20), hub),
          { suffix: OURS, stack },
        ),
      )
  })

  test('of two stacks with the same settings differ wherever they must be unique', async () => {
    const config = named((letter) => letter, 1)
    const ours = await runner.run(config, { suffix: OURS, stack: 'Mine' })
    const theirs = await runner.run(config, { suffix: THEIRS, stack: 'mine' })
    const other = new Map(theirs.asked.map((each) => [placeOf(each), each]))
    for (const asked of ours.asked.filter(isOfCloud)) {
      const twin = other.get(placeOf(asked)) ?? assert.fail()
      const rule = NAME_RULES[asked.type]
      const whole = (each: Asked, suffix: string) => [
        nameOf(each, suffix),
        each.inputs[rule?.within ?? ''],
      ]
      if (rule !== null)
        assert.notDeepEqual(whole(asked, OURS), whole(twin, THEIRS), placeOf(asked))
      // Neither stack switches off an API of the other, or counts its costs.
      if (asked.type.endsWith(':Service')) assert.equal(asked.inputs['disableOnDestroy'], false)
      if (asked.type.endsWith(':Budget')) assert.notDeepEqual(asked.inputs, twin.inputs, asked.type)
    }
  })
})

describe('address blocks', () => {
  test('of networks, pods and services lie apart, from the first network to the last', async () => {
    for (const network of [0, 63]) {
      const other = (offset: number): number => Math.abs(network - offset)
      const run = await runner.run(
        withClouds(
          { ...aws, network },
          { ...gcp, network: other(1) },
          { ...azure, network: other(2) },
        ),
      )
      const blocksOf = (pattern: RegExp): readonly string[] =>
        JSON.stringify(matching(run, pattern).map(({ inputs }) => inputs)).match(
          /\b10\.[\d.]+\/\d+/g,
        ) ?? []
      const [, subnet = ''] = blocksOf(/VirtualNetwork$/).toSorted()
      const machines = [...blocksOf(/:Subnet$/), subnet]
      for (const blocks of [
        [...machines, ...blocksOf(/Subnetwork$/)],
        [...machines, ...blocksOf(/ManagedCluster$/)],
      ]) {
        assert.ok(blocks.length >= 7, String(blocks))
        for (const block of blocks)
          assert.deepEqual(
            blocks.filter((each) => doCidrsOverlap(each, block)),
            [block],
          )
      }
      // GKE and AKS give each machine a /24 of the pods' block, and a cluster has up to 5,000.
      const [pods = ''] = blocksOf(/ManagedCluster$/).toSorted()
      assert.ok(2 ** (24 - Number(pods.split('/')[1])) >= 5_000)
      assert.ok(blocksOf(/Subnetwork$/).includes(pods))
    }
  })
})

describe('a value that a cloud would refuse is named with its cure', () => {
  const allowing = (...apiAllowedCidrs: readonly string[]) => ({ ...small, apiAllowedCidrs })
  const many = (length: number) => Array.from({ length }, (_, index) => `8.8.${index}.0/24`)
  const cases: readonly (readonly [key: string, config: object, text: RegExp])[] = [
    ['apiAllowedCidrs[0]', allowing('8.8.300.0/24'), /a block such as/],
    ['apiAllowedCidrs[0]', allowing('8.8.8.8/33'), /a block such as/],
    // AKS, "API server authorized IP ranges": a range begins with its first address, 200 at most.
    ['apiAllowedCidrs[0]', allowing('137.117.106.90/29'), /137\.117\.106\.88\/29/],
    ['apiAllowedCidrs', { ...allowing(...many(200)), clouds: [azure] }, /at most 199/],
    ['apiAllowedCidrs', { ...allowing(...many(197)), clouds: [gcp, azure] }, /at most 196/],
    // EKS User Guide, "Cluster API server endpoint": no reserved addresses. Its quotas: 40 ranges.
    ['apiAllowedCidrs[0]', allowing('192.168.1.0/24'), /not public/],
    ['apiAllowedCidrs[0]', allowing('0.0.0.0/1'), /not public/],
    ['apiAllowedCidrs', allowing(...many(41)), /aws-us-east-1 takes at most 40/],
    // The types of @pulumi/gcp, `cidrBlocks`: up to 50. One is the hub's.
    ['apiAllowedCidrs', allowing(...many(50)), /gcp-europe-west4 takes at most 49/],
    ['apiAllowedCidrs[1]', allowing('8.8.8.0/24', '8.8.8.0/24'), /twice/],
    // EC2 API, CreateSecurityGroup: a name cannot start with sg-.
    ['clouds[0].name', withClouds({ ...aws, name: 'sg-1' }), /sg-/],
    ['clouds[0].name', withClouds({ ...aws, name: 'East' }), /lower-case/],
    ['clouds[0].project', withClouds({ ...gcp, project: 'My Project' }), /gcloud projects list/],
    ['clouds[0].billingAccount', withClouds({ ...gcp, billingAccount: 'Main' }), /accounts list/],
    ['clouds[0].subscription', withClouds({ ...azure, subscription: 'Dev' }), /az account list/],
  ]
  for (const [key, config, text] of cases)
    test(`${key}: ${text.source}`, () => {
      const parsed = parseConfig(config, TODAY)
      const problems = parsed.kind === 'problems' ? parsed.problems : []
      const isSaid = problems.some((each) => each.key === `shardnet:${key}` && text.test(each.text))
      assert.ok(isSaid, JSON.stringify(problems))
    })
})

describe('machines that cannot hold all pods are refused', () => {
  const one = (cloud: unknown, machineType: string, testnet: object = {}, machines = 1) => ({
    ...withClouds({ ...(cloud as object), machineType, machines, spotMachines: 0 }),
    testnet: { ...small.testnet, validatorsPerShard: 4, ...testnet },
  })
  const requesting = (requests: object) => ({ resources: { requests } })
  for (const [config, text] of [
    // eni-max-pods.txt of awslabs/amazon-eks-ami: t3.small has 11 pods.
    [one(aws, 't3.small'), /leave 7 pods, and 4 validators with the other pods need 13/],
    [
      one(azure, 'Standard_B2s', requesting({ memory: '8Gi' }), 2),
      /and 2 × Standard_D4s_v6 leave .* GiB of memory/,
    ],
    [one(gcp, 'e2-standard-4', requesting({ cpu: '0.9' })), /3\.6 vCPUs, .* need 4\.6/],
    [one(gcp, 'e2-standard-4', { genesis: { evm: { chains: 32 } } }), /memory, .* need 17/],
    [one(azure, 'Standard_D4s_v5', requesting({ memory: '7Gi' }), 1), /do not divide/],
  ] as const)
    test(text.source, async () => {
      assert.match(refusalOf(await runner.run(config), 'clouds[0].machines'), text)
    })

  test('with both generations of a resharding', async () => {
    const on = (validatorsPerShard: number) =>
      one(gcp, 'e2-standard-8', { validatorsPerShard, ...requesting({ memory: '2560Mi' }) })
    assert.equal((await runner.run(on(8))).error, null)
    const state = stateAfter(await runner.run(on(4)))
    assert.match(
      refusalOf(await runner.run(on(8), { state }), 'clouds[0].machines'),
      /12 validators/,
    )
  })
})

// The names are those of AWS' Service Quotas, of `Quota.metric` in Compute Engine's API, and of
// `az vm list-usage` and `az network list-usages`.
describe('a quota', () => {
  const hubAndGcp = withClouds(aws, gcp)
  const instances = (lifecycle: string | null) => ({
    ec2: {
      'describe-instances': [
        ['m5.6xlarge', lifecycle, 12, 2],
        ['g5.2xlarge', lifecycle, 4, 2],
      ],
    },
  })
  const n2 = { ...gcp, machineType: 'n2-standard-4', vcpus: 4, pricePerHour: 0.2 }
  const service = { type: 'LoadBalancer', sourceRanges: ['192.0.2.0/24'] }
  const balanced = (cloud: unknown) => ({
    ...withClouds(cloud),
    testnet: { ...small.testnet, service },
  })
  const AWS = 'aws/us-east-1'
  const GCP = 'gcp/europe-west4'
  const AZURE = 'azure/westeurope'
  const cases: readonly (readonly [key: string, config: object, Accounts, text: string])[] = [
    [`${AWS}.vcpus`, withClouds({ ...aws, machines: 4 }, gcp), {}, 'needs 34, the quota is 32'],
    [`${AWS}.vcpus`, withClouds(aws), instances(null), 'needs 24, the quota is 32, of which 24'],
    [
      `${AWS}.spotVcpus`,
      withClouds(aws),
      instances('spot'),
      'needs 16, the quota is 32, of which 24',
    ],
    [
      `${AWS}.addresses`,
      hubAndGcp,
      { ec2: { 'describe-addresses': 5 } },
      'needs 1, the quota is 5',
    ],
    [`${AWS}.networks`, hubAndGcp, { ec2: { 'describe-vpcs': 5 } }, 'needs 1, the quota is 5'],
    [`${AWS}.diskGib`, withClouds(aws), { ec2: { 'describe-volumes': 51_000 } }, 'needs 731'],
    [
      `${AWS}.vcpus`,
      { ...small, quotas: { [AWS]: { vcpus: 25 } } },
      {},
      'needs 26, the quota is 25',
    ],
    [
      `${GCP}.vcpus`,
      withClouds(gcp, { ...gcp, name: 'b' }),
      { quotas: { CPUS: [49, 0] } },
      'needs 50',
    ],
    [`${GCP}.vcpus`, withClouds({ ...gcp, spotMachines: 6 }), {}, 'needs 72, the quota is 64'],
    [
      `${GCP}.spotVcpus`,
      withClouds({ ...gcp, spotMachines: 2 }),
      { quotas: { PREEMPTIBLE_CPUS: [8, 0] } },
      'needs 16',
    ],
    [`${GCP}.familyVcpus`, withClouds(n2), {}, 'needs 12, the quota is 8'],
    [
      `${GCP}.globalVcpus`,
      withClouds(gcp, { ...gcp, region: 'us-east1' }),
      { quotas: { CPUS_ALL_REGIONS: [32, 0] } },
      'needs 50',
    ],
    [`${GCP}.addresses`, withClouds(gcp), { quotas: { IN_USE_ADDRESSES: [4, 2] } }, 'needs 3'],
    [`${GCP}.networks`, withClouds(gcp), { quotas: { NETWORKS: [5, 5] } }, 'needs 1'],
    [`${GCP}.diskGib`, withClouds(gcp), { quotas: { SSD_TOTAL_GB: [500, 0] } }, 'needs 531'],
    // Of the 84 validators of both generations, the machines have room for 48.
    [
      `${GCP}.diskGib`,
      { ...threeClouds, clouds: [gcp] },
      { quotas: { SSD_TOTAL_GB: [800, 0] } },
      'needs 801',
    ],
    [
      `${GCP}.diskGib`,
      { ...withClouds(gcp), testnet: { ...small.testnet, reshard: 'Never' } },
      { quotas: { SSD_TOTAL_GB: [250, 0] } },
      'needs 391',
    ],
    [`${GCP}.addresses`, balanced(gcp), { quotas: { IN_USE_ADDRESSES: [3, 0] } }, 'needs 4'],
    [`${AZURE}.addresses`, balanced(azure), { quotas: { PublicIPAddresses: [1, 0] } }, 'needs 2'],
    [`${AZURE}.vcpus`, withClouds(azure), { quotas: { cores: [10, 0] } }, 'needs 32'],
    [
      `${AZURE}.familyVcpus`,
      withClouds(azure),
      { quotas: { standardDSv5Family: [0, 0] } },
      'needs 32',
    ],
    [
      `${AZURE}.familyVcpus`,
      withClouds({ ...azure, machineType: 'Standard_B2s', machines: 6 }),
      {},
      'needs 12',
    ],
    [
      `${AZURE}.familyVcpus`,
      withClouds({ ...azure, machineType: 'Standard_B8ms', vcpus: 8, pricePerHour: 0.3 }),
      {},
      'needs 24, the quota is 10',
    ],
    [
      `${AZURE}.spotVcpus`,
      withClouds({ ...azure, spotMachines: 1, spotPricePerHour: 0.1 }),
      { quotas: { lowPriorityCores: [3, 0] } },
      'needs 8',
    ],
    [
      `${AZURE}.addresses`,
      withClouds(aws, azure),
      { quotas: { PublicIPAddresses: [10, 0] } },
      'needs 21',
    ],
    [`${AZURE}.networks`, withClouds(azure), { quotas: { VirtualNetworks: [50, 50] } }, 'needs 1'],
  ]
  for (const [key, config, accounts, text] of cases)
    test(`${key}: ${text}`, async () => {
      const line = refusalOf(await runner.run({ ...config }, { accounts }), `quotas.${key}`)
      assert.ok(line.includes(`: ${text}`), line)
    })

  test('that the stack already uses counts as available to its next `up`, but not to a second stack', async () => {
    const first = await runner.run(small)
    assert.doesNotMatch(first.said, /could not be read/)
    const accounts = { quotas: { CPUS: [24, 24] } } as const
    assert.equal((await runner.run(small, { accounts, state: stateAfter(first) })).error, null)
    refusalOf(await runner.run(small, { accounts }), `quotas.${GCP}.vcpus`)
  })

  test('that cannot be read is reported with the reason and the amount needed', async () => {
    const { error, said } = await runner.run(small, {
      accounts: { failure: 'Please log in.\nMore' },
    })
    assert.equal(error, null)
    for (const place of [AWS, GCP, AZURE])
      assert.ok(said.includes(`${place} could not be read in full (Please log in.)`), place)
    assert.match(said, /needs 32 of cores, 32 of standardDSv5Family/)
  })
})
