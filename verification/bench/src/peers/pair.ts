import type { Saturation } from '../saturate.ts'
import type { Row } from '../tables.ts'
import { defaultTuning } from './cometbft-settings.ts'

export const OUR_SIDE = 'shardnet'

/** Over all four validators, on two cores of 2.0 GHz. */
const CPU_MICROSECONDS_MAX = 320

/** One side of a pair, as it was measured. */
export interface Side {
  readonly side: string
  readonly saturation: Saturation
}

/** How many times CometBFT's rate shardnet should commit, by the text of `/proc/cpuinfo`. */
export function ratioMinOf(cpuinfo: string): number {
  // With IFMA the signature kernel, which bounds our rate, is several times as fast.
  return /^flags\s*:.* avx512ifma\b/m.test(cpuinfo) ? 8 : 3
}

/** Every other turn reverses the sides, so that a drift of the machine cancels. */
export function inOrderOf<Item>(turn: number, sides: readonly Item[]): readonly Item[] {
  return turn % 2 === 1 ? sides : sides.toReversed()
}

/**
 * The rows of one pair. Ours is judged by its processor time, and that of CometBFT's defaults by
 * our ratio to it; the tuned ones show their ratio without a target.
 */
export function rowsOfPair(pair: number, sides: readonly Side[], ratioMin: number): Row<'peers'>[] {
  const ours = sides.find(({ side }) => side === OUR_SIDE)?.saturation.committedPerSecond ?? 0
  return sides.map(({ side, saturation }) => {
    const row = { pair, side, ...saturation }
    const isCheap = saturation.cpuMicroseconds <= CPU_MICROSECONDS_MAX
    if (side === OUR_SIDE)
      return { ...row, ratio: null, target: `≤ ${CPU_MICROSECONDS_MAX} µs`, isMet: isCheap }
    const ratio = ours / saturation.committedPerSecond
    if (side !== defaultTuning.name) return { ...row, ratio, target: '', isMet: null }
    return { ...row, ratio, target: `≥ ${ratioMin} ×`, isMet: ratio >= ratioMin }
  })
}

/** A missed target in words. */
export function missOf({ pair, side, ratio, cpuMicroseconds, target }: Row<'peers'>): string {
  const measured =
    ratio === null
      ? `takes ${cpuMicroseconds?.toFixed(1)} µs a transaction`
      : `commits ${ratio.toFixed(2)} times as much as ${side}`
  return `pair ${pair}: ${OUR_SIDE} ${measured}; the target is ${target}`
}
