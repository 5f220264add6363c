/**
 * Part of R1: an honest proposer's choice of the acknowledged batches to order. This is the
 * project's policy and no rule of validity, so voters do not check it. See
 * protocol/docs/batches.md.
 */
import { must } from '../../primitives/errors.ts'
import { BATCHES_PER_BLOCK_MAX, type BatchReference } from '../../wire/block.ts'
import type { Replica } from '../replica.ts'
import { BatchOrder, type Ordering } from '../state/ordering.ts'
import { isInBatchWindow } from './batch-quota.ts'

/**
 * The queue of an author's batches that may be named next, and the author's bytes in the block so
 * far.
 */
class AuthorQueue {
  readonly isWasteful: boolean
  #ready: readonly BatchReference[]
  #bytes = 0

  constructor(ready: readonly BatchReference[], isWasteful: boolean) {
    this.#ready = ready
    this.isWasteful = isWasteful
  }

  get next(): BatchReference | undefined {
    return this.#ready[0]
  }

  /** The bytes of this author's batches that the block has so far. */
  get bytes(): number {
    return this.#bytes
  }

  take({ length }: BatchReference): void {
    this.#ready = this.#ready.slice(1)
    this.#bytes += length
  }

  /**
   * Leaves the author's remaining batches out of the proposal, because the next one would break a
   * rule.
   */
  close(): void {
    this.#ready = []
  }
}

/**
 * Chooses the batches of a proposal until they reach `bytesMax` bytes. The author with the fewest
 * bytes in the block is next, so all authors get the same share. Authors whose transactions mostly
 * have no effect get the space that the others leave. Each view begins with another author.
 */
export function chooseBatches(
  replica: Replica,
  ordering: Ordering,
  bytesMax: number,
): BatchReference[] {
  const authors = ordering.lastSequence.length
  const lines: AuthorQueue[] = []
  for (let turn = 0; turn < authors; turn++) {
    const author = (replica.view + turn) % authors
    const first = must(ordering.lastSequence[author], 'an author is a member') + 1
    if (replica.batches.digestsAt(author, first).length === 0) continue
    const ready = listReadyBatches(replica, author, first)
    lines.push(new AuthorQueue(ready, replica.standing.isWasteful(author)))
  }
  const order = new BatchOrder(ordering)
  const batches: BatchReference[] = []
  for (let left = bytesMax; left > 0 && batches.length < BATCHES_PER_BLOCK_MAX;) {
    const line = chooseNextQueue(lines)
    const choice = line?.next
    if (line === null || choice === undefined) break
    if (order.check(choice) !== null) {
      line.close()
      continue
    }
    order.take(choice)
    batches.push(choice)
    line.take(choice)
    left -= choice.length
  }
  return batches
}

function chooseNextQueue(lines: readonly AuthorQueue[]): AuthorQueue | null {
  let best: AuthorQueue | null = null
  for (const line of lines) {
    if (line.next === undefined) continue
    const isBetter =
      best === null ||
      (line.isWasteful === best.isWasteful ? line.bytes < best.bytes : best.isWasteful)
    if (isBetter) best = line
  }
  return best
}

/**
 * Lists an author's batches from sequence `first` on that are durable here and acknowledged by a
 * quorum, without a gap and within the quota.
 */
function listReadyBatches(replica: Replica, author: number, first: number): BatchReference[] {
  const { batches, batchAcks, parameters } = replica
  const ready: BatchReference[] = []
  for (let sequence = first; isInBatchWindow(replica, author, sequence); sequence++) {
    // mutant: batches-of-all
    const digest = batches
      .digestsAt(author, sequence)
      .find(
        (one) =>
          batches.isDurable(one) &&
          batchAcks.listAnnouncers(author, sequence, one).length >= parameters.quorum,
      )
    if (digest === undefined) break
    const { length } = must(batches.get(digest), 'a durable batch has an entry').signed.header
    ready.push({ author, sequence, length, digest })
  }
  return ready
}
