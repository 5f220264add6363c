import { errorMessage } from '../../common/error-message.ts'
import { compareDrains, drainTimeoutMs } from '../../plan/resharding/drain.ts'
import type { ObservedGeneration, ObservedShard } from '../../plan/network/observed.ts'
import { driveCeremony } from './ceremony-driver.ts'
import { DenseRunner } from '../processes/dense-runner.ts'
import { DrainDriver, pickDrainFields } from './drain-driver.ts'
import type { Mode } from '../state/mode.ts'
import { RegistrationDriver } from './registration-driver.ts'
import { hasSecretOfOwnerKey, loadOwnerSeed } from '../state/root-secret.ts'
import { StartGate } from '../processes/start-gate.ts'
import type { StartContext } from '../processes/supervised-run.ts'
import { generationFiles } from '../state/testnet-folder.ts'
import type { GenerationState, Handover, SetState } from '../state/testnet-state.ts'
import { createProcessRunner } from '../processes/validator-process.ts'
import { type SetContext, ValidatorSet } from '../processes/validator-set.ts'

/**
 * The settings and callbacks that one generation of a local testnet gets from the local backend.
 */
export interface GenerationContext extends SetContext {
  readonly mode: Mode
  /** Makes the testnet's state durable. */
  readonly save: () => void
}

/** One generation on this machine: its sets of validators, its ceremony and its drain. */
export class Generation {
  readonly state: GenerationState
  readonly #context: GenerationContext & StartContext
  readonly #sets = new WeakMap<SetState, ValidatorSet>()
  readonly #driver: DrainDriver
  readonly #registrations: RegistrationDriver
  #ceremonyStep: Promise<void> | null = null

  constructor(context: GenerationContext, state: GenerationState) {
    const { mode, program } = context
    const validators = state.network.shards * state.network.validatorsPerShard
    const isDense = mode === 'dense' && state.network.keys !== 'Distributed'
    const runner = isDense ? new DenseRunner(program, validators) : createProcessRunner(program)
    this.#context = { ...context, runner, gate: new StartGate() }
    this.state = state
    const { genesisFile } = generationFiles(context.folder, state.network)
    this.#registrations = new RegistrationDriver(genesisFile, () =>
      loadOwnerSeed(context.folder.secretFile, state.ownerKey),
    )
    this.#driver = new DrainDriver({
      genesisFile,
      onProved: (drain) => {
        if (state.drain !== undefined && compareDrains(drain, state.drain) <= 0) return
        state.drain = drain
        context.save()
        context.onChange()
      },
    })
  }

  get sets(): readonly ValidatorSet[] {
    return this.state.sets.map((state) => {
      const set = this.#sets.get(state) ?? new ValidatorSet(this.#context, state)
      this.#sets.set(state, set)
      return set
    })
  }

  /**
   * Returns the generation's observed state for the planner.
   * @param isInResharding whether its predecessor or a successor exists. A validator is then ready
   * when its status says so, and else as soon as it accepts clients.
   */
  observe(testnet: string, isInResharding: boolean): ObservedGeneration {
    const { network, networkId, ownerKey, isEnding, attempt, ceremony, regions } = this.state
    const { secretFile } = this.#context.folder
    return {
      network: { testnet, ...network },
      networkId,
      ceremony,
      regions,
      overridden: this.state.overridden,
      shards: this.sets.map((set) => this.#observeSet(set, isInResharding)),
      isEnding,
      attempt,
      cannotReshard: hasSecretOfOwnerKey(secretFile, ownerKey)
        ? undefined
        : `its root secret ${secretFile} is lost or was replaced`,
    }
  }

  #observeSet(set: ValidatorSet, isInResharding: boolean): ObservedShard {
    const { signed, drain } = this.state
    const reports = this.#listReports(set.plan.shard).map(({ report }) => report)
    const standby = reports.flatMap((report) => report.standby ?? [])
    const { obstacle } = set
    const reported = reports.flatMap((report) =>
      report.drain ? [pickDrainFields(report.drain)] : [],
    )
    const waitsFor = drain === undefined ? [] : this.#driver.waitsFor(drain.attempt)
    const proved = waitsFor.length === 0 ? drain : drain && { ...drain, waitsFor }
    return {
      plan: set.plan,
      readyValidators: isInResharding
        ? reports.filter(({ isReady }) => isReady).length
        : set.readyCount,
      standbyValidators: standby.filter(({ phase }) => phase === 'standingBy').length,
      waitsFor: obstacle === undefined ? undefined : `A validator reports: ${obstacle}.`,
      accounts: Math.max(0, ...reports.map(({ accounts }) => accounts ?? 0)),
      drainRequest: signed?.request,
      // Only shard 0's drain decides anything; that of the others is counted as progress.
      drain: set.plan.shard === 0 ? proved : reported.toSorted(compareDrains).at(-1),
    }
  }

  /** Lists the latest status reports of the validators that now sit in a shard. */
  #listReports(shard: number): ReturnType<ValidatorSet['reports']> {
    return this.sets.flatMap((set) => set.reports()).filter(({ report }) => report.shard === shard)
  }

  /** The ceremony step that is in progress and may still write a file; null if there is none. */
  get ceremonyStep(): Promise<void> | null {
    return this.#ceremonyStep
  }

  /**
   * Starts the next ceremony step, unless one is running. Returns whether a ceremony is in
   * progress.
   */
  driveCeremony(): boolean {
    if (this.state.ceremony === undefined) return false
    this.#ceremonyStep ??= this.#stepCeremony().finally(() => (this.#ceremonyStep = null))
    return true
  }

  async #stepCeremony(): Promise<void> {
    const { state } = this
    try {
      const files = generationFiles(this.#context.folder, state.network)
      const outcome = await driveCeremony(
        files,
        this.sets.flatMap((set) => set.status()),
      )
      state.ceremony = outcome.kind === 'wait' ? outcome.message : undefined
      if (outcome.kind === 'wait') return
      state.networkId = outcome.networkId
      this.#context.save()
      this.#context.onChange()
    } catch (error) {
      state.ceremony = `The ceremony cannot continue: ${errorMessage(error)}`
    }
  }

  /**
   * Advances the registration of new keys of the generation's validators. Returns whether any has
   * new keys.
   */
  driveRegistrations(): boolean {
    return this.#registrations.drive(this.sets)
  }

  /** Submits the drain request or its cancellation if one is due, and has the outcome proved. */
  driveDrain(timeoutMs: number | null): void {
    const { signed, drain, network } = this.state
    if (signed === undefined) return
    const limitMs = timeoutMs ?? drainTimeoutMs(network)
    this.#driver.drive({ signed, proved: drain, reports: this.#listReports(0), timeoutMs: limitMs })
  }

  /**
   * Summarises a successor's inherited accounts and supply, and the pause, as it begins to serve.
   */
  summariseHandover(): Handover {
    const { attempt, network } = this.state
    const resumed = this.sets.map(({ plan }) => {
      const times = this.#listReports(plan.shard).flatMap(({ report }) => report.resumedAtMs ?? [])
      return times[0] ?? Number.NaN
    })
    const pauseMs = Math.max(...resumed) - (attempt?.stoppedAtMs ?? Number.NaN)
    const shares = this.sets.flatMap(
      ({ plan }) =>
        this.#listReports(plan.shard).find(({ report }) => report.inherited)?.report.inherited ??
        [],
    )
    const isWhole = shares.length === network.shards
    return {
      pauseMs: pauseMs >= 0 ? pauseMs : null,
      accounts: isWhole ? shares.reduce((sum, { accounts }) => sum + accounts, 0) : null,
      supply: isWhole ? String(shares.reduce((sum, { balance }) => sum + balance, 0n)) : null,
    }
  }
}
