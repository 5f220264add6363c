import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LoneVoter } from '../src/adversary/lone-voter.ts'

const SCENARIOS = process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 1_000 : 50_000

test('a replica obeys the proved rules whatever all other members sign', () => {
  let count = 0
  for (let seed = 1; seed <= SCENARIOS; seed++) {
    const { verdict, votes } = new LoneVoter(seed).run()
    assert.deepEqual(verdict.violations, [], `seed ${seed}`)
    count += votes.count
  }
  assert(count > 3 * SCENARIOS, `only ${count} votes`)
})
