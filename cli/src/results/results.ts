/**
 * A report on the disk is a folder with `result.json`, `report.html`, `summary.md` and `junit.xml`.
 * A run may add `faults.yaml`, `logs/`, and `rerun.yaml` with `rerun/` (`rerun-plan.ts`). This file
 * takes the caller's folder or makes one named by the time, writes the files, and maps a result to
 * its exit code. `../backends/run.ts`, sweeps and `shardnet report` call it. The result's format
 * and the page come from the load generator.
 *
 * `--out` may name a folder in which the user has files of the same names. So `report-files.ts`
 * tells by a file's first bytes whether shardnet wrote it, and refuses to replace or remove one
 * with other content. `earlier-outputs.ts` moves an earlier report aside before a run, and
 * `stored-reports.ts` lists and reads the reports that are kept.
 */

import type { LoadResult } from '@shardnet/load-generator'
import type { FaultPlan } from '@shardnet/operator/api'
import { rmdirSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { stringify } from 'yaml'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { reportsHome, resolveUserPath } from '../process/place.ts'
import { setReportAside } from './earlier-outputs.ts'
import {
  addHead,
  FAULTS_HEAD,
  readRerunNotes,
  requireReplaceableFiles,
  writeReportFile,
} from './report-files.ts'
import { readStoredResult } from './stored-reports.ts'

/** The paths of a report's folder and files. */
export interface ReportFiles {
  readonly folder: string
  readonly resultFile: string
  readonly reportFile: string
  readonly summaryFile: string
  readonly junitFile: string
}

const madeFolders: string[] = []

/**
 * Creates the folder of a run's report, and returns the paths of its files. It is `--out`, or a new
 * folder named by the time, which no two runs share. A folder that was created here and is still
 * empty is removed at exit.
 * @throws {InputError} when the report would replace a file of the user's.
 */
export async function createReportFolder(out: string | undefined): Promise<ReportFiles> {
  const folder = out === undefined ? await createTimestampedFolder() : resolveUserPath(out, '--out')
  const files = resolveReportFiles(folder)
  const isNew = (await mkdir(folder, { recursive: true })) !== undefined || out === undefined
  if (isNew && madeFolders.push(folder) === 1) process.once('exit', removeEmptyFolders)
  return files
}

function removeEmptyFolders(): void {
  for (const folder of madeFolders) {
    try {
      rmdirSync(folder)
    } catch {
      // It holds a report, or is gone already.
    }
  }
}

/**
 * Returns the paths of a report's files in a folder.
 * @throws {InputError} when one of them is a user's file.
 */
export function resolveReportFiles(folder: string): ReportFiles {
  const files = {
    resultFile: join(folder, 'result.json'),
    reportFile: join(folder, 'report.html'),
    summaryFile: join(folder, 'summary.md'),
    junitFile: join(folder, 'junit.xml'),
  }
  requireReplaceableFiles(Object.values(files))
  return { folder, ...files }
}

async function createTimestampedFolder(): Promise<string> {
  await mkdir(reportsHome(), { recursive: true })
  const time = new Date().toISOString().slice(0, 19).replace('T', '-').replaceAll(':', '')
  for (let turn = 1; ; turn++) {
    const folder = join(reportsHome(), turn === 1 ? time : `${time}-${turn}`)
    try {
      await mkdir(folder)
      return folder
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error
    }
  }
}

/**
 * Writes a result, its page and its files for CI.
 * @param sweepPage the relative URL of its sweep's page, if it is a run of one.
 */
export async function writeReport(
  files: ReportFiles,
  result: LoadResult,
  sweepPage?: string,
): Promise<void> {
  await writeReportFile(files.resultFile, `${JSON.stringify(result, null, 2)}\n`)
  await writeRenderedFiles(files, result, sweepPage)
}

async function writeRenderedFiles(
  files: ReportFiles,
  result: LoadResult,
  sweepPage?: string,
): Promise<void> {
  const { renderJunit, renderReport, renderMarkdownSummary } =
    await import('@shardnet/load-generator')
  await writeReportFile(
    files.reportFile,
    renderReport(result, sweepPage, readRerunNotes(files.folder)),
  )
  await writeReportFile(files.summaryFile, renderMarkdownSummary(result))
  await writeReportFile(files.junitFile, renderJunit(result))
}

/**
 * Writes a stored result as a report. A folder that holds this result keeps its `result.json`,
 * which may be of an earlier format, and its logs. Any other report in it is moved aside.
 */
export async function restoreReport(out: string, result: LoadResult): Promise<ReportFiles> {
  const files = await createReportFolder(out)
  const { result: present } = await readStoredResult(files.folder)
  if (isDeepStrictEqual(present, result)) await writeRenderedFiles(files, result)
  else {
    setReportAside(files.folder)
    await writeReport(files, result)
  }
  return files
}

/** Writes the error of a command as the files for CI, in which a job would else show no cause. */
export async function writeErrorReport(folder: string, text: string): Promise<void> {
  const { renderErrorFiles } = await import('@shardnet/load-generator')
  const { summary, junit } = renderErrorFiles(text)
  const files = [join(folder, 'summary.md'), join(folder, 'junit.xml')] as const
  requireReplaceableFiles(files)
  await writeReportFile(files[0], summary)
  await writeReportFile(files[1], junit)
}

/** Writes faults.yaml, with a line for each fault, and returns its path. */
export async function writeFaultsFile({ folder }: ReportFiles, faults: readonly FaultPlan[]) {
  const lines = faults.map(
    (each) => `- ${stringify(each, { collectionStyle: 'flow', lineWidth: 0 })}`,
  )
  const file = join(folder, 'faults.yaml')
  await writeReportFile(file, addHead(FAULTS_HEAD, lines.join('')))
  return file
}

/** The exit code of a run: that of its verdict, unless a chain's senders were not refunded. */
export async function computeRunExitCode({ verdict, chain }: LoadResult): Promise<ExitCode> {
  const { verdictExitCode } = await import('@shardnet/load-generator')
  const code = verdictExitCode(verdict)
  return code === exitCode.passed && chain?.money?.problem ? exitCode.platformFailed : code
}
