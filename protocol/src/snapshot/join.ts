import { decodeWith } from '../primitives/byte-reader.ts'
import { equalBytes, joinBytes } from '../primitives/bytes.ts'
import { faultyMaxOf } from '../wire/committee.ts'
import { checkEpochLink, type EpochLink } from '../wire/epoch-link.ts'
import { pieceBytesOf, type SnapshotContext } from './context.ts'
import { Download, keyOf } from './download.ts'
import type { SnapshotDraft } from './file.ts'
import { parseManifest } from './manifest.ts'
import { encodePiece, isPiece, lengthOf, readPiece } from './piece.ts'
import { encodeStateRequest, readStateAnswer, type StateRequest } from './state-message.ts'

/** Under way to one peer: requests, and their rows in full pieces. */
const REQUESTS_MAX = 8
const WINDOW_PIECES = 4
/** A peer without a snapshot is probably writing one, so it is polled this often per timeout. */
const POLLS_PER_TIMEOUT = 4
/** About twice the most accounts and cells. A scratch file may have pieces of many epochs. */
const RESTORED_BYTES_MAX = 256 * 2 ** 20

interface JoinOptions extends SnapshotContext {
  /** The own seat, null for a validator of another network; and the seats of the committee. */
  readonly self: number | null
  readonly size: number
  /** The oldest snapshot that is of use. */
  readonly epochMin: number
  /** After this a request counts as lost. A peer that answered wrongly is ignored as long. */
  readonly timeoutMs: number
  /** The pause after a peer had no snapshot of use; a quarter of the timeout by default. */
  readonly pollMs?: number
  /** Which snapshots are of use, by their unchecked links; all by default. */
  readonly accepts?: (link: EpochLink) => boolean
}

interface Peer {
  readonly seat: number
  /** `resting` and `asked` last until `offerDueMs`; then the peer is asked for an offer. */
  phase: 'resting' | 'asked' | 'serving'
  offerDueMs: number
  /** Of its last valid offer. Stays until the next one, which may have equal pieces. */
  download: Download | null
  newestEpoch: number
  /** Requested pieces by key. */
  readonly pending: Map<string, { readonly dueMs: number; readonly length: number }>
}

/**
 * State sync: fetches a snapshot from the members of a shard, and verifies each piece against a
 * certified epoch end. Each peer is asked for the pieces of its own offer, peers with equal offers
 * share the work, and the first complete offer wins. So no peer can hold up another, and one honest
 * peer is enough.
 */
export class Join {
  readonly #options: JoinOptions
  readonly #peers: readonly Peer[]
  /** Rows from before a restart, until an honest peer must have made an offer. */
  readonly #restored = new Map<string, Uint8Array>()
  #restoredBytes = 0
  /** Keys in the scratch file: a peer that changes its offer back and forth must not fill it. */
  readonly #saved = new Set<string>()
  #draft: SnapshotDraft | null = null

  constructor(options: JoinOptions) {
    this.#options = options
    this.#peers = Array.from({ length: options.size }, (_, seat): Peer => ({
      seat,
      phase: 'resting',
      offerDueMs: -Infinity,
      download: null,
      newestEpoch: 0,
      pending: new Map(),
    })).filter(({ seat }) => seat !== options.self)
  }

  /** The share of the state that is here, 0 to 1. It may fall when an epoch goes. */
  get progress(): number {
    return Math.max(0, ...this.#downloads().map(({ progress }) => progress))
  }

  /** The file, once all of it is here and proved. */
  get draft(): SnapshotDraft | null {
    return this.#draft
  }

  /** Takes what `onAnswer` returned before a restart, before the first request; ignores garbage. */
  restore(bytes: Uint8Array): void {
    const decoded = decodeWith(bytes, (from) => ({
      piece: readPiece(from),
      rows: from.raw(from.left),
    }))
    if (decoded.kind === 'malformed') return
    const { piece, rows } = decoded.value
    const key = keyOf(piece)
    if (this.#restored.has(key) || !isPiece(piece, rows, this.#options)) return
    this.#saved.add(key)
    this.#restored.set(key, new Uint8Array(rows))
    this.#restoredBytes += rows.length
    for (const [oldest, { length }] of this.#restored) {
      if (this.#restoredBytes <= RESTORED_BYTES_MAX) break
      this.#restored.delete(oldest)
      this.#restoredBytes -= length
    }
  }

  /** Payloads of `fetchState` to send now, by seat. To be called after answers and on a tick. */
  requests(nowMs: number): { readonly to: number; readonly bytes: Uint8Array }[] {
    if (this.#draft !== null) return []
    const underWay = new Set<string>()
    for (const { pending } of this.#peers) {
      for (const [key, { dueMs }] of pending) {
        if (dueMs <= nowMs) pending.delete(key)
        else underWay.add(key)
      }
    }
    return this.#peers.flatMap((peer) => {
      const requests =
        peer.phase === 'serving'
          ? this.#requestPieces(peer, underWay, nowMs)
          : this.#requestOffer(peer, nowMs)
      return requests.map((request) => ({ to: peer.seat, bytes: encodeStateRequest(request) }))
    })
  }

  /** Takes the payload of a `state` message. Returns a new, checked piece to keep for `restore`. */
  onAnswer(from: number, bytes: Uint8Array, nowMs: number): Uint8Array | null {
    const peer = this.#peers.find(({ seat }) => seat === from)
    if (this.#draft !== null || peer === undefined || peer.phase === 'resting') return null
    const decoded = decodeWith(new Uint8Array(bytes), readStateAnswer)
    if (decoded.kind === 'malformed') return null
    const answer = decoded.value
    if (answer.kind === 'none') this.#onNone(peer, answer.request, nowMs)
    else if (answer.kind === 'offer') this.#onOffer(peer, answer.link, answer.manifest, nowMs)
    else if (answer.epoch === peer.download?.epoch)
      return this.#onPiece(peer, answer.index, answer.rows, nowMs)
    return null
  }

  /** A request to a peer is known to be lost: it is asked for an offer again at `againMs`. */
  onFailure(from: number, againMs: number): void {
    const peer = this.#peers.find(({ seat }) => seat === from)
    if (peer !== undefined) rest(peer, againMs)
  }

  #requestOffer(peer: Peer, nowMs: number): StateRequest[] {
    if (nowMs < peer.offerDueMs) return []
    peer.phase = 'asked'
    peer.offerDueMs = nowMs + this.#options.timeoutMs
    return [{ epoch: this.#options.epochMin, index: null }]
  }

  #requestPieces(
    { download, pending }: Peer,
    underWay: Set<string>,
    nowMs: number,
  ): StateRequest[] {
    if (download === null) return []
    const requests: StateRequest[] = []
    const pieceBytes = pieceBytesOf(this.#options)
    let bytes = 0
    for (const { length } of pending.values()) bytes += length
    while (pending.size < REQUESTS_MAX && bytes < WINDOW_PIECES * pieceBytes) {
      let wanted = download.takeTurn((key) => !underWay.has(key))
      // A nearly idle peer gets what others owe: waiting for their timeout could outlast the epoch.
      if (2 * bytes < pieceBytes) wanted ??= download.takeTurn((key) => !pending.has(key))
      if (wanted === null) break
      const length = lengthOf(wanted.piece)
      pending.set(wanted.key, { dueMs: nowMs + this.#options.timeoutMs, length })
      underWay.add(wanted.key)
      bytes += length
      requests.push({ epoch: download.epoch, index: wanted.index })
    }
    return requests
  }

  #onNone(peer: Peer, { epoch, index }: StateRequest, nowMs: number): void {
    if (peer.phase === 'asked' && index === null) this.#pollLater(peer, nowMs)
    else if (peer.phase === 'serving' && index !== null && epoch === peer.download?.epoch)
      rest(peer, peer.offerDueMs)
  }

  #pollLater(peer: Peer, nowMs: number): void {
    const { timeoutMs, pollMs = timeoutMs / POLLS_PER_TIMEOUT } = this.#options
    rest(peer, nowMs + pollMs)
  }

  #onOffer(peer: Peer, link: EpochLink, manifest: Uint8Array, nowMs: number): void {
    if (peer.phase !== 'asked') return
    if (this.#options.accepts?.(link) === false) return this.#pollLater(peer, nowMs)
    const download = this.#downloadOf(link, manifest)
    if (download === null) {
      rest(peer, nowMs + this.#options.timeoutMs)
      return
    }
    // An offer costs a pairing: a peer gets one per timeout, and one more for each new epoch.
    if (download.epoch > peer.newestEpoch) peer.offerDueMs = nowMs
    peer.newestEpoch = Math.max(peer.newestEpoch, download.epoch)
    peer.phase = 'serving'
    peer.download = download
    const offers = this.#peers.filter((other) => other.download !== null).length
    if (offers > faultyMaxOf(this.#options.size)) this.#restored.clear()
    this.#finishIfComplete(download)
  }

  /** Null for an offer that is too old or not proved. */
  #downloadOf(link: EpochLink, bytes: Uint8Array): Download | null {
    const { parameters, trust, epochMin } = this.#options
    const epoch = link.header.epoch + 1
    const others = this.#downloads()
    const same = others.find(
      (other) => other.epoch === epoch && equalBytes(other.manifest.bytes, bytes),
    )
    if (same !== undefined) return same
    if (epoch < epochMin || checkEpochLink(link, parameters.shard, trust) !== null) return null
    const manifest = parseManifest(bytes, link.header.executed.roots, this.#options)
    if (manifest.kind === 'malformed') return null
    const download = new Download(link, manifest.value)
    for (const held of [this.#restored, ...others.map(({ rows }) => rows)])
      for (const [key, rows] of held) download.add(key, rows)
    return download
  }

  /** Late pieces count too: on a slow link all of them are late. */
  #onPiece(peer: Peer, index: number, rows: Uint8Array, nowMs: number): Uint8Array | null {
    const wanted = peer.download?.wanted[index]
    if (wanted === undefined) return null
    const { key, piece } = wanted
    peer.pending.delete(key)
    if (peer.download?.rows.has(key) === true) return null
    // mutant: unchecked-piece, misplaced-piece
    if (!isPiece(piece, rows, this.#options)) {
      // Not for ever: it may be the one honest peer, with a fault that passes.
      rest(peer, nowMs + this.#options.timeoutMs)
      return null
    }
    for (const download of this.#downloads()) {
      download.add(key, rows)
      this.#finishIfComplete(download)
    }
    if (this.#saved.has(key)) return null
    this.#saved.add(key)
    return joinBytes([encodePiece(piece), rows])
  }

  #finishIfComplete(download: Download): void {
    if (download.isComplete && download.epoch > (this.#draft?.epoch ?? 0))
      this.#draft = download.draft(this.#options)
  }

  #downloads(): Download[] {
    return [...new Set(this.#peers.flatMap(({ download }) => download ?? []))]
  }
}

function rest(peer: Peer, untilMs: number): void {
  peer.phase = 'resting'
  peer.offerDueMs = untilMs
  peer.pending.clear()
}
