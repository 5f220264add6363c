import { pause } from '@shardnet/client/waiting'
import type { Clock } from '../ports.ts'

/** The clocks and timers of this process. */
export const processClock: Clock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  pause,
  defer: (work) => void setImmediate(work),
}
