import type { Hash } from '@shardnet/protocol/primitives'
import {
  type BatchReference,
  blockHashOf,
  EMPTY_BODY,
  type ImportReference,
  IMPORTS_PER_BLOCK_MAX,
  type PeerMessage,
  type Proposal,
} from '@shardnet/protocol/wire'
import type { Forger } from './forger.ts'

/** Half of what an author may have under way: the parent's batches may not be final yet. */
const PLACES_OF_EACH_AUTHOR = 4
const FAR_TURNS = 2 ** 38
/** No chain reaches it. */
export const IMPOSSIBLE_HEIGHT = 2 ** 50

/**
 * Blocks whose references name true objects of another kind, so that voters ask for those and take
 * them past their limits.
 */
export class FalseReferences {
  readonly #forger: Forger
  /** What the blocks of the newest view name, by the hash that voters ask for. */
  readonly #named = new Map<Hash, () => PeerMessage>()
  #view = 0

  constructor(forger: Forger) {
    this.#forger = forger
  }

  /** The answer to a request for something that one of these blocks names; else null. */
  answerTo(message: PeerMessage): PeerMessage | null {
    if (message.kind !== 'fetchBatch' && message.kind !== 'fetchImport') return null
    return this.#named.get(message.digest)?.() ?? null
  }

  /**
   * Names long batches, all for one place of the proposer, as bundles and as the next batches of
   * the other authors.
   * @param lastSequences of each author, in the parent's chain.
   */
  secondBatches(honest: Proposal, lastSequences: readonly number[]): Proposal {
    const { epoch, proposer } = honest.header
    this.#begin(honest)
    const next = () => {
      const batch = this.#forger.longBatch(epoch, (lastSequences[proposer] ?? 0) + 1)
      this.#named.set(batch.digest, batch.message)
      return { digest: batch.digest, length: batch.signed.header.length }
    }
    const batches = lastSequences.flatMap((last, author) =>
      Array.from(
        { length: author === proposer ? 0 : PLACES_OF_EACH_AUTHOR },
        (_, at): BatchReference => ({ author, sequence: last + 1 + at, ...next() }),
      ),
    )
    const imports = asBundles(honest, () => next().digest)
    return this.#forger.proposal(honest, { imports, batches })
  }

  /** Names, as bundles, blocks of the proposer's own turns in a far future. */
  farBlocks(honest: Proposal, size: number): Proposal {
    this.#begin(honest)
    const imports = asBundles(honest, (at) => {
      const view = honest.header.view + size * (FAR_TURNS + at)
      const changes = { view, height: IMPOSSIBLE_HEIGHT }
      const proposal = this.#forger.proposal(honest, EMPTY_BODY, changes)
      const hash = blockHashOf(proposal.header)
      this.#named.set(hash, () => ({ kind: 'proposal', proposal }))
      return hash
    })
    return this.#forger.proposal(honest, { imports, batches: [] })
  }

  #begin({ header }: Proposal): void {
    if (header.view !== this.#view) this.#named.clear()
    this.#view = header.view
  }
}

/** As many bundles as a block may name, in a valid order: each only acknowledges one more. */
function asBundles({ header }: Proposal, digestAt: (at: number) => Hash): ImportReference[] {
  return Array.from({ length: IMPORTS_PER_BLOCK_MAX }, (_, at) => {
    return { source: header.shard, first: 0, count: 0, acknowledged: at + 1, digest: digestAt(at) }
  })
}
