import { stallAfterMsOf } from '@shardnet/client/genesis'
import { Testnet } from '../../src/api/index.ts'
import { ShardStatus, TestnetStatus } from '../../src/api/testnet-status.ts'
import { type CommitWatch, commitWatchAfter } from '../../src/plan/shard/commit-watch.ts'
import { mergeConditions } from '../../src/plan/kubernetes/conditions.ts'
import { planHub } from '../../src/plan/testnet/hub-plan.ts'
import { NOTHING_OBSERVED } from '../../src/plan/index.ts'
import { networkPlanOf } from '../../src/plan/network/network-plan.ts'
import type { PodProblem } from '../../src/plan/kubernetes/pod-problem.ts'
import type { RecoveryPhase } from '../../src/plan/shard/recovery.ts'
import { shardObject } from '../../src/plan/network/shard-object.ts'
import { type ShardPlan, shardPlansOf, validatorsOf } from '../../src/plan/network/shard-plan.ts'
import { NO_FIGURES } from '../../src/plan/shard/shard-snapshot.ts'
import { shardReport } from '../../src/plan/shard/shard-status.ts'
import { testnetConditions } from '../../src/plan/status/testnet-conditions.ts'
import { testnetStatus } from '../../src/plan/status/testnet-status.ts'
import { clustersOf, hubSnapshot } from './hub-snapshot.ts'

/** What each state of a validator means: its pod is ready, it answers, it follows its shard. */
export const VALIDATOR_STATES = {
  up: { isReady: true, answers: true, follows: true },
  down: { isReady: false, answers: false, follows: false },
  /** On a node that died, before Kubernetes notices. */
  dead: { isReady: true, answers: false, follows: false },
  cutOff: { isReady: true, answers: true, follows: false },
  /** On a node that lost its API server. */
  unlisted: { isReady: false, answers: true, follows: true },
} as const
export type ValidatorState = keyof typeof VALIDATOR_STATES

/** How things really are. Validators and causes are those of shard 1; shard 0 is healthy. */
export interface Situation {
  readonly validators?: readonly ValidatorState[]
  readonly podProblem?: PodProblem['reason'] | undefined
  readonly recovery?: RecoveryPhase['reason'] | undefined
  readonly isRollingOut?: boolean
  /** The StatefulSet was changed, and its status is still that of before. */
  readonly isSetUnseen?: boolean
  readonly isLowOnDisk?: boolean
  readonly isStarved?: boolean
  readonly hasFault?: boolean
  /** Clusters whose operator is away, and whose API server is. */
  readonly withoutOperator?: readonly string[]
  readonly unreachable?: readonly string[]
}

export const CLUSTERS = ['a', 'b', 'c', 'd'] as const
const ROUND_MS = 10_000
const QUORUM = 3

/** Two shards of four, observed by the pure halves of their members and hub. */
export class OutageWorld {
  status: TestnetStatus = {}
  readonly shards = new Map<ShardPlan, ShardStatus>()
  readonly #desired: Testnet
  readonly #watches = new Map<ShardPlan, CommitWatch>()
  readonly #heights = [0, 1].map(() => [0, 0, 0, 0])
  #nowMs = 0

  /** Under `Shards`, shard 1 is in cluster b. */
  constructor(spread: 'Shards' | 'Validators') {
    const clusters = CLUSTERS.slice(0, spread === 'Shards' ? 2 : 4).map((name) => ({ name }))
    this.#desired = Testnet.parse({
      ...{ apiVersion: 'shardnet.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'demo' } },
      spec: { shards: 2, placement: { spread, clusters } },
    })
    for (const plan of shardPlansOf(this.#desired, networkPlanOf(this.#desired, 1)))
      this.shards.set(plan, {})
  }

  /** Lets a situation last; by default long enough for every timer. */
  live(situation: Situation, seconds = 100): this {
    for (let round = 0; round < (seconds * 1_000) / ROUND_MS; round++) {
      this.#nowMs += ROUND_MS
      for (const [shard, heights] of this.#heights.entries()) {
        const next = Math.max(...heights) + (commits(shard === 1 ? situation : {}) ? 10 : 0)
        for (const index of heights.keys())
          if (stateOf(shard === 1 ? situation : {}, index).follows) heights[index] = next
      }
      for (const plan of this.shards.keys())
        if (situation.withoutOperator?.includes(plan.cluster ?? '') !== true)
          this.#observe(plan, plan.shard === 1 ? situation : {})
      this.#summarise(situation)
    }
    return this
  }

  #observe(plan: ShardPlan, situation: Situation): void {
    const { podProblem, recovery, isRollingOut = false, isSetUnseen = false } = situation
    const here = validatorsOf(plan).map((each) => ({
      ...each,
      ...stateOf(situation, each.validator),
    }))
    const ready = here.filter(({ isReady }) => isReady).length
    const heights = this.#heights[plan.shard] ?? []
    const of = new Map(
      here.map(({ name, answers, validator }) => [
        name,
        answers ? (heights[validator] ?? 0) : null,
      ]),
    )
    const before = this.shards.get(plan) ?? {}
    const lowOnDisk = situation.isLowOnDisk ? [...of.keys()] : []
    const watch = commitWatchAfter(
      this.#watches.get(plan) ?? null,
      { atMs: this.#nowMs, of, ready, lowOnDisk, cpuWaits: [situation.isStarved ? 0.8 : 0] },
      stallAfterMsOf(plan.network.protocol, 4),
    )
    this.#watches.set(plan, watch)
    // A StatefulSet does not count a pod that is gone or going as updated.
    const updated = isRollingOut ? 0 : ready
    const snapshot = {
      ...{ shard: shardObject(plan), before, commits: watch },
      ...{ gateways: [], isDraining: false, defaultImage: 'image' },
      set: { ready, updated, isCurrent: !isSetUnseen, revision: isRollingOut ? 'new' : 'old' },
      podProblem: podProblem === undefined ? null : { reason: podProblem, message: 'Why.' },
      recovery: recovery === undefined ? null : { reason: recovery, note: 'Who.' },
      figures: { ...NO_FIGURES, height: 600, epochStartHeight: 0, committedPerSecond: 5 },
    }
    const budget = { isCurrent: true, healthy: ready }
    const status = shardReport(snapshot, budget, { generation: 1, nowMs: this.#nowMs })
    this.shards.set(plan, ShardStatus.parse(status))
  }

  #summarise({ unreachable = [], hasFault = false }: Situation): void {
    const desired = this.#desired
    const reports = [...this.shards].map(([plan, status]) => {
      return { plan, status, readyValidators: status.readyValidators ?? 0 }
    })
    const generations = [{ network: networkPlanOf(desired, 1), networkId: 'id', shards: reports }]
    const clusters = clustersOf(desired, unreachable)
    const snapshot = {
      ...{ desired, networkId: 'id', image: 'image', before: this.status, nowMs: this.#nowMs },
      hub: planHub(desired, hubSnapshot({ ...NOTHING_OBSERVED, generations }, clusters)),
      shards: reports.map((each) => ({ ...each, isReported: true, ageMs: this.#nowMs })),
      clusters: clusters.map((each) => ({ ...each, pricePerHour: null })),
      faults: hasFault ? [{ name: 'cut', action: 'partition', endMs: 3_600_000 }] : [],
    }
    const before = this.status.conditions ?? []
    const conditions = mergeConditions(before, testnetConditions(snapshot), 1, this.#nowMs)
    this.status = TestnetStatus.parse({ ...testnetStatus(snapshot), conditions })
  }
}

function stateOf({ validators = [] }: Situation, index: number) {
  return VALIDATOR_STATES[validators[index] ?? 'up']
}

/** Whether shard 1 really commits. */
export function commits(situation: Situation): boolean {
  return [0, 1, 2, 3].filter((index) => stateOf(situation, index).follows).length >= QUORUM
}
