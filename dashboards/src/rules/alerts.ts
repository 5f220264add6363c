import { load, operator, validator } from '../catalogues.ts'
import {
  type Alert,
  type AlertDurations,
  defaultAlertDurations,
  ofShard,
  ofValidator,
} from './alert.ts'
import { keepCurrentGeneration } from './generation-rules.ts'
import {
  buildAbsenceAlerts,
  buildFaultAlert,
  buildLinkDownAlert,
  buildNotCommittingAlert,
  buildRpcNodeAlert,
} from './outage-alerts.ts'
import { buildLevelClause } from './recording-rule.ts'
import { recorded } from './recording-rules.ts'
import { givenSeries } from './state-rules.ts'
import { youngShardCondition } from './validator-rules.ts'

const { shard, instance, state } = recorded
const onShard = buildLevelClause('on', 'shard')

/**
 * Builds all alerting rules, with those of severity `page` first. Alerts about progress look at the
 * current generation alone: nobody waits for a successor in standby, or for a replaced predecessor.
 * @example
 * writeFileSync('alerts.yaml', renderAlertRuleFile(buildAlerts()))
 */
export function buildAlerts(pace: AlertDurations = defaultAlertDurations): readonly Alert[] {
  return [
    buildNotCommittingAlert(pace),
    ...safetyAlerts(pace),
    reshardingAlert(pace),
    buildLinkDownAlert(pace),
    ...buildAbsenceAlerts(pace),
    buildRpcNodeAlert(pace),
    ...chainAlerts(pace),
    reconfigurationAlert(pace),
    ...dealAlerts(pace),
    ...resourceAlerts(pace),
    fullChainAlert(pace),
    ...measurementAlerts(pace),
    buildFaultAlert(pace),
  ]
}

function safetyAlerts({ short }: AlertDurations): readonly Alert[] {
  return [
    {
      name: 'ShardnetSafetyCheckFailed',
      severity: 'page',
      for: '0s',
      expression: `${shard.disagreement.record} > 0 or changes(${shard.supply.record}[${short}]) > 0`,
      summary: `State mismatch or changed supply in ${ofShard}`,
      description:
        'Two validators have different states at one height, or the supply of the shard changed. Both are safety violations: stop the load and keep every data folder.',
    },
  ]
}

function reshardingAlert({ long }: AlertDurations): Alert {
  const byGeneration = buildLevelClause('by', 'generation')
  const stopped = keepCurrentGeneration(
    `${shard.drainAttempt.record} and ${shard.drainRound.record} > 0`,
  )
  return {
    name: 'ShardnetReshardingStuck',
    severity: 'page',
    for: long,
    // With the attempt as a label the wait begins anew for each, also if no scrape falls between.
    expression: `count_values ${byGeneration} ("attempt", max ${byGeneration} (${stopped}))`,
    summary:
      'Testnet {{ $labels.testnet }} stays stopped in attempt {{ $labels.attempt }} of a resharding',
    description:
      'The drain neither ends nor is cancelled, or the successor does not start. Transactions are refused. Nothing is lost as long as the predecessor is kept.',
  }
}

function reconfigurationAlert({ long }: AlertDurations): Alert {
  const byShard = buildLevelClause('by', 'shard')
  const { name } = validator.configuration
  // Newcomers report the new configuration before their shard has it, but are fewer than half.
  const applied = `floor(quantile ${byShard} (0.5, ${name}))`
  const newest = `max ${buildLevelClause('by', 'generation')} (${name})`
  const behind = `${applied} < ${buildLevelClause('on', 'generation')} group_left () ${newest}`
  const busy = `quantile ${byShard} (0.5, ${validator.reconfiguring.name}) == 1`
  // Shard 0 is named only if no other shard holds it up.
  const unfinished = `(${applied} and ${busy}) unless ${buildLevelClause('on', 'generation')} (${behind})`
  return {
    name: 'ShardnetReconfigurationStuck',
    severity: 'warning',
    for: long,
    // With the configuration as a label, a shard that is late at every scrape does not fire it.
    expression: `count_values ${byShard} ("configuration", ${keepCurrentGeneration(`(${behind}) or (${unfinished})`)})`,
    summary: `Configuration {{ $labels.configuration }} does not end in ${ofShard}`,
    description:
      'This shard has not changed to the next configuration, so its new keys cannot vote, or other committees lack the members that it has to release. Or it is shard 0, and cannot end its draw or misses a report. No further key joins, and no validator moves.',
  }
}

function chainAlerts({ short, long }: AlertDurations): readonly Alert[] {
  return [
    {
      name: 'ShardnetSkipRateHigh',
      severity: 'warning',
      for: long,
      expression: `${shard.skipShare.record} > 0.2`,
      summary: `{{ $value | humanizePercentage }} of the views are skipped in ${ofShard}`,
      description:
        'One unreachable validator of four causes a quarter of the views to be skipped. A higher share points to the network or to overload.',
    },
    {
      name: 'ShardnetOutboxStuck',
      severity: 'warning',
      for: short,
      expression: keepCurrentGeneration(`${shard.outboxLag.record} > 60`),
      summary: `Messages to other shards wait for {{ $value | humanizeDuration }} in ${ofShard}`,
      description:
        'Debited amounts are not credited yet. Nothing is lost: the messages are part of the shard state and are delivered when the destination recovers.',
    },
    {
      name: 'ShardnetClockOffset',
      severity: 'warning',
      for: long,
      expression: `abs(${instance.clockOffset.record}) > 1`,
      summary: `The clock is off by {{ $value | humanizeDuration }} at ${ofValidator}`,
      description:
        'Safety does not depend on clocks, but block timestamps and reported latencies do.',
    },
  ]
}

function dealAlerts({ short }: AlertDurations): readonly Alert[] {
  return [
    {
      name: 'ShardnetEscrowOld',
      severity: 'warning',
      for: short,
      // The farthest deadline is 4,000 heights, 4,000 s in an idle shard: a payer who stays away
      // is no reason for an alert.
      expression: `${shard.escrowAge.record} > 4200`,
      summary: `A deal has held money for {{ $value | humanizeDuration }} in ${ofShard}`,
      description:
        'At one block per second every deal reaches its deadline sooner. Nothing is lost: the deposits are refunded when the shard passes the deadline height.',
    },
  ]
}

function resourceAlerts({ short, long, trend }: AlertDurations): readonly Alert[] {
  const full = instance.logFull.record
  const { logUsed, logBudget, epoch, eventLoopDelaySeconds } = validator
  return [
    {
      name: 'ShardnetQueueFull',
      severity: 'warning',
      for: short,
      // Transactions held during the pause of a resharding reach the successor all at once.
      expression: keepCurrentGeneration(
        `(${instance.turnedAway.record} > 0 or ${instance.heldBack.record} > 0 or ${instance.droppedFrames.record} > 0) unless ${onShard} ${youngShardCondition(long)}`,
      ),
      summary: `A queue is full at ${ofValidator}`,
      description:
        'Client transactions are held back or refused, or frames to peers are dropped. That is expected under overload; otherwise a peer or the CPU is slow.',
    },
    {
      name: 'ShardnetEventLoopLag',
      severity: 'warning',
      for: long,
      expression: `${eventLoopDelaySeconds.name} > 0.5`,
      summary: `The event loop stalls for {{ $value | humanizeDuration }} at ${ofValidator}`,
      description:
        'Votes are sent late and views time out. The machine is probably too small or shared.',
    },
    {
      name: 'ShardnetDiskFilling',
      severity: 'warning',
      for: short,
      // A pruned log is a sawtooth below two thirds, whose slope means nothing. The trend is for
      // networks without epochs: elsewhere the first one ends below a third.
      expression: `${full} > 0.8 or (predict_linear(${logUsed.name}[${trend}], 14400) > ${logBudget.name} and ${full} > 0.4 unless ${epoch.name} > 0)`,
      summary: `Log and snapshots outgrow the disk budget at ${ofValidator}`,
      description:
        'The state has grown, the disk is smaller than the budget, or the log is not pruned. A validator that reaches its budget refuses transactions until it can prune.',
    },
  ]
}

function fullChainAlert({ short }: AlertDurations): Alert {
  const { evmCells, evmCellsLimit } = validator
  const share = `max ${buildLevelClause('by', 'shard', 'chain')} (${evmCells.name} / ${evmCellsLimit.name})`
  return {
    name: 'ShardnetChainNearlyFull',
    severity: 'warning',
    for: short,
    expression: keepCurrentGeneration(`${share} > 0.9`),
    summary: `Ethereum chain {{ $labels.chain }} in ${ofShard} is nearly full`,
    description:
      'The chain has more than 90 % of its cells, and none is ever removed. A full chain refuses transactions that need a new account, storage slot or contract.',
  }
}

function measurementAlerts({ short, long }: AlertDurations): readonly Alert[] {
  return [
    {
      name: 'ShardnetOperatorNotReconciling',
      severity: 'warning',
      for: long,
      expression: notReconciling(long),
      summary:
        'The operator{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is not reconciling',
      description:
        'Validators keep running, but changes to testnets, faults, load tests and expiry are delayed.',
    },
    {
      name: 'ShardnetGeneratorLimited',
      severity: 'info',
      for: '0s',
      expression: `${load.limited.name} == 1 and ${load.running.name} == 1`,
      summary: 'The load generator, not testnet {{ $labels.testnet }}, limits the run',
      description:
        'Transactions are sent late or not at all. Rate and latency describe the generator, so criteria on them stay undecided.',
    },
    {
      name: 'ShardnetBudgetExceeded',
      severity: 'warning',
      for: short,
      expression: `sum by (cluster) (${state.cost.record}) > on () group_left () 0.8 * max(${givenSeries.budget.record})`,
      summary:
        'The clusters{{ with $labels.cluster }} of hub {{ . }}{{ end }} have used 80 % of their budget',
      description:
        'The cost is estimated from the hourly prices of each Cluster since its creation, with or without a testnet. The actual cloud bill may differ.',
    },
  ]
}

/** The PromQL condition that an operator's watch is stale or most of its reconciles fail. */
function notReconciling(window: string): string {
  const { watchAge, reconcileErrors, reconcileSeconds } = operator
  const perCluster = 'by (cluster, job)'
  const failed = `sum ${perCluster} (rate(${reconcileErrors.name}[${window}]))`
  const runs = `sum ${perCluster} (rate(${reconcileSeconds.name}_count[${window}]))`
  return [`max ${perCluster} (${watchAge.name}) > 300`, `${failed} > 0.5 * ${runs}`].join(' or ')
}
