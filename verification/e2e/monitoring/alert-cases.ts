import { hubAlertCases } from './hub-alert-cases.ts'
import type { AlertCase, RuleCase } from './promtool-tests.ts'
import { reconfigurationAlertCases } from './reconfiguration-cases.ts'

const place = (shard: number, seat: number): string =>
  `testnet="demo", cluster="local", job="shardnet-validator", shard="${shard}", instance="s${shard}-v${seat}"`
const of = (name: string, shard: number, seat: number, labels = ''): string =>
  `${name}{${place(shard, seat)}${labels === '' ? '' : `, ${labels}`}}`
const four = (values: string): readonly string[] => [values, values, values, values]
const shardOf = (
  name: string,
  values: readonly string[],
  labels = '',
): Readonly<Record<string, string>> =>
  Object.fromEntries(values.map((value, seat) => [of(name, 0, seat, labels), value]))

const height = 'shardnet_consensus_committed_height'
const steady = '100+15x80'
const fourSteady = shardOf(height, four(steady))
const fourUp = shardOf('up', four('1x80'))
const loadPlace = 'testnet="demo", cluster="local", job="shardnet-load", instance="load"'
const operatorPlace = 'cluster="hub", job="shardnet-operator", instance="operator-0"'

/** Two validators are scraped one step later than the others, as blocks get much faster. */
export const beginningLoadCase: RuleCase = {
  title: 'no validator seems to lag when a load begins',
  series: {
    ...fourUp,
    ...shardOf(
      height,
      ['100+2x20 590+450x20', '98+2x21 590+450x19'].flatMap((each) => [each, each]),
    ),
  },
  expected: [
    [
      '9m',
      'count(max_over_time(ALERTS{alertname="ShardnetValidatorLagging"}[9m])) or vector(0)',
      0,
    ],
  ],
}

/** A shard begins to commit, and one of its validators follows 30 s behind the others. */
export const youngShardCase: RuleCase = {
  title: 'the time before its first block does not magnify a lag in a new shard',
  series: shardOf(height, four('0x20 300+300x20').with(3, '0x22 300+300x18')),
  expected: [['9m', 'max(max_over_time(instance:shardnet_behind:seconds[9m])) < bool 30', 1]],
}

/** At least one scenario in which each alert fires and one in which it must not. */
export const alertCases: readonly AlertCase[] = [
  {
    alert: 'ShardnetShardNotCommitting',
    title: 'a shard stands still for good, and goes on later',
    series: {
      ...fourUp,
      ...shardOf(height, four('100+15x8 220x24 235+15x40')),
    },
    expected: [
      ['1m', 0],
      ['6m', 1],
      ['14m', 0],
    ],
  },
  {
    alert: 'ShardnetShardNotCommitting',
    title: 'nobody of a shard answers any more',
    series: {
      ...shardOf('up', four('1x8 0x60')),
      ...shardOf(height, four('100+15x8 stale')),
    },
    expected: [
      ['1m', 0],
      ['8m', 1],
    ],
  },
  {
    alert: 'ShardnetShardNotCommitting',
    title: 'an idle shard that makes one block between two scrapes is healthy',
    series: { ...fourUp, ...shardOf(height, four('100+1x80')) },
    expected: [['10m', 0]],
  },
  {
    alert: 'ShardnetSafetyCheckFailed',
    title: 'two validators have different states at one height',
    series: {
      ...shardOf('shardnet_ledger_compared_height', four('256x40')),
      ...shardOf('shardnet_ledger_compared_fingerprint', ['7x40', '7x40', '9x40', '7x40']),
    },
    expected: [['2m', 1]],
  },
  {
    alert: 'ShardnetSafetyCheckFailed',
    title: 'a validator that is one comparison behind is compared with nobody',
    series: {
      ...shardOf('shardnet_ledger_compared_height', ['512x40', '512x40', '256x40', '0x40']),
      ...shardOf('shardnet_ledger_compared_fingerprint', ['8x40', '8x40', '7x40', '0x40']),
    },
    expected: [['2m', 0]],
  },
  {
    alert: 'ShardnetSafetyCheckFailed',
    title:
      'testnets of one name in two namespaces, and two networks of one testnet, have nothing to do with each other',
    series: Object.fromEntries(
      [
        'namespace="a", generation="1"',
        'namespace="b", generation="1"',
        'namespace="b", generation="2"',
      ].flatMap((network, index) => [
        [of('shardnet_ledger_compared_height', 0, 0, network), '256x40'],
        [of('shardnet_ledger_compared_fingerprint', 0, 0, network), `${index + 1}x40`],
      ]),
    ),
    expected: [['2m', 0]],
  },
  {
    alert: 'ShardnetSafetyCheckFailed',
    title: 'money appears',
    series: shardOf('shardnet_ledger_supply_amount', four('1000x8 1001x40')),
    expected: [
      ['1m', 0],
      ['2m30s', 1],
    ],
  },
  {
    alert: 'ShardnetSafetyCheckFailed',
    title: 'one validator that reads wrong does not make the shard wrong, and a start is no change',
    series: shardOf('shardnet_ledger_supply_amount', [
      '0x8 1000x40',
      '1000x48',
      '1000x48',
      '1000x48',
    ]),
    expected: [['2m30s', 0]],
  },
  {
    alert: 'ShardnetReshardingStuck',
    title: 'a shard is stopped for ten minutes, and then open again',
    series: {
      ...fourUp,
      [of('shardnet_drain_round', 0, 0)]: '1x40 0x20',
      [of('shardnet_drain_attempt', 0, 0)]: '1x60',
    },
    expected: [
      ['4m', 0],
      ['6m', 1],
      ['11m', 0],
    ],
  },
  {
    alert: 'ShardnetSkipRateHigh',
    title: 'every third view is skipped',
    series: {
      ...shardOf('shardnet_consensus_view', four('0+15x100')),
      ...shardOf('shardnet_consensus_skips_total', four('0+5x100'), 'proposer="other"'),
    },
    expected: [['20m', 1]],
  },
  {
    alert: 'ShardnetSkipRateHigh',
    title: 'one view of fifteen is skipped',
    series: {
      ...shardOf('shardnet_consensus_view', four('0+15x100')),
      ...shardOf('shardnet_consensus_skips_total', four('0+1x100'), 'proposer="other"'),
    },
    expected: [['20m', 0]],
  },
  {
    alert: 'ShardnetValidatorLagging',
    title: 'one validator stands still while the others go on, and one is down',
    series: {
      ...fourUp,
      ...fourSteady,
      [of(height, 0, 3)]: '100x80',
      [of('up', 0, 2)]: '1x8 0x72',
      [of(height, 0, 2)]: '100+15x8 stale',
    },
    expected: [['8m', 2]],
  },
  {
    alert: 'ShardnetValidatorLagging',
    title: 'a fast shard whose scrapes are some seconds apart',
    series: {
      ...fourUp,
      ...shardOf(height, ['100+300x80', '0+300x80', '50+300x80', '100+300x80']),
    },
    expected: [['8m', 0]],
  },
  {
    alert: 'ShardnetOutboxStuck',
    title: 'a message grows old in a shard that makes no block, then it is taken',
    series: {
      ...fourUp,
      ...shardOf(height, four('100x70')),
      ...shardOf('shardnet_crossshard_outbox_lag_heights', four('0x70')),
      ...shardOf('shardnet_crossshard_outbox_lag_seconds', four('0+15x30 0x40')),
    },
    expected: [
      ['30s', 0],
      ['6m', 1],
      ['12m', 0],
    ],
  },
  {
    alert: 'ShardnetOutboxStuck',
    title: 'only a validator that is cut off misses the acknowledgement',
    series: {
      ...fourUp,
      ...fourSteady,
      ...shardOf('shardnet_crossshard_outbox_lag_seconds', ['0+15x70', '1x70', '1x70', '1x70']),
    },
    expected: [['6m', 0]],
  },
  {
    alert: 'ShardnetOutboxStuck',
    title: 'validators of 0.5 count the heights for which a message waits, then it is taken',
    series: {
      ...fourUp,
      ...fourSteady,
      ...shardOf('shardnet_crossshard_outbox_lag_heights', four('0+15x30 2x40')),
    },
    expected: [
      ['30s', 0],
      ['6m', 1],
      ['12m', 0],
    ],
  },
  {
    alert: 'ShardnetEscrowOld',
    title: 'an escrow outlives every deadline in a slow shard, then it times out',
    series: shardOf('shardnet_ledger_oldest_escrow_age_seconds', four('4000+15x30 0x40')),
    expected: [
      ['3m', 0],
      ['6m', 1],
      ['12m', 0],
    ],
  },
  {
    alert: 'ShardnetEscrowOld',
    title: 'a payer stays away until the farthest deadline, and one validator reports nonsense',
    series: shardOf('shardnet_ledger_oldest_escrow_age_seconds', [
      '3000+15x70 0x20',
      '3000+15x70 0x20',
      '3000+15x70 0x20',
      '9000x90',
    ]),
    expected: [
      ['17m', 0],
      ['20m', 0],
    ],
  },
  {
    alert: 'ShardnetClockOffset',
    title: 'one clock is three seconds ahead',
    series: shardOf('shardnet_consensus_header_age_seconds', [
      '0.1x60',
      '0.2x60',
      '0.1x60',
      '3.1x60',
    ]),
    expected: [['10m', 1]],
  },
  {
    alert: 'ShardnetClockOffset',
    title: 'a slow network is no clock',
    series: shardOf('shardnet_consensus_header_age_seconds', [
      '4.1x60',
      '4.2x60',
      '4.1x60',
      '4.0x60',
    ]),
    expected: [['10m', 0]],
  },
  {
    alert: 'ShardnetQueueFull',
    title: 'clients are turned away or held back here, frames are dropped there, and it ends',
    series: {
      ...fourUp,
      [of('shardnet_rpc_busy_transactions_total', 0, 0)]: '0+100x16 1600x40',
      [of('shardnet_rpc_exhausted_grants_total', 0, 3)]: '0+5x16 80x40',
      [of('shardnet_network_dropped_frames_total', 0, 1, 'purpose="data", reason="queueFull"')]:
        '0+5x16 80x40',
      [of('shardnet_network_dropped_frames_total', 0, 2, 'purpose="data", reason="shaped"')]:
        '0+5x56',
    },
    expected: [
      ['4m', 3],
      ['10m', 0],
    ],
  },
  {
    alert: 'ShardnetChainNearlyFull',
    title: 'one of two chains passes nine tenths of its cells',
    series: {
      ...fourUp,
      ...shardOf('shardnet_evm_cells', four('800x20 950x60'), 'chain="0"'),
      ...shardOf('shardnet_evm_cells', four('800x80'), 'chain="1"'),
      ...shardOf('shardnet_evm_cells_limit', four('1000x80'), 'chain="0"'),
      ...shardOf('shardnet_evm_cells_limit', four('1000x80'), 'chain="1"'),
    },
    expected: [
      ['4m', 0],
      ['12m', 1],
    ],
  },
  {
    alert: 'ShardnetEventLoopLag',
    title: 'a validator that stalls for five minutes, and one that stalls once',
    series: {
      [of('shardnet_process_event_loop_delay_p99_seconds', 0, 0)]: '0.8x60',
      [of('shardnet_process_event_loop_delay_p99_seconds', 0, 1)]: '0.02x8 3 0.02x50',
    },
    expected: [['8m', 1]],
  },
  {
    alert: 'ShardnetDiskFilling',
    title: 'nine tenths are used; half is used and grows fast; half is used and does not grow',
    series: {
      [of('shardnet_log_used_bytes', 0, 0)]: '900x200',
      [of('shardnet_log_used_bytes', 0, 1)]: '300+1x200',
      [of('shardnet_log_used_bytes', 0, 2)]: '500x200',
      [of('shardnet_log_budget_bytes', 0, 0)]: '1000x200',
      [of('shardnet_log_budget_bytes', 0, 1)]: '1000x200',
      [of('shardnet_log_budget_bytes', 0, 2)]: '1000x200',
    },
    expected: [['45m', 2]],
  },
  {
    alert: 'ShardnetDiskFilling',
    title: 'a pruned log rises and falls, until snapshots leave it too little',
    series: {
      [of('shardnet_log_used_bytes', 0, 0)]: '330+2x160 330+2x160',
      [of('shardnet_log_budget_bytes', 0, 0)]: '1000x160 600x160',
      [of('shardnet_epoch', 0, 0)]: '5x160 6x160',
    },
    expected: [
      ['39m', 0],
      ['45m', 0],
      ['65m', 1],
    ],
  },
  {
    alert: 'ShardnetValidatorLagging',
    title: 'an observer keeps up with its shard, and later votes again',
    series: { ...fourUp, ...fourSteady, [of('shardnet_consensus_voting', 0, 3)]: '0x20 1x60' },
    expected: [
      ['4m', 1],
      ['8m', 0],
    ],
  },
  {
    alert: 'ShardnetOperatorNotReconciling',
    title: 'most reconciles fail',
    series: {
      [`up{${operatorPlace}}`]: '1x120',
      [`shardnet_operator_is_leader{${operatorPlace}}`]: '1x120',
      [`shardnet_operator_reconcile_errors_total{${operatorPlace}, controller="shard", error="transient"}`]:
        '0+9x120',
      [`shardnet_operator_reconcile_seconds_count{${operatorPlace}, controller="shard"}`]:
        '0+10x120',
    },
    expected: [['20m', 1]],
  },
  {
    alert: 'ShardnetOperatorNotReconciling',
    title: 'a quiet operator that leads and hears from its API server is well',
    series: {
      [`up{${operatorPlace}}`]: '1x120',
      [`shardnet_operator_is_leader{${operatorPlace}}`]: '1x120',
      [`shardnet_operator_watch_age_seconds{${operatorPlace}, kind="Testnet"}`]: '70x120',
      [`shardnet_operator_reconcile_errors_total{${operatorPlace}, controller="shard", error="transient"}`]:
        '3x120',
      [`shardnet_operator_reconcile_seconds_count{${operatorPlace}, controller="shard"}`]:
        '0+1x120',
    },
    expected: [['20m', 0]],
  },
  {
    alert: 'ShardnetGeneratorLimited',
    title: 'the generator is late while it runs; afterwards nobody cares',
    series: {
      [`shardnet_load_limited{${loadPlace}}`]: '0x4 1x40',
      [`shardnet_load_running{${loadPlace}}`]: '1x20 0x24',
    },
    expected: [
      ['45s', 0],
      ['3m', 1],
      ['8m', 0],
    ],
  },
  ...hubAlertCases,
  ...reconfigurationAlertCases,
]
