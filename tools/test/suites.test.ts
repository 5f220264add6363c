import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test, type TestContext } from 'node:test'
import { projectRoot } from '../run.ts'
import { fixedSuites, slowSuites } from '../suites/list.ts'
import { runSuite } from '../suites/run-suite.ts'

const allSuites = [...fixedSuites, ...slowSuites]
const namesOf = (suites: readonly { readonly name: string }[]) => suites.map(({ name }) => name)

describe('a suite', () => {
  async function run(script: string, silenceMsMax = 600_000) {
    const stop = new AbortController()
    const { passed, failed, reasons } = await runSuite(`sh -c '${script}'`, {
      root: tmpdir(),
      interruption: stop.signal,
      print: (text) => (text.includes('interrupt me') ? stop.abort('SIGTERM') : undefined),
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

  test('gets the signal that interrupts the run', async () => {
    const [, failed] = await run('echo interrupt me; exec tail -f /dev/null')
    assert.equal(failed, 1)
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
    assert.match(listed('seeds', '--exhaustive').stdout, /^seeds +npm run sim -- --seeds 50000\n$/)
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
      assert.ok(existsSync(join(projectRoot, path)), path)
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

describe('.ci/run', () => {
  /** A repository whose suites print the file `state` and their arguments, and end with 7. */
  function repository(context: TestContext): string {
    const root = mkdtempSync(join(tmpdir(), 'shardnet-ci-'))
    context.after(() => rmSync(root, { recursive: true }))
    cpSync(join(projectRoot, '.ci/run'), join(root, '.ci/run'))
    const suites = `sh -c 'echo $(cat state) $(ls -d node_modules 2>/dev/null) "$@"; exit 7' --`
    writeFileSync(join(root, 'package.json'), JSON.stringify({ scripts: { suites } }))
    writeFileSync(join(root, 'state'), 'committed')
    const author = ['-c', 'user.name=a', '-c', 'user.email=a@example.com']
    const commit = [...author, 'commit', '--no-gpg-sign', '--message=a']
    for (const words of [['init'], ['add', '.'], commit])
      execFileSync('git', words, { cwd: root, stdio: 'pipe' })
    return root
  }

  const changes: Record<string, (root: string) => void> = {
    'a fresh clone': () => {},
    'a checkout with changes': (root) => writeFileSync(join(root, 'state'), 'changed'),
    'a checkout with packages': (root) => mkdirSync(join(root, 'node_modules')),
  }
  for (const [name, change] of Object.entries(changes))
    test(`runs the last commit alone and passes its exit code on, in ${name}`, (context) => {
      const root = repository(context)
      change(root)
      const { status, stdout } = spawnSync(join(root, '.ci/run'), ['pods'], { encoding: 'utf8' })
      assert.deepEqual([status, stdout], [7, 'committed pods\n'])
    })
})
