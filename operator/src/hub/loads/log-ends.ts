import type { LoadResult } from '@shardnet/load-generator'
import { isResultLine } from '@shardnet/load-generator/pod'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import type { ApiClient } from '../../client/api-client.ts'
import { objectPath, RESOURCES } from '../../client/resource.ts'
import { errorMessage } from '../../common/error-message.ts'
import { formatLogLine, parseLogLine } from '../../logs/log-lines.ts'
import type { Masks } from '../../logs/masks.ts'
import { sortBySuspicion } from '../../logs/suspects.ts'
import { COMPONENT, LABEL } from '../../objects/labels.ts'
import { listJobPods } from './load-pods.ts'
import type { RunningTest } from './load-test-run.ts'

const GENERATORS_MAX = 2
const VALIDATORS_MAX = 6
const LINES_MAX = 60
const LINE_LENGTH_MAX = 400
/** A generator's log ends with its figures, in up to 125 lines. */
const LINES_READ = 200

/**
 * Adds the ends of the logs that matter to the result of a load that did not pass, since the result
 * outlives the pods. The result does not wait for a log that cannot be read.
 */
export async function addLogEnds(
  client: ApiClient,
  test: RunningTest,
  result: LoadResult,
  masks: Masks,
): Promise<LoadResult> {
  if (result.verdict.kind === 'passed') return result
  // The masks for a program's logs come from its Testnet.
  if (result.chain?.program !== undefined && test.testnet === undefined) return result
  const pods = await choosePods(client, test, result).catch(() => [])
  return { ...result, logs: await Promise.all(pods.map((pod) => fetchLogEnd(client, pod, masks))) }
}

async function choosePods(client: ApiClient, test: RunningTest, result: LoadResult) {
  const { object, loadTest, job } = test
  const byName = (pods: readonly KubernetesObject[]) =>
    pods.toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }))
  const generators = job === undefined ? [] : await listJobPods(client, job.metadata)
  const labelSelector = `${LABEL.testnet}=${loadTest.spec.testnet},app.kubernetes.io/component=${COMPONENT.validator}`
  const pods = loadTest.spec.chain
    ? []
    : await client.list(RESOURCES.pods, object.metadata.namespace ?? '', { labelSelector })
  const validators = byName(pods).map((pod) => {
    const { name } = pod.metadata
    return { pod, name, id: name.split('-').slice(-2).join('/') }
  })
  const suspects = sortBySuspicion(validators, result).slice(0, VALIDATORS_MAX)
  return [...suspects.map(({ pod }) => pod), ...byName(generators).slice(0, GENERATORS_MAX)]
}

async function fetchLogEnd(client: ApiClient, { metadata }: KubernetesObject, masks: Masks) {
  const { name, labels } = metadata
  // shardnet's container is named after the pod's component.
  const container = labels?.['app.kubernetes.io/component'] ?? ''
  const path = `${objectPath(RESOURCES.pods, metadata)}/log`
  const text = await client
    .text({ verb: 'get', path, query: { container, tailLines: String(LINES_READ) } })
    .catch((error: unknown) => `The log could not be read: ${errorMessage(error)}`)
  const lines = text
    .split('\n')
    .filter((line) => line !== '' && !isResultLine(line))
    .slice(-LINES_MAX)
    .map(masks.maskText)
    .map((line) => formatLogLine({ ...parseLogLine(name, line), source: '' }).trimStart())
  return { name, lines: lines.map((line) => line.slice(0, LINE_LENGTH_MAX)) }
}
