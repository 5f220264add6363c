import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { envelopeOf, keccak, loadEvmEngine, readAccount } from '@shardnet/node/evm'
import { ALICE, BOB, bytesOf, signTransaction, TEST_PARAMETERS } from '@shardnet/node/evm-fixtures'
import { until } from '@shardnet/node/until'
import type { EvmBlock, EvmParameters } from '@shardnet/protocol/evm'
import { Ledger } from '@shardnet/protocol/ledger'
import { hashOfBytes, must, ZERO_HASH } from '@shardnet/protocol/primitives'
import { blockOf, parametersOf, snapshotServerOf, TABLE_HASH } from '@shardnet/protocol/testing'
import type { CommitEvent } from '@shardnet/protocol/wire'
import { ChainFollower } from '../src/evm/follower.ts'
import { openHistory } from '../src/evm/history.ts'
import type { ChainShard } from '../src/evm/ports.ts'
import { type Behaviour, startValidator, type TestValidator } from './evm-validators.ts'

const CHAIN = 1
const engine = loadEvmEngine()
/** The code makes each chain larger than one piece of a snapshot. */
const CODE = { [`0x${'c0'.repeat(20)}`]: { balance: '0x0', code: `0x${'5b'.repeat(110_000)}` } }
const PARAMETERS = { ...TEST_PARAMETERS, chains: 4, alloc: { ...TEST_PARAMETERS.alloc, ...CODE } }

/** Runs a real ledger, whose first `payments` blocks each have a payment of `value` wei to Bob. */
function runLedger({ length, payments, value }: Record<'length' | 'payments' | 'value', number>) {
  const parameters = { ...parametersOf(0, 1), evm: { parameters: PARAMETERS, engine } }
  const ledger = Ledger.genesis(parameters, new Uint8Array(0), 0, TABLE_HASH)
  const blocks: EvmBlock[] = [engine.genesis(PARAMETERS, CHAIN)]
  const events: CommitEvent[] = []
  let serveState: NonNullable<Behaviour['serveState']> = () => null
  for (let nonce = 0; nonce < length; nonce++) {
    const batches = nonce < payments ? [batchWith(nonce, value)] : []
    const { event, evm } = ledger.executeBlock(blockOf(ledger, { batches }))
    blocks.push(must(evm?.blocks[CHAIN], 'each second has a block'))
    events[nonce + 1] = event
    if (nonce + 1 === 6) serveState = snapshotServerOf(ledger)
  }
  return { blocks, events, serveState }
}

function batchWith(nonce: number, value: number) {
  const chainId = PARAMETERS.chainId + CHAIN
  const fields = { chainId, nonce: BigInt(nonce), to: BOB.address, value: BigInt(value) }
  const parsed = engine.parseTransaction(PARAMETERS, CHAIN, signTransaction(ALICE, fields))
  assert.ok('hash' in parsed)
  const body = envelopeOf(ZERO_HASH, CHAIN, parsed)
  return { author: 0, sequence: nonce + 1, digest: parsed.hash, body }
}

/** The true chain, with a snapshot after block 6, and a forged one that is valid in itself. */
const TRUE = runLedger({ length: 1_400, payments: 12, value: 1 })
const FORGED = runLedger({ length: 12, payments: 12, value: 2 })
const upTo = (number: number) => TRUE.blocks.slice(0, number + 1)
const forgedOf = ({ number }: EvmBlock) => must(FORGED.blocks[number], 'a forged block')

/** Starts a follower, and four validators for each generation. */
async function start(
  context: TestContext,
  generations: readonly (readonly Partial<Behaviour>[])[],
  parameters: EvmParameters = PARAMETERS,
) {
  const usual = { blocks: upTo(12), oldest: 1, serveState: TRUE.serveState }
  const validators: TestValidator[] = []
  const shards: ChainShard[] = []
  for (const [at, behaviours] of generations.entries()) {
    const started = behaviours.map((each) => startValidator(context, { ...usual, ...each }))
    const members = await Promise.all(started)
    validators.push(...members)
    shards.push({
      ...{ generation: at + 1, networkId: hashOfBytes(keccak(Uint8Array.of(at))), isServing: true },
      ...{ shard: 0, shards: 1, validatorsPerShard: 4, viewTimeoutMs: 0, payloadBytesMax: 0 },
      addresses: members.map(({ address }) => address),
    })
  }
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-follower-'))
  const genesis = engine.genesis(PARAMETERS, CHAIN)
  const history = await openHistory(folder, { chain: CHAIN, genesis, bytesMax: Infinity })
  const [heard, lines]: [number[], string[]] = [[], []]
  const log = (line: string) => void lines.push(line)
  const follower = new ChainFollower(
    { chain: CHAIN, parameters, engine, history, shards: () => shards, log },
    { onBlock: ({ number }) => heard.push(number) },
  )
  context.after(async () => {
    follower.stop()
    await history.close()
    rmSync(folder, { recursive: true })
  })
  const tickUntil = (what: string, holds: () => boolean) =>
    until(what, () => (follower.tick(), holds()), { everyMs: 10, withinMs: 60_000 })
  const confirm = (number: number) =>
    follower.onEvent(must(shards.at(-1), 'a shard').networkId, must(TRUE.events[number], 'one'))
  const reach = async (number: number) => {
    await tickUntil(`block ${number}`, () => heard.at(-1) === number || follower.failure !== null)
    assert.equal(follower.failure, null)
    assert.equal(history.head.hash, TRUE.blocks[number]?.hash)
  }
  return { follower, history, validators, heard, lines, tickUntil, confirm, reach }
}

const four = (behaviour: Partial<Behaviour>) => [behaviour, behaviour, behaviour, behaviour]

const LIES: Readonly<Record<string, Partial<Behaviour>>> = {
  'sends another chain': { forge: forgedOf },
  'sends another header under the true hash': {
    forge: (block) => ({ ...forgedOf(block), hash: block.hash }),
  },
  'sends other transactions': {
    forge: (block) => ({ ...block, transactions: forgedOf(block).transactions }),
  },
  'names another sender': {
    forge: (block) => ({
      ...block,
      transactions: block.transactions.map(({ raw }) => ({ raw, sender: bytesOf(BOB.address) })),
    }),
  },
  'is silent': { fault: 'silent' },
  'is dead': { fault: 'dead' },
}

for (const [lie, behaviour] of Object.entries(LIES))
  test(`a validator that ${lie} is asked for one block only`, async (context) => {
    const { validators, confirm, heard, follower } = await start(context, [[behaviour, {}, {}, {}]])
    for (let number = 1; number <= 12; number++) {
      confirm(number)
      const isDone = () => heard.length === number || follower.failure !== null
      await until(`block ${number}`, isDone, { everyMs: 1 })
      assert.equal(follower.failure, null)
    }
    assert.equal(validators[0]?.pages, 1)
  })

test('without an event it learns the head from f + 1 answers, and crosses a long gap', async (context) => {
  const liar = { blocks: FORGED.blocks }
  const { validators, follower, heard, reach, tickUntil } = await start(context, [
    [liar, { blocks: TRUE.blocks }, { fault: 'dead' }, { blocks: upTo(1_399) }],
  ])
  const late = must(validators[3], 'a validator')
  let isAsked = false
  late.forge = (block) => ((isAsked = true), block)
  await tickUntil('a question', () => isAsked)
  late.blocks = TRUE.blocks
  await reach(1_400)
  assert.equal(follower.confirmed, 1_400)
  assert.ok(heard.every((number, at) => number === at + 1))
})

test('it takes the last blocks of a predecessor from there, however long that takes', async (context) => {
  const { validators, follower, heard, confirm, reach, tickUntil } = await start(context, [
    four({ blocks: upTo(4), fault: 'dead' }),
    four({ oldest: 5 }),
  ])
  confirm(12)
  await tickUntil('several tries', () => validators.every(({ pages }) => pages > 3))
  assert.deepEqual([heard, follower.generation], [[], 0])
  for (const validator of validators) validator.fault = undefined
  await reach(12)
  assert.deepEqual([heard.length, follower.generation], [12, 2])
})

test('a liar and a validator that has just joined cause no gap', async (context) => {
  const { validators, lines, heard, confirm, reach, tickUntil } = await start(context, [
    [{ oldest: 7 }, { oldest: 7 }, { fault: 'dead' }, { fault: 'dead' }],
  ])
  confirm(12)
  await tickUntil('several tries', () => validators.every(({ pages }) => pages > 3))
  for (const validator of validators) validator.fault = undefined
  await reach(12)
  assert.deepEqual([heard.length, lines], [12, []])
})

const SNAPSHOT_LIES: Readonly<Record<string, NonNullable<Behaviour['serveState']>>> = {
  'another snapshot': FORGED.serveState,
  // An offer is asked for with 9 bytes, and a piece with 13.
  'other pieces': (request) => (request.length === 9 ? TRUE : FORGED).serveState(request),
}

for (const [lie, serveState] of Object.entries(SNAPSHOT_LIES))
  test(`pruned blocks are skipped by a snapshot, though a validator sends ${lie}`, async (context) => {
    const { validators, history, heard, lines, reach, tickUntil } = await start(context, [
      [{ oldest: 4, serveState }, ...four({ oldest: 4, serveState: () => null }).slice(1)],
    ])
    const honest = validators.slice(1)
    // The honest ones offer their snapshot late, and give pieces only after the liar has.
    await tickUntil('several tries', () => validators.every(({ pages }) => pages > 3))
    for (const each of honest)
      each.serveState = (request) => {
        const isWithheld = lie === 'other pieces' && request.length > 9 && lines.length === 0
        return isWithheld ? null : TRUE.serveState(request)
      }
    await reach(12)
    assert.deepEqual([heard, history.oldest], [[7, 8, 9, 10, 11, 12], 7])
    const bobAfter = (number: number) =>
      readAccount(CHAIN, bytesOf(BOB.address), must(history.stateAt(number), 'a state')).balance
    assert.equal(bobAfter(7), 10n ** 24n + 7n)
  })

test('another result of the execution stops the follower', async (context) => {
  const other = { ...PARAMETERS, gasLimit: 30_000_000 }
  const { follower, heard, tickUntil } = await start(context, [four({})], other)
  await tickUntil('a failure', () => follower.failure !== null || heard.length > 0)
  assert.equal(follower.failure, 'block 1 has another result here than at the validators')
  assert.deepEqual(heard, [])
})
