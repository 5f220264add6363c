import type { Command } from 'commander'
import { withComparisonFlags } from '../arguments/comparison-flags.ts'
import { join } from 'node:path'
import { type PlaceFlags, withLocalOrClusterFlags } from '../arguments/cluster-flags.ts'
import { jsonOption } from '../arguments/command.ts'
import { chooseTextOutputStream, writeJson } from '../arguments/output.ts'
import type { ReportEntry } from '../backends/backend.ts'
import { openBackendForChange, openPersistentBackend } from '../backends/open-backend.ts'
import { formatCommand } from '../process/command-text.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { reportsHome } from '../process/place.ts'
import { formatByteSize, formatLatencyMs, formatColumns } from '../view/format.ts'

/** The flags of the subcommands of `report`. Commander assigns shared ones to `report`. */
interface ReportFlags extends PlaceFlags {
  readonly all?: boolean
  readonly out?: string
  readonly json?: string
}

/**
 * Declares `shardnet report`, which lists, shows, fetches, compares and removes reports on this
 * machine or in a cluster.
 */
export function addReportCommand(program: Command, end: (code: ExitCode) => void): void {
  const report = withLocalOrClusterFlags(program.command('report')).description(
    'list, show, fetch, compare and remove reports',
  )
  withLocalOrClusterFlags(report.command('ls', { isDefault: true }))
    .description('list the reports with their dates, figures and sizes')
    .addOption(jsonOption('write the list to FILE'))
    .action(async (_: unknown, command: Command) => end(await list(command.optsWithGlobals())))
  withLocalOrClusterFlags(report.command('show'))
    .argument(
      '[REPORT]',
      'name, folder, page or result file of a report; in a cluster, a result or a LoadTest (default: the newest)',
    )
    .description('print the figures of a report, and exit with its verdict')
    .option('--out <DIR>', 'also write result.json and report.html to this folder')
    .addOption(jsonOption('also write the result to FILE'))
    .action(async (typed: string | undefined, _: unknown, command: Command) =>
      end(await show(typed, command.optsWithGlobals())),
    )
  withLocalOrClusterFlags(report.command('fetch'))
    .argument('[NAME...]', 'names of results in a cluster (default: all in the namespace)')
    .option(
      '--out <DIR>',
      'parent folder for the reports (default: the folder that `report ls` lists)',
    )
    .description('copy results out of a cluster, each with its report')
    .action(async (names: string[], _: unknown, command: Command) =>
      end(await fetchAll(names, command.optsWithGlobals())),
    )
  withLocalOrClusterFlags(withComparisonFlags(report.command('diff')))
    .argument(
      '<REPORTS_A>',
      'earlier runs: a report as for `report show`, or a pattern that selects several',
    )
    .argument('<REPORTS_B>', 'runs to judge against them, in the same form')
    .addOption(jsonOption('also write the comparison to FILE'))
    .description(
      'judge runs against earlier ones, and show what differed; exit with 1 if they are worse',
    )
    .action(async (a: string, b: string, _: unknown, command: Command) => {
      const { runReportDiff } = await import('./report-diff.ts')
      end(await runReportDiff(a, b, command.optsWithGlobals()))
    })
  withLocalOrClusterFlags(report.command('rm'))
    .argument('[REPORT...]', 'names, folders or files of reports')
    .option('--all', 'remove all reports that `report ls` lists')
    .description('remove reports; other files in their folders stay')
    .action(async (names: string[], _: unknown, command: Command) =>
      end(await remove(names, command.optsWithGlobals())),
    )
}

async function list(flags: ReportFlags): Promise<ExitCode> {
  const backend = await openPersistentBackend(flags)
  const { listRunFigures } = await import('@shardnet/load-generator/report')
  const startOf = ({ result }: ReportEntry) => result?.startedAt ?? ''
  const reports = (await backend.reports()).toSorted((a, b) => startOf(a).localeCompare(startOf(b)))
  if (flags.json !== undefined) {
    const rows = reports.map(({ result, ...row }) => ({
      ...row,
      verdict: result?.verdict.kind ?? null,
      startedAt: result?.startedAt ?? null,
      testnet: result?.name ?? null,
      image: result?.configuration.facts.find(({ name }) => name === 'image')?.value ?? null,
      figures: result && listRunFigures(result),
    }))
    writeJson(flags.json, rows)
    return exitCode.passed
  }
  if (reports.length === 0) {
    const advice = formatCommand(flags.cluster ? ['load', 'FILE'] : ['start']) + backend.flagsText
    process.stdout.write(`No reports in ${backend.reportsPlace}. Try: ${advice}\n`)
    return exitCode.passed
  }
  const { needsKindLabels, listResultCaveats, latencyKinds } =
    await import('@shardnet/load-generator/schema')
  const all = reports.flatMap(({ result }) => result?.latency.byKind ?? [])
  const kinds = latencyKinds.filter(
    (kind) => kind === 'inside' || all.some((each) => each.kind === kind),
  )
  const latencies = kinds.flatMap((kind) =>
    ['P50', 'P99'].map((percentile) => ({
      head: needsKindLabels(all) ? `${percentile} ${kind.toUpperCase()}` : percentile,
      metric: `${kind}${percentile}Ms`,
    })),
  )
  const rows = reports.map(({ name, bytes, result }) => {
    const figures = result === null ? {} : listRunFigures(result)
    return [
      name,
      result?.startedAt.slice(0, 16).replace('T', ' ') ?? '–',
      result?.name ?? '–',
      result?.verdict.kind ?? 'unreadable',
      result === null ? '–' : `${result.committedPerSecond.toFixed(1)}/s`,
      ...latencies.map(({ metric }) => formatLatencyMs(figures[metric] ?? null)),
      formatByteSize(bytes),
      result === null ? '' : listResultCaveats(result).join(', '),
    ]
  })
  const heads = [
    'REPORT',
    'STARTED (UTC)',
    'TESTNET',
    'VERDICT',
    'COMMITTED',
    ...latencies.map(({ head }) => head),
  ]
  process.stdout.write(`${formatColumns([[...heads, 'SIZE', 'CAVEATS'], ...rows])}\n`)
  for (const { problem } of reports) if (problem) process.stderr.write(`shardnet: ${problem}\n`)
  const total = reports.reduce((sum, { bytes }) => sum + bytes, 0)
  const removal = formatCommand(['report', 'rm', '--all']) + backend.flagsText
  process.stdout.write(
    `\n${formatByteSize(total)} in ${backend.reportsPlace}. To remove them: ${removal}\n`,
  )
  return exitCode.passed
}

async function show(typed: string | undefined, flags: ReportFlags): Promise<ExitCode> {
  const { computeRunExitCode, restoreReport } = await import('../results/results.ts')
  const { formatResultSummary } = await import('../view/summary.ts')
  const { page, result } = await (await openPersistentBackend(flags)).report(typed)
  const stream = chooseTextOutputStream(flags.json)
  stream.write(`${result.name}, ${result.startedAt}\n${formatResultSummary(result, stream)}\n`)
  const files = flags.out === undefined ? null : await restoreReport(flags.out, result)
  const link = files?.reportFile ?? page
  stream.write(link === null ? '\nFor its page, add: --out DIR\n' : `\n${link}\n`)
  if (flags.json !== undefined) writeJson(flags.json, result)
  return computeRunExitCode(result)
}

/**
 * Copies each result of a cluster into a folder of its name. It reports and skips an unreadable
 * one.
 */
async function fetchAll(names: readonly string[], flags: ReportFlags): Promise<ExitCode> {
  const { restoreReport } = await import('../results/results.ts')
  if (flags.cluster !== true)
    throwIfProblems([
      formatFlagProblem('--cluster', 'this flag: local reports need no fetching', 'none'),
    ])
  const backend = await openPersistentBackend(flags)
  const reports = await backend.reports(names)
  for (const { name, result, problem } of reports) {
    if (result === null) {
      process.stderr.write(`shardnet: ${problem}\n`)
      continue
    }
    const files = await restoreReport(join(flags.out ?? reportsHome(), name), result)
    process.stdout.write(`${files.reportFile}\n`)
  }
  if (reports.length === 0) process.stdout.write(`No reports in ${backend.reportsPlace}.\n`)
  return reports.every(({ result }) => result !== null) ? exitCode.passed : exitCode.platformFailed
}

async function remove(names: readonly string[], flags: ReportFlags): Promise<ExitCode> {
  const { all = false } = flags
  if (names.length > 0 === all) {
    const got = all ? 'both' : 'nothing'
    throw new InputError([`REPORT: expected names of reports, or --all, got ${got}`])
  }
  const backend = await openBackendForChange(flags)
  for await (const text of backend.removeReports(names)) process.stdout.write(text)
  return exitCode.passed
}
