import type { Seating } from '@shardnet/node/follow'
import { type CommitEvent, proposerOf, seatName } from '@shardnet/protocol/wire'
import { type Reconfiguration, RECONFIGURATIONS_MAX } from '../../result/reconfiguration-shape.ts'
import type { LoadFigures } from '../../result/result.ts'

type Event = Pick<CommitEvent, 'shard' | 'view' | 'configuration' | 'batches'>
type Seats = Pick<Seating, 'describeDraw' | 'membersOf'>

/**
 * The longest wait, after a reconfiguration, for the first proposal of a committee's new member.
 * Later gaps between blocks are not blamed on it, since it may be dead.
 */
const ARRIVAL_MS_MAX = 30_000

/** The progress of one shard through its reconfigurations. */
interface ShardProgress {
  configuration: number
  /** When the shard's last block with transactions was confirmed. */
  orderedMs: number | null
  /** The reconfigurations for which this shard's pause between blocks is still being measured. */
  open: Reconfiguration[]
  /** The seats whose new holders have not proposed a block since a reconfiguration. */
  arriving: Set<number>
}

/**
 * Finds the reconfigurations of one network, and their pauses, in its confirmed events. A shard may
 * stall at any time until its newcomers vote. Events show no votes, so the pause is the longest gap
 * between blocks with transactions until each newcomer has proposed a block.
 */
export class ReconfigurationLog {
  /** The changes of the committees, which tell whom a fault took from a shard. */
  readonly committees: NonNullable<LoadFigures['committees']> = []
  /** The last recorded members of each shard. */
  readonly #members = new Map<number, readonly number[]>()
  readonly #shards: number
  readonly #seating: Seats
  readonly #courses = new Map<number, ShardProgress>()
  readonly #byNumber = new Map<number, Reconfiguration>()

  constructor(shards: number, seating: Seats) {
    this.#shards = shards
    this.#seating = seating
  }

  get all(): Reconfiguration[] {
    return [...this.#byNumber.values()]
  }

  onEvent({ shard, view, configuration, batches }: Event, nowMs: number): void {
    // A shard may confirm no block at all, so the first event stands for every shard.
    if (this.#courses.size === 0)
      for (let each = 0; each < this.#shards; each++) this.#recordSeats(each, configuration, nowMs)
    if (configuration !== this.#courses.get(shard)?.configuration)
      this.#recordSeats(shard, configuration, nowMs)
    const course = this.#courses.get(shard) ?? {
      configuration,
      orderedMs: null,
      open: [],
      arriving: new Set(),
    }
    this.#courses.set(shard, course)
    const members = this.#seating.membersOf(shard, configuration) ?? []
    if (configuration > course.configuration) {
      const before = this.#seating.membersOf(shard, course.configuration) ?? []
      const entry = this.#ensureEntry(configuration, nowMs)
      course.configuration = configuration
      course.arriving = new Set(members.keys().filter((seat) => members[seat] !== before[seat]))
      course.open = course.open.filter(({ pausesMs }) => pausesMs[shard] === null)
      if (entry !== undefined) course.open.push(entry)
    }
    course.arriving.delete(proposerOf(view, members.length))
    if (batches.length === 0) return
    const { orderedMs } = course
    if (orderedMs !== null)
      for (const { pausesMs } of course.open)
        pausesMs[shard] = Math.max(pausesMs[shard] ?? 0, nowMs - orderedMs)
    if (course.arriving.size === 0 || orderedMs === null) course.open = []
    course.open = course.open.filter(({ atMs }) => nowMs - atMs < ARRIVAL_MS_MAX)
    course.orderedMs = nowMs
  }

  #recordSeats(shard: number, configuration: number, atMs: number): void {
    const members = this.#seating.membersOf(shard, configuration) ?? []
    const size = members.length
    const before = this.#members.get(shard)
    if (members.every((member, seat) => member === (before?.[seat] ?? shard * size + seat))) return
    const nameOf = (member: number) =>
      seatName({ shard: Math.floor(member / size), validator: member % size })
    this.committees.push({ atMs, shard, members: members.map(nameOf) })
    this.#members.set(shard, members)
  }

  #ensureEntry(configuration: number, atMs: number): Reconfiguration | undefined {
    if (!this.#byNumber.has(configuration) && this.#byNumber.size < RECONFIGURATIONS_MAX) {
      const pausesMs = Array.from({ length: this.#shards }, () => null)
      const draw = this.#seating.describeDraw(configuration)
      this.#byNumber.set(configuration, { configuration, ...draw, atMs, pausesMs })
    }
    return this.#byNumber.get(configuration)
  }
}
