import { must, Random } from '@shardnet/protocol/primitives'
import { z } from 'zod'
import type { LoadProblem } from '../../common/network.ts'
import { createCountField, epochField, optionsField, placementField } from '../api/fields.ts'
import {
  type AccountSpace,
  type Draft,
  type DraftSource,
  type Field,
  defineProfile,
  type Replay,
  type SourceContext,
  draftUnitTransfer,
} from '../api/profile.ts'

/** The most transfers that a replay takes from its files. */
export const REPLAY_ROWS_MAX = 5_000_000

const files: Field<readonly string[], readonly string[]> = {
  schema: z
    .array(z.string().min(1).max(1_024))
    .max(1_000)
    .describe(
      'CSV files of recorded transfers; relative to where the command is typed, or keys of `workloadConfigMap` if that is set.',
    ),
  fallback: [],
  resolve: (names) => names,
}

const TRAININGS = 'a share below 100%, or sent'
const trainOn: Field<string, string> = {
  schema: z
    .string()
    .max(16)
    .regex(/^(sent|\d{1,2}(\.\d+)?%)$/, `expected ${TRAININGS}`)
    .meta({ patternErrorMessage: TRAININGS })
    .describe(
      'The training data of accountPlacement: this share of the transfers, from the first on, which are then not sent; or sent, for those that are. 50% if left out.',
    ),
  fallback: '50%',
  resolve: (text) => text,
}

/** The profile `replay`, which sends recorded transfers in order and starts over after the last. */
export const replayProfile = defineProfile({
  summary: 'the recorded transfers of CSV files',
  fields: {
    files,
    rows: createCountField(
      { min: 0, max: REPLAY_ROWS_MAX },
      0,
      'Number of transfers to take from the files, those of trainOn included, or 0 for as many as the load needs.',
    ),
    accountPlacement: placementField,
    trainOn,
    epoch: epochField,
    options: optionsField,
  },
  source: (_, context) => createReplaySource(context),
  payloadBytesMax: () => 0,
})

/** Draws the transfers of a replay in order. Its moves are left to a `MoveGate`. */
export function createReplaySource({ seed, space, replay: given }: SourceContext): DraftSource {
  const replay = must(given, 'the files of a replay were read')
  const { pairs, first = 0 } = replay
  const accounts = new ReplayAccounts(replay, space, seed)
  let at = 2 * first
  const nextAccount = (): number => pairs[at++ % pairs.length] ?? 0
  return { next: () => accounts.draft(nextAccount(), nextAccount()) }
}

/** Maps the accounts of a replay to accounts of a testnet. */
export class ReplayAccounts {
  readonly #places: NonNullable<Replay['places']>
  readonly #salts: Random

  constructor({ homes, places }: Replay, space: AccountSpace, seed: number) {
    this.#places = places ?? locateReplayAccounts(homes, space.shards)
    this.#salts = new Random(seed, 'replay')
  }

  findShard(account: number): number {
    return this.#places.shards[account] ?? 0
  }

  draft(from: number, to: number): Draft {
    const find = (account: number) =>
      [this.findShard(account), this.#places.indexes[account] ?? 0] as const
    return draftUnitTransfer(find(from), find(to), this.#salts.uint32())
  }
}

/** Finds each account's shard and its index there, and the number of accounts of each shard. */
export function locateReplayAccounts(homes: Uint32Array, count: number) {
  const counts = new Uint32Array(count)
  const shards = homes.map((home) => home % count)
  const indexes = shards.map((shard) => {
    const index = counts[shard] ?? 0
    counts[shard] = index + 1
    return index
  })
  return { shards, indexes, counts }
}

/**
 * Returns the accounts per shard that a replay needs with this many shards, so that every address
 * and move has its own.
 */
export function countAccountsNeeded(
  { replay }: Pick<SourceContext, 'replay'>,
  shards: number,
): number {
  return replay === undefined ? 0 : Math.max(...locateReplayAccounts(replay.homes, shards).counts)
}

/** Checks that a testnet has the shards that a replay names, and an account for each address. */
export function findReplayProblems(
  replay: Replay,
  { shards, accountsPerShard }: AccountSpace,
): readonly LoadProblem[] {
  const { shardMax, pairs } = replay
  if (shardMax !== null && shardMax.shard >= shards) {
    const expected = `a shard of the testnet, from 0 to ${shards - 1}`
    return [{ path: shardMax.path, expected, got: String(shardMax.shard) }]
  }
  const needed = countAccountsNeeded({ replay }, shards)
  if (needed <= accountsPerShard) return []
  const expected = `at least ${needed} for the addresses of ${pairs.length / 2} replayed transfers (workload.rows takes fewer)`
  return [
    {
      path: 'spec.genesis.accountsPerShard',
      expected,
      got: String(accountsPerShard),
      suggested: String(needed),
    },
  ]
}
