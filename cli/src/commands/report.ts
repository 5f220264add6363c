import type { Command } from 'commander'
import {
  type ClusterFlags,
  strayClusterFlags,
  withClusterFlags,
} from '../arguments/cluster-flags.ts'
import { jsonOption } from '../arguments/command.ts'
import { commandText } from '../process/command-text.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { InputError, refuse } from '../process/input-error.ts'

/** The flags of `report` and its subcommands. Commander assigns shared ones to `report`. */
interface ReportFlags extends ClusterFlags {
  readonly fromCluster?: string
  readonly cluster?: boolean
  readonly all?: boolean
  readonly out?: string
  readonly json?: string
}

const inCluster = () => import('../backends/cluster-report.ts')

/** `shardnet report`: the reports on this machine, and the results that a cluster keeps. */
export function addReport(program: Command, end: (code: ExitCode) => void): void {
  const report = withClusterFlags(program.command('report'))
    .description('list, show, fetch, compare and remove reports')
    .option(
      '--from-cluster <NAME>',
      'fetch the report of a LoadTest or a result, and exit with its verdict',
    )
    .option('--out <DIR>', 'folder for the report (default: a new one; see report ls)')
  withClusterFlags(report.command('ls', { isDefault: true }))
    .description('list the reports with their folders and sizes')
    .option('--cluster', 'list the results that a cluster keeps')
    .addOption(jsonOption('write the list to FILE'))
    .action(async (_: unknown, command: Command) => end(await ls(command.optsWithGlobals())))
  withClusterFlags(report.command('fetch'))
    .argument('[NAME...]', 'names of results in a cluster (default: all in the namespace)')
    .option(
      '--out <DIR>',
      'parent folder for the reports (default: the folder that `report ls` lists)',
    )
    .description('copy results out of a cluster, each with its report')
    .action(async (names: string[], _: unknown, command: Command) =>
      end(await (await inCluster()).fetchFromCluster(names, command.optsWithGlobals())),
    )
  report
    .command('show')
    .argument('[REPORT]', 'name, folder, page or result file of a report (default: the newest)')
    .description('print the figures of a report')
    .action(async (folder: string | undefined) => end(await show(folder)))
  report
    .command('diff')
    .argument(
      '<REPORTS_A>',
      'baseline: name, folder, page or result file of a report; a pattern selects several',
    )
    .argument('<REPORTS_B>', 'runs to compare with the baseline, in the same form')
    .addOption(jsonOption('also write the comparison to FILE'))
    .option('--tolerance <SHARE>', 'largest change to ignore, such as 2%', '2%')
    .description(
      'compare two sets of runs; exits with 1 if B is worse than A, and with 2 for bad input',
    )
    .action(async (a: string, b: string, flags: { json?: string; tolerance: string }) => {
      const { diff } = await import('./report-diff.ts')
      end(await diff(a, b, flags))
    })
  withClusterFlags(report.command('rm'))
    .argument('[REPORT...]', 'names, folders or files of reports')
    .option('--cluster', 'remove results that a cluster keeps, by their names')
    .option('--all', 'remove all local reports, or with --cluster all results in the namespace')
    .description('remove reports; other files in their folders stay')
    .action(async (names: string[], _: unknown, command: Command) =>
      end(await removeNamed(names, command.optsWithGlobals())),
    )
}

/** A flag for clusters must not be ignored by what lists or removes reports here. */
function mustBeLocal(flags: ClusterFlags): void {
  refuse(strayClusterFlags(flags, '--cluster'))
}

async function ls(flags: ReportFlags): Promise<ExitCode> {
  const { fromCluster, cluster } = flags
  if (fromCluster !== undefined) return (await inCluster()).showFromCluster(fromCluster, flags)
  if (cluster === true) return (await inCluster()).listInCluster(flags)
  mustBeLocal(flags)
  return list(flags.json)
}

async function removeNamed(names: readonly string[], flags: ReportFlags): Promise<ExitCode> {
  const { all = false, cluster = false } = flags
  if (names.length > 0 === all) {
    const got = all ? 'both' : 'nothing'
    throw new InputError([`REPORT: expected names of reports, or --all, got ${got}`])
  }
  if (cluster) return (await inCluster()).removeInCluster(names, flags)
  mustBeLocal(flags)
  return remove(names, all)
}

async function list(json: string | undefined): Promise<ExitCode> {
  const { listReports } = await import('../results/stored-reports.ts')
  const { reportsHome } = await import('../process/place.ts')
  const { bytesText, latencyText, tableText } = await import('../view/format.ts')
  const { writeJson } = await import('../arguments/output.ts')
  const reports = await listReports()
  if (json !== undefined) {
    writeJson(
      json,
      reports.map(({ name, folder, bytes, result }) => ({
        name,
        folder,
        bytes,
        verdict: result?.verdict.kind ?? null,
      })),
    )
    return exitCode.passed
  }
  if (reports.length === 0) {
    process.stdout.write(`No reports in ${reportsHome()}. Try: ${commandText(['start'])}\n`)
    return exitCode.passed
  }
  const { areKindsNamed, caveatsOf, latencyKinds } = await import('@shardnet/load-generator/schema')
  const all = reports.flatMap(({ result }) => result?.latency.byKind ?? [])
  const kinds = latencyKinds.filter(
    (kind) => kind === 'inside' || all.some((each) => each.kind === kind),
  )
  const p99Heads = kinds.map((kind) => (areKindsNamed(all) ? `P99 ${kind.toUpperCase()}` : 'P99'))
  const rows = reports.map(({ name, bytes, result }) => [
    name,
    result?.name ?? '–',
    result?.verdict.kind ?? 'unreadable',
    result === null ? '–' : `${result.committedPerSecond.toFixed(1)}/s`,
    ...kinds.map((kind) =>
      latencyText(result?.latency.byKind.find((each) => each.kind === kind)?.summary.p99Ms ?? null),
    ),
    bytesText(bytes),
    result === null ? '' : caveatsOf(result).join(', '),
  ])
  process.stdout.write(
    `${tableText([['REPORT', 'TESTNET', 'VERDICT', 'COMMITTED', ...p99Heads, 'SIZE', 'CAVEATS'], ...rows])}\n`,
  )
  const total = reports.reduce((sum, { bytes }) => sum + bytes, 0)
  process.stdout.write(
    `\n${bytesText(total)} in ${reportsHome()}. To remove them: ${commandText(['report', 'rm', '--all'])}\n`,
  )
  return exitCode.passed
}

async function show(typed: string | undefined): Promise<ExitCode> {
  const { findReport } = await import('../arguments/typed-report.ts')
  const { summaryText } = await import('../view/summary.ts')
  const { page, result } = await findReport(typed)
  const link = page === null ? '' : `\n${page}\n`
  process.stdout.write(
    `${result.name}, ${result.startedAt}\n${summaryText(result, process.stdout)}\n${link}`,
  )
  return exitCode.passed
}

async function remove(typed: readonly string[], isAll: boolean): Promise<ExitCode> {
  const { listReports } = await import('../results/stored-reports.ts')
  const { reportFolder } = await import('../arguments/typed-report.ts')
  const { folderBytes } = await import('@shardnet/node/folder-size')
  const { removedText } = await import('../view/format.ts')
  const { removeReport } = await import('../results/report-files.ts')
  const folders = isAll
    ? (await listReports()).map(({ folder }) => folder)
    : typed.map(reportFolder)
  for (const folder of folders) {
    const bytes = folderBytes(folder)
    const kept = removeReport(folder)
    process.stdout.write(removedText(folder, bytes - folderBytes(folder), kept))
  }
  return exitCode.passed
}
