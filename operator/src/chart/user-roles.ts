import type { V1ClusterRole, V1PolicyRule } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import { API_GROUP, namesOfKind } from '../crd/custom-resource.ts'
import type { Manifest } from '../api/kubernetes-object.ts'

const WRITTEN = (['Testnet', 'LoadTest', 'Fault'] as const).map((kind) => namesOfKind[kind].plural)
const READ = ['get', 'list', 'watch'] as const
const WRITE = ['create', 'delete', 'deletecollection', 'patch', 'update'] as const

/**
 * Builds the ClusterRoles that let users access shardnet's kinds. Kubernetes aggregates them into
 * its roles `view`, `edit` and `admin`, so a user with one of those needs no other role. Only
 * administrators may write a Cluster, because it names credentials. `shardnet-load` is in no other
 * role: it runs loads and reads their results, and cannot change a Testnet.
 */
export function buildUserRoles(): readonly Manifest<V1ClusterRole>[] {
  const kinds = Object.values(namesOfKind).map(({ plural }) => plural)
  return [
    userRole('view', ['view', 'edit', 'admin'], [[kinds, READ]]),
    userRole(
      'edit',
      ['edit', 'admin'],
      [
        [WRITTEN, WRITE],
        // Asked for by `kubectl scale`.
        [['testnets/scale'], ['get', 'patch', 'update']],
      ],
    ),
    userRole(
      'load',
      [],
      [
        [['testnets'], READ],
        [['loadtests'], [...READ, 'create', 'delete']],
        [['configmaps'], ['get', 'list'], ''],
      ],
    ),
  ]
}

function userRole(
  name: string,
  holders: readonly string[],
  rules: readonly (readonly [
    resources: readonly string[],
    verbs: readonly string[],
    group?: string,
  ])[],
): Manifest<V1ClusterRole> {
  const aggregate = holders.map((holder) => [
    `rbac.authorization.k8s.io/aggregate-to-${holder}`,
    'true',
  ])
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: {
      name: `shardnet-${name}`,
      labels: {
        'app.kubernetes.io/name': 'shardnet',
        'app.kubernetes.io/component': 'crds',
        ...Object.fromEntries(aggregate),
      },
    },
    rules: rules.map(([resources, verbs, group = API_GROUP]): Wire<V1PolicyRule> => ({
      apiGroups: [group],
      resources,
      verbs,
    })),
  }
}
