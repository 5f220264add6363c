import { until } from '@shardnet/node/until'
import type { ApiClient } from '../cluster/api/api-client.ts'
import { NAMESPACE } from '../operator/install.ts'

const POLL_EVERY_MS = 1_000
const SAY_EVERY_MS = 15_000
const WARM_UP_MAX_MS = 300_000
/** The API server answers a list of version 0 from its cache, whatever etcd it has. */
const CACHED = 'resourceVersion=0&labelSelector'

/** The numbers of pods in the status of a StatefulSet. */
interface SetSeen {
  readonly status?: { readonly replicas?: number; readonly readyReplicas?: number }
}

/** Seconds after the start at which the first StatefulSet, all pods and all ready pods existed. */
export interface PodTimes {
  readonly firstSetSeconds: number
  readonly createdSeconds: number
  readonly readySeconds: number
}

export interface PodWait {
  readonly pods: number
  readonly maxMs: number
  readonly say: (line: string) => void
  readonly signal: AbortSignal
}

function setsOf(api: ApiClient): Promise<readonly SetSeen[]> {
  const path = `/apis/apps/v1/namespaces/${NAMESPACE}/statefulsets`
  return api.list<SetSeen>(`${path}?${CACHED}=app.kubernetes.io/component%3Dvalidator`)
}

/** Polls the validators' StatefulSets of all clusters until every pod is ready. */
export async function podTimes(
  apis: readonly ApiClient[],
  { pods, maxMs, say, signal }: PodWait,
): Promise<PodTimes> {
  const startMs = performance.now()
  const seconds = () => (performance.now() - startMs) / 1_000
  let firstSetSeconds = 0
  let createdSeconds = 0
  let saidMs = startMs
  let seen = ''
  const poll = async () => {
    const sets = (await Promise.all(apis.map(setsOf))).flat()
    const created = sets.reduce((sum, { status }) => sum + (status?.replicas ?? 0), 0)
    const ready = sets.reduce((sum, { status }) => sum + (status?.readyReplicas ?? 0), 0)
    seen = `${sets.length} sets, ${created} pods, ${ready} ready`
    if (firstSetSeconds === 0 && sets.length > 0) firstSetSeconds = seconds()
    if (createdSeconds === 0 && created >= pods) createdSeconds = seconds()
    if (ready >= pods) return { firstSetSeconds, createdSeconds, readySeconds: seconds() }
    if (performance.now() - saidMs > SAY_EVERY_MS) {
      saidMs = performance.now()
      say(`${Math.round(seconds())} s: ${seen}`)
    }
    return null
  }
  return until(`${pods} ready pods`, poll, {
    withinMs: maxMs,
    everyMs: POLL_EVERY_MS,
    explain: () => seen,
    signal,
  })
}

/**
 * Runs one pod of a StatefulSet, so that no measurement includes the start of the controller
 * manager, the scheduler or the fake nodes.
 */
export async function warmUp(api: ApiClient): Promise<void> {
  const path = '/apis/apps/v1/namespaces/default/statefulsets/warm-up'
  const labels = { app: 'warm-up' }
  const template = { metadata: { labels }, spec: { containers: [{ name: 'none', image: 'none' }] } }
  const spec = { serviceName: 'warm-up', selector: { matchLabels: labels }, template }
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'warm-up' }, spec }
  await api.apply(path, set, 'by-hand')
  const isReady = async () => ((await api.must({ path })) as SetSeen).status?.readyReplicas === 1
  await until('a first pod', isReady, { withinMs: WARM_UP_MAX_MS, everyMs: POLL_EVERY_MS })
}

/** The kinds that the operator creates for a Testnet. Those that pods depend on come first. */
const KINDS = [
  ['v1', 'ConfigMap', 'configmaps'],
  ['v1', 'Secret', 'secrets'],
  ['networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'],
  ['v1', 'Service', 'services'],
  ['policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'],
  ['apps/v1', 'StatefulSet', 'statefulsets'],
] as const

interface Served {
  readonly metadata: {
    readonly name: string
    readonly labels: object
    readonly annotations?: object
  }
  readonly spec?: { readonly clusterIP?: string }
}

/** An object without the fields that the API server sets, and its path in the API. */
export interface Manifest {
  readonly path: string
  readonly object: object
}

/** Everything that the operator has created for Testnets in a cluster, the RPC node included. */
export async function manifestsOf(api: ApiClient): Promise<readonly Manifest[]> {
  const manifests: Manifest[] = []
  for (const [apiVersion, kind, plural] of KINDS) {
    const root = apiVersion === 'v1' ? '/api' : '/apis'
    const collection = `${root}/${apiVersion}/namespaces/${NAMESPACE}/${plural}`
    for (const served of await api.list<Served>(`${collection}?${CACHED}=shardnet.dev/testnet`)) {
      const { name, labels, annotations } = served.metadata
      const metadata = { name, namespace: NAMESPACE, labels, annotations }
      // The other cluster allocates a Service's address itself.
      const clusterIP = served.spec?.clusterIP === 'None' ? 'None' : undefined
      const spec = served.spec && { ...served.spec, clusterIP, clusterIPs: undefined }
      const object = { ...served, apiVersion, kind, metadata, spec, status: undefined }
      manifests.push({ path: `${collection}/${name}`, object })
    }
  }
  return manifests
}

/** Applies the objects in their order, eight at a time, as many as the operator has workers. */
export async function applyByHand(api: ApiClient, manifests: readonly Manifest[]): Promise<void> {
  const rest = [...manifests]
  const work = async (): Promise<void> => {
    for (let next = rest.shift(); next !== undefined; next = rest.shift())
      await api.apply(next.path, next.object, 'by-hand')
  }
  await Promise.all(Array.from({ length: 8 }, work))
}
