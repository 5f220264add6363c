import type { V1JobStatus, V1PodStatus } from '@kubernetes/client-node'
import { decodeResultLines } from '@shardnet/load-generator/pod'
import { deriveDataSecret } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import type { Wire } from '../../api/schema/wire.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { type SafetyJobPlan, buildSafetyObjects } from '../../objects/safety-job.ts'
import type { Cause } from '../../plan/kubernetes/conditions.ts'
import { AUXILIARY_FIELD } from '../../plan/kubernetes/pod-problem.ts'
import { COMPLETION_INDEX, listPodFailures } from '../../plan/loads/generator-end.ts'
import { CHECKING, type ObservedJob } from '../../plan/loads/load-test-plan.ts'
import { planSafetyCheckStep, type SafetySnapshot } from '../../plan/loads/safety-plan.ts'
import {
  judgePrintedPieces,
  notCheckedOutcome,
  type SafetyOutcome,
} from '../../safety/safety-outcome.ts'
import { errorMessage } from '../../common/error-message.ts'
import { isApiError } from '../../client/api-error.ts'
import { objectPath, RESOURCES } from '../../client/resource.ts'
import {
  hasJobEnded,
  toObservedJob,
  listJobPods,
  diagnoseJobStartProblem,
  readCompletions,
} from './load-pods.ts'
import { buildContextForOwner, type LoadTestHost } from './load-test-run.ts'
import { readRootKey } from '../keys/root-secret.ts'

/**
 * Maximum size of the pieces of a check, which the operator holds together. With four validators in
 * a shard, a block takes 20 characters and an import 32.
 */
const PIECES_CHARACTERS_MAX = 128 * 2 ** 20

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
  switch (step.kind) {
    case 'createJob':
      return createSafetyJob(host, check)
    case 'wait':
      return step.cause
    case 'readOutcome':
      return readSafetyOutcome(host, must(job, 'a Job has ended'), null)
    case 'diagnoseFailure':
      return readSafetyOutcome(host, must(job, 'a Job has failed'), step.failure)
    case 'giveUp':
      // Its pod might still start, beside the next load.
      if (job !== undefined && observed?.isOurs === true) await host.writer.remove(job)
      return notCheckedOutcome(step.reason)
  }
}

async function observeSafetyJob(
  { session, failedCreates }: SafetyHost,
  job: KubernetesObject,
  owner: KubernetesObject,
): Promise<ObservedJob> {
  const found = toObservedJob(job, owner)
  // Where one pod has run, the next can.
  const { succeeded = 0 } = (job['status'] ?? {}) as Wire<V1JobStatus>
  if (!found.isOurs || found.isUnderWay || succeeded > 0 || hasJobEnded(found)) return found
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

/** Reads the pieces from the logs of a Job that has ended, and joins them. */
async function readSafetyOutcome(
  { session: { client }, evictions }: SafetyHost,
  job: KubernetesObject,
  failure: string | null,
): Promise<SafetyOutcome> {
  const pods = await listJobPods(client, job.metadata)
  const printed = Array.from<unknown>({ length: readCompletions(job) })
  const indexOf = ({ metadata }: KubernetesObject) =>
    Number(metadata.labels?.[COMPLETION_INDEX] ?? 0)
  let characters = 0
  for (const pod of pods) {
    if ((pod['status'] as Wire<V1PodStatus> | undefined)?.phase !== 'Succeeded') continue
    const path = `${objectPath(RESOURCES.pods, pod.metadata)}/log`
    const text = decodeResultLines(await client.text({ verb: 'get', path }))
    characters += text?.length ?? 0
    if (characters > PIECES_CHARACTERS_MAX)
      return judgePrintedPieces(printed, 'its shards keep too many blocks to be compared')
    printed[indexOf(pod)] = JSON.parse(text ?? 'null')
  }
  const failed = pods.filter((pod) => printed[indexOf(pod)] === undefined)
  const reason = failure === null ? null : jobFailureText(failed, failure, evictions.find(job))
  return judgePrintedPieces(printed, reason)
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
