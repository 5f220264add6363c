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
import { InputError, loadNetworkOf, localPlace, targetsOf } from '@shardnet/cli'
import type { TestnetSize } from './context.ts'

/** Validators of the one shard that is measured. */
export const VALIDATORS = 4

/** The size of `benchDocument`. */
export const defaultSize: TestnetSize = {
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
  readonly network: LoadNetwork
  readonly targets: readonly Target[]
  readonly pids: readonly number[]
  /** Name of the file system that the logs lie on. */
  readonly fileSystem: string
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
export async function withBenchTestnet<Result>(
  signal: AbortSignal,
  work: (testnet: BenchTestnet) => Promise<Result>,
  document = benchDocument(),
): Promise<Result> {
  mustBeLinux()
  const { place, fileSystem } = await benchHome()
  const home = await mkdtemp(join(place.home, 'bench-'))
  try {
    const launched = launchTestnet({ ...place, home }, { document, isEphemeral: true })
    try {
      const status = await launched.waitUntilReady(signal)
      await launched.waitUntilCommitting(signal)
      const result = await work(await benchTestnetOf({ ...place, home }, status, fileSystem))
      await mustBeUnbroken(launched)
      return result
    } finally {
      await launched.stop()
    }
  } finally {
    await rm(home, { recursive: true, force: true })
  }
}

/** @throws {InputError} on another system. */
export function mustBeLinux(): void {
  if (process.platform !== 'linux')
    throw new InputError([
      'benches that start validators: expected Linux, because CPU time and memory are read from /proc',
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

async function benchTestnetOf(
  place: LocalPlace,
  status: TestnetStatus,
  fileSystem: string,
): Promise<BenchTestnet> {
  const pids = status.validators.flatMap(({ pid }) => pid ?? [])
  return {
    place,
    document: status.document,
    fileSystem,
    network: await loadNetworkOf(status),
    targets: targetsOf(status),
    pids,
    scrapeAll: (signal) =>
      Promise.all(status.validators.map(({ httpAddress }) => scrape(httpAddress, signal))),
  }
}

/** A restart of a validator during the run would distort every figure. */
async function mustBeUnbroken(launched: LaunchedTestnet): Promise<void> {
  const now = await launched.status()
  const died = now?.validators.find(({ restarts }) => restarts > 0)
  if (died === undefined) return
  throw new Error(`validator ${died.name} died while it was measured: ${died.lastEnd ?? 'killed'}`)
}

/** Sets variables of this process, which validators inherit, while `work` runs. */
export async function withEnvironment<Result>(
  settings: Readonly<Record<string, string>>,
  work: () => Promise<Result>,
): Promise<Result> {
  const before = Object.keys(settings).map((name) => [name, process.env[name] ?? ''])
  Object.assign(process.env, settings)
  try {
    return await work()
  } finally {
    Object.assign(process.env, Object.fromEntries(before))
  }
}
