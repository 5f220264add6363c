import type { LogRecord } from '@shardnet/protocol/wire'

/** Records that follow each other in the log of one epoch. */
export interface PartRecords {
  readonly epoch: number
  readonly records: readonly LogRecord[]
}

/** Cuts records in front of each epoch start; those before the first one are of `epoch`. */
export function splitByEpoch(records: readonly LogRecord[], epoch: number): PartRecords[] {
  const parts = [{ epoch, records: [] as LogRecord[] }]
  for (const record of records) {
    if (record.kind === 'epochStart')
      parts.push({ epoch: record.link.header.epoch + 1, records: [] })
    parts.at(-1)?.records.push(record)
  }
  return parts.filter((part) => part.records.length > 0)
}
