import { buildMinimalValidDocument } from '@shardnet/operator/crd'
import { replaceValidatorDisks, UserCluster } from '@shardnet/operator/user'
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import type { Cluster } from '../../cluster/cluster.ts'
import { startWithoutNodes, suiteCluster } from '../../operator/suite-cluster.ts'

const LABELS = { 'shardnet.dev/testnet': 'demo', 'app.kubernetes.io/component': 'validator' }
const PODS = [0, 1, 2, 3].map((index) => `demo-g1-shard-0-${index}`)

interface Claim {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string }
}

describe('two commands that replace members of one committee of four', () => {
  let cluster: Cluster

  before(async () => {
    cluster = await suiteCluster('replace', startWithoutNodes)
  })
  after(() => cluster?.stop())

  /** Creates the objects of a ready testnet without a dealer. No pod runs. */
  async function createTestnet(namespace: string): Promise<void> {
    const create = (path: string, name: string, fields: object = {}) => {
      const body = { ...fields, metadata: { name, labels: LABELS } }
      return cluster.api.must({ method: 'POST', path, body })
    }
    const core = `/api/v1/namespaces/${namespace}`
    const own = `/apis/shardnet.dev/v1alpha1/namespaces/${namespace}`
    await create('/api/v1/namespaces', namespace)
    await create(`${own}/testnets`, 'demo', {
      ...buildMinimalValidDocument('Testnet'),
      spec: { shards: 1, validatorsPerShard: 4, genesis: { keys: 'Distributed' } },
    })
    await create(`${own}/shards`, 'demo-g1-shard-0', buildMinimalValidDocument('Shard'))
    await create(`${core}/secrets`, 'demo-root')
    await create(`${core}/serviceaccounts`, 'validator')
    for (const name of PODS) {
      const claimName = `data-${name}`
      await create(`${core}/persistentvolumeclaims`, claimName, {
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      })
      const containers = [{ name: 'validator', image: 'none' }]
      const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }]
      const spec = { serviceAccountName: 'validator', schedulerName: 'none', containers, volumes }
      await create(`${core}/pods`, name, { spec })
      const status = { conditions: [{ type: 'Ready', status: 'True' }] }
      await cluster.api.merge(`${core}/pods/${name}/status`, { status })
    }
  }

  /** Runs a replacement up to its first message, and `meanwhile` before its first deletion. */
  async function replace(namespace: string, index: number, meanwhile?: () => Promise<unknown>) {
    const user = new UserCluster({ kubeconfig: cluster.kubeconfig, namespace })
    const remove = user.remove.bind(user)
    let waited: Promise<unknown> | undefined
    user.remove = async (...all) => {
      await (waited ??= meanwhile?.())
      return remove(...all)
    }
    const stop = new AbortController()
    const follower = { signal: stop.signal, onState: (text: string) => stop.abort(text) }
    const target = { testnet: 'demo', names: PODS.slice(index, index + 1) }
    const ended = await replaceValidatorDisks(user, target, follower).catch(String)
    return String(stop.signal.reason ?? ended)
  }

  async function countKept(namespace: string): Promise<number> {
    const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`
    const claims = await cluster.api.list<Claim>(path)
    return claims.filter(({ metadata }) => metadata.deletionTimestamp === undefined).length
  }

  test('delete one claim if one overtakes the other just before its deletion', async () => {
    await createTestnet('overtaken')
    const overtake = async () => assert.match(await replace('overtaken', 1), /is deleted/)
    assert.match(await replace('overtaken', 0, overtake), /not replaced until 3 others/)
    assert.equal(await countKept('overtaken'), 3)
  })

  test('delete one claim if they start together', async () => {
    await createTestnet('together')
    const said = await Promise.all([0, 1].map((index) => replace('together', index)))
    assert.equal(said.filter((text) => text.endsWith('is deleted.')).length, 1, said.join())
    assert.equal(await countKept('together'), 3)
  })

  test('do not wait for one that was killed before its deletion', async () => {
    await createTestnet('killed')
    assert.match(await replace('killed', 0, () => Promise.reject(new Error('killed'))), /killed/)
    assert.match(await replace('killed', 1), /is deleted/)
  })
})
