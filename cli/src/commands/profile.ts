import type { Command } from 'commander'
import { withLocalOrClusterFlags } from '../arguments/cluster-flags.ts'
import type { ProfileFlags } from '../backends/profile.ts'
import type { ExitCode } from '../process/exit-code.ts'

const EPILOGUE = `
Run it beside a load. Each validator gets a file NAME.cpuprofile, which Chrome's developer tools
(Performance) and speedscope open. It has the main thread, without the workers that check signatures.`

/** Declares `shardnet profile`, which records CPU profiles of running validators. */
export function addProfileCommand(program: Command, end: (code: ExitCode) => void): void {
  withLocalOrClusterFlags(program.command('profile'))
    .description('record CPU profiles of running validators')
    .argument('[VALIDATOR...]', 'validators, such as 0/2 (default: all, if they are at most 16)')
    .option('--name <TESTNET>', 'testnet of the validators (default: the running one)')
    .option('--for <TIME>', 'how long to record, at most 5m (default: 10s)')
    .option('--out <DIR>', 'folder for the files (default: profile-TESTNET-TIME)')
    .addHelpText('after', EPILOGUE)
    .action(async (validators: string[], flags: ProfileFlags) => {
      const { runProfile } = await import('../backends/profile.ts')
      end(await runProfile(validators, flags))
    })
}
