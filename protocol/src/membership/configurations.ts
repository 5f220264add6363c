/**
 * The assignment of validators to committees. Configuration 0 is the genesis, and each later one
 * has either a new randomness or new keys. Its proof is a header of shard 0 that shows it,
 * certified by the committee of the configuration before. So no other shard chooses its own
 * successors, and validators and clients follow the chain of proofs from the genesis by one
 * certificate each. This file holds that chain, and derives the seats and keys of any configuration
 * in it.
 *
 * The other parts are these:
 *
 * - `draw.ts` and `sharing.ts` give the randomness, `cuckoo.ts` the moves that follow from it, and
 *   `ceremony.ts` the first seats of a network without a dealer.
 * - `move.ts` decides when a validator changes its seat. `configuration-messages.ts` has the frames
 *   that carry proofs, and `membership-file.ts` the file that keeps them.
 * - `seat-router.ts` translates between validator ids and seats.
 * - `capture.ts` computes how likely a random committee has more than f faulty members.
 *
 * `../ledger/reconfiguration-executor.ts` decides when a configuration is made, and
 * `node/src/host/membership` fetches and stores the proofs. See
 * protocol/docs/reconfiguration.md.
 */
import { must, mustHold } from '../primitives/errors.ts'
import { nextConfigurationNumber, type ConfigurationProof } from '../wire/block.ts'
import { checkCommitCertificate, type CommitRejection, type Trust } from '../wire/check-commit.ts'
import {
  type Committee,
  type CommitteeMember,
  type Seat,
  seatName,
  type ValidatorId,
} from '../wire/committee.ts'
import type { Configuration } from '../wire/configuration.ts'
import { drawMoves } from './cuckoo.ts'

/**
 * The interval, in configurations, at which the assignment of seats is stored; those in between are
 * recomputed.
 */
const KEPT_EVERY = 64
/**
 * The number of configurations whose seats and committees are cached. Three are in use at a time.
 */
const CACHED_MAX = 8

/** Validator ids by shard and index of their seats. */
type Occupants = readonly (readonly ValidatorId[])[]

/**
 * The range of configurations in which a validator's key holds a seat: `from` <= number < `until`.
 */
export interface Tenure {
  readonly from: number
  /** The first configuration without the key; null while no known one replaces it. */
  readonly until: number | null
}

interface Joined {
  readonly from: number
  readonly keys: CommitteeMember
}

interface Seating {
  readonly occupants: Occupants
  /** The seat of each validator, by the shard and index of its id. */
  readonly seats: readonly (readonly Seat[])[]
  readonly committees: Map<number, Committee>
}

/**
 * The chain of a network's configurations from the genesis on, and the validators' seats in each.
 * The chain only grows. As `Trust.configurations` it makes headers checkable.
 */
export class Configurations {
  readonly #genesis: Pick<Trust, 'networkId' | 'committees'>
  readonly #proofs: ConfigurationProof[] = []
  /** All keys so far, in order, of each validator id that has had more than one. */
  readonly #keys = new Map<string, readonly Joined[]>()
  readonly #kept = new Map<number, Occupants>()
  readonly #cached = new Map<number, Seating>()
  /** The seats of configuration 0 if a ceremony drew them; null if each seat equals its id. */
  readonly #drawn: Seating | null

  constructor({ networkId, committees }: Pick<Trust, 'networkId' | 'committees'>) {
    this.#genesis = { networkId, committees }
    const drawn = committees.flatMap(({ ids }) => (ids === undefined ? [] : [ids]))
    this.#drawn = drawn.length === 0 ? null : buildSeating(drawn)
  }

  /** Number of the last known configuration; 0 is the genesis. */
  get newest(): number {
    return this.#proofs.length
  }

  /** The configuration with this number; null if it is not known yet. */
  at(number: number): Configuration | null {
    if (number === 0) return { number, randomness: this.#genesis.networkId }
    return this.proofOf(number)?.header.executed.roots.next ?? null
  }

  /** The certified header that proves a configuration; null if unknown, and for the genesis. */
  proofOf(number: number): ConfigurationProof | null {
    return this.#proofs[number - 1] ?? null
  }

  /** Whether a header claims to prove the configuration after the newest. Verifies nothing. */
  isNext({ header }: ConfigurationProof): boolean {
    const { newest } = this
    const { committees } = this.#genesis
    for (const { id } of header.executed.roots.next?.replacements ?? [])
      if (committees[id.shard]?.members[id.validator] === undefined) return false
    return (
      header.shard === 0 &&
      header.configuration === newest &&
      nextConfigurationNumber(header) === newest + 1
    )
  }

  /** Verifies a proof of the next configuration; returns why it is rejected, or null. */
  check(
    proof: ConfigurationProof,
    verifyAggregate: Trust['verifyAggregate'],
  ): CommitRejection | 'notNext' | null {
    if (!this.isNext(proof)) return 'notNext'
    const trust = { ...this.#genesis, configurations: this, verifyAggregate }
    return checkCommitCertificate(proof.header, proof.certificate, 0, trust)
  }

  /**
   * Appends a verified proof of the next configuration to the known configurations. A validator
   * makes it durable first.
   */
  add({ header, certificate }: ConfigurationProof): void {
    mustHold(this.isNext({ header, certificate }), 'configurations are added in order')
    // Copies, because small arrays keep the buffer that they share with others.
    const signers = new Uint8Array(certificate.signers)
    const signature = new Uint8Array(certificate.signature)
    this.#proofs.push({ header, certificate: { ...certificate, signers, signature } })
    for (const { id, keys } of header.executed.roots.next?.replacements ?? [])
      this.#keys.set(seatName(id), [...this.#historyOf(id), { from: this.newest, keys }])
  }

  /** The keys of an existing validator id in a known configuration. */
  keysOf(id: ValidatorId, number = this.newest): CommitteeMember {
    const joined = this.#historyOf(id).findLast(({ from }) => from <= number)
    return must(joined, 'the first keys are those of the genesis').keys
  }

  /** The configurations in which a validator id has this peer key; null if there are none. */
  findTenure(id: ValidatorId, peerKey: string): Tenure | null {
    const history = this.#historyOf(id)
    const at = history.findIndex(({ keys }) => keys.peerKey === peerKey)
    const joined = history[at]
    return joined === undefined ? null : { from: joined.from, until: history[at + 1]?.from ?? null }
  }

  /** A shard's committee in a configuration, with the genesis epoch; null if unknown. */
  committeeOf(shard: number, number: number): Committee | null {
    const first = this.#genesis.committees[shard]
    if (first === undefined || number > this.newest) return null
    if (number === 0) return first
    const { occupants, committees } = this.#resolveSeating(number)
    const committee = committees.get(shard) ?? {
      shard,
      epoch: first.epoch,
      members: must(occupants[shard], 'a shard has seats').map((id) => this.keysOf(id, number)),
    }
    committees.set(shard, committee)
    return committee
  }

  /** Returns a validator's seat in a known configuration. */
  seatOf(id: ValidatorId, number: number): Seat {
    return number === 0 && this.#drawn === null
      ? { shard: id.shard, validator: id.validator }
      : lookUpSeat(this.#resolveSeating(number).seats, id)
  }

  /** The id of the validator that holds a seat in a known configuration. */
  idAt(seat: Seat, number: number): ValidatorId {
    return number === 0 && this.#drawn === null
      ? { shard: seat.shard, validator: seat.validator }
      : lookUpSeat(this.#resolveSeating(number).occupants, seat)
  }

  #historyOf(id: ValidatorId): readonly Joined[] {
    const { shard, validator } = this.seatOf(id, 0)
    const first = this.#genesis.committees[shard]?.members[validator]
    return this.#keys.get(seatName(id)) ?? [{ from: 0, keys: must(first, 'a validator has keys') }]
  }

  #resolveSeating(number: number): Seating {
    if (number === 0 && this.#drawn !== null) return this.#drawn
    const known = this.#cached.get(number)
    if (known !== undefined) return known
    const seating = buildSeating(this.#computeOccupants(number))
    // Evict the lowest, so that questions about old configurations do not displace those in use.
    if (this.#cached.size === CACHED_MAX) this.#cached.delete(Math.min(...this.#cached.keys()))
    this.#cached.set(number, seating)
    return seating
  }

  #computeOccupants(number: number): Occupants {
    mustHold(number <= this.newest, 'seats are asked of a known configuration')
    let at = number
    while (at > 0 && !this.#kept.has(at) && !this.#cached.has(at)) at--
    let occupants =
      this.#kept.get(at) ??
      this.#cached.get(at)?.occupants ??
      this.#drawn?.occupants ??
      this.#genesis.committees.map(({ members }, shard) =>
        members.map((_, validator) => ({ shard, validator })),
      )
    while (at++ < number) {
      occupants = applySeatMoves(occupants, must(this.at(at), 'the chain has no gap'))
      if (at % KEPT_EVERY === 0) this.#kept.set(at, occupants)
    }
    return occupants
  }
}

function buildSeating(occupants: Occupants): Seating {
  const seats = occupants.map((ids) => [...ids])
  for (const [shard, ids] of occupants.entries())
    for (const [validator, id] of ids.entries())
      must(seats[id.shard], 'an id names a shard')[id.validator] = { shard, validator }
  return { occupants, seats, committees: new Map() }
}

/**
 * Returns the validator id in each seat, by shard, after applying a configuration's moves to the
 * seating of the one before.
 */
export function applySeatMoves(before: Occupants, configuration: Configuration): Occupants {
  const after = before.map((ids) => [...ids])
  const sizes = before.map(({ length }) => length)
  for (const { from, to } of drawMoves(configuration, sizes))
    must(after[to.shard], 'a seat names a shard')[to.validator] = lookUpSeat(before, from)
  return after
}

function lookUpSeat(table: Occupants, { shard, validator }: Seat): Seat {
  return must(table[shard]?.[validator], 'the network has this seat')
}
