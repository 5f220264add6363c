import type { LoadProgress } from '@shardnet/load-generator'
import { BenchError } from './bench-error.ts'
import { defaultSize } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { pssMegabytesOf } from './process-readings.ts'
import { IN_FLIGHT_MAX, runClosedLoop, withTestnetOf } from './saturate.ts'
import type { Row } from './tables.ts'

const ACCOUNTS = 100_000
const FOR_MS = 600_000
const READINGS = 20

/**
 * The memory of four validators over ten minutes at saturation. The generator signs while it sends,
 * on the same cores, so the rate is below that of `saturation`.
 */
export async function measureSoak(context: BenchContext): Promise<Figures> {
  const { signal, log, note } = context
  const forMs = context.options.windowMs ?? FOR_MS
  const rows: Row<'soak'>[] = []
  await withTestnetOf({ ...defaultSize, accounts: ACCOUNTS }, signal, async (testnet) => {
    let last = { elapsedMs: 0, committed: 0 }
    const onProgress = ({ elapsedMs, committed }: LoadProgress): void => {
      if (rows.length === READINGS || elapsedMs < ((rows.length + 1) * forMs) / READINGS) return
      const { mean, max } = pssMegabytesOf(testnet.pids)
      const seconds = Math.round(elapsedMs / 1_000)
      const committedPerSecond =
        (1_000 * (committed - last.committed)) / (elapsedMs - last.elapsedMs)
      rows.push({ seconds, committedPerSecond, memoryMegabytes: mean, memoryMegabytesMax: max })
      last = { elapsedMs, committed }
      log(`soak: ${seconds} s, ${Math.round(committedPerSecond)}/s, ${Math.round(max)} MB`)
    }
    const { counts } = await runClosedLoop(testnet, signal, {
      onProgress,
      transactions: IN_FLIGHT_MAX,
      signsMore: true,
      inFlightMax: IN_FLIGHT_MAX,
      warmUpMs: 0,
      forMsMax: forMs,
    })
    if (counts.lost > 0) context.warn(`${counts.lost} transactions were lost`)
  })
  note('soak', `${ACCOUNTS} accounts, ${IN_FLIGHT_MAX} in flight, signed while they are sent`)
  context.tables.soak.push(...rows)
  return soakFiguresOf(rows)
}

/**
 * Growth compares the last quarter of the readings with the second: in the first one heaps and
 * caches fill.
 * @throws {BenchError} for fewer than four readings.
 */
export function soakFiguresOf(rows: readonly Row<'soak'>[]): Figures {
  const quarter = Math.floor(rows.length / 4)
  if (quarter === 0) throw new BenchError('the run is too short for four readings of the memory')
  const sumOf = (part: readonly Row<'soak'>[]): number =>
    part.reduce((sum, { memoryMegabytes }) => sum + memoryMegabytes, 0)
  return {
    soakMegabytesMax: Math.max(...rows.map(({ memoryMegabytesMax }) => memoryMegabytesMax)),
    soakMemoryGrowth: sumOf(rows.slice(-quarter)) / sumOf(rows.slice(quarter, 2 * quarter)),
  }
}
