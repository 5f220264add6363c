import type { V1PodStatus } from '@kubernetes/client-node'
import { LoadResult, type SafetyCheck, withSafety } from '@shardnet/load-generator'
import { resultOfLog } from '@shardnet/load-generator/pod'
import { dataSecretOf } from '@shardnet/node/config'
import { documentOf } from '../api/cluster-object.ts'
import type { Wire } from '../api/wire.ts'
import type { KubernetesObject } from '../objects/kubernetes-object.ts'
import { safetyJobName, safetyObjects } from '../objects/safety-job.ts'
import { imageInCluster } from '../plan/cluster-image.ts'
import type { Cause } from '../plan/conditions.ts'
import { failedGenerators } from '../plan/generator-end.ts'
import { CHECKING, type ObservedJob } from '../plan/load-test-plan.ts'
import { planSafety, safetyBudgetOf } from '../plan/safety-plan.ts'
import { errorMessage } from '../error-message.ts'
import { isApiError } from '../client/api-error.ts'
import { objectPath, RESOURCES } from '../client/resource.ts'
import { hasEnded, jobOf, podsOfLoad, problemOfLoad } from './load-pods.ts'
import { contextOf, type LoadTestHost, type RunningTest } from './load-test-run.ts'
import { readRoot } from './root-secret.ts'

const TURNED_OFF: SafetyCheck = {
  kind: 'notChecked',
  findings: [],
  facts: [{ name: 'turned off', value: 'by spec.safetyCheck of the LoadTest' }],
}

/** Runs the safety check of a load that has ended as a Job, and adds its outcome to the result. */
export async function addSafety(host: LoadTestHost, test: RunningTest, result: LoadResult) {
  const outcome = await checkSafety(host, test, result)
  return 'kind' in outcome ? { result: withSafety(result, outcome) } : { waitsFor: outcome }
}

async function checkSafety(
  host: LoadTestHost,
  test: RunningTest,
  result: LoadResult,
): Promise<SafetyCheck | Cause> {
  const { object, loadTest, loaded } = test
  const { namespace = '', name } = object.metadata
  const job = host.jobs.get(`${namespace}/${safetyJobName(name)}`)
  const observed = job === undefined ? null : await observe(host, job, object)
  const step = planSafety({
    isWanted: loadTest.spec.safetyCheck,
    testnet: loaded?.observed ?? null,
    loaded: test.job === undefined ? null : jobOf(test.job, object).generation,
    job: observed,
  })
  const pods = async () =>
    job === undefined ? [] : podsOfLoad(host.session.client, name, job.metadata)
  switch (step.kind) {
    case 'skip':
      return TURNED_OFF
    case 'createJob':
      return createJob(host, test, result, step.loaded)
    case 'wait':
      return step.cause
    case 'readOutcome':
      return outcomeIn(host, await pods())
    case 'diagnoseFailure':
      return notChecked(failureOf(await pods(), step.failure))
    case 'giveUp':
      // Its pod might still start, beside the next load.
      if (job !== undefined && observed?.isOurs === true) await host.writer.remove(job)
      return notChecked(step.reason)
  }
}

function notChecked(reason: string): SafetyCheck {
  return { kind: 'notChecked', findings: [], facts: [], reason }
}

async function observe(
  { session, failedCreates }: LoadTestHost,
  job: KubernetesObject,
  loadTest: KubernetesObject,
): Promise<ObservedJob> {
  const found = jobOf(job, loadTest)
  if (!found.isOurs || found.isUnderWay || hasEnded(found)) return found
  const { name } = loadTest.metadata
  return { ...found, podProblem: await problemOfLoad(session.client, failedCreates, name, job) }
}

async function createJob(
  host: LoadTestHost,
  { object, loadTest, testnet, loaded }: RunningTest,
  result: LoadResult,
  firstGeneration: number,
): Promise<SafetyCheck | Cause> {
  const desired = testnet === undefined ? null : documentOf(testnet)
  const root = testnet === undefined ? null : await readRoot(host.session.client, testnet)
  const serving = loaded?.serving?.network
  if (desired?.kind !== 'Testnet' || root === null || loaded === null || serving === undefined)
    return notChecked('the testnet is gone')
  const networks = loaded.ledger()
  const { imagePullSecrets } = desired.spec
  const plan = {
    loadTest: { ...loadTest, spec: { imagePullSecrets, ...loadTest.spec } },
    networks,
    loaded: firstGeneration,
    serving: serving.generation,
    dataSecret: dataSecretOf(root.secret.reveal()),
    image: imageInCluster(loaded.image ?? host.defaultImage, host.defaultImage),
    budget: safetyBudgetOf(result, serving),
  }
  try {
    for (const each of safetyObjects(plan, contextOf(object))) {
      const isJob = each.kind === 'Job'
      const written = await host.writer.apply(each, isJob ? null : undefined)
      if (isJob) host.jobs.note(written)
    }
    return CHECKING
  } catch (error) {
    // A quota or an admission policy would refuse it again.
    if (!isApiError(error, 403) && !isApiError(error, 422)) throw error
    return notChecked(`its Job was refused: ${errorMessage(error)}`)
  }
}

async function outcomeIn(
  { session }: LoadTestHost,
  pods: readonly KubernetesObject[],
): Promise<SafetyCheck> {
  const pod = pods.find(({ status }) => (status as Wire<V1PodStatus>).phase === 'Succeeded')
  if (pod === undefined) return notChecked('its pod was removed before its log was read')
  const path = `${objectPath(RESOURCES.pods, pod.metadata)}/log`
  const text = resultOfLog(await session.client.text({ verb: 'get', path }))
  const parsed = LoadResult.shape.safety.safeParse(JSON.parse(text ?? 'null'))
  return parsed.data ?? notChecked('its pod ended without a complete outcome in its log')
}

function failureOf(pods: readonly KubernetesObject[], ofJob: string): string {
  const last = failedGenerators(pods)
    .toSorted((one, other) => one.finishedAt.localeCompare(other.finishedAt))
    .at(-1)
  if (last === undefined) return `its Job failed: ${ofJob}`
  if (last.reason === 'OOMKilled')
    return 'its pod ran out of memory; it gets at least spec.resources.limits.memory'
  return `its Job failed: ${ofJob} Its pod ended with ${last.reason}: ${last.message}`
}
