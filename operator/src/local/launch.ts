import { originSnapshotPath, resolveProgramPath } from '@shardnet/node/config'
import { printProgress, printWaits } from '@shardnet/node/waits'
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, existsSync, mkdirSync, openSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { Testnet } from '../api/testnet.ts'
import { buildSuggestedCommands } from './state/advice.ts'
import {
  findRunningOriginal,
  lockTestnetFolder,
  transferFolderLock,
  releaseFolderLock,
} from './state/claim.ts'
import { askSupervisor } from './state/control.ts'
import {
  CRASH_LOOP_DEATHS,
  isHealthUnrecoverable,
  describeLedgerProgress,
  describeRpcNodeProblem,
  computeStartupStallMs,
  describeStartupWait,
} from './health.ts'
import { LocalError } from './state/local-error.ts'
import type { LocalPlace } from './state/local-place.ts'
import { type Mode, chooseModeBySize } from './state/mode.ts'
import { type ObservedStatus, addLiveHealthToStatus } from './observe.ts'
import { removeShardnetFiles } from './state/own-files.ts'
import {
  readProcessIdentity,
  isRunning,
  type ProcessIdentity,
  waitForProcessesToExit,
} from './state/process-identity.ts'
import {
  assertTestnetChangeAllowed,
  assertNoConflictingFiles,
  assertModeSuitsKeys,
  assertEpochsLongEnough,
  assertOnlyLocalFields,
  assertDisksLargeEnough,
  assertEnoughMemory,
} from './refuse-change.ts'
import { killTestnet, STOPPING } from './take-down.ts'
import { LEDGER_FILES } from './state/testnet-files.ts'
import { type TestnetFolder, testnetFolder } from './state/testnet-folder.ts'
import {
  loadIsEphemeralTestnet,
  loadTestnetState,
  createTestnetState,
  type Origin,
  buildDocumentEdit,
  saveTestnetState,
  type TestnetState,
} from './state/testnet-state.ts'
import type { TestnetStatus } from './state/testnet-status.ts'

/** Options of {@link launchTestnet}. */
export interface LaunchOptions {
  readonly document: Testnet
  /**
   * Whether the launched testnet's data is disposable: it replaces an earlier ephemeral testnet of
   * that name, and later ephemeral launches may replace it.
   */
  readonly isEphemeral: boolean
  /**
   * The mode in which the validators run; `processes` by default. `bySize` is the mode that a
   * resumed testnet had at this size, and otherwise the one that suits this machine.
   */
  readonly mode?: Mode | 'bySize' | undefined
  /**
   * The `host:port` that the RPC node tries first, before the following ports. By default it is the
   * one that a resumed testnet had, and otherwise 127.0.0.1:7400.
   */
  readonly listen?: string | undefined
  /** Verified snapshot files, one for each shard, from which a new testnet takes its ledger. */
  readonly origin?: (Origin & { readonly files: readonly Uint8Array[] }) | undefined
}

const END_TIMEOUT_MS = 30_000
const POLL_EVERY_MS = 40
const OBSERVE_EVERY_MS = 100
/**
 * The wait for the first blocks, in multiples of `computeStartupStallMs`. It allows for a busy
 * machine.
 */
const STALLS_AT_LAUNCH_MAX = 10
/** The time that a committing testnet gets for its last validators to become ready. */
const STRAGGLERS_MS = 5_000
const RPC_NODE_START_MS_MAX = 120_000

const Failure = z.strictObject({ kind: z.literal('failed'), message: z.string() })

/**
 * Starts the supervisor process of a new or stopped local testnet, and returns without waiting for
 * its validators.
 * @throws {LocalError} when the testnet is running, or the document conflicts with its stored data.
 * @example
 * const testnet = launchTestnet(place, { document, isEphemeral: true })
 * await testnet.waitUntilReady(signal)
 * await testnet.stop()
 */
export function launchTestnet(place: LocalPlace, options: LaunchOptions): LaunchedTestnet {
  const folder = testnetFolder(place.home, options.document.metadata.name)
  // A refused document must not leave a folder behind. A stored network has its own disk needs.
  if (options.isEphemeral || !existsSync(folder.stateFile))
    assertRunnableLocally(options.document, options.mode, options.origin)
  else assertStartable(options.document, options.mode)
  assertNoConflictingFiles(folder)
  const original = findRunningOriginal(folder.root)
  if (original !== null) {
    const message = `${folder.root} is a copy of ${original}, which runs with the same keys. Stop that testnet first.`
    throw new LocalError('alreadyRunning', message)
  }
  const holder = lockTestnetFolder(folder.root)
  if (holder !== null) {
    throw new LocalError(
      'alreadyRunning',
      `Testnet ${folder.name} is running already (process ${holder.pid}).`,
    )
  }
  try {
    if (options.isEphemeral) removeEarlierRun(folder)
    const known = options.isEphemeral ? null : loadTestnetState(folder.stateFile)
    const mode = chooseMode(known, options)
    const state = prepareState(folder, known, options)
    const rpcNode = { ...state.rpcNode, listen: options.listen ?? state.rpcNode.listen }
    saveTestnetState(folder.stateFile, { ...state, mode, rpcNode })
    return startSupervisor(place, folder)
  } catch (error) {
    releaseFolderLock(folder.root)
    throw error
  }
}

/**
 * Checks that a new Testnet can run on this machine in the given mode.
 * @throws {LocalError} `unsupported` if it cannot.
 */
export function assertRunnableLocally(
  document: Testnet,
  mode: LaunchOptions['mode'],
  origin?: LaunchOptions['origin'],
): void {
  assertStartable(document, mode)
  assertDisksLargeEnough(document, [], origin)
}

function assertStartable(document: Testnet, mode: LaunchOptions['mode']): void {
  assertOnlyLocalFields(document)
  assertModeSuitsKeys(document, mode)
  assertEnoughMemory(
    document,
    mode === 'bySize' ? chooseDefaultMode(document) : (mode ?? 'processes'),
  )
  if (document.spec.paused)
    throw new LocalError(
      'unsupported',
      'spec.paused: expected false, since a paused testnet does not start, got true',
    )
}

/** Chooses the mode in which this machine runs a new testnet by default: processes or dense. */
export function chooseDefaultMode(document: Testnet, isBrief = false): Mode {
  if (document.spec.genesis.keys === 'Distributed') return 'processes'
  return chooseModeBySize(countValidators(document), availableParallelism(), isBrief)
}

function countValidators({ spec }: Testnet): number {
  return spec.shards * spec.validatorsPerShard
}

function chooseMode(known: TestnetState | null, options: LaunchOptions): Mode {
  const { document, mode = 'processes' } = options
  if (mode !== 'bySize') return mode
  const isResumed =
    known?.isEphemeral === false && countValidators(known.document) === countValidators(document)
  return isResumed && document.spec.genesis.keys === 'Dealer'
    ? known.mode
    : chooseDefaultMode(document)
}

/** Removes the ledger of an earlier ephemeral testnet. */
function removeEarlierRun(folder: TestnetFolder): void {
  const isEphemeral = loadIsEphemeralTestnet(folder.stateFile)
  if (isEphemeral === false) {
    const { up, load, removeData } = buildSuggestedCommands(folder.name)
    const message = `Testnet ${folder.name} has a ledger that a new run would discard. Choose another name, or resume it (${up}) and put load on it (${load}). To remove it: ${removeData}`
    throw new LocalError('alreadyRunning', message)
  }
  if (isEphemeral) removeShardnetFiles(folder.root, LEDGER_FILES)
}

/**
 * Keeps the data of a stopped testnet until it is removed by name: no later launch replaces it. A
 * testnet that runs again is left as it is.
 */
export function keepTestnetData(place: LocalPlace, name: string): void {
  const { root, stateFile } = testnetFolder(place.home, name)
  if (lockTestnetFolder(root) !== null) return
  try {
    const state = loadTestnetState(stateFile)
    if (state?.isEphemeral) saveTestnetState(stateFile, { ...state, isEphemeral: false })
  } finally {
    releaseFolderLock(root)
  }
}

function prepareState(
  folder: TestnetFolder,
  known: TestnetState | null,
  options: LaunchOptions,
): TestnetState {
  const { document, isEphemeral } = options
  if (known !== null && options.origin !== undefined) {
    const message = `Testnet ${folder.name} exists, and snapshots can only start a new one: choose another --name, or resume this one (${buildSuggestedCommands(folder.name).up}).`
    throw new LocalError('unsupported', message)
  }
  if (known === null)
    return { ...createTestnetState(document, isEphemeral), origin: saveOrigin(folder, options) }
  assertTestnetChangeAllowed(known.document, document)
  assertEpochsLongEnough(document, known.generations)
  assertDisksLargeEnough(document, known.generations)
  // The testnet's age counts from this launch: for its ttl, and for an attempt that is running.
  for (const { attempt } of known.generations) if (attempt !== undefined) attempt.atAgeMs = 0
  const edit = buildDocumentEdit(known, document)
  return { ...known, ...edit, createdAtMs: Date.now(), isEphemeral: false }
}

/**
 * Copies the origin's snapshots into the testnet's folder, for validators that lose their disks.
 */
function saveOrigin(folder: TestnetFolder, { origin }: LaunchOptions): Origin | undefined {
  if (origin === undefined) return undefined
  const { files, ...facts } = origin
  mkdirSync(folder.originDirectory, { recursive: true })
  try {
    for (const [shard, bytes] of files.entries())
      writeFileSync(originSnapshotPath(folder.originDirectory, shard), bytes, { flush: true })
  } catch (error) {
    removeShardnetFiles(folder.root, LEDGER_FILES)
    throw error
  }
  return facts
}

function startSupervisor(place: LocalPlace, folder: TestnetFolder): LaunchedTestnet {
  mkdirSync(folder.logs, { recursive: true })
  const log = openSync(folder.supervisorLog, 'a')
  const supervisor = resolveProgramPath('operator/src/local/main.ts')
  const words = [supervisor, place.home, folder.name, place.cacheFolder, place.program]
  try {
    // Detached, so that Ctrl-C on our terminal reaches only us, and we stop it gracefully.
    const child = spawn(process.execPath, words, {
      detached: true,
      stdio: ['ignore', log, log, 'ipc'],
    })
    const identity = child.pid === undefined ? null : readProcessIdentity(child.pid)
    if (identity === null) throw new LocalError('launchFailed', 'The supervisor cannot be started.')
    transferFolderLock(folder.root, identity)
    return new LaunchedTestnet(folder, child, identity)
  } finally {
    closeSync(log)
  }
}

/**
 * A handle on a local testnet that this process launched. The testnet stops when this process
 * exits, unless `detach` was called.
 */
export class LaunchedTestnet {
  readonly name: string
  readonly folder: TestnetFolder
  readonly supervisor: ProcessIdentity
  readonly #child: ChildProcess
  #failure: string | null = null

  constructor(folder: TestnetFolder, child: ChildProcess, supervisor: ProcessIdentity) {
    this.name = folder.name
    this.folder = folder
    this.supervisor = supervisor
    this.#child = child
    child.on('message', (message) => {
      const parsed = Failure.safeParse(message)
      if (parsed.success) this.#failure = parsed.data.message
    })
    child.on('error', (error) => (this.#failure = error.message))
  }

  /**
   * Fetches the supervisor's status; null while it is not listening yet.
   * @throws {LocalError} when it failed or has exited.
   */
  async status(): Promise<TestnetStatus | null> {
    if (this.#failure !== null) throw new LocalError('launchFailed', this.#failure)
    if (!isRunning(this.supervisor)) {
      // The supervisor's failure message may still be on the way.
      await delay(POLL_EVERY_MS)
      const message = `The supervisor of ${this.name} exited. Its log: ${this.folder.supervisorLog}`
      throw new LocalError('launchFailed', this.#failure ?? message)
    }
    try {
      return await askSupervisor(this.folder.controlSocket, { kind: 'status' })
    } catch (error) {
      if (error instanceof LocalError && error.code === 'notRunning') return null
      throw error
    }
  }

  /**
   * Waits until every serving validator accepts clients or only awaits the registration of its new
   * keys. A resharding may still be under way.
   * @throws {LocalError} when a validator cannot start, with its reason.
   */
  async waitUntilReady(
    signal: AbortSignal,
    onStatus?: (status: TestnetStatus) => void,
  ): Promise<TestnetStatus> {
    let first: TestnetStatus | null = null
    let last: TestnetStatus | null = null
    const describeProgress = () => last && describeLedgerProgress(last)
    using _progress = printProgress(describeProgress)
    using _ = printWaits(() => {
      if (last === null) return 'the supervisor is starting'
      return describeProgress() === null ? describeStartupWait(last) : null
    })
    for (;;) {
      const status = await this.status()
      if (status !== null) {
        last = status
        onStatus?.(status)
        const late = status.validators.filter(({ state }) => state !== 'running')
        const isServing =
          late.length === 0
            ? status.state === 'running' || status.state === 'resharding'
            : late.every(({ registration }) => registration !== undefined)
        if (isServing && status.ceremony === undefined) return status
        first ??= status
        throwIfLaunchFailed(status, first)
      }
      await delay(POLL_EVERY_MS, undefined, { signal })
    }
  }

  /**
   * Waits until every shard has committed a block since the launch. An empty block of a shard that
   * lacks disk space counts, and the result then has the reason `DiskLow`.
   * @throws {LocalError} when a shard cannot commit, or does not within minutes.
   */
  async waitUntilCommitting(signal: AbortSignal): Promise<ObservedStatus> {
    const first = await this.waitUntilReady(signal)
    let limitMs = performance.now() + STALLS_AT_LAUNCH_MAX * computeStartupStallMs(first)
    let reason = 'every shard has to commit a block'
    using _ = printWaits(() => reason)
    for (; ; await delay(OBSERVE_EVERY_MS, undefined, { signal })) {
      const status = await this.status()
      if (status === null) continue
      const seen = await addLiveHealthToStatus(status)
      reason = `${seen.summary}. ${seen.message}`
      const nowMs = performance.now()
      if (seen.commits === true || seen.reason === 'DiskLow') {
        limitMs = Math.min(limitMs, nowMs + STRAGGLERS_MS)
        const hasStragglers = ['ValidatorsNotReady', 'NoAnswer', 'CpuStarved'].includes(
          seen.reason ?? '',
        )
        if (!hasStragglers || nowMs >= limitMs) return seen
      } else if (isHealthUnrecoverable(seen) || (nowMs >= limitMs && seen.state !== 'Resharding')) {
        const message = `Testnet ${this.name} did not come up (${seen.summary}). ${seen.message}`
        throw new LocalError('launchFailed', message)
      }
    }
  }

  /**
   * Waits until the RPC node serves the testnet, keeps failing or times out; see
   * {@link waitForRpcNode}. Call it after `waitUntilReady`.
   */
  waitForRpcNode(signal: AbortSignal): Promise<TestnetStatus> {
    return waitForRpcNode(() => this.status(), signal)
  }

  /**
   * Waits until the RPC node serves the testnet, and unlike `waitForRpcNode` throws if it does not.
   * @throws {LocalError} `launchFailed` when the RPC node does not serve the testnet.
   */
  async waitUntilServed(signal: AbortSignal): Promise<TestnetStatus> {
    const status = await this.waitForRpcNode(signal)
    const problem = describeRpcNodeProblem(status)
    if (problem !== null) throw new LocalError('launchFailed', problem)
    return status
  }

  /** Lets a launched local testnet outlive the process that launched it. */
  async detach(): Promise<void> {
    await askSupervisor(this.folder.controlSocket, { kind: 'detach' })
    this.#child.disconnect()
    this.#child.unref()
  }

  /** Stops all processes of the launched testnet gracefully, and kills them after 30 seconds. */
  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect()
    using _ = printWaits(STOPPING)
    if (await waitForProcessesToExit([this.supervisor], END_TIMEOUT_MS)) return
    await killTestnet(this.folder)
  }

  /** Kills the supervisor and all of its children with SIGKILL. */
  async kill(): Promise<void> {
    await killTestnet(this.folder)
  }
}

/**
 * Throws if the supervisor reports a problem or a validator is crash-looping.
 * @param first the status when the wait began; restarts before it do not count.
 * @throws {LocalError} `launchFailed`
 */
export function throwIfLaunchFailed(status: TestnetStatus, first: TestnetStatus): void {
  if (status.problem !== null) throw new LocalError('launchFailed', status.problem)
  const listValidators = (each: TestnetStatus) => [...each.validators, ...each.otherValidators]
  const before = new Map(listValidators(first).map(({ name, restarts }) => [name, restarts]))
  const dying = listValidators(status).find(
    ({ name, state, restarts }) =>
      state !== 'running' &&
      state !== 'standby' &&
      restarts - (before.get(name) ?? 0) >= CRASH_LOOP_DEATHS,
  )
  if (dying === undefined) return
  const message = `Validator ${dying.name} does not start: ${dying.lastEnd ?? 'no reason given'}. Its log: ${dying.logFile}`
  throw new LocalError('launchFailed', message)
}

/**
 * Waits until the RPC node has the genesis and serves every Ethereum chain, keeps failing, or has
 * taken two minutes. `describeRpcNodeProblem` tells which from the returned status.
 * @param read gives the testnet's status, or null if its supervisor is busy.
 */
export async function waitForRpcNode(
  read: () => Promise<TestnetStatus | null>,
  signal: AbortSignal,
): Promise<TestnetStatus> {
  const limitMs = performance.now() + RPC_NODE_START_MS_MAX
  let problem: string | null = null
  using _ = printWaits(() => problem)
  for (; ; await delay(POLL_EVERY_MS, undefined, { signal })) {
    const status = await read()
    if (status === null) continue
    const { state, deathsInRow = 0 } = status.rpcNode ?? {}
    const isFailing = state !== 'running' && deathsInRow >= CRASH_LOOP_DEATHS
    problem = describeRpcNodeProblem(status)
    if (problem === null || isFailing || performance.now() >= limitMs) return status
  }
}
