import type { Target } from '@shardnet/node/follow'
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { describe, test, type TestContext } from 'node:test'
import { resultCode } from '@shardnet/protocol/wire'
import { resolveCriteria, CriteriaSpec } from '../src/analysis/criteria.ts'
import { formatVerdictMessage } from '../src/result/verdict-shape.ts'
import { type LoadOptions, runLoad } from '../src/runs/runs.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import { Generations, progressWatch } from './resharding/generations.ts'

const SAFE = { kind: 'passed', findings: [], facts: [] } satisfies Parameters<typeof judgeRun>[2]

/** The ways in which an address stops working. A machine that is gone sends no reset. */
type Loss = 'resets' | 'silence'

/** One machine's public address: a relay on a new port in front of each of these validators. */
async function openRelays(t: TestContext, validators: readonly Target[]) {
  const sockets: Socket[] = []
  const requests: string[] = []
  let loss: Loss | null = null
  const relay = async (target: Target): Promise<Target> => {
    const server = createServer((client) => {
      sockets.push(client.on('error', () => undefined))
      if (loss === 'resets') client.destroy()
      if (loss !== null) return
      const upstream = connect(Number(target.httpAddress.split(':')[1]), '127.0.0.1')
      sockets.push(upstream.on('error', () => undefined))
      client.once('data', (bytes) => requests.push(String(bytes).split(' ')[1] ?? ''))
      client.pipe(upstream).pipe(client)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    t.after(() => server.close())
    return { ...target, httpAddress: `127.0.0.1:${(server.address() as AddressInfo).port}` }
  }
  const lose = (how: Loss): void => {
    loss = how
    for (const socket of sockets) {
      if (how === 'resets') socket.destroy()
      else socket.unpipe()
    }
  }
  t.after(() => lose('resets'))
  const restore = () => void (loss = null)
  return { targets: await Promise.all(validators.map(relay)), requests, lose, restore }
}

/** A load on two shards, of which shard 1 is reached through relays that are lost under way. */
async function loadAcrossLoss(t: TestContext, how: Loss, news: 'new' | 'none' | 'old') {
  const generations = await Generations.start(t)
  const { targets: all, shards: ledgers } = generations.newest
  const exposed = all.filter(({ shard, validator }) => shard === 1 && validator < 3)
  const before = await openRelays(t, exposed)
  const after = await openRelays(t, exposed)
  let latest = before.targets
  const progress = progressWatch()
  const options: LoadOptions = {
    ...generations.optionsOf(news === 'none' ? 2_000 : 12_000),
    targets: [...all.filter(({ shard }) => shard === 0), ...before.targets],
    listTargets: () => latest,
    onProgress: progress.onProgress,
    // Only a criterion on the figures makes a time without sight matter to the verdict.
    criteria: resolveCriteria(CriteriaSpec.parse({ committedPerSecondMin: 1 })),
    warmUpMs: 0,
    // On a busy machine, a shorter drain leaves a backlog.
    ...(news === 'none' && { drainMsMax: 8_000 }),
  }
  const running = runLoad(options)
  const { elapsedMs: lostMs } = await progress.when(
    ({ committed, elapsedMs }) => committed > 50 && (news === 'none' || elapsedMs > 5_000),
  )
  before.lose(how)
  if (news !== 'none') await progress.when(({ elapsedMs }) => elapsedMs > lostMs + 4_000)
  if (news === 'new') latest = after.targets
  if (news === 'old') before.restore()
  const result = judgeRun(await running, [], SAFE)
  const isInWindow = result.unseen.every(({ fromMs }) => fromMs < result.window.toMs)
  assert.ok(news === 'none' || isInWindow, JSON.stringify([result.unseen, result.window]))
  const executed = (ledgers?.events ?? [])
    .flatMap(({ batches }) => batches)
    .flatMap(({ results }) => [...results])
    .filter((code) => code === resultCode.ok).length
  return { result, executed, requests: after.requests }
}

describe('a load whose validators get new addresses', { concurrency: true }, () => {
  for (const how of ['resets', 'silence'] as const) {
    test(`goes on after ${how} at the old ones, and counts each transaction once`, async (t) => {
      const { result, executed, requests } = await loadAcrossLoss(t, how, 'new')
      const { counts, verdict } = result
      assert.deepEqual([counts.committed, executed], [counts.scheduled, counts.scheduled])
      // A busy machine may limit the generator. That verdict ranks below `undecided`.
      assert.match(verdict.kind, /^(passed|generatorLimited)$/, formatVerdictMessage(verdict))
      assert.ok(requests.includes('/metrics?profile=full'), 'metrics are read at the new addresses')
      if (how === 'resets')
        assert.partialDeepStrictEqual(result.unseen, [{ shard: 1, hasMoved: true }])
    })
  }

  test('is undecided if it never learns them', async (t) => {
    const { result } = await loadAcrossLoss(t, 'resets', 'none')
    assert.deepEqual([result.verdict.kind, result.counts.lost], ['undecided', 0])
  })

  test('is undecided after a blind time that no new address explains', async (t) => {
    const { counts, verdict, unseen } = (await loadAcrossLoss(t, 'resets', 'old')).result
    assert.deepEqual(
      unseen.map(({ shard, hasMoved }) => [shard, hasMoved]),
      [[1, undefined]],
    )
    assert.deepEqual([verdict.kind, counts.committed], ['undecided', counts.scheduled])
  })

  test('follows those of a successor, and of a validator that had none', async (t) => {
    const generations = await Generations.start(t, { shards: 1 })
    const known = new Map<string, readonly Target[]>()
    const running = runLoad({
      ...generations.optionsOf(8_000),
      findSuccessor: (_predecessor, _signal, id) => Promise.resolve(known.get(id) ?? []),
      listTargets: (id) => known.get(id) ?? [],
    })
    await generations.afterOrdered(20)
    await generations.reshard(1)
    const { network, targets } = generations.newest
    const before = await openRelays(t, targets.slice(0, 2))
    const unknown = targets.slice(2).map((each) => ({ ...each, httpAddress: '' }))
    known.set(network.networkId, [...before.targets, ...unknown])
    await generations.afterOrdered(20)
    before.lose('resets')
    known.set(network.networkId, (await openRelays(t, targets.slice(1, 3))).targets)
    const result = judgeRun(await running)
    generations.mustAgreeWith(result)
    assert.deepEqual([result.counts.lost, result.counts.unobserved], [0, 0])
  })
})
