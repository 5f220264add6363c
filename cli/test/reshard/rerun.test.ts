import assert from 'node:assert/strict'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { z } from 'zod'
import { LocalTestnet } from '../local-testnet.ts'

const ACCOUNTS = Array.from({ length: 40 }, (_, index) => `0/${index}`)
const TRACE = Array.from({ length: 500 }, (_, row) => `a${row % 37},a${(row * row + 5) % 31}`)
const Balances = z.array(z.object({ address: z.string(), balance: z.string() }))

async function readBalances(testnet: LocalTestnet, accounts: readonly string[]) {
  const { output } = await testnet.run(['balance', ...accounts, '--json', '-'])
  return Balances.parse(JSON.parse(output))
}

/** The faults, edits and pauses of a run, without their times and the names of Faults. */
function listEvents(testnet: LocalTestnet, folder: string): readonly string[] {
  return testnet
    .resultIn(folder)
    .events.filter(({ kind }) => ['fault', 'edit', 'pause'].includes(kind))
    .map(({ text }) => text.replace(/(?: \(|: ).*/s, ''))
}

test('the folder of a replay with faults by hand and a resharding runs again elsewhere', async (t) => {
  const here = LocalTestnet.forTest(t)
  writeFileSync(join(here.home, 'trace.csv'), ['from,to', ...TRACE].join('\n'))
  await here.expect('up --detach --shards 1 --mode dense --set accountsPerShard=40', /^0 /)
  const funded = await readBalances(here, ACCOUNTS)
  const load = here.start('load --replay trace.csv --rate 4 --duration 75s --out run')
  await load.says(/1 shard +\d+ committed\/s/)
  await here.expect('fault delay 0/2 --latency 50ms --for 1s', /^0 /)
  await here.expect('scale 2', /^0 /)
  await here.expect('fault delay 1/1 --latency 60ms --for 1s', /^0 /)
  await load.ended
  const addresses = funded.map(({ address }) => address)
  const balances = await readBalances(here, addresses)
  await here.stop()
  assert.notDeepEqual(balances, funded)
  assert.match(readFileSync(join(here.home, 'run/report.html'), 'utf8'), /shardnet start FOLDER/)

  const there = LocalTestnet.forTest(t)
  cpSync(join(here.home, 'run'), join(there.home, 'handed/over'), { recursive: true })
  here.remove()
  const events = listEvents(there, 'handed/over')
  assert.equal(events.length, 4, events.join('\n'))
  await there.expect('start handed/over --out again', /^0 /)
  assert.deepEqual(listEvents(there, 'again'), events)
  await there.expect('up --detach --mode dense', /^0 /)
  assert.deepEqual(await readBalances(there, addresses), balances)
})
