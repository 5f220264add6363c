import type { EventDetail, ServerFrame, StreamWelcome } from '@shardnet/node/client'
import type { Seat } from '@shardnet/protocol/wire'
import { NO_ROW } from './flight-table.ts'
import type { Target } from '../../network.ts'
import type { OpenStream, ValidatorStream } from './stream.ts'

const RECONNECT_MS_MIN = 100
const RECONNECT_MS_MAX = 1_000
/** The wait for a validator that is about to start would count as part of a pause. */
const EXPECTED_WITHIN_MS = 60_000
const FRAME_BYTES_MAX = 512 * 1_024
const FRAME_BYTES_MIN = 16 * 1_024
/** When more bytes than this wait, the validator does not read: it gets nothing more for now. */
const BUFFERED_BYTES_MAX = 4 * 1_024 * 1_024
/**
 * A running validator sends something at least once a second: an idle shard with a subscriber
 * makes a block that often.
 */
const SILENT_MS = 3_000
/** A validator that leaves so many probes unanswered does not answer. */
const PROBES_UNANSWERED_MAX = 4
/** After so many its connection is made anew: the other end may be gone without a word. */
const PROBES_BEFORE_RECONNECT = 15
/** References remembered: more transactions are never unanswered at one validator. */
const REFERENCES = 1 << 18

/** The events of a link. */
export interface LinkListener {
  onFrame(link: ValidatorLink, frame: ServerFrame): void
  /** It was open and is not any more. */
  onLost(link: ValidatorLink): void
}

/**
 * The stream to one validator. It packs queued transactions into frames, maps the references of
 * answers back to rows, and reconnects with exponential backoff until `close`.
 */
export class ValidatorLink {
  /** Its address may become known after the link was made. */
  target: Target
  /** As its last accepted welcome had it. */
  seat: Seat
  /** The first frame of the present connection, accepted or not. */
  welcome: StreamWelcome | null = null
  readonly #openStream: OpenStream
  readonly #listener: LinkListener
  #stream: ValidatorStream | null = null
  #isReady = false
  #isClosed = false
  #heardMs = 0
  /** Calls of `probe` since its last frame. */
  #silentProbes = 0
  #pauseMs = RECONNECT_MS_MIN
  #expectedUntilMs = 0
  #timer: NodeJS.Timeout | undefined
  /** The next frame; grows to what the link has needed, at most to a frame. */
  #frame = new Uint8Array(FRAME_BYTES_MIN)
  #queueBytes = 0
  #nextReference = 0
  #queueReference = 0
  readonly #rowOfReference = new Int32Array(REFERENCES).fill(NO_ROW)
  readonly #generationOfReference = new Uint32Array(REFERENCES)

  constructor(target: Target, openStream: OpenStream, listener: LinkListener) {
    this.target = target
    this.seat = target
    this.#openStream = openStream
    this.#listener = listener
  }

  /** The validator sent its welcome, and `accept` accepted it. */
  get isReady(): boolean {
    return this.#isReady
  }

  /** Ready, and the validator reads what it is sent. */
  get isTaking(): boolean {
    return this.#isReady && (this.#stream?.bufferedBytes() ?? 0) < BUFFERED_BYTES_MAX
  }

  /**
   * Taking, and the validator sent something lately: a paused validator keeps its connection and is
   * silent.
   */
  get isTalking(): boolean {
    return this.isTaking && performance.now() - this.#heardMs < SILENT_MS
  }

  /** Ready, and it has not left its probes unanswered. Its shard may stand still all the same. */
  get isAnswering(): boolean {
    return this.#isReady && this.#silentProbes <= PROBES_UNANSWERED_MAX + 1
  }

  /**
   * Called once a second. Asks a silent validator for the event of a height: even one that has no
   * such block says so.
   */
  probe(height: number): void {
    if (!this.#isReady || this.#silentProbes++ === 0) return
    if (this.#silentProbes > PROBES_BEFORE_RECONNECT) this.reject()
    else this.requestEvent(height)
  }

  /** `isExpected`: it is about to start, so the first tries follow each other without backoff. */
  connect(isExpected = false): void {
    if (isExpected) this.#expectedUntilMs = performance.now() + EXPECTED_WITHIN_MS
    this.#stream = this.#openStream(this.target, {
      onFrame: (frame) => {
        this.#silentProbes = 0
        if (frame.kind === 'welcome') this.welcome ??= frame
        if (frame.kind !== 'eventMissing') this.#heardMs = performance.now()
        if (!this.#isClosed) this.#listener.onFrame(this, frame)
      },
      onClosed: () => this.#onClosed(),
    })
  }

  /** The welcome came from the expected validator. */
  accept(seat: Seat = this.target): void {
    this.seat = seat
    this.#isReady = true
    this.#pauseMs = RECONNECT_MS_MIN
  }

  subscribe(detail: EventDetail, fromHeight: number): void {
    this.#stream?.subscribe(detail, fromHeight)
  }

  requestEvent(height: number): void {
    this.#stream?.requestEvent(height)
  }

  /** Puts a transaction into the next frame; the bytes may change after `flush` only. */
  enqueue(row: number, generation: number, bytes: Uint8Array): void {
    if (this.#queueBytes + bytes.length > FRAME_BYTES_MAX) this.flush()
    if (this.#queueBytes + bytes.length > this.#frame.length) this.#growFrame(bytes.length)
    if (this.#queueBytes === 0) this.#queueReference = this.#nextReference
    const slot = this.#nextReference % REFERENCES
    this.#rowOfReference[slot] = row
    this.#generationOfReference[slot] = generation
    this.#nextReference = (this.#nextReference + 1) >>> 0
    this.#frame.set(bytes, this.#queueBytes)
    this.#queueBytes += bytes.length
  }

  /** Sends what was queued as one frame. */
  flush(): void {
    if (this.#queueBytes === 0) return
    // The stream copies: the frame is free again when it returns.
    this.#stream?.submit(this.#queueReference, this.#frame.subarray(0, this.#queueBytes))
    this.#queueBytes = 0
  }

  /**
   * The row that a reference was given to, if that row still has the same generation; `NO_ROW`
   * else.
   */
  rowOf(reference: number, generations: ArrayLike<number>): number {
    const age = (this.#nextReference - reference) >>> 0
    const slot = reference % REFERENCES
    const row = age === 0 || age > REFERENCES ? NO_ROW : (this.#rowOfReference[slot] ?? NO_ROW)
    return row !== NO_ROW && generations[row] === this.#generationOfReference[slot] ? row : NO_ROW
  }

  /** Drops the connection; tries again later. */
  reject(): void {
    this.#stream?.close()
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    this.#stream?.close()
  }

  #onClosed(): void {
    const wasReady = this.#isReady
    this.#isReady = false
    this.#stream = null
    this.welcome = null
    this.#queueBytes = 0
    if (this.#isClosed) return
    this.#timer = setTimeout(() => this.connect(), this.#pauseMs)
    if (performance.now() >= this.#expectedUntilMs)
      this.#pauseMs = Math.min(RECONNECT_MS_MAX, this.#pauseMs * 2)
    if (wasReady) this.#listener.onLost(this)
  }

  #growFrame(by: number): void {
    const wanted = Math.max(this.#frame.length * 2, this.#queueBytes + by)
    const frame = new Uint8Array(wanted)
    frame.set(this.#frame.subarray(0, this.#queueBytes))
    this.#frame = frame
  }
}
