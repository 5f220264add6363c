import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { NODE_VERSION } from '../image/node-package.ts'
import { UNBUNDLED } from '../programs/bundler.ts'
import { PROGRAMS } from '../programs/local-programs.ts'
import { copiedPaths } from '../release/pack-command.ts'
import { projectRoot } from '../run.ts'

const read = (path: string) => readFileSync(join(projectRoot, path), 'utf8')
const sources = globSync(
  '{protocol,client,node,audit,load-generator,rpc-node,operator,model,cli}/src/**/*',
  {
    cwd: projectRoot,
  },
)
const code = sources
  .filter((path) => path.endsWith('.ts'))
  .map((path) => ({ path, text: read(path).replaceAll(/^\s*\/\*[^]*?\*\/|^\s*\/\/.*$/gm, '') }))
const copied = copiedPaths()
const isShipped = (path: string): boolean =>
  path === 'cli/launch.cjs' ||
  PROGRAMS.some((program) => program === path) ||
  copied.some((file) => file === path || file.startsWith(path.replace(/\/?$/, '/')))
const isPackage = (specifier: string) =>
  UNBUNDLED.some((name) => `${specifier}/`.startsWith(`${name}/`))

/** The ways in which a source names a file, and whether the npm package has what is named. */
const WAYS: readonly (readonly [RegExp, (named: string, source: string) => boolean])[] = [
  [
    /new URL\('([^']+)', import\.meta\.url\)/g,
    (named, source) => isShipped(join(dirname(source), named)),
  ],
  [
    /import\.meta\.resolve\('(\.[^']+)'\)/g,
    (named, source) => isShipped(join(dirname(source), named)),
  ],
  [/import\.meta\.resolve\('([^']+)'\)/g, (named) => isShipped(`node_modules/${named}`)],
  [/createRequire\(import\.meta\.url\)\('([^']+)'\)/g, isPackage],
  [/resolveProgramPath\('([^']+)'\)/g, isShipped],
  [
    /join\(PROJECT_ROOT, ('[^)]+')\)/g,
    (named) => isShipped(named.replaceAll("', '", '/').slice(1, -1)),
  ],
]

/** Sources that compute what they name. The suite `release` runs each of them. */
const COMPUTING = [
  'cli/src/backends/facts.ts',
  'cli/src/backends/machine-checks.ts',
  'cli/src/index.ts',
  'cli/src/process/place.ts',
  'cli/src/sweep/build-hash.ts',
  'load-generator/src/drivers/own/driver-worker.ts',
  'node/src/config/program-file.ts',
  'operator/src/api/schema/broken-rules.ts',
]

test('the npm package has every file that a source names, and no source finds one another way', () => {
  const doubtful = code.filter(({ path, text }) => {
    let rest = text.replaceAll(/^import .*$/gm, '')
    for (const [pattern, isThere] of WAYS)
      rest = rest.replaceAll(pattern, (whole, named: string) => (isThere(named, path) ? '' : whole))
    return /import\.meta|PROJECT_ROOT|resolveProgramPath\(|\bimport\((?!\s*')[^:)]*\)/.test(rest)
  })
  assert.deepEqual(doubtful.map(({ path }) => path).toSorted(), COMPUTING)
})

test('the npm package has every file beside the sources, and all that its launcher requires', () => {
  const assets = sources.filter((path) => /\.(?!ts$)\w+$/.test(path))
  const required = ['cli/installed.cjs', ...copied.filter((path) => path.startsWith('cli/'))]
    .flatMap((path) => [...read(path).matchAll(/require\('\.\/([^']+)'\)/g)])
    .flatMap(([, name]) => (name === 'launch.cjs' ? [] : [`cli/${name}`]))
  assert.ok(assets.length > 0 && required.length > 0)
  assert.deepEqual(
    [...assets, ...required].filter((path) => !isShipped(path)),
    [],
  )
})

test('the npm package has the Solidity that the how-to imports, and all that this imports', () => {
  const namesIn = (path: string, pattern: RegExp) =>
    [...read(path).matchAll(pattern)].map(([, name]) => `contracts/src/${name}`)
  const direct = globSync('examples/calls/**/*.sol', { cwd: projectRoot }).flatMap((path) =>
    namesIn(path, /"shardnet\/contracts\/src\/([^"]+)"/g),
  )
  const all = [...direct, ...direct.flatMap((path) => namesIn(path, /from "\.\/([^"]+)"/g))]
  assert.ok(all.includes('contracts/src/gateway.sol'))
  assert.deepEqual(
    all.filter((path) => !isShipped(path)),
    [],
  )
})

test('the npm package has the examples of the contracts’ how-tos, which show them as they are', () => {
  for (const name of ['contracts', 'calls']) {
    const files = globSync(`examples/${name}/**/*.*`, { cwd: projectRoot })
    assert.deepEqual(
      files.filter((path) => !isShipped(path)),
      [],
    )
    const shown = [
      ...read(`docs/how-to/${name}.md`).matchAll(/^```\w+\n((?:\/\/|#) (\S+)\n.*?)^```/gms),
    ]
    assert.ok(shown.length > 0)
    for (const [, text, file] of shown) assert.equal(text, read(`examples/${name}/${file}`))
  }
})

test('the image has the Node of .node-version', () => {
  assert.equal(NODE_VERSION, read('.node-version').trim())
})

test('the notices name every crate of the signature kernel and the EVM', () => {
  const words = new Set(read('native/NOTICES.txt').match(/[\w-]+/g))
  const locks = ['addon', 'evm', 'webassembly']
    .map((build) => read(`native/${build}/Cargo.lock`))
    .join('')
  const crates = locks.match(/(?<=^name = ")(?!shardnet)[^"]+/gm) ?? assert.fail()
  assert.deepEqual(
    crates.filter((crate) => !words.has(crate)),
    [],
  )
})
