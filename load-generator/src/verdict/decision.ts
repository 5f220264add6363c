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
 * @param excused the run with every excuse that it may have, if its outages are not known.
 */
export function decideVerdict(run: JudgedRun, excused: JudgedRun | null): Verdict {
  const judged = CRITERIA.filter(({ applies }) => applies?.(run) ?? true).map((criterion) => {
    const judgement = criterion.judge(run)
    const findings = excused && keepCertain(judgement, criterion.judge(excused))
    return { ...criterion, ...judgement, ...(findings && { findings }) }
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

const STAKE_DOUBT =
  'The validators that were away may have had a third of the stake, which this chain does not tell. If all have the same stake, set program.tolerates to third or minority'

/**
 * Keeps of a criterion's findings what holds both without excuses and with all that are possible.
 * One that depends on them leaves the run undecided.
 */
function keepCertain({ findings }: Judgement, excused: Judgement): readonly Finding[] {
  const decides = ({ gravity }: Finding) => GRAVITIES[gravity][0] !== 'passed'
  const [gravest] = sortByGravity(findings.filter(decides))
  if (gravest === undefined) return findings
  const certain = excused.findings.filter(decides)
  const isCertain = certain.some(({ gravity }) => gravity === gravest.gravity)
  const word = () => [...findings.filter(decides).flatMap((each) => each.word()), STAKE_DOUBT]
  return [
    ...findIf(!isCertain, 'undecided', 'unknownStakes', word),
    ...certain,
    ...findings.filter((each) => !decides(each)),
  ]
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
