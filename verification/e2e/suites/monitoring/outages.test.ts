import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type OutageCase, outageCases } from '../../monitoring/outage-cases.ts'
import { LOOK_SECONDS, outageSeries, PRICE_PER_HOUR } from '../../monitoring/outage-series.ts'
import { answersOf } from '../../monitoring/promtool-answers.ts'

const FIRING = 'count by (alertname) (ALERTS{alertstate="firing"})'
const COST = 'sum(namespace:shardnet_cost:total)'

for (const [title, outage] of Object.entries<OutageCase>(outageCases))
  test(`alerts and cost when ${title}`, async () => {
    const series = await outageSeries(outage)
    const [firing = [], cost = []] = await answersOf(series, LOOK_SECONDS, [FIRING, COST])
    const counts = firing.map(({ labels, value }) => [labels['alertname'], value])
    assert.deepEqual(Object.fromEntries(counts), outage.firing)
    const isPriceKnown = outage.isFromStart !== true || outage.operator === undefined
    assert.deepEqual(
      cost.map(({ value }) => value.toFixed(2)),
      isPriceKnown ? [((PRICE_PER_HOUR * LOOK_SECONDS) / 3_600).toFixed(2)] : [],
    )
  })
