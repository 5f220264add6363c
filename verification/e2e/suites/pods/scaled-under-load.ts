import { nullIfCallFailed, RpcClient } from '@shardnet/client/rpc'
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { MAX_MS, type PodFixture } from './pod-fixture.ts'
import { RpcNodeAccess } from './rpc-node.ts'

const POLL_MS = 100
const SLOW_POLL_MS = 1_000

/** The lengths of one resharding's pause. */
export interface PauseFigures {
  /** In the Testnet's status. */
  readonly statusMs: number
  /** In the load's result; undefined if the load did not see the blocks that it is taken from. */
  readonly resultMs: number | undefined
  /** For a client that polled the URL. */
  readonly heldMs: number
}

/**
 * Scales the ready testnet `demo` to each number of shards under one load, and asserts that every
 * transaction commits and the safety check passes.
 */
export async function scaleUnderLoad(
  fixture: PodFixture,
  counts: readonly number[],
): Promise<PauseFigures[]> {
  using node = await RpcNodeAccess.open(fixture)
  await fixture.apply('LoadTest', 'across', {
    testnet: 'demo',
    workload: { crossShard: '30%' },
    arrivals: { process: 'constant', schedule: [{ rate: 20, for: '60m' }] },
    criteria: { lostMax: 0 },
  })
  await fixture.until('jsonpath={.status.startTime}', 'loadtest/across')
  const pauses: Omit<PauseFigures, 'resultMs'>[] = []
  for (const [index, shards] of counts.entries()) {
    const held = measureHold(fixture, node.url, shards)
    await fixture.kubectl('scale', 'testnet', 'demo', `--replicas=${shards}`)
    const heldMs = await held
    await fixture.until(`jsonpath={.status.lastResharding.to.generation}=${index + 2}`, 'tn/demo')
    const { lastResharding } = await fixture.read('testnet', 'demo')
    const { pause } = lastResharding as { readonly pause: string }
    pauses.push({ statusMs: 1_000 * Number.parseFloat(pause), heldMs })
    console.log(JSON.stringify({ shards, ...pauses.at(-1) }))
    await fixture.until('jsonpath={.status.cutCheck.result}=Passed', 'tn/demo')
  }
  // Asked to end, it waits for what it sent and gives its figures.
  const end = ['--', '/usr/local/bin/node', '-e', 'process.kill(1)']
  await fixture.kubectl('exec', 'job/across-load', ...end)
  await fixture.until('condition=Finished', 'loadtest/across')
  const { counts: sums, resharding, safety, verdict } = await fixture.report('across')
  console.log(JSON.stringify({ counts: sums, verdict, pauses: resharding?.pauses }))
  assert.deepEqual([sums.expired, sums.lost, sums.committed], [0, 0, sums.sent])
  assert.deepEqual([verdict.kind, safety.kind], ['aborted', 'passed'])
  assert.deepEqual(
    resharding?.stages.slice(1).map(({ shards }) => shards.length),
    counts,
  )
  return pauses.map((pause, index) => ({ ...pause, resultMs: resharding.pauses[index]?.lengthMs }))
}

/**
 * Polls a testnet's URL through a resharding. Returns the time from the last answer of an open old
 * network until each of the successor's shards has answered with a block.
 */
async function measureHold(fixture: PodFixture, url: string, shards: number): Promise<number> {
  const startMs = performance.now()
  let seen = ''
  // The log tells a late switch from slow answers of a starved machine.
  const ask = async (shard: number) => {
    const askedMs = performance.now()
    const client = new RpcClient(`${url}/?shard=${shard}`)
    const status = await client.call('shardnet_status', {}).catch(nullIfCallFailed)
    const tookMs = Math.round(performance.now() - askedMs)
    const now = `${status?.networkId.slice(0, 8)} ${status?.drain?.round ?? 'open'}`
    if (now !== seen || tookMs > SLOW_POLL_MS)
      console.log(`${Math.round(askedMs - startMs)} ms: shard ${shard}: ${now}, in ${tookMs} ms`)
    seen = now
    return status
  }
  const old = (await fixture.read('testnet', 'demo'))['networkId']
  let openMs = performance.now()
  const hasResumed = async (): Promise<boolean> => {
    const first = await ask(0)
    if (first === null) return false
    if (first.networkId === old && first.drain === null) openMs = performance.now()
    if (first.networkId === old) return false
    const all = await Promise.all(Array.from({ length: shards }, (_, shard) => ask(shard)))
    return all.every((status) => (status?.committedHeight ?? 0) > 0)
  }
  const limits = { withinMs: MAX_MS, everyMs: POLL_MS, explain: () => fixture.account() }
  await until(`${shards} shards at the URL`, hasResumed, limits)
  return Math.round(performance.now() - openMs)
}
