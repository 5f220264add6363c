import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { FormatError } from '@shardnet/protocol/primitives'
import type { EpochLink, Roots } from '@shardnet/protocol/wire'
import type { FindingLog, Owner } from '../findings/finding-log.ts'
import { isSystemError } from './log-reader.ts'
import type { ShardRules } from '../formats/network.ts'
import { Replay } from '../replay/replay.ts'
import { loadSnapshot, readSnapshotShard } from './snapshot-reader.ts'

/**
 * A snapshot file whose state has the roots in its epoch link. The link's certificate is not
 * verified yet.
 */
export interface SnapshotFile {
  readonly file: string
  readonly link: EpochLink
}

/** Hashes the snapshots of one shard's folders against their links, each distinct state once. */
export class SnapshotCheck {
  readonly #rules: ShardRules
  readonly #findings: FindingLog
  readonly #roots = new Map<string, Roots>()

  constructor(rules: ShardRules, findings: FindingLog) {
    this.#rules = rules
    this.#findings = findings
  }

  /**
   * Returns the valid snapshots of a data folder, and reports the others as findings.
   * @param isMoving whether the owner may still have snapshots of its former shard.
   */
  checkFolder(dataDirectory: string, owner: Owner, isMoving: boolean): readonly SnapshotFile[] {
    const folder = join(dataDirectory, 'snapshot')
    if (!existsSync(folder)) return []
    return this.#attempt(owner, 'snapshot', () => readdirSync(folder))
      .filter((name) => /^\d{8}\.state$/.test(name))
      .flatMap((name) =>
        this.#attempt(owner, `snapshot/${name}`, () => {
          const file = join(folder, name)
          return isMoving && readSnapshotShard(file) !== owner.shard ? [] : [this.#check(file)]
        }),
      )
  }

  #check(file: string): SnapshotFile {
    const snapshot = loadSnapshot(file, this.#rules)
    const { link, digest } = snapshot
    const own = this.#roots.getOrInsertComputed(digest, () =>
      new Replay(this.#rules, {}, snapshot).roots(),
    )
    for (const root of ['state', 'outbox'] as const) {
      const named = link.header.executed.roots[root]
      if (own[root] !== named)
        throw new FormatError(`its ${root} root is ${own[root]}, but its epoch link has ${named}`)
    }
    return { file, link }
  }

  #attempt<Item>(owner: Owner, name: string, read: () => Item[]): Item[] {
    try {
      return read()
    } catch (error) {
      if (!(error instanceof FormatError) && !isSystemError(error)) throw error
      const message = `${name}: ${error.message}`
      this.#findings.add({ code: 'snapshotWrong', ...owner, message })
      return []
    }
  }
}
