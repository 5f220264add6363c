import { bytesText } from '@shardnet/cli'
import { BenchError } from './bench-error.ts'
import { mustBeLinux, defaultSize } from './bench-testnet.ts'
import type { BenchContext, TestnetSize } from './context.ts'
import type { Figures } from './figures.ts'
import { saturate } from './saturate.ts'
import type { Row } from './tables.ts'
import type { Timing } from './window.ts'

/** The three curves meet in the first point. */
const POINTS: readonly TestnetSize[] = [
  defaultSize,
  ...[2, 4].map((shards) => ({ ...defaultSize, shards })),
  ...[7, 16, 31].map((validators) => ({ ...defaultSize, validators })),
  { ...defaultSize, accounts: 1_000_000 },
]

/** Generous: a point that makes the machine swap or kill would spoil the others. */
const VALIDATOR_BYTES = 200_000_000
const ACCOUNT_BYTES = 400
const GENERATOR_BYTES = 600_000_000

/** Of the warm-up, and of the window. */
const MS_PER_VALIDATOR = 2_000

const UNMEASURED = {
  committedPerSecond: null,
  cpuMicroseconds: null,
  loadCpuMicroseconds: null,
  memoryMegabytes: null,
  processorShare: null,
  othersShare: null,
}

/** Saturation by shards, validators and accounts. A point that fails does not stop the others. */
export async function measureCurves(context: BenchContext): Promise<Figures> {
  const { signal, options, log, tables } = context
  mustBeLinux()
  for (const point of options.points ?? POINTS) {
    const name = `${point.shards}x${point.validators}x${point.accounts}`
    log(`curves: ${name}`)
    const row = await measurePoint(context, point, name).catch((error: unknown) => {
      signal.throwIfAborted()
      if (!(error instanceof Error)) throw error
      context.warn(`${name} has no figures: ${error.message}`)
      return { ...point, ...UNMEASURED, problem: error.message }
    })
    tables.curves.push(row)
    // The table comes only after minutes.
    if (row.committedPerSecond !== null)
      log(`curves: ${name} commits ${Math.round(row.committedPerSecond)}/s`)
  }
  return {}
}

async function measurePoint(
  context: BenchContext,
  point: TestnetSize,
  name: string,
): Promise<Row<'curves'>> {
  mustFit(point, process.availableMemory())
  const timing = { ...timingOf(point), ...context.options }
  const { saturation, accounts, result, fileSystem } = await saturate(context, point, timing)
  context.note('file system', fileSystem)
  const { warmUpMs, windowMs } = timing
  context.note(name, `${warmUpMs / 1_000} s of warm-up, a window of ${windowMs / 1_000} s`)
  if (result.counts.lost > 0) context.warn(`${name} lost ${result.counts.lost} transactions`)
  return { ...point, accounts, ...saturation, problem: '' }
}

/** More processes take longer until their code is compiled, and make fewer blocks. */
function timingOf({ shards, validators }: TestnetSize): Timing {
  const ms = shards * validators * MS_PER_VALIDATOR
  return { warmUpMs: ms, windowMs: ms }
}

/** @throws {BenchError} when a testnet of that size and its load may need more memory. */
export function mustFit({ shards, validators, accounts }: TestnetSize, freeBytes: number): void {
  const each = VALIDATOR_BYTES + accounts * ACCOUNT_BYTES
  const bytes = shards * validators * each + GENERATOR_BYTES
  if (bytes > freeBytes)
    throw new BenchError(
      `needs ${bytesText(bytes)} of memory, and ${bytesText(freeBytes)} are free`,
    )
}
