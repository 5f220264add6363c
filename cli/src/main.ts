/**
 * The entry point of the `shardnet` command. A launcher (`cli/launch.cjs` in a clone,
 * `cli/installed.cjs` in the npm package) has found a suitable Node, and starts this file or its
 * bundle with the words that the user typed.
 *
 * `program.ts` lists the files in `commands`, and `run-program.ts` runs them. Commander would stop
 * at a command's first unknown flag, so `unknown-options.ts` runs first and names them all.
 * A command passes its exit code to a callback, and any error that it throws becomes a message
 * and an exit code in `process/error-report.ts`. `help.ts` groups the commands on the first help
 * screen, and holds the examples. Three files here are programs of their own: `fixed-texts.ts`
 * prints all help and completion scripts for the launchers, `inspect.ts` is a quick start for `ls`
 * and `status`, and `prepare.ts` fills the caches after an install in a clone.
 *
 * The folders have levels, and each imports only from lower ones (`tools/tidy/levels.ts`). From the
 * lowest, they are `process` (exit codes, errors, signals and paths), `results` (reports on the
 * disk), `arguments` (the user's input), `testnet` (reading a testnet's state), `view` (the
 * output), `backends` (where testnets run), then `client`, `sweep` and `library` side by side, and
 * `commands`.
 */

import { runCliArguments } from './program.ts'
import { runAsProcess } from './run-program.ts'

await runAsProcess(runCliArguments)
