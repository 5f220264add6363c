import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { createMetrics } from '@shardnet/node/metric-registry'
import { catalogue } from '@shardnet/node/metrics'
import { namesToAsk } from '../../src/member/shard-scraper.ts'
import { validatorFiguresOf, scrapeValidator } from '../../src/member/validator-scrape.ts'
import { commitWatchAfter } from '../../src/plan/shard/commit-watch.ts'
import { figuresOf } from '../../src/plan/shard/shard-figures.ts'
import { NO_FIGURES } from '../../src/plan/shard/shard-snapshot.ts'

test('the figures of a validator are read from what it really exposes', async () => {
  const { handles, render } = createMetrics(catalogue, { constantLabels: { shard: '0' } })
  handles.height.set(42)
  handles.results.add(7, { result: 'OK' })
  handles.results.add(2, { result: 'INSUFFICIENT' })
  handles.decisions.add(1, { decision: 'SETTLED' })
  handles.cpuWait.set(0.8)
  handles.batchOrderSeconds.observe(0.2)
  const scrape = validatorFiguresOf(await render())
  assert.equal(scrape?.height, 42)
  assert.partialDeepStrictEqual(scrape, { results: 9, committed: 8, cpuWait: 0.8 })
  const within = (bound: number) => scrape?.orderSeconds.find((each) => each.bound === bound)?.count
  assert.deepEqual([within(0.1), within(0.25), within(Number.POSITIVE_INFINITY)], [0, 1, 1])
})

test('scraping a server that is not a validator, or a closed port, returns null', async (context) => {
  const server = createServer((_request, response) => response.end('hello'))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  context.after(() => server.close())
  const { port } = server.address() as AddressInfo
  assert.equal(await scrapeValidator('127.0.0.1', port), null)
  server.close()
  server.closeAllConnections()
  assert.equal(await scrapeValidator('127.0.0.1', port), null)
})

test('a validator whose log takes its whole budget is low on disk', () => {
  const isLow = (used: number, budget: number) =>
    validatorFiguresOf(
      `${catalogue.height.name} 7\n${catalogue.logUsed.name} ${used}\n${catalogue.logBudget.name} ${budget}\n`,
    )?.isDiskLow
  assert.deepEqual([isLow(9, 9), isLow(8, 9), isLow(0, 0)], [true, undefined, undefined])
})

test('a large committee has a rate although the first validator that answers is a block behind', () => {
  const all = Array.from({ length: 100 }, (_, index) => `v${index}`)
  const readingAt = (seconds: number, names: readonly string[]) => {
    const figures = (name: string) => {
      const height = name === 'v0' ? 10 + seconds : 11 + seconds
      return {
        height,
        executedHeight: height,
        results: 0,
        committed: 20 * height,
        orderSeconds: [],
      }
    }
    return { atMs: 1_000 * seconds, of: new Map(names.map((name) => [name, figures(name)])) }
  }
  const first = readingAt(0, namesToAsk(all, undefined))
  const commits = commitWatchAfter(null, { atMs: 0, of: new Map(), ready: 100 }, 15_000)
  const second = readingAt(10, namesToAsk(all, { readings: [first], commits, rounds: 1 }))
  assert.equal(figuresOf([first], second, NO_FIGURES).committedPerSecond, 20)
})

test('a shard has no rate until its readings span ten seconds', () => {
  const readingAt = (seconds: number, committed: number) => {
    const figures = { height: 2, executedHeight: 2, results: 0, committed, orderSeconds: [] }
    return { atMs: 1_000 * seconds, of: new Map([['v0', figures]]) }
  }
  const rateAfter = (seconds: number) =>
    figuresOf([readingAt(0, 0)], readingAt(seconds, 100), NO_FIGURES).committedPerSecond
  assert.deepEqual([rateAfter(1), rateAfter(10)], [null, 10])
})
