/**
 * Carries frames between validators, over libp2p with TCP, Noise and yamux. Only the newest known
 * key of a validator is admitted (`connection-gater.ts`, `committee-directory.ts`), and the
 * handshake is bound to the network id, so the handler knows who sent each frame. Delivery is not
 * guaranteed: a frame may be dropped by a full queue or lost with its stream, and the protocol has
 * to ask or send again.
 *
 * On a single stream, a vote would wait behind megabytes of batches. So a peer has one stream and
 * one bounded queue for each purpose (`purpose.ts`, `outbound-channel.ts`), and the streams write
 * in turns (`write-turns.ts`). A receiver that is behind pauses its stream (`inbound-channel.ts`),
 * and `stall-watch.ts` finds a stream that is stuck on a working connection. `bounded-yamux.ts` and
 * `handshake-limit.ts` bound the cost of a peer or a stranger inside libp2p, and `lean-noise.ts`
 * and `noise-crypto.ts` make its encryption cheaper.
 *
 * `peer-link.ts` connects to one peer, and dials again after a failure. Links within the own
 * committee are kept open, and others are dialled when a frame waits for them. In a large network,
 * `foreign-link-slots.ts` bounds the links to other shards. An address comes from the address book
 * or from a record that its validator has signed (`known-addresses.ts`, `finder-host.ts`).
 *
 * Outbound and inbound frames pass a `LinkShaper`. Faults are injected there
 * (`rule-link-shaper.ts`, with the pure `link-decision.ts`), and the delays of regions are added
 * (`region-shaper.ts`). `uplink-meter.ts` estimates the uplink's rate from the queues.
 *
 * A validator gets its network as a `Transport`, which the dense mode implements in memory, and
 * `validator/peer-frames.ts` handles the frames that arrive.
 */
import { privateKeyFromRaw } from '@libp2p/crypto/keys'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { createLibp2p, type Libp2p } from 'libp2p'
import type { Connection, PeerId, Stream } from '@libp2p/interface'
import type { HostPort } from '../../config/address.ts'
import { peerKeyOfSeed } from '../../config/validator-keys.ts'
import { must, mustHold, joinBytes, bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import { isSameSeat } from '@shardnet/protocol/routing'
import { type Committee, FRAME_BYTES_MAX, type Seat, seatName } from '@shardnet/protocol/wire'
import { boundedYamux } from './bounded-yamux.ts'
import { CommitteeDirectory } from './committee-directory.ts'
import { createConnectionGater, HANDSHAKES_MAX, type SeatGater } from './connection-gater.ts'
import { FOREIGN_LIMITS, ForeignLinkSlots, type ForeignLimits } from './foreign-link-slots.ts'
import { InboundChannel } from './inbound-channel.ts'
import { KnownAddresses } from './known-addresses.ts'
import { nullLinkShaper, type LinkShaper } from './link-shaper.ts'
import { NetworkError } from './network-error.ts'
import { withHandshakeLimit } from './handshake-limit.ts'
import { withLeanNoise } from './lean-noise.ts'
import { fastNoiseCrypto } from './noise-crypto.ts'
import { OwnCommittee } from './own-committee.ts'
import { toMultiaddr, parseHostPort, type PeerAddress } from './peer-address.ts'
import { PeerLink, type LinkStatus } from './peer-link.ts'
import { PURPOSES, streamProtocolName, purposeRules, type Purpose } from './purpose.ts'
import { startListening } from './start-listening.ts'
import { createTrafficCounters, type Traffic } from './traffic.ts'

/** The identity, committees, addresses and limits of a {@link PeerNetwork}. */
export interface PeerNetworkOptions {
  readonly self: Seat
  /** The 32-byte seed of the ed25519 peer key that the committee names for `self`. */
  readonly peerSeed: Uint8Array
  readonly networkId: Hash
  /** All committees of the genesis. */
  readonly committees: readonly Committee[]
  /** The address to listen on. Port 0 takes a free port; see `listenAddress`. */
  readonly listen: HostPort
  readonly addressBook: readonly PeerAddress[]
  readonly shaper?: LinkShaper
  readonly foreignLimits?: ForeignLimits
  /** Milliseconds that a peer's send queue may make no progress before its connection is probed. */
  readonly stallMs?: number
  /** Milliseconds between two pings of a connection. */
  readonly pingIntervalMs?: number
}

/**
 * Handles one frame from an authenticated validator, and may keep the array. The frame counts as in
 * progress until a returned promise resolves; the bytes in progress are bounded for each peer and
 * purpose.
 */
export type FrameHandler = (from: Seat, purpose: Purpose, frame: Uint8Array) => void | Promise<void>

/** A peer's id and address, and the state of the link to it. */
export interface PeerStatus extends Seat, LinkStatus {
  readonly address: string | null
}

const STALL_MS = 2_000
/** The lowest bound that we set on the queue of dials, which is libp2p's default. */
const DIALS_WAITING_MIN = 500
const NO_RECORD = { addresses: [], protocols: [], metadata: new Map(), tags: new Map() }

/** One validator's connections to the others. It names each by its id, its place in the genesis. */
export class PeerNetwork {
  readonly addresses: KnownAddresses
  readonly committee: OwnCommittee
  readonly #options: PeerNetworkOptions
  readonly #shaper: LinkShaper
  readonly #directory: CommitteeDirectory
  readonly #traffic = createTrafficCounters()
  readonly #links = new Map<string, PeerLink>()
  readonly #inbound = new Map<string, InboundChannel>()
  /** Decides which links to other shards stay. Null if all fit, so that none is evicted. */
  readonly #foreignSlots: ForeignLinkSlots | null
  /** Validators that may be connected at once, ourselves included. */
  readonly #peersMax: number
  readonly #gater: SeatGater
  #isRunning = false
  #libp2p: Libp2p | null = null
  #handler: FrameHandler | null = null
  #onDisconnect: (peer: Seat) => void = () => {}
  #refusedConnections = 0

  constructor(options: PeerNetworkOptions) {
    this.#options = options
    this.#shaper = options.shaper ?? nullLinkShaper
    this.#directory = new CommitteeDirectory(options.committees)
    this.#gater = createConnectionGater(this.#directory, () => this.#refusedConnections++)
    this.addresses = new KnownAddresses(options.addressBook)
    this.committee = new OwnCommittee(options.self)
    const limits = options.foreignLimits ?? FOREIGN_LIMITS
    const { size } = this.#directory
    this.#peersMax = Math.min(size, this.#directory.sizeOf(options.self.shard) + limits.linksMax)
    this.#foreignSlots =
      size > this.#peersMax ? new ForeignLinkSlots(limits, (name) => this.#removeLink(name)) : null
  }

  /** Frames and bytes since the construction, by purpose. */
  get traffic(): Traffic {
    return this.#traffic
  }

  /** The number of connections that were refused because their key has no seat. */
  get refusedConnections(): number {
    return this.#refusedConnections
  }

  /** The host and port on which the network listens. It must have been started. */
  get listenAddress(): HostPort {
    const address = must(this.#libp2p?.getMultiaddrs()[0], 'the network is started')
    const port = Number(address.getComponents().find(({ name }) => name === 'tcp')?.value)
    return { host: this.#options.listen.host, port }
  }

  /** Sets the handler of the frames; call it before `start`. */
  onFrame(handler: FrameHandler): void {
    this.#handler = handler
  }

  /** Sets the handler that is called when the last connection with a validator has closed. */
  onDisconnect(handler: (peer: Seat) => void): void {
    this.#onDisconnect = handler
  }

  /**
   * Binds the port. Dials and inbound handshakes wait until `awaitPeers` has resolved.
   * @throws NetworkError when our key has no seat or the port cannot be bound.
   */
  async start(awaitPeers?: () => Promise<unknown>): Promise<void> {
    mustHold(this.#libp2p === null && this.#handler !== null, 'set onFrame, then start once')
    const libp2p = await this.#createNode()
    this.#libp2p = libp2p
    // We keep the addresses ourselves, so libp2p's peer store stays empty.
    libp2p.peerStore.merge = async (id) => ({ ...NO_RECORD, id })
    for (const purpose of PURPOSES) {
      const accept = (stream: Stream, connection: Connection): void =>
        this.#onStream(purpose, stream, connection)
      // Two per connection: a new stream may arrive before the end of the broken one was seen.
      await libp2p.handle(streamProtocolName(purpose), accept, {
        maxInboundStreams: 2,
        maxOutboundStreams: 2,
      })
    }
    libp2p.addEventListener('connection:open', ({ detail }) => {
      const seat = this.#directory.findSeat(detail.remotePeer)
      if (seat === null) detail.abort(new Error('its key was replaced during the handshake'))
      else this.#ensureLink(seat)?.onConnectionOpen(detail)
    })
    libp2p.addEventListener('connection:close', ({ detail }) => {
      const link = this.#findLink(detail.remotePeer)
      link?.onConnectionClose(detail)
      if (link?.status.isConnected === false) this.#onDisconnect(link.member.seat)
    })
    await startListening(libp2p, this.#options.listen)
    await awaitPeers?.()
    this.#isRunning = true
    for (const seat of this.#directory.seats((one) => !this.#isOnDemand(one))) {
      if (!isSameSeat(seat, this.#options.self)) this.#addLink(seat)
    }
    this.#gater.open()
  }

  /** Closes every connection and the port. A stopped network stays stopped. */
  async stop(): Promise<void> {
    this.#isRunning = false
    this.#foreignSlots?.clear()
    for (const link of this.#links.values()) link.stop()
    this.#links.clear()
    await this.#libp2p?.stop()
  }

  /**
   * Queues a frame for a validator; connects first if there is no connection.
   * False when the queue is full or there is no such peer: the frame is dropped and counted.
   */
  send(to: Seat, purpose: Purpose, frame: Uint8Array): boolean {
    mustHold(
      frame.length > 0 && frame.length <= FRAME_BYTES_MAX,
      `a frame of ${frame.length} bytes`,
    )
    const isKnown = this.#links.has(seatName(to)) || this.#mayLink(to)
    if (!isKnown) return false
    const deliver = (): void => void this.#queue(to, purpose, frame)
    const bytes = frame.length
    switch (this.#shaper.shape({ direction: 'outbound', peer: to, purpose, bytes, deliver })) {
      case 'pass':
        return this.#queue(to, purpose, frame)
      case 'later':
        return true
      case 'drop':
        this.#traffic[purpose].framesShaped++
        return true
      case 'refuse':
        this.#traffic[purpose].framesDropped++
        return false
    }
  }

  /** Replaces the address book: peers that moved are dialled at their new place. */
  updateAddressBook(addressBook: readonly PeerAddress[]): void {
    const isMoved = this.addresses.setBook(addressBook)
    for (const link of this.#links.values()) if (isMoved(link.member.seat)) link.retryNow()
  }

  /** Sets the own committee, whose links are kept open. The network must have been started. */
  setCommittee(ids: readonly Seat[]): void {
    const before = this.peers().filter((peer) => this.committee.has(peer))
    const arrivals = ids.filter((id) => !this.committee.has(id))
    this.committee.replace(ids)
    for (const id of arrivals) {
      this.#foreignSlots?.release(seatName(id))
      const link = this.#links.get(seatName(id)) ?? this.#addLink(id)
      link.retryNow()
    }
    for (const id of before) if (!this.committee.has(id)) this.#foreignSlots?.take(seatName(id))
  }

  /** Ends the connections with a validator's former peer key, and accepts only this one. */
  replaceKey(id: Seat, peerKey: string): void {
    this.#directory.replaceKey(id, peerKey)
    if (!this.#links.has(seatName(id))) return
    this.#removeLink(seatName(id))
    this.#addLink(id)
  }

  /** Records the `host:port` that a seat has signed, and retries the link to that seat at once. */
  learnAddress(seat: Seat, address: string): void {
    this.addresses.setSigned(seat, address)
    this.#links.get(seatName(seat))?.retryNow()
  }

  /**
   * The status of each validator that has a link, sorted by id. In a small network all have one.
   */
  peers(): PeerStatus[] {
    return [...this.#links.values()]
      .map(({ member: { seat }, status }) => {
        return { ...seat, address: this.addresses.resolve(seat), ...status }
      })
      .toSorted((a, b) => a.shard - b.shard || a.validator - b.validator)
  }

  async #createNode(): Promise<Libp2p> {
    const { self, peerSeed, networkId, listen } = this.#options
    // Deriving the key from a seed with the library takes a tenth of a second.
    const privateKey = privateKeyFromRaw(joinBytes([peerSeed, peerKeyOfSeed(peerSeed)]))
    const seat = this.#directory.at(self)
    if (seat === null || !seat.peerId.publicKey?.equals(privateKey.publicKey)) {
      throw new NetworkError(
        'notInCommittee',
        `the peer key is not the one that the genesis names for ${seatName(self)}`,
      )
    }
    const connectionsMax = 2 * this.#peersMax + 16
    // Unlike Node's own servers, libp2p takes no IPv4 on the wildcard of IPv6.
    const hosts = listen.host === '::' ? ['::', '0.0.0.0'] : [listen.host]
    return createLibp2p({
      start: false,
      privateKey,
      addresses: { listen: hosts.map((host) => toMultiaddr({ ...listen, host }).toString()) },
      transports: [tcp({ maxConnections: connectionsMax + 2 * HANDSHAKES_MAX })],
      // Bound to the network: a validator of another one fails in the handshake, even with the same
      // keys.
      connectionEncrypters: [
        withHandshakeLimit(
          withLeanNoise(noise({ crypto: fastNoiseCrypto, prologueBytes: bytesOfHash(networkId) })),
          this.#peersMax,
        ),
      ],
      streamMuxers: [boundedYamux(this.#options.pingIntervalMs)],
      connectionGater: this.#gater,
      connectionManager: {
        maxConnections: connectionsMax,
        // Each link may be dialling.
        maxDialQueueLength: Math.max(DIALS_WAITING_MIN, connectionsMax),
        // The gater bounds both; these would refuse validators as well as unauthenticated peers.
        inboundConnectionThreshold: Infinity,
        maxIncomingPendingConnections: 2 * HANDSHAKES_MAX,
        reconnectRetries: 0,
      },
      // The muxer pings.
      connectionMonitor: { enabled: false },
    })
  }

  #isOnDemand(seat: Seat): boolean {
    return this.#foreignSlots !== null && !this.committee.has(seat)
  }

  #mayLink(seat: Seat): boolean {
    return this.#isRunning && this.#isOnDemand(seat) && this.#directory.has(seat)
  }

  #ensureLink(seat: Seat): PeerLink | null {
    const name = seatName(seat)
    const known = this.#links.get(name)
    if (known !== undefined || !this.#mayLink(seat)) return known ?? null
    this.#foreignSlots?.take(name)
    return this.#addLink(seat)
  }

  #queue(to: Seat, purpose: Purpose, frame: Uint8Array): boolean {
    const link = this.#ensureLink(to)
    if (this.#isOnDemand(to)) this.#foreignSlots?.touch(seatName(to))
    return link?.send(purpose, frame) ?? false
  }

  #addLink(seat: Seat): PeerLink {
    const { self, stallMs = STALL_MS } = this.#options
    const libp2p = must(this.#libp2p, 'the network is started')
    const member = must(this.#directory.at(seat), 'a link is to a member')
    const dial = (signal: AbortSignal): Promise<Connection> | null =>
      this.addresses.dial(seat, signal, (address) =>
        libp2p.dial(toMultiaddr(parseHostPort(address), member.peerId.toString()), { signal }),
      )
    const isEager = () => this.committee.has(seat)
    const isLower = (self.shard - seat.shard || self.validator - seat.validator) < 0
    const dialsFirst = () => isLower || !isEager()
    const traffic = this.#traffic
    const hasInboundHandshake = this.#gater.hasHandshakes
    const link = new PeerLink({
      member,
      traffic,
      isEager,
      dialsFirst,
      hasInboundHandshake,
      dial,
      stallMs,
    })
    this.#links.set(seatName(seat), link)
    link.start()
    return link
  }

  /** Closes a link and forgets all state of its peer, so that the links bound the memory. */
  #removeLink(name: string): void {
    const link = must(this.#links.get(name), 'a place has a link')
    this.#links.delete(name)
    for (const purpose of PURPOSES) this.#inbound.delete(`${name} ${purpose}`)
    link.stop()
  }

  #findLink(peerId: PeerId): PeerLink | undefined {
    const seat = this.#directory.findSeat(peerId)
    return seat === null ? undefined : this.#links.get(seatName(seat))
  }

  #onStream(purpose: Purpose, stream: Stream, connection: Connection): void {
    const seat = this.#directory.findSeat(connection.remotePeer)
    if (seat === null || !this.#acceptsStream(seat, purpose)) {
      stream.abort(new Error('no seat, or no stream for this seat'))
      return
    }
    const key = `${seatName(seat)} ${purpose}`
    const channel = this.#inbound.getOrInsertComputed(key, () =>
      this.#createInboundChannel(seat, purpose),
    )
    channel.attach(stream)
  }

  /**
   * Whether to accept a peer's inbound stream. A peer with an on-demand link may open only
   * `crossshard`.
   */
  #acceptsStream(seat: Seat, purpose: Purpose): boolean {
    if (!this.#isOnDemand(seat)) return true
    return purpose === 'crossshard' && this.#links.has(seatName(seat))
  }

  #createInboundChannel(seat: Seat, purpose: Purpose): InboundChannel {
    return new InboundChannel(purposeRules[purpose], this.#traffic[purpose], (frame) =>
      this.#receive(seat, purpose, frame),
    )
  }

  /**
   * Passes a frame through the shaper to the handler. A delayed frame counts as being handled, so
   * that a slow link pauses its sender instead of filling our memory.
   */
  #receive(peer: Seat, purpose: Purpose, frame: Uint8Array): void | Promise<void> {
    const handler = must(this.#handler, 'onFrame is set before start')
    if (this.#isOnDemand(peer)) this.#foreignSlots?.touch(seatName(peer))
    let release: (() => void) | null = null
    const deliver = (): void => release?.()
    const bytes = frame.length
    switch (this.#shaper.shape({ direction: 'inbound', peer, purpose, bytes, deliver })) {
      case 'pass':
        return handler(peer, purpose, frame)
      case 'later':
        return new Promise((resolve) => {
          release = () => resolve(handler(peer, purpose, frame))
        })
      case 'drop':
      case 'refuse':
        this.#traffic[purpose].framesShaped++
        return undefined
    }
  }
}
