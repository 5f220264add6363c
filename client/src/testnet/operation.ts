import { within } from '../waiting.ts'
import { ClientError, problemOf, refuseProblems, unknownFields } from './client-error.ts'
import type { ProxyClients } from './proxy.ts'
import type { DealState, TransactionState } from './states.ts'

const TIMEOUT_MS = 60_000

/**
 * The abort signal and the timeout of a call. If either fires, the call throws a `ClientError` with
 * the last known state.
 */
export interface CallOptions {
  readonly signal?: AbortSignal | undefined
  /** Timeout of the whole call, in milliseconds; a minute by default. */
  readonly timeoutMs?: number | undefined
}

/** What one call knows so far, for its error. */
export interface Progress {
  /** What the call is waiting for, as words that complete "timed out while waiting for". */
  waitsFor: string
  /** Why f + 1 validators do not take the transaction for now. */
  refusal?: string | undefined
  /** The source of the rate limits that the message of a timeout names. */
  proxyClients?: ProxyClients
  transaction: TransactionState | null
  deal: DealState | null
}

/**
 * Runs one call within its limits. Whatever goes wrong, the error has the last known state.
 * @param ownOptions the names of the options that this call takes beside {@link CallOptions}.
 */
export async function operate<T>(
  options: CallOptions,
  ownOptions: readonly string[],
  work: (progress: Progress, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { signal: outer, timeoutMs = TIMEOUT_MS } = options
  const problems = unknownFields(options, ['signal', 'timeoutMs', ...ownOptions])
  if (!(timeoutMs > 0)) problems.push(problemOf('timeoutMs', 'a number above 0', timeoutMs))
  refuseProblems(problems)
  const progress: Progress = { waitsFor: 'a validator', transaction: null, deal: null }
  return within({ signal: outer, timeoutMs }, async (signal) => {
    try {
      signal.throwIfAborted()
      return await work(progress, signal)
    } catch (error) {
      const { code, message, problems, cause } = failureOf(error, signal, progress)
      const { transaction, deal } = progress
      const details = { problems, cause, transaction, deal }
      throw new ClientError(code, `${message}${stateText(progress)}`, details)
    }
  })
}

function failureOf(
  cause: unknown,
  signal: AbortSignal,
  { waitsFor, refusal, proxyClients }: Progress,
): ClientError {
  if (cause instanceof ClientError) return cause
  if (!signal.aborted) return new ClientError('internal', String(cause), { cause })
  const isTimeout = signal.reason instanceof DOMException && signal.reason.name === 'TimeoutError'
  const refused = refusal === undefined ? [] : [`validators refuse it for now with ${refusal}`]
  const why = [...refused, ...(proxyClients?.limitTexts() ?? [])]
    .map((text) => ` (${text})`)
    .join('')
  const message = `${isTimeout ? 'timed out' : 'aborted'} while waiting for ${waitsFor}${why}`
  return new ClientError(isTimeout ? 'timeout' : 'aborted', message, { cause: signal.reason })
}

function stateText({ transaction, deal }: Progress): string {
  const transactions = deal?.locks ?? [transaction]
  const lines = transactions.flatMap((each) => {
    if (each === null) return []
    const result = each.result === null ? '' : ` (${each.result})`
    return `\nTransaction ${each.id} in shard ${each.shard}: ${each.status}${result}`
  })
  return `${deal === null ? '' : `\nDeal ${deal.id}: ${deal.decision ?? 'open'}`}${lines.join('')}`
}
