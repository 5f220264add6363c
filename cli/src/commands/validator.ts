import type { Command } from 'commander'
import { withClusterFlags } from '../cluster-flags.ts'
import { jsonOption } from '../command.ts'
import type { ExitCode } from '../exit-code.ts'
import type { ReplaceFlags } from '../run/replace.ts'

const EPILOGUE = `
It needs a testnet with --keys distributed. Each validator gives up its disk, in the order
given, as soon as its committee can spare it. Its replacement then goes on without this command.
The exit code is 1 if a validator does not vote in time.`

/** `shardnet validator`: validators of a running testnet. */
export function addValidator(program: Command, end: (code: ExitCode) => void): void {
  const replace = program
    .command('validator')
    .description('replace validators of a running testnet')
    .command('replace')
    .description('delete the disks and keys of validators, and wait until they vote with new ones')
    .argument('<VALIDATOR...>', 'ids such as 0/2, or names; with --cluster the names of pods')
    .option('--name <TESTNET>', 'testnet of the validators (default: the one that runs)')
    .option('--timeout <TIME>', 'how long to wait (default: 5m)')
    .option('--cluster', 'the testnet is in a Kubernetes cluster')
  withClusterFlags(replace)
    .addOption(jsonOption('write the outcome to FILE'))
    .addHelpText('after', EPILOGUE)
    .action(async (validators: string[], flags: ReplaceFlags) => {
      const { runReplace } = await import('../run/replace.ts')
      end(await runReplace(validators, flags))
    })
}
