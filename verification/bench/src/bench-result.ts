import { must } from '@shardnet/protocol/primitives'
import { z } from 'zod'
import { figureDefinitions, figureNames, type Figures } from './figures.ts'
import { Tables } from './tables.ts'

/** Version of the bench's JSON; grows when a reader of the older one would misread it. */
export const BENCH_FORMAT = 4

const FigureNames = z.enum(figureNames)

const Figure = z.strictObject({
  unit: z.string(),
  min: z.number(),
  median: z.number().describe('With one repetition all three are the same.'),
  max: z.number(),
  values: z.array(z.number()).min(1).describe('One per repetition, in order.'),
})

/** Everything that `npm run bench` measured: what `--json` writes. */
export const BenchResult = z.strictObject({
  format: z.literal(BENCH_FORMAT),
  startedAt: z.iso.datetime(),
  repeat: z.int().min(1).describe('Repetitions of each bench.'),
  benches: z.array(z.string()).describe('Benches that ran, in order.'),
  facts: z
    .array(z.strictObject({ name: z.string(), value: z.string() }))
    .describe('Machine, versions, protocol parameters and settings of the load.'),
  figures: z
    .partialRecord(FigureNames, Figure)
    .describe('By name. A figure is missing when its bench did not run.'),
  tables: Tables.describe('Rows of all repetitions.'),
  problems: z
    .array(z.string())
    .describe('Why figures are unreliable, each as BENCH: REASON; empty after a clean run.'),
})
export type BenchResult = z.infer<typeof BenchResult>

/** Minimum, median and maximum of every figure over all repetitions. */
export function summarise(repetitions: readonly Figures[]): BenchResult['figures'] {
  const figures: BenchResult['figures'] = {}
  for (const name of figureNames) {
    const values = repetitions.flatMap((each) => each[name] ?? [])
    if (values.length > 0)
      figures[name] = { unit: figureDefinitions[name].unit, ...spreadOf(values), values }
  }
  return figures
}

/** Minimum, median and maximum of at least one value. */
export function spreadOf(values: readonly number[]): { min: number; median: number; max: number } {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (index: number): number => must(sorted[index], 'there is a value')
  const last = sorted.length - 1
  return { min: at(0), median: (at(last >> 1) + at(sorted.length >> 1)) / 2, max: at(last) }
}

/** The JSON Schema of the bench's JSON, for `docs/reference/bench.schema.json`. */
export function benchJsonSchema(): object {
  return {
    ...z.toJSONSchema(BenchResult, { io: 'input', target: 'draft-2020-12' }),
    $id: `https://shardnet.dev/schemas/bench-${BENCH_FORMAT}.json`,
    title: 'shardnet bench',
  }
}
