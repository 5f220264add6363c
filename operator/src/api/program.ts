import { ChainSpec, ENDPOINTS_MAX } from '@shardnet/load-generator/schema'
import { z } from 'zod'
import { duration, patternTextSchema, wholeNumberSchema } from './schema/field.ts'
import type { Rule } from './schema/rule.ts'

const port = () => wholeNumberSchema(1_024, 65_535)
const script = () =>
  z.string({ error: 'a shell script' }).min(1, { error: 'a shell script' }).max(65_536)
const indexes = () =>
  z
    .array(wholeNumberSchema(0, ENDPOINTS_MAX - 1))
    .min(1)
    .max(ENDPOINTS_MAX)
const variables = () =>
  z.record(z.string(), z.string({ error: 'text; put a number in quotes' }).max(4_096))

/** The schema of a Testnet's `spec.program`: another chain's node in place of shardnet's own. */
export const Program = z.strictObject({
  image: z
    .string({ error: 'the reference of an image' })
    .min(1, { error: 'the reference of an image' })
    .max(512, { error: 'the reference of an image of at most 512 characters' })
    .optional()
    .describe(
      'Required in a cluster, and ignored on one machine: the container image in which the scripts run, as user 65532 in its working directory. It needs /bin/sh.',
    ),
  chain: ChainSpec.describe('The RPC that the program speaks, and what the load sends.'),
  tolerates: z
    .enum(['third', 'minority'])
    .optional()
    .describe(
      'The validators that may be away while it has to go on: less than a third, if left out, or any minority, as in Raft.',
    ),
  ports: z
    .strictObject({
      rpc: port().describe('The port of validator 0 for the load.'),
      peers: z.array(port()).min(1).max(8).describe('The ports on which it takes its peers.'),
      step: wholeNumberSchema(1, 1_000).describe(
        'Validator i has each of these ports plus i x step.',
      ),
    })
    .describe('The TCP ports on 127.0.0.1 by which the validators and the load reach a validator.'),
  metrics: z
    .strictObject({
      port: port().describe('The port of validator 0; validator i has it plus i x ports.step.'),
      path: patternTextSchema(/^\/[\x21-\x7e]*$/, 256, 'a path such as /metrics')
        .optional()
        .describe('The path of the metrics; /metrics by default.'),
    })
    .optional()
    .describe('In a cluster: where the program serves its own metrics, for Prometheus.'),
  env: variables().optional().describe('Variables of all scripts.'),
  setup: script().describe(
    'Runs once, in the folder of the manifest, and writes keys and genesis below $NET. It also gets VALIDATORS and, for an EVM chain, the address FUNDER that the genesis has to fund.',
  ),
  start: script().describe(
    'Runs one validator in the foreground. It also gets INDEX, and DIR, which is $NET/$INDEX.',
  ),
  check: script()
    .optional()
    .describe(
      'Runs like setup when the validators have recovered, with their URLs in ENDPOINTS. The run fails unless it exits with 0 within five minutes.',
    ),
  catchUp: duration()
    .optional()
    .describe(
      'Time in which all validators must have a first block, and must recover after the load; 60s by default.',
    ),
  upgrades: z
    .array(
      z.strictObject({
        validators: indexes().describe('Indexes of the validators that are started anew.'),
        at: duration().optional().describe('Time from the start of the load.'),
        atHeight: wholeNumberSchema(1, 2_000_000_000)
          .optional()
          .describe('In place of at: the block at which each of them halts, or ends by itself.'),
        env: variables().describe('Variables that they have from then on.'),
      }),
    )
    .max(100)
    .optional()
    .describe('Graceful restarts with other variables, such as the path of another release.'),
  twins: indexes()
    .optional()
    .describe(
      'Validators that run twice with the same keys. Half of the others reach one copy, and half the other.',
    ),
})

/** A validated `spec.program`. */
export type Program = z.infer<typeof Program>

/** The schema of a program without the scripts that make its validators, which a load ignores. */
export const LoadedProgram = Program.omit({ setup: true, start: true })
export type LoadedProgram = z.infer<typeof LoadedProgram>

/** The default of `catchUp`. */
export const CATCH_UP = '60s'

/** Computes the RPC port and the peer ports of one validator of a `spec.program`. */
export function computeProgramPorts(
  { ports: { rpc, peers, step } }: Pick<Program, 'ports'>,
  validator: number,
) {
  return { rpc: rpc + step * validator, peers: peers.map((first) => first + step * validator) }
}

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
