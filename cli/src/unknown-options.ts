import { suggestSimilarNames } from '@shardnet/operator/api'
import { shardnetCommand } from '@shardnet/operator/local'
import type { Command } from 'commander'
import { formatFlagProblem, InputError } from './process/input-error.ts'

/**
 * Refuses an unknown subcommand, or every unknown flag of a command line at once; the parser alone
 * would stop at the first.
 * @param suggestSetFlag finds the `--set` argument that a flag may stand for.
 * @throws {InputError} naming them.
 */
export function refuseUnknownOptions(
  program: Command,
  words: readonly string[],
  suggestSetFlag: (flag: string) => string | null = () => null,
): void {
  const isHelp = words[0] === 'help'
  const { command, next } = findInnermostCommand(program, words.slice(isHelp ? 1 : 0))
  if (isHelp || command !== program) refuseUnknownSubcommand(command, next)
  if (isHelp) return
  if (command === program) return // A word that is no command: the parser says so.
  const known = new Set(command.options.flatMap(({ long, short }) => [long, short]))
  const flags = words.slice(0, endOfFlags(words)).filter((word) => /^--?[a-zA-Z]/.test(word))
  const names = flags.map((flag) => flag.split('=')[0] ?? flag)
  const unknown = names.filter(
    (name) => !known.has(name) && name !== '--help' && name !== '--version',
  )
  if (unknown.length === 0) return
  const longs = [...command.options.flatMap(({ long }) => long ?? []), '--help']
  const expected = (name: string) =>
    (known.has('--set') ? suggestSetFlag(name) : null) ??
    `a flag such as ${suggestSimilarNames(name, longs).join(', ')}`
  const problem = (name: string) =>
    name === '--cluster'
      ? `${formatFlagProblem(name, 'a command that takes it', command.name())}. The kubectl plugin always adds this flag`
      : `${name}: expected ${expected(name)}; got an unknown flag`
  throw new InputError(unknown.map(problem))
}

/**
 * Formats the command line that prints the help of the innermost subcommand in the user's
 * arguments.
 */
export function formatHelpCommand(program: Command, words: readonly string[]): string {
  const formatCommandPath = (command: Command): string =>
    command.parent === null
      ? shardnetCommand()
      : `${formatCommandPath(command.parent)} ${command.name()}`
  return `${formatCommandPath(findInnermostCommand(program, words).command)} --help`
}

/** Whether the innermost subcommand in the user's arguments takes `--cluster`. */
export function isClusterFlagAccepted(program: Command, words: readonly string[]): boolean {
  return findInnermostCommand(program, words).command.options.some(
    ({ long }) => long === '--cluster',
  )
}

function endOfFlags(words: readonly string[]): number {
  const index = words.indexOf('--')
  return index < 0 ? words.length : index
}

/** Refuses an unknown subcommand. A group with flags of its own may run without one. */
function refuseUnknownSubcommand(group: Command, next: string | undefined): void {
  if (group.commands.length === 0 || next === undefined) return
  const isFlag = next.startsWith('-') && group.options.length > 0
  if (isFlag || next === 'help' || next === '--help' || next === '--version') return
  const expected = `one of the commands ${group.commands.map((each) => each.name()).join(', ')}`
  const name = group.parent === null ? 'help' : group.name()
  throw new InputError([formatFlagProblem(name, expected, JSON.stringify(next))])
}

/**
 * Finds the innermost subcommand that a command line's words name, and the word that follows it.
 */
function findInnermostCommand(program: Command, words: readonly string[]) {
  let command = program
  for (const next of words) {
    const inner = command.commands.find((each) => each.name() === next)
    if (inner === undefined) return { command, next }
    command = inner
  }
  return { command, next: undefined }
}
