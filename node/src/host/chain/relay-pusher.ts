import { isBundleTooRepetitive, type Replica } from '@shardnet/protocol/consensus'
import { Relay, type RelayOrder } from '@shardnet/protocol/crossshard'
import type { Ledger } from '@shardnet/protocol/ledger'
import { type Forwarded, Forwarder, type RoutingOptions } from '@shardnet/protocol/routing'
import {
  type CertifiedHeader,
  encodePeerMessage,
  type ImportBundle,
  extractCertifiedHeader,
  type Seat,
} from '@shardnet/protocol/wire'
import type { ChainIndex } from '../../runtime/chain/chain-index.ts'
import type { Execution } from '../../runtime/chain/block-executor.ts'

/**
 * The wait before a bundle is first sent again. An acknowledgement takes a block in the other
 * shard, its own timer, and a block here.
 */
const RESEND_FIRST_MS = 3_000
const RESEND_MAX_MS = 12_000
const ACKNOWLEDGE_MS = 1_000

/** The clock and the transport of a relay. */
export interface RelayPorts {
  /** Monotonic milliseconds. */
  nowMs(): number
  /**
   * Sends a frame to a validator of another shard, or of ours for the last hop of a routed bundle.
   */
  push(shard: number, validator: number, frame: Uint8Array): void
}

/** This validator's index in its committee, and the sizes of all committees. */
export interface RelaySeat {
  readonly validator: number
  /** The size of each shard's committee. */
  readonly committeeSizes: readonly number[]
}

/**
 * Sends a shard's outgoing messages to other shards: it builds the bundles that the relay asks for
 * from the ledger, and pushes them.
 */
export class RelayPusher {
  readonly #ledger: Ledger
  readonly #ports: RelayPorts
  readonly #relay: Relay
  readonly #forwarder: Forwarder | null

  /**
   * Creates the sender of cross-shard bundles for one seat.
   * @param xor makes bundles travel by the XOR tables; null pushes them directly.
   */
  constructor(ledger: Ledger, seat: RelaySeat, ports: RelayPorts, xor: RoutingOptions | null) {
    this.#forwarder = xor === null ? null : new Forwarder(xor)
    this.#ledger = ledger
    this.#ports = ports
    this.#relay = new Relay({
      shard: ledger.parameters.shard,
      outboxWindow: ledger.parameters.outboxWindow,
      resendFirstMs: RESEND_FIRST_MS,
      resendMaxMs: RESEND_MAX_MS,
      acknowledgeMs: ACKNOWLEDGE_MS,
      ...seat,
    })
  }

  /** The certified header that proves outgoing messages at present; null before the first one. */
  get proof(): CertifiedHeader | null {
    return this.#relay.proof
  }

  /**
   * Starts the relay with the restored ledger's acknowledgements, and with the log's newest
   * certified header whose outboxes the ledger has. So no message waits for another block.
   */
  start(replica: Replica, index: Pick<ChainIndex, 'parts'>): void {
    const { shard, shards } = this.#ledger.parameters
    for (let destination = 0; destination < shards; destination++) {
      if (destination !== shard)
        this.#relay.onAcknowledged(destination, this.#ledger.acknowledgedOf(destination))
    }
    const newest = listCertifiedHeaders(replica, index).find(
      (one) => this.#findExecutedHeight(one) !== null,
    )
    if (newest !== undefined) this.#onCertified(newest)
  }

  /** Sends the resends and acknowledgements that are due. Call it a few times a second. */
  tick(): void {
    this.#push(this.#relay.onTick(this.#ports.nowMs()))
  }

  /**
   * Handles an executed block: records the acknowledgements that it imported, and pushes the
   * messages that its header proves.
   */
  onExecuted({
    proposal,
    certificate,
    imports,
  }: Pick<Execution, 'certificate' | 'imports'> & {
    readonly proposal: Pick<Execution['proposal'], 'header'>
  }): void {
    for (const { header } of imports)
      this.#relay.onAcknowledged(header.shard, this.#ledger.acknowledgedOf(header.shard))
    for (const { header } of imports)
      this.#push(this.#relay.onHeard(header.shard, 'block', this.#ports.nowMs()))
    // mutant: no-relay
    if (certificate === null) return
    this.#onCertified({ header: proposal.header, certificate })
  }

  /**
   * Handles a bundle from another shard, which may end a silence. If it repeats messages that were
   * taken, its sender missed our acknowledgement, so this sends another.
   */
  onBundle({ header, first, count }: ImportBundle): void {
    this.#push(this.#relay.onHeard(header.shard, 'push', this.#ports.nowMs()))
    const inNext = this.#ledger.pairAt(this.#ledger.height, header.shard)?.inNext ?? 0
    // mutant: no-acknowledgement-2
    if (isBundleTooRepetitive({ first, count }, inNext))
      this.#push(this.#relay.onRepeated(header.shard, this.#ports.nowMs()))
  }

  /** Forwards a routed bundle, or opens it if its route ends here, and returns the outcome. */
  onRoutedBundle(from: Seat, frame: Uint8Array): Forwarded {
    if (this.#forwarder === null) return { kind: 'refused', code: 'malformed' }
    const forwarded = this.#forwarder.onFrame(from, frame, this.#ports.nowMs())
    if (forwarded.kind === 'send')
      this.#ports.push(forwarded.to.shard, forwarded.to.validator, forwarded.frame)
    return forwarded
  }

  /**
   * Builds the bundle that the relay asks for; null if the ledger cannot prove its messages with
   * the certified header that the relay names.
   */
  buildBundle(order: Omit<RelayOrder, 'validators'>): ImportBundle | null {
    const { destination, first, countMax, header, certificate } = order
    const height = this.#findExecutedHeight(order)
    const range =
      height === null ? null : this.#ledger.bundleRange(height, destination, first, countMax)
    return range && { ...range, header, certificate, destination }
  }

  /**
   * Finds a header's executed height by its outbox root, since a ledger from a snapshot has only
   * the last height of the closing blocks.
   */
  #findExecutedHeight({ header }: CertifiedHeader): number | null {
    return this.#ledger.heightOfOutbox(header.executed.roots.outbox)
  }

  #onCertified(proof: CertifiedHeader): void {
    const height = this.#findExecutedHeight(proof)
    const pairs = height === null ? null : this.#ledger.pairsAt(height)
    this.#push(this.#relay.onCommitted({ ...proof, pairs, nowMs: this.#ports.nowMs() }))
  }

  #push(orders: readonly RelayOrder[]): void {
    for (const order of orders) {
      const { destination, validators } = order
      const bundle = this.buildBundle(order)
      if (bundle === null) continue
      const frame = encodePeerMessage({ kind: 'import', bundle })
      const sends =
        this.#forwarder?.wrap(destination, validators, frame) ??
        validators.map((validator) => ({ to: { shard: destination, validator }, frame }))
      for (const { to, frame } of sends) this.#ports.push(to.shard, to.validator, frame)
    }
  }
}

/** Yields the certified headers of the current epoch's final blocks, the newest first. */
function* listCertifiedHeaders(
  { handover, blocks, tip }: Replica,
  { parts }: Pick<ChainIndex, 'parts'>,
): Generator<CertifiedHeader> {
  if (handover.link !== null) yield extractCertifiedHeader(handover.link)
  for (let block = blocks.get(tip.hash); block?.proposal; block = blocks.get(block.parentHash))
    if (block.certificate) yield { header: block.proposal.header, certificate: block.certificate }
  const base = parts.at(-1)?.link
  if (base) yield extractCertifiedHeader(base)
}
