import type { Random } from '@shardnet/protocol/primitives'

/**
 * What a habit is about. Batches, blocks and votes are the composer's own, truly signed. Bundles
 * are slices of an outbox: of its own shard, or of a colleague's towards its own. `heard` is any
 * message that any composer has met, in any shard, epoch or generation. Parcels are for the
 * turns of others, and some have a transaction that nobody signed. `repacked` is an own batch of
 * parcels that came for the composer's turns, which its replica then never sees.
 */
type Subject =
  | 'batch'
  | 'parcel'
  | 'repacked'
  | 'block'
  | 'vote'
  | 'bundle out'
  | 'bundle in'
  | 'heard'

/**
 * What becomes of the objects. `name` puts them into the composer's own block as what they are,
 * `misname` puts their hashes into whatever references the rules of ordering allow there.
 */
export type Role = 'push' | 'announce' | 'request' | 'name' | 'misname'

/**
 * Who gets the objects: everybody, one member, or each object another member in turn.
 * With `then all` everybody gets everything a little later, when members pass on what they got.
 */
export type Audience = 'all' | 'one' | 'dealt' | 'one, then all' | 'dealt, then all'

/** Where the objects stand: at the next places or views, all at one, far ahead, or behind. */
export type Reach = 'next' | 'same' | 'far' | 'past'

/** One way of misusing true objects, kept for a whole run. */
export interface Habit {
  readonly subject: Subject
  readonly reach: Reach
  /** Places or views. */
  readonly count: number
  /** Each place gets as many different objects as there are other members. */
  readonly hasVariants: boolean
  /** The probability that an object is as long as it may be, and not as short. */
  readonly longShare: number
  readonly roles: ReadonlyMap<Role, Audience>
  /** The probability that it acts at a final block, or in an own turn if it names something. */
  readonly rate: number
}

/** All that a seed decides about a composer. */
export interface Character {
  readonly habits: readonly Habit[]
  /**
   * What requests for others' objects get: that object, another true one of its kind, or nothing.
   */
  readonly answers: 'true' | 'neighbour' | 'none'
  /** Which snapshot a joining member gets: the oldest that it asks for, any, or the newest. */
  readonly snapshots: 'oldest' | 'any' | 'newest'
  /** Rounds of payments to another shard that it makes at once, as any client can. */
  readonly payments: number
}

const ROLES: readonly Role[] = ['push', 'announce', 'request', 'name', 'misname']
const ROLE_SHARES = { push: 0.6, announce: 0.4, request: 0.1, name: 0.3, misname: 0.3 }
const AUDIENCES: readonly Audience[] = [
  'all',
  'one, then all',
  'one',
  'dealt',
  'dealt',
  'dealt, then all',
]

/** Every field is drawn by itself, so that no combination is preferred for what it once found. */
export function drawCharacter(random: Random, shards: number): Character {
  const subjects: Subject[] = ['batch', 'batch', 'block', 'vote', 'heard', 'parcel', 'repacked']
  if (shards > 1) subjects.push('bundle out', 'bundle out', 'bundle out', 'bundle in')
  const habits = Array.from({ length: 1 + random.below(4) }, () => drawHabit(random, subjects))
  const needsOutbox = habits.some(({ subject }) => subject === 'bundle out')
  return {
    habits,
    answers: random.pick(['true', 'true', 'neighbour', 'none']),
    snapshots: random.pick(['oldest', 'oldest', 'any', 'newest']),
    payments: needsOutbox ? random.pick([0, 1, 4]) : 0,
  }
}

function drawHabit(random: Random, subjects: readonly Subject[]): Habit {
  const subject = random.pick(subjects)
  const drawn = ROLES.filter((role) => random.chance(ROLE_SHARES[role]))
  // Another shard takes nothing but bundles, and a parcel has no hash to be named by.
  const roles: Role[] =
    subject === 'bundle out' || subject === 'parcel' || drawn.length === 0 ? ['push'] : drawn
  return {
    subject,
    reach: random.pick(['next', 'next', 'next', 'same', 'far', 'past']),
    count: random.pick(subject.startsWith('bundle') ? [8, 64, 256] : [1, 8, 8, 32, 64]),
    hasVariants: random.chance(0.5),
    longShare: random.pick([0, 0.5, 1]),
    roles: new Map(roles.map((role) => [role, random.pick(AUDIENCES)])),
    rate: random.pick([0.2, 0.5, 1]),
  }
}
