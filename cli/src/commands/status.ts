import type { Command } from 'commander'
import type { RpcReply } from '@shardnet/node/client'
import type { ValidatorStatus } from '@shardnet/operator/local'
import { type ExitCode, exitCode } from '../exit-code.ts'

/** `shardnet status`: one testnet, validator by validator. */
export function addStatus(program: Command, end: (code: ExitCode) => void): void {
  program
    .command('status')
    .argument('[NAME]', 'testnet (default: the one that runs)')
    .description('show the validators of a testnet and their heights')
    .option('--json <FILE>', 'write it to FILE instead; - is standard output')
    .action(async (name: string | undefined, flags: { json?: string }) =>
      end(await status(name, flags.json)),
    )
}

async function status(typed: string | undefined, json: string | undefined): Promise<ExitCode> {
  const { statusOf } = await import('@shardnet/operator/local')
  const { localPlace } = await import('../place.ts')
  const { testnetName } = await import('../testnet-name.ts')
  const { progressOf } = await import('../run/heights.ts')
  const { tableText } = await import('../view/format.ts')
  const { generationLines } = await import('../view/resharding-text.ts')
  const { writeJson } = await import('../output.ts')
  const place = localPlace()
  const found = await statusOf(place, testnetName(place, typed))
  const withProgress = async (validator: ValidatorStatus) => {
    const reply = await progressOf(validator)
    const { epoch = null, votesFromEpoch = null, notReady = null } = reply ?? {}
    const { accounts = null, drain = null, standby = null } = reply ?? {}
    const height = standby === null ? (reply?.committedHeight ?? null) : null
    return { ...validator, height, epoch, votesFromEpoch, notReady, accounts, drain, standby }
  }
  const [validators, otherValidators] = await Promise.all([
    Promise.all(found.validators.map(withProgress)),
    Promise.all(found.otherValidators.map(withProgress)),
  ])
  if (json !== undefined) {
    writeJson(json, { ...found, validators, otherValidators })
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
  const head = `Testnet ${found.name}: ${found.state}, network ${found.networkId ?? 'not made yet'}`
  const lines = [head, ...generationLines(found), `Data ${found.folder}`]
  process.stdout.write(`${lines.join('\n')}\n\n`)
  const titles = ['VALIDATOR', 'STATE', 'HEIGHT', 'EPOCH', 'RESTARTS', 'PROCESS', 'RPC', 'LAST END']
  process.stdout.write(`${tableText([titles, ...rows])}\n`)
  if (found.problem !== null) process.stdout.write(`\n${found.problem}\n`)
  return exitCode.passed
}

type Progress = Pick<RpcReply<'shardnet_status'>, 'notReady' | 'drain' | 'standby'>

const STANDBY_WORDS = { connecting: 'connecting', standingBy: 'standby', inheriting: 'inheriting' }

function stateText({ state, notReady, drain, standby }: ValidatorStatus & Progress): string {
  if (standby !== null) return STANDBY_WORDS[standby.phase]
  if (drain !== null && drain.round !== 'open') return `drain: ${drain.round}`
  return notReady?.match(/^(?:joining|observing).*/)?.[0] ?? state
}
