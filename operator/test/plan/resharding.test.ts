import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AttemptRecord } from '../../src/api/resharding.ts'
import { mergeConditions } from '../../src/plan/kubernetes/conditions.ts'
import { planHub } from '../../src/plan/testnet/hub-plan.ts'
import {
  NOTHING_OBSERVED,
  type ObservedGeneration,
  type ObservedShard,
  type ObservedTestnet,
  planTestnet,
} from '../../src/plan/index.ts'
import { buildReshardingStatus } from '../../src/plan/status/resharding-status.ts'
import {
  computeTestnetConditions,
  summariseTestnetState,
} from '../../src/plan/status/testnet-conditions.ts'
import { clustersOf, COMMITTING, hubSnapshot } from './hub-snapshot.ts'
import { carriedOut, testnetWith } from './model.ts'

const FIRST = carriedOut(planTestnet(testnetWith({}), NOTHING_OBSERVED), NOTHING_OBSERVED)
const THREE = testnetWith({ shards: 3 })
const BOTH = carriedOut(planTestnet(THREE, FIRST), FIRST, 0)
const RUNNING = { attempt: 1, state: 'running', atAgeMs: 0, revision: 0, timeouts: 0 } as const
const DECIDED = { ...RUNNING, state: 'decided' } as const

interface Changes {
  readonly old?: Partial<ObservedShard>
  readonly next?: Partial<ObservedShard>
  readonly attempt?: AttemptRecord
}

/** Two shards, and a successor of three that stands by. */
function observedWith({ old = {}, next = {}, attempt }: Changes): ObservedTestnet {
  const changes = [old, { standbyValidators: 4, ...next }]
  const generations = BOTH.generations.map((each, index): ObservedGeneration => {
    const shards = each.shards.map((set) => ({ ...set, ...changes[index] }))
    return { ...each, shards, attempt: index === 1 ? attempt : undefined }
  })
  return { ...BOTH, generations }
}

/** Each kind of action once for each generation, such as `removeShard 2`. */
function stepsOf(spec: object, observed: ObservedTestnet): readonly string[] {
  const steps = planTestnet(testnetWith(spec), observed).actions.map((action) => {
    const { generation } = 'shard' in action ? action.shard.network : action.network
    return `${action.kind} ${generation}`
  })
  return [...new Set(steps)]
}

test('no successor is made with epochs of one or two blocks, but a network with them has one', () => {
  for (const epochBlocks of [1, 2]) {
    const protocol = { epochBlocks }
    const short = carriedOut(
      planTestnet(testnetWith({ protocol }), NOTHING_OBSERVED),
      NOTHING_OBSERVED,
    )
    for (const observed of [FIRST, short]) {
      const { actions, resharding } = planTestnet(testnetWith({ shards: 3, protocol }), observed)
      assert.deepEqual([actions, resharding?.problem?.reason], [[], 'CannotReshard'])
      assert.match(
        resharding?.problem?.message ?? '',
        /spec.protocol.epochBlocks: expected at least 3/,
      )
    }
    assert.equal(planTestnet(testnetWith({ protocol }), short).resharding, null)
    assert.ok(
      stepsOf({ shards: 3, protocol: { epochBlocks: 3 } }, short).includes('createNetwork 2'),
    )
  }
})

test('each edit leads to the expected steps in each phase of a resharding', () => {
  const standby = observedWith({ next: { standbyValidators: 3 } })
  const draining = observedWith({ attempt: RUNNING })
  const starting = observedWith({ attempt: DECIDED, next: { readyValidators: 2 } })
  const started = observedWith({ attempt: DECIDED, next: { readyValidators: 3 } })
  const table = [
    [{ shards: 3 }, standby, []],
    [{ shards: 3 }, observedWith({}), ['recordAttempt 2']],
    [{ shards: 3 }, observedWith({ old: { readyValidators: 2 } }), []],
    [{ shards: 3, paused: true }, observedWith({}), []],
    [{ shards: 2 }, standby, ['removeShard 2']],
    [{ shards: 4 }, standby, ['removeShard 2']],
    [{ shards: 3 }, draining, ['requestDrain 1']],
    [{ shards: 2 }, draining, ['recordAttempt 2']],
    [{ shards: 4 }, draining, ['recordAttempt 2']],
    [{ shards: 2 }, starting, []],
    [{ shards: 2, image: 'next' }, starting, ['applyShard 1', 'applyShard 2']],
    [{ shards: 2 }, started, []],
    [{ shards: 4, reshard: 'Recreate' }, starting, ['createNetwork 3', 'applyShard 3']],
    [
      { shards: 3, ttl: '1h' },
      { ...draining, ageMs: 3_600_000 },
      ['removeShard 1', 'removeShard 2'],
    ],
    [{ shards: 3, idleAfter: '1m' }, { ...starting, idleMs: 3_600_000 }, []],
  ] as const
  for (const [row, [spec, observed, steps]] of table.entries())
    assert.deepEqual(stepsOf(spec, observed), steps, `row ${row}`)
})

test('a deleted record removes no ledger: neither during the drain nor afterwards', () => {
  const successor = { generation: 2, networkId: 'id-2', shards: 3 }
  const asked = observedWith({
    old: { drainRequest: { attempt: 1, successor, isCancelled: false } },
  })
  assert.deepEqual(stepsOf({ shards: 2 }, asked), ['requestDrain 1'])
  const left = { ...BOTH, generations: BOTH.generations.slice(1) }
  assert.deepEqual(stepsOf({ shards: 3 }, left), [])
})

test('a successor has the first generation’s accounts, and disks for those that validators report', () => {
  const four = planTestnet(testnetWith({ shards: 4 }), FIRST)
  assert.deepEqual(four.network.accounts, { shards: 2, perShard: 10_000, balance: '1000000' })
  assert.equal(four.disk.accounts.perShard, 5_000)
  const one = testnetWith({ shards: 1, storage: { size: '400Mi' } })
  const reasonsWith = (accounts: number) => {
    const generations = observedWith({ old: { accounts } }).generations.slice(0, 1)
    const snapshot = hubSnapshot({ ...FIRST, generations }, clustersOf(one))
    return planHub(one, snapshot).blockers.map(({ reason }) => reason)
  }
  assert.deepEqual(reasonsWith(10_000), [])
  assert.deepEqual(reasonsWith(1_000_000), ['DisksTooSmall'])
})

function statusOf(observed: ObservedTestnet, reason?: string) {
  const hub = planHub(THREE, hubSnapshot(observed, clustersOf(THREE)))
  const problem = {
    type: 'Degraded',
    status: 'True',
    reason: reason ?? '',
    message: 'Full.',
  } as const
  const conditions = mergeConditions([], reason === undefined ? [] : [problem], 1, 0)
  const [older = [], shards = []] = observed.generations.map((each, index) =>
    each.shards.map(({ plan, readyValidators }) => {
      const status = { readyValidators, conditions: [...(index === 1 ? conditions : COMMITTING)] }
      return { plan, status, isReported: true, ageMs: 0 }
    }),
  )
  const known = { clusters: [], networkId: 'id', image: 'image', before: {}, nowMs: 0 }
  const snapshot = { desired: THREE, hub, shards, older, ...known }
  const all = computeTestnetConditions(snapshot)
  return {
    state: summariseTestnetState(snapshot).state,
    holds: all.filter(({ status }) => status === 'True').map(({ type }) => type),
    message: all.find(({ type }) => type === 'Degraded')?.message,
  }
}

test('a successor without room leaves the old network serving, and says why', () => {
  assert.deepEqual(statusOf(observedWith({ next: { standbyValidators: 3 } }), 'Unschedulable'), {
    state: 'Degraded: Unschedulable (Resharding: standby 9/12)',
    holds: ['Available', 'Progressing', 'Degraded', 'Reconciling'],
    message: 'Shard 0 of generation 2 (and 2 more): Full. Generation 1 keeps the ledger meanwhile.',
  })
})

test('a drain that times out is repeated twice after a rest, and then only after an edit', () => {
  const after = (timeouts: number, ageMs: number, revision = 0): ObservedTestnet => {
    const attempt = { ...RUNNING, state: 'timedOut' as const, timeouts, shards: [1] }
    return { ...observedWith({ attempt }), ageMs, revision }
  }
  assert.deepEqual(stepsOf({ shards: 3 }, after(2, 29_000)), [])
  assert.deepEqual(stepsOf({ shards: 3 }, after(2, 30_000)), ['recordAttempt 2'])
  assert.deepEqual(stepsOf({ shards: 3 }, after(3, 600_000)), [])
  assert.deepEqual(stepsOf({ shards: 3 }, after(3, 1, 1)), ['recordAttempt 2'])
  const { state, holds, message } = statusOf(after(3, 600_000))
  assert.equal(state, 'Degraded: DrainTimedOut (Resharding: standby 12/12)')
  assert.deepEqual(holds, ['Available', 'Progressing', 'Degraded', 'Stalled'])
  assert.match(message ?? '', /waiting for shard 1\. That happened 3 times/)
  assert.ok(!statusOf(after(1, 0)).holds.includes('Stalled'))
})

test('an operator that was away during the pause reports the result once it has recorded the decision', () => {
  const old = {
    drain: { attempt: 1, round: 'decided', successor: 'id-2', stoppedAtMs: 1_000 },
  } as const
  const inherited = { accounts: 1, cells: 0, balance: '1', resumedAtMs: 3_000 }
  const lastAfter = (attempt: AttemptRecord) => {
    const observed = observedWith({ old, next: { readyValidators: 4 }, attempt })
    const hub = planHub(THREE, hubSnapshot(observed, clustersOf(THREE)))
    assert.equal(hub.plan.serving.generation, 2)
    const serving = hub.plan.shards.map((plan) => {
      return { plan, status: { inherited }, isReported: true, ageMs: 0 }
    })
    return buildReshardingStatus({ hub, stoppedAtMs: attempt.stoppedAtMs }, serving).lastResharding
  }
  assert.equal(lastAfter(RUNNING), undefined)
  assert.equal(lastAfter({ ...DECIDED, stoppedAtMs: 1_000 })?.pause, '2.0s')
})

test('clients move once every new shard has a block, while the predecessor stays for the pods', () => {
  const resumed = observedWith({ next: { hasResumed: true }, attempt: DECIDED })
  const { serving, resharding, actions } = planTestnet(THREE, resumed)
  assert.deepEqual([serving.generation, resharding?.phase, actions], [2, 'starting', []])
  assert.equal(statusOf(resumed).state, 'Resharding: starting 0/12')
  const generations = resumed.generations.map((each) => {
    const shards = each.shards.map((set) => ({ ...set, hasResumed: set.plan.shard < 2 }))
    return { ...each, shards }
  })
  assert.equal(planTestnet(THREE, { ...resumed, generations }).serving.generation, 1)
})
