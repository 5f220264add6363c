import type { MadeCloud, StackConfig } from '../config/stack-config.ts'

type Quota = StackConfig['quotas'][string]

/** Types of machines that share one quota of vCPUs; each other family has one of its own. */
const COMMON_TYPES = { aws: /^[acdhimrtz]\d/, gcp: /^(?:e2|n1)-/ } as const

/** What each figure is called by the cloud that is asked for it. */
const EC2_QUOTAS = { vcpus: 'L-1216C47A', spotVcpus: 'L-34B43A08' } as const
const COMPUTE_QUOTAS = {
  vcpus: 'CPUS-per-project-region',
  addresses: 'IN-USE-ADDRESSES-per-project-region',
} as const

/**
 * What the accounts allow, by cloud and region. AWS and GCP are asked; the SDK of Azure has no
 * function for it. What the stack says itself comes first.
 */
export async function quotasOf({
  quotas,
  clouds,
}: Pick<StackConfig, 'quotas' | 'clouds'>): Promise<StackConfig['quotas']> {
  const places = new Map<string, MadeCloud>()
  for (const cloud of clouds)
    if (cloud.cloud !== 'existing') places.set(`${cloud.cloud}/${cloud.region}`, cloud)
  const asked = [...places].map(async ([place, cloud]) => {
    const found = await quotaOf(cloud)
    return [place, { ...found, ...quotas[place] }] as const
  })
  return { ...quotas, ...Object.fromEntries(await Promise.all(asked)) }
}

async function quotaOf(cloud: MadeCloud): Promise<Quota> {
  switch (cloud.cloud) {
    case 'aws': {
      if (!COMMON_TYPES.aws.test(cloud.machineType)) return {}
      const { getServiceQuota } = await import('@pulumi/aws/servicequotas/index.js')
      const { region } = cloud
      return answersOf(EC2_QUOTAS, async (quotaCode) => {
        const { value } = await getServiceQuota({ serviceCode: 'ec2', quotaCode, region })
        return value
      })
    }
    case 'gcp': {
      const { getSQuotaInfo } = await import('@pulumi/gcp/cloudquota/index.js')
      const { addresses } = COMPUTE_QUOTAS
      const isCommon = COMMON_TYPES.gcp.test(cloud.machineType)
      return answersOf(isCommon ? COMPUTE_QUOTAS : { addresses }, async (quotaId) => {
        const parent = `projects/${cloud.project}`
        const service = 'compute.googleapis.com'
        const { dimensionsInfos } = await getSQuotaInfo({ parent, service, quotaId })
        const here = dimensionsInfos.find(({ applicableLocations }) =>
          applicableLocations.includes(cloud.region),
        )
        return Number(here?.details[0]?.value)
      })
    }
    case 'azure':
      return {}
  }
}

/** An account may lack the permission to read quotas; they are then unknown. */
async function answersOf(
  names: Readonly<Record<string, string>>,
  ask: (name: string) => Promise<number>,
): Promise<Quota> {
  const answers = Object.entries(names).map(async ([what, name]) => {
    const value = await ask(name).catch(() => Number.NaN)
    // A quota of -1 is none.
    return value >= 0 ? [[what, value] as const] : []
  })
  return Object.fromEntries((await Promise.all(answers)).flat())
}
