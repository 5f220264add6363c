import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type LoadFigures, runLoad } from '@shardnet/load-generator'
import { loadErc20 } from '@shardnet/load-generator/bench'
import type { Scrape } from '@shardnet/node/metrics'
import { Testnet } from '@shardnet/operator/api'
import { must } from '@shardnet/protocol/primitives'
import { BenchError } from './bench-error.ts'
import { spreadOf } from './bench-result.ts'
import { benchDocument, defaultSize, VALIDATORS, withBenchTestnet } from './bench-testnet.ts'
import type { BenchContext, ContractsPart } from './context.ts'
import type { Figures } from './figures.ts'
import { LIGHT_RATE } from './light/rows.ts'
import { benchCriteria as criteria, benchWorkload } from './load-settings.ts'
import { inOrderOf } from './peers/round.ts'
import { startAnvil, startGeth } from './peers/token-peers.ts'
import { saturate, saturationOf } from './saturate.ts'
import { OTHERS_SHARE_MAX, type Sample, takeSample, type Timing } from './window.ts'

const TIMING: Timing = { warmUpMs: 8_000, windowMs: 8_000 }
/** Measurement window for geth, whose commits can be several seconds apart on a slow machine. */
const GETH_WINDOW_MS = 24_000
/** Transfers in flight: for each system, several times what one of its blocks takes. */
const IN_FLIGHT = { shardnet: 4_000, anvil: 4_000, geth: 12_000 }
/** Calls and payments across two shards are sent at this rate, per second. */
const CALL_RATE = 20
const OVERLOAD_FACTOR = 3
/** Payments are signed for this rate. A faster machine repeats the run with more. */
const PAYMENTS_PER_SECOND = 36_000

type Context = BenchContext & { readonly timing: Timing }
type Load = Awaited<ReturnType<typeof loadErc20>>
type Run = Parameters<Load['offer']>[1]

const parts: Record<ContractsPart, (context: Context) => Promise<Figures>> = {
  shardnet: measureShard,
  anvil: async (context) => {
    const { committedPerSecond, cpuMicroseconds } = await measurePeer(context, 'anvil')
    return { anvilPerSecond: committedPerSecond, anvilMicroseconds: cpuMicroseconds }
  },
  geth: async (context) => {
    const timing = { ...TIMING, windowMs: GETH_WINDOW_MS, ...context.options }
    const { committedPerSecond, cpuMicroseconds } = await measurePeer(
      { ...context, timing },
      'geth',
    )
    return { gethPerSecond: committedPerSecond, gethMicroseconds: cpuMicroseconds }
  },
  latency: measureReceipts,
  calls: measureCalls,
  payments: async (context) => ({ plainPaymentsPerSecond: await peakOf(context, benchDocument()) }),
  'idle-chains': async (context) => ({
    idlePaymentsPerSecond: await peakOf(context, withChains({})),
  }),
}

/** Each ratio with its dividend and its divisor. */
const RATIOS = [
  ['validatorOverAnvil', 'tokenValidatorMicroseconds', 'anvilMicroseconds'],
  ['rateOverAnvil', 'tokenPerSecond', 'anvilPerSecond'],
  ['rateOverGeth', 'tokenPerSecond', 'gethPerSecond'],
  ['receiptOverPayment', 'receiptP50Ms', 'paymentP50Ms'],
  ['callOverPayment', 'callAcrossP50Ms', 'paymentAcrossP50Ms'],
  ['idleOverPlain', 'idlePaymentsPerSecond', 'plainPaymentsPerSecond'],
] as const

/** One round of the chosen parts, with each ratio for which both figures were measured. */
export async function measureContracts(context: BenchContext): Promise<Figures> {
  const { options, repetition, log } = context
  const figures: Figures = {}
  for (const [name, measure] of inOrderOf(repetition, Object.entries(parts))) {
    if (options.parts?.some((part) => part === name) === false) continue
    log(`contracts: ${name}`)
    Object.assign(figures, await measure({ ...context, timing: { ...TIMING, ...options } }))
  }
  for (const [ratio, dividend, divisor] of RATIOS) {
    const [above, below] = [figures[dividend], figures[divisor]]
    if (above !== undefined && below !== undefined)
      Object.assign(figures, { [ratio]: above / below })
  }
  return figures
}

function withChains(evm: { readonly chains?: number }): Testnet {
  const base = benchDocument()
  const genesis = { ...base.spec.genesis, evm }
  return Testnet.parse({ ...base, spec: { ...base.spec, genesis } })
}

/** Runs a load, and returns its rate and the CPU time of these processes in the window. */
async function costOfRun(
  { signal, timing, warn }: Context,
  pids: readonly number[],
  start: (run: Run) => Promise<LoadFigures>,
  onProgress?: Run['onProgress'],
) {
  const samples: Sample[] = []
  const { counts } = await start({
    criteria,
    forMs: timing.warmUpMs + timing.windowMs,
    onProgress: (progress) => {
      samples.push(takeSample(pids, progress))
      onProgress?.(progress)
    },
  })
  signal.throwIfAborted()
  if (counts.failed > 0) warn(`${counts.failed} transfers failed`)
  const cost = saturationOf(samples, timing, 0)
  if (cost.othersShare > OTHERS_SHARE_MAX)
    warn(`other processes took ${Math.round(100 * cost.othersShare)} % of the CPU`)
  return cost
}

async function measurePeer(context: Context, name: 'anvil' | 'geth') {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-peer-'))
  using node = await (name === 'anvil' ? startAnvil : startGeth)(context.signal, folder.path)
  context.note(name, await node.call('web3_clientVersion'))
  using load = await loadErc20(node.url, context.signal)
  const pid = must(node.child.pid, 'a node that answers has a process')
  return await costOfRun(context, [pid], (run) => load.saturate(IN_FLIGHT[name], run))
}

/** The highest rate of one chain, and then what remains of it under a multiple of that rate. */
function measureShard(context: Context): Promise<Figures> {
  const { signal, timing } = context
  return withBenchTestnet(
    signal,
    async (testnet) => {
      const rpcNode = must(testnet.rpcNode, 'a testnet with chains has an RPC node')
      const pids = [...testnet.pids, rpcNode.pid]
      using load = await loadErc20(`${rpcNode.url}/evm/0`, signal)
      const ofRpcNode: Sample[] = []
      const peak = await costOfRun(
        context,
        pids,
        (run) => load.saturate(IN_FLIGHT.shardnet, run),
        (progress) => ofRpcNode.push(takeSample([rpcNode.pid], progress)),
      )
      const rpcNodeMicroseconds = saturationOf(ofRpcNode, timing, 0).cpuMicroseconds
      const before = await testnet.scrapeAll(signal)
      const rate = Math.ceil(OVERLOAD_FACTOR * peak.committedPerSecond)
      const overload = await costOfRun(context, pids, (run) => load.offer(rate, run))
      const after = await testnet.scrapeAll(signal)
      const grown = (labels = {}) => resultsIn(after, labels) - resultsIn(before, labels)
      return {
        tokenPerSecond: peak.committedPerSecond,
        tokenValidatorMicroseconds: (peak.cpuMicroseconds - rpcNodeMicroseconds) / VALIDATORS,
        tokenRpcNodeMicroseconds: rpcNodeMicroseconds,
        tokenLoadMicroseconds: peak.loadCpuMicroseconds,
        tokenKeptShare: overload.committedPerSecond / peak.committedPerSecond,
        tokenResentShare: 1 - grown({ result: 'OK' }) / grown(),
      }
    },
    withChains({ chains: 1 }),
  )
}

function resultsIn(scrapes: readonly Scrape[], labels: Record<string, string>): number {
  return scrapes.reduce((sum, each) => sum + each.total('shardnet_ledger_results_total', labels), 0)
}

/** The median latency of token transfers and then of payments, on one testnet at light load. */
function measureReceipts({ signal, timing }: Context): Promise<Figures> {
  const { warmUpMs } = timing
  const forMs = warmUpMs + timing.windowMs
  return withBenchTestnet(
    signal,
    async ({ network, targets, rpcNode }) => {
      using load = await loadErc20(`${rpcNode?.url}/evm/0`, signal)
      // A new testnet compiles its code for half a minute, which would slow only the first kind.
      await load.timeReceipts(LIGHT_RATE, 2 * forMs)
      const timesMs = await load.timeReceipts(LIGHT_RATE, forMs)
      const { latency } = await runLoad({
        ...{ network, targets, criteria, signal, warmUpMs, workload: benchWorkload(2) },
        arrivals: { process: 'poisson', schedule: [{ rate: LIGHT_RATE, forMs }] },
        signs: 'before',
      })
      signal.throwIfAborted()
      if (latency.summary === null) throw new BenchError('no payment was committed in the window')
      return {
        receiptP50Ms: spreadOf(timesMs.slice((LIGHT_RATE * warmUpMs) / 1_000)).median,
        paymentP50Ms: latency.summary.p50Ms,
      }
    },
    withChains({ chains: 1 }),
  )
}

/** The median latency of the token's calls and of payments across two shards, in turns. */
function measureCalls({ signal, timing, repetition }: Context): Promise<Figures> {
  const { warmUpMs } = timing
  const schedule = [{ rate: CALL_RATE, forMs: warmUpMs + timing.windowMs }]
  const turns = [
    ['callAcrossP50Ms', 'token'],
    ['paymentAcrossP50Ms', 'payments'],
  ] as const
  const base = withChains({ chains: 2 })
  return withBenchTestnet(
    signal,
    async ({ network, targets, rpcNode }) => {
      const figures: Figures = {}
      for (const [figure, profile] of inOrderOf(repetition, turns)) {
        const { latency } = await runLoad({
          ...{ network, targets, criteria, signal, warmUpMs },
          workload: { ...benchWorkload(2), profile, crossShard: 1 },
          arrivals: { process: 'poisson', schedule },
          evm: { rpcNodeUrl: must(rpcNode, 'an RPC node').url, chains: 2, say: () => undefined },
        })
        signal.throwIfAborted()
        const across = latency.byKind.find(({ kind }) => kind === 'across')
        if (across === undefined) throw new BenchError(`nothing of ${profile} crossed the shards`)
        Object.assign(figures, { [figure]: across.summary.p50Ms })
      }
      return figures
    },
    { ...base, spec: { ...base.spec, shards: 2 } },
  )
}

/** Payments at saturation. They run half as long, because signing them takes as long again. */
async function peakOf(context: Context, base: Testnet): Promise<number> {
  const timing = { warmUpMs: context.timing.warmUpMs / 2, windowMs: context.timing.windowMs / 2 }
  const plan = { base, expectedPerSecond: PAYMENTS_PER_SECOND }
  const { saturation } = await saturate(context, defaultSize, timing, plan)
  return saturation.committedPerSecond
}
