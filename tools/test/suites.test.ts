import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { projectRoot } from '../run.ts'
import { allSteps, fixedList, quickTests, stepsByName, stepsByPath } from '../suites/choose.ts'
import { runProcess } from '../suites/process.ts'
import type { ChosenStep } from '../suites/step.ts'
import { E2E_FOLDER, suites } from '../suites/table.ts'

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8')
const labels = (steps: readonly ChosenStep[]) =>
  steps.map(({ name, options }) => [name, ...options].join(' '))
const files = (steps: readonly ChosenStep[]) =>
  steps.flatMap(({ step }) => ('files' in step ? step.files : []))

test('a process that stays silent is killed', async () => {
  const { code, log } = await runProcess(process.execPath, ['-e', 'setInterval(() => {}, 1e3)'], {
    env: process.env,
    interruption: new AbortController().signal,
    print: () => {},
    silenceMsMax: 60,
  })
  assert.equal(code, 1)
  assert.match(log, /killed after .* without output/)
})

test('a run fails on a file without tests, and on --only without a match', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-runner-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const full = join(folder, 'full.test.ts')
  const empty = join(folder, 'empty.test.ts')
  writeFileSync(full, "import { test } from 'node:test'\ntest('one', () => {})")
  writeFileSync(empty, '')
  const codeOf = (paths: readonly string[], ...words: readonly string[]) => {
    const steps = [{ command: 'true' }, { files: paths, isBatched: true }]
    const main = join(folder, 'main.mjs')
    writeFileSync(
      main,
      `import { runCommandLine } from '${import.meta.resolve('../suites/runner.ts')}'
      const choose = () => ${JSON.stringify(steps)}.map((step) => ({ name: 'a', options: [], step }))
      process.exitCode = await runCommandLine({ usage: '', choose, env: {} })`,
    )
    return spawnSync(process.execPath, [main, ...words]).status
  }
  assert.deepEqual(
    [codeOf([full], '--only', 'one'), codeOf([full], '--only', 'two'), codeOf([full, empty])],
    [0, 1, 1],
  )
})

describe('the command line', () => {
  function list(...words: readonly string[]) {
    const main = join(projectRoot, 'tools/suites.ts')
    return spawnSync(process.execPath, [main, '--list', ...words], { encoding: 'utf8' })
  }

  test('chooses the fixed list without a name, and otherwise the named steps', () => {
    assert.deepEqual(list().stdout.match(/^[^\t\n]+/gm), labels(fixedList({})))
    assert.deepEqual(labels(stepsByName(['pods:chain', 'check'], {})), [
      'check:code',
      'check:generated',
      'pods:chain',
    ])
    assert.match(
      list('simulator:seeds', '--exhaustive').stdout,
      /^simulator:seeds --exhaustive\tnpm run sim -- --seeds 50000 --first \d+\n$/,
    )
  })

  test('refuses an unknown name, also beside a known one, and a form that does not exist', () => {
    const { status, stdout, stderr } = list('check', 'pod')
    assert.deepEqual([status, stdout], [2, ''])
    assert.match(stderr, /^pod: expected a suite or a step, one of\n {2}check \(check:code, /)
    assert.equal(list('--all', 'pods').status, 2)
    assert.equal(list('pods', '--kubernetes', '1.*').status, 2)
    assert.throws(() => stepsByName(['proof'], { short: true }), /with a short form/)
  })

  test('includes the tests that need a cluster only for a path within their folder', () => {
    const isE2e = (file: string) => file.startsWith(E2E_FOLDER)
    assert.ok(!files(stepsByPath(['verification/e2e'], {})).some(isE2e))
    assert.deepEqual(labels(stepsByPath([`${E2E_FOLDER}/pods`], {})), ['pods:testnet'])
  })
})

describe('the table of suites', () => {
  const all = allSteps({})

  test('leaves each test file to exactly one step, or to npm test', () => {
    // The command of infra:mocks finds the files of infra/test itself.
    const exclude = ['**/node_modules', 'infra/test']
    const existing = globSync('**/*.test.ts', { cwd: projectRoot, exclude })
    const run = files([quickTests({}), ...stepsByName(Object.keys(suites), {})])
    assert.deepEqual(run.toSorted(), existing.toSorted())
  })

  test('runs both ends of the supported Kubernetes', () => {
    const on = (version: string) =>
      all.filter(({ kubernetes }) => kubernetes === version).map(({ name }) => name)
    assert.deepEqual(on('oldest'), ['api-server:tests', 'pods:testnet', 'pods:program'])
    assert.deepEqual(on('newest'), ['api-server:tests', 'control-plane:operator', 'pods:testnet'])
  })

  test('leaves a step out of --all while its outside data is missing', () => {
    const hasData = process.env['SHARDNET_STATE_TESTS'] !== undefined
    assert.equal(all.map(({ name }) => name).includes('evm:state-tests'), hasData)
  })

  test('names only scripts and paths that exist', () => {
    const { scripts } = JSON.parse(read('package.json'))
    const steps = [...all, ...allSteps({ exhaustive: true }), ...fixedList({})]
    const text = steps.map(({ step }) => ('command' in step ? step.command : '')).join(' ')
    for (const [script] of text.matchAll(/(?<=npm run )\S+/g)) assert.ok(script in scripts, script)
    for (const [path] of text.matchAll(/\S+\/\S+/g))
      assert.ok(globSync(path, { cwd: projectRoot }).length > 0, path)
  })

  test('has the steps that the workflows name', () => {
    const text = read('.github/workflows/nightly.yml') + read('.github/workflows/release.yml')
    const named = text.match(/(?<=')[a-z-]+:[a-z-]+(?=')/g) ?? []
    assert.ok(stepsByName(named, {}).length > 0)
  })

  test('has the suites that the table of CONTRIBUTING.md names, and no others', () => {
    const [table = ''] = /^\| Suite .*?\n\n/ms.exec(read('CONTRIBUTING.md')) ?? []
    assert.deepEqual(table.match(/(?<=^\| `)[^`]+/gm), Object.keys(suites))
  })
})
