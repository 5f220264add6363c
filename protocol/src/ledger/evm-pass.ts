import { keccak_256 } from '@noble/hashes/sha3.js'
import { chainsOfShard, slotOfChain } from '../evm/chains.ts'
import type { EvmInput, EvmOutput, ExecutedEvmBlock, ReadCell } from '../evm/engine.ts'
import { openEnvelope } from '../evm/envelope.ts'
import { joinBytes } from '../primitives/bytes.ts'
import { must } from '../primitives/errors.ts'
import { bytesOfHash } from '../primitives/hash.ts'
import { CELL_KEY_BYTES } from '../wire/cell-form.ts'
import { resultCode, type ResultCode } from '../wire/result-code.ts'
import { arenaOf, offsetOf, transactionLengthAt } from '../wire/transaction.ts'
import { transactionKind } from '../wire/transaction-kind.ts'
import type { CellTable } from './cell-table.ts'
import type { CommittedBlock } from './executed-block.ts'
import { NO_ROW } from './key-table.ts'
import type { LedgerParameters } from './ledger-parameters.ts'

const NO_CELL = new Uint8Array(0)

/**
 * Executes the envelopes of a block on the shard's Ethereum chains, before its other transactions.
 * The envelopes passed the batch check, so their senders are taken on trust.
 */
export class EvmPass {
  readonly #evm: LedgerParameters['evm']
  readonly #chains: readonly number[]
  readonly #cells: CellTable
  readonly #key = arenaOf(new Uint8Array(CELL_KEY_BYTES))
  /** The results of the running block's envelopes; null if the block has no pass. */
  #results: readonly ResultCode[] | null = null
  #taken = 0

  constructor({ evm, shard, shards }: LedgerParameters, cells: CellTable) {
    this.#evm = evm
    this.#chains = chainsOfShard(shard, shards, evm?.parameters.chains ?? 0)
    this.#cells = cells
  }

  /** Reads a cell in place. */
  readonly read: ReadCell = (key) => {
    this.#key.bytes.set(key)
    const row = this.#cells.find(this.#key.view, 0)
    return row === NO_ROW ? NO_CELL : this.#cells.valueAt(row)
  }

  /** Writes block 0 of each of the shard's chains. */
  writeGenesis(): void {
    const evm = this.#evm
    if (evm === undefined) return
    for (const chain of this.#chains) this.#store(evm.engine.genesis(evm.parameters, chain))
  }

  /**
   * Runs the pass and stores its blocks. There is none in a shard without chains, nor in a closing
   * block or a stopped shard, whose state must not change.
   */
  run(block: CommittedBlock, isStopped: boolean): EvmOutput | undefined {
    const evm = this.#evm
    this.#results = null
    this.#taken = 0
    if (evm === undefined || this.#chains.length === 0) return undefined
    // mutant: pass-in-closing, pass-when-stopped
    if (block.isClosing || isStopped) return undefined
    const blockHash = bytesOfHash(block.hash)
    const chains = this.#chains.map((chain) => {
      const slot = slotOfChain(chain)
      return { chain, random: keccak_256(joinBytes([blockHash, Uint8Array.of(slot >> 8, slot)])) }
    })
    const timestamp = Math.floor(block.timeMs / 1_000)
    const input = { timestamp, chains, candidates: candidatesOf(block) }
    const output = evm.engine.execute(evm.parameters, input, this.read)
    for (const made of output.blocks) this.#store(made)
    this.#results = output.results
    return output
  }

  /** The result of the block's next envelope. */
  takeResult(): ResultCode {
    if (this.#results === null) return resultCode.stopped
    return must(this.#results[this.#taken++], 'an envelope has a result')
  }

  #store({ writes }: ExecutedEvmBlock): void {
    for (const { key, value } of writes) {
      this.#key.bytes.set(key)
      this.#cells.setValue(this.#cells.findOrAdd(this.#key.view, 0), value, 0, value.length)
    }
  }
}

function candidatesOf({ batches }: CommittedBlock): EvmInput['candidates'] {
  const candidates = []
  for (const { body } of batches) {
    const arena = arenaOf(body)
    for (let offset = 0, end = 0; offset < body.length; offset = end) {
      end = offset + transactionLengthAt(arena, offset)
      if (body[offset + offsetOf.kind] === transactionKind.evm)
        candidates.push(openEnvelope(body.subarray(offset, end)))
    }
  }
  return candidates
}
