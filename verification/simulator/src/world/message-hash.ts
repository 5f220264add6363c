import type { Hash } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  blockHashOf,
  importDigestOf,
  type PeerMessage,
} from '@shardnet/protocol/wire'

/** The hash of the batch, bundle or block that a message carries; null for other messages. */
export function hashOf(message: PeerMessage): Hash | null {
  if (message.kind === 'batch') return batchDigestOf(message.signed.header)
  if (message.kind === 'import') return importDigestOf(message.bundle)
  return message.kind === 'proposal' ? blockHashOf(message.proposal.header) : null
}

/** The hash that a message asks for; null for other messages. */
export function requestedBy(message: PeerMessage): Hash | null {
  if (message.kind === 'fetchBatch' || message.kind === 'fetchImport') return message.digest
  return message.kind === 'fetchProposal' ? message.hash : null
}
