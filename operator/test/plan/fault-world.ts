import { Fault, Testnet } from '../../src/api/index.ts'
import { FaultStatus, type FaultReport } from '../../src/api/fault-status.ts'
import { mergeConditions } from '../../src/plan/kubernetes/conditions.ts'
import { planAfterFaultAction, planFaultAction } from '../../src/plan/faults/fault-actions.ts'
import { type FaultStep, targetName } from '../../src/plan/faults/fault-plan.ts'
import { type FaultedTestnet, planHubFault } from '../../src/plan/faults/hub-fault.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import { type ShardPlan, planShardSets } from '../../src/plan/network/shard-plan.ts'

export const CREATED = Date.parse('2026-01-01T00:00:00Z')
const apiVersion = 'shardnet.dev/v1alpha1'

/** Three shards of seven validators in some clusters. */
export function testnetIn(spread: string, clusters: readonly string[]): Testnet {
  const placement = { spread, clusters: clusters.map((name) => ({ name })) }
  const spec = { shards: 3, validatorsPerShard: 7, placement }
  return Testnet.parse({ apiVersion, kind: 'Testnet', metadata: { name: 'demo' }, spec })
}

/**
 * The plans of a hub and of its members at work on one Fault, with a clock that is turned by hand.
 */
export class FaultWorld {
  readonly fault: Fault
  readonly sets: readonly ShardPlan[]
  testnet: FaultedTestnet | null
  status: FaultStatus = {}
  nowMs = CREATED
  isLoadOver = false
  proposers = ['0/6', '1/0', '2/3']
  /** Clusters that the hub does not reach, clusters without an operator, and deaf validators. */
  readonly unreachable = new Set<string>()
  readonly unstaffed = new Set<string>()
  readonly deaf = new Set<string>()
  /** By how much the members' clocks are ahead of the hub's. */
  aheadMs = 0
  /** What was done to each validator. */
  readonly done = new Map<string, FaultStep>()
  readonly #copies = new Map<string, FaultStatus>()

  constructor(testnet: Testnet, spec: object) {
    const fault = { metadata: { name: 'f' }, spec: { testnet: 'demo', ...spec } }
    this.fault = Fault.parse({ apiVersion, kind: 'Fault', ...fault })
    const network = planFreshNetwork(testnet, 1)
    this.sets = planShardSets(testnet, network)
    const { placement } = testnet.spec
    this.testnet = { uid: 'one', createdMs: CREATED, generation: 1, network, placement }
  }

  /** State, reason and message. */
  get said(): string {
    const [condition] = this.status.conditions ?? []
    return `${this.status.state}, ${condition?.reason}: ${condition?.message}`
  }

  /** Lets everybody act at so many seconds after the Fault's creation. */
  at(seconds: number): this {
    this.nowMs = CREATED + seconds * 1_000
    for (let round = 0; round < 2; round++) {
      this.#hub()
      for (const name of this.#copies.keys()) if (!this.unstaffed.has(name)) this.#member(name)
    }
    this.#hub()
    return this
  }

  #hub(proposers: readonly string[] | null = null): void {
    const { fault, status, nowMs, testnet, isLoadOver } = this
    const step = planHubFault({
      fault,
      status,
      nowMs,
      testnet,
      isLoadOver,
      proposers,
      createdMs: CREATED,
      seenIn: (name) => {
        if (this.unreachable.has(name)) return { kind: 'unreachable' }
        const copy = this.#copies.get(name)
        return copy === undefined ? { kind: 'notHanded' } : { kind: 'handed', report: copy.local }
      },
    })
    if (step.kind === 'askProposers') this.#hub(this.proposers)
    if (step.kind !== 'report') return
    const conditions = mergeConditions([], [step.condition], 1, nowMs)
    this.status = FaultStatus.parse({ ...step.status, conditions })
    for (const { name, state } of this.status.clusters ?? []) {
      if (state === 'Ended' || this.unreachable.has(name)) continue
      this.#copies.set(name, { ...this.#copies.get(name), order: this.status.order })
    }
  }

  /** Each turn is a new leader's: it knows only the status. */
  #member(name: string): void {
    const { fault } = this
    const nowMs = this.nowMs + this.aheadMs
    const status = this.#copies.get(name) ?? {}
    const parts = this.sets.filter(({ cluster }) => (cluster ?? '') === name)
    const known = { fault, status, nowMs, parts, isDeleted: false, hasFinalizer: true }
    const action = planFaultAction(known)
    if (!('work' in action)) return
    const tried = action.kind === 'inject' ? action.work.steps.map(({ step }) => step) : []
    const hit = tried.filter(({ target }) => !this.deaf.has(targetName(target)))
    for (const step of hit) this.done.set(targetName(step.target), step)
    const outcome = {
      hit: new Set(hit.map(({ target }) => targetName(target))),
      firstHitMs: hit.length > 0 ? nowMs : undefined,
      failures: hit.length < tried.length ? ['no answer'] : [],
      misses: [],
      ...(action.kind === 'undo' ? { undoneMs: nowMs } : {}),
    }
    const local: FaultReport = planAfterFaultAction(action, outcome, nowMs).report
    this.#copies.set(name, { ...status, local })
  }
}
