import assert from 'node:assert/strict'
import {
  appendFileSync,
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
import { LoadResult } from '@shardnet/load-generator'
import { exampleResult } from '@shardnet/load-generator/testing'
import { withholdSettings } from '../../src/arguments/private-texts.ts'
import { type DocumentFlags, readRunDocuments } from '../../src/arguments/flags.ts'
import { findSourceManifest, prepareRerun } from '../../src/arguments/rerun-folder.ts'
import { checkPlannedChanges, PlannedReshardings } from '../../src/backends/planned-reshardings.ts'
import { clearReportFolder } from '../../src/results/earlier-outputs.ts'
import { readRerunNotes, removeReport } from '../../src/results/report-files.ts'
import { createReportFolder, writeFaultsFile, writeReport } from '../../src/results/results.ts'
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
    prepareRerun(at('run'), { ...readRunDocuments(file, flags), file })(result)
    return readRunDocuments(at('run'), {
      set: flags.set?.filter((each) => each.includes('hush')) ?? [],
    })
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

/** Reads the files of a folder and of its subfolders as one text. */
function readAll(folder: string): string {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))
    .join('\n')
}

test('the folder of a program has none of its texts, and takes them from its manifest', (context) => {
  const { at, record } = openFolder(context)
  const file = at('chain.yaml')
  const manifest = readFileSync('examples/etcd/chain.yaml', 'utf8').replace(
    '  program:\n',
    '  program:\n    env: {A: hush}\n    check: curl -u me hush\n    upgrades: [{validators: [0], at: 5s, env: {B: hush}}]\n',
  )
  writeFileSync(file, manifest)
  writeFileSync(at('etcd.js'), 'export default () => login("hush")')
  const flags = { set: ['program.env.C=hush2'] }
  const { program } = record(flags, RESULT, file).testnet.spec
  assert.deepEqual(program, readRunDocuments(file, flags).testnet.spec.program)
  assert.doesNotMatch(readAll(at('run')), /hush/)
  assert.equal(findSourceManifest(at('run')), file)
  assert.match(readRerunNotes(at('run'))?.join() ?? '', /chain\.yaml.*--set program\.env\.C=TEXT/)
  assert.throws(() => readRunDocuments(at('run'), {}), /Add --set program\.env\.C=TEXT/)

  writeFileSync(file, manifest.replace('{A: hush}', '{A: other}'))
  const refusal = /^spec\.program\.env\.A: .*got no \S+chain\.yaml that has it[^\n]*$/
  assert.throws(() => readRunDocuments(at('run'), flags), { message: refusal })
  const given = { set: [...flags.set, 'program.env.A=hush'] }
  assert.deepEqual(readRunDocuments(at('run'), given).testnet.spec.program, program)
  rmSync(file)
  assert.throws(() => readRunDocuments(at('run'), given), /--set program\.start=TEXT or =@FILE/)
})

test('no file of a run has an option of its profile, unless that is a short number', async (context) => {
  const { at } = openFolder(context)
  writeFileSync(at('trace.csv'), `from,to\n${'a,b\n'.repeat(40)}`)
  writeFileSync(
    at('mine.js'),
    'export default ({ options }) => ({ place: () => options.key.length * options.beta * 0 })',
  )
  const run = async (folder: string, key: string, file?: string) => {
    const set = ['--set', `workload.options.key=${key}`]
    const first = `--simulate --replay ${at('trace.csv')} --rate 5 --duration 2s --shards 1`
    const others = [
      ...first.split(' '),
      '--set',
      `accountPlacement=${at('mine.js')}`,
      '--set',
      'workload.options.beta=0.5',
    ]
    const words = ['start', ...(file ? [file] : others), ...set, '--out', at(folder)]
    const { errors } = await runHere(context, words)
    assert.doesNotMatch(readAll(at(folder)), /hush/, errors)
    const { configuration } = LoadResult.parse(
      JSON.parse(readFileSync(at(`${folder}/result.json`), 'utf8')),
    )
    return configuration.workload.settings['options']
  }
  const options = await run('run', 'hush')
  assert.partialDeepStrictEqual(options, { beta: '0.5' })
  assert.deepEqual(await run('again', 'hush', at('run')), options)
  assert.notDeepEqual(await run('other', 'hush2', at('run')), options)
  const refused = await runHere(context, ['start', at('run'), '--out', at('refused')])
  assert.match(`${refused.code} ${refused.errors}`, /^2 .*--set\s+workload\.options\.key=TEXT/s)
  await runHere(context, ['start', '--set', 'workload.options.key=hush', '--out', at('refused')])
  assert.match(readAll(at('refused')), /no options with profile payments/)
  assert.doesNotMatch(readAll(at('refused')), /hush/)
})

test('an edited rerun.yaml or faults.yaml is read, but neither replaced nor removed', async (context) => {
  const { at, record } = openFolder(context)
  record({ shards: '3' })
  await writeFaultsFile(await createReportFolder(at('run')), [])
  const edited = readFileSync(at('run/rerun.yaml'), 'utf8').replace('shards: 3', 'shards: 5')
  writeFileSync(at('run/rerun.yaml'), edited)
  appendFileSync(at('run/faults.yaml'), '- {action: kill}\n')
  assert.equal(readRunDocuments(at('run'), {}).testnet.spec.shards, 5)
  const words = ['start', at('run'), '--simulate', '--duration', '5s', '--out', at('run')]
  const { code, errors } = await runHere(context, words)
  assert.match(`${code} ${errors}`, /^2 .*rerun\.yaml,\s+which\s+was\s+edited/s)
  clearReportFolder(at('run'))
  assert.deepEqual(removeReport(at('run')), [at('run/faults.yaml'), at('run/rerun.yaml')])
  assert.equal(readFileSync(at('run/rerun.yaml'), 'utf8'), edited)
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

test('the command in a report has no private text, however its field is spelled', () => {
  const hidden = [
    'program.env.A=hush',
    'spec.program.env={A: hush}',
    'Testnet.program.upgrades=[{env: {A: hush}}]',
    'setup=echo hush',
    'workload={options: {a: hush}}',
  ]
  const words = hidden.flatMap((each) => ['--set', each, `--set=${each}`])
  const shown = withholdSettings(words, hidden).join(' ')
  assert.doesNotMatch(shown, /hush/)
  assert.match(shown, /^--set program\.env\.A=<withheld> --set=program\.env\.A=<withheld> /)
  const kept = ['program.start=@start.sh', 'genesis.keys=Distributed', 'workload.options.beta=0.5']
  assert.deepEqual(withholdSettings(kept, kept), kept)
})
