import { hexOf } from '@shardnet/protocol/primitives'
import { LagWatch, STANDSTILL_MS } from '../lag-watch.ts'
import { extractRpcErrorCode, RpcCallError } from '../rpc/rpc-client.ts'
import { pause, runWithinLimits } from '../waiting.ts'
import { fetchOutcome, INCONCLUSIVE, keepFinalOutcome } from './following.ts'
import { findNthHighest } from './nonces.ts'
import {
  findAgreeingAnswers,
  type Context,
  computeLongestPollPauseMs,
  notePause,
  pollCommittee,
} from './poll.ts'
import type { PayerReport, Survey } from './reading.ts'
import { shareRequests } from './shared-requests.ts'
import { TagSearch } from './tag-search.ts'
import type { Validator } from './validator.ts'
import { FINAL_REFUSALS } from '../rpc/refusal-code.ts'
import { type Verdict, judgePendingTransaction, type Watched } from './verdict.ts'

/**
 * The codes of transaction refusals that are about the validator's own state, and may last longer
 * than the caller waits.
 */
const VALIDATOR_REFUSALS: ReadonlySet<string> = new Set(['BUSY', 'DISK_LOW', 'NOT_VOTING'])
const ROUND_PAUSE_MS = 1_000
const LAG_CHECK_MS = 100

/** One signed transaction, while the client submits it to validators and polls for its result. */
export interface Copy extends Watched {
  readonly survey: Survey
  readonly payer: string
  readonly bytes: Uint8Array
  readonly id: string
  readonly tag: string
}

/**
 * The final status of a signed copy of a transaction. `gone`: its network was replaced before it
 * gave a verdict.
 */
export type FinalStatus =
  | Exclude<Verdict, { readonly kind: 'paused' }>
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'gone' }

type Notify = (status: 'accepted' | 'paused') => void

/**
 * The state shared by the task that submits a signed transaction and the task that polls for its
 * result.
 */
interface Delivery {
  readonly copy: Copy
  readonly notify: Notify
  /** The latest report of each validator. */
  readonly reports: Map<Validator, PayerReport>
}

/**
 * Submits the same signed bytes to one validator after the other, until f + 1 agree on the
 * transaction's final status.
 * @returns that status, and the latest report of each validator that has answered.
 */
export async function deliverTransaction(
  context: Context,
  copy: Copy,
  notify: Notify,
): Promise<{ ending: FinalStatus; reports: ReadonlyMap<Validator, PayerReport> }> {
  const delivery: Delivery = { copy, notify, reports: new Map() }
  const ending = await runWithinLimits(context, (signal) =>
    Promise.race([submit, watch].map((task) => task({ ...context, signal }, delivery))),
  )
  context.progress.refusal = undefined
  return { ending, reports: delivery.reports }
}

/**
 * Offers the transaction to one validator after the other. It goes on unless f + 1 refuse it, since
 * one that accepts may be cut off, or lie.
 */
async function submit({ signal, progress }: Context, delivery: Delivery): Promise<FinalStatus> {
  const { survey, bytes } = delivery.copy
  const { needed } = survey.network
  const transaction = hexOf(bytes)
  const refusals = new Map<Validator, string>()
  const unable = new Map<Validator, string>()
  const busyUntilMs = new Map<Validator, number>()
  const offer = async (validator: Validator, patience: Promise<void>): Promise<void> => {
    if (performance.now() < (busyUntilMs.get(validator) ?? 0)) return
    try {
      await shareRequests(validator).submit(transaction, signal)
    } catch (error) {
      if (!(error instanceof RpcCallError)) throw error
      const code = extractRpcErrorCode(error) ?? ''
      if (code === 'BUSY') busyUntilMs.set(validator, performance.now() + readBusyDelayMs(error))
      if (FINAL_REFUSALS.has(code)) refusals.set(validator, code)
      if (VALIDATOR_REFUSALS.has(code)) unable.set(validator, code)
      else unable.delete(validator)
      return
    }
    unable.delete(validator)
    signal.throwIfAborted()
    delivery.notify('accepted')
    await patience
  }
  for (; ; await pause(ROUND_PAUSE_MS, signal)) {
    const members = new Set(survey.network.committee(survey.shard))
    const agreed = (said: Map<Validator, string>) =>
      findAgreeingAnswers(
        [...members].flatMap((each) => said.get(each) ?? []),
        needed,
      )?.[0]
    for (const validator of new Set([...survey.validators, ...members])) {
      if (!members.has(validator)) continue
      signal.throwIfAborted()
      await runWithinLimits({ signal }, (turn) => {
        const patience = awaitOverdue(validator, delivery, turn)
        return Promise.race([offer(validator, patience), patience])
      })
      signal.throwIfAborted()
      validator.passedOverAtMs = performance.now()
      progress.refusal = agreed(unable)
      const reason = agreed(refusals)
      if (reason !== undefined && survey.network.isCommitteeCurrent(survey.shard))
        return { kind: 'refused', reason }
    }
  }
}

/**
 * Resolves when it is time to submit a transaction to the next validator: after a view timeout,
 * within which a healthy shard commits, or earlier if the current validator stands still while the
 * others advance.
 */
async function awaitOverdue(
  validator: Validator,
  { copy, reports }: Delivery,
  signal: AbortSignal,
): Promise<void> {
  const { needed, genesis } = copy.survey.network
  const untilMs = performance.now() + genesis.protocol.viewTimeoutMs
  // A height may be as old as the pause between two questions.
  const lags = new LagWatch(STANDSTILL_MS + computeLongestPollPauseMs(genesis.validatorsPerShard))
  while (performance.now() < untilMs && !lags.isBehind(validator) && !signal.aborted) {
    await pause(LAG_CHECK_MS, signal)
    const heightOf = (each: Validator) => reports.get(each)?.status.executedHeight ?? 0
    const confirmed = findNthHighest([...reports.keys()].map(heightOf), needed)
    lags.observe(validator, heightOf(validator), confirmed, performance.now())
  }
}

/** Returns the retry delay in milliseconds that a BUSY error asks for, or 0 if it names none. */
function readBusyDelayMs({ failure }: RpcCallError): number {
  return Number(failure.kind === 'rpc' && Reflect.get(Object(failure.data), 'retryAfterMs')) || 0
}

async function watch(context: Context, delivery: Delivery): Promise<FinalStatus> {
  const { copy, notify } = delivery
  const { network, shard } = copy.survey
  const { needed, genesis } = network
  const search = new TagSearch(copy.tag, copy.signedAtHeight + 1)
  const ending = await pollCommittee(context, {
    network,
    shard,
    subject: `the result in shard ${shard}`,
    patience: 'outlive',
    isWatch: true,
    asksFewFirst: true,
    ask: (validator, signal) => fetchVerdict(validator, delivery, search, signal),
    decide: ({ answers }): FinalStatus | undefined => {
      const all = [...answers.values()]
      const forgotten = all.filter(({ kind }) => kind === 'forgotten')
      // The verdict is `forgotten` only when too few validators are left that might remember.
      if (genesis.validatorsPerShard - forgotten.length < needed) return { kind: 'forgotten' }
      const [verdict] =
        findAgreeingAnswers(
          all.filter((each) => !forgotten.includes(each)),
          needed,
        ) ?? []
      const isDecided = verdict?.kind === 'drained' && verdict.attempt === network.decidedAttempt
      if (verdict?.kind !== 'paused' && (verdict?.kind !== 'drained' || isDecided)) return verdict
      notePause(context, network)
      notify('paused')
      return undefined
    },
  })
  return ending ?? { kind: 'gone' }
}

/**
 * Asks one validator for its verdict on a transaction. The transaction's short tag in a commit
 * event never suffices without its id: whoever has the payer's key, which is public for a funded
 * account, can give another transaction the same tag.
 */
async function fetchVerdict(
  validator: Validator,
  { copy, reports }: Delivery,
  search: TagSearch,
  signal: AbortSignal,
): Promise<Verdict | null> {
  const question = { address: copy.payer, id: copy.id, ...search.buildNextParams(validator) }
  const {
    status,
    account,
    found: next,
    outcome,
  } = await shareRequests(validator).watch(question, signal)
  reports.set(validator, { status, account })
  if (next === null) return null
  const found = search.add(validator, next)
  if (found.executed !== null) {
    const sought = { id: copy.id, fromHeight: found.executed.height }
    const own = keepFinalOutcome(outcome ?? (await fetchOutcome(validator, sought, signal)))
    if (own !== null && !INCONCLUSIVE.has(own.result)) return { kind: 'executed', ...own }
  }
  return judgePendingTransaction(copy, [status, account, found])
}
