import type { EvmBlockId, EvmParameters, ExecutedEvmBlock } from '@shardnet/protocol/evm'
import { bytesOfHash, must } from '@shardnet/protocol/primitives'
import { type BlockHeader, blockHashOf } from '@shardnet/protocol/wire'
import { openOwnEnvelope, type OpenedEnvelope } from './envelope-form.ts'
import {
  BASE_FEE,
  type CellSource,
  type ChainHead,
  headOf,
  keccakOf,
  reverseBits,
  slotBytesOf,
  weiIn,
} from './evm-cells.ts'
import type { ShardRules } from './network.ts'
import type { ReplayCells } from './replay-cells.ts'
import { shardOfSlot } from './replay-message.ts'
import { type Result, RESULTS } from './replay-results.ts'
import type { Finding } from './report.ts'

const NO_CELL = Buffer.alloc(0)

/** The rules of a shard that its Ethereum chains depend on. */
export type EvmRules = Pick<ShardRules, 'shard' | 'shards' | 'evm'>

/**
 * An Ethereum block of the replay, with all that `executeAgain` needs. Only `hash`, `header`,
 * `writes` and the candidates' results come from the engine.
 */
export interface ReplayedEvmBlock extends EvmBlockId, Pick<ExecutedEvmBlock, 'header' | 'writes'> {
  readonly parameters: EvmParameters
  readonly parent: ChainHead
  /** In Unix seconds. */
  readonly timestamp: number
  readonly random: Buffer
  /** The chain's envelopes in the shard's block, also those that are not in this block. */
  readonly candidates: readonly (OpenedEnvelope & { readonly result: Result })[]
  /**
   * Whether the balances fell by more than the base fees. That is valid only if a contract was
   * destroyed with its ether, which takes a second execution to tell.
   */
  readonly destroysEther: boolean
  /** Reads the cells before this block. It stays valid, but each later block makes it slower. */
  readonly readBefore: CellSource
}

/** The former values of the cells that one block changed, and the same for the next block. */
interface Undo {
  readonly values: Map<string, Buffer>
  next: Undo | null
}

/** A shard's Ethereum chains in the replay. The validators' engine executes their transactions. */
export class ReplayEvm {
  /** What was wrong in the blocks so far, although all validators may agree on it. */
  readonly problems: Finding[] = []
  readonly #rules: EvmRules
  readonly #cells: ReplayCells
  readonly #chains: readonly number[]
  /** Links lead only forwards, so older entries are freed with the blocks that refer to them. */
  #undo: Undo = { values: new Map(), next: null }
  #height = 0

  constructor(rules: EvmRules, cells: ReplayCells) {
    this.#rules = rules
    this.#cells = cells
    const all = Array.from({ length: rules.evm?.parameters.chains ?? 0 }, (_, chain) => chain)
    this.#chains = all.filter((one) => shardOfSlot(reverseBits(one), rules.shards) === rules.shard)
  }

  /** Writes block 0 of each chain, which has to hold exactly the ether of `alloc`. */
  addGenesis(): void {
    for (const chain of this.#chains) {
      const { engine, parameters } = must(this.#rules.evm, 'chains have parameters')
      const { added } = this.#store(engine.genesis(parameters, chain))
      const funded = Object.values(parameters.alloc).reduce((sum, a) => sum + BigInt(a.balance), 0n)
      if (added !== funded)
        this.#report('etherBroken', `chain ${chain} begins with ${added} wei, not ${funded}`)
    }
  }

  /** Executes the envelopes of a block that has a pass, and returns the result of each. */
  run(header: BlockHeader | undefined, envelopes: readonly Buffer[]) {
    const { evm } = this.#rules
    if (evm === undefined || this.#chains.length === 0) return { results: [], blocks: [] }
    const { height, timeMs } = must(header, 'the EVM needs the header of a block')
    this.#height = height
    const hash = bytesOfHash(blockHashOf(must(header, 'a header')))
    const timestamp = Math.floor(timeMs / 1_000)
    const chains = this.#chains.map((chain) => {
      const parent = must(headOf(chain, this.#read), 'a chain has a head cell')
      return { chain, parent, random: keccakOf(hash, slotBytesOf(chain)) }
    })
    const opened = envelopes.map(openOwnEnvelope)
    const input = { timestamp, chains, candidates: opened }
    const output = evm.engine.execute(evm.parameters, input, (key) => this.#read(nameOf(key)))
    if (output.panickedAt !== null)
      this.#report('enginePanicked', `the EVM engine panicked at envelope ${output.panickedAt}`)
    const judged = opened.map((one, at) => {
      return { ...one, result: RESULTS[must(output.results[at], 'an envelope has a result')] }
    })
    const blocks = chains.flatMap(({ chain, parent, random }): ReplayedEvmBlock[] => {
      const candidates = judged.filter((one) => one.chain === chain)
      const made = output.blocks.find((one) => one.chain === chain)
      const isDue = timestamp > parent.timestamp || candidates.some(isIncluded)
      if (isDue !== (made !== undefined))
        this.#report('evmBlockWrong', `chain ${chain} ${isDue ? 'lacks a' : 'has an extra'} block`)
      if (made === undefined) return []
      const own = { parent, random, timestamp: Math.max(timestamp, parent.timestamp), candidates }
      return [{ parameters: evm.parameters, ...own, ...this.#append(made, parent) }]
    })
    return { results: judged.map(({ result }) => result), blocks }
  }

  readonly #read: CellSource = (key) => this.#cells.find(key) ?? NO_CELL

  /** Stores a block, and checks its head and its ether. */
  #append(made: ExecutedEvmBlock, parent: ChainHead) {
    const { chain, hash, header, writes, gasUsed } = made
    const number = parent.number + 1
    const name = `block ${number} of chain ${chain}`
    const { added, readBefore } = this.#store(made)
    const head = headOf(chain, this.#read)
    const isNamed = made.number === number && keccakOf(header).toString('hex') === hash
    if (!isNamed || head?.number !== number || head.hash.toString('hex') !== hash)
      this.#report('evmBlockWrong', `the header and the head cell of ${name} do not match`)
    const minted = added + BigInt(gasUsed) * BASE_FEE
    if (minted > 0n) this.#report('etherBroken', `${name} creates ${minted} wei`)
    return { chain, number, hash, header, writes, destroysEther: minted < 0n, readBefore }
  }

  /** Returns the wei that the writes add to all balances, and a view of the cells before them. */
  #store({ writes }: ExecutedEvmBlock) {
    const undo = this.#undo
    this.#undo = undo.next = { values: new Map(), next: null }
    let added = 0n
    for (const write of writes) {
      const [key, value] = [nameOf(write.key), Buffer.from(write.value)]
      const before = this.#read(key)
      undo.values.set(key, before)
      added += weiIn(key, value) - weiIn(key, before)
      this.#cells.write(Buffer.from(write.key), value)
    }
    const readBefore: CellSource = (key) => {
      for (let later: Undo | null = undo; later !== null; later = later.next) {
        const value = later.values.get(key)
        if (value !== undefined) return value
      }
      return this.#read(key)
    }
    return { added, readBefore }
  }

  #report(code: Finding['code'], message: string): void {
    this.problems.push({ code, shard: this.#rules.shard, height: this.#height, message })
  }
}

/** Whether a candidate with this result is in its chain's block. */
function isIncluded({ result }: { readonly result: Result }): boolean {
  return result === 'OK' || result === 'REVERTED'
}

function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')
}
