import {
  describeResultRefusal,
  judgeRun,
  type LoadFigures,
  type LoadResult,
  parseStoredFigures,
} from '@shardnet/load-generator'
import { isOwnedBy, type Manifest } from '../../api/kubernetes-object.ts'
import { buildResultConfigMap } from '../../objects/result-config-map.ts'
import { type Cause, formatApiTimestamp } from '../../plan/kubernetes/conditions.ts'
import { judgeFailedLoad, listPodFailures } from '../../plan/loads/generator-end.ts'
import { summariseResultForStatus, RUNNING } from '../../plan/loads/load-test-plan.ts'
import {
  decodeLoadOutput,
  judgeProgramOutcome,
  type ProgramFindings,
} from '../../plan/loads/program-outcome.ts'
import { isApiError } from '../../client/api-error.ts'
import { fetchLoadLog, listJobPods } from './load-pods.ts'
import { Masks } from '../../logs/masks.ts'
import { addLogEnds } from './log-ends.ts'
import { runLoadSafetyCheck } from './load-safety.ts'
import {
  type LoadTestHost,
  buildContextForOwner,
  POLL_FAST_MS,
  POLL_MS,
  type RunningTest,
} from './load-test-run.ts'
import { writeLoadTestProgress, writeLoadTestVerdict } from './load-test-status.ts'
import type { V1ConfigMap } from '@kubernetes/client-node'
import { encodeResultLines, decodeResultLines } from '@shardnet/load-generator/pod'
import { dateByHubClock } from './generator-clock.ts'
import { buildMetadata } from '../../objects/build-context.ts'
import { LABEL } from '../../objects/labels.ts'
import { RESOURCES } from '../../client/resource.ts'

/**
 * Builds the result from the generators' figures, stores it, and gives the LoadTest its verdict.
 */
export async function collectLoadTestResult(
  host: LoadTestHost,
  test: RunningTest,
  step: 'pollResult' | 'collectResult',
): Promise<number | null> {
  const { status } = test
  const text = await readMeasured(host, test)
  const output = text === null ? null : decodeLoadOutput(text, status.generatorAheadMs)
  const reading = output && parseStoredFigures(output.figures)
  if (text === null && step === 'pollResult') {
    await writeLoadTestProgress(host, test, RUNNING)
    return POLL_FAST_MS
  }
  if (reading?.kind !== 'read') {
    const why =
      reading === null
        ? 'The load generator exited without a complete result in its log.'
        : `The load generator's figures cannot be judged: ${describeResultRefusal(reading)}.`
    return endLoadTestWithoutResult(
      host,
      test,
      endByEviction(host, test) ?? { verdict: 'Error', why },
    )
  }
  const figures = withEviction(reading.result, host.evictions.find(test.job))
  const dated = dateByHubClock(figures, status.generatorAheadMs)
  const judged = await judgeEndedLoad(host, test, dated, output?.findings ?? null)
  if ('reason' in judged) {
    const isNew = status.loadEndTime === undefined
    if (isNew) await keepMeasured(host, test, JSON.stringify(figures))
    const ended = isNew ? { ...status, loadEndTime: formatApiTimestamp(Date.now()) } : status
    await writeLoadTestProgress(host, test, judged, ended)
    return POLL_FAST_MS
  }
  const masks = createMasks(test)
  const result = await addLogEnds(host.session.client, test, masks.maskResult(judged), masks)
  const stored = await storeResult(host, test, result)
  if ('reason' in stored) {
    await writeLoadTestProgress(host, test, stored)
    return POLL_MS
  }
  await writeLoadTestVerdict(host, test, {
    ...summariseResultForStatus(result),
    startTime: status.startTime ?? formatApiTimestamp(Date.parse(result.startedAt)),
    ...stored,
  })
  await dropMeasured(host, test)
  return null
}

/** Creates the masks for what the pods of a load and of its testnet have printed. */
function createMasks({ testnet, loadTest }: RunningTest): Masks {
  return new Masks([testnet, loadTest])
}

/**
 * Names a pod's eviction as the cause in the figures of an interrupted load, since a generator sees
 * only the signal.
 */
function withEviction(figures: LoadFigures, eviction: string | null): LoadFigures {
  return figures.interrupted && eviction !== null ? { ...figures, interruption: eviction } : figures
}

/**
 * Returns the verdict `Aborted` with its reason for a load that has no result because a pod was
 * evicted; null if none was.
 */
function endByEviction({ evictions }: LoadTestHost, { job }: RunningTest) {
  const eviction = evictions.find(job)
  return eviction === null ? null : ({ verdict: 'Aborted', why: `${eviction}.` } as const)
}

/**
 * Judges a load that has ended. Returns the result, or the reason why its safety check is still
 * waiting.
 */
async function judgeEndedLoad(
  host: LoadTestHost,
  test: RunningTest,
  measured: LoadFigures,
  findings: ProgramFindings | null,
): Promise<LoadResult | Cause> {
  if (test.loadTest.spec.chain !== undefined) return judgeRun(measured)
  if (findings !== null) {
    const { figures, events } = await host.observer.finish(test, measured)
    return judgeProgramOutcome(figures, findings, events)
  }
  const safety = await runLoadSafetyCheck(host, test, measured)
  if (!('kind' in safety)) return safety
  const { figures, events } = await host.observer.finish(test, measured)
  return judgeRun(figures, events, safety)
}

/**
 * Stores the result in a ConfigMap that outlives the LoadTest. If it is too large, only the status
 * has its figures. If the API server refuses it, as over a quota, the cause is returned for a
 * retry.
 */
async function storeResult(
  host: LoadTestHost,
  test: RunningTest,
  result: LoadResult,
): Promise<{ readonly result?: string } | Cause> {
  const { object, loadTest } = test
  try {
    const map = buildResultConfigMap(object.metadata, result, loadTest.spec.keepResults)
    const { metadata } = await host.writer.apply(map)
    return { result: metadata.name }
  } catch (error) {
    if (isApiError(error, 403)) {
      const message = `The result cannot be stored, and may be lost in an hour: ${error.message}`
      return { reason: 'ResultRefused', message }
    }
    if (!(error instanceof RangeError)) throw error
    const { logs, ...bare } = result
    if (logs !== undefined) return storeResult(host, test, bare)
    const note = `${error.message}: its figures are only in the log of the load generator`
    await host.events.report(object, {
      type: 'Warning',
      reason: 'ResultTooLarge',
      action: 'Load',
      note,
    })
    return {}
  }
}

/** Ends a LoadTest whose Job failed, with the reason that its pods give. */
export async function endFailedLoadTest(
  host: LoadTestHost,
  test: RunningTest,
  failure: string,
): Promise<null> {
  const { job, loadTest } = test
  const { client } = host.session
  const pods = job === undefined ? [] : await listJobPods(client, job.metadata)
  const failures = listPodFailures(pods, createMasks(test).maskText)
  const end = judgeFailedLoad(failures, loadTest.spec.generators, failure)
  return endLoadTestWithoutResult(host, test, endByEviction(host, test) ?? end)
}

/** Gives a LoadTest a verdict without a result. An abort also deletes its Job, to stop the load. */
export async function endLoadTestWithoutResult(
  host: LoadTestHost,
  test: RunningTest,
  { verdict, why }: { readonly verdict: 'Aborted' | 'Error'; readonly why: string },
): Promise<null> {
  const { object, job } = test
  const isOurs = job !== undefined && isOwnedBy(job, object.metadata)
  if (isOurs && verdict === 'Aborted') await host.writer.remove(job)
  await writeLoadTestVerdict(host, test, { verdict, message: why })
  return null
}

/** The longest log of load figures that is kept in a ConfigMap, which holds a mebibyte. */
const CHARACTERS_MAX = 1_000_000

function measuredConfigMapName({ object }: RunningTest): string {
  return `${object.metadata.name}-measured`
}

/**
 * Keeps the load generators' figures in a ConfigMap until there is a verdict: the safety check may
 * take longer than their pods and machines stay. Figures that are too large, or refused, stay only
 * in their log.
 */
async function keepMeasured(host: LoadTestHost, test: RunningTest, json: string) {
  const log = encodeResultLines(json).join('\n')
  if (log.length > CHARACTERS_MAX) return
  const labels = { [LABEL.loadTest]: test.object.metadata.name }
  const metadata = buildMetadata(
    measuredConfigMapName(test),
    labels,
    buildContextForOwner(test.object),
  )
  const map: Manifest<V1ConfigMap> = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata,
    data: { log },
  }
  try {
    await host.writer.apply(map)
  } catch (error) {
    if (!isApiError(error, 403)) throw error
  }
}

/**
 * Reads the JSON of the load generators' figures from the saved ConfigMap or from their log; null
 * if there is none.
 */
async function readMeasured(host: LoadTestHost, test: RunningTest): Promise<string | null> {
  const { status, job } = test
  const kept = status.loadEndTime === undefined ? undefined : await keptLog(host, test)
  const log = kept ?? (job && (await fetchLoadLog(host.session.client, job.metadata)))
  return decodeResultLines(log ?? '')
}

/**
 * Deletes the ConfigMap that keeps the load generators' figures until a LoadTest has its verdict.
 */
async function dropMeasured(host: LoadTestHost, test: RunningTest): Promise<void> {
  if (test.status.loadEndTime === undefined) return
  const { namespace = '' } = test.object.metadata
  await host.writer.removeNamed(RESOURCES.configMaps, namespace, measuredConfigMapName(test))
}

async function keptLog({ session }: LoadTestHost, test: RunningTest): Promise<string | undefined> {
  const { metadata } = test.object
  const { namespace = '' } = metadata
  const query = { fieldSelector: `metadata.name=${measuredConfigMapName(test)}` }
  const maps = await session.client.list<Manifest<V1ConfigMap>>(
    RESOURCES.configMaps,
    namespace,
    query,
  )
  const isKept = (map: Manifest<V1ConfigMap>) =>
    map.metadata.name === measuredConfigMapName(test) && isOwnedBy(map, metadata)
  return maps.find(isKept)?.data?.['log']
}
