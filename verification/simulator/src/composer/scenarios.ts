import { RELAY_RECOVERY_MS } from '../faults/relay-outage.ts'
import { drawFocusedPlan } from '../world/focused-plan.ts'
import { NO_EPOCHS } from '../world/epoch-plan.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import type { Audience, Character, Habit } from './habits.ts'

const QUIET: Character = { habits: [], answers: 'true', snapshots: 'oldest', payments: 0 }

/** Worlds that drawn seeds seldom reach: they need a long outbox, epoch or absence. */
export const SCENARIOS = {
  'other bundles for each member': (seed: number) =>
    withOutbox(seed, 2, { ...slicesFor('dealt'), count: 512 }),
  'long bundles for one member, then for all': (seed: number) =>
    withOutbox(seed, 12, { ...slicesFor('one, then all'), count: 24, longShare: 1 }),
  'lost bundles that a member delivers one message at a time': (seed: number): WorldPlan => {
    const relayOutageMs = 2_500
    const faultPhaseMs = relayOutageMs + RELAY_RECOVERY_MS + 1_000
    return { ...withOutbox(seed, 12, slicesFor('one')), relayOutageMs, faultPhaseMs }
  },
  'other batches for each member, then one of them': (seed: number): WorldPlan => {
    const plan = drawFocusedPlan(seed, { faults: [], byzantine: 'composers' })
    const roles = new Map([['push', 'dealt'] as const, ['name', 'all'] as const])
    const shape = { count: 2, hasVariants: true, longShare: 1 }
    const habit: Habit = { subject: 'batch', reach: 'next', roles, rate: 1, ...shape }
    const character = { ...QUIET, habits: [habit] }
    return { ...plan, epochs: NO_EPOCHS, batchBytesMax: 4_096, faultPhaseMs: 5_000, character }
  },
  'parcels for every turn, and batches made of those of others': (seed: number): WorldPlan => {
    const plan = drawFocusedPlan(seed, { faults: [], byzantine: 'composers' })
    const shape = { reach: 'next', rate: 1, hasVariants: false, longShare: 0 } as const
    const pushed = new Map([['push', 'all'] as const])
    const proposed = new Map([...pushed, ['name', 'all'] as const])
    const habits: Habit[] = [
      { ...shape, subject: 'parcel', reach: 'same', count: 24, roles: pushed },
      { ...shape, subject: 'repacked', count: 1, roles: proposed },
    ]
    const changes = { isDirect: true, epochs: NO_EPOCHS, batchBytesMax: 4_096, faultPhaseMs: 3_000 }
    return { ...plan, ...changes, kind: 'safety', character: { ...QUIET, habits } }
  },
  'old snapshots': (seed: number): WorldPlan => {
    const plan = drawFocusedPlan(seed, { faults: ['long absence'], byzantine: 'composers' })
    return { ...plan, epochs: { ...plan.epochs, epochBlocks: 1 }, character: QUIET }
  },
} as const

export type ScenarioName = keyof typeof SCENARIOS

function slicesFor(audience: Audience): Habit {
  const roles = new Map([['push', audience] as const])
  const shape = { count: 1, hasVariants: false, longShare: 0 }
  return { subject: 'bundle out', reach: 'next', roles, rate: 1, ...shape }
}

function withOutbox(seed: number, payments: number, habit: Habit): WorldPlan {
  const plan = drawFocusedPlan(seed, { faults: [], byzantine: 'composers' })
  return {
    ...plan,
    kind: 'safety',
    shards: 2,
    epochs: NO_EPOCHS,
    balance: 1_000_000,
    outboxWindow: 16_384,
    batchBytesMax: 65_536,
    faultPhaseMs: 3_000,
    character: { ...QUIET, habits: [habit], payments },
  }
}
