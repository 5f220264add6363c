import { hash } from 'node:crypto'
import type { Effect, Input } from '@shardnet/protocol/consensus'
import { joinBytes, must, type Hash } from '@shardnet/protocol/primitives'
import type { ClientTransfer } from './client-transfer.ts'

/** What the API needs of the process around it. */
export interface AdmissionPorts {
  /** Batches that the replica would take now. */
  capacity(): number
  pack(input: Extract<Input, { kind: 'packed' }>): void
  /** Bytes that may take the direct path now. */
  parcelCapacity(): number
  sendParcel(input: Extract<Input, { kind: 'parcel' }>): void
  /** @param isFinal a final block has them; else a batch on our disk does. */
  acknowledged(transfers: readonly ClientTransfer[], isFinal: boolean): void
}

const WAITING_MAX = 256

/**
 * Where clients hand in transfers: gathers them, packs them when the replica has capacity, and
 * acknowledges what is durable or final.
 */
export class ClientApi {
  readonly #ports: AdmissionPorts
  readonly #bytesMax: number
  readonly #waiting: ClientTransfer[] = []
  /** Handed to the replica and not yet on disk, in order. */
  readonly #unlogged: ClientTransfer[][] = []
  readonly #parcels = new Map<number, readonly ClientTransfer[]>()
  #nextParcel = 1
  /** What waits begins with a parcel that came back. */
  #hasReturned = false

  constructor(ports: AdmissionPorts, bytesMax: number) {
    this.#ports = ports
    this.#bytesMax = bytesMax
  }

  submit(transfers: readonly ClientTransfer[]): void {
    for (const transfer of transfers)
      if (this.#waiting.length < WAITING_MAX) this.#waiting.push(transfer)
    this.tryPack()
  }

  /** Packs while the replica has capacity. */
  tryPack(): void {
    while (this.#waiting.length > 0 && this.#ports.capacity() > 0) {
      const packed = this.#take()
      const body = joinBytes(packed.map(({ bytes }) => bytes))
      if (!this.#hasReturned && body.length <= this.#ports.parcelCapacity()) {
        const id = this.#nextParcel++
        this.#parcels.set(id, packed)
        this.#ports.sendParcel({ kind: 'parcel', id, body, count: packed.length })
        continue
      }
      this.#hasReturned = false
      const bodyHash = hash('sha256', body, 'hex') as Hash
      this.#unlogged.push(packed)
      this.#ports.pack({ kind: 'packed', body, bodyHash, count: packed.length })
    }
  }

  onBatchLogged(): void {
    const packed = this.#unlogged.shift()
    if (packed !== undefined) this.#ports.acknowledged(packed, false)
  }

  onParcelEnded({ kind, id }: Extract<Effect, { kind: 'parcelOrdered' | 'parcelReturned' }>): void {
    const transfers = must(this.#parcels.get(id), 'a parcel ends once')
    this.#parcels.delete(id)
    if (kind === 'parcelOrdered') return this.#ports.acknowledged(transfers, true)
    this.#waiting.unshift(...transfers)
    this.#hasReturned = true
    this.tryPack()
  }

  #take(): ClientTransfer[] {
    let bytes = 0
    let count = 0
    for (const transfer of this.#waiting) {
      bytes += transfer.bytes.length
      if (count > 0 && bytes > this.#bytesMax) break
      count++
    }
    return this.#waiting.splice(0, count)
  }
}
