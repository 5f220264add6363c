import type { LoadTest } from '../../api/load-test.ts'
import type { LoadTestStatus } from '../../api/testnet-status.ts'
import type { BuildContext } from '../../objects/build-context.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import type { ClusterSession } from '../../client/cluster-session.ts'
import type { EventRecorder } from '../../client/event-recorder.ts'
import type { FailedCreateEvents } from '../../client/failed-create-events.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import type { Writer } from '../../client/writer.ts'
import type { HubInformers } from '../clusters/hub-snapshot.ts'
import type { PodEvictions } from './pod-evictions.ts'
import type { LoadObserver } from './load-observer.ts'
import type { LoadedTestnet } from './loaded-testnet.ts'
import type { MemberClusters } from '../clusters/member-clusters.ts'

/** The clients, caches and settings that the steps of a LoadTest use. */
export interface LoadTestHost {
  readonly session: ClusterSession
  readonly writer: Writer
  readonly loadTests: KindInformers
  /** The ConfigMaps of the stored results, without their data. */
  readonly results: KindInformers
  readonly informers: HubInformers
  readonly members: MemberClusters
  readonly jobs: KindInformers
  readonly evictions: PodEvictions
  readonly events: EventRecorder
  readonly observer: LoadObserver
  readonly failedCreates: FailedCreateEvents
  readonly defaultImage: string
  /** Whether a LoadTest may have `spec.chain`. */
  readonly otherChains?: boolean
  /** Whether a LoadTest may have the profile `module`. */
  readonly ownProfiles?: boolean
}

/** The delay after which a LoadTest is reconciled again if nothing changes. */
export const POLL_MS = 10_000
/** The requeue delay while generators start or finish, or are too busy to report readiness. */
export const POLL_FAST_MS = 2_000

export interface ReportedTest {
  readonly object: KubernetesObject
  /** The parsed LoadTest document; null if the object is invalid. */
  readonly loadTest: LoadTest | null
  readonly status: LoadTestStatus
}

export interface RunningTest extends ReportedTest {
  readonly loadTest: LoadTest
  readonly testnet: KubernetesObject | undefined
  readonly loaded: LoadedTestnet | null
  /** The Job with this load test's name. It may belong to an earlier load test of that name. */
  readonly job: KubernetesObject | undefined
}

/** Namespace and owner of the objects that are deleted with a LoadTest, or with another owner. */
export function buildContextForOwner({
  apiVersion,
  kind,
  metadata,
}: KubernetesObject): BuildContext {
  const { name, namespace = '', uid = '' } = metadata
  return { namespace, owner: { apiVersion, kind, name, uid, controller: true } }
}
