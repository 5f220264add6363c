/**
 * The program of the Indexed Job with which the hub checks a testnet's safety after a load or a
 * resharding (`hub/loads/safety-jobs.ts`). Each pod checks one piece, which is usually one shard.
 * Its configuration and the paths of its mounts are in `safety-pod.ts`. `check-mounted.ts` loads
 * the genesis and addresses of the mounted generations, and has the audit copy and check the files
 * of the running validators, with tokens that can only read their data.
 *
 * It prints its findings for people, and its piece in the form of `safety-outcome.ts` for the hub,
 * which reads the logs of all pods and joins them. It exits with 0 whatever it has found: another
 * exit code says that it did not finish.
 */
import { judgeRunningPieces, type RunningPiece } from '@shardnet/audit/pieces'
import { encodeResultLines } from '@shardnet/load-generator/pod'
import { parseJson, parseWithSchema } from '@shardnet/node/config'
import { z } from 'zod'
import { checkMountedPiece } from './check-mounted.ts'
import { notCheckedOutcome, printPiece, type SafetyOutcome } from './safety-outcome.ts'
import { SafetyPod } from './safety-pod.ts'

const VARIABLE = 'SHARDNET_SAFETY'
const INDEX_VARIABLE = 'JOB_COMPLETION_INDEX'

function describeOutcome({ kind, reason, facts, findings }: SafetyOutcome): string[] {
  return [
    `safety check: ${kind}${reason === undefined ? '' : `: ${reason}`}`,
    ...facts.map(({ name, value }) => `  ${name}: ${value}`),
    ...findings.map((finding) => `  ${JSON.stringify(finding)}`),
  ]
}

/** One of several pieces can only fail a check. The LoadTest or the Testnet has the verdict. */
function describePiece(piece: RunningPiece): string[] {
  const outcome = judgeRunningPieces([piece])
  const { index, count } = piece.piece
  if (count === 1 || outcome.kind === 'failed' || piece.report === null)
    return describeOutcome(count === 1 ? outcome : { ...outcome, facts: [] })
  return [`safety check: no finding in piece ${index}; the operator joins all ${count} pieces`]
}

// The first process of a container gets no default handler.
process.once('SIGTERM', () => process.exit(143))
try {
  const pod = parseWithSchema(VARIABLE, SafetyPod, parseJson(VARIABLE, process.env[VARIABLE] ?? ''))
  const Index = z.coerce.number().int().min(0).lt(pod.pieces)
  const index = parseWithSchema(INDEX_VARIABLE, Index, process.env[INDEX_VARIABLE])
  const piece = await checkMountedPiece(pod, index)
  const gone = notCheckedOutcome(`generation ${pod.serving} of the testnet is gone`)
  const lines = [
    ...(piece === null ? describeOutcome(gone) : describePiece(piece)),
    ...encodeResultLines(JSON.stringify(piece === null ? gone : printPiece(piece))),
  ]
  process.stdout.write(`${lines.join('\n')}\n`)
} catch (error) {
  process.stderr.write(`${String(error)}\n`)
  process.exitCode = 1
}
