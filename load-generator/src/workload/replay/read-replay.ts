/**
 * Reads the recorded transfers of `--replay` from CSV files. An export can be far larger than
 * memory, so plain files pass through in pieces, and only the transfers that are needed stay.
 * `unpacked.ts` recognises gzip, which it unpacks in memory, and `csv-rows.ts` splits lines and
 * cells. `columns.ts` knows the names that the exporters give their columns, and
 * `transfer-reader.ts` checks the cells, and counts the rows that it skips because they are no
 * plain transfers.
 *
 * Exports need not be in the order of the chain. If they have block numbers and indexes but no send
 * times, they are therefore read to their end, and a bounded buffer keeps the earliest transfers.
 * Addresses become account numbers by their first appearance. Unless `../placement.ts` chooses an
 * account's shard, it comes from the file or else from a seeded hash. `../planned-load.ts` calls
 * this before a run, and `../profiles/replay.ts` draws from the result.
 */
import { hash } from 'node:crypto'
import type { Replay } from '../api/profile.ts'
import { WorkloadError } from '../../common/workload-error.ts'
import type { ReplayFacts } from '../../result/replay-shape.ts'
import { type RecordedTransfer, TransferReader } from './transfer-reader.ts'
import type { OpenFile } from './unpacked.ts'

/** The limits on how many transfers are taken. */
export interface TransferLimits {
  readonly transfersMax: number
  /** The limits for files with send times: a number of transfers, and a duration in ms. */
  readonly timed: { readonly transfersMax: number; readonly forMs: number }
}

/** The CSV files of a replay, and how much to take from them. */
export interface TraceRequest extends TransferLimits {
  readonly files: readonly string[]
  /** Whether the columns fromShard and toShard are read. */
  readonly hasOwnShards: boolean
}

/** The transfers of CSV files, between accounts that are numbered by their first appearance. */
export interface Trace extends Pick<Replay, 'pairs' | 'timesMs' | 'shardMax'> {
  /** Of each account: its address after `0x`, and the shard in which the files put it. */
  readonly accounts: readonly { readonly address: string; readonly shard: number | null }[]
  readonly facts: Omit<ReplayFacts, 'transfers' | 'accounts'>
}

/**
 * Reads the first transfers of some CSV files. Its memory depends on the transfers that it takes,
 * and not on the length of the files. An address in two shards is two accounts.
 * @throws {WorkloadError} with the line and column of invalid cells, or if no row is a transfer.
 */
export function readTrace(request: TraceRequest, open: OpenFile): Trace {
  const { files, transfersMax } = request
  const reader = new TransferReader(request.hasOwnShards)
  const accounts: Trace['accounts'][number][] = []
  const numbers = new Map<string, number>()
  const numberOf = (address: string, shard: number | null) => {
    const key = shard === null ? address : `${shard} ${address}`
    const number = numbers.get(key) ?? accounts.push({ address: `0x${address}`, shard }) - 1
    numbers.set(key, number)
    return number
  }
  const pairs: number[] = []
  const timesMs: number[] = []
  let hasMore = false
  for (const transfer of inChainOrder(reader.read(files, open), transfersMax + 1)) {
    const { from, fromShard, to, toShard, timeMs } = transfer
    hasMore = isBeyond(request, pairs.length / 2, timeMs, timesMs[0])
    if (hasMore) break
    pairs.push(numberOf(from, fromShard), numberOf(to, toShard))
    if (timeMs !== null) timesMs.push(timeMs)
  }
  reader.refuseProblems()
  const { rows, skipped, shardMax, columns } = reader
  if (pairs.length === 0) {
    const expected = 'a transfer of some value between two addresses that are no contracts'
    throw new WorkloadError([{ path: files.join(', '), expected, got: `none in ${rows} rows` }])
  }
  return {
    accounts,
    pairs: Uint32Array.from(pairs),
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

/** The part of a trace that is sent, from the transfer `first` on, and its accounts' addresses. */
export function replayOfTrace(
  trace: Trace,
  { first, seed, ...limits }: TransferLimits & { readonly first: number; readonly seed: number },
): { readonly replay: Replay; readonly addresses: readonly string[] } {
  const firstMs = trace.timesMs?.[first]
  let end = first
  const length = trace.pairs.length / 2
  while (end < length && !isBeyond(limits, end - first, trace.timesMs?.[end] ?? null, firstMs))
    end++
  const numbers = new Map<number, number>()
  const pairs = trace.pairs.slice(2 * first, 2 * end).map((account) => {
    if (!numbers.has(account)) numbers.set(account, numbers.size)
    return numbers.get(account) ?? 0
  })
  const accounts = [...numbers.keys()].flatMap((account) => trace.accounts[account] ?? [])
  const hasMore = trace.facts.hasMore || end < length
  const replay = {
    pairs,
    homes: Uint32Array.from(accounts, ({ address, shard }) => shard ?? homeOf(address, seed)),
    timesMs: trace.timesMs?.slice(first, end).map((ms) => ms - (firstMs ?? 0)) ?? null,
    shardMax: trace.shardMax,
    facts: { ...trace.facts, transfers: end - first, accounts: accounts.length, hasMore },
  }
  return { replay, addresses: accounts.map(({ address }) => address) }
}

/** The seeded hash of an address. Modulo the number of shards, it is the address's shard. */
export function homeOf(address: string, seed: number): number {
  return hash('sha256', `${seed} ${address}`, 'buffer').readUInt32BE()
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
