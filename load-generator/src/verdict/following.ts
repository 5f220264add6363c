/**
 * Judges whether all validators of a testnet take part in their shards after the load, by the roll
 * call (`runs/roll-call.ts`). That has given each the time to recover, so only what still affects a
 * validator when the load ends excuses it. It fails the run if nothing else could look the same,
 * such as a starved machine. Otherwise the run is undecided.
 */
import { must } from '@shardnet/protocol/primitives'
import { z } from 'zod'
import { formatDuration } from '../common/duration.ts'
import type { RunEvent } from '../result/event-shape.ts'
import { formatCount } from '../result/number-text.ts'
import type { LoadFigures } from '../result/result.ts'
import type { StuckValidator } from '../result/roll-call-shape.ts'
import { RECOVERY_MS } from './account.ts'
import { findIf, type Judgement, truncateSentences } from './finding.ts'
import type { JudgedRun } from './judged-run.ts'

const WITHIN = `within ${formatDuration(RECOVERY_MS)} of the load’s end`

const STATES: Record<StuckValidator['state'], string> = {
  silent: `did not answer ${WITHIN}`,
  behind: `stood still behind its shard, and did not go on ${WITHIN}`,
  starting: `did not finish its start ${WITHIN}`,
  joining: `had lost its shard’s state, and did not fetch it ${WITHIN}`,
  observing: 'does not vote in this epoch, as after the loss of its disk, and so counts as faulty',
}

/** The reasons for which a validator that does not hang may look stuck. */
const DOUBTS = {
  starved: 'the validators were short of processor',
  joining: 'a large state takes longer',
  disturbed: 'a fault slowed the network, or the testnet was not observed',
  remote: 'its machine, or the network to it, may be the cause',
} as const

const Ids = z.array(z.number()).optional()
/**
 * Schema of a kill, pause or partition that was injected by hand. Its event lists no validators, so
 * the selector tells whom it may have hit.
 */
const StoppingPlan = z.object({
  action: z.enum(['kill', 'pause', 'partition']),
  selector: z.object({ shards: Ids, validators: Ids }).optional(),
})

/** Whether a run has the evidence for `judgeFollowing`: a roll call, and the testnet's events. */
export function hasFollowedValidators({ isSupervised, figures }: JudgedRun): boolean {
  return isSupervised && figures.rollCall !== undefined
}

/** Judges the validators that took no part in their shards after a load. */
export function judgeFollowing(run: JudgedRun): Judgement {
  const { figures } = run
  const all = must(figures.rollCall, 'the run has a roll call').stuck
  const unexcused = all.filter((each) => !isExcused(each, run))
  const observers = unexcused.filter((each) => isExpectedObserver(each, figures))
  const stuck = unexcused
    .filter((each) => !isExpectedObserver(each, figures))
    .map((each) => ({ ...each, doubt: findDoubt(each, figures) }))
  const hung = stuck.filter(({ doubt }) => doubt === null)
  const doubted = stuck.filter(({ doubt }) => doubt !== null)
  const word = (some: readonly Doubted[]) => () =>
    truncateSentences(some.map(describeStuck), 'such validators')
  return {
    expected: `all answer, follow and vote ${WITHIN}`,
    measured: stuck.length === 0 ? 'none is stuck' : `${formatCount(stuck.length)} stuck`,
    findings: [
      ...findIf(hung.length > 0, 'aftermath', 'stuck', word(hung)),
      ...findIf(doubted.length > 0, 'undecided', 'maybeStuck', word(doubted)),
      ...findIf(observers.length > 0, 'note', 'observing', word(observers)),
    ],
  }
}

/** Whether something keeps a validator from following its shard when the load ends. */
function isExcused({ name, shard }: StuckValidator, { figures, excuses }: JudgedRun): boolean {
  const { events, elapsedMs, resharding, chain } = figures
  // A crash and a deviation have their own criteria.
  if (events.some(({ kind, deviation }) => kind === 'restart' || deviation === true)) return true
  // A load without stages knows only the network that was resharded.
  if (resharding === null && events.some(({ kind }) => kind === 'pause')) return true
  if (events.some(({ kind, atMs }) => kind === 'edit' && atMs + RECOVERY_MS > elapsedMs))
    return true
  if (listLasting(figures).some((event) => mayHaveStopped(event, name))) return true
  // A chain's place in the load says nothing about its shard.
  return excuses
    .filter((each) => each.shard === null || each.shard === shard || chain !== undefined)
    .some(({ healedMs }) => healedMs >= elapsedMs)
}

/** Lists the events that had not ended when the load did. An outage is an effect, not a cause. */
function listLasting({ events, elapsedMs }: LoadFigures): readonly RunEvent[] {
  return events.filter(
    ({ kind, atMs, untilMs = atMs }) => kind !== 'outage' && untilMs >= elapsedMs,
  )
}

function mayHaveStopped({ stopped, plan }: RunEvent, name: string): boolean {
  if (stopped !== undefined) return stopped.includes(name)
  const stopping = StoppingPlan.safeParse(plan).data
  if (stopping === undefined) return false
  const [shard = 0, validator = 0] = name.split('/').map(Number)
  const { shards = [shard], validators = [validator] } = stopping.selector ?? {}
  return shards.includes(shard) && validators.includes(validator)
}

/**
 * Whether a validator that does not vote is not to blame. It loses its vote only as it starts, so
 * without a fault it had none before the load. An eviction may take its disk.
 */
function isExpectedObserver({ name, state }: StuckValidator, { events }: LoadFigures): boolean {
  const stops = events.filter((event) => mayHaveStopped(event, name))
  const wasEvicted = stops.some(({ kind }) => kind === 'eviction')
  return state === 'observing' && (stops.length === 0 || wasEvicted)
}

function findDoubt({ state }: StuckValidator, figures: LoadFigures): keyof typeof DOUBTS | null {
  const isRemote = (figures.resources?.machineCpuSeconds ?? null) === null
  if (state === 'observing') return null
  if (figures.rollCall?.isStarved === true) return 'starved'
  if (state === 'joining') return 'joining'
  if (listLasting(figures).some(isDisturbance)) return 'disturbed'
  if (state === 'silent' && isRemote) return 'remote'
  return null
}

function isDisturbance({ kind, stopped, plan }: RunEvent): boolean {
  if (kind === 'gap') return true
  return kind === 'fault' && stopped === undefined && !StoppingPlan.safeParse(plan).success
}

type Doubted = StuckValidator & { readonly doubt?: keyof typeof DOUBTS | null }

function describeStuck({ name, state, doubt }: Doubted): string {
  const what = `Validator ${name} ${STATES[state]}`
  return doubt ? `${what}. The run cannot tell whether it hangs: ${DOUBTS[doubt]}` : what
}
