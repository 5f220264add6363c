import { benchJsonSchema } from './src/bench-result.ts'
import { latencyPlot } from './src/light/plot.ts'
import { benchmarksPage, plotPathOf } from './src/page.ts'
import { loadRecording } from './src/recording.ts'
import { sections } from './src/sections.ts'

/** The benchmarks page, its plots and the schema of `--json`, for `npm run generate`. */
export async function generate(): Promise<
  readonly { readonly path: string; readonly content: string }[]
> {
  const plots = sections.flatMap(({ name }) => {
    const curves = loadRecording(name)?.curves
    if (curves === undefined) return []
    return [{ path: `docs/${plotPathOf(name)}`, content: latencyPlot(curves) }]
  })
  return [
    ...plots,
    {
      path: 'docs/reference/bench.schema.json',
      content: `${JSON.stringify(benchJsonSchema(), null, 2)}\n`,
    },
    { path: 'docs/reference/benchmarks.md', content: benchmarksPage(loadRecording) },
  ]
}
