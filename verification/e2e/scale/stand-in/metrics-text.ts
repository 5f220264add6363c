import { createMetrics } from '@shardnet/node/metric-registry'
import { catalogue, type MetricsProfile, selectMetricCatalogue } from '@shardnet/node/metrics'
import type { StandInValidator } from './validator.ts'

const STARTED_SECONDS = Math.floor(Date.now() / 1_000)
const LABELS = 'shard="S",validator="V"'

/** The series that are not 0, by the text before their shard and validator. */
const VALUES: Readonly<Record<string, (validator: StandInValidator) => number>> = {
  [catalogue.height.name]: ({ height }) => height,
  [catalogue.executedHeight.name]: ({ height }) => height,
  [catalogue.view.name]: ({ height }) => height,
  [`${catalogue.results.name}{result="OK"`]: ({ chain }) => chain.committed,
  [catalogue.submitted.name]: ({ submitted }) => submitted,
  [catalogue.voting.name]: () => 1,
  [catalogue.supply.name]: () => 1e9,
  [catalogue.startTimeSeconds.name]: () => STARTED_SECONDS,
  [`${catalogue.cpuSeconds.name}{mode="user"`]: ({ height }) => height / 100,
  [catalogue.residentBytes.name]: ({ height }) => 1e8 + 4_096 * height,
  [catalogue.logUsed.name]: ({ height }) => 500 * height,
  [catalogue.logBudget.name]: () => 1e9,
}

/** Creates a function that gives the text of `/metrics`, with the series of a real validator. */
export async function createMetricsText(profile: MetricsProfile) {
  const constantLabels = { shard: 'S', validator: 'V' }
  const text = await createMetrics(selectMetricCatalogue({}), { constantLabels }).render(profile)
  const lines = text.split('\n').map((line) => {
    const [before = '', after] = line.split(LABELS)
    const initial = Number(line.slice(line.lastIndexOf(' ')))
    const value = VALUES[before.slice(0, -1)] ?? (() => initial)
    return { before, after: after?.replace(/\S+$/, ''), value }
  })
  return (validator: StandInValidator): string => {
    const labels = `shard="${validator.seat.shard}",validator="${validator.seat.validator}"`
    return lines
      .map(({ before, after, value }) =>
        after === undefined ? before : `${before}${labels}${after}${value(validator)}`,
      )
      .join('\n')
  }
}
