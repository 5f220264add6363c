import { connect } from '@shardnet/client'
import { runLoad } from '@shardnet/load-generator'
import { reverseOnEvenRound } from '@shardnet/load-generator/report'
import { must } from '@shardnet/protocol/primitives'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { BenchError } from '../bench-error.ts'
import { type BenchSetup, withBenchTestnet } from '../bench-testnet.ts'
import type { BenchContext } from '../context.ts'
import type { Figures } from '../figures.ts'
import { benchCriteria, benchWorkload } from '../load-settings.ts'
import type { Timing } from '../window.ts'
import { EvmNode } from './evm-node.ts'
import { toolFolder } from './tools.ts'

const TIMING: Timing = { warmUpMs: 4_000, windowMs: 6_000 }
const AT_ONCE = 64
/** The light load whose median latency single payments are compared with, in transfers a second. */
const GENERATOR_RATE = 100
/** The interval that docs/reference/evm.md recommends; viem's own is 4 s. */
const VIEM_POLL_MS = 100

/** Makes one payment from the payer with this index, and resolves when it is final. */
type Pay = (payer: number) => Promise<void>

/** One round of `@shardnet/client` through a testnet's URL, and of viem on anvil. */
export async function measureClients(context: BenchContext): Promise<Figures> {
  const figures: Figures = {}
  for (const measure of reverseOnEvenRound(context.repetition, [measureOurs, measureViem]))
    Object.assign(figures, await measure(context))
  return figures
}

function measureOurs(context: BenchContext): Promise<Figures> {
  const { signal } = context
  return withBenchTestnet(signal, async (setup) => {
    const { rpcNode } = setup
    const testnet = await connect(must(rpcNode, 'a testnet has an RPC node').url, { signal })
    const accounts = Array.from({ length: AT_ONCE }, (_, index) => testnet.fundedAccount(0, index))
    const to = testnet.fundedAccount(0, AT_ONCE)
    const { many, one } = await measureBoth(context, async (payer) => {
      const from = must(accounts[payer], 'a payer')
      const { result } = await testnet.transfer({ from, to, amount: 1 })
      if (result !== 'OK') throw new BenchError(`a payment ended as ${result}`)
    })
    const generatorMs = await measureGeneratorMedianMs(context, setup)
    return {
      clientPerSecond: many.perSecond,
      clientCpuMs: many.cpuMs,
      clientMs: one.medianMs,
      generatorMs,
      clientOverGenerator: one.medianMs / generatorMs,
    }
  })
}

async function measureGeneratorMedianMs(
  { options, signal }: BenchContext,
  { network, targets }: BenchSetup,
): Promise<number> {
  const { windowMs } = { ...TIMING, ...options }
  const { latency } = await runLoad({
    network,
    targets,
    workload: benchWorkload(1),
    arrivals: { process: 'constant', schedule: [{ rate: GENERATOR_RATE, forMs: windowMs }] },
    criteria: benchCriteria,
    signal,
  })
  signal.throwIfAborted()
  const medianMs = latency.summary?.p50Ms ?? null
  if (medianMs === null) throw new BenchError('too few transfers of the load generator committed')
  return medianMs
}

/** anvil mines a block for each transaction, and viem signs and waits for the receipt. */
async function measureViem(context: BenchContext): Promise<Figures> {
  const require = createRequire(join(await toolFolder('ethereum-clients', context.signal), '_'))
  const { createWalletClient, http } = require('viem')
  const { privateKeyToAccount } = require('viem/accounts')
  const { foundry: chain } = require('viem/chains')
  using anvil = await EvmNode.start('anvil', '', context.signal)
  await anvil.call('anvil_setLoggingEnabled', false)
  const wallets: { sendTransactionSync(order: object): Promise<{ status: string }> }[] = []
  while (wallets.length < AT_ONCE) {
    const account = privateKeyToAccount(`0x${(await anvil.newFunder(10n ** 19n)).key}`)
    const transport = http(anvil.url)
    wallets.push(createWalletClient({ account, chain, transport, pollingInterval: VIEM_POLL_MS }))
  }
  const order = { to: `0x${'11'.repeat(20)}`, value: 1n }
  const { many, one } = await measureBoth(context, async (payer) => {
    const { status } = await must(wallets[payer], 'a payer').sendTransactionSync(order)
    if (status !== 'success') throw new BenchError(`a payment ended as ${status}`)
  })
  return { viemPerSecond: many.perSecond, viemCpuMs: many.cpuMs, viemMs: one.medianMs }
}

async function measureBoth({ options, signal }: BenchContext, pay: Pay) {
  const { warmUpMs, windowMs } = { ...TIMING, ...options }
  const run = async (atOnce: number, forMs: number) => {
    const startMs = performance.now()
    const before = process.cpuUsage()
    const latencies: number[] = []
    const keepPaying = async (_: unknown, payer: number): Promise<void> => {
      for (let sentMs = startMs; sentMs < startMs + forMs; sentMs = performance.now()) {
        signal.throwIfAborted()
        await pay(payer)
        latencies.push(performance.now() - sentMs)
      }
    }
    await Promise.all(Array.from({ length: atOnce }, keepPaying))
    const { user, system } = process.cpuUsage(before)
    return {
      perSecond: (1_000 * latencies.length) / (performance.now() - startMs),
      medianMs: must(latencies.toSorted((a, b) => a - b)[latencies.length >> 1], 'a payment'),
      cpuMs: (user + system) / 1_000 / latencies.length,
    }
  }
  await run(AT_ONCE, warmUpMs)
  const many = await run(AT_ONCE, windowMs)
  // The pace of blocks takes a moment to follow the load.
  await run(1, warmUpMs / 2)
  return { many, one: await run(1, windowMs) }
}
