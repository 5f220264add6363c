/**
 * The loads that this process sends: a schedule or a search, on a testnet or on another chain.
 * Where it has the status of a local supervisor, and not just URLs, it also has the LoadTest's
 * faults injected and records what happens to the testnet meanwhile.
 */

import {
  resolveArrivals,
  resolveCriteria,
  addRollCall,
  addStreamDelay,
  LoadMeter,
  type LoadProgress,
  judgeRun,
  runLoad,
  runSearch,
  SAFETY_TURNED_OFF,
  type SafetyCheck,
  scheduleMs,
  applySearchObjective,
  fitSearchToTestnet,
  planSearch,
  resolveSearchRequest,
  type Trial,
} from '@shardnet/load-generator'
import { findWarmUpRamp, isEvmWorkload, listSearchDefaults } from '@shardnet/load-generator/schema'
import { openWebSocketStream } from '@shardnet/node/follow'
import { type LoadTest, oneWayMs, regionOf, buildResultRegions } from '@shardnet/operator/api'
import { lockTestnetFolder, releaseFolderLock } from '@shardnet/operator/claim'
import { LocalError, pingRegions, type TestnetStatus } from '@shardnet/operator/local'
import { join } from 'node:path'
import { convertChainInputErrors } from '../arguments/chain-input.ts'
import { checkLoadFeasibility, readLoadInput, checkLoadRegion } from '../arguments/load-input.ts'
import { throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'
import { createSuccessorNetworkFinder } from '../testnet/load-network.ts'
import {
  registerLoadScrapeTarget,
  isMonitored,
  runAndPublishVerdict,
} from '../testnet/monitor-files.ts'
import {
  buildEvmLoadOptions,
  computeLoadLimits,
  type TestnetAccess,
} from '../testnet/testnet-access.ts'
import { formatClockTime, formatWholeNumber } from '../view/format.ts'
import { formatTrialLine } from '../view/search-text.ts'
import type { Load, RunContext } from './backend.ts'
import { collectRunFacts } from './facts.ts'
import { RunWatch } from './run-watch.ts'

/** A testnet that takes load. */
interface LoadTarget {
  readonly access: TestnetAccess
  /** The status of a local testnet, whose supervisor injects faults; null for a remote one. */
  readonly status: TestnetStatus | null
  /** Whether no account of a load's target testnet has paid for a transaction yet. */
  readonly isFresh: boolean
  /** Checks the testnet's safety after the load. */
  readonly check: () => Promise<SafetyCheck>
}

/** Maximum wait for Prometheus, which scrapes every five seconds, to collect the final metrics. */
const END_SHOWN_WITHIN_MS = 12_000

/**
 * Runs a LoadTest on a testnet to its end, or to the interruption.
 * @throws LoadError when the testnet cannot be reached; {InputError} when the load cannot be made
 * there.
 */
export function runLoadOnTestnet(load: Load, target: LoadTarget, context: RunContext) {
  const { status } = target
  const { safetyCheck } = load.loadTest.spec
  return runWithLoadLock(status, () =>
    runAndPublishVerdict(status, async () => {
      const { figures, events } = await measure(load, target, context)
      return judgeRun(figures, events, safetyCheck ? await target.check() : SAFETY_TURNED_OFF)
    }),
  )
}

/**
 * Runs a LoadTest on a chain that is not shardnet's.
 * @throws {InputError} before any sender is paid; LoadError when the chain cannot be reached.
 */
export async function runLoadOnChain(load: ChainLoad, context: RunContext) {
  return judgeRun(await convertChainInputErrors(measureChainLoad(load, context)))
}

type ChainLoad = Load & Required<Pick<Load, 'chain'>>

/**
 * Sends a load to an EVM or CometBFT chain, and returns the measured figures.
 * @param onElapsed gets the time since the start of the load, about once a second.
 * @throws {ChainInputError} before any sender is paid; LoadError as {@link runLoadOnChain}.
 */
export async function measureChainLoad(
  load: ChainLoad,
  context: RunContext,
  onElapsed?: (elapsedMs: number) => void,
) {
  const { runChainLoad } = await import('@shardnet/load-generator/chain')
  const { arrivals, workload, search } = load.loadTest.spec
  const schedule = resolveArrivals(arrivals)
  const defaults = (search ? listSearchDefaults(search) : []).filter(
    (name) => name !== 'rateMin' || !load.hasFirstRate,
  )
  const common = buildCommonLoadOptions(load, context, scheduleMs(schedule))
  return runChainLoad({
    ...load.chain,
    ...common,
    arrivals: schedule,
    seed: workload.seed,
    search: search ? { ...resolveSearchRequest(search), defaults } : null,
    facts: collectRunFacts({}),
    say: (text) => context.view.say(text),
    onProgress: (progress) => {
      onElapsed?.(progress.elapsedMs)
      common.onProgress(progress)
    },
  })
}

/**
 * Runs `load` under the load lock of a local testnet, since two loads would spend from the same
 * accounts. A remote testnet (null) is not locked.
 * @throws {LocalError} `alreadyRunning`, with the process that holds the lock.
 */
export async function runWithLoadLock<T>(
  testnet: Pick<TestnetStatus, 'name' | 'folder'> | null,
  load: () => Promise<T>,
): Promise<T> {
  if (testnet === null) return load()
  const folder = join(testnet.folder, 'load')
  const holder = lockTestnetFolder(folder)
  if (holder !== null) {
    const text = `Testnet ${testnet.name} is already under load (process ${holder.pid}). Two loads at once would pay from the same accounts: wait until it ends, or load another testnet.`
    throw new LocalError('alreadyRunning', text)
  }
  try {
    return await load()
  } finally {
    releaseFolderLock(folder)
  }
}

/**
 * Builds the options that every load has. The progress bar spans `totalMs`, or the current trial.
 */
function buildCommonLoadOptions({ loadTest, prices }: Load, context: RunContext, totalMs: number) {
  const { command, signal, view, steps } = context
  return {
    criteria: resolveCriteria(loadTest.spec.criteria),
    entries: loadTest.spec.entries,
    command,
    signal,
    ...(prices === undefined ? {} : { prices }),
    onProgress: (progress: LoadProgress) => view.progress(progress, totalMs),
    onTrialStart: (forMs: number) => void (totalMs = forMs),
    onTrial: (trial: Trial) => view.say(formatTrialLine(trial)),
    onPhase: (text: string) => steps.phase(text),
  }
}

async function measure(load: Load, target: LoadTarget, context: RunContext) {
  const { loadTest } = load
  const { access, status, isFresh } = target
  const asked = loadTest.spec.search
  const { shards } = access.network
  const isPlaced = Boolean(loadTest.spec.workload.accountPlacement)
  const search =
    asked && fitSearchToTestnet(resolveSearchRequest(asked), { shards, isPlaced }, status?.regions)
  const place = computeLoadLimits(access)
  const input = readLoadInput(loadTest, place.shards)
  throwIfProblems(checkLoadFeasibility(loadTest, place))
  const { workload } = input
  const evm = buildEvmLoadOptions(access, workload, (text) => context.steps.say(text))
  const regions = await prepareRegions(status, loadTest, isEvmWorkload(workload))
  using watch = status === null ? null : new RunWatch(status, loadTest.spec)
  await using meter = search ? null : await startLoadMeter(status)
  const common = buildCommonLoadOptions(
    load,
    context,
    search?.trialMs ?? scheduleMs(input.arrivals),
  )
  const options = {
    network: access.network,
    targets: access.targets,
    unplaced: access.unplaced,
    ...regions.options,
    ...evm,
    ...common,
    workload,
    accounts: isFresh && search === undefined ? 'fresh' : 'used',
    facts: collectRunFacts({ keys: access.keys, ...access.protocol }),
  } as const
  if (search === undefined) announceWarmUp(input.arrivals.schedule, context)
  context.steps.phase('Signing the first transactions')
  const measured = await (search
    ? runSearch({
        ...options,
        ...planSearch(search),
        criteria: applySearchObjective(options.criteria, search),
      })
    : runLoad({
        ...options,
        arrivals: input.arrivals,
        ...(status && {
          findSuccessor: createSuccessorNetworkFinder(resolveLocalPaths(), status.name),
        }),
        onProgress: (progress) => {
          watch?.onElapsed(progress.elapsedMs)
          meter?.onProgress(progress)
          common.onProgress(progress)
        },
      }))
  const awaited = await watch?.listUnfaulted()
  const figures = awaited ? await addRollCall(measured, awaited, context.signal) : measured
  const events = await watch?.events(figures)
  await meter?.showEnd()
  return { figures: { ...figures, ...regions.result }, events }
}

function announceWarmUp(
  schedule: Parameters<typeof findWarmUpRamp>[0],
  { steps }: RunContext,
): void {
  const ramp = findWarmUpRamp(schedule)
  if (ramp === null) return
  const from = formatWholeNumber(ramp.rate)
  const to = formatWholeNumber(ramp.toRate ?? ramp.rate)
  steps.say(
    `Warm-up: the rate rises from ${from} to ${to} a second for ${formatClockTime(ramp.forMs)}.`,
  )
}

/**
 * Serves the metrics of a load to its testnet's Prometheus, if there is one, until the returned
 * meter is disposed.
 */
async function startLoadMeter(status: TestnetStatus | null) {
  if (status === null || !isMonitored(status)) return null
  const meter = new LoadMeter()
  const withdraw = await registerLoadScrapeTarget(status, await meter.start())
  return {
    onProgress: (progress: LoadProgress) => meter.onProgress(progress),
    showEnd() {
      meter.onEnd()
      return meter.waitForScrape(END_SHOWN_WITHIN_MS)
    },
    [Symbol.asyncDispose]: () => withdraw().finally(() => meter.stop()),
  }
}

/**
 * Sets up the delays between the load generator's region and each validator, and measures the round
 * trips between the validators. The options and the result's fields are empty without regions.
 * Ethereum transactions go to the RPC node, and so bypass these delays.
 * @throws {InputError} when the testnet lacks the LoadTest's region.
 */
async function prepareRegions(status: TestnetStatus | null, loadTest: LoadTest, isEvm: boolean) {
  throwIfProblems(checkLoadRegion(loadTest, status?.regions?.names))
  if (status?.regions === undefined) return { options: {}, result: {} }
  const { regions, validators } = status
  const planned = buildResultRegions(regions, validators, loadTest.spec.region)
  const own = regions.names.indexOf(planned.generator)
  const openStream = addStreamDelay(openWebSocketStream, (target) =>
    oneWayMs(regions, own, regionOf(regions, target)),
  )
  const pairs = [...(await pingRegions(resolveLocalPaths(), status, regions))]
  return {
    options: { openStream },
    result: { regions: { ...planned, pairs, ...(isEvm && { generator: null }) } },
  }
}
