import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '../../src/primitives/errors.ts'
import { Cluster } from './cluster.ts'

test('a remembered verdict holds for one signature, key and message', () => {
  const { crypto, committee } = new Cluster(4, 1).machine(0).replica.parameters
  const keyOf = (member: number) => must(committee.members[member], 'a member').peerKey
  const message = new Uint8Array(32)
  const signature = crypto.signPeer(message)
  for (const forgery of [
    () => crypto.verifyPeer(keyOf(0), message, signature.with(0, (signature[0] ?? 0) ^ 1)),
    () => crypto.verifyPeer(keyOf(1), message, signature),
    () => crypto.verifyPeer(keyOf(0), message.with(0, 1), signature),
  ]) {
    assert.ok(crypto.verifyPeer(keyOf(0), message, signature))
    assert.ok(!forgery())
  }
})
