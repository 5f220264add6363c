/** Puts the codes of `judge.ts` into words, for `shardnet status`, kubectl and the web page. */
import {
  sortBySeverity,
  type JudgedMember,
  sortProblemsBySpecificity,
  type ShardVerdict,
  type TestnetVerdict,
} from './judge.ts'

/** The most validators that a text names one by one. */
const NAMES_MAX = 4
/** The maximum length of text quoted from a validator, which is not trusted. */
const QUOTED_CHARACTERS_MAX = 160

/** The first sentence of a testnet's status while it is available. */
export const EVERY_SHARD_COMMITS = 'Every shard commits blocks.'

/**
 * Formats a testnet's state with its reasons, such as `Available` or `Unavailable: QuorumMissing,
 * FaultActive`.
 */
export function formatStateSummary({
  state,
  reasons,
}: { state: string } & Pick<TestnetVerdict, 'reasons'>) {
  return reasons.length === 0 ? state : `${state}: ${reasons.join(', ')}`
}

/**
 * Describes a testnet: that every shard commits or else its most severe outage, and its most
 * specific problem.
 */
export function describeTestnetHealth(shards: readonly ShardVerdict[]): string {
  const out = sortBySeverity(shards.filter(({ reason }) => reason !== 'Committing'))
  const troubled = sortProblemsBySpecificity(
    shards.flatMap((each) => (each.problem === null ? [] : [{ each, reason: each.problem }])),
  )
  const worst = out[0]
  const specific = troubled[0]?.each
  const describeWithCount = (shard: ShardVerdict, all: readonly { readonly reason: string }[]) =>
    prefixShardName(`Shard ${shard.shard}`, countOtherShards(all), describeShardHealth(shard))
  return [
    worst === undefined ? EVERY_SHARD_COMMITS : describeWithCount(worst, out),
    ...(specific === undefined || specific === worst
      ? []
      : [describeWithCount(specific, troubled)]),
  ].join(' ')
}

/** The numbers of further shards with the same problem as one shard, and with another. */
export interface OtherShards {
  readonly alike: number
  readonly unlike: number
}

/** Counts the affected shards after the first, by whether they share its reason. */
export function countOtherShards([first, ...others]: readonly { reason: string }[]): OtherShards {
  const alike = others.filter(({ reason }) => reason === first?.reason).length
  return { alike, unlike: others.length - alike }
}

/** Puts a shard's name, and the numbers of other affected shards, before a description. */
export function prefixShardName(
  name: string,
  { alike, unlike }: OtherShards,
  text: string,
): string {
  const counts = [
    ...(alike > 0 ? [`and ${alike} more`] : []),
    ...(unlike > 0 ? [`and ${unlike} for another reason`] : []),
  ]
  return `${name}${counts.length === 0 ? '' : ` (${counts.join(', ')})`}: ${text}`
}

/** Describes a shard's availability, and the problems of its validators. */
export function describeShardHealth(verdict: ShardVerdict): string {
  const { problem, members, starvation, voters } = verdict
  if (problem === null) return describeAvailability(verdict)
  const unusual = members.flatMap((member) => describeMemberProblem(member) ?? [])
  const more = unusual.length - NAMES_MAX
  const low = members.filter(({ isDiskLow }) => isDiskLow).map(({ name }) => name)
  return [
    describeAvailability(verdict),
    problem === 'VotersMissing'
      ? `It can never commit, because it has ${voters === 0 ? 'no' : `at most ${voters}`} voters. A validator without its log votes only after the others have ended an epoch, and a snapshot does not replace the log.`
      : [],
    unusual.slice(0, NAMES_MAX),
    more > 0 ? `${more} more validators are affected.` : [],
    low.length > 0
      ? `Transactions are refused for lack of disk space by ${formatValidatorNames(low)}. If that lasts, free space or raise spec.storage.size.`
      : [],
    starvation === null ? [] : describeCpuStarvation(starvation),
  ]
    .flat()
    .join(' ')
}

function describeAvailability(verdict: ShardVerdict): string {
  const { reason, problem, ready, size, last } = verdict
  // A validator that is cut off is ready too, so a full count would suggest that all is well.
  const count = ready < size ? `${ready} of ${size} validators are ready.` : 'All validators run.'
  switch (reason) {
    case 'Committing':
    case 'LinkDown':
      return problem === null ? 'The shard commits blocks.' : count
    case 'QuorumMissing':
      return describeMissingQuorum(verdict)
    case 'NotCommitting': {
      const since = new Date(Math.max(0, last?.atMs ?? 0)).toISOString().slice(0, 19)
      return `No block was seen since ${since}Z, at height ${last?.height}, which is ${formatWholeSeconds(last?.quietMs ?? 0)} ago. ${count}`
    }
    case 'DiskLow':
      return 'The shard makes blocks, but orders no transactions.'
    case 'Resharding':
      return 'The shard accepts no transactions: it was stopped for a resharding.'
    case 'Starting':
      return `No new block was seen since the start. ${count}`
    case 'NoAnswer':
      return 'No validator answers. They may be paused, short of CPU, or on a dead machine.'
    case 'NotObserved':
    case 'ClusterUnreachable':
    case 'StatusStale':
      return 'No block was seen yet: no validator has answered a poll. They may be short of CPU, or the observer may run outside their cluster.'
  }
}

/** Describes a shard without a quorum: how many validators are ready, and how many it needs. */
export function describeMissingQuorum({
  ready,
  size,
  needed,
}: Record<'ready' | 'size' | 'needed', number>) {
  return `${ready} of ${size} validators are ready; the shard needs ${needed}.`
}

/** Describes a member's problem in one sentence; null if it is ready, moving, or was not polled. */
export function describeMemberProblem({
  name,
  state,
  note,
  answer,
  machine,
}: JudgedMember): string | null {
  const notReady = `is not ready (${answer?.notReady?.slice(0, QUOTED_CHARACTERS_MAX)})`
  const clause = {
    ready: null,
    unasked: null,
    moving: null,
    notReady,
    lagging: notReady,
    down: note ?? 'is down',
    silent: 'does not answer',
    behind: 'is behind its shard',
  }[state]
  const place = machine === undefined ? '' : ` on node ${machine}`
  return clause === null ? null : `Validator ${name}${place} ${clause}.`
}

/** Describes validators that wait for a processor for this fraction of the time, with advice. */
export function describeCpuStarvation(share: number): string {
  return `Its validators are short of CPU: they wait for a processor ${10 * Math.round(10 * share)} % of the time. Lower the load, raise spec.resources.requests.cpu and any limits.cpu in a cluster, or use --mode dense on one machine.`
}

/** Describes which validators an active fault affects, and when it ends. */
export function describeActiveFault(
  { id, text, names }: { id: string; text: string; names: readonly string[] },
  leftMs: number,
): string {
  return `Fault ${id} (${text}) affects ${formatValidatorNames(names)} and ends in ${formatWholeSeconds(leftMs)}.`
}

/** Lists up to four names of validators, or else gives their number. */
export function formatValidatorNames(names: readonly string[]): string {
  return names.length > NAMES_MAX ? `${names.length} validators` : names.join(', ')
}

/** Formats a duration in whole seconds, rounded up. */
export function formatWholeSeconds(milliseconds: number): string {
  return `${Math.max(0, Math.ceil(milliseconds / 1_000))} s`
}
