import { loadRules } from './load-rules.ts'
import { podFieldCelRules } from './pod-rules.ts'
import { positiveDurationRule, type Rule } from './schema/rule.ts'
import { testnetRules } from './testnet-rules.ts'

function maxDurationRule(at: readonly string[], most: string, broken: object): Rule {
  return {
    at,
    cel: `duration(self) <= duration('${most}')`,
    message: `a duration up to "${most}"`,
    broken: { spec: broken },
  }
}

const PARAMETER_OF = { delay: 'latency', loss: 'share', bandwidth: 'bytesPerSecond' } as const
const AN_EXAMPLE = { latency: '100ms', share: '10%', bytesPerSecond: '1M' } as const

/**
 * A fault selector for all validators, used in the examples of rules that are not about selectors.
 */
const HITS_ALL = { selector: { all: true } } as const

/** The path of a fault in a kind, and a function that wraps an example into the kind's spec. */
interface FaultPlace {
  readonly at: readonly string[]
  readonly within: (fault: object) => object
}

/** All CEL rules for a fault at a given path. */
function faultRules(place: FaultPlace): readonly Rule[] {
  return [
    ...victimRules(place),
    ...parameterRules(place),
    ...linkRules(place),
    ...lengthRules(place),
  ]
}

/**
 * The CEL rules that require a fault to have a selector, since a forgotten one would stop every
 * validator.
 */
function victimRules({ at, within }: FaultPlace): readonly Rule[] {
  const areSome = (selector: string): string =>
    ['clusters', 'shards', 'validators', 'role']
      .map((name) => `has(${selector}.${name})`)
      .join(' || ')
  return [
    {
      at,
      cel:
        "!(self.action in ['kill', 'pause', 'partition']) || " +
        `(has(self.selector.all) && self.selector.all) || ${areSome('self.selector')}`,
      message: 'a target (shards, validators, clusters or a role) or `all: true`',
      field: '.selector',
      reason: 'FieldValueRequired',
      broken: { spec: within({ action: 'kill', selector: {} }) },
    },
    {
      at: [...at, 'selector'],
      cel: `!has(self.all) || !self.all || !(${areSome('self')})`,
      message: 'no `all` beside shards, validators, clusters or role: it selects every validator',
      field: '.all',
      broken: { spec: within({ action: 'kill', selector: { all: true, shards: [0] } }) },
    },
  ]
}

function parameterRules({ at, within }: FaultPlace): readonly Rule[] {
  return Object.entries(PARAMETER_OF).flatMap(([action, parameter]): Rule[] => [
    {
      at,
      cel: `self.action != '${action}' || has(self.${parameter})`,
      message: `a value, with action ${action}`,
      field: `.${parameter}`,
      reason: 'FieldValueRequired',
      broken: { spec: within({ action, for: '10s' }) },
    },
    {
      at,
      cel: `self.action == '${action}' || !has(self.${parameter})`,
      message: forbiddenFieldMessage(parameter),
      field: `.${parameter}`,
      reason: 'FieldValueForbidden',
      broken: { spec: within({ action: 'kill', [parameter]: AN_EXAMPLE[parameter] }) },
    },
  ])
}

function forbiddenFieldMessage(field: string): Rule['message'] {
  return { cel: `'no ${field} with action ' + self.action` }
}

function linkRules({ at, within }: FaultPlace): readonly Rule[] {
  return [
    {
      at,
      cel: "self.action == 'delay' || !has(self.jitter)",
      message: forbiddenFieldMessage('jitter'),
      field: '.jitter',
      reason: 'FieldValueForbidden',
      broken: { spec: within({ action: 'kill', jitter: '10ms' }) },
    },
    {
      at,
      cel: "!(self.action in ['kill', 'pause']) || !has(self.direction)",
      message: forbiddenFieldMessage('direction'),
      field: '.direction',
      reason: 'FieldValueForbidden',
      broken: { spec: within({ action: 'kill', direction: 'Both' }) },
    },
    ...faultBounds(at, within),
  ]
}

/** The CEL rules for the ranges of a fault's `bytesPerSecond` and `share`, which are strings. */
function faultBounds(at: readonly string[], within: (fault: object) => object): readonly Rule[] {
  return [
    {
      at: [...at, 'bytesPerSecond'],
      cel: "quantity(self).compareTo(quantity('1')) >= 0 && quantity(self).compareTo(quantity('10G')) <= 0",
      message: 'a quantity from "1" to "10G"',
      broken: { spec: within({ action: 'bandwidth', for: '10s', bytesPerSecond: '11G' }) },
    },
    {
      at: [...at, 'share'],
      cel: "self.matches('[1-9]')",
      message: 'a share above zero',
      broken: { spec: within({ action: 'loss', for: '10s', share: '0%' }) },
    },
  ]
}

function lengthRules({ at, within }: FaultPlace): readonly Rule[] {
  const delay = (fields: object) =>
    within({ action: 'delay', for: '10s', latency: '1s', ...fields })
  return [
    {
      at,
      cel: "self.action == 'kill' || has(self.for)",
      message: { cel: "'a duration: ' + self.action + ' is always undone'" },
      field: '.for',
      reason: 'FieldValueRequired',
      broken: { spec: within({ action: 'pause' }) },
    },
    maxDurationRule([...at, 'for'], '24h', within({ action: 'pause', for: '25h' })),
    maxDurationRule([...at, 'latency'], '60s', delay({ latency: '61s' })),
    maxDurationRule([...at, 'jitter'], '60s', delay({ jitter: '61s' })),
    positiveDurationRule([...at, 'jitter'], delay({ jitter: '0s' })),
    positiveDurationRule([...at, 'at'], within({ action: 'kill', at: '0s' })),
    positiveDurationRule([...at, 'for'], within({ action: 'pause', for: '0s' })),
    positiveDurationRule([...at, 'latency'], delay({ latency: '0s' })),
  ]
}

/** The rule that makes a kind's spec immutable. */
function immutableSpecRule(kind: string, before: object, spec: object): Rule {
  return {
    at: ['spec'],
    cel: 'self == oldSelf',
    message: `a ${kind} cannot change: create a new one`,
    reason: 'FieldValueForbidden',
    broken: { before, spec },
  }
}

const loadTestRules: readonly Rule[] = [
  {
    at: ['spec'],
    cel: '!has(self.region)',
    message: 'no region in a cluster: only a local testnet emulates regions',
    field: '.region',
    isClusterOnly: true,
    broken: { spec: { testnet: 'demo', region: 'aws-us-east-1' } },
  },
  {
    at: ['spec'],
    cel: '!has(self.reshardings)',
    message: 'no reshardings in a cluster, where a load may not change its Testnet: use scale',
    field: '.reshardings',
    isClusterOnly: true,
    broken: {
      spec: { testnet: 'demo', reshardings: [{ at: '1s', shards: 2, validatorsPerShard: 4 }] },
    },
  },
  ...loadRules,
  ...podFieldCelRules((spec) => ({ testnet: 'demo', ...spec })),
  immutableSpecRule('LoadTest', { testnet: 'demo' }, { testnet: 'other' }),
  ...faultRules({
    at: ['spec', 'faults', '[]'],
    within: (fault) => ({ testnet: 'demo', faults: [{ ...HITS_ALL, ...fault }] }),
  }),
]

/** Builds a valid example of a Shard's spec, with the given fields overridden. */
export const exampleShardSpec = (spec: object) => ({
  testnet: 'demo',
  shard: 0,
  ordinals: { start: 0, count: 4 },
  network: {
    generation: 1,
    seed: 'demo',
    shards: 2,
    validatorsPerShard: 4,
    protocol: {},
    accounts: { perShard: 10, balance: '10' },
  },
  resources: {},
  storage: {},
  ...spec,
})

const shardRules: readonly Rule[] = [
  {
    at: ['spec'],
    cel: 'self.ordinals.start + self.ordinals.count <= self.network.validatorsPerShard',
    message: 'ordinals.start + ordinals.count may be network.validatorsPerShard at most',
    field: '.ordinals',
    broken: { spec: exampleShardSpec({ ordinals: { start: 1, count: 4 } }) },
  },
  {
    at: ['spec'],
    cel: 'self.shard < self.network.shards',
    message: 'below network.shards',
    field: '.shard',
    broken: { spec: exampleShardSpec({ shard: 2 }) },
  },
  {
    at: ['spec', 'network'],
    cel: 'self == oldSelf',
    message: 'the network of a Shard cannot change',
    reason: 'FieldValueForbidden',
    broken: {
      before: exampleShardSpec({}),
      spec: exampleShardSpec({ network: { ...exampleShardSpec({}).network, seed: 'other' } }),
    },
  },
  {
    at: ['spec', 'ordinals'],
    cel: 'self == oldSelf',
    message: 'the ordinals of a Shard cannot change, because volumes do not move',
    reason: 'FieldValueForbidden',
    broken: {
      before: exampleShardSpec({}),
      spec: exampleShardSpec({ ordinals: { start: 0, count: 3 } }),
    },
  },
]

/** The CEL rules of each kind: the constraints that a single field's schema cannot express. */
export const rulesOfKind: Readonly<
  Record<'Testnet' | 'LoadTest' | 'Fault' | 'Cluster' | 'Shard', readonly Rule[]>
> = {
  Testnet: testnetRules,
  LoadTest: loadTestRules,
  Fault: [
    immutableSpecRule(
      'Fault',
      { testnet: 'demo', action: 'kill', ...HITS_ALL },
      { testnet: 'demo', action: 'pause', for: '10s', ...HITS_ALL },
    ),
    ...faultRules({
      at: ['spec'],
      within: (fault) => ({ testnet: 'demo', ...HITS_ALL, ...fault }),
    }),
  ],
  Cluster: [],
  Shard: shardRules,
}
