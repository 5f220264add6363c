/**
 * Finds the outcome of a generation's drain, and checks that it left nothing behind. Once shard 0
 * has decided for a successor, every shard must have finished that attempt to drain, with no escrow
 * open, no money that arrived afterwards, and no money or fragment in flight. These checks judge
 * the result of a drain, so they can find a wrong rule that ledger and replay share. An unfinished
 * drain is a finding only if the shard's folders are sure to show its last state.
 */
import { must, type Hash } from '@shardnet/protocol/primitives'
import type { Drain } from '@shardnet/protocol/wire'
import { measureChannel } from './channel-ends.ts'
import type { FindingSink } from '../findings/finding-log.ts'
import type { ShardEnd } from '../findings/piece-report.ts'
import { describeDrainRound, findFinishedAttempt } from '../formats/system-cells.ts'
import { listSourceShards } from '../replay/inherited-state.ts'

/** The result of a generation's drain. */
export type DrainOutcome =
  /**
   * The outcome of the drain cannot be determined. `reason` completes the phrase "not checked: …".
   */
  | { readonly kind: 'unknown'; readonly reason: string }
  /**
   * The successor starts from exported snapshots, one for each shard, in which money outside the
   * accounts has been paid out.
   */
  | { readonly kind: 'settled' }
  | { readonly kind: 'undecided'; readonly drain: Drain | undefined }
  | {
      readonly kind: 'decided'
      readonly drain: Drain
      /** By shard, whether it has reached the last round of the decided attempt. */
      readonly isFinal: readonly boolean[]
    }

/**
 * Reads the outcome of a drain from the first of these shards. In a piece without shard 0 that is
 * a guess, which the join of the pieces judges again.
 */
export function findDrainOutcome(ends: readonly ShardEnd[], shards: number): DrainOutcome {
  const first = must(ends[0], 'a piece has a shard')
  const { shard, roots } = first.report
  const drain = first.isWhole ? roots.drain : undefined
  if (drain === undefined || findFinishedAttempt(drain, shard) === null) {
    if (shard === 0 && first.showsItsEnd) return { kind: 'undecided', drain }
    const reason = `the predecessor's folders may lack the end of shard ${shard}`
    return { kind: 'unknown', reason }
  }
  const isFinal = Array.from({ length: shards }, () => false)
  for (const { isWhole, report } of ends) {
    const finished = findFinishedAttempt(report.roots.drain, report.shard)
    isFinal[report.shard] = isWhole && finished === drain.attempt
  }
  return { kind: 'decided', drain, isFinal }
}

/** Reports what a decided drain has left behind in the shards of a generation. */
export function checkDrainSettled(
  ends: readonly ShardEnd[],
  outcome: DrainOutcome,
  findings: FindingSink,
): void {
  if (outcome.kind !== 'decided') return
  const final = ends.filter(({ report }) => outcome.isFinal[report.shard])
  for (const end of ends) {
    const { shard, roots } = end.report
    const report = (message: string) => findings.add({ code: 'cutUnsettled', shard, message })
    const round = describeDrainRound(roots.drain)
    if (outcome.isFinal[shard]) describeUnsettled(end, final).forEach(report)
    else if (end.showsItsEnd)
      report(`attempt ${outcome.drain.attempt} is decided, but this shard is ${round}`)
  }
}

function* describeUnsettled(end: ShardEnd, final: readonly ShardEnd[]): Generator<string> {
  const { report, escrows, lateAmount } = end
  if (report.openEscrows > 0)
    yield `${report.openEscrows} escrows hold ${escrows} after the decision`
  if (lateAmount !== '0') yield `an amount of ${lateAmount} arrived after the shard had drained`
  for (const other of final) {
    const { inFlight, hasFragmentsInFlight } = measureChannel(end, other)
    const { shard } = other.report
    if (inFlight > 0n)
      yield `an amount of ${inFlight} is in flight to shard ${shard} after the decision`
    if (hasFragmentsInFlight) yield `fragments are in flight to shard ${shard} after the decision`
  }
}

interface Successor {
  readonly networkId: Hash
  readonly shards: number
}

/**
 * Returns why a successor must not run: its predecessor is undecided, or has decided for another
 * network. It is null if nothing shows that.
 */
export function explainRefusal(outcome: DrainOutcome, own: Successor): string | null {
  if (outcome.kind === 'undecided')
    return `the predecessor has not decided: its shard 0 is ${describeDrainRound(outcome.drain)}`
  if (outcome.kind !== 'decided') return null
  const { successor, shards } = outcome.drain
  if (successor === own.networkId && shards === own.shards) return null
  return `the predecessor decided for network ${successor} with ${shards} shards`
}

/**
 * Returns why the state that a successor's shard should inherit is unknown; null if it is known.
 */
export function explainUnknownInheritance(
  outcome: DrainOutcome,
  own: Successor,
  shard: number,
): string | null {
  if (outcome.kind === 'unknown') return outcome.reason
  const refusal = explainRefusal(outcome, own)
  if (refusal !== null || outcome.kind !== 'decided') return refusal
  const { isFinal } = outcome
  const lacking = listSourceShards(isFinal.length, shard, own.shards).find((one) => !isFinal[one])
  return lacking === undefined ? null : `the predecessor's shard ${lacking} shows no final state`
}
