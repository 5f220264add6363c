import { NO_DEALS } from '../world/deal-plan.ts'
import type { Mutant } from './mutant.ts'

/** Bugs in the ledger, its proofs and its checkpoint. */
export const EXECUTION_MUTANTS: readonly Mutant[] = [
  {
    name: 'nonce window off by one',
    edits: { 'wide-nonce-window': ['>=', '>'] },
  },
  {
    name: 'result taken from a transaction that had no effect',
    edits: { 'stale-is-ok': ['.stale', '.ok'] },
  },
  {
    name: 'a receipt redeemed twice',
    edits: { 'redeemed-twice': '$&; if (i === 0) $&' },
  },
  {
    name: 'a shard left out of a proof',
    edits: { 'unproved-shard': ['pair !== null', 'other > 0 && pair !== null'] },
  },
  {
    name: 'an outbox message dropped before its acknowledgement',
    edits: { 'early-acknowledgement': 'outbox.acknowledge(outbox.outSequence)' },
  },
  {
    name: 'a cell compared by the length of its value',
    edits: { 'same-length-same-cell': '' },
  },
  {
    name: 'a cell made without its price',
    edits: { 'cheap-cell': ['CELL_CREATION_FEE', 'CELL_CREATION_FEE - 1'] },
  },
  {
    name: 'a written cell that the state tree does not see',
    edits: { 'untouched-cell': 'if (length !== 2) $&' },
  },
  {
    name: 'a read that tells the value of the cell before',
    edits: { 'wrong-read': ['.valueAt(row)', '.valueAt(0).slice(0, length)'] },
  },
  {
    name: 'a checkpoint that forgets the length of a cell',
    focus: { faults: ['crash of one'] },
    edits: { 'short-cell': ['.slice()', '.slice(0, 1)'] },
  },
  {
    name: 'a fee above the balance',
    edits: { 'unbounded-fee': 'const paid = fee' },
  },
  {
    name: 'the last coin cannot be spent',
    edits: { 'unspendable-coin': ['>', '>='] },
  },
  {
    name: 'a credit that the state tree does not see',
    edits: { 'untouched-credit': '' },
  },
  {
    name: 'an outbox with one place too many',
    changes: { shards: 2, size: 4, deals: { ...NO_DEALS, outboxWindow: 2 } },
    edits: { 'long-outbox': ['>', '> 1 +'] },
  },
  {
    name: 'a full shard that takes one account more',
    edits: { 'crowded-shard': ['<=', '<= 1 +'] },
  },
  {
    name: 'money for a new address of a full shard that nobody gets',
    edits: { 'lost-credit': ['this.#accounts.findOrAdd(this.#feeView, 0)', '0'] },
  },
  {
    name: 'expiry one height early',
    edits: { 'early-expiry': ['>', '>='] },
  },
  {
    name: 'a checkpoint that forgets an account',
    edits: { 'forgotten-account': ['i = 0', 'i = 1'] },
  },
  {
    name: 'a checkpoint that forgets what was taken from a shard',
    edits: { 'forgotten-total': '' },
  },
  {
    name: 'money that arrives is not counted as arrived',
    edits: { 'uncounted-arrival': '' },
  },
]
