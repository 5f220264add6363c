import { MOVE_EDGES } from '../world/machine-membership.ts'
import { STEP_EDGES } from '../world/machine-snapshots.ts'
import type { EdgeCrash } from '../world/machine.ts'
import type { Random } from '@shardnet/protocol/primitives'
import type { WorldPlan } from '../world/world-plan.ts'

/** Edges that a process passes all the time, and those that it passes now and then. */
const FREQUENT = [
  'persist',
  'send',
  'checkBatch',
  'setTimer',
  'commit',
  'serve',
  'batchLogged',
  'note',
  'prepared',
  'execute',
  'executed',
  'group written',
  'group synced',
] as const
const SEGMENT = ['segment made', 'segment synced'] as const
const CHECKPOINT = ['checkpoint written', 'checkpoint saved'] as const
const RELAY = ['push'] as const
export const EPOCH_EDGES = ['epoch start logged', ...Object.values(STEP_EDGES)]
/** What a successor's validator passes until it has a snapshot of its own. */
export const FIRST_START_EDGES = [
  'copy stored',
  'decision learned',
  'copy verified',
  'inheritance saved',
  'recovery done',
  'send',
  'executed',
  ...EPOCH_EDGES.slice(0, 6),
]
export const JOIN_EDGES = ['join piece', 'join renamed', 'join logged']

/**
 * Half of the crashes come after so many edges, whatever they are: mostly the frequent ones. Half
 * come at one edge by its name, with the rare ones drawn as often as all others together, and at
 * their first turn, because a fault phase has few of them.
 */
export function drawEdgeCrash(
  { checkpointMs, shards, epochs, reconfigureEveryMs }: WorldPlan,
  random: Random,
): EdgeCrash {
  if (random.chance(0.5)) return { edges: 1 + random.below(random.pick([4, 30, 300])), name: null }
  const rare: (readonly string[])[] = [
    SEGMENT,
    ...(checkpointMs === null ? [] : [CHECKPOINT]),
    ...(shards === 1 ? [] : [RELAY]),
    ...(epochs.epochBlocks === 0 ? [] : [EPOCH_EDGES]),
    ...(reconfigureEveryMs === undefined ? [] : [MOVE_EDGES, MOVE_EDGES, JOIN_EDGES]),
  ]
  if (random.chance(0.5)) return { edges: 1, name: random.pick(random.pick(rare)) }
  return { edges: 1 + random.below(random.pick([1, 1, 8])), name: random.pick(FREQUENT) }
}
