import { judgeRunningPieces, type RunningPiece } from '@shardnet/audit/pieces'
import { LoadResult } from '@shardnet/load-generator'
import { z } from 'zod'

/**
 * The schema of the outcome that a safety check's pod prints for the operator: the audit's
 * `RunningOutcome`.
 */
export const SafetyOutcome = LoadResult.shape.safety.extend({
  uncomparedCuts: z.array(z.int()).optional(),
})
export type SafetyOutcome = z.infer<typeof SafetyOutcome>

/** The outcome of a safety check that gave no answer; `reason` completes "not checked: …". */
export function notCheckedOutcome(reason: string): SafetyOutcome {
  return { kind: 'notChecked', findings: [], facts: [], reason }
}

/** The fields that a printed document must have to be taken for a piece. */
const Outline = z.object({ piece: z.object({ index: z.int() }), copied: z.array(z.unknown()) })

/**
 * The schema of what a pod prints if the check has other pieces too. The format's number changes
 * with `RunningPiece`, since an operator may be replaced while its Job runs.
 */
const PrintedPiece = z.object({
  format: z.literal(2),
  piece: z.custom<RunningPiece>((one) => Outline.safeParse(one).success),
})

/** The document that a pod prints for its piece. The only piece of a check is judged at once. */
export function printPiece(piece: RunningPiece): SafetyOutcome | z.infer<typeof PrintedPiece> {
  return piece.piece.count === 1 ? judgeRunningPieces([piece]) : { format: 2, piece }
}

/**
 * Makes the outcome of a safety check from the documents that its pods have printed. It is the
 * check's last step, for what crosses pieces. Without every piece it cannot pass, but the findings
 * of the others fail it. Pure.
 * @param printed by the pod's index; undefined where there is no log.
 * @param failure the reason why the Job has failed, if it has.
 */
export function judgePrintedPieces(
  printed: readonly unknown[],
  failure: string | null,
): SafetyOutcome {
  const outcomes = printed.map((one) => SafetyOutcome.safeParse(one).data)
  if (printed.length === 1 && outcomes[0] !== undefined) return outcomes[0]
  const pieces = printed.map((one) => PrintedPiece.safeParse(one).data?.piece)
  const present = pieces.filter((one) => one !== undefined)
  const joined = present.length === 0 ? notCheckedOutcome('') : judgeRunningPieces(present)
  const lacking = pieces.indexOf(undefined)
  if (lacking < 0 || joined.kind === 'failed') return joined
  const pod = printed.length === 1 ? 'its pod' : `its pod ${lacking}`
  const lost =
    printed[lacking] === undefined
      ? `${pod} was removed before its log was read`
      : `${pod} exited without a complete outcome in its log`
  return { ...notCheckedOutcome(outcomes[lacking]?.reason ?? failure ?? lost), facts: joined.facts }
}
