import { printWaits } from '@shardnet/node/waits'
import { setTimeout as delay } from 'node:timers/promises'
import { parseServedStatus } from '../api/cluster-object.ts'
import type { Fault } from '../api/fault.ts'
import type { LoadTest } from '../api/load-test.ts'
import type { Testnet } from '../api/testnet.ts'
import { LoadTestStatus } from '../api/testnet-status.ts'
import { AWAY_MS, listTimelineEvents } from '../plan/loads/timeline.ts'
import { isApiError } from '../client/api-error.ts'
import { findApiResource, RESOURCES } from '../client/resource.ts'
import { explainMissingOperator } from './operator-search.ts'
import { LOAD_RIGHTS, requireRights } from './rights.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

/**
 * The longest prefix of a generated name. A name has 32 characters, of which a dash and the API
 * server's suffix take six.
 */
const PREFIX_CHARACTERS_MAX = 26
/**
 * The interval at which a LoadTest is polled, and the wait for an operator to pick it up, which
 * allows for a change of leader.
 */
const TIMING = { pollMs: 1_000, claimedWithinMs: 45_000 }
const GONE_WITHIN_MS = 5 * 60_000

/**
 * Creates a LoadTest under a new name that begins with its own, and returns that name.
 * @throws {ClusterError} when the CRDs, the testnet or a right is missing, or it is refused.
 */
export async function createLoadTest(cluster: UserCluster, loadTest: LoadTest): Promise<string> {
  const { testnet } = loadTest.spec
  const names = await listTestnetNames(cluster)
  if (loadTest.spec.chain === undefined && !names.includes(testnet))
    throw noSuchTestnetError(cluster, testnet, names)
  await requireRights(cluster, LOAD_RIGHTS)
  return createWithGeneratedName(cluster, loadTest)
}

/** The names of the namespace's Testnets. @throws {ClusterError} when the CRDs are missing. */
export async function listTestnetNames(cluster: UserCluster): Promise<readonly string[]> {
  const listed = await cluster.list(RESOURCES.testnets).catch((error: unknown) => {
    throw explainApiRefusal(cluster, 'Testnet', error)
  })
  return listed.map((each) => each.metadata.name)
}

/** The error for a Testnet that is not among the `names` of the namespace. */
export function noSuchTestnetError({ place }: UserCluster, name: string, names: readonly string[]) {
  const there = names.join(', ') || 'none'
  return new ClusterError(`There is no Testnet ${name} in ${place}, which has ${there}.`)
}

/**
 * Creates a document under its name plus a generated suffix, and returns that name. With
 * `isDryRun`, the API server checks the object and does not store it.
 * @throws {ClusterError} when the CRDs are missing, or the object is refused.
 */
export async function createWithGeneratedName(
  cluster: UserCluster,
  document: Testnet | LoadTest | Fault,
  { isDryRun = false } = {},
): Promise<string> {
  const { name, namespace: _, ...metadata } = document.metadata
  const generateName = `${name.slice(0, PREFIX_CHARACTERS_MAX).replace(/-+$/, '')}-`
  const body = { ...document, metadata: { ...metadata, generateName } }
  try {
    return (await cluster.create(findApiResource(document), body, isDryRun)).metadata.name
  } catch (error) {
    throw explainApiRefusal(cluster, document.kind, error)
  }
}

/**
 * Converts an API error about a missing kind or an invalid object to a ClusterError. Other errors
 * are returned unchanged.
 */
export function explainApiRefusal({ place }: UserCluster, kind: string, error: unknown) {
  if (isApiError(error, 404))
    return new ClusterError(
      `There are no CRDs of shardnet in ${place}: install the charts shardnet-crds and shardnet-operator.`,
    )
  if (!isApiError(error, 400) && !isApiError(error, 422)) return error
  return new ClusterError(`The ${kind} was refused in ${place}: ${error.message}`)
}

/**
 * Deletes a Testnet, and waits until the operator has removed its pods.
 * @returns whether it is gone; false after five minutes, or once `signal` is aborted.
 */
export async function deleteTestnet(
  cluster: UserCluster,
  name: string,
  signal: AbortSignal,
): Promise<boolean> {
  await cluster.remove(RESOURCES.testnets, name)
  using _ = printWaits(`the operator has yet to remove Testnet ${name} from its clusters`)
  const startMs = performance.now()
  while ((await cluster.find(RESOURCES.testnets, name)) !== null) {
    if (signal.aborted || performance.now() - startMs > GONE_WITHIN_MS) return false
    await delay(TIMING.pollMs)
  }
  return true
}

/** Ends the pods of a Testnet, and keeps its volumes until somebody deletes it. */
export async function keepTestnetSuspended(cluster: UserCluster, name: string): Promise<void> {
  const spec = { suspend: true, ttl: null, idleAfter: null }
  await cluster.patch(RESOURCES.testnets, name, { spec })
}

/** Deletes a LoadTest, which stops its pods and undoes its Faults. */
export function deleteLoadTest(cluster: UserCluster, name: string): Promise<void> {
  return cluster.remove(RESOURCES.loadTests, name)
}

/** The abort signal and the progress callbacks of `followLoadTest`. */
export interface Follower {
  readonly signal: AbortSignal
  /** Called with the LoadTest's state whenever that changes. */
  readonly onState: (text: string) => void
  /** Called once for each event that the operator observed in the testnet. */
  readonly onEvent: (text: string) => void
  /** Called at each poll while the load has no generators yet. It throws to end the wait. */
  readonly onWait?: (() => Promise<void>) | undefined
}

/**
 * Polls a LoadTest until it has a verdict, through outages of the API server or the operator. It
 * deletes a LoadTest that no operator picks up, so that it cannot start unexpectedly later.
 * @returns its last status, or why there is none.
 * @throws the signal's `AbortError`.
 */
export async function followLoadTest(
  cluster: UserCluster,
  name: string,
  { signal, onState, onEvent, onWait }: Follower,
  { pollMs, claimedWithinMs } = TIMING,
): Promise<LoadTestStatus | { readonly problem: string }> {
  const startMs = performance.now()
  const told = new Set<string>()
  const last = { text: '', seenUntil: '', seenMs: startMs }
  const say = (text: string): void => {
    if (text !== last.text) onState(text)
    last.text = text
  }
  for (; ; await delay(pollMs, undefined, { signal })) {
    const object = await cluster.find(RESOURCES.loadTests, name, signal).catch((error: unknown) => {
      if (!isApiError(error) || !error.isTransient) throw error
      if (!signal.aborted)
        say(`The status of the run cannot be read, but the run may continue: ${error.message}`)
    })
    if (object === undefined) continue
    if (object === null) return { problem: `LoadTest ${name} was deleted before its verdict.` }
    const status = parseServedStatus(LoadTestStatus, object)
    if (status.verdict !== undefined) return status
    if (object['status'] === undefined && performance.now() - startMs > claimedWithinMs) {
      await deleteLoadTest(cluster, name)
      const advice = await explainMissingOperator(cluster)
      return {
        problem:
          `No operator picked up LoadTest ${name} in ${cluster.place}, so it was ` +
          `deleted. ${advice}`,
      }
    }
    if (status.generators === undefined) await onWait?.()
    const { seenUntil = '' } = status.observations ?? {}
    for (const { from, text } of listTimelineEvents(status.observations)) {
      if (!told.has(from + text)) onEvent(text)
      told.add(from + text)
    }
    if (seenUntil !== last.seenUntil) Object.assign(last, { seenUntil, seenMs: performance.now() })
    const isSilent = seenUntil !== '' && performance.now() - last.seenMs > AWAY_MS
    say(isSilent ? `The operator has not reported since ${seenUntil}.` : loadTestStateText(status))
  }
}

function loadTestStateText({ state, conditions }: LoadTestStatus): string {
  const finished = conditions?.find(({ type }) => type === 'Finished')
  if (state === undefined || finished === undefined) return 'Waiting for the operator.'
  return finished.reason === 'Running' ? state : `${state}. ${finished.message}`
}
