import type { V1Pod } from '@kubernetes/client-node'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import { setTimeout as delay } from 'node:timers/promises'
import * as z from 'zod'
import { parseServedDocument } from '../api/cluster-object.ts'
import type { Wire } from '../api/schema/wire.ts'
import { isApiError } from '../client/api-error.ts'
import { RESOURCES } from '../client/resource.ts'
import { COMPONENT, LABEL } from '../objects/labels.ts'
import { rootSecretName } from '../objects/names.ts'
import { type ReplacementFollower, findKeyReplacementObstacle } from '../plan/keys/replacement.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

const POLL_MS = 1_000
/** The annotation on a volume claim that a command is about to delete. */
const REPLACING = 'shardnet.dev/replacing'

/** The schema of the part of a Shard that lists its committee's pods. */
const Seated = z.object({ status: z.object({ committee: z.array(z.string()) }) })

/**
 * Deletes the volume claims of validators in order, each as soon as its committee can spare it, and
 * waits until pods with other claims are ready. The operator evicts the pods, and registers the new
 * keys.
 * @throws {ClusterError} when one cannot be replaced, or the signal's `AbortError`.
 */
export async function replaceValidatorDisks(
  cluster: UserCluster,
  { testnet, names }: { readonly testnet: string; readonly names: readonly string[] },
  follower: ReplacementFollower,
): Promise<void> {
  const { signal } = follower
  const uids = new Map<string, string | undefined>()
  for (const name of names) uids.set(name, await deleteClaim(cluster, testnet, name, follower))
  for (const [name, uid] of uids) {
    const later = names.slice(names.indexOf(name) + 1).join(', ')
    const onState = (text: string): void =>
      follower.onState(later === '' ? text : `${text} The command also waits for ${later}.`)
    for (;;) {
      await delay(POLL_MS, undefined, { signal })
      const pod = await findPod(cluster, name).catch((error: unknown) => {
        if (!isApiError(error) || !error.isTransient) throw error
        onState(`The status of ${name} cannot be read: ${error.message}`)
      })
      if (pod === undefined) continue
      if (pod?.metadata?.uid === uid)
        onState(`${name} waits for the operator to evict it, once enough others vote.`)
      else if (isReady(pod)) break
      else onState(`${name} is not ready yet; kubectl describe testnet ${testnet} says why.`)
    }
  }
}

/**
 * Deletes a validator's volume claim once its committee can spare it. Returns the UID of the pod
 * that had the claim.
 */
async function deleteClaim(
  cluster: UserCluster,
  testnet: string,
  name: string,
  { signal, onState }: ReplacementFollower,
): Promise<string | undefined> {
  // The pause varies, so that two commands do not keep stopping each other.
  for (; ; await delay(POLL_MS * (0.5 + Math.random()), undefined, { signal })) {
    const spec = await replaceableSpec(cluster, testnet, name)
    const pod = await findPod(cluster, name)
    const claim = findClaimName(pod)
    if (claim === undefined)
      throw new ClusterError(`There is no pod ${name} with a volume claim in ${cluster.place}.`)
    // With moves, and while the seats are unknown, any validator may share its committee.
    const committee = spec.protocol.reconfiguration
      ? undefined
      : await fetchCommittee(cluster, testnet, name)
    const size = committee?.length ?? spec.shards * spec.validatorsPerShard
    const needed = size - faultyMaxOf(spec.validatorsPerShard)
    const countOthers = async () =>
      (await stayingPods(cluster, testnet)).filter(
        (each = '') => each !== name && (committee?.includes(each) ?? true),
      ).length
    // A deleted claim cannot be taken back, and goes with its pod.
    const others = await countOthers()
    if (others >= needed) {
      const maySpare = async () => (await countOthers()) >= needed && !signal.aborted
      if (!(await deleteUnlessOvertaken(cluster, testnet, claim, maySpare))) continue
      onState(`The volume claim ${claim} is deleted.`)
      return pod?.metadata?.uid
    }
    const whom = `${needed} others${committee ? ' of its committee' : ''}`
    onState(
      `${name} is not replaced until ${whom} are ready and keep their disks; now ${others} are.`,
    )
  }
}

/**
 * Deletes a claim if `maySpare` holds, and no other command has deleted one since that was asked.
 * Each command marks its claim, removes the marks of others, asks, and deletes only the version
 * that it marked. So of two commands, the later one sees the other's deletion or makes it fail. A
 * command that is killed leaves a mark that holds nobody up.
 */
async function deleteUnlessOvertaken(
  cluster: UserCluster,
  testnet: string,
  claim: string,
  maySpare: () => Promise<boolean>,
): Promise<boolean> {
  const claims = RESOURCES.persistentVolumeClaims
  const mark = (name: string, value: string | null) =>
    cluster
      .patch(claims, name, { metadata: { annotations: { [REPLACING]: value } } })
      .catch((error: unknown) => {
        if (!isApiError(error, 404)) throw error
      })
  const marked = await mark(claim, 'true')
  if (marked === undefined) return true
  for (const { metadata } of await cluster.list(claims, selectValidators(testnet)))
    if (metadata.name !== claim && metadata.annotations?.[REPLACING])
      await mark(metadata.name, null)
  if (!(await maySpare())) return false
  try {
    await cluster.remove(claims, claim, marked.metadata.resourceVersion)
    return true
  } catch (error) {
    if (isApiError(error, 409)) return false
    throw error
  }
}

function selectValidators(testnet: string): string {
  return `${LABEL.testnet}=${testnet},app.kubernetes.io/component=${COMPONENT.validator}`
}

async function fetchCommittee(cluster: UserCluster, testnet: string, name: string) {
  const shards = await cluster.listWhole(RESOURCES.shards, `${LABEL.testnet}=${testnet}`)
  return shards
    .map((shard) => Seated.safeParse(shard).data?.status.committee)
    .find((committee) => committee?.includes(name))
}

function findPod(cluster: UserCluster, name: string): Promise<Wire<V1Pod> | null> {
  return cluster.find(RESOURCES.pods, name)
}

function findClaimName(pod: Wire<V1Pod> | null): string | undefined {
  return pod?.spec?.volumes
    ?.map(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName)
    .find((each) => each?.endsWith(`-${pod.metadata?.name}`))
}

function isReady(pod: Wire<V1Pod> | null): boolean {
  return pod?.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True'
}

/** Names of the validators that are ready, on a claim that is not deleted. */
async function stayingPods(cluster: UserCluster, testnet: string) {
  const selector = selectValidators(testnet)
  const kept = new Set<string | undefined>()
  for (const { metadata } of await cluster.list(RESOURCES.persistentVolumeClaims, selector))
    if (metadata.deletionTimestamp === undefined) kept.add(metadata.name)
  const pods = (await cluster.listWhole(RESOURCES.pods, selector)) as readonly Wire<V1Pod>[]
  return pods
    .filter((pod) => isReady(pod) && kept.has(findClaimName(pod)))
    .map((pod) => pod.metadata?.name)
}

/**
 * Reads a Testnet's spec, and checks that the testnet can register new keys.
 * @throws {ClusterError} if it cannot.
 */
async function replaceableSpec(cluster: UserCluster, testnet: string, name: string) {
  const refused = (reason: string) =>
    new ClusterError(`${name} cannot be replaced: Testnet ${testnet} ${reason}.`)
  const object = await cluster.find(RESOURCES.testnets, testnet)
  if (object === null) throw refused(`is not in ${cluster.place}`)
  const document = parseServedDocument(object)
  if (document?.kind !== 'Testnet') throw refused('is not valid')
  const selector = `${LABEL.testnet}=${testnet}`
  const shards = await cluster.list(RESOURCES.shards, selector)
  const generations = new Set(shards.map(({ metadata }) => metadata.labels?.[LABEL.generation]))
  const refusal = findKeyReplacementObstacle(document.spec, generations.size === 1)
  if (refusal !== null) throw refused(refusal)
  const root = rootSecretName(testnet)
  const secrets = await cluster.list(RESOURCES.secrets, selector)
  if (secrets.some(({ metadata }) => metadata.name === root)) return document.spec
  throw refused(`has lost the Secret ${root}, without which no key is registered`)
}
