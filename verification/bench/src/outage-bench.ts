import { type LoadProgress, runLoad } from '@shardnet/load-generator'
import { type FaultStatus, faultsOf, putFaults } from '@shardnet/operator/local'
import { availableParallelism } from 'node:os'
import { type BenchTestnet, VALIDATORS, withMortalTestnet } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload } from './load-settings.ts'
import { machineMicroseconds } from './process-readings.ts'

/** Light, so that blocks are as many as the rules allow and not as the processors do. */
const RATE = 200
/** The one that is killed; the load goes to the others all the time. */
const DEAD = VALIDATORS - 1
/** After an end and after a return, until the others have found it out. */
const SETTLE_MS = 5_000
/** When it is killed, and for how long: in turns with times in which all live. */
const KILLED_AT_MS = [11_000, 35_000]
const KILLED_FOR_MS = 13_000
const FOR_MS = 48_000

interface Moment {
  readonly elapsedMs: number
  readonly height: number
  readonly machineMicroseconds: number
}

/** A part of the run. */
interface Span {
  readonly fromMs: number
  readonly toMs: number
}

/**
 * Blocks a second with one of four validators dead, beside those with all: pairs within one run, so
 * that others disturb both.
 */
export async function measureOutage(context: BenchContext): Promise<Figures> {
  const { signal, say } = context
  return withMortalTestnet(signal, async (testnet) => {
    const moments: Moment[] = []
    let startedAtMs = 0
    say(`outage: killing one of ${VALIDATORS} validators ${KILLED_AT_MS.length} times`)
    await runLoad({
      network: testnet.network,
      targets: testnet.targets.filter(({ validator }) => validator !== DEAD),
      workload: benchWorkload(3),
      criteria: benchCriteria,
      signal,
      arrivals: { process: 'constant', schedule: [{ rate: RATE, forMs: FOR_MS }] },
      warmUpMs: SETTLE_MS,
      beforeStart: async () => {
        await planKills(testnet)
        startedAtMs = Date.now()
      },
      onProgress: ({ elapsedMs, heights: [height = 0] }: LoadProgress) =>
        moments.push({ elapsedMs, height, machineMicroseconds: machineMicroseconds() }),
    })
    signal.throwIfAborted()
    const faults = await faultsOf(testnet.place, testnet.document.metadata.name)
    return outageFigures(
      moments,
      faults.map((fault) => deadSpanOf(fault, startedAtMs)),
    )
  })
}

/** The supervisor keeps the times: nothing that we do meanwhile delays them. */
async function planKills({ place, document }: BenchTestnet): Promise<void> {
  const faults = KILLED_AT_MS.map((atMs) => ({
    action: 'kill' as const,
    selector: { validators: [DEAD] },
    at: `${atMs}ms`,
    for: `${KILLED_FOR_MS}ms`,
  }))
  await putFaults(place, document.metadata.name, faults)
}

function deadSpanOf({ id, appliedAtMs, endsAtMs }: FaultStatus, startedAtMs: number): Span {
  if (appliedAtMs === null) throw new Error(`the validator was not killed: fault ${id}`)
  return { fromMs: appliedAtMs - startedAtMs, toMs: endsAtMs - startedAtMs }
}

/** Each time with one dead goes with the time before it, in which all lived. */
function outageFigures(moments: readonly Moment[], dead: readonly Span[]): Figures {
  const pairs = dead.map(({ fromMs, toMs }, index) => {
    const backMs = dead[index - 1]?.toMs ?? 0
    return {
      whole: rateIn(moments, { fromMs: backMs + SETTLE_MS, toMs: fromMs }),
      outage: rateIn(moments, { fromMs: fromMs + SETTLE_MS, toMs }),
    }
  })
  const meanOf = (side: 'whole' | 'outage') =>
    pairs.reduce((sum, pair) => sum + pair[side], 0) / pairs.length
  return {
    wholeBlocksPerSecond: meanOf('whole'),
    outageBlocksPerSecond: meanOf('outage'),
    outageBlocksShare: meanOf('outage') / meanOf('whole'),
    outageBusyShare: busyShareOf(moments),
  }
}

function busyShareOf(moments: readonly Moment[]): number {
  const [first, last] = [moments[0], moments.at(-1)]
  if (first === undefined || last === undefined || last === first) return 0
  const machineTime = (last.elapsedMs - first.elapsedMs) * 1_000 * availableParallelism()
  return (last.machineMicroseconds - first.machineMicroseconds) / machineTime
}

function rateIn(moments: readonly Moment[], { fromMs, toMs }: Span): number {
  const inside = moments.filter(({ elapsedMs }) => elapsedMs >= fromMs && elapsedMs <= toMs)
  const [first] = inside
  const last = inside.at(-1)
  if (first === undefined || last === undefined || last.height === first.height)
    throw new Error(`no blocks between ${fromMs} and ${toMs} ms`)
  return ((last.height - first.height) * 1_000) / (last.elapsedMs - first.elapsedMs)
}
