import { hashOfBytes, ZERO_HASH } from '../../../src/primitives/hash.ts'
import { DRAIN_ROUND_NAMES } from '../../../src/wire/drain.ts'
import { encodeReshardRequest } from '../../../src/wire/reshard-request.ts'
import type { ResultName } from '../../../src/wire/result-code.ts'
import type { Shards } from './shards.ts'
import { NETWORK, resultsOf, seeded } from './world.ts'

export const SUCCESSOR = hashOfBytes(seeded('successor'))

/** Executes the owner's request for so many shards in a block of shard 0; 0 cancels. */
export function request(network: Shards, attempt: number, shards: number): ResultName | undefined {
  const successor = shards === 0 ? null : { networkId: SUCCESSOR, shards }
  const owner = { networkId: NETWORK, key: seeded('owner') }
  const body = encodeReshardRequest(owner, { attempt, successor })
  const batch = { author: 0, sequence: 1, digest: ZERO_HASH, body }
  return resultsOf(network.execute(0, { batches: [batch] }))[0]
}

/** Each shard's attempt and round, such as `1 stopped`. */
export function roundsOf({ ledgers }: Shards): string[] {
  return ledgers.map(({ roots: { drain } }) =>
    drain === undefined ? 'none' : `${drain.attempt} ${DRAIN_ROUND_NAMES[drain.round]}`,
  )
}

/** Delivers until three rounds and a resumption have reached every shard. */
export function settle(network: Shards): void {
  for (const _ of [1, 2, 3]) network.exchange()
}
