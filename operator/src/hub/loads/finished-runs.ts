/**
 * The LoadTests that have ended, as the hub knows them from their stored results, which outlast the
 * LoadTests and Prometheus' history. The hub exports their figures, and removes the oldest of a
 * load that has `spec.keepResults`.
 */
import { parseServedDocument, parseServedStatus } from '../../api/cluster-object.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { LoadTestStatus } from '../../api/testnet-status.ts'
import { verdictName } from '../../client/catalogue.ts'
import type { RunFacts } from '../../client/state-metrics.ts'
import { readLoadResultMetadata, readRunSummary } from '../../objects/result-config-map.ts'
import type { LoadTestHost } from './load-test-run.ts'

/** The most runs that are exported: of one load, and in all. */
const EXPORTED_MAX = { ofLoad: 100, inAll: 500 } as const

/** The caches of the LoadTests, and of the results' ConfigMaps without their data. */
export type RunCaches = Pick<LoadTestHost, 'loadTests' | 'results'>

interface FinishedRun extends Omit<RunFacts, 'isNewImage'> {
  readonly digest: string
  readonly keepResults?: number | undefined
  /** Its LoadTest if that still exists, and then its result if it has one. */
  readonly objects: readonly KubernetesObject[]
}

/** Lists the finished runs of each load, the newest first. */
function groupFinishedRuns(caches: RunCaches): readonly (readonly FinishedRun[])[] {
  const ended = caches.loadTests
    .all()
    .map((object) => ({ object, status: parseServedStatus(LoadTestStatus, object) }))
    .filter(({ status }) => status.verdict !== undefined)
  const byResult = Map.groupBy(
    ended,
    ({ object, status }) => `${object.metadata.namespace}/${status.result}`,
  )
  const stored = caches.results.all().map((object): FinishedRun => {
    const { namespace = '' } = object.metadata
    const { name, loadTest, series, testnet, startedAt, verdict } = readLoadResultMetadata(
      object.metadata,
    )
    const owners = (byResult.get(`${namespace}/${name}`) ?? []).map((each) => each.object)
    return {
      ...readRunSummary(object.metadata),
      namespace,
      name,
      testnet,
      startedAt,
      load: series || loadTest,
      verdict: verdictName(verdict),
      objects: [...owners, object],
    }
  })
  const others = ended.flatMap(({ object, status }) =>
    status.result ? [] : describeRunWithoutResult(object, status),
  )
  const runs = [...stored, ...others].sort(compareNewestFirst)
  return [...Map.groupBy(runs, ({ namespace, load }) => `${namespace}/${load}`).values()]
}

function compareNewestFirst(one: Pick<RunFacts, 'startedAt'>, other: Pick<RunFacts, 'startedAt'>) {
  return Date.parse(other.startedAt) - Date.parse(one.startedAt)
}

function describeRunWithoutResult(object: KubernetesObject, status: LoadTestStatus): FinishedRun {
  const { namespace = '', name, generateName, creationTimestamp = '' } = object.metadata
  const document = parseServedDocument(object)
  const spec = document?.kind === 'LoadTest' ? document.spec : undefined
  return {
    namespace,
    name,
    testnet: spec?.testnet ?? '',
    load: generateName?.replace(/-$/, '') ?? name,
    startedAt: status.startTime ?? creationTimestamp,
    verdict: status.verdict ?? '',
    image: '',
    digest: '',
    figures: {},
    keepResults: spec?.keepResults,
    objects: [object],
  }
}

/** Collects the newest finished runs for the hub's metrics. */
export function collectRunFacts(caches: RunCaches): readonly RunFacts[] {
  const facts = groupFinishedRuns(caches).flatMap((runs) =>
    runs.slice(0, EXPORTED_MAX.ofLoad).map((run, index) => {
      const before = runs.slice(index + 1).find(({ image }) => image !== '')
      const isSame = before?.image === run.image && before.digest === run.digest
      return { ...run, isNewImage: run.image !== '' && !isSame }
    }),
  )
  return facts.sort(compareNewestFirst).slice(0, EXPORTED_MAX.inAll)
}

/**
 * Removes the runs of each load beyond the `keepResults` of its newest one. Runs without that field
 * neither count nor go, so no LoadTest can remove a result that was meant to stay.
 */
export async function removeSurplusRuns(host: RunCaches & Pick<LoadTestHost, 'writer'>) {
  const surplus = groupFinishedRuns(host).flatMap((runs) => {
    const limited = runs.filter(({ keepResults }) => keepResults !== undefined)
    return limited.slice(limited[0]?.keepResults)
  })
  for (const object of surplus.flatMap(({ objects }) => objects)) await host.writer.remove(object)
}
