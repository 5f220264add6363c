/** The criteria on supervised processes, and those that only a run of `spec.program` has. */
import { formatDuration } from '../common/duration.ts'
import type { RunEvent } from '../result/event-shape.ts'
import { capitalize, formatCount, formatMs } from '../result/number-text.ts'
import { formatExitStatus, isCrash, LAG_MS_MAX, Recovery } from '../result/program-shape.ts'
import { describeProcessExit, formatValidators } from '../result/program-text.ts'
import { type Finding, findIf, type Judgement, truncateSentences } from './finding.ts'
import type { JudgedRun } from './judged-run.ts'

const ROUNDS_REPORTED_MIN = 3
const NO_NEW_BLOCK =
  'The chain makes blocks only on demand, and a fault outlasted the load, so nothing shows that the chain goes on. Let the fault end during the load'
const NO_WRITE =
  'A fault outlasted the load, and signed.ndjson had no transaction left to show that the chain still orders them. Sign more, or let the fault end during the load'

/** Judges the ends of all supervised processes: a testnet's and a program's. */
export function judgeCrashes({ figures: { events, chain } }: JudgedRun): Judgement {
  const restarts = events.filter(({ kind }) => kind === 'restart')
  // A twin may refuse to go on when it meets its own votes.
  const ends = chain?.program?.ends.filter((each) => !each.isTwin && isCrash(each)) ?? []
  const count = restarts.length + ends.length
  // A validator that hangs does not stop either.
  const isAftermath = restarts.length === 0 && ends.every(({ cause }) => cause === 'shutdown')
  const findings = findIf(count > 0, isAftermath ? 'aftermath' : 'failed', 'crash', () =>
    truncateSentences(
      [...restarts.map(describeRestart), ...ends.map(describeProcessExit)],
      'such ends',
    ),
  )
  return { expected: 'none', measured: formatCount(count), findings }
}

function describeRestart({ atMs, text, process }: RunEvent): string {
  const when = atMs === 0 ? 'before the measured load' : `at ${formatMs(atMs)}`
  return `${process === 'rpcNode' ? 'The RPC node' : 'A validator'} ended unasked ${when}: ${text}`
}

function recoveryOf({ figures }: JudgedRun): Recovery {
  // Only stored results lack a part of it.
  return Recovery.parse(figures.chain?.recovery)
}

export function judgeRecovery(run: JudgedRun): Judgement {
  const { lagging, height, reached, withinMs, clients, ...rest } = recoveryOf(run)
  const { behind = [], afterRestart = [] } = rest
  const within = `within ${formatDuration(withinMs)} of the load’s end`
  const reasons = [...Map.groupBy(lagging, ({ head }) => head)].map(([head, group]) => {
    const who = capitalize(formatValidators(group.map(({ validator }) => validator)))
    const state = typeof head === 'number' ? `stayed at block ${head}` : `gave no answer (${head})`
    return `${who} did not reach block ${height} ${within}, and ${state}`
  })
  const unwell = new Set([...behind, ...afterRestart].map(({ validator }) => validator))
  const lags = behind.map(({ validator, blocks }) => {
    return `Validator ${validator} did not come within ${formatDuration(LAG_MS_MAX)} of the others ${within}, and stayed ${formatCount(blocks)} blocks behind`
  })
  const losses = [...Map.groupBy(afterRestart, ({ loss }) => loss)].map(([loss, group]) => {
    const who = formatValidators(group.map(({ validator }) => validator))
    return `After the restart that ends a load in a cluster, ${who} ${loss}`
  })
  return {
    expected: `all have the same new block ${within}`,
    measured: `${reached - unwell.size} of ${clients.length}`,
    // A validator that has exited is not listed as lagging: the check of crashes gives its reason.
    findings: [
      ...findIf(reached < clients.length, 'failed', 'lagging', () => [
        ...truncateSentences(reasons, 'such validators'),
        ...describeConsensus(lagging),
      ]),
      ...findIf(lags.length > 0, 'failed', 'behind', () =>
        truncateSentences(lags, 'such validators'),
      ),
      ...findIf(losses.length > 0, 'failed', 'lostAtRestart', () =>
        truncateSentences(losses, 'such validators'),
      ),
      ...(reached === clients.length ? judgeLastWrite(run, within) : []),
    ],
  }
}

/** Judges the write after the load, without which new blocks may be empty for good. */
function judgeLastWrite(run: JudgedRun, within: string): readonly Finding[] {
  const { hasWritten, unreadBlock } = recoveryOf(run)
  if (unreadBlock !== undefined)
    return findIf(true, 'undecided', 'unreadBlock', () => {
      return `Block ${unreadBlock.height} could not be read (${unreadBlock.problem}), so nothing shows that the chain took a new transaction after the load`
    })
  const { events, window, chain, counts, search } = run.figures
  const hasLateFault = events.some(
    ({ kind, atMs, untilMs = atMs }) => kind === 'fault' && untilMs >= window.toMs,
  )
  const isSigned = chain?.profile === 'signed'
  // A signed transaction may wait for an earlier one of its sender that no block has.
  const mayBeHeldUp =
    isSigned && (search !== null || counts.committed + counts.failed < counts.sent)
  if (hasWritten === false && !mayBeHeldUp)
    return findIf(true, 'failed', 'noWrite', () => {
      return `The chain took no new transaction into a block ${within}`
    })
  if (hasWritten === false)
    return findIf(true, 'undecided', 'heldUp', () => {
      return `The chain took no new transaction into a block ${within}, but those of signed.ndjson may depend on earlier ones that no block has`
    })
  if (hasWritten !== null || !hasLateFault) return []
  if (isSigned) return findIf(true, 'undecided', 'noSpare', () => NO_WRITE)
  return findIf(chain?.isIdle === true, 'undecided', 'noNewBlock', () => NO_NEW_BLOCK)
}

/** Describes the consensus state of lagging validators, if it points to a cause. */
function describeConsensus(lagging: Recovery['lagging']): readonly string[] {
  const blocked = lagging.flatMap(({ validator, round }) => (round === 'blocked' ? validator : []))
  const rounds = Math.max(0, ...lagging.map(({ round }) => (typeof round === 'number' ? round : 0)))
  if (blocked.length > 0)
    return [
      `Consensus is blocked at ${formatValidators(blocked)}, as when a call to the application does not return`,
    ]
  return rounds < ROUNDS_REPORTED_MIN
    ? []
    : [`Consensus has tried ${rounds} rounds for the next block`]
}

export function judgeVotes(run: JudgedRun): Judgement {
  const { silent, reached, clients, duplicateVotes = {} } = recoveryOf(run)
  const expected = 'all sign a new block after the load, and none twice'
  const ends = run.figures.chain?.program?.ends ?? []
  const honest = new Set(ends.flatMap((end) => (end.isTwin ? [] : `validator ${end.validator}`)))
  const accused = Object.keys(duplicateVotes).filter((name) => honest.has(name))
  if (accused.length > 0) {
    const findings = findIf(true, 'failed', 'signedTwice', () =>
      accused.map((name) => `The chain has evidence that ${name} signed two votes in one round`),
    )
    return { expected, measured: `${accused.length} signed twice`, findings }
  }
  const unchecked = findIf(silent === null || reached < clients.length, 'unchecked', 'notChecked')
  if (silent === null || reached === 0)
    return { expected, measured: 'not checked', findings: unchecked }
  const texts = silent.map(({ validator, isInSet, lastSigned }) => {
    const since = lastSigned === null ? 'has signed no block' : `last signed block ${lastSigned}`
    const state = isInSet
      ? 'no longer votes'
      : 'votes no more, as its key is not in the validator set'
    return `Validator ${validator} follows the chain and ${state}: it ${since}`
  })
  const word = () => truncateSentences(texts, 'such validators')
  const findings = [...findIf(silent.length > 0, 'failed', 'silent', word), ...unchecked]
  return { expected, measured: `${reached - silent.length} of ${reached}`, findings }
}

export function judgeScript({ figures }: JudgedRun): Judgement {
  const check = figures.chain?.program?.check
  const expected = 'exit code 0'
  if (!check)
    return { expected, measured: 'not run', findings: findIf(true, 'unchecked', 'notRun') }
  const measured = formatExitStatus(check.end)
  const findings = findIf(check.end !== 0, 'failed', 'failed', () => {
    return `program.check failed (${measured})${check.message === '' ? '' : `: ${check.message}`}`
  })
  return { expected, measured, findings }
}
