import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { projectRoot } from '../run.ts'

const REAL = [
  '.ci/run',
  'tools/suites',
  ...['suites', 'test', 'command-line', 'run', 'test-counts'].map((name) => `tools/${name}.ts`),
]
/** Takes a moment to end on SIGTERM, and leaves a process behind that reports its own end. */
const WAITING = `
  const isHelper = process.argv[2] === 'helper'
  const end = () => {
    const hasClone = require('node:fs').existsSync(__filename)
    console.log(isHelper ? 'helper ends' : hasClone ? 'program ends' : 'the clone is gone')
    process.exit()
  }
  process.on('SIGTERM', () => setTimeout(end, isHelper ? 0 : 300))
  if (isHelper) console.log('interrupt me')
  else require('node:child_process').fork(__filename, ['helper'])
  setTimeout(() => {}, 120_000)
`
/** Shares a variable with the tests until the runner stops it. */
const SETUP = `
  if (JSON.parse(process.argv[2]).needs.includes('buildah')) throw new Error('buildah is missing')
  process.send({ SHARED: 'cluster' })
  process.once('message', () => console.log('setup ends'))
`
const SUITES = {
  good: { one: { command: 'echo 3 passed, 0 failed', short: {} } },
  mixed: {
    bad: { command: 'false', short: {} },
    last: { command: 'false', short: { command: 'echo 1 passed, 0 failed' } },
  },
  idle: { command: { command: 'echo 0 passed, 0 failed' }, file: { files: ['empty'] } },
  waiting: { one: { command: 'npm run waiting' } },
  files: { one: { command: 'echo "files: $(cat state) $(ls -d node_modules 2>/dev/null)."' } },
  variables: {
    one: { command: 'echo "variables: $CI $SHARDNET_CASE$KUBECONFIG$NODE_OPTIONS."' },
  },
  tests: {
    refused: { files: ['e2e/refused'], needs: ['buildah'] },
    plain: { files: ['plain'] },
    shared: { files: ['e2e/shared'], needs: ['kubernetes'] },
  },
}
const testFile = (name: string, body: string): string =>
  `import { test } from 'node:test'; test('${name}', () => { ${body} })`
const STAND_INS = {
  'package.json': JSON.stringify({ type: 'module', scripts: { waiting: 'node waiting.cjs' } }),
  'cli/launch.cjs': "process.argv.splice(2, 1); import('../tools/suites.ts')",
  'tools/suites/table.ts': `export const E2E_FOLDER = 'e2e', suites = ${JSON.stringify(SUITES)}`,
  'verification/e2e/setup/main.ts': SETUP,
  'empty/a.test.ts': "import { describe } from 'node:test'; describe('nothing', () => {})",
  'plain/a.test.ts': testFile('fails', "throw new Error('no')"),
  'plain/b.test.ts': testFile('passes', ''),
  'e2e/refused/a.test.ts': testFile('never runs', ''),
  'e2e/shared/a.test.ts': testFile('exits', 'process.exit(0)'),
  'e2e/shared/b.test.ts': testFile(
    'finds',
    'console.log(process.env.SHARED, process.env.SHARDNET_KUBERNETES)',
  ),
  'waiting.cjs': WAITING,
  state: 'committed',
}

/** A repository with the real script and runner, and suites that take no time. */
function createRepository(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-ci-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const root = join(folder, 'repository')
  mkdirSync(join(folder, 'clones'))
  for (const path of REAL) cpSync(join(projectRoot, path), join(root, path), { recursive: true })
  for (const [path, text] of Object.entries(STAND_INS)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const author = ['-c', 'user.name=a', '-c', 'user.email=a@example.com']
  const commit = [...author, 'commit', '--no-gpg-sign', '--message=a']
  for (const words of [['init'], ['add', '.'], commit])
    execFileSync('git', words, { cwd: root, stdio: 'pipe' })
  return root
}

async function run(
  root: string,
  words: readonly string[],
  { signal, variables }: { signal?: NodeJS.Signals; variables?: NodeJS.ProcessEnv } = {},
) {
  const clones = join(root, '../clones')
  const PATH = `${dirname(process.execPath)}:${process.env['PATH']}`
  // npm would keep its compiled code in TMPDIR.
  const ours = {
    PATH,
    TMPDIR: clones,
    NODE_TEST_CONTEXT: undefined,
    NODE_DISABLE_COMPILE_CACHE: '1',
    ...variables,
  }
  const child = spawn(join(root, '.ci/run'), words, { env: { ...process.env, ...ours } })
  let output = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text
    if (!child.killed && output.includes('interrupt me')) child.kill(signal)
  })
  const [code]: readonly unknown[] = await once(child, 'close')
  assert.deepEqual(readdirSync(clones), [], 'the clone is removed')
  return { code, output }
}

const CHECKOUTS: Record<string, (root: string) => void> = {
  'a fresh clone': () => {},
  'a checkout with changes': (root) => writeFileSync(join(root, 'state'), 'changed'),
  'a checkout with packages': (root) => mkdirSync(join(root, 'node_modules')),
}

for (const [name, change] of Object.entries(CHECKOUTS))
  test(`.ci/run runs the last commit, and fails with any one step, in ${name}`, async (context) => {
    const root = createRepository(context)
    change(root)
    const fixed = await run(root, [])
    assert.equal(fixed.code, 1)
    assert.match(fixed.output, /==== failed: mixed:bad --short\n[^]*\n4 passed, 1 failed\n$/)
    const named = await run(root, ['files'])
    assert.equal(named.code, 0)
    assert.match(named.output, /^files: committed \.$/m)
  })

test('a step that runs no test fails', async (context) => {
  const { code, output } = await run(createRepository(context), ['idle'])
  assert.equal(code, 1)
  assert.match(output, /failed: idle:command\nNo test ran[^]*failed: idle:file\nNo test ran/)
})

test('the runner goes on after a failed setup or file, and names each', async (context) => {
  const { code, output } = await run(createRepository(context), ['tests', '--kubernetes=newest'])
  assert.equal(code, 1)
  assert.deepEqual(output.match(/(?<=^==== failed: ).*/gm), [
    'tests:refused --kubernetes newest',
    'plain/a.test.ts --kubernetes newest',
    'e2e/shared/a.test.ts --kubernetes newest',
  ])
  assert.match(output, /^✔ plain\/b\.test\.ts: 1 passed, 0 failed, [\d.]+ s$/m)
  assert.match(output, /^cluster newest$[^]*^setup ends$[^]*\n2 passed, 3 failed\n$/m)
})

test('a file runs alone with the setup of its step, and --only has to match', async (context) => {
  const root = createRepository(context)
  const alone = await run(root, ['e2e/shared/b.test.ts', 'tests:plain', '--only=finds'])
  assert.equal(alone.code, 0)
  assert.match(alone.output, /^cluster undefined$[^]*\n1 passed, 0 failed\n$/m)
  assert.equal((await run(root, ['tests:shared', '--only=nothing'])).code, 1)
})

test('no variable of the caller chooses what a suite runs', async (context) => {
  const variables = {
    CI: '',
    KUBECONFIG: 'mine',
    SHARDNET_CASE: 'one',
    NODE_OPTIONS: '--test-skip-pattern=failing',
  }
  const { output } = await run(createRepository(context), ['variables'], { variables })
  assert.match(output, /^variables: true \.$/m)
})

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  test(`${signal} reaches a step through npm, and ends what that left behind`, async (context) => {
    const root = createRepository(context)
    mkdirSync(join(root, 'node_modules'))
    const { code, output } = await run(root, ['waiting', 'files'], { signal })
    assert.equal(code, 130)
    assert.match(output, /program ends\nhelper ends\n\nInterrupted in waiting, after 0 of 2 .*\n$/)
  })
