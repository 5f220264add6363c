/**
 * Runs a plan's world and its successors beside one RPC node, which outlasts them. In some plans
 * the RPC node first follows another ledger, which is then discarded.
 *
 * The plan's validators have their usual fault phase, and the checkers watch them. The RPC node is
 * the product's `Core` and `ChainService`s on simulated ports, with faults of its own. Two clients
 * compare its answers with what the validators executed. In the last world its faults end, and it
 * has to recover (I38 in verification/docs/testing.md).
 */
import { must, Random } from '@shardnet/protocol/primitives'
import type { TestnetDescription } from '@shardnet/rpc-node/description'
import { createWorld } from '../adversary/byzantine-world.ts'
import { successionOf, sumOf } from '../reshard/generations.ts'
import type { Predecessor } from '../world/predecessor.ts'
import type { RpcFault, RpcNodePlan } from '../world/rpc-node-plan.ts'
import type { RunResult } from '../world/run-result.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import type { World } from '../world/world.ts'
import { EthereumClient, RPC_INVARIANT } from './ethereum-client.ts'
import { Generation } from './generation.ts'
import { PaymentClient } from './payment-client.ts'
import { RpcDisk } from './rpc-disk.ts'
import { RpcNetwork } from './rpc-network.ts'
import { type RpcMachine, RpcProcess } from './rpc-process.ts'
import { Task, Timeline } from './timeline.ts'

const PROBE_MS = 400
const WAIT_MS_MAX = 600_000
/** A predecessor runs for so long after its decision, in which headers prove its last blocks. */
const AFTER_DECISION_MS = 3_000
const CALM_MS = 2_000
const LOSING = new Set<RpcFault>(['RPC node loses a folder', 'RPC node has a damaged file'])
const SEGMENT_BYTES_AMPLE = 2 ** 20

type Print = ((line: string, atMs: number) => void) | null

/** Runs a plan that has an RPC node. The result covers all its worlds. */
export async function runWithRpcNode(first: WorldPlan, print: Print = null): Promise<RunResult> {
  const run = new RpcNodeRun(first, print)
  const onRejection = (error: unknown) => run.onDefect(error)
  process.on('unhandledRejection', onRejection)
  try {
    return await run.perform()
  } finally {
    process.off('unhandledRejection', onRejection)
  }
}

class RpcNodeRun implements RpcMachine {
  readonly plan: RpcNodePlan
  readonly timeline = new Timeline()
  readonly disk: RpcDisk
  readonly network: RpcNetwork
  readonly archived = new Set<Generation>()
  description: TestnetDescription = describe([])
  readonly #first: WorldPlan
  readonly #print: Print
  readonly #random: Random
  readonly #generations: Generation[] = []
  readonly #ethereum: EthereumClient
  readonly #payments: PaymentClient
  readonly #faults = new Task(this.timeline)
  #process: RpcProcess | null = null
  #total: RunResult | null = null

  constructor(first: WorldPlan, print: Print) {
    const randomOf = (label: string) => new Random(first.seed, `RPC node: ${label}`)
    this.plan = must(first.rpcNode, 'the world has an RPC node')
    this.disk = new RpcDisk(randomOf('disk'))
    this.network = new RpcNetwork(randomOf('network'))
    this.#first = first
    this.#print = print
    this.#random = randomOf('clients')
    this.#ethereum = new EthereumClient(this.timeline, this.#random)
    this.#payments = new PaymentClient(this.timeline, this.#random, this.#generations)
  }

  async perform(): Promise<RunResult> {
    const { timeline } = this
    let plan: WorldPlan = this.#first
    let predecessor: Predecessor | null = null
    if (this.plan.discardedMs > 0) {
      const { reshard: _, ...rest } = plan
      this.#enter({ ...rest, seed: plan.seed + 1, faults: new Map() }, null).start()
      await timeline.runFor(this.plan.discardedMs)
      if (this.#leave().violation !== null) return must(this.#total, 'a world has ended')
    }
    for (;;) {
      const world = this.#enter(plan, predecessor)
      const injector = world.start()
      await timeline.runFor(plan.faultPhaseMs, () => world.resharding?.isFaultPhaseOver() === true)
      injector.stop()
      world.heal()
      await (world.resharding === null ? this.#demandRest(world) : this.#reshard(world))
      const total = this.#leave()
      if (total.violation !== null || world.resharding === null) return total
      const next = successionOf(world)
      if ('invariant' in next) return { ...total, violation: next }
      ;({ plan, predecessor } = next)
    }
  }

  onDefect(error: unknown): void {
    const text = error instanceof Error ? error.stack?.split('\n', 3).join(' ') : String(error)
    this.timeline.world.checkers.verdict.report('own assertion', `RPC node: ${text}`)
  }

  #enter(plan: WorldPlan, predecessor: Predecessor | null): World {
    const { timeline } = this
    const print = this.#print
    const world = createWorld(plan, print && ((line) => print(line, timeline.nowMs)), predecessor)
    const before = predecessor && must(this.#generations.at(-1), 'a successor has a predecessor')
    const generation = new Generation(world, this.#generations.length + 1, before)
    timeline.enter(world)
    if (this.#generations.push(generation) === 1) this.#begin()
    this.#run(before === null ? [generation] : [before, generation])
    if (before !== null) this.#removeLater(before)
    for (const machine of world.machines.flat())
      machine.forward = (transfer) =>
        this.#process === null ? transfer : this.#payments.forward(this.#process, transfer)
    if (world.contracts !== null)
      world.contracts.sendElsewhere = (call) =>
        this.#process !== null &&
        !this.#random.chance(this.plan.directShare) &&
        this.#ethereum.send(this.#process, call)
    return world
  }

  #leave(): RunResult {
    const result = this.timeline.world.result()
    const total = this.#total && sumOf(this.#total, result, this.#generations.length)
    return (this.#total = { ...(total ?? result), seed: this.#first.seed })
  }

  #begin(): void {
    this.#process = new RpcProcess(this)
    new Task(this.timeline).every(PROBE_MS, () => {
      const { checkers, queue } = this.timeline.world
      checkers.meters.onTime(queue.nowMs)
      if (this.#process === null) return
      this.#ethereum.probe(this.#process)
      this.#payments.probe(this.#process)
    })
    for (const fault of this.plan.faults) this.#schedule(fault, new Random(this.#first.seed, fault))
  }

  #run(generations: readonly Generation[]): void {
    this.network.running = generations
    this.description = describe(generations)
  }

  /** Removes a predecessor when the RPC node says that it has all of it, or after a time. */
  #removeLater(predecessor: Generation): void {
    const task = new Task(this.timeline)
    const untilMs = task.nowMs() + this.plan.predecessorMs
    const heads = headsOf(predecessor.world)
    task.every(PROBE_MS, () => {
      const { verdict } = this.timeline.world.checkers
      const core = this.#process?.core
      const hasAll = (core?.generation ?? 0) > predecessor.known.generation
      if (!hasAll && task.nowMs() < untilMs) return
      for (const { index, head } of hasAll ? (core?.chains.rows() ?? []) : [])
        verdict.check((head?.number ?? 0) >= (heads[index] ?? 0), RPC_INVARIANT.answers, () => {
          return `it lets a predecessor go without block ${heads[index]} of chain ${index}`
        })
      this.#count(
        `predecessor removed ${hasAll ? 'when it was no longer needed' : 'after its time'}`,
      )
      this.#run(this.network.running.filter((each) => each !== predecessor))
      task.end()
    })
  }

  async #reshard(world: World): Promise<void> {
    const { drains, verdict } = world.checkers
    const resharding = must(world.resharding, 'the world reshards')
    resharding.owner.pursue('decided')
    await this.timeline.runFor(WAIT_MS_MAX, () => drains.isDecided)
    await this.timeline.runFor(AFTER_DECISION_MS)
    if (verdict.isClean) resharding.finish(new Set())
  }

  async #demandRest(world: World): Promise<void> {
    const { timeline, plan, disk, network } = this
    const { verdict, agreement } = world.checkers
    this.#faults.end()
    disk.isFull = network.isCutOff = network.isStarved = false
    const rpcNode = (this.#process ??= new RpcProcess(this))
    await timeline.runFor(CALM_MS)
    world.endLoad()
    await timeline.runFor(CALM_MS)
    const heights = world.machines.map((_, shard) => agreement.heightOf(shard))
    const heads = headsOf(world)
    const mayLose =
      plan.segmentBytes < SEGMENT_BYTES_AMPLE || plan.faults.some((it) => LOSING.has(it))
    let unmet: string | null = 'it has not been asked'
    for (let waitedMs = 0; unmet !== null && verdict.isClean; waitedMs += CALM_MS) {
      if (waitedMs > WAIT_MS_MAX)
        verdict.report(RPC_INVARIANT.outcomes, `${unmet}, long after the faults`)
      await timeline.runFor(CALM_MS)
      if (rpcNode.task.pausedMs > 0) continue
      unmet =
        this.#ethereum.unmet(rpcNode, heads) ??
        (await this.#payments.unmet(rpcNode, heights, mayLose))
    }
    for (const { gap } of rpcNode.core?.chains.rows() ?? []) if (gap !== null) this.#count('gap')
    world.counts.add('RPC node: history set aside', disk.setAside)
    // Without the genesis of a generation, it cannot know whether an older ledger was discarded.
    const missed = this.#generations.filter((generation) => !this.archived.has(generation))
    const setAsideMax = disk.damages + missed.length * heads.length
    verdict.check(disk.setAside <= setAsideMax, 'I25 disk', () => {
      return `the RPC node keeps ${disk.setAside} old histories, and may keep ${setAsideMax}`
    })
  }

  #schedule(fault: RpcFault, random: Random): void {
    this.#faults.later(random.exponential(this.plan.pauseMs), () => {
      const lastsMs = random.exponential(this.plan.lastsMs)
      this.timeline.world.trace.line(() => `${fault} for ${Math.round(lastsMs)} ms`)
      this.timeline.world.counts.add(fault)
      const end = this.#inject(fault, lastsMs, random)
      this.#faults.later(lastsMs, () => {
        end()
        this.#schedule(fault, random)
      })
    })
  }

  /** Begins a fault, and returns the function that ends it. */
  #inject(fault: RpcFault, lastsMs: number, random: Random): () => unknown {
    const { disk, network } = this
    const kill = (then: () => void) => {
      this.#process?.task.end()
      this.#process = null
      then()
      return () => (this.#process ??= new RpcProcess(this))
    }
    switch (fault) {
      case 'RPC node killed':
        return kill(() => {})
      case 'RPC node loses its power':
        return kill(() => disk.cutPower())
      case 'RPC node loses a folder':
        return kill(() => (random.chance(0.2) ? this.archived.clear() : disk.loseFolder()))
      case 'RPC node has a damaged file':
        if (random.chance(0.5)) return kill(() => disk.damage())
        disk.damage()
        return () => {}
      case 'RPC node has a full disk':
        disk.isFull = true
        return () => (disk.isFull = false)
      case 'RPC node paused':
        this.#process?.task.suspend(lastsMs)
        return () => {}
      case 'RPC node cut off':
        network.isCutOff = true
        return () => (network.isCutOff = false)
      case 'RPC node meets starved validators':
        network.isStarved = true
        return () => (network.isStarved = false)
    }
  }

  #count(name: string): void {
    this.timeline.world.counts.add(`RPC node: ${name}`)
  }
}

/** The description of a testnet in which the last of these generations serves. */
function describe(generations: readonly Generation[]): TestnetDescription {
  const networks = generations.map(({ description }) => description)
  const serving = networks.at(-1)?.generation ?? null
  return { name: 'simulated', corsOrigins: [], serving, networks, faults: [], resharding: null }
}

/** The number of each chain's newest block. */
function headsOf({ checkers }: World): number[] {
  return checkers.chains.models.map(({ blocks }) => blocks.length - 1)
}
