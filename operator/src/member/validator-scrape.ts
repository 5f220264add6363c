import { catalogue, parseMetrics } from '@shardnet/node/metrics'
import { fetchText } from '../common/fetch-text.ts'
import type { Reading } from '../plan/shard/shard-figures.ts'

/** What one validator's metrics tell. */
export interface Scrape extends Reading {
  /** The shard of its seat; absent if its metrics do not say. */
  readonly shard?: number
  /** The fraction of time, from 0 to 1, in which the validator waits for a processor. */
  readonly cpuWait: number
}

/** The timeout of a scrape, unless the validators are short of CPU. */
export const ANSWER_MS = 2_000

/** Scrapes a validator's metrics; null if it sends no valid answer in time. */
export async function scrapeValidator(
  host: string,
  port: number,
  answerMs = ANSWER_MS,
): Promise<Scrape | null> {
  try {
    return validatorFiguresOf(
      await fetchText({ host, port, path: '/metrics' }, AbortSignal.timeout(answerMs)),
    )
  } catch {
    // It may be starting, or out of reach from here: its figures are unknown, which is no fault.
    return null
  }
}

/** The figures in a text exposition; null when it is not that of a validator. */
export function validatorFiguresOf(text: string): Scrape | null {
  const metrics = parseMetrics(text)
  const { value: height, labels } = metrics.samples(catalogue.height.name)[0] ?? {}
  const results = metrics.total(catalogue.results.name)
  const committed =
    metrics.total(catalogue.results.name, { result: 'OK' }) +
    metrics.total(catalogue.decisions.name, { decision: 'SETTLED' })
  const executedHeight = metrics.total(catalogue.executedHeight.name)
  const cpuWait = metrics.total(catalogue.cpuWait.name)
  const figures = { executedHeight, results, committed, cpuWait }
  if (height === undefined || ![height, ...Object.values(figures)].every(Number.isFinite))
    return null
  const orderSeconds = [...metrics.buckets(catalogue.batchOrderSeconds.name)]
    .map(([bound, count]) => ({ bound, count }))
    .sort((one, other) => one.bound - other.bound)
  const count = (field: 'accounts' | 'epochStartHeight') => {
    const value = metrics.samples(catalogue[field].name)[0]?.value ?? -1
    return Number.isSafeInteger(value) && value >= 0 ? { [field]: value } : {}
  }
  // The lean profile has no pressure, but its budget is what the log takes once no space is left.
  const used = metrics.total(catalogue.logUsed.name)
  const budget = metrics.total(catalogue.logBudget.name)
  const disk = budget > 0 && used >= budget ? ({ isDiskLow: true } as const) : {}
  const counts = { ...count('accounts'), ...count('epochStartHeight') }
  const seat = labels?.get('shard') === undefined ? {} : { shard: Number(labels.get('shard')) }
  return { ...seat, height, ...figures, orderSeconds, ...counts, ...disk }
}
