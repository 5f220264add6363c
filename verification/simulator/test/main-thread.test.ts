import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EventQueue } from '@shardnet/protocol/memory'
import { MainThread } from '../src/world/main-thread.ts'

function threadAt(): {
  queue: EventQueue
  thread: MainThread
  ran: string[]
  hold: (name: string, costMs: number) => void
} {
  const queue = new EventQueue()
  const thread = new MainThread(queue)
  const ran: string[] = []
  const hold = (name: string, costMs: number): void =>
    thread.hold(() => {
      ran.push(`${name} at ${queue.nowMs}`)
      thread.compute(costMs)
    })
  return { queue, thread, ran, hold }
}

test('events that arrive while the main thread is busy run afterwards, one at a time', () => {
  const { queue, thread, ran, hold } = threadAt()
  thread.compute(10)
  assert.equal(thread.isFree, false)
  hold('first', 5)
  hold('second', 1)
  while (queue.runNext(100));
  assert.deepEqual(ran, ['first at 10', 'second at 15'])
  assert.equal(thread.isFree, false)
  queue.at(1, () => {})
  queue.runNext(100)
  assert.equal(thread.isFree, true)
})

test('a pause outlasts what is computed, and the end of a process drops what waits', () => {
  const { queue, thread, ran, hold } = threadAt()
  thread.compute(10)
  thread.pause()
  hold('first', 5)
  hold('second', 1)
  while (queue.runNext(100));
  assert.deepEqual(ran, [])
  queue.at(20, () => thread.resume())
  queue.runNext(100)
  assert.deepEqual(ran, ['first at 20'])
  thread.end()
  while (queue.runNext(100));
  assert.deepEqual(ran, ['first at 20'])
})
