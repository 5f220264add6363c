/**
 * Derives a transaction's state and its path through the shards from the index's data. It has no
 * clock.
 */
import { bytesOfHex } from '@shardnet/protocol/primitives'
import { shardOfKey } from '@shardnet/protocol/wire'
import type { Leg, Lock, PartyView, TransactionSummary, TransactionView } from '../views.ts'
import type { StoredBlock } from './keys.ts'
import type { Party, TransactionFields } from './transaction-fields.ts'

/** A block that names a transaction's tag after its execution. */
export interface TagMention {
  readonly kind: string
  readonly shard: number
  readonly block: StoredBlock
  /** The name of a deal's decision, such as `SETTLED`. It is unused for other kinds. */
  readonly detail: string
}

/**
 * A transaction's fields, network and execution, as far as the RPC node knows them. Times are Unix
 * milliseconds.
 */
export interface TransactionFacts {
  readonly fields: TransactionFields
  readonly network: { readonly generation: number; readonly shards: number }
  /** The time at which the RPC node forwarded the transaction; null if it did not. */
  readonly receivedAtMs: number | null
  /** The transaction's result and block; null while no indexed block has it. */
  readonly execution: {
    readonly result: string
    readonly block: StoredBlock
    /**
     * False if this execution of the transaction had no effect, and the index may lack one that
     * had.
     */
    readonly isDecisive: boolean
  } | null
}

/** The context needed to explain the state of a transaction that is not complete. */
export interface WaitContext {
  /**
   * The credits, forfeits and decisions with the transaction's tag; for a lock, with that of the
   * first lock.
   */
  readonly mentions: readonly TagMention[]
  /**
   * The RPC node's observations from forwarding the transaction, used while no indexed block has
   * it.
   */
  readonly submission?:
    | { refusal: string | null; taggedAtHeight: number | null; isLeftOut?: boolean }
    | undefined
  /** The code with which f + 1 validators refused it for good, if they did. */
  readonly agreedRefusal?: string | undefined
  /** The indexed locks of its deal, by their payers' addresses. */
  readonly locks?: ReadonlyMap<string, Lock>
  /** Whether the transaction's network has handed the ledger on to a successor. */
  readonly isResharded: boolean
  /**
   * Whether the index may lack data of a shard since a given time, which is always so after a
   * resharding.
   */
  hasGap(shard: number, sinceMs: number): boolean
  /**
   * Describes in a sentence why a shard does not commit; null if it does, or if that is unknown.
   */
  problemOf(shard: number): string | null
}

type Way = Pick<TransactionView, 'state' | 'sentence' | 'legs'>

/** The refusals that a transaction gets when it is sent again after its execution. */
const MAY_FOLLOW_EXECUTION = new Set(['NONCE_USED', 'EXPIRED'])

/** Builds the summary of a transaction that the page's lists show. */
export function summarizeTransaction(facts: TransactionFacts): TransactionSummary {
  const { fields, network, execution, receivedAtMs } = facts
  return {
    id: fields.id,
    kind: fields.kind,
    payer: addShard(fields.payer, network),
    payees: fields.payees.map((payee) => addShard(payee, network)),
    result: execution?.result ?? null,
    height: execution?.block.height ?? null,
    timeMs: execution?.block.timeMs ?? receivedAtMs ?? 0,
  }
}

function addShard(party: Party, { shards }: TransactionFacts['network']): PartyView {
  return { ...party, shard: shardOfKey(bytesOfHex(party.address), shards) }
}

/**
 * Builds the page's full view of a transaction: its legs, and its outcome or the step that it waits
 * for.
 */
export function buildTransactionView(
  facts: TransactionFacts,
  context: WaitContext,
): TransactionView {
  const { fields, network, execution, receivedAtMs } = facts
  const summary = summarizeTransaction(facts)
  const { shard } = summary.payer
  const decision = context.mentions.find(({ kind }) => kind === 'decision')
  const payers = (fields.deal?.payers ?? []).map((payer) => {
    return { ...addShard(payer, network), lock: context.locks?.get(payer.address) ?? null }
  })
  const deal = fields.deal && { id: fields.deal.id, decision: decision?.detail ?? null, payers }
  const view = { ...summary, generation: network.generation, fee: fields.fee, deal }
  if (execution === null) return { ...view, ...describeUnexecuted(shard, summary.timeMs, context) }
  const { result, block } = execution
  const legs = [
    ...buildLeg('proposed', { shard, block }, receivedAtMs, block.timeMs),
    ...buildLeg('executed', { shard, block }, block.timeMs, block.confirmedAtMs),
  ]
  const sentence = `Block ${block.height} of shard ${shard} executed it with the result ${result}.`
  if (!execution.isDecisive) {
    const doubt = 'That had no effect, but the index may lack a block that executed it too.'
    return { ...view, state: 'unknown', sentence: `${sentence} ${doubt}`, legs }
  }
  const isGood = result === 'OK' || result === 'LOCKED'
  if (!isGood) return { ...view, state: 'failed', sentence, legs }
  const payees = summary.payees.map((payee) => payee.shard)
  const rest =
    deal === null
      ? describeCredits({ shard, block }, payees, context)
      : describeDealProgress(
          { shard: shardOfKey(bytesOfHex(deal.id), network.shards), block },
          payees,
          context,
        )
  const whole = `${sentence} ${rest.sentence}`.trim()
  return { ...view, state: rest.state, sentence: whole, legs: [...legs, ...rest.legs] }
}

type Step = Pick<TagMention, 'shard' | 'block'>

function describeUnexecuted(shard: number, fromMs: number, context: WaitContext): Way {
  const { refusal = null, taggedAtHeight = null } = context.submission ?? {}
  const way = describeAbsence(shard, fromMs, context)
  if (taggedAtHeight !== null || refusal === null) return way
  if (context.agreedRefusal !== undefined) {
    const sentence = `The validators refused it with ${context.agreedRefusal}, and no block can have it.`
    return { state: 'refused', sentence, legs: [] }
  }
  const note = `The last validator refused it with ${refusal}.`
  if (MAY_FOLLOW_EXECUTION.has(refusal))
    return { state: 'unknown', sentence: `The index has no block with it. ${note}`, legs: [] }
  // That validator may lie or lag, and another one may hold a copy, so its word decides nothing.
  // mutant: failed-by-refusal
  return { ...way, sentence: `${way.sentence} ${note}` }
}

function describeAbsence(shard: number, fromMs: number, context: WaitContext): Way {
  const { taggedAtHeight = null } = context.submission ?? {}
  if (context.submission?.isLeftOut === true) {
    const sentence = `Block ${taggedAtHeight} of shard ${shard} has it, but the index has left that out.`
    return { state: 'unknown', sentence, legs: [] }
  }
  if (context.isResharded) {
    const sentence = 'Its network was resharded, and the index has no block with it.'
    return { state: 'unknown', sentence, legs: [] }
  }
  // mutant: waiting-after-gap
  if (context.hasGap(shard, fromMs)) {
    const sentence = `The index has no block with it, but has missed some of shard ${shard}.`
    return { state: 'unknown', sentence, legs: [] }
  }
  const awaited =
    taggedAtHeight === null
      ? `a block of shard ${shard}`
      : `a later block of shard ${shard}, which proves its result in block ${taggedAtHeight}`
  return describeWait({ name: 'proposed', shard, fromMs }, awaited, context)
}

function describeDealProgress(lock: Step, payees: readonly number[], context: WaitContext): Way {
  const { shard } = lock
  const decision = context.mentions.find(({ kind }) => kind === 'decision')
  if (decision === undefined)
    return describeMissingStep(
      'decided',
      lock,
      `the decision of its deal in shard ${shard}`,
      context,
    )
  const { block, detail } = decision
  const legs = buildLeg('decided', decision, endOf(lock.block), block.confirmedAtMs)
  const sentence = `Its deal ended as ${detail} in block ${block.height} of shard ${shard}.`
  if (detail !== 'SETTLED') return { state: 'failed', sentence, legs }
  const rest = describeCredits(decision, payees, context)
  const whole = `${sentence} ${rest.sentence}`.trim()
  return { state: rest.state, sentence: whole, legs: [...legs, ...rest.legs] }
}

/**
 * Describes for the page the state and timed stages of a payment's credits in its payees' shards.
 * @param payees the shard of each payee.
 */
function describeCredits(debit: Step, payees: readonly number[], context: WaitContext): Way {
  const ways = [...new Set(payees)].flatMap((shard): Way[] => {
    const own = context.mentions.filter((mention) => mention.shard === shard)
    const isForfeited = own.some(({ kind }) => kind === 'forfeit')
    const full = `Shard ${shard} is full, so its fee account got the money of a new payee.`
    if (shard === debit.shard)
      return isForfeited ? [{ state: 'failed', sentence: full, legs: [] }] : []
    const credits = own.filter(({ kind }) => kind === 'credit')
    const [last] = credits.toSorted((a, b) => b.block.height - a.block.height)
    if (last === undefined || credits.length < payees.filter((each) => each === shard).length)
      return [
        describeMissingStep(
          'relayed',
          { ...debit, shard },
          `its credit in shard ${shard}`,
          context,
        ),
      ]
    const { block } = last
    const legs = [
      ...buildLeg('relayed', last, endOf(debit.block), block.timeMs),
      ...buildLeg('credited', last, block.timeMs, block.confirmedAtMs),
    ]
    if (isForfeited) return [{ state: 'failed', sentence: full, legs }]
    return [
      { state: 'done', sentence: `Block ${block.height} of shard ${shard} credited it.`, legs },
    ]
  })
  const order = ['waiting', 'failed', 'unknown'] as const
  return {
    state: order.find((state) => ways.some((way) => way.state === state)) ?? 'done',
    sentence: ways.map(({ sentence }) => sentence).join(' '),
    legs: ways.flatMap(({ legs }) => legs),
  }
}

/**
 * Describes for the page a stage of a transaction's path that the index lacks. It is still to come,
 * unless the index may have missed it.
 */
function describeMissingStep(
  name: Leg['name'],
  after: Step,
  what: string,
  context: WaitContext,
): Way {
  const { shard, block } = after
  // The proposer's clock may be ahead of ours, by which gaps are dated.
  const sinceMs = Math.min(block.timeMs, block.confirmedAtMs ?? 0)
  if (!context.isResharded && !context.hasGap(shard, sinceMs))
    return describeWait({ name, shard, fromMs: endOf(block) }, what, context)
  const sentence = context.isResharded
    ? `The index lacks ${what}, which the resharding has waited for.`
    : `The index lacks ${what}, and may have missed it.`
  return { state: 'unknown', sentence, legs: [] }
}

function describeWait(
  leg: Omit<Leg, 'height' | 'untilMs'>,
  what: string,
  context: WaitContext,
): Way {
  const sentence = `It waits for ${what}. ${context.problemOf(leg.shard) ?? ''}`.trim()
  return { state: 'waiting', sentence, legs: [{ ...leg, height: null, untilMs: null }] }
}

function endOf({ confirmedAtMs, timeMs }: StoredBlock): number {
  return confirmedAtMs ?? timeMs
}

/**
 * Builds one timed stage (leg) of a transaction's path, or none if one of its times is unknown.
 * Clocks that disagree give one of zero length.
 */
function buildLeg(
  name: Leg['name'],
  step: Step,
  fromMs: number | null,
  untilMs: number | null,
): Leg[] {
  if (fromMs === null || untilMs === null) return []
  const { shard, block } = step
  return [{ name, shard, height: block.height, fromMs, untilMs: Math.max(fromMs, untilMs) }]
}
