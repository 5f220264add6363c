/**
 * `shardnet start`, which `npm start` runs, and the pattern of the other commands in this folder. A
 * command's file exports a function that declares its arguments, flags and action, and
 * `../program.ts` lists these functions. The action checks the arguments, has the lower folders do
 * the work, and passes an exit code to `end`. `../arguments` has helpers for common groups of
 * flags. The program imports the files of all commands, so an action imports heavy modules only
 * when it runs. `up-launch.ts`, `report-diff.ts` and `run-change.ts` declare no command: they hold
 * steps of `up`, of `report diff`, and of a change by `up` or `scale`.
 *
 * `start` reads a Testnet and a LoadTest from FILE and the flags, and lets the backend refuse them
 * before anything runs. Then it makes one run on a new testnet (`../backends/run.ts`), on this
 * machine, in a cluster or in the model. Without FILE and flags, the rate rises over the
 * first six seconds, because the validators' code is still cold then. A local testnet of shardnet's
 * own validators leaves its data, so that `up` can resume it.
 */

import { LOGS_FOLDER } from '@shardnet/operator/logs'
import type { Command } from 'commander'
import { isEvmWorkload } from '@shardnet/load-generator/schema'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import type { LoadTest } from '@shardnet/operator/api'
import { buildSuggestedCommands, chooseDefaultMode } from '@shardnet/operator/local'
import { must } from '@shardnet/protocol/primitives'
import { join } from 'node:path'
import { withClusterFlags } from '../arguments/cluster-flags.ts'
import {
  withListenFlag,
  withLoadFlags,
  withModeFlag,
  withOutputFlags,
  withNameFlag,
  withSearchFlags,
  withSetFlag,
  withTestnetFlags,
} from '../arguments/command.ts'
import type { ExitCode } from '../process/exit-code.ts'
import { type DocumentFlags, readRunDocuments } from '../arguments/flags.ts'
import { readLoadInput } from '../arguments/load-input.ts'
import { withholdSettings } from '../arguments/private-texts.ts'
import { findRerunManifest, findSourceManifest, readRerunFlags } from '../arguments/rerun-folder.ts'
import type { TestnetData } from '../backends/backend.ts'
import {
  type BackendFlags,
  checkBackendFlags,
  openBackend,
  printTargetCluster,
} from '../backends/open-backend.ts'
import { chooseBackend } from '../backends/program.ts'
import { formatByteSize } from '../view/format.ts'
import { formatTestnetSize } from '../view/resharding-text.ts'
import { formatCommand } from '../process/command-text.ts'
import { chooseTextOutputStream, checkOutputPaths } from '../arguments/output.ts'
import { findManifestFolder, softwareVersion } from '../process/place.ts'
import { checkListenFlag, refuseUnavailableListen } from '../arguments/typed-listen.ts'
import { parseMode } from '../arguments/typed-mode.ts'

/** The default load: a ramp while the validators' code is cold, and then the measured rate. */
const DEFAULT_PHASES = { ramp: '20s', level: '24s' }

interface StartFlags extends DocumentFlags, BackendFlags {
  readonly out?: string
  readonly json?: string
}

/**
 * Declares `shardnet start`, which launches a testnet, loads it, checks its files and writes a
 * report.
 */
export function addStartCommand(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('start')
    .argument(
      '[FILE]',
      'YAML file with a Testnet and optionally a LoadTest, or the folder of a run to repeat',
    )
    .description('run a testnet under load, check it and report on it')
  withSearchFlags(withLoadFlags(withTestnetFlags(command)))
  withSetFlag(command)
    .option('--simulate', 'simulate the run, with a modelled machine for each validator')
    .option('--cluster', 'make the run in Kubernetes')
  withClusterFlags(withOutputFlags(withListenFlag(withModeFlag(withNameFlag(command))))).action(
    async (file: string | undefined, flags: StartFlags) =>
      end(await start(file, withRerunFlags(file, flags))),
  )
}

/** Makes the repetition of a run simulated or dense if that was, unless a flag chooses. */
function withRerunFlags(file: string | undefined, flags: StartFlags): StartFlags {
  const isChosen = flags.cluster || flags.simulate || flags.mode !== undefined
  return isChosen ? flags : { ...flags, ...readRerunFlags(file) }
}

async function start(file: string | undefined, flags: StartFlags): Promise<ExitCode> {
  const problems = [...checkBackendFlags(flags), ...checkOutputPaths(flags)]
  const typedMode = parseMode(flags.mode, problems)
  const { listen, out, json } = flags
  checkListenFlag(listen, problems)
  const { testnet, loadTest: asked } = readRunDocuments(file, flags, problems)
  const isBrief = asked.spec.faults.length === 0 && asked.spec.search === undefined
  const mode = typedMode === 'bySize' ? chooseDefaultMode(testnet, isBrief) : typedMode
  const loadTest = isBrief && hasDefaultSchedule(file, flags) ? withWarmUp(asked) : asked
  const isRerun = findRerunManifest(file) !== null
  const mayRename = flags.name === undefined && (file === undefined || isRerun)
  const source = findSourceManifest(file)
  const run = {
    testnet,
    isEphemeral: true,
    mayRename,
    mode,
    listen,
    manifestFolder: findManifestFolder(source),
    load: { loadTest },
  }
  const backend = chooseBackend(await openBackend(flags, testnet.metadata.namespace), run)
  backend.check(run)
  await printTargetCluster(backend, flags).dryRun?.(run)
  await refuseUnavailableListen(listen)
  const stream = chooseTextOutputStream(json)
  const { program, validatorsPerShard } = testnet.spec
  const what =
    program && !backend.hasPods
      ? `running the scripts of spec.program as your user, for ${validatorsPerShard} validators`
      : formatTestnetSize(testnet.spec)
  stream.write(`shardnet ${softwareVersion()}: ${what}\n`)
  const { measureAndReport, runOnNewTestnet } = await import('../backends/run.ts')
  const hasShards = !program && !isEvmWorkload(readLoadInput(loadTest).workload)
  const command = formatCommand(withholdSettings(process.argv.slice(2), flags.set))
  let afterword = ''
  const drawn = flags.randomFaults === undefined ? undefined : loadTest.spec.faults
  const code = await measureAndReport(
    {
      backend,
      command,
      out,
      json,
      hasShards,
      drawn,
      documents: { testnet, loadTest, file: source },
    },
    async (context, reportFolder) => {
      const { result, data } = await runOnNewTestnet(backend, { ...run, reportFolder }, context)
      if (result === null || data === null) return result
      const logs = join(reportFolder, LOGS_FOLDER)
      if (program || result.verdict.kind === 'failed') afterword = `Logs   ${logs}\n`
      if (!program) afterword += describeTestnetData(data, result.safety.kind === 'failed')
      else if (result.chain?.agreement.findings.length)
        afterword += `Data   ${data.folder} (${KEPT})\n`
      return result
    },
  )
  stream.write(afterword)
  return code
}

/**
 * Whether a run that is not simulated uses the default schedule, with no part set by a file or
 * flag.
 */
function hasDefaultSchedule(file: string | undefined, flags: StartFlags): boolean {
  const { rate, duration, replay, simulate, set = [] } = flags
  const isSet = set.some((text) => /^[^=]*(?:arrivals|simulation|workload\.files)/.test(text))
  return !isSet && [file, rate, duration, replay, simulate].every((each) => each === undefined)
}

function withWarmUp(loadTest: LoadTest): LoadTest {
  const { arrivals } = loadTest.spec
  const { rate } = must(arrivals.schedule[0], 'the default schedule has a phase')
  const schedule = [
    { rate: Math.ceil(rate / 10), to: rate, for: DEFAULT_PHASES.ramp },
    { rate, for: DEFAULT_PHASES.level },
  ]
  return { ...loadTest, spec: { ...loadTest.spec, arrivals: { ...arrivals, schedule } } }
}

const KEPT = 'it stays until you remove it'

function describeTestnetData({ name, folder }: TestnetData, isKept: boolean): string {
  const fate = isKept ? KEPT : 'the next start replaces it'
  const { up, removeData } = buildSuggestedCommands(name)
  return [
    `Data   ${folder} (${formatByteSize(measureFolderBytes(folder))}; ${fate})`,
    `       To resume the testnet and keep its data: ${up}`,
    `       To remove it: ${removeData}\n`,
  ].join('\n')
}
