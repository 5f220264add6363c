/**
 * Carries out the actions of a plan with the processes and files of this machine, and observes
 * their state. It is the counterpart of `hub` and `member`, which do the same with objects of an
 * API server. The supervisor calls it as it reconciles.
 *
 * The supervisor can be killed between any two steps, and the next one knows only `testnet.json`
 * and the files. So the order of writes matters. A validator's configuration is written before
 * `testnet.json` lists it, because listed validators get started. A validator is saved as activated
 * before its first start, so that it is never initialised again after it may have voted. An attempt
 * to reshard is saved before its request is signed. Removing a generation leaves its folder while
 * another descends from it, because the audit reads them as one history.
 *
 * `create-network.ts` writes genesis, keys, configurations and address books. `generation.ts` holds
 * the validators of one generation, reports them to the planner, and drives the procedures of many
 * steps: `ceremony-driver.ts` makes a genesis without a dealer, `drain-driver.ts` submits a
 * resharding's request and accepts only an outcome that shard 0 proves, and
 * `registration-driver.ts` registers new keys. `describe-testnet.ts` turns state and plan into a
 * status, also for a testnet that is stopped.
 */

import { availableParallelism } from 'node:os'
import { activateValidators } from '@shardnet/node/activation'
import { splitAddress } from '@shardnet/node/config'
import { rename } from 'node:fs/promises'
import { must } from '@shardnet/protocol/primitives'
import type { AttemptRecord, DrainRequest } from '../../api/resharding.ts'
import { resolveRegions } from '../../api/regions.ts'
import { errorMessage } from '../../common/error-message.ts'
import type { Action } from '../../plan/network/action.ts'
import { listOverriddenFields, type NetworkPlan } from '../../plan/network/network-plan.ts'
import type { ObservedTestnet } from '../../plan/network/observed.ts'
import type { Resharding } from '../../plan/resharding/resharding-state.ts'
import { toShardObject } from '../../plan/network/shard-object.ts'
import { placementKey, type ShardPlan } from '../../plan/network/shard-plan.ts'
import {
  createNetwork,
  relinkAccountTable,
  restoreAccountTable,
  restoreValidatorFiles,
  writeAddressBook,
  writeValidatorConfigFiles,
  writePredecessorAddressBook,
} from './create-network.ts'
import { Generation } from './generation.ts'
import { LocalError } from '../state/local-error.ts'
import { listShardnetFiles, removeShardnetFiles } from '../state/own-files.ts'
import { findFreePorts, isPortFree } from '../state/ports.ts'
import { signDrainRequest } from '../state/root-secret.ts'
import { DATA_FILES, GENERATION_FILES } from '../state/testnet-files.ts'
import { generationFolder } from '../state/testnet-folder.ts'
import {
  type GenerationState,
  saveTestnetState,
  type SetState,
  type TestnetState,
} from '../state/testnet-state.ts'
import type { SetContext, ValidatorSet } from '../processes/validator-set.ts'

/** The options of a `LocalBackend`: the context of its validator sets, and the cache folder. */
export interface LocalBackendOptions extends SetContext {
  /** The folder in which account tables are cached for all testnets. */
  readonly cacheFolder: string
}

/**
 * The longest time for which a validator process that is still starting holds back the start of
 * another.
 */
const LOADING_MS_MAX = 3_000

export class LocalBackend {
  /** The number of accounts whose keys are derived, while a network is being created. */
  derivedAccounts: number | undefined
  readonly #options: LocalBackendOptions
  readonly #state: TestnetState
  readonly #generations = new WeakMap<GenerationState, Generation>()
  #isStopping = false

  constructor(options: LocalBackendOptions, state: TestnetState) {
    this.#options = options
    this.#state = state
  }

  /** The generations of a local testnet that are not removed, oldest first. */
  get generations(): readonly Generation[] {
    return this.#state.generations.map((state) => {
      const generation =
        this.#generations.get(state) ??
        new Generation(
          { ...this.#options, mode: this.#state.mode, save: () => this.#save() },
          state,
        )
      this.#generations.set(state, generation)
      return generation
    })
  }

  /** Finds the local testnet's generation that has the given network's generation number. */
  find(network: Pick<NetworkPlan, 'generation'> | undefined): Generation | undefined {
    return this.generations.find(({ state }) => state.network.generation === network?.generation)
  }

  /**
   * Returns a local testnet's observed state for the planner. `idleMs` is the time since the last
   * transaction.
   */
  observe(idleMs: number): ObservedTestnet {
    const { document, createdAtMs, revision, lastGeneration, origin } = this.#state
    const all = this.generations
    const isPaired = ({ state: { network } }: Generation): boolean =>
      this.find(network.predecessor) !== undefined ||
      all.some(({ state }) => state.network.predecessor?.generation === network.generation)
    const generations = all.map((each) => each.observe(document.metadata.name, isPaired(each)))
    return {
      generations,
      ageMs: Date.now() - createdAtMs,
      launchedAtMs: createdAtMs,
      idleMs,
      revision,
      lastGeneration,
      origin,
    }
  }

  /**
   * Carries out one planned action on a local testnet, such as creating a network. It is
   * idempotent.
   */
  async carryOut(action: Action): Promise<void> {
    console.log(
      `${new Date().toISOString()} ${action.kind} ${'shard' in action ? action.shard.name : action.network.testnet}`,
    )
    switch (action.kind) {
      case 'createNetwork':
        return this.#createNetwork(action.network)
      case 'applyShard':
        return this.#applyShard(action.shard)
      case 'recordAttempt':
        return this.#recordAttempt(action.network, action.record)
      case 'requestDrain':
        return this.#requestDrain(action.shard.network, action.request)
      case 'removeShard':
        return this.#removeShard(action.shard)
      case 'removeNetwork':
        return this.#removeNetwork(action.network, action.data)
    }
  }

  /** Initialises and starts every validator that should run. Returns when the next start is due. */
  async driveValidators(): Promise<number> {
    const sets = this.generations.flatMap(({ state, sets: own }) => (state.isEnding ? [] : own))
    const nowMs = performance.now()
    const plans = sets.map((set) => ({ set, plan: set.planNextSteps(nowMs) }))
    const steps = plans.flatMap(({ set, plan }) => plan.actions.map((action) => ({ set, action })))
    const due = steps.filter(({ action }) => action.kind === 'startValidator')
    const starts = this.#limitStandbyStarts(due, nowMs)
    await Promise.all(starts.map(({ set, action }) => this.#restore(set, action.validator)))
    const activations = steps.filter(({ action }) => action.kind === 'initialiseValidator')
    // A dense process loads its code meanwhile.
    if (!this.#isStopping) for (const { set } of activations) set.warmUp()
    if (activations.length > 0)
      await this.#initialise(
        activations.map(({ set, action }) => ({ set, seat: action.validator })),
      )
    for (const { set, action } of starts) {
      if (!this.#isStopping) set.start(action.validator.validator)
    }
    if (starts.length > 0) this.#save()
    for (const { action } of starts)
      console.log(`${new Date().toISOString()} started ${action.validator.name}`)
    const deferredMs = starts.length < due.length ? nowMs + LOADING_MS_MAX : Infinity
    return Math.min(deferredMs, ...plans.map(({ plan }) => plan.wakeAtMs))
  }

  /**
   * Limits the starting validator processes of a successor to the number of cores, and to half of
   * it while the network that still serves has transactions, which they would starve. Returns the
   * starts that may take place now.
   */
  #limitStandbyStarts<Start extends { readonly set: ValidatorSet }>(
    starts: readonly Start[],
    nowMs: number,
  ): readonly Start[] {
    if (this.#state.mode === 'dense') return starts
    const standby = this.generations
      .filter(({ state }) => state.attempt === undefined && this.find(state.network.predecessor))
      .flatMap(({ sets }) => sets)
    const loading = standby.reduce((sum, set) => sum + set.countLoading(nowMs - LOADING_MS_MAX), 0)
    const serving = this.generations
      .flatMap(({ sets }) => sets)
      .filter((set) => !standby.includes(set))
    const share = serving.every((set) => set.isIdle) ? 1 : 0.5
    let free = Math.ceil(share * availableParallelism()) - loading
    return starts.filter(({ set }) => !standby.includes(set) || free-- > 0)
  }

  /**
   * Polls the validators whose status matters now, and drives a ceremony, key registrations or a
   * drain. It waits for no answer.
   * @returns whether it should be called again soon.
   */
  watch(resharding: Resharding | null): boolean {
    let isWatching = resharding !== null
    for (const generation of this.generations) {
      const { network, isEnding } = generation.state
      if (isEnding) continue
      // A predecessor whose drain is decided has nothing more to report.
      const isDone =
        resharding?.phase === 'starting' && resharding.from.generation === network.generation
      const isAwaited = resharding !== null && !isDone
      const isStandby = resharding?.phase === 'standby'
      for (const set of generation.sets) isWatching = set.probe(isAwaited, isStandby) || isWatching
      isWatching = generation.driveCeremony() || isWatching
      isWatching = generation.driveRegistrations() || isWatching
      generation.driveDrain(this.#state.drainTimeoutMs)
    }
    return isWatching
  }

  /** Records the pause and the inherited state of a successor, when it first serves. */
  recordHandover(network: NetworkPlan): void {
    const serving = this.find(network)
    if (network.predecessor === undefined || serving === undefined) return
    if (serving.state.handover !== undefined) return
    serving.state.handover = serving.summariseHandover()
    this.#save()
  }

  /**
   * Replaces each port of a validator that another program has bound while the testnet was stopped.
   * It must be called before `rebuildDerivedFiles`, which writes the new ports.
   */
  async replaceTakenPorts(): Promise<void> {
    for (const set of this.generations.flatMap(({ sets }) => sets))
      for (const seat of set.state.validators) await this.#replaceSeatPorts(seat)
  }

  /**
   * Brings the files that follow from the state up to date: the table of accounts, configurations
   * and address books. It must be called before any validator starts.
   */
  async rebuildDerivedFiles(): Promise<void> {
    const { folder, cacheFolder } = this.#options
    const testnet = this.#state.document.metadata.name
    for (const { network } of this.#state.predecessors) await relinkAccountTable(folder, network)
    for (const { state, sets } of this.generations) {
      await restoreAccountTable(folder, cacheFolder, { testnet, ...state.network })
      const predecessor = this.find(state.network.predecessor)?.state
      if (predecessor !== undefined)
        await writePredecessorAddressBook(folder, state.network, predecessor.sets)
      for (const set of sets) await this.#writeConfigFiles(set.plan, set.state)
      await this.#writeAddressBook(state.network, state.sets)
    }
    this.#save()
  }

  /** Stops all validators. None is started afterwards. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all(this.generations.flatMap(({ sets }) => sets).map((set) => set.stop()))
    this.#save()
  }

  async #createNetwork(network: NetworkPlan): Promise<void> {
    const { folder, cacheFolder } = this.#options
    const { genesis, placement } = this.#state.document.spec
    const regions = resolveRegions(placement)
    const root = generationFolder(folder, network)
    // Files of a retained or half-made generation that the state does not list are moved aside, so
    // that they never mix with the new one.
    if (listShardnetFiles(root, GENERATION_FILES).length > 0)
      await rename(root, `${root}.kept-${Date.now()}`)
    const first = { origin: this.#originOf(network), alloc: genesis.evm?.alloc }
    const onAccounts = (accounts: number) => void (this.derivedAccounts = accounts)
    const created = await createNetwork(folder, cacheFolder, network, {
      ...first,
      onAccounts,
    }).finally(() => (this.derivedAccounts = undefined))
    const predecessor = this.find(network.predecessor)
    if (predecessor !== undefined)
      await writePredecessorAddressBook(folder, network, predecessor.state.sets)
    const { testnet: _, ...shared } = network
    this.#state.generations.push({
      network: shared,
      overridden: listOverriddenFields(this.#state.document, network),
      ...(regions && { regions }),
      ...created,
      sets: [],
      isEnding: false,
    })
    this.#state.lastGeneration = network.generation
    this.#save()
  }

  async #applyShard(shard: ShardPlan): Promise<void> {
    const { state: generation, sets } = this.#requireGeneration(shard.network)
    const known = sets.find((each) => placementKey(each.plan) === placementKey(shard))?.state
    const object = toShardObject(shard)
    const validators = known?.validators ?? (await this.#newSeats(shard))
    const set = { object, validators }
    const all = [...generation.sets.filter((each) => each !== known), set]
    // The files come first: a set that is saved in the state is started, and not applied again.
    await this.#writeConfigFiles(shard, set)
    await this.#writeAddressBook(shard.network, all)
    const before = this.find(shard.network.predecessor)?.state
    if (before !== undefined)
      await writeAddressBook(this.#options.folder, before.network, before.sets, all)
    if (known === undefined) generation.sets.push(set)
    else known.object = object
    this.#save()
  }

  #writeConfigFiles(shard: ShardPlan, set: SetState): Promise<void> {
    const { regions } = this.#requireGeneration(shard.network).state
    const origin = this.#originOf(shard.network)
    return writeValidatorConfigFiles(this.#options.folder, { regions, origin }, shard, set)
  }

  #writeAddressBook(own: GenerationState['network'], sets: readonly SetState[]): Promise<void> {
    const successor = this.#state.generations.findLast(
      ({ network }) => network.predecessor?.generation === own.generation,
    )
    return writeAddressBook(this.#options.folder, own, sets, successor?.sets ?? [])
  }

  #recordAttempt(network: NetworkPlan, record: AttemptRecord): void {
    const { state } = this.#requireGeneration(network)
    const { attempt } = state
    state.attempt = record
    try {
      this.#save()
    } catch (error) {
      // The next plan would have a request signed for a record that is not on the disk.
      state.attempt = attempt
      throw error
    }
  }

  async #requestDrain(network: NetworkPlan, request: DrainRequest | null): Promise<void> {
    const { state } = this.#requireGeneration(network)
    const { signed } = state
    if (request === null) state.signed = undefined
    else if (signed?.request.attempt === request.attempt) state.signed = { ...signed, request }
    else state.signed = await signDrainRequest(this.#options.folder.secretFile, state, request)
    this.#save()
  }

  async #newSeats(shard: ShardPlan): Promise<SetState['validators']> {
    const { start, count } = shard.ordinals
    const ports = await this.#newPorts(3 * count)
    const pickPort = (index: number) => must(ports[index], 'each validator has three ports')
    return Array.from({ length: count }, (_, index) => ({
      validator: start + index,
      p2pPort: pickPort(2 * index),
      httpPort: pickPort(2 * index + 1),
      adminPort: pickPort(2 * count + index),
      isActivated: shard.network.keys === 'Distributed',
      process: null,
      restarts: 0,
    }))
  }

  async #replaceSeatPorts(seat: SetState['validators'][number]): Promise<void> {
    for (const kind of ['p2pPort', 'httpPort', 'adminPort'] as const) {
      if (await isPortFree(seat[kind])) continue
      seat[kind] = must((await this.#newPorts(1))[0], 'one port was asked for')
    }
  }

  #newPorts(count: number): Promise<number[]> {
    const rpcPort = splitAddress(this.#state.rpcNode.listen)?.port ?? 0
    const taken = new Set([...listPorts(this.#state), rpcPort])
    return findFreePorts(count, this.#options.folder.root, taken)
  }

  /**
   * Restores a validator's missing files. A failure is only logged: the validator then names its
   * missing file, and the others start.
   */
  async #restore({ plan, state }: ValidatorSet, id: { validator: number }): Promise<void> {
    const seat = must(
      state.validators.find(({ validator }) => validator === id.validator),
      'a set has the validators of its plan',
    )
    const generation = {
      ...this.#requireGeneration(plan.network).state,
      origin: this.#originOf(plan.network),
    }
    await restoreValidatorFiles(this.#options.folder, generation, plan, seat).catch(console.error)
  }

  async #initialise(
    activations: readonly { set: ValidatorSet; seat: { validator: number } }[],
  ): Promise<void> {
    const files = activations.map(({ set, seat }) => set.filesOf(seat.validator))
    // Any data here is left from an initialisation that failed half-way. No validator ever ran on
    // it, since the activation is saved before a first start.
    for (const { dataDirectory } of files) removeShardnetFiles(dataDirectory, DATA_FILES)
    try {
      await activateValidators(files.map(({ configFile }) => configFile))
    } catch (error) {
      const reason = errorMessage(error)
      throw new LocalError('launchFailed', `The validators could not be initialised: ${reason}`)
    }
    for (const { set, seat } of activations) set.markActivated(seat.validator)
    this.#save()
  }

  async #removeShard(shard: ShardPlan): Promise<void> {
    const { state: generation, sets } = this.#requireGeneration(shard.network)
    const set = sets.find((each) => placementKey(each.plan) === placementKey(shard))
    if (set === undefined) return
    generation.isEnding = true
    this.#save()
    await set.stop()
    generation.sets.splice(generation.sets.indexOf(set.state), 1)
    this.#save()
  }

  /**
   * Removes a generation. Its files stay while another descends from it, since the audit reads
   * them.
   */
  async #removeNetwork(network: NetworkPlan, data: 'Delete' | 'Retain'): Promise<void> {
    const { folder } = this.#options
    const { state: removed, ceremonyStep } = this.#requireGeneration(network)
    await ceremonyStep
    const staying = this.#state.generations.filter((each) => each !== removed)
    const successors = staying.filter(
      (each) => each.network.predecessor?.generation === network.generation,
    )
    // The removed generation's ports are free for a later one.
    for (const each of successors) await writePredecessorAddressBook(folder, each.network, [])
    const needed = new Set(staying.map((each) => each.network.predecessor?.generation))
    const predecessors: TestnetState['predecessors'] = []
    const past = [...this.#state.predecessors, removed]
    for (const each of past.toSorted((a, b) => b.network.generation - a.network.generation)) {
      if (needed.has(each.network.generation)) {
        needed.add(each.network.predecessor?.generation)
        predecessors.unshift({ network: each.network, networkId: each.networkId })
      } else if (data === 'Delete') {
        removeShardnetFiles(generationFolder(folder, each.network), GENERATION_FILES)
      }
    }
    Object.assign(this.#state, { generations: staying, predecessors })
    this.#save()
  }

  /** The snapshots that a generation begins with. Only the first can have any. */
  #originOf({ generation }: NetworkPlan): TestnetState['origin'] {
    return generation === 1 ? this.#state.origin : undefined
  }

  #requireGeneration(network: NetworkPlan): Generation {
    const found = this.find(network)
    if (found !== undefined) return found
    throw new LocalError(
      'damagedState',
      `There is no generation ${network.generation} of ${network.testnet}.`,
    )
  }

  #save(): void {
    saveTestnetState(this.#options.folder.stateFile, this.#state)
  }
}

/** Lists the ports of all validators of a testnet, running or not. */
function listPorts(state: TestnetState): readonly number[] {
  const seats = state.generations.flatMap((each) => each.sets).flatMap((set) => set.validators)
  return seats.flatMap(({ p2pPort, httpPort, adminPort }) => [p2pPort, httpPort, adminPort])
}
