import assert from 'node:assert/strict'
import { test } from 'node:test'
import { expectedExitOf, ExpectedExits, type ReportedExits } from '../src/testnet/expected-exits.ts'
import type { FaultClass } from '../src/faults/schedule.ts'

const KILLED = 'signal SIGKILL'
const FULL = 'ENOSPC: no space left on device (exit code 1)'

function reported(seat: string, restarts: number, lastEnd: string | null): ReportedExits {
  const [shard = 0, validator = 0] = seat.split('/').map(Number)
  return { name: seat, shard, validator, restarts, lastEnd }
}

/** Opens what a step of shard 0 with victim 2 orders. */
function open(orders: ExpectedExits, fault: FaultClass): () => void {
  const order = expectedExitOf({ shard: 0, fault, victim: 2, lengthMs: 800, draws: [0, 0] })
  return orders.open(order ?? assert.fail(`${fault} orders no end`))
}

function poll(orders: ExpectedExits, ...all: readonly ReportedExits[]): readonly string[] {
  return orders.poll()(all)
}

test('a kill that a step caused is expected, a second one is not', () => {
  const orders = new ExpectedExits()
  open(orders, 'kill')
  assert.deepEqual(poll(orders, reported('0/2', 1, KILLED)), [])
  assert.deepEqual(poll(orders, reported('0/2', 1, KILLED)), [])
  assert.deepEqual(poll(orders, reported('0/2', 2, KILLED)), [
    '0/2 was killed, and no step caused it',
  ])
})

test('a kill without a step, or of another validator than its step hits, is unexpected', () => {
  const orders = new ExpectedExits()
  assert.deepEqual(poll(orders, reported('1/0', 1, KILLED)), [
    '1/0 was killed, and no step caused it',
  ])
  open(orders, 'tearTail')
  for (const seat of ['0/1', '1/2'])
    assert.deepEqual(poll(orders, reported(seat, 1, KILLED)), [
      `${seat} was killed, and no step caused it`,
    ])
})

test('the proposer may be any member of the shard, but only one; killAll hits each once', () => {
  const one = new ExpectedExits()
  open(one, 'killProposer')
  assert.deepEqual(poll(one, reported('0/3', 1, KILLED)), [])
  assert.equal(poll(one, reported('0/1', 1, KILLED)).length, 1)
  const all = new ExpectedExits()
  open(all, 'killAll')
  const everybody = ['0/0', '0/1', '1/0', '1/1']
  assert.deepEqual(poll(all, ...everybody.map((seat) => reported(seat, 1, KILLED))), [])
  assert.equal(poll(all, ...everybody.map((seat) => reported(seat, 2, KILLED))).length, 4)
})

test('steps that only cut off, slow or pause expect no exit', () => {
  for (const fault of ['pause', 'partition', 'delay', 'loss', 'bandwidth'] as const)
    assert.equal(
      expectedExitOf({ shard: 0, fault, victim: 2, lengthMs: 800, draws: [0, 0] }),
      null,
      fault,
    )
})

test('a validator exits by itself only with the message of its step, as often as it is started', () => {
  const orders = new ExpectedExits()
  open(orders, 'fillDisk')
  assert.deepEqual(poll(orders, reported('0/2', 3, FULL)), [])
  assert.deepEqual(poll(orders, reported('0/2', 4, 'exit code 7')), [
    '0/2 exited by itself: exit code 7',
  ])
  assert.deepEqual(poll(orders, reported('0/1', 1, FULL)), [`0/1 exited by itself: ${FULL}`])
})

test('an exit that a later one hides between two polls must be expected too', () => {
  const orders = new ExpectedExits()
  open(orders, 'kill')
  assert.deepEqual(poll(orders, reported('0/2', 2, KILLED)), [
    '0/2 exited for an unknown reason, and no step caused it',
  ])
  assert.equal(poll(new ExpectedExits(), reported('0/0', 1, null)).length, 1)
})

test('an expected exit expires with the first poll that begins after its step has ended', () => {
  const orders = new ExpectedExits()
  const release = open(orders, 'kill')
  const begunBefore = orders.poll()
  release()
  assert.deepEqual(begunBefore([]), [])
  assert.deepEqual(poll(orders, reported('0/2', 1, KILLED)), [])
  const unused = open(orders, 'kill')
  unused()
  assert.deepEqual(poll(orders), [])
  assert.equal(poll(orders, reported('0/2', 2, KILLED)).length, 1)
})

test('a failed poll loses nothing: the next one sees the exits and closes the expectations', () => {
  const orders = new ExpectedExits()
  open(orders, 'kill')()
  orders.poll()
  assert.deepEqual(poll(orders, reported('0/2', 1, KILLED), reported('0/1', 1, KILLED)), [
    '0/1 was killed, and no step caused it',
  ])
})
