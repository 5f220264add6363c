import { readFile } from 'node:fs/promises'
import { resultJsonSchema } from './src/result/result.ts'
import { VERDICT_MEANINGS, verdictKinds } from './src/result/verdict-shape.ts'
import { CRITERIA } from './src/verdict/table.ts'
import { verdictExitCode } from './src/verdict/verdict.ts'
import { isEvmProfile } from './src/workload/profiles/evm.ts'
import { profileNames, profileSummary } from './src/workload/workload.ts'

interface GeneratedFile {
  readonly path: string
  readonly content: string
}

/** The files of this package that are made from its code, for `npm run generate`. */
export async function generate(): Promise<readonly GeneratedFile[]> {
  return [
    {
      path: 'docs/reference/result.schema.json',
      content: `${JSON.stringify(resultJsonSchema(), null, 2)}\n`,
    },
    await pageWithTables('docs/how-to/load.md', {
      profiles: [
        ['Profile', 'Sends'],
        ...profileNames.map((name) => [
          `\`${name}\``,
          `${profileSummary(name)}${isEvmProfile(name) ? ' (`--evm`)' : ''}`,
        ]),
      ],
    }),
    await pageWithTables('docs/explanation/measurement.md', {
      criteria: [['Criterion', 'Rule'], ...CRITERIA.map(({ name, rule }) => [`\`${name}\``, rule])],
      verdicts: [
        ['Verdict', 'Exit code', 'When'],
        ...verdictKinds.map((kind) => [
          `\`${kind}\``,
          String(verdictExitCode({ kind })),
          VERDICT_MEANINGS[kind],
        ]),
      ],
    }),
  ]
}

type Table = readonly (readonly string[])[]

/** A page with a new table between the two comments of each name; the rest stays. */
async function pageWithTables(path: string, tables: Record<string, Table>): Promise<GeneratedFile> {
  let page = await readFile(new URL(`../${path}`, import.meta.url), 'utf8')
  for (const [name, [heads = [], ...rows]] of Object.entries(tables)) {
    const opening = `<!-- ${name}: made by \`npm run generate\` -->`
    const begin = page.indexOf(opening)
    const end = page.indexOf(`<!-- /${name} -->`)
    if (begin < 0 || end < begin) throw new Error(`${path} has no place for the ${name}`)
    const lines = [heads, heads.map(() => '---'), ...rows].map(
      (cells) => `| ${cells.join(' | ')} |`,
    )
    page = `${page.slice(0, begin)}${opening}\n\n${lines.join('\n')}\n\n${page.slice(end)}`
  }
  return { path, content: page }
}
