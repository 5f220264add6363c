import type { Mutant } from './mutant.ts'

/** Lost writes, old heads and foreign histories are left to the tests in rpc-node/test. */
const BUGS: readonly Mutant[] = [
  {
    name: 'an answer from an unconfirmed history',
    edits: { 'unconfirmed-history': 'return null' },
  },
  {
    name: '"dropped" for a transaction in a gap',
    edits: { 'dropped-in-gap': 'const isUnknown = false' },
  },
  { name: 'no receipt for a transaction in a gap', edits: { 'absent-in-gap': 'return null' } },
  {
    name: 'logs from "earliest" that begin after a gap',
    edits: { 'earliest-after-gap': ['? 0', '? this.history.oldest'] },
  },
  { name: 'a filter that skips a gap', edits: { 'filter-over-gap': 'const isGap = false' } },
  { name: 'a payment that waits after a gap', edits: { 'waiting-after-gap': '' } },
  {
    name: 'a payment that fails by one refusal',
    edits: { 'failed-by-refusal': ['...way,', "...way, state: 'failed',"] },
  },
  { name: 'an old block as the latest', edits: { 'old-latest': 'return true' } },
  {
    name: 'the history of a discarded ledger stays',
    edits: { 'kept-history': ['follower?.isOfOtherLedger === true', 'false'] },
  },
]

/** Bugs of the RPC node. They are searched for in the drawn worlds of `--rpc-node`. */
export const RPC_NODE_MUTANTS: readonly Mutant[] = BUGS.map((bug) => ({
  ...bug,
  hasRpcNode: true,
  name: `RPC node: ${bug.name}`,
}))
