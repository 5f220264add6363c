import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decodeWith, must } from '@shardnet/protocol/primitives'
import {
  type Certificate,
  encodeLogRecord,
  type LogRecord,
  type Proposal,
  readLogRecord,
} from '@shardnet/protocol/wire'
import * as fc from 'fast-check'
import { flipped, OTHER, rewrite } from './support/corruption.ts'
import { buildEpochs, prune } from './support/epochs.ts'
import type { FixtureShard } from './support/fixture-shard.ts'
import { buildNetwork } from './support/scenario.ts'
import { endLog, factOf, runServed } from './support/served.ts'

const EXHAUSTIVE = process.env['SHARDNET_EXHAUSTIVE'] !== undefined

test('honest logs pass wherever each of them ends', async () => {
  // A shard's copies end near each other or not, and so do the shards.
  const end = fc.record({ at: fc.nat(30), spread: fc.array(fc.nat(6), { minLength: 4 }) })
  const property = fc.property(fc.boolean(), fc.tuple(end, end), async (hasEpochs, ends) => {
    const network = hasEpochs ? buildEpochs() : buildNetwork()
    for (const [shard, { at, spread }] of ends.entries())
      for (const validator of [0, 1, 2, 3])
        endLog(network.shard(shard), validator, 4 + at + (spread[validator] ?? 0))
    const outcome = await runServed([network], { heights: [1, 1] })
    assert.deepEqual([outcome.kind, outcome.findings, outcome.reason], ['passed', [], undefined])
    const split = await runServed([network], { heights: [1, 1], pieces: 2, orderedMs: 0 })
    assert.deepEqual([split.kind, split.findings, split.reason], ['passed', [], undefined])
  })
  await fc.assert(property, { numRuns: EXHAUSTIVE ? 500 : 30 })
})

const forged = (one: Certificate): Certificate => ({ ...one, signature: flipped(one.signature) })
const inProposals = (change: (proposal: Proposal) => Partial<Proposal>) => (record: LogRecord) =>
  record.kind === 'proposal'
    ? { ...record, proposal: { ...record.proposal, ...change(record.proposal) } }
    : record

type Lie<Kind> = (record: LogRecord & { kind: Kind }) => LogRecord | null

/** For each kind of record, what its holder can change without the keys of others. */
const LIES: { readonly [Kind in LogRecord['kind']]: readonly Lie<Kind>[] } = {
  activation: [(one) => ({ ...one, validator: 1 })],
  batch: [
    (one) => ({ ...one, body: flipped(one.body) }),
    (one) => ({ ...one, signed: { ...one.signed, signature: flipped(one.signed.signature) } }),
  ],
  import: [
    (one) => ({ ...one, bundle: { ...one.bundle, certificate: forged(one.bundle.certificate) } }),
    (one) => ({ ...one, bundle: { ...one.bundle, first: one.bundle.first + 1 } }),
  ],
  proposal: [
    inProposals(() => ({ body: { imports: [], batches: [] } })),
    inProposals(({ signature }) => ({ signature: flipped(signature) })),
    inProposals(() => ({ parentCertificate: null })),
    inProposals(() => ({ commitCertificate: null })),
    () => null,
  ],
  certificate: [(one) => ({ ...one, certificate: forged(one.certificate) })],
  vote: [(one) => ({ ...one, vote: { ...one.vote, value: OTHER } }), () => null],
  epochStart: [
    (one) => ({ ...one, inNext: one.inNext.map((next) => next + 50) }),
    (one) => ({ ...one, link: { ...one.link, header: { ...one.link.header, height: 99 } } }),
  ],
  // The fixture's logs have none: these are checked for each holder as they are read.
  deactivation: [],
  evidence: [],
  link: [],
  moved: [],
  share: [],
}

for (const [kind, lies] of Object.entries(LIES)) {
  for (const [at, lie] of (lies as readonly Lie<LogRecord['kind']>[]).entries()) {
    test(`lie ${at + 1} about records of kind ${kind} names its validator, and nobody else`, async () => {
      const network = buildEpochs()
      const shard = network.shard(kind === 'batch' ? 0 : 1)
      // Its folder is read first, and it alone has epoch 1, which is not replayed.
      prune(shard, 2, [1, 2, 3])
      prune(shard, 1, [0])
      shard.snapshots[0]?.delete(1)
      rewrite(network, shard.index, (one, validator) =>
        validator === 0 && one.kind === kind ? lie(one) : one,
      )
      const outcome = await runServed([network], { pieces: 2 })
      assert.deepEqual(
        [outcome.kind, factOf(outcome, 'findings name')],
        ['failed', `validator 0 of shard ${shard.index}`],
        outcome.findings.join('\n'),
      )
    })
  }
}

/** Changes one bit of a snapshot, or of a record of validator 0 with checksums that fit. */
function flipBit(shard: FixtureShard, kind: string, which: number, at: number): void {
  const flip = (bytes: Uint8Array) => flipped(bytes, at % bytes.length)
  const files = must(shard.snapshots[0], 'snapshots')
  if (kind === 'snapshot') files.set(2, flip(must(files.get(2), 'a snapshot')))
  const records = must(shard.logs[0], 'a log')
    .flat()
    .filter((record) => record.kind === kind)
  const chosen = records[which % records.length]
  if (chosen === undefined) return
  const decoded = decodeWith(flip(encodeLogRecord(chosen)), readLogRecord)
  for (const group of shard.logs[0] ?? [])
    if (group.includes(chosen) && decoded.kind !== 'malformed')
      group[group.indexOf(chosen)] = decoded.value
}

test('a bit flipped in the files of one validator either passes or blames only that validator', async () => {
  const kinds = fc.constantFrom('snapshot', 'batch', 'import', 'proposal', 'epochStart', 'vote')
  const place = fc.noBias(fc.nat(5_000))
  const property = fc.property(fc.nat(1), fc.tuple(kinds, place, place), async (index, bit) => {
    const network = buildEpochs()
    flipBit(network.shard(index), ...bit)
    const outcome = await runServed([network])
    if (outcome.kind === 'passed') return
    const expected = `validator 0 of shard ${index}`
    assert.equal(factOf(outcome, 'findings name'), expected, JSON.stringify(outcome))
  })
  await fc.assert(property, { numRuns: EXHAUSTIVE ? 2_000 : 40, endOnFailure: true })
})
