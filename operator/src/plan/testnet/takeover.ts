/**
 * Decides what a Testnet does about the remains that it finds under its name: a root Secret,
 * geneses and volume claims that an earlier Testnet retained, or that a backup tool copied.
 *
 * It takes them over if they make a ledger that can run, and starts a new network only if no claim
 * with data is left. In every other case it waits and says why, because a fresh ledger beside the
 * old volumes would look like a successful restore. `hub/testnet/ledger-keeper.ts` finds the
 * remains and acts.
 */
import { quorumOf } from '@shardnet/protocol/wire'
import type { Testnet } from '../../api/testnet.ts'
import {
  buildDegradedCondition,
  buildKstatusConditions,
  type Cause,
  type ConditionUpdate,
} from '../kubernetes/conditions.ts'
import { isGenerationLiving, listLedgerHolders } from '../network/generations.ts'
import type { NetworkPlan } from '../network/network-plan.ts'
import { NOTHING_OBSERVED, type ObservedGeneration } from '../network/observed.ts'
import { deriveWantedNetwork, isGenerationWanted } from '../network/wanted.ts'

/** A generation of which the genesis is left. */
export interface LeftGeneration extends ObservedGeneration {
  /** The public key that the root Secret of its testnet yields. */
  readonly ownerKey: string
  /** The shards whose validators have run, and so cannot start from empty disks. */
  readonly startedShards: readonly number[]
}

/** A volume claim that has the name of one of the testnet's validators or of its RPC node. */
export interface LeftClaim {
  readonly name: string
  /** The name of its Cluster; null for the hub's own. */
  readonly cluster: string | null
  /** The generation and shard whose pod would mount it; null if no left generation's would. */
  readonly seat: { readonly generation: number; readonly shard: number } | null
  /** For a claim of an RPC node, whether it is named after the Secret's identity; else null. */
  readonly fitsIdentity: boolean | null
  /** Whether it neither has a volume nor names one to be filled from. */
  readonly isBlank: boolean
  readonly isLabelled: boolean
  /** Whether it is being deleted, or can be expected to go with its StatefulSet. */
  readonly isGoing: boolean
}

/** Everything that a Testnet without a network finds under its name. */
export interface Remains {
  /** The kind and name of an earlier Testnet's object that is still being deleted, if any. */
  readonly going: string | undefined
  readonly secret: {
    readonly name: string
    readonly isThere: boolean
    /** The public key that it yields; null if it is missing or has no valid key. */
    readonly ownerKey: string | null
    readonly hasIdentity: boolean
  }
  /** Oldest first. */
  readonly generations: readonly LeftGeneration[]
  readonly claims: readonly LeftClaim[]
  /** A cluster that may have claims of the remains, and cannot be asked. */
  readonly unreachable: string | undefined
}

/** The reason why a Testnet does nothing yet. */
export interface Standstill extends Cause {
  /** Whether a person has to act, because waiting will not help. */
  readonly isStalled: boolean
}

/** The decision about the remains. `startAnew` discards the geneses, of which no data is left. */
export type Takeover =
  | { readonly kind: 'takeOver' }
  | { readonly kind: 'startAnew' }
  | { readonly kind: 'wait'; readonly standstill: Standstill }

/** Decides what a Testnet without a network does about the remains under its name. Pure. */
export function planTakeover(desired: Testnet, remains: Remains): Takeover {
  const { going, secret, unreachable } = remains
  if (going !== undefined) return wait(describeGoing(going))
  if (secret.isThere && secret.ownerKey === null) {
    const message = `The Secret ${secret.name} has no entry "root" of 64 hexadecimal digits. Restore it, delete it, or give the Testnet another name.`
    return wait({ reason: 'SecretUnusable', message, isStalled: true })
  }
  if (unreachable !== undefined) {
    const message = `Cluster "${unreachable}" may have volumes of an earlier Testnet of this name, and is missing or cannot be reached.`
    return wait({ reason: 'ClusterUnreachable', message, isStalled: true })
  }
  const claims = remains.claims.filter(({ seat, isBlank }) => seat !== null || !isBlank)
  const [first] = claims
  if (first === undefined) return { kind: 'startAnew' }
  if (claims.every(({ isGoing }) => isGoing)) return wait(describeGoing(`claim ${first.name}`))
  const problem = findLedgerProblem(desired, { ...remains, claims }, first)
  if (problem === null) return { kind: 'takeOver' }
  const discard = `kubectl delete shards,statefulsets,pods,pvc -l shardnet.dev/testnet=${desired.metadata.name}`
  const message = `${problem.message} To discard the volumes and start a new network: ${discard}`
  return wait({ reason: problem.reason, message, isStalled: true })
}

function wait(standstill: Standstill): Takeover {
  return { kind: 'wait', standstill }
}

/** The standstill while an object of an earlier Testnet is being deleted. */
export function describeGoing(what: string): Standstill {
  const message = `The ${what} of an earlier Testnet of this name is still being deleted.`
  return { reason: 'AwaitingDeletion', message, isStalled: false }
}

/**
 * The standstill of a copy whose original may still run in a member cluster. The two have the same
 * keys, so the copy must neither start validators there nor delete any.
 */
export function describeOriginal({ metadata }: Testnet, cluster: string): Standstill {
  const message =
    `Cluster "${cluster}" has Shards of this ledger that belong to another Testnet, such as the original of this copy. ` +
    'Give this one clusters of its own. Only if the other is gone, run this in that cluster: ' +
    `kubectl delete shards -l shardnet.dev/testnet=${metadata.name} --cascade=orphan`
  return { reason: 'LedgerInUse', message, isStalled: true }
}

/**
 * The standstill of a Testnet that is paused or past its time limit, and leaves the remains alone.
 */
export function describeInactive(why: string): Standstill {
  const message = `An earlier Testnet of this name has left objects. This one leaves them alone, because ${why}.`
  return { reason: 'RemainsKept', message, isStalled: true }
}

function findLedgerProblem(desired: Testnet, remains: Remains, example: LeftClaim): Cause | null {
  const { secret, generations, claims } = remains
  const where = example.cluster === null ? '' : ` in Cluster "${example.cluster}"`
  const found = `There are volume claims of an earlier Testnet, such as ${example.name}${where}`
  const [ledger] = listLedgerHolders(generations)
  const holder = generations.find((each) => each === ledger)
  if (!secret.isThere) {
    const message = `${found}, but not its Secret ${secret.name}. Restore that from a backup; the ledger cannot run without it.`
    return { reason: 'SecretMissing', message }
  }
  if (holder === undefined) {
    const message = `${found}, but not the ConfigMaps with its genesis. Restore them.`
    return { reason: 'GenesisMissing', message }
  }
  if (holder.ownerKey !== secret.ownerKey) {
    const message = `${found}, but the Secret ${secret.name} has the key of another testnet. Restore the right one.`
    return { reason: 'SecretUnusable', message }
  }
  if (!secret.hasIdentity) {
    const message = `${found}, but the Secret ${secret.name} has no entry "identity". Set that to the UID of the earlier Testnet.`
    return { reason: 'SecretUnusable', message }
  }
  const ofRpcNode = claims.find(({ fitsIdentity }) => fitsIdentity === false)
  if (ofRpcNode !== undefined && !claims.some(({ fitsIdentity }) => fitsIdentity === true)) {
    const message = `The entry "identity" of the Secret ${secret.name} does not fit the claim ${ofRpcNode.name}. Set it to the UID of the Testnet that began the ledger, or delete that claim if it is of another ledger.`
    return { reason: 'SecretUnusable', message }
  }
  const unlabelled = claims.find(({ seat, isLabelled }) => seat !== null && !isLabelled)
  if (unlabelled !== undefined) {
    const message = `The claim ${unlabelled.name} lacks the labels of its original. Restore them.`
    return { reason: 'ClaimsUnusable', message }
  }
  return findMissingClaims(holder, claims) ?? findSpecProblem(desired, holder, generations)
}

/** A shard that has run needs the disks of a quorum; the other validators recover from those. */
function findMissingClaims(
  { network, startedShards }: LeftGeneration,
  claims: readonly LeftClaim[],
): Cause | null {
  const { generation, validatorsPerShard } = network
  const quorum = quorumOf(validatorsPerShard)
  const own = claims.filter(({ seat, isGoing }) => seat?.generation === generation && !isGoing)
  const byShard = Map.groupBy(own, ({ seat }) => seat?.shard)
  const count = (shard: number): number => byShard.get(shard)?.length ?? 0
  const shard = startedShards.find((each) => count(each) < quorum)
  if (shard === undefined) return null
  const message = `Shard ${shard} of generation ${generation} has the volume claims of ${count(shard)} of its ${validatorsPerShard} validators, and needs ${quorum}. Restore the others.`
  return { reason: 'ClaimsMissing', message }
}

/** The API server refuses these differences in an edit, but cannot see them in a new Testnet. */
function findSpecProblem(
  desired: Testnet,
  { network }: LeftGeneration,
  generations: readonly LeftGeneration[],
): Cause | null {
  const [difference] = listGenesisDifferences(desired, network)
  if (difference !== undefined)
    return { reason: 'SpecDiffers', message: `${difference}. Create the Testnet again with that.` }
  if (desired.spec.reshard === 'Live') return null
  const wanted = deriveWantedNetwork(desired, { ...NOTHING_OBSERVED, generations }, 'pods')
  if (generations.some((each) => isGenerationLiving(each) && isGenerationWanted(wanted, each)))
    return null
  const message =
    `The ledger that was found (shards: ${network.shards}, validators in each: ${network.validatorsPerShard}) differs from the Testnet in size, protocol or placement, ` +
    `and spec.reshard is ${desired.spec.reshard}. Create the Testnet again with the ledger's values, or with reshard: Live.`
  return { reason: 'SpecDiffers', message }
}

function listGenesisDifferences({ spec: { genesis } }: Testnet, found: NetworkPlan): string[] {
  const fields = [
    ['seed', found.seed, genesis.seed],
    ['accountsPerShard', found.accounts.perShard, genesis.accountsPerShard],
    ['balance', found.accounts.balance, genesis.balance],
    ['keys', found.keys ?? 'Dealer', genesis.keys],
    ['evm.chains', found.evm?.chains, genesis.evm?.chains],
    ['evm.chainId', found.evm?.chainId, genesis.evm?.chainId ?? found.evm?.chainId],
    ['evm.gasLimit', found.evm?.gasLimit, genesis.evm?.gasLimit],
    ['evm.cellsMax', found.evm?.cellsMax, genesis.evm?.cellsMax],
  ] as const
  return fields
    .filter(([, kept, asked]) => kept !== asked)
    .map(
      ([field, kept = 'none', asked = 'none']) =>
        `spec.genesis.${field} is ${asked}, but the ledger that was found has ${kept}`,
    )
}

/** The conditions and the column STATUS of a Testnet that stands still. */
export function describeStandstill(standstill: Standstill): {
  readonly state: string
  readonly conditions: readonly ConditionUpdate[]
} {
  const { reason, message, isStalled } = standstill
  const cause = { reason, message }
  const stuck = isStalled ? cause : null
  return {
    state: `${isStalled ? 'Unavailable' : 'Starting'}: ${reason}`,
    conditions: [
      { type: 'Ready', status: 'False', ...cause },
      { type: 'Available', status: 'False', ...cause },
      { type: 'Progressing', status: isStalled ? 'False' : 'True', ...cause },
      buildDegradedCondition(stuck),
      { type: 'Steady', status: 'False', ...cause },
      ...buildKstatusConditions({ moving: cause, stuck }),
    ],
  }
}
