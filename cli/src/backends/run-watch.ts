/**
 * The events of a load on a testnet of this machine. It hands the LoadTest's faults to the
 * supervisor, polls the supervisor's status, and keeps a timeline of it with the code that the
 * operator uses in a cluster.
 */
import type { LoadFigures, TestnetEvent } from '@shardnet/load-generator'
import { durationMs } from '@shardnet/load-generator/schema'
import type { FaultPlan } from '@shardnet/operator/api'
import {
  clearFaults,
  type FaultStatus,
  faultsOf,
  LocalError,
  putFaults,
  statusOf,
  type TestnetStatus,
} from '@shardnet/operator/local'
import {
  eventsOfRun,
  type Observation,
  type SeenFault,
  type Timeline,
  timelineAfter,
} from '@shardnet/operator/plan'
import { isDeepStrictEqual } from 'node:util'
import { faultProblems } from '../arguments/load-input.ts'
import { idOfName } from '../arguments/typed-validator.ts'
import { refuse } from '../process/input-error.ts'
import { localPlace } from '../process/place.ts'

const POLL_EVERY_MS = 500
/** The subject of the deviation that the testnet was taken down. */
const SUPERVISOR = 'supervisor'

/** Injects the faults of one load, and records what happens to its testnet. */
export class RunWatch implements Disposable {
  readonly #first: TestnetStatus
  readonly #faults: readonly FaultPlan[]
  readonly #readStatus: () => Promise<TestnetStatus>
  readonly #timer: NodeJS.Timeout
  /** When each successor was first seen, on the run's clock. */
  readonly #successorsSeenMs = new Map<number, number>()
  #timeline: Timeline
  #elapsedMs = 0
  #injection: Promise<readonly FaultStatus[]> | null = null
  #polling: Promise<unknown> | null = null

  /** @throws {InputError} when the testnet has no such validators as the faults select. */
  constructor(
    status: TestnetStatus,
    faults: readonly FaultPlan[],
    readStatus = () => statusOf(localPlace(), status.name),
  ) {
    refuse(faultProblems(faults, status.network ?? { shards: 0, validatorsPerShard: 0 }))
    this.#first = status
    this.#faults = faults
    this.#readStatus = readStatus
    this.#timeline = timelineAfter(undefined, observationOf(status, status, [], Date.now()))
    this.#timer = setInterval(() => {
      // A supervisor that is busy is asked again, and one that stays silent is told by `events`.
      this.#polling ??= this.#look()
        .catch(() => undefined)
        .finally(() => (this.#polling = null))
    }, POLL_EVERY_MS)
  }

  /** When the validators of each successor network were started, on the run's clock. */
  readonly standbyStartsMs = (): readonly number[] => [...this.#successorsSeenMs.values()]

  /** Takes the load's elapsed time. The first call has the supervisor schedule all faults. */
  at(elapsedMs: number): void {
    this.#elapsedMs = elapsedMs
    if (this.#faults.length === 0 || this.#injection !== null) return
    const due = faultsFrom(this.#faults, elapsedMs)
    this.#injection = putFaults(localPlace(), this.#first.name, due)
    this.#injection.catch(() => undefined) // Told by events().
  }

  /** Looks at the testnet a last time, ends what is left of the faults, and returns all events. */
  async events(load: LoadFigures): Promise<readonly TestnetEvent[]> {
    clearInterval(this.#timer)
    await this.#polling
    const { name } = this.#first
    let faults = { planned: [] as readonly FaultPlan[], seen: [] as readonly SeenFault[] }
    const failures: TestnetEvent[] = []
    try {
      const seen = await this.#look(() => faultsOf(localPlace(), name))
      const own = await this.#injection
      if (seen !== null && (own !== null || !load.interrupted)) {
        faults = { planned: this.#faults, seen }
        for (const { id } of own ?? []) await clearFaults(localPlace(), name, id)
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
    return [...eventsOfRun({ ...this.#timeline, events }, faults, load), ...failures]
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  /** Adds an observation to the timeline. Returns its faults; null if their supervisor is gone. */
  async #look(
    allFaults?: () => Promise<readonly FaultStatus[]>,
  ): Promise<readonly SeenFault[] | null> {
    // What a slow answer tells is put at the time of the question, which may still be in the run.
    const nowMs = Date.now()
    const status = await this.#readStatus()
    for (const { generation } of status.otherValidators) {
      const isNew = generation > (status.network?.generation ?? 0)
      if (isNew && !this.#successorsSeenMs.has(generation))
        this.#successorsSeenMs.set(generation, this.#elapsedMs)
    }
    const isRunning = isDeepStrictEqual(status.supervisor, this.#first.supervisor)
    const known = isRunning && allFaults ? await allFaults() : status.faults
    const ids = (await this.#injection?.catch(() => []))?.map(({ id }) => id) ?? []
    const faults = known.map((fault) => seenFaultOf(fault, ids))
    this.#timeline = timelineAfter(
      this.#timeline,
      observationOf(this.#first, status, faults, nowMs),
    )
    return isRunning ? faults : null
  }
}

/** The faults of a load that has run for `elapsedMs`, with times that count from now. */
export function faultsFrom(faults: readonly FaultPlan[], elapsedMs: number): readonly FaultPlan[] {
  return faults.map(({ at, ...rest }) => {
    const leftMs = Math.round(durationMs(at ?? '') - elapsedMs)
    return leftMs > 0 ? { ...rest, at: `${leftMs}ms` } : rest
  })
}

/** What a supervisor's status shows of a testnet whose status was `first` before its load. */
export function observationOf(
  first: TestnetStatus,
  status: TestnetStatus,
  faults: readonly SeenFault[],
  nowMs: number,
): Observation {
  const deviation = (subject: string, text: string) => {
    const from = new Date(nowMs).toISOString()
    return { kind: 'note', subject, from, text, deviation: true } as const
  }
  const current = !isHeirOf(first.networkId, status.networkId, status)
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
    ({ name, upAtMs, exitedAtMs, lastEnd, wasKilled }) => {
      if (exitedAtMs === undefined) return { name, isReady: true, changedMs: null, exits: [] }
      const kind = wasKilled === true ? 'outage' : 'restart'
      const exits = [{ kind, atMs: exitedAtMs, text: `exited (${lastEnd})` } as const]
      return { name, isReady: upAtMs !== null, changedMs: upAtMs ?? exitedAtMs, exits }
    },
  )
  const { spec } = status.document
  const generation = status.network?.generation ?? 0
  return { observer: 'local', nowMs, spec, revision: 0, generation, validators, faults, current }
}

function isHeirOf(first: string | null, id: string | null, status: TestnetStatus): boolean {
  if (id === first) return true
  const network = status.generations.find(({ networkId }) => networkId === id)?.network
  const predecessor = network?.predecessor?.networkId
  return predecessor !== undefined && isHeirOf(first, predecessor, status)
}

/** @param ids those of the LoadTest's faults, in their order. */
export function seenFaultOf(status: FaultStatus, ids: readonly string[]): SeenFault {
  const { id, fault: plan, selected, state, appliedAtMs, endedAtMs, notes } = status
  const targets = status.targets.map(idOfName)
  const course = {
    ...{ selected, hit: targets.length, targets, whom: targets.join(', ') },
    ...{ startMs: appliedAtMs ?? undefined, endMs: endedAtMs ?? undefined },
    notes: state === 'cleared' ? [...notes, 'it was cleared'] : notes,
  }
  return { name: id, id, plan, index: ids.includes(id) ? ids.indexOf(id) : null, course }
}
