/**
 * Joins the pieces of an audit into its report. Each piece has read and replayed its own shards,
 * perhaps in another pod, and has reduced them to plain data (`../findings/piece-report.ts`). What
 * is left is small, and reads no file: the rules that need all shards, or all generations. An audit
 * that is not split has one piece, and ends here too.
 *
 * `join-generation.ts` joins one generation. It has `imported-headers.ts` compare the imports
 * between pieces with their sources, `totals.ts` add up money and calls, and
 * `../checks/drain-outcome.ts` judge the drain. A shard that no piece has replayed is a gap, so a
 * missing piece never gives a pass, and the findings of the others still count.
 */
import { must } from '@shardnet/protocol/primitives'
import { FindingLog } from '../findings/finding-log.ts'
import type { GenerationPiece, PieceReport } from '../findings/piece-report.ts'
import type { AuditReport, CheckedCounts, Finding, Gap } from '../findings/report.ts'
import { type JoinedGeneration, joinGeneration } from './join-generation.ts'

interface Joined extends JoinedGeneration {
  readonly own: GenerationPiece
  readonly findings: FindingLog
}

/** Makes an audit's report from those of its pieces, of which there is at least one. Pure. */
export function joinPieces(given: readonly PieceReport[]): AuditReport {
  const reports = given.toSorted((a, b) => a.piece.index - b.piece.index)
  const all = reports.flatMap(({ generations }) => generations)
  const history = joinGenerations(all)
  checkSuccessors(history)
  const newest = must(history.at(-1), 'an audit has a generation')
  if (all.every(({ ends }) => ends.every(({ report }) => report.height === 0))) {
    const message = 'no committed block: nothing is proved'
    newest.findings.add({ code: 'nothingCommitted', shard: 0, message })
  }
  const { perShard, supply } = (history.findLast(hasRun) ?? newest).report
  const { findings, leftOut } = collectFindings(history)
  const gaps = [
    ...findGapsOfPieces(reports, newest.own.generation),
    ...history.flatMap((one) => (isReportedBySuccessor(one, history) ? [] : one.gaps)),
  ]
  return {
    ok: findings.length + gaps.length === 0,
    findings,
    findingsLeftOut: all.reduce((sum, one) => sum + one.findingsLeftOut, leftOut),
    gaps,
    checked: sumCounts(history.map((one) => one.findings.checked)),
    signatures: must(reports[0], 'a piece').signatures,
    generations: history.map(({ report }) => report),
    perShard,
    supply,
  }
}

function joinGenerations(all: readonly GenerationPiece[]): Joined[] {
  const history: Joined[] = []
  const sorted = all.toSorted((a, b) => a.generation - b.generation)
  for (const pieces of Map.groupBy(
    sorted,
    (one) => `${one.generation} ${one.networkId}`,
  ).values()) {
    const own = must(pieces[0], 'a group has a piece')
    const findings = new FindingLog(own.faulty)
    for (const finding of pieces.flatMap((one) => one.findings)) findings.add(finding)
    Object.assign(findings.checked, sumCounts(pieces.map(({ checked }) => checked)))
    const before = history.find((one) => !own.hasOrigin && one.own.networkId === own.predecessor)
    history.push({ own, findings, ...joinGeneration(pieces, before?.outcome ?? null, findings) })
  }
  return history
}

function findGapsOfPieces(reports: readonly PieceReport[], generation: number): Gap[] {
  const { count } = must(reports[0], 'a piece').piece
  const reasons: string[] = []
  if (reports.length !== count || reports.some(({ piece }, index) => piece.index !== index))
    reasons.push(`${reports.length} of its ${count} pieces have a result`)
  if (reports.some(({ signatures }) => !signatures.all))
    reasons.push('only some of the transaction signatures were verified')
  return reasons.map((reason) => ({ generation, isCut: false, reason }))
}

function hasRun({ report }: Joined): boolean {
  return report.state === 'ran'
}

/**
 * Whether a generation's files are missing, and the audit already reports its successor's
 * inherited state as not checked.
 */
function isReportedBySuccessor({ report }: Joined, history: readonly Joined[]): boolean {
  return (
    report.state === 'absent' &&
    history.some(
      ({ own, gaps }) => own.predecessor === report.networkId && gaps.some(({ isCut }) => isCut),
    )
  )
}

/**
 * Reports two running successors of one network. This needs no file of the predecessor. Any number
 * of networks may start from its snapshots.
 */
function checkSuccessors(history: readonly Joined[]): void {
  const successors = history.filter(
    (one) => hasRun(one) && one.own.predecessor !== null && !one.own.hasOrigin,
  )
  for (const { own, findings } of successors) {
    const first = successors.find((one) => one.own.predecessor === own.predecessor)?.own
    if (first === own) continue
    const message = `generation ${first?.generation} also runs with the ledger of ${own.predecessor}`
    findings.add({ code: 'twoSuccessors', shard: 0, message })
  }
}

function collectFindings(history: readonly Joined[]) {
  const findings: Finding[] = []
  let leftOut = 0
  for (const { own, findings: log } of history) {
    const sorted = log.sorted()
    const place = history.length > 1 ? { generation: own.generation } : {}
    for (const finding of sorted.findings) findings.push({ ...finding, ...place })
    leftOut += sorted.leftOut
  }
  return { findings, leftOut }
}

function sumCounts(counts: readonly CheckedCounts[]): CheckedCounts {
  const total = new FindingLog([]).checked
  for (const name of Object.keys(total) as (keyof CheckedCounts)[])
    for (const one of counts) total[name] += one[name]
  return total
}
