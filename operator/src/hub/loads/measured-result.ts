import type { V1ConfigMap } from '@kubernetes/client-node'
import { resultLines, resultOfLog } from '@shardnet/load-generator/pod'
import { metadataOf } from '../../objects/build-context.ts'
import { isOwnedBy, type Manifest } from '../../api/kubernetes-object.ts'
import { LABEL } from '../../objects/labels.ts'
import { isApiError } from '../../client/api-error.ts'
import { RESOURCES } from '../../client/resource.ts'
import { logOfLoad } from './load-pods.ts'
import { ownedBuildContext, type LoadTestHost, type RunningTest } from './load-test-run.ts'

/** A ConfigMap holds a mebibyte. */
const CHARACTERS_MAX = 1_000_000

function measuredConfigMapName({ object }: RunningTest): string {
  return `${object.metadata.name}-measured`
}

/**
 * Keeps the generators' figures in a ConfigMap until there is a verdict: the safety check may take
 * longer than their pods and machines stay. What is too large, or refused, stays in their log.
 */
export async function keepMeasured(host: LoadTestHost, test: RunningTest, json: string) {
  const log = resultLines(json).join('\n')
  if (log.length > CHARACTERS_MAX) return
  const labels = { [LABEL.loadTest]: test.object.metadata.name }
  const metadata = metadataOf(measuredConfigMapName(test), labels, ownedBuildContext(test.object))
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

/** The JSON text of the generators' figures, as they were kept or from their log; else null. */
export async function readMeasured(host: LoadTestHost, test: RunningTest): Promise<string | null> {
  const { status, job } = test
  const kept = status.loadEndTime === undefined ? undefined : await keptLog(host, test)
  const log = kept ?? (job && (await logOfLoad(host.session.client, job.metadata)))
  return resultOfLog(log ?? '')
}

/** Removes what `keepMeasured` wrote. */
export async function dropMeasured(host: LoadTestHost, test: RunningTest): Promise<void> {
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
