import assert from 'node:assert/strict'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { crc32 } from 'node:zlib'
import { pino } from 'pino'
import type { ExecutedBlock } from '@shardnet/protocol/ledger'
import { encodeMembershipFile } from '@shardnet/protocol/membership'
import { ByteWriter, decodeWith, must } from '@shardnet/protocol/primitives'
import {
  answerCopyRequest,
  draftSnapshot,
  encodeCopyAnswer,
  readCopyRequest,
  StateServer,
} from '@shardnet/protocol/snapshot'
import {
  bodyRootOf,
  drainRound,
  EMPTY_BODY,
  resultCode,
  writeEpochLink,
  type Drain,
} from '@shardnet/protocol/wire'
import { createNativeTrust } from '../../src/client/native-trust.ts'
import { formatGenesis, type GenesisOptions } from '../../src/config/genesis.ts'
import { formatAddressBook } from '../../src/config/node-config.ts'
import { loadNodeSetup, type NodeSetup } from '../../src/config/node-setup.ts'
import { saveValidatorKeys } from '../../src/config/validator-keys.ts'
import { buildExecutedInput } from '../../src/runtime/chain/final-block.ts'
import { restoreReplicaAndLedger } from '../../src/host/chain/opened-chain.ts'
import { resolveDataPaths } from '../../src/host/storage/data-folders.ts'
import { HeldFrames } from '../../src/host/validator/held-frames.ts'
import { activateValidators } from '../../src/host/storage/activate.ts'
import {
  InheritanceFiles,
  type InheritedLedger,
} from '../../src/host/snapshot/inheritance-files.ts'
import { Standby } from '../../src/host/snapshot/standby.ts'
import { certify, ledgerOf } from '../client/certified-state.ts'
import { createTestGenesis } from '../config/test-genesis.ts'
import { startServer } from '../rpc/fixture.ts'
import { startOf } from '../snapshot/epoch-ends.ts'
import { ACCOUNTS_PER_SHARD, genesis, networkId } from '../wire/support/fixed-testnet.ts'

/** An activated validator of a successor that merges the two shards of the vectors. */
async function successorOf(t: TestContext, changes: Partial<GenesisOptions> = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'shardnet-successor-'))
  t.after(() => rm(folder, { recursive: true }))
  const accounts = genesis.accounts as GenesisOptions['accounts']
  const same = { seed: genesis.seed, accounts, predecessor: networkId }
  const made = createTestGenesis({ shards: 1, ...same, ...changes })
  const files = {
    genesisFile: 'genesis',
    keyFile: 'key',
    peersFile: 'peers',
    predecessorFile: 'old',
  }
  const listen = { p2p: '127.0.0.1:0', http: '127.0.0.1:0' }
  const config = { format: 1, shard: 0, validator: 0, dataDirectory: 'data', ...files, listen }
  await saveValidatorKeys(join(folder, 'key'), must(made.keys[0]?.[0], 'keys'))
  await writeFile(join(folder, 'genesis'), formatGenesis(made.genesis))
  await writeFile(join(folder, 'peers'), formatAddressBook([]))
  await writeFile(join(folder, 'node.json'), JSON.stringify(config))
  await activateValidators([join(folder, 'node.json')])
  return loadNodeSetup(join(folder, 'node.json'))
}

function drainOf(round: Drain['round'], successor = networkId): Drain {
  return { attempt: 3, round, successor, shards: 1, escrows: 0, overfullShard: null }
}

/** The old shards at the decision, when each account has that balance. */
function endsOf(setup: NodeSetup, balance: number) {
  const { mark } = startOf(1).link
  return [drainRound.decided, drainRound.drained].map((round, shard) => {
    const ledger = ledgerOf(shard, balance)
    const roots = { ...ledger.roots, drain: drainOf(round, setup.networkId) }
    const bodyRoot = bodyRootOf({ ...EMPTY_BODY, mark })
    const end = certify(ledger, { height: 1, bodyRoot, executed: { height: 0, roots } })
    const link = { ...end, mark, filler: null }
    const context = {
      parameters: ledger.parameters,
      trust: createNativeTrust(genesis),
      checksum: crc32,
    }
    const file = Buffer.concat([...draftSnapshot(ledger.freeze(), link, context).chunks])
    return { link, file, context }
  })
}

/** Saves the whole snapshots that a standby would fetch. */
function saveFetched(setup: NodeSetup, balance: number): Promise<void> {
  const ends = endsOf(setup, balance)
  const decision = must(ends[0], 'shard 0').link
  const snapshots = ends.map(({ file }) => file)
  return new InheritanceFiles(setup).saveFetched(genesis, { decision, snapshots })
}

/** What a start finds. */
async function opened(setup: NodeSetup, copied: InheritedLedger | null = null) {
  const warnings: string[] = []
  const chain = await restoreReplicaAndLedger(
    setup,
    () => {},
    (one) => warnings.push(one),
    { copied },
  )
  await chain.store.close()
  await chain.log.close()
  const { hasState, inherited, ledger, replica } = chain
  const { canVote, parameters } = replica
  return { hasState, inherited, canVote, roots: ledger.roots, base: parameters.base, warnings }
}

const GENESIS_ANSWER = {
  ...genesis,
  committees: genesis.committees.map(({ shard, members }) => ({
    shard,
    members: members.map(({ blsKey, peerKey }) => ({ blsKey, peerKey })),
  })),
}

/**
 * Runs a standby against one validator of each old shard, in which each account has 500.
 * @param copiedBalance the balance that their pages show; null if they serve no copy.
 */
async function standBy(setup: NodeSetup, copiedBalance: number | null) {
  const peers = []
  for (const [shard, { link, file, context }] of endsOf(setup, 500).entries()) {
    const { api, address } = await startServer()
    const source = { ledger: ledgerOf(shard, copiedBalance ?? 0), link }
    const replyOf = (bytes: Uint8Array | null) => {
      return { networkId, shard, validator: 0, state: bytes && bytes.toBase64() }
    }
    api.lookups.shardnet_getGenesis = () => GENESIS_ANSWER
    api.lookups.shardnet_fetchCopy = ({ request, successor }) => {
      const decoded = decodeWith(request, readCopyRequest)
      if (decoded.kind === 'malformed' || copiedBalance === null) return replyOf(null)
      if (decoded.value.kind === 'link') return replyOf(encodeCopyAnswer({ kind: 'link', link }))
      const page = answerCopyRequest(decoded.value, successor, source)
      const { state } = link.header.executed.roots
      return replyOf(encodeCopyAnswer(page.kind === 'page' ? { ...page, state } : page))
    }
    api.lookups.shardnet_fetchState = ({ request }) => {
      // Validators write the snapshot only when a standby has to wait for it.
      const files = copiedBalance === 500 ? [] : [{ epoch: 8, bytes: file.length }]
      const reads = new StateServer(context).answer(request, files)
      let step = reads.next(new Uint8Array(0))
      while (step.done !== true)
        step = reads.next(file.subarray(step.value.offset, step.value.offset + step.value.length))
      return replyOf(step.value)
    }
    peers.push({ shard, validator: 0, address })
  }
  await writeFile(must(setup.config.predecessorFile, 'a book'), formatAddressBook(peers))
  return must(await new Standby(setup, pino({ enabled: false })).run(), 'an outcome').copied
}

const INHERITED = { attempt: 3, balance: `${500 * 2 * ACCOUNTS_PER_SHARD}` }

test('a copied ledger is durable when it is handed on, and a start finds the same', async (t) => {
  const setup = await successorOf(t)
  const folders = resolveDataPaths(setup.config.dataDirectory)
  await writeFile(folders.earlyCopy, 'the copy of a process that was killed')
  const copied = must(await standBy(setup, 500), 'a copy')
  const names = await readdir(setup.config.dataDirectory)
  assert.deepEqual(names.filter((name) => name.startsWith('inherit')).toSorted(), [
    'inheritance',
    'inherited.json',
  ])
  const first = await opened(setup, copied)
  assert.partialDeepStrictEqual(first, { hasState: true, canVote: true, inherited: INHERITED })
  assert.deepEqual(await opened(setup), first)
})

for (const [balance, name] of [
  [null, 'serve no copy'],
  [501, 'serve a wrong copy'],
] as const) {
  test(`from old validators that ${name}, a standby takes whole snapshots`, async (t) => {
    const setup = await successorOf(t)
    assert.equal(await standBy(setup, balance), null)
    assert.ok(!(await readdir(setup.config.dataDirectory)).includes('inheritance.copy'))
    assert.partialDeepStrictEqual(await opened(setup), { hasState: true, inherited: INHERITED })
  })
}

test('a damaged copy is thrown away, and one of a newer format stays', async (t) => {
  const setup = await successorOf(t)
  const { inheritance } = resolveDataPaths(setup.config.dataDirectory)
  await standBy(setup, 500)
  const whole = await readFile(inheritance)
  const afterFirstRecord = 20 + whole.readUInt32BE(16)
  const rotten = Buffer.from(whole).fill(1, 200, 210)
  for (const bytes of [rotten, whole.subarray(0, -1), whole.subarray(0, afterFirstRecord)]) {
    await writeFile(inheritance, bytes)
    const { hasState, warnings } = await opened(setup)
    assert.deepEqual([hasState, warnings.length], [false, 1])
  }
  await writeFile(inheritance, whole.fill(3, 11, 12))
  await assert.rejects(opened(setup), { code: 'newerFormat', message: /has format 3/ })
  assert.deepEqual(await readFile(inheritance), whole)
})

test('the file of whole snapshots opens as release 0.5.0 wrote it', async (t) => {
  const setup = await successorOf(t)
  const ends = endsOf(setup, 500)
  const writer = new ByteWriter().sized(Buffer.from(JSON.stringify(genesis)))
  writer.sized(encodeMembershipFile({ configurations: [], link: null }, crc32))
  writeEpochLink(writer, must(ends[0], 'shard 0').link)
  for (const { file } of ends) writer.sized(file)
  const rest = writer.finish()
  const bytes = new ByteWriter().u32(crc32(rest)).raw(rest).finish()
  await writeFile(resolveDataPaths(setup.config.dataDirectory).inheritance, bytes)
  assert.partialDeepStrictEqual(await opened(setup), { hasState: true, inherited: INHERITED })
})

test('a start after any step of an inheritance has the same first block, and may vote', async (t) => {
  const setup = await successorOf(t)
  const folders = resolveDataPaths(setup.config.dataDirectory)
  await writeFile(`${folders.inheritance}.new`, 'half of it')
  assert.partialDeepStrictEqual(await opened(setup), { hasState: false, inherited: null })
  await saveFetched(setup, 500)
  const first = await opened(setup)
  const accounts = 2 * ACCOUNTS_PER_SHARD
  const inherited = { attempt: 3, accounts, balance: `${500 * accounts}`, roots: first.roots }
  const base = { roots: first.roots }
  assert.partialDeepStrictEqual(first, { hasState: true, canVote: true, inherited, base })
  await rm(folders.state, { recursive: true })
  assert.deepEqual(await opened(setup), first)
  await rm(folders.inheritance)
  assert.deepEqual(await opened(setup), first)
})

test('a fetched file that rots is no state, and no other state can take its place', async (t) => {
  const setup = await successorOf(t)
  const folders = resolveDataPaths(setup.config.dataDirectory)
  await saveFetched(setup, 500)
  const { base } = await opened(setup)
  await rm(folders.state, { recursive: true })
  await writeFile(folders.inheritance, (await readFile(folders.inheritance)).fill(1, 20, 30))
  const rotten = await opened(setup)
  assert.deepEqual([rotten.hasState, rotten.base], [false, base])
  assert.match(rotten.warnings.join(), /^thrown away: .*inheritance has another checksum$/)
  await saveFetched(setup, 501)
  await assert.rejects(opened(setup), /the predecessor left another state/)
})

test('a wiped validator inherits again, and does not vote', async (t) => {
  const setup = await successorOf(t)
  await rm(resolveDataPaths(setup.config.dataDirectory).log, { recursive: true })
  await saveFetched(setup, 500)
  assert.partialDeepStrictEqual(await opened(setup), { hasState: true, canVote: false })
})

test('a successor with other accounts than its predecessor is refused before it stands by', async (t) => {
  const accounts = { ...genesis.accounts, balance: '1' } as GenesisOptions['accounts']
  const setup = await successorOf(t, { seed: 'other', accounts })
  const { api, address } = await startServer()
  api.lookups.shardnet_getGenesis = () => GENESIS_ANSWER
  const book = formatAddressBook([{ shard: 0, validator: 0, address }])
  await writeFile(must(setup.config.predecessorFile, 'a book'), book)
  await assert.rejects(new Standby(setup, pino({ enabled: false })).run(), {
    name: 'ConfigError',
    message: /seed: expected .*, got "other".*accounts: expected .* as in the predecessor/s,
  })
})

test('in standby a peer that floods loses its own oldest frames, and none of another', () => {
  const held = new HeldFrames(0, { shards: 2, validatorsPerShard: 4 })
  const frameOf = (mark: number, length: number) => new Uint8Array(length).fill(mark)
  held.add({ shard: 0, validator: 1 }, 'consensus', frameOf(200, 10))
  held.add({ shard: 1, validator: 1 }, 'crossshard', frameOf(201, 600_000))
  for (let mark = 0; mark < 100; mark++)
    held.add({ shard: 0, validator: 2 }, 'data', frameOf(mark, 400_000))
  assert.deepEqual(
    held.takeAll().map(({ frame }) => frame[0]),
    [200, 98, 99],
  )
  assert.deepEqual(held.takeAll(), [])
})

test('STOPPED results, and batches ordered by a stopped shard, do not count as idle transactions of an author', () => {
  const results = Uint8Array.of(resultCode.ok, resultCode.stopped, resultCode.stale)
  const idleCountIn = (drain: Drain) => {
    const block = { height: 1, roots: { drain }, event: { batches: [{ author: 0, results }] } }
    // All that the function reads.
    return buildExecutedInput(block as unknown as ExecutedBlock).batches?.[0]?.idleCount
  }
  assert.equal(idleCountIn(drainOf(drainRound.open)), 1)
  assert.equal(idleCountIn(drainOf(drainRound.stopped)), 0)
})
