import { crc32 } from 'node:zlib'
import {
  decodeMembershipFile,
  encodeMembershipFile,
  type MembershipFile,
} from '@shardnet/protocol/membership'
import type { StateChanges, StateEntry } from '@shardnet/protocol/ledger'
import type { Random } from '@shardnet/protocol/primitives'
import type { CopiedFiles, InheritedFiles } from '@shardnet/protocol/snapshot'
import type { Roots } from '@shardnet/protocol/wire'
import { Disk } from './disk.ts'

/** What a machine's disk has beside the log. */
export class StateFolder {
  /** Files by epoch. A folder of their own: a sync of the log's names does nothing for them. */
  readonly snapshots: Disk
  /** What a join has fetched so far; never synced. */
  pieces: Uint8Array[] = []
  /** What a successor's validator fetched, until it has a snapshot of its own. */
  inheritedFiles: CopiedFiles | InheritedFiles | null = null
  /** As in `inherited.json`. They go only with the log, whose first block depends on them. */
  inheritedRoots: Roots | null = null
  /** The file `configurations`, which also goes only with the log. */
  membership: Uint8Array = new Uint8Array(0)
  #checkpoint: { readonly height: number; readonly entries: Map<string, StateEntry> } | null = null
  readonly #random: Random

  constructor(random: Random) {
    this.#random = random
    this.snapshots = new Disk(random, () => {})
  }

  get checkpointHeight(): number | null {
    return this.#checkpoint?.height ?? null
  }

  /** The snapshots that a process sees, ascending. */
  files(): { readonly epoch: number; readonly bytes: number }[] {
    return this.snapshots.places().map(({ number, bytes }) => ({ epoch: number, bytes }))
  }

  /** Cuts off a torn end, as a start does. */
  loadMembership(): MembershipFile {
    const loaded = decodeMembershipFile(this.membership, crc32)
    this.membership = encodeMembershipFile(loaded, crc32)
    return loaded
  }

  loadCheckpoint(): StateEntry[] {
    return [...(this.#checkpoint?.entries.values() ?? [])]
  }

  /** The store applies a save whole or not at all. */
  saveCheckpoint({ height, puts, deletes }: StateChanges): void {
    const entries = this.#checkpoint?.entries ?? new Map<string, StateEntry>()
    for (const entry of puts) entries.set(textOf(entry.key), entry)
    for (const key of deletes) entries.delete(textOf(key))
    this.#checkpoint = { height, entries }
  }

  dropCheckpoint(): void {
    this.#checkpoint = null
  }

  cutPower(): ReturnType<Disk['cutPower']> {
    for (const piece of this.pieces)
      if (this.#random.chance(0.5)) piece.fill(0, this.#random.below(piece.length))
    return this.snapshots.cutPower()
  }

  /** As {@link Disk.copy}. */
  copy(): () => void {
    const { inheritedFiles, inheritedRoots, membership } = this
    const checkpoint = this.#checkpoint && {
      height: this.#checkpoint.height,
      entries: new Map(this.#checkpoint.entries),
    }
    const restoreSnapshots = this.snapshots.copy()
    return () => {
      restoreSnapshots()
      this.#checkpoint = checkpoint
      this.pieces = []
      this.inheritedFiles = inheritedFiles
      this.inheritedRoots = inheritedRoots
      this.membership = membership
    }
  }

  erase(): void {
    this.dropCheckpoint()
    this.snapshots.erase()
    this.pieces = []
    this.inheritedFiles = null
  }
}

function textOf(key: Uint8Array): string {
  return Buffer.from(key).toString('latin1')
}
