import { must, mustHold } from '@shardnet/protocol/primitives'
import { createRootSecret, shardSecretOf, validatorKeysOf } from '../src/config/validator-keys.ts'
import { createCrypto } from '../src/host/crypto/crypto.ts'
import { medianCostOf } from './median-cost.ts'

/** PREPARE and COMMIT. */
const PHASES = 2
const PREIMAGE_BYTES = 100

/**
 * Microseconds of CPU time, in all threads, that a validator of four spends on BLS for one
 * block: in each phase it signs a vote, and sums and checks a quorum of three.
 */
export async function measureBlockVotes(): Promise<number> {
  const secret = shardSecretOf(createRootSecret(), 0)
  const own = validatorKeysOf(secret, 0, 0)
  const others = [1, 2].map((validator) => validatorKeysOf(secret, 0, validator))
  const blsKeys = [own, ...others].map(({ blsKey }) => blsKey)
  const preimage = new Uint8Array(PREIMAGE_BYTES)
  const votes = others.map((keys) => createCrypto(keys).signVote(preimage))
  const crypto = createCrypto(own)
  const { thisThread, otherThreads } = await medianCostOf(() => {
    for (let phase = 0; phase < PHASES; phase++) {
      const sum = must(crypto.aggregate([crypto.signVote(preimage), ...votes]), 'votes add up')
      mustHold(crypto.verifyAggregate(blsKeys, preimage, sum), 'an honest quorum is valid')
    }
  })
  return thisThread + otherThreads
}
