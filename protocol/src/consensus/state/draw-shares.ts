import type { Draw } from '../../membership/draw.ts'
import type { Hash } from '../../primitives/hash.ts'
import type { RootedShare } from '../../wire/draw-step.ts'
import type { LogRecord } from '../../wire/log-record.ts'

type ShareRecord = Extract<LogRecord, { kind: 'share' }>

/** A replica's part in the draws of shard 0. It outlasts epochs, as a draw may. */
export class DrawShares {
  /** By dealer: the latest share that it sent us, unchecked until a block names its root. */
  readonly offered = new Map<number, RootedShare>()
  /** By member: the latest shares that it revealed to us, unchecked until we propose. */
  readonly revealed = new Map<number, readonly RootedShare[]>()
  /** Our latest dealing, by seat. */
  dealt: { readonly context: Hash; readonly shares: readonly RootedShare[] } | null = null
  readonly #held = new Map<Hash, ShareRecord>()
  #draw: Draw | null = null

  /** The draw that runs after the executed block; null also until one is executed after a start. */
  get draw(): Draw | null {
    return this.#draw
  }

  /** The shares that our votes have promised, by root. */
  get held(): ReadonlyMap<Hash, ShareRecord> {
    return this.#held
  }

  hold(record: ShareRecord): void {
    const { root } = record.share
    if (record.height > (this.#held.get(root)?.height ?? 0)) this.#held.set(root, record)
  }

  /** Forgets the shares of dealings that can count no more. A stopped shard's draw only pauses. */
  onExecuted(height: number, draw: Draw | null, isStopped: boolean): void {
    this.#draw = isStopped ? null : draw
    for (const [root, record] of this.#held)
      if (record.height <= height && !draw?.dealings.some((dealing) => dealing.root === root))
        this.#held.delete(root)
  }
}
