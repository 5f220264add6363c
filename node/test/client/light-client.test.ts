import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { bytesOfHex, hexOf, must, ZERO_HASH } from '@shardnet/protocol/primitives'
import {
  type ProofProblem,
  fetchGenesis,
  type ProofSource,
  verifyAccount,
  verifyCell,
} from '@shardnet/client/proofs'
import type { CertifiedHeader } from '@shardnet/protocol/wire'
import { createNativeTrust } from '../../src/client/native-trust.ts'
import { RpcClient } from '@shardnet/client/rpc'
import { EVM_ALLOC_BYTES_MAX, computeNetworkId } from '@shardnet/client/genesis'
import { CertifiedHeaders } from '../../src/host/chain/certified-headers.ts'
import { createProofLookups } from '../../src/host/rpc/proof-lookups.ts'
import { startServer } from '../rpc/fixture.ts'
import { fixedAccount, genesis, networkId } from '../wire/support/fixed-testnet.ts'
import { certify, ledgerOf } from './certified-state.ts'

const HOUR_MS = 3_600_000
const trust = createNativeTrust(genesis)
const ledger = ledgerOf(0, 500)
const { address } = fixedAccount(0, 1)
const honest = lookupsUnder(certify(ledger))

function lookupsUnder(...certified: readonly CertifiedHeader[]) {
  const headers = new CertifiedHeaders(2)
  for (const each of certified) headers.add(each)
  return createProofLookups(genesis, ledger, headers)
}

async function serve(lookups: object): Promise<ProofSource> {
  const server = await startServer()
  Object.assign(server.api.lookups, lookups)
  return { client: new RpcClient(server.address), timeoutMs: HOUR_MS, ageMsMax: HOUR_MS }
}

async function codeOf(pending: Promise<ProofProblem | { kind: 'proved' | 'trusted' }>) {
  const verdict = await pending
  return verdict.kind === 'invalid' ? verdict.code : verdict.kind
}

test('a balance and an absence are proved under a header of a later epoch', async () => {
  const source = await serve(honest)
  const found = await fetchGenesis(networkId, source)
  assert.ok(found.kind === 'trusted')
  assert.partialDeepStrictEqual(
    await verifyAccount(address, createNativeTrust(found.genesis), source),
    {
      header: { epoch: 7 },
      account: { balance: 500n },
    },
  )
  const nobody = await verifyAccount(new Uint8Array(32), createNativeTrust(found.genesis), source)
  assert.partialDeepStrictEqual(nobody, { kind: 'proved', account: null })
})

test('a state that changes between all requests is proved by a header that comes later', async () => {
  const headers = new CertifiedHeaders(8)
  let balance = 0
  const shardnet_getProof: typeof honest.shardnet_getProof = (params) => {
    assert.ok(++balance <= 4)
    if (balance === 4) headers.add(certify(ledgerOf(0, 2)))
    return createProofLookups(genesis, ledgerOf(0, balance), headers).shardnet_getProof(params)
  }
  const verdict = await verifyAccount(address, trust, await serve({ shardnet_getProof }))
  assert.partialDeepStrictEqual(verdict, { account: { balance: 2n } })
})

for (const [kind, verify] of [
  ['account', verifyAccount],
  ['cell', verifyCell],
] as const) {
  test(`${kind}: a true proof of another key, shard or time is refused`, async () => {
    const codeBy = async (lookups: object) => codeOf(verify(address, trust, await serve(lookups)))
    const shardnet_getProof = () => honest.shardnet_getProof({ kind, key: new Uint8Array(32) })
    assert.equal(await codeBy({ shardnet_getProof }), 'wrongRoot')
    assert.equal(await codeBy(lookupsUnder(certify(ledger, { shard: 1 }))), 'wrongCommittee')
    const old = certify(ledger, { timeMs: Date.now() - 2 * HOUR_MS })
    assert.equal(await codeBy(lookupsUnder(old)), 'tooOld')
    assert.equal(await codeBy(lookupsUnder(old, certify(ledger))), 'proved')
  })

  test(`${kind}: an answer with any byte of any field changed is refused with a code`, async () => {
    const answer = must(honest.shardnet_getProof({ kind, key: address }), 'an answer')
    // One pairing for each header, not for each byte of a proof.
    const known = new Map<string, boolean>()
    const verifyAggregate: typeof trust.verifyAggregate = (...parts) => {
      const key = JSON.stringify(parts)
      if (!known.has(key)) known.set(key, trust.verifyAggregate(...parts))
      return known.get(key) === true
    }
    const codeBy = (reply: object) => {
      // Without a socket, for a thousand answers; each keeps the shape of the method's result.
      const call = (method: string) =>
        Promise.resolve(method === 'shardnet_getProof' ? reply : { newest: 0, configurations: [] })
      const client = { call } as unknown as RpcClient
      return codeOf(verify(address, { ...trust, verifyAggregate }, { client, ageMsMax: HOUR_MS }))
    }
    assert.equal(await codeBy(answer), 'proved')
    const property = fc.property(fc.integer({ min: 1, max: 255 }), async (flip) => {
      for (const [field, text] of Object.entries(answer)) {
        const bytes = bytesOfHex(must(text, field))
        for (const [at, byte] of bytes.entries()) {
          const code = await codeBy({ ...answer, [field]: hexOf(bytes.with(at, byte ^ flip)) })
          assert.match(
            code,
            /^(malformed|wrongRoot|wrongCommittee|badCertificate|noProof)$/,
            `${field} ${at}`,
          )
        }
      }
    })
    await fc.assert(property, { numRuns: 2 })
  })
}

/** Copies of a JSON value, each with one number or text changed. */
function changesOf(value: unknown): unknown[] {
  if (typeof value === 'number') return [value + 1]
  if (typeof value === 'string') return [value.replace(/.$/, value.endsWith('0') ? '1' : '0')]
  return Object.entries(Object(value)).flatMap(([key, part]) =>
    changesOf(part).map((changed) =>
      Object.assign(Object(structuredClone(value)), { [key]: changed }),
    ),
  )
}

test('a genesis with any field changed is refused with a code', async () => {
  const page = honest.shardnet_getGenesis({ fromShard: 0 })
  const rich = { ...page, accounts: { ...page.accounts, balance: '9'.repeat(16) } }
  let answer: unknown = page
  const source = await serve({ shardnet_getGenesis: () => answer })
  assert.equal(await codeOf(fetchGenesis(ZERO_HASH, source)), 'wrongGenesis')
  for (answer of [...changesOf(page), rich, { ...page, committees: [] }, null])
    assert.match(await codeOf(fetchGenesis(networkId, source)), /^(wrongGenesis|malformed)$/)
})

test('the genesis of a large network comes in pages', async () => {
  const { members } = must(genesis.committees[0], 'a committee')
  const committees = Array.from({ length: 300 }, (_, shard) => ({ shard, members }))
  const large = { ...genesis, shards: 300, committees }
  const lookups = createProofLookups(large, ledger, new CertifiedHeaders(1))
  assert.equal(lookups.shardnet_getGenesis({ fromShard: 0 }).committees.length, 128)
  assert.equal(await codeOf(fetchGenesis(computeNetworkId(large), await serve(lookups))), 'trusted')
})

test('a full page of a genesis has room for the largest accounts of Ethereum chains', async () => {
  const { members } = must(genesis.committees[0], 'a committee')
  const committees = Array.from({ length: 128 }, (_, shard) => ({ shard, members }))
  const code = `0x${'5b'.repeat(EVM_ALLOC_BYTES_MAX / 2 - 64)}`
  const alloc = { [`0x${'c0'.repeat(20)}`]: { balance: '0x0', code } }
  const evm = { version: 1, chains: 1, chainId: 1, gasLimit: 5e6, cellsMax: 4_096, alloc } as const
  const large = { ...genesis, shards: 128, committees, evm }
  const lookups = createProofLookups(large, ledger, new CertifiedHeaders(1))
  assert.equal(await codeOf(fetchGenesis(computeNetworkId(large), await serve(lookups))), 'trusted')
})

test('a genesis of more seats than any network has is not downloaded', async () => {
  let pages = 0
  const page = {
    ...honest.shardnet_getGenesis({ fromShard: 0 }),
    shards: 1_000,
    validatorsPerShard: 100,
  }
  const members = Array.from({ length: 100 }, () => page.committees[0]?.members[0])
  const source = await serve({
    shardnet_getGenesis: () => ({ ...page, committees: [{ shard: pages++, members }] }),
  })
  assert.deepEqual([await codeOf(fetchGenesis(networkId, source)), pages], ['malformed', 1])
})

test('a validator that never sends a header is given up', async () => {
  const source = { ...(await serve(lookupsUnder())), timeoutMs: 120 }
  assert.equal(await codeOf(verifyAccount(address, trust, source)), 'noProof')
})

test('the cache of certified headers evicts the oldest, whatever their executed heights', () => {
  const headers = new CertifiedHeaders(2)
  for (const height of [100, 201, 303])
    headers.add(certify(ledger, { executed: { height, roots: ledgerOf(0, height).roots } }))
  assert.equal(headers.showingState([ledgerOf(0, 100).roots.state]), null)
  assert.equal(headers.showingState([ledgerOf(0, 201).roots.state])?.header.executed.height, 201)
})
