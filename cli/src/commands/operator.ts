import type { Command } from 'commander'
import { clusterChoiceOf, withClusterFlags } from '../arguments/cluster-flags.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'

/** The fields of `OperatorConfig` that have a flag. The operator parses the values. */
const FLAGS: readonly (readonly [flag: string, description: string])[] = [
  [
    '--role <ROLE>',
    'hub (reconciles Testnets), member (reconciles Shards) or both (default: both)',
  ],
  [
    '--namespaces <NAMES>',
    'namespaces that the operator watches, separated by commas (default: all)',
  ],
  ['--image <REF>', 'validator image for Testnets that specify none'],
  ['--other-chains', 'run LoadTests with spec.chain, which may use Secrets and reach any address'],
  ['--own-profiles', 'run LoadTests with the profile module, which is code of their authors'],
]

/** `shardnet operator`: runs the operator on this machine, against the cluster of a kubeconfig. */
export function addOperator(program: Command, end: (code: ExitCode) => void): void {
  const command = program.command('operator').description('run the operator against a cluster')
  for (const [flag, description] of FLAGS) command.option(flag, description)
  withClusterFlags(command, {
    namespace: 'namespace of the leader election Lease (default: that of the context)',
  }).action(async (flags: Readonly<Record<string, string | boolean>>) =>
    end(await runOperator(flags)),
  )
}

async function runOperator(flags: Readonly<Record<string, string | boolean>>): Promise<ExitCode> {
  const { operatorConfig, startOperator } = await import('@shardnet/operator/run')
  const { watchInterrupts } = await import('../process/interrupt.ts')
  const stopped = new Promise<string>((resolve) => {
    watchInterrupts(() => resolve('a signal'))
  })
  await startOperator(operatorConfig(process.env, flags), stopped, clusterChoiceOf(flags))
  return exitCode.passed
}
