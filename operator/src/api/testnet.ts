import {
  ORIGIN,
  ProtocolParameters,
  SHARDS_MAX,
  VALIDATORS_PER_SHARD_MAX,
} from '@shardnet/node/config'
import { z } from 'zod'
import { normalizeRange } from './schema/address-range.ts'
import { labelKeyedMapSchema } from './affinity.ts'
import { TestnetEvm } from './evm.ts'
import {
  API_VERSION,
  duration,
  stringEnumSchema,
  quantity,
  regionNameSchema,
  resourceNameSchema,
  patternTextSchema,
  wholeNumberSchema,
} from './schema/field.ts'
import { withoutRules } from './schema/without-rules.ts'
import { Metadata } from './metadata.ts'
import { objectNameSchema, PodFields, Resources } from './pod.ts'
import { Program } from './program.ts'
import { Simulation } from './simulation.ts'

/** Upper limit of validators in a testnet that is not simulated. */
export const VALIDATORS_MAX = 65_536

/** Upper limit of `protocol.viewTimeoutMs`, as in a genesis. */
export const VIEW_TIMEOUT_MS_MAX = 600_000

/** The schema of a Testnet's `spec.genesis`: the state at height 0. */
const TestnetGenesis = z.strictObject({
  seed: patternTextSchema(/^[\x20-\x7e]+$/, 64, 'text of 1 to 64 printable ASCII characters')
    .default('shardnet')
    .describe(
      'Public seed of the accounts; it never changes. Validators’ keys do not come from it.',
    ),
  accountsPerShard: wholeNumberSchema(1, 1_000_000)
    .default(10_000)
    .describe('Funded accounts of each shard of the first generation.'),
  balance: patternTextSchema(
    /^[1-9][0-9]*$/,
    16,
    'a positive whole number as text, such as "1000000"',
  )
    .default('1000000')
    .describe('Initial balance of each funded account.'),
  keys: stringEnumSchema(['Dealer', 'Distributed'])
    .default('Dealer')
    .describe(
      'Dealer derives all validators’ keys from one secret. With Distributed each validator makes its own, a ceremony draws the seats, and a lost key is replaced in its seat.',
    ),
  evm: TestnetEvm.optional().describe(
    'Ethereum chains for Solidity contracts, served at /evm/0, /evm/1, … of the testnet’s URL. None by default; {} gives four.',
  ),
})

const PlacementCluster = z.strictObject({
  name: resourceNameSchema().describe('Name of a Cluster object.'),
  weight: wholeNumberSchema(1, 100)
    .default(1)
    .describe('Relative share of the validators placed in this cluster.'),
})

function refuseDuplicateClusters(
  clusters: readonly { name: string }[],
  context: z.RefinementCtx,
): void {
  const names = clusters.map(({ name }) => name)
  for (const [index, name] of names.entries())
    if (names.indexOf(name) !== index)
      context.addIssue({ code: 'custom', path: [index, 'name'], message: 'each cluster once' })
}

/** The schema of a Testnet's `spec.placement`: the clusters or regions in which validators run. */
export const Placement = z.strictObject({
  spread: stringEnumSchema(['Shards', 'Validators'])
    .default('Shards')
    .describe(
      'Shards keeps each shard in one cluster or region. Validators places at most f validators of a shard in each cluster, or its validators in the regions in turn.',
    ),
  clusters: z
    .array(PlacementCluster)
    .max(64, { error: 'at most 64 clusters' })
    .superRefine(refuseDuplicateClusters)
    .default([])
    // The API server enforces the same uniqueness through the list type.
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] })
    .describe('Member clusters; none means the cluster (or machine) that runs the operator.'),
  regions: z
    .array(regionNameSchema())
    .max(32, { error: 'at most 32 regions' })
    .optional()
    .describe(
      'Regions to emulate, such as aws-us-east-1: each frame is delayed by half of the round trip between two of them. Only for a local testnet, and not with clusters.',
    ),
  roundTrips: z
    .string()
    .max(500_000, { error: 'a table of at most 500000 characters; keep only your regions' })
    .optional()
    .describe(
      'Round trips between the regions, as CSV with the header a,b,roundTripMs, as a matrix or as cloudping’s JSON; by default the bundled table of cloud regions.',
    ),
})

/** The schema of a placement that was stored, and may be older than a rule. */
export const StoredPlacement = withoutRules(Placement)

/** The schema of a validator's disk settings. */
const Storage = z.strictObject({
  size: quantity()
    .default('10Gi')
    .describe(
      'Volume size of each validator. A validator that is short of space refuses transactions.',
    ),
  className: objectNameSchema('StorageClass')
    .optional()
    .describe('StorageClass of the volumes; by default that of the cluster.'),
  retention: stringEnumSchema(['Delete', 'Retain'])
    .default('Delete')
    .describe(
      'Retain keeps the volumes, the root Secret and the genesis when the testnet ends, for a Testnet of the same name to take over.',
    ),
})

/**
 * The schema of a Testnet's settings for validator pods. A Shard has the same fields, so a new
 * field only has to be added here and read in objects/stateful-set.ts.
 */
export const ValidatorPod = z.object({
  image: z
    .string({ error: 'the reference of an image' })
    .min(1, { error: 'the reference of an image' })
    .max(512, { error: 'the reference of an image of at most 512 characters' })
    .optional()
    .describe(
      'Container image of validators, RPC node and load generators; by default the operator’s when the ledger began. A digest alone (sha256:…) is pulled from the repository of each cluster’s operator. Ignored for a local testnet.',
    ),
  ...PodFields.shape,
  corsOrigins: z
    .array(patternTextSchema(ORIGIN.pattern, 280, ORIGIN.expected))
    .max(16, { error: 'at most 16 origins' })
    .optional()
    .describe(
      'Origins whose web pages may call the validators’ JSON-RPC; "*" for all. None by default. A local validator takes a change when it starts again.',
    ),
  storage: Storage.prefault({}).describe('Disk of each validator.'),
  program: Program.optional().describe(
    'Runs another chain’s node in place of shardnet’s, by scripts. On one machine they run as the user, for start and sweep. In a cluster they run in program.image, and need the chart value programs.',
  ),
})
export type ValidatorPod = z.infer<typeof ValidatorPod>

const StoredValidatorPod = withoutRules(ValidatorPod)

/** Picks the settings for validator pods from a checked spec or plan. */
export function pickValidatorPod(spec: ValidatorPod): ValidatorPod {
  return StoredValidatorPod.parse(spec)
}

const OCTET = '(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])'
const CIDR = new RegExp(`^(${OCTET}[.]){3}${OCTET}([/](3[0-2]|[12]?[0-9]))?$`)

/**
 * The schema of a Testnet's `spec.service`: the Service type and the addresses that may reach the
 * testnet from outside its cluster.
 */
const TestnetService = z.strictObject({
  type: stringEnumSchema(['ClusterIP', 'NodePort', 'LoadBalancer'])
    .default('ClusterIP')
    .describe('Type of the Service that leads to the RPC node and its page.'),
  sourceRanges: z
    .array(patternTextSchema(CIDR, 18, 'an IPv4 address, or a range such as 203.0.113.0/24'))
    .max(64, { error: 'at most 64 ranges' })
    .default([])
    .describe(
      'Addresses that the NetworkPolicies and a load balancer admit. Whoever reaches an RPC can spend from the funded accounts.',
    ),
  annotations: labelKeyedMapSchema(z.string().max(1_024))
    .optional()
    .describe('Annotations of the Service, such as those for a cloud’s load balancer.'),
})

/** The `sourceRanges` of a Testnet in CIDR notation, in which a single address ends with `/32`. */
export function listSourceRanges({ spec }: Testnet): readonly string[] {
  return (spec.service?.sourceRanges ?? []).map(normalizeRange)
}

const Reconfiguration = z.strictObject({
  every: duration().describe(
    'Time between two reconfigurations, from 1s to 24h; they also happen without load.',
  ),
})

const { reconfigureEveryMs: _, ...protocolFields } = ProtocolParameters.unwrap().shape

/**
 * The schema of a Testnet's `spec.protocol`. Unlike in a genesis, `epochBytes`, `outboxWindow` and
 * the two timeouts are optional, since their defaults follow other fields, and `reconfiguration`
 * replaces `reconfigureEveryMs`.
 */
const TestnetProtocol = z
  .strictObject({
    ...protocolFields,
    viewTimeoutMs: protocolFields.viewTimeoutMs
      .unwrap()
      .optional()
      .describe(
        'A view that made no progress for this long is skipped. By default idleBlockIntervalMs + 10 x networkDelayMs, and at least 2000.',
      ),
    networkDelayMs: protocolFields.networkDelayMs
      .unwrap()
      .optional()
      .describe(
        'Assumed longest delay of a message while the network is healthy. By default the longest round trip of placement.regions, and at least 100.',
      ),
    outboxWindow: protocolFields.outboxWindow
      .unwrap()
      .optional()
      .describe(
        'Maximum number of unacknowledged messages from one shard to another. By default 245760 / (shards - 1), and at least 16384.',
      ),
    epochBytes: protocolFields.epochBytes
      .unwrap()
      .optional()
      .describe(
        'An epoch closes earlier when its blocks have ordered this many bytes. By default it is chosen at genesis: 512 MiB, or less to fit storage.size.',
      ),
    reconfiguration: Reconfiguration.optional().describe(
      'An experiment, off by default: moves a few validators of each committee to other shards, drawn by distributed randomness. The testnet then tolerates f faulty validators in all, not in each shard.',
    ),
  })
  .readonly()

/** The schema of a Testnet's spec: the desired network. */
const TestnetSpec = z.strictObject({
  shards: wholeNumberSchema(1, SHARDS_MAX).default(2).describe('Number of shards.'),
  validatorsPerShard: wholeNumberSchema(3, VALIDATORS_PER_SHARD_MAX)
    .default(4)
    .describe(
      'Validators in the committee of each shard; 3 only with program.tolerates: minority.',
    ),
  protocol: TestnetProtocol.prefault({}).describe(
    'Parameters of the protocol; part of the genesis.',
  ),
  genesis: TestnetGenesis.prefault({}).describe('State at height 0; it cannot change later.'),
  placement: Placement.prefault({}).describe('Where the validators run.'),
  reshard: stringEnumSchema(['Live', 'Recreate', 'Never'])
    .default('Live')
    .describe(
      'The way to apply a change of shards, validatorsPerShard, protocol or placement. Live hands the ledger to a new network after a short pause, Recreate begins an empty network, and Never refuses the change.',
    ),
  ...ValidatorPod.shape,
  auxiliaryResources: Resources.optional().describe(
    'CPU and memory of the RPC node and of each safety check. By default they request what they need, and take the limits in resources of their Testnet or LoadTest, with more memory if they need it.',
  ),
  service: TestnetService.optional().describe(
    'Who may reach the testnet from outside of its cluster. The RPC of exposed validators is closed to all but these ranges and the testnet’s own clusters. Ignored for a local testnet.',
  ),
  suspend: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'While true, the testnet has no pods and keeps its volumes, its URL and its chain ids. A running resharding ends first, and a deleted volume claim is replaced first.',
    ),
  paused: z
    .boolean({ error: 'true or false' })
    .default(false)
    .describe('While true, the operator starts, stops and changes nothing. Deletion still works.'),
  ttl: duration()
    .optional()
    .describe('Age at which the network and its ledger are removed, even if in use.'),
  idleAfter: duration()
    .optional()
    .describe(
      'Time without a committed transaction after which the network and its ledger are removed. It does not run during a resharding or while suspended.',
    ),
  simulation: Simulation.optional().describe(
    'Machines, links and sampling of a run with --simulate. A real testnet refuses the field.',
  ),
})

/**
 * Schema of a `Testnet`: the desired sharded network, local or on Kubernetes. `Testnet.parse` fills
 * in defaults but skips the CEL rules; `checkDocument` does both.
 */
export const Testnet = z.strictObject({
  apiVersion: z.literal(API_VERSION).describe('API group and version.'),
  kind: z.literal('Testnet').describe('Kind of the object.'),
  metadata: Metadata.describe('Name of the testnet.'),
  spec: TestnetSpec.prefault({}).describe('Desired state of the testnet.'),
})

/** A validated `Testnet` document: the desired sharded network, local or on Kubernetes. */
export type Testnet = z.infer<typeof Testnet>

/** The schema of a Testnet that was accepted earlier, and may be older than a rule. */
export const StoredTestnet = withoutRules(Testnet)
