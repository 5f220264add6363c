import { LISTED_VOTES_MAX } from '@shardnet/protocol/wire'
import { CEREMONY_VALIDATORS_MAX, DEFAULT_PROTOCOL, transferBytesMax } from '@shardnet/node/config'
import { podFieldCelRules, resourceLimitCelRules } from './pod-rules.ts'
import { programRules } from './program.ts'
import { positiveDurationRule, type Rule } from './schema/rule.ts'
import { type Testnet, VALIDATORS_MAX, VIEW_TIMEOUT_MS_MAX } from './testnet.ts'

/** The maximum total supply. Hot loops hold it in a JavaScript number, which has to stay exact. */
const SUPPLY_MAX = Number.MAX_SAFE_INTEGER
const BALANCE_MAX = `${SUPPLY_MAX} / (self.shards * self.genesis.accountsPerShard)`
const VIEW_TIMEOUT_BOUND = `self.idleBlockIntervalMs + 6 * (has(self.networkDelayMs) ? self.networkDelayMs : ${DEFAULT_PROTOCOL.networkDelayMs})`

type FixedRule = Rule & { readonly message: string }

function immutableGenesisRule(field: string, before: object, spec: object): FixedRule {
  return {
    at: ['spec', 'genesis', field],
    cel: 'self == oldSelf',
    message:
      'the genesis of an existing testnet cannot change: delete the testnet, or create one ' +
      'with another name',
    reason: 'FieldValueForbidden',
    broken: { before: { genesis: before }, spec: { genesis: spec } },
  }
}

/** The rules that make the genesis immutable. change.ts applies them to local testnets. */
const genesisRules: readonly FixedRule[] = [
  immutableGenesisRule('seed', { seed: 'one' }, { seed: 'two' }),
  immutableGenesisRule('accountsPerShard', { accountsPerShard: 10 }, { accountsPerShard: 20 }),
  immutableGenesisRule('balance', { balance: '10' }, { balance: '20' }),
  immutableGenesisRule('keys', { keys: 'Dealer' }, { keys: 'Distributed' }),
  {
    ...immutableGenesisRule('evm', {}, { evm: {} }),
    // A rule on the field itself is not evaluated when the field is added or removed.
    at: ['spec', 'genesis'],
    cel: 'has(self.evm) ? has(oldSelf.evm) && self.evm == oldSelf.evm : !has(oldSelf.evm)',
    field: '.evm',
  },
]

/**
 * The fields of a Testnet's spec whose change needs a new network, each with an example of a
 * changed value.
 */
const ANOTHER_NETWORK = {
  shards: 3,
  validatorsPerShard: 7,
  protocol: { viewTimeoutMs: 4_000 },
  placement: { spread: 'Validators' },
} as const

/**
 * The CEL condition that a field is unchanged. For `placement` it also compares the order of the
 * clusters, which an API server ignores but which decides where a shard runs.
 */
function isUnchanged(field: string): string {
  const same = `self.${field} == oldSelf.${field}`
  const names = (spec: string): string => `${spec}.placement.clusters.map(each, each.name)`
  return field === 'placement' ? `(${same} && ${names('self')} == ${names('oldSelf')})` : same
}

/** The rules that refuse a new network under `reshard: Never`, also through `testnets/scale`. */
const neverRules = Object.entries(ANOTHER_NETWORK).map(([field, value]): FixedRule => ({
  at: ['spec'],
  cel: `${isUnchanged(field)} || self.reshard != 'Never'`,
  message:
    'this change needs a new network, and spec.reshard is Never: set it to Live to keep the ledger, or to Recreate to discard it',
  field: `.${field}`,
  reason: 'FieldValueForbidden',
  broken: { before: {}, spec: { [field]: value, reshard: 'Never' } },
}))

const NO_EPOCHS = { protocol: { epochBlocks: 0 } }

/** The rules that refuse a live resharding without epochs, whose snapshots a successor needs. */
const epochRules = Object.entries(ANOTHER_NETWORK).map(([field, value]): FixedRule => ({
  at: ['spec'],
  cel:
    `${isUnchanged(field)} || self.reshard != 'Live' || ` +
    '(self.protocol.epochBlocks > 0 && oldSelf.protocol.epochBlocks > 0)',
  message:
    'the ledger cannot be kept from or to protocol.epochBlocks 0: set spec.reshard to Recreate to discard it',
  field: `.${field}`,
  reason: 'FieldValueForbidden',
  broken: { before: NO_EPOCHS, spec: { ...NO_EPOCHS, [field]: value } },
}))

/**
 * Returns the rules about changes of a spec that also apply to a local testnet, for which change.ts
 * compares the fields.
 */
export function selectSpecChangeRules(
  before: Testnet['spec'],
  after: Testnet['spec'],
): readonly FixedRule[] {
  if (after.reshard === 'Never') return [...genesisRules, ...neverRules]
  const hasEpochs = before.protocol.epochBlocks > 0 && after.protocol.epochBlocks > 0
  return after.reshard === 'Recreate' || hasEpochs ? genesisRules : [...genesisRules, ...epochRules]
}

const RECONFIGURED = { reconfiguration: { every: '20s' } }

const reconfigurationRules: readonly Rule[] = [
  {
    at: ['spec', 'protocol', 'reconfiguration', 'every'],
    cel: "duration(self) >= duration('1s') && duration(self) <= duration('24h')",
    message: 'a duration from 1s to 24h',
    broken: { spec: { protocol: { reconfiguration: { every: '500ms' } } } },
  },
  {
    at: ['spec', 'protocol'],
    cel: '!has(self.reconfiguration) || self.epochBlocks > 0',
    message: 'above 0 with reconfiguration: a committee changes at the end of an epoch',
    field: '.epochBlocks',
    broken: { spec: { protocol: { ...RECONFIGURED, epochBlocks: 0 } } },
  },
  {
    at: ['spec', 'protocol'],
    cel: "!has(self.reconfiguration) || !has(self.routing) || self.routing == 'direct'",
    message: 'direct with reconfiguration: routing tables do not follow validators that move',
    field: '.routing',
    broken: { spec: { protocol: { ...RECONFIGURED, routing: 'xor' } } },
  },
  {
    at: ['spec'],
    cel: `self.validatorsPerShard <= ${LISTED_VOTES_MAX} || !has(self.protocol.certificates) || self.protocol.certificates == 'bls'`,
    message: `bls with more than ${LISTED_VOTES_MAX} validators a shard`,
    field: '.protocol.certificates',
    broken: { spec: { validatorsPerShard: 17, protocol: { certificates: 'ed25519' } } },
  },
  {
    at: ['spec'],
    cel: '!has(self.protocol.reconfiguration) || size(self.placement.clusters) <= 1',
    message: 'at most one cluster with reconfiguration: all validators share one disruption budget',
    field: '.placement.clusters',
    broken: {
      spec: { protocol: RECONFIGURED, placement: { clusters: [{ name: 'a' }, { name: 'b' }] } },
    },
  },
]

function withoutDealer(field: string, cel: string, message: string, spec: object): Rule {
  const broken = { spec: { genesis: { keys: 'Distributed' }, ...spec } }
  return { at: ['spec'], cel: `self.genesis.keys == 'Dealer' || ${cel}`, message, field, broken }
}

const distributedKeysRules: readonly Rule[] = [
  withoutDealer(
    '.protocol.epochBlocks',
    'self.protocol.epochBlocks > 0',
    'above 0 with genesis.keys Distributed: keys are replaced at the end of an epoch',
    NO_EPOCHS,
  ),
  withoutDealer(
    '.protocol.routing',
    "!has(self.protocol.routing) || self.protocol.routing == 'direct'",
    'direct with genesis.keys Distributed: routing tables do not follow drawn seats',
    { protocol: { routing: 'xor' } },
  ),
  withoutDealer(
    '.placement.clusters',
    'size(self.placement.clusters) == 0',
    'no clusters with genesis.keys Distributed: the operator holds the ceremony in its own ' +
      'cluster',
    { placement: { clusters: [{ name: 'a' }] } },
  ),
  withoutDealer(
    '.shards',
    `self.shards * self.validatorsPerShard <= ${CEREMONY_VALIDATORS_MAX}`,
    `shards x validatorsPerShard may be ${CEREMONY_VALIDATORS_MAX} at most with genesis.keys Distributed`,
    { shards: 513 },
  ),
]

/** All CEL rules of a Testnet. */
export const testnetRules: readonly Rule[] = [
  ...genesisRules,
  ...neverRules,
  ...epochRules,
  ...reconfigurationRules,
  ...distributedKeysRules,
  ...programRules,
  {
    at: ['spec', 'genesis', 'evm', 'chains'],
    cel: 'self in [1, 2, 4, 8, 16, 32]',
    message: 'a power of two, so that the chains spread evenly over the shards',
    broken: { spec: { genesis: { evm: { chains: 3 } } } },
  },
  {
    at: ['spec', 'placement'],
    cel: '!has(self.regions) && !has(self.roundTrips)',
    message:
      'no regions or roundTrips in a cluster: only a local testnet emulates them; use placement.clusters for real regions',
    field: '.regions',
    isClusterOnly: true,
    broken: { spec: { placement: { regions: ['aws-us-east-1'] } } },
  },
  {
    at: ['spec', 'storage', 'size'],
    cel: 'quantity(string(self)).compareTo(quantity(string(oldSelf))) >= 0',
    message: 'at least the current size: disks can grow, but not shrink',
    reason: 'FieldValueForbidden',
    broken: { before: { storage: { size: '2Gi' } }, spec: { storage: { size: '1Gi' } } },
  },
  {
    at: ['spec', 'storage'],
    cel: "(has(self.className) ? self.className : '') == (has(oldSelf.className) ? oldSelf.className : '')",
    message: 'the storage class cannot change: create a testnet with another name',
    field: '.className',
    reason: 'FieldValueForbidden',
    broken: { before: { storage: { className: 'one' } }, spec: { storage: { className: 'two' } } },
  },
  {
    at: ['spec', 'protocol'],
    cel: `(has(self.viewTimeoutMs) ? self.viewTimeoutMs : ${VIEW_TIMEOUT_MS_MAX}) > ${VIEW_TIMEOUT_BOUND}`,
    message: 'above idleBlockIntervalMs + 6 x networkDelayMs',
    bound: ['more than', VIEW_TIMEOUT_BOUND],
    field: '.viewTimeoutMs',
    broken: { spec: { protocol: { viewTimeoutMs: 1_600 } } },
  },
  {
    at: ['spec', 'protocol'],
    cel: `self.batchBytesMax >= self.payloadBytesMax + ${transferBytesMax(0)}`,
    message: `at least payloadBytesMax + ${transferBytesMax(0)}, the largest transaction`,
    field: '.batchBytesMax',
    broken: { spec: { protocol: { batchBytesMax: 65_536 } } },
  },
  {
    at: ['spec'],
    // An API server also evaluates rules for numbers that are out of range.
    cel: `self.shards < 1 || self.genesis.accountsPerShard < 1 || int(self.genesis.balance) <= ${BALANCE_MAX}`,
    message: `shards x accountsPerShard x balance may be ${SUPPLY_MAX} at most`,
    // A successor has the supply of the first generation.
    exceptOnChange: "self.reshard != 'Recreate' || self.shards == oldSelf.value().shards",
    bound: ['at most', BALANCE_MAX],
    field: '.genesis.balance',
    broken: { spec: { genesis: { balance: '9007199254740991' } } },
  },
  {
    at: ['spec'],
    cel: `has(self.simulation) || self.shards * self.validatorsPerShard <= ${VALIDATORS_MAX}`,
    message: `shards x validatorsPerShard may be ${VALIDATORS_MAX} at most, except in a simulation`,
    bound: ['at most', `${VALIDATORS_MAX} / self.validatorsPerShard`],
    field: '.shards',
    broken: { spec: { shards: 1_000, validatorsPerShard: 100 } },
  },
  {
    at: ['spec'],
    cel: "self.validatorsPerShard >= 4 || has(self.program) && has(self.program.tolerates) && self.program.tolerates == 'minority'",
    message: 'at least 4, or 3 with program.tolerates set to minority',
    field: '.validatorsPerShard',
    broken: { spec: { validatorsPerShard: 3 } },
  },
  {
    at: ['spec'],
    cel: '!has(self.simulation)',
    message: 'no simulation in a cluster: it runs with `shardnet start --simulate`',
    field: '.simulation',
    isClusterOnly: true,
    broken: { spec: { simulation: {} } },
  },
  {
    at: ['spec', 'service'],
    cel: "self.type == 'ClusterIP' || size(self.sourceRanges) > 0",
    message: 'the addresses that may reach the testnet, such as ["203.0.113.0/24"]',
    field: '.sourceRanges',
    broken: { spec: { service: { type: 'LoadBalancer' } } },
  },
  ...podFieldCelRules((spec) => spec),
  ...resourceLimitCelRules('auxiliaryResources', (spec) => spec),
  positiveDurationRule(['spec', 'ttl'], { ttl: '0s' }),
  positiveDurationRule(['spec', 'idleAfter'], { idleAfter: '0s' }),
]
