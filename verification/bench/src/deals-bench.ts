import {
  type LoadResult,
  NonceTracker,
  runLoad,
  type RunOptions,
  runSaturation,
} from '@shardnet/load-generator'
import { must } from '@shardnet/protocol/primitives'
import { type BenchTestnet, benchDocument, withBenchTestnet } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import { type CpuProfile, type ProfileWindow, shareUnder, withProfiles } from './cpu-profile.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload } from './load-settings.ts'
import { mainThreadMicrosecondsOf } from './process-readings.ts'

const LIGHT_RATE = 50
/** The method of `Ledger` that updates the trees and makes the roots after a block. */
const SEAL = '#seal'

/**
 * Counts are signatures, so that transfers and deals meet the same queues. On slow cores a deal
 * takes six seconds in them: the warm-up has to be longer, and the window several times as long.
 */
const FULL_SIZE = { signed: 200_000, inFlight: 8_000, warmUpMs: 8_000, forMs: 32_000 }
type Size = typeof FULL_SIZE

const loads = {
  local: { crossShard: 0, deals: 0, seed: 1 },
  crossShard: { crossShard: 1, deals: 0, seed: 2 },
  deals: { crossShard: 1, deals: 1, seed: 3 },
} as const
type LoadName = keyof typeof loads

/** Processor time so far, by validator. */
interface Moment {
  readonly elapsedMs: number
  readonly clockMicroseconds: number
  readonly mainThreads: readonly number[]
  readonly all: number
}

interface Saturated {
  readonly perSecond: number
  readonly first: Moment
  readonly last: Moment
}

/**
 * Deals beside transfers on one testnet of two shards. The share of the state root comes from a
 * second testnet, because profiling slows validators.
 */
export async function measureDeals(context: BenchContext, size = FULL_SIZE): Promise<Figures> {
  const base = benchDocument()
  const document = { ...base, spec: { ...base.spec, shards: 2 } }
  const onTestnet = <Result>(work: (runs: Runs) => Promise<Result>): Promise<Result> =>
    withBenchTestnet(context.signal, (testnet) => work(new Runs(context, testnet, size)), document)
  const plain = await onTestnet(async (runs) => ({
    ...(await runs.saturateBoth()),
    localP50Ms: await runs.lightP50Ms('local'),
    dealP50Ms: await runs.lightP50Ms('deals'),
  }))
  context.say('deals: again under the profiler')
  const profiled = await withProfiles(() => onTestnet((runs) => runs.saturateBoth()))
  context.note('deals', `2 shards, ${size.inFlight} signatures in flight`)
  return {
    crossShardPerSecond: plain.transfers.perSecond,
    dealsPerSecond: plain.deals.perSecond,
    dealsToCrossShard: plain.deals.perSecond / plain.transfers.perSecond,
    localP50Ms: plain.localP50Ms,
    dealP50Ms: plain.dealP50Ms,
    dealToLocalP50: plain.dealP50Ms / plain.localP50Ms,
    stateRootShareOfTransfers: stateRootShareOf(profiled.profiles, profiled.transfers),
    stateRootShareOfDeals: stateRootShareOf(profiled.profiles, profiled.deals),
  }
}

/** A profile tells how a main thread spent its time, and the kernel how much time that was. */
function stateRootShareOf(profiles: readonly CpuProfile[], { first, last }: Saturated): number {
  const window: ProfileWindow = {
    fromMicroseconds: first.clockMicroseconds,
    toMicroseconds: last.clockMicroseconds,
  }
  const sealing = profiles.map((profile, index) => {
    const mainThread = (last.mainThreads[index] ?? 0) - (first.mainThreads[index] ?? 0)
    return shareUnder(profile, SEAL, window) * mainThread
  })
  return sealing.reduce((sum, each) => sum + each, 0) / (last.all - first.all)
}

/** One load after the other on a testnet, from the same accounts. */
class Runs {
  readonly #context: BenchContext
  readonly #testnet: BenchTestnet
  readonly #size: Size
  readonly #nonces: NonceTracker

  constructor(context: BenchContext, testnet: BenchTestnet, size: Size) {
    this.#context = context
    this.#testnet = testnet
    this.#size = size
    this.#nonces = new NonceTracker(testnet.network.shards * testnet.network.accountsPerShard)
  }

  async saturateBoth() {
    const transfers = await this.#saturate('crossShard')
    return { pids: this.#testnet.pids, transfers, deals: await this.#saturate('deals') }
  }

  async lightP50Ms(name: LoadName): Promise<number> {
    const { forMs, warmUpMs } = this.#size
    this.#context.say(`deals: ${name} at ${LIGHT_RATE} a second`)
    const result = await runLoad({
      ...this.#optionsOf(name),
      arrivals: { process: 'poisson', schedule: [{ rate: LIGHT_RATE, forMs: forMs / 4 }] },
      warmUpMs: warmUpMs / 8,
    })
    this.#check(name, result)
    return must(result.latency.summary, 'something was committed').p50Ms
  }

  async #saturate(name: LoadName): Promise<Saturated> {
    const { signed, inFlight, warmUpMs, forMs } = this.#size
    const moments: Moment[] = []
    this.#context.say(`deals: ${name} at saturation`)
    const result = await runSaturation({
      ...this.#optionsOf(name),
      transactions: signed / (1 + loads[name].deals),
      inFlightMax: inFlight,
      warmUpMs,
      forMsMax: forMs,
      onProgress: ({ elapsedMs }) => moments.push(this.#momentAt(elapsedMs)),
    })
    this.#check(name, result)
    const { fromMs, toMs } = result.window
    const [first, ...later] = moments.filter(
      ({ elapsedMs }) => elapsedMs >= fromMs && elapsedMs <= toMs,
    )
    const last = later.at(-1)
    if (first === undefined || last === undefined || result.committedPerSecond === 0)
      throw new Error('nothing was committed in the measured window')
    return { perSecond: result.committedPerSecond, first, last }
  }

  #optionsOf(name: LoadName): RunOptions {
    const { network, targets } = this.#testnet
    const workload = { ...benchWorkload(0), ...loads[name] }
    const { signal } = this.#context
    return { network, targets, workload, criteria: benchCriteria, signal, nonces: this.#nonces }
  }

  #momentAt(elapsedMs: number): Moment {
    const { pids } = this.#testnet
    return {
      elapsedMs,
      clockMicroseconds: Number(process.hrtime.bigint() / 1_000n),
      mainThreads: pids.map(mainThreadMicrosecondsOf),
      all: this.#testnet.cpuMicroseconds(),
    }
  }

  #check(name: LoadName, { counts: { sent, committed } }: LoadResult): void {
    this.#context.signal.throwIfAborted()
    if (committed < sent)
      this.#context.object(`${name}: ${sent - committed} of ${sent} did not commit`)
  }
}
