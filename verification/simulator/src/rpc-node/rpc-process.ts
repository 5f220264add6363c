import type { EvmParameters } from '@shardnet/protocol/evm'
import { must } from '@shardnet/protocol/primitives'
import { ChainService } from '@shardnet/rpc-node/chain-service'
import type { ChainGroup } from '@shardnet/rpc-node/chains'
import { Core } from '@shardnet/rpc-node/core'
import type { TestnetDescription } from '@shardnet/rpc-node/description'
import { type KnownNetworks, TICK_MS } from '@shardnet/rpc-node/ports'
import { Segments } from '@shardnet/rpc-node/segments'
import type { RpcNodePlan } from '../world/rpc-node-plan.ts'
import type { Generation } from './generation.ts'
import type { RpcDisk } from './rpc-disk.ts'
import type { RpcNetwork } from './rpc-network.ts'
import { Task, type Timeline } from './timeline.ts'

/** What outlasts the processes of an RPC node. */
export interface RpcMachine {
  readonly plan: RpcNodePlan
  readonly timeline: Timeline
  readonly disk: RpcDisk
  readonly network: RpcNetwork
  /** The generations whose genesis is in its archive. */
  readonly archived: Set<Generation>
  readonly description: TestnetDescription
}

/** The service of one chain in a thread of its own. */
export interface ChainTask extends ChainGroup {
  readonly task: Task
  readonly service: ChainService
  /** The generation that served when it started. */
  readonly generation: number
  /** By address, the lowest head that each honest validator has named to it. */
  readonly lowestHeads: Map<string, number>
}

/** The answer to a call of Ethereum's JSON-RPC. */
export type Answer = Awaited<ReturnType<ChainService['call']>>

/** One incarnation of the RPC node: its own `Core` and `ChainService`s on simulated ports. */
export class RpcProcess {
  readonly task: Task
  /** Null until its index is open. */
  core: Core<ChainTask> | null = null
  /** The generations that ran when it last read the description. */
  #running: readonly Generation[] = []
  readonly #machine: RpcMachine

  constructor(machine: RpcMachine) {
    this.#machine = machine
    this.task = new Task(machine.timeline)
    this.task.defer(() => void this.#start())
  }

  /** The generation that the RPC node serves. */
  get serving(): Generation | undefined {
    const generation = this.core?.networks.serving?.description.generation
    return this.#running.find(({ known }) => known.generation === generation)
  }

  /** The thread of a chain, if the RPC node would pass it a request now. */
  chainAt(index: number): ChainTask | null {
    const found = this.task.pausedMs > 0 ? undefined : this.core?.chains.findGroup(index)
    return found !== undefined && 'group' in found ? found.group : null
  }

  async #start(): Promise<void> {
    const { task } = this
    const machine = this.#machine
    const { network, archived, plan } = machine
    const ports = { ...this.#portsOf(task), validators: network.portOf(task, () => {}) }
    const core = new Core(await Segments.open(ports, plan.segmentBytes), {
      ...ports,
      archive: archiveOf(archived),
      startChains: (evm) =>
        Array.from({ length: evm.chains }, (_, at) => this.#startChain(evm, at)),
      onBlock: () => {},
      problemOf: () => null,
    })
    this.core = core
    task.every(TICK_MS, () => {
      const { description } = machine
      this.#running = [...network.running]
      core.tick(description)
      for (const each of network.running) if (network.reaches(each)) archived.add(each)
    })
  }

  #portsOf(task: Task) {
    const { disk, timeline } = this.#machine
    const log = (line: string) => timeline.world.trace.line(() => `RPC node: ${line}`)
    return { clock: task, disk: disk.portOf(task), log }
  }

  #onHead(chain: ChainTask, { known }: Generation, address: string, head: number): void {
    const { lowestHeads } = chain
    // What a predecessor says is true, but older than the start.
    if (known.generation >= chain.generation)
      lowestHeads.set(address, Math.min(lowestHeads.get(address) ?? head, head))
  }

  #startChain(parameters: EvmParameters, index: number): ChainTask {
    const { timeline, network, plan } = this.#machine
    const task = new Task(timeline, this.task)
    const validators = network.portOf(task, (...heard) => this.#onHead(chain, ...heard))
    const host = { ...this.#portsOf(task), validators, onBlock: () => {} }
    const service = new ChainService({ parameters, bytesMax: plan.historyBytes }, index, host)
    const chain = {
      task,
      service,
      chains: [index],
      failure: null,
      lowestHeads: new Map<string, number>(),
      generation: this.serving?.known.generation ?? 0,
      reports: [] as ChainTask['reports'],
      tell: ((news) =>
        task.defer(() => {
          if (news.kind === 'shards') service.shards = news.shards
          else service.onEvent(news.networkId, news.event, news.isLive)
        })) satisfies ChainTask['tell'],
      stop: async () => task.end(),
    }
    task.every(TICK_MS, () => (chain.reports = [service.tick()]))
    return chain
  }
}

/** Calls a method of a chain. A call that is under way when its thread ends never returns. */
export async function callChain(
  { task, service }: ChainTask,
  method: string,
  ...params: unknown[]
) {
  const inTurn = async (work: () => void) => task.pause(0).then(work)
  const session = { client: 'client', socket: null, clock: task, inTurn }
  const answer = await service.call(method, params, session)
  // A client sees the answer as JSON.
  return JSON.parse(JSON.stringify(answer)) as typeof answer
}

function archiveOf(archived: ReadonlySet<Generation>): KnownNetworks {
  const find = (id: string | undefined) =>
    archived.values().find(({ description }) => description.networkId === id)
  return {
    trustOf: (id) => find(id)?.trust,
    get(id) {
      const hasEnded = archived.values().some(({ known }) => known.genesis.predecessor === id)
      return find(id) && { ...must(find(id), 'it is there').known, ...(hasEnded && { end: {} }) }
    },
  }
}
