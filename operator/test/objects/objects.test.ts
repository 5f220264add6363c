import { parsePodConfig } from '@shardnet/node/pod'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gunzipSync, gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { checkDocument, hasProblems } from '../../src/api/document.ts'
import { Testnet, ValidatorPod } from '../../src/api/testnet.ts'
import { getCrdSchema } from '../../src/crd/custom-resource.ts'
import { buildMinimalExample } from '../../src/crd/example.ts'
import type { StructuralSchema } from '../../src/api/schema/structural-schema.ts'
import {
  buildAddressBookConfigMaps,
  buildAddressBookVolume,
} from '../../src/objects/address-book-config-map.ts'
import { listVolumeClaimNames, parseVolumeClaimSeat } from '../../src/objects/disk-claims.ts'
import { findDrift } from '../../src/objects/drift.ts'
import { buildGenesisConfigMaps, countGenesisParts } from '../../src/objects/genesis-config-map.ts'
import { buildExampleKubernetesObjects, buildExampleTestnet } from '../../src/objects/golden.ts'
import { TEMPLATE_ANNOTATION } from '../../src/objects/kept-template.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { buildValidatorNetworkPolicy } from '../../src/objects/network-policy.ts'
import { podMetadata as templateMetadata } from '../../src/objects/pod-fields.ts'
import { buildShardChildren } from '../../src/objects/shard-children.ts'
import { findForbiddenChanges } from '../../src/plan/network/change.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import { NOTHING_OBSERVED } from '../../src/plan/network/observed.ts'
import { planTestnet } from '../../src/plan/testnet/plan-testnet.ts'
import { toShardObject } from '../../src/plan/network/shard-object.ts'
import { carriedOut } from '../plan/model.ts'

interface SetSpec {
  readonly replicas: number
  readonly podManagementPolicy: string
  readonly updateStrategy: { readonly type: string }
  readonly ordinals: { readonly start: number }
  readonly persistentVolumeClaimRetentionPolicy: object
  readonly template: { readonly spec: PodSpec }
}

interface PodSpec {
  readonly affinity: object
  readonly automountServiceAccountToken: boolean
  readonly securityContext: object
  readonly containers: readonly [
    {
      readonly env: readonly { readonly name: string; readonly value?: string }[]
      readonly securityContext: object
      readonly volumeMounts: readonly { readonly name: string; readonly readOnly?: boolean }[]
    },
  ]
  readonly volumes: readonly { readonly name: string; readonly projected?: object }[]
}

const objects = buildExampleKubernetesObjects()

function only(kind: string): KubernetesObject {
  const [found, ...others] = objects.filter(
    (object) => object.kind === kind && object.metadata.labels?.['shardnet.dev/part'] !== 'rpc',
  )
  assert.ok(found !== undefined && others.length === 0)
  return found
}

const set = only('StatefulSet')['spec'] as SetSpec

test('validators start together, count their own ordinals, and are replaced by nobody but the operator', () => {
  assert.equal(set.podManagementPolicy, 'Parallel')
  assert.deepEqual(set.updateStrategy, { type: 'OnDelete' })
  assert.deepEqual(set.ordinals, { start: 0 })
  assert.deepEqual(set.persistentVolumeClaimRetentionPolicy, {
    whenDeleted: 'Delete',
    whenScaled: 'Retain',
  })
})

test('a validator’s pod meets the restricted profile, and has no way to the API server', () => {
  const { spec } = set.template
  const [container] = spec.containers
  assert.equal(spec.automountServiceAccountToken, false)
  assert.partialDeepStrictEqual(spec.securityContext, {
    runAsNonRoot: true,
    seccompProfile: { type: 'RuntimeDefault' },
  })
  assert.deepEqual(container.securityContext, {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'] },
  })
})

test('keys are mounted, read-only and by their group alone, and no variable holds any', () => {
  const { spec } = set.template
  const [container] = spec.containers
  const keys = spec.volumes.find(({ name }) => name === 'keys')
  assert.partialDeepStrictEqual(keys?.projected, { defaultMode: 0o440 })
  assert.ok(container.volumeMounts.find(({ name }) => name === 'keys')?.readOnly)
  const values = JSON.stringify(container.env)
  assert.ok(!/secret|token|[0-9a-f]{64}/i.test(values), values)
})

test('the validator parses the configuration in its pod’s environment', () => {
  const { value = '' } =
    set.template.spec.containers[0].env.find(({ name }) => name === 'SHARDNET_POD') ?? {}
  const config = parsePodConfig(value)
  assert.equal(config.peerHost, 'demo-g1-shard-{shard}-{validator}.demo-g1-shard-{shard}')
  assert.equal(config.shard, 0)
})

const SPEC = getCrdSchema('Testnet').properties?.['spec'] ?? {}

interface Leaf {
  readonly path: readonly string[]
  readonly values: readonly unknown[]
}

/** Every single field of a schema, with values that it lets through. */
function leavesOf(schema: StructuralSchema, path: readonly string[]): readonly Leaf[] {
  if (schema.items !== undefined) return leavesOf(schema.items, [...path, '[]'])
  const { properties = {}, additionalProperties } = schema
  const children = Object.entries({
    ...properties,
    ...(additionalProperties === undefined ? {} : { any: additionalProperties }),
  })
  if (children.length > 0)
    return children.flatMap(([name, child]) => leavesOf(child, [...path, name]))
  if (schema.type === 'boolean') return [{ path, values: [false, true] }]
  const candidates = path[0] === 'corsOrigins' ? ['*', 'http://one'] : ['1', '2', 'one', 'two']
  const texts = candidates.filter((text) => new RegExp(schema.pattern ?? '').test(text))
  return [{ path, values: schema.enum ?? (schema.type === 'integer' ? [1, 2] : texts) }]
}

/** A field with what has to be beside it. */
function fieldAt(
  schema: StructuralSchema,
  [name, ...rest]: readonly string[],
  value: unknown,
): unknown {
  if (name === undefined) return value
  if (name === '[]') return [fieldAt(schema.items ?? {}, rest, value)]
  const child = schema.properties?.[name] ?? schema.additionalProperties ?? {}
  return { ...(buildMinimalExample(schema) as object), [name]: fieldAt(child, rest, value) }
}

function testnetWith({ path }: Leaf, value: unknown): Testnet {
  const field = fieldAt(SPEC, path, value)
  const { spec, ...rest } = buildExampleTestnet()
  return Testnet.parse({ ...rest, spec: { ...spec, ...(field as object) } })
}

function childrenWith(leaf: Leaf, value: unknown, set?: KubernetesObject) {
  const [shard] = planTestnet(testnetWith(leaf, value), NOTHING_OBSERVED).shards.map(toShardObject)
  assert.ok(shard !== undefined)
  return buildShardChildren(shard, '', { namespace: 'default', owner: null }, set)
}

function textOf(children: readonly KubernetesObject[]): string {
  // The record of the settings differs also for a field that reaches nothing.
  return JSON.stringify(children, (key, field) => (key === TEMPLATE_ANNOTATION ? '' : field))
}

// Only some fields of a program are settings of pods; see program-pod.test.ts.
const podLeaves = Object.keys(ValidatorPod.omit({ program: true }).shape).flatMap((name) =>
  leavesOf(SPEC.properties?.[name] ?? {}, [name]),
)

test('an edit of a pod’s field begins no other network and needs no reshard', () => {
  for (const leaf of podLeaves) {
    const name = leaf.path.join('.')
    const before = testnetWith(leaf, leaf.values[0])
    const after = testnetWith(leaf, leaf.values[1])
    const running = carriedOut(planTestnet(before, NOTHING_OBSERVED), NOTHING_OBSERVED)
    assert.equal(running.generations.length, 1)
    assert.equal(planTestnet(after, running).network.generation, 1, name)
    assert.deepEqual(findForbiddenChanges(before, after), [], name)
  }
})

test('every field that a Testnet has for its validators’ pods reaches them', () => {
  for (const leaf of podLeaves) {
    const made = new Set(leaf.values.map((value) => textOf(childrenWith(leaf, value))))
    assert.ok(made.size > 1 && made.size === leaf.values.length, leaf.path.join('.'))
  }
})

test('validators prefer separate machines, unless the Testnet has an anti-affinity of its own', () => {
  const buildAffinity = (affinity: object): unknown => {
    const { spec, ...rest } = buildExampleTestnet()
    const testnet = Testnet.parse({ ...rest, spec: { ...spec, affinity } })
    const [shard] = planTestnet(testnet, NOTHING_OBSERVED).shards.map(toShardObject)
    assert.ok(shard !== undefined)
    const built = buildShardChildren(shard, '', { namespace: 'default', owner: null }).at(-1)
    assert.ok(built !== undefined)
    return (built['spec'] as SetSpec).template.spec.affinity
  }
  const usual = set.template.spec.affinity
  assert.match(JSON.stringify(usual), /podAntiAffinity.*preferred.*kubernetes.io\/hostname/)
  const own = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'rack' }] }
  assert.deepEqual(buildAffinity({ podAffinity: own }), { ...usual, podAffinity: own })
  assert.deepEqual(buildAffinity({ podAntiAffinity: own }), { podAntiAffinity: own })
})

test('pods that another version built stay until one of those fields changes', () => {
  const templateOf = (set?: KubernetesObject) => Reflect.get(set?.['spec'] ?? {}, 'template')
  const byAnother = (set?: KubernetesObject): KubernetesObject =>
    JSON.parse(JSON.stringify(set).replaceAll('/readyz', '/of-another-version'))
  for (const leaf of podLeaves) {
    const [one, other] = leaf.values
    const setWith = (value: unknown, set?: KubernetesObject) =>
      childrenWith(leaf, value, set).at(-1)
    const name = leaf.path.join('.')
    const found = byAnother(setWith(one))
    assert.notEqual(findDrift(setWith(one), found), null, name)
    assert.equal(findDrift(setWith(one, found), found), null, name)
    const edited = { ...found, spec: { ...(found['spec'] as object), template: { spec: {} } } }
    assert.deepEqual(templateOf(setWith(one, edited)), templateOf(found), name)
    assert.deepEqual(templateOf(setWith(other, found)), templateOf(setWith(other)), name)
    const annotations = { [TEMPLATE_ANNOTATION]: '{' }
    const damaged = { ...found, metadata: { ...found.metadata, annotations } }
    assert.deepEqual(templateOf(setWith(one, damaged)), templateOf(setWith(one)), name)
  }
})

test('user labels are added to the operator’s labels, and may not replace any of them', () => {
  const { labels } = (
    only('StatefulSet')['spec'] as { template: { metadata: { labels: Record<string, string> } } }
  ).template.metadata
  for (const name of Object.keys(labels)) {
    const podMetadata = { labels: { [name]: 'theirs' } }
    const found = checkDocument({ ...buildExampleTestnet(), spec: { podMetadata } })
    assert.ok(hasProblems(found), name)
    const pod = ValidatorPod.parse({
      podMetadata: { labels: { ...podMetadata.labels, team: 'a' } },
    })
    assert.deepEqual(templateMetadata(pod, labels), { labels: { ...labels, team: 'a' } })
  }
})

test('disks that were kept are not those of a later testnet of the same name', () => {
  const namesOf = (networkId: string) => {
    const [shard] = planTestnet(buildExampleTestnet(), NOTHING_OBSERVED).shards.map(toShardObject)
    assert.ok(shard !== undefined)
    const object = { ...shard, spec: { ...shard.spec, networkId } }
    const made = buildShardChildren(object, '', { namespace: 'default', owner: null }).at(-1)
    assert.ok(made !== undefined)
    // The set of a network keeps its claims, whatever an operator would call them today.
    const again = { ...object, spec: { ...object.spec, networkId: 'another' } }
    assert.deepEqual(listVolumeClaimNames(again, made), listVolumeClaimNames(object, made))
    return listVolumeClaimNames(object, made)
  }
  const one = namesOf('0123456789')
  const other = namesOf('9876543210')
  assert.equal(one[0], 'data-01234567-demo-g1-shard-0-0')
  assert.equal(new Set([...one, ...other]).size, 8)
  const seats = one.map((name) => parseVolumeClaimSeat(name, '0123456789'))
  assert.deepEqual(
    seats,
    one.map((_, validator) => ({ shard: 0, validator })),
  )
  assert.deepEqual(
    new Set(other.map((name) => parseVolumeClaimSeat(name, '0123456789'))),
    new Set([null]),
  )
})

test('the disruption budget is f, and unhealthy pods may always be evicted', () => {
  assert.partialDeepStrictEqual(only('PodDisruptionBudget')['spec'], {
    maxUnavailable: 1,
    unhealthyPodEvictionPolicy: 'AlwaysAllow',
  })
})

test('2f + 1 validators of a shard are exposed, each by a Service of its own', () => {
  const services = objects.filter(({ metadata }) => metadata.name.endsWith('-exposed'))
  assert.deepEqual(
    services.map(({ metadata }) => metadata.name),
    [0, 1, 2].map((validator) => `demo-g1-shard-0-${validator}-exposed`),
  )
})

test('only exposed validators may call out, to any TCP port but not to a metadata service', () => {
  const network = planFreshNetwork(buildExampleTestnet(), 1)
  const write = (isExposed: boolean) =>
    JSON.stringify(
      buildValidatorNetworkPolicy(network, isExposed, { namespace: 'demo', owner: null }),
    )
  assert.match(
    write(true),
    /"0.0.0.0\/0","except":\["169.254.0.0\/16"\].*"ports":\[\{"protocol":"TCP"\}\]/,
  )
  assert.doesNotMatch(write(true), /endPort/)
  assert.doesNotMatch(write(false), /ipBlock/)
})

test('a genesis travels in parts that fit, and comes out whole', () => {
  const small = planFreshNetwork(buildExampleTestnet(), 1)
  assert.equal(countGenesisParts(small), 1)
  const largest = { ...small, shards: 64, validatorsPerShard: 64 }
  assert.equal(countGenesisParts(largest), 2)
  const genesis = JSON.stringify(Array.from({ length: 2_000 }, (_, index) => index * 7_919))
  const built = { network: largest, networkId: 'ab', ownerKey: 'cd', genesis: gzipSync(genesis) }
  const maps = buildGenesisConfigMaps(built, { namespace: 'default', owner: null })
  const bytes = maps.map((map) => {
    const data = map['binaryData'] as Readonly<Record<string, string>>
    return Buffer.from(data['genesis'] ?? '', 'base64')
  })
  assert.equal(gunzipSync(Buffer.concat(bytes)).toString(), genesis)
})

test('address books hold whole shards, fit a ConfigMap each, and are mounted together, up to the largest network', () => {
  const golden = planFreshNetwork(buildExampleTestnet(), 1)
  const context = { namespace: 'default', owner: null }
  for (const [shards, validatorsPerShard] of [
    [2, 4],
    [128, 512],
    [1_024, 64],
  ] as const) {
    const network = { ...golden, shards, validatorsPerShard }
    const exposedValidators = Array.from({ length: shards * validatorsPerShard }, (_, index) => {
      const shard = Math.floor(index / validatorsPerShard)
      return { shard, validator: index % validatorsPerShard, address: '255.255.255.255:32767' }
    })
    const maps = buildAddressBookConfigMaps(network, { local: [], exposedValidators }, context)
    const books = maps.map((map) => (map['data'] as Record<string, string>)['peers.json'] ?? '')
    assert.ok(books.every((book) => book.length < 1_000_000))
    const parsed = books.map(
      (book) => JSON.parse(book) as { exposedValidators: typeof exposedValidators },
    )
    assert.deepEqual(
      parsed.flatMap((book) => book.exposedValidators),
      exposedValidators,
    )
    const volume = JSON.stringify(buildAddressBookVolume(network))
    for (const { metadata } of maps) assert.ok(volume.includes(`"name":"${metadata.name}"`))
  }
  const address = `${'a'.repeat(250)}:32767`
  const long = Array.from({ length: 9_000 }, (_, validator) => ({ shard: 0, validator, address }))
  assert.throws(
    () => buildAddressBookConfigMaps(golden, { local: [], exposedValidators: long }, context),
    /does not fit a ConfigMap: give the machines/,
  )
})

test('an object that came back from an API server has no drift, whatever was added to it', async () => {
  const anyJson = fc.jsonValue()
  await fc.assert(
    fc.property(fc.constantFrom(...objects), anyJson, fc.string(), (object, extra, name) => {
      fc.pre(!(name in object) && name !== '__proto__')
      const served = { ...structuredClone(object), [name]: extra, status: { anything: true } }
      assert.equal(findDrift(object, served), null)
    }),
  )
})

test('a PriorityClass that somebody else gave a set is no drift', () => {
  const { spec } = set.template
  assert.equal(findDrift(spec, { ...spec, priorityClassName: 'high' }), null)
})

test('drift names the field: a changed value, a list of another length, a quantity that differs', () => {
  const sized = (storage: string) => ({ resources: { requests: { storage } } })
  const wanted = { spec: { replicas: 3, args: ['a'], ...sized('1Gi'), empty: {} } }
  assert.equal(findDrift(wanted, { spec: { replicas: 3, args: ['a'], ...sized('1024Mi') } }), null)
  assert.equal(findDrift(wanted, { spec: { ...wanted.spec, replicas: 4 } }), 'spec.replicas')
  assert.equal(findDrift(wanted, { spec: { ...wanted.spec, args: [] } }), 'spec.args')
  assert.equal(findDrift(sized('1Gi'), sized('2Gi')), 'resources.requests.storage')
  assert.equal(findDrift({ labels: { a: '1000m' } }, { labels: { a: '1' } }), 'labels.a')
  assert.equal(findDrift(wanted, {}), 'spec')
})
