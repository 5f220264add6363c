import { must } from '@shardnet/protocol/primitives'
import { seatName } from '@shardnet/protocol/wire'
import type { CopiedGeneration, CopiedShard, RunningPiece } from '../findings/piece-report.ts'
import { joinPieces } from '../join/join-pieces.ts'
import { rounds } from '../formats/system-cells.ts'
import { describeIncompleteChecks } from '../checks/gaps.ts'
import { type AuditOutcome, type LeftOut, collectAuditOmissions } from './outcome.ts'
import { type AuditFact, summarizeAudit } from './report-facts.ts'
import {
  type AuditReport,
  describeFinding,
  type Finding,
  type FindingCode,
  type ShardReport,
} from '../findings/report.ts'

/** The verdict of an audit of a running testnet. */
export interface RunningOutcome extends AuditOutcome {
  /**
   * The generations whose inherited state the audit could not compare; set only if that alone makes
   * the verdict `notChecked`. An earlier audit may have compared them, while their predecessors
   * still had validators.
   */
  readonly uncomparedCuts?: number[]
}

/** Findings that, in copies of running validators, mean missing data and not a violation. */
const GAP_CODES: ReadonlySet<FindingCode> = new Set([
  'historyIncomplete',
  'nothingCommitted',
  'shardUncovered',
])
const compareNames = (a: string, b: string) => a.localeCompare(b, 'en', { numeric: true })
const FINDINGS_MAX = 100
const FINDING_CHARACTERS_MAX = 500

/**
 * Turns the pieces of an audit of running validators into a verdict. A finding fails it, whatever
 * else is missing, and it passes only with every piece. Pure.
 * @param given at least one piece.
 */
export function judgeRunningPieces(given: readonly RunningPiece[]): RunningOutcome {
  const pieces = given.toSorted((a, b) => a.piece.index - b.piece.index)
  const reports = pieces.flatMap(({ report }) => report ?? [])
  const report = reports.length === 0 ? null : joinPieces(reports)
  const all = mergeCopies(pieces)
  const newest = Math.max(...pieces.map(({ required }) => required))
  const required = must(
    all.find(({ generation }) => generation === newest),
    'a piece has asked the generation that it requires',
  )
  return judgeCopies({ all, required, lack: explainLackingPiece(pieces) }, report)
}

/** Puts the pieces' shards together, for each generation. */
function mergeCopies(pieces: readonly RunningPiece[]): CopiedGeneration[] {
  const copied = pieces.flatMap((one) => one.copied).toSorted((a, b) => a.generation - b.generation)
  return [...Map.groupBy(copied, ({ generation }) => generation)].map(([generation, own]) => {
    return { generation, shards: own.flatMap(({ shards }) => shards) }
  })
}

/** Returns why a piece has audited nothing; null if all have a report. */
function explainLackingPiece(pieces: readonly RunningPiece[]): string | null {
  const { count } = must(pieces[0], 'a piece').piece
  const empty = pieces.find(({ report }) => report === null)
  const short = empty?.copied.find(({ generation }) => generation === empty.required)
  if (short !== undefined) return explainTooFewCopies(short)
  return pieces.length < count ? `${pieces.length} of its ${count} pieces have a result` : null
}

interface Copies {
  readonly all: readonly CopiedGeneration[]
  /** The generation that has to be seen. */
  readonly required: CopiedGeneration
  readonly lack: string | null
}

function judgeCopies({ all, required, lack }: Copies, report: AuditReport | null): RunningOutcome {
  const found = (report?.findings ?? []).filter(({ code }) => !GAP_CODES.has(code))
  const unused = report === null ? [] : listUnusedSuccessors(all, required, report)
  const isShown = ({ generation }: { readonly generation: number }) => !unused.includes(generation)
  const facts = [
    { name: 'read from', value: 'copies of running validators' },
    ...(report === null
      ? []
      : summarizeAudit({ ...report, generations: report.generations.filter(isShown) })),
    ...listNamedValidators(found),
    ...all.filter(isShown).flatMap((copied) => summarizeShards(copied, report)),
  ]
  const findings = found
    .slice(0, FINDINGS_MAX)
    .map((finding) => describeFinding(finding).slice(0, FINDING_CHARACTERS_MAX))
  if (findings.length > 0) return { kind: 'failed', findings, facts }
  const unchecked = { kind: 'notChecked', findings, facts } as const
  if (report === null || lack !== null)
    return { ...unchecked, reason: lack ?? 'nothing was copied' }
  const inCopies = findGapInCopies(all, required, report)
  if (inCopies !== null) return { ...unchecked, reason: inCopies }
  const { gaps } = report
  const leftOut = collectAuditOmissions(
    report,
    all.flatMap((copied) => reportUnreadValidators(copied, report)),
  )
  if (gaps.length === 0) return { kind: 'passed', findings, facts, ...leftOut }
  const reason = describeIncompleteChecks(gaps)
  if (gaps.some(({ isCut }) => !isCut)) return { ...unchecked, reason }
  const uncomparedCuts = gaps.map(({ generation }) => generation)
  return { ...unchecked, ...leftOut, reason, uncomparedCuts }
}

/**
 * The successors that were not read and never served, as after a resharding that was taken back.
 * None can have served while no shard of the serving generation has stopped for a drain.
 */
function listUnusedSuccessors(
  all: readonly CopiedGeneration[],
  required: CopiedGeneration,
  { generations }: AuditReport,
): readonly number[] {
  const findReport = (wanted: number) => generations.find(({ generation }) => generation === wanted)
  const own = findReport(required.generation)
  if (
    own?.state !== 'ran' ||
    own.perShard.some(({ roots }) => (roots.drain?.round ?? rounds.open) !== rounds.open)
  )
    return []
  return all
    .filter(({ shards }) => shards.every(({ height }) => (height ?? 0) === 0))
    .map(({ generation }) => generation)
    .filter((one) => one > required.generation && findReport(one)?.state === 'absent')
}

/** Reports how many validators of an audited generation could not be copied. */
function reportUnreadValidators(
  { generation, shards }: CopiedGeneration,
  report: AuditReport,
): LeftOut[] {
  const state = report.generations.find((one) => one.generation === generation)?.state
  const count = shards.reduce((sum, { missing }) => sum + missing.length, 0)
  if (state !== 'ran' || count === 0) return []
  const what = `${count} ${count === 1 ? 'validator' : 'validators'} whose files could not be read`
  return [{ generation, what }]
}

/** Lists the validators that findings name, since the list of findings itself is truncated. */
function listNamedValidators(findings: readonly Finding[]): AuditFact[] {
  const names = findings.flatMap(({ generation, id, ...seat }) => {
    const { shard, validator } = id ?? seat
    const of = generation === undefined ? '' : ` of generation ${generation}`
    return validator === undefined ? [] : `validator ${validator} of shard ${shard}${of}`
  })
  const value = [...new Set(names)].join(', ')
  return value === '' ? [] : [{ name: 'findings name', value }]
}

function explainTooFewCopies({ shards }: CopiedGeneration): string {
  const short =
    shards.find(({ height }) => height === null) ??
    shards.find(({ copies, needed }) => copies < needed)
  if (short === undefined) return 'nothing was copied'
  return `shard ${short.shard} needs copies of ${short.needed} validators; ${describeMissing(short)}`
}

/**
 * Returns why the copies of running validators' files are incomplete, for example because they end
 * below a committed height; null if they suffice.
 */
function findGapInCopies(
  all: readonly CopiedGeneration[],
  required: CopiedGeneration,
  report: AuditReport,
): string | null {
  const ran = report.generations.filter(({ state }) => state === 'ran')
  const own = ran.find(({ generation }) => generation === required.generation)
  if (own === undefined) return `no validator of generation ${required.generation} has a state`
  const describeShard = (shard: number, generation: number | undefined) =>
    `shard ${shard}${report.generations.length > 1 ? ` of generation ${generation}` : ''}`
  const [gap] = report.findings
  if (gap !== undefined) return `${describeShard(gap.shard, gap.generation)}: ${gap.message}`
  for (const { generation, perShard } of ran) {
    for (const { shard, height } of all.find((one) => one.generation === generation)?.shards ??
      []) {
      const reached = perShard[shard]?.height ?? 0
      if (reached < (height ?? 0))
        return `the copies of ${describeShard(shard, generation)} lead to height ${reached}, and ${height} was committed`
    }
  }
  // A successor that lacks copies of one shard is left out of the audit, with all its shards.
  const unseen = all.find(
    ({ generation, shards }) =>
      generation > required.generation &&
      !ran.some((one) => one.generation === generation) &&
      shards.some(({ height }) => (height ?? 0) > 0),
  )
  if (unseen !== undefined)
    return `generation ${unseen.generation} has committed blocks, and its inherited state was not compared: ${explainTooFewCopies(unseen)}`
  // Elsewhere a shard may still wait for its state, but not in the generation that has to be seen.
  const stateless = own.cut?.perShard.find((one) => one.kind === 'notChecked')
  const isKnown = report.gaps.some(
    ({ generation, isCut }) => isCut && generation === own.generation,
  )
  if (stateless === undefined || isKnown) return null
  return `${describeShard(stateless.shard, own.generation)}: ${stateless.reason}`
}

function summarizeShards(
  { generation, shards }: CopiedGeneration,
  report: AuditReport | null,
): AuditFact[] {
  const own = report?.generations.find((one) => one.generation === generation)
  return shards.map((copies) => {
    const checked = own?.perShard[copies.shard]
    const parts = [
      checked === undefined ? 'not checked' : describeChecked(checked),
      ...(copies.missing.length === 0 ? [] : [describeMissing(copies)]),
    ]
    const name = `shard ${copies.shard} of generation ${generation}`
    return { name, value: parts.join('; '), about: 'generation' }
  })
}

function describeChecked({ validators, replayedFrom, blocks }: ShardReport): string {
  const { epoch, height } = replayedFrom
  const start = epoch === 0 ? 'the first state' : `the snapshot of epoch ${epoch}`
  const replayed = blocks === 0 ? 'no block' : `heights ${height + 1} to ${height + blocks}`
  const read = formatValidators(validators.map(({ id }) => seatName(id)))
  return `${read} read, ${replayed} replayed from ${start}`
}

function describeMissing({ missing }: CopiedShard): string {
  const groups = [
    ...Map.groupBy(
      missing.toSorted(([a], [b]) => compareNames(a, b)),
      ([, why]) => why,
    ),
  ]
  const each = groups.map(([why, some]) => `${formatValidators(some.map(([one]) => one))} (${why})`)
  return `not read: ${each.join(', ')}`
}

function formatValidators(validators: readonly string[]): string {
  const noun = validators.length === 1 ? 'validator' : 'validators'
  return `${noun} ${validators.toSorted(compareNames).join(', ')}`
}
