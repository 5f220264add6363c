import { programFile } from '@shardnet/node/config'
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, mkdirSync, openSync, rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { Testnet } from '../api/testnet.ts'
import { changesNetwork } from '../plan/change.ts'
import { claimFolder, passClaim, releaseClaim } from './claim.ts'
import { askSupervisor } from './control.ts'
import { LocalError } from './local-error.ts'
import type { LocalPlace } from './local-place.ts'
import { identityOf, isRunning, type ProcessIdentity, waitForEnd } from './process-identity.ts'
import { refuseChange, refuseOldData, refuseSmallDisks } from './refuse-change.ts'
import { killTestnet } from './take-down.ts'
import { type TestnetFolder, testnetFolder } from './testnet-folder.ts'
import {
  loadState,
  newState,
  revisionAfter,
  saveState,
  type TestnetState,
} from './testnet-state.ts'
import type { TestnetStatus } from './testnet-status.ts'

/** Options of {@link launchTestnet}. */
export interface LaunchOptions {
  readonly document: Testnet
  /**
   * Whether the data is disposable: it replaces an earlier ephemeral testnet of that name, and
   * later launches may replace it.
   */
  readonly isEphemeral: boolean
  /** First port to use, or null for free ones. */
  readonly portsFrom: number | null
}

const END_TIMEOUT_MS = 30_000
const POLL_EVERY_MS = 40
/** So many deaths of a validator that never came up are no accident. */
const DEATHS_AT_LAUNCH_MAX = 3

const Failure = z.strictObject({ kind: z.literal('failed'), message: z.string() })

/**
 * Starts the supervisor process of a new or stopped local testnet, and returns without waiting for
 * its validators.
 * @throws {LocalError} when the testnet is running, or the document conflicts with its stored data.
 * @example
 * const testnet = launchTestnet(place, { document, isEphemeral: true, portsFrom: null })
 * await testnet.waitUntilReady(signal)
 * await testnet.stop()
 */
export function launchTestnet(place: LocalPlace, options: LaunchOptions): LaunchedTestnet {
  const folder = testnetFolder(place.home, options.document.metadata.name)
  // What does not fit a new network fits none that exists; and no folder is made for it.
  refuseSmallDisks(options.document, [])
  const holder = claimFolder(folder.root)
  if (holder !== null) {
    throw new LocalError(
      'alreadyRunning',
      `Testnet ${folder.name} is running already (process ${holder.pid}).`,
    )
  }
  try {
    saveState(folder.stateFile, preparedState(folder, options))
    return startSupervisor(place, folder)
  } catch (error) {
    releaseClaim(folder.root)
    throw error
  }
}

function preparedState(folder: TestnetFolder, options: LaunchOptions): TestnetState {
  const { document, isEphemeral, portsFrom } = options
  const known = loadState(folder.stateFile)
  if (known === null) return newState(document, isEphemeral, portsFrom)
  if (isEphemeral && !known.isEphemeral) {
    const message = `Testnet ${folder.name} keeps its data for \`shardnet up\`: put load on it with \`shardnet up\` and \`shardnet load\`, or take another name.`
    throw new LocalError('alreadyRunning', message)
  }
  // What one run left behind is no ledger that anybody wants to keep from a change.
  const isLeftover = known.isEphemeral && changesNetwork(known.document, document)
  if (isEphemeral || isLeftover) {
    for (const generation of [...known.predecessors, ...known.generations])
      removeGeneration(folder, generation.network.generation)
    rmSync(folder.logs, { recursive: true, force: true })
    return newState(document, isEphemeral, portsFrom)
  }
  refuseOldData(folder, known.generations)
  refuseChange(known.document, document)
  refuseSmallDisks(document, known.generations)
  // The testnet's age counts from this launch: for its ttl, and for an attempt that is running.
  for (const { attempt } of known.generations) if (attempt !== undefined) attempt.atAgeMs = 0
  const revision = revisionAfter(known, document)
  return { ...known, document, revision, isEphemeral: false, createdAtMs: Date.now() }
}

function removeGeneration(folder: TestnetFolder, generation: number): void {
  rmSync(`${folder.root}/generation-${generation}`, { recursive: true, force: true })
}

function startSupervisor(place: LocalPlace, folder: TestnetFolder): LaunchedTestnet {
  mkdirSync(folder.logs, { recursive: true })
  const log = openSync(folder.supervisorLog, 'a')
  const supervisor = programFile('operator/src/local/main.ts')
  const words = [supervisor, place.home, folder.name, place.cacheFolder, place.program]
  try {
    // In a session of its own: Ctrl-C on our terminal is for us, who end it in good order.
    const child = spawn(process.execPath, words, {
      detached: true,
      stdio: ['ignore', log, log, 'ipc'],
    })
    const identity = child.pid === undefined ? null : identityOf(child.pid)
    if (identity === null) throw new LocalError('launchFailed', 'The supervisor cannot be started.')
    passClaim(folder.root, identity)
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
   * Null while the supervisor is not listening yet. @throws {LocalError} when it failed or is gone.
   */
  async status(): Promise<TestnetStatus | null> {
    if (this.#failure !== null) throw new LocalError('launchFailed', this.#failure)
    if (!isRunning(this.supervisor)) {
      // Its message may still be on the way.
      await delay(POLL_EVERY_MS)
      const message = `The supervisor of ${this.name} ended. Its log: ${this.folder.supervisorLog}`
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
   * Waits until every validator of the generation that serves takes clients. A resharding may be
   * under way then.
   * @throws {LocalError} when one of them cannot start, with the reason that it gave.
   */
  async waitUntilReady(
    signal: AbortSignal,
    onStatus?: (status: TestnetStatus) => void,
  ): Promise<TestnetStatus> {
    let first: TestnetStatus | null = null
    for (;;) {
      const status = await this.status()
      if (status !== null) {
        onStatus?.(status)
        const isUp = status.validators.every(({ state }) => state === 'ready')
        if (status.state === 'ready' || (status.state === 'resharding' && isUp)) return status
        first ??= status
        throwIfFailed(status, first)
      }
      await delay(POLL_EVERY_MS, undefined, { signal })
    }
  }

  /** Lets the testnet outlive this process. */
  async detach(): Promise<void> {
    await askSupervisor(this.folder.controlSocket, { kind: 'detach' })
    this.#child.disconnect()
    this.#child.unref()
  }

  /** Stops all processes gracefully, and kills them after 30 seconds. */
  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect()
    if (await waitForEnd([this.supervisor], END_TIMEOUT_MS)) return
    await killTestnet(this.folder)
  }

  /** Kills the supervisor and all validators with SIGKILL. */
  async kill(): Promise<void> {
    await killTestnet(this.folder)
  }
}

/**
 * @param first the status when the wait began: a validator may have died often before.
 * @throws {LocalError} when the supervisor has a problem, or a validator keeps dying.
 */
export function throwIfFailed(status: TestnetStatus, first: TestnetStatus): void {
  if (status.problem !== null) throw new LocalError('launchFailed', status.problem)
  const allOf = (each: TestnetStatus) => [...each.validators, ...each.otherValidators]
  const before = new Map(allOf(first).map(({ name, restarts }) => [name, restarts]))
  const dying = allOf(status).find(
    ({ name, state, restarts }) =>
      state !== 'ready' &&
      state !== 'standby' &&
      restarts - (before.get(name) ?? 0) >= DEATHS_AT_LAUNCH_MAX,
  )
  if (dying === undefined) return
  const message = `Validator ${dying.name} does not start: ${dying.lastEnd ?? 'no reason given'}. Its log: ${dying.logFile}`
  throw new LocalError('launchFailed', message)
}
