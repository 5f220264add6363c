import type { FaultName } from '@shardnet/node/config'
import type { Random } from '@shardnet/protocol/primitives'
import type { EpochPlan } from '../world/epoch-plan.ts'

/**
 * What a run is for. In `safety` anything may fail for the whole run and nothing may break; in
 * `liveness` the faults outside a healthy quorum freeze at some time, and progress is demanded; a
 * `fork` has more than f Byzantine validators and must be caught.
 */
export type RunKind = 'safety' | 'liveness' | 'fork'

/** Only in worlds with epochs. */
const EPOCH_FAULT_OF = {
  'crash of all at an edge': 'kill',
  'long absence': 'kill',
  wipe: 'wipe',
  'lost state': 'wipe',
  'rotten snapshot': 'corruptMiddle',
  'no space for a snapshot': 'fillDisk',
  'restored folder': 'wipe',
} as const satisfies Record<string, FaultName>
export type EpochFaultKind = keyof typeof EPOCH_FAULT_OF

export function isEpochFault(kind: FaultKind): kind is EpochFaultKind {
  return kind in EPOCH_FAULT_OF
}

/**
 * What the injector does, each a variant of a fault that the other testers know by the same name.
 * How often each variant really fired is counted.
 */
export const FAULT_OF = {
  'partition minority': 'partition',
  'partition majority': 'partition',
  'partition without quorum': 'partition',
  'partition bridge': 'partition',
  'partition ring': 'partition',
  'partition one-way': 'partition',
  'isolated proposer': 'partition',
  'flapping link': 'partition',
  'slow link': 'delay',
  'slow shard': 'delay',
  'gray node': 'delay',
  'crash of one': 'kill',
  'crash of f': 'kill',
  'crash of f + 1': 'kill',
  'crash of all': 'kill',
  'crash at an edge': 'kill',
  'crash in recovery': 'kill',
  pause: 'pause',
  'wall clock jump': 'jumpClock',
  'wall clock jump of all': 'jumpClock',
  'failing sync': 'failSync',
  'full disk': 'fillDisk',
  'slow disk': 'slowDisk',
  'bit flip': 'corruptMiddle',
  'shards apart': 'partition',
  'shards apart one-way': 'partition',
  'shards joined by one relay': 'partition',
  ...EPOCH_FAULT_OF,
} as const satisfies Record<string, FaultName>
export type FaultKind = keyof typeof FAULT_OF

/**
 * Mean pause between two faults of a kind; a kind that is missing does not happen in this world.
 */
export type FaultPlan = ReadonlyMap<FaultKind, number>

/**
 * Kinds that a run draws with more weight: what happens between the disk and the network is where
 * invariants are most at risk.
 */
const LIKELY: ReadonlySet<FaultKind> = new Set([
  'crash at an edge',
  'crash of all',
  'crash of one',
  'crash of all at an edge',
])
const PAUSES_MS = [2_000, 5_000, 10_000, 25_000]

/** Each seed has its own subset of faults and its own pace for each. */
export function drawFaultPlan(random: Random, kind: RunKind, epochs: EpochPlan): FaultPlan {
  const plan = new Map<FaultKind, number>()
  const share = random.pick([0.1, 0.25, 0.4])
  for (const fault of Object.keys(FAULT_OF) as FaultKind[]) {
    if (isEpochFault(fault) && epochs.epochBlocks === 0) continue
    // It takes most of a fault phase, so only worlds with small budgets have it.
    if (fault === 'slow shard') continue
    const pauseMs = random.pick(PAUSES_MS)
    const usual = LIKELY.has(fault) ? Math.max(share, 0.35) : share
    const focused = isEpochFault(fault) ? 0.5 : usual / 4
    const isDrawn = random.chance(epochs.isFocused ? focused : usual)
    // A disk that rots takes its validator away for good: not too often where progress is wanted.
    if (isDrawn)
      plan.set(fault, fault === 'bit flip' && kind === 'liveness' ? 4 * pauseMs : pauseMs)
  }
  return plan
}
