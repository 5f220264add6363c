import {
  durationMs,
  resolveArrivals,
  isEvmWorkload,
  packWorkloadFiles,
  type PlannedLoad,
  resolvePlannedLoad,
  type PlanOptions,
  findRunProblems,
  scheduleMs,
  resolveSearchRequest,
  WorkloadError,
} from '@shardnet/load-generator/schema'
import type { FaultPlan, LoadTest, Testnet } from '@shardnet/operator/api'
import { computePlacement, findFaultProblems, findLateFaultProblems } from '@shardnet/operator/plan'
import { availableParallelism } from 'node:os'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { formatFieldProblem } from './fields.ts'
import { readFileArgumentChunks } from './typed-file.ts'

/** The properties of a testnet that limit which workloads it can take. */
export interface LoadLimits {
  readonly shards: number
  readonly accountsPerShard: number
  readonly payloadBytesMax: number
  readonly blockIntervalMs: number
  readonly balance?: number
  readonly hasEvm: boolean
}

/** The flags that can name a file of the workload. */
interface FileFlags {
  readonly replay?: readonly string[]
  readonly file?: string
  readonly profile?: string
}

/**
 * The cache of workload files that a command has read. A file may be long or a pipe, and may change
 * while a sweep runs.
 */
const read = { loads: new Map<string, PlannedLoad>(), traces: new Map() satisfies Traces }
type Traces = PlanOptions['traces']

/** Clears the cache of workload files, so that `readLoadInput` reads them again. */
export function clearLoadInputCache(): void {
  read.loads.clear()
  read.traces.clear()
}

/**
 * Reads the workload and arrivals of a LoadTest, with the content of the files that it names. The
 * result can be sent only if `shards` is given, which places its accounts.
 * @throws {InputError} with the problems of these files, under the flag or field that named each.
 */
export function readLoadInput(
  { spec }: LoadTest,
  shards?: number,
  flags: FileFlags = {},
): PlannedLoad {
  const { workload, arrivals, search } = spec
  const key = JSON.stringify([workload, arrivals, !search, workload.accountPlacement && shards])
  const open = (file: string) => {
    const names = ['replay', 'file', 'profile'] as const
    const flag = names.find((name) => [flags[name]].flat().includes(file))
    const other = workload.profile === 'replay' ? 'files' : 'file'
    const field = file === workload.accountPlacement ? 'accountPlacement' : other
    return readFileArgumentChunks(file, flag ? `--${flag}` : `spec.workload.${field}`)
  }
  const options = { shards, traces: read.traces }
  const load = read.loads.get(key) ?? withInputErrors(() => resolvePlannedLoad(spec, open, options))
  read.loads.set(key, load)
  return load
}

/**
 * Compresses the local files of a LoadTest's workload for its pods. Returns null if it has no
 * files, or names a ConfigMap that holds them.
 * @throws {InputError} when the files are invalid, or too much for a ConfigMap.
 */
export function packLoadInput(loadTest: LoadTest, shards: number | undefined): Uint8Array | null {
  if (loadTest.spec.workloadConfigMap !== undefined) return null
  return withInputErrors(() => packWorkloadFiles(readLoadInput(loadTest, shards)))
}

function withInputErrors<T>(work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (!(error instanceof WorkloadError)) throw error
    throw new InputError(error.message.split('\n'))
  }
}

/**
 * Returns the error lines for a load's workload files and, given a testnet's limits, for anything
 * that such a testnet cannot run.
 */
export function checkLoadInput(
  loadTest: LoadTest,
  flags: FileFlags & { readonly rate?: string; readonly cluster?: boolean },
  place: LoadLimits | null,
): readonly string[] {
  const { rate, cluster } = flags
  try {
    const input = readLoadInput(loadTest, place?.shards, flags)
    if (rate !== undefined && input.arrivals.process === 'recorded' && !loadTest.spec.search)
      return [formatFlagProblem('--rate', 'none with a replay that has the column timeMs', rate)]
    const { region } = loadTest.spec
    if (region !== undefined && isEvmWorkload(input.workload)) {
      const expected = 'none with Ethereum transactions, which reach the RPC node without delay'
      return [formatFieldProblem({ path: 'spec.region', expected, got: region, suggested: '' })]
    }
    // The cores of a cluster's load generators are not known here.
    return place === null
      ? []
      : checkLoadFeasibility(loadTest, place, cluster ? Infinity : undefined)
  } catch (error) {
    if (error instanceof InputError) return error.lines
    throw error
  }
}

/**
 * Returns an error line for each reason why a testnet with these limits cannot take a load or a
 * search.
 * @throws {InputError} when its files are invalid.
 */
export function checkLoadFeasibility(
  loadTest: LoadTest,
  place: LoadLimits,
  cores = availableParallelism(),
): readonly string[] {
  const input = readLoadInput(loadTest, place.shards)
  const search = loadTest.spec.search ? resolveSearchRequest(loadTest.spec.search) : null
  return findRunProblems(input, search, { ...place, cores }).map((problem) =>
    formatFieldProblem(problem),
  )
}

/**
 * An error line for each fault that would begin at or after the end of the load. A replay with
 * recorded times may end before its schedule, which is known only if its files are on this machine.
 */
export function checkLateFaults(loadTest: LoadTest, hasFiles: boolean): readonly string[] {
  const { faults, arrivals } = loadTest.spec
  if (faults.length === 0) return []
  const loadMs = scheduleMs(hasFiles ? readLoadInput(loadTest).arrivals : resolveArrivals(arrivals))
  return findLateFaultProblems(faults, loadMs).map(({ path, expected, got }) =>
    formatFlagProblem(path, expected, got),
  )
}

/** An error line if a LoadTest's `region` is not among the testnet's regions, `names`. */
export function checkLoadRegion(
  { spec }: LoadTest,
  names: readonly string[] = [],
): readonly string[] {
  if (spec.region === undefined || names.includes(spec.region)) return []
  const expected =
    names.length === 0
      ? 'none without a local testnet that has regions'
      : `one of ${names.join(', ')}`
  const got = JSON.stringify(spec.region)
  return [formatFieldProblem({ path: 'spec.region', expected, got, suggested: names[0] ?? '' })]
}

/**
 * An error line if a LoadTest has reshardings that it cannot make.
 * @param isLocal whether its target is a testnet of shardnet's own validators on this machine.
 */
export function checkLoadReshardings({ spec }: LoadTest, isLocal: boolean): readonly string[] {
  const { reshardings = [], search, arrivals } = spec
  const loadMs = scheduleMs(resolveArrivals(arrivals))
  const late = reshardings.find(({ at }) => durationMs(at) >= loadMs)
  const refuse = (expected: string, got = String(reshardings.length)) => [
    formatFlagProblem('spec.reshardings', expected, got),
  ]
  if (reshardings.length === 0) return []
  if (!isLocal) return refuse('none unless shardnet’s own validators run on this machine')
  if (search) return refuse('none in a search')
  return late ? refuse(`times within the load of ${loadMs / 1_000}s`, late.at) : []
}

/**
 * Returns an error line for each fault whose selector does not fit a testnet of this size.
 * @param placement the placement of a testnet in clusters; undefined for a local one.
 */
export function checkFaultTargets(
  faults: readonly FaultPlan[],
  { shards, validatorsPerShard: size }: Pick<Testnet['spec'], 'shards' | 'validatorsPerShard'>,
  placement?: Testnet['spec']['placement'],
): readonly string[] {
  const placed =
    placement && computePlacement({ spec: { shards, validatorsPerShard: size, placement } })
  const parts = Map.groupBy(placed ?? [], ({ shard }) => shard)
  const committees = Array.from({ length: shards }, (_, shard) => {
    return { shard, size, proposer: null, parts: parts.get(shard) ?? [] }
  })
  return findFaultProblems(faults, committees).map(({ path, expected, got }) =>
    formatFlagProblem(path, expected, got),
  )
}

/** The limits for workloads that a Testnet document implies. */
export function deriveLoadLimits({ spec }: Testnet): LoadLimits {
  const { payloadBytesMax, blockIntervalMs } = spec.protocol
  const { accountsPerShard, evm } = spec.genesis
  const balance = Number(spec.genesis.balance)
  return {
    shards: spec.shards,
    accountsPerShard,
    payloadBytesMax,
    blockIntervalMs,
    balance,
    hasEvm: evm !== undefined,
  }
}
