import type { Command } from 'commander'
import { withDumpFlag, withTestnetArgument } from '../arguments/command.ts'
import type { ExitCode } from '../process/exit-code.ts'

interface DumpFlags {
  readonly name?: string
  readonly out?: string
}

/** `shardnet dump`: saves what is needed to understand a failure of a local testnet. */
export function addDump(program: Command, end: (code: ExitCode) => void): void {
  withDumpFlag(withTestnetArgument(program.command('dump')))
    .description('save the status, logs and metrics of a testnet, without keys')
    .action(async (typed: string | undefined, flags: DumpFlags) => {
      const { localPlace } = await import('../process/place.ts')
      const { testnetName } = await import('../arguments/testnet-name.ts')
      const { runDump } = await import('../backends/dump.ts')
      const { dumpLocal } = await import('../backends/dump-local.ts')
      const place = localPlace()
      const name = testnetName(place, typed, flags.name)
      end(await runDump(name, flags.out, (dump) => dumpLocal(place, name, dump)))
    })
}
