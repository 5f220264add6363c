import type { V1PersistentVolumeClaim } from '@kubernetes/client-node'
import type { KubernetesObject, Manifest } from '../../api/kubernetes-object.ts'
import { RESOURCES } from '../../client/resource.ts'
import { claimTemplateName, parseVolumeClaimSeat } from '../../objects/disk-claims.ts'
import { OWNER_KEY_ANNOTATION, readStartedSets } from '../../objects/genesis-config-map.ts'
import { LABEL } from '../../objects/labels.ts'
import { isGoingAway, isHeldBy } from '../../objects/ledger-holder.ts'
import { deriveGenesisInstance, rootSecretName } from '../../objects/names.ts'
import { computePlacement } from '../../plan/network/placement.ts'
import { placementKey } from '../../plan/network/shard-plan.ts'
import type { LeftClaim, LeftGeneration, Remains } from '../../plan/testnet/takeover.ts'
import {
  observedGenerations,
  readRecordedNetwork,
  type TestnetSnapshot,
} from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'
import { deriveOwnerKey } from '../keys/drain-orders.ts'
import type { RootSecret } from '../keys/root-secret.ts'

type Claim = Manifest<V1PersistentVolumeClaim>

/** The objects of the hub's cluster that a takeover is about. */
export interface FoundLedger {
  readonly root: RootSecret | null
  /** The identity that the Secret or the Shards name; undefined if neither does. */
  readonly identity: string | undefined
  /** All genesis ConfigMaps under the testnet's name. */
  readonly maps: readonly KubernetesObject[]
}

/**
 * The time in which the garbage collector reaches the claims of a Testnet that was just deleted.
 */
const COLLECTED_WITHIN_MS = 30_000

/**
 * Collects the input of `planTakeover`. It lists the claims of every cluster that may have some.
 */
export async function findRemains(snapshot: TestnetSnapshot, found: FoundLedger): Promise<Remains> {
  const { object, desired, clusters, orphans } = snapshot
  const { root, identity, maps } = found
  const generations = maps
    .flatMap((map) => describeLeftGeneration(map, snapshot) ?? [])
    .sort((one, other) => one.network.generation - other.network.generation)
  const isOwnSecret = root !== null && isHeldBy(root.object, object.metadata)
  const recorded = generations.flatMap(({ placement }) => placement?.clusters ?? [])
  const named = [...recorded, ...desired.spec.placement.clusters].map(({ name }) => name)
  const reached = clusters.filter(
    ({ name, isReachable }) => isReachable && (name === null || named.includes(name)),
  )
  const members = new Map(
    reached.toReversed().flatMap(({ member }) => (member ? [[member.session, member]] : [])),
  )
  const lists = await Promise.all(members.values().map((member) => listClaims(member, object)))
  // The RPC node of this very Testnet may start before its first generation is recorded.
  const claims = lists
    .flat()
    .filter(({ metadata }) => !isOwnSecret || !metadata.name.endsWith('-rpc-0'))
  // Without a sign of an earlier Testnet, a new one begins in the clusters that it can reach.
  const needed = maps.length > 0 || (root !== null && !isOwnSecret) ? named : []
  const objects = [...(root ? [root.object] : []), ...maps, ...orphans.map((each) => each.object)]
  const going = objects.find((each) => isGoingAway(each, object.metadata))
  return {
    going: going && `${going.kind} ${going.metadata.name}`,
    secret: {
      name: rootSecretName(object.metadata.name),
      isThere: root !== null,
      ownerKey: root?.secret ? deriveOwnerKey(root.secret) : null,
      hasIdentity: identity !== undefined,
    },
    generations,
    claims: claims.map((claim) => describeClaim(claim, generations, snapshot, identity ?? '')),
    unreachable: needed.find((name) => !reached.some((each) => each.name === name)),
  }
}

/**
 * Lists the sets of a left generation whose validators have run. A record of 0.5.0 does not say, so
 * all of its sets may have.
 */
export function listStartedSets(record: KubernetesObject, { desired }: TestnetSnapshot) {
  const [generation] = observeRecord(record)
  if (generation === undefined) return []
  const { shards, validatorsPerShard } = generation.network
  const { placement = desired.spec.placement } = generation
  const spec = { ...desired.spec, shards, validatorsPerShard, placement }
  const started = readStartedSets(record.metadata)
  return computePlacement({ ...desired, spec }).filter(
    (part) => started?.has(placementKey(part)) ?? true,
  )
}

function observeRecord(map: KubernetesObject) {
  const network = readRecordedNetwork(map)
  if (network === null) return []
  return observedGenerations([network], [], new Map([[network.generation, map.metadata]]))
}

function describeLeftGeneration(
  map: KubernetesObject,
  snapshot: TestnetSnapshot,
): LeftGeneration | undefined {
  const [generation] = observeRecord(map)
  const ownerKey = map.metadata.annotations?.[OWNER_KEY_ANNOTATION] ?? ''
  const startedShards = listStartedSets(map, snapshot).map(({ shard }) => shard)
  return generation && { ...generation, ownerKey, startedShards }
}

/** Finds claims by their names, because one that was made by hand may lack the labels. */
async function listClaims(
  { session, name: cluster }: MemberCluster,
  { metadata }: KubernetesObject,
) {
  const { name, namespace = '' } = metadata
  const claims = await session.client.list<Claim>(RESOURCES.persistentVolumeClaims, namespace, {})
  const ours = new RegExp(`^data-[0-9a-f]+-${RegExp.escape(name)}-(g\\d+-shard-\\d+-\\d+|rpc-0)$`)
  return claims
    .filter((claim) => ours.test(claim.metadata.name))
    .map((claim) => ({ ...claim, cluster }))
}

function describeClaim(
  { metadata, spec, cluster }: Claim & Pick<LeftClaim, 'cluster'>,
  generations: readonly LeftGeneration[],
  { hub }: TestnetSnapshot,
  identity: string,
): LeftClaim {
  const [seat = null] = generations.flatMap(({ network: { keys, generation }, networkId }) => {
    const id = keys === undefined ? networkId : deriveGenesisInstance(identity, generation)
    const parsed = parseVolumeClaimSeat(metadata.name, id)
    return parsed === null ? [] : [{ generation, shard: parsed.shard }]
  })
  const isOwned = metadata.ownerReferences !== undefined
  const mayBeCollected = seat === null && isOwned && hub.observed.ageMs < COLLECTED_WITHIN_MS
  const rpcPrefix = `${claimTemplateName(deriveGenesisInstance(identity, 0))}-`
  return {
    name: metadata.name,
    cluster,
    seat,
    fitsIdentity: metadata.name.endsWith('-rpc-0') ? metadata.name.startsWith(rpcPrefix) : null,
    isBlank: (spec?.volumeName ?? spec?.dataSourceRef ?? spec?.selector) === undefined,
    isLabelled: metadata.labels?.[LABEL.testnet] !== undefined,
    isGoing: metadata.deletionTimestamp !== undefined || mayBeCollected,
  }
}
