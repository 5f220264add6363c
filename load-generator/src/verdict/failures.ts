import { sumOf } from '../analysis/moments.ts'
import { CELL_MOVED, DISPLACED } from '../counting/final-status.ts'
import { formatCount } from '../result/number-text.ts'
import type { LoadFigures } from '../result/result.ts'
import type { Span } from '../common/spans.ts'
import { type Account, accountForRun, RECOVERY_MS } from './account.ts'

/**
 * A group of transactions that failed, were refused or expired with one code and one likely cause.
 */
export interface Failure {
  readonly status: 'failed' | 'refused' | 'expired'
  /** The result or refusal code of a group of failed transactions; null if they expired. */
  readonly code: string | null
  readonly count: number
  /**
   * `planned`: the workload causes the failure, or a shard has an excuse. `unclear`: a gap in the
   * generator's observation may have caused it. `foreign`: another client caused it. Only
   * `unplanned` failures count against `failedMax`.
   */
  readonly kind: 'planned' | 'unclear' | 'foreign' | 'unplanned'
  /** Set if a shard was beyond its tolerance while they were in flight. */
  readonly isExcused?: boolean
  /** The likely cause, in plain words. */
  readonly why: string
}

/** The code of a call that failed in a race which its application has announced. */
export const LOST_RACE = 'lost race'

/** The cause of the transactions that failed as `DISPLACED`. */
export const DISPLACED_CAUSE = 'another client paid from the load’s accounts, and used their nonces'
const MONEY =
  "raise genesis.balance or genesis.accountsPerShard of a new Testnet, or lower the workload's fee"
const TOO_LATE =
  'no block ordered them while they were valid; lower the rate, or raise workload.validityHeights'
const NO_ROOM =
  'an outbox was full; lower the rate or the cross-shard share, or raise protocol.outboxWindow'

const CAUSES: Readonly<Record<string, string>> = {
  INSUFFICIENT: `the accounts have too little money; ${MONEY}`,
  REFUSED: `the first payers of these deals have too little money; ${MONEY}`,
  TIMED_OUT:
    'the second deposit of these deals came too late, its payer had too little money, or newer deals displaced them',
  expired: TOO_LATE,
  EXPIRED: TOO_LATE,
  BUSY: NO_ROOM,
  AHEAD: 'earlier transactions of their payers did not execute',
  STALE:
    'their nonces were used already, so another client or an earlier load still paid from the same accounts',
  UNKNOWN: 'their payers have no account on this testnet',
  FULL: 'the shard has no room for another account or cell',
  CAS_MISMATCH: 'a cell did not hold the value that the load had written',
  reverted: 'the contract rejected them, or their gas limit was too low',
  'delivery failed': 'the recipient on the other chain reverted, or ran out of gas',
  TOO_LARGE: "they are larger than the Testnet's protocol.payloadBytesMax allows",
}
const OTHER_CAUSES = {
  failed: 'a block ordered them with this result',
  refused: 'the validators do not accept them, and may be of another version',
  expired: TOO_LATE,
}

/** The results that a run plans, with their causes. */
const PLANNED = new Map([
  ['CAS_MISMATCH', 'they lost a race for a cell'],
  [LOST_RACE, 'another call came first'],
  [CELL_MOVED, 'a resharding put their cells and payers in different shards'],
])
/** The results that the pauses of reshardings count, with their field, kind and cause. */
const IN_PAUSES = [
  ['TIMED_OUT', 'dealsTimedOut', 'planned', 'the drain of a resharding ends open deals'],
  ['expired', 'expired', 'unplanned', 'the pause of a resharding outlasted them'],
] as const
/** Profiles whose writers race for cells on purpose. */
const RACING = new Set(['cells', 'mix', 'module'])

/** Groups the failed, refused and expired transactions of a run by cause, largest group first. */
export function groupFailures(
  result: LoadFigures,
  account = accountForRun(result),
): readonly Failure[] {
  const { failedByCode, refusedByCode, expired } = result.counts
  const ends = [
    ...Object.entries(failedByCode).map(([code, count]) => ['failed', code, count] as const),
    ...Object.entries(refusedByCode).map(([code, count]) => ['refused', code, count] as const),
    ['expired', null, expired] as const,
  ]
  return ends
    .flatMap(([status, code, count]): readonly Failure[] => {
      if (result.chain !== undefined && status === 'refused')
        return [{ status, code, count, kind: 'unplanned', why: 'no node accepted them' } as const]
      const name = code ?? 'expired'
      const explained = status === 'refused' ? [] : explainFailures(result, account, name, count)
      const rest = explained.reduce((left, each) => left - each.count, count)
      const why = (Object.hasOwn(CAUSES, name) ? CAUSES[name] : null) ?? OTHER_CAUSES[status]
      const parts = [...explained, { count: rest, kind: 'unplanned', why } as const]
      return parts.map((part) => ({ status, code, ...part }))
    })
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
}

/** Formats a group of failures, such as `278 failed: INSUFFICIENT (the accounts have …)`. */
export function describeFailureGroup({ status, code, count, why }: Failure): string {
  return `${formatCount(count)} ${status}${code === null ? '' : `: ${code}`} (${why})`
}

/** Counts the transactions in the failures of one kind. */
export function countFailures(failures: readonly Failure[], wanted: Failure['kind']): number {
  return sumCounts(failures.filter(({ kind }) => kind === wanted))
}

/** Whether the unplanned failures exceed a share, from 0 to 1, of the sent transactions. */
export function exceedsFailureLimit(
  failures: readonly Failure[],
  sent: number,
  shareMax: number,
): boolean {
  // A share such as 0.07 is not exact in binary.
  return countFailures(failures, 'unplanned') > shareMax * sent + 1e-6
}

type Explanation = Pick<Failure, 'count' | 'kind' | 'why' | 'isExcused'>

function explainFailures(
  result: LoadFigures,
  account: Account,
  name: string,
  count: number,
): readonly Explanation[] {
  if (name === DISPLACED) return [{ count, kind: 'foreign', why: DISPLACED_CAUSE }]
  const isMeant = name !== 'CAS_MISMATCH' || RACING.has(result.configuration.workload.profile)
  const why = isMeant ? PLANNED.get(name) : undefined
  if (why !== undefined) return [{ count, kind: 'planned', why }]
  const overdue = explainOverdue(result, account, name)
  if (name !== 'REFUSED')
    return [...overdue, ...explainByPauses(result, name, count - sumCounts(overdue))]
  const all = result.counts.overdue.filter((group) => group.result === name)
  const withoutRoom = overdue.reduce((left, each) => left - each.count, sumCounts(all))
  return [...overdue, { count: withoutRoom, kind: 'unplanned', why: NO_ROOM }]
}

/** Attributes to reshardings the failures that their pauses have counted, of those `left`. */
function explainByPauses({ resharding }: LoadFigures, name: string, left: number): Explanation[] {
  return IN_PAUSES.filter(([result]) => result === name).map(([, field, kind, why]) => {
    const counted = sumOf(resharding?.pauses.map((pause) => pause[field]) ?? [])
    return { count: Math.min(left, counted), kind, why }
  })
}

function sumCounts(groups: readonly { readonly count: number }[]): number {
  return groups.reduce((sum, { count }) => sum + count, 0)
}

/** Attributes each overdue transaction to the first of the known causes that overlapped it. */
function explainOverdue(
  result: LoadFigures,
  { excuses, unobserved }: Account,
  name: string,
): readonly Explanation[] {
  const { search, configuration } = result
  const overloads = search !== null || configuration.arrivals.process === 'saturation'
  const always = overloads ? [{ shard: null, fromMs: 0, untilMs: Infinity }] : []
  const outages = excuses.filter(({ cause }) => cause !== 'pause')
  const blind = unobserved.map((each) => ({ ...each, untilMs: each.untilMs + RECOVERY_MS }))
  const meanwhile = 'they were in flight while a shard'
  const causes = [
    ['planned', 'this kind of run overloads the testnet on purpose', always],
    ['planned', `${meanwhile} had lost more validators than it tolerates`, outages],
    ['unclear', `${meanwhile} was not observed`, blind],
  ] as const
  let left = result.counts.overdue.filter((group) => group.result === name)
  return causes.map(([kind, why, times]) => {
    const { met = [], rest = [] } = Object.groupBy(left, (group) =>
      wasInFlight(group, times) ? 'met' : 'rest',
    )
    left = rest
    return { kind, why, count: sumCounts(met), isExcused: times === outages }
  })
}

/**
 * Whether a group of overdue transactions was in flight during one of `times`, in its payer's or
 * payee's shard. A group that had already waited long by then has another cause.
 */
function wasInFlight(
  { shards, scheduledMs, endedMs }: LoadFigures['counts']['overdue'][number],
  times: readonly (Span & { readonly shard: number | null })[],
): boolean {
  return times
    .filter(({ shard }) => shard === null || shards.some((of) => (of ?? shard) === shard))
    .filter(({ untilMs }) => scheduledMs <= untilMs)
    .some(({ fromMs }) => fromMs <= Math.min(endedMs, scheduledMs + RECOVERY_MS))
}
