import { CROWDED_CHAINS } from '../contracts/contract-plan.ts'
import { NO_EPOCHS } from '../world/epoch-plan.ts'
import { type Mutant, ONE_EPOCH } from './mutant.ts'

const BUGS: readonly Mutant[] = [
  {
    name: 'a pass in a closing block',
    changes: { ...ONE_EPOCH, epochs: { ...NO_EPOCHS, epochBlocks: 3 } },
    edits: { 'pass-in-closing': ['block.isClosing || ', ''] },
  },
  {
    name: 'a pass in a stopped shard',
    reshard: { shards: [2, 1] },
    edits: { 'pass-when-stopped': [' || isStopped', ''] },
  },
  {
    name: 'block hashes that are not inherited',
    reshard: { shards: [1, 2] },
    edits: { 'dropped-block-hashes': ['isSystemKey(view, at)', '($& || rows[at + 2] === 4)'] },
  },
  {
    name: 'changes that omit a deleted cell',
    reshard: { shards: [1, 2] },
    edits: {
      'omitted-deleted-cell': 'if (blocks === Infinity || cells.valueAt(cell).some(Boolean)) $&',
    },
  },
  {
    name: 'an envelope that is not compared with its content',
    changes: ONE_EPOCH,
    edits: { 'forged-envelope': 'return true' },
  },
  {
    name: 'an empty Ethereum block that is work',
    changes: { ...ONE_EPOCH, byzantine: 'none' },
    edits: {
      'restless-chain': ['roots?.outbox !== shown?.outbox', 'roots?.state !== shown?.state'],
    },
  },
  {
    name: 'messages that are posted in reverse order',
    changes: ONE_EPOCH,
    evm: { chains: 2 },
    edits: { 'reversed-posts': ['output.posts', '$&.toReversed()'] },
  },
  {
    name: 'a delivered message that stays in its inbox',
    changes: ONE_EPOCH,
    evm: { chains: 2 },
    edits: { 'delivered-twice': ['output.delivered', 'Math.min(1, $&)'] },
  },
  {
    name: 'a message that leaves its inbox though the block had no gas for it',
    changes: ONE_EPOCH,
    evm: { chains: CROWDED_CHAINS, gasLimit: 5_000_000 },
    edits: { 'never-delivered': ['.slice(0, output.delivered)', ''] },
  },
  {
    name: 'a ring that is smaller than the window',
    changes: ONE_EPOCH,
    evm: { chains: CROWDED_CHAINS },
    edits: { 'small-ring': ['2 *', '0.75 *'] },
  },
  {
    name: 'a refund that never leaves its shard',
    changes: { ...ONE_EPOCH, shards: 2 },
    evm: { chains: 2 },
    edits: { 'lost-refund': 'if (other !== shard && message.bytes[0] === 1) return; $&' },
  },
  {
    name: 'inboxes that are not inherited',
    reshard: { shards: [2, 1] },
    evm: { chains: 2 },
    edits: { 'dropped-inboxes': ['isSystemKey(view, at)', '($& || rows[at + 2] === 6)'] },
  },
  {
    name: 'a waiting message that is no work',
    changes: { ...ONE_EPOCH, byzantine: 'none' },
    evm: { chains: 2 },
    edits: { 'idle-inbox': 'return contentHeight' },
  },
]

/** Bugs in the EVM's pass, the check of envelopes, the inboxes and the inheritance of chains. */
export const CONTRACT_MUTANTS: readonly Mutant[] = BUGS.map((bug) => ({
  evm: {},
  ...bug,
  name: `contracts: ${bug.name}`,
}))
