import { LocalError } from '@shardnet/operator/local'
import { Command } from 'commander'
import { addBalanceCommand } from './commands/balance.ts'
import { addCheckCommand } from './commands/check.ts'
import { addCommitteesCommand } from './commands/committees.ts'
import { addCompletionCommand } from './commands/completion.ts'
import { addConfigCommand } from './commands/config.ts'
import { addDoctorCommand } from './commands/doctor.ts'
import { addDownCommand } from './commands/down.ts'
import { addDumpCommand } from './commands/dump.ts'
import { addFaultCommand } from './commands/fault.ts'
import { addJoinCommand } from './commands/join.ts'
import { addLoadCommand } from './commands/load.ts'
import { addLogsCommand } from './commands/logs.ts'
import { addLsCommand } from './commands/ls.ts'
import { addOpenCommand } from './commands/open.ts'
import { addOperatorCommand } from './commands/operator.ts'
import { addProfileCommand } from './commands/profile.ts'
import { addReportCommand } from './commands/report.ts'
import { addScaleCommand } from './commands/scale.ts'
import { addSendCommand } from './commands/send.ts'
import { addSnapshotCommand } from './commands/snapshot.ts'
import { addStartCommand } from './commands/start.ts'
import { addStatusCommand } from './commands/status.ts'
import { addSweepCommand } from './commands/sweep.ts'
import { addTransactionCommand } from './commands/transaction.ts'
import { addUpCommand } from './commands/up.ts'
import { addValidatorCommand } from './commands/validator.ts'
import { addVerifyCommand } from './commands/verify.ts'
import type { AddCommand } from './arguments/command.ts'
import { describeError } from './process/error-report.ts'
import { type ExitCode, exitCode } from './process/exit-code.ts'
import { arrangeHelp } from './help.ts'
import {
  formatHelpCommand,
  isClusterFlagAccepted,
  refuseUnknownOptions,
} from './unknown-options.ts'
import { fitToTerminal } from './view/wrap.ts'
import { softwareVersion } from './process/place.ts'

const commands: readonly AddCommand[] = [
  addStartCommand,
  addUpCommand,
  addStatusCommand,
  addScaleCommand,
  addLogsCommand,
  addLsCommand,
  addDownCommand,
  addLoadCommand,
  addSweepCommand,
  addReportCommand,
  addFaultCommand,
  addCheckCommand,
  addDumpCommand,
  addProfileCommand,
  addSendCommand,
  addBalanceCommand,
  addTransactionCommand,
  addVerifyCommand,
  addDoctorCommand,
  addConfigCommand,
  addOpenCommand,
  addValidatorCommand,
  addSnapshotCommand,
  addCommitteesCommand,
  addOperatorCommand,
  addJoinCommand,
  addCompletionCommand,
]

/** Builds the program with all commands. Each passes its exit code to `end`. */
export function createCliProgram(end: (code: ExitCode) => void): Command {
  const program = new Command('shardnet')
    .description('Launches, loads, breaks and measures sharded BFT testnets.')
    .version(softwareVersion(), '--version', 'print the version')
    .helpOption('--help', 'print this help')
    .helpCommand('help [COMMAND]', 'print the help of a command')
    .exitOverride()
    .configureOutput({ outputError: () => undefined })
    .showSuggestionAfterError()
  for (const add of commands) add(program, end)
  for (const command of listSubcommands(program)) {
    command
      .exitOverride()
      .configureOutput({ outputError: () => undefined })
      .helpOption('--help', 'print this help')
  }
  arrangeHelp(program, listSubcommands(program))
  return program
}

/** Runs a command line, and reports any error on standard error. */
export async function runCliArguments(
  words: readonly string[],
  end: (code: ExitCode) => void,
): Promise<void> {
  const program = createCliProgram(end)
  const isRun = ['start', 'load', 'sweep'].includes(words[0] ?? '')
  const outputs = isRun ? await import('./commands/outputs.ts') : null
  try {
    await outputs?.setEarlierOutputsAside(words)
    refuseUnknownOptions(program, words)
    if (words.length === 0) program.outputHelp()
    else await program.parseAsync(words, { from: 'user' })
  } catch (error) {
    const { code, text } = describeError(error)
    if (text !== '') process.stderr.write(fitToTerminal(`shardnet: ${text}\n`, process.stderr))
    const isUnknown = error instanceof LocalError && error.code === 'unknownTestnet'
    if (isUnknown && isClusterFlagAccepted(program, words))
      process.stderr.write('For a testnet in Kubernetes, add --cluster.\n')
    if (code === exitCode.badInput && text !== '')
      process.stderr.write(`See: ${formatHelpCommand(program, words)}\n`)
    end(code)
    if (text === '') return
    // The folder may be what the error is about.
    await outputs?.writeErrorOutputs(words, text).catch(() => undefined)
  }
}

/** Lists the subcommands of a command, at any depth. */
export function listSubcommands(command: Command): readonly Command[] {
  return command.commands.flatMap((each) => [each, ...listSubcommands(each)])
}
