/**
 * Turns the documents of a run, and what happened in it, into the documents that repeat it. Faults
 * that somebody injected by hand become the LoadTest's own, and so do reshardings. Pure.
 */
import type { LoadResult } from '@shardnet/load-generator'
import { durationMs, findLoadEndMs } from '@shardnet/load-generator/schema'
import {
  FaultPlan,
  LOAD_FAULTS_MAX,
  type LoadTest,
  type RunDocuments,
} from '@shardnet/operator/api'
import { must } from '@shardnet/protocol/primitives'

type RunEvent = LoadResult['events'][number]
type Resharding = NonNullable<LoadTest['spec']['reshardings']>[number]

/** The documents that repeat a run, and a sentence for each thing that they leave out. */
export interface Rerun extends RunDocuments {
  readonly notes: readonly string[]
}

/** The time by which a fault's recorded length may fall short of its plan without being cleared. */
const SHORT_BY_MS = 1_000

/** Plans the repetition of a run that began with these documents. */
export function planRerun({ testnet, loadTest }: RunDocuments, result: LoadResult): Rerun {
  const seen = listReshardings(result)
  const { reshardings: planned = [], faults: own, search } = loadTest.spec
  const reshardings = seen.length > planned.length ? seen.map(({ entry }) => entry) : planned
  const unplanned = result.events.filter((event) => event.unplanned)
  const repeated = unplanned
    .filter(({ plan, atMs }) => plan && !search && atMs < findLoadEndMs(result))
    .slice(0, LOAD_FAULTS_MAX - own.length)
  const faults = [...own, ...repeated.map((event) => planFaultAgain(event, result))]
  const known = new Set([...repeated, ...seen.flatMap(({ edits }) => edits)])
  const others = result.events.filter(
    (event) => (event.unplanned || event.kind === 'edit') && !known.has(event),
  )
  // A resharding may have been under way, and then the document has the successor's size.
  const first = result.resharding?.stages[0]
  const size = first && {
    shards: first.shards.length,
    validatorsPerShard: first.validatorsPerShard,
  }
  return {
    // kubectl keeps a copy of the whole spec in an annotation.
    testnet: {
      ...testnet,
      metadata: { name: testnet.metadata.name },
      spec: { ...testnet.spec, ...size },
    },
    loadTest: {
      ...loadTest,
      metadata: { name: loadTest.metadata.name },
      // A repetition must not push the runs of its load out of a cluster.
      spec: {
        ...loadTest.spec,
        keepResults: undefined,
        faults,
        ...(reshardings.length > 0 && { reshardings }),
      },
    },
    notes: others.map(({ text }) => `Not repeated: ${text}.`),
  }
}

/** Formats a time of a run for a manifest, whose numbers have at most six digits. */
function formatOffset(ms: number): string {
  const whole = Math.round(ms)
  return `${Math.floor(whole / 1_000)}s${whole % 1_000 === 0 ? '' : `${whole % 1_000}ms`}`
}

/** The plan of a fault that was injected by hand, with the times that it had in the run. */
function planFaultAgain({ plan, atMs, untilMs = atMs }: RunEvent, result: LoadResult): FaultPlan {
  const fault = { ...FaultPlan.parse(plan), at: formatOffset(atMs) }
  const lastedMs = untilMs - atMs
  const isShorter =
    untilMs < result.elapsedMs && lastedMs < durationMs(fault.for ?? '0s') - SHORT_BY_MS
  return isShorter ? { ...fault, for: formatOffset(Math.max(1, lastedMs)) } : fault
}

/** Lists the reshardings that changed the testnet's size, each with the edits that asked for it. */
function listReshardings({ resharding, events }: LoadResult) {
  const { stages = [], pauses = [] } = resharding ?? {}
  return pauses.flatMap(({ outcome, stage, fromMs, untilMs }, index) => {
    if (outcome !== 'resharded') return []
    const before = must(stages[stage], 'a pause ends a stage')
    const { shards, validatorsPerShard } = must(stages[stage + 1], 'a resharding begins a stage')
    const changes =
      Number(shards.length !== before.shards.length) +
      Number(validatorsPerShard !== before.validatorsPerShard)
    if (changes === 0) return []
    const earliestMs = pauses[index - 1]?.untilMs ?? 0
    const edits = events.filter(
      ({ kind, atMs }) => kind === 'edit' && atMs >= earliestMs && atMs <= fromMs,
    )
    const askedMs = edits.at(-1)?.atMs ?? earliestMs
    const asked = edits.filter(({ atMs }) => atMs === askedMs)
    const entry: Resharding = {
      at: formatOffset(askedMs),
      until: formatOffset(untilMs),
      shards: shards.length,
      validatorsPerShard,
    }
    // An event is about one field, so more events mean that more than the size was changed.
    return { entry, edits: asked.length > changes ? [] : asked }
  })
}
