import { Random } from '@shardnet/protocol/primitives'
import { HEALTHY_NETWORK } from './network-plan.ts'
import type { WorldPlan } from './world-plan.ts'

/** Of the worlds that demand progress, which makes a quarter of all. */
const LASTING_SHARE = 0.36
/** The longest delay of a link, as a multiple of the view timeout. */
const DELAY_TIMEOUTS_MAX = 3
/** A block takes a few delays, and a world stays affordable with fewer blocks and clients. */
const TARGET_HEIGHT_MAX = 15
const CLIENT_PAUSE_DELAY_MS = 500
/** A member far behind the others cannot take part in epochs that end before it hears of them. */
export const UNEVEN_EPOCH_BLOCKS_MIN = 20

/** Gives some of the drawn worlds links that never heal, and returns the others unchanged. */
export function withLastingLinks(plan: WorldPlan): WorldPlan {
  const random = new Random(plan.seed, 'lasting links')
  // A drain is timed on healthy links.
  const isTimed = plan.reshard?.ending === 'timed'
  if (plan.kind !== 'liveness' || isTimed || !random.chance(LASTING_SHARE)) return plan
  const { epochBlocks, isFocused } = plan.epochs
  const { viewTimeoutMs, idleBlockIntervalMs } = plan.timing
  // An epoch of one block closes after the idle interval, in which a batch must reach a quorum.
  // A second block adds two hops, but an author that hears of the epoch a hop late needs three.
  const isBrief = epochBlocks === 1 || epochBlocks === 2
  const longestMs = isBrief ? idleBlockIntervalMs / 4 : DELAY_TIMEOUTS_MAX * viewTimeoutMs
  // Half of the delays are spread over all orders of magnitude, and half lie around the timeout.
  const linkDelayMs = random.chance(0.5)
    ? longestMs ** random.float()
    : random.between(1, longestMs)
  const isUneven =
    !isFocused &&
    (epochBlocks === 0 || epochBlocks >= UNEVEN_EPOCH_BLOCKS_MIN) &&
    random.chance(0.7)
  const dropRate = random.chance(0.35) ? random.pick([0.01, 0.05, 0.2]) : 0
  const links = { linkDelayMs, isUneven }
  const slowdown = 1 + linkDelayMs / CLIENT_PAUSE_DELAY_MS
  return {
    ...plan,
    lasting: {
      network: { ...HEALTHY_NETWORK, ...links, dropRate },
      idleMs: random.pick([0, 30_000, 90_000]),
    },
    network: { ...plan.network, ...(random.chance(0.3) && links) },
    load: { ...plan.load, pauseMs: plan.load.pauseMs * Math.sqrt(slowdown) },
    targetHeight: Math.min(plan.targetHeight, TARGET_HEIGHT_MAX),
    // Forgers have two seconds to fill the tables, which is too short on slow links.
    hasTableFilling: false,
  }
}
