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

test('an object that was restored with its managers keeps them', () => {
  const applied = { manager: 'hub', operation: 'Apply', fieldsV1: spec }
  assert.equal(transferSpecFields([applied, creator], 'hub'), null)
})
