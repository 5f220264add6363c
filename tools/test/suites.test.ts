import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { projectRoot } from '../run.ts'
import { fixedSuites, slowSuites } from '../suites/list.ts'
import { runSuite } from '../suites/run-suite.ts'

const allSuites = [...fixedSuites, ...slowSuites]
const namesOf = (suites: readonly { readonly name: string }[]) => suites.map(({ name }) => name)

describe('a suite', () => {
  async function run(script: string, silenceMsMax = 600_000) {
    const { passed, failed, reasons } = await runSuite(`sh -c '${script}'`, {
      root: tmpdir(),
      interruption: new AbortController().signal,
      print: () => {},
      silenceMsMax,
    })
    return [passed, failed, reasons] as const
  }

  test('fails by its exit code, or by running no test', async () => {
    assert.deepEqual(await run('echo 3 passed, 0 failed'), [3, 0, ''])
    assert.deepEqual(await run('echo seed 7 breaks I1; exit 1'), [0, 1, 'seed 7 breaks I1'])
    assert.deepEqual(await run('echo 0 passed, 0 failed'), [0, 1, '0 passed, 0 failed'])
  })

  test('is killed when it stays silent', async () => {
    const [passed, failed, reasons] = await run('tail -f /dev/null', 60)
    assert.deepEqual([passed, failed], [0, 1])
    assert.match(reasons, /killed after .* without output/)
  })
})

describe('the list of suites', () => {
  function listed(...words: readonly string[]) {
    const main = join(projectRoot, 'tools/suites.ts')
    const { status, stdout, stderr } = spawnSync(process.execPath, [main, '--list', ...words], {
      encoding: 'utf8',
    })
    return { status, stdout, stderr, names: stdout.match(/^\S+/gm) ?? [] }
  }

  test('is the fixed one without a name, and else what was named', () => {
    assert.deepEqual(listed().names, namesOf(fixedSuites))
    assert.deepEqual(listed('--all').names, namesOf(allSuites))
    assert.deepEqual(listed('pods', 'check').names, ['check', 'pods'])
    assert.match(
      listed('seeds', '--exhaustive').stdout,
      /^seeds +npm run sim -- --seeds 50000 --first \d+\n$/,
    )
  })

  test('refuses a name that it lacks, also beside a right one', () => {
    const { status, stdout, stderr } = listed('check', 'pod')
    assert.deepEqual([status, stdout], [2, ''])
    assert.match(stderr, /^pod: expected a suite, one of\n {2}check\n/)
    assert.equal(listed('--all', 'pods').status, 2)
  })

  test('names only scripts and paths that exist', () => {
    const { scripts } = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8'))
    const commands = allSuites.map(({ command, exhaustive = '' }) => `${command} ${exhaustive}`)
    const text = commands.join(' ')
    for (const [script] of text.matchAll(/(?<=npm run )\S+/g)) assert.ok(script in scripts, script)
    for (const [path] of text.matchAll(/\S+\/\S+/g))
      assert.ok(globSync(path, { cwd: projectRoot }).length > 0, path)
  })

  test('has the slow suites that the table of CONTRIBUTING.md names, and no others', () => {
    const page = readFileSync(join(projectRoot, 'CONTRIBUTING.md'), 'utf8')
    const [table = ''] = /^\| After a change to.*?\n\n/ms.exec(page) ?? []
    const cells = table.split('\n').map((row) => row.split('|')[2] ?? '')
    const named = cells.flatMap((cell) => cell.match(/(?<=`)[a-z][^`]*(?=`)/g) ?? [])
    const names = new Set(named.flatMap((words) => words.split(' ')))
    assert.deepEqual([...names].toSorted(), namesOf(slowSuites).toSorted())
  })
})
