/**
 * This folder has the audit's own version of many formats and constants of the validator. A mistake
 * in shared code would be made by both and go unnoticed, so these files restate them from
 * `protocol/spec` and the docs. A change of such a format has to be made here too.
 *
 * This file derives `ShardRules`, the constants and keys of one shard in one epoch, from the facts
 * of a genesis, and `seating.ts` draws the seats of later configurations. `transaction-form.ts` has
 * the static rules of transactions, with `lock-form.ts` and `envelope-form.ts`. `message.ts` and
 * `message-tree.ts` have cross-shard messages and their Merkle tree, and `system-cells.ts` the keys
 * of system cells and the state and markers of a drain. `evm-cells.ts` and `gateway-form.ts` read
 * an Ethereum chain's cells and its gateway's traffic. `own-hash.ts`, `fingerprint.ts`,
 * `ed25519.ts`, `vote-signatures.ts`, `own-sharing.ts` (the secret sharing of a draw) and
 * `evm-kzg.ts` have cryptographic routines.
 */
import blst, { type PublicKey } from '@chainsafe/blst'
import type { EvmSetup } from '@shardnet/protocol/evm'
import { bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import {
  contextHashOf,
  committeeHashOf,
  hasSmallOrder,
  quorumOf,
  computeSlotRange,
  type CertificateScheme,
  type ClaimVerifier,
  type Committee,
  networkTagOf,
} from '@shardnet/protocol/wire'
import { isSignedByPeer } from './ed25519.ts'

/** The maximum numbers of accounts and escrows in a shard, restated from protocol/docs. */
const ACCOUNTS_MAX = 2_097_152
const ESCROWS_MAX = 16_384

/**
 * The predecessor's exported snapshots, for a network that began with them and not by resharding.
 */
export interface OriginFacts {
  /**
   * The hash of the block of each snapshot that a network began with, by shard of the predecessor.
   */
  readonly blocks: readonly string[]
  /** The folder with the snapshots as exported files. */
  readonly directory: string | undefined
}

/** The parts of a genesis that the audit needs. */
export interface NetworkFacts {
  readonly networkId: Hash
  readonly ownerKey: Uint8Array
  /** The network id of the predecessor; null for a first generation. */
  readonly predecessor: Hash | null
  readonly origin?: OriginFacts | undefined
  /**
   * The genesis fields that define the funded accounts, by name. Every successor must repeat them.
   */
  readonly funding: Readonly<Record<string, string>>
  /** The total balance of the first generation's accounts. */
  readonly supply: bigint
  /** The committee of each shard in the first epoch. */
  readonly committees: readonly Committee[]
  readonly certificates: CertificateScheme
  readonly outboxWindow: number
  readonly epochBlocks: number
  readonly epochBytes: number
  /**
   * Block time between two draws of seats. Absent if committees never change, and 0 if keys are
   * replaced but nobody moves.
   */
  readonly reconfigureEveryMs?: number | undefined
  readonly payloadBytesMax: number
  readonly batchBytesMax: number
  /** The settings of the Ethereum chains and the engine that replays them, if there are any. */
  readonly evm?: EvmSetup | undefined
  /** The initial balance of each funded account. */
  readonly balance: bigint
  /**
   * The funded accounts of the shards to replay, as rows of key (32 bytes) and address (32 bytes).
   * Empty for a successor.
   */
  readonly accounts: ReadonlyMap<number, Uint8Array>
}

/** The constants of one shard in one epoch that every check needs. */
export interface ShardRules {
  readonly shard: number
  readonly shards: number
  readonly epoch: number
  readonly configuration: number
  readonly isSuccessor: boolean
  readonly networkId: Hash
  readonly networkIdBytes: Uint8Array
  readonly networkTag: number
  readonly ownerKey: Uint8Array
  readonly size: number
  readonly quorum: number
  readonly committee: Committee
  readonly context: Hash
  readonly certificates: CertificateScheme
  readonly blsKeys: readonly PublicKey[]
  readonly slotFirst: number
  readonly slotEnd: number
  readonly payloadBytesMax: number
  readonly batchBytesMax: number
  readonly outboxWindow: number
  readonly epochBlocks: number
  readonly epochBytes: number
  readonly reconfiguration?:
    | {
        readonly everyMs: number
        readonly committeeSize: number
        /** The committees of the genesis, and the verifier for claims of new keys. */
        readonly registry?: {
          readonly committees: readonly Committee[]
          readonly verifier: ClaimVerifier
        }
      }
    | undefined
  readonly evm?: NetworkFacts['evm']
  readonly accountsMax: number
  readonly escrowsMax: number
  readonly balance: bigint
  readonly accounts: Uint8Array
}

/**
 * Derives every shard's constants in epoch 0; throws when a key is no point of its curve, which the
 * genesis rules out.
 */
export function deriveShardRules(facts: NetworkFacts): ShardRules[] {
  const registry = { committees: facts.committees, verifier: claimVerifier }
  return facts.committees.map((committee, shard) => {
    const { networkId, reconfigureEveryMs: everyMs } = facts
    const slots = computeSlotRange(shard, facts.committees.length)
    return {
      shard,
      shards: facts.committees.length,
      epoch: 0,
      configuration: 0,
      isSuccessor: facts.predecessor !== null,
      networkId,
      networkIdBytes: bytesOfHash(networkId),
      networkTag: networkTagOf(networkId),
      ownerKey: facts.ownerKey,
      size: committee.members.length,
      quorum: quorumOf(committee.members.length),
      committee,
      context: contextHashOf(networkId, shard, 0, committeeHashOf(committee)),
      certificates: facts.certificates,
      blsKeys: committee.members.map((member) => blst.PublicKey.fromHex(member.blsKey, true)),
      slotFirst: slots.first,
      slotEnd: slots.end,
      payloadBytesMax: facts.payloadBytesMax,
      batchBytesMax: facts.batchBytesMax,
      outboxWindow: facts.outboxWindow,
      epochBlocks: facts.epochBlocks,
      epochBytes: facts.epochBytes,
      reconfiguration:
        everyMs === undefined
          ? undefined
          : { everyMs, committeeSize: committee.members.length, registry },
      evm: facts.evm,
      accountsMax: ACCOUNTS_MAX,
      escrowsMax: ESCROWS_MAX,
      balance: facts.balance,
      accounts: facts.accounts.get(shard) ?? new Uint8Array(0),
    }
  })
}

/**
 * Returns a shard's rules for another epoch of the same configuration: the members stay, and the
 * context of their signatures changes.
 */
export function deriveEpochRules(rules: ShardRules, epoch: number): ShardRules {
  const committee = { ...rules.committee, epoch }
  const context = contextHashOf(rules.networkId, rules.shard, epoch, committeeHashOf(committee))
  return { ...rules, epoch, committee, context }
}

const claimVerifier: ClaimVerifier = {
  verifyPeer: (key, message, signature) =>
    !hasSmallOrder(key) && isSignedByPeer(key, message, signature),
  verifyAggregate: (keys, message, signature) => {
    try {
      const points = keys.map(({ blsKey }) => blst.PublicKey.fromHex(blsKey, true))
      return blst.fastAggregateVerify(message, points, blst.Signature.fromBytes(signature, true))
    } catch {
      // The binding throws on every encoding that is not a point of its group.
      return false
    }
  },
}
