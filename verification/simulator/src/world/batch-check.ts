import type { BatchVerdict, Effect, Input } from '@shardnet/protocol/consensus'
import { bytesOfHash, joinBytes } from '@shardnet/protocol/primitives'
import { checkBatchFormat, checkParcelFormat } from '@shardnet/node/parts'
import type { SimulatedGenesis } from './genesis.ts'
import type { MachineHost } from './machine-watch.ts'
import { isSignedBy } from './transfer-signature.ts'

type Check = Extract<Effect, { kind: 'checkBatch' | 'checkParcel' }>

const CHECK_MEAN_MS = 0.5
/** Checks of one kind at a time; of one more nothing is known. */
const CHECKS_MAX = { checkBatch: 2, checkParcel: 8 }

/** Checks batches and parcels off the consensus thread, where there is capacity for so many. */
export class MachineChecker {
  readonly #machine: MachineHost
  readonly #feed: (input: Input) => void
  readonly #running = { checkBatch: 0, checkParcel: 0 }

  constructor(machine: MachineHost, feed: (input: Input) => void) {
    this.#machine = machine
    this.#feed = feed
  }

  check(effect: Check): void {
    const machine = this.#machine
    if (this.#running[effect.kind] === CHECKS_MAX[effect.kind]) {
      machine.world.counts.add('no capacity for a check')
      return machine.later(0, () => this.#answer(effect, 'unchecked'))
    }
    this.#running[effect.kind]++
    machine.later(machine.random.exponential(CHECK_MEAN_MS) * machine.slowness, () => {
      this.#running[effect.kind]--
      this.#answer(effect, checkBatch(effect, machine.world.genesis, machine.seat.shard))
    })
  }

  #answer(effect: Check, verdict: BatchVerdict | 'unchecked'): void {
    if (effect.kind === 'checkParcel') this.#feed({ ...effect, kind: 'parcelChecked', verdict })
    else this.#feed({ kind: 'batchChecked', digest: effect.digest, verdict })
  }
}

/**
 * Validates a batch or a parcel with the node's own stateless check, and with the stand-in
 * signatures of simulated clients.
 */
function checkBatch(effect: Check, genesis: SimulatedGenesis, shard: number): BatchVerdict {
  const rules = genesis.forms[shard]
  if (rules === undefined) throw new RangeError(`no shard ${shard}`)
  const rows =
    effect.kind === 'checkBatch'
      ? checkBatchFormat(effect, rules)
      : checkParcelFormat(effect, rules)
  if (typeof rows === 'string') return rows
  const { body } = effect
  const prefix = bytesOfHash(genesis.networkId)
  // Four words a row: key, signature, first signed byte, their number; as the signature kernel
  // takes them.
  for (let row = 0; row < rows.length; row += 4) {
    const [key, signature, first, length] = [rows[row], rows[row + 1], rows[row + 2], rows[row + 3]]
    if (key === undefined || signature === undefined || first === undefined || length === undefined)
      throw new RangeError('a row has four words')
    const signed = joinBytes([prefix, body.subarray(first, first + length)])
    const keyText = Buffer.from(body.subarray(key, key + 32)).toString('hex')
    if (!isSignedBy(keyText, signed, body.subarray(signature, signature + 64)))
      return 'badSignature'
  }
  return 'valid'
}
