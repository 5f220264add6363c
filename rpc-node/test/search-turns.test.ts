import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { SearchTurns } from '../src/search-turns.ts'

const connectionOf = (owner: string) => ({ owner, isOpen: true })

test('a search does not wait for the many connections of another address', async (t) => {
  // The scheduler's timers do not keep the process alive.
  const alive = setInterval(() => {}, 1_000)
  t.after(() => clearInterval(alive))
  const turns = new SearchTurns()
  const begun: string[] = []
  const owners = [...Array<string>(100).fill('flooder'), 'honest']
  await Promise.all(
    owners.map((owner) => turns.run(connectionOf(owner), () => setImmediate(begun.push(owner)))),
  )
  assert.equal(begun.length, owners.length)
  assert.ok(begun.indexOf('honest') <= 2, `${begun.indexOf('honest')} searches came first`)
})

test('a closed connection loses its search, and a failure ends only its own', async () => {
  const turns = new SearchTurns()
  const slow = Promise.withResolvers<string>()
  const first = turns.run(connectionOf('a'), () => slow.promise)
  const leaving = connectionOf('a')
  const dropped = turns.run(leaving, () => Promise.resolve('found'))
  leaving.isOpen = false
  const last = turns.run(connectionOf('a'), () => Promise.resolve('found'))
  assert.equal(await dropped, null)
  slow.reject(new Error('the search failed'))
  await assert.rejects(first, /the search failed/)
  assert.equal(await last, 'found')
})

test('an address leaves the thread free for as long as its search took', async () => {
  const turns = new SearchTurns()
  // Waiting takes no processor time, like a thread that the machine does not run.
  const stall = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
    return Promise.resolve(performance.now())
  }
  const [endedMs, begunMs] = await Promise.all([
    turns.run(connectionOf('a'), stall),
    turns.run(connectionOf('a'), () => Promise.resolve(performance.now())),
  ])
  assert.ok(Number(begunMs) - Number(endedMs) >= 95)
})
