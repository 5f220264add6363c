import { addLsCommand } from './commands/ls.ts'
import { addStatusCommand } from './commands/status.ts'
import { buildProgram, runAsProcess, runProgram } from './run-program.ts'

// The command with only `ls` and `status`, for this machine. Its bundle is one script, which a
// launcher runs in its own process (../shortcuts.cjs).
await runAsProcess((words, end) =>
  runProgram(buildProgram([addLsCommand, addStatusCommand], end), words, end),
)
