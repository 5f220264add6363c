import { benchJsonSchema } from './src/bench-result.ts'
import { renderModelErrors } from './src/model-errors.ts'
import { renderBenchmarks, renderParts } from './src/page.ts'
import { loadRecording } from './src/recording.ts'

/**
 * The pages of recorded figures, the errors that simulated results quote, and the schema of
 * `--json`, for `npm run generate`.
 */
export async function generate(): Promise<
  readonly { readonly path: string; readonly content: string }[]
> {
  return [
    {
      path: 'docs/reference/bench.schema.json',
      content: `${JSON.stringify(benchJsonSchema(), null, 2)}\n`,
    },
    { path: 'docs/reference/benchmarks.md', content: renderBenchmarks(loadRecording) },
    { path: 'verification/docs/parts.md', content: renderParts(loadRecording) },
    {
      path: 'load-generator/src/verdict/model-errors.ts',
      content: renderModelErrors(loadRecording('model')),
    },
  ]
}
