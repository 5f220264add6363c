import assert from 'node:assert/strict'
import type { ReplicaOptions } from '../../src/consensus/parameters.ts'
import type { Ledger } from '../../src/ledger/ledger.ts'
import { Configurations } from '../../src/membership/configurations.ts'
import type { Draw, DrawProgress } from '../../src/membership/draw.ts'
import { must } from '../../src/primitives/errors.ts'
import { blockHashOf } from '../../src/wire/block.ts'
import type { DrawStep } from '../../src/wire/draw-step.ts'
import { blockOf, genesisLedger } from '../ledger/support/world.ts'
import { Cluster, type Machine } from './cluster.ts'

/** A shard 0 whose replicas follow the draws of a real ledger, and keep their seats. */
export class DrawingCluster extends Cluster {
  readonly ledger: Ledger
  /** Of the final blocks. */
  readonly steps: { readonly proposer: number; readonly step: DrawStep }[] = []
  /** While true, the replicas are not told of a draw. */
  isDrawHidden = false
  readonly #progress = new Map<number, DrawProgress | null>()

  constructor(size: number, seed: number, { everyMs = 3_000, epochBlocks = 0 } = {}) {
    super(size, seed, [], { epochBlocks, epochBytes: 2 ** 30 })
    this.ledger = genesisLedger(0, 1, { reconfiguration: { everyMs, committeeSize: size } })
    for (const machine of this.machines) {
      const feed = machine.feed.bind(machine)
      machine.feed = (input) => {
        if (input.kind !== 'executed') return feed(input)
        while (this.ledger.height < input.height) this.#executeNext(machine)
        if (this.isDrawHidden) return feed(input)
        feed({ ...input, drawProgress: this.#progress.get(input.height) ?? null })
      }
    }
  }

  override optionsOf(self: number): ReplicaOptions {
    const options = super.optionsOf(self)
    return { ...options, configurations: new Configurations(options) }
  }

  /** Draws that have ended. */
  get drawn(): number {
    return this.ledger.roots.next?.number ?? 0
  }

  get draw(): Draw | null {
    const progress = this.ledger.drawProgress()
    return progress?.kind === 'drawing' ? progress.draw : null
  }

  /** Runs event by event, for two minutes at most; returns the milliseconds that it took. */
  until(isReached: () => boolean): number {
    const fromMs = this.nowMs
    while (!isReached()) assert(this.queue.runNext(fromMs + 120_000), String(isReached))
    return this.nowMs - fromMs
  }

  #executeNext({ committed, disk, replica }: Machine): void {
    const hash = must(committed[this.ledger.height], 'a final block')
    const logged = () => disk.flatMap((it) => (it.kind === 'proposal' ? [it.proposal] : []))
    const proposal =
      replica.blocks.get(hash)?.proposal ?? logged().find((it) => blockHashOf(it.header) === hash)
    const { header, body } = must(proposal, 'a final block is at hand')
    const draw = body.draw && { proposer: header.proposer, step: body.draw }
    if (draw) this.steps.push(draw)
    const parts = {
      timeMs: header.timeMs,
      isClosing: body.mark !== undefined,
      ...(draw && { draw }),
    }
    const block = blockOf(this.ledger, { ...parts, configuration: this.drawn })
    this.#progress.set(header.height, this.ledger.executeBlock(block).drawProgress)
  }
}
