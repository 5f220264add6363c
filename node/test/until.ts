import { setTimeout as delay } from 'node:timers/promises'
import { inspect } from 'node:util'

/** The default deadline. It only ends a test that fails, so it allows for a very busy machine. */
export const WAIT_MS = 600_000

/** The default pause is a multiple of the last poll's duration, so costly polls come rarely. */
const PAUSE = { perPollMs: 10, minMs: 10, maxMs: 500 } as const

/** The longest delay that a timer accepts. */
const TIMER_MS_MAX = 2 ** 31 - 1
const UNANSWERED = Symbol('unanswered')

/** An expected event did not happen, and slowness cannot explain it. */
export class StuckError extends Error {
  override readonly name = 'StuckError'
}

/** Options of {@link until}. */
export interface UntilOptions {
  /** The deadline; {@link WAIT_MS} by default. */
  readonly withinMs?: number
  /** A fixed pause between polls, for a state that may pass quickly. */
  readonly everyMs?: number
  /** Describes the progress so far. The deadline starts again whenever this text changes. */
  readonly progress?: () => string
  /** Describes the situation for the error, in place of the last value that was polled. */
  readonly explain?: () => string | Promise<string>
  /** Ends the wait early, with an `AbortError`. */
  readonly signal?: AbortSignal
}

/**
 * Polls until a value satisfies `holds`, or without `holds` until it is not null, undefined or
 * false. Returns that value. An error of `poll` ends the wait at once, and so does a single poll
 * that takes longer than `withinMs`.
 * @param what names what is awaited.
 * @throws {StuckError} after the deadline, with what was awaited and what was last seen.
 * @example
 * await until('a watch', () => server.watches === 1)
 * await until('block 5', () => client.status(), { holds: (seen) => seen.committedHeight >= 5 })
 */
export function until<Seen>(
  what: string,
  poll: () => Seen | Promise<Seen>,
  options: UntilOptions & { readonly holds: (seen: Seen) => boolean },
): Promise<Seen>
export function until<Seen>(
  what: string,
  poll: () => Seen | Promise<Seen>,
  options?: UntilOptions,
): Promise<Exclude<Seen, null | undefined | false>>
export async function until<Seen>(
  what: string,
  poll: () => Seen | Promise<Seen>,
  options: UntilOptions & { readonly holds?: (seen: Seen) => boolean } = {},
): Promise<Seen> {
  const { holds = isPresent, withinMs = WAIT_MS, everyMs, progress, signal } = options
  const stuck = (last: string) =>
    new StuckError(`Waited ${withinMs / 1_000} s for: ${what}. Last seen: ${last}`)
  let sinceMs = performance.now()
  let reported = progress?.()
  for (;;) {
    const pollStartMs = performance.now()
    const seen = await pollWithin(poll, withinMs, signal)
    if (seen === UNANSWERED) throw stuck('a poll that did not return')
    if (holds(seen)) return seen
    const nowMs = performance.now()
    const current = progress?.()
    if (current !== reported) {
      reported = current
      sinceMs = nowMs
    }
    if (nowMs - sinceMs > withinMs) {
      const last = (await options.explain?.()) ?? reported ?? inspect(seen, { depth: 4 })
      throw stuck(last)
    }
    const pauseMs = Math.max(PAUSE.minMs, (nowMs - pollStartMs) * PAUSE.perPollMs)
    await delay(everyMs ?? Math.min(pauseMs, PAUSE.maxMs), undefined, { signal })
  }
}

async function pollWithin<Seen>(
  poll: () => Seen | Promise<Seen>,
  withinMs: number,
  signal: AbortSignal | undefined,
): Promise<Seen | typeof UNANSWERED> {
  const answer = poll()
  if (!(answer instanceof Promise)) return answer
  const answered = new AbortController()
  const options = { signal: AbortSignal.any([answered.signal, ...(signal ? [signal] : [])]) }
  const late = delay<typeof UNANSWERED>(Math.min(withinMs, TIMER_MS_MAX), UNANSWERED, options)
  return Promise.race([answer, late]).finally(() => answered.abort())
}

function isPresent(seen: unknown): boolean {
  return seen !== null && seen !== undefined && seen !== false
}
