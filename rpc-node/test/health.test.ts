import assert from 'node:assert/strict'
import { test } from 'node:test'
import { answerWith } from '@shardnet/node/answers'
import { updatePollHistory, type Reply } from '@shardnet/node/observe'
import type { FaultDescription } from '../src/description.ts'
import { type HealthContext, judgeFollowedShard, judgeTestnetHealth } from '../src/follow/health.ts'

const NOW = 1_000_000
const REPLIES: Readonly<Record<string, Reply>> = { r: answerWith(), x: 'refused', s: 'silent' }

function fault(action: FaultDescription['action'], validators: number[], leftMs = 9_000) {
  const targets = validators.map((validator) => ({ shard: 0, validator }))
  const times = { startedAtMs: NOW - 1_000, endsAtMs: NOW + leftMs }
  return { faults: [{ id: 'f4', action, text: action, targets, ...times }] }
}

/** One shard, with a letter of `REPLIES` for each member, and the age of its last block. */
function judge(
  letters: string,
  ageMs: number | null,
  given: Partial<HealthContext> = {},
  chains: Parameters<typeof judgeTestnetHealth>[1] = [],
): string {
  const names = ['0/0', '0/1', '0/2', '0/3']
  const polled = names.flatMap((name, at) => {
    const reply = REPLIES[letters[at] ?? '']
    return reply === undefined ? [] : [[name, updatePollHistory(undefined, reply, NOW)] as const]
  })
  const histories = new Map(polled)
  const around = { faults: [], resharding: null, nowMs: NOW, sinceMs: 0, histories, ...given }
  const confirmedAtMs = ageMs === null ? undefined : NOW - ageMs
  const verdict = judgeFollowedShard({ shard: 0, names, confirmedAtMs, wasStarved: false }, around)
  const { state, sentence } = judgeTestnetHealth([verdict], chains, around)
  return `${state}: ${sentence}`
}

test('the page counts confirmed blocks, active faults and a resharding beside its polls', () => {
  const paused = { resharding: { shards: 4, isPaused: true, message: 'Shards drain.' } }
  const cases: readonly (readonly [string, RegExp])[] = [
    [judge('????', 500), /^Available: Every shard commits blocks\.$/],
    [judge('ssss', 500), /^Degraded: Every shard commits/],
    [judge('ssss', 20_000), /^Unknown: Shard 0: No validator answers/],
    [judge('rrrx', 500, fault('kill', [3])), /^Degraded: .*f4 \(kill\) affects 0\/3 .* in 9 s\.$/],
    [judge('rrrr', 500, fault('kill', [3], -1)), /^Available/],
    [judge('rrss', 500, fault('kill', [2, 3])), /^Unavailable: Shard 0: 2 of 4 .* needs 3/],
    [judge('rrrr', 500, fault('pause', [2, 3])), /^Unavailable: Shard 0: 2 of 4 .* needs 3/],
    [judge('rrrs', 500, fault('pause', [3])), /Validator 0\/3 is paused\./],
    [judge('xxxx', null, { sinceMs: NOW - 1_000 }), /^Starting/],
    [judge('xxxx', null), /^Unavailable/],
    [judge('rrrr', 500, paused), /^Resharding: Resharding to 4 shards; transactions wait\./],
  ]
  for (const [text, expected] of cases) assert.match(text, expected)
})

test('a chain that is still opening is no failure, unless that lasts', () => {
  const opening = [{ index: 0, head: null, failure: 'it is starting' }]
  assert.match(judge('rrrr', 100, { sinceMs: NOW - 2_000 }, opening), /^Starting/)
  assert.match(judge('rrrr', 100, { sinceMs: NOW - 60_000 }, opening), /^Degraded/)
})
