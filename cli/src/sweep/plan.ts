/** Turns the arguments of `shardnet sweep` into its runs, and checks each before any starts. */

import { reverseOnEvenRound } from '@shardnet/load-generator/report'
import {
  resolveArrivals,
  hashWorkloadFiles,
  isEvmWorkload,
  isPlacementFile,
  resolveSearchRequest,
  WITHHELD,
} from '@shardnet/load-generator/schema'
import { suggestSimilarNames, type RunDocuments } from '@shardnet/operator/api'
import { type Mode, chooseDefaultMode } from '@shardnet/operator/local'
import { hash } from 'node:crypto'
import { statSync } from 'node:fs'
import { describeError } from '../process/error-report.ts'
import { exitCode } from '../process/exit-code.ts'
import { SWEEP_DURATION } from '../arguments/command.ts'
import { type DocumentFlags, hasLocalFiles, readRunDocuments } from '../arguments/flags.ts'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { clearLoadInputCache, readLoadInput } from '../arguments/load-input.ts'
import { isMaskedValue } from '../arguments/private-texts.ts'
import { findSourceManifest } from '../arguments/rerun-folder.ts'
import { findManifestFolder, resolveUserPath, softwareVersion } from '../process/place.ts'
import { parseMode } from '../arguments/typed-mode.ts'
import { listManifestFieldPaths, findManifestField, parseSettings } from '../arguments/fields.ts'
import type { Backend, Run } from '../backends/backend.ts'
import { type BackendFlags, checkBackendFlags } from '../backends/open-backend.ts'
import { chooseBackend } from '../backends/program.ts'
import { checkJudgedMetrics, checkSearchedTrace, type PointFacts } from './decidable.ts'
import type { Axis, Baseline } from './sweep.ts'

/** The flags that describe one run of a sweep, as unparsed text. */
export type RunFlags = DocumentFlags & BackendFlags

/** The flags that can be varied, without their dashes, and `file` for the argument FILE. */
export const VARIABLE_FLAGS: readonly string[] = [
  ...'shards validators regions evm-chains mode duration rate slo'.split(' '),
  ...'cross-shard profile replay seed random-faults file'.split(' '),
]

/** The fields, or groups of fields, that have an effect only in a Kubernetes cluster. */
const ONLY_IN_CLUSTER = [
  ...'image imagePullSecrets resources priorityClassName nodeSelector tolerations'.split(' '),
  ...'affinity podMetadata storage.className generators workloadConfigMap'.split(' '),
  'auxiliaryResources',
]
/** Flags and fields that a run ignores, with the condition in words and as a predicate. */
const WITHOUT_EFFECT: readonly (readonly [
  names: readonly string[],
  when: string,
  holds: (point: Point, path: string) => boolean,
])[] = [
  [['reshard', 'corsOrigins', 'storage.retention'], 'on a run', () => true],
  [
    ['cross-shard', 'workload.crossShard'],
    'with one shard',
    // An application's calls cross between chains, also if one shard has them all.
    ({ documents: { testnet } }) => testnet.spec.shards === 1 && !testnet.spec.genesis.evm,
  ],
  [
    ['protocol.outboxWindow', 'workload.accountPlacement', 'workload.trainOn', 'workload.epoch'],
    'with one shard',
    (point) => point.documents.testnet.spec.shards === 1,
  ],
  [
    ['workload.trainOn'],
    'without accountPlacement',
    ({ documents }) => !documents.loadTest.spec.workload.accountPlacement,
  ],
  [
    ['placement.spread'],
    'without regions or clusters',
    ({ documents }) => {
      const { regions = [], clusters } = documents.testnet.spec.placement
      return regions.length + clusters.length === 0
    },
  ],
  [
    ['arrivals'],
    'with a replay that has the column timeMs',
    // The lengths of the phases still limit the replay.
    ({ hasRecordedTimes }, path) => hasRecordedTimes && !/\d\.for$/.test(path),
  ],
  [
    ['gasLimit', 'cellsMax', 'chainId', 'alloc'].map((name) => `genesis.evm.${name}`),
    'with a load that sends no Ethereum transaction',
    ({ mayUseEvm }) => !mayUseEvm,
  ],
  [
    ['protocol.payloadBytesMax'],
    'in a simulation',
    ({ documents }) => documents.testnet.spec.simulation !== undefined,
  ],
  [['arrivals'], 'in a search', ({ search }) => search !== null],
  [
    ['criteria.p99Max'],
    'in a search with a limit of its own',
    ({ search }) => search !== null && search.limits.p99MaxMs !== null,
  ],
]
/** The flags, fields and groups of fields that a sweep refuses to vary where runs ignore them. */
export const IGNORED_NAMES = [...ONLY_IN_CLUSTER, ...WITHOUT_EFFECT.flatMap(([names]) => names)]
const POINTS_MAX = 1_000

/** The parsed command line of a sweep, as input for `planSweep`. */
export interface SweepRequest {
  readonly file: string | undefined
  readonly flags: RunFlags
  /** The arguments of `--vary`: the parameters that a sweep varies, with their values. */
  readonly vary: readonly string[]
  readonly repeats: number
  /** The argument of `--baseline`: the value with which a sweep's other values are compared. */
  readonly baseline?: string | undefined
  /** The metrics that `--judge` names. */
  readonly judged?: readonly string[] | undefined
  readonly backend: Backend
  /**
   * Called before the documents of each point of the sweep are read, which takes a while with a
   * long trace.
   */
  readonly onPoint?: (label: string) => void
}

/** A run of a sweep with its checked documents: one repeat of one combination of axis values. */
export interface PlannedRun extends Run {
  /** The value of each varied parameter in this run of the sweep. */
  readonly values: readonly string[]
  /**
   * The name of the run's combination of varied values in messages, such as `shards=4, rate=100`.
   */
  readonly label: string
  readonly repeat: number
  /** Whether a local run has a process per validator, or is dense. Other backends ignore it. */
  readonly mode: Mode
  /** A hash of all inputs of the run, by which a resumed sweep recognises its finished runs. */
  readonly id: string
  /** Whether `--random-faults` has drawn faults for this run. */
  readonly hasDrawnFaults: boolean
  /** The folder for the run's result and report, relative to the sweep's folder. */
  readonly folder: string
}

/** A parameter that a sweep varies, with the text that each of its named values sets. */
interface ParsedAxis extends Axis {
  readonly texts: readonly string[]
}

interface Point extends PointFacts {
  /**
   * For each axis of a sweep, the number of earlier values with the same text as this point's
   * value. It is above 0 for a control, which repeats a value.
   */
  readonly copies: readonly number[]
  readonly values: readonly string[]
  readonly typedMode: Mode | 'bySize'
  readonly hasRecordedTimes: boolean
  /** Whether the load sends Ethereum transactions, or that is unknown on this machine. */
  readonly mayUseEvm: boolean
  readonly hasDrawnFaults: boolean
  readonly manifestFolder: string | undefined
  /** A hash of the workload's content from local files; null if its files are in a cluster. */
  readonly content: string | null
}

/**
 * Returns the axes of a sweep and its runs in order. In each round every point runs once, with that
 * round's seed. Every second round is reversed, so that a drift of the machine favours no point.
 * @throws {InputError} with the problems of all points.
 */
export function planSweep(request: SweepRequest): {
  readonly axes: readonly Axis[]
  readonly runs: readonly PlannedRun[]
  readonly baseline: Pick<Baseline, 'axis' | 'value'> | undefined
} {
  const axes = parseAxes(request)
  const baseline = findBaseline(request.baseline, axes)
  clearLoadInputCache()
  const points = readPoints(request, axes, () => [])
  throwIfProblems([
    ...axes.flatMap((axis) => checkAxisEffect(axis, points)),
    ...checkJudgedMetrics(request.judged ?? [], points),
  ])
  // All points run in one mode, or the plot would also show the effect of changing the mode.
  const isDense = points.some(({ documents }) => chooseDefaultMode(documents.testnet) === 'dense')
  const runs = Array.from({ length: request.repeats }, (_, index) => {
    // The seed affects the placement of accounts, and so how many accounts a shard needs.
    const computeSeed = (at: number) =>
      (points[at]?.documents.loadTest.spec.workload.seed ?? 0) + index
    const own =
      index === 0 ? points : readPoints(request, axes, (at) => [`workload.seed=${computeSeed(at)}`])
    return reverseOnEvenRound(index + 1, own).map((point) =>
      planRun(point, index + 1, request.backend, isDense),
    )
  }).flat()
  throwIfProblems(checkDuplicateRuns(runs))
  return { axes: axes.map(({ name, values }) => ({ name, values })), runs, baseline }
}

/**
 * Finds the axis and value that `--baseline` names.
 * @throws {InputError} unless exactly one axis with several values has that value or name.
 */
function findBaseline(typed: string | undefined, axes: readonly ParsedAxis[]) {
  if (typed === undefined) return undefined
  const found = axes.flatMap(({ values, texts }, axis) => {
    const value = values.includes(typed) ? typed : values[texts.indexOf(typed)]
    return value === undefined || values.length < 2 ? [] : { axis, value }
  })
  if (found.length === 1) return found[0]
  const expected =
    found.length === 0
      ? `one of several values of a --vary (${axes.flatMap(({ values }) => values).join(', ')})`
      : 'a value of only one --vary; give it a name, as in "4 as four"'
  throw new InputError([formatFlagProblem('--baseline', expected, JSON.stringify(typed))])
}

/**
 * Returns an error line if two planned runs of a sweep are identical, as when a varied seed equals
 * that of a repeat.
 */
function checkDuplicateRuns(runs: readonly PlannedRun[]): readonly string[] {
  const twins = [...Map.groupBy(runs, ({ id }) => id).values()].find(({ length }) => length > 1)
  if (twins === undefined) return []
  const [one, other] = twins.map(({ label, repeat }) =>
    repeat === 1 ? label : `repeat ${repeat} of ${label}`,
  )
  return [formatFlagProblem('--vary', 'points that differ', `the same run at ${one} and ${other}`)]
}

/**
 * Returns an error line if a varied parameter has no effect on any run of the sweep, which would
 * give a flat plot.
 */
function checkAxisEffect({ name }: Axis, points: readonly Point[]): readonly string[] {
  const path = findManifestField(name)?.keys.join('.') ?? name
  return WITHOUT_EFFECT.filter(
    ([names, , holds]) =>
      matchesAnyPath(path, names) && points.every((point) => holds(point, path)),
  ).map(([, when]) =>
    formatFlagProblem('--vary', 'a name that has an effect', `${name}, which has none ${when}`),
  )
}

/** Whether a field's dotted path equals one of the given paths, or lies below one of them. */
function matchesAnyPath(path: string, names: readonly string[]): boolean {
  return names.some((name) => `${path}.`.startsWith(`${name}.`))
}

function parseAxes(request: SweepRequest): readonly ParsedAxis[] {
  const { file, vary, flags, backend } = request
  const problems: string[] = []
  if (vary.length < 1 || vary.length > 2)
    problems.push(
      formatFlagProblem('--vary', 'one or two, such as shards=1,2,4', String(vary.length)),
    )
  const axes = vary.map((text) => {
    const { name, values, texts, isNamed, shown } = parseVary(text, request.baseline !== undefined)
    if (name === '' || texts.includes(''))
      problems.push(formatFlagProblem('--vary', 'NAME=VALUE,VALUE,…', JSON.stringify(shown)))
    else if (new Set(values).size < values.length && isNamed)
      problems.push(formatFlagProblem('--vary', 'names that differ', JSON.stringify(shown)))
    else if (name === 'file' && file !== undefined)
      problems.push('FILE: not allowed with --vary file, which sets it for each point')
    else problems.push(...checkAxisName(name, flags, backend))
    return { name, values, texts }
  })
  if (axes.length === 2 && axes[0]?.name === axes[1]?.name)
    problems.push(formatFlagProblem('--vary', 'each name once', `${axes[0]?.name} twice`))
  const count = axes.reduce((product, { values }) => product * values.length, 1)
  if (count > POINTS_MAX)
    problems.push(formatFlagProblem('--vary', `at most ${POINTS_MAX} points`, String(count)))
  throwIfProblems(problems)
  // Files have no order, so they are the lines of a plot and not its x axis.
  return axes.toSorted((a, b) => Number(a.name === 'file') - Number(b.name === 'file'))
}

/**
 * Splits an argument of `--vary` into its name, the texts to set and their names in the sweep. An
 * item is `TEXT as NAME`, or a text that is its own name unless it may be secret. `shown` is the
 * argument without such texts.
 * @param mayRepeat whether a text may be compared with itself, and gets another name then.
 */
function parseVary(argument: string, mayRepeat: boolean) {
  const [, name = '', list = ''] = /^(?:--)?([^=]*)=(.*)$/s.exec(argument) ?? []
  const separator = list.includes(';') ? ';' : ','
  const items = list.split(separator).map((item) => item.trim())
  const parts = items.map((item) => /^(.+?) as (.+)$/s.exec(item) ?? [item, item])
  const texts = parts.map(([, text = '']) => text.trim())
  const isField = !VARIABLE_FLAGS.includes(name) && findManifestField(name) !== null
  const secrets = new Set(texts.filter((text) => isField && isMaskedValue(name, text)))
  const values = parts.map(([item = '', , given], index) => {
    const own = secrets.has(item) ? `value ${items.indexOf(item) + 1}` : item
    const copies = mayRepeat ? items.slice(0, index).filter((each) => each === item).length : 0
    return given?.trim() ?? (copies === 0 ? own : `${own} again${copies > 1 ? ` (${copies})` : ''}`)
  })
  const hidden = texts.map((text, index) =>
    secrets.has(text) ? items[index]?.replace(text, WITHHELD) : items[index],
  )
  const shown = secrets.size === 0 ? argument : `${name}=${hidden.join(separator)}`
  const isNamed = parts.some(([, , given]) => given !== undefined)
  return { name, values, texts, isNamed, secrets, shown }
}

/** Replaces the values of `--vary` and `--baseline` in a command line that may be secret. */
export function withholdVaried(words: readonly string[], vary: readonly string[]): string[] {
  const shownOf = new Map<string, string>()
  for (const argument of vary) {
    const { secrets, shown } = parseVary(argument, false)
    shownOf.set(argument, shown)
    for (const secret of secrets) shownOf.set(secret, WITHHELD)
  }
  return words.map((word) => {
    const flag = /^--(?:vary|baseline)=/.exec(word)?.[0] ?? ''
    const value = word.slice(flag.length)
    return flag + (shownOf.get(value) ?? value)
  })
}

function checkAxisName(name: string, flags: RunFlags, backend: Backend): readonly string[] {
  if (VARIABLE_FLAGS.includes(name))
    return Reflect.get(flags, flagKey(name)) === undefined
      ? []
      : [`--${name}: not allowed with --vary ${name}, which sets it for each point`]
  const field = findManifestField(name)
  if (field === null) {
    const nearest = suggestSimilarNames(name, [
      ...new Set([...VARIABLE_FLAGS, ...listManifestFieldPaths()]),
    ])
    const expected = `a flag or a field of the manifest, such as ${nearest.join(', ')}`
    return [formatFlagProblem('--vary', expected, JSON.stringify(name))]
  }
  const flag = VARIABLE_FLAGS.find((each) => flagKey(each) === field.keys.at(-1))
  if (
    flag !== undefined &&
    field.keys[0] === 'workload' &&
    Reflect.get(flags, flagKey(flag)) !== undefined
  )
    return [`--${flag}: not allowed with --vary ${name}, which sets it for each point`]
  const set = parseSettings(flags.set, ['Testnet', 'LoadTest'], [])
  if (
    set.some(
      ({ field: { kind, keys } }) => kind === field.kind && keys.join() === field.keys.join(),
    )
  )
    return [`--set ${name}: not allowed with --vary ${name}, which sets it for each point`]
  return !backend.hasPods && matchesAnyPath(field.keys.join('.'), ONLY_IN_CLUSTER)
    ? [formatFlagProblem('--vary', `--cluster with ${name}, which has no effect elsewhere`, 'none')]
    : []
}

/** The key under which Commander stores a flag: `crossShard` for `cross-shard`. */
function flagKey(name: string): string {
  return name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase())
}

/**
 * Builds and checks the documents for every combination of a sweep's axis values. An error that all
 * points share is reported once.
 * @param settingsAt further arguments of `--set` for a point, by its index.
 */
function readPoints(
  request: SweepRequest,
  axes: readonly ParsedAxis[],
  settingsAt: (index: number) => readonly string[],
): readonly Point[] {
  const combinations = axes.reduce<readonly string[][]>(
    (earlier, { values }) => earlier.flatMap((chosen) => values.map((value) => [...chosen, value])),
    [[]],
  )
  const labelsOfProblem = new Map<string, string[]>()
  const points = combinations.flatMap((values, at) => {
    const label = axes.map(({ name }, index) => `${name}=${values[index]}`).join(', ')
    try {
      request.onPoint?.(label)
      return { values, label, ...readPoint(request, axes, values, settingsAt(at)) }
    } catch (error) {
      const { code, text } = describeError(error)
      if (code !== exitCode.badInput) throw error
      for (const line of error instanceof InputError ? error.lines : text.split('\n'))
        labelsOfProblem.set(line, [...(labelsOfProblem.get(line) ?? []), label])
      return []
    }
  })
  throwIfProblems(
    [...labelsOfProblem].map(([line, labels]) =>
      labels.length === combinations.length ? line : `${line} (at ${labels.join('; ')})`,
    ),
  )
  return points
}

function readPoint(
  request: SweepRequest,
  axes: readonly ParsedAxis[],
  values: readonly string[],
  last: readonly string[],
) {
  const flags = { ...request.flags, set: [...(request.flags.set ?? [])] }
  let { file } = request
  const copies: number[] = []
  for (const [index, { name, values: all, texts }] of axes.entries()) {
    const place = all.indexOf(values[index] ?? '')
    const text = texts[place] ?? ''
    const earlier = texts.slice(0, place).filter((each) => each === text)
    copies.push(request.baseline === undefined ? 0 : earlier.length)
    if (name === 'file') file = text
    else if (!VARIABLE_FLAGS.includes(name)) flags.set.push(`${name}=${text}`)
    else Reflect.set(flags, flagKey(name), name === 'replay' ? [text] : text)
  }
  flags.set.push(...last)
  const problems = [...checkBackendFlags(flags)]
  const typedMode = parseMode(flags.mode, problems)
  // It comes first, so that `--set` and `--vary` can change the schedule.
  if (file === undefined && flags.duration === undefined)
    flags.set.unshift(`arrivals.schedule[0].for=${SWEEP_DURATION}`)
  const documents = readRunDocuments(file, flags, problems)
  const { spec } = documents.loadTest
  const search = spec.search ? resolveSearchRequest(spec.search) : null
  const { testnet, loadTest } = documents
  const manifestFolder = findManifestFolder(findSourceManifest(file))
  const run = { testnet, isEphemeral: true, mode: typedMode, manifestFolder, load: { loadTest } }
  chooseBackend(request.backend, run).check(run)
  const isLocal = hasLocalFiles(documents.loadTest, flags)
  if (isLocal) refusePipes(spec.workload)
  const input = isLocal ? readLoadInput(loadTest, testnet.spec.shards) : null
  const workload = input?.workload ?? null
  if (search !== null)
    throwIfProblems(
      checkSearchedTrace({ search, workload }, request.backend.estimateCapacity?.(run)),
    )
  const arrivals = input?.arrivals ?? resolveArrivals(spec.arrivals)
  const hasRecordedTimes = arrivals.process === 'recorded'
  const content = input && hashWorkloadFiles(input.workload)
  const hasDrawnFaults = flags.randomFaults !== undefined
  return {
    copies,
    documents,
    search,
    workload,
    isSimulated: request.backend.kind === 'simulated',
    typedMode,
    hasRecordedTimes,
    mayUseEvm: input === null || isEvmWorkload(input.workload),
    hasDrawnFaults,
    manifestFolder,
    content,
  }
}

function planRun(point: Point, repeat: number, backend: Backend, isDense: boolean): PlannedRun {
  const { values, label, typedMode, content, hasDrawnFaults, manifestFolder } = point
  const { testnet } = point.documents
  const { workload, search } = point.documents.loadTest.spec
  const spec = {
    ...point.documents.loadTest.spec,
    // A sweep skips the overload at the end of a search, which adds nothing to its figures.
    ...(search && { search: { ...search, overload: false } }),
  }
  const loadTest = { ...point.documents.loadTest, spec }
  const byDefault = isDense && testnet.spec.genesis.keys === 'Dealer' ? 'dense' : 'processes'
  const mode = typedMode === 'bySize' ? byDefault : typedMode
  const { file: _file, files: _files, accountPlacement: _placement, ...unnamed } = workload
  const read = content === null ? spec : { ...spec, workload: { ...unnamed, content } }
  const inputs = [
    softwareVersion(),
    backend.place([mode]),
    testnet.spec,
    read,
    ...(testnet.spec.program ? [manifestFolder] : []),
    ...(point.copies.some((count) => count > 0) ? [point.copies] : []),
  ]
  const id = hash('sha256', JSON.stringify(inputs), 'hex').slice(0, 10)
  const name = values.map((value) => value.replaceAll(/[^\w.-]+/g, '').slice(-24)).join('_')
  const folder = `runs/${name.replace(/^[.-]+/, '')}-${repeat}-${id}`
  // Each run's testnet has its own name, so that later runs keep the files of a failed one.
  const named = { ...testnet, metadata: { ...testnet.metadata, name: `sweep-${id}` } }
  const run = { testnet: named, isEphemeral: true, mode, manifestFolder, load: { loadTest } }
  return { ...run, values, label, repeat, id, hasDrawnFaults, folder }
}

/**
 * Checks that the workload's files are regular files, which each run can read again.
 * @throws {InputError} for a pipe.
 */
function refusePipes(workload: RunDocuments['loadTest']['spec']['workload']): void {
  const { file, files = [], accountPlacement: placement } = workload
  for (const name of [...files, file ?? [], isPlacementFile(placement) ? placement : []].flat()) {
    const stat =
      name === '-' ? undefined : statSync(resolveUserPath(name), { throwIfNoEntry: false })
    if (stat?.isFile() !== true)
      throwIfProblems([
        formatFlagProblem('sweep', 'a file that each run can read again', JSON.stringify(name)),
      ])
  }
}
