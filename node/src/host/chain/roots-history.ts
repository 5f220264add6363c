import type { ExecutedRoots } from '@shardnet/protocol/consensus'
import type { StateEntry } from '@shardnet/protocol/ledger'
import { ByteWriter, ByteReader } from '@shardnet/protocol/primitives'
import { readRoots, writeRoots } from '@shardnet/protocol/wire'
import { entriesWithout } from '../storage/packed-entries.ts'

/**
 * First byte of the checkpoint entry that holds the history; the ledger's own entries start with
 * other bytes.
 */
const HISTORY_KEY = 0x72
/**
 * Number of heights kept. A header lags execution by only a few, so this covers all that a voter
 * may meet.
 */
const HEIGHTS_MAX = 64

/**
 * The roots of the last executed heights, kept with the checkpoint so that a restarted voter can
 * compare them again.
 */
export class RootsHistory {
  #entries: ExecutedRoots[] = []

  get entries(): readonly ExecutedRoots[] {
    return this.#entries
  }

  add(entry: ExecutedRoots): void {
    this.#entries.push(entry)
    if (this.#entries.length > HEIGHTS_MAX) this.#entries.shift()
  }

  /** Encodes the history as one entry of the checkpoint. */
  stored(): StateEntry {
    const writer = new ByteWriter(16 + this.#entries.length * 105)
    writer.list(this.#entries, (to, { height, roots }) => writeRoots(to.u64(height), roots))
    return { key: Uint8Array.of(HISTORY_KEY), value: writer.finish() }
  }

  /** Restores the history from a checkpoint's entries, and returns the other entries. */
  load(entries: Iterable<StateEntry>): Iterable<StateEntry> {
    const isHistory = ({ key }: StateEntry): boolean => key.length === 1 && key[0] === HISTORY_KEY
    for (const entry of entries) {
      // mutant: lost-roots
      if (!isHistory(entry)) continue
      this.#entries = new ByteReader(entry.value).list(HEIGHTS_MAX, (from) => ({
        height: from.u64(),
        roots: readRoots(from),
      }))
    }
    return entriesWithout(entries, isHistory)
  }
}
