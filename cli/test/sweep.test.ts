import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { LocalTestnet } from './local-testnet.ts'

const PAGE = join(import.meta.dirname, '../../docs/how-to/sweep.md')
const HAS_DATA = /aria-roledescription="(?:point|bar)"/

/** The rows of a sweep's CSV, whose cells have no commas in these tests. */
function rowsIn({ home }: LocalTestnet, folder: string): readonly Record<string, string>[] {
  const lines = readFileSync(join(home, folder, 'sweep.csv'), 'utf8')
    .trimEnd()
    .split(/\r?\n/)
  const [names = [], ...rows] = lines.map((line) => line.split(','))
  return rows.map((cells) => Object.fromEntries(names.map((name, at) => [name, cells[at] ?? ''])))
}

/** A command of the page with its first two points, one repeat, and short runs at a low rate. */
function smallForm(command: string): string {
  const twoPoints = command.replaceAll(/(--vary [^ ,]+,[^ ,]+)\S*/g, '$1')
  const short = command.includes('--search')
    ? '--set search.rateMax=400'
    : '--rate 50 --duration 10s'
  return `${twoPoints} --repeat 1 ${short}`
}

test('each question of the how-to page leads to its plot', async (context) => {
  const user = LocalTestnet.forTest(context)
  const address = (number: number) => `0x${number.toString(16).padStart(40, '0')}`
  const transfers = Array.from(
    { length: 300 },
    (_, at) => `${address(at + 1)},${address(at + 2)},5`,
  )
  writeFileSync(
    join(user.home, 'transactions.csv'),
    ['from_address,to_address,value', ...transfers].join('\n'),
  )
  // The question with --baseline needs two builds of CometBFT. A test below covers that flag.
  const questions = readFileSync(PAGE, 'utf8')
    .split(/^## /m)
    .filter((text) => /^.*\?\n/.test(text) && !text.includes('--baseline'))
  assert.equal(questions.length, 3)
  for (const text of questions) {
    const [, command = ''] =
      /^npx shardnet (sweep .*)$/m.exec(text.replaceAll(/ \\\n +/g, ' ')) ?? []
    const [, folder = ''] = /--out (\S+)/.exec(command) ?? []
    // Whether runs that short are steady says more about the machine than about the command.
    await user.expect(smallForm(command), /^[013] [^]*\nPlots .*sweep\.html\n/)
    const rows = rowsIn(user, folder)
    assert.equal(rows.length, 2)
    for (const row of rows) assert.ok(Number(row['committedPerSecond']) > 0, JSON.stringify(row))
    const plots = [...text.matchAll(/`([\w-]+\/[\w-]+\.svg)`/g)].map(([, path = '']) => path)
    assert.ok(plots.length > 0)
    for (const plot of plots)
      assert.ok(HAS_DATA.test(readFileSync(join(user.home, plot), 'utf8')), plot)
  }
  assert.deepEqual(readdirSync(user.place.home), [], 'no testnet is left')
})

test('the how-to goes from a trace to a plot of placements, and compares two timeouts', async (context) => {
  const user = LocalTestnet.forTest(context)
  const page = readFileSync(join(PAGE, '../compare.md'), 'utf8').replaceAll(/ \\\n +/g, ' ')
  const placement = /^```js\n(.*?)^```/ms.exec(page)?.[1] ?? assert.fail()
  assert.ok(placement.trimEnd().split('\n').length <= 11)
  writeFileSync(join(user.home, 'mine.js'), placement)
  const pairs = Array.from({ length: 2_000 }, (_, at) => `a${at % 200},b${at % 200}\n`)
  writeFileSync(join(user.home, 'trace.csv'), `from,to\n${pairs.join('')}`)
  const readme = readFileSync(join(PAGE, '../../../README.md'), 'utf8').replaceAll(/ \\\n +/g, ' ')
  const [first = ''] = /(?<=^npx shardnet )sweep .*accountPlacement.*/m.exec(readme) ?? []
  for (const command of [first, ...(page.match(/(?<=^npx shardnet ).*/gm) ?? [])]) {
    const words = command.replace('2,4,8,16', '2,4').match(/'[^']*'|\S+/g) ?? []
    const small = command.includes('--search') ? ['--set', 'search.rateMax=400'] : ['--repeat', '1']
    const { code, output, errors } = await user.run([
      ...words.map((word) => word.replaceAll("'", '')),
      ...small,
    ])
    assert.ok(code === 0 || (code === 3 && small[0] === '--set'), output + errors)
  }
  for (const [, plot = ''] of page.matchAll(/`([\w-]+\/[\w-]+\.svg)`/g))
    assert.ok(HAS_DATA.test(readFileSync(join(user.home, plot), 'utf8')), plot)
  const column = (folder: string, name: string) =>
    rowsIn(user, folder).map((row) => Number(row[name]))
  const [hash = 0, contact, clpa = 1, mine] = column('quick', 'crossShare')
  assert.ok(hash > 0.6 && clpa < 0.1 && contact === 0 && mine === 0, `${hash}, ${clpa}, ${mine}`)
  const carried = column('placement', 'carriedPerSecond')
  // A search reports the rate that committed, which may be a little below the 400 offered.
  assert.equal(carried.filter((rate) => rate > 380 && rate <= 400).length, 8, carried.join())
  assert.deepEqual(
    column('timeout', 'blockGapMs').map((ms) => Math.floor(ms / 1_000)),
    [0, 1],
  )
})

test('a slower validator is worse than its baseline, and a broken round is made again whole', async (context) => {
  const user = LocalTestnet.forTest(context)
  const line =
    'sweep --simulate --shards 1 --rate 100 --duration 10s --repeat 4 --out out --vary blockIntervalMs=10,10,200 --baseline 10'
  await user.expect(line, /^1 [^]*10 again is the same as 10,[^]*200 is worse than 10 /)
  assert.match(readFileSync(join(user.home, 'out/sweep.md'), 'utf8'), /^\*\*200 is worse than 10/m)
  await user.expect('report diff out/runs/200-* out/runs/10-*', /^0 [^]*B is better than A/)
  const real =
    'sweep --mode dense --shards 1 --duration 2s --vary rate=20,20 --baseline 20 --out real'
  await user.expect(`${real} --repeat 2`, /^[013] /)
  const removed =
    readdirSync(join(user.home, 'real/runs')).find((name) => name.includes('-2-')) ?? assert.fail()
  rmSync(join(user.home, 'real/runs', removed), { recursive: true })
  await user.expect(`${real} --repeat 2`, /^[013] [^]*Results of 2 are in its folder/)
})

test('a sweep without a terminal outlives SIGHUP, and --retry repeats only what is in doubt', async (context) => {
  const user = LocalTestnet.forTest(context)
  const line = 'sweep --mode dense --shards 1 --duration 2s --vary rate=20,30 --out out'
  const running = user.start(line)
  await running.says(/^1 of 2/m)
  running.child.kill('SIGHUP')
  await user.expect(running, /^0 [^]*Runs in doubt: 2\./)
  const folder = join('out', rowsIn(user, 'out')[0]?.['folder'] ?? '')
  const { steadyState, bottleneck, ...result } = user.resultIn(folder)
  const sure = {
    ...result,
    steadyState: { ...steadyState, kind: 'steady' },
    bottleneck: { ...bottleneck, loads: [] },
    generator: { ...result.generator, wasLimit: false },
  }
  writeFileSync(join(user.home, folder, 'result.json'), JSON.stringify(sure))
  assert.doesNotMatch(await user.expect(`${line} --retry`, /2 of 2: rate=30/), /: rate=20/)
})

for (const where of ['--simulate', '--mode dense'])
  test(`a sweep with ${where} resumes after Ctrl-C, and keeps the run that had ended`, async (context) => {
    const user = LocalTestnet.forTest(context)
    const line = `sweep ${where} --shards 1 --rate 20 --out out --vary duration=3s,`
    const running = user.start(`${line}1h`)
    await running.says(/2 of 2: duration=1h \(about/)
    await user.expect(`${line}1h`, /^2 .*--out: expected a folder that no sweep is using/)
    running.child.kill('SIGINT')
    await user.expect(running, /^130 [^]*Interrupted after 1 of 2 runs. To go on: .* sweep /)
    const [first, ...others] = rowsIn(user, 'out')
    assert.deepEqual(others, [])
    const { startedAt } = user.resultIn(join('out', first?.['folder'] ?? ''))
    const text = await user.expect(`${line}4s`, /Results of 1 are in its folder[^]*2 of 2: /)
    assert.doesNotMatch(text, /1 of 2: /)
    const rows = rowsIn(user, 'out')
    assert.deepEqual(
      rows.map((row) => row['duration']),
      ['3s', '4s'],
    )
    assert.equal(user.resultIn(join('out', rows[0]?.['folder'] ?? '')).startedAt, startedAt)
    await user.expect(line.replace('3s,', '4s'), /does not ask for, and leaves out: 1\./)
    assert.ok(!existsSync(user.place.home) || readdirSync(user.place.home).length === 0)
  })

test('a run that fails is a row with its verdict, and the sweep goes on', async (context) => {
  const user = LocalTestnet.forTest(context)
  await user.expect(
    'sweep --simulate --rate 200 --duration 10s --vary slo=p99=1ms,p99=1m --out out',
    /^1 /,
  )
  assert.deepEqual(
    rowsIn(user, 'out').map((row) => row['verdict']),
    ['failed', 'passed'],
  )
})

test('a sweep makes an invalid run again', async (context) => {
  const user = LocalTestnet.forTest(context)
  const line = 'sweep --simulate --rate 20 --duration 3s --vary shards=1 --out out'
  await user.expect(line, /^0 /)
  const folder = join('out', rowsIn(user, 'out')[0]?.['folder'] ?? '')
  const result = user.resultIn(folder)
  const invalid = { ...result, verdict: { ...result.verdict, kind: 'invalid' } }
  writeFileSync(join(user.home, folder, 'result.json'), JSON.stringify(invalid))
  await user.expect(line, /^0 [^]*1 of 1: /)
})

test('a sweep overwrites no file that it did not write', async (context) => {
  const user = LocalTestnet.forTest(context)
  mkdirSync(join(user.home, 'out'))
  writeFileSync(join(user.home, 'out', 'sweep.csv'), 'mine,too\n')
  await user.expect(
    'sweep --simulate --vary shards=1 --out out',
    /^2 .*sweep.csv, which shardnet did not write/,
  )
  assert.deepEqual(readdirSync(join(user.home, 'out')), ['sweep.csv', 'sweep.md'])
  assert.equal(readFileSync(join(user.home, 'out', 'sweep.csv'), 'utf8'), 'mine,too\n')
})

test('a sweep makes the runs of another build again, in the same folders', async (context) => {
  const user = LocalTestnet.forTest(context)
  const line = 'sweep --simulate --shards 1 --duration 3s --vary rate=20,30 --out out'
  await user.expect(line, /^0 /)
  const folder = join('out', rowsIn(user, 'out')[0]?.['folder'] ?? '')
  const other = { ...user.resultIn(folder), build: 'another' }
  writeFileSync(join(user.home, folder, 'result.json'), JSON.stringify(other))
  await user.expect(line, /Results of 1 are in its folder[^]*2 of 2: rate=20/)
  assert.notEqual(user.resultIn(folder).build, 'another')
  assert.deepEqual(user.resultIn(join(folder, '.earlier')), other)
  assert.equal(readdirSync(join(user.home, 'out/runs')).length, 2)
})
