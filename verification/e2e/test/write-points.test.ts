import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ApiCall } from '../cluster/api-proxy/api-call.ts'
import { holdAt, killAt, killPoints, nameOf, writesOf } from '../operator/write-points.ts'

const call = (verb: ApiCall['verb'], resource: string, rest: Partial<ApiCall> = {}): ApiCall => ({
  verb,
  group: '',
  resource,
  subresource: '',
  namespace: 'one',
  name: 'demo',
  ...rest,
})

const lifecycle = [
  call('create', 'leases'),
  call('update', 'leases'),
  call('list', 'pods'),
  call('apply', 'secrets'),
  call('apply', 'shards', { subresource: 'status' }),
  call('apply', 'shards', { subresource: 'status' }),
  call('apply', 'secrets', { namespace: 'two' }),
]

test('kill points lie before and after each write of a lifecycle, except lease renewals', () => {
  assert.deepEqual(killPoints(lifecycle).map(nameOf), [
    'before create leases demo',
    'after create leases demo',
    'before apply secrets demo',
    'after apply secrets demo',
    'before apply shards demo status',
    'after apply shards demo status',
    'before apply secrets demo (2)',
    'after apply secrets demo (2)',
  ])
  assert.equal(writesOf(lifecycle).length, 4)
})

test('killAt kills once, just before the named write', () => {
  let kills = 0
  const { onCall } = killAt({ label: 'apply secrets demo (2)', when: 'before' }, () => kills++)
  const actions = [...lifecycle, ...lifecycle].map((each) => onCall?.(each).kind)
  assert.deepEqual(
    actions.flatMap((action, index) => (action === 'cutBefore' ? index : [])),
    [6],
  )
  assert.equal(kills, 1)
})

test('holdAt holds only the named write, and reports the status of its response', () => {
  const calls: number[] = []
  const { onCall, onAnswered } = holdAt('apply secrets demo', Promise.resolve(), {
    onHeld: () => calls.push(0),
    onAnswered: (status) => calls.push(status),
  })
  const actions = lifecycle.map((each) => onCall?.(each).kind)
  for (const each of lifecycle) onAnswered?.(each, each.namespace === 'one' ? 409 : 200)
  assert.deepEqual(
    actions.flatMap((action, index) => (action === 'hold' ? index : [])),
    [3],
  )
  assert.deepEqual(calls, [0, 409])
})
