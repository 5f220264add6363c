/**
 * Defines a validator's Prometheus metrics as data, here and in `chain-catalogue.ts`.
 * `create-metrics.ts` turns the definitions into a registry and typed handles, and the package
 * `dashboards` builds panels, rules and the reference page from the same definitions. A write to a
 * misspelt metric or label does not compile.
 *
 * A definition lists the values of its labels, so its series exist from the start and their number
 * is known. Gauges with `openLabels` are the exception. In a network of over 1,000 validators, most
 * export by default only the metrics that name a `profile` (`profile.ts`).
 *
 * `validator/validator-metrics.ts` writes most values. Others come from `process-metrics.ts`,
 * `network/network-metrics.ts` and the RPC server (`rpc/rpc-meter.ts`).
 * `parse-metrics.ts` reads a scrape, for the programs that measure validators.
 */
import { REFUSAL_NAMES } from '@shardnet/client/rpc'
import { RESULT_NAMES, resultCode } from '@shardnet/protocol/wire'
import { latencySeconds, shortSeconds, sizes } from './buckets.ts'
import { chainCatalogue } from './chain-catalogue.ts'
import type { MetricCatalogue } from './metric-definition.ts'

const purposes = ['consensus', 'data', 'sync', 'crossshard'] as const

const log = {
  fsyncs: {
    kind: 'counter',
    name: 'shardnet_log_fsyncs_total',
    help: 'Groups of records that were made durable.',
  },
  fsyncSeconds: {
    kind: 'histogram',
    name: 'shardnet_log_fsync_seconds',
    help: 'Time to make one group durable.',
    buckets: shortSeconds,
  },
  logWritten: {
    kind: 'counter',
    name: 'shardnet_log_written_bytes_total',
    help: 'Bytes appended to the log.',
  },
  logUsed: {
    kind: 'gauge',
    name: 'shardnet_log_used_bytes',
    profile: 'minimal',
    help: 'Bytes that the log takes on disk.',
  },
  logBudget: {
    kind: 'gauge',
    name: 'shardnet_log_budget_bytes',
    profile: 'minimal',
    help: 'Bytes that the log may take before transactions are refused: the budget, or what the file system has space for when that is less, without the snapshots, the next one, and a reserve for ending the epoch. Never less than the log takes.',
  },
  logPressure: {
    kind: 'gauge',
    name: 'shardnet_log_disk_pressure',
    help: 'How short of disk space the validator is: 0 ample, 1 low (it refuses transactions), 2 full (it falls behind), 3 exhausted (its consensus is paused).',
  },
} as const satisfies MetricCatalogue

const signatures = {
  signaturesChecked: {
    kind: 'counter',
    name: 'shardnet_signatures_checked_total',
    help: 'Transaction signatures checked, by verdict.',
    labels: { verdict: ['valid', 'invalid'] },
  },
  signatureBatch: {
    kind: 'histogram',
    name: 'shardnet_signatures_batch_size',
    help: 'Signatures per call of the kernel.',
    buckets: sizes,
  },
  signatureCheckSeconds: {
    kind: 'histogram',
    name: 'shardnet_signatures_check_seconds',
    help: 'From sending signatures to the worker to its verdicts, waiting included.',
    buckets: shortSeconds,
  },
  signatureCpuSeconds: {
    kind: 'counter',
    name: 'shardnet_signatures_cpu_seconds_total',
    help: 'Processor time of the workers that check signatures.',
  },
  signatureKernel: {
    kind: 'gauge',
    name: 'shardnet_signatures_kernel_live',
    help: '1 for the kernel in use, 0 for the others.',
    labels: { kernel: ['webassembly', 'native'] },
  },
  signatureVectorDisabled: {
    kind: 'gauge',
    name: 'shardnet_signatures_vector_disabled',
    help: "1 once the kernel's vector arithmetic was found wrong and switched off.",
  },
} as const satisfies MetricCatalogue

const network = {
  framesSent: {
    kind: 'counter',
    name: 'shardnet_network_sent_frames_total',
    help: 'Frames written to the connections of peers.',
    labels: { purpose: purposes },
  },
  bytesSent: {
    kind: 'counter',
    name: 'shardnet_network_sent_bytes_total',
    help: 'Bytes written to the connections of peers, before encryption.',
    labels: { purpose: purposes },
  },
  framesReceived: {
    kind: 'counter',
    name: 'shardnet_network_received_frames_total',
    help: 'Frames from peers.',
    labels: { purpose: purposes },
  },
  bytesReceived: {
    kind: 'counter',
    name: 'shardnet_network_received_bytes_total',
    help: 'Bytes of frames from peers.',
    labels: { purpose: purposes },
  },
  framesDropped: {
    kind: 'counter',
    name: 'shardnet_network_dropped_frames_total',
    help: 'Frames that were not sent: their queue was full, or a fault injection dropped them.',
    labels: { purpose: purposes, reason: ['queueFull', 'shaped'] },
  },
  linkRules: {
    kind: 'gauge',
    name: 'shardnet_network_link_rules',
    help: 'Link rules of a fault injection that are in force.',
  },
  framesShaped: {
    kind: 'counter',
    name: 'shardnet_network_shaped_frames_total',
    help: 'Frames that link rules dropped or held back.',
    labels: { direction: ['outbound', 'inbound'], verdict: ['dropped', 'delayed'] },
  },
  streamsRefused: {
    kind: 'counter',
    name: 'shardnet_network_refused_streams_total',
    help: 'Streams of peers cut because of a frame length that no honest peer sends.',
    labels: { purpose: purposes },
  },
  streamsStalled: {
    kind: 'counter',
    name: 'shardnet_network_stalled_streams_total',
    help: 'Streams to peers that were replaced because their queue stood still on a working connection.',
    labels: { purpose: purposes },
  },
  connectionsRefused: {
    kind: 'counter',
    name: 'shardnet_network_refused_connections_total',
    help: 'Connections to the p2p port by keys that have no seat.',
  },
  peersConnected: {
    kind: 'gauge',
    name: 'shardnet_network_connected_peers',
    profile: 'minimal',
    help: 'Validators with an open connection.',
  },
  queuedBytes: {
    kind: 'gauge',
    name: 'shardnet_network_queued_bytes',
    profile: 'minimal',
    help: 'Bytes that wait to be sent to peers.',
  },
} as const satisfies MetricCatalogue

const rpc = {
  rpcRequests: {
    kind: 'counter',
    name: 'shardnet_rpc_requests_total',
    help: 'JSON-RPC calls, by what came of them.',
    labels: { outcome: ['ok', 'error', 'refused', 'full'] },
  },
  rpcSeconds: {
    kind: 'histogram',
    name: 'shardnet_rpc_request_seconds',
    help: 'Time of one JSON-RPC call.',
    buckets: latencySeconds,
  },
  submitted: {
    kind: 'counter',
    name: 'shardnet_rpc_submitted_transactions_total',
    profile: 'minimal',
    help: 'Transactions that clients submitted.',
  },
  refused: {
    kind: 'counter',
    name: 'shardnet_rpc_refused_transactions_total',
    help: 'Transactions that the API refused, by code.',
    labels: { code: REFUSAL_NAMES },
  },
  busy: {
    kind: 'counter',
    name: 'shardnet_rpc_busy_transactions_total',
    profile: 'minimal',
    help: 'Transactions turned away because the queue was full.',
  },
  grantsExhausted: {
    kind: 'counter',
    name: 'shardnet_rpc_exhausted_grants_total',
    profile: 'minimal',
    help: 'Times that a client on the stream had used up its grant while the queue had no room.',
  },
  acknowledged: {
    kind: 'counter',
    name: 'shardnet_rpc_acknowledged_transactions_total',
    help: 'Transactions acknowledged to clients as durable here.',
  },
  pendingTransactions: {
    kind: 'gauge',
    name: 'shardnet_rpc_pending_transactions',
    help: 'Transactions taken from clients and not yet in a batch.',
  },
  rpcConnections: {
    kind: 'gauge',
    name: 'shardnet_rpc_connections',
    help: 'Open connections of clients.',
    labels: { kind: ['http', 'subscribe', 'stream'] },
  },
  rpcDisconnects: {
    kind: 'counter',
    name: 'shardnet_rpc_disconnects_total',
    help: 'Clients that the server hung up on.',
    labels: { reason: ['slowReader', 'protocol', 'tooMany', 'failed', 'stopping'] },
  },
} as const satisfies MetricCatalogue

const processMetrics = {
  processValidators: {
    kind: 'gauge',
    name: 'shardnet_process_validators',
    help: 'Validators in the process: 1, except in the dense mode, where each reports an equal part of its memory and processor time.',
  },
  residentBytes: {
    kind: 'gauge',
    name: 'shardnet_process_resident_bytes',
    profile: 'minimal',
    help: 'Memory of the process.',
  },
  heapBytes: {
    kind: 'gauge',
    name: 'shardnet_process_heap_used_bytes',
    help: 'JavaScript heap in use.',
  },
  externalBytes: {
    kind: 'gauge',
    name: 'shardnet_process_external_bytes',
    help: 'Buffers that JavaScript holds outside of its heap.',
  },
  cpuSeconds: {
    kind: 'counter',
    name: 'shardnet_process_cpu_seconds_total',
    profile: 'minimal',
    help: 'Processor time used.',
    labels: { mode: ['user', 'system'] },
  },
  cpuWait: {
    kind: 'gauge',
    name: 'shardnet_process_cpu_wait_ratio',
    profile: 'minimal',
    help: 'Share of the last 30 seconds in which the main thread waited for a processor; 0 outside of Linux.',
  },
  cpuWaitSeconds: {
    kind: 'counter',
    name: 'shardnet_process_cpu_wait_seconds_total',
    help: 'Time in which the main thread waited for a processor; 0 outside of Linux.',
  },
  eventLoopDelaySeconds: {
    kind: 'gauge',
    name: 'shardnet_process_event_loop_delay_p99_seconds',
    profile: 'minimal',
    help: '99th percentile of the event loop delay since the last scrape.',
  },
  startTimeSeconds: {
    kind: 'gauge',
    name: 'shardnet_process_start_time_seconds',
    profile: 'minimal',
    help: 'Start of the validator, since 1970. A join starts it again.',
  },
} as const satisfies MetricCatalogue

const contracts = {
  evmGasUsed: {
    kind: 'counter',
    name: 'shardnet_evm_gas_used_total',
    help: "Gas that the transactions in the shard's Ethereum blocks used.",
  },
  evmWork: {
    kind: 'counter',
    name: 'shardnet_evm_work_total',
    help: 'Metered work of the EVM in units of gas: gas before refunds, surcharges, and the gas limits of aborted transactions.',
  },
  evmHeight: {
    kind: 'gauge',
    name: 'shardnet_evm_height',
    help: "Number of the newest block of each of the shard's Ethereum chains.",
    openLabels: ['chain'],
  },
  evmCells: {
    kind: 'gauge',
    name: 'shardnet_evm_cells',
    help: "Cells of each of the shard's Ethereum chains. None is ever removed.",
    openLabels: ['chain'],
  },
  evmCellsLimit: {
    kind: 'gauge',
    name: 'shardnet_evm_cells_limit',
    help: 'Number of cells at which an Ethereum chain is full.',
    openLabels: ['chain'],
  },
  evmDeliveries: {
    kind: 'counter',
    name: 'shardnet_evm_deliveries_total',
    help: "Messages from other chains that the shard's Ethereum chains took: calls, also failed ones, refunds and credits.",
  },
  evmPanics: {
    kind: 'counter',
    name: 'shardnet_evm_panics_total',
    help: 'Blocks in which the engine of the EVM panicked. Each aborts one transaction.',
  },
  evmPassSeconds: {
    kind: 'histogram',
    name: 'shardnet_evm_pass_seconds',
    help: 'Time that the engine takes for the Ethereum transactions of a block that has some.',
    buckets: shortSeconds,
  },
} as const satisfies MetricCatalogue

/** The definitions of all Prometheus metrics of a validator. */
export const catalogue = {
  ...chainCatalogue,
  ...contracts,
  ...log,
  ...signatures,
  ...network,
  ...rpc,
  ...processMetrics,
} as const satisfies MetricCatalogue

/**
 * The exact type of a validator's metric definitions, from which the handles' types are derived.
 */
export type NodeCatalogue = typeof catalogue

/**
 * Returns a validator's metric definitions for a genesis. Without Ethereum chains, the results of
 * envelopes have no series.
 */
export function selectMetricCatalogue({ evm }: { readonly evm?: unknown }): NodeCatalogue {
  if (evm !== undefined) return catalogue
  const labels = { result: RESULT_NAMES.slice(0, resultCode.reverted) }
  // Such a testnet never has the other results, so the handles can keep their types.
  return { ...catalogue, results: { ...catalogue.results, labels } } as unknown as NodeCatalogue
}
