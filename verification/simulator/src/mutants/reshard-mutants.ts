import type { ReshardFocus } from '../reshard/generation-plans.ts'
import { NO_EPOCHS } from '../world/epoch-plan.ts'
import type { Mutant } from './mutant.ts'

const PLAIN: ReshardFocus = { shards: [2, 1] }
/**
 * The first attempt leaves a snapshot of a drained shard, which then executes transactions again.
 */
const SECOND_ATTEMPT: ReshardFocus = { shards: [2, 2], cancels: ['drained'] }
const MANY_ESCROWS: ReshardFocus = { shards: [1, 1], hasManyEscrows: true }

function withEpochsOf(epochBlocks: number, focus: ReshardFocus): ReshardFocus {
  return { ...focus, world: { epochs: { ...NO_EPOCHS, epochBlocks } } }
}

const OF_ROUNDS: readonly Mutant[] = [
  { name: 'a stopped shard executes transactions', edits: { 'executes-while-stopped': '' } },
  {
    name: 'drained without waiting for the others',
    edits: {
      'one-round': ['this.#haveAllReached(', '((round) => this.#current().round === round)('],
    },
  },
  {
    name: 'flushed with open escrows',
    reshard: MANY_ESCROWS,
    edits: { 'escrows-ignored': [' && count === 0', ''] },
  },
  {
    name: 'escrows keep their deadlines',
    edits: { 'escrows-keep-deadline': 'deals.timeOut(height)' },
  },
  {
    name: 'decided before the others have drained',
    edits: {
      'no-third-round': ['this.#haveAllReached(', '((round) => this.#current().round === round)('],
    },
  },
  {
    name: 'a marker counts for any attempt',
    reshard: SECOND_ATTEMPT,
    edits: { 'marker-of-any-attempt': [' && marker.attempt === attempt', ''] },
  },
  {
    name: 'a marker needs a place in the window',
    reshard: { ...PLAIN, world: { outboxWindow: 1 } },
    edits: {
      'marker-needs-window':
        'if (outbox.computeCapacity(this.#parameters.outboxWindow) === 0) continue; $&',
    },
  },
  {
    name: 'markers are not in the state',
    edits: {
      'marker-in-memory-1': ';(this.held ??= [])[source] = bytes.slice()',
      'marker-in-memory-2': 'const stored = this.held?.[source] ?? null',
    },
  },
  {
    name: 'a marker is credited',
    edits: { 'credited-marker': '$&; executor.credit(arena.view, at + MESSAGE_PAYEE, amount)' },
  },
  {
    // Rounds alone cannot advance there: the block before has taken them as far as they go.
    name: 'a drain goes on in a closing block',
    reshard: withEpochsOf(1, MANY_ESCROWS),
    edits: {
      'drain-in-closing': [
        '!block.isClosing',
        '!block.isClosing || this.#executor.drain.isStopped',
      ],
    },
  },
  {
    name: 'decided without room',
    reshard: { ...PLAIN, world: { accountsSpare: 4 } },
    edits: { 'no-limit': 'const overfullShard = null' },
  },
]

const OF_REQUESTS: readonly Mutant[] = [
  {
    name: 'a cancel resumes only shard 0',
    reshard: { ...PLAIN, cancels: ['stopped'] },
    edits: { 'no-resume': ['this.#enter', 'this.#set'] },
  },
  {
    name: 'a cancel after the decision',
    reshard: { ...PLAIN, cancels: ['decided'] },
    edits: { 'late-cancel': 'const isRunning = isStopped(drain)' },
  },
  {
    name: 'a request is taken again',
    reshard: { ...PLAIN, cancels: ['early'] },
    edits: {
      'replayed-request': 'if (request.successor && !isStopped(drain)) return resultCode.ok; $&',
    },
  },
  {
    name: 'an early cancel leaves its number free',
    reshard: { ...PLAIN, cancels: ['early'] },
    edits: { 'cancel-keeps-attempt': ['else this.#set(', 'else void ('] },
  },
  {
    name: 'a cancel is STOPPED',
    reshard: { ...PLAIN, cancels: ['at once'] },
    edits: { 'stopped-cancel': ['.reshard)', '.reshard && !this.drain.isStopped)'] },
  },
  { name: "a stranger's request is taken", edits: { 'any-owner': '' } },
  { name: 'a client writes a system cell', edits: { 'written-system-cell': '' } },
  {
    name: 'a client writes a system cell of a future shard',
    edits: {
      'planted-system-cell':
        'if (view.getUint16(offset + cellOffsetOf.key) === rules.slotFirst) $&',
    },
  },
]

const OF_CONSENSUS: readonly Mutant[] = [
  {
    name: 'the last round does not close the epoch',
    reshard: { ...PLAIN, ending: 'timed' },
    edits: { 'no-early-close': 'const isDue = isFull' },
  },
  {
    name: 'a drain is no work for a proposer',
    reshard: { ...MANY_ESCROWS, ending: 'timed' },
    edits: { 'idle-drain': 'const drains = false' },
  },
  {
    name: 'voters do not compare the drain',
    reshard: { shards: [1, 1], world: { byzantine: 'forgers' } },
    edits: { 'any-drain': 'return isSameState' },
  },
  {
    name: "a successor's first epoch is open",
    edits: { 'open-first-epoch': 'const isInherited = false' },
  },
]

const OF_INHERITANCE: readonly Mutant[] = [
  {
    name: 'a full disk gives the last snapshot up',
    reshard: {
      shards: [1, 1],
      world: {
        epochs: { ...NO_EPOCHS, epochBlocks: 1_000 },
        faults: new Map([['no space for a snapshot', 300]]),
      },
    },
    edits: { 'owed-snapshot-given-up': '' },
  },
  {
    name: 'any round counts as the decision',
    reshard: withEpochsOf(2, SECOND_ATTEMPT),
    edits: { 'no-decision': ['!isInLastDrainRound(drain, 0)', 'drain === undefined'] },
  },
  {
    name: 'the decision for another successor counts',
    reshard: { shards: [1, 1] },
    edits: { 'any-successor': [' || drain.successor !== networkId', ''] },
  },
  {
    name: 'a snapshot of a shard that has not drained',
    reshard: withEpochsOf(1, PLAIN),
    edits: {
      'undrained-snapshot': ['isInLastDrainRound(drain, header.shard)', 'drain !== undefined'],
    },
  },
  {
    name: 'a snapshot of a cancelled attempt',
    reshard: SECOND_ATTEMPT,
    edits: { 'snapshot-of-any-attempt': [' && drain.attempt === decided?.attempt', ''] },
  },
  {
    name: 'nonces are not inherited',
    edits: { 'dropped-nonces': '$&; accounts.nonceBases.fill(0)' },
  },
  { name: 'cells are not inherited', edits: { 'dropped-cells': '' } },
  { name: 'system cells are inherited', edits: { 'inherited-system-cells': '' } },
  {
    name: 'a successor keeps the network id',
    edits: { 'same-network-id': ['domainHash', 'genesis.predecessor ?? domainHash'] },
  },
]

const OF_EARLY_COPY: readonly Mutant[] = [
  {
    name: 'the changes omit an account',
    edits: { 'omitted-account': 'if (blocks !== Infinity && account === 1) skipped += 1; else $&' },
  },
  {
    name: 'the changes omit the cells',
    edits: { 'omitted-cell': 'if (blocks === Infinity) $&' },
  },
  {
    name: 'the changes omit their first block',
    edits: { 'omitted-block': [' + 1', ''] },
  },
  { name: 'the root of a copy is taken on trust', edits: { 'unchecked-copy': '' } },
  {
    name: 'a copy of any height is final',
    edits: { 'stale-copy': 'return progress.state !== null && this.#links.has(shard)' },
  },
  {
    name: 'a copy of a cancelled attempt',
    reshard: SECOND_ATTEMPT,
    edits: { 'unchecked-final-link': ['matchesHandoverDecision(link, decision)', 'true'] },
  },
  { name: 'cells are not copied', edits: { 'dropped-copied-cells': '' } },
]

/** Bugs of the drain and the inheritance, each searched for in a world that is directed at it. */
export const RESHARD_MUTANTS: readonly Mutant[] = [
  ...OF_ROUNDS,
  ...OF_REQUESTS,
  ...OF_CONSENSUS,
  ...OF_INHERITANCE,
  ...OF_EARLY_COPY,
].map((mutant) => ({ reshard: PLAIN, ...mutant, name: `resharding: ${mutant.name}` }))
