import type { Command } from 'commander'
import { type ExitCode, exitCode } from '../exit-code.ts'

/** `shardnet check`: the safety check of a run, for disks that were copied from a cluster. */
export function addCheck(program: Command, end: (code: ExitCode) => void): void {
  program
    .command('check')
    .argument(
      '<DIR>',
      'genesis.json, genesis-N.json of each predecessor, and a copy of each disk under the name of its claim',
    )
    .description('check the files of validators that were copied from a cluster')
    .action(async (typed: string) => end(await check(typed)))
}

async function check(typed: string): Promise<ExitCode> {
  const { resolveTyped } = await import('../place.ts')
  const { copiedFiles } = await import('../run/copied-files.ts')
  const { checkFiles } = await import('../run/safety.ts')
  const { safetyText } = await import('../view/safety-text.ts')
  const safety = await checkFiles(await copiedFiles(resolveTyped(typed)))
  process.stdout.write(safetyText(safety))
  return safety.kind === 'passed' ? exitCode.passed : exitCode.failed
}
