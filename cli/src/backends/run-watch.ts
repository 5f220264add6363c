/**
 * The events of a load on a testnet of this machine. It sends the LoadTest's faults to the
 * supervisor, polls the supervisor's status, and keeps a timeline of it with the code that the
 * operator uses in a cluster.
 */
import type { LoadFigures, Target, TestnetEvent } from '@shardnet/load-generator'
import { durationMs } from '@shardnet/load-generator/schema'
import type { FaultPlan } from '@shardnet/operator/api'
import {
  clearFaults,
  type FaultStatus,
  listLocalFaults,
  LocalError,
  scheduleLocalFaults,
  fetchLocalStatus,
  type TestnetStatus,
} from '@shardnet/operator/local'
import {
  collectLoadRunEvents,
  type Observation,
  type SeenFault,
  type Timeline,
  extendLoadTimeline,
} from '@shardnet/operator/plan'
import { isDeepStrictEqual } from 'node:util'
import { validatorNameToId } from '../arguments/typed-validator.ts'
import { throwIfProblems } from '../process/input-error.ts'
import { resolveLocalPaths } from '../process/place.ts'
import { listLoadTargets } from '../testnet/load-network.ts'
import {
  checkPlannedChanges,
  type PlannedChanges,
  PlannedReshardings,
} from './planned-reshardings.ts'

const POLL_EVERY_MS = 500
/**
 * The `subject` of the timeline event that says that the testnet was taken down during the load.
 */
const SUPERVISOR = 'supervisor'

/** Makes the faults and reshardings of one load, and records what happens to its testnet. */
export class RunWatch implements Disposable {
  readonly #first: TestnetStatus
  readonly #faults: readonly FaultPlan[]
  readonly #reshardings: PlannedReshardings
  /** The ids of the faults that were scheduled, each at the index of its plan. */
  readonly #ids: string[] = []
  readonly #readStatus: () => Promise<TestnetStatus>
  readonly #timer: NodeJS.Timeout
  /** The ends of the RPC node, which the supervisor's status shows as a change of its process. */
  readonly #rpcNodeEnds: TestnetEvent[] = []
  #rpcNodePid: number | null
  #timeline: Timeline
  #injection: Promise<unknown> | null = null
  #polling: Promise<unknown> | null = null

  /**
   * Starts polling a testnet's status, to record its events during a load.
   * @throws {InputError} when the testnet lacks the validators that the faults select.
   */
  constructor(
    status: TestnetStatus,
    changes: PlannedChanges,
    readStatus = () => fetchLocalStatus(resolveLocalPaths(), status.name),
  ) {
    throwIfProblems(
      checkPlannedChanges(changes, status.network ?? { shards: 0, validatorsPerShard: 0 }),
    )
    this.#first = status
    this.#rpcNodePid = status.rpcNode?.pid ?? null
    this.#faults = changes.faults
    this.#reshardings = new PlannedReshardings(changes)
    this.#readStatus = readStatus
    this.#timeline = extendLoadTimeline(
      undefined,
      buildTimelineObservation(status, status, [], Date.now()),
    )
    this.#timer = setInterval(() => {
      // A busy supervisor is asked again, and `events` reports one that stays silent.
      this.#polling ??= this.#observe()
        .catch(() => undefined)
        .finally(() => (this.#polling = null))
    }, POLL_EVERY_MS)
  }

  /** Takes the load's elapsed time. The first call sets its faults and reshardings going. */
  onElapsed(elapsedMs: number): void {
    if (this.#injection !== null) return
    this.#injection = Promise.resolve()
    void this.#reshardings.run(this.#first.document, elapsedMs, (indexes, atMs) => {
      this.#injection = Promise.all([this.#injection, this.#inject(indexes, atMs)])
      this.#injection.catch(() => undefined) // Told by events().
    })
  }

  async #inject(indexes: readonly number[], elapsedMs: number): Promise<void> {
    if (indexes.length === 0) return
    const due = rebaseFaultTimes(
      this.#faults.filter((_, index) => indexes.includes(index)),
      elapsedMs,
    )
    const scheduled = await scheduleLocalFaults(resolveLocalPaths(), this.#first.name, due)
    for (const [at, index] of indexes.entries()) this.#ids[index] = scheduled[at]?.id ?? ''
  }

  /** Lists the validators that no fault affects now; none if their supervisor does not answer. */
  async listUnfaulted(): Promise<readonly Target[]> {
    try {
      const { validators, faults } = await this.#readStatus()
      const active = faults.filter(({ state }) => state === 'active')
      const held = new Set(active.flatMap(({ targets }) => targets))
      return listLoadTargets({ validators: validators.filter(({ name }) => !held.has(name)) })
    } catch (error) {
      if (error instanceof LocalError) return [] // Told by events().
      throw error
    }
  }

  /**
   * Observes a testnet a last time after a load, clears the remaining faults, and returns all
   * events of the load's timeline.
   */
  async events(load: LoadFigures): Promise<readonly TestnetEvent[]> {
    clearInterval(this.#timer)
    const failures = [...this.#reshardings.end(load)]
    await this.#polling
    const { name } = this.#first
    let faults = { planned: [] as readonly FaultPlan[], seen: [] as readonly SeenFault[] }
    try {
      const seen = await this.#observe(() => listLocalFaults(resolveLocalPaths(), name))
      await this.#injection
      if (seen !== null && (this.#injection !== null || !load.interrupted)) {
        faults = { planned: this.#faults, seen }
        for (const id of this.#ids.filter(Boolean)) await clearFaults(resolveLocalPaths(), name, id)
      }
    } catch (error) {
      if (!(error instanceof LocalError)) throw error
      const text = `What happened to the testnet during the load is unknown: ${error.message}`
      if (!load.interrupted)
        failures.push({ kind: 'gap', from: load.startedAt, text, deviation: true })
    }
    // Ctrl-C may have reached the testnet too.
    const events = this.#timeline.events.filter(
      ({ subject }) => subject !== SUPERVISOR || !load.interrupted,
    )
    return [
      ...collectLoadRunEvents({ ...this.#timeline, events }, faults, load),
      ...this.#rpcNodeEnds,
      ...failures,
    ]
  }

  [Symbol.dispose](): void {
    this.#reshardings[Symbol.dispose]()
    clearInterval(this.#timer)
  }

  /**
   * Adds the testnet's present status to the load's timeline of events. Returns the load's faults;
   * null if their supervisor is gone.
   */
  async #observe(
    allFaults?: () => Promise<readonly FaultStatus[]>,
  ): Promise<readonly SeenFault[] | null> {
    // A slow answer is dated at the time of the request, which may still be in the run.
    const nowMs = Date.now()
    const status = await this.#readStatus()
    const isRunning = isDeepStrictEqual(status.supervisor, this.#first.supervisor)
    if (isRunning) this.#observeRpcNode(status, nowMs)
    const known = isRunning && allFaults ? await allFaults() : status.faults
    await this.#injection?.catch(() => undefined)
    const faults = known.map((fault) => buildTimelineFault(fault, this.#ids))
    this.#timeline = extendLoadTimeline(
      this.#timeline,
      buildTimelineObservation(this.#first, status, faults, nowMs),
    )
    return isRunning ? faults : null
  }

  #observeRpcNode({ rpcNode }: TestnetStatus, nowMs: number): void {
    const pid = this.#rpcNodePid
    this.#rpcNodePid = rpcNode?.pid ?? null
    // A supervisor that stops its RPC node gives no reason.
    if (pid === null || pid === this.#rpcNodePid || !rpcNode?.lastEnd) return
    const from = new Date(nowMs).toISOString()
    const text = `it exited (${rpcNode.lastEnd})`
    this.#rpcNodeEnds.push({ kind: 'restart', process: 'rpcNode', from, until: from, text })
  }
}

/**
 * Shifts the start times of a load's faults so that they count from now, `elapsedMs` into the load.
 */
export function rebaseFaultTimes(
  faults: readonly FaultPlan[],
  elapsedMs: number,
): readonly FaultPlan[] {
  return faults.map(({ at, ...rest }) => {
    const leftMs = Math.round(durationMs(at ?? '') - elapsedMs)
    return leftMs > 0 ? { ...rest, at: `${leftMs}ms` } : rest
  })
}

/**
 * Converts a supervisor's status into an observation for a load's timeline of events. `first` is
 * the status before the load, against which unplanned changes are found.
 */
export function buildTimelineObservation(
  first: TestnetStatus,
  status: TestnetStatus,
  faults: readonly SeenFault[],
  nowMs: number,
): Observation {
  const deviation = (subject: string, text: string) => {
    const from = new Date(nowMs).toISOString()
    return { kind: 'note', subject, from, text, deviation: true } as const
  }
  const current = !isSameOrSuccessor(first.networkId, status.networkId, status)
    ? [deviation('ledger', 'The testnet was replaced during the load by one with an empty ledger')]
    : !isDeepStrictEqual(first.supervisor, status.supervisor)
      ? [
          deviation(
            SUPERVISOR,
            'The testnet was taken down, or its supervisor exited, during the load',
          ),
        ]
      : !isDeepStrictEqual(first.regions, status.regions)
        ? [
            deviation(
              'regions',
              'The regions were changed during the load, which keeps the delays that it began with',
            ),
          ]
        : []
  const validators = [...status.validators, ...status.otherValidators].map(
    ({ name, shard, validator, upAtMs, exitedAtMs, lastEnd, wasKilled }) => {
      const id = { name, shard, validator }
      if (exitedAtMs === undefined) return { ...id, isReady: true, changedMs: null, exits: [] }
      const kind = wasKilled === true ? 'outage' : 'restart'
      const exits = [{ kind, atMs: exitedAtMs, text: `exited (${lastEnd})` } as const]
      return { ...id, isReady: upAtMs !== null, changedMs: upAtMs ?? exitedAtMs, exits }
    },
  )
  const { spec } = status.document
  const generation = status.network?.generation ?? 0
  return { observer: 'local', nowMs, spec, revision: 0, generation, validators, faults, current }
}

function isSameOrSuccessor(
  first: string | null,
  id: string | null,
  status: TestnetStatus,
): boolean {
  if (id === first) return true
  const network = status.generations.find(({ networkId }) => networkId === id)?.network
  const predecessor = network?.predecessor?.networkId
  return predecessor !== undefined && isSameOrSuccessor(first, predecessor, status)
}

/**
 * Converts a supervisor's status of a fault into the form that a load's timeline of events records.
 * @param ids the ids of the LoadTest's faults, in their order.
 */
export function buildTimelineFault(status: FaultStatus, ids: readonly string[]): SeenFault {
  const { id, fault: plan, selected, state, appliedAtMs, endedAtMs, notes } = status
  const targets = status.targets.map(validatorNameToId)
  const course = {
    selected,
    hit: targets.length,
    targets,
    whom: targets.join(', '),
    startMs: appliedAtMs ?? undefined,
    endMs: endedAtMs ?? undefined,
    notes: state === 'cleared' ? [...notes, 'it was cleared'] : notes,
  }
  return { name: id, id, plan, index: ids.includes(id) ? ids.indexOf(id) : null, course }
}
