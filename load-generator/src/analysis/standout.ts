/**
 * Finds the one validator, shard or step of the latency that was slow. A busy machine slows all
 * validators alike, so each rule compares a part with its peers, and also asks for a difference
 * that is large enough to matter. A validator comes first, since it slows its shard, and a shard
 * before a step, since it lengthens some step. docs/explanation/measurement.md lists the rules.
 */
import type { EntrySums } from '../counting/entry-times.ts'
import {
  type LateSign,
  type Standout,
  stepNames,
  type StepsMs,
  type ValidatorFigures,
  type ValidatorRow,
} from '../result/breakdown-shape.ts'
import type { Stage } from '../result/resharding-shape.ts'
import { medianOf, sumOf } from './moments.ts'
import { divide, medianOfKnown } from './validator-rows.ts'

type Cause = Extract<Standout, { kind: 'validator' }>['cause']

/** The causes that a validator's figures can show, the most certain first. */
const CAUSES: readonly Cause[] = ['cpu', 'disk', 'absent', 'busy', 'network', 'unknown']
/** The fewest transactions whose mean latency is compared. */
const ENTERED_MIN = 30
/** The fewest validators that one is compared with. */
const PEERS_MIN = 2

/** A validator beside its peers. `cause` is null unless it stands out. */
export interface ComparedValidator {
  readonly row: ValidatorRow
  readonly usual: ValidatorFigures
  readonly signs: LateSign[]
  readonly cause: Cause | null
}

/** Compares each validator with its peers, and lists the most unusual first. */
export function rankValidators(rows: readonly ValidatorRow[]): ComparedValidator[] {
  const shards = Map.groupBy(rows, ({ shard }) => shard)
  const read = rows.filter(({ unansweredShare }) => unansweredShare !== null)
  const compared = rows.map((row) => {
    const members = (shards.get(row.shard) ?? []).filter((other) => other !== row)
    const readMembers = members.filter(({ unansweredShare }) => unansweredShare !== null)
    // In a large testnet, few validators of each shard are read.
    const isAlone = row.unansweredShare !== null && readMembers.length < PEERS_MIN
    const machines = isAlone ? read.filter((other) => other !== row) : readMembers
    const usual = { ...takeMedians(machines), ...takeEntryMedians(members) }
    const signs = listLateSigns(row, members)
    const cause = members.length + machines.length < PEERS_MIN ? null : findCause(row, usual, signs)
    return { row, usual, signs, cause }
  })
  const certainty = ({ cause }: ComparedValidator) =>
    cause === null ? CAUSES.length : CAUSES.indexOf(cause)
  return compared.sort((a, b) => certainty(a) - certainty(b) || weigh(b) - weigh(a))
}

/** A measure of how far a validator is from its peers, which only orders them. */
function weigh({ row, usual }: ComparedValidator): number {
  const excess = (name: keyof ValidatorFigures, unit: number) =>
    Math.max(0, (row[name] ?? 0) - (usual[name] ?? Infinity)) / unit
  const lateness = 10 * skippedShare(row) + (row.lagBlocks ?? 0) / 3 + excess('roundTripMs', 100)
  return lateness + excess('latencyMs', 100) + excess('fsyncMs', 20) + excess('cpuWaitShare', 0.2)
}

function takeMedians(rows: readonly ValidatorRow[]) {
  const median = (name: keyof ValidatorFigures) => medianOfKnown(rows.map((row) => row[name]))
  return {
    cpuCores: median('cpuCores'),
    cpuWaitShare: median('cpuWaitShare'),
    fsyncShare: median('fsyncShare'),
    fsyncMs: median('fsyncMs'),
    turns: median('turns'),
    turnsSkipped: median('turnsSkipped'),
    roundTripMs: median('roundTripMs'),
    lagBlocks: median('lagBlocks'),
    unansweredShare: median('unansweredShare'),
    admissionMs: median('admissionMs'),
  }
}

function takeEntryMedians(rows: readonly ValidatorRow[]) {
  const entries = rows.filter(({ entered }) => entered >= ENTERED_MIN)
  return {
    entered: medianOfKnown(entries.map(({ entered }) => entered)) ?? 0,
    latencyMs: medianOfKnown(entries.map(({ latencyMs }) => latencyMs)),
  }
}

/** Lists how a validator was later than every other member of its shard. */
function listLateSigns(row: ValidatorRow, members: readonly ValidatorRow[]): LateSign[] {
  const worst = (of: (row: ValidatorRow) => number | null): number | null => {
    const known = members.map(of).filter((value) => value !== null)
    return known.length < PEERS_MIN ? null : Math.max(...known)
  }
  const latencyOf = ({ entered, latencyMs }: ValidatorRow) =>
    entered < ENTERED_MIN ? null : latencyMs
  const worstSkipped = worst((each) => (each.turns === null ? null : skippedShare(each)))
  const worstLag = worst((each) => each.lagBlocks)
  const worstRoundTrip = worst((each) => each.roundTripMs)
  const signs: LateSign[] = []
  if (exceeds(row.roundTripMs, worstRoundTrip, 2, 100)) signs.push('roundTrip')
  if ((row.turnsSkipped ?? 0) >= 3 && exceeds(skippedShare(row), worstSkipped, 3, 0.2))
    signs.push('skips')
  if (exceeds(latencyOf(row), worst(latencyOf), 2, 100)) signs.push('latency')
  if (exceeds(row.lagBlocks, worstLag, 3, 3)) signs.push('lag')
  return signs
}

function findCause(
  row: ValidatorFigures,
  usual: ValidatorFigures,
  signs: readonly LateSign[],
): Cause | null {
  // On a full machine everybody waits, and the longer the more work they have.
  const waitPerWork = (of: ValidatorFigures) => divide(of.cpuWaitShare, of.cpuCores)
  const margin = Math.min(0.25, (1 - (usual.cpuWaitShare ?? 0)) / 2)
  const waitsLonger = exceeds(row.cpuWaitShare, usual.cpuWaitShare, 1, margin)
  if (waitsLonger && exceeds(waitPerWork(row), waitPerWork(usual), 2, 0)) return 'cpu'
  if (exceeds(row.fsyncMs, usual.fsyncMs, 3, 20)) return 'disk'
  if (exceeds(row.unansweredShare, usual.unansweredShare, 1, 0.25)) return 'absent'
  if (signs.length === 0) return null
  if (exceeds(row.cpuCores, usual.cpuCores, 2, 0.25)) return 'busy'
  if (row.fsyncMs === null || waitsLonger) return 'unknown'
  if ((row.admissionMs ?? 0) > (row.latencyMs ?? Infinity) / 2) return 'unknown'
  return 'network'
}

/** Whether a value is at least `factor` times the usual one, and at least `margin` above it. */
function exceeds(value: number | null, usual: number | null, factor: number, margin: number) {
  return value !== null && usual !== null && value >= factor * usual && value >= usual + margin
}

function skippedShare({ turnsSkipped, turns }: ValidatorFigures): number {
  return divide(turnsSkipped, turns) ?? 0
}

/** The figures of a stage among which one may stand out. */
export interface StandoutFacts {
  readonly ranked: readonly ComparedValidator[]
  readonly entries: readonly EntrySums[]
  readonly shards: Stage['shards']
  readonly stepsMs: StepsMs | null
}

/** Names the validator, else the shard, else the step that stands out; null if none does. */
export function findStandout(facts: StandoutFacts): Standout | null {
  return findValidator(facts.ranked) ?? findShard(facts) ?? findStep(facts.stepsMs)
}

function findValidator([first, ...others]: readonly ComparedValidator[]): Standout | null {
  if (first === undefined || first.cause === null) return null
  const { row, usual, signs, cause } = first
  const alike = others.filter((other) => other.cause === cause).length
  return { kind: 'validator', name: row.name, cause, signs, usual, alike }
}

function findShard({ entries, shards }: StandoutFacts): Standout | null {
  const loads = shards.map(({ sent, credited }) => sent + credited)
  const [slowest, ...others] = [...Map.groupBy(entries, ({ shard }) => shard)]
    .flatMap(([shard, own]) => {
      const count = sumOf(own.map((each) => each.count))
      const latencyMs = sumOf(own.map(({ unsentMs, sentMs }) => unsentMs + sentMs)) / count
      return count < ENTERED_MIN ? [] : { shard, latencyMs }
    })
    .sort((a, b) => b.latencyMs - a.latencyMs)
  if (slowest === undefined || others[0] === undefined) return null
  const { shard, latencyMs } = slowest
  const load = loads[shard] ?? 0
  const isHot = exceeds(load, medianOf(loads.toSpliced(shard, 1)), 2, ENTERED_MIN)
  const usualLatencyMs = medianOf(others.map((each) => each.latencyMs))
  const isSlow = isHot
    ? exceeds(latencyMs, usualLatencyMs, 1.5, 50)
    : exceeds(latencyMs, others[0].latencyMs, 3, 250)
  if (!isSlow) return null
  return { kind: 'shard', shard, isHot, loadShare: load / sumOf(loads), latencyMs, usualLatencyMs }
}

function findStep(stepsMs: StepsMs | null): Standout | null {
  if (stepsMs === null) return null
  const totalMs = sumOf(Object.values(stepsMs))
  // Ordering is the longest step of a healthy testnet, and a relay takes a second ordering.
  const step = stepNames
    .filter((name) => name !== 'ordering')
    .find((name) => {
      const restMs = totalMs - stepsMs[name] - (name === 'relay' ? 0 : stepsMs.relay)
      return stepsMs[name] >= 250 && stepsMs[name] >= (name === 'relay' ? 3 : 1) * restMs
    })
  return step === undefined ? null : { kind: 'step', step }
}
