import type { Command } from 'commander'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { clusterChoiceOf, type ClusterFlags, withClusterFlags } from '../cluster-flags.ts'
import { type ExitCode, exitCode } from '../exit-code.ts'
import { InputError } from '../input-error.ts'

interface LogFlags extends ClusterFlags {
  readonly shard?: string
  readonly follow?: boolean
}

/**
 * `shardnet kubectl`, or `kubectl shardnet`: a testnet of a cluster. kubectl asks the cluster, with
 * its own credentials.
 */
export function addKubectl(program: Command, end: (code: ExitCode) => void): void {
  const group = program
    .command('kubectl')
    .description('inspect a testnet in a cluster; as a plugin: kubectl shardnet')
  const add = (name: string, description: string): Command =>
    withClusterFlags(group.command(name))
      .argument('<NAME>', 'name of the Testnet')
      .description(description)
  add('status', 'print its state, its shards and where clients find it').action(
    async (name: string, flags: ClusterFlags) => end(await status(name, flags)),
  )
  add('logs', 'print the latest logs of its validators')
    .option('--shard <N>', 'only this shard')
    .option('-f, --follow', 'follow the logs until Ctrl-C')
    .action(async (name: string, flags: LogFlags) => end(await logs(name, flags)))
  add('open', 'forward a local port to its RPC and live page')
    .option('--port <PORT>', 'local port', '8080')
    .action(async (name: string, flags: ClusterFlags & { readonly port: string }) =>
      end(await open(name, flags)),
    )
}

/** Details that the table of `kubectl get` leaves out. */
const DETAILS = `{{with .status}}{{range .conditions}}{{printf "%-12s %-8s %s\\n" .type .status .message}}{{end}}
{{with .endpoints}}{{printf "RPC in the cluster: %s\\n" .rpc}}{{end}}{{end}}`

async function status(name: string, flags: ClusterFlags): Promise<ExitCode> {
  const testnet = `testnets.shardnet.dev/${name}`
  for (const words of [
    ['get', testnet],
    ['get', testnet, `--output=go-template=\n${DETAILS}\n`],
    ['get', 'shards.shardnet.dev', `--selector=shardnet.dev/testnet=${name}`],
  ]) {
    const code = await kubectl(words, flags)
    if (code !== exitCode.passed) return code
  }
  return exitCode.passed
}

/** More than any testnet has: kubectl refuses to follow more pods than it is told of. */
const PODS_MAX = 1_000_000

function logs(name: string, { shard, follow = false, ...flags }: LogFlags): Promise<ExitCode> {
  if (shard !== undefined && !/^\d+$/.test(shard))
    throw new InputError([`--shard: expected the number of a shard, got ${shard}`])
  const labels = [`shardnet.dev/testnet=${name}`, 'app.kubernetes.io/component=validator']
  if (shard !== undefined) labels.push(`shardnet.dev/shard=${shard}`)
  const words = ['logs', `--selector=${labels.join(',')}`, '--prefix', '--tail=20']
  return kubectl([...words, `--max-log-requests=${PODS_MAX}`, `--follow=${follow}`], flags)
}

function open(name: string, flags: ClusterFlags & { readonly port: string }): Promise<ExitCode> {
  process.stdout.write(
    `http://127.0.0.1:${flags.port}/ is the live page and the RPC until Ctrl-C.\n`,
  )
  return kubectl(['port-forward', `service/${name}`, `${flags.port}:8080`], flags)
}

/** Runs kubectl in our place: it reads, writes and complains for itself. */
async function kubectl(words: readonly string[], flags: ClusterFlags): Promise<ExitCode> {
  const { watchInterrupts } = await import('../run/interrupt.ts')
  const place = Object.entries(clusterChoiceOf(flags)).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}=${value}`],
  )
  const child = spawn('kubectl', [...words, ...place], { stdio: 'inherit' })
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
