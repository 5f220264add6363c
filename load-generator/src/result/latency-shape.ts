import { z } from 'zod'
import { count, Estimate, ms, percentileMs, Summary } from './shapes.ts'

/** The kinds of transaction whose latencies are measured separately, in display order. */
export const latencyKinds = ['inside', 'across', 'deal'] as const
/** A transaction inside one shard, a transfer across shards, or a deal. */
export type LatencyKind = (typeof latencyKinds)[number]

/**
 * The consecutive parts into which a transaction's latency is split. A transaction that stays
 * inside its shard has only the first two.
 */
export const legNames = ['proposed', 'executed', 'relayed', 'credited'] as const

const Legs = z
  .strictObject({
    means: z
      .array(z.strictObject({ leg: z.enum(legNames), meanMs: ms }))
      .describe(
        'A leg ends at the time of the payer’s block (proposed), at its confirmation (executed), ' +
          'at the time of the crediting block (relayed), or at its confirmation (credited). ' +
          'A call between Ethereum chains has only executed and credited.',
      ),
    clampedShare: z
      .number()
      .min(0)
      .max(1)
      .describe('Share of transactions with a block time that was moved between its neighbours.'),
  })
  .describe('The mean latency divided into legs, which add up to it.')
/** The mean latency of one kind of transaction, divided into consecutive legs. */
export type Legs = z.infer<typeof Legs>

const bins = z.array(z.strictObject({ fromMs: ms, toMs: ms, count }))
const encoded = z.string().describe('HdrHistogram V2, compressed, base64; values in microseconds.')

/** The latency summary (count, mean and percentiles) of one kind of transaction. */
export const KindSummary = z.strictObject({
  kind: z
    .enum(latencyKinds)
    .describe('Inside one shard (every transaction of another chain), across shards, or a deal.'),
  summary: Summary,
})
export type KindSummary = z.infer<typeof KindSummary>

/** The median and the 99th percentile of the latency of one kind of transaction. */
export const KindPercentiles = z.strictObject({
  kind: KindSummary.shape.kind,
  p50Ms: percentileMs,
  p99Ms: percentileMs,
})
export type KindPercentiles = z.infer<typeof KindPercentiles>

const QuantileEstimate = Estimate.extend({
  isOpen: z
    .literal(true)
    .optional()
    .describe('The run gives no upper bound, and `high` is only its slowest transaction.'),
}).describe('A percentile with its confidence interval.')

const KindLatency = KindSummary.extend({
  p50Ms: QuantileEstimate.nullable().describe(
    'The median with its interval; null with too few samples or batches.',
  ),
  p99Ms: QuantileEstimate.nullable(),
  legs: Legs.nullable().describe('Null for deals, and where the times of blocks are not known.'),
  bins,
  encoded,
})
/** The latency figures of one kind of transaction: summary, intervals, legs and histogram. */
export type KindLatency = z.infer<typeof KindLatency>

/** The schema of a result's `latency`: by kind of transaction, and for all kinds together. */
export const Latency = z
  .strictObject({
    byKind: z.array(KindLatency).describe('One entry for each kind of which any committed.'),
    summary: Summary.nullable().describe(
      'All kinds together. It depends on their shares, so criteria use it only for a kind that is too rare.',
    ),
    bins,
    encoded,
  })
  .describe(
    'Latency from the scheduled send time to the commit in the last shard touched, for transactions scheduled in the window.',
  )

const KIND_LABELS = {
  inside: 'inside a shard',
  across: 'across shards',
  deal: 'in a deal',
} as const

/** Whether latency figures need a label for their kind, which is when any is not `inside`. */
export function needsKindLabels(all: readonly { readonly kind: LatencyKind }[]): boolean {
  return all.some(({ kind }) => kind !== 'inside')
}

/** Appends a kind's label, as in "p50 across shards", unless every kind in `all` is `inside`. */
export function appendKindLabel(
  text: string,
  kind: LatencyKind,
  all: readonly { readonly kind: LatencyKind }[],
): string {
  return needsKindLabels(all) ? `${text} ${KIND_LABELS[kind]}` : text
}

/** Reduces the summary of each kind to its median and its 99th percentile. */
export function pickPercentiles(kinds: readonly KindSummary[]): KindPercentiles[] {
  return kinds.map(({ kind, summary: { p50Ms, p99Ms } }) => ({ kind, p50Ms, p99Ms }))
}

/** The label of the latency of all kinds, by which a limit judges a kind with too few samples. */
export const TOGETHER = 'for all kinds together'

/** Finds the latency of all kinds together, if only that has a p99 for one of them; else null. */
export function findPooledLatency({ byKind, summary }: z.infer<typeof Latency>) {
  const isNeeded = byKind.length > 1 && byKind.some((each) => each.summary.p99Ms === null)
  return isNeeded && summary !== null && summary.p99Ms !== null ? summary : null
}

/** The latency to which a limit applies, and the label of its kind, such as ` across shards`. */
export interface JudgedLatency {
  readonly ms: number
  readonly kindWords: string
}

/**
 * Finds the highest p50 or p99 among the kinds of transaction. A kind with too few samples for that
 * percentile is judged together with the others.
 * @param together the percentiles of all kinds together.
 * @returns null if all kinds together have too few samples.
 */
export function findHighestPercentile(
  kinds: readonly KindPercentiles[],
  together: Omit<KindPercentiles, 'kind'> | null,
  name: 'p50Ms' | 'p99Ms',
): JudgedLatency | null {
  const candidates = kinds.flatMap((each): JudgedLatency[] => {
    const own = each[name]
    if (own !== null) return [{ ms: own, kindWords: appendKindLabel('', each.kind, kinds) }]
    const pooled = together?.[name] ?? null
    return pooled === null
      ? []
      : [{ ms: pooled, kindWords: kinds.length > 1 ? ` ${TOGETHER}` : '' }]
  })
  return candidates.toSorted((a, b) => b.ms - a.ms)[0] ?? null
}
