import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { API_VERSION } from '@shardnet/operator/api'
import { pingRegions } from '@shardnet/operator/local'
import { must } from '@shardnet/protocol/primitives'
import { LocalTestnet, unwrapped } from './local-testnet.ts'

const TABLE = 'a,b,roundTripMs\nnear,far,120\n'

/** A busy machine lengthens a round trip, so only its lower bound is asserted. */
async function mustTake(local: LocalTestnet, leastMs: number): Promise<void> {
  await local.until(`a round trip of ${leastMs} ms`, async () => {
    const status = await local.status()
    const pairs = await pingRegions(local.place, status, must(status.regions, 'it has regions'))
    return (pairs.find(({ a, b }) => a !== b)?.measuredMs ?? 0) >= leastMs
  })
}

test('regions hold through faults, a resharding, and a restart in the other mode', async (context) => {
  const local = LocalTestnet.forTest(context)
  const run = (line: string) => local.expect(line, /^0 /)
  writeFileSync(join(local.home, 'table.csv'), TABLE)
  await local.expect('up --regions eu-west', /^2 .*--regions: .*nearest are aws-eu-west-1/)
  await run(
    'up --detach --shards 2 --mode dense --regions near,far --set placement.roundTrips=@table.csv',
  )
  assert.equal((await local.status()).network?.protocol.viewTimeoutMs, 2_200)
  await mustTake(local, 120)
  await run('fault delay --all --latency 50ms --for 10m')
  await mustTake(local, 220)
  await run('fault clear')
  await run('scale 1')
  await mustTake(local, 120)
  await run('down')
  await run('up --detach --mode processes')
  await mustTake(local, 120)
})

test('a load is in its region, its report has the table and the pings, and a search passes', async (context) => {
  const local = LocalTestnet.forTest(context)
  // The only shard is in the first region, so the load alone is far away.
  const placement = { regions: ['near', 'far'], roundTrips: 'a,b,roundTripMs\nnear,far,800' }
  local.writeTestnet('local', { shards: 1, placement })
  await local.expect('up local.json --detach --mode dense', /^0 /)
  const loadFrom = (region: string) => {
    const spec = { testnet: 'local', region }
    const document = { apiVersion: API_VERSION, kind: 'LoadTest', metadata: { name: 'x' }, spec }
    writeFileSync(join(local.home, 'load.json'), JSON.stringify(document))
    return local.run('load load.json --rate 20 --duration 3s --out out')
  }
  assert.match((await loadFrom('mars')).errors, /spec.region: expected one of near, far/)
  assert.match(
    unwrapped((await loadFrom('far')).output),
    /4 validators in near, 0 in far; the load in far/,
  )
  const { regions, latency } = local.resultIn('out')
  assert.ok((latency.summary?.p50Ms ?? 0) >= 800, JSON.stringify(latency.summary))
  const [inside, across] = regions?.pairs ?? []
  assert.ok((inside?.measuredMs ?? 0) >= 2, JSON.stringify(inside))
  assert.deepEqual(across, { a: 'near', b: 'far', roundTripMs: 800, measuredMs: null })
  assert.match(readFileSync(join(local.home, 'out', 'report.html'), 'utf8'), /near and far/)

  const limits = '--set search.rateMax=20 --set search.trial=8s --set search.overload=false'
  await local.expect(
    `load --search --rate 19 ${limits} --out search`,
    /^0 .*Highest rate +(?:at least )?\d+\/s/s,
  )
  const { search, safety } = local.resultIn('search')
  assert.equal(safety.kind, 'passed')
  // A small trial can miss by chance, so the search need not reach its highest rate.
  assert.ok((search?.knee?.value ?? 0) >= 14, JSON.stringify(search))
})
