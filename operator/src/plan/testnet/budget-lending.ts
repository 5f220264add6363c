/**
 * Moves disruption budget between the parts of a shard that lies in several clusters. Clusters
 * cannot see each other's PodDisruptionBudgets, so the budgets of the parts add up to at most f,
 * and with more than f parts some have none. Such a part could never evict a ready pod or let a
 * node be drained.
 *
 * It therefore borrows one unit from the first part that has a budget, for a rollout or when its
 * Shard reports `draining`. The lender's budget is lowered first. `planHub` raises the borrower's
 * only when the sum stays within f and the other parts have settled (`SetProgress`). A new loan for
 * a node drain waits for rollouts and for the lender's own drains.
 */
import type { Action } from '../network/action.ts'
import { computeDisruptionBudget } from '../network/budget.ts'
import type { ObservedShard, ObservedTestnet } from '../network/observed.ts'
import { countTolerated } from '../network/network-plan.ts'
import type { Plan } from './plan-testnet.ts'
import { placementKey, type ShardPlan } from '../network/shard-plan.ts'

export type ApplyShard = Extract<Action, { readonly kind: 'applyShard' }>

/** The rollout progress of one set, which orders a rollout over several clusters. */
export interface SetProgress {
  readonly place: string
  readonly generation: number
  /** Whether all validators of the set run its latest spec and are ready. */
  readonly isSettled: boolean
}

/** One part of a shard that lies in several clusters. */
interface Part {
  readonly shard: ShardPlan
  readonly found: ObservedShard | undefined
  /** The disruption budget that this part of a shard has outside a rollout. */
  readonly rest: number
  /** The disruption budget that was last applied to the part; 0 if the part does not exist yet. */
  readonly reported: number
  readonly isSettled: boolean
  readonly isOutdated: boolean
  readonly isDraining: boolean
}

/** Adds disruption budgets to the actions of a plan, and actions that only move a budget. */
export function planDisruptionBudgetLending(
  plan: Plan,
  observed: ObservedTestnet,
  progress: readonly SetProgress[],
): readonly Action[] {
  const generations = Map.groupBy(plan.sets, ({ network }) => network.generation)
  return [...generations].reduce(
    (actions, [generation, sets]) => lendWithin({ generation, sets, actions }, observed, progress),
    plan.actions,
  )
}

function lendWithin(
  plan: { readonly generation: number } & Pick<Plan, 'sets' | 'actions'>,
  observed: ObservedTestnet,
  progress: readonly SetProgress[],
): readonly Action[] {
  const { generation } = plan
  const isOwn = (action: Action): action is ApplyShard =>
    action.kind === 'applyShard' && action.shard.network.generation === generation
  const found = observed.generations.find(({ network }) => network.generation === generation)
  const known = new Map(found?.shards.map((each) => [placementKey(each.plan), each]))
  const settled = new Set(
    progress
      .filter((each) => each.generation === generation && each.isSettled)
      .map(({ place }) => place),
  )
  const outdated = new Set(plan.actions.filter(isOwn).map(({ shard }) => placementKey(shard)))
  const spread = [...Map.groupBy(plan.sets, ({ shard }) => shard).values()].filter(
    (shards) => shards.length > 1,
  )
  const lent = spread.flatMap((shards) => {
    const parts = shards.map((shard): Part => {
      const place = placementKey(shard)
      const here = known.get(place)
      const rest = computeDisruptionBudget(shard, shards)
      const reported = here === undefined ? 0 : (here.maxUnavailable ?? rest)
      return {
        shard,
        found: here,
        rest,
        reported,
        isSettled: settled.has(place),
        isOutdated: outdated.has(place),
        isDraining: here?.isDraining === true,
      }
    })
    return planBudgetActions(parts)
  })
  const places = new Set(spread.flat().map(placementKey))
  const others = plan.actions.filter(
    (action) => !isOwn(action) || !places.has(placementKey(action.shard)),
  )
  return [...others, ...lent]
}

function planBudgetActions(parts: readonly Part[]): readonly ApplyShard[] {
  const borrower = findBorrower(parts)
  const lender = parts.find(({ rest }) => rest > 0)
  return parts.flatMap((part): readonly ApplyShard[] => {
    const { shard, found, rest, reported, isOutdated } = part
    const loan = borrower === undefined ? 0 : part === borrower ? 1 : part === lender ? -1 : 0
    const budget = rest + loan
    if (found === undefined)
      return [applyShardAction(shard, Math.min(budget, capacityBeside(part, parts)))]
    // Only the budget is lowered here: the part's spec changes in its own turn.
    if (reported > budget) return [applyShardAction(found.plan, budget)]
    return isOutdated || reported < budget ? [applyShardAction(shard, budget)] : []
  })
}

/**
 * Finds the part of a multi-cluster shard whose turn it is to borrow a disruption budget, since its
 * own is zero. A borrower keeps the budget until it has settled. Budget that was already taken from
 * the lender goes to the next waiting part. No new turn begins while another part is unsettled.
 */
function findBorrower(parts: readonly Part[]): Part | undefined {
  const borrower = parts.find(({ reported, rest, isSettled }) => reported > rest && !isSettled)
  if (borrower !== undefined) return borrower
  const waiting = parts.filter(({ found, isOutdated }) => found !== undefined && isOutdated)
  if (waiting.length === 0) return findDrainingBorrower(parts)
  if (isLent(parts)) return waiting.find(({ rest }) => rest === 0)
  const next = waiting.find((part) => parts.every((each) => each === part || each.isSettled))
  return next?.rest === 0 ? next : undefined
}

/**
 * Whether a part of a multi-cluster shard has lent out disruption budget, which the borrowing part
 * may not have received yet.
 */
function isLent(parts: readonly Part[]): boolean {
  return parts.some(({ found, reported, rest }) => found !== undefined && reported < rest)
}

/**
 * Finds the part of a multi-cluster shard that has to borrow a disruption budget because its nodes
 * are being drained, which would otherwise wait for ever. Rollouts and the lender's own drains come
 * first, since a node may stay cordoned indefinitely.
 */
function findDrainingBorrower(parts: readonly Part[]): Part | undefined {
  const lender = parts.find(({ rest }) => rest > 0)
  if (lender === undefined || lender.isDraining) return undefined
  const drained = parts.filter(({ rest, isDraining }) => rest === 0 && isDraining)
  const borrower = drained.find(({ reported, rest }) => reported > rest)
  // Budget that was taken for this part is not given back just because the lender has not settled
  // yet.
  if (borrower !== undefined || isLent(parts)) return borrower ?? drained[0]
  return drained.find((part) => parts.every((each) => each === part || each.isSettled))
}

function capacityBeside(part: Part, parts: readonly Part[]): number {
  const others = parts.filter((each) => each !== part)
  const f = countTolerated(part.shard.network)
  return Math.max(0, f - others.reduce((sum, { reported }) => sum + reported, 0))
}

function applyShardAction(shard: ShardPlan, maxUnavailable: number): ApplyShard {
  return { kind: 'applyShard', shard, maxUnavailable }
}

/** Whether an action only lowers a disruption budget, and so need not wait for its turn. */
export function lowersDisruptionBudget(
  { shard, maxUnavailable }: ApplyShard,
  observed: ObservedTestnet,
): boolean {
  const reported = reportedBudget(shard, observed)
  return maxUnavailable !== undefined && reported !== undefined && maxUnavailable < reported
}

/**
 * Whether the disruption budget that an action gives one part of a shard, and those of the shard's
 * other parts, add up to at most f.
 */
export function fitsShardDisruptionBudget(
  { shard, maxUnavailable }: ApplyShard,
  parts: readonly ShardPlan[],
  observed: ObservedTestnet,
): boolean {
  if (maxUnavailable === undefined) return true
  const others = parts
    .filter((part) => part.shard === shard.shard && placementKey(part) !== placementKey(shard))
    .reduce(
      (sum, part) => sum + (reportedBudget(part, observed) ?? computeDisruptionBudget(part, parts)),
      0,
    )
  return maxUnavailable > 0 && others + maxUnavailable <= countTolerated(shard.network)
}

function reportedBudget(shard: ShardPlan, observed: ObservedTestnet): number | undefined {
  const { generation } = shard.network
  return observed.generations
    .find(({ network }) => network.generation === generation)
    ?.shards.find(({ plan }) => placementKey(plan) === placementKey(shard))?.maxUnavailable
}
