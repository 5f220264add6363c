import type { NamedResult } from '@shardnet/load-generator/report'
import { z } from 'zod'
import type { BenchResult } from './bench-result.ts'
import type { Summary } from './recording.ts'
import type { Section } from './sections.ts'

const PartUse = z.object({ cores: z.number(), bytes: z.number() })
const LoadStart = z.object({ startSeconds: z.number() })

/** The part of the JSON of `npm run bench -- --operator --load` that the page shows. */
export const ScaleFigures = z.object({
  shards: z.int(),
  validatorsPerShard: z.int(),
  operator: PartUse,
  rpcNode: PartUse,
  prometheus: PartUse,
  partition: LoadStart,
  stall: LoadStart,
  generators: z.array(z.object({ cpuSeconds: z.number(), residentBytesMax: z.number() })),
  queries: z.array(z.object({ seconds: z.number() })),
})
export type ScaleFigures = z.infer<typeof ScaleFigures>

/** The files that a script has written. */
export interface Written {
  /** The results of its runs, the earliest first, each named by its path. */
  readonly runs: readonly NamedResult[]
  /** The results of its benches. */
  readonly benches: readonly BenchResult[]
  /** The results of its scale runs, which it writes into the folder `scale`. */
  readonly scales: readonly ScaleFigures[]
}

/** A section of the benchmarks page. */
export interface Question extends Section {
  /** Lines for `sh`. Each command writes below the working folder. */
  readonly script: readonly string[]
  /** The plots that the script writes, by the names under which `docs/pictures` keeps them. */
  readonly plots?: Readonly<Record<string, { readonly file: string; readonly alt: string }>>
  /** @throws {BenchError} if the runs lack a figure. */
  readonly tabulate: (written: Written) => Summary
}
