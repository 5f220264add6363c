import type { LoadProgress, LoadResult, Trial } from '@shardnet/load-generator'
import type { RunPrices } from '@shardnet/load-generator/cost'
import { isEvmWorkload, type SearchRequest } from '@shardnet/load-generator/schema'
import type { RunDocuments } from '@shardnet/operator/api'
import {
  type LaunchedTestnet,
  type LaunchOptions,
  statusOf,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { loadInputOf } from '../arguments/load-input.ts'
import { exitCode } from '../process/exit-code.ts'
import { localPlace } from '../process/place.ts'
import { tellCeremony } from '../view/ceremony-text.ts'
import { startedText } from '../view/launch-text.ts'
import type { RunView } from '../view/run-view.ts'
import { factsOf } from './facts.ts'
import { launchForRun } from './launch-for-run.ts'
import { loadAlone } from './load-alone.ts'
import { loadTestnet, type MeasuredLoad } from './load.ts'
import { accessOfStatus } from '../testnet/testnet-access.ts'
import { checkSafety } from '../testnet/safety.ts'
import { searchTestnet } from './search.ts'
import { isInterruption, watchInterrupts } from '../process/interrupt.ts'

/** One whole run: what it measured, and what its testnet was. */
export interface FinishedRun {
  readonly result: LoadResult
  readonly status: TestnetStatus
}

/** The input of `startRun`. */
export interface StartRequest {
  readonly documents: RunDocuments
  /** Whether the name was chosen; a default name gives way to a run that has it already. */
  readonly isNamed: boolean
  readonly mode: LaunchOptions['mode']
  readonly listen?: LaunchOptions['listen']
  /** When the run began, on the clock that begins with the process. */
  readonly startMs: number
  /** What to type to do this again. */
  readonly command: string
  readonly prices?: RunPrices | undefined
  /** A search that replaces the LoadTest's arrivals. */
  readonly search?: {
    readonly request: SearchRequest
    readonly onTrial: (trial: Trial) => void
  } | null
  readonly view: RunView
}

/**
 * Brings a testnet up, loads it, takes it down and checks its files. Null when it was interrupted
 * before it took load. Whatever happens, the testnet's processes have ended when this returns or
 * throws.
 */
export async function startRun(request: StartRequest): Promise<FinishedRun | null> {
  const { view } = request
  const launched = launchForRun(localPlace(), request)
  const interrupt = watchInterrupts(
    () => view.say('Shutting down; press Ctrl-C again to exit at once.'),
    () => void launched.kill().finally(() => process.exit(exitCode.interrupted)),
  )
  try {
    return await loadAndCheck(request, launched, interrupt.signal)
  } catch (error) {
    if (isInterruption(error, interrupt.signal)) return null
    throw error
  } finally {
    view.close()
    await launched.stop()
    interrupt.release()
  }
}

async function loadAndCheck(
  request: StartRequest,
  launched: LaunchedTestnet,
  signal: AbortSignal,
): Promise<FinishedRun> {
  const { view } = request
  view.phase('Starting the validators')
  const status = await launched.waitUntilReady(
    signal,
    tellCeremony((text) => view.phase(text)),
  )
  if (status.rpcNode?.note) view.say(status.rpcNode.note)
  view.say(startedText(status))
  await launched.waitUntilCommitting(signal)
  const seconds = ((performance.now() - request.startMs) / 1_000).toFixed(1)
  view.say(`First block of every shard ${seconds} s after the start.`)
  // Its start would take processor time from the first seconds of the load.
  const isNeeded = isEvmWorkload(loadInputOf(request.documents.loadTest).workload)
  await (isNeeded ? launched.waitUntilServed(signal) : launched.waitForRpcNode(signal))
  const { figures, events } = await loadFresh(request, status, signal)
  view.phase('Stopping the validators')
  await launched.stop()
  view.phase('Checking the files of all validators')
  const { loadResultOf } = await import('@shardnet/load-generator')
  const safety = await checkSafety(await statusOf(localPlace(), launched.name))
  return { result: loadResultOf(figures, events, safety), status }
}

async function loadFresh(
  { documents, command, prices, search, view }: StartRequest,
  status: TestnetStatus,
  signal: AbortSignal,
): Promise<MeasuredLoad> {
  view.phase('Signing the first transactions')
  const onProgress = (progress: LoadProgress, totalMs: number) => view.progress(progress, totalMs)
  const say = (text: string) => view.say(text)
  const { loadTest } = documents
  const access = await accessOfStatus(status)
  const facts = factsOf({ keys: access.keys, ...access.protocol })
  const given = { access, status, loadTest, facts, command, prices, signal, onProgress, say }
  if (!search) return loadAlone(status, () => loadTestnet({ ...given, isFresh: true }))
  const { request, onTrial } = search
  const onPhase = (text: string) => view.phase(text)
  return loadAlone(status, () => searchTestnet({ ...given, search: request, onTrial, onPhase }))
}
