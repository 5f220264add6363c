import { fetchGenesis, followConfigurations, type GenesisTrust } from '@shardnet/client/proofs'
import { RpcCallError, RpcClient } from '@shardnet/client/rpc'
import { createNativeTrust } from '../native-trust.ts'
import { type Hash, must } from '@shardnet/protocol/primitives'
import type { Seat } from '@shardnet/protocol/wire'

/** The id and size of a network, which are enough to follow its blocks. */
export interface NetworkLayout {
  readonly networkId: Hash
  readonly shards: number
  readonly validatorsPerShard: number
}

/**
 * The wait before another validator is asked for the proof of a configuration, while the first has
 * not answered.
 */
const STAGGER_MS = 250
/** The wait before a validator that did not prove the configuration it reported is asked again. */
const ASK_AGAIN_MS = 1_000

/**
 * Tracks which validator has which seat, using configurations that are proved from the network id.
 * It makes no request until a validator reports an unknown configuration, or a first seat that
 * differs from its id.
 */
export class Seating {
  readonly #network: NetworkLayout
  readonly #onLearned: () => void
  readonly #stop = new AbortController()
  /**
   * By validator address, the number of the configuration that it has claimed. The address that was
   * last asked for a proof comes last.
   */
  readonly #claims = new Map<string, number>()
  /**
   * By address, the earliest time to ask a validator again for the proof of its configuration;
   * infinite while a request is pending.
   */
  readonly #notBeforeMs = new Map<string, number>()
  /** By shard, the committee that was listed last. Each report of a block asks for it. */
  readonly #listed: {
    readonly configuration: number
    readonly trust: GenesisTrust | null
    readonly members: readonly number[]
  }[] = []
  #trust: GenesisTrust | null = null
  #newest = 0
  #timer: NodeJS.Timeout | undefined

  constructor(network: NetworkLayout, onLearned: () => void) {
    this.#network = network
    this.#onLearned = onLearned
  }

  /** The number of the newest proved configuration; 0 is the genesis. */
  get newest(): number {
    return this.#newest
  }

  /** Returns a validator id's index among all ids of the network, from 0. */
  numberOf({ shard, validator }: Seat): number {
    return shard * this.#network.validatorsPerShard + validator
  }

  /**
   * Lists the validator numbers of a committee's members, by seat; null while the configuration is
   * not known.
   */
  membersOf(shard: number, configuration: number): readonly number[] | null {
    if (configuration > this.newest) return null
    const known = this.#listed[shard]
    if (known?.configuration === configuration && known.trust === this.#trust) return known.members
    const members = Array.from({ length: this.#network.validatorsPerShard }, (_, validator) => {
      const seat = { shard, validator }
      return this.numberOf(this.#trust?.configurations.idAt(seat, configuration) ?? seat)
    })
    this.#listed[shard] = { configuration, trust: this.#trust, members }
    return members
  }

  /**
   * Returns the randomness that assigned the seats of a known configuration after the genesis, and
   * how many validators changed shard.
   */
  describeDraw(configuration: number): { readonly randomness: string; readonly moved: number } {
    const { randomness } = must(this.#trust?.configurations.at(configuration), 'it is known')
    let moved = 0
    for (let shard = 0; shard < this.#network.shards; shard++) {
      const before = new Set(this.membersOf(shard, configuration - 1))
      moved += new Set(this.membersOf(shard, configuration)).difference(before).size
    }
    return { randomness, moved }
  }

  /**
   * Notes that the validator at this address reported a configuration, and asks it for the proof if
   * that is new.
   */
  onClaim(address: string, configuration: number): void {
    if (configuration > this.newest) this.#note(address, configuration)
  }

  /**
   * Notes that a validator claims a first seat other than its id. Returns true if the genesis,
   * which is still to be fetched, may yet confirm that seat.
   */
  onOtherSeat(address: string): boolean {
    if (this.#trust === null) this.#note(address, 0)
    return this.#trust === null
  }

  #isProved(configuration: number): boolean {
    return this.#trust !== null && configuration <= this.newest
  }

  #note(address: string, configuration: number): void {
    this.#claims.set(address, configuration)
    if (this.#timer === undefined) this.#askNext()
  }

  close(): void {
    this.#stop.abort()
    clearTimeout(this.#timer)
  }

  #askNext(): void {
    for (const [address, claim] of this.#claims)
      if (this.#isProved(claim)) this.#claims.delete(address)
    this.#timer = undefined
    if (this.#claims.size === 0 || this.#stop.signal.aborted) return
    this.#timer = setTimeout(() => this.#askNext(), STAGGER_MS)
    for (const [address, claim] of this.#claims) {
      if ((this.#notBeforeMs.get(address) ?? 0) > performance.now()) continue
      this.#claims.delete(address)
      this.#claims.set(address, claim)
      return void this.#ask(address, claim)
    }
  }

  async #ask(address: string, claim: number): Promise<void> {
    const { signal } = this.#stop
    const source = { client: new RpcClient(address), signal }
    this.#notBeforeMs.set(address, Infinity)
    const known = this.#trust
    try {
      const found =
        this.#trust === null ? await fetchGenesis(this.#network.networkId, source) : null
      if (found?.kind === 'trusted') this.#trust ??= createNativeTrust(found.genesis)
      if (this.#trust !== null) await followConfigurations(this.#trust, source, claim)
    } catch (error) {
      if (!signal.aborted && !(error instanceof RpcCallError)) throw error
    }
    const before = this.#newest
    this.#newest = this.#trust?.configurations.newest ?? 0
    this.#notBeforeMs.set(address, this.#isProved(claim) ? 0 : performance.now() + ASK_AGAIN_MS)
    if ((this.newest > before || this.#trust !== known) && !signal.aborted) this.#onLearned()
  }
}
