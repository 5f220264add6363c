/** A moment of a shard, or the distance between two: in heights, and in monotonic milliseconds. */
interface Moment {
  readonly height: number
  readonly ms: number
}

interface Mark extends Moment {
  readonly end: number
}

/**
 * Maximum marks (a moment with the total of messages sent by then) per destination shard. Beyond it
 * every second mark is dropped, which makes the ages of outbox messages less precise.
 */
const MARKS_MAX = 1024

/**
 * Tracks the age of the oldest unacknowledged message to each shard, in heights of this shard and
 * in time, which goes on while the shard stalls. Ages restart with the process.
 */
export class OutboxAges {
  readonly #marks: Mark[][]

  constructor(shards: number) {
    this.#marks = Array.from({ length: shards }, () => [])
  }

  /**
   * Records the total of outbox messages sent to a destination shard, up to and including the block
   * that was executed `now`.
   */
  note(destination: number, now: Moment, end: number): void {
    const marks = this.#marks[destination] ?? []
    if (end === 0 || marks.at(-1)?.end === end) return
    marks.push({ end, ...now })
    if (marks.length > MARKS_MAX)
      // The first mark stays: it is the one that an age is read from.
      this.#marks[destination] = marks.filter((_, index) => index % 2 === 0)
  }

  /** The age of the oldest outbox message at or above `acknowledged`; 0 when there is none. */
  ageOf(destination: number, now: Moment, acknowledged: number): Moment {
    const marks = this.#marks[destination] ?? []
    while (marks[0] !== undefined && marks[0].end <= acknowledged) marks.shift()
    const [sent = now] = marks
    return { height: now.height - sent.height, ms: now.ms - sent.ms }
  }
}
