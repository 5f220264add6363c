/** The header of a yamux frame that is about to be sent. */
export interface FrameHeader {
  readonly type: number
  readonly flag: number
  readonly streamID: number
  readonly length: number
}

const TYPE_WINDOW_UPDATE = 1

/**
 * Combines the small window updates of a stream into one frame, as yamux in Go does, so that not
 * every vote is answered by a frame. No sender waits for a withheld update: one that has used its
 * whole window has sent more than is ever withheld.
 */
export class WindowUpdates {
  readonly #bytesMin: number
  readonly #kept = new WeakMap<object, number>()

  /** @param bytesMin at most half of the smallest window */
  constructor(bytesMin: number) {
    this.#bytesMin = bytesMin
  }

  /**
   * Returns the header to send in place of `header`, or null to send nothing yet. Frames with a
   * flag open or close a stream, and are always sent.
   * @param stream the header's stream, under which the withheld bytes are counted.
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
