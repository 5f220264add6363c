import { durationMs } from '@shardnet/load-generator/schema'
import { errorMessage } from '../error-message.ts'
import type { Testnet } from '../api/testnet.ts'
import { planTestnet } from '../plan/plan-testnet.ts'
import type { FaultRequest } from './control.ts'
import { FaultScheduler } from './fault-scheduler.ts'
import { FaultExecutor } from './fault-executor.ts'
import type { FaultStatus } from './fault-status.ts'
import { IdleWatch } from './idle-watch.ts'
import { LocalBackend, portsIn } from './local-backend.ts'
import { LocalError } from './local-error.ts'
import { mustBeFree } from './ports.ts'
import { endProcesses, ownIdentity } from './process-identity.ts'
import { refuseChange, refuseSmallDisks } from './refuse-change.ts'
import type { TestnetFolder } from './testnet-folder.ts'
import { processesIn, saveState, type TestnetState } from './testnet-state.ts'
import type { TestnetStatus } from './testnet-status.ts'

/** What a supervisor is given. */
export interface SupervisorOptions {
  readonly folder: TestnetFolder
  /** Where account tables are kept for all testnets. */
  readonly cacheFolder: string
  /** Path of the validator's main.ts. */
  readonly program: string
  /** Called once when everything has ended. */
  readonly onEnded: () => void
}

const RETRY_AFTER_FAILURE_MS = 5_000
const ORPHAN_GRACE_MS = 5_000
const TIMER_MS_MAX = 2_147_483_647

/** The controller of one local testnet, and the parent process of its validators. */
export class Supervisor {
  readonly #options: SupervisorOptions
  readonly #state: TestnetState
  readonly #backend: LocalBackend
  #running: Promise<void> | null = null
  #isAgain = false
  #isEnding = false
  readonly #idle = new IdleWatch()
  #timer: NodeJS.Timeout | undefined
  #problem: string | null = null
  readonly #faults: FaultScheduler

  constructor(options: SupervisorOptions, state: TestnetState) {
    this.#options = options
    this.#state = state
    this.#backend = new LocalBackend({ ...options, onChange: () => this.reconcile() }, state)
    this.#faults = new FaultScheduler(
      new FaultExecutor(options.folder, () => this.#backend.newestSets()),
    )
  }

  /**
   * Begins. Processes that an earlier supervisor left are ended first: their IPC channel is closed.
   * @throws {LocalError} when somebody else has a port of this testnet by now.
   */
  async start(): Promise<void> {
    await endProcesses(processesIn(this.#state), ORPHAN_GRACE_MS)
    await mustBeFree(portsIn(this.#state))
    this.reconcile()
  }

  /**
   * Takes another document.
   * @throws {LocalError} when it changes what cannot change.
   */
  apply(document: Testnet): void {
    if (this.#isEnding) throw new LocalError('notRunning', 'The testnet is being taken down.')
    refuseChange(this.#state.document, document)
    refuseSmallDisks(document, this.#state.generations)
    this.#state.document = document
    saveState(this.#options.folder.stateFile, this.#state)
    this.reconcile()
  }

  /** Looks at everything again, soon. */
  reconcile(): void {
    this.#isAgain = true
    this.#running ??= this.#loop().finally(() => (this.#running = null))
  }

  /** Ends all validators, then says so. */
  end(): void {
    if (this.#isEnding) return
    this.#isEnding = true
    this.#faults.stop()
    clearTimeout(this.#timer)
    void this.#backend
      .stop()
      .then(() => this.#running)
      .then(() => this.#backend.stop())
      .then(this.#options.onEnded)
  }

  /**
   * Does what is asked about faults. Returns those that were added, or else all that are
   * remembered.
   */
  async handleFaults(request: FaultRequest): Promise<readonly FaultStatus[]> {
    if (this.#isEnding) throw new LocalError('notRunning', 'The testnet is being taken down.')
    if (request.kind === 'clearFaults') await this.#faults.clear(request.id)
    return request.kind === 'fault' ? this.#faults.add(request.faults) : this.#faults.list()
  }

  status(): TestnetStatus {
    const { document } = this.#state
    const generation = this.#backend.status()
    const isReady =
      generation.validators.length > 0 &&
      generation.validators.every((validator) => validator.state === 'ready')
    return {
      name: document.metadata.name,
      state: this.#isEnding ? 'ending' : isReady ? 'ready' : 'starting',
      folder: this.#options.folder.root,
      supervisor: ownIdentity(),
      document,
      ...generation,
      problem: this.#problem,
    }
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
    const observed = this.#backend.observe(this.#idle.idleMs())
    const plan = planTestnet(this.#state.document, observed, 'local')
    for (const action of plan.actions) {
      if (this.#isEnding) return
      await this.#backend.carryOut(action)
    }
    if (plan.ending !== null && plan.actions.length === 0) {
      console.error(`The testnet is taken down: ${plan.ending}.`)
      this.end()
    } else if (plan.actions.length > 0) {
      this.#isAgain = true // The next turn sees what this one did.
    } else if (!this.#state.document.spec.paused) {
      const wakeAtMs = await this.#backend.driveValidators()
      const pollAgainMs = await this.#idle.poll(
        this.#state.document,
        this.#backend.status().validators,
      )
      this.#wakeAfter(Math.min(wakeAtMs - performance.now(), this.#ttlLeftMs(), pollAgainMs))
    }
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
