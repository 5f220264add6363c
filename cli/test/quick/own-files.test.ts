import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { zstdDecompressSync } from 'node:zlib'
import { exampleResult } from '@shardnet/load-generator/testing'
import { defaultTestnet } from '@shardnet/operator/api'
import {
  launchTestnet,
  loadKeptTestnet,
  removeShardnetFiles,
  takeDownTestnet,
} from '@shardnet/operator/local'
import { writeJson } from '../../src/arguments/output.ts'
import { reportsHome } from '../../src/process/place.ts'
import { removeReport, writeReportFile } from '../../src/results/report-files.ts'
import { createReportFolder, writeReport } from '../../src/results/results.ts'
import { findRemovableReport } from '../../src/arguments/typed-report.ts'
import { sourcesIn } from './sources.ts'

function folderWith(context: TestContext, files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-own-'))
  context.after(() => rmSync(folder, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

test('only the modules for scratch folders remove folders recursively', () => {
  const packages = ['cli', 'operator', 'node', 'load-generator', 'audit']
  const recursive = /\brm(?:dir)?(?:Sync)?\((?:[^()]|\([^()]*\))*recursive|rm -r/
  const sources = sourcesIn(...packages.map((name) => `${name}/src`))
  assert.ok(sources.length > 100)
  assert.deepEqual(
    sources.filter(({ code }) => recursive.test(code)).map(({ path }) => path),
    // The audit's copies lie in a scratch folder, or on the volume of a Job. An agent removes a
    // setup that it had only half unpacked onto its own volume.
    [
      'audit/src/read/copy-store.ts',
      'operator/src/agent/disk.ts',
      'operator/src/local/state/own-files.ts',
    ],
  )
})

/** The modules of commands that may remove or replace a file, and why that file is shardnet's. */
const WRITERS = {
  'cli/src/testnet/monitor-files.ts': 'fixed names in the folder of a testnet',
  'cli/src/testnet/monitor.ts': 'fixed names in the folder of a testnet',
  'cli/src/results/report-files.ts': 'looks at what a result or page holds',
  'cli/src/results/results.ts': 'removes only a folder that it made and that is still empty',
  'cli/src/results/earlier-outputs.ts': 'moves and removes only what is a report by its content',
  'cli/src/backends/profile.ts': 'writes only files that do not exist',
  'cli/src/backends/program-run.ts': 'moves the data of a program aside, to a new name',
  'cli/src/backends/script-logs.ts': 'the logs of a run’s scripts, in its emptied folder of logs',
  'cli/src/arguments/typed-file.ts':
    'writes new files, and that of --json after a look at what it holds',
  'operator/src/local/state/admin-secret.ts': 'a fixed name in the folder of a testnet',
  'operator/src/local/network/ceremony-driver.ts': 'fixed names in the folder of a testnet',
  'operator/src/local/state/claim.ts': 'fixed names in the folder of a testnet',
  'operator/src/local/state/control.ts': 'the socket of a testnet',
  'operator/src/local/network/create-network.ts': 'fixed names in the folder of a testnet',
  'operator/src/local/launch.ts': 'snapshots in a new testnet, which refuses such files before',
  'operator/src/local/network/local-backend.ts': 'moves a generation aside, to a new name',
  'operator/src/local/state/own-files.ts': 'removes by the names that shardnet writes',
  'operator/src/local/state/root-secret.ts': 'a fixed name in the folder of a testnet',
  'operator/src/local/processes/rpc-node-process.ts': 'a fixed name in the folder of a testnet',
  'operator/src/local/supervisor.ts': 'link-rules.json in the folder of a validator',
  'operator/src/local/take-down.ts': 'the socket of a testnet',
  'operator/src/local/state/testnet-state.ts': 'a fixed name in the folder of a testnet',
}

test('only the listed modules remove or replace files', () => {
  const calls =
    /\b(?:rm|rmdir|unlink|rename|writeFile|copyFile|cp|truncate|createWriteStream)(?:Sync|Durably)?\(|\bopen(?:Sync)?\(.*'w\+?'/
  const writers = sourcesIn('cli/src', 'operator/src/local').filter(({ code }) => calls.test(code))
  assert.deepEqual(
    writers.map(({ path }) => path),
    Object.keys(WRITERS).toSorted(),
  )
})

test('a removal follows no symbolic link, and keeps the parent folders of kept files', (context) => {
  const folder = folderWith(context, { 'a/x/own': '', 'a/y/own': '', 'a/y/mine': '', 'b/own': '' })
  symlinkSync(join(folder, 'b'), join(folder, 'a/z'))
  const kept = removeShardnetFiles(join(folder, 'a'), { folders: [[/^.$/, { files: /^own$/ }]] })
  assert.deepEqual(kept, [join(folder, 'a/y/mine'), join(folder, 'a/z')])
  assert.deepEqual(readdirSync(join(folder, 'a')), ['y', 'z'])
  assert.ok(existsSync(join(folder, 'b/own')))
})

test('files of the user are not taken for a report because of their names', async (context) => {
  const mine = { 'result.json': '{"format": 1}', 'report.html': '<title>Thesis</title>' }
  const folder = folderWith(context, mine)
  await assert.rejects(createReportFolder(folder), /result.json, which .*report.html, which/s)
  await assert.rejects(writeReportFile(join(folder, 'report.html'), ''), /did not write/)
  assert.throws(() => findRemovableReport(folder), /that shardnet wrote/)
  assert.equal(removeReport(folder).length, 2)
  for (const [name, text] of Object.entries(mine))
    assert.equal(readFileSync(join(folder, name), 'utf8'), text)
})

test('the report of a run is recognised, so that it can be replaced and removed', async (context) => {
  const folder = folderWith(context, {})
  await writeReport(await createReportFolder(folder), exampleResult())
  await writeReport(await createReportFolder(folder), exampleResult())
  assert.deepEqual(removeReport(folder), [])
})

test('a path argument selects that folder, even if a stored report has the same name', (context) => {
  const result = '{"format": 5, "name": "one", "startedAt": ""}'
  mkdirSync(reportsHome(), { recursive: true })
  const stored = mkdtempSync(join(reportsHome(), 'own-'))
  context.after(() => rmSync(stored, { recursive: true }))
  writeFileSync(join(stored, 'result.json'), result)
  const name = basename(stored)
  assert.equal(findRemovableReport(name), stored)
  assert.throws(() => findRemovableReport(`./${name}`), /that shardnet wrote/)
})

test('--json overwrites earlier JSON output, but refuses to overwrite any other file', (context) => {
  const manifest = `${JSON.stringify(defaultTestnet(), null, 2)}\n`
  const mine = { 'a.yaml': 'kind: Testnet\n', 'b.json': manifest, 'c.json': '{ "mine": 1 }\n' }
  const folder = folderWith(context, mine)
  for (const [name, text] of Object.entries(mine)) {
    assert.throws(() => writeJson(join(folder, name), []), /has other content/)
    assert.equal(readFileSync(join(folder, name), 'utf8'), text)
  }
  for (const value of [{ first: 1 }, []]) writeJson(join(folder, 'out.json'), value)
  assert.equal(readFileSync(join(folder, 'out.json'), 'utf8'), '[]\n')
})

test('--json keeps JSON that only looks like its output, and nothing that it wrote itself', (context) => {
  const mine = '{\n  "name": "my-project"\n}\n'
  const folder = folderWith(context, { 'package.json': mine })
  const file = join(folder, 'package.json')
  const listContents = () =>
    readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'))
  for (const value of [1, 2, 3]) writeJson(file, value)
  assert.deepEqual(listContents(), [mine, '3\n'])
  writeFileSync(file, '"edited"\n')
  writeJson(file, 4)
  assert.deepEqual(new Set(listContents()), new Set([mine, '"edited"\n', '4\n']))
})

for (const name of ['claim.json', 'root.secret', 'monitor/prometheus.yml', 'testnet.json']) {
  test(`no testnet is made in a folder that has the user's ${name}`, (context) => {
    const home = folderWith(context, { [`local/${name}`]: 'mine' })
    const options = { document: defaultTestnet(), isEphemeral: true }
    assert.throws(() => launchTestnet({ home, cacheFolder: home, program: '' }, options), {
      message: /another name/,
    })
    assert.equal(readFileSync(join(home, 'local', name), 'utf8'), 'mine')
  })
}

test('a folder under another name than its testnet starts and changes no testnet', async (context) => {
  const home = folderWith(context, {})
  const place = { home, cacheFolder: home, program: '' }
  const archive = new URL('../../../verification/corpus/0.5.0/payments.tar.zst', import.meta.url)
  execFileSync('tar', ['-x', '--strip-components=1', '-C', home], {
    input: zstdDecompressSync(readFileSync(archive)),
  })
  assert.equal(loadKeptTestnet(place, 'pay')?.document.metadata.name, 'pay')
  renameSync(join(home, 'pay'), join(home, 'backup'))
  assert.throws(() => loadKeptTestnet(place, 'backup'), /holds testnet pay.*Rename it to pay/)
  assert.deepEqual((await takeDownTestnet(place, 'backup', true)).kept, [])
})

test('a run that writes no report leaves no folder, and keeps one that the user made', (context) => {
  const folder = folderWith(context, {})
  mkdirSync(join(folder, 'mine'))
  const script = `
    const { createReportFolder } = await import('${import.meta.resolve('../../src/results/results.ts')}')
    for (const name of ['mine', 'refused', 'written']) await createReportFolder(name)
    ;(await import('node:fs')).writeFileSync('written/result.json', '')`
  execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: folder, env: {} })
  assert.deepEqual(readdirSync(folder), ['mine', 'written'])
})
