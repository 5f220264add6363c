import type { Focus } from '../world/focused-plan.ts'
import type { Edit, Mutant } from './mutant.ts'

const DEALS: Focus = { faults: [], hasDeals: true }

/** What a bundle repeats is not bound to `inNext`: messages of some kinds count again. */
function takenAgain(isMeant: string, take: string): Edit {
  return `for (let i = 0; i < bundle.count - count; i++) {
    const bytes = bundle.messages.subarray(i * OUTBOX_MESSAGE_BYTES)
    const old = readOutboxMessage(new ByteReader(bytes))
    if (${isMeant}) ${take}
  }; $&`
}

const CREDIT = 'executor.credit(arenaOf(old.to).view, 0, old.amount)'

/**
 * The naive rules that the replay attacks of Sonnino et al. (EuroS&P 2020) need.
 * `test/deal-attacks.test.ts` runs each attack with its rule and with ours.
 */
export const NAIVE_RULES = {
  deposit: {
    name: 'deals, replayed accept or abort: a deposit or refusal taken again',
    edits: {
      'replayed-deposit': takenAgain(
        'isForEscrow(old.kind)',
        'executor.deals.onMessage(old, height)',
      ),
    },
  },
  credit: {
    name: 'deals, replayed accept: a credit taken again',
    edits: { 'replayed-credit': takenAgain('old.kind === outboxMessageKind.credit', CREDIT) },
  },
  return: {
    name: 'deals, replayed abort: a return taken again',
    edits: { 'replayed-return': takenAgain('old.kind === outboxMessageKind.return', CREDIT) },
  },
  escrow: {
    name: 'deals, revived inputs: an escrow kept after it settled',
    edits: { 'settled-escrow-stays': '' },
  },
  nonce: {
    name: 'deals, submitted twice: a nonce not used up',
    edits: {
      'unused-nonce': 'if (view.getUint8(offset + offsetOf.kind) !== transactionKind.lock) $&',
    },
  },
  firstNonce: {
    name: 'deals, signed twice: lock 0 under any nonce',
    edits: { 'settled-twice': '' },
  },
} satisfies Record<string, Mutant>

const OTHERS: readonly Mutant[] = [
  { name: 'deals: a deadline one height early', edits: { 'early-deadline': ['<', '<='] } },
  { name: 'deals: a deposit taken after the deadline', edits: { 'late-deposit': '' } },
  { name: 'deals: a deadline at any distance', edits: { 'far-deadline': '' } },
  { name: 'deals: more escrows than places', edits: { 'crowded-escrows': '' } },
  {
    name: 'deals: other shards displace escrows with terms first',
    edits: { 'displaced-by-any-shard': ['this.#withoutTerms.entries.size', '0'] },
  },
  { name: 'deals: an escrow takes one lock twice', edits: { 'locked-twice': '' } },
  {
    name: 'deals: settled with one deposit missing',
    edits: { 'settled-early': ['payers.length', 'payers.length - 1'] },
  },
  { name: 'deals: an escrow kept after it returned all', edits: { 'returned-escrow-stays': '' } },
  {
    name: 'deals: the first deposit is not returned',
    edits: { 'unreturned-deposit': ['of deposits', 'of deposits.slice(1)'] },
  },
  {
    name: 'deals: a lock without its fee',
    edits: { 'cheap-lock': ['LOCK_FEE', 'LOCK_FEE - 1'] },
  },
  { name: 'deals: a lock above the balance', edits: { 'lock-on-credit': '' } },
  { name: 'deals: no capacity asked for the credits', edits: { 'no-room-for-payees': '' } },
  {
    name: 'deals: a deadline passes in a closing block',
    edits: { 'deadline-in-closing': ['!block.isClosing', 'true'] },
  },
  { name: 'deals: a return reported as a credit', edits: { 'return-as-credit': '' } },
  {
    name: 'deals: a snapshot without escrows',
    focus: { ...DEALS, faults: ['lost state'] },
    edits: { 'no-escrows': 'escrows: [],' },
  },
  {
    name: 'deals: a checkpoint keeps an escrow that is gone',
    focus: { ...DEALS, faults: ['crash of one'] },
    edits: { 'stored-escrow-stays': 'if (bytes !== null) $&' },
  },
]

/** Bugs of locks, escrows and their messages, searched for in worlds that are full of deals. */
export const DEAL_MUTANTS: readonly Mutant[] = [...Object.values(NAIVE_RULES), ...OTHERS].map(
  (mutant) => ({ focus: DEALS, ...mutant }),
)
