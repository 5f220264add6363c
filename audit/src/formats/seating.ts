import blst from '@chainsafe/blst'
import { bytesOfHash, must, type Hash } from '@shardnet/protocol/primitives'
import { faultyMaxOf, type Replacement, type Seat, type ValidatorId } from '@shardnet/protocol/wire'
import { deriveEpochRules, type ShardRules } from './network.ts'
import { hashInDomain, encodeU32 } from './own-hash.ts'

interface Joined extends Replacement {
  readonly configuration: number
  readonly blsKey: ShardRules['blsKeys'][number]
}

/**
 * The seats of all validators in each configuration, as the audit itself draws them by the Cuckoo
 * rule.
 */
export class Seating {
  readonly #genesis: readonly ShardRules[]
  readonly #size: number
  /**
   * The validator id in each seat, by configuration. Both seat and id count as shard × size +
   * index.
   */
  readonly #holders: Uint16Array[]
  readonly #randomness: Hash[]
  /**
   * The validators' replacement keys, in the order of the configurations in which they take effect.
   */
  readonly #joined: Joined[] = []

  /**
   * Creates the seating of the genesis configuration.
   * @param genesis the rules of each shard in epoch 0.
   */
  constructor(genesis: readonly ShardRules[]) {
    const { size, networkId } = must(genesis[0], 'a network has a shard')
    this.#genesis = genesis
    this.#size = size
    const drawn = genesis
      .flatMap(({ committee }) => committee.ids ?? [])
      .map(({ shard, validator }) => shard * size + validator)
    const length = genesis.length * size
    this.#holders = [Uint16Array.from({ length }, (_, at) => drawn[at] ?? at)]
    this.#randomness = [networkId]
  }

  get newest(): number {
    return this.#holders.length - 1
  }

  /** The randomness of a configuration; undefined above the newest. */
  randomnessOf(configuration: number): Hash | undefined {
    return this.#randomness[configuration]
  }

  /**
   * Whether a key replacement names an existing validator id, and its BLS key is a point of its
   * group.
   */
  isValidReplacement({ id, keys }: Replacement): boolean {
    try {
      blst.PublicKey.fromHex(keys.blsKey, true)
    } catch {
      return false
    }
    return id.shard < this.#genesis.length && id.validator < this.#size
  }

  /**
   * Adds the next configuration to the seating. With key replacements it changes only keys; without
   * them it draws new seats.
   */
  add(randomness: Hash, replacements: readonly Replacement[] = []): void {
    const before = this.#holdersIn(this.newest)
    this.#holders.push(replacements.length > 0 ? before : this.#drawSeats(before, randomness))
    this.#randomness.push(randomness)
    for (const replacement of replacements) {
      const blsKey = blst.PublicKey.fromHex(replacement.keys.blsKey)
      this.#joined.push({ ...replacement, configuration: this.newest, blsKey })
    }
  }

  #drawSeats(before: Uint16Array, randomness: Hash): Uint16Array {
    const size = this.#size
    const after = before.slice()
    const words = generateRandomWords(this.newest + 1, randomness)
    const count = Math.min(faultyMaxOf(size), Math.ceil(Math.log2(size)))
    const vacated = this.#genesis.map(({ shard }) => {
      const seats = Array.from({ length: size }, (_, index) => shard * size + index)
      return drawItems(seats, count, words)
    })
    const pool = vacated.flat()
    for (const seats of vacated) {
      const drawn = drawItems(pool, seats.length, words)
      const newcomers = drawn.filter((seat) => !seats.includes(seat))
      for (const seat of seats.filter((one) => !drawn.includes(one)))
        after[seat] = must(before[newcomers.shift() ?? -1], 'a newcomer for each free seat')
    }
    return after
  }

  /**
   * The id of the validator in a seat under a known configuration. A seat that does not exist is
   * returned unchanged.
   */
  idAt({ shard, validator }: Seat, configuration: number): ValidatorId {
    const holder = this.#holdersIn(configuration)[shard * this.#size + validator]
    return holder === undefined || validator >= this.#size
      ? { shard, validator }
      : this.#placeOf(holder)
  }

  /** The seat of a validator under a known configuration. */
  seatOf({ shard, validator }: ValidatorId, configuration: number): Seat {
    const id = shard * this.#size + validator
    return this.#placeOf(this.#holdersIn(configuration).indexOf(id))
  }

  /** Derives the rules of an epoch that runs under a known configuration. */
  deriveRules(shard: number, epoch: number, configuration: number): ShardRules {
    const rules = must(this.#genesis[shard], 'a shard of the network')
    if (configuration === 0) return deriveEpochRules(rules, epoch)
    const seated = Array.from({ length: this.#size }, (_, validator) =>
      this.#findKeys(this.idAt({ shard, validator }, configuration), configuration),
    )
    const committee = { ...rules.committee, members: seated.map((one) => one.keys) }
    const blsKeys = seated.map((one) => one.blsKey)
    return deriveEpochRules({ ...rules, blsKeys, committee, configuration }, epoch)
  }

  #findKeys(own: ValidatorId, number: number): Omit<Joined, 'id' | 'configuration'> {
    const { shard, validator } = this.seatOf(own, 0)
    const { committee, blsKeys } = must(this.#genesis[shard], 'a shard')
    const joined = this.#joined.findLast(
      ({ id, configuration }) =>
        configuration <= number && id.shard === own.shard && id.validator === own.validator,
    )
    return (
      joined ?? {
        keys: must(committee.members[validator], 'a member'),
        blsKey: must(blsKeys[validator], 'a member'),
      }
    )
  }

  #holdersIn(configuration: number): Uint16Array {
    return must(this.#holders[configuration], 'a known configuration')
  }

  #placeOf(at: number): Seat {
    return { shard: Math.floor(at / this.#size), validator: at % this.#size }
  }
}

function* generateRandomWords(number: number, randomness: Hash): Generator<number, never> {
  // The configuration ends with its empty list of replacements.
  const parts = [encodeU32(number), bytesOfHash(randomness), Buffer.alloc(2)]
  const seed = hashInDomain('shardnet/configuration/v1', parts)
  for (let counter = 0; ; counter++) {
    const block = Buffer.from(hashInDomain('shardnet/draw/v1', [seed, encodeU32(counter)]))
    for (let at = 0; at < block.length; at += 4) yield block.readUInt32BE(at)
  }
}

/**
 * Removes a given number of random items from a list and returns them. It skips random numbers that
 * would cause modulo bias.
 */
function drawItems(items: number[], count: number, words: Iterator<number, never>): number[] {
  const drawn: number[] = []
  while (drawn.length < count) {
    const word = words.next().value
    const at = word % items.length
    if (word - at + items.length <= 2 ** 32) drawn.push(...items.splice(at, 1))
  }
  return drawn
}
