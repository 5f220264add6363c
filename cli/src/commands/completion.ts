import { Argument, type Command } from 'commander'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { renderCompletionScript, SHELLS } from '../view/completion-script.ts'

/**
 * Declares `shardnet completion`, which prints a shell script that completes commands and flags.
 */
export function addCompletionCommand(program: Command, end: (code: ExitCode) => void): void {
  program
    .command('completion')
    .addArgument(new Argument('<SHELL>', 'shell').choices(SHELLS))
    .description('print a completion script: source <(shardnet completion bash)')
    .action((shell: (typeof SHELLS)[number]) => {
      process.stdout.write(renderCompletionScript(program, shell))
      end(exitCode.passed)
    })
}
