import type { MetricCatalogue } from '@shardnet/node/metrics'
import { latencyKinds } from '../result/latency-shape.ts'

/** The name, kind and help text of every Prometheus metric that a load generator exports. */
export const loadCatalogue = {
  running: {
    kind: 'gauge',
    name: 'shardnet_load_running',
    help: '1 while transactions are sent or their final statuses are waited for.',
  },
  scheduled: {
    kind: 'counter',
    name: 'shardnet_load_scheduled_transactions_total',
    help: 'Transactions that the schedule asked for so far: the offered load.',
  },
  sent: {
    kind: 'counter',
    name: 'shardnet_load_sent_transactions_total',
    help: 'Distinct transactions that left the generator.',
  },
  committed: {
    kind: 'counter',
    name: 'shardnet_load_committed_transactions_total',
    help: 'Transactions committed in every shard that they touch, each once.',
  },
  unsuccessful: {
    kind: 'counter',
    name: 'shardnet_load_unsuccessful_transactions_total',
    help: 'Transactions that ended failed, refused or expired.',
  },
  failedDeals: {
    kind: 'counter',
    name: 'shardnet_load_failed_deals_total',
    help: 'Deals of the load that returned their deposits, by decision.',
    labels: { decision: ['REFUSED', 'TIMED_OUT'] },
  },
  inFlight: {
    kind: 'gauge',
    name: 'shardnet_load_in_flight_transactions',
    help: 'Transactions sent whose final status is not known yet.',
  },
  receiptsInFlight: {
    kind: 'gauge',
    name: 'shardnet_load_receipts_in_flight_transactions',
    help: 'Transactions debited in their shard whose credit in another shard is still pending.',
  },
  latency: {
    kind: 'gauge',
    name: 'shardnet_load_latency_seconds',
    help: 'Latency from the scheduled send time to the commit in the last shard touched, over the whole run so far: inside a shard, across shards, and of deals.',
    labels: { kind: latencyKinds, quantile: ['0.5', '0.99'] },
  },
  lateness: {
    kind: 'gauge',
    name: 'shardnet_load_lateness_p99_seconds',
    help: 'Delay of the generator from the scheduled to the actual send time; 99th percentile of the run so far.',
  },
  limited: {
    kind: 'gauge',
    name: 'shardnet_load_limited',
    help: '1 while the generator, not the testnet, is what limits the run: criteria of rate and latency stay undecided.',
  },
  paused: {
    kind: 'gauge',
    name: 'shardnet_load_paused',
    help: '1 while a resharding keeps the testnet from taking transactions, and arrivals wait.',
  },
  gasUsed: {
    kind: 'gauge',
    name: 'shardnet_load_evm_block_used_gas',
    help: 'Gas that the newest block of an EVM chain used, whoever sent its transactions.',
  },
  gasLimit: {
    kind: 'gauge',
    name: 'shardnet_load_evm_block_limit_gas',
    help: 'Gas limit of the newest block of an EVM chain; 0 until one is seen, and on other chains.',
  },
  baseFee: {
    kind: 'gauge',
    name: 'shardnet_load_evm_base_fee_wei',
    help: 'Base fee of the newest block of an EVM chain; 0 if it has none.',
  },
} as const satisfies MetricCatalogue
