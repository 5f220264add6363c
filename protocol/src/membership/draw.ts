/**
 * Distributed randomness generation in the committee of shard 0, after RapidChain (Zamani, Movahedi
 * and Raykova, CCS 2018), as the chain sees it. If members only committed to seeds and revealed
 * them, the last one could withhold its seed when it dislikes the result. So a contribution is the
 * Merkle root of shares of a seed (`sharing.ts`), and the other members can reveal it without its
 * contributor.
 *
 * The first f + 1 contributions of different members are fixed, so one is honest, and only then are
 * they revealed. A block reveals seeds, or proves that a contribution is void, which then counts as
 * zero. The randomness is the hash of the seeds, their contributors and the draw's context, which
 * covers the previous randomness.
 *
 * `../consensus/rules/draw.ts` has the members' part, and `../ledger/reconfiguration-executor.ts`
 * applies the steps of final blocks. See protocol/docs/reconfiguration.md#randomness.
 */
import { ByteWriter } from '../primitives/byte-writer.ts'
import { domainHash, ZERO_HASH, type Hash } from '../primitives/hash.ts'
import type { DrawStep } from '../wire/draw-step.ts'
import { isValidSeed, provesContributionVoid, computeShareThreshold } from './sharing.ts'

/**
 * The number of blocks after which contributions that cannot be revealed are given up, which takes
 * more than f members that lost or withhold their shares. With few blocks, whoever can delay the
 * shares could choose between two draws.
 */
export const REVEAL_BLOCKS_MAX = 3_600

/** A contribution that a final block has added to a draw. */
export interface Contribution {
  readonly contributor: number
  readonly root: Hash
  /** The contributor's secret seed: null until it is revealed, and zero if it is void. */
  readonly seed: Hash | null
}

/** One attempt to draw the randomness of the next configuration. */
export interface Draw {
  readonly context: Hash
  /** The size of the committee that runs a randomness draw. */
  readonly size: number
  /** The contributions to a randomness draw so far, in block order. */
  readonly contributions: readonly Contribution[]
}

/** The hash that identifies an attempt (0, 1, …) to draw the randomness after `previous`. */
export function hashDrawContext(previous: Hash, attempt: number): Hash {
  return domainHash(
    'shardnet/draw-context/v1',
    new ByteWriter().hash(previous).u32(attempt).finish(),
  )
}

/** Whether the draw has all its contributions. Only then may shares be revealed. */
export function isDrawFixed({ contributions, size }: Draw): boolean {
  // mutant: few-contributors
  return contributions.length >= computeShareThreshold(size)
}

/**
 * Returns the state of a randomness draw after the step (a contribution, or a reveal) that a final
 * block carries.
 */
export function applyDrawStep(draw: Draw, step: DrawStep, proposer: number): Draw {
  // mutant: contribution-of-any-draw
  if (step.context !== draw.context) return draw
  if (isDrawFixed(draw)) {
    const contributions = draw.contributions.map((it) => ({
      ...it,
      seed: it.seed ?? findRevealedSeed(step, draw, it),
    }))
    return { ...draw, contributions }
  }
  if (step.kind !== 'contribution') return draw
  if (draw.contributions.some(({ contributor }) => contributor === proposer)) return draw
  return {
    ...draw,
    contributions: [...draw.contributions, { contributor: proposer, root: step.root, seed: null }],
  }
}

/**
 * Returns the seed that a block's step in a randomness draw proves for a contribution: ZERO_HASH if
 * it is void, null if the step proves nothing.
 */
function findRevealedSeed(
  step: DrawStep,
  { context, size }: Draw,
  { contributor, root }: Contribution,
): Hash | null {
  const sharing = { context, contributor, size }
  if (step.kind === 'contribution') return null
  if (step.kind === 'void')
    return step.contributor === contributor && provesContributionVoid(sharing, root, step.shares)
      ? ZERO_HASH
      : null
  const seed = step.seeds.find((it) => it.contributor === contributor)?.seed
  return seed !== undefined && isValidSeed(sharing, root, seed) ? seed : null
}

/** Computes the randomness that a draw yields; null until all its contributions are revealed. */
export function computeDrawRandomness(draw: Draw): Hash | null {
  if (!isDrawFixed(draw)) return null
  const writer = new ByteWriter().hash(draw.context)
  for (const { contributor, seed } of draw.contributions) {
    if (seed === null) return null
    writer.u16(contributor).hash(seed)
  }
  return domainHash('shardnet/randomness/v1', writer.finish())
}

/** Shard 0's phase on the way to the next configuration: waiting, drawing or applying. */
export type DrawProgress =
  /** The next draw begins at this block time, in milliseconds since 1970, or never: Infinity. */
  | { readonly kind: 'waiting'; readonly dueAtMs: number }
  | { readonly kind: 'drawing'; readonly draw: Draw }
  /** These shards have yet to report that they run under the newest configuration. */
  | { readonly kind: 'applying'; readonly waitsFor: readonly number[] }
