/** A validator's status over several polls, so that the page's state does not flap. */
import type { RpcReply } from '@shardnet/client/rpc'
import { LAGGING, patienceMsOf, starvationOf } from '@shardnet/node/commit-state'

type Answer = { readonly kind: 'answered' } & Pick<
  RpcReply<'shardnet_status'>,
  'notReady' | 'disk' | 'cpuWait' | 'messages'
>

/** How a validator answered `shardnet_status`. A `silent` one took the request, and timed out. */
export type PolledStatus =
  | (Answer & {
      /** `excused`: it is late or lags, but not for long. `starved`: it was, for lack of CPU. */
      readonly slowness?: 'excused' | 'starved'
    })
  | { readonly kind: 'unreachable' | 'silent' }

/** What the polls of one validator have shown. */
export interface StatusHistory {
  /** The status that counts; undefined while it is late with its first answer. */
  readonly status: PolledStatus | undefined
  readonly atMs: number
  readonly lastAnswer: Answer | undefined
  /** Since when every poll has found it late or lagging; null if the last one did not. */
  readonly slowSinceMs: number | null
  /** Whether it was slow for too long, and has been short of CPU ever since. */
  readonly isStarved: boolean
}

/** How long a ready validator may be late or lag and still count as ready, unless it lacks CPU. */
const SLOW_MS_MAX = 5_000

/**
 * The history after one more poll. Only slowness is excused: a validator that refuses connections,
 * or is not ready for another reason, counts as such at once and until it is ready again.
 */
export function historyAfter(
  before: StatusHistory | undefined,
  polled: PolledStatus,
  atMs: number,
): StatusHistory {
  const answer = polled.kind === 'answered' ? polled : undefined
  const lastAnswer = answer ?? before?.lastAnswer
  const starvation = starvationOf([lastAnswer?.cpuWait ?? 0])
  const isSlow = polled.kind === 'silent' || answer?.notReady?.startsWith(LAGGING) === true
  const mayBeExcused = before === undefined || isReady(before.status)
  const slowSinceMs = isSlow ? (before?.slowSinceMs ?? (mayBeExcused ? atMs : null)) : null
  const isOverdue =
    slowSinceMs !== null && atMs - slowSinceMs > patienceMsOf(SLOW_MS_MAX, starvation)
  // The symptoms of a starved validator come and go with each poll, so their cause stays instead.
  const isStarved = starvation !== null && (isOverdue || before?.isStarved === true)
  const known = { atMs, lastAnswer, slowSinceMs, isStarved }
  const isExcused = slowSinceMs !== null && !isOverdue
  if (!isExcused && !(isStarved && isReady(polled))) return { ...known, status: polled }
  const slowness = isStarved ? 'starved' : 'excused'
  return { ...known, status: lastAnswer && { ...lastAnswer, notReady: null, slowness } }
}

function isReady(status: PolledStatus | undefined): boolean {
  return status?.kind === 'answered' && status.notReady === null
}
