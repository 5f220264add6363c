/**
 * A stand-in replaces a shard that is not simulated, as seen from a whole (fully simulated) shard.
 * Leaving the others out would also leave out the bundles that they exchange with it, which are
 * much of a validator's work. But shards are left out only if the model treats all alike, so a
 * stand-in can behave as a whole shard does. It passes each bundle that it is sent on to a partner
 * among the whole shards (`findSimulatedReceiverShard` in plan.ts), with a lag, since real shards
 * are not in step.
 *
 * It first makes the bundle its own, with payees in the partner, a new proof, and a certificate of
 * its committee. So a whole shard exchanges bundles with as many shards as in the full network,
 * real ledgers do the debits and credits, and an overloaded shard meets neighbours that are as
 * overloaded. A stand-in runs no replica and no ledger of its own.
 */
import { rowHashing } from '@shardnet/node/parts'
import { Accumulator, hashMessageLeaves } from '@shardnet/protocol/crossshard'
import { type Ledger, foldMerklePath } from '@shardnet/protocol/ledger'
import { copyHash, decodeWith, must, mustHold } from '@shardnet/protocol/primitives'
import {
  ADDRESS_BYTES,
  arenaOf,
  blockHashOf,
  committeeHashOf,
  contextHashOf,
  encodePeerMessage,
  type ImportBundle,
  OUTBOX_MESSAGE_BYTES,
  hashPairLeaf,
  readPeerMessage,
  decodeSignerBitmap,
  votePreimage,
} from '@shardnet/protocol/wire'
import { ACCOUNTS_PER_SHARD, type LargeScaleGenesis, ROW_BYTES } from './genesis.ts'
import { estimateBlockPeriodMs, findSimulatedReceiverShard, computeShardStartMs } from './plan.ts'
import type { ShardContext } from './shard-context.ts'
import { delaySendTimeTag } from './tally.ts'

/**
 * The byte offsets, in a cross-shard message, of the fields that the stand-in for an unsimulated
 * shard changes.
 */
const OFFSET = { source: 2, tag: 8, to: 56 }

export class StandIn {
  /**
   * The time by which an unsimulated shard and its clients lag behind the simulated shard whose
   * bundles its stand-in takes.
   */
  readonly lagMs: number
  readonly #genesis: LargeScaleGenesis
  readonly #source: Ledger
  readonly #shard: number
  readonly #partner: number
  readonly #accumulator = new Accumulator()
  #last: { readonly received: Uint8Array; readonly sent: Uint8Array } | null = null

  /**
   * Creates a stand-in for a shard that is not simulated. It takes the bundles of one fully
   * simulated shard, and passes them on to that shard's fully simulated partner.
   */
  constructor(source: ShardContext, shard: number) {
    const { plan } = source
    const aheadMs = computeShardStartMs(plan, shard) - computeShardStartMs(plan, source.shard)
    this.lagMs = aheadMs < 0 ? aheadMs + estimateBlockPeriodMs(plan) : aheadMs
    this.#genesis = source.genesis
    this.#source = source.chain.ledger
    this.#shard = shard
    this.#partner = findSimulatedReceiverShard(plan, source.shard, shard)
  }

  /**
   * Rewrites a frame with a bundle for a shard that is not simulated, so that a fully simulated
   * shard can import it instead. Call it at once, while the source shard still has the messages.
   */
  rewriteFrame(received: Uint8Array): Uint8Array {
    if (this.#last !== null && Buffer.compare(this.#last.received, received) === 0)
      return this.#last.sent
    const decoded = decodeWith(received, readPeerMessage)
    mustHold(decoded.kind === 'value' && decoded.value.kind === 'import', 'relays push bundles')
    const sent = encodePeerMessage({
      kind: 'import',
      bundle: this.#rewriteBundle(decoded.value.bundle),
    })
    this.#last = { received, sent }
    return sent
  }

  #rewriteBundle(bundle: ImportBundle): ImportBundle {
    const { first, count, pairPath } = bundle
    const size = bundle.pair.outSequence
    this.#extendAccumulator(bundle.header.executed.height, size)
    const pair = { ...bundle.pair, accumulator: this.#accumulator.rootAt(size) }
    const outbox = foldMerklePath(hashPairLeaf(pair), this.#partner, pairPath)
    return {
      ...bundle,
      ...this.#certify(bundle, must(outbox, 'the path fits every shard')),
      destination: this.#partner,
      pair,
      messages: this.#readdress(bundle.messages),
      proof: count === 0 ? [] : this.#accumulator.proveRange(first, count, size),
    }
  }

  /**
   * Appends a simulated shard's outbox messages to the Merkle accumulator of the stand-in for their
   * destination, up to a given count. A bundle's proof also covers messages that travel in later
   * bundles.
   */
  #extendAccumulator(height: number, size: number): void {
    const accumulator = this.#accumulator
    while (accumulator.size < size) {
      const range = this.#source.bundleRange(height, this.#shard, accumulator.size, Infinity)
      const { messages } = must(range, 'messages are acknowledged only after they were sent')
      const { hashRows } = rowHashing
      accumulator.append(hashMessageLeaves(this.#readdress(messages), hashRows), hashRows)
    }
    accumulator.acknowledge(this.#source.acknowledgedOf(this.#shard))
  }

  #readdress(messages: Uint8Array): Uint8Array {
    const accounts = must(this.#genesis.accounts[this.#partner], 'a shard has accounts')
    const rows = arenaOf(accounts).view
    const { bytes, view } = arenaOf(new Uint8Array(messages))
    for (let at = 0; at < bytes.length; at += OUTBOX_MESSAGE_BYTES) {
      const account = view.getUint16(at + OFFSET.to + ADDRESS_BYTES - 2) % ACCOUNTS_PER_SHARD
      view.setUint16(at + OFFSET.source, this.#shard)
      delaySendTimeTag(view, at + OFFSET.tag, this.lagMs)
      copyHash(view, at + OFFSET.to, rows, (account + 1) * ROW_BYTES - ADDRESS_BYTES)
    }
    return bytes
  }

  #certify(
    bundle: ImportBundle,
    outbox: ImportBundle['pair']['accumulator'],
  ): Pick<ImportBundle, 'header' | 'certificate'> {
    const { networkId, committees, signer } = this.#genesis
    const shard = this.#shard
    const { epoch, view, executed } = bundle.header
    const committee = must(committees[shard], 'a shard has a committee')
    const context = contextHashOf(networkId, shard, epoch, committeeHashOf(committee))
    const roots = { ...executed.roots, outbox }
    const header = { ...bundle.header, shard, context, executed: { ...executed, roots } }
    const value = blockHashOf(header)
    const preimage = votePreimage(context, 'commit', view, value)
    const signature = signer.signTogether(
      shard,
      decodeSignerBitmap(bundle.certificate.signers),
      preimage,
    )
    return { header, certificate: { ...bundle.certificate, value, signature } }
  }
}
