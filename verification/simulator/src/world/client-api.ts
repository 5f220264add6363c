import { hash } from 'node:crypto'
import type { Input } from '@shardnet/protocol/consensus'
import { joinBytes, type Hash } from '@shardnet/protocol/primitives'
import type { ClientTransfer } from './client-transfer.ts'

/** What the API needs of the process around it. */
export interface AdmissionPorts {
  /** Batches that the replica would take now. */
  capacity(): number
  pack(input: Extract<Input, { kind: 'packed' }>): void
  acknowledged(transfers: readonly ClientTransfer[]): void
}

const WAITING_MAX = 256

/**
 * Where clients hand in transfers: gathers them, packs them when the replica has capacity, and
 * acknowledges what is durable.
 */
export class ClientApi {
  readonly #ports: AdmissionPorts
  readonly #bytesMax: number
  readonly #waiting: ClientTransfer[] = []
  /** Handed to the replica and not yet on disk, in order. */
  readonly #unlogged: ClientTransfer[][] = []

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
      const bodyHash = hash('sha256', body, 'hex') as Hash
      this.#unlogged.push(packed)
      this.#ports.pack({ kind: 'packed', body, bodyHash, count: packed.length })
    }
  }

  onBatchLogged(): void {
    const packed = this.#unlogged.shift()
    if (packed !== undefined) this.#ports.acknowledged(packed)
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
