import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { copyFile, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { installed, projectRoot } from '../run.ts'

/** A violation of each rule that we rely on, in a folder or one of the short names below. */
const planted: readonly (readonly [rule: string, folder: string, source: string])[] = [
  ['no-floating-promises', 'a', 'const later = async () => 1\nlater()'],
  ['no-misused-promises', 'a', '[1].forEach(async (x) => { await Promise.resolve(x) })'],
  [
    'switch-exhaustiveness-check',
    'a',
    "export function f(x: 'a' | 'b') { switch (x) { case 'a': return 1 } return 2 }",
  ],
  ['no-explicit-any', 'a', 'export const x: any = 1'],
  ['no-non-null-assertion', 'a', 'export const f = (x?: string) => x!.length'],
  ['no-default-export', 'a', 'export default 1'],
  ['no-empty', 'a', 'try { JSON.parse("1") } catch {}'],
  ['max-params', 'a', 'export const f = (a = 1, b = 1, c = 1, d = 1, e = 1) => a + b + c + d + e'],
  [
    'max-lines-per-function',
    'a',
    `export function f() {\n  let x = 0\n${'  x += 1\n'.repeat(70)}  return x\n}`,
  ],
  [
    'max-depth',
    'a',
    'export function f(a: boolean) { if (a) for (;;) { while (a) { do { if (a) return 1 } while (a) } } }',
  ],
  [
    'no-cycle',
    'a',
    "import type { B } from './cycle.ts'\nexport type A = string\nexport type C = B[]",
  ],
  ['no-restricted-globals', 'core', 'export const now = () => Date.now()'],
  ['no-restricted-globals', 'core', 'setTimeout(() => 1, 5)'],
  ['no-restricted-globals', 'core', 'export const pid = process.pid'],
  ['no-restricted-globals', 'core', 'export const x = Buffer.alloc(1)'],
  ['no-restricted-globals', 'core', 'export const x = Promise.resolve(1)'],
  ['no-restricted-properties', 'core', 'export const x = Math.random()'],
  ['no-nodejs-modules', 'core', "import { x } from 'node:fs'\nexport const y = x"],
  ['no-nodejs-modules', 'core', "import { x } from 'fs'\nexport const y = x"],
  ['no-nodejs-modules', 'client/src', "import { x } from 'node:os'\nexport const y = x"],
  ['no-restricted-globals', 'client/src', 'export const x = Buffer.alloc(2)'],
  ['no-async-await', 'core', 'export async function f() { return 1 }'],
  ['no-restricted-globals', 'runtime', 'setTimeout(() => 2, 5)'],
  ['no-restricted-globals', 'runtime', 'export const now = () => performance.now()'],
  ['no-restricted-globals', 'runtime', 'export const x = Promise.resolve(2)'],
  ['no-restricted-properties', 'runtime', 'export const y = Math.random()'],
  ['no-restricted-imports', 'runtime', "export { randomBytes } from 'node:crypto'"],
  ['no-async-await', 'runtime', 'export async function g() { return 1 }'],
  ...(
    [
      ['runtime', '../host/x.ts'],
      ['runtime', 'node:net'],
      ['runtime', 'pino'],
      ['a', '@shardnet/audit'],
      ['node/src/config', '../client/x.ts'],
      ['tools', '@shardnet/protocol/wire'],
    ] as const
  ).flatMap(([folder, path]) => [
    [
      'no-restricted-imports',
      folder,
      `import type { X } from '${path}'\nexport type Y = X[]`,
    ] as const,
    ['no-restricted-imports', folder, `export const x = import('${path}')`] as const,
  ]),
]

const folders: Readonly<Record<string, string>> = {
  a: 'node/src/host',
  core: 'protocol/src',
  runtime: 'node/src/runtime',
}

describe('each lint rule we rely on fires', () => {
  let project = ''
  let found: ReadonlyMap<string, ReadonlySet<string>> = new Map()

  before(async () => {
    project = await mkdtemp(join(tmpdir(), 'shardnet-lint-'))
    for (const name of ['.oxlintrc.json', 'tsconfig.json', 'package.json']) {
      await copyFile(join(projectRoot, name), join(project, name))
    }
    await symlink(join(projectRoot, 'node_modules'), join(project, 'node_modules'))
    for (const [index, [, folder, source]] of planted.entries()) {
      const path = join(project, pathOf(index, folder))
      await mkdir(dirname(path), { recursive: true })
      await writeFile(path, source)
    }
    const cycle = planted.findIndex(([rule]) => rule === 'no-cycle')
    const partner = `import type { A } from './planted-${cycle}.ts'\nexport type B = A | null\n`
    await writeFile(join(project, 'node/src/host/cycle.ts'), partner)
    found = await lint(project)
  })
  after(() => rm(project, { recursive: true, force: true }))

  for (const [index, [rule, folder, source]] of planted.entries()) {
    test(`${rule}: ${source.split('\n')[0]}`, () => {
      const rules = found.get(pathOf(index, folder)) ?? new Set()
      assert.ok(rules.has(rule), `found only: ${[...rules].join(', ')}`)
    })
  }
})

function pathOf(index: number, folder: string): string {
  return `${folders[folder] ?? folder}/planted-${index}.ts`
}

/** Rule names by file, as Oxlint reports them. */
function lint(folder: string): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  return new Promise((resolve, reject) => {
    // It exits with 1 because it finds something, which is what we want; only a missing answer is a
    // failure.
    execFile(installed('oxlint'), ['-f', 'json'], { cwd: folder }, (error, output) => {
      if (output === '') return reject(error ?? new Error('oxlint printed nothing'))
      const report: { diagnostics: { code: string; filename: string }[] } = JSON.parse(output)
      const rules = new Map<string, Set<string>>()
      for (const { code, filename } of report.diagnostics) {
        const name = /\((.+)\)/.exec(code)?.[1] ?? code
        rules.set(filename, (rules.get(filename) ?? new Set()).add(name))
      }
      resolve(rules)
    })
  })
}
