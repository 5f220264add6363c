import type { Replica } from '@shardnet/protocol/consensus'
import { Bucket } from './bucket.ts'
import type { Peaks } from './peaks.ts'
import type { Step } from './step.ts'

/** The figures of verification/docs/bounds.md#parcels. */
const BATCH_BYTES = 65_536
const ATTEMPTS = 3
const FORGED_PER_SECOND = 800
const FORGED_BURST = 250
/** Views for which a member's parcels may be under check before the first verdict is charged. */
const VIEWS_AT_ONCE = 3
const TRANSACTION_BYTES_MIN = 64

/**
 * I26 and I27 for the direct path of one process: what it checks for a member, and what it sends.
 */
export class ParcelMeter {
  readonly #replica: Replica
  readonly #peaks: Peaks
  /** Bytes that are valid or under check, by member and view. */
  readonly #taken = new Map<string, number>()
  readonly #checks = new Map<number, { readonly slot: string; readonly bytes: number }>()
  /** Transactions of invalid parcels, by member. */
  readonly #forged = new Map<number, Bucket>()
  /** Bytes that it may still send for what its clients brought. */
  #credit = 0

  constructor(replica: Replica, peaks: Peaks) {
    this.#peaks = peaks
    this.#replica = replica
  }

  /** Returns what is beyond its limit; null when nothing is. */
  take({ input, effects }: Step): string | null {
    if (input.kind === 'parcel') this.#credit += ATTEMPTS * input.body.length
    for (const effect of effects) {
      if (effect.kind === 'send' && effect.message.kind === 'parcel')
        this.#credit -= effect.message.body.length
      if (effect.kind !== 'checkParcel' || input.kind !== 'message') continue
      const view = input.message.kind === 'parcel' ? input.message.view : 0
      const slot = `member ${input.from} in view ${this.#replica.parameters.epoch}/${view}`
      this.#checks.set(effect.check, { slot, bytes: effect.body.length })
      const bytes = this.#add(slot, effect.body.length)
      if (this.#peaks.exceeds('parcels: bytes of a member in a view', bytes, this.#share))
        return `checks ${bytes} bytes of parcels of ${slot}`
    }
    if (this.#credit < 0) return `sends its parcels more than ${ATTEMPTS} times`
    return input.kind === 'parcelChecked' ? this.#onChecked(input) : null
  }

  get #share(): number {
    const { batchBytesMax, faultyMax } = this.#replica.parameters
    return Math.min(batchBytesMax, BATCH_BYTES) / (faultyMax + 1)
  }

  #add(slot: string, bytes: number): number {
    const sum = (this.#taken.get(slot) ?? 0) + bytes
    this.#taken.set(slot, sum)
    return sum
  }

  #onChecked(input: Extract<Step['input'], { kind: 'parcelChecked' }>): string | null {
    const { check, from, count, verdict } = input
    const { slot = '', bytes = 0 } = this.#checks.get(check) ?? {}
    this.#checks.delete(check)
    if (verdict === 'valid') return null
    this.#add(slot, -bytes)
    if (verdict === 'unchecked') return null
    const { parameters, nowMs } = this.#replica
    const bucket = this.#forged.getOrInsertComputed(
      from,
      () => new Bucket(FORGED_PER_SECOND / parameters.size),
    )
    const level = Math.round(bucket.add(count, nowMs))
    const limit = FORGED_BURST + (VIEWS_AT_ONCE * this.#share) / TRANSACTION_BYTES_MIN
    if (!this.#peaks.exceeds('parcels: invalid transactions', level, limit)) return null
    return `checks invalid parcels of member ${from}, ${level} transactions ahead of the rate`
  }
}
