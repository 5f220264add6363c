import type { Command } from 'commander'
import type { ObservedValidator } from '@shardnet/operator/local'
import { jsonOption, withTestnetArgument } from '../command.ts'
import { type ExitCode, exitCode } from '../exit-code.ts'

interface StatusFlags {
  readonly name?: string
  readonly json?: string
}

/** `shardnet status`: one testnet, validator by validator. */
export function addStatus(program: Command, end: (code: ExitCode) => void): void {
  withTestnetArgument(program.command('status'))
    .description('show whether every shard of a testnet commits, and the state of each validator')
    .addOption(jsonOption('write the status to FILE instead'))
    .action(async (name: string | undefined, flags: StatusFlags) => end(await status(name, flags)))
}

async function status(typed: string | undefined, { name, json }: StatusFlags): Promise<ExitCode> {
  const { observeTestnet } = await import('@shardnet/operator/local')
  const { localPlace } = await import('../place.ts')
  const { testnetName } = await import('../testnet-name.ts')
  const { tableText } = await import('../view/format.ts')
  const { generationLines } = await import('../view/resharding-text.ts')
  const { reconfigurationLines } = await import('../view/reconfiguration-text.ts')
  const { modeLines } = await import('../view/mode-text.ts')
  const { writeJson } = await import('../output.ts')
  const place = localPlace()
  const found = await observeTestnet(place, testnetName(place, typed, name))
  const { validators, otherValidators } = found
  if (json !== undefined) {
    writeJson(json, found)
    return exitCode.passed
  }
  const all = [...validators, ...otherValidators].toSorted((a, b) => a.generation - b.generation)
  const ifMoving = (...cells: string[]) => (found.reconfiguration === null ? [] : cells)
  // Where a silent validator sits is known only for the generation that serves.
  const seatText = (each: ObservedValidator): string =>
    each.configuration === null && otherValidators.includes(each)
      ? '–'
      : `${each.seat.shard}/${each.seat.validator}`
  const rows = all.map((each) => [
    each.name,
    ...ifMoving(
      `${each.shard}/${each.validator}`,
      seatText(each),
      String(each.configuration ?? '–'),
    ),
    validatorStateText(each),
    ...[each.height, each.epoch, each.restarts, each.pid].map((value) => String(value ?? '–')),
    each.httpAddress,
    each.lastEnd ?? '',
  ])
  const head = `Testnet ${found.name}: ${found.summary}, network ${found.networkId ?? 'not created yet'}`
  const lines = [
    head,
    found.message,
    ...generationLines(found),
    ...reconfigurationLines(found),
    ...modeLines(found),
    `Data ${found.folder}`,
  ]
  process.stdout.write(`${lines.join('\n')}\n\n`)
  const titles = [
    'VALIDATOR',
    ...ifMoving('ID', 'SEAT', 'CONFIG'),
    'STATE',
    'HEIGHT',
    'EPOCH',
    'RESTARTS',
    'PID',
    'RPC',
    'LAST EXIT',
  ]
  process.stdout.write(`${tableText([titles, ...rows])}\n`)
  return exitCode.passed
}

const STANDBY_WORDS = { connecting: 'connecting', standingBy: 'standby', inheriting: 'inheriting' }

function validatorStateText({ state, notReady, drain, standby }: ObservedValidator): string {
  if (standby !== null) return STANDBY_WORDS[standby.phase]
  if (drain !== null && drain.round !== 'open') return `drain: ${drain.round}`
  return notReady === null ? state : `not ready: ${notReady}`
}
