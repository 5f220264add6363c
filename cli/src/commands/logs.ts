import type { Command } from 'commander'
import type { ObservedStatus, TestnetStatus } from '@shardnet/operator/local'
import { type ExitCode, exitCode } from '../exit-code.ts'

type Status = TestnetStatus | ObservedStatus

interface LogFlags {
  readonly follow?: boolean
  readonly lines: string
  readonly generation?: string
}

/** `shardnet logs`: what the validators of a testnet wrote. */
export function addLogs(program: Command, end: (code: ExitCode) => void): void {
  program
    .command('logs')
    .argument('[NAME]', 'testnet (default: the one that runs)')
    .argument('[VALIDATOR]', 'one validator, such as 0/2 (shard/index); all when left out')
    .description('print the last lines of the logs of a testnet’s validators and of its supervisor')
    .option('--follow', 'follow the logs')
    .option(
      '--generation <N>',
      'only this generation, also a removed one (default: those that run)',
    )
    .option('--lines <N>', 'lines of each log', '20')
    .action(async (name: string | undefined, validator: string | undefined, flags: LogFlags) => {
      end(await logs(name, validator, flags))
    })
}

async function logs(
  typed: string | undefined,
  validator: string | undefined,
  flags: LogFlags,
): Promise<ExitCode> {
  const { LocalError, observeTestnet, statusOf, testnetFolder } =
    await import('@shardnet/operator/local')
  const { InputError } = await import('../input-error.ts')
  const { localPlace } = await import('../place.ts')
  const { LogTail } = await import('../log-tail.ts')
  const { testnetName } = await import('../testnet-name.ts')
  const lines = Number(flags.lines)
  const problems = /^[0-9]{1,7}$/.test(flags.lines)
    ? []
    : [`--lines: expected a whole number, got "${flags.lines}"`]
  if (validator !== undefined && !/^[0-9]+\/[0-9]+$/.test(validator)) {
    problems.push(`VALIDATOR: expected shard/index such as 0/2, got "${validator}"`)
  }
  if (problems.length > 0) throw new InputError(problems)
  const place = localPlace()
  const name = testnetName(place, typed)
  // The logs are needed most when the supervisor does not answer.
  const status = await observeTestnet(place, name)
  const numbers = status.generations.map(({ network }) => String(network.generation))
  if (flags.generation !== undefined && !numbers.includes(flags.generation)) {
    const expected = `a generation of ${name} (${numbers.join(', ')})`
    throw new InputError([`--generation: expected ${expected}, got "${flags.generation}"`])
  }
  if (validator !== undefined && chosenOf(status, validator, flags).length === 0)
    throw new InputError([`VALIDATOR: expected a validator of ${name}, got "${validator}"`])
  const { supervisorLog } = testnetFolder(place.home, name)
  const tails = new Map<string, InstanceType<typeof LogTail>>()
  if (validator === undefined) tails.set('', new LogTail('supervisor', supervisorLog, lines))
  const print = (now: Status): void => {
    for (const { name: title, logFile } of chosenOf(now, validator, flags))
      if (!tails.has(title)) tails.set(title, new LogTail(title, logFile, lines))
    for (const tail of tails.values()) tail.print()
  }
  print(status)
  if (flags.follow !== true) return exitCode.passed
  const { setTimeout: delay } = await import('node:timers/promises')
  const unread = new AbortController()
  process.stdout.once('error', () => unread.abort())
  while (!unread.signal.aborted) {
    await delay(FOLLOW_EVERY_MS)
    // A resharding brings new logs. A supervisor that is starting or ending does not answer.
    const now = await statusOf(place, name).catch((error: unknown) => {
      if (error instanceof LocalError) return status
      throw error
    })
    print(now)
  }
  return exitCode.passed
}

const FOLLOW_EVERY_MS = 250

function chosenOf(status: Status, seat: string | undefined, { generation }: LogFlags) {
  const all =
    generation === undefined
      ? [...status.validators, ...status.otherValidators]
      : status.generations.flatMap((each) =>
          String(each.network.generation) === generation ? each.validators : [],
        )
  return all.filter((each) => seat === undefined || `${each.shard}/${each.validator}` === seat)
}
