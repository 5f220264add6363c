import { successorFinder } from '@shardnet/cli'
import { type LoadProgress, runLoad } from '@shardnet/load-generator'
import { applyTo } from '@shardnet/operator/local'
import { BenchError } from './bench-error.ts'
import { type BenchSetup, VALIDATORS } from './bench-testnet.ts'
import type { BenchContext } from './context.ts'
import type { Figures } from './figures.ts'
import { benchCriteria, benchWorkload } from './load-settings.ts'
import { withTestnetOf } from './saturate.ts'
import type { Row } from './tables.ts'

const CHANGES = [
  { from: 1, to: 2, accounts: 10_000 },
  { from: 2, to: 4, accounts: 10_000 },
  { from: 1, to: 2, accounts: 200_000 },
] as const
const PER_SECOND = 50
const CROSS_SHARD = 0.3
/** Of load before the edit, and on the successor. */
const SETTLE_MS = 3_000
const LOAD_MS_MAX = 180_000

/** The pause of a resharding as a client sees it, each change on a new testnet. */
export async function measureReshard(context: BenchContext): Promise<Figures> {
  for (const change of CHANGES) {
    const { from, to, accounts } = change
    context.log(`reshard: from ${from} to ${to} shards, with ${accounts} accounts in each`)
    const size = { shards: from, validators: VALIDATORS, accounts }
    const pause = await withTestnetOf(size, context.signal, (net) => pauseOf(context, net, to))
    context.log(`reshard: paused for ${pause.pauseSeconds.toFixed(1)} s`)
    context.tables.reshard.push({ ...change, ...pause })
  }
  return {}
}

async function pauseOf(
  { signal, note, warn }: BenchContext,
  { network, targets, place, document, fileSystem }: BenchSetup,
  shards: number,
): Promise<Pick<Row<'reshard'>, 'pauseSeconds' | 'drainSeconds'>> {
  note('file system', fileSystem)
  const over = new AbortController()
  let edit: Promise<unknown> | undefined
  let resumedMs: number | undefined
  const onProgress = ({ elapsedMs, heights, isPaused, inFlight }: LoadProgress): void => {
    if (elapsedMs < SETTLE_MS) return
    const spec = { ...document.spec, shards }
    edit ??= applyTo(place, { ...document, spec }).catch((error: unknown) => over.abort(error))
    if (heights.length !== shards || isPaused) return
    resumedMs ??= elapsedMs
    if (elapsedMs >= resumedMs + SETTLE_MS && inFlight < 2 * PER_SECOND) over.abort(null)
  }
  const { resharding, counts } = await runLoad({
    network,
    targets,
    findSuccessor: successorFinder(place, network.name),
    workload: { ...benchWorkload(3), crossShard: CROSS_SHARD },
    criteria: benchCriteria,
    arrivals: { process: 'poisson', schedule: [{ rate: PER_SECOND, forMs: LOAD_MS_MAX }] },
    signal: AbortSignal.any([signal, over.signal]),
    onProgress,
  })
  signal.throwIfAborted()
  if (over.signal.reason instanceof Error) throw over.signal.reason
  const [pause] = resharding?.pauses ?? []
  if (pause?.outcome !== 'resharded' || pause.drainedMs === null)
    throw new BenchError(`the load did not reach ${shards} shards within ${LOAD_MS_MAX / 1_000} s`)
  if (counts.lost > 0) warn(`on the way to ${shards} shards ${counts.lost} transactions were lost`)
  return {
    pauseSeconds: (pause.untilMs - pause.fromMs) / 1_000,
    drainSeconds: (pause.drainedMs - pause.fromMs) / 1_000,
  }
}
