import { ONE_EPOCH, type Mutant } from './mutant.ts'

/**
 * Bugs with which an unauthenticated peer, one member or f of them stop a shard or fill its disks,
 * one for each kind. Those of shared bounds and of cost before proof need a Byzantine validator,
 * and are in lie-mutants.ts.
 */
export const STANDSTILL_MUTANTS: readonly Mutant[] = [
  {
    name: 'timeouts that do not grow on slow links without work',
    edits: {
      'unmeasured-idle-turn':
        'if (proposerStats.workSinceMs !== null || since(votingAtMs) < 100) $&',
      'constant-timeout': [' * 2 ** roundsWithoutCommit(replica)', ''],
    },
  },
  {
    name: 'timeouts that allow a slow member three network delays',
    hasSlowMember: true,
    edits: { 'patient-with-distant': ['return nearMs', 'return Math.max(nearMs, 1.5 * boundMs)'] },
  },
  {
    name: 'no capacity for a check ends the process',
    edits: {
      'unchecked-is-defect':
        "must(verdict === 'unchecked' ? null : verdict, 'there is capacity for a check')",
    },
  },
  {
    // The tree that all agree on is built with the hash that every process has a secret of its own
    // for.
    name: 'places in the state tree that follow from a secret',
    edits: {
      'secret-places-1':
        'secretOf(row) { return this.#hash.of(this.#keyView, row * KEY_BYTES, KEY_BYTES) }\n  $&',
      'secret-places-2':
        'for (let row = first; row < count; row++) hasher.rows[(row - first) * 16 + HASH_WORDS] = this.#rows.secretOf(row)\n    $&',
    },
  },
  {
    name: 'a retry that forgets who answered wrongly',
    changes: { ...ONE_EPOCH, byzantine: 'forgers' },
    edits: { 'forgiving-retry-1': 'want.attempts = 0', 'forgiving-retry-2': '' },
  },
  {
    name: 'a bundle written down when it comes',
    edits: {
      'logged-on-arrival':
        "$&; entry.startLogging(); replica.log({ kind: 'import', bundle }, { kind: 'import', digest })",
    },
  },
  {
    name: 'executed heights held back to the slowest member',
    changes: { ...ONE_EPOCH, isFrozen: true },
    edits: { 'slowest-height': ['.quorum', '.size'] },
  },
  {
    name: 'an acknowledgement ordered again and again',
    edits: { 'repeated-acknowledgement': ['>', '>='] },
  },
  {
    name: 'a log that says SKIP where its owner signed COMMIT',
    edits: {
      'falsified-log':
        "const said = kind === 'commit' ? { ...vote, kind: 'skip', value: ZERO_HASH } : vote; replica.log({ kind: 'vote', vote: said }, { kind: 'vote', vote })",
    },
  },
]
