import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CheckQueue, type Unchecked } from '../../src/host/batches/check-queue.ts'
import type { ClientConnection } from '../../src/host/rpc/validator-api.ts'

const CAPACITY = { places: 2_048, placesMax: 8_192, placesChecked: 0 }

interface Client extends ClientConnection {
  isOpen: boolean
}

function client(): Client {
  return { isOpen: true, owner: 'host' }
}

function transactionOf(client: ClientConnection, bytes = 200): Unchecked {
  const listener = { onRefused: () => undefined, onAcknowledged: () => undefined }
  const submission = { client, bytes: new Uint8Array(0), count: 1, firstReference: 0, listener }
  return { submission, reference: 0, start: 0, end: bytes }
}

/**
 * Adds as many of a client's transactions as there is room for, and at most so many; returns how
 * many.
 */
function fill(queue: CheckQueue, client: ClientConnection, countMax: number, bytes = 200): number {
  let capacity = queue.capacityFor(client, CAPACITY)
  let count = 0
  for (; count < countMax && capacity > 0; count++, capacity -= Math.ceil(bytes / 1_024))
    queue.add(transactionOf(client, bytes))
  return count
}

/** Makes a client known: it brought a good transaction. */
function prove(queue: CheckQueue, client: ClientConnection): void {
  const transaction = transactionOf(client)
  queue.add(transaction)
  queue.takeStrange(10_000, 1e9)
  queue.settle(transaction, true)
}

test('with a queue full of five hundred others, a newcomer still gets in, and has its turn in the first round', () => {
  const queue = new CheckQueue()
  for (let i = 0; i < 500; i++) fill(queue, client(), 10_000)
  const newcomer = client()
  assert.ok(fill(queue, newcomer, 4) === 4)
  const taken = queue.takeStrange(512, 1e9)
  assert.ok(taken.some(({ submission }) => submission.client === newcomer))
})

test('a client has at most its part of the room, in bytes as well as in transactions', () => {
  const queue = new CheckQueue()
  assert.equal(
    fill(queue, client(), 10_000, 65_536),
    128,
    'the first may reach over, up to the maximum',
  )
  assert.equal(fill(queue, client(), 10_000, 65_536), 16)
  assert.equal(fill(queue, client(), 10_000), Math.ceil(2_048 / 3))
})

test('strangers get a thousand checks a second together, and take none from those who are known', () => {
  const queue = new CheckQueue()
  const known = client()
  prove(queue, known)
  const forgers = Array.from({ length: 50 }, client)
  let checked = 0
  for (let nowMs = 0; nowMs < 10_000; nowMs += 4) {
    for (const forger of forgers) fill(queue, forger, 100)
    fill(queue, known, 20)
    assert.equal(queue.takeKnown(2_048).length, 20)
    for (let i = 0; i < 20; i++) queue.settle(transactionOf(known), true)
    const taken = queue.takeStrange(256, nowMs)
    for (const transaction of taken) queue.settle(transaction, false)
    checked += taken.length
  }
  assert.ok(checked <= 2_048 + 10_000, `${checked} checks of forged signatures in 10 s`)
})

test('a client pays for each false signature with a true one, and cannot pay in advance', () => {
  const queue = new CheckQueue()
  const forger = client()
  const settle = (isGood: boolean, count: number): void => {
    for (let i = 0; i < count; i++) queue.settle(transactionOf(forger), isGood)
  }
  settle(true, 1_000)
  assert.equal(queue.isKnown(forger), true)
  settle(false, 100)
  settle(true, 99)
  assert.equal(queue.isKnown(forger), false)
  settle(true, 1)
  assert.equal(queue.isKnown(forger), true)
})

test('what strangers left behind is forgotten when they hung up', () => {
  const queue = new CheckQueue()
  for (let i = 0; i < 1_000; i++) {
    const passing = client()
    fill(queue, passing, 100)
    passing.isOpen = false
  }
  queue.takeStrange(0, 0)
  assert.equal(queue.waiting, 0)
})

/** A new connection sends all that fits, and becomes known by its first transaction. */
function fillAndProve(queue: CheckQueue, nowMs: number): Client {
  const newcomer = client()
  fill(queue, newcomer, 10_000)
  for (const first of queue.takeStrange(1, nowMs)) queue.settle(first, true)
  return newcomer
}

test('connections that become known one after the other do not each get the whole capacity', () => {
  const queue = new CheckQueue()
  for (let nowMs = 0; nowMs < 50; nowMs++) fillAndProve(queue, nowMs)
  assert.ok(queue.waiting < 4 * CAPACITY.placesMax, `${queue.waiting} transactions wait`)
  assert.equal(fill(queue, client(), 4), 4, 'a newcomer still gets in')
})

test('what known clients left behind is kept, but not in a queue that overflows', () => {
  const queue = new CheckQueue()
  for (let nowMs = 0; nowMs < 2; nowMs++) fillAndProve(queue, nowMs).isOpen = false
  assert.equal(queue.waiting, 2 * (CAPACITY.placesMax - 1))
  for (let nowMs = 2; nowMs < 50; nowMs++) fillAndProve(queue, nowMs).isOpen = false
  assert.ok(queue.waiting <= 3 * CAPACITY.placesMax, `${queue.waiting} transactions wait`)
})
