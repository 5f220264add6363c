/**
 * The state that the page shows. The judge of `@shardnet/node/observe` decides whether the shards
 * commit; this file adds the blocks that the RPC node saw confirmed, and the faults and the
 * resharding of the testnet's description. It reads no clock.
 */
import {
  describeActiveFault,
  type History,
  judgeShard,
  judgeTestnet,
  describeMemberProblem,
  type ShardVerdict,
  chooseShownState,
  describeTestnetHealth,
} from '@shardnet/node/observe'
import { seatName } from '@shardnet/protocol/wire'
import type { FaultDescription, TestnetDescription } from '../description.ts'
import type { ChainRow, Overview, ValidatorMark } from '../views.ts'

/** The RPC node's observations of one shard of the serving network. */
export interface SeenShard {
  readonly shard: number
  /** The ids of the shard's members by seat, such as `0/1`. */
  readonly names: readonly string[]
  /** The time at which the shard's last block was confirmed; undefined before the first. */
  readonly confirmedAtMs: number | undefined
  readonly wasStarved: boolean
}

/**
 * The inputs that the verdicts of all shards share: poll histories, faults, resharding and links.
 * Times are Unix milliseconds.
 */
export interface HealthContext extends Pick<TestnetDescription, 'faults' | 'resharding' | 'links'> {
  readonly histories: ReadonlyMap<string, History>
  readonly nowMs: number
  /** The time at which the RPC node began to follow the serving network. */
  readonly sinceMs: number
}

/** The time for which a network that the RPC node has just begun to follow may lack a quorum. */
const START_MS = 30_000
const FAULTS_NAMED_MAX = 3

/**
 * Judges whether a shard commits, from the RPC node's polls, its confirmed blocks and the faults.
 */
export function judgeFollowedShard(
  { names, ...seen }: SeenShard,
  around: HealthContext,
): ShardVerdict {
  const { histories, nowMs, sinceMs, resharding } = around
  const members = names.map((name) => {
    const history = histories.get(name)
    const actions = new Set(listActiveFaults(name, around).map(({ action }) => action))
    // A killed pod may time out instead of refusing connections.
    const isKilled = actions.has('kill') && history?.reply === 'silent'
    const note = actions.has('pause') && !actions.has('kill') ? 'is paused' : undefined
    return { name, history, note, isDown: actions.has('pause') || isKilled }
  })
  const isHit = names.some((name) => listActiveFaults(name, around).length > 0)
  const isNew = seen.confirmedAtMs === undefined && !isHit && nowMs - sinceMs <= START_MS
  const isPaused = resharding?.isPaused === true
  return judgeShard({ ...seen, size: names.length, members, nowMs, isNew, isPaused })
}

/** Builds the name, state and note that the page shows for each member of a shard, by seat. */
export function buildValidatorMarks(
  { members }: ShardVerdict,
  around: HealthContext,
): ValidatorMark[] {
  return members.map((member) => {
    const faults = listActiveFaults(member.name, around)
    const notes = [
      describeMemberProblem(member) ?? [],
      member.isDiskLow ? 'It is short of disk space.' : [],
      faults.map(({ id, text }) => `Fault ${id}: ${text}.`),
    ]
    const note = notes.flat().join(' ') || null
    return { name: member.name, state: chooseShownState(member, faults), note }
  })
}

/** Judges the state of the whole testnet, with its reasons and a description for the page. */
export function judgeTestnetHealth(
  shards: readonly ShardVerdict[],
  chains: readonly Pick<ChainRow, 'index' | 'failure' | 'head'>[],
  around: HealthContext,
): Pick<Overview, 'state' | 'reasons' | 'sentence'> {
  const { resharding, links, nowMs, sinceMs } = around
  const change = `Resharding to ${resharding?.shards} ${resharding?.shards === 1 ? 'shard' : 'shards'}`
  const faults = around.faults.filter(({ endsAtMs }) => endsAtMs > nowMs)
  const failed = chains.find(({ failure }) => failure !== null)
  const isOpening = failed?.head === null && nowMs - sinceMs <= START_MS
  const problems = [
    ...(faults.length > 0 ? ['FaultActive'] : []),
    ...(failed === undefined || isOpening ? [] : ['RpcNodeFails']),
  ]
  const { state, reasons } = judgeTestnet(shards, problems, links)
  const isCommitting = shards.every(({ reason }) => reason === 'Committing')
  const sentences = [
    resharding?.isPaused === true ? `${change}; transactions wait.` : describeTestnetHealth(shards),
    resharding?.isPaused === false ? `${change}:` : [],
    resharding?.message ?? [],
    links?.message ?? [],
    faults.slice(0, FAULTS_NAMED_MAX).map(({ targets, endsAtMs, ...fault }) => {
      return describeActiveFault({ ...fault, names: targets.map(seatName) }, endsAtMs - nowMs)
    }),
    failed ? `The RPC node does not serve chain ${failed.index}: ${failed.failure}.` : [],
  ]
  const sentence = sentences.flat().join(' ')
  const isResharding = resharding !== null && (resharding.isPaused || isCommitting)
  if (isResharding) return { state: 'Resharding', reasons: [], sentence }
  return { state: isOpening && state === 'Available' ? 'Starting' : state, reasons, sentence }
}

function listActiveFaults(name: string, { faults, nowMs }: HealthContext): FaultDescription[] {
  return faults.filter(
    ({ endsAtMs, targets }) => endsAtMs > nowMs && targets.some((id) => seatName(id) === name),
  )
}
