import type { Command } from 'commander'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { clusterChoiceOf, type ClusterFlags, withClusterFlags } from '../arguments/cluster-flags.ts'
import { jsonOption, withDumpFlag } from '../arguments/command.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { InputError, refuse } from '../process/input-error.ts'

interface LogFlags extends ClusterFlags {
  readonly shard?: string
  readonly follow?: boolean
  readonly json?: string
}

/**
 * `shardnet kubectl`, or `kubectl shardnet`: inspects a testnet in a cluster with kubectl's
 * credentials.
 */
export function addKubectl(program: Command, end: (code: ExitCode) => void): void {
  const group = program
    .command('kubectl')
    .description('inspect a testnet in a cluster; as a plugin: kubectl shardnet')
  const add = (name: string, description: string): Command =>
    withClusterFlags(group.command(name))
      .argument('<TESTNET>', 'name of the Testnet')
      .description(description)
  add('status', 'print the state, shards and RPC address of a testnet').action(
    async (name: string, flags: ClusterFlags) =>
      end(await status(await resolveTestnetName(name), flags)),
  )
  add('logs', 'print the latest logs of the validators of a testnet')
    .option(
      '--shard <N>',
      'only validators whose id has this shard (0 in 0/2), wherever they serve now',
    )
    .option('-f, --follow', 'follow the logs until Ctrl-C')
    .addOption(jsonOption('write each line with all its fields as JSON to FILE instead'))
    .action(async (name: string, flags: LogFlags) =>
      end(await logs(await resolveTestnetName(name), flags)),
    )
  add('open', 'forward a local port to the page and RPC of a testnet')
    .option('--port <PORT>', 'local port', '8080')
    .action(async (name: string, flags: ClusterFlags & { readonly port: string }) =>
      end(await open(await resolveTestnetName(name), flags)),
    )
  withDumpFlag(add('dump', 'save the objects, events, logs and metrics, without Secrets')).action(
    async (name: string, flags: ClusterFlags & { readonly out?: string }) =>
      end(await dump(await resolveTestnetName(name), flags)),
  )
}

async function dump(name: string, flags: ClusterFlags & { readonly out?: string }) {
  const { dumpCluster, UserCluster } = await import('@shardnet/operator/run')
  const { runDump } = await import('../backends/dump.ts')
  return runDump(name, flags.out, (target) =>
    dumpCluster(new UserCluster(clusterChoiceOf(flags)), name, target),
  )
}

/**
 * Checks that an operator has written the Testnet's status.
 * @throws {InputError} if none has. The message names the namespaces that operators watch.
 */
async function refuseUnseen(name: string, flags: ClusterFlags): Promise<void> {
  const fields = await testnetField(name, '.metadata.name}:{.status.observedGeneration', flags)
  if (fields !== `${name}:`) return
  const { explainUnseen, UserCluster } = await import('@shardnet/operator/run')
  const cluster = new UserCluster(clusterChoiceOf(flags))
  const why = await explainUnseen(cluster)
  throw new InputError([`No operator has seen Testnet ${name} in ${cluster.place}. ${why}`])
}

async function resolveTestnetName(typed: string): Promise<string> {
  const { localPlace } = await import('../process/place.ts')
  const { testnetName } = await import('../arguments/testnet-name.ts')
  return testnetName(localPlace(), typed)
}

/** Details that the table of `kubectl get` leaves out. */
const DETAILS = `{{with .status}}{{range .conditions}}{{printf "%-12s %-8s %s\\n" .type .status .message}}{{end}}
{{range .clusters}}{{if .name}}Cluster {{.name}}: {{if .reachable}}{{.readyValidators}} of {{.validators}} validators are ready{{else}}cannot be reached{{end}}
{{end}}{{end}}{{with .endpoints}}{{printf "RPC in the cluster: %s\\n" .rpc}}{{end}}{{end}}`

async function status(name: string, flags: ClusterFlags): Promise<ExitCode> {
  const testnet = `testnets.shardnet.dev/${name}`
  const shards = ['get', 'shards.shardnet.dev', `--selector=shardnet.dev/testnet=${name}`]
  const hasShards = (await kubectlOutput([...shards, '--output=name'], flags)) !== ''
  if (!hasShards) await refuseUnseen(name, flags)
  // A member has Shards, and no Testnet.
  const isMember = hasShards && (await testnetField(name, '.metadata.name', flags)) === ''
  if (!isMember) {
    const code = await kubectl(['get', testnet], flags)
    if (code !== exitCode.passed) return code
    const words = ['get', testnet, `--output=go-template=${DETAILS}`]
    const details = await kubectlOutput(words, flags, 'inherit')
    if (details === null) return exitCode.platformFailed
    const { withoutRepeats } = await import('../view/condition-lines.ts')
    const lines = withoutRepeats(details.split('\n'))
    const rpcNode = [
      'get',
      `statefulset/${name}-rpc`,
      '--output=jsonpath={.status.availableReplicas}',
    ]
    if ((await kubectlOutput(rpcNode, flags)) === '0')
      lines.push(`The RPC node is not ready. See: kubectl describe pod ${name}-rpc-0`)
    process.stdout.write(`\n${lines.join('\n')}\n\n`)
  }
  return hasShards ? kubectl(shards, flags) : exitCode.passed
}

/** The value of `--max-log-requests`, above which kubectl refuses to follow more pods. */
const PODS_MAX = 1_000_000

async function logs(
  name: string,
  { shard, follow = false, json, ...flags }: LogFlags,
): Promise<ExitCode> {
  const { logFileProblems } = await import('../backends/logs.ts')
  const { writeTyped } = await import('../arguments/typed-file.ts')
  const { logJson, logText, parseLogLine } = await import('../view/log-lines.ts')
  const problems = [...logFileProblems(json, follow)]
  if (shard !== undefined && !/^\d+$/.test(shard))
    problems.push(`--shard: expected the number of a shard, got ${shard}`)
  refuse(problems)
  if ((await validatorsHere(name, shard, flags)) === null) return exitCode.platformFailed
  const words = ['logs', validatorSelectorFlag(name, shard), '--prefix', '--tail=20']
  words.push(`--max-log-requests=${PODS_MAX}`, `--follow=${follow}`)
  const lines: string[] = []
  const code = await kubectl(words, flags, (line) => {
    const [, pod = '', rest = line] = /^\[pod\/([^/]+)\/[^\]]+\] (.*)$/s.exec(line) ?? []
    const shown = `${(json === undefined ? logText : logJson)(parseLogLine(pod, rest))}\n`
    if (follow) process.stdout.write(shown)
    else lines.push(shown)
  })
  if (code === exitCode.passed || lines.length > 0) writeTyped(json ?? '-', lines.join(''))
  return code
}

async function open(
  name: string,
  flags: ClusterFlags & { readonly port: string },
): Promise<ExitCode> {
  const forward = (target: string, what: string): Promise<ExitCode> => {
    process.stdout.write(`http://127.0.0.1:${flags.port}/ serves ${what} until you press Ctrl-C.\n`)
    return kubectl(['port-forward', target, `${flags.port}:8080`], flags)
  }
  // Only the hub's cluster has the testnet's RPC node.
  if (await testnetField(name, '.status.endpoints.rpc', flags))
    return forward(`service/${name}`, 'the testnet’s page and RPC')
  const pods = await validatorsHere(name, undefined, flags)
  if (pods === null) return exitCode.platformFailed
  const [pod] = (pods.find((line) => line.endsWith(' True')) ?? pods[0] ?? '').split(' ')
  return forward(`pod/${pod}`, `the RPC of ${pod}`)
}

function validatorSelectorFlag(name: string, shard: string | undefined): string {
  const ofShard = shard === undefined ? '' : `,shardnet.dev/shard=${shard}`
  return `--selector=shardnet.dev/testnet=${name},app.kubernetes.io/component=validator${ofShard}`
}

const NAME_AND_READY =
  '{range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}{end}'

/**
 * Name and readiness of each validator's pod in this cluster; null if kubectl failed, and has said
 * why.
 * @throws {InputError} if there is none, with where to look instead.
 */
async function validatorsHere(
  name: string,
  shard: string | undefined,
  flags: ClusterFlags,
): Promise<readonly string[] | null> {
  const words = [
    'get',
    'pods',
    validatorSelectorFlag(name, shard),
    `--output=jsonpath=${NAME_AND_READY}`,
  ]
  const pods = await kubectlOutput(words, flags, 'inherit')
  if (pods !== '') return pods?.split('\n') ?? null
  await refuseUnseen(name, flags)
  const whose = shard === undefined ? `testnet ${name}` : `shard ${shard} of testnet ${name}`
  const clusters = (await testnetField(name, '.status.clusters[*].name', flags)) ?? ''
  const advice =
    clusters === ''
      ? ''
      : ` The testnet is in ${clusters.replaceAll(' ', ', ')}: select one of these clusters with --context.`
  throw new InputError([`No validator of ${whose} has a pod in this cluster.${advice}`])
}

/** Reads a field of a Testnet by JSONPath. Empty if either is missing; null if kubectl fails. */
function testnetField(name: string, path: string, flags: ClusterFlags): Promise<string | null> {
  const words = ['get', `testnets.shardnet.dev/${name}`, '--ignore-not-found']
  return kubectlOutput([...words, `--output=jsonpath={${path}}`], flags)
}

/** What kubectl prints; null if it fails. */
async function kubectlOutput(
  words: readonly string[],
  flags: ClusterFlags,
  errors: 'inherit' | 'ignore' = 'ignore',
): Promise<string | null> {
  const child = spawn('kubectl', [...words, ...clusterArguments(flags)], {
    stdio: ['inherit', 'pipe', errors],
  })
  const [answer, [code]] = await Promise.all([text(child.stdout), once(child, 'close')])
  return code === 0 ? answer.trim() : null
}

function clusterArguments(flags: ClusterFlags): readonly string[] {
  return Object.entries(clusterChoiceOf(flags)).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}=${value}`],
  )
}

/** Runs kubectl on this process's standard streams, or passes its output lines to `onLine`. */
async function kubectl(
  words: readonly string[],
  flags: ClusterFlags,
  onLine?: (line: string) => void,
): Promise<ExitCode> {
  const { watchInterrupts } = await import('../process/interrupt.ts')
  const child = spawn('kubectl', [...words, ...clusterArguments(flags)], {
    stdio: ['inherit', onLine === undefined ? 'inherit' : 'pipe', 'inherit'],
  })
  if (onLine !== undefined && child.stdout !== null) {
    createInterface({ input: child.stdout }).on('line', onLine)
    process.stdout.once('error', () => child.kill())
  }
  const interrupt = watchInterrupts(
    () => child.kill(),
    () => child.kill('SIGKILL'),
  )
  try {
    const [code] = (await once(child, 'close')) as [number | null]
    if (interrupt.signal.aborted) return exitCode.interrupted
    return code === 0 ? exitCode.passed : exitCode.platformFailed
  } finally {
    interrupt.release()
  }
}
