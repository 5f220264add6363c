import type { Loss, Outage } from './outage-series.ts'

/** An outage, and how many of each alert fire; no other alert does. */
export interface OutageCase extends Outage {
  readonly firing: Readonly<Record<string, number>>
}

const all = (loss: Loss) => () => loss
const shardOne = (loss: Loss) => (shard: number) => (shard === 1 ? loss : null)
const firstOf = (loss: Loss) => (shard: number, seat: number) => (shard + seat === 0 ? loss : null)

/** Each source of series taken away, alone and together, by accident and on purpose. */
export const outageCases = {
  'nothing happens': { firing: {} },
  'a pod is gone': { validator: firstOf('gone'), firing: { ShardnetValidatorsMissing: 1 } },
  'a node with a validator of each shard is silent': {
    validator: (_, seat) => (seat === 0 ? 'silent' : null),
    firing: { ShardnetValidatorLagging: 2 },
  },
  'a shard stands still': {
    validator: shardOne('frozen'),
    firing: { ShardnetShardNotCommitting: 1 },
  },
  'a shard is silent': {
    validator: shardOne('silent'),
    firing: { ShardnetShardNotCommitting: 1, ShardnetValidatorLagging: 4 },
  },
  'a shard is gone': {
    validator: shardOne('gone'),
    firing: { ShardnetShardNotCommitting: 1, ShardnetValidatorsMissing: 1 },
  },
  'a shard is gone with the member that would report it': {
    validator: shardOne('gone'),
    isUnnoticed: true,
    firing: { ShardnetShardNotCommitting: 1, ShardnetValidatorsMissing: 1 },
  },
  'a ready shard is in a cluster that is not scraped': {
    validator: shardOne('gone'),
    isUnnoticed: true,
    isFromStart: true,
    firing: { ShardnetValidatorsMissing: 1 },
  },
  'all validators are gone': {
    validator: all('gone'),
    firing: { ShardnetShardNotCommitting: 2, ShardnetValidatorsMissing: 2 },
  },
  'all validators were gone before Prometheus started': {
    validator: all('gone'),
    isFromStart: true,
    firing: { ShardnetShardNotCommitting: 2, ShardnetValidatorsMissing: 2 },
  },
  'the load generator is gone': { load: 'gone', firing: {} },
  'the operator is gone': { operator: 'gone', firing: { ShardnetOperatorDown: 1 } },
  'the operator is silent': { operator: 'silent', firing: { ShardnetOperatorDown: 1 } },
  'everything is gone': {
    ...{ validator: all('gone'), operator: 'gone', load: 'gone' },
    firing: {
      ShardnetShardNotCommitting: 2,
      ShardnetValidatorsMissing: 2,
      ShardnetOperatorDown: 1,
    },
  },
  'everything was gone before Prometheus started': {
    ...{ validator: all('gone'), operator: 'gone', load: 'gone', isFromStart: true },
    firing: { ShardnetOperatorDown: 1 },
  },
  'the testnet is starting': {
    validator: (shard) => (shard === 0 ? 'silent' : 'gone'),
    ...{ testnet: { phase: 'starting' }, load: 'gone', isFromStart: true },
    firing: {},
  },
  'the Shards of a testnet that had started are made anew': {
    ...{ validator: all('gone'), testnet: { phase: 'starting' } },
    firing: { ShardnetShardNotCommitting: 2, ShardnetValidatorsMissing: 2 },
  },
  'the ttl has run out, and pods take their time to go': {
    validator: (shard) => (shard === 0 ? 'silent' : 'gone'),
    ...{ testnet: { phase: 'ended', pricePerHour: null }, load: 'gone' },
    firing: {},
  },
  'the testnet is deleted': { validator: all('gone'), testnet: null, load: 'gone', firing: {} },
} as const satisfies Record<string, OutageCase>
