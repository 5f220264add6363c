import { Random } from '@shardnet/protocol/primitives'
import { quorumOf } from '@shardnet/protocol/wire'
import type { FaultTargets } from '../faults/fault-targets.ts'
import type { CopyQuestion, Predecessor, ServedState } from './predecessor.ts'

const DELAY_MEAN_MS = 20
/** So that a wrong snapshot is complete before the first true one, if anything accepts it. */
const BYZANTINE_DELAY_MS = 0.1
const REMOVED_SHARE = 0.7

/**
 * How the validators of a successor reach those of its predecessor. In most worlds the predecessor
 * is removed as early as the operator may: when each new shard has a quorum with a snapshot.
 */
export class PredecessorLink {
  readonly #predecessor: Predecessor
  readonly #world: FaultTargets
  readonly #random: Random
  readonly #isToBeRemoved: boolean
  #isRemoved = false

  constructor(predecessor: Predecessor, world: FaultTargets) {
    this.#predecessor = predecessor
    this.#world = world
    this.#random = new Random(world.plan.seed, 'predecessor link')
    this.#isToBeRemoved = this.#random.chance(REMOVED_SHARE)
  }

  /** The answer to a standby's request, and when it arrives; null if none does. */
  ask(
    question: CopyQuestion,
    about: 'copy' | 'snapshot',
  ): (ServedState & { delayMs: number }) | null {
    const { to, asker, request } = question
    const { network, counts } = this.#world
    if (this.#isToBeRemoved && !this.#isRemoved && this.#isSuccessorReady()) {
      this.#isRemoved = true
      counts.add('reshard: predecessor gone before a validator had a state')
    }
    if (this.#isRemoved || this.#random.chance(network.plan.dropRate)) return null
    const served =
      about === 'copy'
        ? this.#predecessor.answerCopy(question)
        : this.#predecessor.answer(to, asker, request)
    if (served === null) return null
    if (!served.isByzantine) return { ...served, delayMs: this.#random.exponential(DELAY_MEAN_MS) }
    counts.add('reshard: answers of Byzantine servers')
    return { ...served, delayMs: BYZANTINE_DELAY_MS }
  }

  /** Byzantine validators say that they are ready. */
  #isSuccessorReady(): boolean {
    const { machines, plan, adversariesOf } = this.#world
    return machines.every((ofShard, shard) => {
      const ready = ofShard.filter(({ process }) => process?.snapshots.retention.files.length)
      return ready.length + adversariesOf(shard) >= quorumOf(plan.size)
    })
  }
}
