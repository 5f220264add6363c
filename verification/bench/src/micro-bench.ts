import {
  measureBatchCosts,
  measureBlockVotes,
  measureExecutionRate,
  measureLogRates,
  measureNetworkRates,
} from '@shardnet/node/bench'
import { must } from '@shardnet/protocol/primitives'
import { benchHome, VALIDATORS } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { TRANSFER_BYTES } from './load-settings.ts'
import type { Row } from './tables.ts'
import { targetFigureDefinitions } from './target-figures.ts'

const TRANSACTIONS_PER_BLOCK = 2_000
const NETWORK_MEGABYTES = 50
const FRAME_BYTES = 262_144

const PARTS = [
  ['signature', 'microSignatureMicroseconds'],
  ['execution', 'microExecutionMicroseconds'],
  ['admission and batch form', 'microBatchMicroseconds'],
  ['network', 'microNetworkMicroseconds'],
  ['log', 'microLogMicroseconds'],
  ['BLS', 'microVotesMicroseconds'],
] as const
type Prices = Readonly<Record<(typeof PARTS)[number][1], number>>

/** Processor time in microseconds, in the units in which the parts are measured. */
export interface PartCosts {
  /** Of one transaction. */
  readonly signature: number
  readonly execution: number
  readonly admission: number
  readonly form: number
  /** Of one kilobyte; the network's is that of both ends. */
  readonly network: number
  readonly log: number
  /** Of one block. */
  readonly votes: number
}

/** What each part of a validator takes for one transaction, each part alone. */
export async function measureMicro({ signal, note, tables }: BenchContext): Promise<Figures> {
  const { place, fileSystem } = await benchHome()
  note('file system', fileSystem)
  const { kernel, ...batch } = await measureBatchCosts()
  note('signature kernel', kernel)
  const log = (await measureLogRates(place.home)).cpuMicrosecondsPerKilobyte
  signal.throwIfAborted()
  const { rates } = await measureNetworkRates(NETWORK_MEGABYTES, [FRAME_BYTES])
  signal.throwIfAborted()
  const network = must(rates[0], 'one size was measured').cpuMicrosecondsPerKilobyte
  const execution = measureExecutionRate(TRANSACTIONS_PER_BLOCK).cpuMicroseconds
  const votes = await measureBlockVotes()
  const prices = pricesOf({ ...batch, execution, network, log, votes })
  tables.micro.push(...rowsOfPrices(prices))
  return { ...prices, blockVotesMicroseconds: votes }
}

/** For one transaction and one validator of four, of which each admits a quarter. */
export function pricesOf(costs: PartCosts): Prices {
  const kilobytes = TRANSFER_BYTES / 1_000
  const others = VALIDATORS - 1
  return {
    microSignatureMicroseconds: costs.signature,
    microExecutionMicroseconds: costs.execution,
    microBatchMicroseconds: (costs.admission + others * costs.form) / VALIDATORS,
    microNetworkMicroseconds: (others * kilobytes * costs.network) / VALIDATORS,
    microLogMicroseconds: kilobytes * costs.log,
    microVotesMicroseconds: costs.votes / TRANSACTIONS_PER_BLOCK,
  }
}

/** A row for each part, and one for their sum. */
export function rowsOfPrices(prices: Prices): Row<'micro'>[] {
  const parts = PARTS.map(([part, name]) => ({
    part,
    microseconds: prices[name],
    limitMicroseconds: targetFigureDefinitions[name].atMost,
  }))
  const all = {
    part: 'together',
    microseconds: parts.reduce((sum, part) => sum + part.microseconds, 0),
    limitMicroseconds: parts.reduce((sum, part) => sum + part.limitMicroseconds, 0),
  }
  return [...parts, all].map((row) => ({
    ...row,
    isMet: row.microseconds <= row.limitMicroseconds,
  }))
}
