import { bytesOfHash, must, type Hash } from '@shardnet/protocol/primitives'
import { faultyMaxOf, type Seat, type ValidatorId } from '@shardnet/protocol/wire'
import { rulesInEpoch, type ShardRules } from './network.ts'
import { domainHashOf, u32Of } from './own-hash.ts'

/** The audit's own draw of who sits where in each configuration, by the Cuckoo rule. */
export class Seating {
  readonly #genesis: readonly ShardRules[]
  readonly #size: number
  /** By configuration and seat, who has it. Both seat and id count as shard × size + index. */
  readonly #holders: Uint16Array[]
  readonly #randomness: Hash[]

  /** @param genesis the rules of each shard in epoch 0. */
  constructor(genesis: readonly ShardRules[]) {
    const { size, networkId } = must(genesis[0], 'a network has a shard')
    this.#genesis = genesis
    this.#size = size
    this.#holders = [Uint16Array.from({ length: genesis.length * size }, (_, at) => at)]
    this.#randomness = [networkId]
  }

  get newest(): number {
    return this.#holders.length - 1
  }

  /** Undefined above the newest configuration. */
  randomnessOf(configuration: number): Hash | undefined {
    return this.#randomness[configuration]
  }

  /** Adds the next configuration. */
  add(randomness: Hash): void {
    const size = this.#size
    const before = this.#holdersIn(this.newest)
    const after = before.slice()
    const words = wordsOf(this.newest + 1, randomness)
    const count = Math.min(faultyMaxOf(size), Math.ceil(Math.log2(size)))
    const vacated = this.#genesis.map(({ shard }) => {
      const seats = Array.from({ length: size }, (_, index) => shard * size + index)
      return drawFrom(seats, count, words)
    })
    const pool = vacated.flat()
    for (const seats of vacated) {
      const drawn = drawFrom(pool, count, words)
      const newcomers = drawn.filter((seat) => !seats.includes(seat))
      for (const seat of seats.filter((one) => !drawn.includes(one)))
        after[seat] = must(before[newcomers.shift() ?? -1], 'a newcomer for each free seat')
    }
    this.#holders.push(after)
    this.#randomness.push(randomness)
  }

  /** Of a known configuration. A seat that does not exist stands for itself. */
  idAt({ shard, validator }: Seat, configuration: number): ValidatorId {
    const holder = this.#holdersIn(configuration)[shard * this.#size + validator]
    return holder === undefined || validator >= this.#size
      ? { shard, validator }
      : this.#placeOf(holder)
  }

  /** Of a known configuration. */
  seatOf({ shard, validator }: ValidatorId, configuration: number): Seat {
    const id = shard * this.#size + validator
    return this.#placeOf(this.#holdersIn(configuration).indexOf(id))
  }

  /** The rules of an epoch that runs under a known configuration. */
  rulesOf(shard: number, epoch: number, configuration: number): ShardRules {
    const rules = must(this.#genesis[shard], 'a shard of the network')
    if (configuration === 0) return rulesInEpoch(rules, epoch)
    const bySeat = <Item>(listOf: (origin: ShardRules) => readonly Item[]): Item[] =>
      Array.from({ length: this.#size }, (_, validator) => {
        const id = this.idAt({ shard, validator }, configuration)
        return must(listOf(must(this.#genesis[id.shard], 'a shard'))[id.validator], 'a member')
      })
    const committee = { ...rules.committee, members: bySeat((one) => one.committee.members) }
    const keys = { blsKeys: bySeat((one) => one.blsKeys), peerKeys: bySeat((one) => one.peerKeys) }
    return rulesInEpoch({ ...rules, ...keys, committee, configuration }, epoch)
  }

  #holdersIn(configuration: number): Uint16Array {
    return must(this.#holders[configuration], 'a known configuration')
  }

  #placeOf(at: number): Seat {
    return { shard: Math.floor(at / this.#size), validator: at % this.#size }
  }
}

function* wordsOf(number: number, randomness: Hash): Generator<number, never> {
  const seed = domainHashOf('shardnet/configuration/v1', [u32Of(number), bytesOfHash(randomness)])
  for (let counter = 0; ; counter++) {
    const block = Buffer.from(domainHashOf('shardnet/draw/v1', [seed, u32Of(counter)]))
    for (let at = 0; at < block.length; at += 4) yield block.readUInt32BE(at)
  }
}

/** Takes items out of a list. A word of the last, incomplete round would favour the first ones. */
function drawFrom(items: number[], count: number, words: Iterator<number, never>): number[] {
  const drawn: number[] = []
  while (drawn.length < count) {
    const word = words.next().value
    const at = word % items.length
    if (word - at + items.length <= 2 ** 32) drawn.push(...items.splice(at, 1))
  }
  return drawn
}
