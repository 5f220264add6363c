import type { Answer, History } from '@shardnet/node/observe'
import type { TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'

/** All that was seen of a local testnet at one moment. */
export interface Observation {
  readonly status: TestnetStatus
  /** `silent`: it runs and does not answer. `died`: it ended without being told to. */
  readonly supervisor: 'answers' | 'silent' | 'died' | 'stopped'
  /** The polls of the validators, by name. One that was not asked has no entry. */
  readonly histories: ReadonlyMap<string, History>
  /** Absent where each validator's id is its seat. */
  readonly seats?: Seats | undefined
  readonly nowMs: number
}

/** The committees of a testnet with drawn seats, as names of validators by shard and seat. */
export interface Seats {
  /** The number of the newest configuration. */
  readonly configuration: number
  readonly committees: readonly (readonly string[])[]
  /** The committees of the previous configuration, the only other one that a shard can be in. */
  readonly before: readonly (readonly string[])[]
}

/** The newest configuration of a testnet, its committees, and what the next one waits for. */
export interface ReconfigurationStatus extends Omit<Seats, 'before'> {
  /** What the next configuration waits for. */
  readonly message: string
}

/** What a validator answered just now; undefined if it did not. */
export function answerOf(
  { histories }: Pick<Observation, 'histories'>,
  name: string,
): Answer | undefined {
  const history = histories.get(name)
  return history?.misses === 0 ? history.last?.answer : undefined
}

/** The validators that a shard depends on now. */
export function currentMembers(seen: Observation, shard: number): readonly ValidatorStatus[] {
  const { status, seats } = seen
  if (seats === undefined) return status.validators.filter((each) => each.shard === shard)
  const isBehind = (furthestIn(seen, shard)?.configuration ?? Infinity) < seats.configuration
  const names = new Set((isBehind ? seats.before : seats.committees)[shard])
  return status.validators.filter(({ name }) => names.has(name))
}

/** The reconfiguration status; null for a testnet in which each validator's id is its seat. */
export function reconfigurationOf(
  seen: Observation,
  isReferenceCommitting: boolean,
): ReconfigurationStatus | null {
  if (seen.seats === undefined) return null
  const { configuration, committees } = seen.seats
  const message = waitingText(furthestIn(seen, 0), isReferenceCommitting)
  return { configuration, committees, message }
}

function waitingText(answer: Answer | undefined, isCommitting: boolean): string {
  if (!answer?.reconfiguration) return 'No member of shard 0 reports on the next configuration.'
  const { waitsFor, isDrawing } = answer.reconfiguration
  if ((answer.drain?.round ?? 'open') !== 'open')
    return 'Committees do not change during a resharding.'
  if (!isCommitting) return 'The next configuration waits for shard 0 to commit.'
  const committees = waitsFor.length === 1 ? 'committee of shard' : 'committees of shards'
  if (waitsFor.length > 0)
    return `The next configuration waits for a block of the new ${committees} ${waitsFor.join(', ')}.`
  return isDrawing
    ? 'Shard 0 is drawing the next configuration.'
    : 'The next configuration is not due yet.'
}

function furthestIn(seen: Observation, shard: number): Answer | undefined {
  return seen.status.validators
    .flatMap(({ name }) => answerOf(seen, name) ?? [])
    .filter((answer) => answer.shard === shard && answer.notReadyCode !== 'joining')
    .toSorted((a, b) => a.configuration - b.configuration || a.committedHeight - b.committedHeight)
    .at(-1)
}
