import type { Seating } from '@shardnet/node/follow'
import type { CommitEvent } from '@shardnet/protocol/wire'
import { type Reconfiguration, RECONFIGURATIONS_MAX } from '../../result/reconfiguration-shape.ts'

type Event = Pick<CommitEvent, 'shard' | 'configuration' | 'batches'>

/** What is known of one shard. */
interface Course {
  configuration: number
  /** When its last block with transactions was confirmed. */
  orderedMs: number | null
  /** The reconfigurations since then. */
  open: Reconfiguration[]
}

/** Finds the reconfigurations of one network, and their pauses, in its confirmed events. */
export class ReconfigurationLog {
  readonly #shards: number
  readonly #seating: Pick<Seating, 'drawOf'>
  readonly #courses = new Map<number, Course>()
  readonly #byNumber = new Map<number, Reconfiguration>()

  constructor(shards: number, seating: Pick<Seating, 'drawOf'>) {
    this.#shards = shards
    this.#seating = seating
  }

  get all(): Reconfiguration[] {
    return [...this.#byNumber.values()]
  }

  onEvent({ shard, configuration, batches }: Event, nowMs: number): void {
    const course = this.#courses.get(shard) ?? { configuration, orderedMs: null, open: [] }
    this.#courses.set(shard, course)
    if (configuration > course.configuration) {
      course.configuration = configuration
      const entry = this.#entryOf(configuration, nowMs)
      if (entry !== undefined) course.open.push(entry)
    }
    if (batches.length === 0) return
    const { orderedMs } = course
    for (const { pausesMs } of course.open.splice(0))
      pausesMs[shard] = orderedMs === null ? null : nowMs - orderedMs
    course.orderedMs = nowMs
  }

  #entryOf(configuration: number, atMs: number): Reconfiguration | undefined {
    if (!this.#byNumber.has(configuration) && this.#byNumber.size < RECONFIGURATIONS_MAX) {
      const pausesMs = Array.from({ length: this.#shards }, () => null)
      const draw = this.#seating.drawOf(configuration)
      this.#byNumber.set(configuration, { configuration, ...draw, atMs, pausesMs })
    }
    return this.#byNumber.get(configuration)
  }
}
