import { hash } from 'node:crypto'
import type { Replay } from '../api/profile.ts'
import { WorkloadError } from '../../common/workload-error.ts'
import { type OpenFile, type RecordedTransfer, TransferReader } from './transfer-reader.ts'

/** The CSV files of a replay, and the limits on how many transfers it takes from them. */
export interface ReplayRequest {
  readonly files: readonly string[]
  /** The seed of the hash that assigns addresses to shards, unless the files have shard columns. */
  readonly seed: number
  readonly transfersMax: number
  /** The limits for files with send times: a number of transfers, and a duration in ms. */
  readonly timed: { readonly transfersMax: number; readonly forMs: number }
}

/**
 * Reads the first transfers of some CSV files. Its memory depends on the transfers that it takes,
 * and not on the length of the files.
 * @throws {WorkloadError} with the line and column of invalid cells, or if no row is a transfer.
 */
export function readReplay(request: ReplayRequest, open: OpenFile): Replay {
  const { files, seed, transfersMax, timed } = request
  const reader = new TransferReader()
  const accounts = new AccountNumbers(seed)
  const pairs: number[] = []
  const timesMs: number[] = []
  let firstMs: number | null = null
  let hasMore = false
  for (const transfer of inChainOrder(reader.read(files, open), transfersMax + 1)) {
    const { from, fromShard, to, toShard, timeMs } = transfer
    firstMs ??= timeMs
    const atMs = timeMs === null ? null : timeMs - (firstMs ?? 0)
    const taken = pairs.length / 2
    hasMore =
      atMs === null ? taken >= transfersMax : taken >= timed.transfersMax || atMs > timed.forMs
    if (hasMore) break
    pairs.push(accounts.numberOf(from, fromShard), accounts.numberOf(to, toShard))
    if (atMs !== null) timesMs.push(atMs)
  }
  reader.refuseProblems()
  const { rows, skipped, shardMax } = reader
  if (pairs.length === 0) {
    const expected = 'a transfer of some value between two addresses that are no contracts'
    throw new WorkloadError([{ path: files.join(', '), expected, got: `none in ${rows} rows` }])
  }
  const counts = { rowsRead: rows, transfers: pairs.length / 2, accounts: accounts.homes.length }
  return {
    pairs: Uint32Array.from(pairs),
    homes: Uint32Array.from(accounts.homes),
    timesMs: firstMs === null ? null : Float64Array.from(timesMs),
    shardMax,
    facts: { ...counts, skipped, hasMore, placement: shardMax === null ? 'hash' : 'file' },
  }
}

/** The buffer's size at which it is sorted and cut, as a multiple of the transfers wanted. */
const KEPT_SHARE_MAX = 1.25

/** Yields the `count` earliest transfers by block and index, or all in file order without these. */
function* inChainOrder(
  transfers: Iterable<RecordedTransfer>,
  count: number,
): Generator<RecordedTransfer> {
  let kept: RecordedTransfer[] = []
  let orderMax = Number.POSITIVE_INFINITY
  const earliest = () => kept.sort((a, b) => (a.order ?? 0) - (b.order ?? 0)).slice(0, count)
  for (const transfer of transfers) {
    if (transfer.order === null) yield transfer
    else if (transfer.order < orderMax) kept.push(transfer)
    if (kept.length <= KEPT_SHARE_MAX * count) continue
    kept = earliest()
    orderMax = kept.at(-1)?.order ?? orderMax
  }
  yield* earliest()
}

/** Numbers addresses by their first appearance. An address in two shards is two accounts. */
class AccountNumbers {
  readonly homes: number[] = []
  readonly #numbers = new Map<string, number>()
  readonly #seed: number

  constructor(seed: number) {
    this.#seed = seed
  }

  numberOf(address: string, shard: number | null): number {
    const key = `${shard ?? this.#seed} ${address}`
    const known = this.#numbers.get(key)
    if (known !== undefined) return known
    this.#numbers.set(key, this.homes.length)
    return this.homes.push(shard ?? hash('sha256', key, 'buffer').readUInt32BE()) - 1
  }
}
