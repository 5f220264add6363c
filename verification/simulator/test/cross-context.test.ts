import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hashOfBytes, Random } from '@shardnet/protocol/primitives'
import {
  CrossContextSigner,
  FAR_EPOCH,
  type ForeignContext,
} from '../src/adversary/cross-context-signer.ts'
import { CommitteeFacts } from '../src/checkers/committee-facts.ts'
import { createGenesis } from '../src/world/genesis.ts'
import { drawWorldPlan } from '../src/world/world-plan.ts'

const plan = drawWorldPlan(5, { shards: 2, size: 4, isCryptoReal: false })
const seat = { shard: 0, validator: 1 }
const statement = {
  epoch: 3,
  kind: 'commit',
  view: 7,
  value: hashOfBytes(new Uint8Array(32).fill(1)),
} as const
const FAULT = 'the signature is not that of the signers'

test('what a quorum certifies in another epoch, or in the seats of another shard, proves nothing here', () => {
  const genesis = createGenesis(plan)
  const facts = new CommitteeFacts(genesis, 0)
  for (const place of ['epoch', 'shard'] satisfies ForeignContext[]) {
    const signer = new CrossContextSigner(genesis, seat)
    const certificate = signer.certificate(place, statement, new Random(1, place))
    assert.equal(facts.faultOf(certificate, statement.epoch), FAULT, place)
  }
})

test('a certificate for a far epoch is valid in that epoch, and one of another shard is not', () => {
  const genesis = createGenesis(plan)
  const facts = new CommitteeFacts(genesis, 0)
  const signer = new CrossContextSigner(genesis, seat)
  const random = new Random(1, 'far epoch')
  assert.equal(facts.faultOf(signer.certificate('epoch', statement, random), FAR_EPOCH), null)
  assert.equal(facts.faultOf(signer.certificate('shard', statement, random), FAR_EPOCH), FAULT)
})
