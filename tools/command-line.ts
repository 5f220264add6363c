import { parseArgs, type ParseArgsConfig } from 'node:util'

/**
 * Reads a tool's command line. Ends the process with its usage after `--help`, and with 2 and a
 * sentence when it is wrong.
 */
export function readCommandLine<const Options extends NonNullable<ParseArgsConfig['options']>>(
  options: Options,
  usage: string,
) {
  if (process.argv.includes('--help')) {
    process.stdout.write(usage)
    process.exit(0)
  }
  try {
    return parseArgs({ allowPositionals: true, options })
  } catch (error) {
    if (!(error instanceof TypeError && 'code' in error)) throw error
    // Node's advice on positional arguments misleads after a mistyped option.
    const [problem] = error.message.split(' To specify a positional')
    process.stderr.write(`${problem}\n\n${usage}`)
    process.exit(2)
  }
}
