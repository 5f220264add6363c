/**
 * Derives a Testnet's status from the hub's plan and the statuses of its Shards
 * (`status-snapshot.ts`). The Testnet controller calls it and writes the result. Whether a shard
 * commits is observed by the members, and the hub only combines their reports.
 *
 * A Shard's status stays as it is when its operator or its cluster is away, so it cannot simply be
 * believed (`staleness.ts`). `availability.ts` combines the parts of each shard in all clusters.
 * `problems.ts` collects one list of typed problems from that, from the broken links (`links.ts`)
 * and from the hub's own findings. `testnet-conditions.ts` derives the conditions and the column
 * `STATUS` from the list, and `messages.ts` the sentences.
 *
 * This file adds the counts and figures, and says which changes are written at once.
 * `resharding-status.ts` adds the fields about the current and the last resharding, and
 * `survival.ts` the losses that every shard would survive.
 */
import { AVAILABILITIES } from '@shardnet/node/observe'
import type { Condition } from '../../api/condition.ts'
import type { ShardRow, ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import { RATE_MAX, STATUS_NAMES_MAX } from '../../api/testnet-status.ts'
import type { Testnet } from '../../api/testnet.ts'
import { lacksQuorum } from '../kubernetes/conditions.ts'
import { listPlacedChains } from '../network/evm-chains.ts'
import { buildReshardingStatus } from './resharding-status.ts'
import { type ReportedShard, servingShards, type StatusSnapshot } from './status-snapshot.ts'
import { isTestnetGone, summariseTestnetState } from './testnet-conditions.ts'
import { judgeOutageSurvival, summariseOutageSurvival } from './survival.ts'
import { judgeEachShard } from './availability.ts'
import { findBrokenLinks } from './links.ts'
import { findStaleStatusCause } from './staleness.ts'

/** The validators' image: `spec.image`, else the default that their Shards have pinned. */
export function resolveValidatorImage(
  { desired, hub, shards, before }: Pick<StatusSnapshot, 'desired' | 'hub' | 'shards' | 'before'>,
  operatorImage: string,
): string {
  const known = before.generation === hub.plan.network.generation ? before.image : undefined
  if (desired.spec.paused && known !== undefined) return known
  const activated = shards.flatMap(({ status }) => status.defaultImage ?? []).at(0)
  return desired.spec.image ?? activated ?? known ?? operatorImage
}

/**
 * Computes a Testnet's status without its conditions, which come from `computeTestnetConditions`.
 * Its figures are those of the serving network, as far as they were measured.
 */
export function computeTestnetStatus(snapshot: StatusSnapshot): Omit<TestnetStatus, 'conditions'> {
  const { hub, networkId, before } = snapshot
  const shards = servingShards(snapshot)
  const statuses = shards.map(({ status }) => status)
  const { testnet, generation, ...network } = hub.plan.serving
  const validators = network.shards * network.validatorsPerShard
  const selector = `shardnet.dev/testnet=${testnet},app.kubernetes.io/component=validator`
  const commits = statuses.flatMap(({ lastCommitTime }) => lastCommitTime ?? [])
  const lastCommitTime = [...commits, before.lastCommitTime ?? ''].sort().at(-1) ?? ''
  const seen = shards.filter((shard) => findStaleStatusCause(snapshot, shard) === null)
  const ready = sumNumbers(seen.map(({ status }) => status.readyValidators ?? 0))
  const isCounted = seen.length === shards.length
  const shownReady = isCounted ? ready : '?'
  const observed = seen.length > 0 ? seen : shards
  const [observedTime] = observed.flatMap(({ status }) => status.observedTime ?? []).sort()
  const configurations = statuses.flatMap(({ configuration }) => configuration ?? [])
  const isRunning = hub.plan.ending === null && !hub.plan.isSuspended
  const links = isRunning ? findBrokenLinks(snapshot).links : []
  const survival = isRunning ? judgeOutageSurvival(shards) : null
  return {
    ...summariseTestnetState(snapshot),
    ...(links.length > 0 && { brokenLinks: [...links] }),
    ...(survival && { survives: summariseOutageSurvival(survival) }),
    ...(observedTime === undefined ? {} : { observedTime }),
    ...(isTestnetGone(snapshot) ? {} : { generation, ready: `${shownReady}/${validators}` }),
    ...(networkId === null ? {} : { networkId }),
    ...(networkId !== null && network.evm && { chains: listPlacedChains(network) }),
    image: snapshot.image,
    shards: new Set(shards.map(({ plan }) => plan.shard)).size,
    validators: isTestnetGone(snapshot) ? 0 : validators,
    ...(isCounted && { readyValidators: ready }),
    selector,
    ...aggregateHeightAndRate(shards, seen),
    ...findSlowestP99(seen.map(({ status }) => status)),
    ...costPerHour(snapshot),
    ...(lastCommitTime === '' ? {} : { lastCommitTime }),
    ...(hub.plan.ending === null ? {} : { ended: hub.plan.ending }),
    ...(configurations.length === 0 ? {} : { configuration: Math.max(...configurations) }),
    ...buildReshardingStatus(snapshot, shards),
    ...clusterParts(snapshot),
    ...(isRunning && { byShard: listShardRows(snapshot) }),
  }
}

/** The lowest height of all shards, and the summed rate of those with a current status. */
function aggregateHeightAndRate(
  shards: readonly ReportedShard[],
  seen: readonly ReportedShard[],
): Pick<TestnetStatus, 'height' | 'committedPerSecond'> {
  const newest = (field: 'height' | 'committedPerSecond'): readonly number[] => {
    const known = new Map<number, number>()
    for (const { plan, status } of field === 'height' ? shards : seen) {
      const value = status[field]
      if (value !== undefined) known.set(plan.shard, Math.max(known.get(plan.shard) ?? 0, value))
    }
    return [...known.values()]
  }
  const heights = newest('height')
  const rates = newest('committedPerSecond')
  // Faulty validators can report rates whose sum the API server would refuse.
  const isRate = rates.length > 0 && sumNumbers(rates) <= RATE_MAX
  return {
    ...(heights.length === 0 ? {} : { height: Math.min(...heights) }),
    ...(isRate ? { committedPerSecond: sumNumbers(rates) } : {}),
  }
}

function findSlowestP99(statuses: readonly ShardStatus[]): { p99?: string } {
  const rank = (p99: string) => Number.parseInt(p99.slice(1), 10) + (p99.startsWith('>') ? 1 : 0)
  const slowest = statuses
    .flatMap(({ p99 }) => p99 ?? [])
    .sort((one, other) => rank(one) - rank(other))
    .at(-1)
  return slowest === undefined ? {} : { p99: slowest }
}

/**
 * Sums the hourly prices of the clusters that run validators of this testnet, whether these serve
 * or not.
 */
function costPerHour({ clusters, shards, older = [] }: StatusSnapshot): { costPerHour?: string } {
  const used = new Set([...shards, ...older].map(({ plan }) => plan.cluster))
  const prices = clusters
    .filter(({ name }) => used.has(name))
    .flatMap(({ pricePerHour }) => pricePerHour ?? [])
  return prices.length === 0 ? {} : { costPerHour: sumNumbers(prices).toFixed(2) }
}

function clusterParts(snapshot: StatusSnapshot): Pick<TestnetStatus, 'clusters'> {
  const { clusters, shards, older = [], before } = snapshot
  const parts = clusters.flatMap(({ name, isReachable }) => {
    const here = [...shards, ...older].filter(({ plan }) => plan.cluster === name)
    if (here.length === 0) return []
    const isReported = here.every((part) => findStaleStatusCause(snapshot, part) === null)
    const ready = sumNumbers(here.map(({ status }) => status.readyValidators ?? 0))
    return [
      {
        name: name ?? '',
        validators: sumNumbers(here.map(({ plan }) => plan.ordinals.count)),
        ...(isReported && { readyValidators: ready }),
        reachable: isReachable,
      },
    ]
  })
  const listed = new Set(parts.map(({ name }) => name))
  const reachable = new Set(
    clusters.filter((each) => each.isReachable).map(({ name }) => name ?? ''),
  )
  // An unreachable cluster may still have Shards. Its entry is kept, so that a new hub learns of it
  // from here.
  const kept = (before.clusters ?? [])
    .filter(({ name }) => !listed.has(name) && !reachable.has(name))
    .map(({ name, validators }) => ({ name, validators, reachable: false }))
  return { clusters: [...parts, ...kept] }
}

function listShardRows(snapshot: StatusSnapshot): ShardRow[] {
  const byShard = Map.groupBy(servingShards(snapshot), ({ plan }) => plan.shard)
  return judgeEachShard(snapshot).map(({ shard, reason }) => {
    const parts = byShard.get(shard) ?? []
    const seen = parts.filter((part) => findStaleStatusCause(snapshot, part) === null)
    const clusters = parts.flatMap(({ plan }) => plan.cluster ?? []).sort()
    const ready = sumNumbers(seen.map(({ status }) => status.readyValidators ?? 0))
    const lags = seen.flatMap(({ status }) => status.lag ?? [])
    return {
      shard,
      state: AVAILABILITIES[reason].row,
      ...(clusters.length > 0 && { clusters: clusters.slice(0, STATUS_NAMES_MAX) }),
      ...(seen.length === parts.length && { readyValidators: ready }),
      ...aggregateHeightAndRate(parts, seen),
      ...(lags.length > 0 && { lag: Math.max(...lags) }),
    }
  })
}

/**
 * A Testnet's status without counts, measurements and messages: changes to the rest are written at
 * once.
 */
export function pickUrgentTestnetFields(status: TestnetStatus): TestnetStatus {
  const {
    height: _height,
    configuration: _configuration,
    committedPerSecond: _rate,
    p99: _p99,
    lastCommitTime: _commit,
    observedTime: _observed,
    message: _message,
    byShard: _rows,
    readyValidators: _count,
    ready = '',
    state = '',
    clusters = [],
    conditions = [],
    ...rest
  } = status
  // It names the shard that holds up the drain.
  const isMessageUrgent = rest.resharding?.phase === 'Draining'
  return {
    ...rest,
    ...(lacksQuorum(conditions) ? { ready } : {}),
    // People watch a resharding, which is over before the next write would be due.
    ...(rest.resharding && { state }),
    clusters: clusters.map((each) => ({ ...each, readyValidators: 0 })),
    conditions: conditions.map((each) => ({
      ...each,
      message: isMessageUrgent ? each.message : '',
      lastTransitionTime: '',
    })),
  }
}

/**
 * The delay until a testnet is reconciled again without an event, for time limits and staleness.
 */
export function computeTestnetRequeueMs(
  desired: Testnet,
  conditions: readonly Condition[],
): number {
  const isSteady = conditions.some(({ type, status }) => type === 'Steady' && status === 'True')
  const hasClock = desired.spec.ttl !== undefined || desired.spec.idleAfter !== undefined
  if (!isSteady) return 20_000
  // A member that stops reporting causes no event.
  const canGoStale = conditions.some(({ reason }) => reason === 'Committing')
  return hasClock || canGoStale ? 30_000 : 300_000
}

function sumNumbers(numbers: readonly number[]): number {
  return numbers.reduce((sum, number) => sum + number, 0)
}
