import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { test } from 'node:test'
import { zstdDecompressSync } from 'node:zlib'
import { until } from '@shardnet/node/until'
import { listObjectProblems, parseServedStatus } from '../../src/api/cluster-object.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { TestnetStatus } from '../../src/api/testnet-status.ts'
import { findApiResource, objectPath } from '../../src/client/resource.ts'
import { findDrift } from '../../src/objects/drift.ts'
import { LABEL } from '../../src/objects/labels.ts'
import type { FakeApiServer } from '../client/fake-api-server.ts'
import { OWN } from '../hub/hub-fixture.ts'
import { CORE, found, pathsOf, restoreObjects, startCluster } from './played-cluster.ts'

const CORPUS = join(import.meta.dirname, '../../../verification/corpus')
const FILES = globSync(join(CORPUS, '*/operator-objects.json.zst'))
const TESTNETS = ['demo', 'ceremony']

type Objects = ReadonlyMap<string, KubernetesObject>

/** The recorded objects by their addresses, moved into the namespace of the test's operator. */
function readObjects(file: string): Objects {
  const text = zstdDecompressSync(readFileSync(file)).toString()
  return new Map(
    (JSON.parse(text) as readonly KubernetesObject[]).map((each) => {
      const object = { ...each, metadata: { ...each.metadata, namespace: 'default' } }
      return [objectPath(findApiResource(object), object.metadata), object]
    }),
  )
}

/** All that a resharding, a replaced validator, another key or another disk would change. */
function summarise(objects: Objects) {
  const entries = [...objects].flatMap(([path, object]) => {
    const { kind, metadata, spec, data, binaryData } = object
    const part = metadata.labels?.[LABEL.part]
    if (kind === 'Shard') return [[path, spec]]
    if (kind === 'StatefulSet') return [[path, metadata.annotations]]
    if (part === 'genesis' || part === 'result') return [[path, binaryData ?? data]]
    if (part === 'keys') return [[path, data]]
    return part === 'root' ? [[path, (data as { readonly root: string }).root]] : []
  })
  return Object.fromEntries(entries) as Record<string, unknown>
}

function networkIdOf(objects: Objects, name: string): string | undefined {
  const testnet = objects.get(`${OWN}/testnets/${name}`) ?? assert.fail(name)
  return parseServedStatus(TestnetStatus, testnet).networkId
}

/** Waits until hub and member have each been through a whole reconcile of every testnet. */
async function untilReconciled(server: FakeApiServer): Promise<void> {
  for (const name of TESTNETS) {
    const paths = [...server.objects]
      .filter(
        ([, { kind, metadata }]) => kind === 'Service' && metadata.labels?.[LABEL.testnet] === name,
      )
      .filter(([, { metadata }]) => metadata.labels?.[LABEL.loadTest] === undefined)
      .map(([path]) => path)
    // One Service is the hub's, and one the member's. A second round begins after the first has
    // ended.
    for (let round = 0; round < 2; round++) {
      for (const path of paths) server.remove(path)
      await until(`the Services of ${name}`, () => paths.every((path) => server.get(path)))
    }
    await until(`the status of ${name}`, () => networkIdOf(server.objects, name))
  }
}

test('the corpus has the objects of a release', () => assert.notEqual(FILES.length, 0))

for (const file of FILES) {
  const release = basename(dirname(file))
  const stored = readObjects(file)

  test(`the objects of all five kinds that ${release} stored are valid`, () => {
    const own = [...stored.values()].filter(({ apiVersion }) =>
      apiVersion.startsWith('shardnet.dev'),
    )
    assert.equal(new Set(own.map(({ kind }) => kind)).size, 5)
    assert.deepEqual(own.flatMap(listObjectProblems), [])
  })

  for (const way of ['upgrade', 'restore'])
    test(`the testnets of ${release} keep their ledgers and pods through an operator's ${way}`, async (context) => {
      const { server, operate, halt } = await startCluster(context)
      const version = { major: '1', minor: '36', gitVersion: 'v1.36.1' }
      server.interfere = (_method, path) =>
        path === '/version' ? { status: 200, body: version } : null
      const runs = [...stored].filter(([, { kind }]) => kind === 'LoadTest' || kind === 'Fault')
      if (way === 'upgrade') for (const [path, object] of stored) server.put(path, object)
      else restoreObjects(new Map([...stored].filter(([path]) => !new Map(runs).has(path))), server)
      await operate('both', 'next')
      await untilReconciled(server)
      await halt()
      // A genesis without a dealer gets a copy, if it has none yet.
      const before = summarise(stored)
      const genesis =
        before[`${CORE}/configmaps/ceremony-g1-genesis-0`] ?? assert.fail('no genesis')
      const copy = { [`${CORE}/secrets/ceremony-g1-genesis`]: genesis }
      assert.deepEqual(summarise(server.objects), { ...before, ...copy })
      // The fake server does not add Kubernetes' defaults to what was applied.
      for (const path of pathsOf(server, 'StatefulSet'))
        assert.equal(findDrift(server.get(path)?.['spec'], stored.get(path)?.['spec']), null, path)
      assert.deepEqual(
        server.requests.filter((each) => /^DELETE|eviction$|jobs\//.test(each)),
        [],
      )
      for (const name of TESTNETS) {
        assert.equal(networkIdOf(server.objects, name), networkIdOf(stored, name))
        const { identity } = (await found(server, `${CORE}/secrets/${name}-root`))['data'] as {
          identity: string
        }
        assert.equal(atob(identity), stored.get(`${OWN}/testnets/${name}`)?.metadata.uid)
      }
      for (const [path, { status }] of way === 'upgrade' ? runs : [])
        assert.deepEqual(server.get(path)?.['status'], status, path)
    })
}
