import { must } from '@shardnet/protocol/primitives'
import type { Member } from './member.ts'
import type { Server } from './resources.ts'
import type { ShardContext } from './shard-context.ts'

const SAMPLE_MS = 1_000

export const RESOURCES = ['processor', 'thread', 'signatures', 'uplink', 'disk'] as const
export type Resource = (typeof RESOURCES)[number]

const SERVER_OF: Record<Resource, (member: Member) => Server> = {
  processor: (member) => member.processor.whole,
  thread: (member) => member.thread,
  signatures: (member) => member.checker,
  uplink: (member) => member.uplink,
  disk: (member) => member.disk.server,
}

/** A shard's resource use in the measured window. */
export interface Usage {
  /**
   * Each resource's utilisation from 0 to 1: that of the busiest member in each second, averaged.
   * Duties rotate, so the mean of any one member would hide a proposer that holds everybody up.
   */
  readonly busy: Record<Resource, number>
  coresMean: number
  coresMax: number
  uplinkMbitMean: number
  uplinkMbitMax: number
  blocks: number
  /** The number of blocks that had no room for one more batch or import. */
  fullBlocks: number
}

/** Samples the resource use of a shard's machines once a second. */
export class Meter {
  readonly usage: Usage = {
    busy: { processor: 0, thread: 0, signatures: 0, uplink: 0, disk: 0 },
    coresMean: 0,
    coresMax: 0,
    uplinkMbitMean: 0,
    uplinkMbitMax: 0,
    blocks: 0,
    fullBlocks: 0,
  }
  readonly #context: ShardContext
  readonly #members: readonly Member[]
  #opened: readonly Pick<Member, 'spentMs' | 'sentBytes'>[] = []
  #nextMs: number
  #readAtMs = 0

  constructor(context: ShardContext, members: readonly Member[]) {
    this.#context = context
    this.#members = members
    this.#nextMs = context.plan.warmUpMs
  }

  /**
   * The time at which a shard's resource use is sampled next. All members must have advanced to
   * that time.
   */
  get nextMs(): number {
    return this.#nextMs
  }

  read(): void {
    const { warmUpMs, loadMs } = this.#context.plan
    const nowMs = this.#nextMs
    const spanMs = nowMs === warmUpMs ? 0 : nowMs - this.#readAtMs
    for (const resource of RESOURCES) {
      const busyMs = this.#members.map((member) => SERVER_OF[resource](member).takeBusyMs(nowMs))
      this.usage.busy[resource] += Math.min(spanMs, Math.max(...busyMs)) / (loadMs - warmUpMs)
    }
    if (nowMs === warmUpMs) this.#open()
    if (nowMs === loadMs) this.#close(loadMs - warmUpMs)
    this.#readAtMs = nowMs
    this.#nextMs = nowMs < loadMs ? Math.min(loadMs, nowMs + SAMPLE_MS) : Infinity
  }

  #open(): void {
    const { chain } = this.#context
    this.usage.blocks = -chain.ledger.height
    this.usage.fullBlocks = -chain.fullBlocks
    this.#opened = this.#members.map(({ spentMs, sentBytes }) => ({ spentMs, sentBytes }))
  }

  #close(windowMs: number): void {
    const { chain, plan } = this.#context
    const { usage } = this
    usage.blocks += chain.ledger.height
    usage.fullBlocks += chain.fullBlocks
    for (const [self, { spentMs, sentBytes }] of this.#members.entries()) {
      const opened = must(this.#opened[self], 'the window was opened')
      const cores = (spentMs - opened.spentMs) / windowMs
      const queuedMbit = (8 * (sentBytes - opened.sentBytes)) / (1_000 * windowMs)
      // `sentBytes` includes the frames that still wait for a full uplink.
      const mbit = Math.min(queuedMbit, plan.uplinkMbit)
      usage.coresMean += cores / plan.size
      usage.coresMax = Math.max(usage.coresMax, cores)
      usage.uplinkMbitMean += mbit / plan.size
      usage.uplinkMbitMax = Math.max(usage.uplinkMbitMax, mbit)
    }
  }
}
