/** Turns the history of a program's processes into the parts of a result. Pure. */
import type { LoadFigures, ProcessEnd, ProgramResult, TestnetEvent } from '@shardnet/load-generator'
import { describeProcessExit, isCrash } from '@shardnet/load-generator/schema'
import type { ScriptRun } from '../program/validator-script.ts'
import type { LoadConditions } from './nodes.ts'
import type { Upgrade, Upgrades, UpgradeStep } from './program-upgrades.ts'

/**
 * The utilisation above which the relay that carries the traffic between another chain's validators
 * counts as slowing them.
 */
const BUSY_SHARE_MAX = 0.8

const formatMoment = (ms: number): string => new Date(ms).toISOString()

/**
 * Returns why the process of another chain's validator exited: a requested stop, an upgrade's
 * height, or `unasked`.
 */
export function findExitCause(
  run: ScriptRun,
  upgrades: Pick<Upgrades, 'isAtHeight'>,
): ProcessEnd['cause'] {
  return run.stop?.cause ?? (upgrades.isAtHeight(run) ? 'height' : 'unasked')
}

/**
 * Lists the exits of the processes of another chain's validators in order, with times that count
 * from `beganMs`.
 */
export function listProcessExits(
  runs: readonly ScriptRun[],
  upgrades: Pick<Upgrades, 'isAtHeight'>,
  twins: readonly number[],
  beganMs: number,
): ProcessEnd[] {
  const ends = runs.flatMap((run) => {
    if (run.exit === null) return []
    const { end, atMs } = run.exit
    const isUpgraded = findUpgraded(runs, run) !== undefined
    return {
      validator: run.name,
      isTwin: twins.includes(run.validator),
      atMs: atMs - beganMs,
      end,
      cause: findExitCause(run, upgrades),
      ...(isUpgraded && { sinceUpgradeMs: Math.max(0, atMs - run.startedMs) }),
    }
  })
  return ends.sort((a, b) => a.atMs - b.atMs)
}

/**
 * Finds the earlier process of a validator that an upgrade replaced by a given process; undefined
 * if no upgrade started that one.
 */
function findUpgraded(runs: readonly ScriptRun[], run: ScriptRun): ScriptRun | undefined {
  const before = runs.slice(0, runs.indexOf(run)).findLast(({ name }) => name === run.name)
  return before !== undefined && before.upgrades < run.upgrades ? before : undefined
}

/** Lists the executables that ran before and after each upgrade of a validator. */
export function listUpgradedExecutables(runs: readonly ScriptRun[]): ProgramResult['upgrades'] {
  return runs.flatMap((run) => {
    const old = findUpgraded(runs, run)
    if (old === undefined) return []
    // A process that was killed soon may not have been seen.
    const findExecutables = ({ name, upgrades }: ScriptRun) =>
      runs
        .filter((each) => each.name === name && each.upgrades === upgrades)
        .findLast(({ executables }) => executables.length > 0)?.executables ?? []
    return {
      validator: run.validator,
      before: [...findExecutables(old)],
      after: [...findExecutables(run)],
    }
  })
}

/**
 * The record of a load on another chain's validators: its conditions, its upgrades and its
 * start time.
 */
interface RunHistory {
  readonly ended: LoadConditions
  readonly deviations: readonly string[]
  readonly upgrades: Pick<Upgrades, 'steps' | 'findHead'>
  /** The start of the load, or of a search's first trial, in Unix milliseconds. */
  readonly beganMs: number
}

/**
 * Lists the events of a run of another chain's validators: upgrades, changes of the
 * validator set, and departures from the plan.
 */
export function listProgramEvents(
  figures: LoadFigures,
  { ended, deviations: others, upgrades, beganMs }: RunHistory,
): readonly TestnetEvent[] {
  const { idlePartitions, busyShare } = ended
  const twinEnds = figures.chain?.program?.ends.filter((end) => end.isTwin && isCrash(end)) ?? []
  const busy = `The relay between the validators was ${Math.round(100 * busyShare)} % busy, and slowed them. Lower the rate, or use a machine with free cores`
  const deviations = [
    ...idlePartitions.map(
      (index) =>
        `faults[${index}] cut no link that had carried bytes: check spec.program.ports.peers`,
    ),
    ...(busyShare > BUSY_SHARE_MAX ? [busy] : []),
    ...others,
  ]
  const byUpgrade = [...Map.groupBy(upgrades.steps, ({ upgrade }) => upgrade)]
  return [
    ...byUpgrade.flatMap(([upgrade, steps], index) => [
      ...describeUpgrade(upgrade, steps, figures),
      ...checkUpgrade(index, steps, upgrades, figures),
    ]),
    ...listPowerChanges(figures),
    ...twinEnds.map((end) => buildTwinExitEvent(end, beganMs, figures.startedAt)),
    ...deviations.map((text) => ({ ...createNote(figures.startedAt, text), deviation: true })),
  ]
}

function createNote(moment: string, text: string): TestnetEvent {
  return { kind: 'note', from: moment, until: moment, text }
}

function describeUpgrade(
  { atHeight, env }: Upgrade,
  steps: readonly UpgradeStep[],
  { startedAt }: LoadFigures,
): readonly TestnetEvent[] {
  const begun = steps.filter(({ fromMs }) => fromMs !== undefined)
  if (begun.length === 0) return []
  const stopped = begun.map(({ validator }) => `0/${validator}`)
  const height = atHeight === undefined ? '' : ` at block ${atHeight}`
  const names = Object.keys(env).join(', ')
  const text = `upgrade of ${stopped.join(', ')}${height}${names && ` with another ${names}`}`
  // A validator is away from the moment at which it halts.
  const fromMs = Math.min(
    ...begun.flatMap((step) => [step.fromMs ?? Infinity, step.reachedMs ?? Infinity]),
  )
  const untilMs = Math.max(fromMs, ...begun.map((step) => step.untilMs ?? 0))
  if (untilMs < Date.parse(startedAt))
    return [
      createNote(startedAt, `The ${text} came before the load. A higher block puts it under load`),
    ]
  return [
    { kind: 'fault', from: formatMoment(fromMs), until: formatMoment(untilMs), text, stopped },
  ]
}

/**
 * Returns the event that reports a planned upgrade which did not take place during the load; empty
 * if it did.
 */
function checkUpgrade(
  index: number,
  steps: readonly UpgradeStep[],
  upgrades: Pick<Upgrades, 'findHead'>,
  { startedAt, elapsedMs, interrupted }: LoadFigures,
): readonly TestnetEvent[] {
  const endMs = Date.parse(startedAt) + elapsedMs
  const missed = steps.find(({ fromMs = Infinity }) => fromMs > endMs)
  if (missed === undefined || interrupted) return []
  const { validator, fromMs } = missed
  const why =
    fromMs === undefined
      ? `never began at validator ${validator}, which came only to block ${upgrades.findHead(validator)}`
      : `began at validator ${validator} only after the load had ended`
  return [{ ...createNote(startedAt, `program.upgrades[${index}] ${why}`), deviation: true }]
}

function listPowerChanges({ chain, startedAt }: LoadFigures): readonly TestnetEvent[] {
  const all = chain?.program?.votingPowers ?? []
  return all.slice(1).map(({ atMs, total, powers }, index) => {
    const before = all[index]?.powers ?? []
    const changes = powers.flatMap((power, validator) =>
      power === before[validator]
        ? []
        : `validator ${validator} from ${before[validator]} to ${power}`,
    )
    const text = `The voting powers changed: ${[...changes, `${total} in all`].join(', ')}`
    return createNote(formatMoment(Date.parse(startedAt) + atMs), text)
  })
}

/**
 * Builds the event for the exit of a twin, one of two processes with the same validator key. An
 * exit before the load departs from the plan, since that twin has tested nothing.
 * @param startedAt the start of the figures, before which a result has no events.
 */
export function buildTwinExitEvent(
  end: ProcessEnd,
  beganMs: number,
  startedAt: string,
): TestnetEvent {
  const note = createNote(
    formatMoment(Math.max(beganMs + end.atMs, Date.parse(startedAt))),
    describeProcessExit(end),
  )
  return end.atMs < 0 ? { ...note, deviation: true } : note
}
