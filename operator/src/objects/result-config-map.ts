import { gunzipSync, gzipSync } from 'node:zlib'
import type { V1ConfigMap } from '@kubernetes/client-node'
import type { LoadResult } from '@shardnet/load-generator'
import type { Manifest, ObjectMetadata } from '../api/kubernetes-object.ts'
import { LABEL } from './labels.ts'

const RESULT_KEY = 'result.json.gz'
/** The maximum size of a load test's result in its ConfigMap, which holds a mebibyte. */
const BYTES_MAX = 1_000_000
const TEXT_BYTES_MAX = 64 * 2 ** 20
const ANNOTATION = {
  testnet: 'shardnet.dev/testnet',
  startedAt: 'shardnet.dev/started-at',
  verdict: 'shardnet.dev/verdict',
  bytes: 'shardnet.dev/bytes',
  series: 'shardnet.dev/generate-name',
} as const

/** The label selector of the ConfigMaps that hold load tests' results. */
export const RESULTS = `app.kubernetes.io/name=shardnet,${LABEL.part}=result`

/** The summary of a load test's result that a cluster keeps, from the metadata of its ConfigMap. */
export interface StoredResult {
  /** The name of the ConfigMap that holds a load test's result. */
  readonly name: string
  readonly loadTest: string
  /** The `generateName` of the LoadTest without its last dash; empty if it had none. */
  readonly series: string
  readonly testnet: string
  readonly startedAt: string
  readonly verdict: string
  readonly bytes: number
}

/**
 * The ConfigMap with the result of a LoadTest. It has no owner and none of the labels by which a
 * testnet's objects are cached or removed, so it stays until somebody deletes it.
 * @throws {RangeError} when the result does not fit.
 */
export function buildResultConfigMap(
  loadTest: ObjectMetadata,
  result: LoadResult,
): Manifest<V1ConfigMap> {
  const bytes = gzipSync(JSON.stringify(result))
  if (bytes.length > BYTES_MAX) {
    throw new RangeError(`a result of ${bytes.length} bytes does not fit a ConfigMap`)
  }
  const { name, namespace = '', uid = '', generateName = '' } = loadTest
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      // A later LoadTest of the same name has another uid.
      name: `${name}-result-${uid.slice(0, 8)}`,
      namespace,
      labels: {
        'app.kubernetes.io/name': 'shardnet',
        [LABEL.loadTest]: name,
        [LABEL.part]: 'result',
      },
      annotations: {
        [ANNOTATION.testnet]: result.name,
        [ANNOTATION.startedAt]: result.startedAt,
        [ANNOTATION.verdict]: result.verdict.kind,
        [ANNOTATION.bytes]: String(bytes.length),
        [ANNOTATION.series]: generateName.replace(/-$/, ''),
      },
    },
    binaryData: { [RESULT_KEY]: bytes.toString('base64') },
  }
}

/** Reads the summary of a load test's stored result from the metadata of its ConfigMap. */
export function readLoadResultMetadata({
  name,
  labels,
  annotations = {},
}: ObjectMetadata): StoredResult {
  return {
    name,
    loadTest: labels?.[LABEL.loadTest] ?? '',
    series: annotations[ANNOTATION.series] ?? '',
    testnet: annotations[ANNOTATION.testnet] ?? '',
    startedAt: annotations[ANNOTATION.startedAt] ?? '',
    verdict: annotations[ANNOTATION.verdict] ?? '',
    bytes: Number(annotations[ANNOTATION.bytes] ?? 0),
  }
}

/** Decompresses the `result.json` in a result ConfigMap; empty if it is missing or no gzip. */
export function decodeResultConfigMap(object: Readonly<Record<string, unknown>>): string {
  const { binaryData = {} } = object as Pick<V1ConfigMap, 'binaryData'>
  const bytes = Buffer.from(binaryData[RESULT_KEY] ?? '', 'base64')
  try {
    return gunzipSync(bytes, { maxOutputLength: TEXT_BYTES_MAX }).toString()
  } catch {
    return ''
  }
}
