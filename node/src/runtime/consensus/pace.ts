import { BUSY_PAUSE_MS_MIN, type Input, STRETCHED_PAUSE_MS_MAX } from '@shardnet/protocol/consensus'

/** The pause between blocks, as a multiple of the time that one block costs. */
const REST_PER_COST = 16
/** The number of blocks whose median processor time sets the pause at light load. */
const SAMPLED_BLOCKS = 15
/**
 * The weight of the newest block in the average cost. It is small, because members that see the
 * same costs should come to the same pause, or batches miss their block.
 */
const NEWEST_WEIGHT = 0.05
/** The fraction of a machine's cores that all its validators together may use at light load. */
const MACHINE_SHARE = 0.62
/** The most cores that a validator's process is assumed to use, since it mostly has one thread. */
const PROCESS_CORES_MAX = 0.8
/** The cores that a validator may use however light the load is. */
const VALIDATOR_CORES_MIN = 0.115
/** The committee size from which those cores grow with it, as the cost of a block does. */
const SMALL_COMMITTEE = 8
/** The processor time that a validator may use for an ordered byte: 0.8 ms for a transfer. */
const CORE_SECONDS_PER_BYTE = 4.8e-6
/** The number of validators per core above which a machine counts as crowded. */
const CROWDED_PER_CORE = 4

/** The CPU budget of a process at light load, in cores, if its even share is `cores`. */
export function computeLightLoadCpuBudget(cores: number): number {
  return Math.min(PROCESS_CORES_MAX, MACHINE_SHARE * cores)
}

/**
 * The cores that a load is worth to one validator, however many its machine has. A few transactions
 * would otherwise take a block each, at many times the cost of a few milliseconds' wait.
 */
export function computeLoadCpuBudget(orderedBytesPerSecond: number, members: number): number {
  const least = VALIDATOR_CORES_MIN * Math.max(1, members / SMALL_COMMITTEE)
  return Math.max(least, CORE_SECONDS_PER_BYTE * orderedBytesPerSecond)
}

/** Whether a machine has too many validators per core, given the cores available to each. */
export function isMachineCrowded(coresEach: number): boolean {
  return coresEach < 1 / CROWDED_PER_CORE
}

/** The time spent on the messages of one member, in milliseconds. */
interface Spending {
  sinceBlockMs: number
  perBlockMs: number
}

/**
 * Computes the pause between blocks from the processor time that they cost here. A block costs the
 * same however little is in it, so a slow or crowded machine makes fewer and larger ones, and a
 * fast one makes them as often as the genesis allows.
 */
export class Pace {
  readonly #blockIntervalMs: number
  readonly #faultyMax: number
  readonly #members = new Map<number, Spending>()
  readonly #spentMs: number[] = []

  constructor(blockIntervalMs: number, faultyMax: number) {
    this.#blockIntervalMs = blockIntervalMs
    this.#faultyMax = faultyMax
  }

  /**
   * Records the milliseconds that consensus spent on a message of this member. It is elapsed time,
   * including waits for a core, since those make blocks late too.
   */
  spend(member: number, ms: number): void {
    const spending = this.#members.getOrInsertComputed(member, () => ({
      sinceBlockMs: 0,
      perBlockMs: 0,
    }))
    spending.sinceBlockMs += ms
  }

  /**
   * Records a committed block, for computing the pause between blocks. It takes the time in which
   * the processor budget earns the processor time used since the block before.
   */
  onBlock(spentMs: number): void {
    if (this.#spentMs.push(spentMs) > SAMPLED_BLOCKS) this.#spentMs.shift()
    for (const spending of this.#members.values()) {
      spending.perBlockMs += (spending.sinceBlockMs - spending.perBlockMs) * NEWEST_WEIGHT
      spending.sinceBlockMs = 0
    }
  }

  /**
   * The average milliseconds that this validator spends on members' consensus messages per block.
   * The f members that cost most count as much as the next one: Byzantine validators could slow the
   * shard down with messages that are a burden and no use.
   */
  get #costMs(): number {
    const costs = [...this.#members.values()].map(({ perBlockMs }) => perBlockMs)
    const most = costs.toSorted((a, b) => b - a)[this.#faultyMax] ?? 0
    return costs.reduce((sum, costMs) => sum + Math.min(costMs, most), 0)
  }

  /** The factor by which to lengthen the block interval of the genesis, 1 or more. */
  get stretch(): number {
    const pauseMs = Math.max(BUSY_PAUSE_MS_MIN, this.#costMs * REST_PER_COST)
    return this.#toStretch(Math.min(pauseMs, STRETCHED_PAUSE_MS_MAX))
  }

  /**
   * The factor for the block interval at light load, where blocks come as often as the processor
   * budget allows. The time used includes the work that clients and faulty members cause, so the
   * factor is at most `stretch`, except on a crowded machine.
   */
  lightStretch(isCrowded: boolean): number {
    const sorted = this.#spentMs.toSorted((a, b) => a - b)
    const longest = isCrowded ? this.#toStretch(STRETCHED_PAUSE_MS_MAX) : this.stretch
    return Math.min(longest, this.#toStretch(sorted[sorted.length >> 1] ?? 0))
  }

  #toStretch(pauseMs: number): number {
    return Math.max(1, pauseMs / Math.max(1, this.#blockIntervalMs))
  }
}

/**
 * Whether an input is a message of agreeing on a block: a proposal, vote, partial or certificate.
 * Only these cost less when blocks are fewer.
 */
export function isBlockMessage(input: Input): input is Extract<Input, { kind: 'message' }> {
  return (
    input.kind === 'message' &&
    ['proposal', 'vote', 'partial', 'certificate'].includes(input.message.kind)
  )
}
