import { statfsSync } from 'node:fs'
import { SEGMENT_FULL_BYTES } from '@shardnet/protocol/log'

/**
 * Bytes by which a log may grow before its file system is full; 0 when that is unknown. Keeps back
 * what a start after a crash needs to write the last segment again.
 */
export function logCapacityBytes(folder: string): number {
  return Math.max(0, freeBytesOf(folder) - SEGMENT_FULL_BYTES)
}

/** What an unprivileged process can still write to the file system of a folder. */
export function freeBytesOf(folder: string): number {
  try {
    const { bavail, bsize } = statfsSync(folder)
    return bavail * bsize
  } catch {
    // A volume that is gone has no capacity; the log reports the error at its next write.
    return 0
  }
}
