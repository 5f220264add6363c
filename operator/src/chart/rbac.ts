import type { V1PolicyRule } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'

/**
 * The role that needs a permission: a hub in its own cluster, a member in its own, or a hub in a
 * member's.
 */
type Holder = 'hub' | 'member' | 'hubRemote'

/**
 * One RBAC permission of the operator: the resource, the verbs, who needs it and why. The cluster
 * suites fail on a missing right, but only a review of `why` finds an unused one.
 */
export interface Permission {
  readonly holders: readonly Holder[]
  /**
   * The permission's scope: the watched namespaces, the whole cluster (only with
   * `exposeValidators`), or the operator's own namespace.
   */
  readonly scope: 'namespace' | 'cluster' | 'own'
  readonly group: string
  readonly resource: string
  /** The only object that it is for. */
  readonly name?: string
  readonly verbs: readonly string[]
  readonly why: string
}

const FOLLOW = ['list', 'watch'] as const
/** The RBAC verbs that a server-side apply needs, whether or not the object exists. */
const APPLY = ['create', 'patch'] as const

const hub: readonly Permission[] = [
  right('hub', 'shardnet.dev/testnets', [...FOLLOW, 'patch'], 'reads them, and sets its finalizer'),
  right('hub', 'shardnet.dev/testnets/status', ['patch'], 'reports their status'),
  right(
    'hub',
    'shardnet.dev/clusters',
    [...FOLLOW, 'patch'],
    'joins member clusters, and sets their finalizer',
  ),
  right('hub', 'shardnet.dev/clusters/status', ['patch'], 'reports whether they answer'),
  right('hub', 'shardnet.dev/loadtests', FOLLOW, 'runs them'),
  right('hub', 'shardnet.dev/loadtests', ['delete'], 'removes those beyond keepResults'),
  right('hub', 'shardnet.dev/loadtests/status', ['patch'], 'reports figures and verdicts'),
  right(
    'hub',
    'batch/jobs',
    [...FOLLOW, ...APPLY, 'delete'],
    'load generators, safety checks and setups',
  ),
  right('hub', '/services', [...FOLLOW, ...APPLY], 'where clients and load generators meet'),
  right('hub', 'apps/statefulsets', [...FOLLOW, ...APPLY, 'delete'], 'the RPC nodes'),
  right('hub', '/pods', ['list'], 'finds load generators, and validators of a deleted testnet'),
  right('hub', '/pods', ['watch'], 'sees the eviction of a Job’s pod before the pod is gone'),
  right('hub', '/persistentvolumeclaims', FOLLOW, 'finds the lost disk of an RPC node'),
  right('hub', '/pods/eviction', ['create'], 'gives that RPC node a new disk'),
  right('hub', '/pods/log', ['get'], 'reads their results, and the logs of a failed load'),
  right('hub', '/events', ['list'], 'why a Job gets no pods'),
  right('hub', '/secrets', ['get'], 'root secret, kubeconfigs by name'),
  right('hub', '/pods', ['patch'], 'an annotation shows them a changed ConfigMap at once'),
  right('hub', '/persistentvolumeclaims', ['list', 'patch'], 'one new key for each claim'),
]

const EVERYWHERE = ['hub', 'hubRemote'] as const

/** The permissions that a hub needs in every cluster of a testnet, its own or a remote one. */
const hubEverywhere: readonly Permission[] = [
  right(EVERYWHERE, 'shardnet.dev/shards', [...FOLLOW, ...APPLY, 'delete'], 'asks for shards'),
  right(EVERYWHERE, 'shardnet.dev/faults', [...FOLLOW, ...APPLY], 'faults of load tests and hubs'),
  right(EVERYWHERE, 'shardnet.dev/faults/status', ['patch'], 'orders them, and reports on them'),
  right('hubRemote', 'shardnet.dev/faults', ['delete'], 'takes back what it handed over'),
  right(EVERYWHERE, '/configmaps', [...FOLLOW, ...APPLY, 'delete'], 'genesis and address books'),
  right(EVERYWHERE, '/secrets', APPLY, 'shards’ keys, and tokens of safety checks'),
  right(EVERYWHERE, '/persistentvolumeclaims', ['list'], 'the volumes that a Testnet takes over'),
  right('hubRemote', '/pods/proxy', ['get'], 'learns its outgoing address from a validator'),
  right(EVERYWHERE, '/pods', ['list'], 'what ran, and what was restarted, during a load test'),
  {
    ...right(
      EVERYWHERE,
      '/nodes',
      ['get', 'list'],
      'machine types, and who may call exposed validators',
    ),
    scope: 'cluster',
  },
  {
    ...right(EVERYWHERE, 'discovery.k8s.io/endpointslices', ['get'], 'admits the API servers'),
    name: 'kubernetes',
    scope: 'cluster',
  },
  right(
    EVERYWHERE,
    'networking.k8s.io/networkpolicies',
    [...FOLLOW, ...APPLY, 'delete'],
    'who may talk to validators',
  ),
]

const member: readonly Permission[] = [
  right('member', 'shardnet.dev/shards', FOLLOW, 'reads what the hub asks for'),
  right('member', 'shardnet.dev/shards/status', ['patch'], 'reports their status'),
  right('member', 'apps/statefulsets', [...FOLLOW, ...APPLY], 'the validators'),
  right(
    'member',
    '/persistentvolumeclaims',
    [...FOLLOW, 'patch'],
    'finds lost disks, and lets disks grow',
  ),
  right('member', '/services', [...FOLLOW, ...APPLY, 'delete'], 'their names and NodePorts'),
  right('member', 'policy/poddisruptionbudgets', [...FOLLOW, ...APPLY], 'at most f away'),
  right('member', '/secrets', ['get', 'patch'], 'records whether an empty disk may be activated'),
  right('member', '/pods', [...FOLLOW, 'get'], 'rollouts, and why a validator does not start'),
  right(
    'member',
    'shardnet.dev/faults',
    [...FOLLOW, 'patch'],
    'reads them, and sets its finalizer',
  ),
  right('member', 'shardnet.dev/faults/status', ['patch'], 'reports whom they hit'),
  right('member', '/pods', ['delete'], 'faults that kill, evictions that were cut off'),
  right('member', '/pods/eviction', ['create'], 'replaces validators within the budget'),
  right('member', '/events', ['list'], 'why a StatefulSet gets no pods'),
  {
    ...right(
      'member',
      '/nodes',
      ['get'],
      'addresses of exposed validators, zones, and which machines are drained',
    ),
    scope: 'cluster',
  },
]

const both: readonly Permission[] = [
  {
    holders: ['hub', 'member'],
    scope: 'namespace',
    group: 'events.k8s.io',
    resource: 'events',
    verbs: ['create'],
    why: 'records events for users',
  },
  {
    holders: ['hub', 'member'],
    scope: 'own',
    group: 'coordination.k8s.io',
    resource: 'leases',
    verbs: ['get', 'create', 'update'],
    why: 'one of its replicas writes',
  },
  {
    holders: ['hub', 'member'],
    scope: 'own',
    group: '',
    resource: 'pods',
    verbs: ['get'],
    why: 'validators run the image of its own pod by default',
  },
]

/** All permissions of the operator; the chart's Roles are generated from this table. */
export const rights: readonly Permission[] = [...hub, ...hubEverywhere, ...member, ...both]

/**
 * Builds a namespaced RBAC permission. `what` is `group/resource`, with an empty group for core.
 */
function right(
  holder: Holder | readonly Holder[],
  what: string,
  verbs: readonly string[],
  why: string,
): Permission {
  const [group = '', ...resource] = what.split('/')
  const holders = typeof holder === 'string' ? [holder] : holder
  return { holders, scope: 'namespace', group, resource: resource.join('/'), verbs, why }
}

/** Merges permissions into RBAC rules, one for each resource with all its verbs. */
export function buildRbacRules(some: readonly Permission[]): Wire<V1PolicyRule[]> {
  const groups = Map.groupBy(some, ({ group, resource, name }) => `${group}/${resource}/${name}`)
  return [...groups.values()].flatMap((same) =>
    same.slice(0, 1).map(({ group, resource, name }) => ({
      apiGroups: [group],
      resources: [resource],
      ...(name !== undefined && { resourceNames: [name] }),
      verbs: [...new Set(same.flatMap(({ verbs }) => verbs))].sort(),
    })),
  )
}
