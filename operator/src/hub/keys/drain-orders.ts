import { AccountSigner } from '@shardnet/client'
import { deriveOwnerSeed, peerKeyOfSeed, type Secret } from '@shardnet/node/config'
import { type Hash, hexOf } from '@shardnet/protocol/primitives'
import type { DrainOrder, DrainRequest } from '../../api/resharding.ts'
import { OWNER_KEY_ANNOTATION } from '../../objects/genesis-config-map.ts'
import { rootSecretName } from '../../objects/names.ts'
import type { ObservedTestnet } from '../../plan/network/observed.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'

type Known = Pick<TestnetSnapshot, 'object' | 'records'>

/** The public key of a testnet's owner, as its geneses name it. */
export function deriveOwnerKey(root: Secret): string {
  return hexOf(peerKeyOfSeed(deriveOwnerSeed(root).reveal()))
}

/**
 * Returns a clause that says why a root secret cannot sign for a generation; undefined if it can,
 * or if the generation's genesis is being restored.
 * @param root null if there is none.
 */
export function findOwnerKeyProblem(
  { object, records }: Known,
  generation: number,
  root: Secret | null,
): string | undefined {
  const record = records.get(generation)
  if (record === undefined) return undefined
  const ownerKey = record.annotations?.[OWNER_KEY_ANNOTATION]
  if (root !== null && deriveOwnerKey(root) === ownerKey) return undefined
  const name = rootSecretName(object.metadata.name)
  return `the Secret ${name} with its owner's key was ${root === null ? 'deleted' : 'replaced'}, and has to be restored from a backup`
}

/**
 * Adds to each observed generation for which the root secret cannot sign the reason why it cannot
 * be resharded (`cannotReshard`).
 */
export function withOwnerKeyProblems(
  observed: ObservedTestnet,
  known: Known,
  root: Secret | null,
): ObservedTestnet {
  const generations = observed.generations.map((each) => {
    return { ...each, cannotReshard: findOwnerKeyProblem(known, each.network.generation, root) }
  })
  return { ...observed, generations }
}

/** Signs a drain request and its cancel with the owner's key, for the network that is to drain. */
export function signDrainOrder(request: DrainRequest, networkId: string, root: Secret): DrainOrder {
  const signer = new AccountSigner(networkId as Hash, deriveOwnerSeed(root).reveal(), 0)
  const { attempt } = request
  const { shards, networkId: id } = request.successor
  return {
    ...request,
    request: hexOf(
      signer.reshardRequest({ attempt, successor: { networkId: id as Hash, shards } }),
    ),
    cancel: hexOf(signer.reshardRequest({ attempt, successor: null })),
  }
}
