import type { Command } from 'commander'
import type { ObservedValidator } from '@shardnet/operator/local'
import { type ExitCode, exitCode } from '../exit-code.ts'

/** `shardnet status`: one testnet, validator by validator. */
export function addStatus(program: Command, end: (code: ExitCode) => void): void {
  program
    .command('status')
    .argument('[NAME]', 'testnet (default: the one that runs)')
    .description('show whether every shard of a testnet commits, and each validator')
    .option('--json <FILE>', 'write it to FILE instead; - is standard output')
    .action(async (name: string | undefined, flags: { json?: string }) =>
      end(await status(name, flags.json)),
    )
}

async function status(typed: string | undefined, json: string | undefined): Promise<ExitCode> {
  const { observeTestnet } = await import('@shardnet/operator/local')
  const { localPlace } = await import('../place.ts')
  const { testnetName } = await import('../testnet-name.ts')
  const { tableText } = await import('../view/format.ts')
  const { generationLines } = await import('../view/resharding-text.ts')
  const { writeJson } = await import('../output.ts')
  const place = localPlace()
  const found = await observeTestnet(place, testnetName(place, typed))
  const { validators, otherValidators } = found
  if (json !== undefined) {
    writeJson(json, found)
    return exitCode.passed
  }
  const all = [...validators, ...otherValidators].toSorted((a, b) => a.generation - b.generation)
  const rows = all.map((each) => [
    each.name,
    stateText(each),
    ...[each.height, each.epoch, each.restarts, each.pid].map((value) => String(value ?? '–')),
    each.httpAddress,
    each.lastEnd ?? '',
  ])
  const head = `Testnet ${found.name}: ${found.summary}, network ${found.networkId ?? 'not made yet'}`
  const lines = [head, found.message, ...generationLines(found), `Data ${found.folder}`]
  process.stdout.write(`${lines.join('\n')}\n\n`)
  const titles = ['VALIDATOR', 'STATE', 'HEIGHT', 'EPOCH', 'RESTARTS', 'PROCESS', 'RPC', 'LAST END']
  process.stdout.write(`${tableText([titles, ...rows])}\n`)
  return exitCode.passed
}

const STANDBY_WORDS = { connecting: 'connecting', standingBy: 'standby', inheriting: 'inheriting' }

function stateText({ state, notReady, drain, standby }: ObservedValidator): string {
  if (standby !== null) return STANDBY_WORDS[standby.phase]
  if (drain !== null && drain.round !== 'open') return `drain: ${drain.round}`
  return notReady === null ? state : `not ready: ${notReady}`
}
