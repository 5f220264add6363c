import { formatCount } from '../result/number-text.ts'
import type { CriterionOutcome, Verdict } from '../result/verdict-shape.ts'

type Effect = readonly [verdict: Verdict['kind'], outcome: CriterionOutcome['outcome']]

/**
 * The gravities of findings, the gravest first, each with the verdict that it gives and the outcome
 * of its criterion.
 */
export const GRAVITIES = {
  failed: ['failed', 'missed'],
  /** A failure that may follow from another, and is told after it. */
  aftermath: ['failed', 'missed'],
  invalid: ['invalid', 'missed'],
  aborted: ['aborted', 'unknown'],
  clockJumped: ['clockJumped', 'missed'],
  suspended: ['generatorLimited', 'missed'],
  /** What was not seen or measured could hide a failure. */
  unobserved: ['undecided', 'unknown'],
  generatorLimited: ['generatorLimited', 'missed'],
  overloaded: ['overloaded', 'missed'],
  /** The chain left the generator no room to send. */
  heldBack: ['notSteady', 'missed'],
  notSteady: ['notSteady', 'missed'],
  /** The run was too short, or too small, to tell. */
  undecided: ['undecided', 'unknown'],
  unchecked: ['passed', 'unknown'],
  note: ['passed', 'met'],
} as const satisfies Record<string, Effect>

export type Gravity = keyof typeof GRAVITIES

/** Something that a criterion has found in a run. Only its gravity decides. */
export interface Finding {
  /** Names what was found, among the findings of its criterion. */
  readonly code: string
  readonly gravity: Gravity
  /** Writes its sentences, once the verdict is decided. */
  readonly word: () => string | readonly string[]
}

/** The findings of a criterion, with its expected and its measured value for the tables. */
export interface Judgement {
  readonly expected: string
  readonly measured: string
  readonly findings: readonly Finding[]
}

/** Returns a list with one finding if the condition holds, and else an empty one. */
export function findIf(
  condition: boolean,
  gravity: Gravity,
  code: string,
  word: Finding['word'] = () => [],
): readonly Finding[] {
  return condition ? [{ code, gravity, word }] : []
}

const ORDER = Object.keys(GRAVITIES)

/** Sorts findings, the gravest first. */
export function sortByGravity(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((a, b) => ORDER.indexOf(a.gravity) - ORDER.indexOf(b.gravity))
}

/** Whether a finding means that rate and latency do not describe a chain that carried its load. */
export function spoilsFigures({ gravity }: Finding): boolean {
  return ORDER.slice(ORDER.indexOf('invalid'), ORDER.indexOf('notSteady')).includes(gravity)
}

const SENTENCES_SHOWN_MAX = 3

/**
 * Shortens a list of more than four sentences to its first three and `There are N more <others>`.
 */
export function truncateSentences(sentences: readonly string[], others: string): readonly string[] {
  const more = sentences.length - SENTENCES_SHOWN_MAX
  if (more <= 1) return sentences
  return [
    ...sentences.slice(0, SENTENCES_SHOWN_MAX),
    `There are ${formatCount(more)} more ${others}`,
  ]
}
