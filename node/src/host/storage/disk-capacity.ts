import { statfsSync } from 'node:fs'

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
