import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_HASH } from '../../src/primitives/hash.ts'
import { encodePeerMessage, kindOfFrame } from '../../src/wire/peer-message.ts'
import { Neighbour } from '../consensus/neighbour.ts'

test('a frame says in its first bytes whether it is an import, the only one that other shards may send', () => {
  const bundle = new Neighbour(ZERO_HASH, 2).bundle({ count: 2 })
  assert.equal(kindOfFrame(encodePeerMessage({ kind: 'import', bundle })), 'import')
  assert.equal(
    kindOfFrame(encodePeerMessage({ kind: 'fetchImport', digest: ZERO_HASH })),
    'fetchImport',
  )
  assert.equal(kindOfFrame(new Uint8Array(1)), null)
})
