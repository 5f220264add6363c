import { countPieces } from '@shardnet/audit/pieces'
import { estimateEvmMemoryBytes } from '@shardnet/node/config'
import { type Quantity, quantityBytes } from '../../api/schema/quantity.ts'
import type { Cause } from '../kubernetes/conditions.ts'
import {
  CHECKING,
  POD_START_MS_MAX,
  type LoadTestSnapshot,
  type ObservedJob,
} from './load-test-plan.ts'
import { hasValidatorMoves, type NetworkPlan } from '../network/network-plan.ts'
import type { ShardPlan } from '../network/shard-plan.ts'

/** The observed state from which the next step of a safety check is decided. */
export interface SafetySnapshot {
  readonly testnet: Pick<
    NonNullable<LoadTestSnapshot['testnet']>,
    'generation' | 'isInherited' | 'isSuspended'
  > | null
  /**
   * The generation whose ledger a safety check is to read; null when a load's Job, which names it,
   * is gone.
   */
  readonly loaded: number | null
  /** The existing Job with the safety check's name; null if there is none. */
  readonly job: ObservedJob | null
}

/** The next step of a safety check. */
export type SafetyStep =
  | { readonly kind: 'createJob' }
  | { readonly kind: 'wait'; readonly cause: Cause }
  | { readonly kind: 'readOutcome' }
  /** Finds out from its pods why the Job of a safety check has failed. */
  | { readonly kind: 'diagnoseFailure'; readonly failure: string }
  /** Gives up a safety check; `reason` completes "not checked: …". */
  | { readonly kind: 'giveUp'; readonly reason: string }

/** Decides the next step of a safety check. Pure. */
export function planSafetyCheckStep({ testnet, loaded, job }: SafetySnapshot): SafetyStep {
  if (job?.isOurs === true && job.isComplete) return { kind: 'readOutcome' }
  if (testnet?.isSuspended === true) return giveUp('the testnet was suspended')
  if (job?.isOurs === true) return planRunningJob(job)
  if (testnet === null) return giveUp('the testnet is gone')
  if (loaded === null) return giveUp('the Jobs of the LoadTest were removed')
  if (testnet.generation !== loaded && !testnet.isInherited)
    return giveUp(`generation ${testnet.generation} replaced the ledger that was loaded`)
  if (job === null) return { kind: 'createJob' }
  return waitStep('An earlier Job of this name is not gone yet.')
}

function planRunningJob({ failure, podProblem, ageMs }: ObservedJob): SafetyStep {
  if (failure !== null) return { kind: 'diagnoseFailure', failure }
  if (podProblem === null) return { kind: 'wait', cause: CHECKING }
  if (podProblem.reason === 'PodsForbidden')
    return giveUp(`its pod cannot start. ${podProblem.message}`)
  if (ageMs < POD_START_MS_MAX) return waitStep(podProblem.message)
  const minutes = POD_START_MS_MAX / 60_000
  return giveUp(`its pod could not start within ${minutes} minutes. ${podProblem.message}`)
}

function waitStep(why: string): SafetyStep {
  return { kind: 'wait', cause: { ...CHECKING, message: `The safety check waits. ${why}` } }
}

function giveUp(reason: string): SafetyStep {
  return { kind: 'giveUp', reason }
}

/** The memory and disk that each pod of a safety check gets, and the time of its whole Job. */
export interface SafetyBudget {
  /** The number of pods. Each checks an equal share of the shards of every generation. */
  readonly pieces: number
  readonly memoryBytes: number
  /** The least memory limit that a safety check's pod gets if it inherits a limit. */
  readonly memoryBytesMax: number
  readonly diskBytes: number
  readonly diskBytesMax: number
  readonly seconds: number
}

const MEBIBYTE = 2 ** 20
const GIBIBYTE = 2 ** 30
/**
 * The factor from a safety check's estimated needs to its limits, since the logs also hold earlier
 * runs.
 */
const HEADROOM = 4
/** The memory that a safety check needs when it has nothing to read. */
const BASE_BYTES = 256 * MEBIBYTE
/** The time that the pod of a safety check takes when it has nothing to read. */
const PIECE_SECONDS = 20

/** The blocks and transactions of one shard that a safety check has to read. */
interface ShardWork {
  readonly blocks: number
  readonly transactions: number
}

/**
 * Estimates the memory, disk and time of a load's safety check. A pod copies the transactions of
 * its shards once and their blocks from each validator, verifies the signatures, and keeps accounts
 * and blocks in memory. Every pod gets what the busiest shards need.
 * @param ledger all generations that the check reads.
 */
export function estimateSafetyCheckBudget(
  shards: readonly ShardWork[],
  network: NetworkPlan,
  ledger: readonly NetworkPlan[],
): SafetyBudget {
  const { validatorsPerShard, accounts, evm } = network
  const pieces = countPieces(
    ledger.map((one) => ({ shards: one.shards, hasMoves: hasValidatorMoves(one) })),
  )
  const sum = (field: keyof ShardWork, count = shards.length) =>
    shards
      .map((shard) => shard[field])
      .toSorted((a, b) => b - a)
      .slice(0, count)
      .reduce((total, one) => total + one, 0)
  const perPiece = Math.ceil(shards.length / pieces)
  const blocks = sum('blocks', perPiece) * validatorsPerShard
  const sent = sum('transactions', perPiece)
  const held = (accounts.perShard * (accounts.shards ?? network.shards)) / pieces
  const memory =
    512 * held + 4_096 * blocks + 64 * sent + estimateEvmMemoryBytes({ shards: pieces, evm })
  // Validators may keep the snapshots of different epochs.
  const disk = 64 * MEBIBYTE + 384 * sent + 2 * 192 * held + 2_048 * blocks
  // One machine may have to run the pieces in turn.
  const seconds = sum('transactions') / 1_000 + (sum('blocks') * validatorsPerShard) / 100
  return {
    pieces,
    // A larger request would find no machine.
    memoryBytes: Math.min(BASE_BYTES + memory, 2 * GIBIBYTE),
    memoryBytesMax: 2 * BASE_BYTES + HEADROOM * memory,
    diskBytes: Math.min(disk, 8 * GIBIBYTE),
    diskBytesMax: Math.ceil(Math.max(HEADROOM * disk, 16 * GIBIBYTE)),
    seconds: 1_800 + PIECE_SECONDS * pieces + Math.ceil(seconds),
  }
}

/** The approximate number of epochs whose blocks validators keep. */
const EPOCHS_KEPT = 16
/**
 * The disk size that a validator needs for each transaction in its log: the log may take a quarter
 * of a disk, and a transaction takes about 256 bytes there.
 */
const DISK_BYTES_PER_TRANSACTION = 4 * 256

/**
 * Estimates the memory, disk and time of the check of a resharding's cut. Nobody has counted the
 * transactions in the predecessor's logs, so the requests follow its blocks, and the limits of disk
 * and time allow for full logs.
 * @param sets of both generations, with the heights that they report.
 */
export function estimateCutCheckBudget(
  sets: readonly (Pick<ShardPlan, 'network' | 'shard'> & { readonly height: number })[],
  [predecessor, successor]: readonly [NetworkPlan, NetworkPlan],
  diskSize: Quantity,
): SafetyBudget {
  const byShard = new Map(sets.map((set) => [`${set.network.generation}/${set.shard}`, set]))
  const estimate = (transactions: number) => {
    const shards = [...byShard.values()].map(({ network, height }) => ({
      blocks: Math.min(height, EPOCHS_KEPT * network.protocol.epochBlocks),
      transactions: network.generation === predecessor.generation ? transactions : 0,
    }))
    return estimateSafetyCheckBudget(shards, predecessor, [predecessor, successor])
  }
  const { diskBytesMax, seconds } = estimate(quantityBytes(diskSize) / DISK_BYTES_PER_TRANSACTION)
  return { ...estimate(0), diskBytesMax, seconds }
}
