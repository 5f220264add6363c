/**
 * The component `Testnet`, which a release packs for other Pulumi projects and `main.ts` uses too.
 * It takes clusters from its caller, and knows nothing of a stack's settings, state or clouds.
 *
 * It installs the charts on each cluster (`platform.ts`), and creates in the hub a Cluster object
 * for each, the Testnet, and a LoadTest if it has a `load`. Deletion runs in reverse order, after
 * `saved-reports.ts` has fetched the results. `testnet-outcome.ts` says which conditions of the
 * Testnet `up` waits for and which fail it. `reach.ts` belongs to the stacks, and says who may
 * reach their RPC.
 */
import * as pulumi from '@pulumi/pulumi'
import { CustomResource } from '@pulumi/kubernetes/apiextensions/index.js'
import { ConfigMap, Secret } from '@pulumi/kubernetes/core/v1/index.js'
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { explainUnfitDriver, findDriverFile } from '../config/driver-file.ts'
import { checkAgainstCrd } from '../config/kind-schema.ts'
import type { Problem } from '../config/problem.ts'
import { checkArgs } from './check-args.ts'
import { NAMESPACE, Platform, PULL_SECRET } from './platform.ts'
import { saveReportsOnDeletion } from './saved-reports.ts'
import type { TestnetArgs, TestnetCluster } from './testnet-args.ts'
import { findTestnetFailure, TestnetStatus, WAIT_FOR } from './testnet-outcome.ts'

const API_VERSION = 'shardnet.dev/v1alpha1'

/**
 * A shardnet testnet on Kubernetes clusters, with the CRDs and an operator in each of them. `up`
 * ends when the testnet is ready, and `destroy` first saves the reports of its loads. A cluster
 * takes one such component, whose objects are in the namespace `shardnet`.
 */
export class Testnet extends pulumi.ComponentResource {
  /** The testnet's name, once it is ready. If it fails, so does `up`, which deletes nothing. */
  readonly name: pulumi.Output<string>

  /** @param name also that of the Testnet and the LoadTest. */
  constructor(name: string, args: TestnetArgs, options?: pulumi.ComponentResourceOptions) {
    super('shardnet:platform:Testnet', name, {}, options)
    refuse(checkArgs(name, args))
    const hubCluster = findHub(args)
    const spec = completeSpec(args)
    const driver = readDriver(name, args)
    const ofDriver = driver && { workloadConfigMap: driver.metadata.name }
    const load = args.load && { ...args.load, ...ofDriver, testnet: name }
    requireValid('testnets', 'spec', spec)
    if (load !== undefined) requireValid('loadtests', 'load', load)
    const { hub, platforms } = createPlatforms({ ...args, spec: { ...spec } }, hubCluster, this)
    const own = { parent: this, ...hub.inCluster }
    const installed = { ...own, dependsOn: [...platforms.values()] }
    const clusters = [...platforms].map(([cluster, { hubAccess }]) =>
      createClusterObject(cluster, hubAccess, installed),
    )
    const metadata = { name, namespace: NAMESPACE }
    const annotations = { 'pulumi.com/waitFor': WAIT_FOR, ...args.annotations }
    const testnet = new CustomResource(
      name,
      // Only the fields named here become outputs.
      {
        apiVersion: API_VERSION,
        kind: 'Testnet',
        metadata: { ...metadata, annotations },
        spec,
        status: undefined,
      },
      {
        ...own,
        dependsOn: clusters,
        ignoreChanges: (args.leftToKubectl ?? []).map((field) => `spec.${field}`),
        customTimeouts: { create: '30m', update: '30m' },
      },
    )
    // A preview has an old status, or none.
    this.name = pulumi.runtime.isDryRun() ? pulumi.output(name) : requireSuccess(name, testnet)
    const files = driver ? [new ConfigMap(`${name}-driver`, driver, installed)] : []
    const dependsOn = this.name.apply(() => [testnet, ...files])
    const loadTest =
      load &&
      new CustomResource(
        `${name}-load`,
        { apiVersion: API_VERSION, kind: 'LoadTest', metadata, spec: load },
        // A load test runs once: another one takes its place.
        { ...own, dependsOn, replaceOnChanges: ['spec'], deleteBeforeReplace: true },
      )
    const source = { kubeconfig: hubCluster.kubeconfig, folder: args.reportsFolder }
    saveReportsOnDeletion(name, source, { parent: this, dependsOn: [loadTest ?? testnet] })
    this.registerOutputs({})
  }
}

function findHub({ clusters, hub }: TestnetArgs): TestnetCluster {
  const names = clusters.map(({ name }) => name)
  const found = clusters.find(({ name }) => name === (hub ?? names[0]))
  if (found !== undefined) return found
  throw new pulumi.RunError(`hub: expected one of ${names.join(', ')}, got ${hub}`)
}

/** Adds what follows from the other arguments, unless the spec says it itself. */
function completeSpec({ spec, clusters, imageCredentials }: TestnetArgs): object {
  const placement = { clusters: clusters.map(({ name }) => ({ name })) }
  return {
    ...(clusters.length > 1 && { placement }),
    ...(imageCredentials && { imagePullSecrets: [{ name: PULL_SECRET }] }),
    ...spec,
  }
}

/**
 * Reads the driver of a program from the project's folder into a ConfigMap; undefined if there is
 * none, or if the load names a ConfigMap itself.
 */
function readDriver(name: string, { spec, load }: TestnetArgs) {
  const file = findDriverFile({ testnet: spec, load })
  if (file === undefined) return undefined
  const problem = explainUnfitDriver(file)
  if (problem !== null) throw new pulumi.RunError(`spec.program.chain.kind: ${problem}`)
  const data = { [basename(file)]: readFileSync(file, 'utf8') }
  return { metadata: { name: `${name}-driver`, namespace: NAMESPACE }, data }
}

/** Fails the preview for a spec that the API server would refuse only after the installation. */
function requireValid(kind: 'testnets' | 'loadtests', key: string, spec: object): void {
  pulumi.jsonStringify(spec).apply((json) => {
    // As its own earlier value, a stored object passes the rules that bind only new ones.
    const plain: object = JSON.parse(json)
    refuse(checkAgainstCrd(kind, key, plain, plain))
  })
}

function refuse(problems: readonly Problem[]): void {
  const lines = problems.map(({ key, text }) => `${key.replace('shardnet:', '')}: ${text}`)
  if (lines.length > 0) throw new pulumi.RunError(lines.join('\n'))
}

/** Installs the charts on each cluster. Members come first, because the hub reads their metrics. */
function createPlatforms(args: TestnetArgs, hubCluster: TestnetCluster, parent: pulumi.Resource) {
  // Stacks of 0.5.0 have the platforms beside the component.
  const options = { parent, aliases: [{ parent: pulumi.rootStackResource }] }
  const members = new Map(
    args.clusters
      .filter((cluster) => cluster !== hubCluster)
      .map((cluster) => [cluster, new Platform(cluster, { ...args, members: null }, options)]),
  )
  const hub = new Platform(hubCluster, { ...args, members: [...members.values()] }, options)
  const platforms = new Map(args.clusters.map((each) => [each, members.get(each) ?? hub]))
  return { hub, platforms }
}

function requireSuccess(name: string, testnet: CustomResource): pulumi.Output<string> {
  const reported: pulumi.Output<unknown> = Reflect.get(testnet, 'status')
  return reported.apply(async (found) => {
    const status = TestnetStatus.parse(found ?? {})
    const failure = findTestnetFailure(status)
    if (failure !== null)
      throw new pulumi.RunError(
        `Testnet ${name} is ${failure}\nNothing was deleted. Remove the cause or revert the change, and run \`pulumi up\` again, with \`--refresh\` if it repeats this at once.`,
      )
    if (status.ended !== undefined)
      await pulumi.log.warn(`Testnet ${name} was taken down because ${status.ended}.`, testnet)
    return name
  })
}

function createClusterObject(
  { name, spec, annotations }: TestnetCluster,
  access: Platform['hubAccess'],
  options: pulumi.CustomResourceOptions,
): CustomResource {
  const secret =
    access &&
    new Secret(
      `${name}-kubeconfig`,
      {
        metadata: { name: `${name}-kubeconfig`, namespace: NAMESPACE },
        stringData: { kubeconfig: access.kubeconfig },
      },
      options,
    )
  return new CustomResource(
    `${name}-cluster`,
    {
      apiVersion: API_VERSION,
      kind: 'Cluster',
      metadata: { name, namespace: NAMESPACE, ...(annotations && { annotations }) },
      spec: { ...spec, ...(secret && { kubeconfigSecret: { name: secret.metadata.name } }) },
    },
    options,
  )
}
