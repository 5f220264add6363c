/**
 * Judges whether all validators of a testnet still follow their shards when the run ends. A shard
 * goes on without f of them, so no figure of the load shows one that hangs, and a process that
 * hangs does not crash.
 *
 * A validator counts if it was stuck (`analysis/stuck.ts`) for longer than a stall, without the
 * times that an event explains. It fails the run only if nothing else could look the same, such as
 * a starved machine. Otherwise the run is undecided.
 */
import { z } from 'zod'
import { coveredMs, overlaps, type Span, subtractSpans } from '../common/spans.ts'
import type { RunEvent } from '../result/event-shape.ts'
import { formatCount, formatMs } from '../result/number-text.ts'
import type { LoadFigures } from '../result/result.ts'
import type { StuckValidator } from '../result/stuck-shape.ts'
import { RECOVERY_MS, STALL_MS } from './account.ts'
import { findIf, type Judgement, truncateSentences } from './finding.ts'
import type { JudgedRun } from './judged-run.ts'

/** The reasons for which a validator that does not hang may look stuck. */
const DOUBTS = {
  starved: 'the validators were short of processor or disk',
  joining: 'it may still be fetching its shard’s state',
  disturbed: 'a fault slowed the network, or the testnet was not observed',
  remote: 'its machine, or the network to it, may be the cause',
} as const

const STARVING: ReadonlySet<string> = new Set(['cpu', 'eventLoop', 'disk'])

const Ids = z.array(z.number()).optional()
/**
 * Schema of a kill, pause or partition that was injected by hand. Its event lists no validators, so
 * the selector tells whom it may have hit.
 */
const StoppingPlan = z.object({
  action: z.enum(['kill', 'pause', 'partition']),
  selector: z.object({ shards: Ids, validators: Ids }).optional(),
})

/** Whether a run has the evidence for `judgeFollowing`: validators' metrics, and their events. */
export function hasFollowedValidators({ isSupervised, figures }: JudgedRun): boolean {
  return isSupervised && figures.stuckValidators !== undefined
}

/** Judges the validators that were stuck at the end of a run. */
export function judgeFollowing(run: JudgedRun): Judgement {
  const { stuckValidators = [], configuration } = run.figures
  const stuck = stuckValidators
    // One process answers for all, so a missing answer says nothing of one validator.
    .filter(({ height }) => height !== null || configuration.mode !== 'dense')
    .filter((each) => isUnexplained(each, listExplanations(each, run), run.figures))
    .map((each) => ({ ...each, doubt: findDoubt(each, run) }))
  const hung = stuck.filter(({ doubt }) => doubt === null)
  const doubted = stuck.filter(({ doubt }) => doubt !== null)
  const unready = listUnreadOutages(run)
  const word = (texts: readonly string[]) => truncateSentences(texts, 'such validators')
  const count = Math.max(stuck.length, unready.length)
  return {
    expected: `none is stuck for over ${formatMs(STALL_MS)} at the end`,
    measured: count === 0 ? 'none' : `${formatCount(count)} stuck`,
    findings: [
      ...findIf(hung.length > 0, 'aftermath', 'stuck', () => word(hung.map(describeStuck))),
      ...findIf(doubted.length > 0, 'undecided', 'maybeStuck', () =>
        word(doubted.map(describeStuck)),
      ),
      ...findIf(unready.length > 0, 'undecided', 'notReady', () =>
        word(unready.map(({ text, atMs }) => `From ${formatMs(atMs)} to the end, ${text}`)),
      ),
    ],
  }
}

function isUnexplained(span: Span, explanations: readonly Span[], figures: LoadFigures): boolean {
  // Readings go on after the run, of whose events nothing is known.
  const after = { fromMs: figures.elapsedMs, untilMs: Infinity }
  return coveredMs(subtractSpans([span], [...explanations, after])) > STALL_MS
}

/** Extends the span of an event by the time that a validator has to recover from it. */
function addRecoveryTime({ atMs, untilMs = atMs }: Pick<RunEvent, 'atMs' | 'untilMs'>): Span {
  return { fromMs: atMs, untilMs: untilMs + RECOVERY_MS }
}

/** Lists the times in which a validator is not expected to follow its shard. */
function listExplanations({ name, shard }: StuckValidator, run: JudgedRun): readonly Span[] {
  const { figures, excuses } = run
  const own = figures.events.filter((event) => mayHaveHit(event, name))
  // A chain's place in the load says nothing about its shard.
  const outages = excuses
    .filter((each) => each.shard === null || each.shard === shard || figures.chain !== undefined)
    .map(({ fromMs, healedMs }) => ({ atMs: fromMs, untilMs: healedMs }))
  return [
    ...[...own, ...outages, ...listMoves(name, figures)].map(addRecoveryTime),
    ...listUpheavals(figures),
  ]
}

function mayHaveHit({ kind, stopped, plan }: RunEvent, name: string): boolean {
  if (kind === 'edit' || stopped?.includes(name) === true) return true
  const stopping = StoppingPlan.safeParse(plan).data
  if (stopping === undefined) return false
  const [shard = 0, validator = 0] = name.split('/').map(Number)
  const { shards = [shard], validators = [validator] } = stopping.selector ?? {}
  return shards.includes(shard) && validators.includes(validator)
}

/** Lists when a validator got a seat in another shard. */
function listMoves(name: string, { committees = [] }: LoadFigures) {
  const seats = committees.filter(({ members }) => members.includes(name))
  const home = Number(name.split('/')[0])
  return seats.filter(({ shard }, at) => shard !== (seats[at - 1]?.shard ?? home))
}

/**
 * Lists the times after which a validator's silence says nothing. A crash and a deviation have
 * their own criteria, and a load without stages goes on reading the network that was resharded.
 */
function listUpheavals({ events, resharding }: LoadFigures): readonly Span[] {
  return events
    .filter(
      ({ kind, deviation }) =>
        kind === 'restart' || deviation === true || (kind === 'pause' && resharding === null),
    )
    .map(({ atMs }) => ({ fromMs: atMs, untilMs: Infinity }))
}

function findDoubt(stuck: StuckValidator, run: JudgedRun): keyof typeof DOUBTS | null {
  const { events, search } = run.figures
  const { bottleneck, resources } = run.stages.at(-1) ?? run.figures
  const isFull = bottleneck.loads.some(
    ({ kind, load, limit }) => STARVING.has(kind) && (load ?? 0) >= limit,
  )
  const isDisturbed = events
    .filter((event) => event.kind === 'gap' || isSlowingFault(event))
    .some((event) => overlaps(addRecoveryTime(event), stuck))
  // A search ends with an overload, of which it keeps no resource use.
  if (isFull || search !== null) return 'starved'
  if (stuck.height === 0) return 'joining'
  if (isDisturbed) return 'disturbed'
  if (stuck.height === null && (resources?.machineCpuSeconds ?? null) === null) return 'remote'
  return null
}

function isSlowingFault({ kind, stopped, plan }: RunEvent): boolean {
  return kind === 'fault' && stopped === undefined && !StoppingPlan.safeParse(plan).success
}

/** Where only a sample of validators is read, lists the pods that were not ready to the end. */
function listUnreadOutages({ figures }: JudgedRun): readonly RunEvent[] {
  const { breakdown, events, elapsedMs, committees = [] } = figures
  if (breakdown === undefined || breakdown.validatorsRead >= breakdown.validatorsInAll) return []
  const causes = events.filter(({ kind }) => ['fault', 'eviction', 'edit', 'pause'].includes(kind))
  const explanations = [...causes, ...committees].map(addRecoveryTime)
  return events.filter(
    ({ kind, atMs, untilMs = atMs }) =>
      kind === 'outage' &&
      untilMs >= elapsedMs &&
      isUnexplained({ fromMs: atMs, untilMs }, explanations, figures),
  )
}

function describeStuck(stuck: StuckValidator & { doubt: keyof typeof DOUBTS | null }): string {
  const { name, height, fromMs, doubt } = stuck
  const state = height === null ? 'no longer answered' : `stayed at block ${height}`
  const what = `Validator ${name} ${state}, and was not seen to follow its shard from ${formatMs(fromMs)} to the end`
  return doubt === null
    ? `${what}. No fault explains that`
    : `${what}. The run cannot tell whether it hangs: ${DOUBTS[doubt]}`
}
