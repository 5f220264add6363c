import { VERDICTS } from '@shardnet/operator/metrics'
import { operator, state } from '../catalogues.ts'
import { buildLevelClause, type Level, type RecordingRule } from './recording-rule.ts'

/** How long the last report of a vanished operator stays in effect, as a Prometheus duration. */
export const HUB_RETENTION = '1d'

const HUB = state.testnets.name

/**
 * Builds the PromQL for a metric of the hub's operator, relabelled with the job of the validators
 * that it is compared with.
 */
function hubSeries(metric: string, level: Level, ...more: readonly string[]): string {
  const series = `max ${buildLevelClause('by', level, ...more)} (${metric})`
  return `label_replace(${series}, "job", "shardnet-validator", "", "")`
}

/**
 * Builds a recording rule for a metric of the hub's operator that keeps its last value while the
 * hub does not report, so that an outage of the operator changes neither the desired state nor the
 * costs.
 */
function buildPersistentRule<Name extends string>(
  record: Name,
  metric: string,
  level: Level,
  ...more: readonly string[]
) {
  const kept = `${record} unless on (cluster) ${HUB} and on (cluster) last_over_time(${HUB}[${HUB_RETENTION}])`
  return { record, expression: `${hubSeries(metric, level, ...more, 'cluster')} or ${kept}` }
}

const KEPT = 'It keeps its value for a day if the hub stops reporting.'

/**
 * Builds the recording rules for the operator's desired and observed state. They are evaluated
 * first.
 */
export function buildOperatorStateRules() {
  return {
    desired: {
      ...buildPersistentRule(
        'shard:shardnet_desired_validators:max',
        state.desiredValidators.name,
        'shard',
      ),
      help: `Validators that a shard of the serving generation should have. ${KEPT}`,
    },
    ready: {
      record: 'shard:shardnet_ready_validators:max',
      help: 'Validators of a shard that the operator knows to be ready.',
      expression: hubSeries(state.readyValidators.name, 'shard'),
    },
    phase: {
      ...buildPersistentRule('testnet:shardnet_lifecycle:phase', state.phase.name, 'testnet'),
      help: `${state.phase.help} ${KEPT}`,
    },
    age: {
      record: 'testnet:shardnet_age:seconds',
      help: 'Time since the testnet was created.',
      expression: `time() - ${hubSeries(state.created.name, 'testnet')}`,
    },
    verdict: {
      record: 'testnet:shardnet_verdict:code',
      help: `The verdict of the latest load test: ${VERDICTS.map((name, code) => `${code} ${name}`).join(', ')}.`,
      expression: hubSeries(
        VERDICTS.map((name, code) => `${code} * ${state.verdict.name}{verdict="${name}"}`).join(
          ' or ',
        ),
        'testnet',
      ),
    },
    leaders: {
      record: 'cluster:shardnet_operator_leaders:sum',
      help: 'Operators that lead in a cluster; 0 for a day after the last one has vanished.',
      // The supervisor of a local testnet reports its state, and needs no election.
      expression: [
        `sum ${buildLevelClause('by', 'cluster')} (${operator.isLeader.name})`,
        `group ${buildLevelClause('by', 'cluster')} (${HUB})`,
        `0 * group ${buildLevelClause('by', 'cluster')} (last_over_time(up{job="shardnet-operator"}[${HUB_RETENTION}]))`,
      ].join(' or '),
    },
    ...costRules(),
  } as const satisfies Record<string, RecordingRule>
}

function costRules() {
  const PRICE = 'namespace:shardnet_price:per_hour'
  const CREATED = 'namespace:shardnet_cluster_created:timestamp'
  const COST = 'namespace:shardnet_cost:total'
  const costSince = (time: string) => `(time() - ${time}) / 3600 * ${PRICE}`
  // An instant selector looks back for five minutes only, and Prometheus may be down for longer.
  const lastTime = `timestamp(${COST}) or max_over_time(timestamp(${COST})[${HUB_RETENTION}:1m])`
  // What was counted before a Cluster's creation belongs to an earlier one of that name.
  const counted = `((${lastTime}) >= ${CREATED})`
  return {
    price: {
      ...buildPersistentRule(PRICE, state.clusterPrice.name, 'namespace', 'member'),
      help: `Hourly price of each Cluster (\`member\`), with or without a testnet. ${KEPT}`,
    },
    clusterCreated: {
      ...buildPersistentRule(CREATED, state.clusterCreated.name, 'namespace', 'member'),
      help: `When each Cluster was created. ${KEPT}`,
    },
    cost: {
      record: COST,
      help: 'What each Cluster that has a price has cost since its creation. Time that Prometheus did not see counts at the next price that it sees.',
      expression: `last_over_time(${COST}[${HUB_RETENTION}]) + ${costSince(counted)} or ${costSince(CREATED)}`,
    },
  } as const satisfies Record<string, RecordingRule>
}

/** The Prometheus series that are configured, not measured: the monitoring chart's `budget`. */
export const givenSeries = {
  budget: {
    record: 'cluster:shardnet_budget:total',
    help: 'The budget of all Clusters of a hub.',
  },
} as const
