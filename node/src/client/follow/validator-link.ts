import type { StreamWelcome } from '../stream-client.ts'
import type { EventDetail, ServerFrame } from '../stream-protocol.ts'
import type { Seat } from '@shardnet/protocol/wire'
import { type Availability, SILENT_MS } from './choose-validator.ts'
import type { OpenStream, Target, ValidatorStream } from './stream.ts'

/** The row index that means "no row" in a sender's table of transactions in flight. */
export const NO_ROW = -1

const RECONNECT_MS_MIN = 100
const RECONNECT_MS_MAX = 1_000
/** The time for which a link retries without backoff while its validator is about to start. */
const EXPECTED_WITHIN_MS = 60_000
/** The time after which others are asked in place of a validator that sends no welcome. */
const AWAITED_MS = 4_000
const FRAME_BYTES_MAX = 512 * 1_024
/**
 * The size of the send buffer from which a validator counts as not reading, and gets no more
 * transactions for now.
 */
const BUFFERED_BYTES_MAX = 4 * 1_024 * 1_024
/** Unanswered probes after which a validator counts as unresponsive. */
const PROBES_UNANSWERED_MAX = 4
/** Unanswered probes after which the link reconnects, since the peer may have vanished. */
const PROBES_BEFORE_RECONNECT = 15
/**
 * The number of transaction references that a link remembers; fewer are ever unanswered at one
 * validator.
 */
const REFERENCES = 1 << 18

/** The callbacks through which a link reports received frames and a lost connection. */
export interface LinkListener {
  onFrame(link: ValidatorLink, frame: ServerFrame): void
  /** Called when a connection that was ready closes. */
  onLost(link: ValidatorLink): void
}

/**
 * The stream to one validator. It packs queued transactions into frames, maps the references of
 * answers back to rows, and reconnects with exponential backoff until `close`.
 */
export class ValidatorLink implements Availability {
  /** The validator to connect to. Its address may be filled in or changed later. */
  target: Target
  /** The validator's seat, according to the last welcome frame that was accepted. */
  seat: Seat
  /** The welcome frame of the current connection, accepted or not; null until it arrives. */
  welcome: StreamWelcome | null = null
  /**
   * Whether the validator's height stands still while its shard commits. The connection pool sets
   * it at each tick.
   */
  isBehind = false
  readonly #openStream: OpenStream
  readonly #listener: LinkListener
  #stream: ValidatorStream | null = null
  #isReady = false
  #acceptedMs = 0
  #isClosed = true
  /** The time until which the first attempt to connect is awaited. */
  #awaitedUntilMs = 0
  /** The number of the present stream; an earlier one may still report its end. */
  #attempt = 0
  #heardMs = 0
  /** The number of calls of `probe` since the validator's last frame. */
  #silentProbes = 0
  #pauseMs = RECONNECT_MS_MIN
  #expectedUntilMs = 0
  #timer: NodeJS.Timeout | undefined
  /** The buffer in which the next frame is assembled; it grows on demand. */
  #frame = new Uint8Array(0)
  #queueBytes = 0
  #nextReference = 0
  #queueReference = 0
  /**
   * For each reference number of a submitted transaction, its row in the flight table plus one. It
   * grows on demand, since most links of a large network send nothing.
   */
  #rowOfReference = new Int32Array(0)
  #generationOfReference = new Uint32Array(0)

  constructor(target: Target, openStream: OpenStream, listener: LinkListener) {
    this.target = target
    this.seat = target
    this.#openStream = openStream
    this.#listener = listener
  }

  /** Whether the link is connected, or keeps trying to connect. */
  get isOpen(): boolean {
    return !this.#isClosed
  }

  /** Whether the link has just been opened, and neither a welcome nor a failure has come yet. */
  get isAwaited(): boolean {
    return this.isOpen && !this.#isReady && performance.now() < this.#awaitedUntilMs
  }

  /** Whether the link is connected and the validator's welcome frame was accepted. */
  get isReady(): boolean {
    return this.#isReady
  }

  /** Whether the link is ready and its send buffer is below the limit. */
  get isTaking(): boolean {
    return this.#isReady && (this.#stream?.bufferedBytes() ?? 0) < BUFFERED_BYTES_MAX
  }

  /**
   * Whether the validator's connection takes transactions and it sent a frame within the last three
   * seconds. A paused validator keeps its connection but sends nothing.
   */
  get isTalking(): boolean {
    return this.isTaking && performance.now() - this.#heardMs < SILENT_MS
  }

  /** Whether the link is ready and the validator answers probes, even if its shard stalls. */
  get isAnswering(): boolean {
    return this.#isReady && this.#silentProbes <= PROBES_UNANSWERED_MAX + 1
  }

  /**
   * Checks that a silent validator is alive by requesting the event at `height`, which it answers
   * even if it lacks that block. Call it once a second.
   */
  probe(height: number): void {
    if (!this.#isReady || this.#silentProbes++ === 0) return
    if (this.#silentProbes > PROBES_BEFORE_RECONNECT) this.reject()
    else this.requestEvent(height)
  }

  /**
   * Opens the stream to the validator, also after `close`. If that is expected to start soon,
   * retries skip the backoff.
   */
  open(isExpected = false): void {
    if (this.isOpen) return
    this.#isClosed = false
    this.#awaitedUntilMs = performance.now() + AWAITED_MS
    if (isExpected) this.#expectedUntilMs = performance.now() + EXPECTED_WITHIN_MS
    this.#connect()
  }

  #connect(): void {
    const attempt = ++this.#attempt
    this.#stream = this.#openStream(this.target, {
      onFrame: (frame) => {
        if (attempt !== this.#attempt) return
        this.#silentProbes = 0
        if (frame.kind === 'welcome') this.welcome ??= frame
        if (frame.kind !== 'eventMissing') this.#heardMs = performance.now()
        this.#listener.onFrame(this, frame)
      },
      onClosed: () => {
        if (attempt === this.#attempt) this.#onClosed()
      },
    })
  }

  /** Marks the link as ready, once the welcome frame has shown the expected validator. */
  accept(seat: Seat = this.target): void {
    this.seat = seat
    this.#isReady = true
    this.#acceptedMs = performance.now()
    this.#pauseMs = RECONNECT_MS_MIN
  }

  subscribe(detail: EventDetail, fromHeight: number): void {
    this.#stream?.subscribe(detail, fromHeight)
  }

  requestEvent(height: number): void {
    this.#stream?.requestEvent(height)
  }

  /**
   * Queues a transaction for the next frame to the validator; the bytes may change after `flush`
   * only.
   */
  enqueue(row: number, generation: number, bytes: Uint8Array): void {
    if (this.#queueBytes + bytes.length > FRAME_BYTES_MAX) this.flush()
    if (this.#queueBytes + bytes.length > this.#frame.length) this.#growFrame(bytes.length)
    if (this.#queueBytes === 0) this.#queueReference = this.#nextReference
    const slot = this.#nextReference % REFERENCES
    if (slot === this.#rowOfReference.length) this.#growReferences()
    this.#rowOfReference[slot] = row + 1
    this.#generationOfReference[slot] = generation
    this.#nextReference = (this.#nextReference + 1) >>> 0
    this.#frame.set(bytes, this.#queueBytes)
    this.#queueBytes += bytes.length
  }

  /** Sends the queued transactions as one frame. */
  flush(): void {
    if (this.#queueBytes === 0) return
    // The stream copies: the frame is free again when it returns.
    this.#stream?.submit(this.#queueReference, this.#frame.subarray(0, this.#queueBytes))
    this.#queueBytes = 0
  }

  /**
   * Maps the reference number in a validator's answer to the row in the sender's table of
   * transactions in flight; `NO_ROW` if the reference is too old or the row has been reused.
   */
  findRow(reference: number, generations: ArrayLike<number>): number {
    const age = (this.#nextReference - reference) >>> 0
    const slot = reference % REFERENCES
    const row = age === 0 || age > REFERENCES ? NO_ROW : (this.#rowOfReference[slot] ?? 0) - 1
    return row !== NO_ROW && generations[row] === this.#generationOfReference[slot] ? row : NO_ROW
  }

  /** Closes the stream to the validator; the link reconnects later. */
  reject(): void {
    this.#stream?.close()
  }

  /** Closes the stream until the next `open`, without a call of `onLost`. */
  close(): void {
    this.#isClosed = true
    this.#attempt += 1
    clearTimeout(this.#timer)
    this.#stream?.close()
    this.#reset()
  }

  #reset(): void {
    this.#isReady = false
    this.#stream = null
    this.welcome = null
    this.#queueBytes = 0
    this.#awaitedUntilMs = 0
  }

  #onClosed(): void {
    const wasReady = this.#isReady
    this.#reset()
    // A validator closes its streams as it leaves a standby or takes another seat, and serves on.
    const hasLasted = wasReady && performance.now() - this.#acceptedMs >= RECONNECT_MS_MIN
    this.#timer = setTimeout(() => this.#connect(), hasLasted ? 0 : this.#pauseMs)
    if (performance.now() >= this.#expectedUntilMs)
      this.#pauseMs = Math.min(RECONNECT_MS_MAX, this.#pauseMs * 2)
    if (wasReady) this.#listener.onLost(this)
  }

  #growReferences(): void {
    const length = Math.min(REFERENCES, Math.max(1_024, 4 * this.#rowOfReference.length))
    const rows = new Int32Array(length)
    const generations = new Uint32Array(length)
    rows.set(this.#rowOfReference)
    generations.set(this.#generationOfReference)
    this.#rowOfReference = rows
    this.#generationOfReference = generations
  }

  #growFrame(by: number): void {
    const wanted = Math.max(this.#frame.length * 2, this.#queueBytes + by)
    const frame = new Uint8Array(wanted)
    frame.set(this.#frame.subarray(0, this.#queueBytes))
    this.#frame = frame
  }
}
