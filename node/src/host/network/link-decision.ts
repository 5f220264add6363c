import type { Seat } from '@shardnet/protocol/wire'
import { includesPeer, type LinkRule } from '../../client/link-rule.ts'
import type { Purpose } from './purpose.ts'
import type { LinkDirection, LinkVerdict } from './link-shaper.ts'

/**
 * The depth of a rate-limited link's token bucket, in milliseconds: the burst that it allows after
 * a pause.
 */
export const BURST_MS = 50

/** The combined effect of all rules on one link and direction, as of links in series. */
export interface LinkCondition {
  readonly isPartitioned: boolean
  readonly latencyMs: number
  readonly jitterMs: number
  readonly reorders: boolean
  /** Probability that a frame is lost, from 0 to 1. */
  readonly loss: number
  readonly bytesPerSecond: number | null
}

/** The state that a shaped link keeps between frames, in milliseconds on the caller's clock. */
export interface LinkMemory {
  /** The time until which the bytes sent so far occupy the link; may lie in the past. */
  readonly busyUntilMs: number
  /** The latest release time so far of each purpose, which later frames must not overtake. */
  readonly lastReleaseMs: Readonly<Record<Purpose, number>>
}

const NEVER_MS = Number.NEGATIVE_INFINITY

/** The state of a link that has carried no frame yet. */
export const FRESH_LINK: LinkMemory = {
  busyUntilMs: NEVER_MS,
  lastReleaseMs: { consensus: NEVER_MS, data: NEVER_MS, sync: NEVER_MS, crossshard: NEVER_MS },
}

/**
 * The input of {@link decideFrameDropOrDelay}: a frame, the time, and two random numbers from [0,
 * 1).
 */
export interface FrameCase {
  readonly purpose: Purpose
  readonly bytes: number
  readonly nowMs: number
  /** The bytes of frames that the link shaper may still delay before it refuses frames. */
  readonly capacityBytes: number
  readonly lossDraw: number
  readonly jitterDraw: number
}

/** The verdict on a frame, and the link's state after it. */
export interface LinkDecision {
  readonly verdict: LinkVerdict
  /** The time at which to deliver the frame, if the verdict is `later`. */
  readonly releaseMs: number
  readonly memory: LinkMemory
}

/**
 * Decides whether a frame on a shaped link passes, is dropped, delayed or refused. The function is
 * pure. A frame is lost first (a lost one uses no bandwidth), then waits for the link to have
 * capacity for its bytes, then for latency and jitter. Frames of one channel stay in order, as on
 * the stream that carries them, unless the condition says that jitter reorders.
 */
export function decideFrameDropOrDelay(
  condition: LinkCondition,
  memory: LinkMemory,
  frame: FrameCase,
): LinkDecision {
  const { purpose, bytes, nowMs } = frame
  const unchanged = { releaseMs: nowMs, memory }
  if (condition.isPartitioned || frame.lossDraw < condition.loss)
    return { verdict: 'drop', ...unchanged }
  const busyUntilMs = computeBusyUntilMs(condition, memory, bytes, nowMs)
  const sentMs = Math.max(nowMs, busyUntilMs)
  const drawnMs = sentMs + condition.latencyMs + condition.jitterMs * frame.jitterDraw
  const lastMs = memory.lastReleaseMs[purpose]
  const releaseMs = condition.reorders ? drawnMs : Math.max(drawnMs, lastMs)
  if (releaseMs > nowMs && bytes > frame.capacityBytes) return { verdict: 'refuse', ...unchanged }
  return {
    verdict: releaseMs > nowMs ? 'later' : 'pass',
    releaseMs,
    memory: {
      busyUntilMs,
      lastReleaseMs: { ...memory.lastReleaseMs, [purpose]: Math.max(lastMs, releaseMs) },
    },
  }
}

function computeBusyUntilMs(
  { bytesPerSecond }: LinkCondition,
  { busyUntilMs }: LinkMemory,
  bytes: number,
  nowMs: number,
): number {
  if (bytesPerSecond === null) return NEVER_MS
  return Math.max(busyUntilMs, nowMs - BURST_MS) + (bytes * 1000) / bytesPerSecond
}

/**
 * Combines the rules that apply to one peer and direction into the link's condition; null if none
 * applies.
 */
export function combineLinkRules(
  rules: readonly LinkRule[],
  direction: LinkDirection,
  peer: Seat,
): LinkCondition | null {
  const touching = rules.filter((rule) => appliesToLink(rule, direction, peer))
  if (touching.length === 0) return null
  const rates = touching.flatMap(({ bytesPerSecond }) => bytesPerSecond ?? [])
  return {
    isPartitioned: touching.some((rule) => rule.isPartitioned),
    latencyMs: touching.reduce((sum, rule) => sum + rule.latencyMs, 0),
    jitterMs: touching.reduce((sum, rule) => sum + rule.jitterMs, 0),
    reorders: touching.some((rule) => rule.reorders),
    loss: 1 - touching.reduce((kept, rule) => kept * (1 - rule.loss), 1),
    bytesPerSecond: rates.length === 0 ? null : Math.min(...rates),
  }
}

function appliesToLink({ direction, peers }: LinkRule, asked: LinkDirection, peer: Seat): boolean {
  return (direction === 'both' || direction === asked) && includesPeer(peers, peer)
}
