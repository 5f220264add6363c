import type { CriterionOutcome, Verdict } from '../result/verdict-shape.ts'
import {
  type Finding,
  findIf,
  GRAVITIES,
  type Judgement,
  sortByGravity,
  spoilsFigures,
} from './finding.ts'
import type { JudgedRun } from './judged-run.ts'
import { describeEvents, listRunNotes } from './notes.ts'
import { CRITERIA } from './table.ts'

/**
 * Decides the verdict of a run. Each criterion that applies returns its findings, and the gravest
 * decides. The findings that give the same verdict become its reasons, and the others its notes.
 */
export function decideVerdict(run: JudgedRun): Verdict {
  const judged = CRITERIA.filter(({ applies }) => applies?.(run) ?? true).map((criterion) => {
    return { ...criterion, ...criterion.judge(run) }
  })
  const areFiguresSpoilt = judged.some(({ findings }) => findings.some(spoilsFigures))
  const criteria = judged.map((each) =>
    each.isLimit && areFiguresSpoilt ? { ...each, ...leaveUnjudged(each) } : each,
  )
  const findings = sortByGravity(criteria.flatMap((each) => each.findings))
  const [kind] = GRAVITIES[findings[0]?.gravity ?? 'note']
  const isReason = ({ gravity }: Finding) => kind !== 'passed' && GRAVITIES[gravity][0] === kind
  const word = (some: readonly Finding[]) => some.flatMap((finding) => finding.word())
  const reasons = new Set([...word(findings.filter(isReason)), ...describeEvents(run)])
  const notes = new Set([...word(findings.filter((each) => !isReason(each))), ...listRunNotes(run)])
  return {
    kind,
    reasons: [...reasons],
    notes: [...notes.difference(reasons)],
    criteria: criteria.map(toOutcome),
  }
}

function leaveUnjudged({ expected, measured }: Judgement): Judgement {
  const findings = findIf(true, 'unchecked', 'notJudged')
  return { expected, measured: `${measured} (not judged)`, findings }
}

function toOutcome(judged: Judgement & { readonly name: string }): CriterionOutcome {
  const { name, expected, measured } = judged
  const findings = sortByGravity(judged.findings)
  const [, outcome] = GRAVITIES[findings[0]?.gravity ?? 'note']
  const codes = [...new Set(findings.map(({ code }) => code))]
  return { name, expected, measured, outcome, ...(codes.length > 0 && { codes }) }
}
