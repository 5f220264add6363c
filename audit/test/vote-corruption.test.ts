import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must, ZERO_HASH } from '@shardnet/protocol/primitives'
import type { VoteKind } from '@shardnet/protocol/wire'
import {
  OTHER,
  accuse,
  certificate,
  changeLog,
  isProposalAt,
  rewrite,
  secondBlock,
  testCorruptions,
} from './support/corruption.ts'
import type { FixtureNetwork } from './support/fixture-network.ts'
import { run } from './support/run.ts'
import { buildNetwork } from './support/scenario.ts'

const listWith = (change: (signature: Uint8Array) => Uint8Array) =>
  certificate('s1h3', (one) => ({ ...one, signature: change(one.signature) }))

testCorruptions({
  'a commit certificate of another view than its block': {
    code: 'viewWrong',
    only: ['viewWrong', 'signatureUnwritten'],
    where: { shard: 0, height: 6 },
    bend: (network) => {
      const shard = network.shard(0)
      const certificate = shard.certificate('commit', 50, shard.tip.hash)
      shard.log(2, { kind: 'certificate', certificate })
    },
  },
  'a fork: two committed blocks at one height': {
    code: 'fork',
    where: { shard: 0, height: 3 },
    bend: (network) => {
      const { proposal: second, commit } = secondBlock(network, 0, 3)
      network
        .shard(0)
        .log(
          3,
          { kind: 'proposal', proposal: second },
          { kind: 'certificate', certificate: commit },
        )
    },
  },
  'two prepare certificates in one view': {
    code: 'twoPrepared',
    bend: (network) => {
      const { proposal: second, prepare } = secondBlock(network, 0, 3)
      network
        .shard(0)
        .log(
          3,
          { kind: 'proposal', proposal: second },
          { kind: 'certificate', certificate: prepare },
        )
    },
  },
  'a commit and a skip certificate in one view': {
    code: 'commitAndSkip',
    only: ['commitAndSkip', 'signatureUnwritten'],
    bend: (network) => {
      const shard = network.shard(1)
      shard.log(0, { kind: 'certificate', certificate: shard.certificate('skip', 2, ZERO_HASH) })
    },
  },
  'a certificate with too few signers': {
    code: 'certificateBelowQuorum',
    where: { shard: 0, validator: 0 },
    scenario: certificate('s0h2', (one) => ({
      ...one,
      signers: Uint8Array.of(0b0011),
      signature: one.signature.subarray(64),
    })),
  },
  'a certificate that names a seat that is not there': {
    code: 'certificateMalformed',
    scenario: certificate('s0h2', (one) => ({ ...one, signers: Uint8Array.of(0b1_0011) })),
  },
  'a certificate whose signature is of another value': {
    code: 'certificateForged',
    where: { shard: 0, validator: 0 },
    bend: (network) => {
      const shard = network.shard(0)
      const { signature } = shard.certificate('commit', 3, OTHER)
      shard.log(0, {
        kind: 'certificate',
        certificate: { ...shard.certificate('commit', 2, shard.tip.hash), signature },
      })
    },
  },
  'a certificate whose signature is no point': {
    code: 'certificateForged',
    scenario: { ...listWith(() => new Uint8Array(96).fill(0xff)), certificates: 'bls' },
  },
  'a certificate that claims one signer more than signed': {
    code: 'certificateForged',
    scenario: {
      ...certificate('s1h3', (one) => ({ ...one, signers: Uint8Array.of(0b1111) })),
      certificates: 'bls',
    },
  },
  'a list that repeats a vote': {
    code: 'certificateForged',
    scenario: listWith((list) => Buffer.concat([list.subarray(0, 128), list.subarray(0, 64)])),
  },
  'a list in another order than the seats': {
    code: 'certificateForged',
    scenario: listWith((list) => Buffer.concat([list.subarray(64), list.subarray(0, 64)])),
  },
  'a list in a network with BLS': {
    code: 'certificateForged',
    scenario: { ...listWith(() => new Uint8Array(192)), certificates: 'bls' },
  },
  'two own votes of one kind in one view': {
    code: 'doubleVote',
    where: { shard: 0, validator: 2 },
    bend: (network) => {
      const shard = network.shard(0)
      shard.log(2, { kind: 'vote', vote: shard.vote(2, 'prepare', 2, OTHER) })
    },
  },
  'COMMIT and SKIP in one view': {
    code: 'commitAndSkipVote',
    where: { shard: 0, validator: 1 },
    bend: (network) => {
      const shard = network.shard(0)
      shard.log(1, { kind: 'vote', vote: shard.vote(1, 'skip', 2, ZERO_HASH) })
    },
  },
  'a log that has SKIP where its owner signed a COMMIT certificate': {
    code: 'signatureUnwritten',
    only: ['signatureUnwritten', 'voteRuleBroken'],
    where: { shard: 0, validator: 1 },
    bend: (network) => changeVote(network, { validator: 1, kind: 'commit', view: 2 }, 'skip'),
  },
  'a log without the SKIP that its owner signed': {
    code: 'signatureUnwritten',
    only: ['signatureUnwritten'],
    where: { shard: 1, validator: 2 },
    bend: (network) => changeVote(network, { validator: 2, kind: 'skip', view: 4 }, null, 1),
  },
  'a log without the block that its owner proposed': {
    code: 'signatureUnwritten',
    where: { shard: 0, validator: 1 },
    bend: (network) =>
      rewrite(network, 0, (record, validator) =>
        validator === 1 && isProposalAt(record, 1) ? null : record,
      ),
  },
  'a log without the batch that its owner made': {
    code: 'signatureUnwritten',
    where: { shard: 0, validator: 2 },
    bend: (network) =>
      rewrite(network, 0, (record, validator) => {
        const isOwn = record.kind === 'batch' && record.signed.header.author === validator
        return isOwn && validator === 2 ? null : record
      }),
  },
  'a vote at the committed view': {
    code: 'voteRuleBroken',
    message: /R6_above_committed/,
    only: ['voteRuleBroken'],
    bend: (network) => {
      const shard = network.shard(0)
      shard.log(1, { kind: 'vote', vote: shard.vote(1, 'commit', shard.view, shard.tip.hash) })
    },
  },
  'a vote below the committed view': {
    code: 'voteRuleBroken',
    message: /R6_above_committed/,
    only: ['voteRuleBroken'],
    bend: (network) => {
      const shard = network.shard(0)
      shard.log(1, { kind: 'vote', vote: shard.vote(1, 'skip', 3, ZERO_HASH) })
    },
  },
  'an observer that votes': {
    code: 'voteByObserver',
    only: ['voteByObserver'],
    where: { shard: 1, validator: 0 },
    bend: (network) =>
      rewrite(network, 1, (record, validator) =>
        record.kind === 'activation' && validator === 0 ? null : record,
      ),
  },
  'an own vote with a forged signature': {
    code: 'voteForged',
    only: ['voteForged'],
    where: { shard: 0, validator: 3 },
    bend: (network) =>
      rewrite(network, 0, (record, validator) => {
        if (record.kind !== 'vote' || validator !== 3 || record.vote.view !== 2) return record
        return {
          kind: 'vote',
          vote: {
            ...record.vote,
            signature: network.shard(0).vote(2, 'skip', 9, ZERO_HASH).signature,
          },
        }
      }),
  },
  'a vote before the block was durable': {
    code: 'voteRuleBroken',
    message: /R2_block_held/,
    only: ['voteUnsupported', 'voteRuleBroken'],
    bend: (network) => {
      const { logs } = network.shard(0)
      logs[2] = must(logs[2], 'a log').map((group) =>
        group.toSorted((a, b) => Number(b.kind === 'vote') - Number(a.kind === 'vote')),
      )
    },
  },
  'a COMMIT without a prepare certificate': {
    code: 'voteRuleBroken',
    only: ['voteRuleBroken'],
    where: { shard: 0, validator: 1 },
    message: /^log\/00000001\.log, byte \d+: commit in view \d+ breaks R3_prepared /,
    bend: (network) =>
      rewrite(network, 0, (record, validator) => {
        return validator === 1 &&
          record.kind === 'certificate' &&
          record.certificate.kind === 'prepare'
          ? null
          : record
      }),
  },
  'evidence that its accused did not sign': {
    code: 'falseEvidence',
    only: ['falseEvidence'],
    where: { shard: 0, validator: 0 },
    bend: (network) => accuse(network, 2),
  },
  'evidence that holds': {
    code: 'misbehaviour',
    only: ['misbehaviour'],
    where: { shard: 0, validator: 1 },
    bend: (network) => accuse(network, 1),
  },
})

/** Puts a SKIP in the place of a validator's own vote, or nothing. */
function changeVote(
  network: FixtureNetwork,
  of: { readonly validator: number; readonly kind: VoteKind; readonly view: number },
  to: 'skip' | null,
  shard = 0,
): void {
  rewrite(network, shard, (record, validator) => {
    const isMeant =
      record.kind === 'vote' && record.vote.kind === of.kind && record.vote.view === of.view
    if (!isMeant || validator !== of.validator) return record
    const skip = () => network.shard(shard).vote(validator, 'skip', of.view, ZERO_HASH)
    return to === null ? null : { kind: 'vote', vote: skip() }
  })
}

test('votes missing from a truncated log are not found as signatureUnwritten', async () => {
  const cut = await run(buildNetwork(), {
    damage: (written) => changeLog(written, 1, (bytes) => bytes.subarray(0, bytes.length / 2)),
  })
  assert.deepEqual(
    cut.findings.filter(({ code }) => code === 'signatureUnwritten'),
    [],
  )
})

test('a network with BLS passes, and its forged vote is found', async () => {
  const network = buildNetwork({ certificates: 'bls' })
  assert.deepEqual((await run(network)).findings, [])
  const shard = network.shard(0)
  shard.log(2, { kind: 'vote', vote: shard.vote(1, 'skip', 40, ZERO_HASH) })
  assert.equal((await run(network)).findings[0]?.code, 'voteForged')
})

test('the misbehaviour of a validator that is meant to be faulty is no finding', async () => {
  const network = buildNetwork()
  accuse(network, 1)
  const report = await run(network, { faulty: [{ shard: 0, validator: 1 }] })
  assert.deepEqual([report.findings, report.perShard[0]?.validators.length], [[], 3])
})
