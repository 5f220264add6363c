/**
 * The kinds of run on a testnet: by a schedule, in a closed loop, and as a search. The engine knows
 * no chain, so this folder connects it with a driver. The command, a generator's pod and the
 * benchmarks call these functions, and get figures without a verdict.
 *
 * A testnet's own transactions take the driver of `drivers/shardnet`. For Ethereum transactions,
 * `evm-load.ts` loads the testnet's chains through the RPC node; it is imported on first use, since
 * it needs Ethereum's libraries. A load on somebody else's chain begins in `chain-load.ts`:
 * `connect.ts` checks the endpoints, `sizing.ts` fits a search to the chain's blocks, and
 * `session.ts` presents the chain to the engine as a network of one shard.
 *
 * Several generators can share one schedule (`team.ts`). On a testnet's own accounts each sends the
 * transactions whose payers it owns, and on EVM and CometBFT chains they take the arrivals in turn.
 * They meet through the interface of `rendezvous.ts`, which `pod/` implements. Percentiles cannot
 * be added up, so the first generator gets the tallies of the others (`tally-shape.ts`), and merges
 * them with its own for the analysis (`part-report.ts`).
 */
import { must } from '@shardnet/protocol/primitives'
import { ALONE, type GeneratorTeam } from './team.ts'
import type { EvmAccess } from './evm-load.ts'
import type { OpenDriver } from '../engine/driver.ts'
import { createShardnetDriver, type ShardnetOptions } from '../drivers/shardnet/driver.ts'
import { measureRun, type Measurement } from '../engine/measure.ts'
import {
  type ClosedLoopOptions,
  type EngineOptions,
  type OpenLoopOptions,
  planOpenLoop,
  buildRunConfiguration,
  runClosedLoop,
  runOpenLoop,
} from '../engine/run.ts'
import type { LoadFigures } from '../result/result.ts'
import { findKnee, type KneeSearchOptions } from '../search/run-search.ts'
import type { Share } from '../workload/share.ts'
import { isEvmWorkload } from '../workload/workload.ts'

/** The access to a testnet's Ethereum chains; absent for a testnet without them. */
interface EvmOptions {
  readonly evm?: EvmAccess | undefined
}

const loadEvm = () => import('./evm-load.ts')

/** The options of every run: the testnet and its addresses, a workload, criteria and a signal. */
export type RunOptions = EngineOptions & ShardnetOptions
/** The options of {@link runLoad}. */
export type LoadOptions = OpenLoopOptions & ShardnetOptions & EvmOptions
/** The options of {@link runSaturation}. */
export type SaturationOptions = ClosedLoopOptions & ShardnetOptions
/** The options of {@link runSearch}. */
export type RunSearchOptions = KneeSearchOptions & ShardnetOptions & EvmOptions

/**
 * Sends transactions by a schedule, whatever the testnet does (an open loop), and measures the
 * rates and latencies that a client observes. An aborted `signal` ends a started run early, with
 * `interrupted` in its figures. With `findSuccessor` it goes on across a resharding, and has one
 * stage for each network. `judgeRun` turns the figures into a result with a verdict.
 * @throws {LoadError} when the testnet cannot be reached or is another one.
 * @example
 * const figures = await runLoad({
 *   network,
 *   targets,
 *   workload: resolveWorkload(WorkloadSpec.parse({ crossShard: '30%' })),
 *   arrivals: resolveArrivals(ArrivalsSpec.parse({ schedule: [{ rate: 500, for: '30s' }] })),
 *   criteria: resolveCriteria(CriteriaSpec.parse({ p99Max: '2s' })),
 *   signal,
 * })
 * await writeFile('report.html', renderReport(judgeRun(figures)))
 */
export async function runLoad(options: LoadOptions): Promise<LoadFigures> {
  if (!isEvmWorkload(options.workload)) return runOpenLoop(createShardnetDriver(options), options)
  return must(await runLoadInGeneratorTeam(options, ALONE), 'the first generator has the figures')
}

/**
 * Measures the peak throughput in a closed loop: signs the transactions first, then keeps
 * `inFlightMax` of them in flight. The figure is `committedPerSecond`, over the window
 * from the end of the warm-up until the last transaction has left.
 * @throws {LoadError} as {@link runLoad}, and when the accounts' nonce windows
 * cannot hold so many transactions.
 */
export async function runSaturation(options: SaturationOptions): Promise<LoadFigures> {
  return runClosedLoop(createSingleNetworkDriver(options), options)
}

/**
 * Sends one generator's part of a schedule of payments. `mergeGeneratorFigures` merges all parts.
 */
export async function measureLoadShare(options: LoadOptions, share: Share): Promise<Measurement> {
  return measureRun(createShardnetDriver(options), options, planOpenLoop(options, share))
}

/**
 * Sends one generator's part of a scheduled load of any workload. Returns the merged figures in the
 * first generator, and null in the others.
 */
export async function runLoadInGeneratorTeam(
  options: LoadOptions,
  team: GeneratorTeam,
): Promise<LoadFigures | null> {
  if (isEvmWorkload(options.workload)) return (await loadEvm()).runEvmLoadShare(options, team)
  const measured = await measureLoadShare(options, team.share)
  return team.rendezvous.finish(buildRunConfiguration(options, planOpenLoop(options)), measured)
}

/**
 * Finds the highest rate that the testnet sustains within an objective, and then tests
 * its recovery from an overload. It returns the figures of the last trial that met the
 * objective, and the trials and the overload in `search`.
 * @throws {LoadError} as {@link runLoad}.
 * @example
 * const plan = planSearch(resolveSearchRequest(SearchSpec.parse({ p99Max: '2s' })))
 * const { search } = await runSearch({ network, targets, workload, criteria, signal, ...plan })
 */
export async function runSearch(options: RunSearchOptions): Promise<LoadFigures> {
  if (isEvmWorkload(options.workload)) return (await loadEvm()).runEvmSearch(options)
  return findKnee(createSingleNetworkDriver(options), options)
}

/** Creates a driver that a resharding aborts, for a run whose figures describe one network. */
function createSingleNetworkDriver(options: ShardnetOptions): OpenDriver {
  return createShardnetDriver({ ...options, findSuccessor: undefined })
}
