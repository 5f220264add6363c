import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Cluster, type ClusterOptions, joinCluster, startCluster } from '../cluster/cluster.ts'
import { SHARDNET_IMAGE, shardnetImage } from '../image/image-archive.ts'
import { installKinds } from './install.ts'

/** Names the kubeconfig of a cluster that the files of a suite share. */
const SHARED = 'SHARDNET_E2E_KUBECONFIG'
/** Its name, which is that of its context as well. */
export const SUITE_CLUSTER = 'suite'
/** The same programs under another name: what a rollout goes to. */
export const NEXT_IMAGE = `${SHARDNET_IMAGE}-next`

/**
 * A cluster with the kinds, for everything that does not break it: to start one takes more
 * processor time than a testnet's lifecycle. Its claims stay unbound, because testnets of one name
 * come and go in it.
 */
export function startFakeNodes(): Promise<Cluster> {
  return startWithKinds({ fakeNodes: { count: 18 }, proportions: { bindsVolumes: false } })
}

/** A control plane with the kinds and no node. Nothing of it has to be compiled. */
export function startWithoutNodes(): Promise<Cluster> {
  return startWithKinds({})
}

async function startWithKinds(options: Omit<ClusterOptions, 'name'>): Promise<Cluster> {
  const cluster = await startCluster({ name: SUITE_CLUSTER, ...options })
  try {
    await installKinds(cluster)
    return cluster
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

/** A cluster of two real nodes that have the project's image. */
export async function startRealNodes(): Promise<Cluster> {
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-image-'))
  const [cluster, image] = await Promise.allSettled([
    startCluster({ name: SUITE_CLUSTER, realNodes: { count: 2 } }),
    shardnetImage(folder),
  ])
  try {
    if (cluster.status === 'rejected') throw cluster.reason
    if (image.status === 'rejected') throw image.reason
    await cluster.value.nodes?.load(image.value, { [NEXT_IMAGE]: SHARDNET_IMAGE })
    return cluster.value
  } catch (error) {
    if (cluster.status === 'fulfilled') await cluster.value.stop()
    throw error
  } finally {
    await rm(folder, { recursive: true })
  }
}

/** What the processes of a suite are told, so that they find it. */
export function sharingOf({ kubeconfig }: Cluster): NodeJS.ProcessEnv {
  return { [SHARED]: kubeconfig }
}

/** That of the whole suite, or one that is started for a file which is run alone. */
export function suiteCluster(
  name: string,
  start: () => Promise<Cluster> = startFakeNodes,
): Promise<Cluster> {
  const shared = process.env[SHARED]
  return shared === undefined ? start() : joinCluster(name, shared)
}
