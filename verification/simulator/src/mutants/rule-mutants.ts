import { must } from '@shardnet/protocol/primitives'
import { CONSENSUS_MUTANTS } from './consensus-mutants.ts'
import type { Mutant } from './mutant.ts'

/** The edits of a bug that whole testnets have to find as well. */
function editsOf(name: string): Mutant['edits'] {
  return must(
    CONSENSUS_MUTANTS.find((mutant) => mutant.name === name),
    `a seeded bug is named "${name}"`,
  ).edits
}

/**
 * For each rule of verification/proof/Rules.v, the code without it. R6_old_ignored refuses no vote
 * by itself: it is taken out together with R6_above_committed, which it covers.
 */
const WITHOUT: Readonly<Record<string, Mutant['edits']>> = {
  R0_current_view: editsOf('SKIP after COMMIT'),
  R2_one_prepare: editsOf('a restart forgets that it voted'),
  R2_not_after_skip: editsOf('a restart forgets that it skipped'),
  R2_view_of_block: { 'block-of-other-view': '$& ?? replica.tree.ofView.get(view - 1)' },
  R2_parent_certified: editsOf('PREPARE on a parent that nobody certified'),
  R2_parent_not_below: { 'parent-below-committed': ["'parentBelowCommitted'", "'valid'"] },
  R2_gap_skipped: editsOf('parent rule without the skip certificates'),
  R2_height: { 'any-height': '' },
  R2_block_held: { 'unlogged-block': '' },
  R3_prepared: {
    'unprepared-commit': "$&; if (own.commit === null) castVote(replica, 'commit', view, hash)",
  },
  R3_one_commit: { 'forgotten-commit': "if (vote.kind !== 'commit') $&" },
  R3_not_after_skip: editsOf('COMMIT after SKIP'),
  R4_not_after_commit: editsOf('SKIP after COMMIT'),
  R4_not_prepared: editsOf('SKIP after COMMIT'),
  R5_alarm: { 'no-alarm': 'return' },
  R6_above_committed: editsOf('vote in a view at or below the committed one'),
  durable_before_it_counts: editsOf('own vote counted before it is durable'),
  certificate_checked: { 'unchecked-certificate': '' },
  activation_record: { 'no-activation-record': ['false', 'true'] },
}

/**
 * One seeded bug for each rule of the safety proof, which removes that rule from the code. It
 * counts as caught only when a checker names the rule.
 */
export const RULE_MUTANTS: readonly Mutant[] = Object.entries(WITHOUT).map(([rule, edits]) => ({
  name: `proved rule taken out: ${rule}`,
  rule,
  edits,
}))
