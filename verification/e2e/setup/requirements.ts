import { existsSync } from 'node:fs'
import type { Need } from '../../../tools/suites/step.ts'
import { chromiumProgram } from '../browser/chromium.ts'
import {
  grafanaTools,
  kubernetesTools,
  kwokTools,
  azureSdkTools,
  cloudTools,
  oldestHelmTools,
  prometheusTools,
  pulumiTools,
  type ToolSet,
} from '../cluster/build/tool-set.ts'
import { E2eError } from '../cluster/e2e-error.ts'
import { capture } from '../cluster/process/capture.ts'
import { CNI_FOLDER } from '../cluster/real-nodes/cni.ts'
import { PAUSE_PROGRAM } from '../cluster/real-nodes/node-files.ts'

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

/** The program that provides each kind of tools, and where to get it. */
const PROVIDERS = {
  packaged: ['micromamba', 'micromamba on the PATH (https://mamba.readthedocs.io)'],
  compiled: ['go', 'Go 1.27 or newer on the PATH (https://go.dev/dl)'],
  npm: ['npm', 'npm on the PATH'],
} as const

interface Requirement {
  /** Pinned programs, which are installed into the user's cache. */
  readonly tools?: readonly ToolSet[]
  /** Debian's packages, each with a program or a file that shows that it is installed. */
  readonly packages?: Readonly<Record<string, string>>
  readonly system?: readonly (keyof typeof SYSTEMS)[]
}

/** Properties of the machine: whether it has each, and how to name it to the user. */
const SYSTEMS = {
  linux: [process.platform === 'linux', 'Linux'],
  x64: [process.arch === 'x64', 'an x86-64 processor'],
  root: [
    process.getuid?.() === 0,
    'root, to make namespaces: put sudo env "PATH=$PATH" before the command',
  ],
} as const

function requirementOf(need: Need): Requirement {
  const requirements: Record<Need, Requirement> = {
    alertmanager: { packages: { 'prometheus-alertmanager': 'prometheus-alertmanager' } },
    buildah: { packages: { buildah: 'buildah' }, system: ['linux', 'root'] },
    chromium: { packages: { chromium: 'chromium' } },
    'cloud-tools': { tools: [cloudTools, azureSdkTools] },
    'fake-nodes': { tools: [kwokTools] },
    grafana: { tools: [grafanaTools] },
    kubernetes: { tools: [kubernetesTools()] },
    // Argo CD's interpreter is of this version.
    lua: { packages: { 'lua5.1': 'lua5.1' } },
    prometheus: { tools: [prometheusTools] },
    pulumi: { tools: [pulumiTools], packages: REGISTRY_PACKAGES },
    'real-nodes': { packages: NODE_PACKAGES, system: ['linux', 'root'] },
    'release-tools': {
      tools: [oldestHelmTools],
      packages: { ...REGISTRY_PACKAGES, jq: 'jq', 'qemu-user': 'qemu-aarch64' },
      system: ['linux'],
    },
  }
  return requirements[need]
}

/** The pinned programs that these needs include. */
export function toolsOf(needs: readonly Need[]): readonly ToolSet[] {
  return needs.flatMap((need) => requirementOf(need).tools ?? [])
}

/**
 * Checks that the machine meets these needs. With `install`, apt-get installs missing packages,
 * if this is root and nothing else is missing.
 * @throws {E2eError} naming everything that is missing, or with the output of apt-get.
 */
export async function requireMachine(needs: readonly Need[], install: boolean): Promise<void> {
  const missing: string[] = needs
    .flatMap((need) => requirementOf(need).system ?? [])
    .flatMap((name) => (SYSTEMS[name][0] ? [] : [SYSTEMS[name][1]]))
  for (const kind of new Set(toolsOf(needs).map((set) => set.kind))) {
    const [program, advice] = PROVIDERS[kind]
    if (!(await exists(program))) missing.push(advice)
  }
  const packages = await missingPackages(needs)
  if (packages.length > 0) {
    if (install && missing.length === 0 && SYSTEMS.root[0] && (await exists('apt-get')))
      return installPackages(packages)
    missing.push(`Debian's packages ${packages.join(', ')}, which npm run suites installs as root`)
  }
  if (missing.length > 0)
    throw new E2eError(`This step needs${missing.map((need) => `\n  - ${need}`).join('')}`)
}

async function installPackages(packages: readonly string[]): Promise<void> {
  console.error(`Installing system packages: ${packages.join(', ')}…`)
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  for (const words of [
    ['update', '-qq'],
    ['install', '-y', '-qq', '--no-install-recommends', ...packages],
  ]) {
    const { code, text } = await capture('apt-get', words, { env })
    if (code !== 0) throw new E2eError(`apt-get ${words[0]} failed:\n${text.slice(-2_000)}`)
  }
}

/** Only these are installed: Debian's containerd would displace the one that Docker brought. */
async function missingPackages(needs: readonly Need[]): Promise<readonly string[]> {
  const missing: string[] = []
  for (const need of needs)
    for (const [name, program] of Object.entries(requirementOf(need).packages ?? {}))
      if (!(await exists(program))) missing.push(name)
  return missing
}

/** @param program an absolute path, or a name on the PATH. */
async function exists(program: string): Promise<boolean> {
  if (program.startsWith('/')) return existsSync(program)
  if (program === 'chromium') return (await chromiumProgram()) !== null
  return (await capture('which', [program])).code === 0
}
