import type { Random } from '@shardnet/protocol/primitives'
import { Frame } from '../world/frame.ts'

/**
 * An envelope as a Byzantine validator sends it: at times with one bit of route, signature or
 * bundle changed.
 */
export function passedOn(frame: Frame, forgeRate: number, random: Random): Frame {
  if (!random.chance(forgeRate)) return frame
  const { bytes, isDecodedOnce } = frame
  const changed = bytes.slice()
  // The route is 12 bytes of a thousand.
  const at = 2 + random.below(random.chance(0.5) ? 12 : bytes.length - 2)
  changed[at] = (changed[at] ?? 0) ^ (1 << random.below(8))
  return new Frame(changed, isDecodedOnce)
}
