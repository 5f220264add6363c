import {
  REQUEST_CHARACTERS_MAX,
  SIGNED_CALLS_MAX,
  SIGNED_SUBMISSIONS_MAX,
} from '../rpc/committee-methods.ts'
import { isMethodNotFound, RpcCallError } from '../rpc/rpc-client.ts'
import type { RpcParams, RpcReply } from '../rpc/rpc-methods.ts'
import { WATCH_QUESTIONS_MAX } from '../rpc/watch-methods.ts'
import { Batcher } from './batcher.ts'
import type { Validator } from './validator.ts'

/** The time for which a validator holds a watch, and so can keep later questions waiting. */
const WAIT_MS = 100
/** The time after which a validator without `shardnet_watch` may have been upgraded. */
const OLD_FOR_MS = 60_000
/** The characters of a call of `shardnet_sendTransaction` beside its transaction, at most. */
const SUBMISSION_CHARACTERS = 160

type Watched = RpcReply<'shardnet_watch'>
/** What a call wants to know: an account, what became of a tag, or the outcome of an id. */
export type WatchQuestion = RpcParams<'shardnet_watch'>['questions'][number]
/** A validator's answer to one {@link WatchQuestion}, with its status. */
export type WatchAnswer = Watched['answers'][number] & Pick<Watched, 'status'>

const byValidator = new WeakMap<Validator, SharedRequests>()

/** Returns the requests to a validator that concurrent calls share. */
export function shareRequests(validator: Validator): SharedRequests {
  const shared = byValidator.get(validator) ?? new SharedRequests(validator)
  byValidator.set(validator, shared)
  return shared
}

/**
 * Merges what concurrent calls ask of one validator into few signed requests: one kind for reads,
 * one for submissions, and a watch that the validator answers when a block has one of its tags.
 * A validator of 0.5.0 has no watch, and is asked each question by itself.
 */
class SharedRequests {
  readonly #validator: Validator
  readonly #reads = this.#createWatch({ atOnce: 2, waitMs: 0 })
  readonly #watch = this.#createWatch({ atOnce: 2, waitMs: WAIT_MS })
  /** A validator answers a submission when it is durable, so several requests are under way. */
  readonly #submissions = new Batcher<string, () => unknown>({
    atOnce: 8,
    count: (transactions) => this.#countSubmissions(transactions),
    send: (transactions, signal) =>
      this.#validator.askEach(
        transactions.map((transaction) => ['shardnet_sendTransaction', { transaction }]),
        signal,
      ),
  })
  #hasWatch = false
  #oldUntilMs = -Infinity

  constructor(validator: Validator) {
    this.#validator = validator
  }

  /** Whether the validator has answered a watch, and so can hold one until it has news. */
  get hasWatch(): boolean {
    return this.#hasWatch
  }

  /** Asks for the present answer to a question. @throws RpcCallError */
  read(question: WatchQuestion, signal: AbortSignal): Promise<WatchAnswer> {
    return this.#ask(this.#reads, question, signal)
  }

  /**
   * Asks a question that the validator answers when a block has its tag, or earlier.
   * @throws RpcCallError
   */
  watch(question: WatchQuestion, signal: AbortSignal): Promise<WatchAnswer> {
    return this.#ask(this.#watch, question, signal)
  }

  /** Submits a transaction, given as hexadecimal text. @throws RpcCallError */
  async submit(transaction: string, signal: AbortSignal): Promise<void> {
    const throwIfRefused = await this.#submissions.add(transaction, signal)
    throwIfRefused()
  }

  async #ask(
    batcher: Batcher<WatchQuestion, WatchAnswer>,
    question: WatchQuestion,
    signal: AbortSignal,
  ): Promise<WatchAnswer> {
    if (performance.now() < this.#oldUntilMs) return askSingly(this.#validator, question, signal)
    try {
      return await batcher.add(question, signal)
    } catch (error) {
      if (!isMethodNotFound(error)) throw error
      this.#hasWatch = false
      this.#oldUntilMs = performance.now() + OLD_FOR_MS
      return askSingly(this.#validator, question, signal)
    }
  }

  #createWatch({ atOnce, waitMs }: { atOnce: number; waitMs: number }) {
    return new Batcher<WatchQuestion, WatchAnswer>({
      atOnce,
      count: () => WATCH_QUESTIONS_MAX,
      send: async (questions, signal) => {
        const params = { questions: [...questions], waitMs }
        const { status, answers } = await this.#validator.call('shardnet_watch', params, { signal })
        if (answers.length !== questions.length)
          throw new RpcCallError('a watch has left questions out', { kind: 'badAnswer' })
        this.#hasWatch = true
        return answers.map((answer) => ({ ...answer, status }))
      },
    })
  }

  #countSubmissions(transactions: readonly string[]): number {
    const first = transactions.slice(0, this.#hasWatch ? SIGNED_SUBMISSIONS_MAX : SIGNED_CALLS_MAX)
    let characters = 0
    const fitting = first.filter(
      ({ length }) => (characters += length + SUBMISSION_CHARACTERS) <= REQUEST_CHARACTERS_MAX,
    )
    return Math.max(1, fitting.length)
  }
}

/** Answers a question with the methods of which `shardnet_watch` is made, but for its outcome. */
async function askSingly(
  validator: Validator,
  { address, tag, fromHeight }: WatchQuestion,
  signal: AbortSignal,
): Promise<WatchAnswer> {
  const calls = [
    ['shardnet_status', {}] as const,
    ...(address === undefined ? [] : [['shardnet_getAccount', { address }] as const]),
    ...(tag === undefined ? [] : [['shardnet_findTag', { tag, fromHeight }] as const]),
  ]
  const replies = await validator.ask(calls, signal)
  // The replies are in the order of the calls.
  const status = replies[0] as RpcReply<'shardnet_status'>
  const account = address === undefined ? null : (replies[1] as WatchAnswer['account'])
  const found = tag === undefined ? null : (replies.at(-1) as WatchAnswer['found'])
  return { status, account, found, outcome: null }
}
