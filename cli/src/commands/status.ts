import type { Command } from 'commander'
import { jsonOption, withTestnetArgument } from '../arguments/command.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'

interface StatusFlags {
  readonly name?: string
  readonly verbose?: boolean
  readonly json?: string
}

/** `shardnet status`: one testnet, shard by shard. */
export function addStatus(program: Command, end: (code: ExitCode) => void): void {
  withTestnetArgument(program.command('status'))
    .description('show whether each shard commits, and what is wrong')
    .option('--verbose', 'list all validators with their addresses, and the key of account 0/0')
    .addOption(jsonOption('write the status to FILE instead'))
    .action(async (name: string | undefined, flags: StatusFlags) => end(await status(name, flags)))
}

async function status(typed: string | undefined, flags: StatusFlags): Promise<ExitCode> {
  const { observeTestnet } = await import('@shardnet/operator/local')
  const { localPlace } = await import('../process/place.ts')
  const { testnetName } = await import('../arguments/testnet-name.ts')
  const { fundedAccount, statusJson } = await import('../testnet/funded-account.ts')
  const { writeJson } = await import('../arguments/output.ts')
  const place = localPlace()
  const found = await observeTestnet(place, testnetName(place, typed, flags.name))
  if (flags.json !== undefined) {
    writeJson(flags.json, await statusJson(found))
    return exitCode.passed
  }
  const { statusText } = await import('../view/status-text.ts')
  const detail = { isVerbose: flags.verbose === true, account: await fundedAccount(found) }
  process.stdout.write(`${statusText(found, detail)}\n`)
  return exitCode.passed
}
