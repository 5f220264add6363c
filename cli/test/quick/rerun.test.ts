import assert from 'node:assert/strict'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import type { LoadResult } from '@shardnet/load-generator'
import { exampleResult } from '@shardnet/load-generator/testing'
import { formatCommand } from '../../src/process/command-text.ts'
import { type DocumentFlags, readRunDocuments } from '../../src/arguments/flags.ts'
import { prepareRerun } from '../../src/arguments/rerun-folder.ts'
import { checkPlannedChanges, PlannedReshardings } from '../../src/backends/planned-reshardings.ts'
import { readRerunNotes, removeReport } from '../../src/results/report-files.ts'
import { createReportFolder, writeReport } from '../../src/results/results.ts'
import { runHere } from '../run-here.ts'

const RESULT: LoadResult = { ...exampleResult(), events: [] }
const TO_TWO = 'reshardings=[{at: 2s, until: 9s, shards: 2, validatorsPerShard: 4}]'

function openFolder(context: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'shardnet-rerun-'))
  context.after(() => rmSync(root, { recursive: true }))
  const at = (name: string) => join(root, name)
  mkdirSync(at('run'))
  /** Writes the folder of a run with these flags and this result, and reads its documents back. */
  const record = (flags: DocumentFlags, result = RESULT, file?: string) => {
    prepareRerun(at('run'), { ...readRunDocuments(file, flags), manifestFolder: root })(result)
    return readRunDocuments(at('run'), {})
  }
  return { at, record }
}

test('a folder has the resolved documents and its trace, wherever it is moved', (context) => {
  const { at, record } = openFolder(context)
  writeFileSync(at('trace.csv'), 'from,to\na,b\n')
  const flags = { replay: [at('trace.csv')], shards: '3', seed: '7' }
  const given = readRunDocuments(undefined, flags)
  record(flags)
  rmSync(at('trace.csv'))
  renameSync(at('run'), at('moved'))
  const { testnet, loadTest } = readRunDocuments(at('moved'), {})
  const { files = [] } = loadTest.spec.workload
  assert.deepEqual(
    files.map((file) => readFileSync(file, 'utf8')),
    ['from,to\na,b\n'],
  )
  assert.deepEqual(testnet.spec, given.testnet.spec)
  const workload = { ...given.loadTest.spec.workload, files }
  assert.deepEqual(loadTest.spec, { ...given.loadTest.spec, workload })
  writeFileSync(at('moved/rerun/0123456789ab-mine.csv'), 'of the user')
  assert.deepEqual(removeReport(at('moved')), [at('moved/rerun/0123456789ab-mine.csv')])
})

test('a large file is named, and not copied', (context) => {
  const { at, record } = openFolder(context)
  writeFileSync(at('large.csv'), `from,to\n${'a,b\n'.repeat(100)}`)
  truncateSync(at('large.csv'), 17 * 2 ** 20)
  record({ replay: [at('large.csv')], set: ['rows=10'] })
  assert.deepEqual(readdirSync(at('run')), ['rerun.yaml'])
  assert.match(readRerunNotes(at('run'))?.join() ?? '', /large\.csv, which is too large/)
})

test('faults by hand are repeated as long as they lasted, and what is not repeated is named', (context) => {
  const { at, record } = openFolder(context)
  const plan = { action: 'pause', selector: { validators: [1] }, at: '1m', for: '9s' }
  const byHand = { kind: 'fault', text: 'a pause', unplanned: true, plan } as const
  const events = [
    { ...byHand, atMs: 1_500, untilMs: 10_490 },
    { ...byHand, atMs: 12_000, untilMs: 14_000 },
    { ...byHand, atMs: RESULT.window.toMs + 1, text: 'a late\npause' },
    { kind: 'edit', atMs: 3_000, text: 'an edit' } as const,
  ]
  const { loadTest } = record({}, { ...RESULT, events })
  assert.deepEqual(loadTest.spec.faults, [
    { ...plan, at: '1s500ms' },
    { ...plan, at: '12s', for: '2s' },
  ])
  assert.deepEqual(readRerunNotes(at('run')), [
    'Not repeated: a late pause.',
    'Not repeated: an edit.',
  ])
})

test('the folder of a program has its driver, and no variable that looks like a secret', (context) => {
  const { at, record } = openFolder(context)
  writeFileSync(at('etcd.js'), 'export default () => ({})')
  const secrets = {
    API_TOKEN: 'hush',
    RPC: 'https://node.example/v3/hush',
    A: 'ab'.repeat(32),
    DB_PWD: 'hush',
    DSN: 'root:hush@tcp(db)/a',
    FLAGS: '--password=hush',
    SEED: 'hush '.repeat(12).trim(),
  }
  const env = { APP: 'app.js', PEER: 'http://127.0.0.1:80' }
  const set = [`program.env=${JSON.stringify({ ...env, ...secrets })}`]
  const { program } = record({ set }, RESULT, 'examples/etcd/chain.yaml').testnet.spec
  assert.deepEqual(program?.env, env)
  assert.equal(readFileSync(program.chain.kind, 'utf8'), 'export default () => ({})')
  assert.doesNotMatch(readFileSync(at('run/rerun.yaml'), 'utf8'), /hush|abab/)
  assert.match(readRerunNotes(at('run'))?.join() ?? '', /--set program\.env\.API_TOKEN=VALUE/)
})

test('a run into the folder that it repeats finds its manifest, and another run moves that aside', async (context) => {
  const { at, record } = openFolder(context)
  record({})
  const refuse = async (...file: string[]) => {
    await writeReport(await createReportFolder(at('run')), RESULT)
    return (await runHere(context, ['start', ...file, '--rate', 'x', '--out', at('run')])).errors
  }
  assert.doesNotMatch(await refuse(at('run')), /FILE/)
  await refuse()
  assert.ok(readdirSync(at('run/.earlier')).includes('rerun.yaml'))
  assert.match(await refuse(at('run')), /FILE: expected .*the folder of a run with its rerun\.yaml/)
})

test('each fault has to fit the network that it is due on', () => {
  const check = (shards: string, at: string) => {
    const set = [TO_TWO, `faults=[{action: kill, at: ${at}, selector: {shards: [1]}}]`]
    const { testnet, loadTest } = readRunDocuments(undefined, { shards, set })
    return checkPlannedChanges(loadTest.spec, testnet.spec).join()
  }
  assert.equal(check('1', '9s'), '')
  assert.match(check('1', '8s'), /faults\[0\]\.selector\.shards\[0\]: expected below 1/)
  assert.match(check('2', '9s'), /reshardings\[0\]: expected another size/)
})

test('reshardings that cannot be made are refused, and one that was not made is a deviation', () => {
  for (const flags of [{ simulate: true }, { search: true }, { duration: '2s' }])
    assert.throws(
      () => readRunDocuments(undefined, { ...flags, set: [TO_TWO] }),
      /spec\.reshardings/,
    )
  const { loadTest } = readRunDocuments(undefined, { shards: '1', set: [TO_TWO] })
  const [event] = new PlannedReshardings(loadTest.spec).end(RESULT)
  assert.deepEqual(
    [event?.deviation, event?.text],
    [true, 'reshardings[0] was not completed: the load ended first'],
  )
})

test('the command in a report has no variable that looks like a secret', () => {
  const hidden = [
    'program.env.API_TOKEN=hush',
    '--set=spec.program.env={TOKEN: hush}',
    'program.upgrades=[{env: {A: "--password=hush"}}]',
  ]
  assert.doesNotMatch(formatCommand(hidden), /hush/)
  const kept = ['program.env.BUG=restart', 'genesis.keys=Distributed', 'program.ports.step=5']
  assert.ok(formatCommand(kept).endsWith(kept.join(' ')))
})
