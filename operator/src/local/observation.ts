import type { RpcReply } from '@shardnet/client/rpc'
import type { TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'

/** What a validator answered just now. */
export type ValidatorAnswer = Pick<
  RpcReply<'shardnet_status'>,
  | 'committedHeight'
  | 'commitTimesMs'
  | 'epoch'
  | 'votesFromEpoch'
  | 'disk'
  | 'cpuWait'
  | 'notReady'
  | 'accounts'
  | 'drain'
  | 'standby'
  | 'shard'
  | 'validator'
  | 'configuration'
  | 'reconfiguration'
>

/** All that was seen of a local testnet at one moment. */
export interface Observation {
  readonly status: TestnetStatus
  /** `silent`: it runs and does not answer. `died`: it ended without being told to. */
  readonly supervisor: 'answers' | 'silent' | 'died' | 'stopped'
  /** The validators' answers by name. One that did not answer has no entry. */
  readonly answers: ReadonlyMap<string, ValidatorAnswer>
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

/** The validators that a shard depends on now, without those that answer from another shard. */
export function currentMembers(seen: Observation, shard: number): readonly ValidatorStatus[] {
  const { status, seats, answers } = seen
  if (seats === undefined) return status.validators.filter((each) => each.shard === shard)
  const isBehind = (furthestIn(seen, shard)?.configuration ?? Infinity) < seats.configuration
  const names = new Set((isBehind ? seats.before : seats.committees)[shard])
  return status.validators.filter(
    ({ name }) => names.has(name) && (answers.get(name)?.shard ?? shard) === shard,
  )
}

/** Whether a validator is still fetching the state of its new seat. */
export function isMoving({ configuration, notReady }: ValidatorAnswer): boolean {
  return configuration > 0 && notReady?.startsWith('joining') === true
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

function waitingText(answer: ValidatorAnswer | undefined, isCommitting: boolean): string {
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

function furthestIn({ status, answers }: Observation, shard: number): ValidatorAnswer | undefined {
  return status.validators
    .flatMap(({ name }) => answers.get(name) ?? [])
    .filter((answer) => answer.shard === shard && !isMoving(answer))
    .toSorted((a, b) => a.configuration - b.configuration || a.committedHeight - b.committedHeight)
    .at(-1)
}
