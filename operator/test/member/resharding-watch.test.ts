import { RpcCallError, type RpcClient } from '@shardnet/client/rpc'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { API_VERSION, Shard } from '../../src/api/index.ts'
import { exampleShardSpec } from '../../src/api/rules.ts'
import { GenesisTrustCache } from '../../src/member/drain-watch.ts'
import { ReshardingWatch } from '../../src/member/resharding-watch.ts'
import { StopSearch } from '../../src/common/pause-times.ts'
import { drainTimeoutMs } from '../../src/plan/resharding/drain.ts'
import {
  updateKnownDrain,
  findAgreedInheritance,
  summariseStandby,
} from '../../src/plan/resharding/validator-reports.ts'

const successor = { generation: 2, networkId: 'ab', shards: 3 }
const ORDER = { attempt: 2, successor, isCancelled: false, request: '01', cancel: '00' }
const NOTHING = { shard: 0, drain: null, standby: null, inherited: null, committedHeight: 0 }

function shardWith(spec: object): Shard {
  const metadata = { name: 'demo-g1-shard-0' }
  return Shard.parse({
    apiVersion: API_VERSION,
    kind: 'Shard',
    metadata,
    spec: exampleShardSpec(spec),
  })
}

/** Validators that answer `shardnet_status` as given, by their index, and nothing else. */
function watchOf(statusOf: (validator: number) => object | null) {
  const submitted: string[] = []
  const clientOf = (host: string) => {
    const call = async (method: string, { transaction }: { transaction?: string }) => {
      if (transaction !== undefined) submitted.push(transaction)
      const status = statusOf(Number(/-(\d)\./.exec(host)?.[1]))
      if (method === 'shardnet_status' && status !== null) return { ...NOTHING, ...status }
      throw new RpcCallError('no answer', { kind: 'unreachable' })
    }
    return { call } as Pick<RpcClient, 'call'>
  }
  const options = { namespace: 'demo', trusts: new GenesisTrustCache(), wake: () => undefined }
  return { watch: new ReshardingWatch({ ...options, clientOf }), submitted }
}

test('a member submits the request to all validators of shard 0, and the cancel when it is asked to or the time is over', () => {
  const shard = shardWith({ drain: ORDER })
  const overdue = { attempt: 2, atMs: Date.now() - drainTimeoutMs(shard.spec.network) }
  const stopped = { attempt: 2, round: 'stopped', successor: 'ab' } as const
  const table = [
    [shard, {}, '01'],
    [shard, { drainSeen: { ...overdue, attempt: 1 } }, '01'],
    [shard, { drainSeen: overdue, drain: stopped }, '00'],
    [shardWith({ drain: { ...ORDER, isCancelled: true } }), {}, '00'],
    [shard, { drain: stopped }, null],
    [shard, { drainSeen: overdue, drain: { ...stopped, round: 'decided' } }, null],
    [shardWith({ drain: ORDER, shard: 1 }), {}, null],
  ] as const
  for (const [each, before, transaction] of table) {
    const { watch, submitted } = watchOf(() => null)
    watch.advance(each, before, 4)
    assert.deepEqual(submitted, transaction === null ? [] : Array(4).fill(transaction))
  }
})

test('validators that say the drain is decided, and do not prove it, change nothing', async () => {
  const drain = { attempt: 2, round: 'decided', successor: 'ab', waitsFor: [] }
  const { watch } = watchOf(() => ({ drain }))
  const shard = shardWith({ drain: ORDER })
  watch.advance(shard, {}, 4)
  await turn()
  assert.equal(watch.advance(shard, {}, 4).drain, undefined)
})

test('the time of a stop is found although every third request fails', async () => {
  let requests = 0
  const call = async (_method: string, { height }: { height: number }) => {
    if (++requests % 3 === 0) throw new RpcCallError('no answer', { kind: 'unreachable' })
    const executed = { height: height - 2, drain: { attempt: height - 2 >= 137 ? 2 : 1 } }
    return { timeMs: 1_000 * height, executed }
  }
  const search = new StopSearch(2, 500)
  const found = []
  for (let turn = 0; turn < 20; turn++)
    found.push(await search.ask({ call } as Pick<RpcClient, 'call'>))
  assert.deepEqual([...new Set(found)], [null, 137_000])
  assert.ok(requests <= 30, 'it stops asking')
})

test('a drain never returns to an earlier round, and after a cancel names the shard that it waited for', () => {
  const stopped = { attempt: 2, round: 'stopped', successor: 'ab' } as const
  const said = { ...stopped, escrows: 0, overfullShard: null, waitsFor: [1, 9] }
  const waiting = updateKnownDrain(undefined, stopped, said, 2)
  const open = updateKnownDrain(waiting, { ...stopped, round: 'open' }, null, 2)
  assert.deepEqual(open, { ...stopped, round: 'open', waitsFor: [1] })
  assert.deepEqual(updateKnownDrain(open, stopped, null, 2), open)
  assert.deepEqual(updateKnownDrain(open, { ...stopped, attempt: 3 }, null, 2), {
    ...stopped,
    attempt: 3,
  })
})

test('a successor’s Shard counts the validators that stand by, and says what another waits for', async () => {
  const predecessor = { generation: 1, networkId: 'cd', shards: 2, validatorsPerShard: 4 }
  const shard = shardWith({
    network: { ...exampleShardSpec({}).network, generation: 2, predecessor },
  })
  const connecting = { standby: { phase: 'connecting', waitsFor: 'shard 1 is silent' } }
  for (const [last, waitsFor] of [
    [null, 'demo-g1-shard-0-3 does not answer yet.'],
    [connecting, 'demo-g1-shard-0-3: shard 1 is silent.'],
  ] as const) {
    const { watch } = watchOf((index) => (index < 3 ? { standby: { phase: 'standingBy' } } : last))
    watch.advance(shard, {}, 0)
    await turn()
    assert.deepEqual(watch.advance(shard, {}, 0).standby, { validators: 3, waitsFor })
  }
})

test('the inherited state is reported with the time of the first block, unless that block is too old', async () => {
  const predecessor = { generation: 1, networkId: 'cd', shards: 2, validatorsPerShard: 4 }
  const shard = shardWith({
    network: { ...exampleShardSpec({}).network, generation: 2, predecessor },
  })
  for (const [committedHeight, inherited] of [
    [5, undefined],
    [5_000, { accounts: 7, cells: 0, balance: '70' }],
  ] as const) {
    const { watch } = watchOf((index) => {
      return {
        committedHeight,
        inherited: { accounts: index === 0 ? 9 : 7, cells: 0, balance: 70n },
      }
    })
    watch.advance(shard, {}, 4)
    await turn()
    assert.deepEqual(watch.advance(shard, {}, 4).inherited, inherited)
  }
})

test('without a dealer, the inherited state comes from the validators that began in the shard', async () => {
  const predecessor = { generation: 1, networkId: 'cd', shards: 2, validatorsPerShard: 4 }
  const shard = shardWith({
    network: { ...exampleShardSpec({}).network, generation: 2, predecessor },
  })
  for (const [heirs, accounts] of [
    [[], undefined],
    [['pod-5', 'pod-6', 'pod-7', 'pod-8'], 7],
  ] as const) {
    const { watch } = watchOf((index) => {
      const inherited = { accounts: index < 4 ? 9 : 7, cells: 0, balance: 70n }
      return { committedHeight: 5_000, inherited }
    })
    watch.advance(shard, {}, 4, heirs)
    await turn()
    assert.equal(watch.advance(shard, {}, 4, heirs).inherited?.accounts, accounts)
  }
})

test('when a validator sends no genesis, the next one is asked', async () => {
  const asked: string[] = []
  const clientOf = (name: string) => {
    const call = async () => {
      asked.push(name)
      await turn()
      throw new RpcCallError('no answer', { kind: 'timeout' })
    }
    return { call } as Pick<RpcClient, 'call'>
  }
  const trusts = new GenesisTrustCache()
  const found = ['first', 'second', 'third'].map((name) => trusts.get('ab', clientOf(name)))
  await turn()
  assert.deepEqual(asked, ['first'])
  assert.deepEqual(await Promise.all(found), [null, null, null])
  assert.deepEqual(asked, ['first', 'second', 'third'])
})

test('the inherited state is reported only when several validators agree on it', () => {
  const saying = (accounts: number) => ({
    ...NOTHING,
    inherited: { accounts, cells: 0, balance: 5n },
  })
  assert.equal(findAgreedInheritance([saying(9), NOTHING, NOTHING, null]), null)
  assert.equal(findAgreedInheritance([saying(9), saying(1), NOTHING, null]), null)
  assert.equal(findAgreedInheritance([saying(9), saying(1), saying(1), null])?.accounts, 1)
})

test('a validator’s standby text is truncated before it is processed', () => {
  const standby = { phase: 'connecting', waitsFor: `${'.'.repeat(300)}x` } as const
  assert.equal(summariseStandby([['name', { ...NOTHING, standby }]]).waitsFor, 'name: .')
})
