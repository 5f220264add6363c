import type { FinalStatus } from '../src/counting/final-status.ts'
import { Tally } from '../src/counting/tally.ts'
import { assembleFigures } from '../src/analysis/assemble.ts'
import type { Criteria } from '../src/analysis/criteria.ts'
import type { Reading } from '../src/resources/reading.ts'
import type { LoadFigures, LoadResult, SafetyCheck } from '../src/result/result.ts'
import type { ChainResult } from '../src/result/chain-shape.ts'
import type { RunEvent } from '../src/result/event-shape.ts'
import type { Unseen } from '../src/result/unseen-shape.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import type { ProfileName } from '../src/workload/workload.ts'
import { END, REQUEST } from './example-result.ts'

/** What happens in a run of a minute on two shards, which sends one transaction a second. */
export interface RunScript {
  /** The length of the run in seconds; 60 by default. */
  readonly seconds?: number
  /** The ends of the transactions from second 20 on; all others commit. */
  readonly ends?: readonly FinalStatus[]
  /** Seconds between which the generator confirms no block of shard 1. */
  readonly withoutBlocks?: readonly [from: number, until: number]
  readonly blockSeconds?: number
  readonly unseen?: readonly Unseen[]
  readonly events?: readonly RunEvent[]
  readonly deviations?: readonly string[]
  readonly safety?: SafetyCheck
  readonly criteria?: Partial<Criteria>
  readonly profile?: ProfileName
  readonly interrupted?: boolean
  readonly isLate?: boolean
  readonly latencyMs?: number
  readonly chain?: ChainResult
  readonly readings?: readonly Reading[]
  /** Replaces parts of the figures before they are judged. */
  readonly figures?: Partial<LoadFigures>
  readonly validatorHeights?: LoadFigures['validatorHeights']
}

/** The result of such a run, by the same code as that of a real one. */
export function resultOf(script: RunScript): LoadResult {
  const { ends = [], withoutBlocks: [from, until] = [0, 0], blockSeconds = 1 } = script
  const { seconds = 60 } = script
  const tally = new Tally(2, { fromMs: 0, toMs: seconds * 1_000 })
  let heights = [1, 1]
  for (let second = 0; second < seconds; second++) {
    const scheduledMs = second * 1_000
    const payerShard = second % 2
    const status = ends[second - 20] ?? { kind: 'committed' }
    const nowMs = scheduledMs + (script.latencyMs ?? 500)
    tally.onScheduled(scheduledMs)
    tally.onSent(payerShard, scheduledMs, scheduledMs + (script.isLate === true ? 300 : 0))
    tally.onFinalStatus({ status, payerShard, crossShard: false, scheduledMs, nowMs })
    const stands = (shard: number) => shard === 1 && second >= from && second < until
    if (second % blockSeconds === 0)
      heights = heights.map((height, shard) => (stands(shard) ? height : height + 1))
    tally.onSample(scheduledMs, 1, heights)
  }
  const unasked = {
    committedPerSecondMin: null,
    p99MaxMs: null,
    blockGapMaxMs: null,
    steady: false,
  }
  const request = {
    ...REQUEST,
    workload: { ...REQUEST.workload, profile: script.profile ?? 'payments' },
    criteria: { ...unasked, lostMax: 0, failedShareMax: 0, ...script.criteria },
  }
  const end = {
    ...END,
    elapsedMs: seconds * 1_000,
    stoppedMs: seconds * 1_000,
    heightsLast: heights,
    interrupted: script.interrupted ?? false,
    unseen: script.unseen ?? [],
    validatorHeights: script.validatorHeights,
  }
  const { readings = [] } = script
  const figures = assembleFigures(request, tally, end, { readings, cores: 2, substitutions: 0 })
  const deviations = (script.deviations ?? []).map((text) => {
    return { kind: 'note', from: figures.startedAt, text, deviation: true } as const
  })
  const events = [...figures.events, ...(script.events ?? [])]
  return judgeRun(
    { ...figures, ...script.figures, events, ...(script.chain && { chain: script.chain }) },
    deviations,
    script.safety,
  )
}
