import type { Command } from 'commander'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import { buildSuggestedCommands, listTestnets, LocalError } from '@shardnet/operator/local'
import { withTestnetArgument } from '../arguments/command.ts'
import { resolveTestnetName } from '../arguments/testnet-name.ts'
import { type ExitCode, exitCode, SAFETY_EXIT_CODES } from '../process/exit-code.ts'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'
import { formatByteSize, describeFolderRemoval } from '../view/format.ts'
import { formatSafetyCheck } from '../view/safety-text.ts'

interface DownFlags {
  readonly name?: string
  readonly removeData?: boolean
  readonly check?: boolean
  readonly all?: boolean
}

/** Declares `shardnet down`, which stops every process of a testnet. */
export function addDownCommand(program: Command, end: (code: ExitCode) => void): void {
  withTestnetArgument(program.command('down'))
    .description('stop a testnet, even after its launcher crashed')
    .option('--all', 'stop all testnets on this machine')
    .option('--check', 'after stopping, run the safety check on the files of all validators')
    .option('--remove-data', 'after stopping, remove the files that shardnet wrote for the testnet')
    .action(async (name: string | undefined, flags: DownFlags) => end(await down(name, flags)))
}

async function down(argument: string | undefined, flags: DownFlags): Promise<ExitCode> {
  const place = resolveLocalPaths()
  const typed = argument ?? flags.name
  const all = listTestnets(place)
  if (flags.all === true && typed !== undefined)
    throw new InputError([formatFlagProblem('TESTNET', 'none together with --all', typed)])
  if (flags.all !== true) {
    // The default testnet changes with every `down`, so data is removed only from a named one.
    if (flags.removeData === true && typed === undefined && all.length > 1) {
      const expected = `the testnet whose data is removed (${all.join(', ')})`
      throw new InputError([formatFlagProblem('TESTNET', expected, 'nothing')])
    }
    return stopTestnet(resolveTestnetName(place, argument, flags.name), flags)
  }
  let code: ExitCode = exitCode.passed
  for (const name of all) {
    const own = await stopTestnet(name, flags).catch((error: unknown) => {
      if (!(error instanceof LocalError)) throw error
      process.stderr.write(`shardnet: ${error.message}\n`)
      return exitCode.platformFailed
    })
    if (own > code) code = own
  }
  return code
}

async function stopTestnet(name: string, flags: DownFlags): Promise<ExitCode> {
  const { LocalBackend } = await import('../backends/local.ts')
  const { processes, folder, remove } = await new LocalBackend().stop(name)
  const bytes = measureFolderBytes(folder)
  process.stdout.write(`Testnet ${name} is down: ${processes} processes stopped.\n`)
  const { up, removeData } = buildSuggestedCommands(name)
  const stays = `Its data stays in ${folder} (${formatByteSize(bytes)}).\n`
  let code: ExitCode | undefined
  try {
    code = flags.check === true ? await checkStopped(name) : exitCode.passed
  } finally {
    // After a check that did not pass or did not end, the files are the evidence.
    const refusal = `  It was not removed, because the check did not pass.\n  To remove it: ${removeData}\n`
    if (code !== exitCode.passed)
      process.stdout.write(flags.removeData === true ? stays + refusal : stays)
  }
  if (code !== exitCode.passed) return code
  if (flags.removeData === true) {
    const kept = await remove()
    process.stdout.write(describeFolderRemoval(folder, bytes - measureFolderBytes(folder), kept))
  } else process.stdout.write(`${stays}  To resume it: ${up}\n  To remove it: ${removeData}\n`)
  return code
}

async function checkStopped(name: string): Promise<ExitCode> {
  const { auditStoppedTestnet } = await import('../testnet/safety.ts')
  const safety = await auditStoppedTestnet(resolveLocalPaths(), name)
  process.stdout.write(formatSafetyCheck(safety))
  return SAFETY_EXIT_CODES[safety.kind]
}
