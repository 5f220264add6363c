import { keccak } from '@shardnet/node/evm'
import { EncodedList, toHexData, errorCode, EthError, toHexQuantity } from './answers.ts'
import type { LogMatcher } from './block-view.ts'
import type { ChainReader } from './chain-reader.ts'
import { type LogJson, sliceLogsBloom } from './decoding.ts'
import {
  listParser,
  objectParser,
  optional,
  parseAddress,
  parseBlockNumber,
  parseHash,
  type Parser,
  parseBytes32,
  refuseParams,
} from './params.ts'
import type { Steps } from './session.ts'

const RANGE_BLOCKS_MAX = 500_000
const RESULTS_MAX = 10_000
/**
 * The maximum characters of log data in one result. With the other fields, about 700 characters for
 * each log, this fits into an answer of 16 MiB.
 */
const RESULT_DATA_CHARACTERS_MAX = 8 * 2 ** 20
const SEARCH_MS_MAX = 5_000
const TOPICS_MAX = 4
const ALTERNATIVES_MAX = 1_000
const EMPTY_BLOOM = new Uint8Array(256)

/** The values that a log may have as its address or as one topic. Without any, all values match. */
interface Alternatives {
  readonly values: ReadonlySet<string>
  /** The three bits that each value sets in a bloom filter. */
  readonly bits: readonly (readonly number[])[]
}

/** The parameter of `eth_getLogs`, `eth_newFilter` and a subscription to logs. */
export type LogFilter = ReturnType<typeof parseFields>

/** The end of a log search, which has covered the blocks before `next`. */
interface SearchEnd {
  readonly next: number
  /** The limit that ended a log search early; null if it reached its last block. */
  readonly limit: string | null
}

function alternativesParser(parse: Parser<Buffer>): Parser<Alternatives> {
  return (value) => {
    const given: unknown[] = Array.isArray(value) ? value : [value]
    if (given.length > ALTERNATIVES_MAX) {
      refuseParams('exceed max addresses or topics per search position')
    }
    const values = given.includes(null) || value === undefined ? [] : given.map(parse)
    const bits = values.map((each) => {
      const hash = keccak(each)
      return [0, 2, 4].map((offset) => hash.readUInt16BE(offset) & 2_047)
    })
    return { values: new Set(values.map(toHexData)), bits }
  }
}

const parseTopics = listParser(alternativesParser(parseBytes32))
const parseFields = objectParser({
  fromBlock: optional(parseBlockNumber),
  toBlock: optional(parseBlockNumber),
  blockHash: optional(parseHash),
  address: alternativesParser(parseAddress),
  topics: (value) =>
    Array.isArray(value) && value.length > TOPICS_MAX
      ? refuseParams('exceed max topics')
      : parseTopics(value ?? []),
})

/** Parses the filter of `eth_getLogs`, `eth_newFilter` or a subscription to logs. */
export function parseLogFilter(value: unknown): LogFilter {
  const filter = parseFields(value)
  if (filter.blockHash !== undefined && (filter.fromBlock ?? filter.toBlock) !== undefined) {
    refuseParams('cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other')
  }
  return filter
}

/** Answers `eth_getLogs`. The error at a limit names a range that is within it. */
export function* getLogs(reader: ChainReader, filter: LogFilter): Steps<EncodedList> {
  const [first, last] = resolveBlockRange(reader, filter)
  const logs = new EncodedList()
  const { next, limit } = yield* searchBlocks(reader, filter, [first, last], (found) =>
    logs.add(found),
  )
  if (limit === null) return logs
  const range = `[${toHexQuantity(first)}, ${toHexQuantity(next - 1)}]`
  throw new EthError(`${limit}. Try with this block range ${range}.`, errorCode.limitExceeded)
}

/** Collects the logs of whole blocks until a limit is reached, and always those of the first. */
export function* searchLogs(
  reader: ChainReader,
  filter: LogFilter,
  first: number,
  last: number,
): Steps<SearchEnd & { readonly logs: LogJson[] }> {
  const blocks: LogJson[][] = []
  const end = yield* searchBlocks(reader, filter, [first, last], (found) => blocks.push(found))
  return { ...end, logs: blocks.flat() }
}

/** Searches like {@link searchLogs}, and hands the logs of each block that has some to `take`. */
function* searchBlocks(
  reader: ChainReader,
  filter: LogFilter,
  [first, last]: readonly [number, number],
  take: (logs: LogJson[]) => void,
): Steps<SearchEnd> {
  const deadlineMs = reader.clock.nowMs() + SEARCH_MS_MAX
  let count = 0
  const matcher = createMatcher(filter)
  let characters = 0
  for (let next = first; next <= last; next++) {
    const found = findBlockLogs(reader, matcher, next)
    for (const { data } of found) characters += data.length
    count += found.length
    const stop = (limit: string) => ({ next, limit })
    if (next > first && found.length > 0) {
      if (count > RESULTS_MAX) {
        return stop(`query returned more than ${RESULTS_MAX} results`)
      }
      if (characters > RESULT_DATA_CHARACTERS_MAX) return stop('log response size exceeded')
    }
    if (next > first && reader.clock.nowMs() > deadlineMs) return stop('query timeout exceeded')
    if (found.length > 0) take(found)
    yield
  }
  return { next: last + 1, limit: null }
}

/**
 * Finds the matching logs of one block. It reads the block only if the header's bloom allows a
 * match.
 */
function findBlockLogs(reader: ChainReader, matcher: LogMatcher, number: number): LogJson[] {
  const bloom = sliceLogsBloom(reader.headerAt(number))
  if (!matcher.mayMatch(bloom) || Buffer.compare(bloom, EMPTY_BLOOM) === 0) return []
  return reader.blockAt(number).logs(matcher)
}

function createMatcher({ address, topics }: LogFilter): LogMatcher {
  const required = [address, ...topics].map(({ bits }) => bits).filter(({ length }) => length > 0)
  const allows = ({ values }: Alternatives, value: string | undefined) =>
    value !== undefined && (values.size === 0 || values.has(value))
  return {
    mayMatch(bloom) {
      const isSet = (bit: number) => ((bloom[255 - (bit >> 3)] ?? 0) & (1 << (bit & 7))) !== 0
      return required.every((values) => values.some((bits) => bits.every(isSet)))
    },
    matches: (log) =>
      allows(address, log.address) && topics.every((topic, i) => allows(topic, log.topics[i])),
  }
}

function resolveBlockRange(reader: ChainReader, filter: LogFilter): [first: number, last: number] {
  if (filter.blockHash !== undefined) {
    const number = reader.findNumberByHash(filter.blockHash)
    if (number === null) throw new EthError('unknown block')
    return [number, number]
  }
  const first = reader.resolveNumber(filter.fromBlock ?? 'latest')
  const last = reader.resolveNumber(filter.toBlock ?? 'latest')
  if (first > last) refuseParams('invalid block range params')
  if (last > reader.history.head.number) {
    refuseParams('block range extends beyond current head block')
  }
  if (last - first >= RANGE_BLOCKS_MAX) {
    refuseParams(`exceed maximum block range ${RANGE_BLOCKS_MAX}`)
  }
  return [first, last]
}
