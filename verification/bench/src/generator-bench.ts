import { measureGeneratorRates } from '@shardnet/load-generator/bench'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'

const RATE_PER_SECOND = 25_000
const FOR_MS = 8_000

/**
 * The load generator alone against a sink: its rate, its lateness and its CPU time.
 */
export async function measureGenerator({ signal, note, warn }: BenchContext): Promise<Figures> {
  const rates = await measureGeneratorRates(RATE_PER_SECOND, FOR_MS, signal)
  note('generator', `${RATE_PER_SECOND}/s constant for ${FOR_MS / 1_000} s, signed before`)
  for (const reason of rates.reasons) warn(reason)
  if (rates.received < rates.sent) warn(`${rates.sent - rates.received} transactions never arrived`)
  if (rates.committed < rates.sent) warn(`${rates.sent - rates.committed} were not seen to commit`)
  return {
    generatorSentPerSecond: rates.sentPerSecond,
    generatorLatenessP50Ms: rates.latenessP50Ms,
    generatorLatenessP99Ms: rates.latenessP99Ms,
    generatorCores: rates.cores,
    generatorCpuMicrosecondsPerTransaction: rates.cpuMicrosecondsPerTransaction,
  }
}
