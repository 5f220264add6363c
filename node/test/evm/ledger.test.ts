import assert from 'node:assert/strict'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import { evmCellKind, type EvmParameters, readEvmHead, shardOfChain } from '@shardnet/protocol/evm'
import {
  type CommittedBlock,
  type ExecutedBlock,
  Ledger,
  type LedgerParameters,
  verifyCellProof,
} from '@shardnet/protocol/ledger'
import { bytesOfHash, hashOfBytes, joinBytes, must, ZERO_HASH } from '@shardnet/protocol/primitives'
import { draftSnapshot, inheritLedger, readSnapshot, sourcesOf } from '@shardnet/protocol/snapshot'
import {
  batchOf,
  blockOf,
  bundleOf,
  certify,
  committeesOf,
  contextOf,
  fakeKey,
  fakeSignature,
  parametersOf,
  resultsOf,
  seeded,
  testAccount,
} from '@shardnet/protocol/testing'
import {
  bodyRootOf,
  committeeHashOf,
  contextHashOf,
  EMPTY_BODY,
  encodeReshardRequest,
  type EpochLink,
} from '@shardnet/protocol/wire'
import { evmKeyOf, keccak, ledgerEvmOf, readAccount } from '../../src/evm/index.ts'
import { tableHash } from '../../src/host/crypto/table-hash.ts'
import { executedInputOf } from '../../src/runtime/chain/final-block.ts'
import { firstHeader } from '../wire/support/block-vectors.ts'
import { type EnvelopeFields, signEnvelope } from './envelopes.ts'
import { ALICE, BOB, bytesOf, CAROL, TEST_PARAMETERS, testAccountOf, wordsOf } from './fixtures.ts'

const REVERTER = `0x${'aa'.repeat(20)}`
const HASHER = `0x${'bb'.repeat(20)}`
const RANDOM_KEEPER = `0x${'cc'.repeat(20)}`
const EVM: EvmParameters = {
  ...TEST_PARAMETERS,
  chains: 4,
  gasLimit: 5_000_000,
  alloc: {
    ...TEST_PARAMETERS.alloc,
    // PUSH0 PUSH0 REVERT
    [REVERTER]: { balance: '0x0', code: '0x5f5ffd' },
    // Calls ecrecover in an endless loop.
    [HASHER]: { balance: '0x0', code: '0x5b5f5f5f5f60015afa505f56' },
    // PREVRANDAO PUSH0 SSTORE
    [RANDOM_KEEPER]: { balance: '0x0', code: '0x445f55' },
  },
}
const PAYER = testAccount(0, 1, 0)

/** The network of each size has its own id. */
const networkIdOf = (shards: number) => hashOfBytes(seeded(`${shards} shards`))

function placeOf(shard: number, shards: number, evm = EVM): LedgerParameters {
  return { ...parametersOf(shard, shards), networkId: networkIdOf(shards), evm: ledgerEvmOf(evm) }
}

function genesisOf(shard = 0, shards = 1, evm = EVM): Ledger {
  const accounts = shard === 0 ? joinBytes([PAYER.key, PAYER.address]) : new Uint8Array(0)
  return Ledger.genesis(placeOf(shard, shards, evm), accounts, 1_000, tableHash)
}

function execute(
  ledger: Ledger,
  bodies: readonly Uint8Array[],
  parts: Partial<CommittedBlock> = {},
): ExecutedBlock {
  const batches = bodies.map((body, author) => ({ author, sequence: 1, digest: ZERO_HASH, body }))
  return ledger.executeBlock(blockOf(ledger, { batches, ...parts }))
}

function bodyOf(...all: readonly EnvelopeFields[]): Uint8Array {
  return joinBytes(all.map((fields) => signEnvelope(ZERO_HASH, fields, EVM)))
}

function requestOf(from: number, to: number): Uint8Array {
  const owner = { networkId: networkIdOf(from), key: seeded('owner') }
  const successor = to === 0 ? null : { networkId: networkIdOf(to), shards: to }
  return encodeReshardRequest(owner, { attempt: 1, successor })
}

const headOf = (ledger: Ledger, chain = 0) => must(readEvmHead(chain, ledger.readCell), 'a head')

function trustOf(shards: number) {
  const { members } = must(committeesOf(fakeKey)[0], 'a committee')
  const committees = Array.from({ length: shards }, (_, shard) => ({ shard, epoch: 0, members }))
  return { ...contextOf(committees), networkId: networkIdOf(shards) }
}

/** The ledger's state as the snapshot at the end of epoch 0. */
function snapshotOf(ledger: Ledger) {
  const { parameters, height, roots } = ledger
  const { networkId, shard, shards } = parameters
  const trust = trustOf(shards)
  const committee = committeeHashOf(must(trust.committees[shard], 'a committee'))
  const mark = { kind: 'end', previous: ZERO_HASH } as const
  const header = {
    ...firstHeader,
    ...{ shard, height, executed: { height, roots } },
    context: contextHashOf(networkId, shard, 0, committee),
    bodyRoot: bodyRootOf({ ...EMPTY_BODY, mark }),
  }
  const certificate = certify(header, trust.committees, fakeSignature)
  const link: EpochLink = { header, mark, filler: null, certificate }
  const context = { parameters, trust, checksum: crc32 }
  const file = joinBytes([...draftSnapshot(ledger.freeze(), link, context).chunks])
  return { link, file, context }
}

/** Drains a network, and returns the ledgers that its successor inherits. */
function reshard(ledgers: readonly Ledger[], shards: number): Ledger[] {
  execute(must(ledgers[0], 'shard 0'), [requestOf(ledgers.length, shards)])
  for (let round = 0; round < 6; round++) {
    for (const [shard, ledger] of ledgers.entries()) {
      const imports = ledgers.flatMap((source, other) => {
        const next = ledger.pairAt(ledger.height, other)?.inNext
        return next === undefined ? [] : [bundleOf(source, shard, next)]
      })
      execute(ledger, [], { imports })
    }
  }
  const drained = ledgers.map(snapshotOf)
  const decision = must(drained[0], 'shard 0').link
  return Array.from({ length: shards }, (_, shard) => {
    const predecessor = trustOf(ledgers.length)
    const context = { parameters: placeOf(shard, shards), predecessor, checksum: crc32 }
    const snapshots = sourcesOf(context).map((source) => must(drained[source], 'a source').file)
    return inheritLedger({ decision, snapshots }, context, tableHash)
  })
}

test('envelopes among payments get their own results, and only those that ran use a nonce', () => {
  const ledger = genesisOf()
  const payment = (nonce: number) =>
    batchOf([{ from: PAYER, nonce, to: [{ address: PAYER.address, amount: 1 }] }]).body
  const executed = execute(ledger, [
    joinBytes([payment(0), bodyOf({}, {}), payment(0), bodyOf({ chain: 3 })]),
    bodyOf(
      { nonce: 2n },
      { nonce: 1n, to: REVERTER, gas: 50_000n },
      { from: testAccountOf(9) },
      { from: BOB, to: HASHER, gas: 4_000_000n },
      { from: CAROL, gas: 1_000_000n },
    ),
  ])
  assert.deepEqual(resultsOf(executed), [
    ...['OK', 'OK', 'STALE', 'STALE', 'OK'],
    ...['AHEAD', 'REVERTED', 'UNPAYABLE', 'ABORTED', 'DEFERRED'],
  ])
  const nonces = [ALICE, BOB, CAROL].map(
    ({ address }) => readAccount(0, bytesOf(address), ledger.readCell).nonce,
  )
  assert.deepEqual(nonces, [2, 0, 0])
  assert.deepEqual(
    executed.evm?.blocks.map(({ transactions }) => transactions.length),
    [2, 0, 0, 1],
  )
  assert.deepEqual(
    executed.event.evmBlocks,
    [0, 1, 2, 3].map((chain) => ({ chain, number: 1, hash: headOf(ledger, chain).hash })),
  )
  assert.deepEqual(
    executedInputOf(executed).batches?.map(({ idleCount }) => idleCount),
    [2, 0],
    'an author answers only for what it could foresee',
  )
})

test('a full chain refuses a new account, and still pays a known one', () => {
  const cellsMax = headOf(genesisOf()).cellCount
  const ledger = genesisOf(0, 1, { ...EVM, cellsMax })
  const executed = execute(ledger, [bodyOf({ to: testAccountOf(9).address }, {})])
  assert.deepEqual(resultsOf(executed), ['CHAIN_FULL', 'OK'])
})

test('PREVRANDAO follows from the block hash and the slot, and a light client can prove it', () => {
  const ledger = genesisOf(1, 2)
  const { event } = execute(ledger, [bodyOf({ chain: 1, to: RANDOM_KEEPER, gas: 100_000n })])
  const key = evmKeyOf(1, evmCellKind.storage, bytesOf(RANDOM_KEEPER), bytesOf(`0x${wordsOf(0)}`))
  const value = new Uint8Array(keccak(bytesOfHash(event.blockHash), Uint8Array.of(0x80, 0)))
  assert.deepEqual(ledger.cellOf(key), value)
  const proof = must(ledger.proveCell(key), 'a proof')
  assert.deepEqual(verifyCellProof(proof, key, ledger.roots.state), { kind: 'proved', value })
  assert.equal(readEvmHead(0, ledger.readCell), null, 'chain 0 is in the other shard')
})

test('a new second makes an empty block, but not in a closing block or a stopped shard', () => {
  const ledger = genesisOf()
  const changesState = (bodies: readonly Uint8Array[], parts: Partial<CommittedBlock> = {}) => {
    const before = ledger.roots.state
    const { event, roots } = execute(ledger, bodies, parts)
    assert.equal(event.evmBlocks === undefined, roots.state === before)
    return roots.state !== before
  }
  assert.equal(changesState([], { timeMs: 1_000 }), true)
  assert.equal(changesState([], { timeMs: 1_999 }), false)
  assert.equal(changesState([], { isClosing: true }), false)

  const stopping = genesisOf(0, 2)
  const last = execute(stopping, [requestOf(2, 4), bodyOf({})])
  assert.deepEqual(resultsOf(last), ['OK', 'OK'], 'the pass comes before the request')
  const head = headOf(stopping)
  assert.deepEqual(resultsOf(execute(stopping, [bodyOf({ nonce: 1n })])), ['STOPPED'])
  execute(stopping, [requestOf(2, 0)])
  assert.deepEqual(headOf(stopping), head)
  assert.deepEqual(resultsOf(execute(stopping, [bodyOf({ nonce: 1n })])), ['OK'])
})

test('a copy of the genesis, a checkpoint and a snapshot all continue with the same blocks', () => {
  const ledger = genesisOf()
  const accounts = joinBytes([PAYER.key, PAYER.address])
  const copy = Ledger.genesisCopies(ledger.parameters, accounts, 1_000, tableHash)()
  for (const each of [ledger, copy]) execute(each, [bodyOf({})])
  const { file, context } = snapshotOf(ledger)
  const others = [
    Ledger.restore(ledger.parameters, ledger.takeDirty().puts, tableHash),
    Ledger.restore(ledger.parameters, copy.takeDirty().puts, tableHash),
    readSnapshot(file, context, tableHash).ledger,
  ]
  const body = bodyOf({ nonce: 1n })
  const expected = execute(ledger, [body])
  assert.deepEqual(resultsOf(expected), ['OK'])
  for (const other of others) assert.deepEqual(execute(other, [body]), expected)
})

test('chains keep their heads and nonces from 2 to 4 shards and to 1', () => {
  let ledgers = [genesisOf(0, 2), genesisOf(1, 2)]
  const holderOf = (chain: number) => must(ledgers[shardOfChain(chain, ledgers.length)], 'a shard')
  const chains = [0, 1, 2, 3]
  const transferOnEach = (nonce: bigint) =>
    chains.flatMap((chain) => resultsOf(execute(holderOf(chain), [bodyOf({ chain, nonce })])))
  for (const [nonce, shards] of [4, 1].entries()) {
    assert.deepEqual(transferOnEach(BigInt(nonce)), ['OK', 'OK', 'OK', 'OK'])
    const holders = chains.map(holderOf)
    ledgers = reshard(ledgers, shards)
    assert.deepEqual(
      chains.map((chain) => headOf(holderOf(chain), chain)),
      holders.map((holder, chain) => headOf(holder, chain)),
    )
  }
  assert.deepEqual(transferOnEach(2n), ['OK', 'OK', 'OK', 'OK'])
})
