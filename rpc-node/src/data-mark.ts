/**
 * The mark by which an observer notices that the data folder is no longer the one that it saw. The
 * file `mark` has a random id, and a count that rises at each start and once a minute. A folder
 * that was emptied or replaced gets another id, and an older copy has a lower count.
 */
import { randomUUID } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { nullIfMissing, writeFileDurably } from '@shardnet/node/config'
import { DataMark } from './description.ts'

/** The interval at which a running RPC node advances the mark. */
export const MARK_EVERY_MS = 60_000

/**
 * Raises the count in a folder's mark, or begins a new mark, and returns it once it is durable. It
 * reads the file each time, because the folder may be emptied while the RPC node runs.
 * @throws the error of a disk that is full or fails.
 */
export async function advanceDataMark(folder: string): Promise<DataMark> {
  const file = join(folder, 'mark')
  const text = await readFile(file, 'utf8').catch(nullIfMissing)
  const [id, count] = text?.trim().split(' ') ?? []
  const next = DataMark.safeParse({ id, count: Number(count) + 1 }).data
  const mark = next ?? { id: randomUUID(), count: 0 }
  await writeFileDurably(file, new TextEncoder().encode(`${mark.id} ${mark.count}\n`))
  return mark
}
