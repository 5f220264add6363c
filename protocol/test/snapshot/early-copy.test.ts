import assert from 'node:assert/strict'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import { decodeWith, joinBytes, must } from '../../src/primitives/index.ts'
import type { CopyPage } from '../../src/snapshot/copy-message.ts'
import {
  answerCopyRequest,
  EarlyCopy,
  encodeCopyAnswer,
  inheritLedger,
  isCopyRequestDue,
  listSourceShards,
  readCopyRequest,
  restoreCopiedLedger,
  ROW_BYTES,
  type CopyAnswer,
  type CopyCall,
  type InheritanceContext,
} from '../../src/snapshot/index.ts'
import type { Seat } from '../../src/wire/committee.ts'
import type { EpochLink } from '../../src/wire/epoch-link.ts'
import { contextOf } from '../crossshard/support.ts'
import { request, settle, SUCCESSOR } from '../ledger/support/drain.ts'
import { Shards } from '../ledger/support/shards.ts'
import { parametersOf, TABLE_HASH, testAccount } from '../ledger/support/world.ts'
import { fileOf, snapshotContextOf, snapshotLinkOf } from './support.ts'

const ACCOUNTS = 40
const PAGE_BYTES = 4 * ROW_BYTES.accounts
const TICK_MS = 50

/** Changes an old validator's true answer; null is a failed call. */
type Lie = (answer: CopyAnswer, to: Seat) => CopyAnswer | null

/** Three old shards, and one standby whose calls they hold and answer as validators do. */
class Resharding {
  readonly network = new Shards({ count: ACCOUNTS, balance: 1_000_000 })
  readonly context: InheritanceContext
  readonly copy: EarlyCopy
  lie: Lie = (answer) => answer
  nowMs = 0
  stored: Uint8Array[] = []
  rowsServed = 0
  #links: (EpochLink | null)[] = [null, null, null]
  #held: { readonly call: CopyCall; readonly untilMs: number }[] = []
  #payments = 0

  constructor(shard: number, shards: number) {
    const parameters = { ...parametersOf(shard, shards), networkId: SUCCESSOR }
    this.context = { parameters, predecessor: contextOf(), checksum: crc32, pieceBytes: PAGE_BYTES }
    const own = { validator: (4 - (shard % 4)) % 4, hash: TABLE_HASH }
    this.copy = new EarlyCopy({ ...this.context, ...own, timeoutMs: 4_000, pollMs: 100 })
  }

  /** In each shard one account pays two others, one of them new, and writes its cell. */
  pay(): void {
    const turn = this.#payments++
    const nonce = 2 * Math.floor(turn / ACCOUNTS)
    for (const shard of [0, 1, 2]) {
      const from = testAccount(shard, 3, (7 * turn) % ACCOUNTS)
      const payees = [turn % ACCOUNTS, ACCOUNTS + (turn % 5)].map((at) => testAccount(shard, 3, at))
      const to = payees.map(({ address }) => ({ address, amount: 1_000 }))
      const operation = { kind: 'put', cell: from.address, value: Uint8Array.of(turn) } as const
      const results = this.network.submit(
        { from, nonce, to },
        { from, nonce: nonce + 1, fee: 100, operation },
      )
      assert.deepEqual(results, ['OK', 'OK'])
    }
  }

  decide(): void {
    request(this.network, 1, this.context.parameters.shards)
    settle(this.network)
    this.#links = this.network.ledgers.map((ledger) => snapshotLinkOf(ledger, 1))
  }

  /** Answers the calls that are due, without time passing; false if there were none. */
  exchange(): boolean {
    for (const call of this.copy.requests(this.nowMs))
      this.#held.push({ call, untilMs: this.nowMs + call.waitMs })
    const before = this.#held.length
    this.#held = this.#held.filter(({ call, untilMs }) => !this.#answer(call, untilMs))
    const { isFresh, pages } = this.copy.takeWrite()
    this.stored = [...(isFresh ? [] : this.stored), ...pages]
    return this.#held.length < before
  }

  /** Lets time pass, with a block of payments before each exchange if `isBusy`. */
  run(ms: number, isBusy = false): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs += TICK_MS) {
      if (isBusy) this.pay()
      this.exchange()
    }
  }

  /** Checks that the copy, in memory and as stored, is the ledger that whole snapshots give. */
  assertInherited(): void {
    const { ledger, ...proof } = must(this.copy.finished, 'the copy is finished')
    const context = { ...this.context, pieceBytes: 131_072 }
    const snapshots = listSourceShards(context)
      .map((shard) => this.network.at(shard))
      .map((old) => fileOf(old, snapshotContextOf(old)))
    const whole = inheritLedger({ ...proof, snapshots }, context, TABLE_HASH)
    const restored = restoreCopiedLedger({ ...proof, pages: this.stored }, context, TABLE_HASH)
    for (const one of [ledger, restored])
      assert.deepEqual([one.roots, one.supplyParts()], [whole.roots, whole.supplyParts()])
  }

  #answer(call: CopyCall, untilMs: number): boolean {
    const decoded = decodeWith(call.bytes, readCopyRequest)
    assert.ok(decoded.kind === 'value')
    const ledger = this.network.at(call.to.shard)
    const source = { ledger, link: this.#links[call.to.shard] ?? null, pieceBytes: PAGE_BYTES }
    if (this.nowMs < untilMs && !isCopyRequestDue(decoded.value, SUCCESSOR, source)) return false
    const answer = this.lie(answerCopyRequest(decoded.value, SUCCESSOR, source), call.to)
    if (answer?.kind === 'page') this.rowsServed += answer.accounts.length / ROW_BYTES.accounts
    this.copy.onAnswer(call, answer && encodeCopyAnswer(answer), this.nowMs)
    return true
  }
}

/** The first validator that the standby asks changes its pages. */
function forging(forge: (page: CopyPage) => Partial<CopyPage>): Lie {
  return (answer, { validator }) =>
    validator === 0 && answer.kind === 'page' ? { ...answer, ...forge(answer) } : answer
}

function withBytes(rows: Uint8Array, at: number, bytes: readonly number[]): Uint8Array {
  const changed = rows.slice()
  if (rows.length > 0) changed.set(bytes, at)
  return changed
}

for (const shards of [1, 2, 3, 7]) {
  test(`${shards} shards copy 3 that change between all pages, and get what snapshots give`, () => {
    for (let shard = 0; shard < shards; shard++) {
      const resharding = new Resharding(shard, shards)
      resharding.run(1_500, true)
      resharding.decide()
      resharding.run(3_000)
      resharding.assertInherited()
      assert.deepEqual(resharding.copy.barred, [])
    }
  })
}

test('the pause fetches only the changed rows, and waits for no timer', () => {
  const resharding = new Resharding(1, 2)
  assert.deepEqual([resharding.copy.isCaughtUp, resharding.copy.progress], [false, 0])
  resharding.run(1_000)
  assert.deepEqual([resharding.copy.isCaughtUp, resharding.copy.progress], [true, 1])
  resharding.pay()
  resharding.rowsServed = 0
  resharding.decide()
  while (resharding.exchange());
  resharding.assertInherited()
  // A payer, two payees and the fee account, in two old shards.
  assert.ok(resharding.rowsServed > 0 && resharding.rowsServed <= 8, `${resharding.rowsServed}`)
})

const FORGERIES: Record<string, (page: CopyPage) => Partial<CopyPage>> = {
  'omits an account': ({ accounts }) => ({ accounts: accounts.subarray(ROW_BYTES.accounts) }),
  'omits the cells': () => ({ cells: new Uint8Array(0), rowsLeft: 0 }),
  'alters a balance': ({ accounts }) => ({ accounts: withBytes(accounts, 35, [1]) }),
  'cuts a row short': ({ accounts }) => ({ accounts: accounts.subarray(1) }),
  'adds an account that no old root covers': ({ accounts }) => ({
    accounts: joinBytes([accounts, withBytes(accounts.subarray(0, ROW_BYTES.accounts), 0, [255])]),
  }),
  'gives a nonce that would be hashed as zero': ({ accounts }) => {
    const forged = accounts.slice()
    for (let at = 40; at < forged.length; at += ROW_BYTES.accounts)
      if (!forged.subarray(at, at + 8).some(Boolean)) forged[at] = 255
    return { accounts: forged }
  },
  'leaves a node of the tree out': ({ outerNodes }) => ({ outerNodes: outerNodes.slice(1) }),
}

for (const [name, forge] of Object.entries(FORGERIES)) {
  test(`a server that ${name} is replaced before the decision, and ends the copy after it`, () => {
    const early = new Resharding(0, 3)
    early.pay()
    early.lie = forging(forge)
    early.run(2_000)
    assert.deepEqual(early.copy.barred, [{ shard: 0, validator: 0 }])
    early.decide()
    early.run(500)
    early.assertInherited()

    const late = new Resharding(0, 3)
    late.run(1_000)
    late.pay()
    late.lie = forging(forge)
    late.decide()
    late.exchange()
    late.run(10_000)
    const { finished, barred } = late.copy
    assert.deepEqual(barred, [{ shard: 0, validator: 0 }])
    // Its lie may arrive just before the decision, and then the next server gives everything.
    if (finished === null) assert.equal(late.copy.isPromising(late.nowMs), false)
    else late.assertInherited()
  })
}

test('a server that stays at an old state in the pause is replaced, and the copy is kept', () => {
  const resharding = new Resharding(0, 3)
  let last: CopyAnswer | null = null
  resharding.lie = (answer) => (answer.kind === 'page' ? (last = answer) : answer)
  resharding.run(1_000)
  resharding.lie = (answer, { validator }) => (validator === 0 ? last : answer)
  resharding.pay()
  resharding.rowsServed = 0
  resharding.decide()
  resharding.run(300)
  resharding.assertInherited()
  assert.ok(resharding.rowsServed < ACCOUNTS / 2)
})

test('old validators that serve no copy leave it to snapshots, until one does', () => {
  const resharding = new Resharding(0, 1)
  resharding.lie = () => null
  resharding.run(300)
  assert.equal(resharding.copy.isPromising(resharding.nowMs), false)
  resharding.lie = (answer, { validator }) => (validator === 2 ? answer : null)
  resharding.run(5_000)
  assert.equal(resharding.copy.isPromising(resharding.nowMs), true)
  resharding.decide()
  resharding.run(500)
  resharding.assertInherited()
})

test('the stored pages of a long standby stay within a few times the state', () => {
  const resharding = new Resharding(0, 3)
  const stateBytes = (ACCOUNTS + 6) * ROW_BYTES.accounts + ACCOUNTS * ROW_BYTES.cells
  const sizes: number[] = []
  for (let turn = 0; turn < 200; turn++) {
    resharding.pay()
    resharding.run(1_200)
    sizes.push(joinBytes(resharding.stored).length)
  }
  // The nodes of the tree take more of these small pages than the rows do.
  assert.ok(Math.max(...sizes) < 3 * 3 * stateBytes, `${Math.max(...sizes)} bytes`)
  assert.ok(sizes.filter((size, at) => size < (sizes[at - 1] ?? 0)).length >= 2)
  resharding.decide()
  resharding.run(500)
  resharding.assertInherited()
})

test('a stored copy without its last changes, or with the link of another shard, is refused', () => {
  const resharding = new Resharding(1, 3)
  resharding.run(1_000)
  const early = resharding.stored
  resharding.decide()
  resharding.run(500)
  const files = { ...must(resharding.copy.finished, 'a copy'), pages: resharding.stored }
  const restore = (changes: Partial<typeof files>) => () =>
    restoreCopiedLedger({ ...files, ...changes }, resharding.context, TABLE_HASH)
  assert.doesNotThrow(restore({}))
  assert.throws(restore({ pages: early }), { code: 'unproved' })
  assert.throws(restore({ links: [files.decision] }), { code: 'unproved' })
  assert.throws(restore({ decision: must(files.links[0], 'a link') }), { code: 'unproved' })
  assert.throws(restore({ pages: [Uint8Array.of(2)] }), { code: 'damaged' })
})
