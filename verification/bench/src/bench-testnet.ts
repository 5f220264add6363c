import { type LoadNetwork, scrape, type Target } from '@shardnet/load-generator'
import type { Scrape } from '@shardnet/node/metrics'
import { refuseMemoryFileSystem } from '@shardnet/node/bench'
import { defaultTestnet, type Testnet } from '@shardnet/operator/api'
import {
  type LaunchedTestnet,
  launchTestnet,
  type LocalPlace,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { InputError, loadNetworkOf, localPlace, targetsOf, waitForFirstBlock } from '@shardnet/cli'
import type { Shape } from './context.ts'
import { cpuMicrosecondsOf } from './process-readings.ts'

/** Validators of the one shard that is measured. */
export const VALIDATORS = 4

/** The size of `benchDocument`. */
export const usualShape: Shape = {
  shards: 1,
  validators: VALIDATORS,
  accounts: defaultTestnet().spec.genesis.accountsPerShard,
}

/**
 * A testnet of one shard under measurement: real processes on a real disk, brought up as every
 * local testnet is.
 */
export interface BenchTestnet {
  readonly place: LocalPlace
  readonly document: Testnet
  readonly status: TestnetStatus
  readonly network: LoadNetwork
  readonly targets: readonly Target[]
  readonly pids: readonly number[]
  /** Name of the file system that the logs lie on. */
  readonly fileSystem: string
  /** Processor time of all validators so far. */
  cpuMicroseconds(): number
  scrapeAll(signal: AbortSignal): Promise<readonly Scrape[]>
}

/** The document of the measured testnet: the default one with one shard. */
export function benchDocument(): Testnet {
  const base = defaultTestnet()
  return {
    ...base,
    metadata: { ...base.metadata, name: 'bench' },
    spec: { ...base.spec, shards: 1, validatorsPerShard: VALIDATORS },
  }
}

/**
 * Brings a testnet up in a folder of its own, hands it to `work`, and ends it; nothing is left of
 * it, whatever happens.
 * @throws LogError when the folder lies in memory, LocalError when the testnet does not come up,
 * Error when a validator died.
 */
export function withBenchTestnet<Result>(
  signal: AbortSignal,
  work: (testnet: BenchTestnet) => Promise<Result>,
  document = benchDocument(),
): Promise<Result> {
  return withMortalTestnet(
    signal,
    async (testnet, launched) => {
      const result = await work(testnet)
      await mustBeUnbroken(launched, testnet.status)
      return result
    },
    document,
  )
}

/** @throws {InputError} on another system. */
export function mustBeLinux(): void {
  if (process.platform !== 'linux')
    throw new InputError([
      'benches that start validators: expected Linux, whose /proc says what processes take; name other benches',
    ])
}

/**
 * Makes the folder below which benches write, and names its file system.
 * @throws LogError when it lies in memory.
 */
export async function benchHome(): Promise<{ place: LocalPlace; fileSystem: string }> {
  const place = localPlace()
  await mkdir(place.home, { recursive: true })
  return { place, fileSystem: (await refuseMemoryFileSystem(place.home)).name }
}

/** As `withBenchTestnet`, for work that ends validators itself. */
export async function withMortalTestnet<Result>(
  signal: AbortSignal,
  work: (testnet: BenchTestnet, launched: LaunchedTestnet) => Promise<Result>,
  document = benchDocument(),
): Promise<Result> {
  mustBeLinux()
  const { place, fileSystem } = await benchHome()
  const home = await mkdtemp(join(place.home, 'bench-'))
  const own = { ...place, home }
  try {
    const launched = launchTestnet(own, { document, isEphemeral: true, portsFrom: null })
    try {
      const status = await launched.waitUntilReady(signal)
      await waitForFirstBlock(status, signal)
      return await work(
        await benchTestnetOf({ document, place: own, fileSystem }, status),
        launched,
      )
    } finally {
      await launched.stop()
    }
  } finally {
    await rm(home, { recursive: true, force: true })
  }
}

async function benchTestnetOf(
  known: Pick<BenchTestnet, 'document' | 'place' | 'fileSystem'>,
  status: TestnetStatus,
): Promise<BenchTestnet> {
  const pids = status.validators.flatMap(({ pid }) => pid ?? [])
  return {
    ...known,
    status,
    network: await loadNetworkOf(status),
    targets: targetsOf(status),
    pids,
    cpuMicroseconds: () => pids.reduce((sum, pid) => sum + cpuMicrosecondsOf(pid), 0),
    scrapeAll: (signal) =>
      Promise.all(status.validators.map(({ httpAddress }) => scrape(httpAddress, signal))),
  }
}

/** Figures of a run during which a validator died and came back would be of something else. */
async function mustBeUnbroken(launched: LaunchedTestnet, begun: TestnetStatus): Promise<void> {
  const now = await launched.status()
  const died = now?.validators.find(({ pid }, index) => pid !== begun.validators[index]?.pid)
  if (died === undefined) return
  throw new Error(`validator ${died.name} died while it was measured: ${died.lastEnd ?? 'killed'}`)
}
