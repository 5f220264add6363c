import { printWaits } from '@shardnet/node/waits'
import { rmSync } from 'node:fs'
import { buildSuggestedCommands } from './state/advice.ts'
import {
  lockTestnetFolder,
  findLockHolder,
  findRunningOriginal,
  releaseFolderLock,
} from './state/claim.ts'
import { askSupervisor } from './state/control.ts'
import { buildStoppedStatus } from './network/describe-testnet.ts'
import { LocalError } from './state/local-error.ts'
import type { LocalPlace } from './state/local-place.ts'
import { removeShardnetFiles } from './state/own-files.ts'
import {
  endProcesses,
  isRunning,
  signalProcess,
  waitForProcessesToExit,
} from './state/process-identity.ts'
import { TESTNET_FILES } from './state/testnet-files.ts'
import {
  programRunFolder,
  type TestnetFolder,
  testnetFolder,
  listLocalTestnetNames,
} from './state/testnet-folder.ts'
import { loadTestnetState, listRecordedProcesses } from './state/testnet-state.ts'
import type { TestnetStatus } from './state/testnet-status.ts'
import type { KeptTestnet } from '../api/kept-defaults.ts'
import type { Testnet } from '../api/testnet.ts'

const END_TIMEOUT_MS = 30_000
const KILL_TIMEOUT_MS = 5_000

/** The reason that a command prints while it waits for a testnet to stop. */
export const STOPPING = `the processes are stopping, and are killed after ${END_TIMEOUT_MS / 1_000} s`

/**
 * The result of stopping a local testnet with {@link takeDownTestnet}: the number of stopped
 * processes, and the paths that were kept.
 */
export interface TakenDown {
  /**
   * The number of processes that were stopped when a local testnet was taken down, including the
   * supervisor.
   */
  readonly processes: number
  /** The paths that a removal of the data left in place, because shardnet did not write them. */
  readonly kept: readonly string[]
}

/**
 * Stops all processes of a local testnet, even if its supervisor crashed, and removes its files if
 * `removeData` is set.
 * @throws {LocalError} when there is no such testnet.
 */
export async function takeDownTestnet(
  place: LocalPlace,
  name: string,
  removeData: boolean,
): Promise<TakenDown> {
  const folder = requireTestnetFolder(place, name)
  const processes = await endAll(folder)
  rmSync(folder.controlSocket, { force: true })
  return { processes, kept: removeData ? removeShardnetFiles(folder.root, TESTNET_FILES) : [] }
}

async function endAll(folder: TestnetFolder): Promise<number> {
  if (findRunningOriginal(folder.root) !== null) return 0
  using _ = printWaits(STOPPING)
  const before = runningProcesses(folder)
  const supervisor = findLockHolder(folder.root)
  if (supervisor !== null) {
    signalProcess(supervisor, 'SIGTERM')
    signalProcess(supervisor, 'SIGCONT')
    if (!(await waitForProcessesToExit([supervisor], END_TIMEOUT_MS)))
      signalProcess(supervisor, 'SIGKILL')
    await waitForProcessesToExit([supervisor], KILL_TIMEOUT_MS)
  }
  // Without a supervisor no validator is started any more; any that are left missed its exit.
  const holder = lockTestnetFolder(folder.root)
  if (holder !== null)
    throw new LocalError('alreadyRunning', `Testnet ${folder.name} was started again meanwhile.`)
  await endProcesses(runningProcesses(folder), END_TIMEOUT_MS)
  releaseFolderLock(folder.root)
  return before.length + (supervisor === null ? 0 : 1)
}

/** Kills the supervisor, the validators and the RPC node of a testnet with SIGKILL. */
export async function killTestnet(folder: TestnetFolder): Promise<void> {
  const supervisor = findLockHolder(folder.root)
  if (supervisor !== null) signalProcess(supervisor, 'SIGKILL')
  const all = runningProcesses(folder)
  for (const identity of all) signalProcess(identity, 'SIGKILL')
  await waitForProcessesToExit(
    [...all, ...(supervisor === null ? [] : [supervisor])],
    KILL_TIMEOUT_MS,
  )
}

function runningProcesses(folder: TestnetFolder) {
  const state = loadTestnetState(folder.stateFile)
  return state === null ? [] : listRecordedProcesses(state).filter(isRunning)
}

/**
 * Returns a local testnet's status, from its supervisor or, if it is stopped, from its state file.
 * @throws {LocalError} when there is none of that name.
 */
export async function fetchLocalStatus(
  place: LocalPlace,
  name: string,
  timeoutMs?: number,
): Promise<TestnetStatus> {
  const folder = requireTestnetFolder(place, name)
  if (findLockHolder(folder.root) !== null)
    return askSupervisor(folder.controlSocket, { kind: 'status' }, timeoutMs)
  const state = loadTestnetState(folder.stateFile)
  if (state === null) throw createUnknownTestnetError(place, name)
  return buildStoppedStatus(folder, state)
}

/**
 * The stored Testnet document of a local testnet, with the origin of its values; null when there is
 * none of that name.
 * @throws {LocalError} when its state is damaged, or its folder was renamed: the document would
 * then start or change the testnet of its former name.
 */
export function loadKeptTestnet(place: LocalPlace, name: string): KeptTestnet | null {
  if (!listLocalTestnetNames(place.home).includes(name)) return null
  const { root, stateFile } = testnetFolder(place.home, name)
  const state = loadTestnetState(stateFile)
  const stored = state?.document.metadata.name ?? name
  if (stored === name) return state
  const message = `${root} holds testnet ${stored}, and has to have that name: nothing was changed. Rename it to ${stored}, here or below another SHARDNET_HOME.`
  throw new LocalError('unsupported', message)
}

/** Whether a running process, its supervisor or launcher, holds the testnet's folder. */
export function isSupervised(place: LocalPlace, name: string): boolean {
  return findLockHolder(testnetFolder(place.home, name).root) !== null
}

/**
 * Sends a new version of its document to a running testnet, without waiting for the change.
 * @param drainTimeoutMs the time after which a drain is cancelled; by default more than a minute.
 * @throws {LocalError} when the testnet is not running or the change is forbidden.
 */
export function applyLocalDocument(
  place: LocalPlace,
  document: Testnet,
  drainTimeoutMs: number | null = null,
): Promise<TestnetStatus> {
  const folder = requireTestnetFolder(place, document.metadata.name)
  return askSupervisor(folder.controlSocket, { kind: 'apply', document, drainTimeoutMs })
}

/** The names of all local testnets, running or not. */
export function listTestnets(place: LocalPlace): readonly string[] {
  return listLocalTestnetNames(place.home)
}

/**
 * Returns the paths of an existing local testnet.
 * @throws {LocalError} when there is none of that name.
 */
export function requireTestnetFolder(place: LocalPlace, name: string): TestnetFolder {
  if (!listLocalTestnetNames(place.home).includes(name))
    throw createUnknownTestnetError(place, name)
  return testnetFolder(place.home, name)
}

function createUnknownTestnetError(place: LocalPlace, name: string): LocalError {
  const ofProgram = programRunFolder(place.home, name)
  const holder = findLockHolder(ofProgram)
  if (holder !== null) {
    const text = `Testnet ${name} runs a program, which other commands do not reach. To stop it, end process ${holder.pid}. Its logs are in the folder of its report`
    return new LocalError('unknownTestnet', text)
  }
  const names = listLocalTestnetNames(place.home)
  const known =
    names.length === 0
      ? `To create it: ${buildSuggestedCommands(name).up}`
      : `Existing testnets: ${names.join(', ')}`
  return new LocalError(
    'unknownTestnet',
    `There is no testnet named ${name} on this machine. ${known}`,
  )
}

/** The error that says that a testnet is not running, and how to resume it. */
export function createNotRunningError(name: string): LocalError {
  const message = `Testnet ${name} does not run. To resume it: ${buildSuggestedCommands(name).up}`
  return new LocalError('notRunning', message)
}

/** Asserts that a testnet runs. @throws {LocalError} when it is stopped or stopping. */
export function assertTestnetRunning({ name, state }: TestnetStatus): void {
  if (state === 'stopped' || state === 'ending') throw createNotRunningError(name)
}
