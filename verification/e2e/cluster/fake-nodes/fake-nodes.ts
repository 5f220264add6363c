/**
 * Gives a test cluster nodes that exist only as objects, so that one machine can hold thousands of
 * pods. kwok (https://kwok.sigs.k8s.io) plays their kubelets: it reports the status of the nodes
 * and of their pods, although nothing runs. The scheduler and the controllers are real, which is
 * enough to test what the operator writes and how it reacts. kwok follows rules that it calls
 * stages, and `pod-delete.yaml` can replace one of them. `startCluster` calls this file.
 */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '@shardnet/node/until'
import type { ApiClient } from '../api/api-client.ts'
import { isReady, type WithConditions } from '../api/readiness.ts'
import type { ControlPlane } from '../control-plane/control-plane.ts'
import { runtimeVariables } from '../control-plane/flags.ts'
import type { Processes } from '../process/processes.ts'

export interface FakeNodes {
  readonly count: number
  /** They are spread over as many zones. */
  readonly zones: number
  readonly podsPerNode: number
  /**
   * For a test that plays the kubelet of some pods: the file of a stage that replaces those by
   * which pods become ready and complete, and the address of all nodes.
   */
  readonly played?: { readonly podStage: string; readonly nodeAddress: string }
}

const READY_MAX_MS = 300_000
const AT_ONCE = 8
/**
 * Longer than the grace of the controller manager would let nodes fail; much shorter, and leases
 * are most of the load.
 */
const LEASE_SECONDS = 40
/** What fake nodes, pods and volumes go through, from kwok's own folders. */
const STAGES = ['node/fast', 'node/heartbeat-with-lease', 'node/chaos', 'pod/fast'] as const
const VOLUME_STAGE = 'volume/fast'
/** Ours, in the place of kwok's of the same name. */
const OWN_STAGES: readonly string[] = ['pod-delete.yaml']
const POD_STAGES: ReadonlySet<string> = new Set(['pod-ready.yaml', 'pod-complete.yaml'])
/** No stages, though in their folders. */
const OTHER_FILES: ReadonlySet<string> = new Set(['kustomization.yaml', 'storage-class.yaml'])

/** Starts kwok, which simulates the kubelet of every node that has its annotation. */
export function startFakeKubelet(
  tools: string,
  processes: Processes,
  { kubeconfig, bindsVolumes, proportions }: ControlPlane,
  played?: FakeNodes['played'],
): void {
  const folders = bindsVolumes ? [...STAGES, VOLUME_STAGE] : STAGES
  const own = proportions.isFrugal === true ? [] : OWN_STAGES
  const stages = folders.flatMap((folder) =>
    readdirSync(join(tools, 'stages', folder))
      .filter((name) => name.endsWith('.yaml') && !OTHER_FILES.has(name))
      .filter((name) => played === undefined || !POD_STAGES.has(name))
      .map((name) =>
        join(own.includes(name) ? import.meta.dirname : join(tools, 'stages', folder), name),
      ),
  )
  const env = { ...process.env, ...runtimeVariables('client', proportions) }
  const words = [
    join(tools, 'kwok'),
    `--kubeconfig=${kubeconfig}`,
    '--manage-all-nodes=false',
    '--manage-nodes-with-annotation-selector=kwok.x-k8s.io/node=fake',
    `--node-lease-duration-seconds=${LEASE_SECONDS}`,
    '--server-address=',
    '--enable-crds=',
    ...stages.map((file) => `--config=${file}`),
    ...(played ? [`--config=${played.podStage}`, `--node-ip=${played.nodeAddress}`] : []),
  ]
  processes.start('kwok', words, { env })
}

/** Volumes of this class are bound at once, and there is nothing behind them. */
export const fakeStorageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: {
    // By this name kwok's stages know what is theirs.
    name: 'kwok-volume',
    annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
  },
  provisioner: 'kwok.x-k8s.io/volume',
}

/**
 * Creates fake nodes and waits until all are ready. Their pods are reported as running, but run
 * nothing.
 */
export async function addFakeNodes(
  api: ApiClient,
  { count, zones, podsPerNode }: FakeNodes,
): Promise<void> {
  const names = Array.from({ length: count }, (_, index) => `fake-${index}`)
  let next = 0
  const worker = async (): Promise<void> => {
    for (let index = next++; index < count; index = next++) {
      const name = names[index] ?? ''
      await api.apply(
        `/api/v1/nodes/${name}`,
        nodeObject(name, `zone-${index % zones}`, podsPerNode),
      )
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, worker))
  let ready = 0
  await until(
    `${count} fake nodes`,
    async () => {
      const nodes = await api.list<WithConditions>('/api/v1/nodes?resourceVersion=0')
      ready = nodes.filter(isReady).length
      return ready >= count
    },
    { withinMs: READY_MAX_MS, explain: () => `${ready} are ready` },
  )
}

function nodeObject(name: string, zone: string, pods: number): unknown {
  const resources = { cpu: '64', memory: '256Gi', 'ephemeral-storage': '1Ti', pods: String(pods) }
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      annotations: { 'kwok.x-k8s.io/node': 'fake' },
      labels: {
        type: 'kwok',
        'kubernetes.io/hostname': name,
        'kubernetes.io/os': 'linux',
        'kubernetes.io/arch': 'amd64',
        'topology.kubernetes.io/zone': zone,
      },
    },
    status: { allocatable: resources, capacity: resources },
  }
}
