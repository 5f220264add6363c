import assert from 'node:assert/strict'
import { test } from 'node:test'
import { transferSpecFields } from '../../src/client/managed-fields.ts'

const spec = { 'f:spec': { 'f:suspend': {} } }
const labels = { 'f:metadata': { 'f:labels': {} } }
const creator = { manager: 'velero', operation: 'Update', fieldsV1: { ...labels, ...spec } }
const scaler = { manager: 'kubectl', operation: 'Update', subresource: 'scale', fieldsV1: spec }

test('the spec of a restored object goes to the manager that applies it, and its labels stay', () => {
  assert.deepEqual(transferSpecFields([scaler, creator], 'hub'), [
    scaler,
    { ...creator, fieldsV1: labels },
    { manager: 'hub', operation: 'Apply', fieldsV1: spec },
  ])
})

test('a creator that shares the spec with the managers of the original gives it up', () => {
  const shard = { 'f:spec': { 'f:shard': {} } }
  const applied = { manager: 'hub', operation: 'Apply', fieldsV1: { ...labels, ...shard } }
  assert.deepEqual(transferSpecFields([applied, creator], 'hub'), [
    { ...creator, fieldsV1: labels },
    { ...applied, fieldsV1: { ...labels, 'f:spec': { 'f:shard': {}, 'f:suspend': {} } } },
  ])
  assert.equal(transferSpecFields([applied, scaler], 'hub'), null)
})
