/**
 * Asks each cloud whether the account may use a machine type in a region. A cloud refuses a type
 * only once its cluster exists and costs money.
 */
import { z } from 'zod'
import { findRegionPrices } from '../../../load-generator/src/cost/cost.ts'
import { ZONES_WITHOUT_EKS, ORDINARY_GCP_ZONE } from '../clusters/cluster.ts'
import { describeSystemOrHubMachines, lookUpVcpus } from '../clusters/pools.ts'
import { formatConfigKey, type Problem } from '../config/problem.ts'
import {
  clusterNameOf,
  isManagedCloud,
  type ManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'
import { type DeployedPools, pairPools } from './deployed-pools.ts'
import { type CloudCommandRunner, describeCommandError, fetchCloudQuotas } from './quota-answers.ts'
import type { ZoneCounts } from './zones.ts'

/** The problems with machine types, and warnings for the clouds that could not be asked. */
export interface OfferCheck {
  readonly problems: readonly Problem[]
  readonly unknown: readonly string[]
}

/** The types that an account may use, and the words for why another is not among them. */
interface Offer {
  readonly types: ReadonlySet<string>
  readonly reason: string
}

/** Checks the machine types that an `up` would create. Those that run already need no offer. */
export async function checkMachineOffers(
  config: StackConfig,
  { pools, zones }: { readonly pools: DeployedPools; readonly zones: ZoneCounts },
  ask: CloudCommandRunner,
): Promise<OfferCheck> {
  const problems: Problem[] = []
  const unknown: string[] = []
  const checks = config.clouds.map(async (cloud, index) => {
    if (!isManagedCloud(cloud) || config.skipChecks.includes('machineType')) return
    const running = pairPools(cloud, pools).map(({ before }) => before.machineType)
    if (running.includes(cloud.machineType)) return
    const name = clusterNameOf(cloud)
    const hasNewSystemPool = cloud.cloud === 'azure' && running.length === 0
    const wanted = {
      machineType: cloud,
      ...(hasNewSystemPool && { systemMachineType: describeSystemOrHubMachines(cloud, config) }),
    }
    try {
      const offer = await fetchOffer(cloud, zones[name] ?? zones[`${name}/floor`] ?? 1, ask)
      const [field, refused] =
        Object.entries(wanted).find(([, each]) => !offer.types.has(each.machineType)) ?? []
      if (field === undefined || refused === undefined) return
      const key = formatConfigKey(['clouds', index, field])
      problems.push({ key, text: describeRefusal(refused, offer) })
    } catch (error) {
      const reason = describeCommandError(error)
      unknown.push(`Whether ${name} may use ${cloud.machineType} could not be read (${reason}).`)
    }
  })
  await Promise.all(checks)
  return { problems, unknown }
}

/** Names the cheapest priced type that the account may use and that is no smaller. */
function describeRefusal(cloud: ManagedCloud, { types, reason }: Offer): string {
  const priced = findRegionPrices(cloud.cloud, cloud.region)?.machines ?? []
  const own = priced.find(({ machineType }) => machineType === cloud.machineType)
  const [other] = priced
    .filter(({ memoryGigabytes }) => memoryGigabytes >= (own?.memoryGigabytes ?? 0))
    .filter(({ machineType, cores }) => types.has(machineType) && cores >= lookUpVcpus(cloud))
    .toSorted((one, two) => one.onDemand.perHour - two.onDemand.perHour)
  const cure =
    other === undefined
      ? 'Choose another region or account, or another type with its pricePerHour and vcpus'
      : `It may use ${other.machineType}`
  return `this account may not use ${cloud.machineType} in ${cloud.region}: ${reason}. ${cure}. To go on anyway, add machineType to skipChecks`
}

function fetchOffer(cloud: ManagedCloud, zones: number, ask: CloudCommandRunner): Promise<Offer> {
  if (cloud.cloud === 'azure') return fetchAzureOffer(cloud, ask)
  if (cloud.cloud === 'gcp') return fetchGcpOffer(cloud, zones, ask)
  return fetchAwsOffer(cloud.region, zones, ask)
}

const Texts = z.array(z.string())
const Pairs = z.array(z.tuple([z.string(), z.string()]))

/** The types that each of the zones offers, from pairs of type and zone. */
function offerInAll(
  zones: readonly string[],
  pairs: readonly (readonly [string, string])[],
): Offer {
  const types = [...Map.groupBy(pairs, ([type]) => type)]
    .filter(([, own]) => zones.every((zone) => own.some(([, place]) => place === zone)))
    .map(([type]) => type)
  return { types: new Set(types), reason: `it is not offered in each of ${zones.join(', ')}` }
}

async function fetchAwsOffer(region: string, count: number, ask: CloudCommandRunner) {
  const aws = async (words: string, query: string, place = region): Promise<unknown> => {
    const all = [...words.split(' '), '--region', place, '--query', query, '--output', 'json']
    return JSON.parse(await ask('aws', all))
  }
  const [zones, offers, plan] = await Promise.all([
    aws(
      'ec2 describe-availability-zones --filters Name=state,Values=available',
      "AvailabilityZones[?ZoneType=='availability-zone'].[ZoneName,ZoneId]",
    ),
    aws(
      'ec2 describe-instance-type-offerings --location-type availability-zone',
      'InstanceTypeOfferings[].[InstanceType,Location]',
    ),
    // An account from before the plans has none, and the question fails.
    aws('freetier get-account-plan-state', 'accountPlanType', 'us-east-1').catch(() => null),
  ])
  const usable = Pairs.parse(zones).filter(([, id]) => !ZONES_WITHOUT_EKS.includes(id))
  const names = usable.map(([name]) => name).toSorted()
  const offer = offerInAll(names.slice(0, count), Pairs.parse(offers))
  if (plan !== 'FREE') return offer
  const eligible = await aws(
    'ec2 describe-instance-types --filters Name=free-tier-eligible,Values=true',
    'InstanceTypes[].InstanceType',
  )
  const types = offer.types.intersection(new Set(Texts.parse(eligible)))
  return { types, reason: `the free plan has only ${[...types].join(', ')}` }
}

const GcpTypes = z.array(z.object({ name: z.string(), zone: z.string() }))

async function fetchGcpOffer(
  { project, region }: { readonly project: string; readonly region: string },
  count: number,
  ask: CloudCommandRunner,
): Promise<Offer> {
  const list = ['compute', 'machine-types', 'list', `--filter=zone~${region}-`]
  const text = await ask('gcloud', [...list, '--project', project, '--format', 'json', '--quiet'])
  const pairs = GcpTypes.parse(JSON.parse(text)).map(({ name, zone }) => [name, zone] as const)
  const zones = new Set(
    pairs.map(([, zone]) => zone).filter((zone) => ORDINARY_GCP_ZONE.test(zone)),
  )
  return offerInAll([...zones].toSorted().slice(0, count), pairs)
}

const AzureSkus = z.array(
  z.object({
    name: z.string(),
    family: z.string().nullish(),
    restrictions: z.array(z.object({ type: z.string() })),
  }),
)

async function fetchAzureOffer(
  cloud: Extract<ManagedCloud, { cloud: 'azure' }>,
  ask: CloudCommandRunner,
): Promise<Offer> {
  const place = ['--location', cloud.region, '--subscription', cloud.subscription]
  const list = ['vm', 'list-skus', '--resource-type', 'virtualMachines', '--all']
  const [text, { limits }] = await Promise.all([
    ask('az', [...list, ...place, '--output', 'json']),
    fetchCloudQuotas(cloud, ask),
  ])
  const types = AzureSkus.parse(JSON.parse(text))
    // The pools name no zones, so a restriction of the type `Zone` does not bind them.
    .filter(({ restrictions }) => restrictions.every(({ type }) => type !== 'Location'))
    .filter(({ family }) => limits.get(family?.toLowerCase() ?? '') !== 0)
    .map(({ name }) => name)
  return { types: new Set(types), reason: 'Azure restricts it there, or its series has no quota' }
}
