import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { deriveRateLimitKey } from '../../src/host/common/connection-limit.ts'
import { FairSlots } from '../../src/runtime/fair-slots.ts'

interface Guest {
  readonly name: string
}

function filled(countMax: number, owners: readonly string[]) {
  const lost: string[] = []
  const places = new FairSlots<Guest>(countMax, ({ name }) => lost.push(name))
  const guests = owners.map((owner, at) => ({ name: `${owner}${at}` }))
  guests.forEach((guest, at) => places.take(guest, owners[at] ?? ''))
  return { places, guests, lost }
}

test('a new holder evicts the longest idle holder of the owner with the most slots', () => {
  const { places, guests, lost } = filled(5, ['x', 'y', 'y', 'y', 'z'])
  const [, first] = guests
  assert.ok(first)
  places.touch(first)
  places.take({ name: 'new' }, 'w')
  assert.deepEqual(lost, ['y2'])
  places.take({ name: 'newer' }, 'y')
  assert.deepEqual(lost, ['y2', 'y3'], 'its own owner pays when it has most')
})

test('the slots never exceed their limit, and the newest holder always gets one', async () => {
  const steps = fc.array(
    fc.record({
      owner: fc.constantFrom('a', 'b', 'c'),
      act: fc.constantFrom('take', 'touch', 'leave'),
    }),
  )
  await fc.assert(
    fc.property(steps, fc.integer({ min: 1, max: 5 }), (all, countMax) => {
      const places = new FairSlots<Guest>(countMax, () => undefined)
      let latest: Guest = { name: '' }
      for (const { owner, act } of all) {
        if (act === 'take') {
          latest = { name: owner }
          places.take(latest, owner)
          assert.ok(places.holders().includes(latest))
        } else if (act === 'touch') places.touch(latest)
        else places.leave(latest)
        assert.ok(places.size <= countMax)
      }
    }),
  )
})

test('all IPv6 addresses of one /64 prefix have the same owner', () => {
  assert.equal(deriveRateLimitKey('::ffff:10.1.2.3'), '10.1.2.3')
  assert.equal(deriveRateLimitKey('10.1.2.3'), '10.1.2.3')
  assert.equal(
    deriveRateLimitKey('2001:db8:1:2:3:4:5:6'),
    deriveRateLimitKey('2001:db8:1:2:ffff::1'),
  )
  assert.equal(deriveRateLimitKey('2001:db8::1'), deriveRateLimitKey('2001:db8:0:0:1::'))
  assert.notEqual(deriveRateLimitKey('2001::1:5:6:7:8'), deriveRateLimitKey('2001::2:5:6:7:8'))
  assert.notEqual(deriveRateLimitKey('2001:db8:1:2::1'), deriveRateLimitKey('2001:db8:1:3::1'))
})
