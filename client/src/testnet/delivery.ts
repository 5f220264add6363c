import { hexOf } from '@shardnet/protocol/primitives'
import { LagWatch, STANDSTILL_MS } from '../lag-watch.ts'
import { errorCodeOf, RpcCallError } from '../rpc/rpc-client.ts'
import { pause, within } from '../waiting.ts'
import { INCONCLUSIVE, outcomeAt } from './following.ts'
import { vouchedOf } from './nonces.ts'
import { agreeing, type Context, findLongestPauseMs, poll } from './poll.ts'
import type { Survey } from './reading.ts'
import { TagSearch } from './tag-search.ts'
import type { Validator } from './validator.ts'
import { type Verdict, verdictOf, type Watched } from './verdict.ts'

/** Refusals that depend on the bytes alone: what one honest validator refuses so, no block has. */
const FINAL_REFUSALS: ReadonlySet<string> = new Set([
  'MALFORMED',
  'UNSUPPORTED_VERSION',
  'UNSUPPORTED_KIND',
  'WRONG_SHARD',
  'TOO_LARGE',
  'BAD_AMOUNT',
  'BAD_SIGNATURE',
  'RESERVED_KEY',
])
/** Refusals that are about the validator, and may last longer than the caller waits. */
const VALIDATOR_REFUSALS: ReadonlySet<string> = new Set(['BUSY', 'DISK_LOW', 'NOT_VOTING'])
const ROUND_PAUSE_MS = 1_000
const LAG_CHECK_MS = 100

/** One signed transaction on its way. */
export interface Copy extends Watched {
  readonly survey: Survey
  readonly payer: string
  readonly bytes: Uint8Array
  readonly id: string
  readonly tag: string
}

/** What became of a copy. `gone`: its network was replaced before it told. */
export type FinalStatus =
  | Exclude<Verdict, { readonly kind: 'paused' }>
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'gone' }

type Notify = (status: 'accepted' | 'paused') => void

/** The state that the offers of a copy and the questions about it share. */
interface Delivery {
  readonly copy: Copy
  readonly notify: Notify
  /** The executed height that each validator named last. */
  readonly heights: Map<Validator, number>
}

/** Hands the same bytes to one validator after the other, until f + 1 agree on how they ended. */
export async function deliver(context: Context, copy: Copy, notify: Notify): Promise<FinalStatus> {
  const delivery = { copy, notify, heights: new Map<Validator, number>() }
  const ending = await within(context, (signal) =>
    Promise.race([submit, watch].map((task) => task({ ...context, signal }, delivery))),
  )
  context.progress.refusal = undefined
  return ending
}

/**
 * Offers the transaction to one validator after the other. It goes on unless f + 1 refuse it, since
 * one that accepts may be cut off, or lie.
 */
async function submit({ signal, progress }: Context, delivery: Delivery): Promise<FinalStatus> {
  const { survey, bytes } = delivery.copy
  const { needed } = survey.network
  const params = { transaction: hexOf(bytes) }
  const refusals = new Map<Validator, string>()
  const unable = new Map<Validator, string>()
  const busyUntilMs = new Map<Validator, number>()
  const offer = async (validator: Validator, patience: Promise<void>): Promise<void> => {
    if (performance.now() < (busyUntilMs.get(validator) ?? 0)) return
    try {
      await validator.call('shardnet_sendTransaction', params, { signal })
    } catch (error) {
      if (!(error instanceof RpcCallError)) throw error
      const code = errorCodeOf(error) ?? ''
      if (code === 'BUSY') busyUntilMs.set(validator, performance.now() + askedMsOf(error))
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
      agreeing(
        [...members].flatMap((each) => said.get(each) ?? []),
        needed,
      )?.[0]
    for (const validator of new Set([...survey.validators, ...members])) {
      if (!members.has(validator)) continue
      signal.throwIfAborted()
      const turn = new AbortController()
      const patience = awaitOverdue(validator, delivery, AbortSignal.any([signal, turn.signal]))
      await Promise.race([offer(validator, patience), patience]).finally(() => turn.abort())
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
 * Resolves when a validator has had its time: a view timeout, in which a shard that is well
 * commits, or less if it stands still while the others go on.
 */
async function awaitOverdue(
  validator: Validator,
  { copy, heights }: Delivery,
  signal: AbortSignal,
): Promise<void> {
  const { needed, genesis } = copy.survey.network
  const untilMs = performance.now() + genesis.protocol.viewTimeoutMs
  // A height may be as old as the pause between two questions.
  const lags = new LagWatch(STANDSTILL_MS + findLongestPauseMs(genesis.validatorsPerShard))
  while (performance.now() < untilMs && !lags.isBehind(validator) && !signal.aborted) {
    await pause(LAG_CHECK_MS, signal)
    const confirmed = vouchedOf([...heights.values()], needed)
    lags.observe(validator, heights.get(validator) ?? 0, confirmed, performance.now())
  }
}

/** Returns the retry delay in milliseconds that a BUSY error asks for, or 0 if it names none. */
function askedMsOf({ failure }: RpcCallError): number {
  return Number(failure.kind === 'rpc' && Reflect.get(Object(failure.data), 'retryAfterMs')) || 0
}

async function watch(context: Context, delivery: Delivery): Promise<FinalStatus> {
  const { copy, notify } = delivery
  const { network, shard } = copy.survey
  const { needed, genesis } = network
  const search = new TagSearch(copy.tag, copy.signedAtHeight + 1)
  const ending = await poll(context, {
    network,
    shard,
    subject: `the result in shard ${shard}`,
    patience: 'outlive',
    ask: (validator, signal) => verdictAt(validator, delivery, search, signal),
    decide: ({ answers }): FinalStatus | undefined => {
      const all = [...answers.values()]
      const forgotten = all.filter(({ kind }) => kind === 'forgotten')
      // Only when too few are left who might remember.
      if (genesis.validatorsPerShard - forgotten.length < needed) return { kind: 'forgotten' }
      const [verdict] =
        agreeing(
          all.filter((each) => !forgotten.includes(each)),
          needed,
        ) ?? []
      const isDecided = verdict?.kind === 'drained' && verdict.attempt === network.decidedAttempt
      if (verdict?.kind !== 'paused' && (verdict?.kind !== 'drained' || isDecided)) return verdict
      context.progress.waitsFor = 'a resharding to end'
      notify('paused')
      return undefined
    },
  })
  return ending ?? { kind: 'gone' }
}

/**
 * Asks one validator what became of a transaction. The tag only says when to ask for the id:
 * whoever has the payer's key, which is public for a funded account, can give another transaction
 * the same tag.
 */
async function verdictAt(
  validator: Validator,
  { copy, heights }: Delivery,
  search: TagSearch,
  signal: AbortSignal,
): Promise<Verdict | null> {
  const calls = [
    ['shardnet_status', {}],
    ['shardnet_getAccount', { address: copy.payer }],
    ['shardnet_findTag', search.nextOf(validator)],
  ] as const
  const [status, account, next] = await validator.ask(calls, signal)
  heights.set(validator, status.executedHeight)
  const found = search.add(validator, next)
  if (found.executed !== null) {
    const sought = { id: copy.id, fromHeight: found.executed.height }
    const own = await outcomeAt(validator, sought, signal)
    if (own !== null && !INCONCLUSIVE.has(own.result)) return { kind: 'executed', ...own }
  }
  return verdictOf(copy, [status, account, found])
}
