import type { Command } from 'commander'
import { jsonOption, withTestnetArgument } from '../arguments/command.ts'
import type { ExitCode } from '../process/exit-code.ts'
import type { LogFlags } from '../backends/logs.ts'

/** `shardnet logs`: what the validators of a testnet wrote. */
export function addLogs(program: Command, end: (code: ExitCode) => void): void {
  withTestnetArgument(program.command('logs'))
    .argument(
      '[VALIDATOR]',
      'only this validator, such as 0/2 (shard/index); TESTNET may be omitted',
    )
    .summary('print the logs of the validators')
    .description('print the last lines of the logs of a testnet’s validators and of its supervisor')
    .option('-f, --follow', 'follow the logs until Ctrl-C')
    .option('--lines <N>', 'number of lines to print from each log', '20')
    .addOption(jsonOption('write each line with all its fields as JSON to FILE instead'))
    .action(async (first: string | undefined, second: string | undefined, flags: LogFlags) => {
      const { runLogs } = await import('../backends/logs.ts')
      end(await runLogs(first, second, flags))
    })
}
