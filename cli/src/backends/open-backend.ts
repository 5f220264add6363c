/** Chooses the backend from the flags of a command, and imports only that one. */

import { type ChainFlags, typedChainFlags } from '../arguments/chain-flags.ts'
import { type ClusterFlags, strayClusterFlags } from '../arguments/cluster-flags.ts'
import { textStream } from '../arguments/output.ts'
import type { PriceFlags } from '../arguments/price-flags.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import type { Backend, LastingBackend } from './backend.ts'

/** The flags that choose a backend, and those that only some backends take. */
export interface BackendFlags extends ClusterFlags, PriceFlags, ChainFlags {
  readonly cluster?: boolean
  readonly simulate?: boolean
  readonly mode?: string
  readonly listen?: string
  readonly drainTimeout?: string
  readonly target?: readonly string[]
}

/** The flags for this machine alone, each with what a cluster has in its place. */
const LOCAL_FLAGS = [
  ['mode', '--mode', 'each validator has a pod'],
  ['listen', '--listen', 'a Testnet has a Service'],
  ['drainTimeout', '--drain-timeout', 'the operator chooses it'],
  ['target', '--target', 'the LoadTest names its Testnet'],
  ['pricePerHour', '--price-per-hour', 'Clusters have spec.pricePerHour'],
  ['budget', '--budget', 'a LoadTest has no budget'],
] as const

/** An error line for each flag that the chosen backend does not take. */
export function backendProblems(flags: BackendFlags): readonly string[] {
  const local = LOCAL_FLAGS.filter(([name]) => flags[name] !== undefined)
  if (flags.cluster && flags.simulate)
    return [flagProblem('--cluster', 'none with --simulate', 'both')]
  if (flags.cluster)
    return [
      ...local.map(([, flag, instead]) => [flag, instead]),
      ...typedChainFlags(flags).map((flag) => [flag, 'set spec.chain in FILE']),
    ].map(([flag, instead]) => `${flag}: not allowed with --cluster: ${instead}`)
  return [
    ...strayClusterFlags(flags, '--cluster'),
    ...(flags.simulate ? local : []).map(([name, flag]) =>
      flagProblem(flag, 'none with --simulate', String(flags[name])),
    ),
  ]
}

/**
 * Loads the backend that the flags choose.
 * @param namespace is that of a manifest. As for kubectl, it wins over the context's.
 * @throws {AccessError} for a cluster without a usable kubeconfig.
 */
export async function openBackend(flags: BackendFlags, namespace?: string): Promise<Backend> {
  if (flags.simulate) return new (await import('./simulated.ts')).SimulatedBackend()
  return loadLasting({ ...flags, namespace: flags.namespace ?? namespace })
}

/** Like `openBackend`, for what exists. @throws {InputError} for flags of another place. */
export function openLasting(flags: BackendFlags): Promise<LastingBackend> {
  refuse(backendProblems(flags))
  return loadLasting(flags)
}

/** Like `openLasting`, for a command that changes something. */
export async function openForChange(flags: BackendFlags & { readonly json?: string }) {
  return announced(await openLasting(flags), flags)
}

/** Names a cluster before it is changed, since the current context may be another one. */
export function announced<Opened extends Backend>(
  backend: Opened,
  { cluster, json }: { readonly cluster?: boolean; readonly json?: string },
): Opened {
  if (cluster) textStream(json).write(`Working ${backend.place([])}.\n`)
  return backend
}

async function loadLasting(flags: BackendFlags): Promise<LastingBackend> {
  if (flags.cluster) return new (await import('./cluster.ts')).ClusterBackend(flags)
  return new (await import('./local.ts')).LocalBackend()
}
