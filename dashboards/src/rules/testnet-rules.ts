import { agent, load, validator } from '../catalogues.ts'
import { keepCurrentGeneration, buildReshardingPhaseRules } from './generation-rules.ts'
import { buildLevelClause, type RecordingRule, type RuleWindows } from './recording-rule.ts'

const REPORTED = 'testnet:shardnet_reported_supply:amount'
const byTestnet = buildLevelClause('by', 'testnet')

/**
 * Builds the recording rules of a whole testnet. Activity and resource use are summed over its
 * generations; shards, validators and supply come from the current one.
 */
export function buildTestnetRules(windows: RuleWindows) {
  return { ...ledgerRules(windows), ...buildReshardingPhaseRules(), ...resourceRules(windows) }
}

function ledgerRules({ now, steady }: RuleWindows) {
  const hasResharded = `count ${byTestnet} (last_over_time(generation:shardnet_shards:count[${steady}])) > 1`
  const supplies = keepCurrentGeneration('shard:shardnet_supply:amount')
  return {
    committed: {
      record: 'testnet:shardnet_committed:rate',
      help: 'Transactions per second executed with result OK, and settled deals; each counts once, in its payer or coordinator shard. For a program with a user’s driver, those that its load saw committed.',
      expression: `sum ${byTestnet} (shard:shardnet_committed:rate) or (sum ${byTestnet} (rate(${load.committed.name}[${now}])) and group ${byTestnet} (${agent.idle.name}))`,
    },
    shards: {
      record: 'testnet:shardnet_shards:count',
      help: 'Shards of the current generation.',
      expression: `sum ${byTestnet} (${keepCurrentGeneration('generation:shardnet_shards:count')})`,
    },
    validators: {
      record: 'testnet:shardnet_validators:count',
      help: 'Validators that the current generation should have.',
      expression: `sum ${byTestnet} (${keepCurrentGeneration('shard:shardnet_validators:count')})`,
    },
    shardsCommitting: {
      record: 'testnet:shardnet_shards_committing:count',
      help: 'Shards of the current generation that got a new block within the last minute.',
      expression: `sum ${byTestnet} (${keepCurrentGeneration('shard:shardnet_committing:bool')})`,
    },
    reportedSupply: {
      record: REPORTED,
      help: 'Sum of the supplies of the current generation, while every shard of it reports one.',
      expression: `sum ${byTestnet} (${supplies}) and count ${byTestnet} (${supplies}) == testnet:shardnet_shards:count`,
    },
    supply: {
      record: 'testnet:shardnet_supply:amount',
      help: 'Sum over the shards of balances and escrows plus sent minus received. It must equal the genesis supply.',
      // A successor's shard reports its supply from its 16th block on.
      expression: `${REPORTED} or (last_over_time(${REPORTED}[${steady}]) and ${hasResharded} and group ${byTestnet} (shard:shardnet_height:max))`,
    },
  } as const satisfies Record<string, RecordingRule>
}

function resourceRules({ now }: RuleWindows) {
  const { residentBytes, logUsed, bytesSent } = validator
  return {
    cpu: {
      record: 'testnet:shardnet_cpu:rate',
      help: 'CPU cores that all validators use.',
      expression: `sum ${byTestnet} (instance:shardnet_cpu:rate)`,
    },
    memory: {
      record: 'testnet:shardnet_resident_bytes:sum',
      help: 'Memory of all validators.',
      expression: `sum ${byTestnet} (${residentBytes.name})`,
    },
    disk: {
      record: 'testnet:shardnet_log_used_bytes:sum',
      help: 'Disk space used by the logs of all validators.',
      expression: `sum ${byTestnet} (${logUsed.name})`,
    },
    traffic: {
      record: 'testnet:shardnet_sent_bytes:rate',
      help: 'Bytes per second between validators.',
      expression: `sum ${byTestnet} (rate(${bytesSent.name}[${now}]))`,
    },
  } as const satisfies Record<string, RecordingRule>
}
