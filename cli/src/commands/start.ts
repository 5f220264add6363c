import type { Command } from 'commander'
import { isEvmWorkload } from '@shardnet/load-generator/schema'
import { folderBytes } from '@shardnet/node/folder-size'
import {
  withListenFlag,
  withLoadFlags,
  withModeFlag,
  withOutputFlags,
  withNameFlag,
  withSetFlag,
  withTestnetFlags,
} from '../arguments/command.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { type DocumentFlags, readRun } from '../arguments/flags.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import { faultProblems } from '../arguments/load-input.ts'
import { bytesText, shardsText } from '../view/format.ts'
import { commandText } from '../process/command-text.ts'
import { textStream, placeProblemsOf, writeJson } from '../arguments/output.ts'
import { softwareVersion } from '../process/place.ts'
import { checkListen, refuseUnavailableListen } from '../arguments/typed-listen.ts'
import { parseMode } from '../arguments/typed-mode.ts'

interface StartFlags extends DocumentFlags {
  readonly mode?: string
  readonly listen?: string
  readonly simulate?: true
  readonly out?: string
  readonly json?: string
}

/** `shardnet start`: launches a testnet, loads it, checks its files and writes a report. */
export function addStart(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('start')
    .argument('[FILE]', 'YAML file with a Testnet and optionally a LoadTest')
    .description('run a testnet under load, check it and report on it')
  withLoadFlags(withTestnetFlags(command))
  withSetFlag(command).option(
    '--simulate',
    'simulate the run, with a modelled machine for each validator',
  )
  withOutputFlags(withListenFlag(withModeFlag(withNameFlag(command)))).action(
    async (file: string | undefined, flags: StartFlags) => end(await start(file, flags)),
  )
}

async function start(file: string | undefined, flags: StartFlags): Promise<ExitCode> {
  const stream = textStream(flags.json)
  const problems: string[] = []
  const mode = parseMode(flags.mode, problems)
  checkListen(flags.listen, problems)
  if (flags.simulate)
    for (const [flag, got] of [
      ['--mode', flags.mode],
      ['--listen', flags.listen],
    ] as const)
      if (got !== undefined) problems.push(flagProblem(flag, 'none with --simulate', got))
  const documents = readRun(file, flags, [...problems, ...placeProblemsOf(flags)])
  if (flags.simulate) {
    const { startSimulated } = await import('../backends/simulated-run.ts')
    return startSimulated(documents, flags)
  }
  const { testnet, loadTest } = documents
  refuse(faultProblems(loadTest.spec.faults, testnet.spec))
  await refuseUnavailableListen(flags.listen)
  const { shards, validatorsPerShard } = testnet.spec
  stream.write(
    `shardnet ${softwareVersion()}: ${shardsText(shards)} x ${validatorsPerShard} validators\n`,
  )
  // What follows is loaded only now: the first line should not wait for it.
  const { startRun } = await import('../backends/start-run.ts')
  const { loadInputOf } = await import('../arguments/load-input.ts')
  const { openRunView } = await import('../view/run-view.ts')
  const { exitCodeOfRun, reportFilesFor, writeReport } = await import('../results/results.ts')
  const { commandsFor, removeOwn } = await import('@shardnet/operator/local')
  const files = await reportFilesFor(flags.out)
  const view = await openRunView(stream, {
    hasShards: !isEvmWorkload(loadInputOf(loadTest).workload),
  })
  const finished = await startRun({
    documents: { testnet, loadTest },
    isNamed: flags.name !== undefined || file !== undefined,
    mode,
    listen: flags.listen,
    startMs: 0,
    command: commandText(process.argv.slice(2)),
    view,
  })
  if (finished === null) {
    if (flags.out === undefined) removeOwn(files.folder, {})
    stream.write('Interrupted before the load began: nothing was measured.\n')
    return exitCode.interrupted
  }
  const { result, status } = finished
  const { summaryText } = await import('../view/summary.ts')
  // First of all: a disk may be full.
  stream.write(`\n${summaryText(result, stream)}\n\n`)
  await writeReport(files, result)
  stream.write(`Report ${files.reportFile} (${bytesText(folderBytes(files.folder))})\n`)
  const size = bytesText(folderBytes(status.folder))
  const { up, removeData } = commandsFor(status.name)
  stream.write(`Data   ${status.folder} (${size}; the next start replaces it)\n`)
  stream.write(
    `       To resume the testnet and keep its data: ${up}\n       To remove it: ${removeData}\n`,
  )
  if (flags.json !== undefined) writeJson(flags.json, result)
  return exitCodeOfRun(result)
}
