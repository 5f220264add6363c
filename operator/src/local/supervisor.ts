/**
 * Runs a testnet of shardnet's validators on this machine. Such a testnet may outlive the command
 * that started it, and has to restart crashed validators and end its faults on time. So it has a
 * process of its own, the supervisor (`main.ts`), the parent of its validators and its RPC node.
 *
 * The supervisor is a controller, and decides with the same `planTestnet` as the hub of a cluster.
 * Each turn observes the testnet, plans, and has `network/local-backend.ts` carry out the actions.
 * When none is left, it starts the validators that should run and sets a timer for the next thing
 * that is due. A new document, a fault or a change of a validator causes another turn, and turns
 * never overlap. A turn that fails shows as the status's `problem`, and is tried again within five
 * seconds. The state is saved in `testnet.json`, so a later supervisor can go on where this one was
 * killed, also within a resharding. It does not take over the faults.
 *
 * The commands call the functions of `index.ts` in their own process, and the supervisor takes
 * their requests on a socket. `launch.ts` claims the folder, starts the supervisor and waits for
 * the testnet. The supervisor ends with that launcher unless it was detached. `take-down.ts` asks
 * for the status, applies a document, and stops a testnet, even one whose supervisor has crashed.
 * `refuse-change.ts` has reasons to refuse a document.
 *
 * For `status`, `observe.ts` has the supervisor poll the validators, `seats.ts` reads committees
 * that were drawn at random, and `health.ts` judges the resulting `observation.ts`.
 * `fault-scheduler.ts` times faults. `replace-validator.ts` gives validators new keys,
 * `rpc-description.ts` describes the testnet to the RPC node, `idle-watch.ts` measures the time for
 * `idleAfter`, and `ping-regions.ts` measures emulated delays.
 */

import { rmSync } from 'node:fs'
import { durationMs } from '@shardnet/load-generator/schema'
import { type History, Poller } from '@shardnet/node/observe'
import { errorMessage } from '../common/error-message.ts'
import type { Testnet } from '../api/testnet.ts'
import type { Action } from '../plan/network/action.ts'
import { planTestnet } from '../plan/testnet/plan-testnet.ts'
import type { FaultRequest } from './state/control.ts'
import {
  buildCommonTestnetStatus,
  type PlannedTestnet,
  buildReshardingStatus,
} from './network/describe-testnet.ts'
import { FaultScheduler } from './fault-scheduler.ts'
import { FaultExecutor } from './fault-executor.ts'
import type { FaultStatus } from './state/fault-status.ts'
import { IdleWatch } from './idle-watch.ts'
import { LocalBackend } from './network/local-backend.ts'
import { LocalError } from './state/local-error.ts'
import { endProcesses, readOwnProcessIdentity } from './state/process-identity.ts'
import {
  assertTestnetChangeAllowed,
  assertModeSuitsKeys,
  assertEpochsLongEnough,
  assertOnlyLocalFields,
  assertDisksLargeEnough,
} from './refuse-change.ts'
import { requireReplaceableValidator, toleratedFaultyCount } from './replace-validator.ts'
import { hasSecretOfOwnerKey } from './state/root-secret.ts'
import { buildRpcNodeDescription, findLedgerFirstGeneration } from './rpc-description.ts'
import { RpcNodeProcess } from './processes/rpc-node-process.ts'
import { PROBE_EVERY_MS } from './processes/status-probe.ts'
import type { TestnetFolder } from './state/testnet-folder.ts'
import {
  listRecordedProcesses,
  buildDocumentEdit,
  saveTestnetState,
  type TestnetState,
} from './state/testnet-state.ts'
import type { ReshardingStatus, TestnetStatus } from './state/testnet-status.ts'

/** Options of {@link Supervisor}. */
export interface SupervisorOptions {
  readonly folder: TestnetFolder
  /** The folder in which account tables are cached for all testnets. */
  readonly cacheFolder: string
  /** The path of `main.ts`, the program that a validator's process runs. */
  readonly program: string
  /** Called once when the supervisor has stopped all processes of its testnet. */
  readonly onEnded: () => void
}

const RETRY_AFTER_FAILURE_MS = 5_000
/** The poll interval of a resharding that has a problem, which may last for days. */
const PROBLEM_EVERY_MS = 1_000
/**
 * The gap between polls after which their histories are dropped. Old ones would excuse a validator
 * that has been slow for long.
 */
const POLL_GAP_MS_MAX = 5_000
const STEPS_MAX = 32
const ORPHAN_GRACE_MS = 5_000
const TIMER_MS_MAX = 2_147_483_647

export class Supervisor {
  readonly #options: SupervisorOptions
  readonly #state: TestnetState
  readonly #backend: LocalBackend
  #running: Promise<void> | null = null
  #isAgain = false
  #isEnding = false
  #idle = new IdleWatch()
  #poller = new Poller()
  #polledAtMs = 0
  #serving: number | null = null
  #steps: TestnetStatus['steps'] = []
  #timer: NodeJS.Timeout | undefined
  #problem: string | null = null
  readonly #faults: FaultScheduler
  readonly #rpcNode: RpcNodeProcess

  constructor(options: SupervisorOptions, state: TestnetState) {
    this.#options = options
    this.#state = state
    this.#backend = new LocalBackend({ ...options, onChange: () => this.reconcile() }, state)
    this.#faults = new FaultScheduler(
      new FaultExecutor(
        options.folder,
        () => this.#backend.find(this.#makePlan().plan.serving)?.sets ?? [],
      ),
      () => this.reconcile(),
    )
    this.#rpcNode = new RpcNodeProcess(options.folder, state)
  }

  /**
   * Starts supervising, after stopping processes that an earlier supervisor left behind.
   * @throws {LocalError} when the machine has too few free ports.
   */
  async start(): Promise<void> {
    await endProcesses(listRecordedProcesses(this.#state), ORPHAN_GRACE_MS)
    await this.#backend.replaceTakenPorts()
    await this.#backend.rebuildDerivedFiles()
    await this.#rpcNode.reserveAddress()
    // An earlier supervisor's faults could be neither shown nor cleared, so they end here.
    for (const set of this.#backend.generations.flatMap(({ sets }) => sets))
      for (const { validator } of set.state.validators)
        rmSync(set.filesOf(validator).linkRulesFile, { force: true })
    this.reconcile()
  }

  /**
   * Applies a new version of the testnet's document: checks it, saves it and reconciles.
   * @throws {LocalError} when the change is not allowed.
   */
  apply(document: Testnet, drainTimeoutMs: number | null): void {
    if (this.#isEnding) throw new LocalError('notRunning', 'The testnet is being taken down.')
    assertOnlyLocalFields(document)
    assertTestnetChangeAllowed(this.#state.document, document)
    assertModeSuitsKeys(document, this.#state.mode)
    assertEpochsLongEnough(document, this.#state.generations)
    assertDisksLargeEnough(document, this.#state.generations)
    const edit = { ...buildDocumentEdit(this.#state, document), drainTimeoutMs }
    saveTestnetState(this.#options.folder.stateFile, { ...this.#state, ...edit })
    Object.assign(this.#state, edit)
    this.#problem = null
    this.reconcile()
  }

  /**
   * Gives a validator an empty data folder, and so new keys.
   * @throws {LocalError} when the new keys might never be registered; nothing is changed then.
   */
  async replace(name: string): Promise<void> {
    const { loadCommitteePeers } = await import('./seats.ts')
    const fellows = await loadCommitteePeers(this.status(), name)
    const status = this.status()
    const id = requireReplaceableValidator(status, name)
    const generation = this.#backend.find(id)
    const { secretFile } = this.#options.folder
    if (!hasSecretOfOwnerKey(secretFile, generation?.state.ownerKey))
      throw new LocalError(
        'damagedState',
        `New keys need the root secret ${secretFile}, which is lost or was replaced.`,
      )
    // Checked here again, because two commands may both have seen all other validators ready.
    const down = status.validators.filter(
      (each) => fellows.includes(each.name) && each.state !== 'running',
    )
    if (down.length >= toleratedFaultyCount(status))
      throw new LocalError(
        'unsupported',
        `${name} cannot be replaced while ${down[0]?.name} does not run.`,
      )
    generation?.sets.find((set) => set.has(id))?.replace(id.validator)
  }

  /** Schedules a reconcile of the local testnet. Calls during a running one cause one more. */
  reconcile(): void {
    this.#isAgain = true
    if (this.#running !== null) return
    // It is set before the loop begins, because a turn may call this method before its first wait.
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#running = promise
    resolve(this.#loop().finally(() => (this.#running = null)))
  }

  /** Stops all validators and then the RPC node, and calls `onEnded`. */
  end(): void {
    if (this.#isEnding) return
    this.#isEnding = true
    this.#faults.stop()
    clearTimeout(this.#timer)
    void this.#backend
      .stop()
      .then(() => this.#running)
      .then(() => this.#backend.stop())
      .then(() => this.#rpcNode.stop())
      .then(this.#options.onEnded)
  }

  /**
   * Injects, lists or clears faults. Returns the faults that were added, or else all that are
   * remembered.
   */
  async handleFaults(request: FaultRequest): Promise<readonly FaultStatus[]> {
    if (this.#isEnding) throw new LocalError('notRunning', 'The testnet is being taken down.')
    if (request.kind === 'clearFaults') await this.#faults.clear(request.id)
    return request.kind === 'fault' ? this.#faults.add(request.faults) : this.#faults.list()
  }

  /** Polls the validators that take clients. It does so only on request, to leave them the CPU. */
  async poll(): Promise<ReadonlyMap<string, History>> {
    const { validators, otherValidators } = buildCommonTestnetStatus(this.#makePlan())
    const targets = [...validators, ...otherValidators]
      .filter(({ state, upAtMs }) => upAtMs !== null && state !== 'paused')
      .map(({ name, httpAddress }) => ({ name, address: httpAddress }))
    if (performance.now() - this.#polledAtMs > POLL_GAP_MS_MAX) this.#poller = new Poller()
    const poller = this.#poller
    this.#polledAtMs = performance.now()
    await poller.poll(targets)
    return poller.histories
  }

  status(): TestnetStatus {
    const described = buildCommonTestnetStatus(this.#makePlan())
    const { validators, resharding } = described
    const isUp = validators.length > 0 && validators.every(({ state }) => state === 'running')
    const state = resharding === null ? (isUp ? 'running' : 'starting') : 'resharding'
    return {
      ...described,
      ...this.#rpcNode.status(),
      state: this.#isEnding ? 'ending' : state,
      supervisor: readOwnProcessIdentity(),
      steps: this.#steps,
      derivedAccounts: this.#backend.derivedAccounts,
      faults: this.#faults.list().filter((fault) => fault.state === 'active'),
      problem: this.#problem,
    }
  }

  #makePlan(): PlannedTestnet {
    const state = this.#state
    const backend = this.#backend
    const observed = {
      ...backend.observe(this.#idle.idleMs()),
      rpcGeneration: this.#rpcNode.generation,
    }
    const plan = planTestnet(state.document, observed, 'local')
    return { folder: this.#options.folder, state, backend, plan }
  }

  async #loop(): Promise<void> {
    while (this.#isAgain && !this.#isEnding) {
      this.#isAgain = false
      clearTimeout(this.#timer)
      try {
        await this.#turn()
        this.#problem = null
      } catch (error) {
        console.error(error)
        this.#problem = errorMessage(error)
        this.#wakeAfter(RETRY_AFTER_FAILURE_MS)
      }
    }
  }

  async #turn(): Promise<void> {
    const planned = this.#makePlan()
    const { plan } = planned
    const resharding = buildReshardingStatus(planned)
    this.#recordStep(resharding)
    this.#backend.recordHandover(plan.serving)
    if (plan.serving.generation !== this.#serving) void this.#faults.endActive()
    this.#serving = plan.serving.generation
    this.#reconcileRpcNode(planned)
    const isWatching = this.#backend.watch(plan.resharding) || plan.rpcNodeWait !== null
    if (plan.actions.length > 0) return this.#carryOut(plan.actions)
    if (plan.ending !== null) {
      console.error(`The testnet is taken down: ${plan.ending}.`)
      return this.end()
    }
    const watchMs = plan.resharding?.problem ? PROBLEM_EVERY_MS : PROBE_EVERY_MS
    const delays = isWatching ? [watchMs] : []
    if (!this.#state.document.spec.paused) {
      // No attempt runs, and none begins while a validator cannot vote.
      const waiting = plan.resharding?.phase === 'standby' ? plan.resharding.to : undefined
      for (const set of this.#backend.find(waiting)?.sets ?? []) set.reactivate()
      const wakeAtMs = await this.#backend.driveValidators()
      // A successor counts its transactions from zero.
      if (resharding !== null) this.#idle = new IdleWatch()
      else delays.push(await this.#idle.poll(this.#state.document, this.status().validators))
      delays.push(wakeAtMs - performance.now(), this.#ttlLeftMs())
    }
    this.#wakeAfter(Math.min(...delays))
  }

  #reconcileRpcNode(planned: PlannedTestnet): void {
    const sets = this.#backend.find(planned.plan.serving)?.sets ?? []
    this.#rpcNode.reconcile({
      description: buildRpcNodeDescription(planned, this.#faults.describe()),
      hasLedger: findLedgerFirstGeneration(planned) !== null,
      areValidatorsUp: sets.length > 0 && sets.every((set) => !set.isStarting),
    })
  }

  /**
   * Carries out all planned actions on the local testnet. Validators are restarted even if an
   * action fails, such as a successor's.
   */
  async #carryOut(actions: readonly Action[]): Promise<void> {
    const errors: unknown[] = []
    for (const action of actions) {
      if (this.#isEnding) return
      await this.#backend.carryOut(action).catch((error: unknown) => errors.push(error))
    }
    if (errors.length === 0) {
      this.#isAgain = true // The next turn sees what this one did.
      return
    }
    await this.#backend.driveValidators()
    throw errors[0]
  }

  #recordStep(resharding: ReshardingStatus | null): void {
    const last = this.#steps.at(-1)
    if (resharding === null) return
    const { phase, progress, message } = resharding
    if (last?.phase === phase && last.message === message) return
    const step = { ...resharding, number: (last?.number ?? 0) + 1, atMs: Date.now() }
    this.#steps = [...this.#steps, step].slice(-STEPS_MAX)
    console.log(`${new Date().toISOString()} ${`${phase} ${progress}`.trim()}: ${message}`)
  }

  #ttlLeftMs(): number {
    const { ttl } = this.#state.document.spec
    if (ttl === undefined) return Number.POSITIVE_INFINITY
    return this.#state.createdAtMs + durationMs(ttl) - Date.now()
  }

  #wakeAfter(delayMs: number): void {
    if (this.#isEnding || delayMs === Number.POSITIVE_INFINITY) return
    const delay = Math.min(Math.max(delayMs, 0), TIMER_MS_MAX)
    this.#timer = setTimeout(() => this.reconcile(), delay)
  }
}
