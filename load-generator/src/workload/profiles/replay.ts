import { must, Random } from '@shardnet/protocol/primitives'
import { z } from 'zod'
import type { LoadProblem } from '../../common/network.ts'
import { countField, optionsField, placementField } from '../api/fields.ts'
import {
  type AccountSpace,
  type DraftSource,
  type Field,
  type PlacedAccounts,
  profileOf,
  shardOfAccount,
  type Replay,
  type SourceContext,
  unitTransfer,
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
      'What accountPlacement learns from: this share of the transfers, from the first on, which are then not sent; or sent, for those that are. 50% if left out.',
    ),
  fallback: '50%',
  resolve: (text) => text,
}

/** The profile `replay`, which sends recorded transfers in order and starts over after the last. */
export const replayProfile = profileOf({
  summary: 'the recorded transfers of CSV files',
  fields: {
    files,
    rows: countField(
      { min: 0, max: REPLAY_ROWS_MAX },
      0,
      'Number of transfers to take from the files, those of trainOn included, or 0 for as many as the load needs.',
    ),
    accountPlacement: placementField,
    trainOn,
    options: optionsField,
  },
  source: (_, context) => replaySource(context),
  payloadBytesMax: () => 0,
})

function replaySource({ seed, space, replay: given, placement }: SourceContext): DraftSource {
  const { pairs, homes, first = 0 } = must(given, 'the files of a replay were read')
  const { shards, indexes } = placed(homes, space.shards, placement)
  const random = new Random(seed, 'replay')
  let at = 2 * first
  const nextAccount = (): readonly [number, number] => {
    const account = pairs[at++ % pairs.length] ?? 0
    // The index wraps only after a resharding: `problemsOfReplay` has checked the initial shards.
    return [shards[account] ?? 0, (indexes[account] ?? 0) % space.accountsPerShard]
  }
  return { next: () => unitTransfer(nextAccount(), nextAccount(), random.uint32()) }
}

/** Each account's shard and its index there, and the number of accounts of each shard. */
function placed(homes: Uint32Array, count: number, placement: PlacedAccounts | undefined) {
  const counts = new Uint32Array(count)
  const shards = homes.map((home, account) => shardOfAccount(account, home, count, placement))
  const indexes = shards.map((shard) => {
    const index = counts[shard] ?? 0
    counts[shard] = index + 1
    return index
  })
  return { shards, indexes, counts }
}

/** The accounts that each of so many shards needs, so that every address has one of its own. */
export function accountsNeededFor(
  { replay, placement }: Pick<SourceContext, 'replay' | 'placement'>,
  shards: number,
): number {
  return replay === undefined ? 0 : Math.max(...placed(replay.homes, shards, placement).counts)
}

/** Checks that a testnet has the shards that a replay names, and an account for each address. */
export function problemsOfReplay(
  replay: Replay,
  { shards, accountsPerShard }: AccountSpace,
  placement: PlacedAccounts | undefined,
): readonly LoadProblem[] {
  const { shardMax, facts } = replay
  if (shardMax !== null && shardMax.shard >= shards) {
    const expected = `a shard of the testnet, from 0 to ${shards - 1}`
    return [{ path: shardMax.path, expected, got: String(shardMax.shard) }]
  }
  const needed = accountsNeededFor({ replay, placement }, shards)
  if (needed <= accountsPerShard) return []
  const expected = `at least ${needed} for the addresses of ${facts.transfers} replayed transfers (workload.rows takes fewer)`
  return [
    {
      path: 'spec.genesis.accountsPerShard',
      expected,
      got: String(accountsPerShard),
      suggested: String(needed),
    },
  ]
}
