/**
 * Finds the gaps of a generation that ran: an inherited state that was not compared, a shard with
 * the folders of fewer than f + 1 validators, and an unknown supply. A gap is a check that was not
 * made in full. It keeps the audit from passing without being a finding.
 */
import type { ShardEnd } from '../findings/piece-report.ts'
import type { Gap, GenerationReport } from '../findings/report.ts'

/**
 * Lists the checks that the audit could not complete for a generation that ran. A shard that has
 * not inherited yet has no state, so there is nothing to compare.
 */
export function findIncompleteChecks(
  { generation, cut, supply }: GenerationReport,
  ends: readonly ShardEnd[],
): Gap[] {
  const gaps: Gap[] = []
  const uncompared = cut?.perShard
    .filter((one) => one.kind === 'notChecked')
    .find(({ shard }) => ends[shard]?.hasStarted)
  if (uncompared !== undefined) {
    const reason = `the inherited state of generation ${generation} was not compared: ${uncompared.reason}`
    gaps.push({ generation, isCut: true, reason })
  }
  for (const [shard, { folders: given, foldersNeeded: needed }] of ends.entries()) {
    // Fewer folders may all be of faulty validators, and show one side of a fork.
    const reason = `shard ${shard} of generation ${generation} needs the files of ${needed} validators, and has those of ${given}`
    if (given < needed) gaps.push({ generation, isCut: false, reason })
  }
  if (supply.holds === null) {
    const reason = `the supply of generation ${generation} is unknown: the files show no state of all shards at one moment`
    gaps.push({ generation, isCut: false, reason })
  }
  return gaps
}

/**
 * Formats the reason for a `notChecked` verdict: the first cut that was not compared, and the first
 * other gap. Returns an empty string without gaps.
 */
export function describeIncompleteChecks(gaps: readonly Gap[]): string {
  const firsts = [gaps.find(({ isCut }) => isCut), gaps.find(({ isCut }) => !isCut)]
  return firsts.flatMap((gap) => gap?.reason ?? []).join('; ')
}
