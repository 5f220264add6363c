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
]

/** Bugs in the EVM's pass, the check of envelopes and the inheritance of chains. */
export const CONTRACT_MUTANTS: readonly Mutant[] = BUGS.map((bug) => ({
  ...bug,
  name: `contracts: ${bug.name}`,
  hasContracts: true,
}))
