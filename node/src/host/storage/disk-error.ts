import { LogError } from '@shardnet/protocol/log'
import { Defect } from '@shardnet/protocol/primitives'
import { systemCodeOf } from '../../config/files.ts'

const DISK_FULL = new Set(['ENOSPC', 'EDQUOT', 'EFBIG'])

/** Converts an error of the file system into a LogError. A `Defect` is thrown unchanged. */
export function asLogError(error: unknown, folder: string): LogError {
  if (error instanceof LogError) return error
  if (error instanceof Defect) throw error
  const said = error instanceof Error ? error.message : String(error)
  const options = { cause: error }
  if (DISK_FULL.has(systemCodeOf(error))) {
    return new LogError(
      'diskFull',
      `${folder}: no space left for the log (${said}); free some and start the validator again.`,
      options,
    )
  }
  if (error instanceof Error && 'syscall' in error && /sync/.test(String(error.syscall))) {
    return new LogError(
      'sync',
      `${folder}: the disk did not confirm a write (${said}). What is on it is unknown, so the validator stops; check the disk, then start it again.`,
      options,
    )
  }
  return new LogError('inputOutput', `${folder}: the file system failed (${said}).`, options)
}
