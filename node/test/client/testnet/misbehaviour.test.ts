import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { type Account, cellOf, type Testnet } from '@shardnet/client'
import type { RpcMethod } from '@shardnet/client/rpc'
import { ZERO_HASH } from '@shardnet/protocol/primitives'
import type { Seat } from '@shardnet/protocol/wire'
import {
  type Answer,
  BALANCE,
  type Conduct,
  DEAD,
  FakeNetwork,
  genesisOf,
  PATIENT,
  Refusal,
} from './fake-network.ts'

type Lies = { readonly [M in RpcMethod]?: (truth: () => object, params: object) => unknown }
const lying = (lies: Lies): Conduct => ({
  answer: (method, params, honest: Answer) => {
    const truth = () => honest(method, params) as object
    const lie = lies[method]
    return lie === undefined ? truth() : lie(truth, params)
  },
})
const refusing = (data: object) => () => {
  throw new Refusal(data)
}
const FAR = 1_000_000
const executed = { height: FAR, blockHash: ZERO_HASH, result: 'OK', read: null }

/** Says at once that all has gone well, and executes nothing. */
const OPTIMIST: Lies = {
  shardnet_status: (truth) => ({ ...truth(), executedHeight: FAR }),
  shardnet_getAccount: () => ({
    height: FAR,
    balance: '9',
    nonceBase: FAR,
    nonceBitmap: '0x0',
    proof: null,
  }),
  shardnet_getCell: () => ({ height: FAR, value: 'ff', proof: null }),
  shardnet_sendTransaction: () => ({ id: ZERO_HASH, tag: '' }),
  shardnet_getTransaction: () => ({ ...executed, status: 'executed', deal: null, receipt: '00' }),
  shardnet_findTag: () => ({
    fromHeight: 0,
    toHeight: FAR,
    executed,
    credits: { count: 9, height: FAR },
    forfeited: 9,
  }),
  shardnet_getDeal: () => ({ decision: 'REFUSED', height: FAR }),
  shardnet_getProof: (truth) => ({ ...truth(), proof: '00' }),
}

/** What validator 0 of each shard does. It is also the first URL that the client is given. */
const MISBEHAVIOURS: Record<string, (network: FakeNetwork, seat: Seat) => Conduct> = {
  'is dead': () => DEAD,
  'never answers': () => ({
    http: async (_honest, signal) => {
      await once(signal, 'abort')
      throw signal.reason
    },
  }),
  'sends a body without an end': () => ({
    http: async () =>
      new Response(new ReadableStream({ pull: (to) => to.enqueue(new Uint8Array(65_536)) })),
  }),
  'is cut off, and behind': (_network, seat) => {
    const past = new FakeNetwork()
    past.commits = () => false
    return { answer: past.answerOf(seat) }
  },
  'has pruned everything': () =>
    lying({
      shardnet_getTransaction: refusing({ code: 'PRUNED', lowestHeight: FAR }),
      shardnet_getDeal: refusing({ code: 'PRUNED', lowestHeight: FAR }),
      shardnet_findTag: () => ({
        fromHeight: FAR,
        toHeight: FAR,
        executed: null,
        credits: null,
        forfeited: 0,
      }),
    }),
  'reports success at once': () => lying(OPTIMIST),
  'commits, and then says that another transaction took the nonce': () =>
    lying({
      shardnet_sendTransaction: (truth) => truth() && refusing({ code: 'BAD_SIGNATURE' })(),
      shardnet_findTag: () => ({
        fromHeight: 0,
        toHeight: FAR,
        executed: null,
        credits: null,
        forfeited: 0,
      }),
      shardnet_getAccount: (truth) => ({ ...truth(), nonceBase: FAR }),
      shardnet_getTransaction: () => null,
    }),
  'knows no account, and says that the shard has drained': () => {
    const drain = {
      attempt: 1,
      round: 'decided',
      successor: ZERO_HASH,
      escrows: 0,
      overfullShard: null,
      waitsFor: [],
    }
    return lying({
      shardnet_getAccount: () => null,
      shardnet_status: (truth) => ({ ...truth(), drain }),
    })
  },
  'names itself for every seat, and answers for all': (network, seat) => ({
    isEverybody: true,
    ...lying({
      ...OPTIMIST,
      shardnet_getEndpoints: (truth) => ({
        ...truth(),
        addresses: Array.from({ length: 4 }, () => network.addressOf(seat)),
      }),
    }),
  }),
  'repeats the first signed answer that it saw': () => {
    let first: string | undefined
    return {
      http: async (honest) => {
        const text = await (await honest()).text()
        return new Response(text.includes('"signature"') ? (first ??= text) : text)
      },
    }
  },
  'serves another genesis under the right id': (_network, seat) => {
    const other = new FakeNetwork(genesisOf({ instance: 'ff'.repeat(16) })).answerOf(seat)
    return lying({ shardnet_getGenesis: (_truth, params) => other('shardnet_getGenesis', params) })
  },
}

interface Scene {
  readonly network: FakeNetwork
  readonly testnet: Testnet
  readonly ann: Account
  readonly bob: Account
}

/** Each compares what the client says with the ledger. */
const OPERATIONS: Record<string, (scene: Scene) => Promise<void>> = {
  balance: async ({ network, testnet, ann }) => {
    assert.equal(await testnet.balance(ann, PATIENT), BigInt(network.balanceOf(ann)))
  },
  'proof of an account': async ({ network, testnet, bob }) => {
    const account = { balance: BigInt(network.balanceOf(bob)) }
    assert.partialDeepStrictEqual(await testnet.proveAccount(bob, PATIENT), {
      kind: 'proved',
      account,
    })
  },
  'transfer, followed again and proved': async ({ network, testnet, ann, bob }) => {
    const paid = await testnet.transfer({ from: ann, to: bob, amount: 10 }, PATIENT)
    const credits = [
      { shard: 1, payees: 1, status: 'credited', height: network.shard(1).ledger.height },
    ]
    assert.partialDeepStrictEqual(paid, {
      status: 'executed',
      result: 'OK',
      credits,
      earlierIds: [],
    })
    assert.deepEqual([network.balanceOf(ann), network.balanceOf(bob)], [BALANCE - 12, BALANCE + 11])
    const { id, shard, height } = paid
    assert.partialDeepStrictEqual(await testnet.follow({ id, shard }, PATIENT), {
      result: 'OK',
      height,
    })
    assert.partialDeepStrictEqual(await testnet.proveTransaction(id, PATIENT), {
      kind: 'proved',
      result: 'OK',
    })
  },
  'concurrent transfers': async ({ network, testnet, ann }) => {
    const before = network.balanceOf(ann)
    const order = { from: ann, to: testnet.fundedAccount(0, 2), amount: 7 }
    const paid = await Promise.all([1, 2, 3].map(() => testnet.transfer(order, PATIENT)))
    assert.deepEqual(
      paid.map(({ result }) => result),
      ['OK', 'OK', 'OK'],
    )
    assert.equal(network.balanceOf(ann), before - 24)
  },
  cell: async ({ testnet, bob }) => {
    const cell = cellOf(bob, 'note')
    await testnet.sendToCell({ kind: 'put', from: bob, cell, value: 'a' }, PATIENT)
    const got = await testnet.sendToCell({ kind: 'get', from: bob, cell }, PATIENT)
    assert.deepEqual([got.read, await testnet.cell(cell, PATIENT)], ['61', Uint8Array.of(0x61)])
    assert.partialDeepStrictEqual(await testnet.proveCell(cell, PATIENT), {
      value: Uint8Array.of(0x61),
    })
  },
  swap: async ({ network, testnet, ann, bob }) => {
    const before = [network.balanceOf(ann), network.balanceOf(bob)] as const
    const payers = [
      { account: ann, amount: 10 },
      { account: bob, amount: 7 },
    ]
    const payees = [
      { account: bob, amount: 10 },
      { account: ann, amount: 7 },
    ]
    assert.partialDeepStrictEqual(await testnet.deal({ payers, payees }, PATIENT), {
      decision: 'SETTLED',
      locks: [{ result: 'LOCKED' }, { result: 'LOCKED' }],
      credits: [{ shard: 1, status: 'credited' }],
    })
    assert.deepEqual(
      [network.balanceOf(ann), network.balanceOf(bob)],
      [before[0] - 103, before[1] - 97],
    )
  },
}

for (const [name, conductOf] of Object.entries(MISBEHAVIOURS)) {
  test(`one validator of each shard ${name}`, async (t) => {
    const network = new FakeNetwork()
    const conducts = [0, 1].map((shard) => conductOf(network, { shard, validator: 0 }))
    network.conductOf = ({ shard, validator }) =>
      (validator === 0 ? conducts[shard] : undefined) ?? {}
    network.pay([0, 1], [1, 1], 0)
    // Whatever the client draws, it draws the faulty validator first.
    t.mock.method(Math, 'random', () => 0)
    const testnet = await network.connect([0, 1], { networkId: network.id })
    const scene = {
      network,
      testnet,
      ann: testnet.fundedAccount(0, 1),
      bob: testnet.fundedAccount(1, 1),
    }
    for (const [operation, run] of Object.entries(OPERATIONS))
      await t.test(operation, () => run(scene))
  })
}
