import { isDeepStrictEqual } from 'node:util'
import type { TestnetDescription } from '../description.ts'
import type { Ports } from '../ports.ts'
import { type BlockListener, Network } from './network.ts'

/**
 * Keeps a `Network` for each running generation in the testnet's description, and chooses the one
 * that serves. A successor has a block only after its predecessor has decided for it, so it serves
 * as soon as each of its shards has a confirmed one. The description says so later, in a cluster by
 * the time that the operator and the kubelet take.
 */
export class Networks {
  /** The running generations, oldest first. */
  all: readonly Network[] = []
  /** The generation that serves; undefined before the testnet has one. */
  serving: Network | undefined
  readonly #listener: BlockListener
  readonly #ports: Ports
  #description: TestnetDescription | null = null

  constructor(listener: BlockListener, ports: Ports) {
    this.#listener = listener
    this.#ports = ports
  }

  /**
   * The ids of the networks that are known to have the serving one's ledger: its running successor,
   * itself and its predecessors. Other networks have a ledger that was discarded, or may have.
   */
  get ledger(): string[] {
    const findPredecessor = (id: string) => this.#ports.archive.get(id)?.genesis.predecessor
    const { serving } = this
    if (serving === undefined) return []
    const ids: string[] = this.all.flatMap(({ id }) =>
      findPredecessor(id) === serving.id ? id : [],
    )
    for (let id: string | undefined = serving.id; id !== undefined; id = findPredecessor(id))
      ids.push(id)
    return ids
  }

  /** Whether `ledger` goes back to the first network, so that all others were discarded. */
  get isLedgerComplete(): boolean {
    return this.#ports.archive.get(this.ledger.at(-1) ?? '') !== undefined
  }

  /** The running successor of the serving generation; undefined if there is none. */
  get successor(): Network | undefined {
    const { serving } = this
    const { archive } = this.#ports
    return (
      serving && this.all.findLast(({ id }) => archive.get(id)?.genesis.predecessor === serving.id)
    )
  }

  /** Applies the testnet's current description, and keeps following each generation's blocks. */
  tick(description: TestnetDescription): void {
    if (description !== this.#description) this.#update(description)
    if (this.successor?.hasBlocks === true) this.serving = this.successor
    for (const network of this.all) network.tick()
  }

  close(): void {
    for (const network of this.all) network.close()
  }

  #update(description: TestnetDescription): void {
    const before = this.all
    this.#description = description
    this.all = description.networks
      .toSorted((a, b) => a.generation - b.generation)
      .map(
        (each) =>
          before.find((network) => isDeepStrictEqual(each, network.description)) ??
          new Network(each, this.#listener, this.#ports),
      )
    for (const network of before) if (!this.all.includes(network)) network.close()
    const described = this.all.find((each) => each.description.generation === description.serving)
    const present = this.all.find(({ id }) => id === this.serving?.id)
    const predecessor = this.#ports.archive.get(present?.id)?.genesis.predecessor
    this.serving = described !== undefined && predecessor === described.id ? present : described
  }
}
