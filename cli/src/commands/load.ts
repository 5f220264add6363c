import type { Command } from 'commander'
import type { LoadProgress, SafetyCheck } from '@shardnet/load-generator'
import { isEvmWorkload, type SearchRequest, searchRequestOf } from '@shardnet/load-generator/schema'
import type { LoadTest } from '@shardnet/operator/api'
import type { TestnetStatus } from '@shardnet/operator/local'
import { type ChainFlags, typedChainFlags, withChainFlags } from '../arguments/chain-flags.ts'
import {
  type ClusterFlags,
  strayClusterFlags,
  withClusterFlags,
} from '../arguments/cluster-flags.ts'
import {
  withLoadFlags,
  withOutputFlags,
  withPriceFlags,
  withSearchFlags,
  withSetFlag,
} from '../arguments/command.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { parseSettings } from '../arguments/fields.ts'
import { type DocumentFlags, isProfileFile, readLoad } from '../arguments/flags.ts'
import { flagProblem, refuse } from '../process/input-error.ts'
import { type PriceFlags, parsePrices } from '../arguments/price-flags.ts'
import type { TestnetAccess } from '../testnet/testnet-access.ts'
import type { SearchOnTestnet } from '../backends/search.ts'
import type { RunView } from '../view/run-view.ts'
import { commandText } from '../process/command-text.ts'
import { textStream, placeProblemsOf, writeJson } from '../arguments/output.ts'

interface LoadFlags extends DocumentFlags, PriceFlags, ClusterFlags, ChainFlags {
  readonly cluster?: boolean
  readonly out?: string
  readonly json?: string
  readonly target?: readonly string[]
}

/** `shardnet load`: puts load on a testnet that runs. */
export function addLoad(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('load')
    .argument('[FILE|TESTNET]', 'YAML file with a LoadTest, or a testnet of this machine')
    .summary('put load on a testnet or another chain, and report on it')
    .description('put load on a running testnet, or on an EVM or CometBFT chain, and report on it')
  withSetFlag(withSearchFlags(withLoadFlags(command)), 'workload.deals=20%')
    .option(
      '--name <TESTNET>',
      'name of the testnet (default: the one named in FILE, or the running one)',
    )
    .option(
      '--target <URL...>',
      'RPC URLs to send the load to: validators of any running testnet or, with --chain, nodes of that chain',
    )
    .option(
      '--cluster',
      'run the load as a LoadTest in a Kubernetes cluster, and wait for its verdict',
    )
  withChainFlags(withPriceFlags(withClusterFlags(withOutputFlags(command)))).action(
    async (argument: string | undefined, typed: LoadFlags) => {
      const { localPlace } = await import('../process/place.ts')
      const { fileOrTestnet } = await import('../arguments/testnet-name.ts')
      const { file, flags } = fileOrTestnet(localPlace(), argument, typed)
      end(await (flags.cluster === true ? loadCluster : load)(file, flags))
    },
  )
}

/** The flags that `--cluster` rejects, each with advice on what to use instead. */
const NOT_IN_CLUSTER = [
  ['target', '--target', 'the LoadTest names its Testnet'],
  ['pricePerHour', '--price-per-hour', 'Clusters have spec.pricePerHour'],
  ['budget', '--budget', 'a LoadTest has no budget'],
] as const

async function loadCluster(file: string | undefined, flags: LoadFlags): Promise<ExitCode> {
  const problems = NOT_IN_CLUSTER.flatMap(([name, flag, instead]) =>
    flags[name] === undefined ? [] : `${flag}: not allowed with --cluster: ${instead}`,
  )
  for (const flag of typedChainFlags(flags))
    problems.push(`${flag}: not allowed with --cluster: set spec.chain in FILE`)
  if (file === undefined && flags.name === undefined)
    problems.push(flagProblem('FILE', 'a LoadTest, or --name with a Testnet', 'neither'))
  refuse(problems)
  const loadTest = readLoad(await baseOf(file, flags), flags, placeProblemsOf(flags))
  const { workloadConfigMap } = loadTest.spec
  if (workloadConfigMap === undefined)
    refuse((await import('../arguments/load-input.ts')).problemsOfInput(loadTest, flags, null))
  else if (flags.replay !== undefined || isProfileFile(flags.profile))
    refuse([
      flagProblem(
        'spec.workloadConfigMap',
        'none with a file in --replay or --profile',
        workloadConfigMap,
      ),
    ])
  const { loadInCluster } = await import('../backends/cluster-load.ts')
  return loadInCluster(loadTest, flags)
}

async function load(file: string | undefined, flags: LoadFlags): Promise<ExitCode> {
  refuse(strayClusterFlags(flags, '--cluster'))
  const settings = parseSettings(flags.set, ['LoadTest'], [])
  const isChain =
    typedChainFlags(flags).length > 0 || settings.some(({ field }) => field.keys[0] === 'chain')
  if (isChain) (await import('../arguments/chain-input.ts')).mustBeReadable(file)
  const read =
    file !== undefined || isChain ? await baseOf(file, isChain ? { name: 'chain' } : flags) : null
  if (read !== null && (isChain || read.spec.chain !== undefined)) {
    refuse((await import('../arguments/load-input.ts')).regionProblems(read))
    const { loadChain } = await import('../backends/chain-load.ts')
    return loadChain(read, flags)
  }
  return loadOwn(read, flags)
}

const PREPARING = 'Waiting for the validators’ answers and for the first signed transactions.'
const PREPARING_SHOWN_MS = 3_000

/** @param read the LoadTest of FILE, if one was given. */
async function loadOwn(read: LoadTest | null, flags: LoadFlags): Promise<ExitCode> {
  const prices = parsePrices(flags)
  const base = read ?? (await baseOf(undefined, flags))
  const loadTest = readLoad(base, flags, placeProblemsOf(flags))
  const search = loadTest.spec.search ? searchRequestOf(loadTest.spec.search) : null
  const { loadInputOf, problemsOfInput } = await import('../arguments/load-input.ts')
  refuse(problemsOfInput(loadTest, flags, null)) // Before any validator is contacted.
  const { withoutTokens } = await import('../arguments/chain-input.ts')
  const { factsOf } = await import('../backends/facts.ts')
  const { isInterruption, watchInterrupts } = await import('../process/interrupt.ts')
  const { loadTestnet } = await import('../backends/load.ts')
  const { loadAlone } = await import('../backends/load-alone.ts')
  const { showingVerdict } = await import('../testnet/monitor-files.ts')
  const { exitCodeOfRun, reportFilesFor, writeReport } = await import('../results/results.ts')
  const { openRunView } = await import('../view/run-view.ts')
  const { summaryText } = await import('../view/summary.ts')
  const stream = textStream(flags.json)
  const isEvm = isEvmWorkload(loadInputOf(loadTest).workload)
  const view = await openRunView(stream, { hasShards: !isEvm })
  const interrupt = watchInterrupts(() =>
    view.say('Shutting down; press Ctrl-C again to exit at once.'),
  )
  const slowStart = setTimeout(() => view.phase(PREPARING), PREPARING_SHOWN_MS)
  try {
    const { access, status } = await resolveTestnetAccess(loadTest, flags, interrupt.signal, view)
    const files = await reportFilesFor(flags.out)
    const request = {
      access,
      status,
      loadTest,
      isFresh: false,
      prices,
      facts: factsOf({ keys: access.keys, ...access.protocol }),
      command: commandText(withoutTokens(process.argv.slice(2), flags)),
      signal: interrupt.signal,
      say: (text: string) => view.say(text),
      onProgress: (progress: LoadProgress, totalMs: number) => {
        clearTimeout(slowStart)
        view.progress(progress, totalMs)
      },
    }
    const { loadResultOf } = await import('@shardnet/load-generator')
    const judged = async () => {
      const { figures, events } = await (search === null
        ? loadTestnet(request)
        : searched(request, search, view))
      const safety =
        isEvm && status !== null && !figures.interrupted
          ? await checkOf(status, view)
          : notChecked(await safetyAdvice(status))
      return loadResultOf(figures, events, safety)
    }
    const result = await loadAlone(status, () => showingVerdict(status, judged))
    view.close()
    // First of all: a disk may be full.
    stream.write(`\n${summaryText(result, stream)}\n\n`)
    await writeReport(files, result)
    stream.write(`Report ${files.reportFile}\n`)
    if (flags.json !== undefined) writeJson(flags.json, result)
    return await exitCodeOfRun(result)
  } catch (error) {
    if (!isInterruption(error, interrupt.signal)) throw error
    stream.write('Interrupted before the load began: nothing was measured.\n')
    return exitCode.interrupted
  } finally {
    clearTimeout(slowStart)
    view.close()
    interrupt.release()
  }
}

/**
 * The safety check of the running testnet. A load on Ethereum chains needs it, since it has
 * only the RPC node's word for its results.
 */
async function checkOf({ name }: TestnetStatus, view: RunView) {
  const { LocalError, statusOf } = await import('@shardnet/operator/local')
  const { localPlace } = await import('../process/place.ts')
  const { checkRunning } = await import('../testnet/safety.ts')
  view.phase('Checking copies of the files of all validators')
  try {
    return await checkRunning(localPlace(), await statusOf(localPlace(), name))
  } catch (error) {
    if (!(error instanceof LocalError)) throw error
    return notChecked(error.message)
  }
}

const notChecked = (advice: string): SafetyCheck => ({
  kind: 'notChecked',
  findings: [],
  facts: [],
  advice,
})

/** The advice on how to run the safety check, which a load of payments does not run itself. */
async function safetyAdvice(status: TestnetStatus | null): Promise<string> {
  const { commandsFor } = await import('@shardnet/operator/local')
  return status === null
    ? '`shardnet check DIR` checks copies of the disks of the validators.'
    : `To check the running testnet: ${commandsFor(status.name).checkRunning}`
}

/**
 * The testnet that takes the load: by its addresses, or by its name on this machine.
 * @throws {InputError} when it cannot be told which; LocalError when it does not run.
 */
async function resolveTestnetAccess(
  { spec }: LoadTest,
  { target, name }: LoadFlags,
  signal: AbortSignal,
  view: RunView,
): Promise<{ readonly access: TestnetAccess; readonly status: TestnetStatus | null }> {
  const { accessOfStatus, accessOfUrls } = await import('../testnet/testnet-access.ts')
  if (target === undefined) {
    const status = await servingStatusOf(spec.testnet, signal, view)
    const { mustServe } = await import('../backends/must-serve.ts')
    await mustServe(status, true)
    return { access: await accessOfStatus(status), status }
  }
  const problems: string[] = []
  if (name !== undefined)
    problems.push(flagProblem('--name', 'no name together with --target', name))
  if (spec.faults.length > 0) {
    const expected = 'no faults with --target: they are injected where the testnet runs'
    problems.push(flagProblem('spec.faults', expected, String(spec.faults.length)))
  }
  refuse(problems)
  return { access: await accessOfUrls(target, signal), status: null }
}

const POLL_EVERY_MS = 200

/** Waits out the pause of a resharding, which would distort a load, and returns the status. */
async function servingStatusOf(
  name: string,
  signal: AbortSignal,
  view: RunView,
): Promise<TestnetStatus> {
  const { setTimeout: delay } = await import('node:timers/promises')
  const { mustRun, PAUSED_PHASES, statusOf } = await import('@shardnet/operator/local')
  const { localPlace } = await import('../process/place.ts')
  for (let said = ''; ; await delay(POLL_EVERY_MS, undefined, { signal })) {
    const status = await statusOf(localPlace(), name)
    mustRun(status)
    const { resharding } = status
    if (resharding === null || !PAUSED_PHASES.has(resharding.phase)) return status
    if (resharding.message !== said) view.phase(`Waiting for the resharding. ${resharding.message}`)
    said = resharding.message
  }
}

async function searched(
  request: Omit<SearchOnTestnet, 'search' | 'onTrial' | 'onPhase'>,
  search: SearchRequest,
  view: RunView,
) {
  const { searchTestnet } = await import('../backends/search.ts')
  const { trialText } = await import('../view/search-text.ts')
  return searchTestnet({
    ...request,
    search,
    onTrial: (trial) => view.say(trialText(trial)),
    onPhase: (text) => view.phase(text),
  })
}

/** The LoadTest of a file, or else the default one for the testnet that is meant. */
async function baseOf(file: string | undefined, flags: LoadFlags): Promise<LoadTest> {
  const { defaultLoadTest, parseDocuments, parseLoadTest, parseRunDocuments } =
    await import('@shardnet/operator/api')
  const { localPlace } = await import('../process/place.ts')
  const { testnetName } = await import('../arguments/testnet-name.ts')
  if (file === undefined) return defaultLoadTest(testnetName(localPlace(), flags.name))
  const { readTyped } = await import('../arguments/typed-file.ts')
  const text = readTyped(file)
  const kinds = new Set(parseDocuments(text, file).map(({ document }) => document.kind))
  const isManifest = kinds.has('Testnet') && !kinds.has('LoadTest')
  const base = isManifest ? parseRunDocuments(text, file).loadTest : parseLoadTest(text, file)
  return flags.name === undefined ? base : { ...base, spec: { ...base.spec, testnet: flags.name } }
}
