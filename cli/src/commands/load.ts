import type { Command } from 'commander'
import {
  hasRefundFailed,
  isEvmWorkload,
  describeFunderMoney,
} from '@shardnet/load-generator/schema'
import {
  defaultLoadTest,
  type LoadTest,
  parseDocuments,
  parseLoadTest,
  parseRunDocuments,
} from '@shardnet/operator/api'
import { hasOwnWorkload } from '@shardnet/operator/plan'
import { listGivenChainFlags, withChainFlags } from '../arguments/chain-flags.ts'
import {
  requireReadableFile,
  readChainInput,
  convertChainInputErrors,
  redactTokens,
} from '../arguments/chain-input.ts'
import { withClusterFlags } from '../arguments/cluster-flags.ts'
import {
  withLoadFlags,
  withOutputFlags,
  withPriceFlags,
  withSearchFlags,
  withSetFlag,
} from '../arguments/command.ts'
import { parseSettings } from '../arguments/fields.ts'
import {
  type DocumentFlags,
  hasLocalFiles,
  isProfileFile,
  applyLoadFlags,
  addRandomFaults,
} from '../arguments/flags.ts'
import {
  checkLateFaults,
  readLoadInput,
  checkLoadInput,
  checkLoadRegion,
  checkLoadReshardings,
} from '../arguments/load-input.ts'
import { checkOutputPaths, writeJson } from '../arguments/output.ts'
import { parsePrices } from '../arguments/price-flags.ts'
import { commandMasks, withholdSettings } from '../arguments/private-texts.ts'
import { resolveFileOrTestnet, resolveTestnetName } from '../arguments/testnet-name.ts'
import { readFileArgument } from '../arguments/typed-file.ts'
import type { Load, PersistentBackend, RunContext } from '../backends/backend.ts'
import {
  type BackendFlags,
  checkBackendFlags,
  openBackendForChange,
  openPersistentBackend,
} from '../backends/open-backend.ts'
import { formatCommand } from '../process/command-text.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'

interface LoadFlags extends DocumentFlags, BackendFlags {
  readonly out?: string
  readonly json?: string
}

/** Declares `shardnet load`, which puts load on a running testnet or another chain. */
export function addLoadCommand(program: Command, end: (code: ExitCode) => void): void {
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
      const { file, flags } = resolveFileOrTestnet(resolveLocalPaths(), argument, typed)
      end(await load(file, flags))
    },
  )
}

async function load(file: string | undefined, flags: LoadFlags): Promise<ExitCode> {
  throwIfProblems(checkBackendFlags(flags))
  const read = readRequestedLoad(file, flags)
  const asked = {
    ...read,
    loadTest: await drawRandomFaults(read, flags),
    prices: parsePrices(flags),
  }
  const { loadTest, chain } = asked
  const hasTestnet = (loadTest.spec.chain ?? chain ?? asked.targets) === undefined
  throwIfProblems([
    ...checkLateFaults(loadTest, hasLocalFiles(loadTest, flags)),
    ...checkLoadReshardings(loadTest, hasTestnet),
  ])
  const backend = await openBackendForChange({
    ...flags,
    namespace: flags.cluster ? (flags.namespace ?? loadTest.metadata.namespace) : undefined,
  })
  const { runInterruptibly, runLoadWithDiagnosis, measureAndReport } =
    await import('../backends/run.ts')
  const isEvm = hasLocalFiles(loadTest, flags) && isEvmWorkload(readLoadInput(loadTest).workload)
  const session = {
    backend,
    command: formatCommand(withholdSettings(redactTokens(process.argv.slice(2), flags), flags.set)),
    out: flags.out,
    json: flags.json,
    documents: hasTestnet ? await readLoadedDocuments(backend, loadTest, file) : undefined,
    drawn: flags.randomFaults === undefined ? undefined : loadTest.spec.faults,
    hasShards: chain === undefined && !isEvm,
    ...(chain?.inputs.funder && {
      unfinished: ' without refunding the senders (--refund does that later)',
    }),
  }
  if (chain === undefined || flags.refund !== true)
    return measureAndReport(session, (context, folder) =>
      runLoadWithDiagnosis(backend, asked, folder, context),
    )
  const code = await runInterruptibly(session, (context) => refund(chain, flags.json, context))
  return code ?? exitCode.interrupted
}

/** Reads the documents of a load as it begins; undefined without a Testnet, which the load says. */
async function readLoadedDocuments(backend: PersistentBackend, loadTest: LoadTest, file?: string) {
  const { testnet: name } = loadTest.spec
  const found = await Promise.all([backend.document(name), backend.network(name)]).catch(() => [])
  const [testnet, network] = found
  if (!testnet || !network) return undefined
  commandMasks.add([testnet])
  const isInherited = 'generation' in network && network.generation !== 1
  const note = 'Its accounts may differ, since the testnet had been resharded before this run.'
  return { testnet, loadTest, file, notes: isInherited ? [note] : [] }
}

/** Adds the faults of `--random-faults`, which are drawn for the size that the testnet has now. */
async function drawRandomFaults({ loadTest, chain, targets }: Load, flags: LoadFlags) {
  if (flags.randomFaults === undefined) return loadTest
  const { metadata, spec } = loadTest
  const backend = await openPersistentBackend({
    ...flags,
    namespace: flags.namespace ?? metadata.namespace,
  })
  const testnet = (chain ?? targets) ? null : await backend.document(spec.testnet)
  if (testnet === null) {
    const got = (chain ?? targets) ? 'URLs' : `none named ${spec.testnet}`
    throw new InputError([
      formatFlagProblem('--random-faults', 'a testnet of this machine or the cluster', got),
    ])
  }
  const problems: string[] = []
  const drawn = addRandomFaults(loadTest, testnet, flags, problems)
  if (drawn === null) throw new InputError(problems)
  return drawn
}

/** Reads the load of FILE and the flags, before any validator or node is contacted. */
function readRequestedLoad(file: string | undefined, flags: LoadFlags): Load {
  if (flags.cluster && file === undefined && flags.name === undefined)
    throwIfProblems([formatFlagProblem('FILE', 'a LoadTest, or --name with a Testnet', 'neither')])
  const settings = parseSettings(flags.set, ['LoadTest'], [])
  const isChain =
    listGivenChainFlags(flags).length > 0 || settings.some(({ field }) => field.keys[0] === 'chain')
  if (isChain) requireReadableFile(file)
  const base = readBaseLoadTest(file, isChain ? 'chain' : flags.name)
  // A cluster has the endpoints and keys of a chain itself.
  if (!flags.cluster && (isChain || base.spec.chain !== undefined)) {
    // These flags describe the chain's transactions, and not a testnet's workload.
    const { profile: _, contract: _to, data: _data, gas: _gas, file: _file, ...others } = flags
    const loadTest = applyLoadFlags(base, others, checkOutputPaths(flags))
    throwIfProblems(checkLoadRegion(loadTest))
    return {
      loadTest,
      chain: readChainInput(flags, loadTest),
      hasFirstRate: flags.rate !== undefined,
    }
  }
  const loadTest = applyLoadFlags(base, flags, checkOutputPaths(flags))
  if (loadTest.spec.chain !== undefined && hasOwnWorkload(loadTest))
    throwIfProblems([formatFlagProblem('spec.workload', 'only a seed with spec.chain', 'more')])
  throwIfProblems([
    ...checkWorkloadFiles(loadTest, flags),
    ...checkTargetConflicts(loadTest, flags),
  ])
  return { loadTest, targets: flags.target }
}

/** Reads the LoadTest of a file, or else returns the default one for the chosen testnet. */
function readBaseLoadTest(file: string | undefined, name: string | undefined): LoadTest {
  if (file === undefined) return defaultLoadTest(resolveTestnetName(resolveLocalPaths(), name))
  const text = readFileArgument(file)
  const documents = parseDocuments(text, file).map(({ document }) => document)
  if (name === undefined && documents.some((each) => each.kind === 'Testnet' && each.spec.program))
    throwIfProblems([
      formatFlagProblem('spec.program', 'none', 'one. Use start, or --cluster with --name'),
    ])
  const kinds = new Set(documents.map(({ kind }) => kind))
  const isManifest = kinds.has('Testnet') && !kinds.has('LoadTest')
  const base = isManifest ? parseRunDocuments(text, file).loadTest : parseLoadTest(text, file)
  return name === undefined ? base : { ...base, spec: { ...base.spec, testnet: name } }
}

function checkWorkloadFiles(loadTest: LoadTest, flags: LoadFlags): readonly string[] {
  if (hasLocalFiles(loadTest, flags)) return checkLoadInput(loadTest, flags, null)
  if (flags.replay === undefined && !isProfileFile(flags.profile)) return []
  const expected = 'none with a file in --replay or --profile'
  return [
    formatFlagProblem('spec.workloadConfigMap', expected, loadTest.spec.workloadConfigMap ?? ''),
  ]
}

function checkTargetConflicts({ spec }: LoadTest, { target, name }: LoadFlags): readonly string[] {
  if (target === undefined) return []
  const { length } = spec.faults
  const expected = 'no faults with --target: they are injected where the testnet runs'
  return [
    ...(name === undefined
      ? []
      : [formatFlagProblem('--name', 'no name together with --target', name)]),
    ...(length === 0 ? [] : [formatFlagProblem('spec.faults', expected, String(length))]),
  ]
}

/** Returns the funds left in the senders of earlier loads on a chain to the funder. */
async function refund(
  chain: NonNullable<Load['chain']>,
  json: string | undefined,
  { view, signal }: RunContext,
): Promise<ExitCode> {
  const { refundSenders } = await import('@shardnet/load-generator/chain')
  const say = (text: string) => view.say(text)
  const money = await convertChainInputErrors(refundSenders({ ...chain, signal, say }))
  if (money !== null) say(`${describeFunderMoney(money)}.`)
  if (json !== undefined) writeJson(json, money)
  return money !== null && hasRefundFailed(money) ? exitCode.platformFailed : exitCode.passed
}
