import { existsSync } from 'node:fs'
import { chromiumProgram } from '../browser/chromium.ts'
import {
  grafanaTools,
  kubernetesTools,
  kwokTools,
  oldNodeTools,
  oldestHelmTools,
  prometheusTools,
  pulumiTools,
  type ToolSet,
} from '../cluster/build/tool-set.ts'
import { E2eError } from '../cluster/e2e-error.ts'
import { capture } from '../cluster/process/capture.ts'
import { CNI_FOLDER } from '../cluster/real-nodes/cni.ts'
import { PAUSE_PROGRAM } from '../cluster/real-nodes/node-files.ts'
import type { SuiteName } from './suite.ts'

/** What real nodes need of the system: by Debian's package, a program or a file that it brings. */
const NODE_PACKAGES = {
  catatonit: PAUSE_PROGRAM,
  conntrack: 'conntrack',
  containerd: 'containerd',
  'containernetworking-plugins': `${CNI_FOLDER}/bridge`,
  iproute2: 'ip',
  iptables: 'iptables',
  procps: 'sysctl',
  runc: 'runc',
  'util-linux': 'nsenter',
} as const

/** A real registry, and skopeo, with which `infra/` and `.ci/release` push. */
const REGISTRY_PACKAGES = {
  'docker-registry': 'docker-registry',
  openssl: 'openssl',
  skopeo: 'skopeo',
} as const

/** What suites need besides, in the same form. */
const OTHER_PACKAGES: Partial<Record<SuiteName, Readonly<Record<string, string>>>> = {
  monitoring: { 'prometheus-alertmanager': 'prometheus-alertmanager' },
  release: { ...REGISTRY_PACKAGES, jq: 'jq', 'qemu-user': 'qemu-aarch64' },
  dockerfile: { buildah: 'buildah' },
  'infra-engine': REGISTRY_PACKAGES,
  clouds: REGISTRY_PACKAGES,
}

/** The program that provides each kind of tools, and where to get it. */
const PROVIDERS = {
  packaged: ['micromamba', 'micromamba on the PATH (https://mamba.readthedocs.io)'],
  compiled: ['go', 'Go 1.26 or newer on the PATH (https://go.dev/dl)'],
  npm: ['npm', 'npm on the PATH'],
} as const

/** The programs that a suite runs. */
export function toolsOf(suite: SuiteName): readonly ToolSet[] {
  const cluster = kubernetesTools()
  const isOwnCluster = process.env['KUBECONFIG'] !== undefined
  const sets: Record<SuiteName, readonly ToolSet[]> = {
    'live-page': [],
    'api-server': [cluster],
    release: [cluster, oldestHelmTools],
    dockerfile: [],
    monitoring: [cluster, kwokTools, prometheusTools, grafanaTools],
    packages: [cluster, oldNodeTools, prometheusTools],
    'infra-engine': [cluster, kwokTools, pulumiTools],
    'control-plane': isOwnCluster ? [cluster] : [cluster, kwokTools],
    pods: [cluster],
    'pods-reshard': [cluster],
    'pods-membership': [cluster],
    'pods-release': [cluster],
    'pods-chain': [cluster],
    'pods-outages': [cluster, prometheusTools, grafanaTools],
    clouds: [cluster, pulumiTools],
  }
  return sets[suite]
}

/** Why a suite cannot run on this machine, with all that it lacks; null when it can. */
export async function missingFor(suite: SuiteName): Promise<string | null> {
  if (hasRealNodes(suite) && process.env['KUBECONFIG'] !== undefined)
    return 'KUBECONFIG names a cluster, and it makes nodes of its own.'
  const needs = await missingBesidePackages(suite)
  const packages = await missingPackages(suite)
  if (packages.length > 0)
    needs.push(`Debian's packages ${packages.join(', ')}, which --install installs as root`)
  return needs.length === 0 ? null : `it needs\n${needs.map((need) => `  - ${need}`).join('\n')}`
}

/**
 * Installs the missing packages with apt-get, for the suites that lack nothing else. Without root
 * or apt-get it does nothing: `missingFor` then names the packages.
 * @throws {E2eError} with the output of apt-get.
 */
export async function installSystemPackages(
  suites: readonly SuiteName[],
  say: (line: string) => void,
): Promise<void> {
  if (process.getuid?.() !== 0 || !(await exists('apt-get'))) return
  const packages = new Set<string>()
  for (const suite of suites)
    if ((await missingBesidePackages(suite)).length === 0)
      for (const name of await missingPackages(suite)) packages.add(name)
  if (packages.size === 0) return
  say(`Installing system packages: ${[...packages].join(', ')}…`)
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  for (const words of [
    ['update', '-qq'],
    ['install', '-y', '-qq', '--no-install-recommends', ...packages],
  ]) {
    const { code, text } = await capture('apt-get', words, { env })
    if (code !== 0) throw new E2eError(`apt-get ${words[0]} failed:\n${text.slice(-2_000)}`)
  }
}

function hasRealNodes(suite: SuiteName): boolean {
  return suite.startsWith('pods') || suite === 'clouds'
}

async function missingBesidePackages(suite: SuiteName): Promise<string[]> {
  const needs: string[] = []
  if (suite === 'packages' && `${process.platform} ${process.arch}` !== 'linux x64')
    needs.push('Linux on x86-64')
  const hasContainers = hasRealNodes(suite) || suite === 'dockerfile'
  if ((hasContainers || suite === 'release') && process.platform !== 'linux') needs.push('Linux')
  if (hasContainers && process.getuid?.() !== 0)
    needs.push('root, to make namespaces: put sudo env "PATH=$PATH" before the command')
  for (const kind of new Set(toolsOf(suite).map((set) => set.kind))) {
    const [program, need] = PROVIDERS[kind]
    if (!(await exists(program))) needs.push(need)
  }
  return needs
}

/** Only these are installed: Debian's containerd would displace the one that Docker brought. */
async function missingPackages(suite: SuiteName): Promise<readonly string[]> {
  if (suite === 'live-page' || suite === 'packages')
    return (await chromiumProgram()) === null ? ['chromium'] : []
  const packages = { ...(hasRealNodes(suite) ? NODE_PACKAGES : {}), ...OTHER_PACKAGES[suite] }
  const missing: string[] = []
  for (const [name, program] of Object.entries(packages))
    if (!(await exists(program))) missing.push(name)
  return missing
}

/** @param program an absolute path, or a name on the PATH. */
async function exists(program: string): Promise<boolean> {
  if (program.startsWith('/')) return existsSync(program)
  return (await capture('which', [program])).code === 0
}
