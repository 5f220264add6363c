import type { Ledger } from '../ledger/ledger.ts'
import { computeSlotRange } from '../wire/committee.ts'
import { isInLastDrainRound } from '../wire/drain.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import { resolveSnapshotPieceBytes, type PieceContext } from './context.ts'
import type { CopyAnswer, CopyRequest, PageRequest } from './copy-message.ts'

/** The state from which an old validator answers a standby. It keeps nothing for any of them. */
export interface CopySource extends Pick<PieceContext, 'pieceBytes'> {
  readonly ledger: Ledger
  /** The link with which the validator's newest epoch began; null in epoch 0. */
  readonly link: EpochLink | null
}

/** Answers a standby from the running ledger. The cost is that of one page at most. */
export function answerCopyRequest(
  request: CopyRequest,
  successor: string,
  source: CopySource,
): CopyAnswer {
  if (request.kind === 'page') return readPage(request, source)
  const link = findFinalLink(successor, source)
  return link === null ? { kind: 'none' } : { kind: 'link', link }
}

/** Whether a request should wait no longer, because the shard has what the successor ends with. */
export function isCopyRequestDue(
  request: CopyRequest,
  successor: string,
  source: CopySource,
): boolean {
  if (request.kind === 'link') return findFinalLink(successor, source) !== null
  return isDrainedFor(successor, source.ledger) && source.ledger.roots.state !== request.state
}

function isDrainedFor(successor: string, { roots: { drain }, parameters }: Ledger): boolean {
  return isInLastDrainRound(drain, parameters.shard) && drain.successor === successor
}

/** The link that shows the last round of the present attempt; a cancelled one may have left one. */
function findFinalLink(successor: string, { ledger, link }: CopySource): EpochLink | null {
  const shown = link?.header.executed.roots.drain
  if (!isDrainedFor(successor, ledger)) return null
  if (!isInLastDrainRound(shown, ledger.parameters.shard)) return null
  return shown.attempt === ledger.roots.drain?.attempt ? link : null
}

function readPage({ slots, fromHeight, cursor }: PageRequest, source: CopySource): CopyAnswer {
  const { ledger } = source
  const { height, roots, parameters } = ledger
  const own = computeSlotRange(parameters.shard, parameters.shards)
  if (slots.first < own.first || slots.end > own.end) return { kind: 'none' }
  if (slots.first >= slots.end) return { kind: 'none' }
  // mutant: omitted-block
  const blocks = fromHeight === 0 ? Infinity : height - fromHeight + 1
  const pageBytes = resolveSnapshotPieceBytes({ ...source, parameters })
  return {
    kind: 'page',
    shard: parameters.shard,
    height,
    state: roots.state,
    outerNodes: ledger.listOuterNodes(slots),
    ...ledger.readChangedRows({ slots, blocks, cursor, pageBytes }),
  }
}
