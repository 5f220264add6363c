import { agent, validator } from '../catalogues.ts'
import { buildLevelClause, type RecordingRule, type RuleWindows } from './recording-rule.ts'

const byShard = buildLevelClause('by', 'shard')
const onShard = buildLevelClause('on', 'shard')
/**
 * Builds the PromQL for the median over a shard's validators, which one lagging or Byzantine
 * validator cannot move.
 */
const median = (by: string, expression: string): string => `quantile ${by} (0.5, ${expression})`

/**
 * Builds the PromQL for a counter's rate for each validator in its present seat. With
 * reconfiguration, where series have an `id`, a move begins another series, and `rate` would spread
 * each over the whole window.
 */
const seatRate = (name: string, window: string): string =>
  `rate(${name}{id=""}[${window}]) or (irate(${name}{id!=""}[${window}]) and ${name}{id!=""})`

/**
 * Builds the PromQL condition that a shard was still without a block at some time in a time range,
 * as those of a successor in standby are.
 */
export const youngShardCondition = (window: string): string =>
  `min_over_time(shard:shardnet_height:max[${window}]) == 0`

/**
 * Builds the recording rules of a single validator. They come after those of its shard, which they
 * read.
 */
export function buildInstanceRules({ now }: RuleWindows) {
  const { height, headerAge, logUsed, logBudget, cpuSeconds, busy, framesDropped } = validator
  // Validators are scraped at different moments, so they may differ by the blocks of one interval.
  const provenHeight = `(shard:shardnet_height:max - max ${byShard} (idelta(${height.name}[${now}])))`
  return {
    behind: {
      record: 'instance:shardnet_behind:seconds',
      help: "Time that a validator's chain is behind its shard beyond one scrape interval, at the shard's present pace.",
      // The time before a shard's first block lowers its rate, which would magnify every lag.
      expression: `clamp_min(${provenHeight} - ${onShard} group_right () ${height.name}, 0) / ${onShard} group_left () clamp_min(shard:shardnet_height:rate, 0.2) unless ${onShard} ${youngShardCondition(now)}`,
    },
    clockOffset: {
      record: 'instance:shardnet_clock_offset:seconds',
      help: "How far a validator's clock is ahead of its shard's median.",
      expression: `${headerAge.name} - ${onShard} group_left () ${median(byShard, headerAge.name)}`,
    },
    logFull: {
      record: 'instance:shardnet_log_used:ratio',
      help: 'Used share of the log budget. It falls when the log is pruned; at 1 the validator refuses transactions.',
      expression: `${logUsed.name} / ${logBudget.name}`,
    },
    cpu: {
      record: 'instance:shardnet_cpu:rate',
      help: 'CPU cores that a validator uses.',
      expression: `sum without (mode) (${seatRate(cpuSeconds.name, now)})`,
    },
    turnedAway: {
      record: 'instance:shardnet_turned_away:rate',
      help: 'Transactions per second refused because the admission queue was full.',
      expression: `rate(${busy.name}[${now}])`,
    },
    heldBack: {
      record: 'instance:shardnet_held_back:rate',
      help: 'Times per second that a client had to wait because the admission queue was full.',
      expression: `rate(${validator.grantsExhausted.name}[${now}])`,
    },
    droppedFrames: {
      record: 'instance:shardnet_dropped_frames:rate',
      help: 'Frames to peers per second dropped because their queue was full.',
      expression: `sum without (purpose, reason) (rate(${framesDropped.name}{reason="queueFull"}[${now}]))`,
    },
  } as const satisfies Record<string, RecordingRule>
}

/** Builds the recording rules of a shard. */
export function buildShardRules(windows: RuleWindows) {
  return {
    ...progressRules(windows),
    ...chainRules(windows),
    ...latencyRules(windows),
    ...safetyRules(),
    ...outboxRules(windows),
    ...dealRules(windows),
    ...drainRules(),
  }
}

const HEIGHT = 'shard:shardnet_height:max'

function progressRules({ silence, now }: RuleWindows) {
  const { height } = validator
  return {
    height: {
      record: HEIGHT,
      help: 'Height of the newest committed block of a shard.',
      expression: `max ${byShard} (${height.name})`,
    },
    heightRate: {
      record: 'shard:shardnet_height:rate',
      help: 'Blocks per second that a shard commits.',
      expression: `clamp_min(${median(byShard, `deriv(${height.name}[${now}])`)}, 0)`,
    },
    validators: {
      record: 'shard:shardnet_validators:count',
      help: 'Validators that a shard should have. Where no hub says so, as for a successor in standby, those that Prometheus finds.',
      expression: `max ${byShard} (shard:shardnet_desired_validators:max) or count ${byShard} (up{job="shardnet-validator"})`,
    },
    validatorsUp: {
      record: 'shard:shardnet_validators_up:sum',
      help: 'Validators of a shard that Prometheus can scrape.',
      expression: `sum ${byShard} (up{job="shardnet-validator"}) or 0 * shard:shardnet_validators:count`,
    },
    committing: {
      record: 'shard:shardnet_committing:bool',
      help: '1 if a shard got a new block within the last minute, or is a program that need make none; 0 if not, or if none of its validators answers.',
      // The first answer after a silence has no delta, and must not resolve the page.
      expression: `max ${byShard} (${agent.idle.name}) == 1 or ((delta(${HEIGHT}[${silence}]) > bool 0 or shard:shardnet_committing:bool) and ${HEIGHT}) or (0 * shard:shardnet_validators:count unless ${HEIGHT})`,
    },
  } as const satisfies Record<string, RecordingRule>
}

function chainRules({ now, steady }: RuleWindows) {
  const { view, skips, results, submitted } = validator
  return {
    results: {
      record: 'shard:shardnet_results:rate',
      help: 'Transactions per second that blocks of a shard order, by result.',
      expression: median(buildLevelClause('by', 'shard', 'result'), seatRate(results.name, now)),
    },
    submitted: {
      record: 'shard:shardnet_submitted:rate',
      help: "Transactions per second that clients send to a shard's validators, copies included.",
      expression: `sum ${byShard} (${seatRate(submitted.name, now)})`,
    },
    skipShare: {
      record: 'shard:shardnet_skips:ratio',
      help: 'Share of the views of a shard that ended without a block.',
      // Right after a standstill the two slopes are of different moments; a share is never above 1.
      expression: `clamp_max(${median(byShard, `sum without (proposer) (${seatRate(skips.name, steady)})`)} / clamp_min(${median(byShard, `deriv(${view.name}[${steady}])`)}, 0.01), 1)`,
    },
  } as const satisfies Record<string, RecordingRule>
}

function latencyRules({ steady }: RuleWindows) {
  const { certificateSeconds, batchOrderSeconds } = validator
  // Without observations it is NaN; and its window would outlast a shard that is gone.
  const percentile = (share: string, by: string, name: string): string =>
    `histogram_quantile(${share}, sum ${by} (rate(${name}_bucket[${steady}]))) >= 0 and ${onShard} ${HEIGHT}`
  const byCertificate = buildLevelClause('by', 'shard', 'certificate', 'le')
  const byBucket = buildLevelClause('by', 'shard', 'le')
  return {
    certificateP50: {
      record: 'shard:shardnet_certificate_seconds:p50',
      help: 'Median time from a proposal to its certificate.',
      expression: percentile('0.5', byCertificate, certificateSeconds.name),
    },
    certificateP99: {
      record: 'shard:shardnet_certificate_seconds:p99',
      help: 'Time from a proposal to its certificate, 99th percentile.',
      expression: percentile('0.99', byCertificate, certificateSeconds.name),
    },
    orderP50: {
      record: 'shard:shardnet_order_seconds:p50',
      help: 'Median time from creating a batch to executing its block.',
      expression: percentile('0.5', byBucket, batchOrderSeconds.name),
    },
    orderP99: {
      record: 'shard:shardnet_order_seconds:p99',
      help: 'Time from creating a batch to executing its block, 99th percentile.',
      expression: percentile('0.99', byBucket, batchOrderSeconds.name),
    },
  } as const satisfies Record<string, RecordingRule>
}

function safetyRules() {
  const { comparedHeight, comparedFingerprint, supply } = validator
  const newest = `(${comparedHeight.name} == ${onShard} group_left () (max ${byShard} (${comparedHeight.name}) > 0))`
  const fingerprints = `(${comparedFingerprint.name} and ${newest})`
  return {
    disagreement: {
      record: 'shard:shardnet_disagreement:bool',
      help: '1 when two validators of a shard have different states at the same height, which is a safety violation.',
      expression: `max ${byShard} ${fingerprints} != bool ${onShard} min ${byShard} ${fingerprints}`,
    },
    supply: {
      record: 'shard:shardnet_supply:amount',
      help: 'Balances and escrows of a shard plus what it sent minus what it received. It must be constant.',
      expression: median(byShard, `(${supply.name} > 0)`),
    },
  } as const satisfies Record<string, RecordingRule>
}

function outboxRules({ now }: RuleWindows) {
  const { outboxInFlight, outboxLagSeconds, importedMessages, sentAmount, receivedAmount } =
    validator
  // A testnet keeps its image through upgrades, and validators of 0.5 count only heights.
  const estimatedLag = `max ${byShard} (${validator.outboxLagHeights.name}) / ${onShard} clamp_min(shard:shardnet_height:rate, 0.2)`
  return {
    outboxInFlight: {
      record: 'shard:shardnet_outbox_in_flight:max',
      help: 'Messages of a shard to others that are not acknowledged yet.',
      expression: `max ${byShard} (${outboxInFlight.name})`,
    },
    outboxLag: {
      record: 'shard:shardnet_outbox_lag:seconds',
      help: 'Seconds for which the oldest unacknowledged message of a shard has waited. For validators of 0.5 it is estimated from heights.',
      // A validator that is cut off never sees the acknowledgement, so the median decides.
      expression: `${median(byShard, outboxLagSeconds.name)} or ${estimatedLag}`,
    },
    imported: {
      record: 'shard:shardnet_imported:rate',
      help: 'Messages per second that a shard imports from others.',
      expression: median(byShard, seatRate(importedMessages.name, now)),
    },
    sentAmount: {
      record: 'shard:shardnet_sent_amount:max',
      help: 'Amounts that a shard sent to other shards.',
      expression: `max ${byShard} (${sentAmount.name})`,
    },
    receivedAmount: {
      record: 'shard:shardnet_received_amount:max',
      help: 'Amounts that a shard received from others.',
      expression: `max ${byShard} (${receivedAmount.name})`,
    },
  } as const satisfies Record<string, RecordingRule>
}

function dealRules({ now }: RuleWindows) {
  const { decisions, escrowAge } = validator
  return {
    decisions: {
      record: 'shard:shardnet_decisions:rate',
      help: 'Deals per second that a shard decides, by decision.',
      expression: median(
        buildLevelClause('by', 'shard', 'decision'),
        seatRate(decisions.name, now),
      ),
    },
    committed: {
      record: 'shard:shardnet_committed:rate',
      help: 'Transactions per second that a shard commits: results OK, and one for each deal that it settles.',
      expression: `sum ${byShard} (shard:shardnet_results:rate{result="OK"} or shard:shardnet_decisions:rate{decision="SETTLED"})`,
    },
    escrowAge: {
      record: 'shard:shardnet_oldest_escrow_age:seconds',
      help: 'Age of the oldest escrow of a shard: how long a deal has waited for a payer.',
      expression: median(byShard, escrowAge.name),
    },
  } as const satisfies Record<string, RecordingRule>
}

function drainRules() {
  const { drainRound, drainAttempt } = validator
  return {
    drainRound: {
      record: 'shard:shardnet_drain:round',
      help: drainRound.help,
      expression: `floor(${median(byShard, drainRound.name)})`,
    },
    drainAttempt: {
      record: 'shard:shardnet_drain:attempt',
      help: drainAttempt.help,
      expression: `floor(${median(byShard, drainAttempt.name)})`,
    },
  } as const satisfies Record<string, RecordingRule>
}
