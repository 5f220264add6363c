import { runLoad, runSaturation } from '@shardnet/load-generator'
import { RpcClient } from '@shardnet/node/client'
import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { type BenchTestnet, benchDocument, withBenchTestnet } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload } from './load-settings.ts'

/** Enough that every block which may order something does. */
const RATE = 400
const SHORT_EPOCH_BLOCKS = 6
const ENDS = 100
const ENDS_MS_MAX = 600_000

const LONG_EPOCHS = 5
const LONG_EPOCH_SECONDS = 120
const TRANSFER_BYTES = 168
/** Transactions that are signed ahead for one account; its window has 64. */
const NONCES = 50

interface OrderingBlock {
  readonly epoch: number
  readonly timeMs: number
}

function documentWith(limits: { epochBlocks: number; epochBytes?: number }, accounts?: number) {
  const base = benchDocument()
  const { protocol, genesis } = base.spec
  const accountsPerShard = accounts ?? genesis.accountsPerShard
  const spec = {
    ...base.spec,
    protocol: { ...protocol, ...limits },
    genesis: { ...genesis, accountsPerShard },
  }
  return { ...base, spec }
}

function clientOf({ status }: BenchTestnet): RpcClient {
  return new RpcClient(must(status.validators[0], 'a validator').httpAddress)
}

/** The time between two blocks that order something: over an epoch end, and within an epoch. */
export async function measureEpochEnds({ signal, say }: BenchContext): Promise<Figures> {
  say(`epoch-ends: ${ENDS} epochs of ${SHORT_EPOCH_BLOCKS} blocks`)
  const document = documentWith({ epochBlocks: SHORT_EPOCH_BLOCKS })
  const blocks = await withBenchTestnet(signal, (testnet) => underLoad(testnet, signal), document)
  const pauses = blocks.slice(1).map(({ epoch, timeMs }, at) => {
    const before = must(blocks[at], 'the block before')
    return { isEnd: epoch > before.epoch, ms: timeMs - before.timeMs }
  })
  const quantileOf = (isEnd: boolean, share: number): number => {
    const sorted = pauses.filter((pause) => pause.isEnd === isEnd).sort((a, b) => a.ms - b.ms)
    return must(sorted[Math.ceil(share * sorted.length) - 1], 'a pause was measured').ms
  }
  return {
    epochBlockIntervalMs: quantileOf(false, 0.5),
    epochEndP50Ms: quantileOf(true, 0.5),
    epochEndP99Ms: quantileOf(true, 0.99),
    epochEndIntervals: quantileOf(true, 0.99) / quantileOf(false, 0.5),
  }
}

async function underLoad(testnet: BenchTestnet, signal: AbortSignal): Promise<OrderingBlock[]> {
  const done = new AbortController()
  const either = AbortSignal.any([signal, done.signal])
  const load = runLoad({
    network: testnet.network,
    targets: testnet.targets,
    workload: benchWorkload(4),
    criteria: benchCriteria,
    signal: either,
    arrivals: { process: 'constant', schedule: [{ rate: RATE, forMs: ENDS_MS_MAX }] },
  }).finally(() => done.abort(new Error(`the load ended before ${ENDS} epochs`)))
  const [blocks] = await Promise.all([
    follow(clientOf(testnet), either).finally(() => done.abort()),
    load,
  ])
  return blocks
}

/** Reads blocks as they come, because they are pruned soon. */
async function follow(client: RpcClient, signal: AbortSignal): Promise<OrderingBlock[]> {
  const blocks: OrderingBlock[] = []
  for (let height = 1; (blocks.at(-1)?.epoch ?? 0) - (blocks[0]?.epoch ?? 0) < ENDS;) {
    const block = await client.call('shardnet_getBlock', { height })
    if (block === null) await delay(500, undefined, { signal })
    else height++
    if (block !== null && block.batches.length > 0) blocks.push(block)
  }
  return blocks
}

/** A shard at its limit for five long epochs, and as long without epochs. */
export async function measureEpochCost(context: BenchContext): Promise<Figures> {
  const { signal, say, committedPerSecond } = context
  const perEpoch = Math.ceil(committedPerSecond * LONG_EPOCH_SECONDS)
  // Half an epoch more, so that the last snapshot is written under load.
  const transactions = Math.ceil((LONG_EPOCHS + 0.5) * perEpoch)
  const saturate = async (testnet: BenchTestnet) => {
    const result = await runSaturation({
      network: testnet.network,
      targets: testnet.targets,
      workload: benchWorkload(5),
      criteria: benchCriteria,
      signal,
      transactions,
      inFlightMax: 16_000,
      warmUpMs: 10_000,
      forMsMax: 2_000 * LONG_EPOCHS * LONG_EPOCH_SECONDS,
    })
    signal.throwIfAborted()
    return { rate: result.committedPerSecond, epochs: (await clientOf(testnet).status()).epoch }
  }
  const measure = (epochBlocks: number) => {
    say(`epoch-cost: ${transactions} transactions ${epochBlocks === 0 ? 'without' : 'with'} epochs`)
    const limits = { epochBlocks, epochBytes: perEpoch * TRANSFER_BYTES }
    return withBenchTestnet(
      signal,
      saturate,
      documentWith(limits, Math.ceil(transactions / NONCES)),
    )
  }
  const [off, on] = [await measure(0), await measure(100_000)]
  if (on.epochs < LONG_EPOCHS) context.object(`only ${on.epochs} epochs ended`)
  return {
    withoutEpochsPerSecond: off.rate,
    withEpochsPerSecond: on.rate,
    withEpochsShare: on.rate / off.rate,
  }
}
