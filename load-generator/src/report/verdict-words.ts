import type { Verdict } from '../result/verdict-shape.ts'

/** The display name of each kind of verdict. */
export const VERDICT_WORDS: Readonly<Record<Verdict['kind'], string>> = {
  passed: 'Passed',
  failed: 'Failed',
  invalid: 'Invalid',
  notSteady: 'Not steady',
  generatorLimited: 'Generator limited',
  clockJumped: 'Clock jumped',
  aborted: 'Aborted',
  undecided: 'Undecided',
  overloaded: 'Overloaded',
}

/** The CSS class that colours a verdict. */
export function verdictClass(kind: Verdict['kind']): 'met' | 'missed' | 'unknown' {
  if (kind === 'passed') return 'met'
  return kind === 'failed' ? 'missed' : 'unknown'
}
