import type { LoadTest } from '../api/load-test.ts'
import { RESOURCES } from '../client/resource.ts'
import { createLoadTest, deleteLoadTest } from './cluster-load.ts'
import { PACKED_LOAD_RIGHTS, requireRights } from './rights.ts'
import type { UserCluster } from './user-cluster.ts'

/**
 * Creates a LoadTest under a generated name, which it returns, and a ConfigMap with the files
 * that it needs, by their keys. The LoadTest owns the ConfigMap. After a failure it deletes both.
 */
export async function createPackedLoadTest(
  cluster: UserCluster,
  loadTest: LoadTest,
  files: Readonly<Record<string, Uint8Array>>,
): Promise<string> {
  await requireRights(cluster, PACKED_LOAD_RIGHTS)
  // The ConfigMap comes first, since a pod that starts without it fails.
  const { metadata } = await cluster.create(RESOURCES.configMaps, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { generateName: 'shardnet-workload-' },
    immutable: true,
    binaryData: Object.fromEntries(
      Object.entries(files).map(([key, bytes]) => [key, bytes.toBase64()]),
    ),
  })
  const { apiVersion, kind, spec } = loadTest
  const workloadConfigMap = metadata.name
  let name: string | undefined
  try {
    name = await createLoadTest(cluster, { ...loadTest, spec: { ...spec, workloadConfigMap } })
    const uid = (await cluster.find(RESOURCES.loadTests, name))?.metadata.uid
    const ownerReferences = [{ apiVersion, kind, name, uid }]
    await cluster.patch(RESOURCES.configMaps, workloadConfigMap, { metadata: { ownerReferences } })
    return name
  } catch (error) {
    await Promise.allSettled([
      name === undefined ? null : deleteLoadTest(cluster, name),
      cluster.remove(RESOURCES.configMaps, workloadConfigMap),
    ])
    throw error
  }
}
