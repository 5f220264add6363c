import { resolveArrivals, peakRate, scheduleMs } from '@shardnet/load-generator'
import { parseServedDocument } from '../../api/cluster-object.ts'
import { findClusterLoadProblems } from '../../plan/loads/program-load.ts'
import { isInCluster } from '../../client/cluster-access.ts'
import { buildLoadTestFaults, endFaultsWithLoad } from '../../objects/load-faults.ts'
import { LABEL } from '../../objects/labels.ts'
import { buildProgramKeySecret } from '../../objects/program-pod.ts'
import { buildLoadObjects, loadJobName } from '../../objects/load-job.ts'
import { describeCommittees } from '../../plan/faults/fault-order.ts'
import { findFaultProblems, findLateFaultProblems } from '../../plan/faults/fault-plan.ts'
import { formatApiTimestamp } from '../../plan/kubernetes/conditions.ts'
import { RUNNING, STARTING } from '../../plan/loads/load-test-plan.ts'
import { readRootKey } from '../keys/root-secret.ts'
import { measureClockAheadMs } from './generator-clock.ts'
import { findFirstLoadPod } from './load-pods.ts'
import {
  buildContextForOwner,
  type LoadTestHost,
  POLL_FAST_MS,
  POLL_MS,
  type RunningTest,
} from './load-test-run.ts'
import { writeLoadTestProgress, writeLoadTestVerdict } from './load-test-status.ts'

/**
 * Creates the Job of the load generators and the objects that it mounts. A LoadTest with a fault
 * that comes too late, or that asks for what its testnet does not have, gets the verdict Error
 * instead.
 */
export async function createLoadJob(host: LoadTestHost, test: RunningTest): Promise<number | null> {
  const { object, loadTest, testnet, loaded } = test
  const desired = testnet === undefined ? null : parseServedDocument(testnet)
  const serving = loaded?.serving ?? null
  const spec = desired?.kind === 'Testnet' ? desired.spec : null
  if (loadTest.spec.chain === undefined && (serving === null || spec === null)) return POLL_MS
  const { generators, search, arrivals, workload, faults } = loadTest.spec
  const committees = serving && spec && describeCommittees(serving.network, spec)
  const [problem] = [
    ...(committees ? findFaultProblems(faults, committees) : []),
    ...findLateFaultProblems(faults, scheduleMs(resolveArrivals(arrivals))),
    ...(spec?.program ? findClusterLoadProblems(spec.program, spec, loadTest) : []),
  ]
  if (problem !== undefined) {
    const message = `${problem.path}: expected ${problem.expected}, got ${problem.got}.`
    await writeLoadTestVerdict(host, test, { verdict: 'Error', message }, 'Invalid')
    return null
  }
  if (testnet !== undefined && spec?.program !== undefined) {
    const root = await readRootKey(host.session.client, testnet)
    if (root === null) return POLL_MS
    const name = loadJobName(object.metadata.name)
    const labels = { [LABEL.loadTest]: object.metadata.name }
    await host.writer.apply(buildProgramKeySecret(name, labels, root, buildContextForOwner(object)))
  }
  const image = host.defaultImage
  // A testnet's Secrets for a private registry usually serve for the operator's image too.
  const imagePullSecrets = spec?.imagePullSecrets
  const pulled = { ...loadTest, spec: { imagePullSecrets, ...loadTest.spec } }
  for (const each of buildLoadObjects(pulled, serving, image, buildContextForOwner(object))) {
    const isJob = each.kind === 'Job'
    const written = await host.writer.apply(each, isJob ? null : undefined)
    if (isJob) host.jobs.note(written)
  }
  // The files of a replay, which only its pods read, may have times of their own.
  const isScheduled = search === undefined && workload.profile !== 'replay'
  const rate = isScheduled ? { rate: Math.round(peakRate(resolveArrivals(arrivals))) } : {}
  const started = { ...test.status, generators, ...rate }
  await writeLoadTestProgress(host, test, STARTING, started)
  return POLL_FAST_MS
}

/**
 * Deletes a Job whose load has not begun. It resets the status first, or the missing Job would
 * count as an abort.
 */
export async function deleteUnstartedLoadJob(
  host: LoadTestHost,
  test: RunningTest,
): Promise<number> {
  const { generators: _, observations: _seen, ...unstarted } = test.status
  const message = 'The testnet was resharded before the load began: it begins on the new network.'
  await writeLoadTestProgress(host, test, { reason: 'Waiting', message }, unstarted)
  if (test.job !== undefined) await host.writer.remove(test.job)
  return POLL_FAST_MS
}

/** Records the start of the load and creates the LoadTest's Faults, whose times count from now. */
export async function recordLoadStart(host: LoadTestHost, test: RunningTest): Promise<number> {
  const isProgram = test.loaded?.serving?.program !== undefined
  const loadTest = isProgram ? endFaultsWithLoad(test.loadTest) : test.loadTest
  for (const fault of buildLoadTestFaults(loadTest, buildContextForOwner(test.object)))
    await host.writer.apply(fault)
  const startTime = formatApiTimestamp(Date.now())
  // An operator outside of the cluster cannot reach pods.
  const job = isInCluster() ? test.job : undefined
  const pod = job && (await findFirstLoadPod(host.session.client, job.metadata))
  const generatorAheadMs = pod && (await measureClockAheadMs(pod))
  await writeLoadTestProgress(host, test, RUNNING, {
    ...test.status,
    startTime,
    ...(generatorAheadMs && { generatorAheadMs }),
  })
  return POLL_MS
}
