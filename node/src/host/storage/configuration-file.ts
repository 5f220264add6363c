import { open } from 'node:fs/promises'
import { crc32 } from 'node:zlib'
import {
  decodeMembershipFile,
  encodeMembershipFile,
  type MembershipFile,
} from '@shardnet/protocol/membership'
import type { GenesisTrust } from '@shardnet/client/proofs'
import { LogError } from '@shardnet/protocol/log'
import { checkEpochLink } from '@shardnet/protocol/wire'
import { dataFoldersOf } from './data-folders.ts'
import { loadDataFile, saveDataFile } from './data-file.ts'
import { asLogError } from './disk-error.ts'

/** The file `configurations` of a data folder. Methods throw a LogError when the disk fails. */
export class ConfigurationFile {
  readonly #path: string

  constructor(dataDirectory: string) {
    this.#path = dataFoldersOf(dataDirectory).configurations
  }

  /** Only reads, so the validator may run. A missing file is an empty one. */
  async load(): Promise<MembershipFile> {
    const bytes = (await loadDataFile(this.#path)) ?? new Uint8Array(0)
    return decodeMembershipFile(bytes, crc32)
  }

  /**
   * Adds what was loaded to a trust that has only its genesis. Each entry was verified before it
   * was written, so the last proof and the link are enough to show that the file is this network's.
   */
  restore({ configurations: proofs, link }: MembershipFile, trust: GenesisTrust): void {
    const { configurations, verifyAggregate } = trust
    const foreign = () =>
      new LogError('otherNetwork', `${this.#path}: this file is of another network; move it away.`)
    for (const proof of proofs) {
      if (!configurations.isNext(proof)) throw foreign()
      if (proof === proofs.at(-1) && configurations.check(proof, verifyAggregate) !== null)
        throw foreign()
      configurations.add(proof)
    }
    if (link !== null && checkEpochLink(link, link.header.shard, trust) !== null) throw foreign()
  }

  /**
   * Rewrites the file durably, since what was read may be torn or unsynced. Call it under the log's
   * lock and before the first `append`.
   */
  replace(content: MembershipFile): Promise<void> {
    return saveDataFile(this.#path, encodeMembershipFile(content, crc32))
  }

  /** Resolves when the entries are durable. One call at a time. */
  async append(entries: MembershipFile): Promise<void> {
    try {
      await using file = await open(this.#path, 'a')
      await file.appendFile(encodeMembershipFile(entries, crc32))
      await file.datasync()
    } catch (error) {
      throw asLogError(error, this.#path)
    }
  }
}
