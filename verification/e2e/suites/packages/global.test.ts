import assert from 'node:assert/strict'
import { existsSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { UserMachine } from '../../packages/user-machine.ts'

const ROOT = join(import.meta.dirname, '../../../..')

describe('the command, installed globally', () => {
  let user: UserMachine
  let installed: string
  let asInstalled: string

  before(async () => {
    user = await UserMachine.create()
    await user.must(`npm install --global --engine-strict --ignore-scripts '${user.files.command}'`)
    installed = await user.must('dirname "$(dirname "$(realpath "$(command -v shardnet)")")"')
    installed = installed.trim()
    asInstalled = await user.contentsOf(installed)
  })
  after(() => user?.remove('shardnet'))

  test('has licences, no TypeScript but the types of a driver, of a profile and of launch, and no path of the clone that made it', () => {
    for (const name of ['LICENSE', 'README.md']) assert.ok(existsSync(join(installed, name)), name)
    const notices = readFileSync(join(installed, 'THIRD-PARTY-NOTICES.txt'), 'utf8')
    for (const name of ['libp2p', 'zod', 'uplot', 'curve25519-dalek'])
      assert.ok(notices.includes(`\n== ${name} `), name)
    assert.deepEqual(
      globSync('**/*.ts', { cwd: installed, exclude: ['node_modules'] }).toSorted(),
      [
        'driver.d.ts',
        'profile.d.ts',
        'types/cli/src/library/launch.d.ts',
        'types/node/src/config/fault-names.d.ts',
        'types/rpc-node/src/evm/calls/outcome.d.ts',
      ],
    )
    assert.ok(!gunzipSync(readFileSync(user.files.command)).includes(join(ROOT, 'node_modules')))
  })

  test('tells its version and its help', async () => {
    assert.equal(await user.must('shardnet --version'), `${user.files.version}\n`)
    for (const words of ['', '--help', 'help'])
      assert.match(await user.must(`shardnet ${words}`), /^Usage: shardnet \[options\]/)
    for (const words of ['up --help', 'help up'])
      assert.match(await user.must(`shardnet ${words}`), /^Usage: shardnet up /)
    assert.match(await user.must('kubectl-shardnet logs --help'), /^Usage: shardnet logs /)
  })

  test("runs on the user's Node, and keeps its files in the user's home", async () => {
    const checks = await user.must('shardnet doctor')
    assert.equal(/^good +Node\.js +(\S+)/m.exec(checks)?.[1], process.versions.node)
    const later = await user.must('shardnet report ls')
    assert.equal(later, `No reports in ${user.home}/.shardnet/.reports. Try: shardnet start\n`)
  })

  test('has the same help in its launcher as in its program', async () => {
    assert.equal(
      await user.must('shardnet up --help'),
      await user.must('shardnet up --detach --help'),
    )
  })

  test('runs a testnet under load in an empty folder, and advises what works', async () => {
    const text = await user.mustMeasure('shardnet start --shards 1')
    assert.match(text, /^Verdict +PASSED.*^Safety +passed/ms)
    const report = /^Report (.*report\.html)/m.exec(text)?.[1] ?? assert.fail(text)
    assert.ok(report.startsWith(user.home), report)
    assert.match(readFileSync(report, 'utf8'), /uPlot/)
    const removal = /To remove it: (shardnet .*)/.exec(text)?.[1] ?? assert.fail(text)
    assert.ok(existsSync(join(user.home, '.shardnet/local')))
    await user.must(removal, '/')
    assert.ok(!existsSync(join(user.home, '.shardnet/local')))
    assert.deepEqual(readdirSync(user.folder), [])
  })

  test('launch() runs a testnet from a program, and has types that compile alone', async () => {
    const project = join(user.home, 'project')
    await user.must(
      `mkdir -p '${project}/node_modules' && ln -s '${installed}' '${project}/node_modules/shardnet'`,
    )
    const program = `import { launch } from 'shardnet'
      const testnet = await launch({ shards: 1, mode: 'dense' })
      const { targets } = await testnet.fault({ action: 'kill', selector: { validators: [1] } })
      console.log((await fetch(testnet.url + '/readyz')).status, targets.join())
      // @ts-expect-error: a number is expected
      await testnet.scale('many').catch((error) => console.log(error.message))
      await testnet[Symbol.asyncDispose]()`
    for (const name of ['own.mjs', 'own.mts']) writeFileSync(join(project, name), program)
    assert.match(await user.must('node own.mjs', project), /^200 0\/1\nshards: expected/)
    const tsc = `'${process.execPath}' '${join(ROOT, 'node_modules/.bin/tsc')}'`
    await user.must(`${tsc} --noEmit --strict --module nodenext --target es2022 own.mts`, project)
  })

  test('has written nothing into its own folder', async () => {
    assert.equal(await user.contentsOf(installed), asInstalled)
  })
})

test('under npx, the suggested command line starts the same package', async (context) => {
  const user = await UserMachine.create()
  context.after(() => user.remove('true'))
  // npx installs into npm's cache, which other tests share with this machine.
  const cache = join(user.home, '.npm')
  await user.must(`mkdir '${cache}' && ln -s "$npm_config_cache/_cacache" '${cache}'`)
  const npx = `npx --yes --cache '${cache}' --package '${user.files.command}'`
  const text = await user.must(`${npx} shardnet report ls`)
  const advised = /Try: (.*) start$/m.exec(text)?.[1] ?? assert.fail(text)
  assert.ok(advised.includes(cache), advised)
  assert.equal(await user.must(`${advised} --version`), `${user.files.version}\n`)
})
