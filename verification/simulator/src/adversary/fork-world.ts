import type { Seat } from '@shardnet/protocol/wire'
import { HEALTHY_NETWORK } from '../world/network-plan.ts'
import { LinkFault, type Link } from '../world/link-fault.ts'
import { Random } from '@shardnet/protocol/primitives'
import { drawWorldPlan, type WorldPlan } from '../world/world-plan.ts'
import { World, type Adversary } from '../world/world.ts'
import { TwinGroup, type Side } from './twins.ts'

/** The outcome of a world with f + 1 Byzantine validators, whose fork must be detected. */
export interface ForkResult {
  readonly seed: number
  readonly size: number
  readonly byzantineCount: number
  /** The checkers saw two blocks at one height. */
  readonly isForkSeen: boolean
  /** Honest validators that found the fork and stopped themselves, of how many. */
  readonly halted: number
  readonly honest: number
  /**
   * Members that certificates of the honest logs prove guilty; at least f + 1 must be, and no
   * honest one.
   */
  readonly guilty: readonly number[]
  readonly isHonestAccused: boolean
  /** What broke beside the agreement of the chain: an assertion that failed is no way to stop. */
  readonly unexpected: readonly string[]
  readonly traceHash: string
}

const FORK_MS = 12_000
/**
 * What has to be seen of a fork: two chains, and honest validators that stop when they see the
 * second one.
 */
const EXPECTED: ReadonlySet<string> = new Set(['I1 agreement', 'I10 halt'])

/**
 * One shard with f + 1 twins: one more than the protocol bears. The honest members are in two
 * halves that see each other only at the end. Each half has a quorum with its side of the twins, so
 * both commit, and whoever then sees both certificates must stop.
 */
export function runForkWorld(
  seed: number,
  print: ((line: string) => void) | null = null,
): ForkResult {
  const random = new Random(seed, 'fork')
  const size = random.pick([4, 4, 7])
  const plan: WorldPlan = {
    ...drawWorldPlan(seed, { kind: 'fork', shards: 1, size }),
    network: HEALTHY_NETWORK,
    faults: new Map(),
    byzantine: 'none',
    faultPhaseMs: 2 * FORK_MS,
    isCryptoReal: false,
  }
  const byzantineCount = Math.trunc((size - 1) / 3) + 1
  const sideOf = ({ validator }: Seat): Side => (validator % 2 === 0 ? 0 : 1)
  const seats = Array.from({ length: byzantineCount }, (_, index) => ({
    shard: 0,
    validator: size - byzantineCount + index,
  }))
  let group: TwinGroup | null = null
  const adversaries = seats.map((seat): Adversary => ({
    seat,
    create: (world) => (group ??= new TwinGroup(world, sideOf)).seat(seat),
  }))
  const world = new World(plan, print, adversaries)
  const halves = new LinkFault('halves', linksAcross(world, sideOf))
  world.network.impose(halves)
  world.queue.at(FORK_MS, () => world.network.lift(halves))
  const { traceHash } = world.run()
  return resultOf(world, { seed, size, byzantineCount, traceHash })
}

function linksAcross({ machines }: World, sideOf: (seat: Seat) => Side): Link[] {
  const seats = machines.flat().map(({ seat }) => seat)
  return seats.flatMap((from) =>
    seats.flatMap((to): Link[] => (sideOf(from) === sideOf(to) ? [] : [[from, to]])),
  )
}

function resultOf(
  { checkers, machines }: World,
  facts: { seed: number; size: number; byzantineCount: number; traceHash: string },
): ForkResult {
  const honest = machines.flat().map(({ seat }) => seat.validator)
  const guilty = checkers.blame.guilty[0] ?? new Set<number>()
  const { violations } = checkers.verdict
  const countOf = (name: string) => violations.filter(({ invariant }) => invariant === name).length
  return {
    ...facts,
    isForkSeen: countOf('I1 agreement') > 0,
    halted: countOf('I10 halt'),
    honest: honest.length,
    unexpected: violations
      .filter(({ invariant }) => !EXPECTED.has(invariant))
      .map(({ invariant, message }) => `${invariant}: ${message}`),
    guilty: [...guilty].sort((a, b) => a - b),
    isHonestAccused: honest.some((validator) => guilty.has(validator)),
  }
}
