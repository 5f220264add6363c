import { gunzipSync, gzipSync } from 'node:zlib'
import type { V1ConfigMap } from '@kubernetes/client-node'
import { type LoadResult, parseStoredResult } from '@shardnet/load-generator'
import { listRunFigures } from '@shardnet/load-generator/report'
import { z } from 'zod'
import type { KubernetesObject, Manifest, ObjectMetadata } from '../api/kubernetes-object.ts'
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
  summary: 'shardnet.dev/summary',
} as const
const IMAGE_CHARACTERS_MAX = 256

/** What the hub needs of a result without reading it: its figures, its image and its limit. */
const RunSummary = z.object({
  figures: z.record(z.string(), z.number()).default({}),
  image: z.string().default(''),
  digest: z.string().default(''),
  keepResults: z.int().min(1).optional(),
})

function encodeRunSummary(result: LoadResult, keepResults?: number): string {
  const findFact = (name: string) =>
    result.configuration.facts
      .find((each) => each.name === name)
      ?.value.slice(0, IMAGE_CHARACTERS_MAX)
  const images = { image: findFact('image'), digest: findFact('image digest') }
  return JSON.stringify({ figures: listRunFigures(result), ...images, keepResults })
}

/** Reads the summary in the metadata of a result's ConfigMap; an empty one if it has none. */
export function readRunSummary({ annotations = {} }: ObjectMetadata) {
  try {
    return RunSummary.parse(JSON.parse(annotations[ANNOTATION.summary] ?? ''))
  } catch {
    return RunSummary.parse({})
  }
}

/**
 * Reduces a result's ConfigMap to its metadata, for a cache. One of an earlier release has no
 * summary there, and gets it from its data.
 */
export function summariseResultConfigMap(object: KubernetesObject): KubernetesObject {
  const { apiVersion, kind, metadata } = object
  const hasSummary = metadata.annotations?.[ANNOTATION.summary] !== undefined
  const reading = hasSummary ? null : parseStoredResult(decodeResultConfigMap(object))
  if (reading?.kind !== 'read') return { apiVersion, kind, metadata }
  const annotations = {
    ...metadata.annotations,
    [ANNOTATION.summary]: encodeRunSummary(reading.result),
  }
  return { apiVersion, kind, metadata: { ...metadata, annotations } }
}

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
 * testnet's objects are cached or removed, so it stays until somebody deletes it, or later
 * runs push it beyond `keepResults`.
 * @throws {RangeError} when the result does not fit.
 */
export function buildResultConfigMap(
  loadTest: ObjectMetadata,
  result: LoadResult,
  keepResults?: number,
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
        [ANNOTATION.summary]: encodeRunSummary(result, keepResults),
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
