import { basename } from 'node:path'
import { decodeWith } from '@shardnet/protocol/primitives'
import { readLogRecord, type EpochStart } from '@shardnet/protocol/wire'
import { readInheritedNote, type InheritedNote } from './inherited-note.ts'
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
  /** Null unless it is a successor's validator that took its state from the predecessor. */
  readonly inherited: InheritedNote | null
  /** False while a successor's validator stands by. */
  readonly hasStarted: boolean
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
  checked.logBytes += log.bytes
  checked.groups += log.groups
  checked.records += log.records
  checked.tornBytes += log.tornBytes
  const snapshots = records.snapshots.checkFolder(dataDirectory, validator)
  // A successor's validator has no log before it has a state.
  const mayLackLog = records.rules.isSuccessor && log.isAbsent && snapshots.length === 0
  if (!mayLackLog) checked.folders += 1
  if (log.problem !== null && !mayLackLog)
    reading.reportUnreadable(log.problem.code, log.problem.message)
  else if (log.isPruned && reading.parts().length === 0)
    reading.reportUnreadable('logDamaged', 'the first segments are gone, and no epoch starts later')
  for (const { link } of snapshots) records.addLink(link, validator)
  const note = records.rules.isSuccessor ? readInheritedNote(dataDirectory) : null
  const { shard } = records.rules
  if (typeof note === 'string')
    sinks.findings.add({ code: 'folderUnreadable', shard, validator, message: note })
  const parts = reading.parts()
  const hasLogged = parts.some((part) => part.epoch > 0 || part.history.length > 0)
  const hasStarted = hasLogged || snapshots.length > 0 || note !== null
  return {
    validator,
    parts,
    snapshots,
    inherited: typeof note === 'string' ? null : note,
    hasStarted,
  }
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
