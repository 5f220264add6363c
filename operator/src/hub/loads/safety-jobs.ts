import type { V1PodStatus } from '@kubernetes/client-node'
import { decodeResultLines } from '@shardnet/load-generator/pod'
import { deriveDataSecret } from '@shardnet/node/config'
import type { Wire } from '../../api/schema/wire.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { type SafetyJobPlan, buildSafetyObjects } from '../../objects/safety-job.ts'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import { AUXILIARY_FIELD } from '../../plan/kubernetes/pod-problem.ts'
import { listPodFailures } from '../../plan/loads/generator-end.ts'
import { CHECKING, type ObservedJob } from '../../plan/loads/load-test-plan.ts'
import { planSafetyCheckStep, type SafetySnapshot } from '../../plan/loads/safety-plan.ts'
import { SafetyOutcome } from '../../safety/safety-outcome.ts'
import { errorMessage } from '../../common/error-message.ts'
import { isApiError } from '../../client/api-error.ts'
import { objectPath, RESOURCES } from '../../client/resource.ts'
import { hasJobEnded, toObservedJob, listJobPods, diagnoseJobStartProblem } from './load-pods.ts'
import { buildContextForOwner, type LoadTestHost } from './load-test-run.ts'
import { readRootKey } from '../keys/root-secret.ts'

/** The clients, caches and default image needed to run the Job of a safety check. */
export type SafetyHost = Pick<
  LoadTestHost,
  'session' | 'writer' | 'jobs' | 'evictions' | 'failedCreates' | 'defaultImage'
>

/**
 * A request to run a safety check as a Job, for a load that has ended or for a resharding's cut.
 */
interface WantedCheck extends Omit<SafetySnapshot, 'job'> {
  /** The name of a safety check's Job. */
  readonly name: string
  readonly owner: KubernetesObject
  /** Describes a safety check's Job, when it is to be created; null if the testnet is gone. */
  readonly describe: () => JobDescription | null
}

interface JobDescription extends Omit<SafetyJobPlan, 'name' | 'testnet' | 'dataSecret' | 'image'> {
  readonly testnet: KubernetesObject
}

/**
 * Takes the next step of a safety check. Returns its outcome, or the reason why it is still
 * waiting.
 */
export async function advanceSafetyCheckJob(
  host: SafetyHost,
  check: WantedCheck,
): Promise<SafetyOutcome | Cause> {
  const { name, owner, testnet, loaded } = check
  const job = host.jobs.get(`${owner.metadata.namespace ?? ''}/${name}`)
  const observed = job === undefined ? null : await observeSafetyJob(host, job, owner)
  const step = planSafetyCheckStep({ testnet, loaded, job: observed })
  const pods = async () => (job === undefined ? [] : listJobPods(host.session.client, job.metadata))
  switch (step.kind) {
    case 'createJob':
      return createSafetyJob(host, check)
    case 'wait':
      return step.cause
    case 'readOutcome':
      return readSafetyOutcome(host, await pods())
    case 'diagnoseFailure':
      return notCheckedOutcome(jobFailureText(await pods(), step.failure, host.evictions.find(job)))
    case 'giveUp':
      // Its pod might still start, beside the next load.
      if (job !== undefined && observed?.isOurs === true) await host.writer.remove(job)
      return notCheckedOutcome(step.reason)
  }
}

/** The outcome of a safety check that gave no answer; `reason` completes "not checked: …". */
export function notCheckedOutcome(reason: string): SafetyOutcome {
  return { kind: 'notChecked', findings: [], facts: [], reason }
}

async function observeSafetyJob(
  { session, failedCreates }: SafetyHost,
  job: KubernetesObject,
  owner: KubernetesObject,
): Promise<ObservedJob> {
  const found = toObservedJob(job, owner)
  if (!found.isOurs || found.isUnderWay || hasJobEnded(found)) return found
  return {
    ...found,
    podProblem: await diagnoseJobStartProblem(session.client, failedCreates, job, AUXILIARY_FIELD),
  }
}

/**
 * Applies the objects of a safety check. Returns the cause `CHECKING`, or a "not checked" outcome
 * if it cannot run.
 */
async function createSafetyJob(
  host: SafetyHost,
  { name, owner, describe }: WantedCheck,
): Promise<SafetyOutcome | Cause> {
  const wanted = describe()
  if (wanted === null) return notCheckedOutcome('the testnet is gone')
  const { testnet } = wanted
  const root = await readRootKey(host.session.client, testnet)
  if (root === null) return notCheckedOutcome('the root Secret of the testnet is gone')
  const plan = {
    ...wanted,
    name,
    testnet: testnet.metadata.name,
    dataSecret: deriveDataSecret(root.reveal()),
    image: host.defaultImage,
  }
  try {
    for (const each of buildSafetyObjects(plan, buildContextForOwner(owner))) {
      const isJob = each.kind === 'Job'
      const written = await host.writer.apply(each, isJob ? null : undefined)
      if (isJob) host.jobs.note(written)
    }
    return CHECKING
  } catch (error) {
    // A quota or an admission policy would refuse it again.
    if (!isApiError(error, 403) && !isApiError(error, 422)) throw error
    return notCheckedOutcome(`its Job was refused: ${errorMessage(error)}`)
  }
}

async function readSafetyOutcome(
  { session }: SafetyHost,
  pods: readonly KubernetesObject[],
): Promise<SafetyOutcome> {
  const pod = pods.find(({ status }) => (status as Wire<V1PodStatus>).phase === 'Succeeded')
  if (pod === undefined) return notCheckedOutcome('its pod was removed before its log was read')
  const path = `${objectPath(RESOURCES.pods, pod.metadata)}/log`
  const text = decodeResultLines(await session.client.text({ verb: 'get', path }))
  const parsed = SafetyOutcome.safeParse(JSON.parse(text ?? 'null'))
  return parsed.data ?? notCheckedOutcome('its pod exited without a complete outcome in its log')
}

function jobFailureText(
  pods: readonly KubernetesObject[],
  ofJob: string,
  eviction: string | null,
): string {
  const last = listPodFailures(pods)
    .toSorted((one, other) => one.finishedAt.localeCompare(other.finishedAt))
    .at(-1)
  if (last?.reason === 'OOMKilled')
    return `its pod ran out of memory; raise limits.memory in ${AUXILIARY_FIELD}`
  if (eviction !== null) return `its Job failed: ${ofJob} ${eviction}`
  if (last === undefined) return `its Job failed: ${ofJob}`
  return `its Job failed: ${ofJob} Its pod exited with ${last.reason}: ${last.message}`
}
