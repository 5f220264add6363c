import { LocalError } from '@shardnet/operator/local'
import { Command } from 'commander'
import type { AddCommand } from './arguments/command.ts'
import { exitWithLauncher, HAS_TERMINAL } from './process/interrupt.ts'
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

type End = (code: ExitCode) => void

/** The files of a run, which an error of its command line has to replace. */
interface Outputs {
  setEarlierOutputsAside(words: readonly string[]): Promise<void>
  writeErrorOutputs(words: readonly string[], text: string): Promise<void>
}

/** What only the commands that take manifests need, and `ls` and `status` must not load. */
interface ManifestParts {
  readonly outputs?: Outputs | undefined
  readonly suggestSetFlag?: (flag: string) => string | null
}

/** Builds a program of these commands. Each passes its exit code to `end`. */
export function buildProgram(commands: readonly AddCommand[], end: End): Command {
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
export async function runProgram(
  program: Command,
  words: readonly string[],
  end: End,
  { outputs, suggestSetFlag }: ManifestParts = {},
): Promise<void> {
  try {
    await outputs?.setEarlierOutputsAside(words)
    refuseUnknownOptions(program, words, suggestSetFlag)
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

/** Runs the words that this process was started with, and sets its exit code. */
export async function runAsProcess(
  run: (words: readonly string[], end: End) => Promise<void>,
): Promise<void> {
  exitWithLauncher()

  // Node resets the SIGHUP handling that `nohup` has set, so ignore the signal again.
  if (!HAS_TERMINAL) process.on('SIGHUP', () => undefined)

  // A reader may close the pipe, as in `shardnet up --detach | head`: the work goes on. So does
  // the shutdown after a terminal was closed, which gives EIO.
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error
    })
  }
  // The process ends when nothing is left to do, so output that is still on its way arrives.
  await run(process.argv.slice(2), (code) => (process.exitCode = code))
}
