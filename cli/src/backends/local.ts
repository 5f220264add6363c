import type { LoadResult, SafetyCheck } from '@shardnet/load-generator'
import { isEvmWorkload } from '@shardnet/load-generator/schema'
import { measureFolderBytes } from '@shardnet/node/folder-size'
import type { FaultPlan, Testnet } from '@shardnet/operator/api'
import type { DumpTarget } from '@shardnet/operator/user'
import { printWaits } from '@shardnet/node/waits'
import {
  clearFaults,
  buildSuggestedCommands,
  loadKeptTestnet,
  listLocalFaults,
  createNotRunningError,
  type ObservedStatus,
  observeLocalTestnet,
  scheduleLocalFaults,
  isSupervised,
  type LaunchedTestnet,
  launchTestnet,
  LocalError,
  type LocalPlace,
  type Mode,
  assertTestnetRunning,
  PAUSED_PHASES,
  assertRunnableLocally,
  fetchLocalStatus,
  takeDownTestnet,
  profileLocalValidator,
  testnetFolder,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { setTimeout as delay } from 'node:timers/promises'
import { readLoadInput } from '../arguments/load-input.ts'
import { throwIfProblems } from '../process/input-error.ts'
import { resolveTestnetName } from '../arguments/testnet-name.ts'
import { LogTail } from '@shardnet/operator/logs'
import { resolveLocalPaths, reportsHome } from '../process/place.ts'
import { removeReport } from '../results/report-files.ts'
import { listReports } from '../results/stored-reports.ts'
import { describeFolderRemoval } from '../view/format.ts'
import { auditRunningTestnet, auditStoppedTestnet } from '../testnet/safety.ts'
import { readLocalTestnetAccess, discoverRemoteTestnet } from '../testnet/testnet-access.ts'
import { createCeremonyReporter } from '../view/ceremony-text.ts'
import { formatStartMessage } from '../view/launch-text.ts'
import type {
  PersistentBackend,
  Launch,
  Load,
  Logs,
  Run,
  RunContext,
  TestnetData,
} from './backend.ts'
import { type ChangeOptions, changeTestnet } from './change-testnet.ts'
import { dumpLocalTestnet } from './dump-local.ts'
import { checkPlannedChanges } from './planned-reshardings.ts'
import { requireServing } from './must-serve.ts'
import { reportLocalStatus } from '../testnet/status-report.ts'

/**
 * The highest suffix that is tried to find a free testnet name, which limits concurrent runs of one
 * name.
 */
const RUNS_MAX = 100
const POLL_EVERY_MS = 200
const NOT_CHECKED = { kind: 'notChecked', findings: [], facts: [] } satisfies SafetyCheck

/** Imports the load generator lazily, when a load begins, so that validators start first. */
const importLoads = () => import('./local-load.ts')

/**
 * The backend for this machine. A supervisor process runs each testnet, and this process generates
 * the load, even for a remote testnet or chain.
 */
export class LocalBackend implements PersistentBackend {
  readonly kind = 'local'
  readonly hasPods = false
  readonly flagsText = ''
  readonly reportsPlace = reportsHome()
  readonly #place: LocalPlace
  readonly #launched = new Map<string, LaunchedTestnet>()
  /**
   * The launched testnets that were created for a single load, whose safety check may therefore
   * stop them.
   */
  readonly #singleLoadTestnets = new WeakSet<LaunchedTestnet>()

  constructor(place = resolveLocalPaths()) {
    this.#place = place
  }

  place(modes: readonly Mode[]): string {
    return `on this machine, in mode ${modes.join(' and ')}`
  }

  check({ testnet, mode, load }: Run): void {
    throwIfProblems(checkPlannedChanges(load.loadTest.spec, testnet.spec))
    assertRunnableLocally(testnet, mode)
  }

  /** Launches a local testnet, which stops when this process exits unless it is detached. */
  async create({ testnet, mayRename, load, ...options }: Launch): Promise<LaunchedTestnet> {
    const base = testnet.metadata.name
    for (let turn = 1; ; turn++) {
      const name = turn === 1 ? base : `${base}-${turn}`
      const document = { ...testnet, metadata: { ...testnet.metadata, name } }
      const isLast = !mayRename || turn === RUNS_MAX
      if (!isLast && isSupervised(this.#place, name)) continue
      try {
        const launched = launchTestnet(this.#place, { ...options, document })
        this.#launched.set(name, launched)
        if (load !== undefined) this.#singleLoadTestnets.add(launched)
        return launched
      } catch (error) {
        // Another launcher took the name meanwhile, or it is a testnet with data to keep.
        if (isLast || !(error instanceof LocalError && error.code === 'alreadyRunning')) throw error
      }
    }
  }

  async load(load: Load, context: RunContext): Promise<LoadResult> {
    const { loadTest, chain, targets } = load
    if (chain !== undefined)
      return (await importLoads()).runLoadOnChain({ ...load, chain }, context)
    const launched = this.#launched.get(loadTest.spec.testnet)
    const target = await (targets !== undefined
      ? openRemoteTarget(targets, context)
      : launched === undefined || !this.#singleLoadTestnets.has(launched)
        ? this.#openRunningTarget(loadTest.spec.testnet, context)
        : this.#awaitNewTarget(launched, load, context))
    return (await importLoads()).runLoadOnTestnet(load, target, context)
  }

  /**
   * Stops a testnet, even one that another command launched or that has crashed. `processes` counts
   * the stopped processes of such a testnet.
   */
  async stop(name: string): Promise<TestnetData & { readonly processes: number }> {
    const launched = this.#launched.get(name)
    this.#launched.delete(name)
    // Once ours has ended, the name may be that of another command's testnet.
    await launched?.stop()
    const { processes } = launched
      ? { processes: 0 }
      : await takeDownTestnet(this.#place, name, false)
    const folder = testnetFolder(this.#place.home, name).root
    const remove = async () => (await takeDownTestnet(this.#place, name, true)).kept
    return { name, folder, processes, remove }
  }

  async kill(): Promise<void> {
    await Promise.all(this.#launched.values().map((launched) => launched.kill()))
  }

  async resolveName(...typed: readonly (string | undefined)[]): Promise<string> {
    return resolveTestnetName(this.#place, ...typed)
  }

  async network(name: string) {
    const { network, document } = await fetchLocalStatus(this.#place, name)
    return network ?? document.spec
  }

  async status(name: string) {
    return reportLocalStatus(await observeLocalTestnet(this.#place, name))
  }

  async *logs(name: string, generation?: number): AsyncIterable<Logs> {
    const supervisor = {
      name: 'supervisor',
      logFile: testnetFolder(this.#place.home, name).supervisorLog,
    }
    // The logs are needed most when the supervisor does not answer.
    let status: TestnetStatus | ObservedStatus = await observeLocalTestnet(this.#place, name)
    for (;;) {
      const files =
        generation === undefined
          ? [supervisor, ...status.validators, ...status.otherValidators]
          : (status.generations.find((each) => each.network.generation === generation)
              ?.validators ?? [])
      yield { network: status.network, sources: files.map(createLogSource) }
      await delay(POLL_EVERY_MS)
      try {
        status = await fetchLocalStatus(this.#place, name)
      } catch (error) {
        // A supervisor that is starting or ending does not answer.
        if (!(error instanceof LocalError)) throw error
      }
    }
  }

  dump(name: string, target: DumpTarget): Promise<void> {
    return dumpLocalTestnet(this.#place, name, target)
  }

  async profilers(name: string) {
    const status = await fetchLocalStatus(this.#place, name)
    assertTestnetRunning(status)
    const { validators, otherValidators, mode } = status
    const folder = testnetFolder(this.#place.home, name)
    return [...validators, ...otherValidators].map((each) => ({
      ...each,
      name: mode === 'dense' ? `${name}-g${each.generation}-dense` : each.name,
      record: (forMs: number) => profileLocalValidator(folder, each, forMs),
    }))
  }

  async document(name: string): Promise<Testnet | null> {
    return loadKeptTestnet(this.#place, name)?.document ?? null
  }

  async change(testnet: Testnet, change: ChangeOptions) {
    const { name } = testnet.metadata
    if (!isSupervised(this.#place, name)) throw createNotRunningError(name)
    return changeTestnet(this.#place, testnet, change)
  }

  inject(name: string, faults: readonly FaultPlan[]) {
    return scheduleLocalFaults(this.#place, name, faults)
  }

  faults(name: string) {
    return listLocalFaults(this.#place, name)
  }

  clearFaults(name: string, id: string | null) {
    return clearFaults(this.#place, name, id)
  }

  async reports(names: readonly string[] = []) {
    return (await listReports()).filter(({ name }) => names.length === 0 || names.includes(name))
  }

  async report(typed?: string) {
    return (await import('../arguments/typed-report.ts')).findReport(typed)
  }

  async matchReports(label: string, typed: string, problems: string[]) {
    return (await import('../arguments/typed-report.ts')).parseReports(label, typed, problems)
  }

  async *removeReports(names: readonly string[]) {
    const { findRemovableReport } = await import('../arguments/typed-report.ts')
    const folders =
      names.length === 0
        ? (await listReports()).map(({ folder }) => folder)
        : names.map(findRemovableReport)
    for (const folder of folders) {
      const bytes = measureFolderBytes(folder)
      const kept = removeReport(folder)
      yield describeFolderRemoval(folder, bytes - measureFolderBytes(folder), kept)
    }
  }

  /**
   * Waits until a testnet that was created for this load is ready. Its safety check stops it first.
   */
  async #awaitNewTarget(
    launched: LaunchedTestnet,
    { loadTest }: Load,
    { steps, signal }: RunContext,
  ) {
    steps.phase('Starting the validators')
    const onStatus = createCeremonyReporter((text) => steps.phase(text))
    const status = await launched.waitUntilReady(signal, onStatus)
    if (status.rpcNode?.note) steps.say(status.rpcNode.note)
    steps.say(formatStartMessage(status))
    await launched.waitUntilCommitting(signal)
    const seconds = (performance.now() / 1_000).toFixed(1)
    steps.say(`First block of every shard ${seconds} s after the start.`)
    // The start of the RPC node would take processor time from the first seconds of the load.
    const isNeeded = isEvmWorkload(readLoadInput(loadTest).workload)
    await (isNeeded ? launched.waitUntilServed(signal) : launched.waitForRpcNode(signal))
    const checkFiles = async () => {
      steps.phase('Stopping the validators')
      await launched.stop()
      steps.phase('Checking the files of all validators')
      return auditStoppedTestnet(this.#place, launched.name)
    }
    return {
      access: await readLocalTestnetAccess(status),
      status,
      isFresh: true,
      check: checkFiles,
    }
  }

  /**
   * Prepares a running testnet as a load's target. It outlives the load, so its safety check reads
   * copies of its files.
   */
  async #openRunningTarget(name: string, context: RunContext) {
    const status = await this.#awaitServingStatus(name, context)
    await requireServing(status, true)
    const checkCopies = async (): Promise<SafetyCheck> => {
      const advice = `To check the running testnet: ${buildSuggestedCommands(name).checkRunning}`
      if (context.signal.aborted) return { ...NOT_CHECKED, advice }
      context.steps.phase('Checking copies of the files of all validators')
      try {
        return await auditRunningTestnet(this.#place, await fetchLocalStatus(this.#place, name))
      } catch (error) {
        if (!(error instanceof LocalError)) throw error
        return { ...NOT_CHECKED, reason: error.message }
      }
    }
    return {
      access: await readLocalTestnetAccess(status),
      status,
      isFresh: false,
      check: checkCopies,
    }
  }

  /** Waits out the pause of a resharding, which would distort a load, and returns the status. */
  async #awaitServingStatus(name: string, { steps, signal }: RunContext): Promise<TestnetStatus> {
    for (let said = ''; ; await delay(POLL_EVERY_MS, undefined, { signal })) {
      const status = await fetchLocalStatus(this.#place, name)
      assertTestnetRunning(status)
      const { resharding } = status
      if (resharding === null || !PAUSED_PHASES.has(resharding.phase)) return status
      if (resharding.message !== said)
        steps.phase(`Waiting for the resharding. ${resharding.message}`)
      said = resharding.message
    }
  }
}

function createLogSource({ name, logFile }: { readonly name: string; readonly logFile: string }) {
  const open = (lines: number) => {
    const tail = new LogTail(logFile, lines)
    return () => tail.read()
  }
  return { name, open }
}

/**
 * Prepares a remote testnet as a load's target. Its files are out of reach, so it gets no safety
 * check.
 */
async function openRemoteTarget(urls: readonly string[], { signal }: RunContext) {
  using _ = printWaits('the validators of --target have yet to describe their testnet')
  const advice = '`shardnet check DIR` checks copies of the disks of the validators.'
  const check = async () => ({ ...NOT_CHECKED, advice })
  return { access: await discoverRemoteTestnet(urls, signal), status: null, isFresh: false, check }
}
