import type { Command } from 'commander'
import { type PlaceFlags, withLocalOrClusterFlags } from '../arguments/cluster-flags.ts'
import { jsonOption, withTestnetArgument } from '../arguments/command.ts'
import { checkNoGzipSuffix, checkNewFile, writeFileArgument } from '../arguments/typed-file.ts'
import {
  parseValidator,
  VALIDATOR_EXPECTED,
  shortenValidatorNames,
} from '../arguments/typed-validator.ts'
import type { LogReader, Logs } from '../backends/backend.ts'
import { openPersistentBackend } from '../backends/open-backend.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { formatFlagProblem, throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'
import {
  type LogEntry,
  formatLogJson,
  formatLogLine,
  mergeLogsByTime,
  parseLogLine,
} from '@shardnet/operator/logs'

interface LogFlags extends PlaceFlags {
  readonly name?: string
  readonly shard?: string
  readonly follow?: boolean
  readonly lines: string
  readonly json?: string
}

const READS_AT_ONCE = 16

/** Declares `shardnet logs`, which prints the logs of a testnet's validators. */
export function addLogsCommand(program: Command, end: (code: ExitCode) => void): void {
  withLocalOrClusterFlags(withTestnetArgument(program.command('logs')))
    .argument(
      '[VALIDATOR]',
      'only this validator, such as 0/2 (shard/index); TESTNET may be omitted',
    )
    .summary('print the logs of the validators')
    .description('print the last lines of the logs of a testnet’s validators and of its supervisor')
    .option('--shard <N>', 'only validators whose id has this shard (0 in 0/2)')
    .option('-f, --follow', 'follow the logs until Ctrl-C')
    .option('--lines <N>', 'number of lines to print from each log', '20')
    .addOption(jsonOption('write each line with all its fields as JSON to FILE instead'))
    .action(async (first: string | undefined, second: string | undefined, flags: LogFlags) =>
      end(await logs(first, second, flags)),
    )
}

/** Runs `shardnet logs`. A single argument may name a validator or a testnet. */
async function logs(first: string | undefined, second: string | undefined, flags: LogFlags) {
  const last = second ?? first
  const validator = last === undefined ? null : await parseValidator(resolveLocalPaths(), last)
  const problems: string[] = []
  if (second !== undefined && validator === null)
    problems.push(formatFlagProblem('VALIDATOR', VALIDATOR_EXPECTED, JSON.stringify(second)))
  if (validator !== null && flags.shard !== undefined)
    problems.push(formatFlagProblem('--shard', 'none when VALIDATOR names the shard', flags.shard))
  throwIfProblems([...checkLogFlags(flags), ...problems])
  const backend = await openPersistentBackend(flags)
  const typed = second !== undefined || validator === null ? first : undefined
  const name = await backend.resolveName(typed, flags.name, validator?.testnet)
  // A validator's name ends with its shard and its index.
  const marks = [
    ...(flags.shard === undefined ? [] : [new RegExp(`-shard-${Number(flags.shard)}-\\d+$`)]),
    ...(validator === null
      ? []
      : [new RegExp(`-shard-${validator.shard}-${validator.validator}$`)]),
  ]
  const readers = new Map<string, LogReader>()
  const unread = new AbortController()
  process.stdout.once('error', () => unread.abort())
  for await (const { network, sources, elsewhere } of backend.logs(name, validator?.generation)) {
    const isFirst = readers.size === 0
    for (const { name: source, open } of sources)
      if (!readers.has(source) && marks.every((mark) => mark.test(source)))
        readers.set(source, open(Number(flags.lines)))
    const isComplete = validator !== null && readers.size > 0
    if (isFirst && !isComplete && elsewhere) process.stderr.write(`${elsewhere}\n`)
    if (readers.size === 0) {
      const of = `of ${name}, which has ${describeValidatorRange(sources)} here`
      if (validator)
        throwIfProblems([formatFlagProblem('VALIDATOR', `a validator ${of}`, JSON.stringify(last))])
      if (flags.shard) throwIfProblems([formatFlagProblem('--shard', `a shard ${of}`, flags.shard)])
      throwIfProblems([formatFlagProblem('TESTNET', 'a testnet with validators here', name)])
    }
    await printNewLines(readers, (text) => shortenValidatorNames(text, { name, network }), flags)
    if (flags.follow !== true || unread.signal.aborted) break
  }
  return exitCode.passed
}

/** The first and the last id of the validators that have a log. */
function describeValidatorRange(sources: Logs['sources']): string {
  const ids = sources.flatMap(({ name }) => /\d+-\d+$/.exec(name)?.[0].replace('-', '/') ?? [])
  ids.sort(new Intl.Collator('en', { numeric: true }).compare)
  return ids.length === 0 ? 'no such validators' : `the validators ${ids[0]} to ${ids.at(-1)}`
}

/**
 * Returns the error lines for the flags of `shardnet logs`. `--json` needs a new file, or standard
 * output with `--follow`.
 */
function checkLogFlags({ json = '-', follow, lines, shard }: LogFlags): readonly string[] {
  const ofJson =
    follow && json !== '-'
      ? [formatFlagProblem('--json', '- together with --follow', JSON.stringify(json))]
      : [...checkNoGzipSuffix(json, '--json'), ...checkNewFile(json, '--json')]
  const ofNumbers = Object.entries({ '--lines': lines, '--shard': shard ?? '0' })
    .filter(([, text]) => !/^[0-9]{1,7}$/.test(text))
    .map(([flag, text]) => formatFlagProblem(flag, 'a whole number', JSON.stringify(text)))
  return [...ofJson, ...ofNumbers]
}

/** Prints the lines that are new in any of the logs, merged by time. */
async function printNewLines(
  readers: ReadonlyMap<string, LogReader>,
  shorten: (text: string) => string,
  { json }: LogFlags,
): Promise<void> {
  const all = [...readers]
  const entries: LogEntry[][] = []
  for (let from = 0; from < all.length; from += READS_AT_ONCE) {
    const reads = all
      .slice(from, from + READS_AT_ONCE)
      .map(async ([source, read]) => (await read()).map((line) => parseLogLine(source, line)))
    entries.push(...(await Promise.all(reads)))
  }
  const width = Math.max(...all.map(([source]) => shorten(source).length))
  const formatEntry = ({ source, message, ...rest }: LogEntry) =>
    formatLogLine({ ...rest, source: shorten(source), message: shorten(message) }, width)
  const lines = mergeLogsByTime(entries).map(json === undefined ? formatEntry : formatLogJson)
  writeFileArgument(json ?? '-', lines.map((line) => `${line}\n`).join(''))
}
