import type { Command } from 'commander'
import { flagProblem } from './input-error.ts'
import { resolveTyped } from './place.ts'

/** The flags by which kubectl chooses a cluster and a namespace. */
export interface ClusterFlags {
  readonly kubeconfig?: string | undefined
  readonly context?: string | undefined
  readonly namespace?: string | undefined
}

/** Declares them, for every command that talks to a cluster. */
export function withClusterFlags(
  command: Command,
  {
    context = 'context of the kubeconfig (default: the current one)',
    namespace = 'namespace in the cluster (default: that of the context)',
  } = {},
): Command {
  return command
    .option('--kubeconfig <PATH>', 'kubeconfig to use (default: KUBECONFIG, or ~/.kube/config)')
    .option('--context <NAME>', context)
    .option('-n, --namespace <NAME>', namespace)
}

/** These flags alone, with the file as the user means it. */
export function clusterChoiceOf({ kubeconfig, context, namespace }: ClusterFlags): ClusterFlags {
  return { namespace, context, kubeconfig: kubeconfig && resolveTyped(kubeconfig, '--kubeconfig') }
}

/** For a command that was not told to go to a cluster: these flags would be ignored. */
export function strayClusterFlags(flags: ClusterFlags, needed: string): readonly string[] {
  return (['kubeconfig', 'context', 'namespace'] as const).flatMap((name) => {
    const got = flags[name]
    return got === undefined ? [] : flagProblem(`--${name}`, `${needed} beside it`, `${got} alone`)
  })
}
