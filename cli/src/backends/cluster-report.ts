import {
  findResult,
  listResults,
  readResult,
  removeResult,
  UserCluster,
} from '@shardnet/operator/run'
import { join } from 'node:path'
import { clusterChoiceOf, type ClusterFlags } from '../arguments/cluster-flags.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { flagProblem, InputError } from '../process/input-error.ts'
import { writeJson } from '../arguments/output.ts'
import { reportsHome } from '../process/place.ts'
import { bytesText, tableText } from '../view/format.ts'
import { presentResult } from './run.ts'
import { reportFilesFor, writeReport } from '../results/results.ts'

/** Where the report of a run in a cluster goes. */
interface ReportFlags extends ClusterFlags {
  readonly out?: string
  readonly json?: string
}

/** `report --from-cluster`. @throws {InputError} for a name that the namespace does not know. */
export async function showFromCluster(name: string, flags: ReportFlags): Promise<ExitCode> {
  const cluster = new UserCluster(clusterChoiceOf(flags))
  const found = await findResult(cluster, name)
  if ('problem' in found) {
    const expected = 'a LoadTest, or a result of shardnet report ls --cluster'
    if (!found.isKnown)
      throw new InputError([flagProblem('--from-cluster', expected, found.problem)])
    process.stderr.write(`shardnet: ${found.problem}\n`)
    return exitCode.platformFailed
  }
  const result = await readResult(cluster, found.name)
  process.stdout.write(`${found.name}: testnet ${result.name}, ${result.startedAt}\n`)
  return presentResult(result, await reportFilesFor(flags.out), flags.json)
}

/** `report ls --cluster`. */
export async function listInCluster(flags: ReportFlags): Promise<ExitCode> {
  const cluster = new UserCluster(clusterChoiceOf(flags))
  const stored = await listResults(cluster)
  if (flags.json !== undefined) {
    writeJson(flags.json, stored)
    return exitCode.passed
  }
  const rows = stored.map(({ name, loadTest, testnet, startedAt, verdict, bytes }) => {
    return [name, loadTest, testnet, startedAt, verdict, bytesText(bytes)]
  })
  const table = tableText([
    ['RESULT', 'LOADTEST', 'TESTNET', 'STARTED', 'VERDICT', 'SIZE'],
    ...rows,
  ])
  const total = bytesText(stored.reduce((sum, { bytes }) => sum + bytes, 0))
  process.stdout.write(
    stored.length === 0
      ? `No results in ${cluster.place}.\n`
      : `${table}\n\n${total} in ${cluster.place}.\n`,
  )
  return exitCode.passed
}

/**
 * `report fetch`: each result into a folder of its name. One that cannot be read stops no other.
 */
export async function fetchFromCluster(
  names: readonly string[],
  flags: ReportFlags,
): Promise<ExitCode> {
  const cluster = new UserCluster(clusterChoiceOf(flags))
  const stored = await resultsNamed(cluster, names)
  let code: ExitCode = exitCode.passed
  for (const { name } of stored) {
    const result = await readResult(cluster, name).catch((error: unknown) => {
      if (!(error instanceof Error) || error.name !== 'ClusterError') throw error
      process.stderr.write(`shardnet: ${error.message}\n`)
      code = exitCode.platformFailed
    })
    if (result === undefined) continue
    const files = await reportFilesFor(join(flags.out ?? reportsHome(), name))
    await writeReport(files, result)
    process.stdout.write(`${files.reportFile}\n`)
  }
  if (stored.length === 0) process.stdout.write(`No results in ${cluster.place}.\n`)
  return code
}

/** `report rm --cluster`; without names, all results of the namespace. */
export async function removeInCluster(
  names: readonly string[],
  flags: ClusterFlags,
): Promise<ExitCode> {
  const cluster = new UserCluster(clusterChoiceOf(flags))
  for (const each of await resultsNamed(cluster, names)) {
    await removeResult(cluster, each)
    process.stdout.write(`Removed ${each.name} from ${cluster.place}.\n`)
  }
  return exitCode.passed
}

/** The stored results with these names, or all without names. Other ConfigMaps never match. */
async function resultsNamed(cluster: UserCluster, names: readonly string[]) {
  const stored = await listResults(cluster)
  const unknown = names.filter((name) => !stored.some((each) => each.name === name))
  const expected = `a result in ${cluster.place}, as shardnet report ls --cluster names it`
  if (unknown.length > 0)
    throw new InputError(unknown.map((name) => flagProblem('NAME', expected, name)))
  return stored.filter(({ name }) => names.length === 0 || names.includes(name))
}
