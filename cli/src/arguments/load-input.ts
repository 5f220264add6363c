import {
  arrivalsOf,
  isEvmWorkload,
  packLoad,
  type PlannedLoad,
  plannedLoadOf,
  type PlanOptions,
  problemsOfRun,
  scheduleMs,
  searchRequestOf,
  WorkloadError,
} from '@shardnet/load-generator/schema'
import type { FaultPlan, LoadTest, Testnet } from '@shardnet/operator/api'
import { placementOf, problemsOfFaults, problemsOfLateFaults } from '@shardnet/operator/plan'
import { availableParallelism } from 'node:os'
import { flagProblem, InputError } from '../process/input-error.ts'
import { fieldProblem } from './fields.ts'
import { typedChunks } from './typed-file.ts'

/** The properties of a testnet that limit which workloads it can take. */
export interface LoadPlace {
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

/** What this command has read. A file may be long or a pipe, and may change while a sweep runs. */
const read = { loads: new Map<string, PlannedLoad>(), traces: new Map() satisfies Traces }
type Traces = PlanOptions['traces']

/** Makes `loadInputOf` read files anew. */
export function forgetInputs(): void {
  read.loads.clear()
  read.traces.clear()
}

/**
 * Workload and arrivals of a LoadTest, with the content of the files that it names. Only with
 * `shards` are its accounts placed, so that it can be sent.
 * @throws {InputError} with the problems of these files, under the flag or field that named each.
 */
export function loadInputOf(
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
    return typedChunks(file, flag ? `--${flag}` : `spec.workload.${field}`)
  }
  const options = { shards, traces: read.traces }
  const load = read.loads.get(key) ?? asInput(() => plannedLoadOf(spec, open, options))
  read.loads.set(key, load)
  return load
}

/**
 * Compresses the local files of a LoadTest's workload for its pods. Returns null if it has no
 * files, or names a ConfigMap that holds them.
 * @throws {InputError} when the files are invalid, or too much for a ConfigMap.
 */
export function packedInputOf(loadTest: LoadTest, shards: number | undefined): Uint8Array | null {
  if (loadTest.spec.workloadConfigMap !== undefined) return null
  return asInput(() => packLoad(loadInputOf(loadTest, shards)))
}

function asInput<T>(work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (!(error instanceof WorkloadError)) throw error
    throw new InputError(error.message.split('\n'))
  }
}

/** The error lines for a load's files and, given a `place`, for what that testnet cannot run. */
export function problemsOfInput(
  loadTest: LoadTest,
  flags: FileFlags & { readonly rate?: string; readonly cluster?: boolean },
  place: LoadPlace | null,
): readonly string[] {
  const { rate, cluster } = flags
  try {
    const input = loadInputOf(loadTest, place?.shards, flags)
    if (rate !== undefined && input.arrivals.process === 'recorded' && !loadTest.spec.search)
      return [flagProblem('--rate', 'none with a replay that has the column timeMs', rate)]
    const { region } = loadTest.spec
    if (region !== undefined && isEvmWorkload(input.workload)) {
      const expected = 'none with Ethereum transactions, which reach the RPC node without delay'
      return [fieldProblem({ path: 'spec.region', expected, got: region, suggested: '' })]
    }
    // The cores of a cluster's load generators are not known here.
    return place === null ? [] : impossibleIn(loadTest, place, cluster ? Infinity : undefined)
  } catch (error) {
    if (error instanceof InputError) return error.lines
    throw error
  }
}

/**
 * Everything that makes a load or a search impossible in a place, one line each.
 * @throws {InputError} when its files are invalid.
 */
export function impossibleIn(
  loadTest: LoadTest,
  place: LoadPlace,
  cores = availableParallelism(),
): readonly string[] {
  const input = loadInputOf(loadTest, place.shards)
  const search = loadTest.spec.search ? searchRequestOf(loadTest.spec.search) : null
  return problemsOfRun(input, search, { ...place, cores }).map((problem) => fieldProblem(problem))
}

/**
 * An error line for each fault that would begin at or after the end of the load. A replay with
 * recorded times may end before its schedule, which is known only if its files are on this machine.
 */
export function lateFaultProblems(loadTest: LoadTest, hasFiles: boolean): readonly string[] {
  const { faults, arrivals } = loadTest.spec
  if (faults.length === 0) return []
  const loadMs = scheduleMs(hasFiles ? loadInputOf(loadTest).arrivals : arrivalsOf(arrivals))
  return problemsOfLateFaults(faults, loadMs).map(({ path, expected, got }) =>
    flagProblem(path, expected, got),
  )
}

/** An error line if a LoadTest's `region` is not among the testnet's regions, `names`. */
export function regionProblems(
  { spec }: LoadTest,
  names: readonly string[] = [],
): readonly string[] {
  if (spec.region === undefined || names.includes(spec.region)) return []
  const expected =
    names.length === 0
      ? 'none without a local testnet that has regions'
      : `one of ${names.join(', ')}`
  const got = JSON.stringify(spec.region)
  return [fieldProblem({ path: 'spec.region', expected, got, suggested: names[0] ?? '' })]
}

/**
 * The error lines for faults that select what a testnet of this size does not have.
 * @param placement that of a testnet in clusters; none for a local one.
 */
export function faultProblems(
  faults: readonly FaultPlan[],
  { shards, validatorsPerShard: size }: Pick<Testnet['spec'], 'shards' | 'validatorsPerShard'>,
  placement?: Testnet['spec']['placement'],
): readonly string[] {
  const placed = placement && placementOf({ spec: { shards, validatorsPerShard: size, placement } })
  const parts = Map.groupBy(placed ?? [], ({ shard }) => shard)
  const committees = Array.from({ length: shards }, (_, shard) => {
    return { shard, size, proposer: null, parts: parts.get(shard) ?? [] }
  })
  return problemsOfFaults(faults, committees).map(({ path, expected, got }) =>
    flagProblem(path, expected, got),
  )
}

/** The limits for workloads that a Testnet document implies. */
export function loadPlaceOfDocument({ spec }: Testnet): LoadPlace {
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
