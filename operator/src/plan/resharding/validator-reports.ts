import type { RpcReply } from '@shardnet/client/rpc'
import { DRAIN_ROUND_NAMES, type Drain } from '@shardnet/protocol/wire'
import type { ProvedDrain } from '../../api/resharding.ts'
import type { ShardStatus } from '../../api/testnet-status.ts'
import { compareDrains } from './drain.ts'

/** What a validator says of a resharding in `shardnet_status`. */
export type ValidatorReport = Pick<RpcReply<'shardnet_status'>, 'drain' | 'standby' | 'inherited'>

const SENTENCE_MAX = 256
/** Shards that a drain names as those that it waits for. */
export const WAITS_FOR_MAX = 8

/** The standby of a successor's set, from each validator's name and report; null is no answer. */
export function standbyOf(
  reports: readonly (readonly [name: string, report: ValidatorReport | null])[],
): NonNullable<ShardStatus['standby']> {
  const phases = reports.map(([, report]) => report && (report.standby?.phase ?? 'inheriting'))
  const validators = phases.filter((phase) => phase === 'standingBy').length
  // More than a third, so that one of them is honest.
  const isInheriting = 3 * phases.filter((phase) => phase === 'inheriting').length > phases.length
  const [name, late] = reports.find(([, report]) => report?.standby?.phase !== 'standingBy') ?? []
  if (isInheriting) return { validators, isInheriting }
  if (name === undefined) return { validators }
  const said = late?.standby?.waitsFor
  const waitsFor = said === undefined ? `${name} does not answer yet.` : `${name}: ${said}.`
  // The sentence comes from a validator, so its length is bounded before anything reads it.
  return { validators, waitsFor: waitsFor.slice(0, SENTENCE_MAX).replace(/\.+$/, '.') }
}

/** What more than a third of a set's validators say they inherited; null until so many agree. */
export function inheritedOf(
  reports: readonly (ValidatorReport | null)[],
): NonNullable<ShardStatus['inherited']> | null {
  const said = reports.flatMap((report) => report?.inherited ?? [])
  const groups = Map.groupBy(
    said,
    ({ accounts, cells, balance }) => `${accounts} ${cells} ${balance}`,
  )
  const [most = []] = [...groups.values()].toSorted((one, other) => other.length - one.length)
  const [agreed] = 3 * most.length > reports.length ? most : []
  return agreed === undefined ? null : { ...agreed, balance: String(agreed.balance) }
}

/** A header's drain as a Shard's status has it. */
export function provedDrainFrom({ attempt, round, successor, overfullShard }: Drain): ProvedDrain {
  const proved = { attempt, round: DRAIN_ROUND_NAMES[round], successor }
  return overfullShard === null ? proved : { ...proved, overfullShard }
}

/**
 * What is known of a drain after one more validator was asked. Only a proof moves it on, and never
 * back. What it waited for outlasts a cancel, so that a timeout can name the shard.
 */
export function drainAfter(
  known: ProvedDrain | undefined,
  proved: ProvedDrain | undefined,
  said: ValidatorReport['drain'],
  shards: number,
): ProvedDrain | undefined {
  const isLater = proved !== undefined && (known === undefined || compareDrains(proved, known) > 0)
  const waited = known?.attempt === proved?.attempt ? known?.waitsFor : undefined
  const drain = isLater ? { ...(waited && { waitsFor: waited }), ...proved } : known
  if (drain === undefined || drain.round === 'open') return drain
  if (said?.attempt !== drain.attempt || said.round !== drain.round) return drain
  const waitsFor = said.waitsFor.filter((shard) => shard < shards).slice(0, WAITS_FOR_MAX)
  return { ...drain, waitsFor }
}
