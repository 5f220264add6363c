import type { V1StatefulSetSpec, V1StatefulSetStatus } from '@kubernetes/client-node'
import type { TestnetStatus } from '../../api/testnet-status.ts'
import { isApiError } from '../../client/api-error.ts'
import { isInCluster } from '../../client/cluster-access.ts'
import { type ClusterSession, MANAGED_SELECTOR } from '../../client/cluster-session.ts'
import type { FailedCreateEvents } from '../../client/failed-create-events.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import { RESOURCES } from '../../client/resource.ts'
import type { Writer } from '../../client/writer.ts'
import { findDrift } from '../../objects/drift.ts'
import {
  objectKey,
  type KubernetesObject,
  buildOwnerReference,
} from '../../api/kubernetes-object.ts'
import { COMPONENT, LABEL } from '../../objects/labels.ts'
import { PORTS, rpcNodeName, validatorAddressPattern } from '../../objects/names.ts'
import {
  RPC_PART,
  buildRpcConfigMap,
  buildRpcNetworkPolicy,
  buildRpcService,
  buildRpcStatefulSet,
} from '../../objects/rpc-node.ts'
import { resolveClusterImage } from '../../plan/kubernetes/cluster-image.ts'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import { hasSuspendedSet } from '../../plan/network/shard-plan.ts'
import type { Plan } from '../../plan/testnet/plan-testnet.ts'
import { AUXILIARY_FIELD, podsNotCreatedProblem } from '../../plan/kubernetes/pod-problem.ts'
import type {
  FoundShard,
  HubInformers,
  HubSources,
  TestnetSnapshot,
} from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'
import { isConfigMapAsWanted } from '../clusters/network-informers.ts'
import { describeTestnetForRpcNode } from './rpc-description.ts'
import type { RpcNodeReports } from './rpc-node-reports.ts'
import { replaceLostRpcNodeVolume } from './rpc-volume.ts'
import { refreshPodMounts } from '../clusters/validator-marks.ts'

interface RpcNodeHost extends Pick<HubSources, 'informers' | 'members'> {
  readonly defaultImage: string
}

interface ReportSources extends Pick<HubSources, 'informers'> {
  readonly rpcReports: RpcNodeReports
  /** Overrides a pod's address, for a hub that runs outside of the cluster. */
  readonly addressOf?: ((pod: string) => string) | undefined
}

/** Creates the informers of the RPC nodes' Services, StatefulSets and volume claims. */
export function createRpcNodeInformers(
  session: ClusterSession,
): Pick<HubInformers, 'rpcServices' | 'rpcSets' | 'rpcClaims'> {
  const labelSelector = `${MANAGED_SELECTOR},${LABEL.part}=${RPC_PART}`
  return {
    rpcServices: session.follow(RESOURCES.services, { labelSelector }),
    rpcSets: session.follow(RESOURCES.statefulSets, { labelSelector }),
    // A claim has only the labels of its StatefulSet's selector.
    rpcClaims: session.follow(RESOURCES.persistentVolumeClaims, {
      labelSelector: `${LABEL.testnet},app.kubernetes.io/component=${COMPONENT.rpc}`,
    }),
  }
}

/**
 * Reconciles a testnet's RPC node, its description and its Service in the hub's cluster. A paused
 * testnet's pod is left as it is, but its description is still updated.
 */
export async function reconcileRpcNode(
  snapshot: TestnetSnapshot,
  plan: Plan,
  { informers, members: { own }, defaultImage }: RpcNodeHost,
): Promise<void> {
  const { object, desired, identity } = snapshot
  // A program has an RPC of its own.
  if (desired.spec.program !== undefined) return
  const { name, namespace = '' } = object.metadata
  const { configMaps, networkPolicies } = own.networks
  const key = `${namespace}/${rpcNodeName(name)}`
  const context = { namespace, owner: buildOwnerReference(object) }
  const keep = (wanted: KubernetesObject, kind: KindInformers) =>
    applyUnlessForeign(wanted, kind, own.writer)
  if (plan.ending !== null) {
    if (desired.spec.paused) return
    // The Service stays, because the Testnet may be given more time. A load balancer costs money.
    const { service: _service, ...spec } = desired.spec
    if (informers.rpcServices.get(objectKey(object)) !== undefined)
      await keep(buildRpcService({ ...desired, spec }, context), informers.rpcServices)
    for (const kind of [informers.rpcSets, configMaps, networkPolicies]) {
      const found = kind.get(key)
      if (found !== undefined) await own.writer.remove(found)
    }
    return
  }
  if ((await keep(buildRpcService(desired, context), informers.rpcServices)) === 'foreign') return
  const description = describeTestnetForRpcNode(snapshot, plan, {
    own,
    faults: informers.faults.all(),
  })
  const told = await keep(buildRpcConfigMap(description, context), configMaps)
  if (told === 'foreign') return
  if (told === 'written' && !plan.isSuspended && informers.rpcSets.get(key) !== undefined)
    await refreshPodMounts(own, { namespace, name: `${rpcNodeName(name)}-0` })
  if (desired.spec.paused) return
  const here = snapshot.clusters.filter(({ member }) => member?.session === own.session)
  const sets = [...plan.sets, ...snapshot.shards.map((each) => each.plan)]
  const local = sets.filter(({ cluster }) => here.some((each) => each.name === cluster))
  await keep(buildRpcNetworkPolicy(desired, local.length < sets.length, context), networkPolicies)
  const found = informers.rpcSets.get(key)
  const pinned = findPinnedImage(servingHere(snapshot, plan, own), found)
  const image = resolveClusterImage(desired.spec.image ?? pinned ?? defaultImage, defaultImage)
  if (image === '') return
  const set = buildRpcStatefulSet(
    desired,
    { image, identity, hasValidatorsHere: local.length > 0, isSuspended: plan.isSuspended, found },
    context,
  )
  await keep(set, informers.rpcSets)
  if (found !== undefined && !plan.isSuspended)
    await replaceLostRpcNodeVolume(found, informers.rpcClaims, own)
}

/**
 * Applies an object that is missing or has drifted. An object of that name that is not the
 * operator's is left alone.
 */
async function applyUnlessForeign(
  wanted: KubernetesObject,
  kind: KindInformers,
  writer: Writer,
): Promise<'unchanged' | 'written' | 'foreign'> {
  const apply = async (): Promise<'unchanged' | 'written'> => {
    const found = kind.get(objectKey(wanted))
    if (found !== undefined && isAsWanted(wanted, found)) return 'unchanged'
    kind.note(await writer.apply(wanted, found?.metadata ?? null))
    return 'written'
  }
  try {
    return await apply()
  } catch (error) {
    if (!isApiError(error, 409)) throw error
  }
  try {
    // The cache was stale, and has been refreshed.
    return await apply()
  } catch (error) {
    if (kind.get(objectKey(wanted)) !== undefined || !isApiError(error, 409)) throw error
    return 'foreign'
  }
}

function isAsWanted(wanted: KubernetesObject, found: KubernetesObject): boolean {
  if (wanted.kind === 'ConfigMap') return isConfigMapAsWanted(wanted, found)
  return findDrift(wanted, found) === null
}

/**
 * The default image of a testnet's validators in the hub's cluster. Restored Shards have no status
 * at first, and the RPC node keeps its image meanwhile: a newer one might migrate its stores.
 */
function findPinnedImage(
  shards: readonly FoundShard[],
  set?: KubernetesObject,
): string | undefined {
  if (shards.length === 0) return undefined
  const [reported] = shards.flatMap(({ status }) => status.defaultImage ?? [])
  const { template } = (set?.['spec'] ?? {}) as Partial<V1StatefulSetSpec>
  return reported ?? template?.spec?.containers[0]?.image
}

function servingHere(
  { shards }: TestnetSnapshot,
  { serving }: Plan,
  own: MemberCluster,
): readonly FoundShard[] {
  return shards.filter(
    ({ plan, member }) =>
      member.session === own.session && plan.network.generation === serving.generation,
  )
}

/**
 * Adds the RPC node's report to the observed state of a testnet. A hub outside of the cluster
 * cannot ask for it: no condition then depends on the RPC node, and a predecessor is kept for as
 * long as the RPC node may need to fetch its last blocks.
 */
export function withRpcReport(
  snapshot: TestnetSnapshot,
  { informers, rpcReports, addressOf }: ReportSources,
): TestnetSnapshot {
  const { object, before, hub } = snapshot
  const { name, namespace = '', uid = '' } = object.metadata
  const key = objectKey(object)
  const isDown = before.ended !== undefined || hasSuspendedSet(snapshot.shards)
  if (informers.rpcServices.get(key) === undefined || isDown) {
    rpcReports.forget(key)
    return snapshot
  }
  const service = isInCluster() ? `${name}.${namespace}.svc:${PORTS.http}` : undefined
  const address = addressOf?.(`${rpcNodeName(name)}-0`) ?? service
  const said = address === undefined ? undefined : rpcReports.get(key, uid, address)
  // A new leader leaves a testnet ready until it knows better.
  const wasReady = before.conditions?.some(
    (each) => each.type === 'Ready' && each.status === 'True',
  )
  const rpcReport = address === undefined || wasReady === true ? said : (said ?? null)
  const observed = { ...hub.observed, rpcGeneration: said?.generation ?? 0 }
  return { ...snapshot, rpcReport, hub: { ...hub, observed } }
}

/** The reason why the API server refuses the pod of a testnet's RPC node; undefined if none. */
export async function diagnoseRpcNode(
  { metadata: { name, namespace = '' } }: KubernetesObject,
  { rpcSets }: HubInformers,
  failedCreates: FailedCreateEvents,
): Promise<Cause | undefined> {
  const set = rpcSets.get(`${namespace}/${rpcNodeName(name)}`)
  const { replicas } = (set?.['status'] ?? {}) as Partial<V1StatefulSetStatus>
  if (set === undefined || replicas !== 0) return undefined
  const refusal = await failedCreates.findLatest(set.metadata)
  if (refusal === null) return undefined
  const { reason, message } = podsNotCreatedProblem(
    refusal,
    `spec.resources, or for this pod in ${AUXILIARY_FIELD}`,
  )
  return { reason, message: `The RPC node has no pod, so the URL does not answer: ${message}` }
}

/**
 * Builds the `endpoints` field of a Testnet's status; absent if the testnet is ending or has no
 * Service.
 */
export function buildStatusEndpoints(
  snapshot: TestnetSnapshot,
  plan: Plan,
  { informers, members }: Pick<HubSources, 'informers' | 'members'>,
): Pick<TestnetStatus, 'endpoints'> {
  const { namespace = '', name } = snapshot.object.metadata
  if (plan.ending !== null || informers.rpcServices.get(`${namespace}/${name}`) === undefined)
    return {}
  const rpc = `http://${name}.${namespace}.svc:${PORTS.http}`
  if (servingHere(snapshot, plan, members.own).length === 0) return { endpoints: { rpc } }
  const validators = `http://${validatorAddressPattern(plan.serving, namespace)}`
  return { endpoints: { rpc, validators } }
}
