import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FaultDescription } from '../src/description.ts'
import {
  type Circumstances,
  type SeenShard,
  shardHealthOf,
  testnetHealthOf,
} from '../src/follow/health.ts'
import { historyAfter, type PolledStatus, type StatusHistory } from '../src/follow/steady-status.ts'

const NOW = 1_000_000
const STATUSES: Readonly<Record<string, PolledStatus | undefined>> = {
  r: { kind: 'answered', notReady: null, disk: 'ample' },
  f: { kind: 'answered', notReady: null, disk: 'full' },
  n: { kind: 'answered', notReady: 'too few peers', disk: 'ample' },
  w: { kind: 'answered', notReady: null, disk: 'ample', cpuWait: 0.82 },
  l: { kind: 'answered', notReady: 'executing: 70 blocks behind', disk: 'ample' },
  x: { kind: 'unreachable' },
  s: { kind: 'silent' },
  '?': undefined,
}

/** Shard 1, with a letter of `STATUSES` for each member and the age of its last block. */
function shard(letters: string, ageMs: number | null = 500, index = 1): SeenShard {
  const members = letters.split('').map((letter, validator) => {
    return { id: { shard: index, validator }, status: STATUSES[letter] }
  })
  const activity =
    ageMs === null ? undefined : { height: 7, riseTimesMs: [NOW - ageMs], blocks: [] }
  return { shard: index, members, activity }
}

function fault(action: FaultDescription['action'], validators: number[], leftMs = 540_000) {
  const targets = validators.map((validator) => ({ shard: 1, validator }))
  const times = { startedAtMs: NOW - 1_000, endsAtMs: NOW + leftMs }
  return { faults: [{ id: 'f4', action, text: action, targets, ...times }] }
}

function judge(seen: SeenShard, given: Partial<Circumstances> = {}): string {
  const usual = { faults: [], resharding: null, nowMs: NOW, sinceMs: 0, stallAfterMs: 15_000 }
  const around = { ...usual, ...given }
  const shards = [shard('rrrr', 500, 0), seen].map((each) => shardHealthOf(each, around))
  const { state, sentence } = testnetHealthOf(shards, around)
  return `${state}: ${sentence}`
}

test('the testnet has the state of its worst shard, and says only what was seen', () => {
  const paused = { resharding: { shards: 4, isPaused: true, message: 'Shards drain.' } }
  const cases: readonly (readonly [string, RegExp])[] = [
    [judge(shard('rrrr')), /^Available: Every shard commits, with 8 of 8 validators ready\.$/],
    [judge(shard('rrrx')), /^Degraded: .* 7 of 8 validators ready\.$/],
    [judge(shard('rrrx'), fault('kill', [3])), /^Degraded: .*\(fault f4, 9 min left\)\.$/],
    [judge(shard('rrrr'), fault('kill', [3], -1)), /^Available/],
    [
      judge(shard('nnxx')),
      /^Unavailable: Shard 1 has no quorum: 2 of its 4 validators are down, and it needs 3/,
    ],
    [
      judge(shard('rrss'), fault('pause', [2, 3])),
      /^Unavailable: .* 2 of its 4 .* down, .*\(fault f4/,
    ],
    [judge(shard('rrrr'), fault('partition', [0, 1])), /^Unavailable: .* 2 of its 4 .* cut off/],
    [judge(shard('rrrr'), fault('partition', [0, 1, 2])), /^Degraded/],
    [judge(shard('rrrr', 20_000)), /^Unavailable: Shard 1 has stalled: .* no block for 20 s\.$/],
    [judge(shard('rrrf')), /^Degraded/],
    [judge(shard('rrff')), /^Unavailable: .* lack of disk space\.$/],
    [judge(shard('rrss')), /^Degraded: Every shard commits, with 6 of 8/],
    [judge(shard('ssss')), /^Degraded: Every shard commits, with 4 of 8/],
    [judge(shard('ssss', 20_000)), /^Unknown: Too few validators of shard 1 answer/],
    [judge(shard('wwww', 20_000)), /^Available/],
    [judge(shard('wwww', 50_000)), /^Unavailable: .* short of CPU: .* 80 % of the time\.$/],
    [judge(shard('rr??')), /^Available: Every shard commits\.$/],
    [judge(shard('rr?x')), /^Degraded: .* 6 of 8 validators ready and no answer from 1/],
    [judge(shard('xxxx', null), { sinceMs: NOW - 1_000 }), /^Starting: No block of shard 1/],
    [judge(shard('xxxx', null)), /^Unavailable/],
    [judge(shard('rrrr'), paused), /^Resharding: Resharding to 4 shards; transactions wait\./],
  ]
  for (const [text, expected] of cases) assert.match(text, expected)
})

test('validators that were not asked yet are not counted as unready', () => {
  const around = { faults: [], resharding: null, nowMs: NOW, sinceMs: 0, stallAfterMs: 15_000 }
  assert.deepEqual(testnetHealthOf([shardHealthOf(shard('????'), around)], around), {
    state: 'Available',
    sentence: 'Every shard commits.',
  })
})

/** The first letter of the state after each poll, 3 s apart, that three members answer alike. */
function statesAfter(polls: string, given: Partial<Circumstances> = {}): string {
  let history: StatusHistory | undefined
  const states = polls.split('').map((letter, index) => {
    history = historyAfter(history, STATUSES[letter] ?? assert.fail(letter), 3_000 * index)
    const seen = shard('rrrr')
    const members = seen.members.map((each, at) =>
      at === 0 ? each : { ...each, status: history?.status },
    )
    return judge({ ...seen, members }, given)[0]
  })
  return states.join('')
}

test('validators that are briefly late or lag do not change the state, and dead ones do at once', () => {
  // A is Available, D is Degraded, and U is Unavailable.
  assert.equal(statesAfter('srssrllrslr'), 'AAAAAAAAAAA')
  assert.equal(statesAfter('rsssr'), 'AAADA')
  assert.equal(statesAfter('rxlnlr'), 'AUUUUA')
  assert.equal(statesAfter('rn'), 'AU')
  assert.equal(statesAfter('rs', fault('kill', [1, 2, 3])), 'DU')
})

test('starved validators get more time, and then stay degraded until they have CPU again', () => {
  assert.equal(statesAfter('wsssssswswr'), 'AAAAAAAAAAA')
  assert.equal(statesAfter('wssssssswswr'), 'AAAAAAADDDDA')
})
