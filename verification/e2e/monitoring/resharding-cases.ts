import { youngShardCase } from './alert-cases.ts'
import {
  LENGTH_SECONDS,
  type Network,
  seriesOf,
  SUPPLY,
  TRANSACTIONS_PER_SECOND,
} from './network-series.ts'
import { firing, type RuleCase, STEP_SECONDS } from './promtool-tests.ts'

const NEVER = Number.POSITIVE_INFINITY
/** The successor's pods appear in minute 3, take two minutes to start, and stand by. */
const STOP = 15 * 60 - 5
const END = `${LENGTH_SECONDS}s`
/** All but the first minutes, in which rates have too few samples. */
const SEEN_SECONDS = LENGTH_SECONDS - 150

const predecessor: Network = {
  generation: 1,
  shards: 2,
  known: () => [0, NEVER],
  answers: () => [0, NEVER],
  firstBlock: () => 0,
  supplyFrom: () => 0,
}
const successor: Network = {
  generation: 2,
  shards: 4,
  known: () => [180, NEVER],
  answers: () => [300, NEVER],
  firstBlock: () => NEVER,
  supplyFrom: () => NEVER,
}
const startsAt = (second: number): Network => ({
  ...successor,
  firstBlock: (shard) => second + shard,
  supplyFrom: (shard) => second + 16 + 10 * shard,
})

/** A round each `roundSeconds`, up to the decision. */
const drained = (roundSeconds: number): Network => ({
  ...predecessor,
  drain: (shard, second) => {
    const round = 1 + Math.floor((second - STOP) / roundSeconds)
    return second < STOP ? [0, 0] : [1, Math.min(round, shard === 0 ? 4 : 3)]
  },
})

type Expected = RuleCase['expected']
const PHASE = 'sum(testnet:shardnet_resharding:phase)'
const SHARDS = 'sum(testnet:shardnet_shards:count)'
const over = (what: string, series: string): string =>
  `sum(${what}_over_time(${series}[${SEEN_SECONDS}s]))`

/** No other alert fires at any moment. */
const silentBut = (...names: readonly string[]): Expected => [
  [
    END,
    `count(count_over_time(ALERTS{alertstate="firing", alertname!~"${names.join('|')}"}[1h])) or vector(0)`,
    0,
  ],
]

/** The totals have a value at every moment, and count nothing twice. */
const wholeTotals: Expected = [
  ...['committed:rate', 'supply:amount', 'shards:count', 'validators:count'].map(
    (name) =>
      [END, over('count', `testnet:shardnet_${name}`), SEEN_SECONDS / STEP_SECONDS] as const,
  ),
  [END, over('min', 'testnet:shardnet_supply:amount'), SUPPLY],
  [END, over('max', 'testnet:shardnet_supply:amount'), SUPPLY],
  [END, over('min', 'testnet:shardnet_shards:count'), 2],
  [END, `round(${over('max', 'testnet:shardnet_committed:rate')}, 20)`, TRANSACTIONS_PER_SECOND],
]

const resharded: Expected = [
  ...silentBut(),
  ...wholeTotals,
  [END, over('max', 'testnet:shardnet_shards:count'), 4],
  [END, over('max', 'testnet:shardnet_validators:count'), 16],
  [END, over('max', 'testnet:shardnet_shards_committing:count'), 4],
  [END, 'round(sum(testnet:shardnet_committed:rate))', TRANSACTIONS_PER_SECOND],
  [END, `${over('max', 'instance:shardnet_behind:seconds{instance="0/3"}')} < bool 60`, 1],
  [END, PHASE, 0],
]

/** The series of whole reshardings, and what rules and alerts make of them. */
const withHub = {
  slow: {
    title: 'a resharding with a long standby and a slow removal shows its phases, and no alert',
    series: seriesOf(
      {
        ...drained(15),
        answers: (shard) => [0, STOP + 120 + 15 * shard],
        known: (shard) => [0, STOP + 240 + 60 * shard],
      },
      startsAt(STOP + 75),
    ),
    expected: [
      ...resharded,
      ['2m', PHASE, 0],
      ['14m', PHASE, 1],
      ['14m', SHARDS, 2],
      ['14m', 'sum(generation:shardnet_standby:sum)', 16],
      ['15m15s', PHASE, 2],
      ['15m30s', PHASE, 3],
      ['15m45s', PHASE, 4],
      ['16m', PHASE, 5],
      ['16m30s', PHASE, 0],
      ['16m30s', SHARDS, 4],
    ],
  },
  quick: {
    title: 'a resharding between two scrapes leaves no gap in the totals, and no alert',
    series: seriesOf(
      { ...drained(1), known: (shard) => [0, STOP - 10 + 30 * shard] },
      startsAt(STOP + 6),
    ),
    expected: [
      ...resharded,
      [END, `${over('min', 'testnet:shardnet_committed:rate')} > bool 90`, 1],
    ],
  },
  cancelled: {
    title: 'three attempts that are cancelled one after the other raise no alert',
    series: seriesOf(
      {
        ...predecessor,
        drain: (_, second) => {
          const attempt = 1 + Math.floor((second - STOP) / 120)
          if (second < STOP) return [0, 0]
          return attempt > 3 ? [3, 0] : [attempt, 1]
        },
      },
      { ...successor, known: () => [180, STOP + 480] },
    ),
    expected: [
      ...silentBut(),
      ...wholeTotals,
      [END, over('max', 'testnet:shardnet_shards:count'), 2],
      ['20m', PHASE, 2],
      ['22m', PHASE, 1],
      [END, PHASE, 0],
    ],
  },
  stopped: {
    title: 'a network that stays stopped raises one alert',
    series: seriesOf(drained(NEVER), successor),
    expected: [
      ...silentBut('ShardnetReshardingStuck'),
      ['19m', firing('ShardnetReshardingStuck'), 0],
      ['21m', firing('ShardnetReshardingStuck'), 1],
    ],
  },
  notStarting: {
    title: 'a successor with a shard that does not start raises one alert, until it does',
    series: seriesOf(drained(1), {
      ...startsAt(STOP + 10),
      firstBlock: (shard) => (shard === 3 ? 22 * 60 : STOP + 10),
      supplyFrom: (shard) => (shard === 3 ? 22 * 60 : STOP + 10) + 16,
    }),
    expected: [
      ...silentBut('ShardnetReshardingStuck'),
      ...wholeTotals,
      ['21m', firing('ShardnetReshardingStuck'), 1],
      ['21m', PHASE, 5],
      ['23m', firing('ShardnetReshardingStuck'), 0],
      ['23m', PHASE, 0],
    ],
  },
  standing: {
    title: 'a shard that stands still alerts, beside a successor in standby and in the successor',
    series: seriesOf(
      { ...drained(1), standstill: { shard: 0, period: [360, 600] } },
      { ...startsAt(STOP + 10), standstill: { shard: 0, period: [1_200, NEVER] } },
    ),
    expected: [
      ...silentBut('ShardnetShardNotCommitting'),
      ['9m', 'count(ALERTS{alertstate="firing", generation="1", shard="0"})', 1],
      ['9m', firing('ShardnetShardNotCommitting'), 1],
      ['13m', firing('ShardnetShardNotCommitting'), 0],
      ['24m', 'count(ALERTS{alertstate="firing", generation="2", shard="0"})', 1],
    ],
  },
  outage: {
    title: 'a serving network that answers no more alerts, and its successor does not take over',
    series: seriesOf({ ...predecessor, answers: () => [0, 480] }, successor),
    expected: [
      [END, firing('ShardnetShardNotCommitting'), 2],
      [END, firing('ShardnetValidatorLagging'), 8],
      [END, SHARDS, 2],
    ],
  },
} as const satisfies Record<string, RuleCase>

/** As the Prometheus of a member sees it, to which nobody says what is wanted. */
function inMember({ title, series, expected }: RuleCase): RuleCase {
  const own = Object.entries(series).filter(([name]) => !name.includes('_desired_'))
  return { title: `${title}, also without the hub`, series: Object.fromEntries(own), expected }
}

const { slow, quick, cancelled, stopped, notStarting, standing, outage } = withHub
const quickInMember = inMember(quick)
const outageInMember = inMember(outage)
export const reshardingCases = { ...withHub, quickInMember, outageInMember }

const OF_CURRENT = / and on \([^)]*\) generation:shardnet_current:bool == 1/g

/** Changes of one rule, each with a case that must then fail. */
export const ruleMutants: readonly (readonly [
  rule: string,
  title: string,
  from: string | RegExp,
  to: string,
  failing: RuleCase,
])[] = [
  ['ShardnetShardNotCommitting', 'looks at every generation', OF_CURRENT, '', slow],
  ['ShardnetShardNotCommitting', 'looks at the other', 'bool == 1', 'bool == 0', standing],
  ['ShardnetValidatorLagging', 'looks at every generation', OF_CURRENT, '', slow],
  ['ShardnetOutboxStuck', 'looks at every generation', OF_CURRENT, '', notStarting],
  ['ShardnetQueueFull', 'looks at every generation', OF_CURRENT, '', slow],
  ['ShardnetQueueFull', 'counts the first moments', ']) == 0', ']) < 0', quick],
  ['ShardnetReshardingStuck', 'looks at every generation', OF_CURRENT, '', notStarting],
  ['ShardnetReshardingStuck', 'waits for a later round', 'round > 0', 'round > 1', stopped],
  ['ShardnetReshardingStuck', 'adds attempts up', 'attempt and', 'attempt * 0 and', cancelled],
  ['generation:shardnet_shards:count', 'forgets a shard', 'count > ', 'count < ', quickInMember],
  ['generation:shardnet_started:timestamp', 'takes some shards for all', '==', '<=', notStarting],
  [
    'generation:shardnet_started:timestamp',
    'forgets',
    'timestamp and',
    'timestamp < 0 and',
    outageInMember,
  ],
  ['generation:shardnet_current:bool', 'takes the oldest', 'topk', 'bottomk', slow],
  [
    'instance:shardnet_behind:seconds',
    'uses the rate of a new shard',
    ']) == 0',
    ']) < 0',
    youngShardCase,
  ],
  ['testnet:shardnet_shards:count', 'counts every generation', OF_CURRENT, '', slow],
  ['testnet:shardnet_validators:count', 'counts every generation', OF_CURRENT, '', slow],
  ['testnet:shardnet_shards_committing:count', 'counts every generation', OF_CURRENT, '', slow],
  ['testnet:shardnet_reported_supply:amount', 'sums some shards', '== testnet', '<= testnet', slow],
  [
    'testnet:shardnet_supply:amount',
    'does not wait for the successor',
    'amount[10m]',
    'amount[1s]',
    quick,
  ],
  ['testnet:shardnet_resharding:phase', 'reads a replaced network', OF_CURRENT, '', notStarting],
]
