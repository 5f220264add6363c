import type { LoadResult } from '@shardnet/load-generator'
import { systemCodeOf } from '@shardnet/node/config'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { reportsHome } from '../process/place.ts'
import { EARLIER, isReportFile } from './report-files.ts'

/** A stored result; null if it cannot be read, and then `problem` says why. */
export interface StoredResult {
  readonly result: LoadResult | null
  readonly problem?: string
}

/** A report on the disk. */
export interface StoredReport extends StoredResult {
  readonly name: string
  readonly folder: string
  readonly bytes: number
}

/** Lists all reports in the reports folder with their results, oldest first. */
export async function listReports(): Promise<readonly StoredReport[]> {
  const home = reportsHome()
  if (!existsSync(home)) return []
  const names = (await readdir(home))
    .filter((name) => !name.startsWith(EARLIER) && isReportFolder(join(home, name)))
    .toSorted()
  return Promise.all(
    names.map(async (name) => {
      const folder = join(home, name)
      return {
        name,
        folder,
        bytes: measureFolderBytes(folder),
        ...(await readStoredResult(folder)),
      }
    }),
  )
}

/** Whether shardnet wrote the result.json of this folder. */
export function isReportFolder(folder: string): boolean {
  const file = join(folder, 'result.json')
  return existsSync(file) && isReportFile(file)
}

/** Reads a folder's `result.json`. */
export async function readStoredResult(folder: string): Promise<StoredResult> {
  const { describeResultRefusal, parseStoredResult } = await import('@shardnet/load-generator')
  const file = join(folder, 'result.json')
  try {
    const reading = parseStoredResult(await readFile(file, 'utf8'))
    if (reading.kind === 'read') return { result: reading.result }
    return { result: null, problem: `${file}: ${describeResultRefusal(reading)}.` }
  } catch (error) {
    const code = systemCodeOf(error)
    if (code === '') throw error
    return { result: null, problem: `${file}: expected a readable file, got ${code}.` }
  }
}
