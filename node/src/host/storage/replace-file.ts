import { join } from 'node:path'
import type { FilePort } from './file-port.ts'

/** A file of a folder, and the name that it has while it is written. */
export interface ReplacedFile {
  readonly name: string
  readonly temporaryName: string
}

/**
 * Puts the bytes under a name, durably: after a crash it has what it had before, or all of them.
 */
export async function replaceFile(
  files: FilePort,
  folder: string,
  { name, temporaryName }: ReplacedFile,
  bytes: Uint8Array,
): Promise<void> {
  // Left by a crash. It is never gone on with: nobody knows what of it is on the disk.
  await removeIfThere(files, folder, temporaryName)
  const temporary = join(folder, temporaryName)
  const file = await files.open(temporary, 'create')
  try {
    await file.write([bytes], 0)
    await file.sync()
  } finally {
    await file.close()
  }
  await files.rename(temporary, join(folder, name))
  await files.syncFolder(folder)
}

/** Removes a file; returns false if there was none. */
export async function removeIfThere(
  files: FilePort,
  folder: string,
  name: string,
): Promise<boolean> {
  if (!(await files.list(folder)).includes(name)) return false
  await files.remove(join(folder, name))
  return true
}
