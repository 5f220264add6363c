import { must, Random } from '@shardnet/protocol/primitives'
import {
  arenaOf,
  encodeCellTransaction,
  encodeTransfer,
  networkTagOf,
  offsetOf,
  ownerOfSlot,
  type HeaderFields,
} from '@shardnet/protocol/wire'
import { drawCellOperation } from './cell-draw.ts'
import type { ClientMemory, ClientTransfer, SimulatedAccount } from './client-transfer.ts'
import { DealLoad, type DealWorld } from './deal-load.ts'
import type { SimulatedGenesis } from './genesis.ts'
import type { Machine } from './machine.ts'
import type { OwnerWorld } from './owner.ts'
import { payerOf, signedTransfer } from './transfer-signature.ts'
import type { WorldPlan } from './world-plan.ts'

const ADDRESS_BYTES = 32
const VALID_HEIGHTS = 10_000
const NONCE_WINDOW = 64
/**
 * Payments of `payAtAll` at one validator, and payees of each: together more messages than two
 * shards have ranges for.
 */
const PAID_AT_ONCE = 4
const PAYEES = 12
/** A flood has frames of so many payments, and ends after the last if no frame is turned away. */
const FLOOD = { frames: 48, payments: 128 }
/** So many transactions clients remember, and so often they sign one again for a successor. */
const REMEMBERED = 32
const SIGNED_AGAIN_SHARE = 0.4

/**
 * The clients: accounts that pay each other, within shards and across, make deals, and write and
 * read cells, mostly as they should.
 */
export class Load {
  readonly #plan: WorldPlan
  readonly #genesis: SimulatedGenesis
  readonly #random: Random
  /** Next nonce of each account, by shard. */
  readonly #nonces: number[][]
  readonly #past: ClientTransfer[] = []
  readonly #sent: ClientTransfer[] = []
  /** What they sent to the predecessor. */
  readonly #old: readonly ClientTransfer[]
  readonly #deals: DealLoad
  #submitted = 0

  constructor(plan: WorldPlan, genesis: SimulatedGenesis, world: DealWorld, memory?: ClientMemory) {
    this.#plan = plan
    this.#genesis = genesis
    this.#random = new Random(plan.seed, 'load')
    this.#nonces = genesis.accounts.map((accounts) =>
      accounts.map(({ keyText }) => memory?.nonces.get(keyText) ?? 0),
    )
    this.#old = memory?.sent ?? []
    this.#deals = new DealLoad(plan, genesis, world, this.#nonces)
  }

  memory(): ClientMemory {
    const nonces = this.#genesis.accounts.flatMap((accounts, shard) =>
      accounts.map(({ keyText }, index) => [keyText, this.#nonces[shard]?.[index] ?? 0] as const),
    )
    return { nonces: new Map(nonces), sent: this.#sent }
  }

  /** More deals than a block times out begin in one shard, and wait for a payer who never locks. */
  openManyEscrows(machines: readonly (readonly Machine[])[]): void {
    const shard = this.#random.below(machines.length)
    const machine = this.#random.pick(machines[shard] ?? [])
    for (const locks of this.#deals.beginMany(shard)) {
      this.#submitted += locks.length
      machine.submit(locks)
    }
  }

  /** Plans the floods of the world, which all go to one validator. */
  planFloods({
    queue,
    machines,
    checkers,
  }: Pick<OwnerWorld, 'queue' | 'machines' | 'checkers'>): void {
    const machine = new Random(this.#plan.seed, 'flood').pick(machines.flat())
    const frames = () => this.#floodFrames(checkers.agreement.heightOf(0))
    for (const atMs of this.#plan.load.floodsAtMs ?? [])
      queue.at(atMs, () => machine.serve((clients) => clients.flood(frames())))
  }

  *#floodFrames(height: number): Iterable<ClientTransfer[]> {
    for (let frame = 0; frame < FLOOD.frames; frame++) {
      this.#submitted += FLOOD.payments
      yield Array.from({ length: FLOOD.payments }, () => this.#pay(0, height, 1))
    }
  }

  get submitted(): number {
    return this.#submitted + this.#deals.submittedApart
  }

  /** Milliseconds until clients of a shard come again. */
  nextPauseMs(): number {
    return this.#random.exponential(this.#plan.load.pauseMs)
  }

  /** Some clients of a shard hand in transfers at one of its validators. */
  arrive(shard: number, machines: readonly Machine[], height: number): void {
    const random = this.#random
    if (this.#accountsOf(shard).length === 0) return
    const clients = 1 + random.below(this.#plan.load.transfersMax)
    const { deals, locks } = this.#deals.arrive(shard, clients)
    const others = Array.from({ length: clients - deals }, () => this.#draw(shard, height))
    const transfers = [...locks, ...others]
    this.#submitted += transfers.length
    random.pick(machines).submit(transfers)
    // Clients that heard nothing send the same bytes to another validator.
    if (random.chance(0.1)) random.pick(machines).submit(transfers)
  }

  /**
   * Ordinary payments at each validator of a shard, to other shards where there are any. Returns
   * how many were handed in.
   */
  payAtAll(shard: number, machines: readonly Machine[], height: number): number {
    const payees = this.#accountsOf((shard + 1) % this.#plan.shards)
    if (this.#accountsOf(shard).length === 0 || payees.length === 0) return 0
    const up = machines.filter(({ isUp }) => isUp)
    for (const machine of up)
      machine.submit(Array.from({ length: PAID_AT_ONCE }, () => this.#pay(shard, height)))
    this.#submitted += PAID_AT_ONCE * up.length
    return PAID_AT_ONCE * up.length
  }

  #pay(shard: number, height: number, payeeCount = PAYEES): ClientTransfer {
    const index = this.#random.below(this.#accountsOf(shard).length)
    const payer = this.#accountOf(shard, index)
    const ofShard = must(this.#nonces[shard], 'the shard exists')
    const nonce = must(ofShard[index], 'an account has a nonce')
    ofShard[index] = nonce + 1
    const { address } = this.#random.pick(this.#accountsOf((shard + 1) % this.#plan.shards))
    const payees = Array.from({ length: payeeCount }, () => ({ address, amount: 1 }))
    const validUntil = height + VALID_HEIGHTS
    const header = this.#headerOf(payer, { nonce, validUntil })
    const bytes = encodeTransfer({ ...header, fee: 1, payees, payload: new Uint8Array(0) })
    return signedTransfer(this.#genesis.networkId, shard, bytes)
  }

  #headerOf(
    { slot, key }: SimulatedAccount,
    { nonce, validUntil }: { nonce: number; validUntil: number },
  ): Omit<HeaderFields, 'fee'> {
    return { networkId: this.#genesis.networkId, payerSlot: slot, payerKey: key, nonce, validUntil }
  }

  #draw(shard: number, height: number): ClientTransfer {
    const random = this.#random
    const { oddShare } = this.#plan.load
    const past = this.#past
    if (past.length > 0 && random.chance(oddShare / 4)) {
      const again = random.pick(past)
      if (again.shard === shard) return again
    }
    const old = this.#old.filter(
      ({ bytes }) => ownerOfSlot(payerOf(bytes).slot, this.#plan.shards) === shard,
    )
    if (old.length > 0 && random.chance(SIGNED_AGAIN_SHARE))
      return this.#signAgain(random.pick(old), shard, height)
    const odd = random.chance(oddShare) ? random.below(6) : -1
    const index = random.below(this.#accountsOf(shard).length)
    const payer = this.#accountOf(shard, index)
    const ofShard = must(this.#nonces[shard], 'the shard exists')
    const next = must(ofShard[index], 'an account has a nonce')
    const nonce = this.#nonceOf(odd, next)
    if (nonce === next) ofShard[index] = next + 1
    const validUntil =
      odd === 3 ? Math.max(0, height + random.below(8) - 2) : height + VALID_HEIGHTS
    const transfer = this.#sign(payer, { nonce, validUntil, odd })
    if (past.length < 64) past.push(transfer)
    if (this.#sent.push(transfer) > REMEMBERED) this.#sent.shift()
    return transfer
  }

  /** With the same nonce, as a client does that has not heard what became of a transaction. */
  #signAgain(old: ClientTransfer, shard: number, height: number): ClientTransfer {
    const { networkId } = this.#genesis
    const { bytes, view } = arenaOf(old.bytes.slice())
    view.setUint32(offsetOf.networkTag, networkTagOf(networkId))
    view.setUint32(offsetOf.validUntil, height + VALID_HEIGHTS)
    return signedTransfer(networkId, shard, bytes)
  }

  #nonceOf(odd: number, next: number): number {
    const random = this.#random
    if (odd === 0) return Math.max(0, next - 1 - random.below(4))
    if (odd === 1) return next + NONCE_WINDOW - 2 + random.below(4)
    if (odd === 2) return next + 1 + random.below(5)
    return next
  }

  #sign(
    payer: SimulatedAccount,
    { nonce, validUntil, odd }: { nonce: number; validUntil: number; odd: number },
  ): ClientTransfer {
    const random = this.#random
    const key = odd === 5 ? random.bytes(ADDRESS_BYTES) : payer.key
    const header = this.#headerOf({ ...payer, key }, { nonce, validUntil })
    const bytes = random.chance(this.#plan.load.cellShare)
      ? this.#encodeOnCell(header, payer)
      : this.#encodeTransfer(header, payer, odd === 4)
    return signedTransfer(this.#genesis.networkId, payer.shard, bytes)
  }

  #encodeTransfer(
    header: Omit<HeaderFields, 'fee'>,
    payer: SimulatedAccount,
    isTooMuch: boolean,
  ): Uint8Array {
    const random = this.#random
    const { balance } = this.#plan
    const payees = Array.from({ length: random.chance(0.8) ? 1 : 1 + random.below(4) }, () => ({
      address: this.#payeeOf(payer.shard),
      amount: isTooMuch ? balance * 3 : 1 + random.below(balance / 10),
    }))
    // Such a fee leaves nothing, so where deals are made every other account never offers it.
    const index = this.#accountsOf(payer.shard).indexOf(payer)
    const isThrifty = this.#plan.deals.share > 0 && index % 2 === 0
    const fee = random.pick([0, 1, 1, isThrifty ? 2 : balance])
    const payload = random.bytes(random.pick([0, 0, 8]))
    return encodeTransfer({ ...header, fee, payees, payload })
  }

  #encodeOnCell(header: Omit<HeaderFields, 'fee'>, payer: SimulatedAccount): Uint8Array {
    const random = this.#random
    // Around what a new cell costs; more than some payers have.
    const fee = random.pick([0, 1, 99, 100, 100])
    const payload = random.bytes(random.pick([0, 0, 8]))
    const operation = drawCellOperation(random, payer.slot)
    return encodeCellTransaction({ ...header, fee, operation, payload })
  }

  #payeeOf(shard: number): Uint8Array {
    const random = this.#random
    const { shards, load } = this.#plan
    let to = shard
    if (shards > 1 && random.chance(load.crossShare))
      to = (shard + 1 + random.below(shards - 1)) % shards
    const accounts = this.#accountsOf(to)
    const account = random.pick(accounts.length > 0 ? accounts : this.#accountsOf(shard))
    if (!random.chance(0.1)) return account.address
    // Somebody new, in a slot that others have already.
    const address = random.bytes(ADDRESS_BYTES)
    address.set(account.address.subarray(0, 2))
    return address
  }

  #accountsOf(shard: number): readonly SimulatedAccount[] {
    return must(this.#genesis.accounts[shard], 'the shard exists')
  }

  #accountOf(shard: number, index: number): SimulatedAccount {
    const account = this.#genesis.accounts[shard]?.[index]
    if (account === undefined) throw new RangeError(`no account ${index} in shard ${shard}`)
    return account
  }
}
