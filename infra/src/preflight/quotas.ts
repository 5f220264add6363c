import { keyOf, type Problem } from '../config/problem.ts'
import { accountOf, isMade, type MadeCloud, type StackConfig } from '../config/stack-config.ts'
import { type Answers, answersOf, type AskCloud } from './quota-answers.ts'
import { type Need, needsOf } from './quota-needs.ts'
import type { StackRecord } from './stack-record.ts'

/** How the stack stands to the quotas of its accounts. */
export interface QuotaCheck {
  readonly problems: readonly Problem[]
  /** What could not be asked, one sentence for each region. */
  readonly unknown: readonly string[]
  readonly taken: StackRecord['taken']
}

interface Total extends Need {
  /** `cloud/region`. */
  readonly place: string
  readonly answers: Answers
}

/**
 * Compares what the stack needs with what others leave of each quota.
 * @param before what the stack took so far, which the clouds count as in use.
 */
export async function checkQuotas(
  config: StackConfig,
  before: StackRecord['taken'],
  ask: AskCloud,
): Promise<QuotaCheck> {
  const totals = await totalsOf(config, ask)
  const problems: Problem[] = []
  const unasked: Total[] = []
  for (const [key, total] of totals) {
    const { name, field, amount, place, answers } = total
    const own = before[key] ?? 0
    const said = config.quotas[place]?.[field]
    const limit = said ?? answers.limits.get(name.toLowerCase())
    const used = said === undefined ? answers.used.get(name.toLowerCase()) : 0
    if (limit === undefined || used === undefined) unasked.push(total)
    const others = Math.max(0, (used ?? 0) - own)
    // A limit of -1 is none.
    if (limit === undefined || limit < 0 || amount + others <= limit) continue
    const inUse = others === 0 ? '' : `, of which ${others} are in use`
    problems.push({
      key: keyOf(['quotas', place, field]),
      text: `needs ${amount}, the quota is ${limit}${inUse}. Ask the cloud to raise ${name}, or request less or another region`,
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

/** Entries that share a quota add up. */
async function totalsOf(config: StackConfig, ask: AskCloud): Promise<ReadonlyMap<string, Total>> {
  const regionOf = (cloud: MadeCloud): string => `${accountOf(cloud)}/${cloud.region}`
  const asked = new Map<string, Promise<Answers>>()
  const entries = config.clouds.filter(isMade).map(async (cloud) => {
    const answers = asked.get(regionOf(cloud)) ?? answersOf(cloud, ask)
    asked.set(regionOf(cloud), answers)
    return { cloud, answers: await answers }
  })
  const totals = new Map<string, Total>()
  for (const { cloud, answers } of await Promise.all(entries))
    for (const need of needsOf(config, cloud, answers.limits.get('preemptible_cpus') !== 0)) {
      const key = `${need.isGlobal ? accountOf(cloud) : regionOf(cloud)}/${need.name}`
      const place = `${cloud.cloud}/${cloud.region}`
      const total = totals.get(key) ?? { ...need, amount: 0, place, answers }
      totals.set(key, { ...total, amount: total.amount + need.amount })
    }
  return totals
}
