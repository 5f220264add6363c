/**
 * Turns a fault into steps on single validators. `planFault` applies the selector to the
 * committees, and gives each target a kill, a pause or link rules. Only the targets get rules,
 * which can shape both directions, so the other validators need none. The local backend, the hub,
 * the members and the performance model all call it.
 *
 * It is deterministic, and a fault in several clusters relies on that. `hub-fault.ts` decides when
 * a Fault begins, and writes the inputs of the selection, such as the proposers of that moment,
 * into an order (`fault-order.ts`). Each member derives the same steps from the order and takes
 * those of its own validators (`fault-actions.ts`). `fault-progress.ts` adds the members' reports
 * up into a status, with the texts of `fault-words.ts`.
 *
 * `fault-account.ts` compares the effects of a load's faults with their plan, for its result.
 * `random-faults.ts` draws a schedule of faults from a seed for the CLI.
 */
import { durationMs } from '@shardnet/load-generator/schema'
import type { LinkRuleOrder, PeerGroup } from '@shardnet/node/client'
import type { Problem } from '@shardnet/node/config'
import { proposerOf } from '@shardnet/protocol/wire'
import type { FaultPlan } from '../../api/fault.ts'
import { quantityBytes } from '../../api/schema/quantity.ts'
import { faultyMax, type Part } from '../network/placement.ts'

/**
 * The facts about one shard that fault planning needs: its size, its current proposer and its
 * placement.
 */
export interface ObservedCommittee {
  readonly shard: number
  /** The number of validators in the committee, running or not. */
  readonly size: number
  /** The proposer of the current view; null if it is unknown. */
  readonly proposer: FaultTarget | null
  /** Whether seats are drawn at random, so that a validator's id need not be its seat. */
  readonly hasDrawnSeats?: boolean
  /**
   * Whether a committee that a fault targets runs another chain's program, whose quorum does not
   * follow from its size.
   */
  readonly hasOwnQuorum?: boolean
  /** The number of validators that may be away; less than a third by default. */
  readonly tolerated?: number
  /**
   * The ranges of a committee's validators that run in each cluster; absent for a local testnet.
   */
  readonly parts?: readonly Part[]
}

/** A validator that a fault affects, by its id: its shard and index in the genesis. */
export interface FaultTarget {
  readonly shard: number
  readonly validator: number
}

/**
 * A link rule of the validator's admin API without `forMs`, which is set on injection to the
 * fault's remaining time.
 */
export type LinkRuleShape = Omit<LinkRuleOrder, 'forMs'>

/** A fault's action on one validator: kill it, pause it, or shape its links by rules. */
export type FaultStep =
  | { readonly kind: 'kill'; readonly target: FaultTarget }
  | { readonly kind: 'pause'; readonly target: FaultTarget }
  | {
      readonly kind: 'shape'
      readonly target: FaultTarget
      readonly rules: readonly LinkRuleShape[]
      /** All committees of the network, whose members are the peers that the rules can name. */
      readonly committees: readonly Pick<ObservedCommittee, 'shard' | 'size'>[]
    }

/** The steps of one fault, with a warning for each shard that it leaves without a quorum. */
export interface FaultSteps {
  readonly steps: readonly FaultStep[]
  /** A warning for each shard that cannot commit while a fault lasts. */
  readonly warnings: readonly string[]
  /** The shards whose proposer a fault should hit, but misses because it is unknown. */
  readonly unheard: readonly number[]
}

/** Start offset and duration of a fault in milliseconds; each is 0 if its field is unset. */
export function parseFaultWindow(fault: FaultPlan): {
  readonly atMs: number
  readonly forMs: number
} {
  return {
    atMs: fault.at === undefined ? 0 : durationMs(fault.at),
    forMs: fault.for === undefined ? 0 : durationMs(fault.for),
  }
}

/** The sizes from which a network fault counts as cutting its validators off. */
const CUT_OFF = { delayMs: 1_000, loss: 0.1, bytesPerSecond: 128 * 1_024 }

/**
 * Whether a fault stops or cuts off the validators that it hits. Every validator has to tolerate a
 * milder fault.
 */
export function isDisablingFault(fault: FaultPlan): boolean {
  const { latencyMs = 0, jitterMs = 0, loss = 0, bytesPerSecond } = toLinkEffect(fault)
  switch (fault.action) {
    case 'delay':
      return latencyMs + jitterMs >= CUT_OFF.delayMs
    case 'loss':
      return loss >= CUT_OFF.loss
    case 'bandwidth':
      return (bytesPerSecond ?? Infinity) <= CUT_OFF.bytesPerSecond
    case 'kill':
    case 'pause':
    case 'partition':
      return true
  }
}

/**
 * One problem for each cluster, shard or validator that a fault's selector names and the testnet
 * lacks, and for what cannot be done to a program.
 */
export function findSelectorProblems(
  { selector, action }: Pick<FaultPlan, 'selector' | 'action'>,
  committees: readonly ObservedCommittee[],
): readonly Problem[] {
  const size = Math.max(0, ...committees.map((committee) => committee.size))
  const beyond = (field: 'shards' | 'validators', count: number, noun: string) =>
    (selector[field] ?? []).flatMap((each, index) => {
      if (each < count) return []
      const expected = `below ${count} (${noun} of the testnet)`
      return [{ path: `selector.${field}[${index}]`, expected, got: String(each) }]
    })
  return [
    ...findClusterProblems(selector.clusters ?? [], committees),
    ...beyond('shards', committees.length, 'shards'),
    ...beyond('validators', size, 'validators of each shard'),
    ...(committees[0]?.hasOwnQuorum === true ? findProgramProblems({ selector, action }) : []),
  ]
}

function findProgramProblems({ selector, action }: Pick<FaultPlan, 'selector' | 'action'>) {
  const lossless = 'delay, bandwidth or partition with program: a TCP stream loses no part'
  const named = 'validators in its place: the proposer of a program is unknown'
  return [
    ...(action === 'loss' ? [{ path: 'action', expected: lossless, got: action }] : []),
    ...(selector.role === 'Proposer'
      ? [{ path: 'selector.role', expected: named, got: selector.role }]
      : []),
  ]
}

/** The problems of the selectors of a LoadTest's faults, with their paths in that document. */
export function findFaultProblems(
  faults: readonly Pick<FaultPlan, 'selector' | 'action'>[],
  committees: readonly ObservedCommittee[],
): readonly Problem[] {
  return faults.flatMap((fault, index) =>
    findSelectorProblems(fault, committees).map((problem) => {
      return { ...problem, path: `spec.faults[${index}].${problem.path}` }
    }),
  )
}

/** One problem for each of a LoadTest's faults that would not begin before its load ends. */
export function findLateFaultProblems(faults: readonly FaultPlan[], loadMs: number): Problem[] {
  const expected = `a time before the load ends at ${loadMs / 1_000}s`
  return faults.flatMap((fault, index) =>
    parseFaultWindow(fault).atMs < loadMs
      ? []
      : { path: `spec.faults[${index}].at`, expected, got: fault.at ?? '0s' },
  )
}

function findClusterProblems(
  clusters: readonly string[],
  committees: readonly ObservedCommittee[],
): readonly Problem[] {
  const parts = committees.flatMap((committee) => committee.parts ?? [])
  const known = new Set(parts.flatMap(({ cluster }) => cluster ?? []))
  const none = parts.length === 0 ? 'runs on this machine' : 'has no placement.clusters'
  const expected =
    known.size === 0
      ? `no cluster, because the testnet ${none} (select shards or validators)`
      : `a cluster with validators of the testnet (${[...known].join(', ')})`
  return clusters.flatMap((name, index) =>
    known.has(name) ? [] : [{ path: `selector.clusters[${index}]`, expected, got: `"${name}"` }],
  )
}

/** Finds the part of a shard that contains a validator. */
export function findShardPart<Found extends Part>(
  parts: readonly Found[],
  { shard, validator }: FaultTarget,
): Found | undefined {
  return parts.find(({ shard: index, ordinals: { start, count } }) => {
    return index === shard && validator >= start && validator < start + count
  })
}

/** Formats a validator's id as a Fault's status lists it: `shard/validator`, such as `0/2`. */
export function targetName({ shard, validator }: FaultTarget): string {
  return `${shard}/${validator}`
}

/** Parses names such as `0/2` into validator ids, sorted and without duplicates. */
export function parseTargetNames(names: Iterable<string>): readonly FaultTarget[] {
  return [...new Set(names)]
    .flatMap((name) => {
      const match = /^([0-9]{1,4})\/([0-9]{1,4})$/.exec(name)
      return match === null ? [] : [{ shard: Number(match[1]), validator: Number(match[2]) }]
    })
    .sort((one, other) => one.shard - other.shard || one.validator - other.validator)
}

/**
 * Selects the targets of a fault and the step for each. Pure and deterministic. Link rules go only
 * to the targets, which shape both directions.
 * @param id prefix of the link rules' ids, by which they are undone.
 */
export function planFault(
  id: string,
  fault: FaultPlan,
  committees: readonly ObservedCommittee[],
): FaultSteps {
  const targets = selectTargets(fault, committees)
  const rules = buildLinkRules(id, fault, describeNonTargets(targets, committees))
  const sizes = committees.map(({ shard, size }) => ({ shard, size }))
  const steps = targets.map((target): FaultStep => {
    if (fault.action === 'kill' || fault.action === 'pause') return { kind: fault.action, target }
    return { kind: 'shape', target, rules, committees: sizes }
  })
  const { role, shards } = fault.selector
  const unheard = committees
    .filter(({ proposer }) => role === 'Proposer' && proposer === null)
    .flatMap(({ shard }) => ((shards?.includes(shard) ?? true) ? [shard] : []))
  return { steps, warnings: listQuorumWarnings(fault, targets, committees), unheard }
}

function selectTargets(
  { selector }: FaultPlan,
  committees: readonly ObservedCommittee[],
): readonly FaultTarget[] {
  const isChosen = (target: FaultTarget, parts: readonly Part[] = []): boolean =>
    (selector.validators?.includes(target.validator) ?? true) &&
    (selector.clusters?.includes(findShardPart(parts, target)?.cluster ?? '') ?? true)
  const selected = committees.filter(({ shard }) => selector.shards?.includes(shard) ?? true)
  if (selector.role === 'Proposer') {
    const proposers = selected.flatMap(({ proposer }) => proposer ?? [])
    return proposers.filter((target) => isChosen(target, committees[target.shard]?.parts))
  }
  const [first] = committees
  const tolerated = first?.tolerated ?? faultyMax(first?.size ?? 1)
  const most = selector.role === 'FaultyMinority' ? tolerated : Infinity
  const targets = selected.flatMap(({ shard, size, parts }) =>
    Array.from({ length: size }, (_, validator) => ({ shard, validator }))
      .filter((target) => isChosen(target, parts))
      .slice(0, most),
  )
  // Any of them may be drawn into one committee.
  return first?.hasDrawnSeats === true ? targets.slice(0, most) : targets
}

/** A validator's id, seat and view, as it reports them in `shardnet_status`. */
export interface SeatReport {
  readonly id: FaultTarget
  readonly shard: number
  readonly validator: number
  readonly view: number
}

/**
 * Finds the proposer of the newest view that a member of a shard reports; null if it is unknown.
 */
export function findProposer(
  reports: readonly SeatReport[],
  { shard, size, hasDrawnSeats }: Omit<ObservedCommittee, 'proposer'>,
): FaultTarget | null {
  const members = reports.filter((each) => each.shard === shard)
  const view = Math.max(0, ...members.map((each) => each.view))
  if (view === 0) return null
  const validator = proposerOf(view, size)
  if (hasDrawnSeats !== true) return { shard, validator }
  return members.find((each) => each.validator === validator)?.id ?? null
}

/**
 * Builds the link rules of a fault. A partition cuts the targets off together, so they still reach
 * each other. Other faults apply to every link of a target, and only once, at the sender, to a link
 * between two targets.
 */
function buildLinkRules(
  id: string,
  fault: FaultPlan,
  others: LinkRuleShape['peers'] | null,
): readonly LinkRuleShape[] {
  const outbound = fault.direction !== 'Inbound'
  const inbound = fault.direction !== 'Outbound'
  const effect = toLinkEffect(fault)
  const out = fault.action === 'partition' ? others : 'all'
  const rule = (direction: 'outbound' | 'inbound', peers: typeof others) =>
    peers === null ? [] : [{ id: `${id}-${direction}`, direction, peers, ...effect }]
  return [
    ...(outbound ? rule('outbound', out) : []),
    ...(inbound ? rule('inbound', outbound ? others : out) : []),
  ]
}

function toLinkEffect(fault: FaultPlan): Partial<LinkRuleShape> {
  switch (fault.action) {
    case 'partition':
      return { isPartitioned: true }
    case 'delay':
      return {
        latencyMs: durationMs(fault.latency ?? ''),
        jitterMs: durationMs(fault.jitter ?? ''),
      }
    case 'loss':
      return { loss: Number.parseFloat(fault.share ?? '0') / 100 }
    case 'bandwidth':
      return { bytesPerSecond: quantityBytes(fault.bytesPerSecond ?? '1') }
    case 'kill':
    case 'pause':
      return {}
  }
}

/**
 * Names the validators that a fault does not target, by excepting the targets; null if there are
 * none. Shards with the same targets share a group, so a rule stays small in any network.
 */
function describeNonTargets(
  targets: readonly FaultTarget[],
  committees: readonly ObservedCommittee[],
): LinkRuleShape['peers'] | null {
  if (targets.length === committees.reduce((sum, { size }) => sum + size, 0)) return null
  const groups = new Map<string, PeerGroup>()
  for (const [shard, own] of Map.groupBy(targets, (target) => target.shard)) {
    const validators = own.map(({ validator }) => validator)
    groups.getOrInsert(validators.join(), { shards: [], validators }).shards.push(shard)
  }
  return { allExcept: [...groups.values()] }
}

/**
 * Returns a warning for each shard that a fault leaves without a quorum, which is allowed. A
 * partition may leave the quorum on either side.
 */
function listQuorumWarnings(
  { action }: FaultPlan,
  targets: readonly FaultTarget[],
  committees: readonly ObservedCommittee[],
): readonly string[] {
  if (action !== 'kill' && action !== 'pause' && action !== 'partition') return []
  const [first] = committees
  if (first?.hasOwnQuorum === true) return []
  if (first?.hasDrawnSeats === true) {
    const f = faultyMax(first.size)
    if (targets.length <= f) return []
    return [
      `${targets.length} validators are hit, and their seats are drawn at random: a committee with more than ${f} of them may commit nothing meanwhile`,
    ]
  }
  const byShard = Map.groupBy(targets, ({ shard }) => shard)
  return committees.flatMap(({ shard, size }) => {
    const hit = byShard.get(shard)?.length ?? 0
    const quorum = size - faultyMax(size)
    const together = action === 'partition' ? Math.max(hit, size - hit) : size - hit
    if (together >= quorum) return []
    return [
      `${hit} of ${size} validators of shard ${shard} are hit, which leaves no quorum of ${quorum}: it commits nothing meanwhile`,
    ]
  })
}
