import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { parseAllDocuments } from 'yaml'
import { allBefore, matching, placeOf, record } from './asked.ts'
import { threeClouds, threeHubs } from './example-config.ts'
import type { Asked, MockRun } from './mock-run.ts'
import { MockRunner } from './mock-runner.ts'

const runner = new MockRunner()
let run: MockRun
const of = (type: string): readonly Asked[] => run.asked.filter((asked) => asked.type === type)
const records = (value: unknown): readonly Record<string, unknown>[] =>
  Array.isArray(value) ? value : []

before(async () => {
  run = await runner.run(threeClouds)
})
after(() => runner.close())

test('a date that stands in YAML without quotes is a date', async () => {
  const budget = { ...threeClouds.budget, from: '2026-12-01T00:00:00Z' }
  const expires = '2026-12-31 00:00:00 +0000 UTC'
  const { error, outputs } = await runner.run({
    ...threeClouds,
    budget,
    expires,
    estimateOnly: true,
  })
  assert.equal(error, null)
  assert.ok(Number(outputs['usdPerHour']) > 0)
})

describe('three clouds', () => {
  test('are launched whole, by resources with names of their own', () => {
    assert.equal(run.error, null)
    const places = run.asked.map(placeOf)
    assert.equal(new Set(places).size, places.length)
    for (const { type, name } of run.asked) {
      const isOurs = /^(?:aws-us-east-1|gcp-europe-west4|azure-westeurope|demo|stack$)/.test(name)
      assert.ok(isOurs, `${type}::${name}`)
    }
  })

  test('carry testnet, owner and stack on everything that can have tags', () => {
    const tags = { testnet: 'demo', owner: 'team-a', 'shardnet-stack': 'test-2414c5c8' }
    const [aws] = of('pulumi:providers:aws')
    assert.deepEqual(JSON.parse(String(aws?.inputs['defaultTags'])).tags, tags)
    for (const template of of('aws:ec2/launchTemplate:LaunchTemplate'))
      for (const { tags: own } of records(template.inputs['tagSpecifications']))
        for (const [key, value] of Object.entries(tags)) assert.equal(record(own)[key], value)
    const [gcp] = of('pulumi:providers:gcp')
    assert.deepEqual(JSON.parse(String(gcp?.inputs['defaultLabels'])), tags)
    const azure = run.asked.filter(
      ({ type }) => type.startsWith('azure-native:') && !/:(?:Budget|RoleAssignment)$/.test(type),
    )
    assert.ok(azure.length >= 6)
    for (const asked of azure) assert.deepEqual(asked.inputs['tags'], tags, placeOf(asked))
  })

  test('encrypt disks on AWS, which alone does not by default', () => {
    for (const { inputs } of of('aws:ec2/launchTemplate:LaunchTemplate')) {
      for (const { ebs } of records(inputs['blockDeviceMappings']))
        assert.equal(record(ebs)['encrypted'], 'true')
      assert.equal(record(inputs['metadataOptions'])['httpTokens'], 'required')
    }
  })

  test('open every port that API servers give to exposed validators to the world, and no other', () => {
    const groups = of('aws:ec2/securityGroup:SecurityGroup')
    assert.equal(groups.length, 1)
    for (const { inputs } of groups) {
      const ingress = records(inputs['ingress'])
      assert.deepEqual(
        ingress.map(({ protocol, fromPort, toPort }) => [protocol, fromPort, toPort]),
        [['tcp', 30_000, 32_767]],
      )
    }
    const firewalls = of('gcp:compute/firewall:Firewall')
    assert.equal(firewalls.length, 1)
    assert.deepEqual(firewalls[0]?.inputs['allows'], [{ protocol: 'tcp', ports: ['30000-32767'] }])
    const rules = of('azure-native:network:NetworkSecurityGroup').flatMap(({ inputs }) =>
      records(inputs['securityRules']),
    )
    assert.deepEqual(
      rules.map(({ direction, protocol, destinationPortRange }) => [
        direction,
        protocol,
        destinationPortRange,
      ]),
      [['Inbound', 'Tcp', '30000-32767']],
    )
    for (const { inputs } of of('azure-native:containerservice:AgentPool'))
      assert.deepEqual(record(inputs['networkProfile'])['allowedHostPorts'], [
        { portStart: 30_000, portEnd: 32_767, protocol: 'TCP' },
      ])
    const rulesOfTypes = run.asked.filter(({ type }) =>
      /securityGroup(?:Rule|Ingress)|SecurityRule|FirewallPolicy/i.test(type),
    )
    assert.deepEqual(rulesOfTypes.map(placeOf), [])
  })

  test('let only the named blocks, the hub and their own machines reach the APIs', () => {
    const [eks] = of('aws:eks/cluster:Cluster')
    assert.deepEqual(record(eks?.inputs['vpcConfig'])['publicAccessCidrs'], ['203.0.113.0/24'])
    const [gke] = of('gcp:container/cluster:Cluster')
    const blocks = records(record(gke?.inputs['masterAuthorizedNetworksConfig'])['cidrBlocks'])
    const named = '203.0.113.0/24'
    const hub = '198.51.100.21/32'
    assert.deepEqual(
      blocks.map(({ cidrBlock }) => cidrBlock),
      [named, hub],
    )
    const [aks] = of('azure-native:containerservice:ManagedCluster')
    assert.deepEqual(record(aks?.inputs['apiServerAccessProfile'])['authorizedIPRanges'], [
      named,
      hub,
      '198.51.100.23/32',
      '192.0.2.16/28',
      '192.0.2.0/28',
    ])
    for (const { name, inputs } of of('azure-native:containerservice:AgentPool'))
      assert.equal(inputs['nodePublicIPPrefixID'], `${name}-id`)
  })

  test('run the hub where its address is fixed, whichever cloud that is', async () => {
    const exits = ['198.51.100.21/32', '198.51.100.22/32', '192.0.2.16/28']
    for (const [index, config] of threeHubs.entries()) {
      const { hub } = config
      const { asked, error } = await runner.run(config)
      assert.equal(error, null)
      const placed = asked.filter(
        ({ name, inputs }) =>
          name.endsWith('-operator') && 'nodeSelector' in record(inputs['values']),
      )
      assert.deepEqual(
        placed.map(({ name }) => name),
        [`${hub}-platform-operator`],
      )
      assert.deepEqual(record(placed[0]?.inputs['values'])['nodeSelector'], {
        'shardnet.dev/pool': 'hub',
      })
      const members = asked.filter(
        ({ type, name }) =>
          /^(?:aws:eks|gcp:container|azure-native:containerservice).*Cluster$/.test(type) &&
          name !== hub,
      )
      assert.equal(members.length, 2)
      for (const { name, inputs } of members)
        assert.ok(JSON.stringify(inputs).includes(exits[index] ?? ''), `${name} lets ${hub} in`)
    }
  })

  test('give claims a default class, and enforce network policies, also on EKS', () => {
    const classes = of('kubernetes:storage.k8s.io/v1:StorageClass')
    assert.deepEqual(
      classes.map(({ name }) => name),
      ['aws-us-east-1-platform-disks'],
    )
    const { metadata, provisioner, parameters } = record(classes[0]?.inputs)
    assert.deepEqual(record(metadata)['annotations'], {
      'storageclass.kubernetes.io/is-default-class': 'true',
    })
    assert.equal(provisioner, 'ebs.csi.aws.com')
    assert.deepEqual(parameters, { type: 'gp3', encrypted: 'true' })
    const cni = of('aws:eks/addon:Addon').find(({ inputs }) => inputs['addonName'] === 'vpc-cni')
    const values = JSON.parse(String(cni?.inputs['configurationValues']))
    assert.equal(values.enableNetworkPolicy, 'true')
  })

  test('take the version of Kubernetes that EKS supports, and leave extended support alone', () => {
    const [eks] = of('aws:eks/cluster:Cluster')
    assert.equal(eks?.inputs['version'], '1.36')
    assert.deepEqual(eks?.inputs['upgradePolicy'], { supportType: 'STANDARD' })
  })

  test('have workload identity, a budget with two alerts, and networks that do not overlap', () => {
    assert.ok(
      of('aws:eks/addon:Addon').some(
        ({ inputs }) => inputs['addonName'] === 'eks-pod-identity-agent',
      ),
    )
    assert.deepEqual(of('gcp:container/cluster:Cluster')[0]?.inputs['workloadIdentityConfig'], {
      workloadPool: 'lab-4711.svc.id.goog',
    })
    const [aks] = of('azure-native:containerservice:ManagedCluster')
    assert.deepEqual(record(aks?.inputs['securityProfile'])['workloadIdentity'], { enabled: true })
    const [aws] = of('aws:budgets/budget:Budget')
    assert.equal(records(aws?.inputs['notifications']).length, 2)
    const [gcp] = of('gcp:billing/budget:Budget')
    assert.equal(records(gcp?.inputs['thresholdRules']).length, 2)
    assert.deepEqual(record(gcp?.inputs['budgetFilter'])['projects'], ['projects/42'])
    const [google] = of('pulumi:providers:gcp')
    assert.equal(google?.inputs['billingProject'], 'lab-4711')
    assert.equal(google?.inputs['userProjectOverride'], 'true')
    const [azure] = of('azure-native:consumption:Budget')
    assert.equal(Object.keys(record(azure?.inputs['notifications'])).length, 2)
    // The machines are in the second group.
    assert.partialDeepStrictEqual(azure?.inputs['filter'], {
      dimensions: { values: ['azure-westeurope', 'MC_azure-westeurope'] },
    })
    // Costs of this month count, also when the stack lives into the next.
    const { startDate } = record(azure?.inputs['timePeriod'])
    assert.ok(Date.now() - Date.parse(String(startDate)) < 32 * 24 * 3_600_000)
    const text = JSON.stringify(run.asked.map(({ inputs }) => inputs))
    for (const block of ['10.16.0.0/16', '10.17.0.0/18', '10.18.0.0/16'])
      assert.ok(text.includes(block), block)
  })

  test('become members of one testnet, and give back secret kubeconfigs', () => {
    const clusters = of('kubernetes:shardnet.dev/v1alpha1:Cluster')
    const clouds = clusters.map(({ inputs }) => String(record(inputs['spec'])['cloud']))
    assert.deepEqual(new Set(clouds), new Set(['aws', 'azure', 'gcp']))
    // One Prometheus sees them all.
    const [monitoring, ...others] = of('kubernetes:helm.sh/v3:Release').filter(({ name }) =>
      name.endsWith('-monitoring'),
    )
    assert.deepEqual(others, [])
    const { cluster, prometheus } = record(monitoring?.inputs['values'])
    const scraped = records(record(prometheus)['members']).map((member) => member['cluster'])
    const names = clusters.map(({ inputs }) => record(inputs['metadata'])['name'])
    assert.deepEqual(new Set([cluster, ...scraped]), new Set(names))
    // The hub needs no key to itself.
    const secrets = clusters.filter(({ inputs }) => 'kubeconfigSecret' in record(inputs['spec']))
    assert.equal(secrets.length, 2)
    assert.deepEqual(run.secrets, ['aws-us-east-1', 'gcp-europe-west4', 'azure-westeurope'])
    const [testnet] = of('kubernetes:shardnet.dev/v1alpha1:Testnet')
    const spec = record(testnet?.inputs['spec'])
    assert.equal(spec['shards'], 4)
    assert.equal(spec['reshard'], 'Live')
    assert.equal(spec['image'], threeClouds.image)
    assert.equal(records(record(spec['placement'])['clusters']).length, 3)
  })

  test('open an RPC only to listed ranges and to the hub, and say so', async () => {
    const serviceOf = ({ asked }: MockRun) =>
      record(asked.find(({ type }) => type.endsWith('alpha1:Testnet'))?.inputs['spec'])['service']
    const own = ['203.0.113.0/24', '198.51.100.21/32']
    assert.deepEqual(serviceOf(run), { sourceRanges: own })
    const withService = (service: object) =>
      runner.run({ ...threeClouds, testnet: { ...threeClouds.testnet, service } })
    const open = await withService({ type: 'LoadBalancer', sourceRanges: ['192.0.2.0/24'] })
    assert.partialDeepStrictEqual(serviceOf(open), {
      sourceRanges: ['192.0.2.0/24', ...own],
      annotations: { 'service.beta.kubernetes.io/aws-load-balancer-type': 'nlb' },
    })
    assert.match(open.said, /can spend from the funded accounts.* 192\.0\.2\.0\/24/)
    assert.match(String(open.outputs['page']), /get service demo/)
    const { error } = await withService({ type: 'LoadBalancer', sourceRanges: ['0.0.0.0/0'] })
    assert.match(error ?? '', /testnet.service.sourceRanges\[0\]: .*not every address/)
  })

  test('are taken down with the testnet first and the networks last', () => {
    const [testnet = assert.fail()] = of('kubernetes:shardnet.dev/v1alpha1:Testnet')
    const everything = new Set(allBefore(run, testnet).map(placeOf))
    // All that carries a workload is still there while the testnet goes.
    const carriers = run.asked.filter(({ type }) =>
      /NodeGroup$|NodePool$|AgentPool$|:Release$|:Cluster$|ManagedCluster$|Subnet$|VirtualNetwork$|securityGroup/.test(
        type,
      ),
    )
    assert.ok(carriers.length > 20)
    for (const asked of carriers)
      if (!asked.name.endsWith('-monitoring'))
        assert.ok(everything.has(placeOf(asked)), placeOf(asked))
  })
})

describe('nothing is made', () => {
  test('when the configuration is wrong, and every problem is reported with its key', async () => {
    const { asked, error } = await runner.run({
      ...threeClouds,
      image: 'shardnet',
      owner: 'Team A',
      clouds: [],
    })
    assert.deepEqual(asked, [])
    for (const key of ['shardnet:image', 'shardnet:owner', 'shardnet:clouds'])
      assert.ok(error?.includes(`${key}:`), key)
    assert.ok(!error?.includes(' at '), 'no stack trace')
  })

  const whoami = {
    aws: 'aws:index/getCallerIdentity:getCallerIdentity',
    gcp: 'gcp:organizations/getClientConfig:getClientConfig',
    azure: 'azure-native:authorization:getClientConfig',
  }
  for (const [index, [cloud, refuse]] of Object.entries(whoami).entries()) {
    test(`when ${cloud} refuses the credentials`, async () => {
      const { asked, error } = await runner.run(threeClouds, { refuse })
      assert.deepEqual(asked, [])
      assert.match(
        error ?? '',
        new RegExp(`shardnet:clouds\\[${index}\\]: ${cloud} refuses the credentials: ExpiredToken`),
      )
    })
  }

  test('when AWS has credentials and no region: the variable to set is named', async () => {
    const refusal = 'default_7_48_0 has a problem: missing region information\nMake sure…'
    const { asked, error } = await runner.run(threeClouds, { refuse: whoami.aws, refusal })
    assert.deepEqual(asked, [])
    assert.match(error ?? '', /shardnet:clouds\[0\]: .*set AWS_REGION/)
  })

  test('when only an estimate is asked for', async () => {
    const { asked, outputs, error } = await runner.run({ ...threeClouds, estimateOnly: true })
    assert.equal(error, null)
    assert.deepEqual(asked, [])
    assert.ok(Number(outputs['usdPerHour']) > 4)
  })
})

test('a failed launch names the resource that failed, and the next launch requests the same resources', async () => {
  const place = (asked: Asked): string => JSON.stringify([placeOf(asked), asked.inputs])
  for (const cloud of threeClouds.clouds) {
    const config = {
      ...threeClouds,
      testnet: { ...threeClouds.testnet, shards: 1 },
      clouds: [{ ...cloud, spotMachines: 2, spotPricePerHour: 0.1 }],
    }
    const whole = await runner.run(config)
    assert.equal(whole.error, null)
    for (const asked of whole.asked) {
      // A component is no request to a cloud, it cannot fail.
      if (!asked.isCustom) continue
      const failed = await runner.run(config, { failAt: placeOf(asked) })
      assert.match(failed.error ?? '', new RegExp(`${asked.name} cannot be made`), placeOf(asked))
    }
    const again = await runner.run(config)
    assert.equal(again.error, null)
    assert.deepEqual(again.asked.map(place).toSorted(), whole.asked.map(place).toSorted())
  }
})

test('a program’s image reaches the Testnet, and only then may the operators run programs', async () => {
  const text = readFileSync(join(import.meta.dirname, '../../examples/abci/chain.yaml'), 'utf8')
  const { spec } = parseAllDocuments(text)[0]?.toJS() ?? {}
  const program = { ...spec.program, image: 'registry.example/abci:1' }
  const testnet = { name: 'abci', shards: 1, validatorsPerShard: 4, program }
  const countAllowing = ({ asked }: MockRun) =>
    asked.filter(({ inputs }) => record(inputs['values'])['programs'] === true).length
  const own = await runner.launch({ ...threeClouds, testnet })
  assert.partialDeepStrictEqual(matching(own, /v1alpha1:Testnet$/)[0]?.inputs['spec'], { program })
  assert.deepEqual([own, await runner.launch(threeClouds)].map(countAllowing), [3, 0])
})
