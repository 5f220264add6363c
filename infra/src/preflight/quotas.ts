import { formatConfigKey, type Problem } from '../config/problem.ts'
import {
  formatCloudAccount,
  isManagedCloud,
  type ManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'
import { type DeployedPools, isRetyped } from './deployed-pools.ts'
import { type CloudQuotas, fetchCloudQuotas, type CloudCommandRunner } from './quota-answers.ts'
import { type QuotaNeed, listQuotaNeeds } from './quota-needs.ts'
import type { StackRecord } from './stack-record.ts'

/** The result of comparing a stack's needs with the quotas of its accounts. */
export interface QuotaCheck {
  readonly problems: readonly Problem[]
  /** Warnings about quotas that could not be read, one for each region. */
  readonly unknown: readonly string[]
  readonly taken: StackRecord['taken']
}

interface Total extends QuotaNeed {
  /** The quota's location, as `cloud/region`. */
  readonly place: string
  readonly answers: CloudQuotas
  /** The part of the amount for new machines that start beside those which they replace. */
  readonly replacing: number
}

/**
 * Checks that the stack's needs fit into the part of each quota that others leave free.
 * @param before the amounts that the stack took so far, which the clouds count as in use, and its
 * pools.
 */
export async function checkQuotas(
  config: StackConfig,
  before: { readonly taken: StackRecord['taken']; readonly pools: DeployedPools },
  ask: CloudCommandRunner,
): Promise<QuotaCheck> {
  const totals = await sumQuotaNeeds(config, before.pools, ask)
  const problems: Problem[] = []
  const unasked: Total[] = []
  for (const [key, total] of totals) {
    const { name, field, amount, place, answers } = total
    const taken = before.taken[key] ?? 0
    // Machines that are being replaced take their quota until the new ones run.
    const own = total.replacing === 0 ? taken : Math.min(taken, amount - total.replacing)
    const said = config.quotas[place]?.[field]
    const limit = said ?? answers.limits.get(name.toLowerCase())
    const used = said === undefined ? answers.used.get(name.toLowerCase()) : taken
    if (limit === undefined || used === undefined) unasked.push(total)
    const others = Math.max(0, (used ?? 0) - own)
    // A limit of -1 means unlimited.
    if (limit === undefined || limit < 0 || amount + others <= limit) continue
    const inUse = others === 0 ? '' : `, of which ${others} are in use`
    const why = own < taken ? ' (old machines stay until the new ones run)' : ''
    problems.push({
      key: formatConfigKey(['quotas', place, field]),
      text: `needs ${amount}, the quota is ${limit}${inUse}${why}. Ask the cloud to raise ${name}, or request less or another region`,
    })
  }
  const unknown = [...Map.groupBy(unasked, ({ place }) => place)].map(([place, some]) => {
    const needs = some.map(({ name, amount }) => `${amount} of ${name}`).join(', ')
    const reason = some[0]?.answers.failures[0] ?? 'the cloud does not list them'
    return `Quotas of ${place} could not be read in full (${reason}). The stack needs ${needs}.`
  })
  const taken = Object.fromEntries([...totals].map(([key, { amount }]) => [key, amount]))
  return { problems, unknown, taken }
}

/** Fetches the quotas of each region, and adds up the needs of the entries that share a quota. */
async function sumQuotaNeeds(
  config: StackConfig,
  pools: DeployedPools,
  ask: CloudCommandRunner,
): Promise<ReadonlyMap<string, Total>> {
  const formatRegionKey = (cloud: ManagedCloud): string =>
    `${formatCloudAccount(cloud)}/${cloud.region}`
  const asked = new Map<string, Promise<CloudQuotas>>()
  const entries = config.clouds.filter(isManagedCloud).map(async (cloud) => {
    const answers = asked.get(formatRegionKey(cloud)) ?? fetchCloudQuotas(cloud, ask)
    asked.set(formatRegionKey(cloud), answers)
    return { cloud, answers: await answers }
  })
  const totals = new Map<string, Total>()
  for (const { cloud, answers } of await Promise.all(entries))
    for (const need of listQuotaNeeds(config, cloud, {
      hasSpotQuota: answers.limits.get('preemptible_cpus') !== 0,
      isRetyped: isRetyped(cloud, pools),
    })) {
      const key = `${need.isGlobal ? formatCloudAccount(cloud) : formatRegionKey(cloud)}/${need.name}`
      const place = `${cloud.cloud}/${cloud.region}`
      const total = totals.get(key) ?? { ...need, amount: 0, replacing: 0, place, answers }
      totals.set(key, {
        ...total,
        amount: total.amount + need.amount,
        replacing: total.replacing + (need.replacing ?? 0),
      })
    }
  return totals
}
