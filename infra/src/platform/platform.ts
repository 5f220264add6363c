/**
 * Installs a testnet's prerequisites on one cluster: the charts of the CRDs and the operator, and
 * in the hub that of monitoring if the stack has it. A cloud's credentials belong to a person and
 * need the cloud's command, so a member cluster instead gets service accounts, by which the hub's
 * operator and Prometheus reach it. Objects in a cluster that the stack created are deleted with
 * that cluster, so `destroy` does not have to reach its API server.
 */

import { readFileSync } from 'node:fs'
import * as pulumi from '@pulumi/pulumi'
import { Namespace, Secret, ServiceAccount } from '@pulumi/kubernetes/core/v1/index.js'
import { Release } from '@pulumi/kubernetes/helm/v3/index.js'
import { Provider } from '@pulumi/kubernetes/provider.js'
import {
  ClusterRole,
  ClusterRoleBinding,
  Role,
  RoleBinding,
} from '@pulumi/kubernetes/rbac/v1/index.js'
import { StorageClass } from '@pulumi/kubernetes/storage/v1/index.js'
import { parse } from 'yaml'
import { computeOperatorLimitMib } from '../../../operator/src/plan/network/part-memory.ts'
import { METRICS_GIB } from '../clusters/disk-size.ts'
import { renderKubeconfig, parseKubeconfig } from '../clusters/kubeconfig.ts'
import { renderDockerConfig } from '../image/docker-config.ts'
import { computeMonitoredSize, type MonitoredSize, SCRAPED_SINGLY_MAX } from './monitored-size.ts'
import { findShippedPath } from './shipped-path.ts'
import type { MonitoringArgs, TestnetArgs, TestnetCluster } from './testnet-args.ts'

/** Namespace of the operator, of the hub's access, and of testnets. */
export const NAMESPACE = 'shardnet'
/** Namespace of Prometheus and Grafana. */
export const MONITORING_NAMESPACE = 'shardnet-monitoring'
/** The name of the operator's chart and of its release. */
const OPERATOR = 'shardnet-operator'
const KINDS = 'shardnet-crds'
const MONITORING = 'shardnet-monitoring'
const HUB_ACCOUNT = 'shardnet-hub'
const HELM_TIMEOUT_SECONDS = 600

/** The name of the pull Secret that holds `imageCredentials`. */
export const PULL_SECRET = 'shardnet-image'

/** The arguments for installing the CRDs, the operator and monitoring on one cluster. */
interface PlatformArgs extends Pick<
  TestnetArgs,
  'spec' | 'image' | 'imageCredentials' | 'monitoring'
> {
  /** The platforms of the other clusters if this one is the hub, and else null. */
  readonly members: readonly Platform[] | null
}

/** The address of a cluster's API server, with the credentials of a service account there. */
interface ApiServerAccess {
  readonly server: pulumi.Output<string>
  /** The PEM of the authority that signed a Kubernetes API server's certificate. */
  readonly authority: pulumi.Output<string>
  readonly token: pulumi.Output<string>
}

interface ChartArgs {
  readonly namespace: Namespace
  readonly values?: Readonly<Record<string, unknown>>
  readonly after?: readonly pulumi.Resource[]
}

export class Platform extends pulumi.ComponentResource {
  readonly clusterName: string
  /** The Pulumi options for every resource that is created in this cluster. */
  readonly inCluster: pulumi.CustomResourceOptions
  /** Kubeconfig of the hub's own account in this cluster; null in the hub. */
  readonly hubAccess: { readonly kubeconfig: pulumi.Output<string> } | null
  /**
   * The account by which the hub reads this cluster's metrics; null unless it is a monitored
   * member.
   */
  readonly metricsAccess: ApiServerAccess | null
  /** Whether this is a member so large that a Prometheus of its own scrapes its validators. */
  readonly hasOwnPrometheus: boolean
  readonly #own: pulumi.CustomResourceOptions

  constructor(
    cluster: TestnetCluster,
    args: PlatformArgs,
    options: pulumi.ComponentResourceOptions,
  ) {
    const name = `${cluster.name}-platform`
    super('shardnet:platform:Platform', name, {}, options)
    const { members, monitoring } = args
    const { deletedWith, image = args.image } = cluster
    const provider = new Provider(
      name,
      {
        kubeconfig: pulumi.secret(cluster.kubeconfig),
        // Charts and custom objects are applied server-side, as the operator does it.
        enableServerSideApply: true,
        upsertExistingObjects: cluster.adoptsObjects ?? false,
      },
      { parent: this, dependsOn: [...(cluster.dependsOn ?? [])] },
    )
    this.clusterName = cluster.name
    this.inCluster = { provider, ...(deletedWith && { deletedWith }) }
    this.#own = { parent: this, ...this.inCluster }
    if (cluster.storageClass !== undefined) this.#createStorageClass(name, cluster.storageClass)
    const namespace = this.#createNamespace(name, NAMESPACE)
    const crds = this.#installChart(`${name}-crds`, KINDS, { namespace })
    const pullSecrets = this.#createPullSecrets(name, namespace, args)
    const size = computeMonitoredSize(args.spec, members === null ? cluster.name : undefined)
    const limitMib = computeOperatorLimitMib(size.shards * size.validatorsPerShard)
    this.#installChart(`${name}-operator`, OPERATOR, {
      namespace,
      values: {
        // The hub also runs the shards of its own cluster.
        role: members === null ? 'member' : 'both',
        ...(image !== undefined && { image: pulumi.output(image).apply(buildImageValues) }),
        imagePullSecrets: pullSecrets.map(({ metadata }) => ({ name: metadata.name })),
        // A single cluster exposes no validators, but its results name its machines.
        exposeValidators: true,
        ...(args.spec['program'] !== undefined && { programs: true }),
        // A small testnet keeps the chart's own limit.
        ...(limitMib > computeOperatorLimitMib(0) && {
          resources: { limits: { memory: `${limitMib}Mi` } },
        }),
        ...cluster.operatorPlacement,
      },
      after: [crds],
    })
    if (members !== null && monitoring)
      this.#installMonitoring(name, cluster, { ...monitoring, size }, members)
    const isLarge = size.shards * size.validatorsPerShard > SCRAPED_SINGLY_MAX
    this.hasOwnPrometheus = members === null && monitoring !== undefined && isLarge
    if (this.hasOwnPrometheus) this.#installOwnPrometheus(name, namespace, size)
    const createAccount = (account: string, rules: Rule[]): ApiServerAccess =>
      this.#createServiceAccount(name, cluster, { account, namespace, rules })
    const isMember = members === null
    this.metricsAccess =
      isMember && monitoring ? createAccount('shardnet-monitoring', METRICS_RULES) : null
    const ofHub = isMember ? createAccount(HUB_ACCOUNT, loadRbacRules('hub-remote')) : null
    this.hubAccess = ofHub && { kubeconfig: buildAccountKubeconfig(name, ofHub) }
    if (isMember) this.#grantNodeListing(`${name}-hub-nodes`, namespace)
    this.registerOutputs({})
  }

  /**
   * Lets the hub list the machines, whose addresses it admits to the other clusters' exposed
   * validators.
   */
  #grantNodeListing(resource: string, namespace: Namespace): void {
    const metadata = { name: `${HUB_ACCOUNT}-nodes` }
    const role = new ClusterRole(
      resource,
      { metadata, rules: loadRbacRules('exposure') },
      this.#own,
    )
    const apiGroup = 'rbac.authorization.k8s.io'
    const subject = {
      kind: 'ServiceAccount',
      name: HUB_ACCOUNT,
      namespace: namespace.metadata.name,
    }
    const roleRef = { apiGroup, kind: 'ClusterRole', name: role.metadata.name }
    new ClusterRoleBinding(resource, { metadata, roleRef, subjects: [subject] }, this.#own)
  }

  #createStorageClass(name: string, disks: NonNullable<TestnetCluster['storageClass']>): void {
    const metadata = {
      name: 'shardnet',
      annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
    }
    // A disk is made where its pod runs, not in a zone of its own choice.
    const volumeBindingMode = 'WaitForFirstConsumer'
    new StorageClass(
      `${name}-disks`,
      { metadata, ...disks, volumeBindingMode, allowVolumeExpansion: true },
      this.#own,
    )
  }

  #createNamespace(name: string, namespaceName: string): Namespace {
    return new Namespace(
      `${name}-${namespaceName}`,
      {
        metadata: {
          name: namespaceName,
          labels: {
            'pod-security.kubernetes.io/enforce': 'restricted',
            // Validators let namespaces with this label read their metrics.
            'shardnet.dev/access': 'true',
          },
        },
      },
      this.#own,
    )
  }

  #createPullSecrets(name: string, namespace: Namespace, args: PlatformArgs): readonly Secret[] {
    if (args.imageCredentials === undefined) return []
    const text = pulumi
      .secret(args.imageCredentials)
      .apply((login) => renderDockerConfig(`${login.registry}/image`, login))
    const secret = {
      metadata: { name: PULL_SECRET, namespace: namespace.metadata.name },
      type: 'kubernetes.io/dockerconfigjson',
      stringData: { '.dockerconfigjson': text },
    }
    return [new Secret(`${name}-image`, secret, this.#own)]
  }

  #installChart(name: string, chart: string, args: ChartArgs): Release {
    const { namespace, values = {}, after = [] } = args
    return new Release(
      name,
      {
        name: chart,
        chart: findShippedPath(`charts/${chart}`),
        namespace: namespace.metadata.name,
        values: { ...values },
        atomic: true,
        timeout: HELM_TIMEOUT_SECONDS,
        // CRDs outlive their release, and would otherwise belong to it for ever.
        ...(chart === KINDS ? { takeOwnership: true } : {}),
      },
      { ...this.#own, dependsOn: [...after] },
    )
  }

  #installMonitoring(
    name: string,
    cluster: TestnetCluster,
    { budget = 0, alertmanager, grafanaPassword, size }: MonitoringArgs & { size: MonitoredSize },
    members: readonly Platform[],
  ): void {
    const namespace = this.#createNamespace(name, MONITORING_NAMESPACE)
    const scraped = members.flatMap(({ clusterName: member, metricsAccess, hasOwnPrometheus }) => {
      if (metricsAccess === null) return []
      const { server, authority, token } = metricsAccess
      const secret = new Secret(
        `${name}-metrics-of-${member}`,
        {
          metadata: { name: `metrics-of-${member}`, namespace: namespace.metadata.name },
          stringData: { token, 'ca.crt': authority },
        },
        this.#own,
      )
      return {
        cluster: member,
        server,
        secret: secret.metadata.name,
        namespaces: [NAMESPACE],
        ...(hasOwnPrometheus && { prometheus: `${MONITORING}-prometheus-0` }),
      }
    })
    this.#installChart(`${name}-monitoring`, MONITORING, {
      namespace,
      values: {
        cluster: cluster.name,
        testnet: size,
        budget,
        prometheus: {
          enabled: true,
          members: scraped,
          alertmanagers: alertmanager
            ? [this.#buildAlertmanagerEntry(name, namespace, alertmanager)]
            : [],
          storage: { size: `${METRICS_GIB}Gi` },
          // Members' API servers admit the outbound address of the hub's own machine.
          ...cluster.operatorPlacement,
        },
        grafana: { enabled: true, ...this.#createGrafanaLogin(name, namespace, grafanaPassword) },
      },
    })
  }

  #installOwnPrometheus(name: string, namespace: Namespace, testnet: MonitoredSize): void {
    const values = {
      cluster: this.clusterName,
      testnet,
      podMonitor: { enabled: 'off' },
      rules: { enabled: 'off' },
      dashboards: { enabled: false },
      prometheus: { enabled: true, mode: 'member', storage: { size: '' } },
    }
    this.#installChart(`${name}-monitoring`, MONITORING, { namespace, values })
  }

  /** Pulumi names the Secret anew for another password, which Grafana reads only in a new pod. */
  #createGrafanaLogin(name: string, namespace: Namespace, password?: pulumi.Input<string>): object {
    if (password === undefined) return {}
    const stringData = { 'admin-user': 'admin', 'admin-password': pulumi.secret(password) }
    const metadata = { namespace: namespace.metadata.name }
    const secret = new Secret(
      `${name}-grafana`,
      { metadata, stringData },
      { ...this.#own, replaceOnChanges: ['stringData'] },
    )
    return { adminSecret: secret.metadata.name }
  }

  /** An entry of the chart's `prometheus.alertmanagers`; the password goes into a Secret. */
  #buildAlertmanagerEntry(
    name: string,
    namespace: Namespace,
    { url, username, password }: NonNullable<MonitoringArgs['alertmanager']>,
  ): object {
    if (password === undefined) return { url }
    const secret = new Secret(
      `${name}-alertmanager`,
      {
        metadata: { name: 'alertmanager', namespace: namespace.metadata.name },
        stringData: { password: pulumi.secret(password) },
      },
      this.#own,
    )
    return { url, username, secret: secret.metadata.name }
  }

  /**
   * Creates a service account with a role in one namespace, for programs in another cluster. The
   * clouds' own credentials are a person's, and need commands that those programs lack.
   */
  #createServiceAccount(
    name: string,
    cluster: TestnetCluster,
    {
      account,
      namespace,
      rules,
    }: { readonly account: string; readonly namespace: Namespace; readonly rules: Rule[] },
  ): ApiServerAccess {
    const metadata = { name: account, namespace: namespace.metadata.name }
    const resource = `${name}-${account.replace('shardnet-', '')}`
    const serviceAccount = new ServiceAccount(resource, { metadata }, this.#own)
    const role = new Role(resource, { metadata, rules }, this.#own)
    new RoleBinding(
      resource,
      {
        metadata,
        roleRef: {
          apiGroup: 'rbac.authorization.k8s.io',
          kind: 'Role',
          name: role.metadata.name,
        },
        subjects: [{ kind: 'ServiceAccount', ...metadata }],
      },
      this.#own,
    )
    const secret = new Secret(
      resource,
      {
        metadata: {
          ...metadata,
          annotations: { 'kubernetes.io/service-account.name': serviceAccount.metadata.name },
        },
        type: 'kubernetes.io/service-account-token',
      },
      { ...this.#own, additionalSecretOutputs: ['data'] },
    )
    const readSecretValue = (key: string): pulumi.Output<string> =>
      secret.data.apply((data) => Buffer.from(data?.[key] ?? '', 'base64').toString('utf8'))
    const server = pulumi.output(cluster.kubeconfig).apply(parseServerUrl)
    return { server, authority: readSecretValue('ca.crt'), token: readSecretValue('token') }
  }
}

function buildAccountKubeconfig(
  name: string,
  { server, authority, token }: ApiServerAccess,
): pulumi.Output<string> {
  return renderKubeconfig({
    name,
    server,
    authority: authority.apply((pem) => Buffer.from(pem).toString('base64')),
    user: token.apply((text) => ({ token: text })),
  })
}

/** The RBAC rules that let Prometheus find pods and read their metrics. */
const METRICS_RULES: Rule[] = [
  { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list', 'watch'] },
  { apiGroups: [''], resources: ['pods/proxy'], verbs: ['get'] },
]

interface Rule {
  readonly apiGroups: string[]
  readonly resources: string[]
  readonly verbs: string[]
}

/**
 * Loads the RBAC rules for a hub in a member cluster: those within one namespace, or those for its
 * nodes.
 */
function loadRbacRules(name: 'hub-remote' | 'exposure'): Rule[] {
  return parse(readFileSync(findShippedPath(`charts/${OPERATOR}/files/${name}-rules.yaml`), 'utf8'))
}

function parseServerUrl(kubeconfig: string): string {
  const current = parseKubeconfig(kubeconfig)
  if (typeof current === 'string') throw new Error(`the kubeconfig of a member ${current}`)
  return current.cluster.server
}

/**
 * Splits an image reference into the repository and the digest or tag, as the Helm chart's values
 * take it.
 */
function buildImageValues(image: string): Readonly<Record<string, string>> {
  const [name = '', digest] = image.split('@')
  if (digest !== undefined) return { repository: name, digest }
  const colon = name.lastIndexOf(':')
  if (colon <= name.lastIndexOf('/'))
    throw new pulumi.RunError(`image: expected a tag or digest, got ${image}`)
  return { repository: name.slice(0, colon), tag: name.slice(colon + 1) }
}
