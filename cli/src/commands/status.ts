import { observeLocalTestnet } from '@shardnet/operator/local'
import type { Command } from 'commander'
import {
  checkStrayClusterFlags,
  type PlaceFlags,
  withLocalOrClusterFlags,
} from '../arguments/cluster-flags.ts'
import { jsonOption, withTestnetArgument } from '../arguments/command.ts'
import { writeJson } from '../arguments/output.ts'
import { resolveTestnetName } from '../arguments/testnet-name.ts'
import { openPersistentBackend } from '../backends/open-backend.ts'
import { reportLocalStatus, type StatusReport } from '../testnet/status-report.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'
import { formatClusterStatus } from '../view/cluster-status-text.ts'
import { formatLocalStatus } from '../view/status-text.ts'

interface StatusFlags extends PlaceFlags {
  readonly name?: string
  readonly verbose?: boolean
  readonly json?: string
}

/** Declares `shardnet status`, which shows the state of each shard of a testnet. */
export function addStatusCommand(program: Command, end: (code: ExitCode) => void): void {
  withLocalOrClusterFlags(withTestnetArgument(program.command('status')))
    .description('show whether each shard commits, and what is wrong')
    .option(
      '--verbose',
      'on this machine: list all validators with their addresses, and the key of account 0/0',
    )
    .addOption(jsonOption('write the status to FILE instead'))
    .action(async (name: string | undefined, flags: StatusFlags) => end(await status(name, flags)))
}

async function status(typed: string | undefined, flags: StatusFlags): Promise<ExitCode> {
  const report = await (flags.cluster ? readClusterStatus : readLocalStatus)(typed, flags)
  if (flags.json !== undefined) writeJson(flags.json, report)
  else process.stdout.write(`${formatStatus(report, flags.verbose === true)}\n`)
  return report.isStale ? exitCode.failed : exitCode.passed
}

async function readClusterStatus(typed: string | undefined, flags: StatusFlags) {
  const backend = await openPersistentBackend(flags)
  return backend.status(await backend.resolveName(typed, flags.name))
}

/** Opens no backend, which would load all that launches and loads a testnet. */
async function readLocalStatus(typed: string | undefined, flags: StatusFlags) {
  throwIfProblems(checkStrayClusterFlags(flags, '--cluster'))
  const place = resolveLocalPaths()
  const name = resolveTestnetName(place, typed, flags.name)
  return reportLocalStatus(await observeLocalTestnet(place, name))
}

function formatStatus(report: StatusReport, isVerbose: boolean): string {
  if (report.place === 'cluster') return formatClusterStatus(report, Date.now())
  return formatLocalStatus(report, { isVerbose, account: report.fundedAccount })
}
