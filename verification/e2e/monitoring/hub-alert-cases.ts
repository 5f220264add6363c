import type { AlertCase } from './promtool-tests.ts'

const HUB = 'cluster="hub", job="shardnet-operator", instance="hub-0"'
const MEMBER = 'cluster="hub", job="shardnet-operator", instance="member-0"'
const SHARD = `${HUB}, testnet="demo", generation="1", shard="0"`
const RPC_NODE = 'cluster="hub", job="shardnet-rpc-node", testnet="demo", instance="demo-rpc-0"'
const PHASE = `shardnet_testnet_phase{${HUB}, testnet="demo"}`
const WEST_OPERATOR = 'cluster="west", job="shardnet-operator", instance="member-0"'
const WEST_VALIDATOR =
  'cluster="west", job="shardnet-validator", testnet="demo", shard="0", instance="0-0"'
const PROGRAM = 'cluster="hub", testnet="demo", generation="1", shard="0", instance="0-0"'
const FLAPPING = '1 1 1 0 '.repeat(15).trim()

/**
 * Series of a member cluster whose scrapes fail in three phases of five minutes: those of its
 * validator, those of its validator and its operator, and those of its operator alone.
 */
const SILENT_MEMBER = {
  [`up{${HUB}}`]: '1x60',
  [`shardnet_operator_is_leader{${HUB}}`]: '1x60',
  [`up{${WEST_VALIDATOR}}`]: '0x39 1x20',
  [`up{${WEST_OPERATOR}}`]: '1x19 0x40',
  [`shardnet_operator_is_leader{${WEST_OPERATOR}}`]: '1x19 stale',
}

/** Scenarios of the alerts that stand on what the hub reports. */
export const hubAlertCases: readonly AlertCase[] = [
  {
    alert: 'ShardnetClusterUnreachable',
    title: 'neither the own Prometheus of a large member answers, nor its operator',
    series: {
      'up{cluster="west", job="shardnet-member"}': '1x19 0x40',
      [`up{${WEST_OPERATOR}}`]: '1x19 0x40',
    },
    expected: [
      ['4m', 0],
      ['9m', 1],
    ],
  },
  {
    alert: 'ShardnetLinkDown',
    title: 'one cluster cannot reach another for five minutes',
    series: {
      [`shardnet_link_down{${HUB}, testnet="demo", from="west", to="east"}`]: '1x20 stale',
    },
    expected: [
      ['30s', 0],
      ['4m', 1],
      ['6m', 0],
    ],
  },
  ...(
    [
      ['ShardnetValidatorLagging', '4m'],
      ['ShardnetClusterUnreachable', '9m'],
      ['ShardnetOperatorDown', '14m'],
    ] as const
  ).map(([alert, firesAt]) => ({
    alert,
    title: 'a member in which nothing answers raises one alert, and blames none of its pods',
    series: SILENT_MEMBER,
    expected: ['4m', '9m', '14m'].map((at) => [at, Number(at === firesAt)] as const),
  })),
  ...(
    [
      ['ShardnetValidatorLagging', '0x60', FLAPPING],
      ['ShardnetOperatorDown', FLAPPING, '0x60'],
    ] as const
  ).map(([alert, validatorUp, operatorUp]) => ({
    alert,
    title: 'a pod is down in a member whose other pod misses every fourth scrape',
    series: {
      ...SILENT_MEMBER,
      [`up{${WEST_VALIDATOR}}`]: validatorUp,
      [`up{${WEST_OPERATOR}}`]: operatorUp,
    },
    expected: ['9m', '14m'].map((at) => [at, 1] as const),
  })),
  {
    alert: 'ShardnetOperatorDown',
    title: 'no operator leads; later one does',
    series: { [`up{${HUB}}`]: '1x40', [`shardnet_operator_is_leader{${HUB}}`]: '0x20 1x20' },
    expected: [
      ['4m', 1],
      ['6m', 0],
    ],
  },
  {
    alert: 'ShardnetOperatorDown',
    title: 'the hub is gone from a cluster in which a member leads',
    series: {
      [`shardnet_testnets{${HUB}}`]: '1x8 stale',
      [`shardnet_operator_is_leader{${MEMBER}}`]: '1x40',
    },
    expected: [
      ['2m', 0],
      ['9m', 1],
    ],
  },
  {
    alert: 'ShardnetValidatorsMissing',
    title: 'what was wanted counts while the hub is away, and ends if it returns without it',
    series: {
      [`shardnet_testnets{${HUB}}`]: '1x8 stale _x50 0x20',
      [`shardnet_shard_desired_validators{${SHARD}}`]: '4x8 stale',
    },
    expected: [
      ['14m', 1],
      ['16m', 0],
    ],
  },
  ...(
    [
      ['ShardnetShardNotCommitting', 1],
      ['ShardnetRpcNodeNotServing', 0],
    ] as const
  ).map(([alert, later]) => ({
    alert,
    title: 'a program that needs no blocks stands for ten minutes, and then its node fails',
    series: {
      [PHASE]: '1x80',
      [`shardnet_shard_desired_validators{${SHARD}}`]: '1x80',
      [`up{job="shardnet-program", ${PROGRAM}}`]: '1x80',
      [`up{job="shardnet-validator", ${PROGRAM}}`]: '1x80',
      [`shardnet_consensus_committed_height{job="shardnet-validator", ${PROGRAM}}`]: '0x80',
      [`shardnet_program_idle{job="shardnet-validator", ${PROGRAM}}`]: '1x40 0x40',
    },
    expected: [
      ['9m', 0],
      ['15m', later],
    ] as const,
  })),
  {
    alert: 'ShardnetTestnetNotStarting',
    title: 'a start that takes forty minutes',
    series: { [`shardnet_testnet_phase{${HUB}, testnet="demo"}`]: '0x160 1x20' },
    expected: [
      ['29m', 0],
      ['31m', 1],
      ['42m', 0],
    ],
  },
  {
    alert: 'ShardnetRpcNodeNotServing',
    title: 'it does not answer, then one of its chains is refused, then its pod is gone',
    series: {
      [PHASE]: '1x240',
      [`up{${RPC_NODE}}`]: '0x39 1x159 stale',
      [`shardnet_rpcnode_chain_served{${RPC_NODE}, chain="0"}`]: '_x40 1x159 stale',
      [`shardnet_rpcnode_chain_served{${RPC_NODE}, chain="1"}`]: '_x40 1x39 0x39 1x79 stale',
    },
    expected: [
      ['4m', 0],
      ['7m', 1],
      ['19m', 0],
      ['27m', 1],
      ['45m', 0],
      ['57m', 1],
    ],
  },
  {
    alert: 'ShardnetRpcNodeNotServing',
    title: 'none for a testnet that starts, has no chains, and ends',
    series: { [PHASE]: '0x39 1x39 2x40', [`up{${RPC_NODE}}`]: '0x39 1x39 stale' },
    expected: [
      ['9m', 0],
      ['19m', 0],
      ['29m', 0],
    ],
  },
  {
    alert: 'ShardnetFaultActive',
    title: 'two faults of one testnet make one alert, which outlasts them by five minutes',
    series: {
      [`shardnet_fault_active{${HUB}, testnet="demo", fault="a", action="kill"}`]: '_x4 1x1 stale',
      [`shardnet_fault_active{${HUB}, testnet="demo", fault="b", action="loss"}`]: '_x4 1x8 stale',
    },
    expected: [
      ['30s', 0],
      ['1m', 1],
      ['7m30s', 1],
      ['8m30s', 0],
    ],
  },
  {
    alert: 'ShardnetBudgetExceeded',
    title: 'five minutes of two idle clusters at 500 dollars an hour are most of a hundred',
    series: {
      ...Object.fromEntries(
        ['east', 'west'].flatMap((member) => [
          [`shardnet_cluster_price_per_hour_dollars{${HUB}, member="${member}"}`, '500x40'],
          [`shardnet_cluster_created_timestamp_seconds{${HUB}, member="${member}"}`, '0x40'],
        ]),
      ),
      'cluster:shardnet_budget:total': '100x40',
    },
    expected: [
      ['5m', 0],
      ['7m', 1],
    ],
  },
  {
    alert: 'ShardnetBudgetExceeded',
    title: 'what was spent stays when machines are removed, but not for a new Cluster of the name',
    series: {
      [`shardnet_cluster_price_per_hour_dollars{${HUB}, member="east"}`]: '1000x24 1x60',
      [`shardnet_cluster_created_timestamp_seconds{${HUB}, member="east"}`]: '0x60 910x24',
      'cluster:shardnet_budget:total': '100x84',
    },
    expected: [
      ['12m', 1],
      ['17m', 0],
    ],
  },
  {
    alert: 'ShardnetBudgetExceeded',
    title: 'the price of added machines does not apply to the time before',
    series: {
      [`shardnet_cluster_price_per_hour_dollars{${HUB}, member="east"}`]: '1x40 1000x40',
      [`shardnet_cluster_created_timestamp_seconds{${HUB}, member="east"}`]: '0x80',
      'cluster:shardnet_budget:total': '100x80',
    },
    expected: [
      ['14m', 0],
      ['18m', 1],
    ],
  },
]
