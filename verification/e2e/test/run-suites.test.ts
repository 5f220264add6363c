import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { text } from 'node:stream/consumers'
import { idleSuites } from '../runner/idle-suites.ts'
import type { SuiteName } from '../runner/suite.ts'

const E2E = join(import.meta.dirname, '..')

/** A program of its own: not one of the tests that are running here. */
async function run(words: readonly string[], environment: NodeJS.ProcessEnv = {}) {
  const { NODE_TEST_CONTEXT: _, ...env } = { ...process.env, ...environment }
  const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'pipe', 'pipe'] })
  const exit = once(child, 'exit')
  const [output, complaints] = await Promise.all([text(child.stdout), text(child.stderr)])
  const [code]: readonly unknown[] = await exit
  return { code, output, complaints }
}

describe('a suite that has to run', () => {
  const none: readonly [SuiteName, number] = ['pods', 0]
  const some: readonly [SuiteName, number] = ['control-plane', 7]
  const all = { mustRun: true, only: null }
  const named = { mustRun: true, only: 'kill' }

  test('fails when none of its tests ran', () => {
    assert.deepEqual(idleSuites(new Map([some, none]), all), ['pods'])
    assert.deepEqual(idleSuites(new Map([some]), all), [])
  })

  test('is the only one that does', () => {
    assert.deepEqual(idleSuites(new Map([none]), { mustRun: false, only: null }), [])
  })

  test('need not have a name that another suite has, but one has to', () => {
    assert.deepEqual(idleSuites(new Map([some, none]), named), [])
    assert.deepEqual(idleSuites(new Map([none]), named), ['pods'])
  })

  test('says at once that it makes nodes of its own where KUBECONFIG names a cluster', async () => {
    const environment = { KUBECONFIG: '/nowhere' }
    const { code, complaints } = await run([join(E2E, 'main.ts'), 'pods'], environment)
    assert.equal(code, 3)
    assert.match(complaints, /^pods cannot run here: KUBECONFIG names a cluster/)
  })

  test('names all that the machine lacks at once, and installs nothing then', async () => {
    const bare = { PATH: '/nowhere', KUBECONFIG: undefined, SHARDNET_KUBERNETES: undefined }
    const asNobody = '--import=data:text/javascript,process.getuid = () => 65534'
    const words = [asNobody, join(E2E, 'main.ts'), 'pods', '--install']
    const { code, complaints } = await run(words, bare)
    assert.equal(code, 3)
    assert.match(complaints, /^pods cannot run here: it needs\n/)
    assert.match(
      complaints,
      /- root, .*\n {2}- micromamba .*\n {2}- Debian's packages .*containerd/,
    )
    assert.doesNotMatch(complaints, /\bGo\b/)
    const newest = await run([...words, '--kubernetes', 'newest'], bare)
    assert.match(newest.complaints, /- Go 1\.26/)
    assert.doesNotMatch(newest.complaints, /micromamba/)
  })
})

test('a short form or a Kubernetes that does not exist is refused', async () => {
  const main = join(E2E, 'main.ts')
  const flags = await run([main, 'infra-engine', '--short', '--kubernetes', '1.*'])
  assert.equal(flags.code, 2)
  assert.match(flags.complaints, /^--short: expected .*\n--kubernetes: expected .* got "1\.\*"\n$/)
  const variable = await run([main, 'infra-engine'], { SHARDNET_KUBERNETES: '' })
  assert.match(variable.complaints, /^SHARDNET_KUBERNETES: expected a version/)
})

test('tests are counted, and not files in which none ran, suites, or what was skipped', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-counted-'))
  try {
    const names = ['one.test.mjs', 'other.test.mjs'].map((name) => join(folder, name))
    const [one = '', other = ''] = names
    const imports = "import { describe, test } from 'node:test'\n"
    const scenarios = "describe('all', () => { test('kept', () => {}); test('left', () => {}) })\n"
    await writeFile(one, `${imports}${scenarios}test('kept, skipped', { skip: true }, () => {})\n`)
    await writeFile(other, `${imports}test('left', () => {})\n`)
    const words = ['--test', `--test-reporter=${join(E2E, 'runner', 'test-counter.ts')}`]
    const counted = async (...more: readonly string[]): Promise<string> =>
      (await run([...words, ...more, one, other])).output
    assert.equal(await counted(), '3')
    assert.equal(await counted('--test-name-pattern=kept'), '1')
    assert.equal(await counted('--test-name-pattern=nowhere'), '0')
  } finally {
    await rm(folder, { recursive: true })
  }
})
