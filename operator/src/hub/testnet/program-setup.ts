/**
 * Runs the setup of a Testnet's program as a Job, before its generation is recorded. The files that
 * it prints take the place of a genesis. A setup draws keys, so it never runs for a generation that
 * exists.
 */
import type { V1Pod } from '@kubernetes/client-node'
import { decodeResultLines } from '@shardnet/load-generator/pod'
import { hash } from 'node:crypto'
import { buildOwnerReference, isOwnedBy, objectKey } from '../../api/kubernetes-object.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import type { Program } from '../../api/program.ts'
import type { Wire } from '../../api/schema/wire.ts'
import { objectPath, RESOURCES } from '../../client/resource.ts'
import { nonValidatorPodFields } from '../../objects/pod-fields.ts'
import { buildSetupAccess, buildSetupJob, SETUP_ANNOTATION } from '../../objects/program-pod.ts'
import { resolveClusterImage } from '../../plan/kubernetes/cluster-image.ts'
import { findWorstPodProblem, PROGRAMS_OFF } from '../../plan/kubernetes/pod-problem.ts'
import { podsNotCreatedProblem } from '../../plan/kubernetes/pod-problem.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import { computePlacement } from '../../plan/network/placement.ts'
import { failureBlocker } from '../../plan/testnet/failed-step.ts'
import type { Blocker } from '../../plan/testnet/hub-plan.ts'
import { explainSetupFailure, SETTING_UP } from '../../plan/testnet/setup-step.ts'
import { isApiError } from '../../client/api-error.ts'
import type { TestnetSnapshot } from '../clusters/hub-snapshot.ts'
import { deriveOwnerKey } from '../keys/drain-orders.ts'
import type { GenesisCache } from '../keys/genesis-cache.ts'
import { ensureRootKey } from '../keys/root-secret.ts'
import { toObservedJob } from '../loads/load-pods.ts'
import type { SafetyHost } from '../loads/safety-jobs.ts'

type SetupHost = Omit<SafetyHost, 'evictions'> & { readonly programs?: boolean }

export class ProgramSetup {
  readonly #host: SetupHost
  readonly #genesisCache: GenesisCache

  constructor(host: SetupHost, genesisCache: GenesisCache) {
    this.#host = host
    this.#genesisCache = genesisCache
  }

  /**
   * Takes the next step of the setup of a network that is to be created. Returns why that has to
   * wait; null once the cache of geneses has its files.
   */
  async advance(
    network: NetworkPlan,
    program: Program,
    snapshot: TestnetSnapshot,
  ): Promise<Blocker | null> {
    const { jobs, writer, programs } = this.#host
    if (programs !== true) return PROGRAMS_OFF
    const wanted = this.#buildJob(network, program, snapshot)
    const job = jobs.get(objectKey(wanted))
    if (job === undefined) return this.#create(wanted, snapshot)
    const observed = toObservedJob(job, snapshot.object)
    if (!observed.isOurs || readSettings(job) !== readSettings(wanted)) {
      await writer.remove(job)
      return SETTING_UP
    }
    const pods = await this.#listPods(job)
    if (observed.failure !== null) return explainSetupFailure(job.metadata.name, pods)
    if (!observed.isComplete) return (await this.#findStartProblem(job, pods)) ?? SETTING_UP
    const genesis = await this.#readFiles(pods)
    if (genesis === null) {
      const message = `The log of the setup is gone or incomplete. To run it again: kubectl delete job ${job.metadata.name}`
      return { reason: 'SetupFailed', message }
    }
    const ownerKey = deriveOwnerKey(await this.#ensureRoot(snapshot))
    const networkId = hash('sha256', genesis)
    this.#genesisCache.keep({ network, networkId, ownerKey, genesis }, snapshot)
    return null
  }

  #buildJob(network: NetworkPlan, program: Program, snapshot: TestnetSnapshot) {
    const { session, defaultImage } = this.#host
    const { desired, clusters } = snapshot
    const here = clusters.filter(({ member }) => member?.session === session)
    const isHere = computePlacement(desired).some(({ cluster }) =>
      here.some(({ name }) => name === cluster),
    )
    const pod = nonValidatorPodFields(desired.spec, isHere)
    const agentImage = resolveClusterImage(desired.spec.image ?? defaultImage, defaultImage)
    return buildSetupJob({ network, program, pod, agentImage }, buildContext(snapshot))
  }

  async #create(job: KubernetesObject, snapshot: TestnetSnapshot): Promise<Blocker> {
    const { jobs, writer } = this.#host
    const { name } = snapshot.object.metadata
    try {
      const root = await this.#ensureRoot(snapshot)
      for (const each of buildSetupAccess(name, root, buildContext(snapshot)))
        await writer.apply(each)
      jobs.note(await writer.apply(job, null))
      return SETTING_UP
    } catch (error) {
      if (!isApiError(error, 403) && !isApiError(error, 422)) throw error
      return failureBlocker({ cluster: null, status: error.status, message: error.message })
    }
  }

  #ensureRoot(snapshot: TestnetSnapshot) {
    return ensureRootKey(this.#host.session.client, this.#host.writer, snapshot)
  }

  async #listPods({ metadata }: KubernetesObject): Promise<readonly Pod[]> {
    const query = { labelSelector: `batch.kubernetes.io/job-name=${metadata.name}` }
    const { client } = this.#host.session
    const pods = await client.list<Pod>(RESOURCES.pods, metadata.namespace ?? '', query)
    return pods.filter((pod) => isOwnedBy(pod, metadata))
  }

  async #findStartProblem(job: KubernetesObject, pods: readonly KubernetesObject[]) {
    if (pods.length > 0) return findWorstPodProblem(pods, Date.now())
    const refusal = await this.#host.failedCreates.findLatest(job.metadata)
    return refusal === null ? null : podsNotCreatedProblem(refusal)
  }

  async #readFiles(pods: readonly Pod[]): Promise<Uint8Array | null> {
    const pod = pods.find(({ status }) => status?.phase === 'Succeeded')
    if (pod === undefined) return null
    const path = `${objectPath(RESOURCES.pods, pod.metadata)}/log`
    const query = { container: 'setup' }
    const text = decodeResultLines(
      await this.#host.session.client.text({ verb: 'get', path, query }),
    )
    return text === null ? null : Buffer.from(String(JSON.parse(text)), 'base64')
  }
}

type Pod = KubernetesObject & Wire<V1Pod>

function readSettings({ metadata }: KubernetesObject): string | undefined {
  return metadata.annotations?.[SETUP_ANNOTATION]
}

function buildContext({ object }: TestnetSnapshot) {
  return { namespace: object.metadata.namespace ?? '', owner: buildOwnerReference(object) }
}
