import assert from 'node:assert/strict'
import { before, test } from 'node:test'
import { boardQueries, findOverviewQuery } from '../../monitoring/board-queries.ts'
import {
  type GrafanaDisplay,
  loadGrafanaDisplay,
  type Shown,
} from '../../monitoring/grafana-display.ts'
import { type OutageCase, outageCases } from '../../monitoring/outage-cases.ts'
import {
  LOOK_SECONDS,
  type Loss,
  OUTAGE_SECONDS,
  outageSeries,
  SEATS,
  SHARDS,
} from '../../monitoring/outage-series.ts'
import { filledIn } from '../../monitoring/prometheus-client.ts'
import { answersOf } from '../../monitoring/promtool-answers.ts'
import { type Tile, tiles } from '../../monitoring/tiles.ts'

const FIRING = `count by (alertname) (${findOverviewQuery('Firing alerts')})`
/** Machines cost money whether or not anybody reports it. */
const COST = { 'overview / Price per hour': '$36', 'overview / Cost so far': '$4.65' }

let grafana: GrafanaDisplay
before(async () => void (grafana = await loadGrafanaDisplay()))

const isAway = (loss: Loss | undefined): boolean => loss === 'gone' || loss === 'silent'

/** What happens to the programs that a value speaks of: those of its shard, if it names one. */
function lossesOf(outage: OutageCase, { source }: Tile, { sample }: Shown): readonly Loss[] {
  // No case takes the RPC node away.
  if (source === 'rpcNode') return [null]
  if (source !== 'validator') return [outage[source] ?? null]
  const shard = sample?.labels['shard']
  const shards = shard === undefined ? SHARDS : [Number(shard)]
  return shards.flatMap((each) => SEATS.map((seat) => outage.validator?.(each, seat) ?? null))
}

/** What holds for every tile in every outage; null if this value keeps to it. */
function problemOf(outage: OutageCase, tile: Tile, shown: Shown): string | null {
  const losses = lossesOf(outage, tile, shown)
  const isTouched = losses.some((loss) => loss !== null)
  if (shown.sample === null) {
    if (shown.colour !== 'neutral' || !shown.text.startsWith('No ')) return 'does not say no data'
    return isTouched || 'testnet' in outage ? null : 'lacks data that is there'
  }
  if (losses.every(isAway) && shown.colour !== 'red') return 'is stale'
  return isTouched && shown.colour === 'green' ? 'is green' : null
}

for (const [title, outage] of Object.entries<OutageCase>(outageCases))
  test(`the expected alerts fire and the tiles show the expected values when ${title}`, async () => {
    const queries = [FIRING, ...tiles.map(({ expression }) => expression)]
    const [firing = [], ...answers] = await answersOf(
      await outageSeries(outage),
      LOOK_SECONDS,
      queries,
    )
    const counts = firing.map(({ labels, value }) => [labels['alertname'], value])
    assert.deepEqual(Object.fromEntries(counts), outage.firing)

    const expected: Readonly<Record<string, string>> = { ...COST, ...outage.shows }
    const named: Record<string, string> = {}
    const problems = tiles.flatMap((tile, index) => {
      const values = grafana.tile(tile.panel, answers[index] ?? [])
      const words = values
        .map(({ text, colour }) => (colour === 'neutral' ? text : `${text} ${colour}`))
        .join(', ')
      if (tile.name in expected) named[tile.name] = words
      if (tile.name in expected) return []
      return values
        .flatMap((shown) => problemOf(outage, tile, shown) ?? [])
        .map((problem) => `${tile.name} ${problem}: ${words}`)
    })
    assert.deepEqual({ problems, named }, { problems: [], named: expected })
  })

test('the first answer of a validator does not resolve the page of its shard', async () => {
  const gone = await outageSeries({ validator: (shard) => (shard === 1 ? 'gone' : null) })
  const series = Object.entries(gone).map(([name, values]) => {
    const isBack = /^shardnet_consensus_committed_height.*instance="1-0"/.test(name)
    return [name, isBack ? values.replace(/_$/, '400') : values]
  })
  const queries = ['shard:shardnet_height:max', 'ALERTS{alertstate="firing",severity="page"}']
  const [heights, pages] = await answersOf(Object.fromEntries(series), LOOK_SECONDS, queries)
  assert.deepEqual([heights?.length, pages?.length], [2, 1])
})

test('the Overview names both clusters of a broken link, in its alert and its timeline', async () => {
  const timeline = boardQueries
    .filter(({ where }) => where === 'shardnet-overview / What happened, and when')
    .map((query) => filledIn(query).expression)
  const listLinks = async (brokenLinks: readonly { from: string; to: string }[]) => {
    const series = await outageSeries({ testnet: { brokenLinks } })
    const queries = [findOverviewQuery('Firing alerts'), ...timeline]
    const rows = (await answersOf(series, LOOK_SECONDS, queries)).flat()
    return rows
      .filter(({ labels }) => 'from' in labels)
      .map(({ labels }) => [labels['alertname'] ?? 'timeline', labels['from'], labels['to']])
  }
  assert.deepEqual(await listLinks([]), [])
  assert.deepEqual(await listLinks([{ from: 'west', to: 'east' }]), [
    ['ShardnetLinkDown', 'west', 'east'],
    ['timeline', 'west', 'east'],
  ])
})

for (const loss of ['silent', 'gone'] as const)
  test(`the Overview names the cluster whose validators are ${loss}`, async () => {
    const outage = await outageSeries({ validator: (_, seat) => (seat === 0 ? loss : null) })
    const series = Object.entries(outage).map(([name, values]) => [
      /instance="\d-0"/.test(name) ? name.replace('cluster="hub"', 'cluster="west"') : name,
      values,
    ])
    const query = findOverviewQuery('Validators by cluster')
    const [up = []] = await answersOf(Object.fromEntries(series), OUTAGE_SECONDS + 15, [query])
    const counts = up.map(({ labels, value }) => [labels['cluster'], value])
    assert.deepEqual(Object.fromEntries(counts), { hub: 6, west: 0 })
  })

test('the Overview counts the skipped views of a proposer that is down, and each once', async () => {
  const skips = (seat: number, proposer: string) =>
    `shardnet_consensus_skips_total{cluster="east", job="shardnet-validator", testnet="demo", shard="0", instance="0-${seat}", proposer="${proposer}"}`
  const series = [1, 2, 3].flatMap((seat) => [
    [skips(seat, 'self'), '0x20'],
    [skips(seat, 'other'), '0+15x20'],
  ])
  const queries = boardQueries
    .filter(({ where }) => where === 'shardnet-overview / Skipped proposals by cluster')
    .map((query) => filledIn(query).expression)
  const answers = await answersOf(Object.fromEntries(series), 300, queries)
  assert.deepEqual(
    answers.flat().map(({ labels, value }) => [labels['cluster'], value.toFixed(2)]),
    [
      ['east', '0.00'],
      [undefined, '1.00'],
    ],
  )
})
