import { answerWith } from '@shardnet/node/answers'
import {
  type History,
  updatePollHistory,
  type Reply,
  formatStateSummary,
} from '@shardnet/node/observe'
import {
  buildValidatorMarks,
  judgeFollowedShard,
  judgeTestnetHealth,
} from '@shardnet/rpc-node/health'
import { FaultPlan, Testnet } from '../../src/api/index.ts'
import { ShardStatus, TestnetStatus } from '../../src/api/testnet-status.ts'
import { judgeLocalHealth, createValidatorHealthJudge } from '../../src/local/health.ts'
import { mergeConditions } from '../../src/plan/kubernetes/conditions.ts'
import { planHub } from '../../src/plan/testnet/hub-plan.ts'
import { NOTHING_OBSERVED } from '../../src/plan/index.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import type { PodProblem } from '../../src/plan/kubernetes/pod-problem.ts'
import type { RecoveryPhase } from '../../src/plan/shard/recovery.ts'
import { toShardObject } from '../../src/plan/network/shard-object.ts'
import {
  type ShardPlan,
  planShardSets,
  listShardValidators,
} from '../../src/plan/network/shard-plan.ts'
import { ShardLinks } from '../../src/plan/shard/shard-links.ts'
import { NO_FIGURES } from '../../src/plan/shard/shard-snapshot.ts'
import { buildShardStatus } from '../../src/plan/shard/shard-status.ts'
import { computeTestnetConditions } from '../../src/plan/status/testnet-conditions.ts'
import { computeTestnetStatus } from '../../src/plan/status/testnet-status.ts'
import { healthy, nameOf, SEATS } from '../local/healthy-observation.ts'
import { clustersOf, hubSnapshot } from './hub-snapshot.ts'

/** What each state of a validator means: its pod is ready, it answers, it follows its shard. */
export const VALIDATOR_STATES = {
  up: { isReady: true, answers: true, follows: true },
  down: { isReady: false, answers: false, follows: false },
  /** On a node that died, before Kubernetes notices. */
  dead: { isReady: true, answers: false, follows: false },
  cutOff: { isReady: true, answers: true, follows: false },
  unconnected: { isReady: false, answers: true, follows: false },
  /** On a node that lost its API server. */
  unlisted: { isReady: false, answers: true, follows: true },
} as const
export type ValidatorState = keyof typeof VALIDATOR_STATES

/** How things really are. Validators and causes are those of shard 1; shard 0 is healthy. */
export interface Situation {
  readonly validators?: readonly ValidatorState[]
  readonly podProblem?: PodProblem['reason'] | undefined
  readonly podCommand?: string
  readonly recovery?: RecoveryPhase['reason'] | undefined
  readonly isRollingOut?: boolean
  /** The StatefulSet was changed, and its status is still that of before. */
  readonly isSetUnseen?: boolean
  readonly isLowOnDisk?: boolean
  readonly isStarved?: boolean
  /** Its links are so slow that a block takes 30 s, and view timeouts have grown to 25 s. */
  readonly isSlow?: boolean
  readonly hasFault?: boolean
  /** Clusters whose operator is away, and whose API server is. */
  readonly withoutOperator?: readonly string[]
  readonly unreachable?: readonly string[]
  /** Directions in which no connection opens, such as `ab` from cluster a to cluster b. */
  readonly blocked?: readonly string[]
  /** Whether the RPC node, in cluster a, cannot connect to shard 1. */
  readonly isRpcNodeBlocked?: boolean
}

export const CLUSTERS = ['a', 'b', 'c', 'd'] as const
const ROUND_MS = 10_000
const QUORUM = 3
/** How long DNS gives out the former address of a validator that has returned. */
const DNS_MS = 30_000

/** Two shards of four, observed by the pure halves of members, hub, `status` and page. */
export class OutageWorld {
  status: TestnetStatus = {}
  readonly shards = new Map<ShardPlan, ShardStatus>()
  readonly #desired: Testnet
  /** By validator, of which 4 to 7 are shard 1: its polls, and when it executed its last block. */
  readonly #histories: History[] = []
  readonly #blockTimesMs = SEATS.map(() => 0)
  readonly #silentAtMs = SEATS.map(() => Number.NEGATIVE_INFINITY)
  readonly #failingSinceMs = new Map<string, number>()
  readonly #links = new Map<ShardPlan, ShardLinks>()
  #situation: Situation = {}
  #nowMs = 0

  /** Under `Shards`, shard 1 is in cluster b. */
  constructor(spread: 'Shards' | 'Validators') {
    const clusters = CLUSTERS.slice(0, spread === 'Shards' ? 2 : 4).map((name) => ({ name }))
    this.#desired = Testnet.parse({
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'Testnet',
      metadata: { name: 'demo' },
      spec: { shards: 2, placement: { spread, clusters } },
    })
    for (const plan of planShardSets(this.#desired, planFreshNetwork(this.#desired, 1)))
      this.shards.set(plan, {})
  }

  /** Lets a situation last; by default long enough for every timer. */
  live(situation: Situation, seconds = 100): this {
    for (let round = 0; round < (seconds * 1_000) / ROUND_MS; round++) {
      this.#nowMs += ROUND_MS
      this.#situation = situation
      for (const seat of SEATS)
        if (seat >= 4 && !stateOf(situation, seat % 4).answers) this.#silentAtMs[seat] = this.#nowMs
      for (const seat of SEATS) {
        const reply = this.#replyOf(seat, seat < 4 ? {} : situation)
        this.#histories[seat] = updatePollHistory(this.#histories[seat], reply, this.#nowMs)
      }
      for (const plan of this.shards.keys())
        if (situation.withoutOperator?.includes(plan.cluster ?? '') !== true)
          this.#observe(plan, plan.shard === 1 ? situation : {})
      this.#summarise(situation)
    }
    return this
  }

  /** What `shardnet status` prints of the same validators on one machine, after its one poll. */
  get local() {
    const seen = healthy()
    const validators = seen.status.validators.map((each, seat) => {
      const isDown = this.#histories[seat]?.reply === 'refused'
      return { ...each, upAtMs: 0, state: isDown ? 'waiting' : 'running' } as const
    })
    const polled = this.#histories.map(({ reply }, seat) => {
      return [nameOf(seat), updatePollHistory(undefined, reply, this.#nowMs)] as const
    })
    const faults = this.#faults().map(({ id, action, endsAtMs }) => {
      const fault = FaultPlan.parse({ action, selector: { shards: [1] } })
      const times = { startsAtMs: 0, appliedAtMs: 0, endsAtMs, endedAtMs: null }
      return { id, state: 'active' as const, fault, targets: ['v4', 'v5'], ...times, notes: [] }
    })
    const status = { ...seen.status, validators, faults }
    const observed = { ...seen, status, histories: new Map(polled), nowMs: this.#nowMs }
    const states = validators.map(createValidatorHealthJudge(observed))
    const marks = states.map((state) => (state === 'waiting' ? 'down' : state))
    return { state: judgeLocalHealth(observed).summary, marks }
  }

  /** What the RPC node's page shows of them. */
  get page() {
    const names = SEATS.map((seat) => `${seat >> 2}/${seat % 4}`)
    const histories = new Map(this.#histories.map((history, seat) => [names[seat] ?? '', history]))
    const around = {
      faults: this.#faults(),
      resharding: null,
      histories,
      nowMs: this.#nowMs,
      sinceMs: 0,
    }
    const shards = [0, 1].map((shard) => {
      const confirmedAtMs = Math.max(...this.#blockTimesMs.slice(4 * shard, 4 * shard + 4))
      const seen = { shard, names: names.slice(4 * shard, 4 * shard + 4), wasStarved: false }
      return judgeFollowedShard({ ...seen, confirmedAtMs }, around)
    })
    const marks = shards
      .flatMap((each) => buildValidatorMarks(each, around))
      .map(({ state }) => state)
    return { state: formatStateSummary(judgeTestnetHealth(shards, [], around)), marks }
  }

  #faults() {
    const targets = [0, 1].map((validator) => ({ shard: 1, validator }))
    const cut = { id: 'cut', action: 'partition', text: '', startedAtMs: 0 } as const
    return this.#situation.hasFault ? [{ ...cut, targets, endsAtMs: 3_600_000 }] : []
  }

  #replyOf(seat: number, situation: Situation): Reply {
    const { isReady, answers, follows } = stateOf(situation, seat % 4)
    const isDue = !situation.isSlow || this.#nowMs % 30_000 === 0
    if (follows && commits(situation) && isDue) this.#blockTimesMs[seat] = this.#nowMs
    const unreachable = this.#survey(seat)
    if (!answers) return isReady ? 'silent' : 'refused'
    return answerWith({
      shard: seat >> 2,
      quietMs: this.#nowMs - (this.#blockTimesMs[seat] ?? 0),
      disk: situation.isLowOnDisk ? 'low' : 'ample',
      cpuWait: situation.isStarved ? 0.8 : 0,
      timeoutMs: situation.isSlow ? 25_000 : 2_000,
      unreachable,
    })
  }

  #findCluster(seat: number): string {
    const plan = [...this.shards.keys()].find(
      (each) =>
        each.shard === seat >> 2 && listShardValidators(each).some((v) => v.validator === seat % 4),
    )
    return plan?.cluster ?? ''
  }

  /** The peers that a validator fails to connect to: those that are silent or behind a cut. */
  #survey(seat: number) {
    return SEATS.flatMap((peer) => {
      const key = `${seat} ${peer}`
      const direction = `${this.#findCluster(seat)}${this.#findCluster(peer)}`
      const isSilent = this.#nowMs - (this.#silentAtMs[peer] ?? 0) <= DNS_MS
      if (peer === seat || !(isSilent || this.#situation.blocked?.includes(direction))) {
        this.#failingSinceMs.delete(key)
        return []
      }
      const sinceMs = this.#failingSinceMs.get(key) ?? this.#nowMs
      this.#failingSinceMs.set(key, sinceMs)
      const address = `${this.#findCluster(peer)}:${peer}`
      return [{ shard: peer >> 2, validator: peer % 4, address, forMs: this.#nowMs - sinceMs }]
    })
  }

  #observe(plan: ShardPlan, situation: Situation): void {
    const { podProblem, recovery, isRollingOut = false, isSetUnseen = false } = situation
    const { podCommand: command } = situation
    const details = command === undefined ? { message: 'Why.' } : { message: '', command }
    const here = listShardValidators(plan)
    const ready = here.filter(({ validator }) => stateOf(situation, validator).isReady).length
    const members = here.map(({ name, validator }) => {
      return { name, history: this.#histories[4 * plan.shard + validator] }
    })
    const before = this.shards.get(plan) ?? {}
    const wasAnswered = members.some(({ history }) => history?.last !== undefined)
    const polls = { atMs: this.#nowMs, members, wasAnswered, podsSinceMs: 0 }
    // A StatefulSet does not count a pod that is gone or going as updated.
    const updated = isRollingOut ? 0 : ready
    const tracker = this.#links.get(plan) ?? new ShardLinks()
    this.#links.set(plan, tracker)
    const shard = toShardObject(plan)
    const snapshot = {
      shard,
      before,
      polls,
      links: tracker.report({ shard, before }, members, new Set(), this.#nowMs),
      exposedValidators: [],
      isDraining: false,
      defaultImage: 'image',
      set: { ready, updated, isCurrent: !isSetUnseen, revision: isRollingOut ? 'new' : 'old' },
      podProblem: podProblem === undefined ? null : { reason: podProblem, ...details },
      remoteCluster: plan.cluster === 'a' ? undefined : (plan.cluster ?? undefined),
      recovery: recovery === undefined ? null : { reason: recovery, note: 'Who.' },
      figures: { ...NO_FIGURES, height: 600, epochStartHeight: 0, committedPerSecond: 5 },
    }
    const budget = { isCurrent: true, healthy: ready }
    const status = buildShardStatus(snapshot, budget, { generation: 1, nowMs: this.#nowMs })
    this.shards.set(plan, ShardStatus.parse(status))
  }

  #summarise({ unreachable = [], isRpcNodeBlocked = false }: Situation): void {
    const desired = this.#desired
    const reports = [...this.shards].map(([plan, status]) => {
      return { plan, status, readyValidators: status.readyValidators ?? 0 }
    })
    const generations = [
      { network: planFreshNetwork(desired, 1), networkId: 'id', shards: reports },
    ]
    const clusters = clustersOf(desired, unreachable)
    const missed = [0, 1, 2, 3].map((validator) => ({ shard: 1, validator, address: 'b:80' }))
    const report = { serving: 1, generation: 1, isFollowing: true, chains: [], unreachable: missed }
    const snapshot = {
      hubCluster: 'a',
      rpcReport: isRpcNodeBlocked ? report : undefined,
      desired,
      networkId: 'id',
      image: 'image',
      before: this.status,
      nowMs: this.#nowMs,
      hub: planHub(desired, hubSnapshot({ ...NOTHING_OBSERVED, generations }, clusters)),
      shards: reports.map((each) => ({ ...each, isReported: true, ageMs: this.#nowMs })),
      clusters: clusters.map((each) => ({ ...each, pricePerHour: null })),
      faults: this.#faults().map(({ id, action, endsAtMs }) => ({
        name: id,
        action,
        endMs: endsAtMs,
      })),
    }
    const before = this.status.conditions ?? []
    const conditions = mergeConditions(before, computeTestnetConditions(snapshot), 1, this.#nowMs)
    this.status = TestnetStatus.parse({ ...computeTestnetStatus(snapshot), conditions })
  }
}

function stateOf({ validators = [] }: Situation, index: number) {
  return VALIDATOR_STATES[validators[index] ?? 'up']
}

/** Whether shard 1 really commits. */
export function commits(situation: Situation): boolean {
  return [0, 1, 2, 3].filter((index) => stateOf(situation, index).follows).length >= QUORUM
}
