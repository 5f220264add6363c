import { rowHashing } from '@shardnet/node/parts'
import { ACCOUNTS_MAX, Ledger } from '@shardnet/protocol/ledger'
import { standInKeysOf } from '@shardnet/protocol/memory'
import {
  domainHash,
  type Hash,
  joinBytes,
  KeyedHash,
  must,
  Random,
} from '@shardnet/protocol/primitives'
import { addressOf, type Committee, slotRangeOf } from '@shardnet/protocol/wire'
import type { LargeScalePlan } from './plan.ts'
import { createStandInSigner, type Signer } from './signer.ts'

/** A transfer takes the same CPU time however many accounts there are, so a few are enough. */
export const ACCOUNTS_PER_SHARD = 512
/** A row has an account's key, then its address. */
export const ROW_BYTES = 64
/** The balance of each account at height 0. */
export const BALANCE = 1_000_000_000

/**
 * What all validators and clients of a large-scale simulation know; every thread makes the same.
 */
export interface LargeScaleGenesis {
  readonly networkId: Hash
  readonly committees: readonly Committee[]
  readonly committeeSizes: readonly number[]
  /** Rows of the accounts, by shard. */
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
    members: Array.from({ length: size }, () => standInKeysOf(() => random.uint32())),
  }))
  const accounts = committees.map(({ shard }) => {
    const { first, end } = slotRangeOf(shard, shards)
    const rows = Array.from({ length: ACCOUNTS_PER_SHARD }, () => {
      const key = random.bytes(32)
      return [key, addressOf(first + random.below(end - first), key)]
    })
    return joinBytes(rows.flat())
  })
  const signer = createStandInSigner(committees, plan.certificates)
  return { networkId, committees, committeeSizes: committees.map(() => size), accounts, signer }
}

/** A shard's ledger at height 0. */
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
