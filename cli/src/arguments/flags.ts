import { durationMs } from '@shardnet/load-generator/schema'
import {
  checkDocument,
  defaultLoadTest,
  defaultTestnet,
  DocumentError,
  hasProblems,
  type LoadTest,
  parseRunDocuments,
  problemText,
  regionsForClusters,
  type RunDocuments,
  type Testnet,
} from '@shardnet/operator/api'
import { changesNetwork } from '@shardnet/operator/plan'
import { flagProblem, InputError } from '../process/input-error.ts'
import { loadPlaceOfDocument, problemsOfInput, regionProblems } from './load-input.ts'
import { localPlace } from '../process/place.ts'
import type { PriceFlags } from './price-flags.ts'
import { latencyLimitsOf } from './slo.ts'
import { withTestnetName } from './testnet-name.ts'
import { readTyped } from './typed-file.ts'

/** The flags that override fields of a Testnet or a LoadTest, as unparsed text. */
export interface DocumentFlags {
  readonly name?: string
  readonly shards?: string
  readonly validators?: string
  readonly reshard?: string
  readonly regions?: string
  readonly roundTrips?: string
  readonly reconfigureEvery?: string
  readonly keys?: string
  readonly evm?: boolean
  readonly evmChains?: string
  readonly duration?: string
  readonly rate?: string
  readonly crossShard?: string
  readonly deals?: string
  readonly seed?: string
  readonly profile?: string
  readonly replay?: readonly string[]
  readonly rows?: string
  readonly contract?: string
  readonly data?: string
  readonly gas?: string
  readonly file?: string
  readonly slo?: string
  readonly failedMax?: string
  /** Whether `--search` was passed, which allows a p50 limit in `slo`. */
  readonly search?: boolean
  /** Whether the documents may go to Kubernetes. `placement.clusters` is then not emulated. */
  readonly cluster?: boolean
}

/** The flag for each field of a document, so that errors name the flag. */
const flagOfPath: Readonly<Record<string, string>> = {
  'metadata.name': '--name',
  'spec.shards': '--shards',
  'spec.validatorsPerShard': '--validators',
  'spec.reshard': '--reshard',
  'spec.placement.regions': '--regions',
  'spec.placement.roundTrips': '--round-trips',
  'spec.protocol.reconfiguration.every': '--reconfigure-every',
  'spec.genesis.keys': '--keys',
  'spec.genesis.evm.chains': '--evm-chains',
  'spec.arrivals.schedule[0].for': '--duration',
  'spec.arrivals.schedule[0].rate': '--rate',
  'spec.workload.crossShard': '--cross-shard',
  'spec.workload.deals': '--deals',
  'spec.workload.seed': '--seed',
  'spec.workload.profile': '--profile',
  'spec.criteria.failedMax': '--failed-max',
  'spec.workload.files': '--replay',
  'spec.workload.file': '--profile',
  'spec.workload.rows': '--rows',
  'spec.workload.contract': '--contract',
  'spec.workload.data': '--data',
  'spec.workload.gas': '--gas',
}

/** The options of `readRun`, which only a sweep sets. */
interface RunOptions {
  /** Whether the LoadTest may have `spec.search`. */
  readonly maySearch?: boolean
  /** Changes each document after the flags, and before it is checked. */
  readonly edit?: Edit
}

type Edit = <T extends { readonly kind: string; readonly spec: object }>(document: T) => T

const unchanged: Edit = (document) => document

/** Whether a workload's files are on this machine. In a cluster they may be in a ConfigMap. */
export function hasLocalFiles({ spec }: LoadTest, { cluster }: DocumentFlags): boolean {
  return cluster !== true || spec.workloadConfigMap === undefined
}

/**
 * The documents of a run: those of the file, or the default ones, with the flags on top.
 * @throws {InputError} with every problem of file and flags at once.
 */
export function readRun(
  file: string | undefined,
  flags: DocumentFlags,
  otherProblems: readonly string[] = [],
  { maySearch = false, edit }: RunOptions = {},
): RunDocuments {
  const problems = [...otherProblems]
  const base = readFileOrDefault(file, problems)
  const testnet = applyTestnetFlags(base.testnet, flags, problems, edit)
  const loadTest = applyLoadFlags(base.loadTest, flags, problems, edit)
  if (loadTest !== null && hasLocalFiles(loadTest, flags))
    problems.push(...problemsOfInput(loadTest, flags, testnet && loadPlaceOfDocument(testnet)))
  if (loadTest !== null && testnet !== null)
    problems.push(...regionProblems(loadTest, testnet.spec.placement.regions))
  if (loadTest?.spec.chain !== undefined)
    problems.push(
      'spec.chain: expected none for this command, got one: to load another chain, use `shardnet load FILE`',
    )
  if (loadTest?.spec.search !== undefined && !maySearch)
    problems.push(
      'spec.search: expected none for this command, got one: to run a search, use `shardnet load FILE`',
    )
  if (problems.length > 0 || testnet === null || loadTest === null) throw new InputError(problems)
  return {
    testnet,
    loadTest: { ...loadTest, spec: { ...loadTest.spec, testnet: testnet.metadata.name } },
  }
}

/**
 * The document of a testnet that exists, with the flags on top; null after a problem. An earlier
 * `Recreate` does not hold for this change: whoever wants to lose a ledger says so each time.
 */
export function readChange(
  known: Testnet,
  flags: DocumentFlags,
  problems: string[],
): Testnet | null {
  const changed = applyTestnetFlags(known, flags, problems)
  if (changed?.spec.reshard !== 'Recreate' || flags.reshard !== undefined) return changed
  const spec = { ...changed.spec, reshard: 'Live' } as const
  return changesNetwork(known, changed) ? { ...changed, spec } : changed
}

/** Applies the flags to a LoadTest. @throws {InputError} with every problem of the flags. */
export function readLoad(
  base: LoadTest,
  flags: DocumentFlags & PriceFlags,
  otherProblems: readonly string[] = [],
): LoadTest {
  const problems = [...otherProblems]
  const { search, faults } = base.spec
  if (flags.budget !== undefined && (flags.search === true || search !== undefined))
    problems.push(
      flagProblem('--budget', 'none with a search, since a budget cannot stop it', flags.budget),
    )
  if (flags.search === true && faults.length > 0)
    problems.push(flagProblem('spec.faults', 'none with --search', String(faults.length)))
  const loadTest = applyLoadFlags(base, flags, problems)
  if (problems.length > 0 || loadTest === null) throw new InputError(problems)
  return loadTest
}

function readFileOrDefault(file: string | undefined, problems: string[]): RunDocuments {
  const testnet = defaultTestnet()
  const byDefault = { testnet, loadTest: defaultLoadTest(testnet.metadata.name) }
  if (file === undefined) return byDefault
  try {
    return parseRunDocuments(readTyped(file), file)
  } catch (error) {
    if (error instanceof DocumentError) problems.push(...error.problems.map(problemText))
    else if (error instanceof InputError) problems.push(...error.lines)
    else throw error
    return byDefault
  }
}

function applyTestnetFlags(
  base: Testnet,
  flags: DocumentFlags,
  problems: string[],
  edit = unchanged,
): Testnet | null {
  const checked = checkedWith(
    edit({
      ...base,
      metadata: {
        ...base.metadata,
        name: withTestnetName(localPlace(), flags).name ?? base.metadata.name,
      },
      spec: {
        ...base.spec,
        shards: numberOr(flags.shards, base.spec.shards),
        validatorsPerShard: numberOr(flags.validators, base.spec.validatorsPerShard),
        reshard: flags.reshard ?? base.spec.reshard,
        protocol: protocolWith(base.spec.protocol, flags.reconfigureEvery),
        placement: placementWith(base.spec.placement, flags, problems),
        genesis: genesisWith(base.spec.genesis, flags, problems),
      },
    }),
    problems,
  )
  return checked?.kind === 'Testnet' ? checked : null
}

function placementWith(
  given: Testnet['spec']['placement'],
  { regions, roundTrips, cluster }: DocumentFlags,
  problems: string[],
): object {
  // On this machine, emulated regions take the place of clusters.
  const emulated = regionsForClusters(given)
  const isReplaced = cluster !== true && (regions !== undefined || emulated !== undefined)
  const placement = isReplaced
    ? { ...given, clusters: [], ...(emulated && { regions: emulated }) }
    : given
  const { clusters, spread } = placement
  const names = regions?.split(',').map((name) => name.trim())
  const placed =
    regions === 'off'
      ? { spread: clusters.length > 0 ? spread : 'Shards', clusters }
      : { ...placement, ...(names && { spread: 'Validators', regions: names }) }
  if (roundTrips === undefined) return placed
  try {
    return { ...placed, roundTrips: readTyped(roundTrips, '--round-trips') }
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    problems.push(...error.lines)
    return placement
  }
}

function genesisWith(
  genesis: Testnet['spec']['genesis'],
  flags: DocumentFlags,
  problems: string[],
): object {
  const typed = ['Dealer', 'Distributed'].find(
    (word) => word.toLowerCase() === flags.keys?.toLowerCase(),
  )
  if (flags.keys !== undefined && typed === undefined)
    problems.push(flagProblem('--keys', 'dealer or distributed', JSON.stringify(flags.keys)))
  const chains = flags.evmChains === undefined ? {} : { chains: numberOr(flags.evmChains, 0) }
  const hasEvm = flags.evm === true || flags.evmChains !== undefined
  return {
    ...genesis,
    ...(typed !== undefined && { keys: typed }),
    ...(hasEvm && { evm: { ...genesis.evm, ...chains } }),
  }
}

function protocolWith(protocol: Testnet['spec']['protocol'], every: string | undefined): object {
  if (every === undefined) return protocol
  const { reconfiguration: _, ...others } = protocol
  return every === 'off' ? others : { ...others, reconfiguration: { every } }
}

function applyLoadFlags(
  base: LoadTest,
  flags: DocumentFlags,
  problems: string[],
  edit = unchanged,
): LoadTest | null {
  const workload = workloadWith(base.spec.workload, flags)
  const arrivals = {
    ...base.spec.arrivals,
    schedule: scheduleOf(base.spec.arrivals.schedule, flags),
  }
  const { p50MaxMs, p99MaxMs } = latencyLimitsOf(flags.slo, problems)
  if (p50MaxMs !== null && flags.search !== true)
    problems.push('--slo: p50: expected only with --search, since other runs check only p99')
  const criteria = {
    ...base.spec.criteria,
    ...(p99MaxMs === null ? {} : { p99Max: `${p99MaxMs}ms` }),
    ...(flags.failedMax === undefined ? {} : { failedMax: flags.failedMax }),
  }
  const spec = { ...base.spec, workload, arrivals, criteria }
  const checked = checkedWith(edit({ ...base, spec }), problems)
  return checked?.kind === 'LoadTest' ? checked : null
}

type WorkloadSpec = LoadTest['spec']['workload']

/** Whether the value of `--profile` names a JavaScript file, and not a built-in profile. */
export function isProfileFile(profile: string | undefined): boolean {
  return /\.m?js$/.test(profile ?? '')
}

/** Applies the flags to a workload. A change of profile drops the fields of the former one. */
function workloadWith(
  workload: WorkloadSpec,
  { profile, replay, rows, crossShard, deals, seed, contract, data, gas, file }: DocumentFlags,
): { readonly profile: string; readonly [field: string]: unknown } {
  const { fee, validityHeights } = workload
  const isFile = isProfileFile(profile)
  const chosen =
    (isFile ? 'module' : profile) ?? (replay === undefined ? workload.profile : 'replay')
  const base = chosen === workload.profile ? workload : { profile: chosen, fee, validityHeights }
  return {
    ...base,
    ...(crossShard === undefined ? {} : { crossShard }),
    ...(deals === undefined ? {} : { deals }),
    ...(isFile ? { file: profile } : {}),
    ...(replay === undefined ? {} : { files: replay }),
    ...(rows === undefined ? {} : { rows: numberOr(rows, 0) }),
    ...(contract === undefined ? {} : { contract }),
    ...(data === undefined ? {} : { data }),
    ...(gas === undefined ? {} : { gas: numberOr(gas, 0) }),
    ...(file === undefined ? {} : { file }),
    seed: numberOr(seed, workload.seed),
  }
}

interface Step {
  readonly rate: number
  readonly for: string
}

/** The schedule, replaced by a single step if `--rate` or `--duration` was passed. */
function scheduleOf(
  schedule: readonly Step[],
  { rate, duration }: DocumentFlags,
): readonly unknown[] {
  if (rate === undefined && duration === undefined) return schedule
  const totalMs = schedule.reduce((total, step) => total + durationMs(step.for), 0)
  return [{ rate: numberOr(rate, schedule[0]?.rate ?? 0), for: duration ?? `${totalMs}ms` }]
}

function checkedWith(value: unknown, problems: string[]) {
  const found = checkDocument(value)
  if (!hasProblems(found)) return found
  for (const { path, expected, got } of found) {
    const isSignedFile = path === 'spec.workload.file' && expected.includes('signed')
    const flag = isSignedFile ? '--file' : flagOfPath[path.replace(/\[\d+\]$/, '')]
    problems.push(flagProblem(flag ?? path, expected, got))
  }
  return null
}

/** A whole number as typed; anything else stays text, for the schema to say what it expected. */
function numberOr(text: string | undefined, otherwise: number): number | string {
  if (text === undefined) return otherwise
  return /^-?[0-9]{1,15}$/.test(text) ? Number(text) : text
}
