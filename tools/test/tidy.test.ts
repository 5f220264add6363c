import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { projectRoot } from '../run.ts'
import {
  barrelProblems,
  independenceProblems,
  packageBoundaryProblems,
  packageOrderProblems,
} from '../tidy/dependencies.ts'
import { docstringProblems, openingCommentProblems } from '../tidy/docstrings.ts'
import {
  commentWidthProblems,
  commitHashProblems,
  docsLengthProblems,
  leftoverProblems,
  lengthProblems,
  nameProblems,
  readmeProblems,
  titleProblems,
} from '../tidy/files.ts'
import { linkProblems } from '../tidy/links.ts'
import { levelProblems, folderSizeProblems } from '../tidy/levels.ts'
import { lockProblems, type Lock } from '../tidy/lock.ts'
import { packedLineProblems } from '../tidy/packed-lines.ts'
import { replicaPartProblems } from '../tidy/replica-parts.ts'
import { readSourceFiles, type SourceFile } from '../tidy/source-file.ts'
import { versionProblems } from '../tidy/version.ts'

const file = (path: string, text = ''): SourceFile => ({ path, text })

test('no package runs a script at its installation', () => {
  for (const path of ['.npmrc', 'infra/.npmrc'])
    assert.match(readFileSync(join(projectRoot, path), 'utf8'), /^ignore-scripts=true$/m, path)
})

describe('the project is tidy', () => {
  const files = readSourceFiles(projectRoot)
  const lock: Lock = JSON.parse(readFileSync(join(projectRoot, 'package-lock.json'), 'utf8'))
  const { workspaces }: { workspaces: readonly string[] } = JSON.parse(
    readFileSync(join(projectRoot, 'package.json'), 'utf8'),
  )
  const rules: Readonly<Record<string, () => readonly string[]>> = {
    'a package depends only on packages before it': () => packageOrderProblems(files, workspaces),
    'a folder imports only folders below it': () => levelProblems(files),
    'no folder is too full': () => folderSizeProblems(files),
    'no path leaves its package': () => packageBoundaryProblems(files),
    'audit, clients and the load engine stay independent': () => independenceProblems(files),
    'a part of the replica alone writes its fields': () => replicaPartProblems(files),
    'only an index re-exports': () => barrelProblems(files),
    'files are short': () => lengthProblems(files),
    'comments are as narrow as code': () => commentWidthProblems(files),
    'a line has one statement': () => packedLineProblems(files),
    'file names are kebab-case': () => nameProblems(files),
    'no unfinished work is left in the sources': () => leftoverProblems(files),
    'every export of a package has a docstring': () => docstringProblems(files),
    'every folder explains its mechanism': () => openingCommentProblems(files),
    'the docs are short': () => docsLengthProblems(files),
    'only the benchmarks page names commits': () => commitHashProblems(files),
    'a page has one title': () => titleProblems(files),
    'links lead to files and headings': () =>
      linkProblems(files, (path) => existsSync(join(projectRoot, path))),
    'every package has a README': () => readmeProblems(files, workspaces),
    'the lock installs everywhere': () => lockProblems(lock),
    'packages and charts have the version of the root': () => versionProblems(files),
  }
  for (const [name, problems] of Object.entries(rules)) {
    test(name, () => assert.deepEqual(problems(), []))
  }
})

function isRefused(source: SourceFile): boolean {
  return replicaPartProblems([source]).length > 0
}

describe('the rules fire on planted sources', () => {
  test('declarations and spreads that only pack lines', () => {
    const count = (text: string): number => packedLineProblems([file('a.ts', text)]).length
    const packed = [
      'const [a, b] = [1, 2]',
      'let [a, b]: [number, string] =\n  [1, "b"]',
      'const [a, b] = [1, 2] as const',
      'f({ a, ...{ b, c } })',
      'f(...[a, b])',
    ]
    const plain = [
      'const [a, b] = [c, d].sort()',
      'const [first] = [...set]',
      '[a, b] = [b, a]',
      'f({ ...(a && { b }) }, ...[a, b].map(g))',
    ]
    for (const text of packed) assert.equal(count(text), 1, text)
    for (const text of plain) assert.equal(count(text), 0, text)
  })

  test('a package or a chart that a release forgot', () => {
    const planted = [
      file('package.json', '  "version": "2.0.0",'),
      file('node/package.json', '  "version": "1.0.0",'),
      file('charts/a/Chart.yaml', 'apiVersion: v2\nversion: 2.0.0\nappVersion: 1.0.0'),
    ]
    assert.deepEqual(versionProblems(planted), [
      'node/package.json: version 1.0.0 differs from 2.0.0 in package.json',
      'charts/a/Chart.yaml: version 1.0.0 differs from 2.0.0 in package.json',
    ])
  })

  test('a dependency on a later package, or on an unknown one', () => {
    const manifest = (folder: string, ...needs: readonly string[]): SourceFile => {
      const dependencies = Object.fromEntries(needs.map((name) => [name, '1.0.0']))
      return file(
        `${folder}/package.json`,
        JSON.stringify({ name: `@shardnet/${folder}`, dependencies }),
      )
    }
    const planted = [
      manifest('a', '@shardnet/b', 'zod'),
      manifest('b', '@shardnet/a', '@shardnet/c'),
    ]
    assert.deepEqual(packageOrderProblems(planted, ['a', 'b']), [
      "a/package.json: @shardnet/b is not before it in the root's workspaces",
      "b/package.json: @shardnet/c is not before it in the root's workspaces",
    ])
  })

  test('the audit reaching the ledger or the host through a file in between', () => {
    const planted = [
      file('audit/src/a.ts', "import '@shardnet/protocol/wire'\nimport '@shardnet/node/config'"),
      file('protocol/package.json', '{ "exports": { "./wire": "./src/wire/index.ts" } }'),
      file('protocol/src/wire/index.ts', "export { run } from '../ledger/execute.ts'"),
      file('node/package.json', '{ "exports": { "./config": "./src/config/index.ts" } }'),
      file('node/src/config/index.ts', "await import('../host/b.ts')"),
    ]
    assert.deepEqual(independenceProblems(planted).slice(0, 2), [
      'audit/src/a.ts → protocol/src/wire/index.ts: must not reach protocol/src/ledger/execute.ts',
      'audit/src/a.ts → node/src/config/index.ts: must not reach node/src/host/b.ts',
    ])
  })

  test('a client that starts a worker of the host', () => {
    const planted = [
      file('node/src/client/a.ts', "new Worker(new URL('../host/worker.ts', import.meta.url))"),
    ]
    assert.equal(independenceProblems(planted).length, 1)
  })

  test('a folder that imports its own level or a higher one, or has no level', () => {
    const planted = [
      file('node/src/host/chain/a.ts', "import './b.ts'\nimport '../storage/a.ts'"),
      file('node/src/host/chain/b.ts', "import type { A } from '../rpc/a.ts'"),
      file('node/src/host/storage/a.ts', "import '../network/a.ts'"),
      file('node/src/host/rpc/loose/a.ts'),
      file('operator/src/hub/keys/a.ts', "import '../a.ts'\nimport '../../member/a.ts'"),
      file('operator/src/member/a.ts', "import '../hub/keys/a.ts'"),
      file('operator/src/local/a.ts', "import '../client/a.ts'"),
      file('operator/src/plan/network/a.ts', "import '../../client/a.ts'"),
    ]
    assert.deepEqual(levelProblems(planted), [
      'node/src/host/chain/b.ts: imports rpc, which is not below chain in LEVELS',
      'node/src/host/storage/a.ts: imports network, which is not below storage in LEVELS',
      'node/src/host/rpc/loose/a.ts: rpc/loose is not in LEVELS',
      'operator/src/hub/keys/a.ts: imports member, which is not below hub in LEVELS',
      'operator/src/member/a.ts: imports hub, which is not below member in LEVELS',
      'operator/src/local/a.ts: imports client, which is not below local in LEVELS',
      'operator/src/plan/network/a.ts: imports client, which is not below plan in LEVELS',
      'operator/src/hub/keys/a.ts: imports ., which is not below keys in LEVELS',
    ])
  })

  test('a folder of 36 files, but not of 35', () => {
    const planted = Array.from({ length: 36 }, (_, index) => file(`audit/src/read/${index}.ts`))
    assert.equal(folderSizeProblems(planted).length, 1)
    assert.deepEqual(folderSizeProblems(planted.slice(1)), [])
  })

  test('a host import in a template, by the name of the package, or after a glob', () => {
    const texts = [
      'await import(`../rpc/a.ts`)',
      "export * from '@shardnet/node/parts'",
      "const all = 'logs/*'\nawait import('../rpc/a.ts')\n/** A docstring. */",
    ]
    for (const text of texts)
      assert.equal(levelProblems([file('node/src/host/chain/a.ts', text)]).length, 1, text)
  })

  test('a path into another package, but not one within it', () => {
    const planted = [
      file('node/src/a.ts', "import '../../operator/generate.ts'\nimport '../bench/a.ts'"),
      file('verification/proof/a.ts', "import '../e2e/main.ts'"),
      file('tools/a.ts', "import '../load-generator/src/cost/cost.ts'"),
    ]
    assert.equal(packageBoundaryProblems(planted).length, 3)
  })

  test('a later package among the development dependencies', () => {
    const devDependencies = { '@shardnet/b': '1.0.0', '@shardnet/audit': '1.0.0' }
    const planted = [file('a/package.json', JSON.stringify({ devDependencies }))]
    assert.match(packageOrderProblems(planted, ['a']).join(), /^[^,]*@shardnet\/b [^,]*$/)
  })

  test('a barrel, not an index', () => {
    const text = "export * from './a.ts'\n"
    const named = "export type {\n  A,\n} from './a.ts'\n"
    const planted = [file('node/src/a/all.ts', text), file('node/src/a/b.ts', named)]
    assert.equal(barrelProblems([...planted, file('node/src/a/index.ts', text)]).length, 2)
  })

  test('a field of the replica that a rule writes, and a part that lets it', () => {
    const rule = 'protocol/src/consensus/rules/a.ts'
    const part = 'protocol/src/consensus/state/a.ts'
    const written = [
      'replica.view = 3',
      'a.b.c += 2',
      'replica.ticks++',
      'a.list[3] = 2',
      'a.b ??= 3',
    ]
    const read = ['const x = replica.view', 'if (a.b === 3) f()', 'f((x) => x.y)', 'this.#a = 3']
    const open = ['view = 3', 'view: number', 'readonly all = new Map<A, B>()', 'readonly all: A[]']
    const kept = [
      'readonly view: number',
      '#view = 3',
      'readonly #all = new Map()',
      'get all(): A[] {',
    ]
    const type = (line: string) => file(part, `export class A {\n  ${line}\n}`)
    assert.deepEqual(
      written.filter((line) => !isRefused(file(rule, `  ${line}`))),
      [],
    )
    assert.deepEqual(
      read.filter((line) => isRefused(file(rule, `  ${line}`))),
      [],
    )
    assert.deepEqual(
      open.filter((line) => !isRefused(type(line))),
      [],
    )
    assert.deepEqual(
      kept.filter((line) => isRefused(type(line))),
      [],
    )
    assert(isRefused(file(part, "import type { Replica } from '../replica.ts'")))
  })

  test('801 lines, but not 800', () => {
    const planted = [file('a.ts', 'x\n'.repeat(801)), file('b.ts', 'x\n'.repeat(800))]
    assert.deepEqual(lengthProblems(planted), [
      'a.ts: 801 lines, the limit is 800; split it by noun',
    ])
  })

  test('comments that are wider than code, beside it and in blocks', () => {
    const words = 'word '.repeat(20)
    const planted = ['  // ', 'a() // ', '/** ', ' * '].map((start) =>
      file('node/src/a.ts', `\n${start}${words}`),
    )
    const good = file('node/src/b.ts', `const text = '${words}'\n// ${words.slice(0, 97)}`)
    assert.deepEqual(
      commentWidthProblems([...planted, good]),
      planted.map(() => 'node/src/a.ts:2: comments have up to 100 columns'),
    )
  })

  test('capitals and underscores in names', () => {
    const good = [file('node/test/a-b.property.test.ts'), file('cli/launch.cjs')]
    const bad = [file('node/src/aB.ts'), file('node/src/a_b.ts'), file('Node/src/a.ts')]
    assert.equal(nameProblems([...good, ...bad]).length, 3)
  })

  test('an export of a package without a docstring, but not one that stays inside', () => {
    const planted = [
      file('a/package.json', '{ "exports": { ".": "./index.ts" } }'),
      file('a/index.ts', "export { bare, type Told as T } from './b.ts'\nexport * from './c.ts'"),
      file(
        'a/b.ts',
        'export const bare = 1\n/** A. */\nexport type Told = 1\nexport const inner = 1',
      ),
      file('a/c.ts', 'export async function all() {}'),
    ]
    assert.deepEqual(docstringProblems(planted), [
      'a/b.ts: bare is exported by its package and has no docstring',
      'a/c.ts: all is exported by its package and has no docstring',
    ])
  })

  test('a commit on a page, but not on that of the benchmarks', () => {
    const text = 'Keys are ed25519 at `12ab34c`.'
    const planted = [file('README.md', text), file('docs/reference/benchmarks.md', text)]
    assert.deepEqual(commitHashProblems(planted), [
      'README.md: 12ab34c looks like a commit; only the benchmarks page names commits',
    ])
  })

  test('unfinished work', () => {
    const marker = ['TO', 'DO'].join('')
    assert.deepEqual(leftoverProblems([file('a.ts', `x\n// ${marker}: later\n`)]), [
      'a.ts:2: unfinished work belongs into an issue',
    ])
  })

  test('pages with two titles or none; a comment in a code block is no title', () => {
    const good = file('good.md', '# One\n\n```sh\n# a comment\n```\n\n## Part\n')
    const planted = [good, file('two.md', '# One\n# Two\n'), file('none.md', 'text\n')]
    assert.equal(titleProblems(planted).length, 2)
  })

  test('links to no file and to no heading; addresses, code and numbered headings pass', () => {
    const there = file('docs/there.md', '# There\n\n## `A`: part, too\n\n## Twice\n\n## Twice\n')
    const links = (...targets: readonly string[]): string =>
      targets.map((target) => `[x](${target})\n`).join('')
    const good = links('there.md#a-part-too', 'there.md#twice-1', 'a.png', 'https://x.org/#y', '#t')
    const bad = links('gone.md', 'there.md#gone', '#gone') + '<img src="gone.png" />'
    const planted = [
      there,
      file('docs/good.md', `# T\n${good}\`[x](gone.md)\`\n\n\`\`\`\n[x](gone.md)\n\`\`\`\n`),
      file('docs/bad.md', `# T\n${bad}`),
    ]
    assert.deepEqual(
      linkProblems(planted, (path) => !path.includes('gone')),
      [
        'docs/bad.md: gone.md leads to no file',
        'docs/bad.md: there.md#gone leads to no heading of docs/there.md',
        'docs/bad.md: #gone leads to no heading of docs/bad.md',
        'docs/bad.md: gone.png leads to no file',
      ],
    )
  })

  test('code that names a page or a heading that is gone', () => {
    const planted = [
      file('docs/a.md', '# A\n'),
      file('node/src/x.ts', '// See docs/a.md#a, docs/a.md#b and protocol/spec/gone.md.'),
    ]
    assert.deepEqual(
      linkProblems(planted, (path) => path === 'docs/a.md'),
      [
        'node/src/x.ts: docs/a.md#b leads to no heading of docs/a.md',
        'node/src/x.ts: protocol/spec/gone.md leads to no file',
      ],
    )
  })

  test('a folder in which no file opens with its mechanism', () => {
    const comment = '/**\n * One. Two.\n * Three.\n */\n'
    const planted = [
      file('a/src/main.ts', `${comment}import './part.ts'`),
      file('a/src/part.ts'),
      file('a/test/support.ts'),
      file('b/src/docstring.ts', `${comment}export const one = 1`),
      file('b/src/short.ts', '/** One. Two. */\n\n'),
    ]
    assert.deepEqual(openingCommentProblems(planted), [
      'b/src: no file opens with a comment of 3 sentences',
    ])
  })

  test('a manual of one word too many', () => {
    const planted = [
      file('docs/tutorial.md', 'word '.repeat(27_000)),
      file('docs/reference/a.md', 'more'),
    ]
    assert.deepEqual(docsLengthProblems(planted), [])
    assert.equal(docsLengthProblems([...planted, file('docs/how-to/c.md', 'more')]).length, 1)
  })

  test('a package without a README, and a fixed name that is gone', () => {
    const problems = readmeProblems([file('package.json')], ['verification/a'])
    assert.ok(problems.includes('verification/a/README.md: is missing'))
    assert.ok(problems.includes('charts/README.md: is missing'))
    assert.ok(problems.includes('tsconfig.json: is missing'))
  })

  test('a lock with an address, a lost platform and a range', () => {
    const planted: Lock = {
      packages: {
        '': { devDependencies: { tool: '^1.0.0' } },
        cli: { version: '0.1.0' },
        'node_modules/cli': { link: true, resolved: 'cli' },
        'node_modules/tool': {
          version: '1.0.0',
          resolved: 'file:tool.tgz',
          integrity: 'sha512-a',
          optionalDependencies: {
            'tool-linux': '1.0.0',
            'tool-darwin': '1.0.0',
            'tool-nested': '1.0.0',
          },
        },
        'node_modules/tool-linux': { version: '1.0.0' },
        'node_modules/tool/node_modules/tool-nested': { version: '1.0.0', integrity: 'sha512-b' },
      },
    }
    assert.deepEqual(lockProblems(planted), [
      './package.json: tool "^1.0.0" is not an exact version',
      'package-lock.json: node_modules/tool has a download address; see .npmrc',
      'package-lock.json: tool-darwin, optional for node_modules/tool, is missing',
      'package-lock.json: node_modules/tool-linux has no SHA-512 digest',
    ])
  })
})
