import { rowHashing } from '@shardnet/node/parts'
import { ACCOUNTS_MAX, Ledger } from '@shardnet/protocol/ledger'
import { generateStandInKeys } from '@shardnet/protocol/memory'
import {
  domainHash,
  type Hash,
  joinBytes,
  KeyedHash,
  must,
  Random,
} from '@shardnet/protocol/primitives'
import { deriveAccountAddress, type Committee, computeSlotRange } from '@shardnet/protocol/wire'
import type { LargeScalePlan } from './plan.ts'
import { createStandInSigner, type Signer } from './signer.ts'

/**
 * The number of accounts that the model keeps per shard. A few are enough, since a transfer's CPU
 * time does not depend on their number.
 */
export const ACCOUNTS_PER_SHARD = 512
/** The length of an account's row: its key, then its address. */
export const ROW_BYTES = 64
/** The balance of each account at height 0. */
export const BALANCE = 1_000_000_000

/**
 * The genesis shared by all validators and clients of the model. Every thread derives the same one.
 */
export interface LargeScaleGenesis {
  readonly networkId: Hash
  readonly committees: readonly Committee[]
  readonly committeeSizes: readonly number[]
  /** The account table of each shard, with a row of key and address for each account. */
  readonly accounts: readonly Uint8Array[]
  readonly signer: Signer
}

/** Creates the genesis of a simulation, with keys and accounts derived from the plan's seed. */
export function createLargeScaleGenesis(plan: LargeScalePlan): LargeScaleGenesis {
  const { seed, shards, size } = plan
  const random = new Random(seed, 'genesis')
  const networkId = domainHash('shardnet/simulated-network/v1', random.bytes(32))
  const committees = Array.from({ length: shards }, (_, shard) => ({
    shard,
    epoch: 0,
    members: Array.from({ length: size }, () => generateStandInKeys(() => random.uint32())),
  }))
  const accounts = committees.map(({ shard }) => {
    const { first, end } = computeSlotRange(shard, shards)
    const rows = Array.from({ length: ACCOUNTS_PER_SHARD }, () => {
      const key = random.bytes(32)
      return [key, deriveAccountAddress(first + random.below(end - first), key)]
    })
    return joinBytes(rows.flat())
  })
  const signer = createStandInSigner(committees, plan.certificates)
  return { networkId, committees, committeeSizes: committees.map(() => size), accounts, signer }
}

/** Creates a shard's ledger at height 0. */
export function createLedger(
  genesis: LargeScaleGenesis,
  { shard, outboxWindow }: { readonly shard: number; readonly outboxWindow: number },
): Ledger {
  const { networkId, accounts } = genesis
  return Ledger.genesis(
    {
      networkId,
      shard,
      shards: accounts.length,
      outboxWindow,
      accountsMax: ACCOUNTS_MAX,
      hashRows: rowHashing.hashRows,
    },
    must(accounts[shard], 'a shard has accounts'),
    BALANCE,
    new KeyedHash(1, shard),
  )
}
