import {
  type LoadOptions,
  type LoadFigures,
  NonceTracker,
  runLoad,
  runSaturation,
} from '@shardnet/load-generator'
import { type BenchSetup, defaultSize } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload, longRetryPauses } from './load-settings.ts'
import { withTestnetOf } from './saturate.ts'
import { whileThrottled } from './throttle.ts'

const ACCOUNTS = 60_000
/** The throttle aims at this peak, so that the overload fits into the accounts' nonce windows. */
const PEAK_PER_SECOND = 3_000
/** Of each validator, in the run from which the throttle is scaled. */
const TRIAL_CORES = 0.15
const FACTOR = 10
const OVERLOAD_MS = 60_000
/** Before and after the overload, at half of the peak. */
const ORDINARY_MS = 30_000
const PEAK = { transactions: 200_000, inFlightMax: 12_000, warmUpMs: 10_000, forMsMax: 40_000 }
/** Latency is normal when so many intervals in a row have it. */
const NORMAL_INTERVALS = 5

/** What throttled validators commit under ten times their peak, and how soon they recover. */
export function measureOverload(context: BenchContext): Promise<Figures> {
  return withTestnetOf({ ...defaultSize, accounts: ACCOUNTS }, context.signal, (testnet) =>
    measureOn(testnet, context),
  )
}

async function measureOn(testnet: BenchSetup, context: BenchContext): Promise<Figures> {
  const { network, targets, pids } = testnet
  const { signal, log, warn, options } = context
  const nonces = new NonceTracker(ACCOUNTS)
  const base = { network, targets, signal, nonces, criteria: benchCriteria }
  const peakOf = (seed: number, forMsMax: number): Promise<LoadFigures> => {
    const load = { workload: benchWorkload(seed), pauses: longRetryPauses }
    return runSaturation({ ...base, ...load, ...PEAK, forMsMax })
  }
  const offer = (seed: number, rate: number, forMs: number, more: Partial<LoadOptions> = {}) => {
    signal.throwIfAborted()
    log(`overload: ${Math.ceil(rate)}/s for ${forMs / 1_000} s`)
    const arrivals = { process: 'poisson', schedule: [{ rate: Math.ceil(rate), forMs }] } as const
    return runLoad({ ...base, workload: benchWorkload(seed), arrivals, ...more })
  }
  // Throttled, the code would stay cold for minutes, and the peak would come out too low.
  await peakOf(1, PEAK.warmUpMs)
  const trial = await whileThrottled(pids, TRIAL_CORES, () => peakOf(7, 3 * PEAK.warmUpMs))
  const cores = (TRIAL_CORES * PEAK_PER_SECOND) / trial.committedPerSecond
  context.note('cores of a validator', cores.toFixed(2))
  return whileThrottled(pids, cores, async () => {
    const peak = (await peakOf(2, PEAK.forMsMax)).committedPerSecond
    const before = await offer(3, peak / 2, ORDINARY_MS)
    const { windowMs = OVERLOAD_MS } = options
    let [endsAtMs, resumedAtMs] = [0, 0]
    // What its clients abandon may still execute, so these nonces cannot be used again.
    nonces.giveBack = () => undefined
    const during = await offer(4, FACTOR * peak, windowMs, {
      // Its clients give up at its end. Their backlog would last nine times as long again.
      ...{ signs: 'before', warmUpMs: 0, drainMsMax: 0 },
      inFlightMax: Math.ceil((FACTOR * peak * windowMs) / 1_000),
      beforeStart: () => Promise.resolve(void (endsAtMs = performance.now() + windowMs)),
    })
    const after = await offer(5, peak / 2, ORDINARY_MS, {
      beforeStart: () => Promise.resolve(void (resumedAtMs = performance.now())),
    })
    // A first peak that came out low must not flatter the overload.
    const lastPeak = (await peakOf(6, PEAK.forMsMax)).committedPerSecond
    context.note('peak at the end', lastPeak.toFixed(0))
    signal.throwIfAborted()
    const factor = (1_000 * during.counts.sent) / windowMs / peak
    if (factor < 0.95 * FACTOR) warn(`the generator sent only ${factor.toFixed(1)} times the peak`)
    if (after.counts.lost > 0) warn(`${after.counts.lost} later transactions were lost`)
    context.note('seconds between the loads', ((resumedAtMs - endsAtMs) / 1_000).toFixed(1))
    for (const [name, { series }] of Object.entries({ before, after }))
      log(
        `overload: p50 ms ${name} it: ${mediansOf(series)
          .map((ms) => ms?.toFixed(0) ?? '–')
          .join(' ')}`,
      )
    const normalMs = normalFromMs(before.series, after.series)
    if (normalMs === null) warn(`latency was not normal again within ${ORDINARY_MS / 1_000} s`)
    return {
      overloadPeakPerSecond: peak,
      overloadFactor: factor,
      overloadKeptShare: during.committedPerSecond / Math.max(peak, lastPeak),
      ...(normalMs !== null && {
        overloadRecoverySeconds: (resumedAtMs - endsAtMs + normalMs) / 1_000,
      }),
    }
  })
}

type Latencies = Pick<LoadFigures['series'], 'intervalMs' | 'latencyByKind'>

/** The median latency of each interval. The bench sends only one kind of transaction. */
const mediansOf = ({ latencyByKind }: Latencies) => latencyByKind[0]?.p50Ms ?? []

/**
 * When the median latency of `after` is back within 1.25 times the usual one of `before`; null
 * if it never is.
 */
export function normalFromMs(before: Latencies, after: Latencies): number | null {
  const usual = mediansOf(before)
    .filter((ms) => ms !== null)
    .sort((a, b) => a - b)
  const limitMs = 1.25 * (usual[usual.length >> 1] ?? 0)
  let inRow = 0
  for (const [at, ms] of mediansOf(after).entries()) {
    inRow = ms !== null && ms <= limitMs ? inRow + 1 : 0
    if (inRow === NORMAL_INTERVALS) return (at + 1 - inRow) * after.intervalMs
  }
  return null
}
