/**
 * Sets up a folder in which Pulumi's real engine runs the program of infra/ without a cloud
 * account. Pulumi's mocks do not show what the engine replaces, deletes or keeps after a failure.
 * Here the engine and the provider for Kubernetes are real. The language host and the other
 * providers are the stand-ins of infra/test/engine, and the clouds' commands are shell scripts.
 *
 * `pulumi-stack.ts` runs `up`, `refresh` and `destroy` and returns their steps, and
 * `recorded-clouds.ts` is the test's side of the stand-in clouds. `infra-fixture.ts` adds clusters
 * with fake nodes, and reports a Testnet's status in place of the operator. `cloud-registry.ts` is
 * a real registry with a cloud's login, and `cloud-machines.ts` applies the program's pools and
 * firewalls to real nodes. `recorded-stack.ts` is a stack for which Kubernetes is a stand-in too.
 */

import { chmod, cp, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parse } from 'yaml'
import { ensureTools } from '../cluster/build/build-tools.ts'
import { pulumiTools } from '../cluster/build/tool-set.ts'

const ROOT = join(import.meta.dirname, '..', '..', '..')
const INFRA = join(ROOT, 'infra')
const EQUIPMENT = join(INFRA, 'test', 'engine')
const RECORDED = ['aws', 'gcp', 'azure-native', 'command'] as const

/**
 * A machine on which somebody uses infra/: the program, Pulumi with its plugins, and the commands
 * that get credentials.
 */
export interface PulumiProject {
  readonly program: string
  /** Where `pulumi` is called. */
  readonly folder: string
  /** Where the recorded clouds keep what they made. */
  readonly clouds: string
  readonly env: NodeJS.ProcessEnv
  /** Network namespace in which the commands run; ours when left out. */
  readonly networkNamespace?: string
}

/**
 * Creates a Pulumi project in an empty folder, with links to the real program. Stack files and
 * state stay in that folder.
 * @param kubernetes whether its provider is the real one, or a stand-in that needs no cluster.
 */
export async function makeProject(
  folder: string,
  kubernetes: 'real' | 'recorded' = 'real',
): Promise<PulumiProject> {
  const tools = await ensureTools(pulumiTools)
  const [project, home, bin, state, clouds] = ['infra', 'home', 'bin', 'state', 'clouds'].map(
    (name) => join(folder, name),
  ) as [string, string, string, string, string]
  const temporary = join(folder, 'temporary')
  for (const each of [project, join(home, 'plugins'), bin, state, clouds, temporary])
    await mkdir(each, { recursive: true })
  await linkProgram(project)
  await cp(join(INFRA, 'Pulumi.yaml'), join(project, 'Pulumi.yaml'))
  await writeProgram(
    join(bin, 'pulumi-language-nodejs'),
    `exec ${nodeRunning('language-host.ts')} "$@"`,
  )
  await symlink(join(tools, 'pulumi'), join(bin, 'pulumi'))
  const real = `exec '${join(tools, 'pulumi-resource-kubernetes')}' "$@"`
  if (kubernetes === 'real') await installPlugin(home, 'kubernetes', real)
  for (const name of [...RECORDED, ...(kubernetes === 'real' ? [] : ['kubernetes'])])
    await installPlugin(
      home,
      name,
      `exec ${nodeRunning('recorded-cloud.ts')} ${name} ${await versionOf(name)} '${clouds}' "$@"`,
    )
  await writeCloudCommands(bin, clouds)
  return {
    program: join(tools, 'pulumi'),
    folder: project,
    clouds,
    env: {
      ...process.env,
      PATH: `${bin}:${process.env['PATH'] ?? ''}`,
      PULUMI_HOME: home,
      // The provider for Kubernetes leaves a copy of each kubeconfig there.
      TMPDIR: temporary,
      PULUMI_BACKEND_URL: `file://${state}`,
      PULUMI_CONFIG_PASSPHRASE: 'test',
      PULUMI_SKIP_UPDATE_CHECK: 'true',
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: 'true',
      // Nothing of the user's own configuration reaches the programs.
      KUBECONFIG: join(folder, 'no-kubeconfig'),
      HELM_CACHE_HOME: join(folder, 'helm'),
      HELM_CONFIG_HOME: join(folder, 'helm'),
      HELM_DATA_HOME: join(folder, 'helm'),
    },
  }
}

/** Makes a project's folder run the program of a clone. */
export async function linkProgram(project: string, root = ROOT): Promise<void> {
  const own = ['guard.mjs', 'package.json', 'node_modules', 'src']
  for (const path of [...own, '../charts']) {
    await rm(join(project, path), { force: true })
    await symlink(join(root, 'infra', path), join(project, path))
  }
}

/** The configuration in a clone's stack file, without the project's prefix. */
export async function exampleConfig(
  stack = 'example',
  root = ROOT,
): Promise<Record<string, unknown>> {
  const text = await readFile(join(root, 'infra', `Pulumi.${stack}.yaml`), 'utf8')
  const { config }: { config: Record<string, unknown> } = parse(text)
  return Object.fromEntries(
    Object.entries(config).map(([key, value]) => [key.replace('shardnet:', ''), value]),
  )
}

/**
 * Where Pulumi's installer would have put the plugin of the version that the program's package asks
 * for.
 */
async function installPlugin(home: string, name: string, line: string): Promise<void> {
  const place = join(home, 'plugins', `resource-${name}-v${await versionOf(name)}`)
  await mkdir(place)
  await writeProgram(join(place, `pulumi-resource-${name}`), line)
}

/**
 * The clouds' own tools. They give tokens, tell no quotas, note every other call, and answer it
 * from the file that is named by its first three words, if there is one.
 */
async function writeCloudCommands(bin: string, clouds: string): Promise<void> {
  await writeProgram(join(bin, 'gke-gcloud-auth-plugin'), `exec cat '${clouds}/gcp-token.json'`)
  for (const command of ['aws', 'gcloud', 'az'])
    await writeProgram(
      join(bin, command),
      `cd '${clouds}'
case "$*" in
  'eks get-token '*) exec cat aws-token.json ;;
  *' json'*) echo 'not recorded' >&2; exit 1 ;;
esac
echo "${command} $*" >> commands
[ ! -e "${command} $1 $2" ] || cat "${command} $1 $2"`,
    )
}

const nodeRunning = (file: string): string => `'${process.execPath}' '${join(EQUIPMENT, file)}'`

async function writeProgram(path: string, line: string): Promise<void> {
  await writeFile(path, `#!/bin/sh\n${line}\n`)
  await chmod(path, 0o755)
}

async function versionOf(name: string): Promise<string> {
  const place = join(INFRA, 'node_modules', '@pulumi', name, 'package.json')
  const { version }: { version: string } = JSON.parse(await readFile(place, 'utf8'))
  return version
}
