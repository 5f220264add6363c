import { runLoad, runSaturation } from '@shardnet/load-generator'
import { RpcClient } from '@shardnet/node/client'
import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { type BenchTestnet, benchDocument, withBenchTestnet } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload, TRANSFER_BYTES } from './load-settings.ts'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** Enough that every block which may order something does. */
const RATE = 400
const SHORT_EPOCH_BLOCKS = 6
const ENDS = 100
const ENDS_MS_MAX = 600_000

const LONG_EPOCHS = 5
const LONG_EPOCH_SECONDS = 120
const TRIAL_SECONDS = 45
const SNAPSHOT_EPOCH_SECONDS = 60
const LARGE_STATE = 1_000_000
/** More blocks than a run has, so that bytes end its epochs. */
const BY_BYTES = 100_000
/** With a longer queue clients send again, and the copies are ordered too. */
const IN_FLIGHT_SECONDS = 2.5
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

interface Moment {
  readonly elapsedMs: number
  readonly committed: number
  /** Every validator is writing a snapshot. */
  readonly isWriting: boolean
}

/** Keeps a shard at its limit; the moments are those between the warm-up and the last sending. */
async function saturate(
  testnet: BenchTestnet,
  options: {
    signal: AbortSignal
    transactions: number
    inFlightMax: number
    beforeStart?: () => Promise<void>
  },
): Promise<readonly Moment[]> {
  const drafts = testnet.status.validators.map((each) => join(each.dataDirectory, 'snapshot/new'))
  const moments: Moment[] = []
  const { window, counts } = await runSaturation({
    ...options,
    network: testnet.network,
    targets: testnet.targets,
    workload: benchWorkload(5),
    criteria: benchCriteria,
    warmUpMs: 20_000,
    forMsMax: 2_000 * LONG_EPOCHS * LONG_EPOCH_SECONDS,
    onProgress: ({ elapsedMs, committed }) =>
      moments.push({ elapsedMs, committed, isWriting: drafts.every((file) => existsSync(file)) }),
  })
  options.signal.throwIfAborted()
  if (counts.lost > 0) throw new Error(`${counts.lost} transactions were lost`)
  return moments.filter(({ elapsedMs }) => elapsedMs >= window.fromMs && elapsedMs <= window.toMs)
}

function rateOf(moments: readonly Moment[]): number {
  const [first, last] = [moments[0], moments.at(-1)]
  if (!first || !last || first === last) throw new Error('the measured window is empty')
  return (1_000 * (last.committed - first.committed)) / (last.elapsedMs - first.elapsedMs)
}

/**
 * A shard at its limit for five long epochs, and one without epochs at the same time: from one
 * minute to the next a machine changes its speed by more than the difference. What one shard leaves
 * unused goes to the other, so a pause counts up to twice.
 */
export async function measureEpochCost(context: BenchContext): Promise<Figures> {
  // Each shard has a cost of its own, so two of them commit less than half of what one does.
  const trial = await sideBySide(context, context.committedPerSecond / 2, TRIAL_SECONDS)
  // Half an epoch more, so that the last snapshot is written under load.
  const seconds = (LONG_EPOCHS + 0.5) * LONG_EPOCH_SECONDS
  const { off, on, ends, toMs } = await sideBySide(context, trial.off, seconds)
  if (ends < LONG_EPOCHS) context.object(`only ${ends} epochs ended`)
  context.note('epoch-cost', `${ends} epoch ends in ${Math.round(toMs / 1_000)} s`)
  return { withoutEpochsPerSecond: off, withEpochsPerSecond: on, withEpochsShare: on / off }
}

/** Sends each of the two shards what it takes in so many seconds at the expected rate. */
function sideBySide({ signal, say }: BenchContext, perSecond: number, seconds: number) {
  const transactions = Math.ceil(perSecond * seconds)
  const inFlightMax = Math.ceil(perSecond * IN_FLIGHT_SECONDS)
  const epochBytes = Math.ceil(perSecond * LONG_EPOCH_SECONDS) * TRANSFER_BYTES
  const documentOf = (epochBlocks: number) =>
    documentWith({ epochBlocks, epochBytes }, Math.ceil(transactions / NONCES))
  const signed = Promise.withResolvers<void>()
  let signing = 2
  const beforeStart = () => {
    if (--signing === 0) signed.resolve()
    return signed.promise
  }
  const load = (testnet: BenchTestnet) =>
    saturate(testnet, { signal, transactions, inFlightMax, beforeStart }).finally(signed.resolve)
  const compare = async (plain: BenchTestnet, withEpochs: BenchTestnet) => {
    const sides = await Promise.all([plain, withEpochs].map(load))
    const toMs = Math.min(...sides.map((moments) => moments.at(-1)?.elapsedMs ?? 0))
    const [off = 0, on = 0] = sides.map((moments) =>
      rateOf(moments.filter(({ elapsedMs }) => elapsedMs <= toMs)),
    )
    return { off, on, toMs, ends: (await clientOf(withEpochs).status()).epoch }
  }
  say(`epoch-cost: ${transactions} transactions for each of two shards`)
  return withBenchTestnet(
    signal,
    (plain) => withBenchTestnet(signal, (other) => compare(plain, other), documentOf(BY_BYTES)),
    documentOf(0),
  )
}

/** A shard of 1,000,000 accounts at its limit: before an epoch end, and while it is written. */
export async function measureSnapshotCost(context: BenchContext): Promise<Figures> {
  const { signal, say, committedPerSecond } = context
  const perEpoch = Math.ceil(committedPerSecond * SNAPSHOT_EPOCH_SECONDS)
  // Up to the middle of the second epoch, where writing stops to give way.
  const transactions = Math.ceil(1.5 * perEpoch)
  const inFlightMax = Math.ceil(committedPerSecond * IN_FLIGHT_SECONDS)
  say(`snapshot-cost: ${transactions} transactions among ${LARGE_STATE} accounts`)
  const moments = await withBenchTestnet(
    signal,
    (testnet) => saturate(testnet, { signal, transactions, inFlightMax }),
    documentWith({ epochBlocks: BY_BYTES, epochBytes: perEpoch * TRANSFER_BYTES }, LARGE_STATE),
  )
  const writing = moments.filter(({ isWriting }) => isWriting)
  const before = moments.filter(({ committed }) => committed < perEpoch - inFlightMax)
  const beforeSnapshotPerSecond = rateOf(before.slice(-writing.length))
  const duringSnapshotPerSecond = rateOf(writing)
  const duringSnapshotShare = duringSnapshotPerSecond / beforeSnapshotPerSecond
  return { beforeSnapshotPerSecond, duringSnapshotPerSecond, duringSnapshotShare }
}
