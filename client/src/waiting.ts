/** The longest delay that `setTimeout` supports. */
const TIMER_MS_MAX = 2 ** 31 - 1
const LINGER_MS = 500
/** The reason with which work is aborted that nobody needs any more. A new one costs a stack. */
export const ENDED = new DOMException('This operation was aborted', 'AbortError')

/** Resolves after `pauseMs` milliseconds, or as soon as `signal` aborts. */
export function pause(pauseMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', end)
      resolve()
    }
    const timer = setTimeout(end, pauseMs)
    signal?.addEventListener('abort', end)
    if (signal?.aborted === true) end()
  })
}

/** The abort signal and the timeout of an operation. */
export interface Limits {
  readonly signal?: AbortSignal | undefined
  readonly timeoutMs?: number | undefined
}

/**
 * Runs `work` with a signal that aborts on the caller's signal, on the timeout, or when the work
 * ends, so that nothing it started goes on. The reason of a timeout is a `TimeoutError`.
 */
export async function runWithinLimits<T>(
  { signal, timeoutMs = Infinity }: Limits,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const own = new AbortController()
  const expire = () => own.abort(new DOMException('no answer in time', 'TimeoutError'))
  const timer = timeoutMs > TIMER_MS_MAX ? undefined : setTimeout(expire, timeoutMs)
  // `AbortSignal.any` takes several times as long, and a payment passes here a dozen times.
  const follow = () => own.abort(signal?.reason)
  signal?.addEventListener('abort', follow)
  if (signal?.aborted === true) follow()
  try {
    return await work(own.signal)
  } finally {
    clearTimeout(timer)
    signal?.removeEventListener('abort', follow)
    own.abort(ENDED)
  }
}

/**
 * Tries the candidates in order and returns the first success. The next attempt starts when the
 * previous one fails, or in parallel after `staggerMs`, so an attempt that hangs blocks nothing.
 * @param wait the timer, for a caller with a clock of its own.
 * @throws AggregateError with the failure of each, or the reason of `signal`.
 */
export function raceStaggered<Candidate, T>(
  candidates: Iterable<Candidate>,
  { signal: parent, staggerMs }: { readonly signal: AbortSignal; readonly staggerMs: number },
  attempt: (candidate: Candidate, signal: AbortSignal) => Promise<T>,
  wait = pause,
): Promise<T> {
  return runWithinLimits({ signal: parent }, async (signal) => {
    const attempts: Promise<T>[] = []
    const won = Promise.withResolvers<true>()
    for (const candidate of candidates) {
      signal.throwIfAborted()
      const result = Promise.try(attempt, candidate, signal)
      attempts.push(result)
      void result.then(
        () => won.resolve(true),
        () => null,
      )
      const isWon = Promise.race([won.promise, result.then(() => true), wait(staggerMs, signal)])
      if ((await isWon.catch(() => false)) === true) break
    }
    try {
      return await Promise.any(attempts)
    } catch (error) {
      parent.throwIfAborted()
      throw error
    }
  })
}

/**
 * Runs a request, and rejects as soon as `signal` aborts, but gives the request a moment to finish.
 * A request that is cut off costs its connection, and through `kubectl port-forward` it can cost
 * all of them.
 */
export function withAbortGrace<T>(
  signal: AbortSignal,
  request: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted()
  const cut = new AbortController()
  return new Promise((resolve, reject) => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const leave = (): void => {
      timer = setTimeout(() => cut.abort(ENDED), LINGER_MS)
      reject(signal.reason)
    }
    signal.addEventListener('abort', leave)
    void request(cut.signal)
      .then(resolve, reject)
      .finally(() => {
        clearTimeout(timer)
        signal.removeEventListener('abort', leave)
      })
  })
}

/** Returns a copy of the items in random order. */
export function shuffled<T>(items: Iterable<T>): T[] {
  return [...items]
    .map((item) => ({ item, place: Math.random() }))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item)
}
