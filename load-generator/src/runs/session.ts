import { hashOfBytes } from '@shardnet/protocol/primitives'
import { hash } from 'node:crypto'
import type { OpenDriver } from '../engine/driver.ts'
import type { Source } from '../drivers/chain/chain.ts'
import { ChainDriver } from '../drivers/chain/driver.ts'
import type { Network } from '../drivers/chain/network.ts'
import { DRAIN_MS_MAX, measureRun } from '../engine/measure.ts'
import { createRoundRobinPace } from '../engine/pace.ts'
import {
  type EngineOptions,
  type OpenLoopOptions,
  planOpenLoop,
  buildRunConfiguration,
  runOpenLoop,
} from '../engine/run.ts'
import { findChainKind } from '../common/chain-kinds.ts'
import { LoadError } from '../common/network.ts'
import { formatCount } from '../result/number-text.ts'
import type { ChainSetting } from '../result/chain-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import { findKnee, type KneeSearchOptions } from '../search/run-search.ts'
import { applySearchObjective, planSearch, type SearchRequest } from '../search/search-spec.ts'
import { WorkloadSpec, resolveWorkload } from '../workload/workload.ts'
import type { ChainTarget } from './connect.ts'
import type { ChainSearch } from './sizing.ts'
import { resolveChainProfile } from '../workload/profiles/chain-spec.ts'
import type { GeneratorTeam } from './team.ts'

/**
 * The options of a load on a chain that is not shardnet's. A `search` takes the place of
 * `arrivals`.
 */
export interface ChainLoadOptions
  extends
    ChainTarget,
    Omit<OpenLoopOptions, 'network' | 'targets' | 'workload'>,
    Pick<KneeSearchOptions, 'onTrialStart' | 'onTrial' | 'onPhase'> {
  /** The seed of the arrival times. */
  readonly seed: number
  readonly search: ChainSearch | null
}

/**
 * A connection to an EVM or CometBFT chain, with its senders and a source of transactions that are
 * ready to be sent.
 */
export interface ChainSession {
  readonly network: Network
  readonly source: Source
  readonly senders: ChainSetting['senders']
  /**
   * Wraps the creation of a chain's drivers so that they send an application's transactions; absent
   * without an application.
   */
  readonly wrap?: (open: (source: Source) => OpenDriver) => OpenDriver
}

type Described = Pick<ChainLoadOptions, 'spec' | 'seed'> &
  Partial<Pick<ChainTarget, 'say'>> & { readonly shard?: number; readonly profile?: string }

/**
 * Describes a chain to the engine: as a network of one shard, with a workload that is only a seed.
 */
export function buildEngineOptions(
  { spec, seed }: Described,
  { network: { chainId, identities }, senders }: ChainSession,
): Pick<EngineOptions, 'network' | 'targets' | 'workload'> {
  const kind = findChainKind(spec.kind).name
  const identity = `${kind}/${chainId}/${identities[0]?.genesis}`
  const network = {
    name: `${kind} chain ${chainId}`,
    networkId: hashOfBytes(hash('sha256', identity, 'buffer')),
    shards: 1,
    validatorsPerShard: identities.length,
    accounts: { shards: 1, perShard: senders?.accounts ?? 0 },
  }
  return { network, targets: [], workload: resolveWorkload(WorkloadSpec.parse({ seed })) }
}

/**
 * Creates the driver that sends a session's transactions to its EVM or CometBFT chain. @param
 * onObstacle throws {@link LoadError} by default.
 */
export function createSessionDriver(
  { spec, say, shard = 0, profile = resolveChainProfile(spec) }: Described,
  session: ChainSession,
  onObstacle = fail,
): OpenDriver {
  const { network, source, senders } = session
  const { chainId, quorum, isFinal, pollMs, tag, confirmations, isIdle } = network
  const setting: ChainSetting = {
    kind: findChainKind(spec.kind).name,
    chainId,
    quorum,
    isFinal,
    pollMs,
    isIdle,
    senders,
    endpoints: network.endpoints.map(({ name }, index) => {
      return { name, client: network.identities[index]?.client ?? 'unknown' }
    }),
    finality: confirmations > 0 ? `${confirmations} confirmations` : tag,
    profile,
    call: spec.contract === undefined ? null : { to: spec.contract, data: spec.data ?? '0x' },
  }
  const open =
    (from: Source): OpenDriver =>
    (context) =>
      new ChainDriver({ network, source: from, setting, onObstacle, say, shard }, context)
  return session.wrap?.(open) ?? open(source)
}

function fail(reason: string): void {
  throw new LoadError('accounts', reason)
}

/**
 * Loads a connected EVM or CometBFT chain, as a search if there is one and else by the schedule.
 * Returns the figures in the first generator, and null in the others.
 */
export async function runChainLoadOrSearch(
  options: ChainLoadOptions,
  session: ChainSession,
  search: SearchRequest | null,
  team: GeneratorTeam,
): Promise<LoadFigures | null> {
  const described = buildEngineOptions(options, session)
  if (search !== null) {
    return findChainKnee((onObstacle) => createSessionDriver(options, session, onObstacle), {
      ...options,
      ...described,
      ...planSearch(search),
      process: findChainKind(options.spec.kind).trialProcess,
      criteria: applySearchObjective(options.criteria, search),
    })
  }
  const lagMs = session.network.lagBlocks * session.network.blockMs
  const wait = lagMs === 0 ? {} : { drainMsMax: DRAIN_MS_MAX + 2 * lagMs }
  const engine = { ...wait, ...options, ...described }
  return runScheduleShare(createSessionDriver(options, session), engine, team, session.source)
}

/**
 * Sends this generator's share of the scheduled transactions to a chain. Returns the figures in the
 * first generator, and null in the others.
 * @param source is settled before the figures are reported, if a refund follows.
 */
export async function runScheduleShare(
  driver: OpenDriver,
  engine: OpenLoopOptions,
  { share, rendezvous }: GeneratorTeam,
  source?: Source,
): Promise<LoadFigures | null> {
  if (share.of === 1) return runOpenLoop(driver, engine)
  const { arrivals, workload } = engine
  const whole = planOpenLoop(engine)
  const measured = await measureRun(driver, engine, {
    ...whole,
    demand: { mode: 'open', arrivals, share, signsBefore: false },
    pace: createRoundRobinPace(arrivals, workload.seed, share),
  })
  // This must precede the first generator's refund, which also reports a chain that does not
  // answer.
  await source?.settle?.().catch((error: unknown) => {
    if (!(error instanceof LoadError)) throw error
  })
  return rendezvous.finish(buildRunConfiguration(engine, whole), measured)
}

/**
 * Searches for the highest rate that an EVM or CometBFT chain sustains. If a trial cannot begin,
 * the search ends with the trials so far.
 */
export async function findChainKnee(
  openDriver: (onObstacle: (reason: string) => void) => OpenDriver,
  options: KneeSearchOptions,
): Promise<LoadFigures> {
  const stop = new AbortController()
  const missed: { readonly rate: number; readonly limit: LoadFigures['bottleneck'] }[] = []
  const result = await findKnee(
    openDriver((reason) => stop.abort(reason)),
    {
      ...options,
      signal: AbortSignal.any([options.signal, stop.signal]),
      onTrial(trial, run) {
        if (trial.outcome === 'missed') missed.push({ rate: trial.rate, limit: run.bottleneck })
        options.onTrial?.(trial, run)
      },
    },
  )
  const { search } = result
  // The trial that a result shows was met, so the limit is that of the first rate above it.
  const [above] = missed
    .filter(({ rate, limit }) => rate >= (search?.knee?.carried ?? 0) && limit.kind !== 'none')
    .sort((a, b) => a.rate - b.rate)
  const limited =
    above === undefined
      ? result
      : {
          ...result,
          bottleneck: {
            ...above.limit,
            text: `At ${formatCount(above.rate)}/s: ${above.limit.text}`,
          },
        }
  if (search === null || (!stop.signal.aborted && !options.signal.aborted)) return limited
  const cut = {
    ...limited,
    interrupted: options.signal.aborted,
    search: { ...search, overload: null },
  }
  if (!stop.signal.aborted) return cut
  const text = `The search could not go on. ${stop.signal.reason}`
  const event = { kind: 'note', atMs: cut.elapsedMs, text, deviation: true } as const
  return { ...cut, events: [...cut.events, event] }
}
