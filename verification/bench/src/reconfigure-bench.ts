import { setTimeout as delay } from 'node:timers/promises'
import { nullIfCallFailed, RpcClient } from '@shardnet/client/rpc'
import { type LoadFigures, runLoad, type Target } from '@shardnet/load-generator'
import { must } from '@shardnet/protocol/primitives'
import { BenchError } from './bench-error.ts'
import { benchDocument, type BenchSetup, defaultSize, withBenchTestnet } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload } from './load-settings.ts'
import { NONCES, saturate } from './saturate.ts'
import type { Row } from './tables.ts'

const SHARDS = 2
const WARM_UP_MS = 5_000
const WINDOW_MS = 120_000
const LIGHT = { rate: 50, everyMs: 5_000, crossShard: 0.3 }
const HALF_LOAD_EVERY_MS = 60_000
const ASK_EVERY_MS = 50

interface Case {
  readonly name: string
  readonly rate: number
  readonly everyMs: number
  readonly crossShard: number
  readonly hasFrozen?: boolean
}

/** What reconfigurations cost a client and a ceremony a start, on new testnets of 2 × 4. */
export async function measureReconfigure(context: BenchContext): Promise<Figures> {
  const { windowMs = WINDOW_MS } = context.options
  await measureCase(context, { name: 'light', ...LIGHT }, windowMs)
  await measureCase(context, { name: 'light, one frozen', ...LIGHT, hasFrozen: true }, windowMs)
  const timing = { warmUpMs: WARM_UP_MS, windowMs: 10_000 }
  const { saturation } = await saturate(context, { ...defaultSize, shards: SHARDS }, timing)
  const rate = Math.ceil(saturation.committedPerSecond / 2)
  const everyMs = Math.min(HALF_LOAD_EVERY_MS, Math.ceil(windowMs / 2))
  await measureCase(context, { name: 'half', rate, everyMs, crossShard: 0 }, windowMs)
  // Last, so that neither start has to derive the table of accounts.
  const dealerStartSeconds = await timeStart(context, 'Dealer')
  const ceremonySeconds = (await timeStart(context, 'Distributed')) - dealerStartSeconds
  return { dealerStartSeconds, ceremonySeconds }
}

/** Seconds from the launch until every shard has committed a block. */
function timeStart({ signal, log }: BenchContext, keys: 'Dealer' | 'Distributed'): Promise<number> {
  log(`reconfigure: a start with keys: ${keys}`)
  const base = benchDocument()
  const protocol = { ...base.spec.protocol, reconfiguration: { every: `${HALF_LOAD_EVERY_MS}ms` } }
  const spec = { ...base.spec, shards: SHARDS, protocol, genesis: { ...base.spec.genesis, keys } }
  const startMs = performance.now()
  return withBenchTestnet(signal, async () => (performance.now() - startMs) / 1_000, {
    ...base,
    spec,
  })
}

function measureCase(context: BenchContext, one: Case, windowMs: number): Promise<void> {
  const { signal, log, warn } = context
  const base = benchDocument()
  const protocol = { ...base.spec.protocol, reconfiguration: { every: `${one.everyMs}ms` } }
  const forMs = WARM_UP_MS + windowMs
  const payers = Math.ceil((one.rate * forMs) / 1_000 / SHARDS / NONCES)
  const genesis = { ...base.spec.genesis, accountsPerShard: Math.max(defaultSize.accounts, payers) }
  const work = async ({ network, targets, pids, fileSystem }: BenchSetup): Promise<void> => {
    context.note('file system', fileSystem)
    log(`reconfigure: ${one.name}, ${one.rate}/s`)
    // The supervisor would start a killed one again.
    const frozen = pids.slice(0, one.hasFrozen === true ? 1 : 0)
    const over = new AbortController()
    for (const pid of frozen) process.kill(pid, 'SIGSTOP')
    const started = Promise.withResolvers<void>()
    const load = runLoad({
      ...{ network, targets, signal, criteria: benchCriteria, warmUpMs: WARM_UP_MS },
      workload: { ...benchWorkload(4), crossShard: one.crossShard },
      arrivals: { process: 'poisson', schedule: [{ rate: one.rate, forMs }] },
      // As for the peak. Signing on the same cores would turn half of it into an overload.
      signs: 'before',
      beforeStart: () => Promise.resolve(started.resolve()),
    }).finally(() => {
      over.abort()
      for (const pid of frozen) process.kill(pid, 'SIGCONT')
    })
    const [result, drawsMs] = await Promise.all([
      load,
      started.promise.then(() => timeDraws(targets.slice(frozen.length), over.signal)),
    ])
    signal.throwIfAborted()
    const { sent, committed } = result.counts
    if (committed < sent) warn(`${one.name}: ${sent - committed} transactions did not commit`)
    if (result.generator.wasLimit) warn(`${one.name}: the load generator was the limit`)
    context.tables.reconfigure.push(rowOf(one, result, drawsMs))
  }
  return withBenchTestnet(signal, work, {
    ...base,
    spec: { ...base.spec, shards: SHARDS, protocol, genesis },
  })
}

/** For each draw, from the last status of shard 0 before it to the first one after it. */
async function timeDraws(targets: readonly Target[], over: AbortSignal): Promise<number[]> {
  const clients = targets.map(({ httpAddress }) => new RpcClient(httpAddress))
  const drawsMs: number[] = []
  let idle: { readonly atMs: number; readonly configuration: number } | null = null
  for (let turn = 0; !over.aborted; await delay(ASK_EVERY_MS)) {
    const atMs = performance.now()
    const status = await must(clients[turn % clients.length], 'a validator')
      .status()
      .catch(nullIfCallFailed)
    if (status?.shard !== 0 || status.notReady !== null || status.reconfiguration === null) {
      turn += 1
      continue
    }
    const { configuration, reconfiguration } = status
    if (reconfiguration.isDrawing) continue
    const isApplying = reconfiguration.waitsFor.length > 0
    if (idle !== null && (isApplying || configuration > idle.configuration))
      drawsMs.push(performance.now() - idle.atMs)
    idle = isApplying ? null : { atMs, configuration }
  }
  return drawsMs
}

function rowOf(one: Case, result: LoadFigures, drawsMs: readonly number[]): Row<'reconfigure'> {
  const { reconfigurations = [], committedPerSecond, offeredPerSecond } = result
  const pausesMs = reconfigurations.flatMap((each) => each.pausesMs).filter((each) => each !== null)
  if (pausesMs.length === 0 || drawsMs.length === 0)
    throw new BenchError(`${one.name}: no whole reconfiguration was seen; try a longer --window`)
  return {
    load: one.name,
    everySeconds: one.everyMs / 1_000,
    reconfigurations: reconfigurations.length,
    drawSeconds: secondsAt(drawsMs, 1),
    pauseP50Seconds: secondsAt(pausesMs, 0.5),
    pauseP99Seconds: secondsAt(pausesMs, 0.99),
    committedPerSecond,
    keptShare: committedPerSecond / offeredPerSecond,
  }
}

function secondsAt(timesMs: readonly number[], share: number): number {
  const sorted = timesMs.toSorted((a, b) => a - b)
  return must(sorted[Math.ceil(share * sorted.length) - 1], 'there are times') / 1_000
}
