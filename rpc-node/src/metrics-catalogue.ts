import type { MetricCatalogue } from '@shardnet/node/metrics'

/** The name, kind and help text of every Prometheus metric that an RPC node exports. */
export const rpcNodeCatalogue = {
  served: {
    kind: 'gauge',
    name: 'shardnet_rpcnode_chain_served',
    help: '1 while the RPC node serves an Ethereum chain, and 0 while it refuses its calls.',
    openLabels: ['chain'],
  },
  head: {
    kind: 'gauge',
    name: 'shardnet_rpcnode_chain_head_height',
    help: 'Number of the newest block of an Ethereum chain that the RPC node has executed.',
    openLabels: ['chain'],
  },
  confirmed: {
    kind: 'gauge',
    name: 'shardnet_rpcnode_chain_confirmed_height',
    help: 'Number of the newest block of an Ethereum chain that f + 1 validators have confirmed.',
    openLabels: ['chain'],
  },
  pool: {
    kind: 'gauge',
    name: 'shardnet_rpcnode_chain_pool_transactions',
    help: 'Accepted transactions of an Ethereum chain that are in no block yet.',
    openLabels: ['chain'],
  },
  gap: {
    kind: 'gauge',
    name: 'shardnet_rpcnode_chain_gap_blocks',
    help: 'Length of the newest range of blocks that the history of an Ethereum chain lacks for good; 0 without one.',
    openLabels: ['chain'],
  },
  missed: {
    kind: 'counter',
    name: 'shardnet_rpcnode_index_missed_transactions_total',
    help: 'Transactions that were seen in blocks and left out of the index.',
  },
  pause: {
    kind: 'gauge',
    name: 'shardnet_rpcnode_resharding_pause_seconds',
    help: 'Pause of the resharding that began the serving network: from the block that stopped the old shard 0 until every new shard took transactions. 0 if the RPC node has seen none since its start.',
  },
  residentBytes: {
    kind: 'gauge',
    name: 'shardnet_rpcnode_resident_bytes',
    help: 'Memory of the RPC node, with all its threads.',
  },
  cpuSeconds: {
    kind: 'counter',
    name: 'shardnet_rpcnode_cpu_seconds_total',
    help: 'Processor time that the RPC node has used, with all its threads.',
  },
} as const satisfies MetricCatalogue
