import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { sliceShardAccounts } from '@shardnet/node/config'
import { tableHash } from '@shardnet/node/parts'
import { CELLS_MAX, feeAddressOf, Ledger } from '@shardnet/protocol/ledger'
import { bytesOfHash, must, ZERO_HASH } from '@shardnet/protocol/primitives'
import {
  arenaOf,
  checkTransactionForm,
  networkTagOf,
  computeSlotRange,
  buildSystemCellKey,
  type ImportBundle,
} from '@shardnet/protocol/wire'
import { checkBatchForm, Replay } from '../src/index.ts'
import { encodeMarker } from '../src/formats/system-cells.ts'
import { OTHER } from './support/corruption.ts'
import { FixtureNetwork } from './support/fixture-network.ts'

const ACCOUNTS = 3
const ACCOUNTS_MAX = 8

/** The validator's ledger and the replay of one shard, without consensus or signatures. */
class Twins {
  readonly ledger: Ledger
  readonly replay: Replay

  constructor(network: FixtureNetwork, shard: number, balance = 1000, escrowsMax = 2) {
    const limits = { accountsMax: ACCOUNTS_MAX, escrowsMax }
    const parameters = { ...network.shard(shard).ledger.parameters, ...limits }
    const accounts = sliceShardAccounts(network.table, ACCOUNTS, shard)
    this.ledger = Ledger.genesis(parameters, accounts, balance, tableHash)
    const slotFirst = computeSlotRange(shard, parameters.shards).first
    const own = {
      slotFirst,
      networkIdBytes: bytesOfHash(network.networkId),
      balance: BigInt(balance),
    }
    this.replay = new Replay({ ...parameters, ...own, accounts })
  }

  execute(transactions: readonly Uint8Array[], imports: ImportBundle[] = [], hasMark = false) {
    const height = this.ledger.height + 1
    const batches = batchesOf(transactions)
    const block = { height, view: height, hash: ZERO_HASH, timeMs: height, isClosing: hasMark }
    this.ledger.executeBlock({ ...block, imports, batches })
    const taken = imports.map(({ header, pair, first, messages }) => ({
      source: header.shard,
      acknowledged: pair.inNext,
      first,
      messages: Buffer.from(messages),
    }))
    this.replay.execute({ height, hasMark, imports: taken, batches })
    assert.deepEqual(this.replay.roots(), this.ledger.roots)
    return this.ledger.roots.drain
  }

  /** The next messages for another shard; execution reads nothing of the header but its shard. */
  bundleFor({ ledger }: Twins, countMax: number): ImportBundle {
    const { shard } = this.ledger.parameters
    const destination = ledger.parameters.shard
    const first = must(ledger.pairAt(ledger.height, shard), 'a pair').inNext
    const range = this.ledger.bundleRange(this.ledger.height, destination, first, countMax)
    return { ...must(range, 'a range'), destination, header: { shard } } as ImportBundle
  }
}

function batchesOf(transactions: readonly Uint8Array[]) {
  return transactions.map((bytes, sequence) => {
    const rows = Uint32Array.of(0, bytes.length)
    return { author: 0, sequence, digest: ZERO_HASH, body: Buffer.from(bytes), rows }
  })
}

function requestOf(network: FixtureNetwork, attempt: number, shards: number): Uint8Array {
  const successor = {
    networkId: OTHER,
    shards: Array.from({ length: shards }, () => network.shard(0)),
  }
  return network.request(attempt, shards === 0 ? null : successor)
}

const action = fc.record({
  kind: fc.constantFrom('pay', 'payNew', 'payFees', 'put', 'lock', 'lock', 'request'),
  index: fc.nat(ACCOUNTS - 1),
  other: fc.nat(11),
  /** Of a request: from the latest attempt, and 0 for a cancel. */
  distance: fc.constantFrom(-1, 0, 0, 1, 1, 1, 2),
  shards: fc.constantFrom(0, 0, 1, 1, 2, 3, 7),
  isExpired: fc.nat(9).map((draw) => draw === 0),
})
const turn = fc.record({
  shard: fc.nat(5),
  actions: fc.array(action, { maxLength: 2 }),
  importsMax: fc.array(fc.constantFrom(0, 1, 64, 64), { minLength: 3, maxLength: 3 }),
  hasMark: fc.nat(7).map((draw) => draw === 0),
})
type Action = typeof action extends fc.Arbitrary<infer T> ? T : never

function transactionOf(network: FixtureNetwork, { ledger }: Twins, drawn: Action, nonce: number) {
  const { shard, shards } = ledger.parameters
  const { kind, index, other } = drawn
  const payer = { shard, index }
  const party = { shard: other % shards, index: (index + 1) % ACCOUNTS, amount: 3 }
  const plan = { payer, nonce, validUntil: drawn.isExpired ? 0 : 1000 }
  if (kind === 'request' && shard === 0) {
    const attempt = Math.max(1, (ledger.roots.drain?.attempt ?? 0) + drawn.distance)
    return requestOf(network, attempt, drawn.shards)
  }
  if (kind === 'put') {
    const cell = network.cellBeside(payer, `cell ${other}`)
    return network.cellTransaction({
      ...plan,
      fee: 100,
      operation: { kind, cell, value: Buffer.of(1) },
    })
  }
  if (kind === 'lock') {
    const own = { ...payer, amount: 3 }
    const payees = [{ ...party, amount: 6 }]
    const payers = index === 0 ? [own, party] : [party, own]
    return network.lock({ payers, payees, deadline: 900, index: payers.indexOf(own), nonce })
  }
  const transfer = network.transfer({ ...plan, payees: [party] })
  if (kind === 'payNew') transfer.fill(other * 23, 64, 96)
  if (kind === 'payFees') transfer.set(feeAddressOf(other % 2, 2), 64)
  return transfer
}

test('through any drains, the replay and the ledger agree on every root', async () => {
  const networks = [1, 2, 3].map((shards) => new FixtureNetwork({ shards, accounts: ACCOUNTS }))
  const seen = new Set<string>()
  const turns = fc.array(turn, { minLength: 60, maxLength: 60 })
  await fc.assert(
    fc.property(fc.constantFrom(...networks.keys()), turns, (which, drawn) => {
      const network = must(networks[which], 'a network')
      const all = network.shards.map(({ index }) => new Twins(network, index))
      for (const [at, { shard, actions, importsMax, hasMark }] of drawn.entries()) {
        const own = must(all[shard % all.length], 'a shard')
        const imports = all.flatMap((source, from) =>
          source === own ? [] : source.bundleFor(own, importsMax[from] ?? 0),
        )
        const transactions = actions.map((one) => transactionOf(network, own, one, at))
        const escrows = own.replay.deals.escrows.count
        const drain = hasMark ? own.execute([], [], true) : own.execute(transactions, imports)
        seen.add(`${all.length} shards, round ${drain?.round}`)
        if (typeof drain?.overfullShard === 'number') seen.add('no room')
        if (drain?.round === 0 && drain.shards === 0) seen.add('cancelled early')
        if (escrows > 0 && own.replay.drain.isStopped) seen.add('escrows time out')
        if ((drain?.attempt ?? 0) > 2 && own.replay.results.STOPPED > 0)
          seen.add('several attempts')
      }
    }),
    { numRuns: 50, seed: 20260103, endOnFailure: true },
  )
  const rounds = [0, 1, 2, 3, 4].map((round) => `3 shards, round ${round}`)
  const wanted = [...rounds, 'no room', 'cancelled early', 'escrows time out', 'several attempts']
  assert.deepEqual(
    wanted.filter((one) => !seen.has(one)),
    [],
  )
})

test('replay and ledger both delay a drain until all escrows have timed out', () => {
  const network = new FixtureNetwork({ shards: 1, accounts: ACCOUNTS })
  const twins = new Twins(network, 0, 100_000, 512)
  const payers = [0, 1].map((index) => ({ shard: 0, index, amount: 1 }))
  const terms = { payers, payees: payers, deadline: 900, index: 0 }
  twins.execute(Array.from({ length: 260 }, (_, nonce) => network.lock({ ...terms, nonce })))
  const drains = [
    twins.execute([requestOf(network, 1, 1)]),
    twins.execute([], [], true),
    twins.execute([]),
  ]
  assert.deepEqual(
    drains.map((drain) => [drain?.round, drain?.escrows]),
    [
      [1, 4],
      [1, 4],
      [4, 0],
    ],
  )
})

test('replay and ledger displace the same escrows, as does a replay restored from them', () => {
  const network = new FixtureNetwork({ shards: 1, accounts: ACCOUNTS })
  const twins = new Twins(network, 0, 100_000, 4)
  const payers = [0, 1].map((index) => ({ shard: 0, index, amount: 1 }))
  for (const [nonce, index] of [0, 0, 0, 0, 0, 1, 1, 0, 1, 1, 1, 0, 1].entries())
    twins.execute([network.lock({ payers, payees: payers, deadline: 900 + nonce, index, nonce })])
  const { rules, height, deals } = twins.replay
  assert.equal(deals.decisions.TIMED_OUT, 5)
  const escrows = deals.escrows.all().toSorted((a, b) => Number(b.start - a.start))
  const state = { height, result: ZERO_HASH, accounts: [], cells: [], channels: [], escrows }
  const started = new Replay(rules, {}, state).deals.escrows
  assert.deepEqual(started.nextDisplaced(), deals.escrows.nextDisplaced())
})

test('replay and ledger accept a successor up to its account and cell limits, and not beyond', () => {
  const network = new FixtureNetwork({ accounts: ACCOUNTS })
  const roundAfter = (accounts: number, cells: number) => {
    const zero = new Twins(network, 0)
    const one = new Twins(network, 1)
    zero.execute([requestOf(network, 1, 1)])
    const shares = [0, 1].map(() => ({ accounts, cells }))
    const marker = { round: 3, source: 1, attempt: 1, shards: 1, successor: OTHER, shares }
    const bundle = { ...one.bundleFor(zero, 0), count: 1, messages: encodeMarker(marker, 0) }
    return zero.execute([], [bundle])?.round
  }
  const places = ACCOUNTS_MAX - 1 - ACCOUNTS
  const rounds = [
    roundAfter(places, CELLS_MAX),
    roundAfter(places + 1, 0),
    roundAfter(0, CELLS_MAX + 1),
  ]
  assert.deepEqual(rounds, [4, 0, 0])
})

test('a system cell does not count against the limit on client cells', () => {
  const network = new FixtureNetwork({ shards: 1, accounts: ACCOUNTS })
  const { replay } = new Twins(network, 0)
  for (let cell = 1; cell < CELLS_MAX; cell++)
    replay.cells.write(Buffer.from(String(cell).padEnd(32)), Buffer.of(1))
  const puts = [0, 1].map((nonce) => {
    const payer = { shard: 0, index: 0 }
    const cell = network.cellBeside(payer, `cell ${nonce}`)
    const operation = { kind: 'put', cell, value: Buffer.of(1) } as const
    return network.cellTransaction({ payer, nonce, fee: 100, operation })
  })
  const batches = batchesOf([requestOf(network, 1, 0), ...puts])
  replay.execute({ height: 1, hasMark: false, imports: [], batches })
  assert.deepEqual([replay.results.OK, replay.results.FULL], [2, 1])
})

test('audit and protocol accept the same resharding requests and cell keys, whichever byte is changed', () => {
  const network = new FixtureNetwork({ shards: 1, accounts: ACCOUNTS })
  const ownerKey = Buffer.from(network.created.genesis.ownerKey, 'hex')
  const rules = {
    networkTag: networkTagOf(network.networkId),
    slotFirst: 0,
    slotEnd: 65_536,
    payloadBytesMax: 0,
    ownerKey,
  }
  const payer = { shard: 0, index: 0 }
  const read = network.cellTransaction({
    payer,
    nonce: 0,
    operation: { kind: 'get', cell: buildSystemCellKey(1, 3, 0) },
  })
  const isValid = (bytes: Uint8Array) => checkBatchForm(bytes, 1, rules).kind === 'valid'
  const originals = [
    requestOf(network, 1, 1024),
    requestOf(network, 1, 1),
    requestOf(network, 1, 0),
    read,
  ]
  assert.deepEqual(originals.map(isValid), [true, true, true, false])
  for (const original of originals) {
    for (const [at, byte] of original.entries()) {
      const bytes = original.with(at, byte ^ 1)
      const isTaken = checkTransactionForm(arenaOf(bytes), 0, rules) === bytes.length
      assert.equal(isValid(bytes), isTaken, `byte ${at}`)
    }
  }
})

test('a shard that inherits no account has the state root zero', () => {
  const { rules } = new Twins(new FixtureNetwork({ shards: 1, accounts: ACCOUNTS }), 0).replay
  const nothing = { accounts: [], cells: [], channels: [], escrows: [] }
  const replay = new Replay(rules, {}, { height: 0, result: ZERO_HASH, ...nothing })
  assert.equal(replay.roots().state, ZERO_HASH)
})
