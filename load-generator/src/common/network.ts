/**
 * Types that the folders of the load generator share, for a testnet and for a run that cannot take
 * place. `NetworkFacts` is the identity and size that a result reports, and `LoadNetwork` adds the
 * genesis accounts that a load pays from. A `LoadError` says why a run cannot start or go on. A
 * `LoadProblem` points at a mistake in the input, and the error of `workload-error.ts` carries a
 * list of them.
 *
 * This folder is the lowest level of the package, and imports no other folder. It also has the
 * texts that people write for times (`duration.ts`) and for ether (`amount.ts`).
 */
import type { ProtocolParameters } from '@shardnet/client/genesis'
import type { Target } from '@shardnet/node/follow'
import type { Hash } from '@shardnet/protocol/primitives'
import { type CommitEvent, seatName } from '@shardnet/protocol/wire'

/** The identity and size of a testnet, as a result reports them. */
export interface NetworkFacts {
  /** The testnet's name for reports. */
  readonly name: string
  readonly networkId: Hash
  readonly shards: number
  readonly validatorsPerShard: number
  /** The certificate scheme of the testnet's genesis; absent for a chain that is not shardnet's. */
  readonly protocol?: Pick<ProtocolParameters, 'certificates'>
  /**
   * The number of genesis accounts. `shards` is that of the first generation, for which the
   * accounts were made and named. After a resharding an account lies in the shard that owns its
   * slot.
   */
  readonly accounts: { readonly shards: number; readonly perShard: number }
}

/** A testnet's identity and size, with the genesis accounts that a load pays from. */
export interface LoadNetwork extends NetworkFacts {
  /** Public seed that the accounts' keys derive from. */
  readonly genesisSeed: string
  /** The genesis accounts, in rows of 64 bytes: public key (32), then address (32). */
  readonly accountTable: Uint8Array
}

/**
 * Looks up the validators of the network that replaces `predecessor` in a resharding. It resolves
 * with a target for every seat, or with none while that network is unknown. A load polls until f +
 * 1 validators of each shard serve, and accepts only those whose network id is `successor`.
 */
export type FindSuccessor = (
  predecessor: Hash,
  signal: AbortSignal,
  successor: Hash,
) => Promise<readonly Target[]>

/**
 * Lists the latest known addresses of a network's validators. A run calls it twice a second. A
 * validator that it leaves out, or gives an empty address, keeps the address that it had.
 */
export type ListTargets = (networkId: string) => readonly Target[]

/** Replaces the addresses of `targets` by the latest ones, and adds validators that are new. */
export function mergeValidatorAddresses(
  targets: readonly Target[],
  latest: readonly Target[] = [],
): readonly Target[] {
  const all = [...targets, ...latest.filter(({ httpAddress }) => httpAddress !== '')]
  return [...new Map(all.map((target) => [seatName(target), target])).values()]
}

/**
 * The link between the generators of one load on a large testnet. Each confirms the blocks of some
 * shards for all of them, so that the others need streams only to their entries there.
 */
export interface BlockExchange {
  publish(networkId: Hash, event: CommitEvent): void
  /** Starts to receive the blocks that the other generators publish from now on. */
  listen(onEvent: (networkId: Hash, event: CommitEvent) => void): void
  /** Stops listening, and resolves when the others have stopped too, or after a short time. */
  finish(signal: AbortSignal): Promise<void>
}

export const ACCOUNT_ROW_BYTES = 64

/**
 * The error for a run that cannot start or go on because of the testnet or the generator's machine;
 * `code` says why.
 */
export class LoadError extends Error {
  override readonly name = 'LoadError'
  readonly code: 'unreachable' | 'wrongNetwork' | 'tooManyTransactions' | 'signing' | 'accounts'

  constructor(code: LoadError['code'], message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/**
 * A mistake in a load's input: the path of a `LoadTest` field, with its expected and actual value.
 */
export interface LoadProblem {
  readonly path: string
  readonly expected: string
  readonly got: string
  /** A value for a faulty `LoadTest` field that would solve its problem, if one is known. */
  readonly suggested?: string
}
