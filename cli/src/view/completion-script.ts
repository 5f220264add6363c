import type { Command } from 'commander'

/** The shells that have a completion script. */
export const SHELLS = ['bash', 'zsh', 'fish'] as const

interface CommandCompletions {
  readonly command: string
  readonly summary: string
  readonly flags: readonly { readonly flag: string; readonly summary: string }[]
  /**
   * The names of a command's subcommands and the choices of its arguments, for shell completion.
   */
  readonly subcommands: readonly string[]
}

/**
 * Renders a static shell completion script from the commands' definitions. It needs no helper
 * package, and leaves file names to the shell.
 */
export function renderCompletionScript(program: Command, shell: (typeof SHELLS)[number]): string {
  const words = program.commands.map((command) => ({
    command: command.name(),
    summary: command.description(),
    flags: listFlags(command),
    subcommands: [
      ...command.commands.map((each) => each.name()),
      ...command.registeredArguments.flatMap(({ argChoices = [] }) => argChoices),
    ],
  }))
  return shell === 'fish' ? renderFishScript(words) : renderBashScript(words, shell === 'zsh')
}

/** Lists the flags of a command and its direct subcommands, each once. */
function listFlags(command: Command): CommandCompletions['flags'] {
  const options = [command, ...command.commands].flatMap((each) => each.options)
  const byName = new Map(options.map(({ long, description }) => [long ?? '', description]))
  return [...byName].map(([flag, summary]) => ({ flag, summary }))
}

/** Renders shardnet's completion script for bash, which zsh also runs through `bashcompinit`. */
function renderBashScript(words: readonly CommandCompletions[], isZsh: boolean): string {
  const cases = words.map(({ command, flags, subcommands }) => {
    const all = [...subcommands, ...flags.map(({ flag }) => flag)].join(' ')
    return `    ${command}) COMPREPLY=($(compgen -W "${all}" -- "$word") $(compgen -f -- "$word")) ;;`
  })
  return `${isZsh ? 'autoload -U +X bashcompinit && bashcompinit\n' : ''}_shardnet() {
  local word="\${COMP_WORDS[COMP_CWORD]}"
  if [ "$COMP_CWORD" -eq 1 ]; then
    COMPREPLY=($(compgen -W "${words.map(({ command }) => command).join(' ')}" -- "$word"))
    return
  fi
  case "\${COMP_WORDS[1]}" in
${cases.join('\n')}
  esac
}
complete -F _shardnet shardnet
`
}

function renderFishScript(words: readonly CommandCompletions[]): string {
  const quoted = (text: string) => `'${text.replaceAll("'", String.raw`\'`)}'`
  const lines = words.flatMap(({ command, summary, flags, subcommands }) => [
    `complete -c shardnet -n __fish_use_subcommand -f -a ${command} -d ${quoted(summary)}`,
    ...subcommands.map(
      (each) => `complete -c shardnet -n '__fish_seen_subcommand_from ${command}' -f -a ${each}`,
    ),
    ...flags.map(({ flag, summary: purpose }) => {
      return `complete -c shardnet -n '__fish_seen_subcommand_from ${command}' -l ${flag.slice(2)} -d ${quoted(purpose)}`
    }),
  ])
  return `${lines.join('\n')}\n`
}
