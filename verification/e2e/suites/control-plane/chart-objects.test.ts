import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Values } from '../../operator/install.ts'
import { type RenderedObject, renderOperator } from '../../operator/rendered-chart.ts'
import { looseEndsOf, type PodTemplate } from '../../operator/restricted-pod.ts'

const NAME = 'shardnet-operator'
const PODS = {
  'app.kubernetes.io/name': 'shardnet-operator',
  'app.kubernetes.io/instance': 'shardnet-operator',
}

/** Names of all objects by kind. */
async function namesOf(values: Values): Promise<Readonly<Record<string, readonly string[]>>> {
  const byKind = Map.groupBy(await renderOperator(values), ({ kind }) => kind)
  return Object.fromEntries(
    byKind.entries().map(([kind, all]) => [kind, all.map(({ metadata }) => metadata.name).sort()]),
  )
}

async function objectOf(kind: string, values: Values = {}): Promise<RenderedObject> {
  const object = (await renderOperator(values)).find((each) => each.kind === kind)
  assert.ok(object !== undefined, `there is no ${kind}`)
  return object
}

async function podOf(values: Values = {}): Promise<PodTemplate> {
  const { spec } = await objectOf('Deployment', values)
  assert.ok(spec?.template !== undefined)
  return spec.template.spec
}

const asItComes = {
  Deployment: [NAME],
  PodDisruptionBudget: [NAME],
  Role: [NAME, `${NAME}-lease`],
  RoleBinding: [NAME, `${NAME}-lease`],
  Service: [`${NAME}-metrics`],
  ServiceAccount: [NAME],
}

describe('what the chart of the operator makes', () => {
  test('is by default one Deployment with its account, two roles, a disruption budget and metrics', async () => {
    assert.deepEqual(await namesOf({}), asItComes)
  })

  test('runs two operators on machines of their own, and a new one is ready before an old one ends', async () => {
    assert.partialDeepStrictEqual(await objectOf('Deployment'), {
      spec: {
        replicas: 2,
        strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
        selector: { matchLabels: PODS },
        template: {
          metadata: { labels: PODS },
          spec: {
            topologySpreadConstraints: [
              { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: PODS } },
            ],
          },
        },
      },
    })
  })

  test('keeps one of them through drains of machines', async () => {
    assert.partialDeepStrictEqual(await objectOf('PodDisruptionBudget'), {
      metadata: { namespace: 'shardnet' },
      spec: { maxUnavailable: 1, selector: { matchLabels: PODS } },
    })
  })

  test('has them elect a leader by one lease in their own namespace, each by its own name', async () => {
    const env = [
      { name: 'SHARDNET_NAMESPACE', value: 'shardnet' },
      { name: 'SHARDNET_LEASE', value: NAME },
      {
        name: 'SHARDNET_IDENTITY',
        valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } },
      },
      { name: 'SHARDNET_LEASE_SECONDS', value: '15' },
    ]
    const named = environmentOf(await podOf())
    for (const variable of env) assert.deepEqual(named.get(variable.name), variable)
    const roles = (await renderOperator({})).filter(({ kind }) => kind === 'Role')
    const lease = roles.find(({ metadata }) => metadata.name === `${NAME}-lease`)
    assert.deepEqual(lease?.rules, [
      {
        apiGroups: ['coordination.k8s.io'],
        resources: ['leases'],
        verbs: ['create', 'get', 'update'],
      },
      { apiGroups: [''], resources: ['pods'], verbs: ['get'] },
    ])
  })

  test('asks an operator whether it is alive and whether it could take over', async () => {
    assert.partialDeepStrictEqual(await podOf(), {
      containers: [
        {
          ports: [{ name: 'http', containerPort: 8_081 }],
          livenessProbe: { httpGet: { path: '/livez', port: 'http' } },
          readinessProbe: { httpGet: { path: '/readyz', port: 'http' } },
        },
      ],
    })
    const named = environmentOf(await podOf())
    assert.deepEqual(named.get('SHARDNET_HTTP_PORT'), { name: 'SHARDNET_HTTP_PORT', value: '8081' })
  })

  test('gives their pods nothing that the restricted profile forbids, and bounds of memory', async () => {
    assert.deepEqual(looseEndsOf(await podOf()), [])
    const tmp = { name: 'tmp', emptyDir: { sizeLimit: '512Mi' } }
    assert.partialDeepStrictEqual(await podOf(), {
      volumes: [tmp],
      containers: [{ volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }] }],
    })
  })

  test('gives no role everything, and none a list of Secrets', async () => {
    const objects = await renderOperator({ exposeValidators: true, hubAccess: true })
    const rules = objects.flatMap((object) => object.rules ?? [])
    assert.ok(rules.length > 20)
    for (const { apiGroups, resources, verbs } of rules) {
      const words = [...apiGroups, ...resources, ...verbs]
      assert.ok(!words.includes('*'), `a wildcard in ${words.join(' ')}`)
      if (!resources.includes('secrets')) continue
      const tooMany = verbs.filter((verb) => ['list', 'watch', 'delete'].includes(verb))
      assert.deepEqual(tooMany, [], 'of Secrets')
    }
  })
})

describe('what values turn on and off', () => {
  const changed: Readonly<Record<string, readonly [Values, object]>> = {
    'one operator has no budget': [{ replicas: 1 }, { PodDisruptionBudget: undefined }],
    'the budget is left out': [{ podDisruptionBudget: false }, { PodDisruptionBudget: undefined }],
    'the Service of the figures is left out': [{ metricsService: false }, { Service: undefined }],
    'a member with exposeValidators reads machines, which no Role grants': [
      { role: 'member', exposeValidators: true },
      {
        ClusterRole: [`shardnet-${NAME}-exposure`],
        ClusterRoleBinding: [`shardnet-${NAME}-exposure`],
      },
    ],
    'a hub with exposeValidators reads machines for its results': [
      { role: 'hub', exposeValidators: true },
      {
        ClusterRole: [`shardnet-${NAME}-exposure`],
        ClusterRoleBinding: [`shardnet-${NAME}-exposure`],
      },
    ],
    'each namespace has a Role, and the lease stays in the own one': [
      { namespaces: ['one', 'two'] },
      { Role: [NAME, NAME, `${NAME}-lease`], RoleBinding: [NAME, NAME, `${NAME}-lease`] },
    ],
    'all namespaces are a matter of the cluster, and the lease stays in the own one': [
      { namespaces: ['*'] },
      {
        ClusterRole: [`shardnet-${NAME}`],
        ClusterRoleBinding: [`shardnet-${NAME}`],
        Role: [`${NAME}-lease`],
        RoleBinding: [`${NAME}-lease`],
      },
    ],
    'a member has an account for a hub, with a token that the hub is given': [
      { role: 'member', hubAccess: true },
      {
        Role: ['shardnet-hub', NAME, `${NAME}-lease`],
        RoleBinding: ['shardnet-hub', NAME, `${NAME}-lease`],
        Secret: ['shardnet-hub'],
        ServiceAccount: ['shardnet-hub', NAME],
      },
    ],
  }
  for (const [what, [values, difference]] of Object.entries(changed))
    test(what, async () => {
      const wanted = Object.entries({ ...asItComes, ...difference })
      const there = wanted.filter(([, names]) => names !== undefined)
      assert.deepEqual(await namesOf(values), Object.fromEntries(there))
    })

  test('an operator may do in all namespaces what it may do in one', async () => {
    const everywhere = await objectOf('ClusterRole', { namespaces: ['*'] })
    const { rules } = await objectOf('Role')
    assert.ok(rules !== undefined && rules.length > 10)
    assert.deepEqual(everywhere.rules, rules)
    assert.partialDeepStrictEqual(await objectOf('ClusterRoleBinding', { namespaces: ['*'] }), {
      roleRef: { kind: 'ClusterRole', name: everywhere.metadata.name },
      subjects: [{ kind: 'ServiceAccount', name: NAME, namespace: 'shardnet' }],
    })
  })

  test('no pod of a member gets the token of the hub by its account', async () => {
    const objects = await renderOperator({ role: 'member', hubAccess: true })
    const account = objects.find(
      ({ kind, metadata }) => kind === 'ServiceAccount' && metadata.name === 'shardnet-hub',
    )
    assert.equal(account?.automountServiceAccountToken, false)
    const pod = await podOf({ role: 'member', hubAccess: true })
    assert.partialDeepStrictEqual(pod, { serviceAccountName: NAME })
  })

  test('hub and member have different permissions, and the role both has their union', async () => {
    const permissionsOf = async (role: string) => {
      const rules = (await renderOperator({ role, exposeValidators: true })).flatMap(
        (object) => object.rules ?? [],
      )
      return new Set(
        rules.flatMap(({ apiGroups, resources, verbs }) =>
          verbs.map((verb) => `${verb} ${apiGroups.join()}/${resources.join()}`),
        ),
      )
    }
    const hub = await permissionsOf('hub')
    const member = await permissionsOf('member')
    assert.ok(!hub.isSubsetOf(member) && !member.isSubsetOf(hub))
    assert.deepEqual(await permissionsOf('both'), hub.union(member))
  })

  test('the values for scheduling, image, resources and labels reach the pod template', async () => {
    const said = {
      nodeSelector: { 'kubernetes.io/os': 'linux' },
      tolerations: [{ key: 'only', operator: 'Exists', effect: 'NoSchedule' }],
      affinity: { nodeAffinity: {} },
      priorityClassName: 'system-cluster-critical',
      imagePullSecrets: [{ name: 'pull' }],
    }
    const resources = { requests: { cpu: '1', memory: '1Gi' }, limits: { memory: '2Gi' } }
    const pod = await podOf({ ...said, resources, 'image.digest': `sha256:${'0'.repeat(64)}` })
    const image = `localhost/shardnet@sha256:${'0'.repeat(64)}`
    assert.partialDeepStrictEqual(pod, { ...said, containers: [{ image, resources }] })
    const labels = { podLabels: { team: 'nets' }, podAnnotations: { note: 'one' } }
    assert.partialDeepStrictEqual(await objectOf('Deployment', labels), {
      spec: {
        template: {
          metadata: { labels: { ...PODS, team: 'nets' }, annotations: { note: 'one' } },
        },
      },
    })
  })

  test('the values that configure the operator reach its environment variables', async () => {
    const named = environmentOf(
      await podOf({
        role: 'hub',
        namespaces: ['one', 'two'],
        validatorImage: 'localhost/validator:7',
        leaseSeconds: 30,
        workers: 3,
        logLevel: 'debug',
        extraEnv: [{ name: 'NODE_OPTIONS', value: '--dns-result-order=ipv6first' }],
      }),
    )
    const wanted = {
      SHARDNET_ROLE: 'hub',
      SHARDNET_NAMESPACES: 'one,two',
      SHARDNET_IMAGE: 'localhost/validator:7',
      SHARDNET_LEASE_SECONDS: '30',
      SHARDNET_WORKERS: '3',
      SHARDNET_LOG_LEVEL: 'debug',
      NODE_OPTIONS: '--dns-result-order=ipv6first',
    }
    for (const [name, value] of Object.entries(wanted))
      assert.deepEqual(named.get(name), { name, value })
    const everywhere = environmentOf(await podOf({ namespaces: ['*'] })).get('SHARDNET_NAMESPACES')
    assert.deepEqual(everywhere, { name: 'SHARDNET_NAMESPACES', value: '' })
  })
})

function environmentOf({ containers }: PodTemplate): ReadonlyMap<string, object> {
  return new Map((containers[0]?.env ?? []).map((variable) => [variable.name, variable]))
}
