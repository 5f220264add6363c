import { z } from 'zod'
import { SPOT_PLACE } from '../clusters/cluster.ts'

const cidr = z
  .string()
  .regex(/^\d{1,3}(?:\.\d{1,3}){3}\/\d{1,2}$/, 'a block such as 203.0.113.0/24')
const resourceName = z
  .string()
  .regex(/^[a-z]([-a-z0-9]*[a-z0-9])?$/, 'a name of lower-case letters, digits and dashes')
  .max(20)
const machines = z.int().min(1).max(5000, 'at most 5,000, what one Kubernetes cluster holds')

const weight = z
  .int()
  .min(0)
  .max(100)
  .optional()
  .describe(
    'Its share of the validators; 0 for none. When left out, its capacity in percent of the largest.',
  )

const Made = {
  weight,
  network: z
    .int()
    .min(0)
    .max(63)
    .optional()
    .describe('Its addresses are in 10.(16 + network); its index in `clouds` when left out.'),
  region: z.string().min(1),
  name: resourceName.optional().describe('Of the cluster; made of cloud and region when left out.'),
  machines: machines.describe('On-demand machines: they hold every validator.'),
  machinesMax: machines
    .optional()
    .describe(
      'The autoscaler of GKE or AKS goes up to here when pods request more than there is; `machines` when left out.',
    ),
  machineType: z.string().min(1),
  pricePerHour: z
    .number()
    .min(0)
    .optional()
    .describe('US dollars for one of `machines`, where the table knows none.'),
  vcpus: z.int().min(1).optional().describe('Of one machine, where the table does not know.'),
  spotMachines: z
    .int()
    .min(0)
    .max(5000)
    .default(0)
    .describe(
      'Cheaper ones that can vanish, for load generators, so in the cluster of the hub alone; no validator ever runs there.',
    ),
  spotPricePerHour: z
    .number()
    .min(0)
    .optional()
    .describe('US dollars for one of them, where the table knows none.'),
}

const Cloud = z.discriminatedUnion('cloud', [
  z.strictObject({ cloud: z.literal('aws'), ...Made }),
  z.strictObject({
    cloud: z.literal('gcp'),
    ...Made,
    project: z.string().min(1),
    billingAccount: z.string().min(1).describe('For the budget alert.'),
  }),
  z.strictObject({ cloud: z.literal('azure'), ...Made, subscription: z.string().min(1) }),
  z.strictObject({
    cloud: z.literal('existing'),
    name: resourceName,
    region: z.string().min(1).default('unknown'),
    kubeconfigFile: z.string().min(1).describe('Of a cluster that is there already.'),
    validatorsMax: z.int().min(1).default(100),
    weight,
  }),
])

const ours = z.never('this program writes it').optional()

/** Any other field is one of a Testnet's `spec`: protocol, resources, storage, genesis… */
const Testnet = z.looseObject({
  name: resourceName,
  shards: z.int().min(1).max(1024),
  validatorsPerShard: z.int().min(4).max(256),
  spread: z.enum(['Shards', 'Validators']).default('Shards'),
  // Written out, so that no value that somebody set in the cluster decides over the ledger.
  reshard: z.enum(['Live', 'Recreate', 'Never']).default('Live'),
  ttl: z.string().default('8h'),
  imagePullSecrets: z
    .array(z.looseObject({ name: z.string() }))
    .optional()
    .describe('For the operators as well: in the namespace `shardnet` of each cluster.'),
  image: ours,
  placement: ours,
})

/** Load that is sent once the testnet is ready: fields of a LoadTest's `spec`. */
const Load = z.looseObject({ testnet: ours })

const Quota = z.strictObject({
  vcpus: z.int().min(0).optional(),
  spotVcpus: z.int().min(0).optional(),
  addresses: z.int().min(0).optional(),
})

/** Keys of a stack's configuration, each under `shardnet:`. */
export const StackConfig = z.strictObject({
  image: z
    .string()
    .regex(
      /^[a-z0-9]([-.:a-z0-9]*)\/[-._/a-z0-9]+(?::[-._A-Za-z0-9]+|@sha256:[0-9a-f]{64})$/,
      'an image with its registry and a tag or digest, such as registry.example/shardnet:1.0, that the clusters can pull',
    ),
  testnet: Testnet,
  load: Load.optional(),
  clouds: z
    .array(Cloud)
    .min(1)
    .max(32)
    .refine(
      (clouds) => clouds.length === 0 || clouds.some((cloud) => cloud.weight !== 0),
      'at least one cluster with a weight above 0',
    ),
  hub: resourceName.optional().describe('Cluster that runs the hub; the first one when left out.'),
  owner: z
    .string()
    .regex(/^[-_a-z0-9]{1,63}$/, 'lower-case letters, digits, dashes: it becomes a label'),
  expires: z.iso.date('the day on which this may be destroyed by anybody, such as 2026-12-01'),
  budget: z.strictObject({
    usd: z.number().positive(),
    email: z.email(),
    from: z.iso
      .date()
      .regex(/-01$/, 'the first day of a month')
      .optional()
      .describe('First day that counts; that of the month of the first `up` when left out.'),
  }),
  apiAllowedCidrs: z
    .array(cidr)
    .min(1, 'at least one block that may reach the Kubernetes APIs')
    .refine(
      (blocks) => !blocks.includes('0.0.0.0/0'),
      'not the whole world: name who may reach the APIs',
    ),
  admins: z
    .array(
      z
        .string()
        .regex(
          /^arn:aws:iam::\d{12}:(?:role|user)\/.+$/,
          'a role or user such as arn:aws:iam::123456789012:role/ops',
        ),
    )
    .refine((admins) => new Set(admins).size === admins.length, 'each of them once')
    .default([])
    .describe('Who else administers the clusters on AWS: EKS lets in who ran the first `up`.'),
  monitoring: z.boolean().default(true),
  alertmanager: z
    .strictObject({
      url: z
        .string()
        .regex(
          /^https?:\/\/[^/@?#\s]+(?:\/[^?#\s]*)?$/,
          'an address without credentials, such as https://alerts.example/alertmanager',
        ),
      username: z.union([z.string().min(1), z.int().transform(String)]).optional(),
      password: z.string().min(1).optional().describe('Set it with `--secret`.'),
    })
    .refine(
      ({ username, password }) => (username === undefined) === (password === undefined),
      'username and password go together',
    )
    .optional()
    .describe('Where the hub’s Prometheus sends alerts; without it they reach nobody.'),
  quotas: z
    .record(z.string(), Quota)
    .default({})
    .describe(
      'What the accounts allow, by `cloud/region`. AWS and GCP are asked for what is not said.',
    ),
  estimateOnly: z.boolean().default(false).describe('Print the estimate and make nothing.'),
})
export type StackConfig = z.infer<typeof StackConfig>

/** One entry of `clouds`. */
export type CloudConfig = StackConfig['clouds'][number]
/** One that makes a cluster. */
export type MadeCloud = Exclude<CloudConfig, { cloud: 'existing' }>

/** Name of the cluster of an entry. */
export function clusterNameOf(cloud: CloudConfig): string {
  return cloud.name ?? `${cloud.cloud}-${cloud.region}`.slice(0, 20).replace(/-$/, '')
}

/** Name of the cluster that runs the hub. */
export function hubNameOf({ clouds, hub }: Pick<StackConfig, 'clouds' | 'hub'>): string {
  return hub ?? clouds.map(clusterNameOf)[0] ?? ''
}

/** Whether the entry makes a cluster. */
export function isMade(cloud: CloudConfig): cloud is MadeCloud {
  return cloud.cloud !== 'existing'
}

/** The number of an entry's network. */
export function networkOf({ network }: MadeCloud, index: number): number {
  return network ?? index
}

/** The `spec` of the stack's LoadTest. */
export function loadSpecOf(
  load: NonNullable<StackConfig['load']>,
  testnet: string,
): Readonly<Record<string, unknown>> {
  return { ...SPOT_PLACE, ...load, testnet }
}
