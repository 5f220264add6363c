import type { Command } from 'commander'
import { suggestSetFlag } from './arguments/fields.ts'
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
import type { ExitCode } from './process/exit-code.ts'
import { buildProgram, runProgram } from './run-program.ts'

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
  return buildProgram(commands, end)
}

/** Runs a command line, and reports any error on standard error. */
export async function runCliArguments(
  words: readonly string[],
  end: (code: ExitCode) => void,
): Promise<void> {
  const isRun = ['start', 'load', 'sweep'].includes(words[0] ?? '')
  const outputs = isRun ? await import('./commands/outputs.ts') : undefined
  await runProgram(createCliProgram(end), words, end, { outputs, suggestSetFlag })
}
