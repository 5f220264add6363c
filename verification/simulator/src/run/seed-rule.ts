/** One seed of so many is run twice, and one is the world with too many Byzantine validators. */
const REPEATED_ONE_IN = 64
const FORK_ONE_IN = 500

/** The seed stands for the world with too many Byzantine validators. */
export function isForkSeed(seed: number): boolean {
  return seed % FORK_ONE_IN === 0
}

/** The seed's world is run a second time, and has to leave the same trace. */
export function isRepeatedSeed(seed: number): boolean {
  return !isForkSeed(seed) && seed % REPEATED_ONE_IN === 1
}
