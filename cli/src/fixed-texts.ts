import { commandPath } from './help.ts'
import { createCliProgram } from './program.ts'
import { listSubcommands } from './run-program.ts'
import { renderCompletionScript, SHELLS } from './view/completion-script.ts'

// Prints the help of every command and the completion scripts as JSON, by the command lines that
// ask for them. The launchers answer from that file without loading a program.
const program = createCliProgram(() => undefined)
const helps = [program, ...listSubcommands(program)].map((command) => {
  let text = ''
  command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp()
  return [[...commandPath(command), '--help'].join(' '), text]
})
const scripts = SHELLS.map((shell) => [
  `completion ${shell}`,
  renderCompletionScript(program, shell),
])
process.stdout.write(JSON.stringify(Object.fromEntries([...helps, ...scripts])))
