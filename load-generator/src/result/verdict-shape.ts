import { z } from 'zod'

/**
 * Schema of one criterion of a verdict: its expected and measured value, and whether it was met.
 */
export const Criterion = z.strictObject({
  name: z.string().describe('One of the criteria that docs/explanation/measurement.md lists.'),
  expected: z.string().describe('The criterion, in words.'),
  measured: z.string().describe('The observed value, in words.'),
  outcome: z
    .enum(['met', 'missed', 'unknown'])
    .describe('Unknown: it was not, or could not be, measured.'),
  codes: z.array(z.string()).optional().describe('The codes of its findings, the gravest first.'),
})
export type CriterionOutcome = z.infer<typeof Criterion>

/**
 * The kinds of verdict. `passed` and `failed` judge the testnet; the others say why the run could
 * not judge it.
 */
export const verdictKinds = [
  'passed',
  'failed',
  'invalid',
  'notSteady',
  'generatorLimited',
  'clockJumped',
  'aborted',
  'undecided',
  'overloaded',
] as const

/** The meaning of each kind of verdict, for the schema and the docs. */
export const VERDICT_MEANINGS: Readonly<Record<(typeof verdictKinds)[number], string>> = {
  passed: 'every criterion that was checked is met.',
  failed: 'the chain was seen to miss one.',
  invalid: 'the run did not take place as specified; see deviations.',
  notSteady:
    'the backlog keeps growing, a limit would not hold, or the figures drift under steady: true.',
  generatorLimited: 'the load generator fell behind, or was suspended.',
  clockJumped: 'the machine slept or its clock was set during the run.',
  aborted: 'it was interrupted, its budget was used up, or it could not follow a resharding.',
  undecided: 'what was not observed could hide a failure, or the run was too short.',
  overloaded: 'less than 80 % of what was offered committed.',
}

const Quote = z.strictObject({
  validators: z.array(z.string()).describe('Those whose logs have such a line.'),
  file: z
    .string()
    .describe('The log of the first of them, below the folder of the report, or in its pod.'),
  line: z.int().min(1),
  text: z.string(),
})
/** A line of a validator's log that explains a failure. */
export type Quote = z.infer<typeof Quote>

/** Whether a run passed, the reasons if it did not, and the outcome of each criterion. */
export const Verdict = z.strictObject({
  kind: z
    .enum(verdictKinds)
    .describe(verdictKinds.map((kind) => `${kind}: ${VERDICT_MEANINGS[kind]}`).join(' ')),
  reasons: z
    .array(z.string())
    .describe('Why the verdict is what it is, and what happened to the testnet meanwhile.'),
  notes: z
    .array(z.string())
    .describe('Caveats for a reader of the figures. Notes did not decide the verdict.'),
  criteria: z.array(Criterion),
  quotes: z
    .array(Quote)
    .optional()
    .describe('For validators that are stuck or gone: the first new error after their last block.'),
})
export type Verdict = z.infer<typeof Verdict>

/**
 * Formats a verdict's reasons and then its notes as one paragraph, for a status message or a log.
 */
export function formatVerdictMessage(
  verdict: { readonly kind: string } & Pick<Verdict, 'reasons' | 'notes'>,
): string {
  const { kind, reasons, notes } = verdict
  const first = kind === 'passed' ? ['Every criterion that was checked is met'] : []
  const sentences = [...first, ...reasons, ...notes.map((note) => `Note: ${note}`)]
  return sentences.map((sentence) => sentence.replace(/\.?$/, '.')).join(' ')
}

/** Describes a log quote's source, such as `logs/validator-3.log:220, and alike at validator 2`. */
export function describeQuoteSource({ validators, file, line }: Quote): string {
  const others = validators.slice(1)
  const alike = `, and alike at ${others.length === 1 ? 'validator' : 'validators'} ${others.join(', ')}`
  return `${file}:${line}${others.length === 0 ? '' : alike}`
}
