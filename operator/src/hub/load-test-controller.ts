import { arrivalsOf, LoadResult, peakRate, withMarks } from '@shardnet/load-generator'
import { resultOfLog } from '@shardnet/load-generator/pod'
import { documentOf, problemsOfObject, statusOf } from '../api/cluster-object.ts'
import type { LoadTest } from '../api/load-test.ts'
import { LoadTestStatus } from '../api/testnet-status.ts'
import { loadFaults } from '../objects/load-faults.ts'
import type { KubernetesObject, OwnerReference } from '../objects/kubernetes-object.ts'
import { loadJobName, loadObjects } from '../objects/load-job.ts'
import { resultConfigMap, resultName } from '../objects/result-config-map.ts'
import { endOfLoad, failedGenerators } from '../plan/generator-end.ts'
import {
  type Cause,
  kstatusConditions,
  mergeConditions,
  momentText,
  changedConditions,
  type ConditionUpdate,
} from '../plan/conditions.ts'
import {
  figuresOfResult,
  firstInLine,
  type LoadTestStep,
  loadTestState,
  type ObservedJob,
  type OpenLoadTest,
  planLoadTest,
  STARTING,
} from '../plan/load-test-plan.ts'
import type { ClusterSession } from '../client/cluster-session.ts'
import type { EventRecorder } from '../client/event-recorder.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { hasEnded, isOwnedBy, jobOf, logOfLoad, podsOfLoad, problemOfLoad } from './load-pods.ts'
import type { HubInformers } from './hub-snapshot.ts'
import { type LoadedTestnet, loadedTestnetOf } from './loaded-testnet.ts'
import { marksOfFaults } from './load-marks.ts'
import { SuccessorNotices } from './successor-notices.ts'
import type { MemberClusters } from './member-clusters.ts'
import { FailedCreateEvents } from '../client/failed-create-events.ts'
import type { Writer } from '../client/writer.ts'

export interface LoadTestControllerOptions {
  readonly session: ClusterSession
  readonly loadTests: KindInformers
  readonly informers: HubInformers
  readonly members: MemberClusters
  readonly jobs: KindInformers
  readonly events: EventRecorder
  readonly defaultImage: string
}

const MANAGER = 'shardnet-load-test'
const POLL_MS = 10_000
/** While its generators start or end, or are too busy to say that they go on. */
const POLL_FAST_MS = 2_000

/** Reconciles LoadTests: runs a Job for each, and stores its result in a ConfigMap. */
export class LoadTestController {
  readonly #options: LoadTestControllerOptions
  readonly #writer: Writer
  readonly #failedCreates: FailedCreateEvents
  readonly #notices = new SuccessorNotices()

  constructor(options: LoadTestControllerOptions) {
    this.#options = options
    this.#failedCreates = new FailedCreateEvents(options.session.client, 'Job')
    this.#writer = options.session.writer(MANAGER)
  }

  async reconcile(key: string): Promise<number | null> {
    const { loadTests, informers, jobs } = this.#options
    const object = loadTests.get(key)
    const loadTest = object === undefined ? null : documentOf(object)
    if (object === undefined || object.metadata.deletionTimestamp !== undefined) {
      this.#notices.forget(key)
      return null
    }
    const status: LoadTestStatus = statusOf(LoadTestStatus, object)
    if (loadTest?.kind !== 'LoadTest') return this.#refuse(object, status)
    const { namespace = '', name } = object.metadata
    const testnet = informers.testnets.get(`${namespace}/${loadTest.spec.testnet}`)
    const isSeen = testnet !== undefined && status.verdict === undefined
    const loaded = isSeen ? loadedTestnetOf(testnet, this.#options) : null
    const job = jobs.get(`${namespace}/${loadJobName(name)}`)
    const step = planLoadTest({
      status,
      testnet: loaded?.observed ?? null,
      job: job === undefined ? null : await this.#observe(job, object, status),
      ahead: this.#aheadOf(object, loadTest),
    })
    const test = { object, loadTest, status, testnet, loaded, job }
    const againMs = await this.#take(step, test)
    if (againMs === null) this.#notices.forget(key)
    return againMs === null || (await this.#tellSuccessors(key, test)) ? againMs : POLL_FAST_MS
  }

  /** False while a generator does not know where its load may go on. */
  async #tellSuccessors(key: string, test: RunningTest): Promise<boolean> {
    const { object, loadTest, loaded, job } = test
    if (loaded === null || job === undefined || !isOwnedBy(job, object.metadata)) return true
    const { name, uid: run = '' } = object.metadata
    return this.#notices.tell(key, loaded.successorsAfter(jobOf(job, object).generation), {
      run,
      job: job.metadata.uid ?? '',
      generators: loadTest.spec.generators,
      pods: () => podsOfLoad(this.#options.session.client, name, job.metadata),
    })
  }

  /** Pods are asked for only while they are on their way. */
  async #observe(
    job: KubernetesObject,
    loadTest: KubernetesObject,
    { startTime, verdict }: LoadTestStatus,
  ): Promise<ObservedJob> {
    const found = jobOf(job, loadTest)
    const isStarting = found.isOurs && !found.isUnderWay && !hasEnded(found)
    if (!isStarting || startTime !== undefined || verdict !== undefined) return found
    const { client } = this.#options.session
    const { name } = loadTest.metadata
    return { ...found, podProblem: await problemOfLoad(client, this.#failedCreates, name, job) }
  }

  /** Another load test of the same testnet, when it is not this one's turn. */
  #aheadOf({ metadata }: KubernetesObject, { spec }: LoadTest): string | null {
    const open = this.#options.loadTests.all().flatMap((each): OpenLoadTest[] => {
      const { namespace, name, creationTimestamp = '', deletionTimestamp } = each.metadata
      const document = documentOf(each)
      const isOurs = document?.kind === 'LoadTest' && document.spec.testnet === spec.testnet
      if (!isOurs || namespace !== metadata.namespace || deletionTimestamp !== undefined) return []
      const { verdict, generators } = statusOf(LoadTestStatus, each)
      const job = this.#options.jobs.get(`${namespace}/${loadJobName(name)}`)
      // Its result may be long in coming: what counts is that nothing is sent any more.
      const isOver = job !== undefined && hasEnded(jobOf(job, each))
      if (verdict !== undefined || isOver) return []
      const createdMs = Date.parse(creationTimestamp)
      return [{ name, wasStarted: generators !== undefined, createdMs }]
    })
    const first = firstInLine(open)
    return first === metadata.name ? null : first
  }

  /**
   * What no rule of the kind says and the load generator would refuse, such as a field of another
   * profile.
   */
  async #refuse(object: KubernetesObject, status: LoadTestStatus): Promise<null> {
    if (status.verdict !== undefined) return null
    const message = problemsOfObject(object).join('; ')
    const condition: ConditionUpdate = {
      type: 'Succeeded',
      status: 'False',
      reason: 'Invalid',
      message,
    }
    const ended: LoadTestStatus = { ...status, verdict: 'Error', message: message.slice(0, 1_000) }
    await this.#report({ object, loadTest: null, status }, ended, condition)
    return null
  }

  async #take(step: LoadTestStep, test: RunningTest): Promise<number | null> {
    switch (step.kind) {
      case 'done':
        return null
      case 'wait':
        await this.#report(test, test.status, unknown({ reason: step.reason, message: step.why }))
        return POLL_MS
      case 'createJob':
        return this.#createJob(test)
      case 'withdrawJob':
        return this.#withdrawJob(test)
      case 'recordStart':
        return this.#recordStart(test)
      case 'awaitPods':
        await this.#report(test, test.status, unknown(step.cause))
        return POLL_FAST_MS
      case 'running':
        await this.#report(test, test.status, unknown(RUNNING))
        return POLL_MS
      case 'diagnoseFailure':
        return this.#diagnoseFailure(test, step.failure)
      case 'pollResult':
      case 'collectResult':
        return this.#collectResult(test, step.kind)
      case 'end':
        return this.#end(test, step)
    }
  }

  async #createJob(test: RunningTest): Promise<number | null> {
    const { object, loadTest, testnet, loaded } = test
    const desired = testnet === undefined ? null : documentOf(testnet)
    const serving = loaded?.serving ?? null
    if (serving === null || desired?.kind !== 'Testnet') return POLL_MS
    const image = desired.spec.image ?? this.#options.defaultImage
    const { generators, search, arrivals } = loadTest.spec
    // Whoever names a private image has named the Secrets for its registry.
    const { imagePullSecrets } = desired.spec
    const pulled = { ...loadTest, spec: { imagePullSecrets, ...loadTest.spec } }
    for (const each of loadObjects(pulled, serving, image, contextOf(object))) {
      const isJob = each.kind === 'Job'
      const written = await this.#writer.apply(each, isJob ? null : undefined)
      if (isJob) this.#options.jobs.note(written)
    }
    const rate = search?.rateMax ?? Math.round(peakRate(arrivalsOf(arrivals)))
    const started = { ...test.status, generators, rate }
    await this.#report(test, started, unknown(STARTING))
    return POLL_FAST_MS
  }

  /** The status goes first: a Job that is gone while the status counts generators is an abort. */
  async #withdrawJob(test: RunningTest): Promise<number> {
    const { generators: _, ...unstarted } = test.status
    const message = 'The testnet was resharded before the load began: it begins on the new network.'
    await this.#report(test, unstarted, unknown({ reason: 'Waiting', message }))
    if (test.job !== undefined) await this.#writer.remove(test.job)
    return POLL_FAST_MS
  }

  /** All generators have started the load together: the times of its faults count from here. */
  async #recordStart(test: RunningTest): Promise<number | null> {
    for (const fault of loadFaults(test.loadTest, contextOf(test.object)))
      await this.#writer.apply(fault)
    const begun = { ...test.status, startTime: momentText(Date.now()) }
    await this.#report(test, begun, unknown(RUNNING))
    return POLL_MS
  }

  async #collectResult(
    test: RunningTest,
    step: 'pollResult' | 'collectResult',
  ): Promise<number | null> {
    const { object, status, job } = test
    const { client } = this.#options.session
    const log =
      job === undefined ? null : await logOfLoad(client, object.metadata.name, job.metadata)
    const text = log === null ? null : resultOfLog(log)
    const parsed = text === null ? null : LoadResult.safeParse(JSON.parse(text))
    if (text === null && step === 'pollResult') return POLL_FAST_MS
    if (text === null || parsed?.success !== true) {
      const why = 'The load generator ended without a complete result in its log.'
      return this.#end(test, { kind: 'end', verdict: 'Error', why })
    }
    const result = withMarks(
      parsed.data,
      await marksOfFaults(client, object, test.loadTest, parsed.data),
    )
    const isKept = await this.#storeResult(test, result)
    const ended: LoadTestStatus = {
      ...status,
      ...figuresOfResult(result),
      startTime: status.startTime ?? momentText(Date.parse(result.startedAt)),
      completionTime: momentText(Date.now()),
      ...(isKept ? { result: resultName(object.metadata.name) } : {}),
    }
    const isPassed = ended.verdict === 'Passed'
    await this.#report(test, ended, {
      type: 'Succeeded',
      status: isPassed ? 'True' : 'False',
      reason: ended.verdict ?? 'Unknown',
      message:
        ended.message === '' || ended.message === undefined
          ? 'All criteria are met.'
          : ended.message,
    })
    return null
  }

  /**
   * Puts the result where it outlives the pods. One that is too large leaves its figures in the
   * status.
   */
  async #storeResult({ object, loadTest }: RunningTest, result: LoadResult): Promise<boolean> {
    // The page's style and script are files of the clone: whoever fetches the result makes the
    // page.
    const stored = { result: JSON.stringify(result), report: null }
    const { name } = object.metadata
    try {
      const map = resultConfigMap(name, loadTest.spec.testnet, stored, contextOf(object))
      await this.#writer.apply(map)
      return true
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      const note = `${error.message}: it is only in the log of the load generator`
      await this.#options.events.report(object, {
        type: 'Warning',
        reason: 'ResultTooLarge',
        action: 'Load',
        note,
      })
      return false
    }
  }

  async #diagnoseFailure(test: RunningTest, failure: string): Promise<null> {
    const { generators } = test.loadTest.spec
    const { object, job } = test
    const { client } = this.#options.session
    const pods =
      job === undefined ? [] : await podsOfLoad(client, object.metadata.name, job.metadata)
    const end = endOfLoad(failedGenerators(pods), generators, failure)
    return this.#end(test, { kind: 'end', ...end })
  }

  async #end(test: RunningTest, step: Extract<LoadTestStep, { kind: 'end' }>): Promise<null> {
    const { object, job } = test
    const isOurs = job !== undefined && isOwnedBy(job, object.metadata)
    if (isOurs && step.verdict === 'Aborted') await this.#writer.remove(job)
    const ended = {
      ...test.status,
      verdict: step.verdict,
      message: step.why,
      completionTime: momentText(Date.now()),
    }
    await this.#report(test, ended, {
      type: 'Succeeded',
      status: 'False',
      reason: step.verdict,
      message: step.why,
    })
    return null
  }

  async #report(
    test: ReportedTest,
    status: LoadTestStatus,
    condition: ConditionUpdate,
  ): Promise<void> {
    const { object, loadTest } = test
    const { generation = 0 } = object.metadata
    const old = test.status.conditions ?? []
    const changed = changedConditions(old, [condition])
    const nowMs = Date.now()
    const runsForMs = nowMs - Date.parse(status.startTime ?? momentText(nowMs))
    const state = loadTest === null ? 'Ended' : loadTestState(condition, loadTest, runsForMs)
    if (changed.length === 0 && status === test.status && state === status.state) return
    const tools = kstatusConditions({
      moving: condition.status === 'Unknown' ? condition : null,
      stuck: condition.status === 'False' ? condition : null,
    })
    const conditions = [...mergeConditions(old, [condition, ...tools], generation, nowMs)]
    const after: LoadTestStatus = { ...status, observedGeneration: generation, state, conditions }
    this.#options.loadTests.note(await this.#writer.applyStatus(object, after))
    for (const { status: is, reason, message } of changed) {
      const type = is === 'False' || reason === 'OutOfReach' ? 'Warning' : 'Normal'
      await this.#options.events.report(object, { type, reason, action: 'Load', note: message })
    }
  }
}

const RUNNING: Cause = { reason: 'Running', message: 'The load is running.' }

interface ReportedTest {
  readonly object: KubernetesObject
  /** Null where the object is none. */
  readonly loadTest: LoadTest | null
  readonly status: LoadTestStatus
}

interface RunningTest extends ReportedTest {
  readonly loadTest: LoadTest
  readonly testnet: KubernetesObject | undefined
  readonly loaded: LoadedTestnet | null
  /** The Job of its name, which may be an earlier load test's. */
  readonly job: KubernetesObject | undefined
}

function unknown(cause: Cause): ConditionUpdate {
  return { type: 'Succeeded', status: 'Unknown', ...cause }
}

function contextOf(object: KubernetesObject) {
  return { namespace: object.metadata.namespace ?? '', owner: ownerOf(object) }
}

function ownerOf({ apiVersion, kind, metadata }: KubernetesObject): OwnerReference {
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '', controller: true }
}
