import type { ChainRow, ChainTransaction } from '../views.ts'
import { BlockView } from './eth/block-view.ts'
import { decodeHeader } from './eth/decoding.ts'
import type { StoredBlock } from './ports.ts'

const NEWEST_MAX = 8
const WINDOW_SECONDS = 10

/** What the page shows of a chain's recent blocks. One overview serves all open pages. */
export class ChainActivity {
  /** The blocks with transactions since the last report. */
  #blocks: StoredBlock[] = []
  #gas: { readonly timeMs: number; readonly used: number }[] = []
  #newest: readonly ChainTransaction[] = []

  add(block: StoredBlock): void {
    if (block.transactions.length === 0) return
    const { timestamp, gasUsed } = decodeHeader(block.header)
    this.#gas.push({ timeMs: 1_000 * Number(timestamp), used: Number(gasUsed) })
    this.#blocks = [...this.#blocks, block].slice(-NEWEST_MAX)
  }

  /** The chain's gas per second and its newest transactions, the only ones that are decoded. */
  report(nowMs: number): Pick<ChainRow, 'gasPerSecond' | 'newest'> {
    const fresh = newestIn(this.#blocks).take(NEWEST_MAX)
    this.#newest = [...fresh, ...this.#newest].slice(0, NEWEST_MAX)
    this.#blocks = []
    this.#gas = this.#gas.filter(({ timeMs }) => timeMs > nowMs - 1_000 * WINDOW_SECONDS)
    const gas = this.#gas.reduce((sum, { used }) => sum + used, 0)
    return { gasPerSecond: gas / WINDOW_SECONDS, newest: this.#newest }
  }
}

function* newestIn(blocks: readonly StoredBlock[]): Generator<ChainTransaction> {
  for (const block of blocks.toReversed()) {
    const view = new BlockView(block)
    const timeMs = 1_000 * Number(decodeHeader(block.header).timestamp)
    for (let index = view.count - 1; index >= 0; index--) yield { ...view.summaryAt(index), timeMs }
  }
}
