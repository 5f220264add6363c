import type { Command } from 'commander'
import { type PlaceFlags, withPlaceFlags } from '../arguments/cluster-flags.ts'
import { jsonOption, withTestnetArgument } from '../arguments/command.ts'
import { gzipNameProblems, newFileProblems, writeTyped } from '../arguments/typed-file.ts'
import { parseValidator, VALIDATOR_EXPECTED, withIds } from '../arguments/typed-validator.ts'
import type { LogReader, Logs } from '../backends/backend.ts'
import { openLasting } from '../backends/open-backend.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import { localPlace } from '../process/place.ts'
import { type LogEntry, logJson, logText, mergedByTime, parseLogLine } from '../view/log-lines.ts'

interface LogFlags extends PlaceFlags {
  readonly name?: string
  readonly shard?: string
  readonly follow?: boolean
  readonly lines: string
  readonly json?: string
}

const READS_AT_ONCE = 16

/** `shardnet logs`: what the validators of a testnet wrote. */
export function addLogs(program: Command, end: (code: ExitCode) => void): void {
  withPlaceFlags(withTestnetArgument(program.command('logs')))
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

/** A single argument is a validator or a testnet. */
async function logs(first: string | undefined, second: string | undefined, flags: LogFlags) {
  const last = second ?? first
  const validator = last === undefined ? null : await parseValidator(localPlace(), last)
  const problems: string[] = []
  if (second !== undefined && validator === null)
    problems.push(flagProblem('VALIDATOR', VALIDATOR_EXPECTED, JSON.stringify(second)))
  if (validator !== null && flags.shard !== undefined)
    problems.push(flagProblem('--shard', 'none when VALIDATOR names the shard', flags.shard))
  refuse([...flagProblems(flags), ...problems])
  const backend = await openLasting(flags)
  const typed = second !== undefined || validator === null ? first : undefined
  const name = await backend.nameOf(typed, flags.name, validator?.testnet)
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
  for await (const { network, sources } of backend.logs(name, validator?.generation)) {
    for (const { name: source, open } of sources)
      if (!readers.has(source) && marks.every((mark) => mark.test(source)))
        readers.set(source, open(Number(flags.lines)))
    if (readers.size === 0) {
      const of = `of ${name}, which has ${validatorsText(sources)} here`
      if (validator) refuse([flagProblem('VALIDATOR', `a validator ${of}`, JSON.stringify(last))])
      if (flags.shard) refuse([flagProblem('--shard', `a shard ${of}`, flags.shard)])
      refuse([flagProblem('TESTNET', 'a testnet with validators here', name)])
    }
    await printNew(readers, (text) => withIds(text, { name, network }), flags)
    if (flags.follow !== true || unread.signal.aborted) break
  }
  return exitCode.passed
}

/** The first and the last id of the validators that have a log. */
function validatorsText(sources: Logs['sources']): string {
  const ids = sources.flatMap(({ name }) => /\d+-\d+$/.exec(name)?.[0].replace('-', '/') ?? [])
  ids.sort(new Intl.Collator('en', { numeric: true }).compare)
  return ids.length === 0 ? 'no such validators' : `the validators ${ids[0]} to ${ids.at(-1)}`
}

/** `--json` needs a new file, or standard output with `--follow`. */
function flagProblems({ json = '-', follow, lines, shard }: LogFlags): readonly string[] {
  const ofJson =
    follow && json !== '-'
      ? [flagProblem('--json', '- together with --follow', JSON.stringify(json))]
      : [...gzipNameProblems(json, '--json'), ...newFileProblems(json, '--json')]
  const ofNumbers = Object.entries({ '--lines': lines, '--shard': shard ?? '0' })
    .filter(([, text]) => !/^[0-9]{1,7}$/.test(text))
    .map(([flag, text]) => flagProblem(flag, 'a whole number', JSON.stringify(text)))
  return [...ofJson, ...ofNumbers]
}

/** Prints the lines that are new in any of the logs, merged by time. */
async function printNew(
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
  const textOf = ({ source, message, ...rest }: LogEntry) =>
    logText({ ...rest, source: shorten(source), message: shorten(message) }, width)
  const lines = mergedByTime(entries).map(json === undefined ? textOf : logJson)
  writeTyped(json ?? '-', lines.map((line) => `${line}\n`).join(''))
}
