import assert from 'node:assert/strict'
import { copyFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { Cluster } from '../../cluster/cluster.ts'
import { capture } from '../../cluster/process/capture.ts'
import { commandsInNotes, commandsInPage } from '../../docs/commands.ts'
import { typedIn } from '../../docs/console-block.ts'
import { NAMESPACE } from '../../operator/install.ts'
import { startWithoutNodes, suiteCluster } from '../../operator/suite-cluster.ts'

const ROOT = join(import.meta.dirname, '../../../..')
const pageOf = (path: string): Promise<string> => readFile(join(ROOT, path), 'utf8')
const HOW_TO = await pageOf('docs/how-to/kubernetes.md')

/** Commands that need more than a control plane, each with the suite that covers it. */
const ELSEWHERE: readonly (readonly [RegExp, string])[] = [
  [/^npm test$/, 'test'],
  [/^npm start$/, 'test:start'],
  [/^npm install .*\.tgz$|^npx shardnet$/, 'release:packages'],
  [/^npm install --global git\+URL$/, 'release:packages'],
  [/^npm run release$/, 'release'],
  [/^npx shardnet sweep .* --vary accountPlacement=hash,clpa$/, 'cli, with two sizes'],
  [/^npx shardnet start examples\/cometbft\.yaml$/, 'chains'],
  [/^npx shardnet start examples\/abci\/chain\.yaml --set program\.env\.BUG=restart$/, 'chains'],
  [
    /^shardnet (?:up --evm|fault kill .* scale 4|load --profile erc20)|^forge create /,
    'evm:how-to, with fewer shards',
  ],
  [/^npx shardnet join NAME --context THIS --hub-context HUB /, 'control-plane'],
  [/^npx shardnet operator$/, 'control-plane'],
  [/^pulumi up$/, 'infra:local'],
  [/^npm run generate$/, 'check:generated'],
  [/^npm run image$/, 'pods'],
  [/^npm run pack$/, 'release:packages'],
  [/^kubectl port-forward -n shardnet service\/demo 8080$/, 'pods:testnet'],
  [/^docker buildx build /, 'release:dockerfile, with buildah'],
]

/** Waits need an operator and pods: the suite pods types these blocks. */
const TYPED_ON_PODS = new Set(
  ['A testnet, from creation to deletion', 'Resharding']
    .flatMap((heading) => typedIn(HOW_TO, heading))
    .map(({ command }) => command),
)

describe('the commands that users are shown work', () => {
  let cluster: Cluster
  let env: NodeJS.ProcessEnv

  before(async () => {
    cluster = await suiteCluster('commands', startWithoutNodes)
    const KUBECONFIG = join(cluster.folder, 'typed.kubeconfig')
    await copyFile(cluster.kubeconfig, KUBECONFIG)
    const PATH = `${cluster.tools}:${process.env['PATH'] ?? ''}`
    env = { ...cluster.environment(), PATH, KUBECONFIG }
    for (const context of ['HUB', 'west'])
      await sh(
        `kubectl config set-context ${context} $(kubectl config view --minify -o "jsonpath=--cluster={.contexts[0].context.cluster} --user={.contexts[0].context.user}")`,
      )
  })
  after(() => cluster?.stop())

  async function sh(command: string): Promise<string> {
    const { code, text } = await capture('sh', ['-c', command], { cwd: ROOT, env })
    assert.equal(code, 0, `${command}\n${text}`)
    return text
  }

  /** Runs each command, or fails unless it is known where it runs. */
  async function type(commands: readonly string[]): Promise<void> {
    assert.ok(commands.length > 0)
    for (const command of commands) {
      if (ELSEWHERE.some(([form]) => form.test(command))) continue
      const forward = /^kubectl (-n \S+) port-forward (svc\/\S+) (\d+)$/.exec(command)
      if (forward !== null) {
        const [, place, service, port] = forward
        const ports = await sh(
          `kubectl ${place} get ${service} -o 'jsonpath={.spec.ports[*].port}'`,
        )
        assert.ok(ports.split(' ').includes(port ?? ''), command)
      } else if (command.startsWith('kubectl wait ')) {
        const plain = command.replace(` -n ${NAMESPACE}`, '')
        assert.ok(TYPED_ON_PODS.has(plain), `no suite runs: ${command}`)
      } else {
        assert.match(command, /^(?:kubectl|helm) /, `no suite runs: ${command}`)
        await sh(runnable(command))
      }
    }
  }

  const notesOf = async (release: string, namespace = NAMESPACE): Promise<readonly string[]> =>
    commandsInNotes(await sh(`helm get notes ${release} -n ${namespace}`))

  test('the commands that install and upgrade the operator succeed', async () => {
    const section = /\n### From a clone\n.*?\n## /s.exec(HOW_TO)?.[0] ?? ''
    await type(commandsInPage(section))
  })

  test('a suite runs each command of the README, and readme.test.ts those of kubectl', async () => {
    const commands = commandsInPage(await pageOf('README.md'))
    await type(commands.filter((command) => !/^kubectl (?!wait )/.test(command)))
  })

  test('the commands in the notes of the CRD chart and of the operator in each role succeed', async () => {
    await type(await notesOf('shardnet-operator'))
    await sh('helm uninstall shardnet-operator')
    await type(await notesOf('shardnet-crds', 'default'))
    await sh(
      'helm upgrade shardnet-operator charts/shardnet-operator --set role=member,resources.limits=null',
    )
    await type(await notesOf('shardnet-operator'))
    // The notes have had it turn on hubAccess, and are others now.
    assert.match(await sh('helm get values shardnet-operator'), /hubAccess: true/)
    await type(await notesOf('shardnet-operator'))
  })

  test('the commands of the monitoring chart succeed', async () => {
    await type(commandsInPage(await pageOf('charts/shardnet-monitoring/README.md')))
    await sh('kubectl label namespace monitoring shardnet.dev/access-')
    await sh(
      'helm upgrade monitoring charts/shardnet-monitoring -n monitoring --set prometheus.enabled=true,grafana.enabled=true',
    )
    await type(await notesOf('monitoring', 'monitoring'))
  })
})

/** The suite's cluster has the release of the CRDs already. */
function runnable(command: string): string {
  return command.replace(/^helm (?:install|upgrade) (shardnet-crds )/, 'helm upgrade -n default $1')
}
