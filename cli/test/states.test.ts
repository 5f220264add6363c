import assert from 'node:assert/strict'
import {
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { type ObservedStatus, observeLocalTestnet } from '@shardnet/operator/local'
import { until } from '@shardnet/node/until'
import { LocalTestnet, runMeasured } from './local-testnet.ts'
import { mustReach } from './reshard/steps.ts'

const MINE = 'mine.txt'

/** A testnet `st` of one shard, with short epochs. */
async function upSmall(testnet: LocalTestnet): Promise<ObservedStatus> {
  const spec = { genesis: { accountsPerShard: 200 }, protocol: { epochBlocks: 10 } }
  testnet.writeTestnet('other', spec, 'st.json')
  await testnet.expect('up st.json --name st --shards 1 --detach', /^0 .*Testnet st is up/s)
  return untilSummary(testnet, 'Available')
}

function untilSummary(testnet: LocalTestnet, wanted: string): Promise<ObservedStatus> {
  return until(wanted, () => observeLocalTestnet(testnet.place, 'st'), {
    holds: ({ summary }) => summary === wanted,
    everyMs: 200,
  })
}

/** The text of `ls` and `status`, and the JSON of both, have one state. */
async function mustAllSay(testnet: LocalTestnet, summary: string, message: RegExp): Promise<void> {
  assert.match((await untilSummary(testnet, summary)).message, message)
  await testnet.expect('ls', new RegExp(`^0 .*\nst +${summary} `))
  await testnet.expect(
    'status',
    new RegExp(`^0 Testnet st: ${summary}, .*\n.*${message.source}`, 's'),
  )
  for (const line of ['ls --json -', 'status --json -'])
    await testnet.expect(line, new RegExp(`"summary": "${summary}"`))
}

function adviceIn(text: string, label: string): string {
  return new RegExp(`${label}: npx shardnet (.*)`).exec(text)?.[1] ?? assert.fail(text)
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => join(parentPath, name))
    .toSorted()
}

/** Puts a file of the user's into a folder and into every folder below it. */
function plant(folder: string): string[] {
  const below = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ parentPath, name }) => join(parentPath, name))
  const files = [folder, ...below].map((each) => join(each, MINE))
  for (const file of files) writeFileSync(file, 'mine')
  return files.toSorted()
}

test('every command reports the same testnet state, under faults and after the supervisor died', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const { networkId, supervisor } = await upSmall(testnet)
  await testnet.expect('fault pause --validator 0 --for 1h', /^0 /)
  await mustAllSay(testnet, 'Degraded: FaultActive', /3 of 4 .*pause for 1h.* ends in \d+ s/)
  await testnet.expect('fault partition --validator 1 --for 1h', /^0 /)
  await mustAllSay(
    testnet,
    'Unavailable: NotCommitting, FaultActive',
    /Shard 0: No block was seen since .*3\s+of\s+4/,
  )
  await testnet.expect(
    'up --json -',
    /^0 .*"commits": false.*Unavailable: NotCommitting, FaultActive/s,
  )
  const verify = `verify account ${networkId} --genesis ${networkId}`
  for (const line of ['send', 'load --out out', verify, 'scale 1']) {
    const command = testnet.start(line)
    await command.says(/Testnet st: Unavailable: NotCommitting, FaultActive\.\nShard 0: No block/)
    command.child.kill('SIGKILL')
  }
  await testnet.expect('logs', /^0 .*Z {2}0\/0 /s)
  await testnet.expect('fault clear', /^0 /)
  await untilSummary(testnet, 'Available')
  process.kill(supervisor?.pid ?? assert.fail('no supervisor'), 'SIGKILL')
  await mustAllSay(testnet, 'Stopped: SupervisorDied', /To resume it/)
  const stopped = /^3 shardnet: Testnet st does not run. To resume it: .* --name st /
  for (const line of ['load', 'fault ls', 'scale 2', verify]) await testnet.expect(line, stopped)
  const resume = adviceIn(await testnet.expect('send', stopped), 'To resume it')
  await testnet.expect(resume, /^0 .*is up: 1 shard x 4 /s)
  await testnet.expect('status', new RegExp(`Network id +${networkId}`))
})

test('the supervisor’s history excuses a validator that has just become silent, but not for long', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const pid = (await upSmall(testnet)).validators[1]?.pid ?? assert.fail('no process')
  // On a busy machine the two polls may lie too far apart, and are then repeated.
  await until('an excuse', async () => {
    process.kill(pid, 'SIGCONT')
    await untilSummary(testnet, 'Available')
    process.kill(pid, 'SIGSTOP')
    const seen = (await observeLocalTestnet(testnet.place, 'st')).validators[1]
    return seen?.state === 'ready' && seen.height === null
  })
  await until('its end', () => observeLocalTestnet(testnet.place, 'st'), {
    holds: ({ validators }) => validators[1]?.state === 'unknown',
  })
  process.kill(pid, 'SIGCONT')
})

test('import and up refuse a shard that lost its quorum of logs, and restoring the logs repairs it', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const { networkId, validators } = await upSmall(testnet)
  const folders = validators.map(({ dataDirectory }) => dataDirectory)
  const home = dirname(folders[0] ?? '')
  await until('a snapshot', () => globSync(join(home, 'data/snapshot/*.state')).length > 0)
  await testnet.expect('down', /^0 /)
  await testnet.expect(`snapshot export ${home} state`, /^0 /)
  for (const folder of folders) renameSync(folder, `${folder}.away`)
  await testnet.expect(
    'snapshot import state 0/0',
    /^2 .*could never commit, and nothing.*--snapshot/,
  )
  await testnet.expect(
    'up --detach',
    /^3 .*Unavailable: QuorumMissing, VotersMissing.*move them back.*--snapshot/s,
  )
  await untilSummary(testnet, 'Stopped')
  for (const folder of folders) {
    rmSync(folder, { recursive: true })
    renameSync(`${folder}.away`, folder)
  }
  await testnet.expect(
    'up --detach --json -',
    new RegExp(`^0 .*${networkId}.*Every shard commits`, 's'),
  )
})

test('commands remove all that they wrote, and keep the files of the user in the same folders', async (context) => {
  const testnet = LocalTestnet.forTest(context, { name: 'st' })
  const { folder } = await upSmall(testnet)
  const thesis = join(testnet.home, 'thesis')
  mkdirSync(thesis)
  const beside = plant(thesis)
  await runMeasured(2, (seconds) =>
    testnet.run(['load', '--rate', '20', '--duration', `${seconds}s`, '--out', 'thesis']),
  )
  const written = ['junit.xml', 'report.html', 'rerun.yaml', 'result.json', 'summary.md']
  assert.deepEqual(readdirSync(thesis).toSorted(), [MINE, ...written].toSorted())
  await testnet.expect(
    'report rm thesis',
    /^0 Removed .* These other files were kept:\n.*mine.txt\n$/,
  )
  assert.deepEqual(filesIn(thesis), beside)
  const first = plant(folder)
  await mustReach(testnet, 'scale 1 --validators 5', 2)
  await testnet.expect('down', /^0 /)
  await testnet.expect('up --detach', /^0 .*1 shard x 5 validators/s)
  assert.deepEqual(
    filesIn(folder).filter((file) => file.endsWith(MINE)),
    first,
  )
  const planted = plant(folder)
  await mustReach(testnet, 'scale 1 --validators 4 --set reshard=Recreate', 3)
  await testnet.expect(
    adviceIn(await testnet.expect('down', /^0 /), 'To remove it'),
    /These other files were kept/,
  )
  assert.deepEqual(filesIn(folder), planted)
})

test('with several testnets, resuming or removing needs a name, and ls lists a damaged one', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  for (const name of ['a', 'b']) {
    mkdirSync(join(testnet.home, 'testnets', name), { recursive: true })
    writeFileSync(join(testnet.home, 'testnets', name, 'testnet.json'), '{}')
  }
  await testnet.expect('up', /^2 .*--name: expected one of a, b/)
  await testnet.expect('down --remove-data', /^2 .*TESTNET: expected the testnet/)
  await testnet.expect('ls', /^0 .*\na +Unknown: Unreadable.*\nb +Unknown: Unreadable/)
})

test('the data of a failed safety check stays until the user removes it', async (context) => {
  const testnet = LocalTestnet.forTest(context, { name: 'st' })
  const start = 'start --name st --shards 1 --mode dense --rate 20 --duration 2s --out run'
  await testnet.expect(start, /the next start replaces it/)
  const [log = ''] = globSync(join(testnet.home, 'testnets/st/**/validator-0/data/log/*.log'))
  const damaged = readFileSync(log).fill(0xff, 2_000, 2_100)
  writeFileSync(log, damaged)
  await testnet.expect('down st --check', /^1 /)
  await testnet.expect(start, /^2 .*a new run would discard.*--remove-data/s)
  assert.deepEqual(readFileSync(log), damaged)
  await testnet.expect('down st --remove-data', /^0 /)
  await testnet.expect(start, /the next start replaces it/)
})
