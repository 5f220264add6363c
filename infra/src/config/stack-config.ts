import { homedir } from 'node:os'
import { join } from 'node:path'
import { unescape } from 'node:querystring'
import { z } from 'zod'
import { type ClusterArgs, SPOT_PLACEMENT } from '../clusters/cluster.ts'
import { DURATION } from './expiry.ts'

/** In `apiAllowedCidrs`, the public address of the machine that runs `pulumi up`. */
export const MY_ADDRESS = 'my-address'

const cidr = z
  .string()
  .transform((text) => (z.ipv4().safeParse(text).success ? `${text}/32` : text))
  .refine(
    (text) => text === MY_ADDRESS || z.cidrv4().safeParse(text).success,
    'my-address, an address, or a block such as 203.0.113.0/24',
  )
const resourceName = z
  .string()
  .regex(/^[a-z]([-a-z0-9]*[a-z0-9])?$/, 'a name of lower-case letters, digits and dashes')
  .max(20)
/**
 * The schema of a file path in a stack's configuration. It expands a leading `~/`, since no shell
 * has done that.
 */
const path = z
  .string()
  .min(1)
  .transform((text) => (text.startsWith('~/') ? join(homedir(), text.slice(2)) : text))
const machines = z.int().min(1).max(5000, 'at most 5,000, what one Kubernetes cluster holds')

const weight = z
  .int()
  .min(0)
  .max(100)
  .optional()
  .describe(
    'The cluster’s share of the validators; 0 for none. When left out, its capacity in percent of the largest.',
  )

const Made = {
  weight,
  network: z
    .int()
    .min(0)
    .max(63)
    .optional()
    .describe(
      'The cluster’s addresses begin with 10.(16 + network); its index in `clouds` when left out.',
    ),
  region: z.string().min(1),
  name: resourceName
    .optional()
    .describe('Name of the cluster; made of cloud and region when left out.'),
  machines: machines.describe('Number of on-demand machines, which run the validators.'),
  machinesMax: machines
    .optional()
    .describe(
      'Maximum number of machines to which the autoscaler of GKE or AKS may grow; `machines` when left out.',
    ),
  machineType: z.string().regex(/^[-._A-Za-z0-9]{1,40}$/, 'a type as its cloud names it'),
  budget: z
    .union([z.literal(false), z.number().positive()], 'an amount, or false')
    .optional()
    .describe(
      'The amount of this cloud’s budget alerts: GCP and Azure count in the currency of the billing account. `budget.usd` when left out; false for none, which needs no right to create budgets.',
    ),
  pricePerHour: z
    .number()
    .min(0)
    .optional()
    .describe('Hourly price of one on-demand machine in US dollars, if the price table has none.'),
  vcpus: z
    .int()
    .min(1)
    .optional()
    .describe('Number of vCPUs of one machine, if the price table does not have it.'),
  spotMachines: z
    .int()
    .min(0)
    .max(5000)
    .default(0)
    .describe(
      'Number of spot machines. They run only load generators, so only the hub’s cluster may have them.',
    ),
  spotPricePerHour: z
    .number()
    .min(0)
    .optional()
    .describe('Hourly price of one spot machine in US dollars, if the price table has none.'),
}

const Cloud = z.discriminatedUnion('cloud', [
  z.strictObject({ cloud: z.literal('aws'), ...Made }),
  z.strictObject({
    cloud: z.literal('gcp'),
    ...Made,
    project: z
      .string()
      .regex(
        /^[a-z][-a-z0-9]{4,28}[a-z0-9]$/,
        'the id of a project, not its name or number: `gcloud projects list`',
      ),
    billingAccount: z
      .string()
      .regex(/^[0-9A-F]{6}(?:-[0-9A-F]{6}){2}$/, 'an id from `gcloud billing accounts list`')
      .optional()
      .describe('Needed for a budget only.'),
  }),
  z.strictObject({
    cloud: z.literal('azure'),
    ...Made,
    subscription: z.guid('the id of a subscription, not its name: `az account list`'),
    systemMachineType: z
      .string()
      .regex(/^Standard_[A-Z]+\d+\w*$/, 'a size such as Standard_D4s_v6')
      .optional()
      .describe(
        'Size of the two machines of the system pool; four vCPUs of the series of `machineType` when left out. It is fixed once the cluster exists.',
      ),
    publicAddresses: z
      .literal(true)
      .optional()
      .describe(
        'Gives the machines public addresses although the stack has no other cluster, so that it can get one later. It is fixed once the cluster exists.',
      ),
  }),
  z.strictObject({
    cloud: z.literal('existing'),
    name: resourceName,
    region: z.string().min(1).default('unknown'),
    kubeconfigFile: path
      .optional()
      .describe('Kubeconfig file of the cluster; kubectl’s current context when left out.'),
    validatorsMax: z.int().min(1).default(100),
    nodePorts: z
      .int()
      .min(0)
      .max(65_535)
      .optional()
      .describe('The size of the cluster’s range of NodePorts; 2,768 when left out.'),
    weight,
  }),
])

const OPEN_RPC =
  'not every address: whoever reaches the RPC can spend from the funded accounts. List the ranges'
const reservedField = z.never('this program sets this field').optional()

/**
 * The schema of the key `testnet`. Any other field is one of a Testnet's `spec`: protocol,
 * resources, storage, genesis…
 */
const Testnet = z.looseObject({
  name: resourceName,
  shards: z.int().min(1).max(1024).describe('At creation; from then on `kubectl scale` sets it.'),
  validatorsPerShard: z.int().min(3).max(512),
  spread: z.enum(['Shards', 'Validators']).default('Shards'),
  // Written out, so that no value that somebody set in the cluster decides over the ledger.
  reshard: z.enum(['Live', 'Recreate', 'Never']).default('Live'),
  imagePullSecrets: z
    .never('this program sets this field: set imageCredentials instead')
    .optional(),
  service: z
    .looseObject({
      type: z.string().optional(),
      sourceRanges: z.array(z.string().refine((text) => !text.endsWith('/0'), OPEN_RPC)).optional(),
      annotations: z.record(z.string(), z.unknown()).optional(),
    })
    .optional(),
  image: reservedField,
  placement: reservedField,
})

/** Load that is sent once the testnet is ready: fields of a LoadTest's `spec`. */
const Load = z.looseObject({ testnet: reservedField })

const amount = z.int().min(0).optional()
const Quota = z.strictObject({
  vcpus: amount,
  familyVcpus: amount,
  globalVcpus: amount,
  spotVcpus: amount,
  addresses: amount,
  networks: amount,
  diskGib: amount,
})

interface Login {
  readonly url: string
  readonly username?: string | undefined
  readonly password?: string | undefined
}

/** Moves the user and the password of a URL to their own fields, unless those are set. */
function withUserOfUrl(given: Login): Login {
  const [, scheme, user, password, rest] =
    /^(.*?\/\/)([^/:]*)(?::([^/]*))?@(.*)/.exec(given.url) ?? []
  if (user === undefined) return given
  const ofUrl = { username: unescape(user), ...(password && { password: unescape(password) }) }
  return { ...ofUrl, ...given, url: `${scheme}${rest}` }
}

const EXPIRES = 'hours or days such as 8h or 3d, or a time with its zone such as 2026-12-01T18:00Z'
const Expires = z.union(
  [
    z.string().regex(DURATION, EXPIRES),
    z.iso.date(),
    z.iso.datetime({ offset: true }),
    z.iso.datetime({ offset: true, precision: -1 }),
  ],
  EXPIRES,
)

/** Keys of a stack's configuration, each under `shardnet:`. */
export const StackConfig = z.strictObject({
  image: z
    .string()
    .regex(
      /^[a-z0-9][-.:a-z0-9]*\/[-._/a-z0-9]+(?=[:@])(?::[-._A-Za-z0-9]+)?(?:@sha256:[0-9a-f]{64})?$/,
      'an image with its registry and a tag or digest, such as registry.example/shardnet:1.0, that the clusters can pull',
    )
    .optional()
    .describe(
      'When left out, each cloud’s cluster gets a registry, to which `imageArchive` is pushed. A stack of existing clusters alone runs localhost/shardnet:VERSION, which their nodes have to have.',
    ),
  imageArchive: path
    .optional()
    .describe('An OCI archive, from infra/; that of `npm run release` when left out.'),
  imageCredentials: z
    .strictObject({
      username: z.union([z.string().min(1), z.int().transform(String)]),
      password: z.string().min(1).describe('Set it with `--secret`.'),
    })
    .optional()
    .describe(
      'Credentials for the registry of `image`. They become a pull Secret in each cluster.',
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
  hubMachineType: z
    .string()
    .optional()
    .describe(
      'Type of the machine for the operator and Prometheus, which a hub of several clusters has on AWS and GCP. When left out, the first `up` chooses it for the testnet, and later ones keep it.',
    ),
  owner: z
    .string()
    .regex(/^[-_a-z0-9]{1,63}$/, 'lower-case letters, digits, dashes: it becomes a label'),
  expires: Expires.default('8h').describe(
    'When the machines expire. A duration counts from the `up` that first sees this value; a day alone means its beginning in UTC.',
  ),
  usdMax: z
    .number()
    .positive()
    .optional()
    .describe('`up` refuses a stack whose estimate from now until its end exceeds these dollars.'),
  budget: z
    .strictObject({
      usd: z.number().positive(),
      email: z.email(),
      from: z.iso
        .date()
        .regex(/-01$/, 'the first day of a month')
        .optional()
        .describe(
          'First day of the budget; the first of the month of the first `up` when left out.',
        ),
    })
    .optional()
    .describe('Monthly budget; without it there are no budget alerts.'),
  apiAllowedCidrs: z
    .array(cidr)
    .min(1, 'at least one block that may reach the Kubernetes APIs')
    .refine(
      (blocks) => !blocks.includes('0.0.0.0/0'),
      'not 0.0.0.0/0: list the addresses that may reach the APIs',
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
    .describe(
      'Additional administrators of the clusters on AWS. EKS always admits whoever ran the ' +
        'first `up`.',
    ),
  monitoring: z.boolean().default(true),
  grafanaPassword: z
    .string('text that is not only digits')
    .min(8)
    .optional()
    .describe('The password of Grafana’s user admin, who may use Explore. Set it with `--secret`.'),
  alertmanager: z
    .strictObject({
      url: z
        .string()
        .regex(
          /^https?:\/\/[^/?#\s]+(?:\/[^?#\s]*)?$/,
          'an address such as https://alerts.example/alertmanager',
        ),
      username: z.union([z.string().min(1), z.int().transform(String)]).optional(),
      password: z.string().min(1).optional().describe('Set it with `--secret`.'),
    })
    .transform(withUserOfUrl)
    .refine(({ url }) => !url.includes('@'), 'a password in the url with %2F for each slash')
    .refine(
      ({ username, password }) => (username === undefined) === (password === undefined),
      'username and password go together',
    )
    .optional()
    .describe('Where the hub’s Prometheus sends alerts; without it they reach nobody.'),
  quotas: z
    .record(z.string(), Quota)
    .default({})
    .describe('Quotas by `cloud/region`. Those that are left out are read from the clouds.'),
  skipChecks: z
    .array(z.enum(['image', 'address', 'placeholders', 'machineType']))
    .default([])
    .describe(
      'Preflight checks to skip, because they cannot run from this machine or give a misleading ' +
        'result.',
    ),
  estimateOnly: z.boolean().default(false).describe('Print the estimate and make nothing.'),
})
export type StackConfig = z.infer<typeof StackConfig>

/**
 * The configuration of a stack that uses only existing clusters. It needs no `owner` and no
 * `apiAllowedCidrs`, because it creates no cloud resource and no API server.
 */
export const ExistingStackConfig = StackConfig.extend({
  owner: StackConfig.shape.owner.default(''),
  apiAllowedCidrs: StackConfig.shape.apiAllowedCidrs.default([]),
})

/** One entry of `clouds`. */
export type CloudConfig = StackConfig['clouds'][number]
/** An entry of `clouds` whose cluster the stack creates, as opposed to an existing one. */
export type ManagedCloud = Exclude<CloudConfig, { cloud: 'existing' }>
/** An entry of `clouds` that creates a cluster on Azure. */
export type AzureCloud = Extract<CloudConfig, { cloud: 'azure' }>

/** Whether the machines of an AKS cluster have public addresses, by which other clusters call. */
export function hasPublicAddresses(
  cloud: AzureCloud,
  { clouds }: Pick<StackConfig, 'clouds'>,
): boolean {
  return clouds.length > 1 || cloud.publicAddresses === true
}

/** Whether the testnet's Service has a load balancer in the cluster of an entry of `clouds`. */
export function hasLoadBalancer(cloud: CloudConfig, config: StackConfig): boolean {
  const isHub = clusterNameOf(cloud) === hubNameOf(config)
  return isHub && config.testnet.service?.type === 'LoadBalancer'
}

/** The name of the cluster of an entry of `clouds`. */
export function clusterNameOf(cloud: Pick<CloudConfig, 'cloud' | 'region' | 'name'>): string {
  return cloud.name ?? `${cloud.cloud}-${cloud.region}`.slice(0, 20).replace(/-$/, '')
}

/** Name of the cluster that runs the hub. */
export function hubNameOf({ clouds, hub }: Pick<StackConfig, 'clouds' | 'hub'>): string {
  return hub ?? clouds.map(clusterNameOf)[0] ?? ''
}

/** Whether the stack creates this entry's cluster, and does not use an existing one. */
export function isManagedCloud(cloud: CloudConfig): cloud is ManagedCloud {
  return cloud.cloud !== 'existing'
}

/**
 * Formats the cloud and account of an entry of `clouds`, such as `gcp/PROJECT`; on AWS the
 * credentials choose the account.
 */
export function formatCloudAccount(cloud: ManagedCloud): string {
  if (cloud.cloud === 'aws') return 'aws'
  return `${cloud.cloud}/${cloud.cloud === 'gcp' ? cloud.project : cloud.subscription}`
}

/**
 * Returns the monthly budget and the address for alerts of an entry of `clouds`; null for no
 * alerts.
 */
export function resolveBudget({ budget }: StackConfig, cloud: ManagedCloud): ClusterArgs['budget'] {
  if (budget === undefined || cloud.budget === false) return null
  return { amount: cloud.budget ?? budget.usd, email: budget.email }
}

/**
 * Returns the number of the network of an entry of `clouds`, which defaults to the entry's index.
 */
export function resolveNetworkIndex({ network }: ManagedCloud, index: number): number {
  return network ?? index
}

/** The `spec` of the stack's LoadTest. */
export function buildStackLoadSpec(
  load: NonNullable<StackConfig['load']>,
  testnet: string,
): Readonly<Record<string, unknown>> {
  return { ...SPOT_PLACEMENT, ...load, testnet }
}
