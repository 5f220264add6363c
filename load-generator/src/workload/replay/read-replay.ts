/**
 * Reads the recorded transfers of `--replay` from CSV files. An export can be far larger than
 * memory, so files pass through in pieces, and only the transfers that are needed stay.
 * `unpacked.ts` turns plain or compressed bytes into text, and `csv-rows.ts` turns that into rows
 * and cells. `columns.ts` knows the names that the exporters give their columns, and
 * `transfer-reader.ts` checks the cells, and counts the rows that it skips because they are no
 * plain transfers.
 *
 * Exports need not be in the order of the chain. If they have block numbers and indexes but no send
 * times, they are therefore read to their end, and a bounded buffer keeps the earliest transfers.
 * Addresses are numbered by their first appearance. `../planned-load.ts` calls this before a run,
 * `../placement.ts` gives the addresses accounts, and `../profiles/replay.ts` draws from the
 * result.
 */
import { hash } from 'node:crypto'
import type { PlacedTransfers, Replay } from '../api/profile.ts'
import { WorkloadError } from '../../common/workload-error.ts'
import type { ReplayFacts } from '../../result/replay-shape.ts'
import { describeSkippedRows } from '../../result/workload-text.ts'
import { type RecordedTransfer, TransferReader } from './transfer-reader.ts'
import type { OpenFile } from './unpacked.ts'

/** The limits on how many transfers a replay takes from its CSV files. */
export interface TransferLimits {
  readonly transfersMax: number
  /**
   * The limits on a replay of CSV files with send times: a number of transfers, and a duration in
   * ms.
   */
  readonly timed: { readonly transfersMax: number; readonly forMs: number }
}

/** The CSV files of a replay, and how much to take from them. */
export interface TraceRequest extends TransferLimits {
  readonly files: readonly string[]
  /** Whether the replay takes each address's shard from the CSV columns fromShard and toShard. */
  readonly hasOwnShards: boolean
}

/** Transfers between addresses, which are numbered by their place in `addresses`. */
export interface Transfers {
  /** The addresses, each in lower case with a `0x` prefix. */
  readonly addresses: readonly string[]
  /**
   * The transfers as indexes into `addresses`, flattened: payer, payee, payer, payee, and so on.
   */
  readonly pairs: Uint32Array
  /** The shard that the trace names for each entry of `pairs`; null if it names none. */
  readonly shards: Uint16Array | null
}

/**
 * The recorded transfers that were read from a replay's CSV files, with their send times and facts
 * about the files.
 */
export interface Trace extends Transfers, Pick<Replay, 'timesMs' | 'shardMax'> {
  readonly facts: Omit<ReplayFacts, 'transfers' | 'accounts'>
}

/**
 * Reads the first transfers of some CSV files. Its memory depends on the transfers that it takes,
 * and not on the length of the files.
 * @throws {WorkloadError} with the line and column of invalid cells, or if no row is a transfer.
 */
export function readTrace(request: TraceRequest, open: OpenFile): Trace {
  const { files, transfersMax } = request
  const reader = new TransferReader(request.hasOwnShards)
  const addresses: string[] = []
  const numbers = new Map<string, number>()
  const internAddress = (address: string) => {
    const number = numbers.get(address) ?? addresses.push(`0x${address}`) - 1
    numbers.set(address, number)
    return number
  }
  const shards: number[] = []
  const pairs: number[] = []
  const timesMs: number[] = []
  let hasMore = false
  for (const transfer of inChainOrder(reader.read(files, open), transfersMax + 1)) {
    const { from, fromShard, to, toShard, timeMs } = transfer
    hasMore = isBeyond(request, pairs.length / 2, timeMs, timesMs[0])
    if (hasMore) break
    pairs.push(internAddress(from), internAddress(to))
    if (fromShard !== null && toShard !== null) shards.push(fromShard, toShard)
    if (timeMs !== null) timesMs.push(timeMs)
  }
  reader.refuseProblems()
  const { rows, skipped, shardMax, columns } = reader
  if (pairs.length === 0) {
    const expected = 'a transfer of some value between two addresses that are no contracts'
    const got = rows === 0 ? 'no rows' : `only ${describeSkippedRows({ skipped, rowsRead: rows })}`
    throw new WorkloadError([{ path: files.join(', '), expected, got }])
  }
  return {
    addresses,
    pairs: Uint32Array.from(pairs),
    shards: shards.length === 0 ? null : Uint16Array.from(shards),
    timesMs: timesMs.length === 0 ? null : Float64Array.from(timesMs),
    shardMax,
    facts: { rowsRead: rows, skipped, hasMore, columns },
  }
}

function isBeyond(
  { transfersMax, timed }: TransferLimits,
  taken: number,
  timeMs: number | null,
  firstMs = timeMs ?? 0,
): boolean {
  if (timeMs === null) return taken >= transfersMax
  return taken >= timed.transfersMax || timeMs - firstMs > timed.forMs
}

/**
 * Finds the index after the last transfer of a trace that the limits let a replay send, if it
 * begins with `first`.
 */
export function findReplayEndIndex(trace: Trace, first: number, limits: TransferLimits): number {
  const firstMs = trace.timesMs?.[first]
  const length = trace.pairs.length / 2
  let end = first
  while (end < length && !isBeyond(limits, end - first, trace.timesMs?.[end] ?? null, firstMs))
    end++
  return end
}

/**
 * Builds a replay from a trace and its placed transfers, which begin with the trace's transfer
 * `first`.
 */
export function createReplay(trace: Trace, first: number, placed: PlacedTransfers): Replay {
  const transfers = placed.pairs.length / 2
  const firstMs = trace.timesMs?.[first] ?? 0
  const hasMore = trace.facts.hasMore || first + transfers < trace.pairs.length / 2
  return {
    ...placed,
    timesMs: trace.timesMs?.slice(first, first + transfers).map((ms) => ms - firstMs) ?? null,
    shardMax: trace.shardMax,
    facts: { ...trace.facts, transfers, accounts: placed.homes.length, hasMore },
  }
}

/** The seeded hash of an address. Modulo the number of shards, it is the address's shard. */
export function hashAddress(address: string, seed: number): number {
  return hash('sha256', `${seed} ${address}`, 'buffer').readUInt32BE()
}

/**
 * The size at which the buffer of transfers read from CSV files is sorted and cut, as a multiple of
 * the transfers wanted.
 */
const KEPT_SHARE_MAX = 1.25

/**
 * Yields a given number of the earliest recorded transfers, by block and index in the block; all in
 * file order if the files lack those columns.
 */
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
