import type { Command } from 'commander'
import { statusOf } from '@shardnet/operator/local'
import { existsSync } from 'node:fs'
import { isLocalTestnet, testnetName } from '../arguments/testnet-name.ts'
import { type ExitCode, SAFETY_EXIT_CODES } from '../process/exit-code.ts'
import { flagProblem, InputError } from '../process/input-error.ts'
import { localPlace, resolveTyped } from '../process/place.ts'
import { safetyText } from '../view/safety-text.ts'

/** `shardnet check`: the safety check of a running testnet, or of disks from a cluster. */
export function addCheck(program: Command, end: (code: ExitCode) => void): void {
  program
    .command('check')
    .argument(
      '[TESTNET|DIR]',
      'testnet (default: the running one), or a folder with genesis.json, genesis-N.json of each predecessor, and a copy of each disk, named after its volume claim',
    )
    .option('--name <TESTNET>', 'alternative to the TESTNET argument')
    .summary('check the safety of a testnet from its files')
    .description('check the safety of a running testnet, or of disks copied from a cluster')
    .action(async (typed: string | undefined, { name }: { name?: string }) =>
      end(await runCheck(typed, name)),
    )
}

async function runCheck(typed: string | undefined, name: string | undefined): Promise<ExitCode> {
  const { copiedFiles } = await import('../testnet/copied-files.ts')
  const { checkFiles, checkRunning } = await import('../testnet/safety.ts')
  const place = localPlace()
  const isFolder =
    typed !== undefined &&
    name === undefined &&
    existsSync(`${resolveTyped(typed, 'TESTNET|DIR')}/genesis.json`)
  if (!isFolder && typed !== undefined && !isLocalTestnet(place, typed)) {
    const expected = 'a testnet of this machine, or a folder with a genesis.json'
    throw new InputError([flagProblem('TESTNET|DIR', expected, JSON.stringify(typed))])
  }
  const safety = isFolder
    ? await checkFiles(await copiedFiles(resolveTyped(typed)))
    : await checkRunning(place, await statusOf(place, testnetName(place, typed, name)))
  process.stdout.write(safetyText(safety))
  return SAFETY_EXIT_CODES[safety.kind]
}
