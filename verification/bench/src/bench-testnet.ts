import { type LoadNetwork, scrapeMetrics, type Target } from '@shardnet/load-generator'
import type { Scrape } from '@shardnet/node/metrics'
import { refuseMemoryFileSystem } from '@shardnet/node/bench'
import { defaultTestnet, type Testnet } from '@shardnet/operator/api'
import { type LocalPlace, fetchLocalStatus, type TestnetStatus } from '@shardnet/operator/local'
import { mkdir, mkdtempDisposable } from 'node:fs/promises'
import { join } from 'node:path'
import {
  InputError,
  readLoadNetwork,
  LocalBackend,
  resolveLocalPaths,
  listLoadTargets,
} from '@shardnet/cli'

/** Validators of the one shard that is measured. */
export const VALIDATORS = 4

/** What a bench needs to load and measure a running testnet. */
export interface BenchSetup {
  readonly network: LoadNetwork
  readonly targets: readonly Target[]
  readonly pids: readonly number[]
  /** Null while the RPC node has no process. */
  readonly rpcNode: { readonly url: string; readonly pid: number } | null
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
  work: (testnet: BenchSetup) => Promise<Result>,
  document = benchDocument(),
): Promise<Result> {
  mustBeLinux()
  const { place, fileSystem } = await benchHome()
  await using home = await mkdtempDisposable(join(place.home, 'bench-'))
  const own = { ...place, home: home.path }
  const backend = new LocalBackend(own)
  const launched = await backend.create({ testnet: document, isEphemeral: true })
  try {
    await launched.waitUntilReady(signal)
    await launched.waitUntilServed(signal)
    await launched.waitUntilCommitting(signal)
    const result = await work(
      await readSetup(await fetchLocalStatus(own, launched.name), fileSystem),
    )
    mustBeUnbroken(await fetchLocalStatus(own, launched.name))
    return result
  } finally {
    await backend.stop(launched.name)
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
  const place = resolveLocalPaths()
  await mkdir(place.home, { recursive: true })
  return { place, fileSystem: (await refuseMemoryFileSystem(place.home)).name }
}

async function readSetup(status: TestnetStatus, fileSystem: string): Promise<BenchSetup> {
  const pids = status.validators.flatMap(({ pid }) => pid ?? [])
  const url = status.url
  const pid = status.rpcNode?.pid
  return {
    fileSystem,
    network: await readLoadNetwork(status),
    targets: listLoadTargets(status),
    pids,
    rpcNode: url && pid ? { url, pid } : null,
    scrapeAll: (signal) =>
      Promise.all(status.validators.map(({ httpAddress }) => scrapeMetrics(httpAddress, signal))),
  }
}

/** A restart of a validator during the run would distort every figure. */
function mustBeUnbroken({ validators }: TestnetStatus): void {
  const died = validators.find(({ restarts }) => restarts > 0)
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
