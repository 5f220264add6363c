import type { Command } from 'commander'
import { pickClusterFlags, withClusterFlags } from '../arguments/cluster-flags.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'

/**
 * The flags of `shardnet operator` with their help, for fields of `OperatorConfig`. The operator
 * parses the values.
 */
const FLAGS: readonly (readonly [flag: string, description: string])[] = [
  [
    '--role <ROLE>',
    'hub (reconciles Testnets), member (reconciles Shards) or both (default: both)',
  ],
  [
    '--namespaces <NAMES>',
    'namespaces that the operator watches, separated by commas (default: all)',
  ],
  ['--image <REF>', 'image for LoadTests, and for Testnets that specify none'],
  ['--other-chains', 'run LoadTests with spec.chain, which may use Secrets and reach any address'],
  ['--own-profiles', 'run LoadTests with the profile module, which is code of their authors'],
]

/**
 * Declares `shardnet operator`, which runs the operator on this machine, against the cluster of a
 * kubeconfig.
 */
export function addOperatorCommand(program: Command, end: (code: ExitCode) => void): void {
  const command = program.command('operator').description('run the operator against a cluster')
  for (const [flag, description] of FLAGS) command.option(flag, description)
  withClusterFlags(command, {
    namespace: 'namespace of the leader election Lease (default: that of the context)',
  }).action(async (flags: Readonly<Record<string, string | boolean>>) =>
    end(await runOperator(flags)),
  )
}

async function runOperator(flags: Readonly<Record<string, string | boolean>>): Promise<ExitCode> {
  const { parseOperatorConfig, startOperator } = await import('@shardnet/operator/run')
  const { watchInterrupts } = await import('../process/interrupt.ts')
  const stopped = new Promise<string>((resolve) => {
    watchInterrupts(() => resolve('a signal'))
  })
  await startOperator(parseOperatorConfig(process.env, flags), stopped, pickClusterFlags(flags))
  return exitCode.passed
}
