import type { Mutant } from './mutant.ts'

/** Bugs in the log, the codecs, and what the host decides. */
export const HOST_MUTANTS: readonly Mutant[] = [
  {
    name: 'log cut at damage in the middle',
    edits: { 'damage-is-end': ['> sequence', '> sequence + 1_000_000'] },
  },
  {
    name: 'what a killed process left unsynced is told to others',
    edits: { 'unsynced-told': 'if (tornTail === null) return null; $&' },
  },
  {
    name: 'recovery only syncs',
    edits: { 'sync-only': ['isClosed', 'isClosed || tornTail === null'] },
  },
  {
    name: 'a torn tail is cut too far',
    edits: {
      'cut-too-far': [
        'length }',
        'length: tornTail === null ? length : Math.max(64, length - 16) }',
      ],
    },
  },
  {
    name: 'group sequence goes on from a wrong number after a restart',
    edits: { 'skipped-sequence': '$& + 1' },
  },
  {
    name: 'positions of records off by a header',
    edits: { 'wrong-positions': 'at += record.length' },
  },
  {
    name: 'a record is lost when a group has several',
    edits: {
      'lost-record': ['push(record)', 'push(index === 7 ? new Uint8Array(record.length) : record)'],
    },
  },
  {
    name: 'signers of a bitmap read from the wrong end',
    edits: { 'reversed-bitmap': ['(i & 7)', '(7 - (i & 7))'] },
  },
  {
    name: 'a codec that loses a proposal',
    edits: { 'lost-proposal': ['.proposals', '.proposals.slice(1)'] },
  },
  {
    name: 'the index counts final blocks from the wrong one',
    edits: { 'wrong-final-height': ['+ 1', '+ 2'] },
  },
  {
    name: 'a range of blocks with the certificate of another one',
    edits: {
      'wrong-range-certificate': ['certified - 1', 'Math.max(0, certified - 2)'],
    },
  },
  {
    name: 'blocks above the checkpoint executed twice',
    edits: { 'executed-twice': ['ledger.height + 1', 'Math.max(1, ledger.height)'] },
  },
  {
    name: 'nothing is relayed',
    edits: { 'no-relay': 'return' },
  },
  {
    name: 'a relay that cannot prove its messages after a restart',
    changes: { shards: 2, size: 4, checkpointMs: 100 },
    edits: { 'unprovable-after-restart': '' },
  },
  {
    name: 'a relay that each acknowledgement makes wait anew',
    scenario: 'lost bundles that a member delivers one message at a time',
    edits: { 'trickled-acknowledgements': ['inNext < route.awaited', 'false'] },
  },
  {
    name: 'acknowledgements that need messages to travel with',
    edits: { 'no-acknowledgement-1': 'return []', 'no-acknowledgement-2': '' },
  },
  {
    name: 'a body from memory that belongs to another batch',
    edits: {
      'wrong-body': 'return (this.#entries.get(digest) ?? [...this.#entries.values()][0])?.value',
    },
  },
  {
    name: 'admission holds all that its configuration allows, whatever its pace',
    // The bound on the backlog would hold the queue nearly as short.
    edits: {
      'fixed-admission-1': 'return this.#countMax',
      'fixed-admission-2': 'const places = placesShared',
    },
  },
  {
    name: 'roots of a checkpoint are lost',
    edits: { 'lost-roots': 'continue' },
  },
]
