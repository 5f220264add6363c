/**
 * The criteria of every run, on every backend. The verdict, the tables of the report and of
 * `summary.md`, the cases of `junit.xml` and the table in the docs all come from this list, in its
 * order, which puts causes before their effects.
 */
import { findChainKind } from '../common/chain-kinds.ts'
import { isWatchOnlyRun } from '../result/chain-shape.ts'
import { isOtherChain } from '../result/terms.ts'
import { judgeCarried } from './carried.ts'
import {
  judgeAgreement,
  judgeFailures,
  judgeInvariant,
  judgeLosses,
  judgeMoves,
  judgeSafety,
  judgeSurplus,
} from './checks.ts'
import { judgeFinality } from './finality.ts'
import type { Judgement } from './finding.ts'
import { hasFollowedValidators, judgeFollowing } from './following.ts'
import type { JudgedRun } from './judged-run.ts'
import { findP99, judgeGoodput, judgeKnee, judgeP99, judgeRate, judgeSteadiness } from './limits.ts'
import { judgeDeviations, judgeGenerator, judgeObservation } from './run-checks.ts'
import { judgeCrashes, judgeRecovery, judgeScript, judgeVotes } from './program-checks.ts'
import { judgeProgress } from './progress.ts'

/** One criterion of a run. */
export interface Criterion {
  /** Its name in `result.json`. */
  readonly name: string
  readonly label: string
  /** The rule, for the docs. */
  readonly rule: string
  /** Whether it applies to a run; always if left out. */
  readonly applies?: (run: JudgedRun) => boolean
  readonly judge: (run: JudgedRun) => Judgement
  /** Set if it is judged only when the figures describe a chain that carried its load. */
  readonly isLimit?: true
  /** Set if a run may pass without it, which the caveat `<name> not checked` then says. */
  readonly isOptional?: true
}

const isLoaded = ({ figures }: JudgedRun) => !isWatchOnlyRun(figures)
const hasFork = ({ figures }: JudgedRun) => Boolean(figures.chain?.agreement.findings.length)
const hasFinalityTags = ({ figures: { chain } }: JudgedRun) =>
  chain !== undefined && !findChainKind(chain.kind).isFinal
// After a fork there is no common block to reach.
const hasRecovery = (run: JudgedRun) => run.figures.chain?.recovery !== undefined && !hasFork(run)
const overloadOf = ({ figures }: JudgedRun) => figures.search?.overload ?? undefined

export const CRITERIA: readonly Criterion[] = [
  {
    name: 'safety',
    label: 'Safety check',
    rule: 'The audit of a testnet has no finding.',
    applies: ({ figures }) => !isOtherChain(figures),
    judge: judgeSafety,
    isOptional: true,
  },
  {
    name: 'agreement',
    label: 'Agreement of the endpoints',
    rule: 'Another chain’s endpoints have the same blocks, and a driver reads them all again in time.',
    applies: (run) => isOtherChain(run.figures) || hasFork(run),
    judge: judgeAgreement,
    isOptional: true,
  },
  {
    name: 'surplus',
    label: 'Surplus writes',
    rule: 'A driver’s blocks list no write more often than it was submitted.',
    applies: ({ figures }) => figures.chain?.surplus !== undefined,
    judge: judgeSurplus,
  },
  {
    name: 'crashes',
    label: 'Crashes of processes',
    rule: 'No supervised validator or RPC node ends unasked.',
    applies: ({ isSupervised, figures }) =>
      isSupervised || figures.events.some(({ kind }) => kind === 'restart'),
    judge: judgeCrashes,
  },
  {
    name: 'following',
    label: 'Validators follow their shards',
    rule: 'Within 30 s of the load, each validator of a testnet answers, follows its shard and votes, unless a fault still holds it.',
    applies: hasFollowedValidators,
    judge: judgeFollowing,
  },
  {
    name: 'recovery',
    label: 'Recovery of the validators',
    rule: 'A program’s validators catch up after the load, order one more write, and keep their blocks at a cluster’s restart.',
    applies: hasRecovery,
    judge: judgeRecovery,
  },
  {
    name: 'votes',
    label: 'Votes of the validators',
    rule: 'They all vote again, and none twice.',
    applies: hasRecovery,
    judge: judgeVotes,
    isOptional: true,
  },
  {
    name: 'finality',
    label: 'Finality',
    rule: 'Another EVM chain finalizes within 96 blocks, at least 30 s, or twice its first distance from the head.',
    applies: (run) => isOtherChain(run.figures) && hasFinalityTags(run) && !hasFork(run),
    judge: judgeFinality,
    isOptional: true,
  },
  {
    name: 'check',
    label: 'The script program.check',
    rule: '`program.check` succeeds.',
    applies: ({ figures }) => figures.chain?.program?.check !== undefined,
    judge: judgeScript,
  },
  {
    name: 'observation',
    label: 'Observation',
    rule: 'Something commits, every outcome is known, and each shard is mostly in sight.',
    judge: judgeObservation,
  },
  {
    name: 'progress',
    label: 'Progress',
    rule: 'No gap exceeds `blockGapMax` (30 s or ten blocks), and stalls neither last to the end nor fill a third of the run.',
    judge: judgeProgress,
  },
  {
    name: 'failed',
    label: 'Unplanned failures',
    rule: 'At most `failedMax` (0 %) fail, are refused or expire. Lost races do not count.',
    applies: isLoaded,
    judge: judgeFailures,
  },
  {
    name: 'lost',
    label: 'Lost transactions',
    rule: 'At most `lostMax` (0) are lost.',
    applies: isLoaded,
    judge: judgeLosses,
  },
  {
    name: 'moves',
    label: 'Moves of accounts',
    rule: 'Every move of an account is confirmed.',
    applies: ({ figures }) => Boolean(figures.moves?.sent),
    judge: judgeMoves,
  },
  {
    name: 'invariant',
    label: 'Invariant of the application',
    rule: 'An application’s invariant holds.',
    applies: ({ figures }) => figures.scenario !== null,
    judge: judgeInvariant,
  },
  {
    name: 'carried',
    label: 'Committed share of the load',
    rule: 'At least 80 % of a schedule commits, and the lag does not keep growing.',
    applies: ({ isScheduled }) => isScheduled,
    judge: judgeCarried,
  },
  {
    name: 'knee',
    label: 'Search',
    rule: 'A search finds a rate.',
    applies: ({ figures }) => figures.search !== null,
    judge: judgeKnee,
    isLimit: true,
  },
  {
    name: 'goodputOverload',
    label: 'Goodput during overload',
    rule: '80 % of that rate commits under overload.',
    applies: (run) => overloadOf(run) !== undefined,
    judge: (run) =>
      judgeGoodput(
        'under overload',
        overloadOf(run)?.goodputDuringShare ?? 0,
        'the highest rate',
        0.8,
      ),
    isLimit: true,
  },
  {
    name: 'goodputAfter',
    label: 'Goodput after overload',
    rule: '95 % of the load commits afterwards.',
    applies: (run) => overloadOf(run) !== undefined,
    judge: (run) => {
      const share = overloadOf(run)?.goodputAfterShare ?? 0
      return judgeGoodput('after the overload', share, 'what was offered', 0.95)
    },
    isLimit: true,
  },
  {
    name: 'committedPerSecond',
    label: 'Committed per second',
    rule: 'The rate reaches `committedPerSecondMin`, if set.',
    applies: ({ criteria }) => criteria.committedPerSecondMin !== null,
    judge: judgeRate,
    isLimit: true,
  },
  {
    name: 'p99',
    label: 'Latency, 99th percentile',
    rule: 'The p99 is within `p99Max`, if set, also with the run’s rise of latency added again.',
    // A search has judged a trial with few transactions by the longest latency.
    applies: ({ criteria, figures, stages }) =>
      criteria.p99MaxMs !== null && (figures.search === null || stages.some(findP99)),
    judge: judgeP99,
    isLimit: true,
  },
  {
    name: 'steady',
    label: 'Steady state',
    rule: 'The run is steady, under `steady: true`.',
    // The trials of a search have their own test.
    applies: ({ criteria, figures }) => criteria.steady && figures.search === null,
    judge: judgeSteadiness,
  },
  {
    name: 'deviations',
    label: 'Deviations from the specified run',
    rule: 'The run takes place as specified.',
    judge: judgeDeviations,
  },
  {
    name: 'generator',
    label: 'Load generator',
    rule: 'The generator keeps its schedule, and its clock does not jump.',
    judge: judgeGenerator,
  },
]

/** The display name of a criterion. One that this release does not know keeps its name. */
export function labelOf(name: string): string {
  return CRITERIA.find((each) => each.name === name)?.label ?? name
}
