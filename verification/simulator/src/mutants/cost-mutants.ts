import { ONE_EPOCH, type Mutant } from './mutant.ts'

const COMPOSERS = { ...ONE_EPOCH, kind: 'safety', byzantine: 'composers' } as const

/** Bugs with which one member costs the others more than its limits. Only the meters see them. */
export const COST_MUTANTS: readonly Mutant[] = [
  {
    name: 'cost: a batch is logged for its hash in any reference',
    changes: COMPOSERS,
    edits: {
      'bare-hash': ['want.claim === claim', "$& || reference.kind === 'batch'"],
      'logged-when-named': ['entry.hold()', 'replica.logBatch(entry)'],
    },
  },
  {
    name: 'cost: nobody pays for batches that others replace',
    scenario: 'other batches for each member, then one of them',
    edits: { 'unpaid-author-1': '', 'unpaid-author-2': '', 'unpaid-proposer': '' },
  },
  {
    name: 'cost: a block is kept for its hash in any reference',
    changes: COMPOSERS,
    edits: {
      'block-by-hash': ['want.claim === claim', "$& || reference.kind === 'proposal'"],
    },
  },
  {
    name: 'cost: the queue of bundles is served without a limit',
    scenario: 'other bundles for each member',
    edits: { 'unlimited-queue': '' },
  },
  {
    name: 'cost: the bundles that members pass on are left out of the sum',
    scenario: 'other bundles for each member',
    edits: { 'free-members': 'if (sender.isRelay) $&' },
  },
  {
    name: 'cost: an answer that comes second is a debt',
    scenario: 'long bundles for one member, then for all',
    edits: { 'charged-answer': [' - expected', ''] },
  },
  {
    name: 'cost: a join takes the first snapshot, however old',
    scenario: 'old snapshots',
    edits: { 'old-snapshot': 'const isOfAnyAge = true' },
  },
  {
    name: 'cost: the checks of an accepted vote are free',
    changes: COMPOSERS,
    edits: { 'checked-again': '', 'unpaid-acceptance': 'if (code !== null) $&' },
  },
  {
    name: 'cost: a proposer takes any number of parcels',
    scenario: 'parcels for every turn, and batches made of those of others',
    edits: { 'endless-parcels': '' },
  },
  {
    name: 'cost: a refused batch is requested again',
    changes: COMPOSERS,
    edits: {
      'wanted-refused-1': '',
      'wanted-refused-2': '',
    },
  },
]
