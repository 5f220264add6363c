import type { LoadProgress, LoadResult, ResultFact } from '@shardnet/load-generator'
import type { LoadTest } from '@shardnet/operator/api'
import type { TestnetStatus } from '@shardnet/operator/local'
import type { RunPrices } from '@shardnet/load-generator/cost'
import { FaultRun } from './fault-run.ts'
import { RestartWatch } from './restarts.ts'
import { refuse } from '../process/input-error.ts'
import { localPlace } from '../process/place.ts'
import { impossibleIn, loadInputOf } from '../arguments/load-input.ts'
import { successorFinder } from '../testnet/load-network.ts'
import { prepareRegions } from './load-regions.ts'
import { changesSince } from './testnet-changes.ts'
import { evmOptionsOf, loadPlaceOf, type TestnetAccess } from '../testnet/testnet-access.ts'
import { announceLoad, isMonitored } from '../testnet/monitor-files.ts'

/** One load on one testnet that is up. */
export interface LoadRequest {
  readonly access: TestnetAccess
  /** The status of a local testnet, whose supervisor injects faults; null for a remote one. */
  readonly status: TestnetStatus | null
  readonly loadTest: LoadTest
  /** Whether no account of this network has paid yet. */
  readonly isFresh: boolean
  readonly facts: readonly ResultFact[]
  readonly command: string
  readonly prices?: RunPrices | undefined
  readonly signal: AbortSignal
  readonly onProgress: (progress: LoadProgress, totalMs: number) => void
  /** Gets a sentence for each step before a load on Ethereum chains, and for its warnings. */
  readonly say: (text: string) => void
}

/** Maximum wait for Prometheus, which scrapes every five seconds, to collect the final metrics. */
const END_SHOWN_WITHIN_MS = 12_000

/**
 * Runs a load test to its end, or to the interruption, and its faults meanwhile. The load generator
 * is loaded here and not before: validators start while it loads.
 * @throws LoadError when the testnet cannot be reached; {InputError} when the load cannot be made
 * there.
 */
export async function loadTestnet(request: LoadRequest): Promise<LoadResult> {
  const { criteriaOf, LoadMeter, runLoad, scheduleMs, withDeviations, withMarks } =
    await import('@shardnet/load-generator')
  const { access, status, loadTest, isFresh, facts, command, prices, signal, onProgress } = request
  const input = loadInputOf(loadTest)
  refuse(impossibleIn(input, loadPlaceOf(access)))
  const { workload, arrivals } = input
  const evm = evmOptionsOf(access, workload, request.say)
  const totalMs = scheduleMs(arrivals)
  const regions = await prepareRegions(status, loadTest)
  const faults = status === null ? null : new FaultRun(status, loadTest.spec.faults)
  const meter = status !== null && isMonitored(status) ? new LoadMeter() : null
  const withdraw =
    status === null || meter === null ? null : await announceLoad(status, await meter.start())
  const restarts = status === null ? null : watchRestarts(status)
  try {
    const measured = await runLoad({
      network: access.network,
      targets: access.targets,
      unplaced: access.unplaced,
      ...regions.options,
      ...evm,
      workload,
      arrivals,
      criteria: criteriaOf(loadTest.spec.criteria),
      accounts: isFresh ? 'fresh' : 'used',
      ...(status === null ? {} : { findSuccessor: successorFinder(localPlace(), status.name) }),
      standbyStartsMs: () => [...(restarts?.successorsSeenMs.values() ?? [])],
      facts,
      command,
      ...(prices === undefined ? {} : { prices }),
      signal,
      onProgress: (progress) => {
        faults?.at(progress.elapsedMs)
        restarts?.at(progress.elapsedMs)
        meter?.onProgress(progress)
        onProgress(progress, totalMs)
      },
    })
    const marked = withMarks(measured, (await restarts?.marks()) ?? [])
    const changes = status === null ? [] : await changesSince(status, measured)
    const result = withDeviations((await faults?.addTo(marked)) ?? marked, changes)
    meter?.onEnd()
    await meter?.shown(END_SHOWN_WITHIN_MS)
    return { ...result, ...regions.result }
  } finally {
    restarts?.close()
    await withdraw?.()
    await meter?.stop()
  }
}

function watchRestarts(status: TestnetStatus): RestartWatch {
  return new RestartWatch(status, async () => {
    const { statusOf } = await import('@shardnet/operator/local')
    return statusOf(localPlace(), status.name)
  })
}
