import type { Credit, DealState, TransactionState } from '@shardnet/client'

const ON_ITS_WAY = 'is still in flight'
const PENDING_WORDS = {
  signed: 'no validator has acknowledged it',
  accepted: 'a validator has acknowledged it',
  paused: 'the shard has stopped for a resharding',
} as const

/** What is known of a transaction; `unseen` completes "the credit in shard N". */
export function transactionLines(state: TransactionState, unseen = ON_ITS_WAY): string[] {
  return [
    `Transaction ${state.id}: ${transactionStateText(state, unseen)}`,
    ...state.earlierIds.map((id) => `It replaces ${id}, which had no effect.`),
  ]
}

/** What is known of a deal and of each payer's lock. */
export function dealLines(deal: DealState, payers: readonly string[]): string[] {
  const locks = deal.locks.map((lock, index) =>
    lock === null
      ? `Lock of ${payers[index]}: NOT_SENT`
      : `Lock of ${payers[index]}, ${lock.id}: ${transactionStateText(lock, ON_ITS_WAY)}`,
  )
  return [...locks, `Deal ${deal.id}: ${decisionText(deal)}`]
}

/** What sending again would do after the wait was given up; empty if that is harmless. */
export function resendWarning(state: TransactionState | DealState): string {
  if ('status' in state && state.status === 'dropped') return ''
  const isPaid = 'locks' in state ? state.decision === 'SETTLED' : state.result === 'OK'
  return isPaid && state.credits.length > 0
    ? 'The money is already debited, so sending it again would pay twice.'
    : 'Sending it again may execute it twice.'
}

/** A value as people see it: in quotes when it is printable, else as digits behind 0x. */
export function cellValueText(hex: string): string {
  if (hex === '') return 'nothing'
  const text = Buffer.from(hex, 'hex').toString('latin1')
  return /^[ -~]+$/.test(text) ? JSON.stringify(text) : `0x${hex}`
}

function transactionStateText(state: TransactionState, unseen: string): string {
  const { status, result, height, shard, read, credits } = state
  if (status === 'signed' || status === 'accepted' || status === 'paused')
    return `PENDING in shard ${shard}; ${PENDING_WORDS[status]}`
  if (status === 'refused' || status === 'dropped') return `${result}; ${status} without effect`
  const place = `${result} in ${height === null ? '' : `block ${height} of `}shard ${shard}`
  if (status === 'inconclusive')
    return `${place} for one copy of the transaction; another copy may have had an effect`
  return `${place}${read === null ? '' : `, read ${cellValueText(read)}`}${creditsText(credits, unseen)}`
}

function decisionText({ decision, height, shard, deadline, locks, credits }: DealState): string {
  if (decision !== null)
    return `${decision} in block ${height} of shard ${shard}${creditsText(credits, ON_ITS_WAY)}`
  const first = locks[0]?.status
  if (first === 'refused' || first === 'dropped') return 'NOT_SENT'
  return `PENDING; unless it settles, the deposits return after block ${deadline} of shard ${shard}`
}

function creditsText(credits: readonly Credit[], unseen: string): string {
  const words = credits.map(({ shard, status, height }) => {
    if (status === 'pending') return `, the credit in shard ${shard} ${unseen}`
    if (status === 'delivered') return `, delivered to shard ${shard} before a resharding`
    const place = `at height ${height} of shard ${shard}`
    if (status === 'credited') return `, credited ${place}`
    return `, FORFEITED ${place}, which is full: its fee account got the money of a new payee`
  })
  return words.join('')
}
