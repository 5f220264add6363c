import type { ShardPlan } from '../plan/shard-plan.ts'
import type { ApiClient } from '../client/api-client.ts'
import { collectionPath, RESOURCES } from '../client/resource.ts'
import { type Pod, podsSelector, readPart } from './shard-pods.ts'

/** A summary of the pods of a StatefulSet, with full objects only for those that look unhealthy. */
export interface PodSurvey {
  readonly count: number
  /** On which machine each of them is, by name; those without one are left out. */
  readonly machines: ReadonlyMap<string, string>
  /** Names of those whose containers are all ready. */
  readonly ready: ReadonlySet<string>
  /** A few pods for each unhealthy status. */
  readonly suspects: readonly Pod[]
}

/** Lists the pods at most once per reconcile. */
export type Survey = () => Promise<PodSurvey>

/** The Accept header for the table of `kubectl get pods`, which is far smaller than full pods. */
const AS_TABLE = 'application/json;as=Table;v=v1;g=meta.k8s.io'
const NO_MACHINE = '<none>'
/** Words in the column STATUS of pods that work or are on their way. */
const CALM: ReadonlySet<string> = new Set([
  'Running',
  'ContainerCreating',
  'PodInitializing',
  'Terminating',
  'Completed',
])
const SUSPECTS_PER_STATUS = 3

interface Table {
  readonly columnDefinitions?: readonly { readonly name: string }[]
  readonly rows?: readonly { readonly cells: readonly (string | number | null)[] }[]
}

interface PodLine {
  readonly name: string
  readonly status: string
  readonly isReady: boolean
  readonly machine: string | null
}

/**
 * Summarises a set's pods from the API server's cache, which may be slightly stale.
 * @throws ApiError
 */
export async function surveyPods(
  client: ApiClient,
  namespace: string,
  shard: ShardPlan,
): Promise<PodSurvey> {
  const table = (await client.request({
    verb: 'list',
    path: collectionPath(RESOURCES.pods, namespace),
    query: { labelSelector: podsSelector(shard), includeObject: 'None', resourceVersion: '0' },
    accept: AS_TABLE,
  })) as Table
  const lines = podLinesOf(table)
  const found = await Promise.all(
    suspectsAmong(lines).map((name) => client.find<Pod>(RESOURCES.pods, { namespace, name })),
  )
  return {
    count: lines.length,
    machines: new Map(
      lines.flatMap(({ name, machine }) => (machine === null ? [] : [[name, machine] as const])),
    ),
    ready: new Set(lines.filter(({ isReady }) => isReady).map(({ name }) => name)),
    suspects: found.filter((pod) => pod !== null).map(readPart),
  }
}

function podLinesOf({ columnDefinitions = [], rows = [] }: Table): readonly PodLine[] {
  const columns = columnDefinitions.map(({ name }) => name)
  const [nameAt, statusAt, readyAt, nodeAt] = ['Name', 'Status', 'Ready', 'Node'].map((name) =>
    columns.indexOf(name),
  )
  return rows.map(({ cells }) => {
    const machine = String(cells[nodeAt ?? -1] ?? NO_MACHINE)
    const [ready, containers] = String(cells[readyAt ?? -1]).split('/')
    return {
      name: String(cells[nameAt ?? -1]),
      status: String(cells[statusAt ?? -1]),
      isReady: containers !== undefined && ready === containers,
      machine: machine === NO_MACHINE ? null : machine,
    }
  })
}

/** A few names for each unhealthy status. A scheduled pod that is Pending counts as healthy. */
function suspectsAmong(lines: readonly PodLine[]): readonly string[] {
  const names = new Map<string, string[]>()
  for (const { name, status, machine } of lines) {
    if (CALM.has(status) || (status === 'Pending' && machine !== null)) continue
    const alike = names.get(status) ?? []
    names.set(status, alike)
    if (alike.length < SUSPECTS_PER_STATUS) alike.push(name)
  }
  return [...names.values()].flat()
}
