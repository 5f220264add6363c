/** Resolves a REPORT argument to result files. */

import { describeResultRefusal, type LoadResult, parseStoredResult } from '@shardnet/load-generator'
import type { NamedResult } from '@shardnet/load-generator/report'
import { existsSync, globSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { reportsHome, resolveUserPath } from '../process/place.ts'
import { isReportFolder, listReports } from '../results/stored-reports.ts'
import { readFileArgument } from './typed-file.ts'

const EXPECTED = 'the name, folder, page or result file of a report'

/**
 * Reads the result of a report, or of all reports that match a pattern. Each one that cannot be
 * read adds a line to `problems`.
 */
export function parseReports(
  label: string,
  typed: string,
  problems: string[],
): readonly NamedResult[] {
  const files = matchResultFiles(typed)
  if (files.length === 0) problems.push(formatFlagProblem(label, EXPECTED, describeMissing(typed)))
  return files.flatMap((file) => parseResultFile(label, file, problems))
}

/** Returns an error line for each folder that a pattern matches, if its command left no result. */
export function checkEndedWithResults(label: string, typed: string): readonly string[] {
  if (matchResultFiles(typed).length === 0 || findResultFile(typed) !== null) return []
  return globSync(typed, { cwd: resolveUserPath('.') })
    .filter((path) => existsSync(resolveUserPath(join(path, 'summary.md'))))
    .filter((path) => locateResultFile(resolveUserPath(path)) === null)
    .map((path) => formatFlagProblem(label, EXPECTED, describeMissing(path)))
}

/** A command that was refused or broke off leaves only its error in its output folder. */
function describeMissing(typed: string): string {
  const summary = join(typed, 'summary.md')
  if (!existsSync(resolveUserPath(summary))) return JSON.stringify(typed)
  return `${JSON.stringify(typed)}, whose command ended without a result; ${summary} says why`
}

/**
 * Reads the report that a REPORT argument names, or the newest without one. `page` is the path of
 * its report.html, or null.
 * @throws {InputError} when there is none.
 */
export async function findReport(
  typed: string | undefined,
): Promise<{ readonly page: string | null; readonly result: LoadResult }> {
  const meant = typed ?? (await listReports()).findLast(({ result }) => result !== null)?.folder
  if (meant === undefined)
    throw new InputError([formatFlagProblem('REPORT', 'a report', `none in ${reportsHome()}`)])
  const problems: string[] = []
  const [found, ...others] = parseReports('REPORT', meant, problems)
  if (others.length > 0)
    problems.push(formatFlagProblem('REPORT', 'one', String(others.length + 1)))
  if (found === undefined || problems.length > 0) throw new InputError(problems)
  const page = join(dirname(found.name), 'report.html')
  const hasPage = basename(found.name) === 'result.json' && existsSync(page)
  return { page: hasPage ? page : null, result: found.result }
}

/**
 * Finds the folder of a report in order to remove it. A result that is not named result.json
 * belongs to the user, and is refused.
 * @throws {InputError} when there is none.
 */
export function findRemovableReport(typed: string): string {
  const file = findResultFile(typed) ?? ''
  if (basename(file) === 'result.json' && isReportFolder(dirname(file))) return dirname(file)
  const expected = 'a folder with a result.json that shardnet wrote'
  throw new InputError([formatFlagProblem('REPORT', expected, JSON.stringify(typed))])
}

/** Lists the load result files that a name or a glob pattern matches. An existing path wins. */
function matchResultFiles(typed: string): readonly string[] {
  const named = findResultFile(typed)
  if (named !== null) return [named]
  const paths = globSync(typed, { cwd: resolveUserPath('.') }).map((path) => resolveUserPath(path))
  // A pattern may match both files of one report.
  return [...new Set(paths.flatMap((path) => locateResultFile(path) ?? []))].toSorted()
}

function findResultFile(typed: string): string | null {
  if (typed === '-') return typed
  if (typed === '') return null
  // A path such as ./run must never come to mean the report of that name.
  const isName = !/^(?:\.{0,2}\/|\.{1,2}$)/.test(typed)
  const stored = isName ? locateResultFile(join(reportsHome(), typed)) : null
  return stored ?? locateResultFile(resolveUserPath(typed, 'REPORT'))
}

function locateResultFile(path: string): string | null {
  if (!existsSync(path)) return null
  const isPage = basename(path) === 'report.html'
  if (!isPage && !statSync(path).isDirectory()) return path
  const file = join(isPage ? dirname(path) : path, 'result.json')
  return existsSync(file) ? file : null
}

function parseResultFile(label: string, file: string, problems: string[]): readonly NamedResult[] {
  try {
    const reading = parseStoredResult(readFileArgument(file, label))
    if (reading.kind === 'read') return [{ name: file, result: reading.result }]
    problems.push(`${label}: ${file}: ${describeResultRefusal(reading)}`)
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    problems.push(...error.lines)
  }
  return []
}
