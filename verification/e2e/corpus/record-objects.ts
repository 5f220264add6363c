import { mkdtemp, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { zstdCompressSync } from 'node:zlib'
import { startCluster } from '../cluster/cluster.ts'
import { PodFixture, SLOW } from '../suites/pods/pod-fixture.ts'
import type { Release } from '../release/release-files.ts'

const KINDS =
  'testnets,loadtests,faults,shards,tnc,secrets,configmaps,statefulsets,services,pdb,networkpolicies,pvc'
const SMALL = { shards: 1, protocol: SLOW, storage: { size: '10Gi' } }

/**
 * Runs a release's operator on real pods, and writes all objects that it has stored by then into a
 * file, as a JSON array compressed with zstd. There are two testnets: `demo` is retained,
 * resharded, loaded and hit by a fault, and `ceremony` has no dealer.
 */
export async function recordOperatorObjects(release: Release, file: string): Promise<void> {
  const cluster = await startCluster({ name: 'record', realNodes: { count: 1 } })
  const fixture = new PodFixture(cluster, await mkdtemp(join(tmpdir(), 'shardnet-record-')))
  try {
    await cluster.nodes?.load(release.archive)
    await cluster.mustRun('kubectl', ['apply', '-f', join(release.folder, 'install.yaml')])
    await fixture.kubectl('wait', '--for=condition=Established', 'crd', '--all')
    await runTestnets(fixture)
    const { items } = JSON.parse(await fixture.kubectl('get', KINDS, '-o=json')) as {
      readonly items: readonly { readonly metadata: { readonly name: string } }[]
    }
    const stored = items.filter(
      ({ metadata }) => !/^(kube-root-ca|shardnet-operator)/.test(metadata.name),
    )
    await writeFile(file, zstdCompressSync(JSON.stringify(stored)))
  } finally {
    await fixture.stop()
  }
}

async function runTestnets(fixture: PodFixture): Promise<void> {
  const demo = {
    ...SMALL,
    genesis: { accountsPerShard: 100, evm: { chains: 1 } },
    placement: { clusters: [{ name: 'here' }] },
    storage: { ...SMALL.storage, retention: 'Retain' },
  }
  await fixture.apply('Cluster', 'here', {})
  await fixture.apply('Testnet', 'demo', demo)
  await fixture.until('condition=Ready', 'testnet/demo')
  await fixture.apply('Testnet', 'demo', { ...demo, protocol: { ...SLOW, viewTimeoutMs: 9_000 } })
  await fixture.until('jsonpath={.status.cutCheck.result}=Passed', 'testnet/demo')
  await fixture.until('delete', 'configmap/demo-g1-genesis-0')
  const genesis = { accountsPerShard: 100, keys: 'Distributed' }
  await fixture.apply('Testnet', 'ceremony', { ...SMALL, genesis })
  await fixture.apply('LoadTest', 'light', {
    testnet: 'demo',
    workload: { crossShard: '0%' },
    arrivals: { process: 'constant', schedule: [{ rate: 10, for: '10s' }] },
  })
  await fixture.until('condition=Finished', 'loadtest/light')
  const selector = { validators: [1] }
  await fixture.apply('Fault', 'one', { testnet: 'demo', action: 'kill', selector })
  await fixture.until('condition=Succeeded', 'fault/one')
  for (const name of ['demo', 'ceremony']) await fixture.until('condition=Ready', `testnet/${name}`)
}
