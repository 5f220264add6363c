/**
 * This folder has the process-level helpers of all commands, and this file decides how a command
 * fails. Code below the commands throws errors, and `describeError` turns one into a text and an
 * exit code (`exit-code.ts`), such as 2 for bad input or 3 for a failure of the platform. An error
 * that it does not know is reported as a bug, with its stack trace, so a new class of expected
 * errors has to be added here. Errors of packages that are loaded lazily are recognised by their
 * name, because `instanceof` would need an import of the package. `../program.ts` uses this file
 * for a command, and sweeps and the library's host for the errors that they report and survive.
 *
 * `input-error.ts` formats a problem with a flag. `interrupt.ts` turns the first Ctrl-C into an
 * aborted signal, and the second into an exit. `place.ts` knows where testnets, reports and caches
 * lie in a clone and for the installed package, and resolves the user's paths. `command-text.ts`
 * quotes a command line for messages and results.
 */

import { ConfigError } from '@shardnet/node/config'
import { DocumentError, formatDocumentProblem } from '@shardnet/operator/api'
import { LocalError } from '@shardnet/operator/local'
import { CommanderError } from 'commander'
import { type ExitCode, exitCode } from './exit-code.ts'
import { InputError } from './input-error.ts'

/** The message and exit code of a failed command; the text is empty after `--help`. */
export interface ErrorReport {
  readonly code: ExitCode
  readonly text: string
}

/** The error of a run that ended without a result. It carries the command's exit code. */
export class NoResultError extends Error {
  override readonly name = 'NoResultError'
  readonly exitCode: ExitCode

  constructor(message: string, code: ExitCode) {
    super(message)
    this.exitCode = code
  }
}

/**
 * Maps any error to a message and an exit code: 2 for bad input, 3 for a failure of the platform.
 * Only an unexpected error, which is a bug, keeps its stack trace.
 */
export function describeError(error: unknown): ErrorReport {
  if (error instanceof CommanderError) return describeCommanderError(error)
  if (error instanceof InputError)
    return { code: exitCode.badInput, text: formatProblemList(error.lines) }
  if (error instanceof DocumentError)
    return {
      code: exitCode.badInput,
      text: formatProblemList(error.problems.map(formatDocumentProblem)),
    }
  if (error instanceof NoResultError) return { code: error.exitCode, text: error.message }
  if (error instanceof ConfigError) return { code: exitCode.badInput, text: error.message }
  if (error instanceof LocalError) return { code: classifyLocalError(error), text: error.message }
  if (error instanceof Error && INPUT_NAMES.has(error.name))
    return { code: exitCode.badInput, text: error.message }
  if (error instanceof Error && error.name === 'ClientError') {
    const code = CODE_OF_CLIENT[String(Reflect.get(error, 'code'))] ?? exitCode.platformFailed
    return { code, text: error.message }
  }
  if (isSystemError(error))
    return { code: exitCode.platformFailed, text: describeSystemError(error) }
  if (error instanceof Error && KNOWN_NAMES.has(error.name)) {
    return { code: exitCode.platformFailed, text: error.message }
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
  return {
    code: exitCode.platformFailed,
    text: `This is a bug in shardnet, please report it:\n${text}`,
  }
}

const CODE_OF_CLIENT: Readonly<Record<string, ExitCode>> = {
  badInput: exitCode.badInput,
  wrongNetwork: exitCode.badInput,
  noAccount: exitCode.badInput,
  aborted: exitCode.interrupted,
}

/**
 * The names of other packages' errors that mean bad input. They are matched by name, like
 * `KNOWN_NAMES`.
 */
const INPUT_NAMES = new Set([
  'AccessError',
  'ClusterError',
  'JoinError',
  'OperatorError',
  'OperatorConfigError',
  'SnapshotError',
  'SnapshotFolderError',
  'WorkloadError',
])

/**
 * The names of lazily loaded packages' errors whose messages are fit for users. Matching by name
 * avoids loading those packages.
 */
const KNOWN_NAMES = new Set([
  'ApiError',
  'BenchError',
  'LoadError',
  'RpcCallError',
  'StreamError',
  'LogError',
])

function describeCommanderError(error: CommanderError): ErrorReport {
  if (error.exitCode === 0) return { code: exitCode.passed, text: '' }
  // A group without a subcommand: its help is printed already.
  if (error.code === 'commander.help') return { code: exitCode.badInput, text: '' }
  return { code: exitCode.badInput, text: error.message.replace(/^error: /, '') }
}

function classifyLocalError({ code }: LocalError): ExitCode {
  const isCallers = code === 'unknownTestnet' || code === 'alreadyRunning' || code === 'unsupported'
  return isCallers ? exitCode.badInput : exitCode.platformFailed
}

function formatProblemList(lines: readonly string[]): string {
  return lines.length === 1
    ? (lines[0] ?? '')
    : [`${lines.length} problems:`, ...lines.map((line) => `  ${line}`)].join('\n')
}

function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return (
    error instanceof Error &&
    'code' in error &&
    typeof error.code === 'string' &&
    'syscall' in error
  )
}

const SYSTEM_ERROR_MESSAGES: Readonly<Record<string, string>> = {
  ENOSPC: 'The disk is full',
  EDQUOT: 'The disk quota is used up',
  EACCES: 'Permission is missing',
  EPERM: 'Permission is missing',
  EROFS: 'The file system is read-only',
  EMFILE: 'This process may not open more files (see `ulimit -n`)',
  ENOMEM: 'There is no memory left',
}

function describeSystemError(error: NodeJS.ErrnoException): string {
  const sentence = SYSTEM_ERROR_MESSAGES[error.code ?? '']
  const place = error.path === undefined ? '' : `: ${error.path}`
  return sentence === undefined ? error.message : `${sentence}${place}.`
}
