import { extname } from 'node:path'
import type { TopLevelSpec } from 'vega-lite'
import { MARKDOWN_HEAD, renderSweepMarkdown } from './comparisons.ts'
import { EPOCH_COLUMNS, renderEpochsCsv } from './epochs.ts'
import { labelAxis } from './labels.ts'
import { renderSweepCsv } from './csv.ts'
import { type DrawnPlot, renderSweepPage } from './page.ts'
import { PLOTS } from './plots.ts'
import { splitMetricsByVariation, groupRunsIntoPoints } from './points.ts'
import type { Sweep } from './sweep.ts'

/** The names of all files that {@link renderSweep} can produce. */
export const SWEEP_FILES: readonly string[] = [
  'sweep.csv',
  'epochs.csv',
  'sweep.html',
  'sweep.md',
  ...PLOTS.flatMap(({ name }) => [`${name}.svg`, `${name}.txt`, `${name}.vl.json`]),
]

const SVG_HEAD = '<!-- shardnet sweep -->\n'

const HEADS: Readonly<Record<string, RegExp>> = {
  '.csv': new RegExp(`^[^\\n]*,(?:repeat,seed,mode,verdict,marks,|${EPOCH_COLUMNS.join()}\\n)`),
  '.html': / · shardnet sweep<\/title>/,
  '.md': new RegExp(`^${MARKDOWN_HEAD}`),
  '.svg': new RegExp(`^${SVG_HEAD}`),
  '.txt': /^Caption of [\w-]+\.svg, by shardnet sweep\n/,
  '.json': /"usermeta": \{\s*"generator": "shardnet sweep"/,
}

/** Whether a sweep wrote a file, judged by its name and its first 2 kB, `head`. */
export function isSweepOutputFile(name: string, head: string): boolean {
  return SWEEP_FILES.includes(name) && HEADS[extname(name)]?.test(head) === true
}

/**
 * Renders the files of a sweep: its table, its page, and an SVG with its caption and its Vega-Lite
 * specification for each plot that has data. The same sweep gives the same bytes.
 */
export async function renderSweep(
  sweep: Sweep,
): Promise<readonly { name: string; content: string }[]> {
  const points = groupRunsIntoPoints(sweep)
  const files = [{ name: 'sweep.csv', content: renderSweepCsv(sweep) }]
  if (sweep.baseline !== undefined)
    files.push({ name: 'sweep.md', content: renderSweepMarkdown(sweep) })
  const epochs = renderEpochsCsv(sweep)
  if (epochs !== null) files.push({ name: 'epochs.csv', content: epochs })
  const drawn: DrawnPlot[] = []
  const { differing } = splitMetricsByVariation(sweep, points)
  const [first, second] = sweep.axes.map((axis) => labelAxis(axis).toLowerCase())
  for (const { name, title, metrics, figureOf } of PLOTS) {
    const figure = figureOf(sweep, points)
    if (figure === null) continue
    const head = `${title} by ${first}${second === undefined ? '' : ` and ${second}`}.`
    const caption = [head, figure.footer, ...figure.notes].join(' ')
    const json = `${JSON.stringify(figure.spec, null, 2)}\n`
    const svg = await renderSvg(JSON.parse(json))
    const differs = name === 'ratio' || differing.some((metric) => metrics.test(metric.name))
    drawn.push({ name, title, svg, notes: figure.notes, differs })
    files.push(
      { name: `${name}.svg`, content: `${SVG_HEAD}${svg}\n` },
      { name: `${name}.txt`, content: `Caption of ${name}.svg, by shardnet sweep\n\n${caption}\n` },
      { name: `${name}.vl.json`, content: json },
    )
  }
  return [...files, { name: 'sweep.html', content: renderSweepPage(sweep, points, drawn) }]
}

/** The assumed width of a character in ems. It leaves room for a wider font than Helvetica. */
const CHARACTER_EMS = 0.57

interface TextMetrics {
  width: (item: { readonly fontSize?: number }, text: string | number) => number
}

/** Renders a Vega-Lite specification as SVG. Vega loads only here, for a fast start. */
async function renderSvg(spec: TopLevelSpec): Promise<string> {
  const [vega, { compile }] = await Promise.all([import('vega'), import('vega-lite')])
  // Without a canvas, Vega takes 0.8 em for a character, which leaves a third of a figure empty.
  const { textMetrics } = vega as unknown as { textMetrics: TextMetrics }
  textMetrics.width = ({ fontSize = 11 }, text) => CHARACTER_EMS * fontSize * String(text).length
  vega.resetSVGDefIds()
  // Vega would turn the relative link of a point into one to a file of this machine.
  const loader = { ...vega.loader(), sanitize: (href: string) => Promise.resolve({ href }) }
  const view = new vega.View(vega.parse(compile(spec).spec), { renderer: 'none', loader })
  try {
    return await view.toSVG()
  } finally {
    view.finalize()
  }
}
