import { arrivalsOf, peakRate, scheduleMs } from '@shardnet/load-generator'
import { servedDocument } from '../../api/cluster-object.ts'
import { loadFaults } from '../../objects/load-faults.ts'
import { loadObjects } from '../../objects/load-job.ts'
import { committeesOf } from '../../plan/faults/fault-order.ts'
import { problemsOfFaults, problemsOfLateFaults } from '../../plan/faults/fault-plan.ts'
import { imageInCluster } from '../../plan/kubernetes/cluster-image.ts'
import { momentText } from '../../plan/kubernetes/conditions.ts'
import { RUNNING, STARTING } from '../../plan/loads/load-test-plan.ts'
import {
  ownedBuildContext,
  type LoadTestHost,
  POLL_FAST_MS,
  POLL_MS,
  type RunningTest,
} from './load-test-run.ts'
import { reportProgress, reportVerdict } from './load-test-status.ts'

/**
 * Creates the Job of the load generators and what it mounts. A LoadTest with a fault that comes too
 * late, or selects what its testnet does not have, gets the verdict Error instead.
 */
export async function createJob(host: LoadTestHost, test: RunningTest): Promise<number | null> {
  const { object, loadTest, testnet, loaded } = test
  const desired = testnet === undefined ? null : servedDocument(testnet)
  const serving = loaded?.serving ?? null
  const spec = desired?.kind === 'Testnet' ? desired.spec : null
  if (loadTest.spec.chain === undefined && (serving === null || spec === null)) return POLL_MS
  const { generators, search, arrivals, workload, faults } = loadTest.spec
  const committees = serving && spec && committeesOf(serving.network, spec)
  const [problem] = [
    ...(committees ? problemsOfFaults(faults, committees) : []),
    ...problemsOfLateFaults(faults, scheduleMs(arrivalsOf(arrivals))),
  ]
  if (problem !== undefined) {
    const message = `${problem.path}: expected ${problem.expected}, got ${problem.got}.`
    await reportVerdict(host, test, { verdict: 'Error', message }, 'Invalid')
    return null
  }
  const image = imageInCluster(loaded?.image ?? host.defaultImage, host.defaultImage)
  // Whoever names a private image has named the Secrets for its registry.
  const imagePullSecrets = spec?.imagePullSecrets
  const pulled = { ...loadTest, spec: { imagePullSecrets, ...loadTest.spec } }
  for (const each of loadObjects(pulled, serving, image, ownedBuildContext(object))) {
    const isJob = each.kind === 'Job'
    const written = await host.writer.apply(each, isJob ? null : undefined)
    if (isJob) host.jobs.note(written)
  }
  // The files of a replay, which only its pods read, may have times of their own.
  const isScheduled = search === undefined && workload.profile !== 'replay'
  const rate = isScheduled ? { rate: Math.round(peakRate(arrivalsOf(arrivals))) } : {}
  const started = { ...test.status, generators, ...rate }
  await reportProgress(host, test, STARTING, started)
  return POLL_FAST_MS
}

/**
 * Deletes a Job whose load has not begun. It resets the status first, or that would be an abort.
 */
export async function withdrawJob(host: LoadTestHost, test: RunningTest): Promise<number> {
  const { generators: _, observations: _seen, ...unstarted } = test.status
  const message = 'The testnet was resharded before the load began: it begins on the new network.'
  await reportProgress(host, test, { reason: 'Waiting', message }, unstarted)
  if (test.job !== undefined) await host.writer.remove(test.job)
  return POLL_FAST_MS
}

/** All generators have started the load together: the times of its faults count from here. */
export async function recordStart(host: LoadTestHost, test: RunningTest): Promise<number> {
  for (const fault of loadFaults(test.loadTest, ownedBuildContext(test.object)))
    await host.writer.apply(fault)
  await reportProgress(host, test, RUNNING, { ...test.status, startTime: momentText(Date.now()) })
  return POLL_MS
}
