import type { Mutant } from './mutant.ts'

const AWAY = 'a validator is away for five configurations'
const STANDING = 'a shard stands for five periods, and its leaver is wiped'
const NO_SPACE = 'no member has space for the snapshot that its newcomer needs'

/** Each takes away one rule of a reconfiguration. */
export const MOVE_MUTANTS: readonly Mutant[] = [
  {
    name: 'moves: a validator leaves without the last link',
    move: STANDING,
    edits: { 'leaves-at-once': 'if (!isSameSeat(move, validator)) return move; $&' },
  },
  {
    name: 'moves: a wiped validator starts in its newest seat',
    move: STANDING,
    edits: { 'skips-to-newest': ['newest - 1', 'newest'] },
  },
  {
    name: 'moves: no configuration is skipped',
    move: AWAY,
    edits: { 'no-skip': '' },
  },
  {
    name: 'moves: every newcomer may vote',
    move: 'a newcomer is wiped after its first votes',
    edits: { 'arrives-with-vote': 'const mayVote = true' },
  },
  {
    name: 'moves: no newcomer may vote before it has asked',
    move: AWAY,
    edits: { 'arrives-without-vote': 'const mayVote = false' },
  },
  {
    name: 'moves: a snapshot of an earlier configuration is taken',
    move: NO_SPACE,
    edits: { 'snapshot-of-earlier-seat': ['!== configuration', '> configuration'] },
  },
  {
    name: 'moves: the snapshot for a newcomer may be left out',
    move: NO_SPACE,
    edits: { 'unawaited-arrival': '' },
  },
  {
    name: 'moves: answers have no link',
    move: 'a leaver misses the end of its committee, and the other shard needs it',
    edits: { 'answer-without-link': 'const link = null' },
  },
  {
    name: 'moves: the receiver of a frame decides where its sender sits',
    move: AWAY,
    edits: { 'seat-by-receiver': ['sender, configuration', 'sender, own.configuration'] },
  },
  {
    name: 'moves: the relay needs a block of the new committee',
    move: 'shard 0 needs its newcomer, whose shard has missed the announcement',
    edits: { 'relay-needs-block': '' },
  },
  {
    name: 'moves: a log is checked only in its own committee',
    move: 'a member restarts when too few of its former committee are left',
    edits: { 'check-in-old-committee': ['isReconfiguring(link)', 'false'] },
  },
  {
    name: 'moves: the check of a log ends with its committee',
    move: 'a member that stays gets back its folder from the former committee',
    edits: { 'check-ends-early': 'replica.logCheck.finish()' },
  },
  {
    name: 'moves: more than f members move',
    move: AWAY,
    edits: { 'too-many-movers': 'return faultyMaxOf(size) + 1' },
  },
  {
    name: 'moves: the seat is that of the genesis',
    move: AWAY,
    edits: { 'seat-of-genesis': 'const seat = this.#id' },
  },
]
