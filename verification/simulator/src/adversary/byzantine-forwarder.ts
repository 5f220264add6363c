import { must, type Random } from '@shardnet/protocol/primitives'
import { Frame } from '../world/frame.ts'

/**
 * Forwards a routed bundle; with probability `forgeRate`, one bit of its route, signature or bundle
 * is flipped.
 */
export function passedOn(frame: Frame, forgeRate: number, random: Random): Frame {
  if (!random.chance(forgeRate)) return frame
  const { bytes, isDecodedOnce } = frame
  const changed = bytes.slice()
  // The route is 12 bytes of a thousand.
  const at = 2 + random.below(random.chance(0.5) ? 12 : bytes.length - 2)
  changed[at] = must(changed[at], 'a routed bundle has a route') ^ (1 << random.below(8))
  return new Frame(changed, isDecodedOnce)
}
