import type { LoadProgress, ResultFact, Trial } from '@shardnet/load-generator'
import type { RunPrices } from '@shardnet/load-generator/cost'
import type { SearchRequest } from '@shardnet/load-generator/schema'
import type { LoadTest } from '@shardnet/operator/api'
import type { TestnetStatus } from '@shardnet/operator/local'
import { searchWorkloadOf, loadInputOf } from '../arguments/load-input.ts'
import { prepareRegions } from './load-regions.ts'
import { evmOptionsOf, loadPlaceOf, type TestnetAccess } from '../testnet/testnet-access.ts'
import type { MeasuredLoad } from './load.ts'
import { RunWatch } from './run-watch.ts'

/** One search on one testnet that is up. */
export interface SearchOnTestnet {
  readonly access: TestnetAccess
  /** The status of a local testnet; null for a remote one. */
  readonly status: TestnetStatus | null
  readonly loadTest: LoadTest
  readonly search: SearchRequest
  readonly facts: readonly ResultFact[]
  readonly command: string
  /** The result has the cost of the trial whose figures it shows. */
  readonly prices?: RunPrices | undefined
  readonly signal: AbortSignal
  readonly onProgress: (progress: LoadProgress, totalMs: number) => void
  readonly say: (text: string) => void
  readonly onTrial: (trial: Trial) => void
  readonly onPhase: (text: string) => void
}

/**
 * Finds the knee of a testnet, and sees it recover from ten times as much.
 * @throws LoadError when the testnet cannot be reached.
 */
export async function searchTestnet(request: SearchOnTestnet): Promise<MeasuredLoad> {
  const { criteriaOf, runSearch, searchCriteria, searchInRegions, searchPlanOf } =
    await import('@shardnet/load-generator')
  const { access, loadTest, facts, command, signal, onProgress, onTrial, onPhase } = request
  const { status } = request
  const search = searchInRegions(request.search, status?.regions)
  let { trialMs } = search
  const regions = await prepareRegions(status, loadTest)
  using watch = status === null ? null : new RunWatch(status, [])
  const result = await runSearch({
    network: access.network,
    targets: access.targets,
    unplaced: access.unplaced,
    ...regions.options,
    workload: searchWorkloadOf(loadTest, loadPlaceOf(access)),
    ...evmOptionsOf(access, loadInputOf(loadTest).workload, request.say),
    criteria: searchCriteria(criteriaOf(loadTest.spec.criteria), search),
    accounts: 'used',
    facts,
    command,
    ...(request.prices === undefined ? {} : { prices: request.prices }),
    signal,
    onProgress: (progress) => onProgress(progress, trialMs),
    onTrialStart: (forMs) => {
      trialMs = forMs
    },
    ...searchPlanOf(search),
    onTrial,
    onPhase,
  })
  return { figures: { ...result, ...regions.result }, events: (await watch?.events(result)) ?? [] }
}
