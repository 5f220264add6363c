/** Finds, before its first run, the reasons why a sweep could not answer its question. Pure. */
import {
  limitSearchToTrace,
  maxDealShare,
  planSearch,
  type PlannedLoad,
  type SearchRequest,
} from '@shardnet/load-generator/schema'
import type { RunDocuments } from '@shardnet/operator/api'
import { formatFlagProblem } from '../process/input-error.ts'
import { formatWholeNumber } from '../view/format.ts'

/** What is known of a point of a sweep before it runs. */
export interface PointFacts {
  readonly label: string
  readonly documents: RunDocuments
  readonly search: SearchRequest | null
  /** The workload with the content of its files; null if those are in a cluster. */
  readonly workload: PlannedLoad['workload'] | null
  readonly isSimulated: boolean
}

const FAULT_METRICS = ['blockGapMs', 'catchUpMs', 'lowestPerSecond']
const CPU_METRICS = ['cpuUsPerTransaction']
const listLatencies = (kind: string) => [`${kind}P50Ms`, `${kind}P99Ms`]

/** The metrics that a run does not have, with the condition in words and as a predicate. */
const UNMEASURED: readonly (readonly [
  metrics: readonly string[],
  when: string,
  holds: (point: PointFacts) => boolean,
])[] = [
  [['carriedPerSecond'], 'without --search', ({ search }) => search === null],
  [
    FAULT_METRICS,
    'without a fault or an upgrade',
    ({ documents: { testnet, loadTest } }) =>
      loadTest.spec.faults.length === 0 && !testnet.spec.program?.upgrades?.length,
  ],
  [CPU_METRICS, 'in a simulation', ({ isSimulated }) => isSimulated],
  [CPU_METRICS, 'of spec.program', ({ documents }) => documents.testnet.spec.program !== undefined],
  [
    ['crossShareWithMoves'],
    'without a replay or accountPlacement',
    ({ workload }) => workload !== null && workload.replay === undefined,
  ],
  [
    listLatencies('across'),
    'with one shard',
    ({ documents }) => documents.testnet.spec.shards === 1,
  ],
  [
    listLatencies('across'),
    'with a cross-shard share of 0%',
    ({ workload }) => workload?.profile === 'payments' && workload.crossShard === 0,
  ],
  [
    listLatencies('inside'),
    'with a cross-shard share of 100%',
    ({ workload, documents }) =>
      workload?.profile === 'payments' &&
      workload.crossShard === 1 &&
      documents.testnet.spec.shards > 1,
  ],
  [
    listLatencies('deal'),
    'without deals',
    ({ workload }) => workload !== null && maxDealShare(workload) === 0,
  ],
]

/**
 * The share of a testnet's estimated capacity that a trace must let a search try. Crossings and
 * busy accounts keep a real trace well below that estimate.
 */
const TRIED_SHARE_MIN = 0.25
/** The capacity that is assumed of real validators, in transfers a second. */
const REAL_RATE = 4_000

/** Returns an error line for each judged metric that the runs of some point will not have. */
export function checkJudgedMetrics(
  judged: readonly string[],
  points: readonly PointFacts[],
): readonly string[] {
  return judged.flatMap((name) =>
    UNMEASURED.flatMap(([metrics, when, holds]) => {
      const lacking = metrics.includes(name) ? points.filter(holds).map(({ label }) => label) : []
      if (lacking.length === 0) return []
      const where = lacking.length === points.length ? '' : ` (at ${lacking.join('; ')})`
      const got = `${name}, which is not measured in a run ${when}${where}`
      return formatFlagProblem('--judge', 'metrics that every run has', got)
    }),
  )
}

/**
 * Returns an error line if a search would measure the length of its trace, and not the testnet: a
 * trial sends a trace with account moves only once.
 * @param capacity a rough estimate of the highest rate that the testnet carries.
 */
export function checkSearchedTrace(
  { search, workload }: Pick<PointFacts, 'search' | 'workload'>,
  capacity = REAL_RATE,
): readonly string[] {
  if (search === null || workload?.profile !== 'replay' || workload.replay === undefined) return []
  const { rateMax: allowed } = limitSearchToTrace(planSearch(search).search, workload.replay)
  if (allowed >= Math.min(search.rateMax, TRIED_SHARE_MIN * capacity)) return []
  const rate = Math.min(search.rateMax, capacity)
  const sent = workload.replay.pairs.length / 2
  const { facts } = workload.placement ?? {}
  const rows = sent + (facts?.trainedOn === 'earlier' ? facts.transfers : 0)
  // The margin covers the random arrivals of a trial.
  const needed = Number(((1.1 * rows * rate) / allowed).toPrecision(2))
  const expected = `about ${formatWholeNumber(needed)} transfers for a search with moves, whose trials send them only once (or search.rateMax=${allowed})`
  const got = `${formatWholeNumber(rows)}, which are too few for more than ${formatWholeNumber(allowed)}/s`
  return [formatFlagProblem('--replay', expected, got)]
}
