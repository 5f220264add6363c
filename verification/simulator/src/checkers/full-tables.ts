import { must } from '@shardnet/protocol/primitives'
import type { Replica } from '@shardnet/protocol/consensus'
import type { Actor } from '../world/actor.ts'
import type { MachineWorld } from '../world/machine-watch.ts'
import type { Machine } from '../world/machine.ts'
import type { Checkers } from './checkers.ts'

/** What one member may fill at another one, as the protocol says it. */
const BATCHES_MAX = 8
const DIGESTS_PER_PLACE = 4
/**
 * Views of each shard, and milliseconds, after which an honest entry is late: both, because idle
 * views are long and busy ones short.
 */
const VIEWS_MAX = 40
const ENTRY_MS_MAX = 30_000
/** Byzantine validators have so long to fill all tables before an honest entry comes. */
const FILLING_MS = 2_000
const WAIT_MS_MAX = 1_200_000

interface CrowdedWorld extends Pick<MachineWorld, 'queue' | 'counts'> {
  readonly checkers: Checkers
  readonly machines: readonly (readonly Machine[])[]
  payAtAll(shard: number): number
}

/**
 * Byzantine validators fill what the honest keep for them, and go on with it. Then clients pay at
 * each honest validator.
 * @param runUntil runs the world to a time, or until a condition holds.
 */
export function demandCapacity(
  world: CrowdedWorld,
  actors: readonly (Actor | null)[],
  runUntil: (endMs: number, isReached: () => boolean) => boolean,
): void {
  const { checkers, machines, queue, counts } = world
  const fillers = actors.flatMap((actor) => (actor?.fillTables === undefined ? [] : actor))
  if (fillers.length === 0) return
  for (const filler of fillers) filler.fillTables?.()
  runUntil(queue.nowMs + FILLING_MS, () => false)
  for (const { seat } of fillers)
    for (const { process } of machines[seat.shard] ?? [])
      for (const table of process ? fullTablesOf(process.replica, seat.validator) : [])
        counts.add(`table full: ${table}`)
  const tables = new FullTables(checkers, machines)
  const handed = machines.reduce((sum, _, shard) => sum + world.payAtAll(shard), 0)
  tables.begin(handed, queue.nowMs)
  runUntil(
    queue.nowMs + WAIT_MS_MAX,
    () => tables.firstOpen() === null || tables.isLate(queue.nowMs),
  )
  const open = tables.firstOpen()
  if (open !== null && checkers.verdict.isClean) checkers.verdict.report('I16 capacity', open)
}

/**
 * I16: honest transfers and messages get through while Byzantine validators keep every table full.
 */
class FullTables {
  readonly #checkers: Checkers
  /** By shard. */
  readonly #machines: readonly (readonly Machine[])[]
  #target = 0
  #beganAtMs = 0
  #views: readonly number[] = []

  constructor(checkers: Checkers, machines: readonly (readonly Machine[])[]) {
    this.#checkers = checkers
    this.#machines = machines
  }

  /** So many transfers are handed in now. */
  begin(transfers: number, nowMs: number): void {
    this.#target = this.#checkers.clients.acknowledged + transfers
    this.#beganAtMs = nowMs
    this.#views = this.#machines.map(viewOf)
  }

  /** The first honest entry that is not through yet; null when all are. */
  firstOpen(): string | null {
    const { clients, reExecution } = this.#checkers
    if (clients.acknowledged < this.#target)
      return `${this.#target - clients.acknowledged} transfers got no place in a batch`
    const [tag] = clients.openOf((machine) => machine.isUp)
    if (tag !== undefined) return `the transfer ${tag} is in no block`
    for (const source of this.#machines.keys())
      for (const target of this.#machines.keys()) {
        const { taken, sent } = reExecution.transit(source, target)
        if (source !== target && taken < sent)
          return `shard ${target} took ${taken} of ${sent} messages of shard ${source}`
      }
    return null
  }

  isLate(nowMs: number): boolean {
    const views = this.#machines.map(
      (ofShard, shard) => viewOf(ofShard) - must(this.#views[shard], 'begin was called'),
    )
    return Math.min(...views) > VIEWS_MAX && nowMs - this.#beganAtMs > ENTRY_MS_MAX
  }
}

/**
 * The tables of an honest validator in which a Byzantine validator of its shard has all that one
 * member may have.
 */
function fullTablesOf(replica: Replica, member: number): string[] {
  const { view, parameters, batchAcks, evidence } = replica
  const next = view + ((member - (view % parameters.size) + parameters.size) % parameters.size)
  const full: Readonly<Record<string, boolean>> = {
    announcements: batchAcks.mostOfMember >= BATCHES_MAX * DIGESTS_PER_PLACE,
    // Its votes and proposals are evidence, after which its batches and hints are not taken.
    evidence: evidence.isFaulty(member),
    proposals: replica.tree.ofView.has(next + parameters.size),
    votes: replica.votes.of(view + parameters.size, 'skip').has(member),
  }
  return Object.keys(full).filter((name) => full[name])
}

function viewOf(machines: readonly Machine[]): number {
  return Math.max(...machines.map(({ process }) => process?.replica.view ?? 0))
}
