/** The state of a testnet and its shards, from what the RPC node has seen. It has no clock. */
import { commitStateOf, starvationOf, starvationText } from '@shardnet/node/commit-state'
import { quorumOf, type Seat, seatName } from '@shardnet/protocol/wire'
import type { FaultDescription, TestnetDescription } from '../description.ts'
import type { Overview, ShardRow, ValidatorMark } from '../views.ts'
import type { ShardActivity } from './activity.ts'
import type { PolledStatus } from './steady-status.ts'

/** What was seen of one shard of the serving network. */
export interface SeenShard {
  readonly shard: number
  /** The shard's members by seat, each with its polled status; undefined if it was not asked. */
  readonly members: readonly { readonly id: Seat; readonly status: PolledStatus | undefined }[]
  readonly activity: ShardActivity | undefined
}

/** What the states of all shards depend on. Times are Unix milliseconds. */
export interface Circumstances extends Pick<TestnetDescription, 'faults' | 'resharding'> {
  readonly nowMs: number
  /** When the RPC node began to follow the serving network. */
  readonly sinceMs: number
  /** The usual time without a block after which a shard has stalled. */
  readonly stallAfterMs: number
}

/** A shard's row without its blocks, with a sentence unless the shard commits. */
export type ShardHealth = Omit<ShardRow, 'blocks'> & { readonly problem: string | null }

/** Judges a shard by the rule of `shardnet status` and of the operator. */
export function shardHealthOf(seen: SeenShard, around: Circumstances): ShardHealth {
  const { shard, members, activity } = seen
  const { nowMs, sinceMs, stallAfterMs } = around
  const faults = activeFaultsOf(around).filter((each) => members.some(({ id }) => hits(each, id)))
  const validators = members.map((member) => markOf(member, faults))
  const countOf = (state: ValidatorMark['state']) =>
    validators.filter((mark) => mark.state === state).length
  // The validators behind a partition can be a quorum among themselves.
  const ready = Math.max(countOf('ready'), countOf('cutOff'))
  const needed = quorumOf(members.length)
  const riseTimesMs = activity?.riseTimesMs ?? []
  const isRecent = nowMs - (riseTimesMs[0] ?? -Infinity) <= stallAfterMs
  const isAnswered = isRecent || members.some(({ status }) => status?.kind === 'answered')
  const starvation = starvationOf(
    members.flatMap(({ status }) => (status?.kind === 'answered' ? (status.cpuWait ?? 0) : [])),
  )
  const isSlow = faults.length === 0 && countOf('unknown') > 0 && countOf('down') === 0
  const observation = {
    ...{ answeredAtMs: isAnswered ? nowMs : null, sinceMs, riseTimesMs },
    ...{ needed, ready, unseen: countOf('unknown'), starvation },
    // The votes of members in other clusters, and of slow ones, show only in the blocks.
    readyAtRise: members.some(({ status }) => status === undefined) || isSlow ? 0 : undefined,
  }
  const found = commitStateOf(observation, stallAfterMs)
  const isNew = activity === undefined && faults.length === 0 && nowMs - sinceMs <= stallAfterMs
  const state = around.resharding?.isPaused === true ? 'paused' : isNew ? 'starting' : found
  const withSpace = members.filter(({ status }) => !isShortOfSpace(status)).length
  const cause = faults.length === 0 ? '' : ` (${faultsText(faults, nowMs)})`
  const silence = durationText(nowMs - (riseTimesMs[0] ?? sinceMs))
  // A validator that reaches no quorum is not ready either, but is not the cause.
  const lost = countOf('down') + countOf('cutOff')
  const isLost = members.length - lost < needed
  const absent = isLost ? lost : members.length - ready
  const absence = !isLost ? 'not ready' : countOf('cutOff') > 0 ? 'down or cut off' : 'down'
  const problem = {
    committing:
      withSpace < needed ? `Shard ${shard} orders no transactions, for lack of disk space.` : null,
    noQuorum: `Shard ${shard} has no quorum: ${absent} of its ${members.length} validators ${absent === 1 ? 'is' : 'are'} ${absence}, and it needs ${needed} that are ready${cause}.`,
    stalled: `Shard ${shard} has stalled: it has committed no block for ${silence}${cause}.${starvation === null ? '' : ` ${starvationText(starvation)}`}`,
    unknown: `Too few validators of shard ${shard} answer to tell whether it commits${cause}.`,
    starting: `No block of shard ${shard} has been seen yet.`,
    paused: `Shard ${shard} is paused for a resharding.`,
  }[state]
  return { shard, state, height: activity?.height ?? null, validators, problem }
}

/** The state of the whole testnet, which is that of its worst shard. */
export function testnetHealthOf(
  shards: readonly ShardHealth[],
  around: Circumstances,
): Pick<Overview, 'state' | 'sentence'> {
  const { resharding, nowMs } = around
  const change = resharding && `Resharding to ${plural(resharding.shards, 'shard')}`
  if (resharding?.isPaused === true)
    return { state: 'Resharding', sentence: `${change}; transactions wait. ${resharding.message}` }
  const troubled = shards.filter(({ problem }) => problem !== null)
  for (const state of ['Unavailable', 'Unknown', 'Starting'] as const) {
    const [worst, ...others] = troubled.filter((each) => STATE_OF[each.state] === state)
    const verb = others.length === 1 ? 'is' : 'are'
    const more =
      others.length === 0 ? '' : ` ${plural(others.length, 'more shard')} ${verb} affected.`
    if (worst !== undefined) return { state, sentence: `${worst.problem}${more}` }
  }
  const marks = shards.flatMap(({ validators }) => validators)
  const ready = marks.filter(({ state }) => state === 'ready').length
  const faults = activeFaultsOf(around)
  const cause = faults.length === 0 ? '' : ` (${faultsText(faults, nowMs)})`
  const unknown = marks.filter(({ state }) => state === 'unknown').length
  const rest = unknown === 0 ? '' : ` and no answer from ${unknown}`
  const isImpaired = marks.some(({ note }) => note !== null && note !== NOT_ASKED)
  // A request can come before the first poll of the validators has ended.
  const isUnasked = !isImpaired && unknown > 0
  const counts = isUnasked ? '' : `, with ${ready} of ${marks.length} validators ready${rest}`
  const sentence = `Every shard commits${counts}${cause}.`
  if (resharding !== null)
    return { state: 'Resharding', sentence: `${sentence} ${change}: ${resharding.message}` }
  return { state: isImpaired || faults.length > 0 ? 'Degraded' : 'Available', sentence }
}

const STATE_OF = {
  // A shard that commits has a problem only if it lacks disk space.
  committing: 'Unavailable',
  noQuorum: 'Unavailable',
  stalled: 'Unavailable',
  paused: 'Unavailable',
  unknown: 'Unknown',
  starting: 'Starting',
} as const
const NOT_ASKED = 'The RPC node has no answer from it.'

function markOf(
  { id, status }: SeenShard['members'][number],
  all: readonly FaultDescription[],
): ValidatorMark {
  const faults = all.filter((fault) => hits(fault, id))
  const has = (action: FaultDescription['action']) => faults.some((each) => each.action === action)
  const mark = (state: ValidatorMark['state'], text: string | null): ValidatorMark => {
    const notes = [text ?? [], faults.map((fault) => `Fault ${fault.id}: ${fault.text}.`)].flat()
    return { name: seatName(id), state, note: notes.join(' ') || null }
  }
  const slowness = status?.kind === 'answered' ? status.slowness : undefined
  // A killed pod may time out instead of refusing connections.
  const isKilled = status?.kind === 'unreachable' || (has('kill') && slowness !== undefined)
  if (has('pause') || isKilled) return mark('down', 'It does not answer.')
  if (status === undefined) return mark('unknown', NOT_ASKED)
  if (status.kind !== 'answered') return mark('unknown', 'It does not answer in time.')
  if (status.notReady !== null) return mark('notReady', `It is not ready (${status.notReady}).`)
  const ofCpu = slowness === 'starved' ? 'It is short of CPU.' : null
  const note = isShortOfSpace(status) ? 'It is short of disk space.' : ofCpu
  return mark(has('partition') ? 'cutOff' : 'ready', note)
}

function isShortOfSpace(status: PolledStatus | undefined): boolean {
  return status?.kind === 'answered' && status.disk !== 'ample'
}

function activeFaultsOf({ faults, nowMs }: Circumstances): FaultDescription[] {
  return faults.filter(({ endsAtMs }) => endsAtMs > nowMs)
}

function hits({ targets }: FaultDescription, { shard, validator }: Seat): boolean {
  return targets.some((target) => target.shard === shard && target.validator === validator)
}

function faultsText(faults: readonly FaultDescription[], nowMs: number): string {
  const left = durationText(Math.max(...faults.map(({ endsAtMs }) => endsAtMs)) - nowMs)
  if (faults.length > 3) return `${faults.length} faults, ${left} left`
  const ids = faults.map(({ id }) => id).join(', ')
  return `${faults.length === 1 ? 'fault' : 'faults'} ${ids}, ${left} left`
}

/** A duration in whole seconds, or from two minutes on in whole minutes. */
function durationText(ms: number): string {
  return ms < 120_000 ? `${Math.max(0, Math.ceil(ms / 1_000))} s` : `${Math.round(ms / 60_000)} min`
}

function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}
