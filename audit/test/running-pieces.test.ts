import assert from 'node:assert/strict'
import { test } from 'node:test'
import { blockHashOf, type Certificate } from '@shardnet/protocol/wire'
import { countPieces } from '../src/pieces/index.ts'
import { rewrite, secondBlock } from './support/corruption.ts'
import { buildEpochs, prune } from './support/epochs.ts'
import { FixtureNetwork } from './support/fixture-network.ts'
import { drainFor, start, successorOf } from './support/generations.ts'
import { ReconfiguredNetwork } from './support/reconfigured.ts'
import { buildNetwork } from './support/scenario.ts'
import { begin, type Conduct, endLog, factOf, honest, runServed } from './support/served.ts'

const pieces = 2

test('a check has a piece for each shard, as far as all its generations divide alike', () => {
  const counts = [[112], [4, 8], [6, 4], [3, 4]].map((all) =>
    countPieces(all.map((shards) => ({ shards, hasMoves: false }))),
  )
  assert.deepEqual(counts, [112, 4, 2, 1])
})

test('the pieces of a check give the verdict and the facts of the whole', async () => {
  const network = buildEpochs()
  prune(network.shard(1), 2)
  const conducts = { '0/3': null }
  // A bundle's certificate is verified by the piece of its source, and of its destination.
  const describe = ({ facts, ...rest }: Awaited<ReturnType<typeof runServed>>) => {
    return { ...rest, facts: facts.filter(({ name }) => name !== 'certificates verified') }
  }
  const split = await runServed([network], { conducts, pieces })
  assert.equal(split.kind, 'passed')
  assert.deepEqual(describe(split), describe(await runServed([network], { conducts })))
})

test('a check is not split where validators move, since they take evidence to other shards', async () => {
  assert.equal(countPieces([{ shards: 2, hasMoves: true }]), 1)
  await assert.rejects(
    runServed([new ReconfiguredNetwork().reconfigure()], { pieces }),
    /all their evidence/,
  )
})

test('a resharding’s cut is compared in pieces', async () => {
  const old = new FixtureNetwork({ shards: 2, epochLimits: { epochBlocks: 50 } })
  const next = successorOf(old, { shards: 4, epochLimits: { epochBlocks: 50 } })
  drainFor(old, next)
  start(next, old)
  const outcome = await runServed([old, next], { pieces })
  assert.equal(outcome.kind, 'passed')
  assert.match(factOf(outcome, 'inherited by generation 2'), /^passed: 16 accounts/)
})

test('a check cannot pass without one of its pieces, but the others can fail it', async () => {
  for (const kept of [[0], [1], [1, 1]]) {
    const lose = <Piece>(all: readonly Piece[]) => kept.flatMap((index) => all[index] ?? [])
    assert.equal((await runServed([buildNetwork()], { pieces, lose })).kind, 'notChecked')
  }
  const network = buildNetwork()
  const conducts = { '1/0': null, '1/1': null, '1/2': null }
  const { kind, reason } = await runServed([network], { pieces, conducts })
  assert.match(`${kind} ${reason}`, /^notChecked shard 1 needs copies of 2/)
  const { proposal, commit } = secondBlock(network, 0, 2)
  network
    .shard(0)
    .log(3, { kind: 'proposal', proposal }, { kind: 'certificate', certificate: commit })
  assert.equal((await runServed([network], { pieces, conducts })).kind, 'failed')
})

test('a piece may have imported what another has not copied only if that is newer than the check', async () => {
  const network = buildNetwork()
  for (const validator of [0, 1, 2, 3]) endLog(network.shard(1), validator, 4)
  const options = { pieces, heights: [3, 1] }
  const due = await runServed([network], options)
  assert.match(`${due.kind} ${due.reason}`, /^notChecked shard 0 has imported from shard 1 up to/)
  const later = await runServed([network], { ...options, orderedMs: 0 })
  assert.deepEqual([later.kind, factOf(later, 'supply')], ['passed', 'holds'])
})

test('an imported header off its source’s chain is found, however late it is dated', async () => {
  const network = buildNetwork({
    imports: {
      s1h2: (imports, built) =>
        imports.map((one) => {
          const header = { ...one.header, timeMs: one.header.timeMs + 3_600_000 }
          const certificate = built.shard(0).certificate('commit', header.view, blockHashOf(header))
          return { ...one, header, certificate }
        }),
    },
  })
  for (const orderedMs of [0, 1_700_000_060_000]) {
    const { kind, findings } = await runServed([network], { pieces, orderedMs })
    assert.match(`${kind} ${findings.join()}`, /^failed signatureUnwritten.*,importUncommitted/)
  }
})

test('an import off its source’s chain is found beside a late one that the copies lack', async () => {
  const network = buildNetwork({
    imports: {
      s1h2: (imports, built) =>
        imports.map((one) => {
          // No log has to hold the votes of so late a view, so only the chain contradicts it.
          const header = { ...one.header, view: 1_000 }
          const certificate = built.shard(0).certificate('commit', header.view, blockHashOf(header))
          return { ...one, header, certificate }
        }),
    },
  })
  const source = network.shard(0)
  const logged = source.logs.map((log) => log.length)
  network.shard(0).extend({})
  network.shard(1).extend({ imports: [source.bundle(1, 4)] })
  for (const [validator, groups] of logged.entries()) endLog(source, validator, groups)
  const { kind, findings } = await runServed([network], { pieces, orderedMs: 0, heights: [6, 5] })
  assert.match(`${kind} ${findings.join()}`, /^failed importUncommitted.* height 2 of shard 0/)
})

test('a signer of an imported certificate must have its vote in its own log', async () => {
  const signers = [0, 1, 2, 3]
  const network = buildNetwork({
    imports: {
      s1h2: (imports, built) =>
        imports.map((one) => {
          const { view, value } = one.certificate
          return { ...one, certificate: built.shard(0).certificate('commit', view, value, signers) }
        }),
    },
  })
  // Inside its shard, no certificate has this vote.
  rewrite(network, 0, (record, validator) => {
    if (record.kind === 'vote')
      return validator === 3 && record.vote.kind === 'commit' && record.vote.view === 2
        ? null
        : record
    const withoutIt = (one: Certificate) =>
      one.kind === 'commit' && one.view === 2
        ? network.shard(0).certificate('commit', 2, one.value, [0, 1, 2])
        : one
    if (record.kind === 'certificate')
      return { ...record, certificate: withoutIt(record.certificate) }
    if (record.kind !== 'proposal') return record
    const { commitCertificate: own } = record.proposal
    return { ...record, proposal: { ...record.proposal, commitCertificate: own && withoutIt(own) } }
  })
  for (const options of [{}, { pieces }]) {
    const { kind, findings } = await runServed([network], options)
    assert.match(`${kind} ${findings.join()}`, /^failed signatureUnwritten.* validator 3/)
    assert.equal(findings.length, 1)
  }
})

function buildLoaded(): { readonly network: FixtureNetwork; readonly batchBytes: number } {
  const network = new FixtureNetwork({ shards: 1 })
  const shard = network.shard(0)
  const transfers = Array.from({ length: 300 }, (_, nonce) => {
    const payees = [{ shard: 0, index: 1, amount: 1 }]
    return network.transfer({ payer: { shard: 0, index: 0 }, nonce, payees })
  })
  shard.extend({ batches: [shard.batch(0, transfers)] })
  return { network, batchBytes: Buffer.concat(transfers).length }
}

const everybody = (conduct: Conduct) =>
  Object.fromEntries([0, 1, 2, 3].map((validator) => [`0/${validator}`, conduct]))

test('one validator sends the transactions, and the disk holds them once also if all send them', async () => {
  const { network, batchBytes } = buildLoaded()
  for (const [conducts, copies] of [
    [{}, 1],
    [{ '0/1': honest }, 2],
    [everybody(honest), 4],
  ] as const) {
    let sent = 0
    const options = {
      conducts,
      bytesMax: 1.5 * batchBytes,
      onSent: (bytes: number) => (sent += bytes),
    }
    const outcome = await runServed([network], options)
    assert.deepEqual([outcome.kind, factOf(outcome, 'validators read')], ['passed', '4'])
    assert.equal(Math.floor(sent / batchBytes), copies)
  }
})

test('a validator that leaves out what the check does not have is not read', async () => {
  const omitsAll: Conduct = (response, answer) => {
    response.setHeader('allow', 'POST')
    if (response.req.method !== 'POST') return honest(response, answer)
    begin(response, answer).end(Buffer.concat([Buffer.of(2, 0, 0, 0, 64), Buffer.alloc(32)]))
  }
  const outcome = await runServed([buildLoaded().network], { conducts: { '0/3': omitsAll } })
  assert.equal(outcome.kind, 'passed')
  assert.match(factOf(outcome, 'shard 0 of generation 1'), /0\/3 \(.*an unknown chunk\)$/)
})
