import { ENDPOINTS_MAX } from '@shardnet/load-generator/schema'
import type { Rule } from './schema/rule.ts'

const PROGRAM = {
  image: 'registry.example/node:1',
  chain: { kind: 'cometbft' },
  setup: 'true',
  start: 'true',
  ports: { rpc: 26_657, peers: [26_656], step: 10 },
}
const SPEC = { shards: 1, program: PROGRAM }
const withProgram = (fields: object) => ({ program: { ...PROGRAM, ...fields } })

/** A rule of programs in a cluster. On one machine the command checks a run's own limits. */
function inCluster(field: string, cel: string, message: string, spec: object): Rule {
  const broken = { spec: { ...SPEC, ...spec } }
  const rule = { cel: `!has(self.program) || ${cel}`, message, field: `.${field}`, broken }
  return { ...rule, at: ['spec'], isClusterOnly: true }
}

/** A rule that refuses an edit which would need a resharding, or another run of the setup. */
function needsNewNetwork(field: string, spec: object, same?: string): Rule {
  const isSame = same ?? `self.${field} == oldSelf.${field}`
  return {
    at: ['spec'],
    cel: `!has(self.program) || !has(oldSelf.program) || self.reshard == 'Recreate' || ${isSame}`,
    message:
      'this change needs a new network, and a program cannot be resharded: set spec.reshard to Recreate to discard its data',
    field: `.${field}`,
    reason: 'FieldValueForbidden',
    broken: { before: SPEC, spec: { ...SPEC, ...spec } },
  }
}

const PORTS = '([self.program.ports.rpc] + self.program.ports.peers)'
const STEP = 'self.program.ports.step'
const LAST = `${STEP} * (self.validatorsPerShard - 1)`
const clusterNames = (spec: string) => `${spec}.placement.clusters.map(each, each.name)`
const tolerates = (spec: string) =>
  `(has(${spec}.program.tolerates) && ${spec}.program.tolerates == 'minority')`

/** The CEL rules of a Testnet with `spec.program`. */
export const programRules: readonly Rule[] = [
  inCluster(
    'program.image',
    'has(self.program.image)',
    'the image in which the scripts run, which a cluster needs',
    withProgram({ image: undefined }),
  ),
  inCluster(
    'program.twins',
    '!has(self.program.twins)',
    'no twins in a cluster: they run on one machine, with `shardnet start`',
    withProgram({ twins: [0] }),
  ),
  inCluster(
    'program.ports',
    `${STEP} < 1 || ${PORTS}.all(a, a + ${LAST} <= 65535 && ${PORTS}.exists_one(b, b >= a && b - a <= ${LAST} && (b - a) % ${STEP} == 0))`,
    'ports that differ for all validators, up to 65535',
    withProgram({ ports: { rpc: 26_657, peers: [26_656], step: 1 } }),
  ),
  inCluster('shards', 'self.shards == 1', '1 with program', { shards: 2 }),
  inCluster(
    'validatorsPerShard',
    `self.validatorsPerShard <= ${ENDPOINTS_MAX}`,
    `at most ${ENDPOINTS_MAX} with program`,
    { validatorsPerShard: ENDPOINTS_MAX + 1 },
  ),
  inCluster(
    'genesis',
    "self.genesis.keys == 'Dealer' && !has(self.genesis.evm)",
    'no keys or evm with program, whose setup makes the genesis',
    { genesis: { evm: {} } },
  ),
  inCluster(
    'protocol.reconfiguration',
    '!has(self.protocol.reconfiguration)',
    'none with program, which has a protocol of its own',
    { protocol: { reconfiguration: { every: '20s' } } },
  ),
  inCluster(
    'idleAfter',
    '!has(self.idleAfter)',
    'none with program, not all of whose transactions are seen: set ttl',
    { idleAfter: '1h' },
  ),
  {
    at: ['spec'],
    cel: 'has(self.program) == has(oldSelf.program)',
    message: 'a testnet cannot gain or lose its program: create one with another name',
    field: '.program',
    reason: 'FieldValueForbidden',
    broken: { before: { shards: 1 }, spec: SPEC },
  },
  needsNewNetwork('validatorsPerShard', { validatorsPerShard: 7 }),
  needsNewNetwork('protocol', { protocol: { viewTimeoutMs: 4_000 } }),
  needsNewNetwork(
    'placement',
    { placement: { spread: 'Validators' } },
    `self.placement == oldSelf.placement && ${clusterNames('self')} == ${clusterNames('oldSelf')}`,
  ),
  needsNewNetwork('program.setup', withProgram({ setup: ':' })),
  needsNewNetwork('program.ports', withProgram({ ports: { ...PROGRAM.ports, step: 20 } })),
  needsNewNetwork(
    'program.tolerates',
    withProgram({ tolerates: 'minority' }),
    `${tolerates('self')} == ${tolerates('oldSelf')}`,
  ),
]
