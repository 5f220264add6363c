import { type RefusalCode, type RefusalName, refusalNameOf } from '@shardnet/client/rpc'
import type { ClientConnection, Runtime } from '@shardnet/node/runtime'
import type { Effect, Input } from '@shardnet/protocol/consensus'
import { hashOfBytes, joinBytes, must, mustHold, sha256 } from '@shardnet/protocol/primitives'
import type { ClientTransfer } from './client-transfer.ts'
import type { MachineHost } from './machine-watch.ts'

/**
 * Refusals that depend on a validator's state. Other members accept a batch with such transactions,
 * and a Byzantine or lagging author makes one, so the ledger must meet them in every world.
 */
const ORDERED_ANYWAY: ReadonlySet<RefusalName | null> = new Set<RefusalName>([
  'NONCE_USED',
  'NONCE_AHEAD',
  'NONCE_TAKEN',
  'EXPIRED',
  'VALIDITY_TOO_FAR',
  'UNKNOWN_PAYER',
  'RESHARDING',
  // Clients sign correctly, so this is the owner's registration with a wrong claim.
  'BAD_SIGNATURE',
])

/** One hand-over of a transfer. Clients may hand in the same transfer twice. */
interface Offer {
  readonly transfer: ClientTransfer
  readonly client: ClientConnection
}

/** The clients of one process. They submit to its runtime, and retry when it tells them to. */
export class MachineClients {
  readonly #machine: MachineHost
  readonly #process: { readonly runtime: Runtime }
  readonly #connection: ClientConnection = { isOpen: true, owner: 'clients' }
  readonly #unanswered = new Set<Offer>()
  /** Transfers that wait for a batch beside those of the admission queue. */
  readonly #unchecked: ClientTransfer[] = []
  /** The transfers of such batches, by the input that gave them to the replica. */
  readonly #batches = new WeakMap<Input, readonly ClientTransfer[]>()
  /** Own batches that are not on disk yet, in order; null for those of the admission queue. */
  readonly #unlogged: (readonly ClientTransfer[] | null)[] = []
  /** Whether the effect that is running says that a final block has a parcel. */
  #isFinal = false

  constructor(machine: MachineHost, process: { readonly runtime: Runtime }) {
    this.#machine = machine
    this.#process = process
  }

  /** Transfers that the validator took, and has neither acknowledged nor refused. */
  get unanswered(): ClientTransfer[] {
    return [...this.#unanswered].map(({ transfer }) => transfer)
  }

  /** Hands in transfers. Returns false if some were turned away, which are retried later. */
  submit(transfers: readonly ClientTransfer[], client = this.#connection): boolean {
    const machine = this.#machine
    const offers = transfers.map((transfer) => ({ transfer, client }))
    for (const offer of offers) this.#unanswered.add(offer)
    const answer = this.#process.runtime.submit({
      client,
      bytes: joinBytes(transfers.map(({ bytes }) => bytes)),
      count: transfers.length,
      firstReference: 0,
      listener: {
        onRefused: (at, code) => this.#onRefused(this.#answer(offers[at]), code),
        onAcknowledged: (first, count) =>
          this.#acknowledge(offers.slice(first, first + count).map((one) => this.#answer(one))),
      },
    })
    if (!this.#isUp) return false
    const unansweredOfOthers = [...this.#unanswered].filter((one) => one.client !== client).length
    machine.ports.watch.onSubmitted(machine, { count: offers.length, answer, unansweredOfOthers })
    if (answer.kind === 'taken') return true
    machine.world.counts.add('admission: turned away')
    const left = offers.slice(answer.taken).map((offer) => this.#answer(offer))
    machine.later(answer.retryAfterMs, () => machine.guarded(() => this.submit(left, client)))
    return false
  }

  /** A new connection hands in one frame after the other, until the validator turns one away. */
  flood(frames: Iterable<readonly ClientTransfer[]>): void {
    const client = { isOpen: true, owner: 'flood' }
    for (const frame of frames)
      if (!this.submit(frame, client) || this.#unanswered.size === 0) return
  }

  /** Puts transfers into a batch of this validator unchecked, as soon as it has capacity. */
  packUnchecked(transfers: readonly ClientTransfer[]): void {
    this.#unchecked.push(...transfers)
    this.#machine.later(0, () => this.packWaiting())
  }

  /** Call it when the replica may have capacity again. */
  packWaiting(): void {
    const { driver } = this.#process.runtime
    const { batchBytesMax, uplink = null } = this.#machine.world.plan
    while (this.#unchecked.length > 0 && driver.capacity > 0) {
      let length = 0
      const over = this.#unchecked.findIndex(
        ({ bytes }) => (length += bytes.length) > batchBytesMax,
      )
      const transfers = this.#unchecked.splice(0, over === -1 ? Infinity : Math.max(1, over))
      const body = joinBytes(transfers.map(({ bytes }) => bytes))
      const bodyHash = hashOfBytes(sha256(body))
      const input = { kind: 'packed', body, bodyHash, count: transfers.length, uplink } as const
      this.#batches.set(input, transfers)
      driver.feed(input)
    }
  }

  /** The replica has taken an input. */
  onInput(input: Input): void {
    if (input.kind === 'packed') this.#unlogged.push(this.#batches.get(input) ?? null)
  }

  /** Sees each effect before it runs, and keeps the admission queue from hearing of our batches. */
  onEffect(effect: Effect): 'forRuntime' | 'taken' {
    const { counts } = this.#machine.world
    this.#isFinal = effect.kind === 'parcelOrdered'
    if (effect.kind === 'parcelOrdered') counts.add('parcel ordered')
    if (effect.kind === 'parcelReturned') counts.add('parcel returned')
    if (effect.kind !== 'batchLogged') return 'forRuntime'
    if (effect.replaces !== null) counts.add('batch signed anew')
    const transfers = effect.replaces === null ? this.#unlogged.shift() : null
    if (!transfers) return 'forRuntime'
    this.#acknowledge(transfers)
    return 'taken'
  }

  get #isUp(): boolean {
    return this.#machine.process === this.#process
  }

  #answer(offer: Offer | undefined): ClientTransfer {
    const known = must(offer, 'an answer is for a transaction of its submission')
    mustHold(this.#unanswered.delete(known), 'a transaction gets one answer')
    return known.transfer
  }

  #acknowledge(transfers: readonly ClientTransfer[]): void {
    this.#machine.ports.watch.onAcknowledged(this.#machine, transfers, this.#isFinal)
  }

  #onRefused(transfer: ClientTransfer, code: RefusalCode): void {
    if (!this.#isUp) return
    const name = refusalNameOf(code)
    transfer.onRefused?.(name)
    this.#machine.world.counts.add(`admission: ${name}`)
    if (ORDERED_ANYWAY.has(name) && transfer.isForged !== true) this.packUnchecked([transfer])
  }
}
