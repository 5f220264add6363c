/**
 * Builds a world with its Byzantine validators: up to f in each shard, or in the whole network if
 * validators move between shards. Each is an `Actor` that has the keys of its seat. It runs the
 * real validator, so that it follows the chain and its messages get past the first checks, and no
 * invariant applies to its machine (`unwatched.ts`).
 *
 * A plan can ask for one of three kinds. Twins (`twins.ts`) are two validators with one key, each
 * of which talks to its own audience. A composer (`../composer`) uses validly signed objects in the
 * wrong roles. A forger (`forger.ts`) tampers with what its validator sends, in a mix of ways that
 * varies (`forger-behaviour.ts`). It changes one field of a message, and finds the fields by
 * reflection, so that new ones are covered (`one-field.ts`). It also withholds, replays and floods,
 * and has attacks that were written for one purpose, such as signatures from another epoch or shard
 * (`cross-context-signer.ts`), wrong chunks (`chunk-forger.ts`) and filled tables
 * (`table-filler.ts`). A new attack on the content of a message belongs in the forger.
 *
 * Two files here exceed f by design. In `fork-world.ts`, f + 1 twins must fork a shard, and that
 * must be detected and blamed on them. In `lone-voter.ts`, one replica faces an adversary that
 * holds all other keys, which reaches vote rules that f faulty members do not trigger.
 */

import type { Seat } from '@shardnet/protocol/wire'
import { Composer } from '../composer/composer.ts'
import type { Actor } from '../world/actor.ts'
import { Random } from '@shardnet/protocol/primitives'
import type { Predecessor } from '../world/predecessor.ts'
import type { WorldPlan } from '../world/world-plan.ts'
import { World, type Adversary } from '../world/world.ts'
import { Forger } from './forger.ts'
import { TwinGroup, type Side } from './twins.ts'

/** Milliseconds for which twins keep their audiences. */
const AUDIENCE_MS_MIN = 300
const AUDIENCE_MS_MAX = 6_000

/**
 * Builds the simulated testnet of a plan. If the plan has Byzantine validators, up to f seats of
 * each shard get twins, forgers or composers.
 * @param print receives every line of the trace; null for none.
 * @param predecessor the world whose ledger this one inherits.
 * @example
 * const { violation, traceHash } = createWorld(drawWorldPlan(42)).run()
 */
export function createWorld(
  plan: WorldPlan,
  print: ((line: string) => void) | null = null,
  predecessor: Predecessor | null = null,
): World {
  if (plan.byzantine === 'none') return new World(plan, print, [], predecessor)
  const random = new Random(plan.seed, 'liars of the world')
  const seats = Array.from({ length: plan.size }, (_, validator) => validator)
  const audienceMs = random.between(AUDIENCE_MS_MIN, AUDIENCE_MS_MAX)
  const faultyMax = Math.trunc((plan.size - 1) / 3)
  // A wiped validator counts in f, and should meet Byzantine validators too.
  const count = faultyMax > 1 && plan.faults.has('wipe') ? faultyMax - 1 : faultyMax
  const adversaries = Array.from({ length: plan.shards }, (_, shard): Adversary[] => {
    const create = plan.byzantine === 'twins' ? twinsOf(audienceMs) : loneOf
    return random.sample(seats, count).map((validator) => ({ seat: { shard, validator }, create }))
  })
  const all = adversaries.flat()
  const chosen = plan.reconfigureEveryMs ? random.sample(all, count) : all
  return new World(plan, print, chosen, predecessor)
}

function loneOf(world: World, seat: Seat): Actor {
  return world.plan.byzantine === 'forgers' ? new Forger(seat, world) : new Composer(seat, world)
}

/**
 * Twins of one shard; half of all seats are the audience of their first halves, and another half
 * after a while.
 */
function twinsOf(audienceMs: number): (world: World, seat: Seat) => Actor {
  let group: TwinGroup | null = null
  return (world, seat) => {
    const sideOf = (other: Seat): Side => sideAt(other, Math.floor(world.queue.nowMs / audienceMs))
    group ??= new TwinGroup(world, sideOf)
    return group.seat(seat)
  }
}

function sideAt({ shard, validator }: Seat, period: number): Side {
  const mixed = Math.imul(validator + 31 * shard + 977 * period + 1, 0x9e37_79b1)
  return (mixed >>> 30) % 2 === 0 ? 0 : 1
}
