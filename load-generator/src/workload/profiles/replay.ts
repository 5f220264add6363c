import { must, Random } from '@shardnet/protocol/primitives'
import { z } from 'zod'
import type { LoadProblem } from '../../common/network.ts'
import { countField } from '../api/fields.ts'
import {
  type AccountSpace,
  type DraftSource,
  type Field,
  profileOf,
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

/** The profile `replay`, which sends recorded transfers in order and starts over after the last. */
export const replay = profileOf({
  summary: 'the recorded transfers of CSV files',
  fields: {
    files,
    rows: countField(
      { min: 0, max: REPLAY_ROWS_MAX },
      0,
      'Number of transfers to take from the files, or 0 for as many as the schedule sends.',
    ),
  },
  source: (_, context) => replaySource(context),
  payloadBytesMax: () => 0,
})

function replaySource({ seed, space, replay: given }: SourceContext): DraftSource {
  const { pairs, homes, first = 0 } = must(given, 'the files of a replay were read')
  const { indexes } = placed(homes, space.shards)
  const random = new Random(seed, 'replay')
  let at = 2 * first
  const nextAccount = (): readonly [number, number] => {
    const account = pairs[at++ % pairs.length] ?? 0
    // The index wraps only after a resharding: `problemsOfReplay` has checked the initial shards.
    return [(homes[account] ?? 0) % space.shards, (indexes[account] ?? 0) % space.accountsPerShard]
  }
  return { next: () => unitTransfer(nextAccount(), nextAccount(), random.uint32()) }
}

/** Each account's index in its shard, and the number of accounts of each shard. */
function placed(homes: Uint32Array, shards: number) {
  const counts = new Uint32Array(shards)
  const indexes = homes.map((home) => {
    const index = counts[home % shards] ?? 0
    counts[home % shards] = index + 1
    return index
  })
  return { indexes, counts }
}

/** Checks that a testnet has the shards that a replay names, and an account for each address. */
export function problemsOfReplay(
  { homes, shardMax, facts }: Replay,
  { shards, accountsPerShard }: AccountSpace,
): readonly LoadProblem[] {
  if (shardMax !== null && shardMax.shard >= shards) {
    const expected = `a shard of the testnet, from 0 to ${shards - 1}`
    return [{ path: shardMax.path, expected, got: String(shardMax.shard) }]
  }
  const needed = Math.max(...placed(homes, shards).counts)
  if (needed <= accountsPerShard) return []
  const expected = `at least ${needed} for the addresses of ${facts.transfers} replayed transfers (or take fewer with --rows)`
  return [
    {
      path: 'spec.genesis.accountsPerShard',
      expected,
      got: String(accountsPerShard),
      suggested: String(needed),
    },
  ]
}
