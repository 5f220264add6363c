import { basename } from 'node:path'
import { decodeWith } from '@shardnet/protocol/primitives'
import { readLogRecord, type EpochStart } from '@shardnet/protocol/wire'
import { PartReading, type FolderSinks, type PartFacts } from './log-part.ts'
import { readLog, type RecordLocation } from './log-reader.ts'
import type { FindingCode } from './report.ts'
import type { ShardRecords } from './shard-records.ts'
import type { SnapshotFile } from './snapshot-check.ts'

/** The path of a validator's data folder, and the seat that it belongs to. */
export interface ValidatorFolder {
  readonly shard: number
  readonly validator: number
  readonly dataDirectory: string
}

/** What one validator's folder says about itself. */
export interface FolderFacts {
  readonly validator: number
  /** Ascending by epoch. Pruning takes the first ones, and a join skips some. */
  readonly parts: readonly PartFacts[]
  readonly snapshots: readonly SnapshotFile[]
}

/** Reads a folder's log once, in order, and its snapshots. */
export async function readFolder(
  { validator, dataDirectory }: ValidatorFolder,
  records: ShardRecords,
  sinks: FolderSinks,
): Promise<FolderFacts> {
  const reading = new FolderReading(validator, records, sinks)
  const log = await readLog(dataDirectory, records.rules.networkId, (bytes, place) =>
    reading.take(bytes, place),
  )
  const { checked } = sinks.findings
  checked.folders += 1
  checked.logBytes += log.bytes
  checked.groups += log.groups
  checked.records += log.records
  checked.tornBytes += log.tornBytes
  if (log.problem !== null) reading.reportUnreadable(log.problem.code, log.problem.message)
  else if (log.isPruned && reading.parts().length === 0)
    reading.reportUnreadable('logDamaged', 'the first segments are gone, and no epoch starts later')
  const snapshots = records.snapshots.checkFolder(dataDirectory, validator)
  for (const { link } of snapshots) records.addLink(link, validator)
  return { validator, parts: reading.parts(), snapshots }
}

/** Divides a log into its parts. */
class FolderReading {
  readonly #validator: number
  readonly #records: ShardRecords
  readonly #sinks: FolderSinks
  readonly #parts: PartReading[] = []
  #epoch = 0
  #recordCount = 0
  #isReadable = true

  constructor(validator: number, records: ShardRecords, sinks: FolderSinks) {
    this.#validator = validator
    this.#records = records
    this.#sinks = sinks
  }

  parts(): readonly PartFacts[] {
    return this.#parts.map((part) => part.facts(this.#isReadable))
  }

  reportUnreadable(code: FindingCode, message: string): void {
    this.#isReadable = false
    this.#report(code, message)
  }

  take(bytes: Buffer, place: RecordLocation): Promise<void> | undefined {
    const decoded = decodeWith(bytes, readLogRecord)
    this.#recordCount += 1
    if (decoded.kind === 'malformed') {
      this.reportUnreadable('recordMalformed', `record ${this.#recordCount}: ${decoded.reason}`)
      return undefined
    }
    const record = decoded.value
    if (record.kind === 'epochStart' || record.kind === 'link') {
      this.#records.addLink(record.link, this.#validator)
      if (record.kind === 'epochStart') this.#takeStart(record)
      return undefined
    }
    // In any other segment, what lies before the first epoch start is left over from pruning.
    if (this.#parts.length === 0 && basename(place.file) === '00000001.log') this.#begin(0, null)
    return this.#parts.at(-1)?.take(record, bytes, place)
  }

  #takeStart(start: EpochStart): void {
    const epoch = start.link.header.epoch + 1
    if (epoch > this.#epoch) this.#begin(epoch, start)
    // The part goes on, so that votes which the validator forgot here still count against it.
    else this.#report('epochStartWrong', `epoch ${epoch} starts in epoch ${this.#epoch}`)
  }

  #begin(epoch: number, start: EpochStart | null): void {
    this.#epoch = epoch
    this.#parts.push(new PartReading(this.#validator, start, this.#records.at(epoch), this.#sinks))
  }

  #report(code: FindingCode, message: string): void {
    const { shard } = this.#records.rules
    this.#sinks.findings.add({ code, shard, validator: this.#validator, message })
  }
}
