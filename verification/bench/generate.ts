import { benchJsonSchema } from './src/bench-result.ts'
import { benchmarksPage } from './src/page.ts'
import { loadRecording } from './src/recording.ts'

/** The benchmarks page and the schema of `--json`, for `npm run generate`. */
export async function generate(): Promise<
  readonly { readonly path: string; readonly content: string }[]
> {
  return [
    {
      path: 'docs/reference/bench.schema.json',
      content: `${JSON.stringify(benchJsonSchema(), null, 2)}\n`,
    },
    { path: 'docs/reference/benchmarks.md', content: benchmarksPage(loadRecording) },
  ]
}
