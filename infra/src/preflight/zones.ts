/**
 * The number of zones of the validators' machines on AWS and GCP. A volume stays in its zone, so a
 * cluster keeps the zones that it began with, also when its machines are replaced after the end.
 */
import type { NodePool } from '../clusters/cluster.ts'
import { planNodePools } from '../clusters/pools.ts'
import { formatConfigKey, type Problem } from '../config/problem.ts'
import { clusterNameOf, type ManagedCloud, type StackConfig } from '../config/stack-config.ts'
import type { DeployedPools } from './deployed-pools.ts'

/** Numbers of zones: on AWS by the cluster's name, and on GCP by `CLUSTER/POOL`. */
export type ZoneCounts = Readonly<Record<string, number>>

const ZONES_MAX = 3

/** What earlier runs of `up` decided and created. */
interface Before {
  readonly zones: ZoneCounts
  readonly pools: DeployedPools
  readonly hasTestnet: boolean
}

/** Chooses the zones of all clusters, and keeps those that may have volumes. */
export function chooseZoneCounts({ clouds }: StackConfig, before: Before): ZoneCounts {
  const entries = clouds.flatMap((cloud): [string, number][] => {
    const name = clusterNameOf(cloud)
    if (cloud.cloud === 'aws')
      return [[name, before.zones[name] ?? Math.min(cloud.machines, ZONES_MAX)]]
    if (cloud.cloud !== 'gcp') return []
    return planNodePools(cloud).map((pool) => [
      `${name}/${pool.name}`,
      findKeptZones(name, pool, before) ?? countEvenZones(pool.count),
    ])
  })
  return Object.fromEntries(entries)
}

/** A refresh after the end takes a GKE pool out of the state, and then only the record knows. */
function findKeptZones(cluster: string, { name, kind }: NodePool, before: Before) {
  if (kind !== 'floor') return undefined
  const recorded = before.hasTestnet ? before.zones[`${cluster}/${name}`] : undefined
  return before.pools.get(`${cluster}-${name}`)?.zones ?? recorded
}

/** A GKE pool has the same number of machines in each of its zones. */
function countEvenZones(machines: number): number {
  return [ZONES_MAX, 2].find((zones) => machines % zones === 0) ?? 1
}

/** Checks that the machines of each GKE pool divide among its zones. */
export function checkZoneShares({ clouds }: StackConfig, zones: ZoneCounts): readonly Problem[] {
  return clouds.flatMap((cloud, index) => {
    const text = cloud.cloud === 'gcp' ? describeUnevenPool(cloud, zones) : null
    return text === null ? [] : [{ key: formatConfigKey(['clouds', index, 'machines']), text }]
  })
}

function describeUnevenPool(cloud: ManagedCloud, zones: ZoneCounts): string | null {
  for (const { name, count } of planNodePools(cloud)) {
    const kept = zones[`${clusterNameOf(cloud)}/${name}`] ?? 1
    if (count % kept === 0) continue
    return `the volumes of pool ${name} are in ${kept} zones, and GKE gives each the same number of machines: ${count} do not divide, and ${Math.ceil(count / kept) * kept} do`
  }
  return null
}
