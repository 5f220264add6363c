import { DECISION_NAMES, RESULT_NAMES } from '@shardnet/protocol/wire'
import type { MetricCatalogue } from './metric-definition.ts'
import { latencySeconds, shortSeconds, sizes } from './buckets.ts'

const votes = ['prepare', 'commit', 'skip'] as const

const consensus = {
  view: {
    kind: 'gauge',
    name: 'shardnet_consensus_view',
    profile: 'lean',
    help: 'View that this replica is in.',
  },
  height: {
    kind: 'gauge',
    name: 'shardnet_consensus_committed_height',
    profile: 'minimal',
    help: 'Height of the newest committed block.',
  },
  viewsEntered: {
    kind: 'counter',
    name: 'shardnet_consensus_views_total',
    help: 'Views entered, by what ended the one before.',
    labels: { reason: ['start', 'prepare', 'skip', 'commit'] },
  },
  skips: {
    kind: 'counter',
    name: 'shardnet_consensus_skips_total',
    profile: 'minimal',
    help: 'Views closed by a skip certificate, by who was to propose.',
    labels: { proposer: ['self', 'other'] },
  },
  votes: {
    kind: 'counter',
    name: 'shardnet_consensus_votes_total',
    help: 'Votes that this validator cast.',
    labels: { vote: votes },
  },
  proposals: {
    kind: 'counter',
    name: 'shardnet_consensus_proposals_total',
    profile: 'minimal',
    help: 'Blocks that this validator proposed, by whether they order anything.',
    labels: { content: ['empty', 'full'] },
  },
  refusedMessages: {
    kind: 'counter',
    name: 'shardnet_consensus_refused_messages_total',
    help: 'Messages of peers that the replica refused, by kind.',
    labels: {
      message: [
        'proposal',
        'vote',
        'certificate',
        'batch',
        'batchAck',
        'acks',
        'import',
        'importAck',
        'fetchBatch',
        'fetchImport',
        'fetchProposal',
        'fetchCertificates',
        'certificates',
        'fetchBlocks',
        'blocks',
        'fetchLink',
        'link',
        'gone',
        'askEpochOpen',
        'epochOpen',
        'askLastSigned',
        'lastSigned',
        'awake',
        'ping',
        'pong',
        'share',
        'revealedShares',
        'fetchState',
        'state',
        'partial',
        'chunk',
        'parcel',
        'foreignImport',
        'undecodable',
      ],
    },
  },
  evidence: {
    kind: 'counter',
    name: 'shardnet_consensus_evidence_total',
    profile: 'minimal',
    help: 'Pairs of signatures by one validator that no honest one makes.',
  },
  certificateSeconds: {
    kind: 'histogram',
    name: 'shardnet_consensus_certificate_seconds',
    help: 'From holding a proposal to its certificate (or, for commit, one of a descendant).',
    labels: { certificate: ['prepare', 'commit'] },
    buckets: latencySeconds,
  },
  ownPrepareSeconds: {
    kind: 'histogram',
    name: 'shardnet_consensus_own_prepare_seconds',
    help: 'From a proposal of this validator to its prepare certificate: a round trip to a quorum.',
    buckets: latencySeconds,
  },
  headerAge: {
    kind: 'gauge',
    name: 'shardnet_consensus_header_age_seconds',
    profile: 'minimal',
    help: 'Own wall clock minus the time in blocks of other proposers as they were prepared here, median of 33. Latency plus how far this clock is ahead of the others.',
  },
  stepSeconds: {
    kind: 'histogram',
    name: 'shardnet_consensus_step_seconds',
    help: 'Time that one step of the replica took.',
    buckets: shortSeconds,
  },
} as const satisfies MetricCatalogue

const epochs = {
  epoch: {
    kind: 'gauge',
    name: 'shardnet_epoch',
    profile: 'minimal',
    help: 'Epoch that this validator is in, from 0.',
  },
  epochStartHeight: {
    kind: 'gauge',
    name: 'shardnet_epoch_start_height',
    help: 'Height of the block that ended the epoch before; 0 in the first one.',
  },
  voting: {
    kind: 'gauge',
    name: 'shardnet_consensus_voting',
    profile: 'minimal',
    help: '1 when this validator may vote in its epoch, 0 for an observer.',
  },
  snapshotBytes: {
    kind: 'gauge',
    name: 'shardnet_snapshot_bytes',
    profile: 'lean',
    help: 'Size of the newest snapshot on disk; 0 without one.',
  },
  logParts: {
    kind: 'gauge',
    name: 'shardnet_log_parts',
    help: 'Epochs that the log has a part of, the current one included.',
  },
  logFirstHeight: {
    kind: 'gauge',
    name: 'shardnet_log_first_height',
    help: 'Height that the log begins with: it has the blocks above. 0 until it is pruned.',
  },
} as const satisfies MetricCatalogue

const membership = {
  configuration: {
    kind: 'gauge',
    name: 'shardnet_membership_configuration',
    profile: 'minimal',
    help: 'The configuration under which this validator has its seat; 0 is the genesis.',
  },
  newestConfiguration: {
    kind: 'gauge',
    name: 'shardnet_membership_newest_configuration',
    help: 'The highest configuration whose proof this validator has.',
  },
  reconfiguring: {
    kind: 'gauge',
    name: 'shardnet_membership_reconfiguring',
    help: 'In shard 0: 1 from the start of a draw until all shards have reported its configuration. 0 during a drain.',
  },
  moves: {
    kind: 'counter',
    name: 'shardnet_membership_moves_total',
    help: 'Moves after which this validator has fetched the state of its new seat.',
  },
  moveSeconds: {
    kind: 'gauge',
    name: 'shardnet_membership_move_seconds',
    help: 'How long this validator had no state in its last move; 0 before the first.',
  },
} as const satisfies MetricCatalogue

const resharding = {
  drainRound: {
    kind: 'gauge',
    name: 'shardnet_drain_round',
    profile: 'lean',
    help: "Round of the shard's latest drain: 0 open, 1 stopped, 2 flushed, 3 drained, 4 decided.",
  },
  drainAttempt: {
    kind: 'gauge',
    name: 'shardnet_drain_attempt',
    profile: 'lean',
    help: "Number of the shard's latest attempt to drain; 0 before the first.",
  },
  standby: {
    kind: 'gauge',
    name: 'shardnet_standby',
    profile: 'minimal',
    help: '1 while this validator of a successor network has no state yet, else 0.',
  },
} as const satisfies MetricCatalogue

const batches = {
  batchesMade: {
    kind: 'counter',
    name: 'shardnet_batches_made_total',
    help: 'Batches that this validator made.',
  },
  batchesReceived: {
    kind: 'counter',
    name: 'shardnet_batches_received_total',
    help: 'Batches of other authors, by the verdict on their bytes.',
    labels: { verdict: ['valid', 'badBody', 'badForm', 'badSignature'] },
  },
  batchesCoded: {
    kind: 'counter',
    name: 'shardnet_batches_coded_total',
    help: 'Batches in chunks: own ones sent, and those of others decoded or given up.',
    labels: { outcome: ['sent', 'decoded', 'abandoned'] },
  },
  batchTransactions: {
    kind: 'histogram',
    name: 'shardnet_batches_size_transactions',
    help: 'Transactions in the batches that this validator made.',
    buckets: sizes,
  },
  batchesWaiting: {
    kind: 'gauge',
    name: 'shardnet_batches_waiting',
    help: 'Batches of this validator that no committed block orders yet.',
  },
  batchOrderSeconds: {
    kind: 'histogram',
    name: 'shardnet_batches_order_seconds',
    help: 'From making a batch to the commit of the block that orders it.',
    buckets: latencySeconds,
  },
  waitSeconds: {
    kind: 'counter',
    name: 'shardnet_batches_transaction_wait_seconds_total',
    help: 'Time that transactions waited here, summed over them: until their signature was checked, then until their batch or parcel left, and from the commit of their block to its execution.',
    labels: { step: ['admission', 'batching', 'execution'] },
  },
} as const satisfies MetricCatalogue

const ledger = {
  results: {
    kind: 'counter',
    name: 'shardnet_ledger_results_total',
    profile: 'lean',
    help: 'Transactions that committed blocks ordered, by what became of them. LOCKED is neither committed nor failed: a deal counts by its decision.',
    labels: { result: RESULT_NAMES },
  },
  executedHeight: {
    kind: 'gauge',
    name: 'shardnet_ledger_executed_height',
    profile: 'minimal',
    help: 'Height up to which blocks are executed.',
  },
  accounts: { kind: 'gauge', name: 'shardnet_ledger_accounts', help: 'Accounts in the state.' },
  comparedHeight: {
    kind: 'gauge',
    name: 'shardnet_ledger_compared_height',
    profile: 'minimal',
    help: 'Newest executed height that is a multiple of 256, or 16, 32, 64 or 128: the state there is compared across the shard. 0 until there is one.',
  },
  comparedFingerprint: {
    kind: 'gauge',
    name: 'shardnet_ledger_compared_fingerprint',
    profile: 'minimal',
    help: 'First 48 bits of the state root at the compared height, as a number: equal on all validators of a shard.',
  },
  supply: {
    kind: 'gauge',
    name: 'shardnet_ledger_supply_amount',
    profile: 'lean',
    help: 'Balances plus escrows plus amounts sent to other shards minus amounts received, modulo 2^53, at the compared height. It never changes.',
  },
  executeSeconds: {
    kind: 'histogram',
    name: 'shardnet_ledger_execute_seconds',
    help: 'Time to execute one block and hash its state.',
    buckets: shortSeconds,
  },
} as const satisfies MetricCatalogue

const deals = {
  decisions: {
    kind: 'counter',
    name: 'shardnet_ledger_decisions_total',
    profile: 'lean',
    help: 'Deals that this shard decided, by how they ended. SETTLED counts as one committed transaction.',
    labels: { decision: DECISION_NAMES },
  },
  escrows: {
    kind: 'gauge',
    name: 'shardnet_ledger_escrows',
    help: 'Escrows of deals that wait for a payer; a shard has places for 16,384.',
  },
  escrowAge: {
    kind: 'gauge',
    name: 'shardnet_ledger_oldest_escrow_age_seconds',
    profile: 'lean',
    help: 'Age of the oldest escrow by the times in blocks; 0 without one. Ages begin anew with the process.',
  },
  escrowAmount: {
    kind: 'gauge',
    name: 'shardnet_ledger_escrows_amount',
    help: 'Money in all escrows at the compared height.',
  },
} as const satisfies MetricCatalogue

const crossShard = {
  outboxInFlight: {
    kind: 'gauge',
    name: 'shardnet_crossshard_outbox_in_flight',
    profile: 'lean',
    help: 'Messages to other shards that their shard has not acknowledged, all pairs together.',
  },
  outboxLagHeights: {
    kind: 'gauge',
    name: 'shardnet_crossshard_outbox_lag_heights',
    profile: 'lean',
    help: 'Age in heights of the oldest message that is not acknowledged.',
  },
  outboxLagSeconds: {
    kind: 'gauge',
    name: 'shardnet_crossshard_outbox_lag_seconds',
    profile: 'lean',
    help: 'Time since this process executed the block with the oldest message that is not acknowledged.',
  },
  imports: {
    kind: 'counter',
    name: 'shardnet_crossshard_imports_total',
    help: 'Import bundles that committed blocks ordered.',
  },
  importedMessages: {
    kind: 'counter',
    name: 'shardnet_crossshard_imported_messages_total',
    help: 'Messages taken from other shards: for transfers, deals, drains and reconfigurations.',
  },
  bundles: {
    kind: 'counter',
    name: 'shardnet_crossshard_bundles_total',
    help: 'Import bundles that validators of other shards pushed here. Refused ones also count in shardnet_consensus_refused_messages_total.',
  },
  sentAmount: {
    kind: 'counter',
    name: 'shardnet_crossshard_sent_amount_total',
    profile: 'lean',
    help: 'Amounts sent from here to other shards, up to the compared height. Exact only below 2^53.',
  },
  receivedAmount: {
    kind: 'counter',
    name: 'shardnet_crossshard_received_amount_total',
    profile: 'lean',
    help: 'Amounts received here from other shards, up to the compared height. Exact only below 2^53.',
  },
} as const satisfies MetricCatalogue

/**
 * The definitions of the metrics about a shard's chain, as one of its validators sees it:
 * consensus, epochs, resharding, membership, batches, ledger, deals, exchange with other shards.
 */
export const chainCatalogue = {
  ...consensus,
  ...epochs,
  ...resharding,
  ...membership,
  ...batches,
  ...ledger,
  ...deals,
  ...crossShard,
} as const satisfies MetricCatalogue
