/**
 * Runs a LoadTest in the hub's cluster. A reconcile describes the testnet (`loaded-testnet.ts`) and
 * the Job (`load-pods.ts`) to `planLoadTest`, and takes the step that this returns. The progress is
 * kept in the cluster, mainly in the status (`load-test-status.ts`), so a new leader goes on with a
 * run.
 *
 * `load-test-start.ts` creates the Job of the generators, and once all its pods have begun, the
 * LoadTest's Faults. During the run `load-observer.ts` records in the status what happens to the
 * testnet. It lists the validators' pods (`pod-census.ts`) and needs no watch of them, because a
 * pod carries the times of its last restart and readiness. `successor-notices.ts` sends the
 * generators the addresses of a resharding's new network.
 *
 * The first generator prints the combined figures to its log. `load-test-end.ts` reads them there,
 * adds the outcome of any safety check (`load-safety.ts`) and makes the result, for a ConfigMap
 * that outlives the LoadTest. `safety-jobs.ts` runs the Job of that check, and also the one that
 * checks the inherited state after a resharding. A load of another chain has no safety check and no
 * observations. On a Testnet with a program the first generator does all that takes the place of
 * that check (`program-run/main.ts`).
 */
import { findChainKind } from '@shardnet/load-generator/schema'
import {
  parseServedDocument,
  listObjectProblems,
  parseServedStatus,
} from '../../api/cluster-object.ts'
import type { LoadTest } from '../../api/load-test.ts'
import { LoadTestStatus } from '../../api/testnet-status.ts'
import { isOwnedBy, type KubernetesObject } from '../../api/kubernetes-object.ts'
import { loadJobName } from '../../objects/load-job.ts'
import {
  pickNextLoadTest,
  type LoadTestStep,
  createOtherChainPlaceholder,
  NO_OPERATOR_IMAGE,
  OWN_PROFILES_OFF,
  type ObservedJob,
  type OpenLoadTest,
  planLoadTest,
  RUNNING,
} from '../../plan/loads/load-test-plan.ts'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import { FailedCreateEvents } from '../../client/failed-create-events.ts'
import { removeSurplusRuns } from './finished-runs.ts'
import { hasJobEnded, toObservedJob, listJobPods, diagnoseJobStartProblem } from './load-pods.ts'
import {
  collectLoadTestResult,
  endFailedLoadTest,
  endLoadTestWithoutResult,
} from './load-test-end.ts'
import { type LoadTestHost, POLL_FAST_MS, POLL_MS, type RunningTest } from './load-test-run.ts'
import { createLoadJob, recordLoadStart, deleteUnstartedLoadJob } from './load-test-start.ts'
import { writeLoadTestProgress, writeLoadTestVerdict } from './load-test-status.ts'
import { observeLoadedTestnet } from './loaded-testnet.ts'
import { SuccessorNotices } from './successor-notices.ts'

const MANAGER = 'shardnet-load-test'
/** The key in the queue of LoadTests that stands for the removal of old runs. */
export const OLD_RUNS = 'old runs'

export class LoadTestController {
  readonly #host: LoadTestHost
  readonly #notices = new SuccessorNotices()

  constructor(options: Omit<LoadTestHost, 'writer' | 'failedCreates'>) {
    const failedCreates = new FailedCreateEvents(options.session.client, 'Job')
    this.#host = { ...options, failedCreates, writer: options.session.writer(MANAGER) }
  }

  async reconcile(key: string): Promise<number | null> {
    if (key === OLD_RUNS) return removeSurplusRuns(this.#host).then(() => null)
    const { loadTests, informers, jobs } = this.#host
    const object = loadTests.get(key)
    const loadTest = object === undefined ? null : parseServedDocument(object)
    if (object === undefined || object.metadata.deletionTimestamp !== undefined) {
      this.#forget(key)
      return null
    }
    const status: LoadTestStatus = parseServedStatus(LoadTestStatus, object)
    if (loadTest?.kind !== 'LoadTest') return this.#refuse(object, status)
    const { namespace = '', name } = object.metadata
    const { chain } = loadTest.spec
    const testnet = chain
      ? undefined
      : informers.testnets.get(`${namespace}/${loadTest.spec.testnet}`)
    const isSeen = testnet !== undefined && status.verdict === undefined
    const loaded = isSeen ? observeLoadedTestnet(testnet, this.#host) : null
    const job = jobs.get(`${namespace}/${loadJobName(name)}`)
    const obstacle = this.#findOwnObstacle(loadTest)
    const observed = chain
      ? createOtherChainPlaceholder(this.#host.otherChains === true)
      : (loaded?.observed ?? null)
    const step = planLoadTest({
      status,
      testnet: obstacle && observed ? { ...observed, obstacle } : observed,
      job: job === undefined ? null : await this.#observe(job, object, status),
      ahead: this.#findTestAhead(object, loadTest),
    })
    const test = await this.#withObservation(step, {
      object,
      loadTest,
      status,
      testnet,
      loaded,
      job,
    })
    const againMs = await this.#carryOut(step, test)
    if (againMs === null) this.#forget(key)
    return againMs === null || (await this.#tellSuccessors(key, test)) ? againMs : POLL_FAST_MS
  }

  /** The reason why this operator's settings keep a LoadTest from starting; null if none do. */
  #findOwnObstacle({ spec }: LoadTest): Cause | null {
    const { ownProfiles, defaultImage } = this.#host
    const hasDriver = spec.chain !== undefined && findChainKind(spec.chain.kind).isDriver
    const hasOwnCode = hasDriver || spec.workload.profile === 'module'
    if (hasOwnCode && ownProfiles !== true) return OWN_PROFILES_OFF
    return defaultImage === '' ? NO_OPERATOR_IMAGE : null
  }

  #forget(key: string): void {
    this.#notices.forget(key)
    this.#host.observer.forget(key)
  }

  /**
   * Adds an observation of the testnet to a running LoadTest's status, except when its next step
   * has no Job or must not be delayed.
   */
  async #withObservation({ kind }: LoadTestStep, test: RunningTest): Promise<RunningTest> {
    return ['done', 'wait', 'recordStart'].includes(kind) ? test : this.#host.observer.look(test)
  }

  /**
   * Tells a LoadTest's generators where the successors of the resharded network are. Returns false
   * until all of them know.
   */
  async #tellSuccessors(key: string, test: RunningTest): Promise<boolean> {
    const { object, loadTest, loaded, job } = test
    if (loaded === null || job === undefined || !isOwnedBy(job, object.metadata)) return true
    const { uid: run = '' } = object.metadata
    return this.#notices.tell(key, loaded.listSuccessors(toObservedJob(job, object).generation), {
      run,
      job: job.metadata.uid ?? '',
      generators: loadTest.spec.generators,
      pods: () => listJobPods(this.#host.session.client, job.metadata),
    })
  }

  /** Observes the Job of a LoadTest's generators. Its pods are listed only while it is starting. */
  async #observe(
    job: KubernetesObject,
    loadTest: KubernetesObject,
    { startTime, verdict }: LoadTestStatus,
  ): Promise<ObservedJob> {
    const found = toObservedJob(job, loadTest)
    const isStarting = found.isOurs && !found.isUnderWay && !hasJobEnded(found)
    if (!isStarting || startTime !== undefined || verdict !== undefined) return found
    const { client } = this.#host.session
    return {
      ...found,
      podProblem: await diagnoseJobStartProblem(client, this.#host.failedCreates, job),
    }
  }

  /**
   * Returns the name of the load test of the same testnet that runs first; null if it is this one's
   * turn.
   */
  #findTestAhead({ metadata }: KubernetesObject, { spec }: LoadTest): string | null {
    const open = this.#host.loadTests.all().flatMap((each): OpenLoadTest[] => {
      const { namespace, name, creationTimestamp = '', deletionTimestamp } = each.metadata
      const document = parseServedDocument(each)
      const isOurs = document?.kind === 'LoadTest' && document.spec.testnet === spec.testnet
      if (!isOurs || namespace !== metadata.namespace || deletionTimestamp !== undefined) return []
      const { verdict, generators } = parseServedStatus(LoadTestStatus, each)
      const job = this.#host.jobs.get(`${namespace}/${loadJobName(name)}`)
      // Its result may take long. The next test can start once nothing is sent or copied any more.
      const isOver =
        !document.spec.safetyCheck && job !== undefined && hasJobEnded(toObservedJob(job, each))
      if (verdict !== undefined || isOver) return []
      const createdMs = Date.parse(creationTimestamp)
      return [{ name, wasStarted: generators !== undefined, createdMs }]
    })
    const first = pickNextLoadTest(open)
    return first === metadata.name ? null : first
  }

  /** Gives the verdict Error to a LoadTest that passed the CRD but fails the operator's schema. */
  async #refuse(object: KubernetesObject, status: LoadTestStatus): Promise<null> {
    if (status.verdict !== undefined) return null
    const message = listObjectProblems(object).join('; ').slice(0, 1_000)
    const test = { object, loadTest: null, status }
    await writeLoadTestVerdict(this.#host, test, { verdict: 'Error', message }, 'Invalid')
    return null
  }

  async #carryOut(step: LoadTestStep, test: RunningTest): Promise<number | null> {
    const host = this.#host
    switch (step.kind) {
      case 'done':
        return null
      case 'wait':
        await writeLoadTestProgress(host, test, { reason: step.reason, message: step.why })
        return POLL_MS
      case 'createJob':
        return createLoadJob(host, test)
      case 'withdrawJob':
        return deleteUnstartedLoadJob(host, test)
      case 'recordStart':
        return recordLoadStart(host, test)
      case 'awaitPods':
        await writeLoadTestProgress(host, test, step.cause)
        return POLL_FAST_MS
      case 'running':
        await writeLoadTestProgress(host, test, RUNNING)
        return POLL_MS
      case 'diagnoseFailure':
        return endFailedLoadTest(host, test, step.failure)
      case 'pollResult':
      case 'collectResult':
        return collectLoadTestResult(host, test, step.kind)
      case 'end':
        return endLoadTestWithoutResult(host, test, step)
    }
  }
}
