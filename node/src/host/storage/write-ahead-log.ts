/**
 * The validator's write-ahead log in files (protocol/spec/log-format.md). A validator must not send
 * a vote before it is durable in the log, or after a crash it could contradict it. A sync for
 * each record would be too slow, so the log commits in groups: while one group is written and
 * synced, the next one gathers, and it is written only after that sync. So a crash can tear no
 * group but the last, and recovery relies on that when it looks for damage.
 *
 * A group that fails stops the log for good, because after a failed fsync nobody knows which bytes
 * are on the disk (Rebello et al., "Can Applications Recover from fsync Failures?", 2020).
 * `protocol/src/log` decides the layout of the bytes and which are torn, and this folder reads and
 * writes the log, through `file-port.ts`, for which tests substitute a disk that fails.
 * `recovery.ts` reads the log at a start and repairs its end, `shutdown-mark.ts` records an orderly
 * stop, `record-reader.ts` reads single records later, and `folder-lock.ts` locks the log's folder.
 *
 * `chain/opened-chain.ts` opens the log, and the runtime appends to it through its port.
 * `activate.ts` begins a new validator's log with the record that lets it vote.
 *
 * `data-folders.ts` names other files of the data folder. `state-store.ts` keeps a checkpoint of
 * the executed state in LevelDB, which is a cache and is not synced. `configuration-file.ts` keeps
 * the proofs of configurations.
 */
import { randomInt } from 'node:crypto'
import { performance } from 'node:perf_hooks'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import {
  type AppendMode,
  DEFERRED_MS_MAX,
  GROUP_PAYLOAD_BYTES_MAX,
  computeLogRecordBytes,
  formatLogSegmentName,
  LogError,
  countAppendsToWrite,
  LogTail,
  type PlannedGroup,
  NOTHING_RECOVERED,
  type RecoveredLog,
  type TornTail,
  type LoggedRecord,
  splitLogPosition,
} from '@shardnet/protocol/log'
import { must, mustHold, type Hash } from '@shardnet/protocol/primitives'
import type { FilePort, OpenFile } from './file-port.ts'
import { realFiles } from './real-files.ts'
import { RecordReader } from './record-reader.ts'
import { recoverLog, type LogFolder } from './recovery.ts'
import { writeShutdownMark } from './shutdown-mark.ts'
import { asLogError } from './disk-error.ts'

/** The size and sync time of one group of log records that became durable together, for metrics. */
export interface GroupSynced {
  readonly records: number
  readonly bytes: number
  /** The duration of the fdatasync of a group of log records, without their write. */
  readonly syncMs: number
}

/** The folder, network and options of a write-ahead log. */
export interface LogOptions {
  /** The log's own folder; made when it is missing. */
  readonly directory: string
  readonly networkId: Hash
  readonly onSync?: (group: GroupSynced) => void
  /** The file system; by default the real one. Tests pass one that fails. */
  readonly files?: FilePort
  /** The size at which a segment is full; `SEGMENT_FULL_BYTES` by default. */
  readonly segmentBytesMax?: number
}

/** A log that was just opened, and the records recovered from it. */
export interface OpenedLog {
  readonly log: WriteAheadLog
  /**
   * All records of the write-ahead log, in order. Read it to its end before the first `append`;
   * damage shows as a LogError there.
   */
  readonly recovered: AsyncIterable<LoggedRecord>
}

interface Append {
  readonly records: readonly Uint8Array[]
  readonly bytes: number
  readonly mode: AppendMode
  readonly resolve: (positions: readonly number[]) => void
  readonly reject: (error: LogError) => void
}

/** The write-ahead log of one validator, with group commit. A failed write stops it for good. */
export class WriteAheadLog {
  readonly #folder: LogFolder
  readonly #options: LogOptions
  readonly #reader: RecordReader
  readonly #unlock: () => Promise<void>
  #state: 'recovering' | 'open' | 'closed' = 'recovering'
  #failure: LogError | null = null
  #waiting: Append[] = []
  /**
   * The number of waiting appends to the log that have to be written now; the rest are deferred.
   */
  #dueCount = 0
  #waitingBytes = 0
  #lastAppend: Promise<unknown> = Promise.resolve()
  #draining: Promise<void> | null = null
  /** The timer after which deferred appends to the log are written. */
  #deferral: NodeJS.Timeout | undefined
  /** The file of the log segment that is being appended to. */
  #file: OpenFile | null = null
  #tail: LogTail
  #tornTail: TornTail | null = null

  private constructor(folder: LogFolder, options: LogOptions, unlock: () => Promise<void>) {
    this.#folder = folder
    this.#options = options
    this.#unlock = unlock
    this.#reader = new RecordReader(folder)
    this.#tail = this.#createTail(NOTHING_RECOVERED)
  }

  /**
   * Opens the log and locks its folder for this process.
   * @throws LogError `locked`, `inputOutput`.
   */
  static async open(options: LogOptions): Promise<OpenedLog> {
    const { directory, networkId, files = realFiles } = options
    try {
      await files.createFolder(directory)
      const unlock = await files.lock(directory)
      const log = new WriteAheadLog({ files, folder: directory, networkId }, options, unlock)
      return { log, recovered: log.#recover() }
    } catch (error) {
      throw asLogError(error, directory)
    }
  }

  /** Total size of the log's segment files, in bytes. */
  get bytesUsed(): number {
    return this.#tail.bytesUsed
  }

  /** The number of the segment that is being appended to; 0 before the first. */
  get segmentNumber(): number {
    return this.#tail.segmentNumber
  }

  /** The log's segments before the one that is being appended to, oldest first. */
  get earlier(): LogTail['earlier'] {
    return this.#tail.earlier
  }

  /** Bytes that were appended to the log and are not on disk yet. */
  get bytesWaiting(): number {
    return this.#waitingBytes
  }

  /** The cut-off write that recovery dropped, if there was one. */
  get tornTail(): TornTail | null {
    return this.#tornTail
  }

  /**
   * Appends records, all in one group and in this order, and resolves with their positions once
   * they are on disk. The bytes must not change until then.
   * @throws LogError if the log has failed or is closed. Nothing can be appended afterwards.
   */
  append(records: readonly Uint8Array[], mode: AppendMode = 'now'): Promise<readonly number[]> {
    mustHold(
      this.#state !== 'recovering',
      'what the log held is read to its end before the first append',
    )
    mustHold(records.length > 0, 'an append has records')
    let bytes = 0
    for (const record of records) bytes += computeLogRecordBytes(record)
    mustHold(bytes <= GROUP_PAYLOAD_BYTES_MAX, `an append of ${bytes} bytes fits into no segment`)
    if (this.#failure !== null) return Promise.reject(this.#failure)
    if (this.#state === 'closed')
      return Promise.reject(new LogError('closed', 'The log is closed.'))
    const { promise, resolve, reject } = Promise.withResolvers<readonly number[]>()
    this.#waiting.push({ records, bytes, mode, resolve, reject })
    this.#waitingBytes += bytes
    this.#lastAppend = promise
    if (mode === 'deferred') this.#deferral ??= setTimeout(() => this.#flush(), DEFERRED_MS_MAX)
    else this.#flush()
    return promise
  }

  /**
   * Writes deferred appends now, and resolves when everything appended so far is durable.
   * @throws LogError if the log has failed.
   */
  async synced(): Promise<void> {
    this.#flush()
    // Groups are written in order: with the last of them all are.
    await this.#lastAppend
  }

  /**
   * Reads the record at a position that `append` or recovery gave.
   * @throws LogError `damaged` when its checksum does not hold, `inputOutput`.
   */
  async read(position: number): Promise<Uint8Array> {
    if (this.#state === 'closed') throw new LogError('closed', 'The log is closed.')
    try {
      return await this.#reader.read(position)
    } catch (error) {
      if (splitLogPosition(position).segment < (this.earlier[0]?.number ?? this.segmentNumber))
        throw new LogError('pruned', 'The record was pruned.')
      throw asLogError(error, this.#folder.folder)
    }
  }

  /** Deletes the log's oldest segment, durably. @throws LogError `inputOutput`, `sync`. */
  async prune(): Promise<void> {
    const { files, folder } = this.#folder
    const { number } = must(this.earlier[0], 'the last segment is never pruned')
    this.#tail.onPruned()
    try {
      await files.remove(join(folder, formatLogSegmentName(number)))
      await files.syncFolder(folder)
      await this.#reader.forget(number)
    } catch (error) {
      throw asLogError(error, this.#folder.folder)
    }
  }

  /**
   * Writes the waiting appends, records a clean shutdown, and unlocks the folder. After a failure
   * no clean shutdown is recorded.
   */
  async close(): Promise<void> {
    if (this.#state === 'closed') return
    const wasOpen = this.#state === 'open'
    this.#state = 'closed'
    this.#flush()
    await this.#draining
    try {
      await this.#reader.close()
      await this.#file?.close()
      if (wasOpen && this.#failure === null) await this.#markEnd()
    } catch (error) {
      throw asLogError(error, this.#folder.folder)
    } finally {
      await this.#unlock()
    }
  }

  /**
   * Stops writing as a crash would: a group that is being written may reach the disk, those that
   * wait do not, and `close` records no clean shutdown. `append` and `synced` reject.
   */
  abandon(): void {
    const error = new LogError('closed', 'The log was abandoned.')
    this.#fail(error, [])
    this.#lastAppend = Promise.reject(error)
    this.#lastAppend.catch(() => {})
  }

  #markEnd(): Promise<void> {
    const { files, folder } = this.#folder
    return writeShutdownMark(files, folder, this.#tail.mark())
  }

  #createTail(recovered: RecoveredLog): LogTail {
    return new LogTail({ ...this.#options, checksum: crc32 }, recovered)
  }

  async *#recover(): AsyncGenerator<LoggedRecord> {
    const groups = recoverLog(this.#folder)
    try {
      let next = await groups.next()
      for (; next.done !== true; next = await groups.next()) yield* next.value
      await this.#start(next.value)
    } catch (error) {
      this.#failure = asLogError(error, this.#folder.folder)
      throw this.#failure
    } finally {
      // A reader that stops early leaves a file open otherwise.
      await groups.return(NOTHING_RECOVERED)
    }
  }

  async #start(recovered: RecoveredLog): Promise<void> {
    const { lastSegment, tornTail } = recovered
    this.#file = lastSegment === null ? null : await this.#open(lastSegment.header.number, 'write')
    this.#tail = this.#createTail(recovered)
    this.#tornTail = tornTail
    mustHold(this.#state === 'recovering', 'a log is recovered once, and not after it was closed')
    this.#state = 'open'
  }

  #open(segment: number, mode: 'write' | 'create'): Promise<OpenFile> {
    const { files, folder } = this.#folder
    return files.open(join(folder, formatLogSegmentName(segment)), mode)
  }

  /** Starts to write the log's waiting appends, deferred ones included. */
  #flush(): void {
    clearTimeout(this.#deferral)
    this.#deferral = undefined
    this.#dueCount = this.#waiting.length
    this.#draining ??= this.#drain()
  }

  /**
   * The one loop that writes appended records to the log; it runs while there is something to
   * write.
   */
  async #drain(): Promise<void> {
    // Everything that is appended in this turn of the event loop shares the first group.
    await Promise.resolve()
    while (this.#dueCount > 0) {
      const group = this.#waiting.splice(0, countAppendsToWrite(this.#waiting))
      this.#dueCount = Math.max(0, this.#dueCount - group.length)
      try {
        await this.#commit(group)
      } catch (error) {
        this.#fail(asLogError(error, this.#folder.folder), group)
      }
    }
    this.#draining = null
  }

  async #commit(group: readonly Append[]): Promise<void> {
    const records = group.flatMap((append) => append.records)
    const planned = this.#tail.plan(records, randomInt(2 ** 32), group[0]?.mode === 'newSegment')
    const file = await this.#ensureSegmentFile(planned)
    await file.write(planned.parts, planned.offset)
    const syncFrom = performance.now()
    await file.sync()
    const syncMs = performance.now() - syncFrom
    this.#tail.synced(planned)
    for (const { bytes } of group) this.#waitingBytes -= bytes
    this.#options.onSync?.({ records: records.length, bytes: planned.bytes, syncMs })
    resolveAll(group, planned.positions)
  }

  /**
   * Returns the open segment, or creates a new one, whose header and name are durable before its
   * first group is written.
   */
  async #ensureSegmentFile({ segment, newSegmentHeader }: PlannedGroup): Promise<OpenFile> {
    if (newSegmentHeader === null) return must(this.#file, 'the segment of the tail is open')
    const before = this.#file
    const file = await this.#open(segment, 'create')
    this.#file = file
    await before?.close()
    await file.write([newSegmentHeader], 0)
    await file.sync()
    await this.#folder.files.syncFolder(this.#folder.folder)
    return file
  }

  #fail(error: LogError, group: readonly Append[]): void {
    this.#failure = error
    const refused = [...group, ...this.#waiting]
    this.#waiting = []
    this.#dueCount = 0
    this.#waitingBytes = 0
    for (const append of refused) append.reject(error)
  }
}

function resolveAll(group: readonly Append[], positions: readonly number[]): void {
  let first = 0
  for (const append of group) {
    append.resolve(positions.slice(first, first + append.records.length))
    first += append.records.length
  }
  mustHold(first === positions.length, 'one position per record')
}
