import { rpcNode, state, validator } from '../catalogues.ts'
import { type Alert, type AlertDurations, ofShard, ofValidator } from './alert.ts'
import { keepCurrentGeneration } from './generation-rules.ts'
import { buildLevelClause } from './recording-rule.ts'
import { recorded } from './recording-rules.ts'
import { HUB_RETENTION } from './state-rules.ts'

const { shard, generation, instance } = recorded
const { phase, ready, leaders } = recorded.state
const onShard = buildLevelClause('on', 'shard')
const onTestnet = buildLevelClause('on', 'testnet')
const TARGETS = 'up{job="shardnet-validator"}'
/** The pods of programs, whose testnets have no RPC node. */
const PROGRAMS = 'up{job="shardnet-program"}'

/** The PromQL for testnets that are starting: phase 0, and some shard has had no block yet. */
const STARTING = `(${phase.record} == 0 unless ${onTestnet} ${generation.started.record})`

/**
 * Restricts an alert's PromQL expression to the current generation of testnets that are not
 * starting, suspended or ended.
 */
function whileWanted(expression: string): string {
  return `(${keepCurrentGeneration(expression)}) unless ${onTestnet} (${STARTING} or ${phase.record} >= 2)`
}

/**
 * Builds the PromQL for clusters in which no validator and no operator answers a scrape, now or
 * throughout the last `range`. They may all be healthy, since a member is scraped through its API
 * server. The job shardnet-member stands for the validators of one with its own Prometheus.
 */
function selectSilentClusters(range?: string): string {
  const applyRange = (up: string) => (range === undefined ? up : `max_over_time(${up}[${range}])`)
  const validators = applyRange('up{job=~"shardnet-validator|shardnet-member"}')
  const operators = applyRange('up{job="shardnet-operator"}')
  return `(max by (cluster) (${validators}) == 0 and max by (cluster) (${operators}) == 0)`
}

/** Builds the paging alert for a shard that should run but commits no block. */
export function buildNotCommittingAlert({ short }: AlertDurations): Alert {
  // Ready validators in a cluster that this Prometheus has never scraped are no outage.
  const unscraped = `(${ready.record} > 0 unless ${onShard} ${TARGETS} unless ${buildLevelClause('on', 'generation')} ${generation.started.record})`
  return {
    name: 'ShardnetShardNotCommitting',
    severity: 'page',
    for: short,
    expression: whileWanted(`${shard.committing.record} == 0 unless ${unscraped}`),
    summary: `No new block in ${ofShard}`,
    description:
      'A healthy shard commits blocks even when idle, by default one every 9 s. Either the height of this one is constant, or none of its validators answers. Its transactions and all transfers to it are delayed.',
  }
}

/** Builds the paging alert for pods that cannot connect to running validators. */
export function buildLinkDownAlert({ short }: AlertDurations): Alert {
  return {
    name: 'ShardnetLinkDown',
    severity: 'page',
    for: short,
    expression: `max by (namespace, testnet, from, to) (${state.linkDown.name})`,
    summary:
      'Testnet {{ $labels.testnet }} has no connections{{ with $labels.from }} from cluster {{ . }}{{ end }} to validators{{ with $labels.to }} in cluster {{ . }}{{ end }}',
    description:
      'Transfers, votes, load generators or a resharding may need that link. The status of the Testnet names an address that does not answer.',
  }
}

/**
 * Builds the warning for a started testnet whose URL does not answer, or refuses an Ethereum chain.
 */
export function buildRpcNodeAlert({ long }: AlertDurations): Alert {
  const serving = `up{job="shardnet-rpc-node"} == 1 unless on (namespace, testnet) ${rpcNode.served.name} == 0`
  return {
    name: 'ShardnetRpcNodeNotServing',
    severity: 'warning',
    for: long,
    expression: `max by (namespace, testnet) (${phase.record} == 1) unless on (namespace, testnet) (${serving}) unless on (namespace, testnet) ${PROGRAMS}`,
    summary: 'The RPC node of testnet {{ $labels.testnet }} is down, or does not serve a chain',
    description:
      'Clients of the URL get errors, while the validators go on. Blocks that they prune meanwhile are missing from the history for good.',
  }
}

/**
 * Builds the alert for an active fault, with which an Alertmanager inhibits the resulting alerts.
 */
export function buildFaultAlert({ long }: AlertDurations): Alert {
  return {
    name: 'ShardnetFaultActive',
    severity: 'info',
    for: '0s',
    // This alert outlasts the fault, because the inhibited alerts take minutes to resolve.
    expression: `max by (namespace, testnet) (max_over_time(${state.faultActive.name}[${long}]))`,
    summary: 'A fault is injected into testnet {{ $labels.testnet }}, or has just ended',
    description:
      'Stopped validators and stalled shards of this testnet may be planned. An Alertmanager can inhibit their alerts by this one.',
  }
}

/**
 * Builds the warnings for clusters, validators, testnets and operators that should run but do not.
 */
export function buildAbsenceAlerts({ short, trend }: AlertDurations): readonly Alert[] {
  const wanted = shard.validators.record
  const hub = state.testnets.name
  const withoutLeader = [
    `${leaders.record} == 0`,
    // A member's operator may lead in the cluster of a hub that is gone.
    `group ${buildLevelClause('by', 'cluster')} (last_over_time(${hub}[${HUB_RETENTION}])) unless on (cluster) ${hub}`,
    `absent(${leaders.record})`,
  ].join(' or ')
  // A silence that is too short for its own alert must not restart the `for` time of the others.
  const unreachable = selectSilentClusters(short)
  return [
    {
      name: 'ShardnetClusterUnreachable',
      severity: 'warning',
      for: short,
      expression: selectSilentClusters(),
      summary:
        'No validator and no operator answers Prometheus{{ with $labels.cluster }} in cluster {{ . }}{{ end }}',
      description:
        'The cluster is down, or only the way to it. Its validators may still be voting, although the boards count them as down.',
    },
    {
      name: 'ShardnetValidatorsMissing',
      severity: 'warning',
      for: short,
      expression: whileWanted(
        `${wanted} - (count ${buildLevelClause('by', 'shard')} (${TARGETS}) or 0 * ${wanted}) > 0`,
      ),
      summary: `Prometheus finds no pod for {{ $value }} of the validators in ${ofShard}`,
      description:
        'The pods are gone or cannot be scheduled, or this Prometheus does not scrape their cluster.',
    },
    {
      name: 'ShardnetValidatorLagging',
      severity: 'warning',
      for: short,
      expression: whileWanted(
        `${instance.behind.record} > 30 or ${validator.voting.name} == 0 or (${TARGETS} == 0 unless on (cluster) ${unreachable})`,
      ),
      summary: `Behind, down or not voting: ${ofValidator}`,
      description:
        'Unless only its scrapes fail, the validator does not count towards the quorum. A shard of n validators stops when more than (n - 1) / 3 are in this state.',
    },
    {
      name: 'ShardnetTestnetNotStarting',
      severity: 'warning',
      for: trend,
      expression: STARTING,
      summary: 'Testnet {{ $labels.testnet }} has not started',
      description:
        'Some of its validators have never been ready, and a shard has no block yet. Its machines cost money meanwhile.',
    },
    {
      name: 'ShardnetOperatorDown',
      severity: 'warning',
      for: short,
      expression: `(${withoutLeader}) unless on (cluster) ${unreachable}`,
      summary: 'No leading operator is seen{{ with $labels.cluster }} in cluster {{ . }}{{ end }}',
      description:
        'Validators keep running, but statuses are stale, and changes, faults, load tests and expiry wait. Alerts go by what was last wanted.',
    },
  ]
}
