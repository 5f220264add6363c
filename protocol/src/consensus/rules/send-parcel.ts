/**
 * The direct path at the validator that a client talks to. At light load, most of a transaction's
 * latency would be the wait for its batch to be packed and acknowledged. So the validator sends
 * checked transactions to an upcoming proposer as a parcel, and that proposer makes the batch
 * (receive-parcel.ts). This is the project's own policy, on which no vote depends.
 *
 * A proposer may be dead or leave a parcel out. So the sender keeps the parcel, looks for its bytes
 * in that proposer's batches, and tries a later turn if they are missing. After three such turns,
 * or when its time is up, the parcel returns to the host for a batch of our own. The host gets
 * `parcelOrdered` only when a final block has the parcel, because a faulty proposer's batch may
 * never be ordered. A transaction can reach several batches in this way, but takes effect at most
 * once.
 *
 * `parcelCapacity` tells the host when the path is open. ../state/direct-path.ts measures whether
 * the load is light, and closes the path for a while after a parcel has run out of time.
 */
import { equalBytes } from '../../primitives/bytes.ts'
import { must } from '../../primitives/errors.ts'
import type { BlockBody } from '../../wire/block.ts'
import { proposerOf } from '../../wire/committee.ts'
import { arenaOf, readTransactionLength } from '../../wire/transaction.ts'
import type { Input } from '../input.ts'
import {
  computeDirectBytesMax,
  computeParcelShareBytes,
  UNORDERED_BATCHES_MAX,
} from '../parameters.ts'
import type { Replica } from '../replica.ts'
import type { BatchEntry } from '../state/batch-pool.ts'
import { OwnParcel } from '../state/direct-path.ts'
import { countOwnBatchSlots } from './batch-quota.ts'
import { isShardLive } from './enter-view.ts'

/** The largest committee that uses the direct path; in larger ones it would be slower. */
const DIRECT_SIZE_MAX = 128
/** The maximum number of proposers that get a parcel before it is returned to the host. */
const ATTEMPTS_MAX = 3
/**
 * The fraction of the view timeout that a parcel waits, plus `PATIENCE_TURNS` usual turns, before
 * it is returned.
 */
const PATIENCE_SHARE = 1 / 4
const PATIENCE_TURNS = 4
/**
 * The longest wait of a parcel, as a fraction of the view timeout. Clients wait for one whole
 * timeout.
 */
const PATIENCE_SHARE_MAX = 3 / 4
/**
 * The wait, in view timeouts, of a parcel that a proposal already contains. A batch of ours would
 * only repeat it.
 */
const NAMED_TIMEOUTS = 1.25
/**
 * The committee size above which a parcel's waits grow with the committee. A slow turn returns the
 * parcels of all n members at once, and their batches are n² frames and log writes, which make the
 * next turns slower still.
 */
const FIXED_WAITS_SIZE_MAX = 16
/**
 * The limit on the bytes of all our pending parcels, in multiples of the bytes that a proposer
 * takes from one member in a view.
 */
const SHARES_MAX = 4

/**
 * Returns the bytes of transactions that the host may hand over as a parcel now; 0 while they have
 * to go into batches, as they do under heavy load, with slow blocks, or while batches of ours pile
 * up.
 */
export function parcelCapacity(replica: Replica, nowMs: number): number {
  const { direct, parameters } = replica
  const { blockIntervalMs, viewTimeoutMs } = parameters.timing
  if (parameters.size > DIRECT_SIZE_MAX || !direct.isLight(nowMs) || !isShardLive(replica)) return 0
  if (blockIntervalMs * PATIENCE_TURNS > viewTimeoutMs / 2 || direct.isPaused(nowMs)) return 0
  if (countOwnBatchSlots(replica) <= UNORDERED_BATCHES_MAX / 2) return 0
  const share = computeParcelShareBytes(parameters)
  let unplaced = 0
  let all = 0
  for (const { body, places } of direct.own.values()) {
    all += body.length
    if (places.size === 0) unplaced += body.length
  }
  return Math.max(0, Math.min(share - unplaced, SHARES_MAX * share - all))
}

/** Sends checked transactions of our clients to an upcoming proposer as a parcel. */
export function onOwnParcel(replica: Replica, input: Extract<Input, { kind: 'parcel' }>): void {
  const parcel = new OwnParcel(input.id, input, replica.nowMs)
  replica.direct.addOwn(parcel)
  sendParcel(replica, parcel)
  if (replica.direct.takeTimer()) replica.setTimer('parcel', computeParcelWaitMs(replica))
}

function sendParcel(replica: Replica, parcel: OwnParcel): void {
  const { body, count, views } = parcel
  const { self, size } = replica.parameters
  // A sender that was late twice is far from the proposers, so it aims one view further.
  const lead = views.length === ATTEMPTS_MAX - 1 ? 1 : 0
  const view = chooseParcelView(replica, Math.max(replica.view, (views.at(-1) ?? 0) + 1 + lead))
  const proposer = proposerOf(view, size)
  parcel.onSent(view)
  if (proposer === self) replica.direct.hold({ view, count, body, from: self, isChecked: true })
  else replica.send([proposer], 'consensus', { kind: 'parcel', view, count, body })
}

/**
 * Chooses the view to whose proposer a parcel goes: the first from `first` on whose proposal we
 * have not seen and whose proposer we trust.
 */
function chooseParcelView(replica: Replica, first: number): number {
  const { proposerStats, detector, tree, parameters, nowMs } = replica
  for (let view = first; view < first + parameters.size; view++) {
    if (tree.ofView.has(view) || proposerStats.isGivenUp(view)) continue
    if (detector.isSilent(proposerOf(view, parameters.size), nowMs)) continue
    // Without work no view ends soon, so the current proposer is the best choice.
    const isOnlyHope = view === replica.view && proposerStats.workSinceMs === null
    if (isOnlyHope || !proposerStats.isSuspected(view, Infinity)) return view
  }
  return first
}

/** Sends the parcels that a proposer left out to the next one, or returns them. */
export function retryOmittedParcels(replica: Replica): void {
  for (const parcel of replica.direct.own.values()) {
    const view = must(parcel.views.at(-1), 'a parcel was sent')
    if (parcel.places.size > 0 || !hasTurnEnded(replica, view)) continue
    if (parcel.views.length < ATTEMPTS_MAX) sendParcel(replica, parcel)
    else returnParcel(replica, parcel)
  }
}

/** Whether we have seen all that the proposer of a view has made of its parcels. */
function hasTurnEnded(replica: Replica, view: number): boolean {
  const isOver =
    (replica.own.of(view)?.prepare ?? null) !== null ||
    replica.certificates.of('skip').has(view) ||
    (view <= replica.tip.view && replica.final.undelivered.length === 0)
  if (!isOver) return false
  const proposer = proposerOf(view, replica.parameters.size)
  return ![...replica.batches.entries()].some(
    (one) => one.author === proposer && one.status === 'checking',
  )
}

/**
 * Searches a valid batch for the parcels that we sent to its author, and records their positions.
 */
export function locateOwnParcels(replica: Replica, { author, digest, body }: BatchEntry): void {
  const { direct, parameters } = replica
  if (direct.own.size === 0 || body.length > computeDirectBytesMax(parameters)) return
  const sent = [...direct.own.values()].filter(({ views }) =>
    views.some((view) => proposerOf(view, parameters.size) === author),
  )
  const arena = arenaOf(body)
  const readLength = (offset: number) => readTransactionLength(arena, offset) || body.length
  // Only where a transaction begins: the same bytes within a payload would not be executed.
  for (let at = 0, index = 0; sent.length > 0 && at < body.length; at += readLength(at), index++)
    for (const parcel of sent)
      if (equalBytes(parcel.body, body.subarray(at, at + parcel.body.length)))
        parcel.onPlaced(author, { digest, index })
}

/**
 * Reports our parcels in a delivered block to the host as ordered. Only now may clients hear that
 * they are accepted: a batch that an epoch left out can be signed anew only by its author, who may
 * be faulty.
 */
export function reportOrderedParcels(replica: Replica, body: BlockBody): void {
  replica.direct.onFinal(body, replica.nowMs)
  for (const parcel of replica.direct.own.values()) {
    const { id, places } = parcel
    const batch = body.batches.find(({ author, digest }) => places.get(author)?.digest === digest)
    const place = batch && places.get(batch.author)
    if (place === undefined) continue
    replica.direct.dropOwn(parcel)
    replica.emit({ kind: 'parcelOrdered', id, ...place })
  }
}

/** Returns to the host the parcels that have waited too long, even if a batch has them. */
export function onParcelTimer(replica: Replica): void {
  const { direct, nowMs } = replica
  const { viewTimeoutMs } = replica.parameters.timing
  let nextMs = Infinity
  direct.onTimer()
  for (const parcel of direct.own.values()) {
    const patienceMs = isNamed(replica, parcel)
      ? scaleViewTimeoutMs(replica) * NAMED_TIMEOUTS
      : computeParcelWaitMs(replica)
    const leftMs = Math.ceil(parcel.sinceMs + patienceMs - nowMs)
    if (leftMs > 0) nextMs = Math.min(nextMs, leftMs, computeParcelWaitMs(replica))
    else {
      direct.pause(nowMs, viewTimeoutMs)
      returnParcel(replica, parcel)
    }
  }
  if (nextMs < Infinity && direct.takeTimer()) replica.setTimer('parcel', nextMs)
}

/**
 * Whether the proposal of an open view names a batch that has the parcel. Later views do not count:
 * a member can sign a proposal for one at no cost, and show it to us alone.
 */
function isNamed({ tree, blocks, view }: Replica, { places }: OwnParcel): boolean {
  const begun = tree.ofView.entries().filter(([at]) => at <= view)
  const named = begun.flatMap(([, hash]) => blocks.get(hash)?.body.batches ?? [])
  return named.some(({ author, digest }) => places.get(author)?.digest === digest)
}

function returnParcel(replica: Replica, parcel: OwnParcel): void {
  replica.direct.dropOwn(parcel)
  replica.emit({ kind: 'parcelReturned', id: parcel.id })
}

function computeParcelWaitMs(replica: Replica): number {
  const { parameters, pacemaker, proposerStats } = replica
  const pauseMs = parameters.timing.blockIntervalMs * pacemaker.stretch
  const turnMs = Math.max(pauseMs, proposerStats.usualMs ?? 0)
  const patienceMs = scaleViewTimeoutMs(replica) * PATIENCE_SHARE + PATIENCE_TURNS * turnMs
  return Math.ceil(Math.min(patienceMs, scaleViewTimeoutMs(replica) * PATIENCE_SHARE_MAX))
}

/** The view timeout on which a parcel's waits are based, scaled up for large committees. */
function scaleViewTimeoutMs({ parameters: { timing, size } }: Replica): number {
  return timing.viewTimeoutMs * Math.max(1, size / FIXED_WAITS_SIZE_MAX)
}
