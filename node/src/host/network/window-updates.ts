/** The header of a yamux frame that is about to be sent. */
export interface FrameHeader {
  readonly type: number
  readonly flag: number
  readonly streamID: number
  readonly length: number
}

const TYPE_WINDOW_UPDATE = 1

/**
 * Keeps back what a stream's sender may send again until it is worth a frame, as yamux in Go does.
 * The muxer gives it back after each frame that it takes, so that every vote was answered by a
 * frame of its own. Who has used up its whole window has sent more than is ever kept back: nobody
 * waits for it.
 */
export class WindowUpdates {
  readonly #bytesMin: number
  readonly #kept = new WeakMap<object, number>()

  /** @param bytesMin at most half of the smallest window */
  constructor(bytesMin: number) {
    this.#bytesMin = bytesMin
  }

  /**
   * The header of what is to be sent for it; null for nothing yet. Frames with a flag open or end a
   * stream and always go.
   * @param stream the header's stream; what is kept for it goes with this object.
   */
  next(header: FrameHeader, stream: object): FrameHeader | null {
    const { type, flag, length } = header
    if (type !== TYPE_WINDOW_UPDATE || flag !== 0) return header
    const bytes = length + (this.#kept.get(stream) ?? 0)
    const isKept = bytes < this.#bytesMin
    this.#kept.set(stream, isKept ? bytes : 0)
    return isKept ? null : { ...header, length: bytes }
  }
}
