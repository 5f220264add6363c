import { hexOf } from '@shardnet/protocol/primitives'
import { resultNameOf } from '@shardnet/protocol/wire'
import type { ClientTransfer } from '../world/client-transfer.ts'
import type { Machine } from '../world/machine.ts'
import type { MachineExecution } from '../world/machine-watch.ts'
import type { Verdict } from './verdict.ts'

const TAG_BYTES = 8

/**
 * I4, I5 and I6 from the clients' side: which transfers were acknowledged, and which took effect.
 */
export class ClientHistory {
  readonly #verdict: Verdict
  /**
   * Tags of acknowledged transfers that no block has ordered since, and all who acknowledged each:
   * clients send some to several.
   */
  readonly #open = new Map<string, Machine[]>()
  /** Machines that have had clients. */
  readonly #served = new Set<Machine>()
  readonly #ordered = new Set<string>()
  readonly #effective = new Set<string>()
  /** By shard: the last that was taken. */
  readonly #heights: number[]
  acknowledged = 0
  /** Executed with the result OK. */
  committed = 0

  constructor(verdict: Verdict, shards: number) {
    this.#verdict = verdict
    this.#heights = Array.from({ length: shards }, () => 0)
  }

  onSubmitted(machine: Machine): void {
    this.#served.add(machine)
  }

  /**
   * @param isFinal the validator says that a final block has them, which may be executed already.
   */
  onAcknowledged(machine: Machine, transfers: readonly ClientTransfer[], isFinal: boolean): void {
    this.acknowledged += transfers.length
    for (const { tag } of transfers)
      if (!isFinal || !this.#ordered.has(tag))
        this.#open.set(tag, [...(this.#open.get(tag) ?? []), machine])
  }

  /** An acknowledgement rests on one disk. */
  onWiped(machine: Machine): void {
    for (const [tag, machines] of this.#open)
      this.#open.set(
        tag,
        machines.filter((other) => other !== machine),
      )
  }

  /** Takes each height of a shard once. */
  take(shard: number, { executed }: MachineExecution): void {
    if (executed.height - 1 !== this.#heights[shard]) return
    this.#heights[shard] = executed.height
    for (const { count, tags, results } of executed.event.batches) {
      for (let index = 0; index < count; index++) {
        const tag = hexOf(tags.subarray(index * TAG_BYTES, (index + 1) * TAG_BYTES))
        this.#open.delete(tag)
        this.#ordered.add(tag)
        this.#settle(tag, resultNameOf(results[index] ?? 0))
      }
    }
  }

  /**
   * Transfers that one of these validators acknowledged and that no block has ordered, and those
   * that its present process took and has not answered.
   */
  openOf(isMeant: (machine: Machine) => boolean): string[] {
    const open = [...this.#open].flatMap(([tag, machines]) => (machines.some(isMeant) ? [tag] : []))
    const unanswered = [...this.#served].filter(isMeant).flatMap(({ process, name }) => {
      return process?.clients.unanswered.map(({ tag }) => `${tag} (unanswered by ${name})`) ?? []
    })
    return [...open, ...unanswered]
  }

  #settle(tag: string, result: string): void {
    if (result !== 'OK') return
    this.committed++
    this.#verdict.check(!this.#effective.has(tag), 'I6 exactly once', () => {
      return `transfer ${tag} took effect twice`
    })
    this.#effective.add(tag)
  }
}
