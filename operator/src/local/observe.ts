import type { Answer } from '@shardnet/node/observe'
import type { Seat } from '@shardnet/protocol/wire'
import { basename, dirname } from 'node:path'
import { hasDrawnSeats } from '../plan/network/network-plan.ts'
import { isFolderLockAbandoned } from './state/claim.ts'
import { fetchPollHistories } from './state/control.ts'
import { buildStoppedStatus } from './network/describe-testnet.ts'
import {
  type Health,
  judgeLocalHealth,
  type ValidatorHealth,
  createValidatorHealthJudge,
} from './health.ts'
import { LocalError } from './state/local-error.ts'
import type { LocalPlace } from './state/local-place.ts'
import { findLatestAnswer, type Observation } from './observation.ts'
import { loadCommitteeSeats } from './seats.ts'
import { requireTestnetFolder, fetchLocalStatus } from './take-down.ts'
import { testnetFolder } from './state/testnet-folder.ts'
import { loadTestnetState } from './state/testnet-state.ts'
import type { TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'

/**
 * A validator's process status with its live RPC answer. The answer's fields are null if it did not
 * respond.
 */
export type ObservedValidator = Omit<ValidatorStatus, 'state'> & {
  readonly state: ValidatorHealth
  readonly height: number | null
  /**
   * The validator's current shard and index: as it reported them, or else from the newest
   * configuration, or else those of its id.
   */
  readonly seat: Seat
} & { readonly [Field in AnsweredField]: Answer[Field] | null }

type AnsweredField =
  | 'epoch'
  | 'votesFromEpoch'
  | 'disk'
  | 'notReady'
  | 'accounts'
  | 'drain'
  | 'standby'
  | 'configuration'

/**
 * The status of a local testnet for users: its health, the supervisor's data and the validators'
 * live answers.
 */
export type ObservedStatus = Health &
  Omit<TestnetStatus, 'state' | 'validators' | 'otherValidators'> & {
    readonly validators: readonly ObservedValidator[]
    readonly otherValidators: readonly ObservedValidator[]
  }

const SUPERVISOR_ANSWER_MS = 15_000

/**
 * Asks the supervisor of a local testnet for its status and its polls, with timeouts of seconds,
 * and judges them.
 * @throws {LocalError} when there is no such testnet, or its state is damaged.
 */
export async function observeLocalTestnet(
  place: LocalPlace,
  name: string,
): Promise<ObservedStatus> {
  const folder = requireTestnetFolder(place, name)
  try {
    return await addLiveHealthToStatus(await fetchLocalStatus(place, name, SUPERVISOR_ANSWER_MS))
  } catch (error) {
    if (!(error instanceof LocalError && error.code === 'notRunning')) throw error
    const state = loadTestnetState(folder.stateFile)
    if (state === null) throw error
    const status = { ...buildStoppedStatus(folder, state), resharding: null }
    return buildObservedStatus({
      status,
      supervisor: 'silent',
      histories: new Map(),
      nowMs: Date.now(),
    })
  }
}

/**
 * Extends a testnet's status with its health and its validators' live answers, which the supervisor
 * polls.
 */
export async function addLiveHealthToStatus(status: TestnetStatus): Promise<ObservedStatus> {
  const nowMs = Date.now()
  const { controlSocket } = testnetFolder(dirname(status.folder), basename(status.folder))
  const histories =
    status.supervisor === null
      ? new Map()
      : await fetchPollHistories(controlSocket, SUPERVISOR_ANSWER_MS)
  const gone = isFolderLockAbandoned(status.folder) ? 'died' : 'stopped'
  const supervisor = status.supervisor === null ? gone : 'answers'
  return buildObservedStatus({
    status,
    supervisor,
    histories,
    seats: await loadSeatsIfDrawn(status, histories),
    nowMs,
  })
}

async function loadSeatsIfDrawn(
  status: TestnetStatus,
  histories: Observation['histories'],
): Promise<Observation['seats']> {
  if (status.network === null || !hasDrawnSeats(status.network)) return undefined
  if (status.ceremony !== undefined) return undefined
  return loadCommitteeSeats(status, histories)
}

function findSeat(seen: Observation, id: ValidatorStatus): Seat {
  const drawn = seen.seats?.committees
    .map((names, shard) => ({ shard, validator: names.indexOf(id.name) }))
    .find(({ validator }) => validator >= 0)
  const { shard, validator } = findLatestAnswer(seen, id.name) ?? drawn ?? id
  return { shard, validator }
}

function buildObservedStatus(seen: Observation): ObservedStatus {
  const judgeValidator = createValidatorHealthJudge(seen)
  const withAnswer = (validator: ValidatorStatus): ObservedValidator => {
    const answer = findLatestAnswer(seen, validator.name)
    const { epoch = null, votesFromEpoch = null } = answer ?? {}
    const notReady = answer?.notReady ?? validator.registration?.message ?? null
    const { disk = null, accounts = null, drain = null, standby = null } = answer ?? {}
    return {
      ...validator,
      state: judgeValidator(validator),
      seat: findSeat(seen, validator),
      configuration: answer?.configuration ?? null,
      height: standby === null ? (answer?.committedHeight ?? null) : null,
      epoch,
      votesFromEpoch,
      disk,
      notReady,
      accounts,
      drain,
      standby,
    }
  }
  return {
    ...seen.status,
    ...judgeLocalHealth(seen),
    validators: seen.status.validators.map(withAnswer),
    otherValidators: seen.status.otherValidators.map(withAnswer),
  }
}
