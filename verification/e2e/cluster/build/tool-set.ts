import { join } from 'node:path'
import { E2eError } from '../e2e-error.ts'

/** Programs that the suites run, in pinned versions. Only what has no package is compiled. */
export type ToolSet = PackagedTools | CompiledTools | NpmTools

/** Packages of npm that are too heavy for the root's install. */
export interface NpmTools {
  readonly kind: 'npm'
  readonly name: string
  /** Folder of their `package.json` and its lock. */
  readonly module: string
}

/** Programs from packages of conda-forge. */
export interface PackagedTools {
  readonly kind: 'packaged'
  readonly name: string
  /** Each as `NAME==VERSION`. */
  readonly packages: readonly string[]
  readonly programs: readonly string[]
}

/** Programs that one Go module pins and builds. */
export interface CompiledTools {
  readonly kind: 'compiled'
  readonly name: string
  /** Folder of the module. */
  readonly module: string
  /** What `go build` is given; `tool` stands for the module's tool directives. */
  readonly packages: readonly string[]
  readonly tags: readonly string[]
  readonly linkFlags?: readonly string[]
  /** The module whose version the programs give as their own, where they have to be told. */
  readonly versionOf: string | null
  /** Links by which a program that is several goes under all its names. */
  readonly links: Readonly<Record<string, string>>
  /**
   * Folders that a module among its dependencies brings as data: name here to module and path
   * there.
   */
  readonly data: Readonly<Record<string, { readonly module: string; readonly path: string }>>
}

/** The version of Kubernetes that the suites run on unless `SHARDNET_KUBERNETES` has another. */
const KUBERNETES_DEFAULT = '1.34.3'

/** A release of the oldest Kubernetes that is supported. */
const KUBERNETES_OLDEST = '1.31.4'

const CLUSTER_MODULE = join(import.meta.dirname, '..', 'tools')
const CLUSTER_PROGRAMS = [
  'etcd',
  'helm',
  'kubectl',
  'kubelet',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-proxy',
  'kube-scheduler',
]

/**
 * A control plane, a node's programs, kubectl, Helm and CoreDNS. What nodes need of the system
 * (containerd, runc) is not in it.
 * @param version one that conda-forge has, `oldest`, or `newest`: that of the Go module in
 * `cluster/tools`, which has no package.
 * @throws {E2eError} when it is none of these.
 */
export function kubernetesTools(
  version = process.env['SHARDNET_KUBERNETES'] ?? KUBERNETES_DEFAULT,
): ToolSet {
  if (version === 'newest') return newestKubernetes
  if (version === 'oldest') return kubernetesTools(KUBERNETES_OLDEST)
  if (!/^1\.\d+\.\d+$/.test(version))
    throw new E2eError(
      `SHARDNET_KUBERNETES: expected a version such as ${KUBERNETES_DEFAULT}, oldest or newest, got "${version}"`,
    )
  return {
    kind: 'packaged',
    name: 'kubernetes',
    packages: [
      ...['server', 'node', 'client'].map((part) => `kubernetes-${part}==${version}`),
      'kubernetes-helm==4.2.0',
      'etcd==3.4.16',
      'coredns==1.8.4',
    ],
    programs: [...CLUSTER_PROGRAMS, 'coredns'],
  }
}

const newestKubernetes: ToolSet = {
  kind: 'compiled',
  name: 'newest-kubernetes',
  module: CLUSTER_MODULE,
  packages: ['./kube', './coredns'],
  tags: [],
  versionOf: 'k8s.io/kubernetes',
  links: Object.fromEntries(CLUSTER_PROGRAMS.map((name) => [name, 'kube'])),
  data: {},
}

/** The oldest Helm that is supported. */
export const oldestHelmTools: ToolSet = {
  kind: 'packaged',
  name: 'helm',
  packages: ['kubernetes-helm==3.19.0'],
  programs: ['helm'],
}

/** kwok, which plays fake nodes, with its stages; and kubeconform. */
export const kwokTools: ToolSet = {
  kind: 'compiled',
  name: 'kwok',
  module: CLUSTER_MODULE,
  packages: ['tool'],
  tags: [],
  versionOf: null,
  links: {},
  data: { stages: { module: 'sigs.k8s.io/kwok', path: 'kustomize/stage' } },
}

/**
 * Prometheus 3 and promtool; Debian and conda-forge have version 2. Of its ways to find targets
 * only files, DNS and Kubernetes are compiled, which halves the build.
 */
export const prometheusTools: ToolSet = {
  kind: 'compiled',
  name: 'prometheus',
  module: join(import.meta.dirname, '..', 'prometheus'),
  packages: ['tool'],
  tags: ['remove_all_sd', 'enable_kubernetes_sd', 'enable_dns_sd'],
  versionOf: null,
  links: {},
  data: {},
}

/** `@grafana/data` and `@grafana/ui`, by which Grafana gives a tile its text and draws a plot. */
export const grafanaTools: ToolSet = {
  kind: 'npm',
  name: 'grafana',
  module: join(import.meta.dirname, '..', 'grafana'),
}

/** Pulumi's engine and command line, and its provider for Kubernetes. */
export const pulumiTools: ToolSet = {
  kind: 'compiled',
  name: 'pulumi',
  module: join(import.meta.dirname, '..', '..', 'pulumi', 'tools'),
  packages: ['./pulumi-resource-kubernetes', 'tool'],
  tags: [],
  versionOf: null,
  links: {},
  data: {},
}

/** The `aws` command, moto, which plays AWS, and Google's descriptions of its APIs. */
export const cloudTools: ToolSet = {
  kind: 'packaged',
  name: 'clouds',
  packages: ['awscli==2.36.47', 'moto==5.1.22', 'google-api-python-client==2.193.0'],
  // The scripts of these packages name their prefix, so they are run as arguments of Python.
  programs: ['python', 'aws'],
}

/** Azure's SDK for AKS. */
export const azureSdkTools: ToolSet = {
  kind: 'npm',
  name: 'azure-sdk',
  module: join(import.meta.dirname, '..', 'azure-sdk'),
}

/** The node that `npm run bench -- peers` runs beside ours, and the suite `chains` loads. */
const cometbftTools: ToolSet = {
  kind: 'compiled',
  name: 'cometbft',
  module: join(import.meta.dirname, '..', 'cometbft'),
  packages: ['tool'],
  tags: [],
  versionOf: null,
  links: {},
  data: {},
}

/** The release from which a rolling upgrade of the example starts. */
const oldCometbftTools: ToolSet = {
  ...cometbftTools,
  name: 'cometbft-old',
  module: join(import.meta.dirname, '..', 'cometbft-old'),
}

/** An application of the Cosmos SDK, for `examples/cosmos.yaml`. */
const cosmosTools: ToolSet = {
  ...cometbftTools,
  name: 'cosmos',
  module: join(import.meta.dirname, '..', 'cosmos'),
  packages: ['./simd'],
}

/** The last geth that makes blocks without a consensus client, for `examples/geth.yaml`. */
const cliqueTools: ToolSet = {
  ...cometbftTools,
  name: 'geth-clique',
  module: join(import.meta.dirname, '..', 'geth-clique'),
  // One of its dependencies uses a part of the runtime that Go has hidden since 1.23.
  linkFlags: ['-checklinkname=0'],
}

/** The EVM nodes that `shardnet load --chain evm` is tested against. */
const gethTools: ToolSet = {
  ...cometbftTools,
  name: 'geth',
  module: join(import.meta.dirname, '..', 'geth'),
}
const anvilTools: ToolSet = {
  kind: 'npm',
  name: 'anvil',
  module: join(import.meta.dirname, '..', 'anvil'),
}
const hardhatTools: ToolSet = {
  kind: 'npm',
  name: 'hardhat',
  module: join(import.meta.dirname, '..', 'hardhat'),
}

/** Foundry, solc, Hardhat with Ignition, viem and ethers, which tests use on Ethereum chains. */
export const ethereumClientTools: ToolSet = {
  kind: 'npm',
  name: 'ethereum-clients',
  module: join(import.meta.dirname, '..', 'ethereum-clients'),
}

export const toolSets: readonly ToolSet[] = [
  kubernetesTools(KUBERNETES_DEFAULT),
  kubernetesTools(KUBERNETES_OLDEST),
  newestKubernetes,
  oldestHelmTools,
  kwokTools,
  prometheusTools,
  grafanaTools,
  pulumiTools,
  cloudTools,
  azureSdkTools,
  cometbftTools,
  oldCometbftTools,
  cosmosTools,
  gethTools,
  cliqueTools,
  anvilTools,
  hardhatTools,
  ethereumClientTools,
]
