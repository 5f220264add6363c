import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { test, type TestContext } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { lockTestnetFolder } from '@shardnet/operator/claim'
import { LOG_MARK } from '@shardnet/operator/program'
import { writeJson } from '../../src/arguments/output.ts'
import { parseReports } from '../../src/arguments/typed-report.ts'
import { presentResult } from '../../src/backends/run.ts'
import { clearReportFolder } from '../../src/results/earlier-outputs.ts'
import { FAULTS_HEAD, removeReport } from '../../src/results/report-files.ts'
import { createReportFolder, writeReport } from '../../src/results/results.ts'
import { hashBuild } from '../../src/sweep/build-hash.ts'
import { runHere } from '../run-here.ts'

const RESULT = exampleResult()
const LOG = { 'run/logs/validator-0.log': `${LOG_MARK}\n` }
const REPORT = ['junit.xml', 'report.html', 'result.json', 'summary.md']
const REFUSED = ['start', '--rate', 'x']
const SWEEP_PAGE = '<title>One · shardnet sweep</title>'

const formatResult = (fields: object) => `${JSON.stringify({ ...RESULT, ...fields }, null, 2)}\n`

function openFolder(context: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'shardnet-earlier-'))
  context.after(() => rmSync(root, { recursive: true }))
  const at = (name: string) => join(root, name)
  return {
    at,
    read: (name: string) => readFileSync(at(name), 'utf8'),
    list: (name: string) =>
      readdirSync(at(name), { recursive: true, withFileTypes: true })
        .filter((each) => !each.isDirectory())
        .map((each) => relative(at(name), join(each.parentPath, each.name)))
        .toSorted(),
    write: (files: Readonly<Record<string, string>>) => {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(at(name)), { recursive: true })
        writeFileSync(at(name), text)
      }
    },
    report: async (name: string) =>
      writeReport(await createReportFolder(at('run')), { ...RESULT, name }),
  }
}

test('a refused command moves the earlier run aside, and leaves only its error', async (context) => {
  const { at, read, list, write, report } = openFolder(context)
  await report('first')
  write({ ...LOG, 'run/mine.txt': 'mine', 'r.json': formatResult({}) })
  const words = [...REFUSED, '--out', at('run'), '--json', at('r.json')]
  assert.equal((await runHere(context, [...words, '--help'])).code, 0)
  assert.equal(read('r.json'), formatResult({}))
  // The second error must not take the place of the report.
  for (let turn = 0; turn < 2; turn++) assert.equal((await runHere(context, words)).code, 2)
  assert.deepEqual(list('.'), [
    '.r.json.earlier',
    'run/.earlier/logs/validator-0.log',
    'run/.earlier/report.html',
    'run/.earlier/result.json',
    'run/junit.xml',
    'run/mine.txt',
    'run/summary.md',
  ])
  assert.match(read('run/summary.md'), /## No result\n\n {4}--rate/)
  assert.match(read('run/junit.xml'), /errors="1".*No result: --rate/s)
  const shown = await runHere(context, ['report', 'show', at('run')])
  assert.match(shown.errors, /ended without a result; .*summary\.md says why/)
  for (const pattern of ['*', '**/result.json', '*.json*'])
    assert.deepEqual(parseReports('REPORT', at(pattern), []), [])
})

test('an error is written into a new folder, but over no file of the user', async (context) => {
  const { at, read, list, write } = openFolder(context)
  const mine = { 'mine/summary.md': 'mine', 'mine/sweep.md': 'mine', 'mine/r.json': '{}\n' }
  write(mine)
  for (const out of ['mine', 'new']) {
    await runHere(context, [...REFUSED, '--out', at(out), '--json', at('mine/r.json')])
    await runHere(context, ['sweep', '--repeat', 'x', '--out', at(out)])
  }
  assert.deepEqual(list('new'), ['junit.xml', 'summary.md', 'sweep.md'])
  assert.match(read('new/sweep.md'), /## No result\n\n {4}--repeat/)
  assert.equal(list('mine').length, 3)
  for (const [name, text] of Object.entries(mine)) assert.equal(read(name), text)
})

test('a refused sweep moves the earlier one aside, unless that is still running', async (context) => {
  const { at, list, write } = openFolder(context)
  write({ 'ended/sweep.html': SWEEP_PAGE, 'ended/runs/1/result.json': formatResult({}) })
  write({ 'running/sweep.html': SWEEP_PAGE })
  lockTestnetFolder(at('running/runs/.lock'))
  for (const out of ['ended', 'ended', 'running'])
    assert.equal((await runHere(context, ['sweep', '--repeat', 'x', '--out', at(out)])).code, 2)
  assert.deepEqual(list('ended'), ['.earlier/sweep.html', 'runs/1/result.json', 'sweep.md'])
  assert.deepEqual(list('running'), ['runs/.lock/claim.json', 'sweep.html'])
})

test('repeated runs keep one earlier report, and every result that cannot be read', async (context) => {
  const { at, read, list, write, report } = openFolder(context)
  const unreadable = [6, 999].map((format) => formatResult({ format }))
  for (const text of [...unreadable, formatResult({}), formatResult({}), formatResult({})]) {
    write({ 'run/result.json': text, 'r.json': text })
    await runHere(context, [...REFUSED, '--out', at('run'), '--json', at('r.json')])
  }
  const results = list('.').filter((name) => name.includes('.json'))
  const once = [...unreadable, formatResult({})]
  assert.deepEqual(results.map(read).toSorted(), [...once, ...once].toSorted())
  await report('last')
  assert.equal(removeReport(at('run')).length, 2)
})

test('--json of another command refuses to overwrite a result that cannot be read', (context) => {
  const { at, read, write } = openFolder(context)
  write({ 'r.json': formatResult({ format: 999 }) })
  assert.throws(() => writeJson(at('r.json'), []), /not overwritten.*newer format 999/)
  assert.equal(read('r.json'), formatResult({ format: 999 }))
})

test('--json never takes the result out of a report', async (context) => {
  const { at, read, write, report } = openFolder(context)
  await report('first')
  const stored = read('run/result.json')
  write({ 'other.json': formatResult({ name: 'other' }) })
  const json = ['--json', at('run/result.json')]
  for (const words of [['ls'], ['show', at('other.json')]])
    assert.equal((await runHere(context, ['report', ...words, ...json])).code, 2)
  assert.equal(read('run/result.json'), stored)
  const compact = JSON.stringify(JSON.parse(stored))
  write({ 'run/result.json': compact })
  await runHere(context, ['report', 'show', at('run'), ...json])
  assert.equal(read('run/result.json'), compact)
})

test('--json of another command moves a result aside', (context) => {
  const { at, read, write } = openFolder(context)
  write({ 'r.json': formatResult({}) })
  for (let turn = 0; turn < 2; turn++) writeJson(at('r.json'), [])
  assert.deepEqual([read('r.json'), read('.r.json.earlier')], ['[]\n', formatResult({})])
})

test('a run moves aside the result that another wrote into its folder meanwhile', async (context) => {
  const { at, read, write, report } = openFolder(context)
  const files = await createReportFolder(at('run'))
  await report('other')
  write(LOG)
  await presentResult(RESULT, files, at('run/result.json'))
  assert.equal(read('run/.earlier/result.json'), formatResult({ name: 'other' }))
  assert.equal(read('run/result.json'), formatResult({}))
  assert.ok(read('run/logs/validator-0.log'))
})

test('a link as --json stays a link', async (context) => {
  const { at, read, list, write } = openFolder(context)
  write({ 'data/r.json': formatResult({}) })
  symlinkSync('data/r.json', at('link.json'))
  await runHere(context, [...REFUSED, '--json', at('link.json')])
  assert.deepEqual(list('data'), ['.r.json.earlier'])
  writeJson(at('link.json'), [])
  assert.ok(lstatSync(at('link.json')).isSymbolicLink())
  assert.equal(read('data/r.json'), '[]\n')
})

test('a run removes what one without a result left, but not the faults that it repeats', async (context) => {
  const { at, list, write, report } = openFolder(context)
  await report('first')
  write({ 'run/faults.yaml': `${FAULTS_HEAD}\n[]` })
  await runHere(context, [
    ...REFUSED,
    '--set',
    `faults=@${at('run/faults.yaml')}`,
    '--out',
    at('run'),
  ])
  assert.ok(list('run').includes('faults.yaml'))
  write(LOG)
  clearReportFolder(at('run'))
  assert.deepEqual(readdirSync(at('run')), ['.earlier'])
})

test('report show leaves the result and logs of its own folder, and moves another aside', async (context) => {
  const { at, read, list, write } = openFolder(context)
  const stored = JSON.stringify(RESULT)
  write({ ...LOG, 'run/result.json': stored, 'other.json': formatResult({ name: 'other' }) })
  await runHere(context, ['report', 'show', at('run'), '--out', at('run')])
  assert.deepEqual(list('run'), [...REPORT, 'logs/validator-0.log'].toSorted())
  assert.equal(read('run/result.json'), stored)
  await runHere(context, ['report', 'show', at('other.json'), '--out', at('run')])
  assert.equal(read('run/.earlier/result.json'), stored)
  assert.equal(JSON.parse(read('run/result.json')).name, 'other')
})

test('a write that finds no room leaves no cut-off file', async (context) => {
  const { at, read, list, write } = openFolder(context)
  write({ 'r.json': '[]\n' })
  const script = `
    const { writeReportFile } = await import('${import.meta.resolve('../../src/results/report-files.ts')}')
    const { writeFileArgument } = await import('${import.meta.resolve('../../src/arguments/typed-file.ts')}')
    const text = 'x'.repeat(100_000)
    await writeReportFile('report.html', text).catch(({ code }) => console.log(code))
    await Promise.try(writeFileArgument, 'r.json', text, true).catch(({ code }) => console.log(code))`
  const words = [
    '-c',
    'ulimit -f 8; exec "$0" --input-type=module -e "$1"',
    process.execPath,
    script,
  ]
  const { stdout } = spawnSync('/bin/sh', words, { cwd: at('.'), env: {}, encoding: 'utf8' })
  assert.equal(stdout, 'EFBIG\nEFBIG\n')
  assert.deepEqual(list('.'), ['r.json'])
  assert.equal(read('r.json'), '[]\n')
})

test('the hash of a build follows its sources, and not its tests', (context) => {
  const { at, write } = openFolder(context)
  const hashes = ['node/src/host/a.ts', 'node/test/a.ts', 'native/evm.wasm'].map((name) => {
    write({ [name]: 'one' })
    return hashBuild(at('.'))
  })
  write({ 'node/src/host/a.ts': 'two' })
  assert.equal(hashes[0], hashes[1])
  assert.equal(new Set([...hashes, hashBuild(at('.'))]).size, 3)
})
