import { state, validator } from '../catalogues.ts'
import { levelLabels } from '../rules/recording-rule.ts'
import { recorded } from '../rules/recording-rules.ts'
import { type Query, stateTimelinePanel } from './panel.ts'
import { inCurrentGeneration, selectRecordedSeries, selectMetric, buildSelector } from './select.ts'

const COLOURS = {
  healthy: 'green',
  planned: 'blue',
  injected: 'purple',
  degraded: 'yellow',
  outage: 'red',
}
const TESTNET = ['namespace', 'testnet']
const SHARD = [...TESTNET, 'generation', 'shard']

/**
 * Builds the query for rows of a state timeline panel, one for each value of the given labels, with
 * a bar while a PromQL condition holds.
 */
function row(
  kind: keyof typeof COLOURS,
  labels: readonly string[],
  text: string,
  condition: string,
): Query {
  const place = labels.includes('shard') ? ' g{{generation}} shard {{shard}}' : ''
  return {
    expression: `${Object.keys(COLOURS).indexOf(kind)} * group by (${labels.join(', ')}) (${condition})`,
    legend: `{{namespace}} {{testnet}}${place}: ${text}`,
  }
}

const { testnet, shard } = recorded
const phase = selectRecordedSeries(recorded.state.phase)
/** Suppresses a PromQL outage condition while validators start or the operator removes them. */
const whileStarted = (condition: string): string =>
  `(${condition}) unless on (namespace, testnet) (${phase} != 1 or changes(${phase}[$__rate_interval]) > 0)`
const unavailable = selectMetric(
  state.shardCondition,
  'type="Available"',
  'status="False"',
  'reason!="Resharding"',
  'reason!="Starting"',
)
const up = buildSelector('up', levelLabels.instance, ['job="shardnet-validator"'])

/** The state timeline panel that shows which shard stalled, when, and why. */
export const timeline = stateTimelinePanel(
  {
    title: 'What happened, and when',
    description:
      'A row for each outage and each possible cause in the time range. A shard counts as stalled after a minute without a block; the operator’s reasons come sooner.',
    unit: 'none',
  },
  Object.entries(COLOURS),
  row(
    'healthy',
    TESTNET,
    'every shard commits',
    `${selectRecordedSeries(testnet.shardsCommitting)} == ${selectRecordedSeries(testnet.shards)} unless on (namespace, testnet) ${unavailable}`,
  ),
  row(
    'outage',
    SHARD,
    'no block for a minute',
    whileStarted(inCurrentGeneration(`${selectRecordedSeries(shard.committing)} == 0`)),
  ),
  row('outage', [...SHARD, 'reason'], '{{reason}}', unavailable),
  row(
    'outage',
    [...TESTNET, 'from', 'to'],
    'link down {{from}} → {{to}}',
    selectMetric(state.linkDown),
  ),
  row(
    'degraded',
    [...SHARD, 'reason'],
    'degraded, {{reason}}',
    `${selectMetric(state.shardCondition, 'type="Degraded"', 'status="True"')} unless on (${SHARD.join(', ')}, reason) ${selectMetric(state.shardCondition, 'type="Available"')}`,
  ),
  row(
    'degraded',
    SHARD,
    'validators do not answer',
    whileStarted(inCurrentGeneration(`${up} == 0`)),
  ),
  row('injected', SHARD, 'a fault shapes its links', `${selectMetric(validator.linkRules)} > 0`),
  row(
    'injected',
    [...TESTNET, 'fault', 'action'],
    'fault {{fault}} ({{action}})',
    selectMetric(state.faultActive),
  ),
  row('planned', TESTNET, 'resharding', `${selectRecordedSeries(testnet.phase)} > 0`),
  row('planned', TESTNET, 'starting', `${phase} == 0`),
  row('planned', TESTNET, 'suspended', `${phase} == 3`),
)
