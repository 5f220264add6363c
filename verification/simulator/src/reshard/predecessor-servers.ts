import { crc32 } from 'node:zlib'
import { SuccessorOffers } from '@shardnet/node/parts'
import { buildReplicaTrust } from '@shardnet/protocol/consensus'
import { must, Random } from '@shardnet/protocol/primitives'
import { StateServer } from '@shardnet/protocol/snapshot'
import { isInLastDrainRound, seatName, type Seat } from '@shardnet/protocol/wire'
import { withWrongPiece } from '../adversary/epoch-attacks.ts'
import type { Machine } from '../world/machine.ts'
import type { CopyQuestion, ServedState } from '../world/predecessor.ts'
import type { World } from '../world/world.ts'
import { CopyServers } from './copy-servers.ts'

/** Of the shards that had no Byzantine validator while they ran. */
const TURNED_SHARE = 0.7
const SWITCH_RATE = 0.1
const WRONG_PIECE_RATE = 0.05

/**
 * The validators of a world that has ended, as its successor finds them. Honest ones serve their
 * folders. Byzantine ones show any snapshot that ever existed, and most gladly one of an attempt
 * that was cancelled.
 */
export class PredecessorServers {
  readonly #world: World
  readonly #random: Random
  readonly #servers: readonly StateServer[]
  readonly #copies: CopyServers
  /** By shard: the seat that has turned Byzantine since, or -1. */
  readonly #turned: readonly number[]
  /** The epoch that a Byzantine seat shows to an asker. */
  readonly #shown = new Map<string, number>()

  constructor(world: World) {
    const { genesis, plan, machines } = world
    this.#world = world
    this.#random = new Random(plan.seed, 'servers')
    this.#copies = new CopyServers(world)
    this.#servers = machines.map((_, shard) => {
      const { configurations } = world.checkers.moves
      const trust = buildReplicaTrust({
        ...genesis.replicaOptionsOf({ shard, validator: 0 }),
        configurations,
      })
      const parameters = genesis.ledgerParametersOf(shard)
      const { pieceBytes } = plan.epochs
      return new StateServer({ parameters, trust, checksum: crc32, pieceBytes })
    })
    this.#turned = machines.map(({ length }) =>
      length === plan.size && this.#random.chance(TURNED_SHARE) ? this.#random.below(length) : -1,
    )
  }

  answer(to: Seat, asker: string, request: Uint8Array): ServedState | null {
    const machine = this.#findHonestMachine(to)
    if (machine !== undefined) {
      if (machine.process === null || machine.seat.shard !== to.shard) return null
      const { ledger, index, snapshots } = machine.process
      const offers = new SuccessorOffers({ ledger, index, retention: snapshots.retention })
      const successor = this.#world.checkers.drains.of(0)?.successor ?? ''
      const message = snapshots.answer(request, offers.selectFiles(successor))
      return message?.kind === 'state' ? { bytes: message.bytes, isByzantine: false } : null
    }
    // A shard that has not ended an epoch yet has no snapshot to lie with.
    if (this.#world.checkers.archive[to.shard]?.size === 0) return null
    const random = this.#random
    const name = `${asker} at ${seatName(to)}`
    const kept = random.chance(SWITCH_RATE) ? undefined : this.#shown.get(name)
    const epoch = kept ?? this.#drawEpoch(to.shard)
    this.#shown.set(name, epoch)
    const bytes = this.show(to.shard, epoch, request)
    if (bytes === null) return null
    const isForged = random.chance(WRONG_PIECE_RATE)
    const forged = isForged ? withWrongPiece({ kind: 'state', bytes }, random) : null
    return { bytes: forged?.kind === 'state' ? forged.bytes : bytes, isByzantine: true }
  }

  answerCopy(question: CopyQuestion): ServedState | null {
    const { to } = question
    const machine = this.#findHonestMachine(to)
    if (machine !== undefined)
      return machine.seat.shard === to.shard ? this.#copies.answerTruly(question, machine) : null
    const { machines, checkers } = this.#world
    const informed = machines.flat().find((one) => one.seat.shard === to.shard && one.process)
    if (informed === undefined || checkers.archive[to.shard]?.size === 0) return null
    return this.#copies.lie(question, informed, () => this.#drawEpoch(to.shard))
  }

  /** The answer of a validator that has only the snapshot of this epoch. */
  show(shard: number, epoch: number, request: Uint8Array): Uint8Array | null {
    const file = must(this.#world.checkers.archive[shard]?.get(epoch), 'the snapshot existed')
    const server = must(this.#servers[shard], 'the shard exists')
    const search = server.answer(request, [{ epoch, bytes: file.length }])
    let step = search.next(new Uint8Array(0))
    while (step.done !== true)
      step = search.next(file.subarray(step.value.offset, step.value.offset + step.value.length))
    return step.value
  }

  #findHonestMachine(to: Seat): Machine | undefined {
    if (this.#turned[to.shard] === to.validator) return undefined
    const id = must(this.#world.checkers.moves.idsOf(to.shard)[to.validator], 'a seat')
    return this.#world.machines.flat().find((one) => one.name === seatName(id))
  }

  #drawEpoch(shard: number): number {
    const { archive, drains } = this.#world.checkers
    const all = [...must(archive[shard], 'the shard exists').keys()]
    const wrong = all.filter((epoch) => !drains.isOfDecision(shard, epoch))
    const draining = wrong.filter((epoch) => drains.inSnapshot(shard, epoch) !== undefined)
    const drained = wrong.filter((epoch) =>
      isInLastDrainRound(drains.inSnapshot(shard, epoch), shard),
    )
    const choices = [all, draining, draining, drained, drained, drained]
    return this.#random.pick(this.#random.pick(choices.filter(({ length }) => length > 0)))
  }
}
