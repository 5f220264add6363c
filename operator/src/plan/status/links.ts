/**
 * Decides which links of a testnet are broken. Validators and the RPC node report the addresses at
 * which they cannot open a connection (`link-survey.ts` of `@shardnet/node/observe`). Such a report
 * shows a broken link only if the validator at that address is known to run. So each Shard also
 * reports its absent validators, and a Shard without a current status neither accuses nor is
 * accused.
 *
 * A connection that opens in one direction carries messages in both. So transfers stop only if
 * whole shards fail to reach each other from both sides. One validator does not speak for its
 * shard: it may lie, or its machine may have lost its routes or its DNS.
 */
import { type LinkProblem, UNREACHABLE_MAX } from '@shardnet/node/observe'
import { type BrokenLink, STATUS_NAMES_MAX } from '../../api/testnet-status.ts'
import { hasDrawnSeats } from '../network/network-plan.ts'
import { PARTITION_WITNESSES } from '../shard/shard-links.ts'
import { findStaleStatusCause } from './staleness.ts'
import {
  listKeptShards,
  type Lockout,
  type ReportedShard,
  type StatusSnapshot,
} from './status-snapshot.ts'

/**
 * A validator set or the RPC node as the source of network links, with the addresses that it cannot
 * connect to.
 */
export interface Caller {
  /** The cluster of the pods that try to connect; null for the hub's own, if that has no name. */
  readonly cluster: string | null
  readonly generation: number
  /** The Shard whose validators try to connect; absent for the RPC node. */
  readonly part?: ReportedShard
  readonly unreachable: NonNullable<ReportedShard['status']['unreachable']>
}

/** The broken links of a testnet, and their consequences. */
export interface LinkVerdict {
  /** One entry for each direction between two clusters, up to `STATUS_NAMES_MAX`. */
  readonly links: readonly BrokenLink[]
  /** Whether two shards of the serving generation cannot exchange messages. */
  readonly isPartition: boolean
  /** Whether the RPC node cannot reach a whole shard. */
  readonly isRpcNodeCutOff: boolean
}

interface Failure {
  readonly caller: Caller
  readonly target: ReportedShard
  readonly link: BrokenLink
  /**
   * Whether the Shard that cannot be reached has a whole committee, and every address of it that
   * was tried fails.
   */
  readonly isWholeShard: boolean
}

/**
 * Finds a testnet's broken network links, from the Shards whose status is current and from the RPC
 * node's report.
 */
export function findBrokenLinks(snapshot: StatusSnapshot): LinkVerdict {
  const { desired, hub, rpcReport, hubCluster = null } = snapshot
  const { generation } = hub.plan.serving
  const pod = `${desired.metadata.name}-rpc-0`
  const failures = rpcReport?.serving === generation ? rpcReport.unreachable : undefined
  const unreachable = (failures ?? []).map((failure) => ({ ...failure, pod }))
  const parts = listKeptShards(snapshot).filter(
    (part) => findStaleStatusCause(snapshot, part) === null,
  )
  return judgeLinks(parts, { cluster: hubCluster, generation, unreachable })
}

/**
 * Judges the links between these parts of shards, and from the RPC node to them.
 * @param parts the Shards whose status is current.
 * @param rpcNode its `generation` is the one that serves.
 */
export function judgeLinks(parts: readonly ReportedShard[], rpcNode: Caller): LinkVerdict {
  const byShard = Map.groupBy(parts, ({ plan }) => `${plan.network.generation}/${plan.shard}`)
  const validators = parts.map((part): Caller => {
    const { cluster, network } = part.plan
    const { unreachable = [] } = part.status
    return { cluster, generation: network.generation, part, unreachable }
  })
  const failures = [...validators, rpcNode].flatMap((caller) => findFailures(caller, byShard))
  const byDirection = Map.groupBy(failures, ({ link }) => `${link.from} ${link.to}`)
  const claims = failures.filter(
    ({ caller, isWholeShard }) => isWholeShard && caller.generation === rpcNode.generation,
  )
  const cuts = [...Map.groupBy(claims, ({ caller }) => caller)].flatMap(([caller, own]) =>
    hasWitnesses(caller, own) ? own : [],
  )
  const directions = new Set(cuts.flatMap((cut) => nameDirection(cut.caller.part, cut.target)))
  return {
    links: [...byDirection.values()]
      .flatMap(([first]) => first?.link ?? [])
      .slice(0, STATUS_NAMES_MAX),
    isPartition: cuts.some(({ caller, target }) =>
      nameDirection(target, caller.part).some((back) => directions.has(back)),
    ),
    isRpcNodeCutOff: missesWholeShard(failures.filter(({ caller }) => caller === rpcNode)),
  }
}

/**
 * Whether enough pods of a validator set report connection failures to the shards that it claims to
 * be cut off from.
 */
function hasWitnesses({ unreachable }: Caller, claims: readonly Failure[]): boolean {
  const shards = new Set(claims.map(({ target }) => target.plan.shard))
  const pods = new Set(unreachable.filter(({ shard }) => shards.has(shard)).map(({ pod }) => pod))
  return pods.size >= PARTITION_WITNESSES
}

/**
 * Whether the connection failures of one validator set or of the RPC node cover a whole shard, be
 * it in one cluster or spread over several.
 */
function missesWholeShard(failures: readonly Failure[]): boolean {
  return failures.some(({ caller, target: { plan }, isWholeShard }) => {
    const failed = caller.unreachable.filter(({ shard }) => shard === plan.shard)
    const isSeated = plan.network.shards === 1 || !hasDrawnSeats(plan.network)
    return isWholeShard || (isSeated && failed.length >= plan.network.validatorsPerShard)
  })
}

function findFailures(
  caller: Caller,
  byShard: ReadonlyMap<string, readonly ReportedShard[]>,
): Failure[] {
  return caller.unreachable.flatMap(({ shard, validator, address, pod }) => {
    const target = byShard
      .get(`${caller.generation}/${shard}`)
      ?.find(
        ({ plan: { ordinals } }) =>
          validator >= ordinals.start && validator < ordinals.start + ordinals.count,
      )
    if (target === undefined) return []
    const { observedTime, absentValidators = [], exposedValidators } = target.status
    if (observedTime === undefined || absentValidators.includes(validator)) return []
    const { cluster, ordinals, name } = target.plan
    const addresses = cluster === caller.cluster ? undefined : exposedValidators?.length
    const failed = caller.unreachable.filter((each) => each.shard === shard).length
    const needed = Math.min(UNREACHABLE_MAX.perShard, addresses ?? ordinals.count)
    const from = caller.cluster ?? ''
    const link = { from, to: cluster ?? '', caller: pod, target: `${name}-${validator}`, address }
    return [{ caller, target, link, isWholeShard: hasCommittee(target) && failed >= needed }]
  })
}

function hasCommittee({ plan: { ordinals, network } }: ReportedShard): boolean {
  return ordinals.count === network.validatorsPerShard && !hasDrawnSeats(network)
}

/**
 * Names the direction from one whole shard to another, as `A to B`; empty for anything else.
 * Validators probe only a sample of a large network's addresses, so between two clusters any shard
 * stands for its cluster.
 */
function nameDirection(from: ReportedShard | undefined, to: ReportedShard | undefined): string[] {
  if (from === undefined || to === undefined || from === to) return []
  if (!hasCommittee(from) || !hasCommittee(to)) return []
  const isInside = from.plan.cluster === to.plan.cluster
  return [[from, to].map(({ plan }) => (isInside ? plan.name : `in ${plan.cluster}`)).join(' to ')]
}

/**
 * Summarises a testnet's broken network links as one problem, with sentences for the user; null if
 * no link is broken.
 */
export function describeBrokenLinks(
  links: readonly BrokenLink[],
  isPartition: boolean,
  lockout?: Lockout,
): LinkProblem | null {
  const [first] = links
  if (first === undefined) return null
  const { from, to, caller, target, address } = first
  const isMutual = from !== to && links.some((each) => each.from === to && each.to === from)
  const others = links.length - (isMutual ? 2 : 1)
  const between = isMutual
    ? `Clusters ${nameCluster(from)} and ${nameCluster(to)} cannot reach each other`
    : `Cluster ${nameCluster(from)} cannot reach cluster ${nameCluster(to)}`
  const inside = `Pods${from === '' ? '' : ` in cluster "${from}"`} cannot reach each other`
  const sentences = [
    `${from === to ? inside : between}: ${address} does not answer ${caller}, although ${target} runs there.`,
    others > 0
      ? `${others} more ${others === 1 ? 'link is' : 'links are'} down; see status.brokenLinks.`
      : [],
    isPartition ? 'No transfer can cross between their shards.' : [],
    describeCure(lockout),
  ]
  return { isPartition, message: sentences.flat().join(' ') }
}

function nameCluster(name: string): string {
  return name === '' ? '(the hub)' : `"${name}"`
}

/** Says what to do about a link that is down. */
export function describeCure(lockout: Lockout | undefined): string {
  const check = 'Check firewalls, routes and network policies.'
  if (lockout === undefined) return check
  if (lockout.address === null)
    return `${check} A hub behind a NAT needs its outgoing address in spec.service.sourceRanges.`
  return `The validators do not admit the hub’s address: add ${lockout.address}/32 to spec.service.sourceRanges. If that is one pod’s address, add the pods’ range instead; if it is one machine’s, install the hub with exposeValidators=true.`
}
