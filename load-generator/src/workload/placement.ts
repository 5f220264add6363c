/**
 * An account placement chooses the shards of the addresses of recorded or synthetic transfers. It
 * is a JavaScript file, as are the built-in ones in `examples/`, and runs in a VM context of
 * `profiles/module.ts`.
 *
 * It is shown the trace in order, and never a transfer before its turn. It is asked for the shard
 * of each address when that first appears, and after each epoch for addresses to move. The
 * transfers of `trainOn` come first and are not sent, and their moves are free.
 *
 * The answers depend only on the trace and the seed. So `planned-load.ts` gets them all before the
 * run, as a `Replay` in which each move leads to a new account, and the genesis can have those
 * accounts. `moves.ts` says how a run pays for a move. The columns fromShard and toShard of a trace
 * are followed in the same way.
 */
import { must, Random } from '@shardnet/protocol/primitives'
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { inspect, types } from 'node:util'
import { runInNewContext } from 'node:vm'
import { WorkloadError } from '../common/workload-error.ts'
import type { PlacementFacts } from '../result/replay-shape.ts'
import { isPlacementFile } from './api/fields.ts'
import type { Placement, PlacementContext, PlacementRules } from './api/own-profile.ts'
import type { PlacedAccounts, PlacedTransfers } from './api/profile.ts'
import { requireSynchronous, evaluateUserModule, runUserCode } from './profiles/module.ts'
import { hashAddress, type Transfers } from './replay/read-replay.ts'
import { type OpenFile, readWholeText } from './replay/unpacked.ts'

/**
 * The base time limit for running an account placement, which grows by a second for each thousand
 * transfers.
 */
const SECONDS_MIN = 20
const TRANSFERS_PER_SECOND = 1_000
/** The most moves of one load. */
const MOVES_MAX = 2_000_000
const BRIEFLY = { breakLength: Infinity, depth: 0, maxArrayLength: 3, maxStringLength: 80 }
/**
 * A placement's console, which writes to standard error because standard output may carry a result
 * as JSON.
 */
const CONSOLE = new console.Console(process.stderr)
const NONE = -1

/** The code of a placement, with the name under which errors and results show it. */
export interface PlacementCode {
  readonly file: string
  readonly text: string
}

/** The transfers of a trace from `first` until before `end`. */
export interface TransferRange {
  readonly first: number
  readonly end: number
}

/** The inputs of a placement. */
export interface PlacementTask extends Pick<PlacementContext, 'shards' | 'options' | 'epoch'> {
  readonly trace: Transfers
  readonly learned: TransferRange
  readonly sent: TransferRange
  readonly seed: number
  readonly trainedOn: PlacementFacts['trainedOn']
}

/** Reads the code of a built-in placement, or of a user's file. */
export function readPlacement(file: string, open: OpenFile): PlacementCode {
  if (isPlacementFile(file)) return { file, text: readWholeText(file, open) }
  if (file === 'hash') return { file, text: 'export default () => ({})' }
  const example =
    file === 'clpa'
      ? new URL('../../../examples/clpa.js', import.meta.url)
      : new URL('../../../examples/first-contact.js', import.meta.url)
  return { file, text: readFileSync(example, 'utf8') }
}

/**
 * Assigns accounts to the addresses of a trace, and records the transfers and moves between those
 * accounts.
 */
class AccountBook {
  /** The number of paid moves. */
  moveCount = 0
  /**
   * For each address of a replay, a number whose remainder by the number of shards is its shard.
   * The next array has its account once that has been used.
   */
  readonly #homeByAddress: Float64Array
  readonly #accountByAddress: Int32Array
  readonly #homes: number[] = []
  readonly #pairs: number[] = []
  readonly #moves: number[] = []

  constructor(addresses: number) {
    this.#homeByAddress = new Float64Array(addresses).fill(NONE)
    this.#accountByAddress = new Int32Array(addresses).fill(NONE)
  }

  /**
   * The home of an address, a number which, modulo the shards, is its shard; `NONE` before it has
   * one.
   */
  findHome(address: number): number {
    return this.#homeByAddress[address] ?? NONE
  }

  /** Assigns a replayed address its shard, without recording an account move. */
  settle(address: number, home: number): void {
    this.#homeByAddress[address] = home
    this.#accountByAddress[address] = NONE
  }

  /**
   * Records the move of a replayed address to a new account in a given shard, before the next
   * transfer.
   */
  move(address: number, home: number): void {
    const from = this.#useAccount(address)
    this.settle(address, home)
    this.#moves.push(this.#pairs.length / 2, from, this.#useAccount(address))
    this.moveCount += 1
  }

  transfer(payer: number, payee: number): void {
    this.#pairs.push(this.#useAccount(payer), this.#useAccount(payee))
  }

  finish(): PlacedTransfers {
    return {
      pairs: Uint32Array.from(this.#pairs),
      homes: Uint32Array.from(this.#homes),
      moves: Uint32Array.from(this.#moves),
    }
  }

  #useAccount(address: number): number {
    if (this.#accountByAddress[address] === NONE)
      this.#accountByAddress[address] = this.#homes.push(this.findHome(address)) - 1
    return this.#accountByAddress[address] ?? NONE
  }
}

/**
 * Assigns shards to the addresses in a range of a trace's transfers: by the trace's own shard
 * columns, or else by their hash.
 */
export function placeAccountsAsRecorded(
  trace: Transfers,
  sent: TransferRange,
  seed: number,
): PlacedTransfers {
  const { addresses, pairs, shards } = trace
  const book = new AccountBook(addresses.length)
  for (let at = 2 * sent.first; at < 2 * sent.end; at += 2) {
    for (const side of [at, at + 1]) {
      const address = pairs[side] ?? 0
      const home = book.findHome(address)
      const shard = shards?.[side]
      if (home === NONE) book.settle(address, shard ?? hashAddress(addresses[address] ?? '', seed))
      else if (shard !== undefined && shard !== home) book.move(address, shard)
    }
    book.transfer(pairs[at] ?? 0, pairs[at + 1] ?? 0)
  }
  return book.finish()
}

/**
 * Runs a placement over a trace, and returns the transfers and moves to send.
 * @throws {WorkloadError} if it throws, is not deterministic, or answers with anything but shards.
 */
export function placeAccounts(
  code: PlacementCode,
  task: PlacementTask,
): { readonly transfers: PlacedTransfers; readonly placement: PlacedAccounts } {
  const { learned, sent, shards, trainedOn } = task
  const count = learned.end - learned.first
  const seconds = Math.ceil(SECONDS_MIN + (count + sent.end - sent.first) / TRANSFERS_PER_SECOND)
  let run: PlacementRun | undefined
  try {
    const work = () => (run = new PlacementRun(code, task))
    runInNewContext('work()', { work }, { timeout: 1_000 * seconds })
  } catch (error) {
    if (error instanceof WorkloadError) throw error
    const expected = `its answers within ${seconds}s`
    throw new WorkloadError([{ path: code.file, expected, got: 'a placement that takes longer' }])
  }
  const { book, placedShare } = must(run, 'the placement has run')
  const sha256 = hash('sha256', code.text)
  const facts = { name: code.file, sha256, trainedOn, transfers: count, placedShare }
  return { transfers: book.finish(), placement: { shards, facts } }
}

/**
 * One run of an account placement over the transfers of a trace, which its constructor performs.
 */
class PlacementRun {
  readonly book: AccountBook
  /** The share of the sent addresses for which the placement chose a shard. */
  readonly placedShare: number
  readonly #code: PlacementCode
  readonly #task: PlacementTask
  readonly #rules: PlacementRules
  /** The index in the trace of each address that has appeared so far. */
  readonly #numbers = new Map<string, number>()
  readonly #answered = new Set<number>()
  readonly #transfers: (readonly [string, string])[] = []
  readonly #loads: number[]

  constructor(code: PlacementCode, task: PlacementTask) {
    const { trace, learned, sent, epoch } = task
    this.#code = code
    this.#task = task
    this.#loads = Array.from({ length: task.shards }, () => 0)
    this.book = new AccountBook(trace.addresses.length)
    this.#rules = this.#start()
    for (let index = learned.first; index < learned.end; index++) {
      this.#processTransfer(index)
      // These epochs count back from the load, so that the last one is whole.
      if ((learned.end - index - 1) % epoch === 0) this.#askForMoves(false)
    }
    for (let index = sent.first; index < sent.end; index++) {
      if (index > sent.first && (index - sent.first) % epoch === 0) this.#askForMoves(true)
      this.book.transfer(...this.#processTransfer(index))
    }
    const used = new Set(trace.pairs.subarray(2 * sent.first, 2 * sent.end))
    this.placedShare = used.intersection(this.#answered).size / used.size
  }

  #start(): PlacementRules {
    const { shards, epoch, options, seed } = this.#task
    const rules: unknown = this.#call(() => {
      const placement: Placement = evaluateUserModule(this.#code, { console: CONSOLE })
      return placement({
        shards,
        epoch,
        options: { ...options },
        random: new Random(seed, 'placement'),
        transfers: this.#transfers,
        loads: this.#loads,
        hashOf: (address) => hashAddress(address, seed) % shards,
        shardOf: (address) => this.#findShard(this.#numbers.get(address)),
      })
    })
    const isRule = ([name, rule]: [string, unknown]) =>
      (name === 'place' || name === 'move') && typeof rule === 'function'
    const isObject = Object.prototype.toString.call(rules) === '[object Object]'
    if (isObject && Object.entries(rules as object).every(isRule)) return rules as PlacementRules
    throw this.#refuse('an object with the function place, move or both', rules)
  }

  #findShard(address: number | undefined): number | undefined {
    return address === undefined ? undefined : this.book.findHome(address) % this.#task.shards
  }

  /** Places the new addresses of a transfer, counts it, and returns the numbers of both. */
  #processTransfer(index: number): [payer: number, payee: number] {
    const { addresses, pairs } = this.#task.trace
    const ends: [number, number] = [pairs[2 * index] ?? 0, pairs[2 * index + 1] ?? 0]
    const transfer = Object.freeze([addresses[ends[0]] ?? '', addresses[ends[1]] ?? ''] as const)
    for (const number of ends) {
      if (this.book.findHome(number) !== NONE) continue
      const address = addresses[number] ?? ''
      const shard = this.#call(() => this.#rules.place?.(address, transfer))
      this.book.settle(number, this.#chooseHome(number, shard))
      this.#numbers.set(address, number)
    }
    this.#transfers.push(transfer)
    for (const shard of new Set(ends.map((number) => this.#findShard(number) ?? 0)))
      this.#loads[shard] = (this.#loads[shard] ?? 0) + 1
    return ends
  }

  #askForMoves(isPaid: boolean): void {
    const moves: unknown = this.#call(() => this.#rules.move?.())
    if (moves === undefined) return
    if (!types.isMap(moves)) throw this.#refuse('a Map from address to shard from move', moves)
    for (const [address, shard] of moves) {
      const number = this.#numbers.get(address as string)
      if (number === undefined) throw this.#refuse('moves of addresses that have appeared', address)
      if (shard === undefined) throw this.#refuse(`a shard to move ${String(address)} to`, shard)
      const home = this.#chooseHome(number, shard)
      if (shard === this.#findShard(number)) continue
      if (isPaid) this.book.move(number, home)
      else this.book.settle(number, home)
    }
    if (this.book.moveCount > MOVES_MAX)
      throw this.#refuse(`at most ${MOVES_MAX} moves`, this.book.moveCount)
  }

  /**
   * Validates the shard that a placement chose for an address, and returns a number which is that
   * shard modulo the shards. It keeps the rest of the address's hash, by which a resharding spreads
   * it.
   */
  #chooseHome(number: number, shard: unknown): number {
    const { trace, shards, seed } = this.#task
    const address = trace.addresses[number] ?? ''
    const hashed = hashAddress(address, seed)
    if (shard === undefined) return hashed
    if (typeof shard !== 'number' || !Number.isInteger(shard) || shard < 0 || shard >= shards)
      throw this.#refuse(`a shard from 0 to ${shards - 1} for ${address}`, shard)
    this.#answered.add(number)
    return shard + shards * Math.floor(hashed / shards / 2)
  }

  #call<T>(work: () => T): T {
    const when = `with ${this.#task.shards} shards, after ${this.#transfers.length} transfers`
    return runUserCode(this.#code, when, () => requireSynchronous(work()), 'placement')
  }

  #refuse(expected: string, answer: unknown): WorkloadError {
    const { shards } = this.#task
    const path = `${this.#code.file} with ${shards} ${shards === 1 ? 'shard' : 'shards'}`
    const got = inspect(answer, BRIEFLY).replace(/^(.{100}).+/s, '$1…')
    return new WorkloadError([{ path, expected, got }])
  }
}
