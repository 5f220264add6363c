import type { LoadFigures, LoadProgress, ResultFact, TestnetEvent } from '@shardnet/load-generator'
import type { LoadTest } from '@shardnet/operator/api'
import type { TestnetStatus } from '@shardnet/operator/local'
import type { RunPrices } from '@shardnet/load-generator/cost'
import { RunWatch } from './run-watch.ts'
import { refuse } from '../process/input-error.ts'
import { localPlace } from '../process/place.ts'
import { impossibleIn, loadInputOf } from '../arguments/load-input.ts'
import { successorFinder } from '../testnet/load-network.ts'
import { prepareRegions } from './load-regions.ts'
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

/** A load that has ended, with what happened to its testnet. */
export interface MeasuredLoad {
  readonly figures: LoadFigures
  readonly events: readonly TestnetEvent[]
}

/** Maximum wait for Prometheus, which scrapes every five seconds, to collect the final metrics. */
const END_SHOWN_WITHIN_MS = 12_000

/**
 * Runs a load test to its end, or to the interruption, and its faults meanwhile. The load generator
 * is loaded here and not before: validators start while it loads.
 * @throws LoadError when the testnet cannot be reached; {InputError} when the load cannot be made
 * there.
 */
export async function loadTestnet(request: LoadRequest): Promise<MeasuredLoad> {
  const { criteriaOf, LoadMeter, runLoad, scheduleMs } = await import('@shardnet/load-generator')
  const { access, status, loadTest, isFresh, facts, command, prices, signal, onProgress } = request
  const input = loadInputOf(loadTest)
  refuse(impossibleIn(input, loadPlaceOf(access)))
  const { workload, arrivals } = input
  const evm = evmOptionsOf(access, workload, request.say)
  const totalMs = scheduleMs(arrivals)
  const regions = await prepareRegions(status, loadTest)
  using watch = status === null ? null : new RunWatch(status, loadTest.spec.faults)
  const meter = status !== null && isMonitored(status) ? new LoadMeter() : null
  const withdraw =
    status === null || meter === null ? null : await announceLoad(status, await meter.start())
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
      standbyStartsMs: () => watch?.standbyStartsMs() ?? [],
      facts,
      command,
      ...(prices === undefined ? {} : { prices }),
      signal,
      onProgress: (progress) => {
        watch?.at(progress.elapsedMs)
        meter?.onProgress(progress)
        onProgress(progress, totalMs)
      },
    })
    const events = (await watch?.events(measured)) ?? []
    meter?.onEnd()
    await meter?.shown(END_SHOWN_WITHIN_MS)
    return { figures: { ...measured, ...regions.result }, events }
  } finally {
    await withdraw?.()
    await meter?.stop()
  }
}
