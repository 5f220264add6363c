import {
  LocalError,
  type LocalPlace,
  type ObservedStatus,
  observeTestnet,
  statusOf,
  testnetFolder,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { setTimeout as delay } from 'node:timers/promises'
import { isSameSeat } from '@shardnet/protocol/routing'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import { LogTail } from '../process/log-tail.ts'
import { localPlace } from '../process/place.ts'
import { testnetName } from '../arguments/testnet-name.ts'
import { gzipNameProblems, newFileProblems, writeTyped } from '../arguments/typed-file.ts'
import {
  parseValidator,
  type TypedValidator,
  VALIDATOR_EXPECTED,
  withIds,
} from '../arguments/typed-validator.ts'
import { type LogEntry, logJson, logText, mergedByTime, parseLogLine } from '../view/log-lines.ts'

/** The flags of `shardnet logs`, as unparsed text. */
export interface LogFlags {
  readonly name?: string
  readonly follow?: boolean
  readonly lines: string
  readonly json?: string
}

type Status = TestnetStatus | ObservedStatus

const FOLLOW_EVERY_MS = 250

/** `shardnet logs`. A single argument is a validator or a testnet. */
export async function runLogs(
  first: string | undefined,
  second: string | undefined,
  flags: LogFlags,
): Promise<ExitCode> {
  const place = localPlace()
  const { status, validator } = await parseRequest(place, first, second, flags)
  const tailOf = (file: string) => new LogTail(file, Number(flags.lines))
  const tails = new Map<string, LogTail>()
  if (validator === null)
    tails.set('supervisor', tailOf(testnetFolder(place.home, status.name).supervisorLog))
  const print = (now: Status): void => {
    for (const { name, logFile } of chosenOf(now, validator))
      if (!tails.has(name)) tails.set(name, tailOf(logFile))
    const width = Math.max(...[...tails.keys()].map((name) => withIds(name, now).length))
    const textOf = ({ source, message, ...rest }: LogEntry) =>
      logText({ ...rest, source: withIds(source, now), message: withIds(message, now) }, width)
    const lines = mergedByTime(
      [...tails].map(([name, tail]) => tail.read().map((line) => parseLogLine(name, line))),
    ).map((entry) => `${flags.json === undefined ? textOf(entry) : logJson(entry)}\n`)
    writeTyped(flags.json ?? '-', lines.join(''))
  }
  print(status)
  if (flags.follow !== true) return exitCode.passed
  const unread = new AbortController()
  process.stdout.once('error', () => unread.abort())
  while (!unread.signal.aborted) {
    await delay(FOLLOW_EVERY_MS)
    // A resharding brings new logs. A supervisor that is starting or ending does not answer.
    const now = await statusOf(place, status.name).catch((error: unknown) => {
      if (error instanceof LocalError) return status
      throw error
    })
    print(now)
  }
  return exitCode.passed
}

/** The problems of `logs --json`: it needs a new file, or standard output with `--follow`. */
export function logFileProblems(json = '-', follow = false): readonly string[] {
  if (!follow || json === '-')
    return [...gzipNameProblems(json, '--json'), ...newFileProblems(json, '--json')]
  return [flagProblem('--json', '- together with --follow', JSON.stringify(json))]
}

/** @throws {InputError} with every problem that can be told without the testnet at once. */
async function parseRequest(
  place: LocalPlace,
  first: string | undefined,
  second: string | undefined,
  { name, lines, json, follow }: LogFlags,
) {
  const problems = [...logFileProblems(json, follow)]
  const expect = (flag: string, expected: string, got: string | undefined) =>
    problems.push(flagProblem(flag, expected, JSON.stringify(got)))
  if (!/^[0-9]{1,7}$/.test(lines)) expect('--lines', 'a whole number', lines)
  const last = second ?? first
  const validator = last === undefined ? null : await parseValidator(place, last)
  if (second !== undefined && validator === null) expect('VALIDATOR', VALIDATOR_EXPECTED, second)
  refuse(problems)
  const testnet = second !== undefined || validator === null ? first : undefined
  // The logs are needed most when the supervisor does not answer.
  const status = await observeTestnet(place, testnetName(place, testnet, name, validator?.testnet))
  if (validator !== null && chosenOf(status, validator).length === 0)
    expect('VALIDATOR', `a validator of ${status.name}`, last)
  refuse(problems)
  return { status, validator }
}

function chosenOf(status: Status, validator: TypedValidator | null) {
  const generation = validator?.generation
  const all =
    generation === undefined
      ? [...status.validators, ...status.otherValidators]
      : status.generations.flatMap((each) =>
          each.network.generation === generation ? each.validators : [],
        )
  return all.filter((each) => validator === null || isSameSeat(each, validator))
}
