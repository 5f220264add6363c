/**
 * This folder turns the user's input into checked values. Its centre is this file, which puts a
 * command's flags on top of a Testnet or a LoadTest, such as that of its FILE or the default one.
 * Many flags are short names for a field of those documents, and `fields.ts` applies them in the
 * same way as `--set`. The document's own schema then checks the result. `start`, `up`, `scale`,
 * `load`, `sweep` and `config print` use this file.
 *
 * A user should not have to mend one mistake for each attempt. So most parsers add a line to a list
 * of problems and go on, and the caller throws one `InputError` with all lines.
 *
 * `command.ts` declares flags that several commands share. The placeholder of an argument, such as
 * `<FILE>` or `<VALIDATOR>`, names its kind, and common kinds have parsers in `testnet-name.ts` and
 * the files `typed-*.ts`. Commands share them, so that what one command prints can be typed into
 * another. `cli/test/argument-uses.ts` has the table of uses with which tests try their spellings.
 *
 * `load-input.ts` reads the files that a workload names, and checks a load against its testnet.
 * `rerun-folder.ts` has the documents and files by which a report's folder repeats its run.
 * `program-input.ts` checks a `spec.program`. `fault-flags.ts` makes faults from flags or a file,
 * and `chain-flags.ts` and `chain-input.ts` describe a chain that is not shardnet's.
 * `cluster-flags.ts` has the flags that choose a cluster, `price-flags.ts` parses price and budget,
 * and `output.ts` checks `--json` and `--out` and writes the former.
 */

import {
  countAccountsNeeded,
  resolveArrivals,
  durationMs,
  scheduleMs,
} from '@shardnet/load-generator/schema'
import {
  defaultLoadTest,
  defaultTestnet,
  type Document,
  DocumentError,
  type FindKeptTestnet,
  LOAD_FAULTS_MAX,
  type LoadTest,
  parseDocuments,
  parseRunDocuments,
  formatDocumentProblem,
  regionsForClusters,
  type RunDocuments,
  type Testnet,
} from '@shardnet/operator/api'
import { changesNetwork, QUIET_MS, drawRandomFaults } from '@shardnet/operator/plan'
import { must } from '@shardnet/protocol/primitives'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'
import {
  findManifestField,
  parseSettings,
  parseFieldValue,
  type Setting,
  applySettings,
} from './fields.ts'
import {
  checkLateFaults,
  readLoadInput,
  deriveLoadLimits,
  checkLoadInput,
  checkLoadRegion,
  checkLoadReshardings,
} from './load-input.ts'
import type { PriceFlags } from './price-flags.ts'
import { checkNothingWithheld, commandMasks } from './private-texts.ts'
import { checkProgramRun } from './program-input.ts'
import { checkRerunTexts, findRerunManifest, readRerunDocuments } from './rerun-folder.ts'
import { resolveNameFlag } from './testnet-name.ts'
import { readFileArgument } from './typed-file.ts'

/** The flags that override fields of a Testnet or a LoadTest, as unparsed text. */
export interface DocumentFlags {
  readonly name?: string
  readonly shards?: string
  readonly validators?: string
  readonly regions?: string
  readonly evm?: boolean
  readonly evmChains?: string
  readonly duration?: string
  readonly rate?: string
  readonly crossShard?: string
  readonly seed?: string
  readonly profile?: string
  readonly replay?: readonly string[]
  readonly contract?: string
  readonly data?: string
  readonly gas?: string
  readonly file?: string
  readonly slo?: string
  readonly randomFaults?: string
  readonly mode?: string
  readonly listen?: string
  readonly search?: boolean
  readonly simulate?: boolean
  /** The arguments of `--set`, each of which overrides a manifest's field. */
  readonly set?: readonly string[]
  /**
   * Whether the manifests being read may go to Kubernetes. `placement.clusters` is then not
   * emulated.
   */
  readonly cluster?: boolean
}

/** Whether a workload's files are on this machine. In a cluster they may be in a ConfigMap. */
export function hasLocalFiles({ spec }: LoadTest, { cluster }: DocumentFlags): boolean {
  return cluster !== true || spec.workloadConfigMap === undefined
}

/**
 * Reads a run's Testnet and LoadTest from the file, or takes the default ones, and applies the
 * flags.
 * @throws {InputError} with every problem of file and flags at once.
 */
export function readRunDocuments(
  file: string | undefined,
  flags: DocumentFlags,
  otherProblems: readonly string[] = [],
): RunDocuments {
  const problems = [...otherProblems]
  const base = readFileOrDefault(file, problems)
  const settings = parseSettings(flags.set, ['Testnet', 'LoadTest'], problems)
  let testnet = applyTestnetFlags({ base: base.testnet }, flags, settings, problems)
  let loadTest = applyLoadTestFlags(base.loadTest, flags, settings, problems)
  // A profile would take a placeholder for its option.
  const withheld = loadTest && testnet ? checkRerunTexts({ testnet, loadTest }) : []
  if (withheld.length > 0) throw new InputError([...problems, ...withheld])
  commandMasks.add([testnet, loadTest])
  if (loadTest && testnet) loadTest = addRandomFaults(loadTest, testnet, flags, problems)
  if (testnet?.spec.program !== undefined && loadTest !== null) {
    const others = (['simulate', 'mode', 'listen'] as const).filter((name) => flags[name])
    const expected = 'none with spec.program, which runs its own processes'
    problems.push(...others.map((name) => formatFlagProblem(`--${name}`, expected, 'one')))
    if (others.length === 0)
      problems.push(...checkProgramRun(testnet.spec.program, { testnet, loadTest }, flags.cluster))
  } else if (loadTest !== null && hasLocalFiles(loadTest, flags)) {
    const ofFiles = checkLoadInput(loadTest, flags, null)
    problems.push(...ofFiles)
    // The model has neither the accounts nor the load generator whose limits these are.
    if (testnet !== null && testnet.spec.simulation === undefined && ofFiles.length === 0) {
      testnet = addReplayAccounts(loadTest, testnet, settings, problems)
      if (testnet) problems.push(...checkLoadInput(loadTest, flags, deriveLoadLimits(testnet)))
    }
  }
  if (loadTest !== null && testnet !== null) {
    const isLocal = !testnet.spec.program && !flags.simulate
    problems.push(
      ...checkLoadRegion(loadTest, testnet.spec.placement.regions),
      ...checkLoadReshardings(loadTest, isLocal),
    )
  }
  if (settings.some(({ field }) => field.keys[0] === 'testnet'))
    problems.push('--set testnet: not allowed for a new testnet, which --name names')
  if (loadTest?.spec.chain !== undefined)
    problems.push(
      'spec.chain: expected none for this command, got one: to load another chain, use `shardnet load FILE`',
    )
  if (problems.length > 0 || testnet === null || loadTest === null) throw new InputError(problems)
  throwIfProblems(checkLateFaults(loadTest, hasLocalFiles(loadTest, flags)))
  return {
    testnet,
    loadTest: { ...loadTest, spec: { ...loadTest.spec, testnet: testnet.metadata.name } },
  }
}

/**
 * Reads the documents of a file and applies the flags, without assuming that they run on this
 * machine. A file without a Testnet, as for `load` or `fault`, takes no flags.
 * @throws {InputError} or {DocumentError} with the problems of file and flags.
 */
export function readDocuments(file: string | undefined, flags: DocumentFlags): readonly Document[] {
  const sourced = file === undefined ? [] : parseDocuments(readFileArgument(file), file)
  const documents = sourced.map(({ document }) => document)
  if (documents.length > 0 && documents.every(({ kind }) => kind !== 'Testnet')) {
    const hasFlags = Object.values(flags).flat().length > 0
    if (hasFlags)
      throwIfProblems([formatFlagProblem('FILE', 'a Testnet if flags are given', 'none')])
    return documents
  }
  const isProgram =
    documents.some((each) => each.kind === 'Testnet' && each.spec.program !== undefined) ||
    parseSettings(flags.set, ['Testnet'], []).some(({ field }) => field.keys[0] === 'program')
  // Everything but a program may be meant for a cluster, which has its own files and placement.
  const { testnet, loadTest } = readRunDocuments(file, { ...flags, cluster: !isProgram })
  return [testnet, loadTest]
}

/** Appends the faults that `--random-faults` draws from the seed; null after a problem. */
export function addRandomFaults(
  loadTest: LoadTest,
  { spec: { shards, validatorsPerShard, program } }: Testnet,
  { randomFaults: every }: DocumentFlags,
  problems: string[],
): LoadTest | null {
  if (every === undefined) return loadTest
  const { faults, arrivals, workload, search } = loadTest.spec
  const loadMs = scheduleMs(resolveArrivals(arrivals))
  const everyMs = /^[1-9]\d*[smh]$/.test(every) ? durationMs(every) : NaN
  const quietMs = QUIET_MS.first + QUIET_MS.last
  const periods = Math.floor((loadMs - quietMs) / everyMs)
  const expected = [
    search !== undefined && 'none in a search',
    Number.isNaN(everyMs) && 'the time from one fault to the next, such as 20s',
    periods < 1 &&
      `a load of at least ${(quietMs + everyMs) / 1_000}s for this interval (--duration)`,
    faults.length + periods > LOAD_FAULTS_MAX &&
      `a time that gives at most ${LOAD_FAULTS_MAX} faults`,
  ].find((text) => text !== false)
  if (expected !== undefined) {
    const got = `${JSON.stringify(every)} in a load of ${loadMs / 1_000}s`
    problems.push(formatFlagProblem('--random-faults', expected, got))
    return null
  }
  const drawn = drawRandomFaults({
    seed: workload.seed,
    everyMs,
    loadMs,
    shards,
    validatorsPerShard,
    toleratesMinority: program?.tolerates === 'minority',
  })
  return applySettings(loadTest, flag('--random-faults', 'faults', [...faults, ...drawn]), problems)
}

/**
 * Gives a testnet an account for each address of a replay, unless the user has set their number.
 */
function addReplayAccounts(
  loadTest: LoadTest,
  testnet: Testnet,
  settings: readonly Setting[],
  problems: string[],
): Testnet | null {
  const { shards, genesis } = testnet.spec
  const isSet =
    genesis.accountsPerShard !== defaultTestnet().spec.genesis.accountsPerShard ||
    settings.some(({ field }) => field.keys.at(-1) === 'accountsPerShard')
  try {
    const needed = countAccountsNeeded(readLoadInput(loadTest, shards).workload, shards)
    if (isSet || needed <= genesis.accountsPerShard) return testnet
    const label = 'the accounts that a shard needs for this replay (take fewer with --set rows=N)'
    return applySettings(testnet, flag(label, 'genesis.accountsPerShard', `${needed}`), problems)
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    problems.push(...error.lines)
    return null
  }
}

/**
 * Reads the Testnet of a file, or takes the default one, and applies the flags. Returns null if the
 * result is invalid, which it reports in `problems`.
 * @param findKept finds the existing testnet that the file is an edit of.
 */
export function readTestnet(
  file: string | undefined,
  flags: DocumentFlags,
  problems: string[],
  findKept?: FindKeptTestnet,
): Testnet | null {
  const { name: typed } = resolveNameFlag(resolveLocalPaths(), flags)
  const findEdited = (name: string) => findKept?.(typed ?? name) ?? null
  const { testnet: base } = readFileOrDefault(file, problems, findEdited)
  // A refused file leaves the default name in `base`, which may be that of another testnet.
  const stored = problems.length > 0 ? undefined : findEdited(base.metadata.name)?.document
  const settings = parseSettings(flags.set, ['Testnet'], problems)
  return applyTestnetFlags({ base, stored }, flags, settings, problems)
}

/**
 * Applies the flags to the document of an existing testnet. Returns null if the result is invalid.
 * An earlier `reshard: Recreate` does not carry over to this change, because it discards the
 * ledger.
 */
export function applyTestnetChangeFlags(
  known: Testnet,
  flags: DocumentFlags,
  problems: string[],
): Testnet | null {
  const settings = parseSettings(flags.set, ['Testnet'], problems)
  const changed = applyTestnetFlags({ base: known, stored: known }, flags, settings, problems)
  const isAsked = settings.some(({ field }) => field.keys[0] === 'reshard')
  if (changed?.spec.reshard !== 'Recreate' || isAsked) return changed
  const spec = { ...changed.spec, reshard: 'Live' } as const
  return changesNetwork(known, changed) ? { ...changed, spec } : changed
}

/** Applies the flags to a LoadTest. @throws {InputError} with every problem of the flags. */
export function applyLoadFlags(
  base: LoadTest,
  flags: DocumentFlags & PriceFlags,
  otherProblems: readonly string[] = [],
): LoadTest {
  const problems = [...otherProblems]
  const loadTest = applyLoadTestFlags(
    base,
    flags,
    parseSettings(flags.set, ['LoadTest'], problems),
    problems,
  )
  if (flags.budget !== undefined && loadTest?.spec.search !== undefined)
    problems.push(
      formatFlagProblem(
        '--budget',
        'none with a search, since a budget cannot stop it',
        flags.budget,
      ),
    )
  if (loadTest !== null) problems.push(...checkNothingWithheld([loadTest]))
  if (problems.length > 0 || loadTest === null) throw new InputError(problems)
  commandMasks.add([loadTest])
  return loadTest
}

function readFileOrDefault(
  file: string | undefined,
  problems: string[],
  findKept?: FindKeptTestnet,
): RunDocuments {
  const testnet = defaultTestnet()
  const byDefault = { testnet, loadTest: defaultLoadTest(testnet.metadata.name) }
  if (file === undefined) return byDefault
  try {
    const rerun = findRerunManifest(file)
    if (rerun !== null) return readRerunDocuments(rerun, findKept)
    return parseRunDocuments(readFileArgument(file), file, findKept)
  } catch (error) {
    if (error instanceof DocumentError) problems.push(...error.problems.map(formatDocumentProblem))
    else if (error instanceof InputError) problems.push(...error.lines)
    else throw error
    return byDefault
  }
}

/**
 * Converts a flag's value into the setting of a manifest field; empty if the flag was not given.
 * Text is parsed by the field's type.
 */
function flag(label: string, path: string, given: string | object | undefined): Setting[] {
  if (given === undefined) return []
  const field = must(findManifestField(path), 'a flag stands for a field')
  return [
    {
      label,
      field,
      value: typeof given === 'string' ? parseFieldValue(given, field.schema) : given,
    },
  ]
}

function applyTestnetFlags(
  { base, stored }: { readonly base: Testnet; readonly stored?: Testnet | undefined },
  flags: DocumentFlags,
  settings: readonly Setting[],
  problems: string[],
): Testnet | null {
  const { name = base.metadata.name } = resolveNameFlag(resolveLocalPaths(), flags)
  const placement = applyPlacementFlags(base.spec.placement, flags)
  const document = {
    ...base,
    metadata: { ...base.metadata, name },
    spec: { ...base.spec, placement },
  }
  const ofFlags = [
    ...flag('--shards', 'shards', flags.shards),
    ...flag('--validators', 'validatorsPerShard', flags.validators),
    ...flag('--regions', 'placement.regions', flags.regions === 'off' ? undefined : flags.regions),
    ...flag('--evm', 'genesis.evm', flags.evm ? { ...base.spec.genesis.evm } : undefined),
    ...flag('--evm-chains', 'genesis.evm.chains', flags.evmChains),
    ...flag('--simulate', 'simulation', flags.simulate ? { ...base.spec.simulation } : undefined),
  ]
  return applySettings(document, [...ofFlags, ...settings], problems, stored)
}

function applyPlacementFlags(
  given: Testnet['spec']['placement'],
  { regions, cluster }: DocumentFlags,
): object {
  // On this machine, emulated regions take the place of clusters.
  const emulated = regionsForClusters(given)
  const isReplaced = cluster !== true && (regions !== undefined || emulated !== undefined)
  const placement = isReplaced
    ? { ...given, clusters: [], ...(emulated && { regions: emulated }) }
    : given
  const { clusters, spread } = placement
  if (regions === 'off') return { spread: clusters.length > 0 ? spread : 'Shards', clusters }
  return regions === undefined ? placement : { ...placement, spread: 'Validators' }
}

/** Whether the value of `--profile` names a JavaScript file, and not a built-in profile. */
export function isProfileFile(profile: string | undefined): boolean {
  return /\.m?js$/.test(profile ?? '')
}

function applyLoadTestFlags(
  base: LoadTest,
  flags: DocumentFlags,
  settings: readonly Setting[],
  problems: string[],
): LoadTest | null {
  // Removing a field below `search` neither turns a search on nor off.
  const last = settings.findLast(
    ({ field: { keys }, value }) =>
      keys[0] === 'search' && (keys.length === 1 || value !== undefined),
  )
  const isSearch =
    last === undefined
      ? flags.search === true || base.spec.search !== undefined
      : last.value !== undefined
  const all = [
    ...workloadSettings(flags),
    ...(isSearch ? searchSettings(base, flags, problems) : scheduleSettings(base, flags)),
    ...limitSettings(flags.slo, isSearch, problems),
    ...settings,
  ]
  // A change of profile drops the fields of the former one.
  const { profile, fee, validityHeights, seed } = base.spec.workload
  const chosen = all.findLast(({ field }) => field.keys.join('.') === 'workload.profile')
  const isKept = chosen === undefined || chosen.value === profile
  const workload = isKept ? base.spec.workload : { fee, validityHeights, seed }
  const document = { ...base, spec: { ...base.spec, workload } }
  return applySettings(document, all, problems)
}

function workloadSettings(flags: DocumentFlags): readonly Setting[] {
  const module = isProfileFile(flags.profile) ? flags.profile : undefined
  const profile = module ? 'module' : (flags.profile ?? (flags.replay && 'replay'))
  return [
    ...flag('--profile', 'workload.profile', profile),
    ...flag('--profile', 'workload.file', module),
    ...flag('--replay', 'workload.files', flags.replay),
    ...flag('--cross-shard', 'workload.crossShard', flags.crossShard),
    ...(['seed', 'contract', 'data', 'gas', 'file'] as const).flatMap((name) =>
      flag(`--${name}`, `workload.${name}`, flags[name]),
    ),
  ]
}

/**
 * Returns the settings for `--rate` and `--duration`, which replace the schedule by a single phase.
 */
function scheduleSettings({ spec }: LoadTest, { rate, duration }: DocumentFlags): Setting[] {
  if (rate === undefined && duration === undefined) return []
  const { schedule } = spec.arrivals
  const totalMs = schedule.reduce((total, phase) => total + durationMs(phase.for), 0)
  return [
    ...flag('--rate', 'arrivals.schedule', [{ rate: schedule[0]?.rate, for: `${totalMs}ms` }]),
    ...flag('--rate', 'arrivals.schedule[0].rate', rate),
    ...flag('--duration', 'arrivals.schedule[0].for', duration),
  ]
}

function searchSettings({ spec }: LoadTest, { rate, duration }: DocumentFlags, problems: string[]) {
  const expected = 'none in a search: for the length of a trial, use --set search.trial=TIME'
  if (duration !== undefined) problems.push(formatFlagProblem('--duration', expected, duration))
  return [
    ...flag('--search', 'search', { ...spec.search }),
    ...flag('--rate', 'search.rateMin', rate),
  ]
}

/**
 * Parses the latency limits of `--slo`, such as `p99=2s,p50=500ms`, into settings of a LoadTest.
 * Only a search has a limit for the median.
 */
function limitSettings(slo: string | undefined, isSearch: boolean, problems: string[]): Setting[] {
  return (slo?.split(',') ?? []).flatMap((part) => {
    const [, name, limit] = /^(p50|p99)=(.*)$/.exec(part) ?? []
    if (name === 'p99' || (name === 'p50' && isSearch))
      return flag(`--slo ${name}`, `${isSearch ? 'search' : 'criteria'}.${name}Max`, limit)
    const expected = 'p99=TIME or, in a search, p50=TIME'
    problems.push(formatFlagProblem('--slo', expected, JSON.stringify(part)))
    return []
  })
}
