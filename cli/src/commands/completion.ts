import tab from '@bomb.sh/tab/commander'
import type { Command } from 'commander'
import { readdirSync } from 'node:fs'

/** Placeholders of the arguments and flags that take a path; A and B are those of `report diff`. */
const PATH_NAME = /^(?:FILE|DIR|FOLDER|A|B)$/

/**
 * Adds `shardnet completion SHELL`, which prints a script, and the hidden `shardnet complete`,
 * which that script calls for suggestions. All other commands must have been added before.
 * @param word the last argument: the word that is being completed.
 */
export function addCompletion(program: Command, word: string): void {
  const root = tab(program, { completionCommandName: 'completion' })
  program.commands
    .find((command) => command.name() === 'completion')
    ?.description('print a completion script: source <(shardnet completion bash)')
  // The library turns the shell's own completion of paths off.
  const completePath = (complete: (value: string, description: string) => void): void => {
    for (const path of pathsStartingWith(word.replace(/^--[\w-]+=/, ''))) complete(path, '')
  }
  const visit = (command: Command, names: readonly string[]): void => {
    const completed = root.commands.get(names.join(' '))
    for (const [name, argument] of completed?.arguments ?? [])
      if (PATH_NAME.test(name)) argument.handler = completePath
    for (const each of command.options) {
      const option = completed?.options.get(each.name())
      if (option !== undefined && /<(?:FILE|DIR)>/.test(each.flags)) option.handler = completePath
    }
    for (const each of command.commands) visit(each, [...names, each.name()])
  }
  visit(program, [])
}

/** A single matching folder comes with its entries, or the shell would end the word after it. */
function pathsStartingWith(prefix: string): readonly string[] {
  const paths = entriesStartingWith(prefix)
  const [only = ''] = paths
  return paths.length === 1 && only.endsWith('/') ? [only, ...entriesStartingWith(only)] : paths
}

function entriesStartingWith(prefix: string): readonly string[] {
  const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1)
  try {
    return readdirSync(folder === '' ? '.' : folder, { withFileTypes: true })
      .map((entry) => `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`)
      .filter((path) => path.startsWith(prefix))
  } catch {
    return [] // A folder that is missing or unreadable has nothing to suggest.
  }
}
