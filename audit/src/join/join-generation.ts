/** Joins the pieces of one generation, with the checks that need all of its shards. */
import { must } from '@shardnet/protocol/primitives'
import {
  checkDrainSettled,
  type DrainOutcome,
  explainRefusal,
  explainUnknownInheritance,
  findDrainOutcome,
} from '../checks/drain-outcome.ts'
import { findIncompleteChecks } from '../checks/gaps.ts'
import type { FindingLog } from '../findings/finding-log.ts'
import type { GenerationPiece, ShardEnd } from '../findings/piece-report.ts'
import type { CutReport, Gap, GenerationReport, ShardCut } from '../findings/report.ts'
import { checkImportedHeaders } from './imported-headers.ts'
import { checkCallsUnderWay, checkSupply } from './totals.ts'

/** The result of one generation's audit. */
export interface JoinedGeneration {
  readonly report: GenerationReport
  readonly gaps: readonly Gap[]
  readonly outcome: DrainOutcome
}

/**
 * A generation has run only if the pieces together have replayed every one of its shards.
 * @param predecessor the outcome of its predecessor's drain; null if that is not in the audit.
 */
export function joinGeneration(
  pieces: readonly GenerationPiece[],
  predecessor: DrainOutcome | null,
  findings: FindingLog,
): JoinedGeneration {
  const own = must(pieces[0], 'a piece has named the generation')
  const { generation, networkId, shards } = own
  const ends = pieces.flatMap((one) => one.ends)
  const refusal = predecessor && explainRefusal(predecessor, own)
  if (refusal !== null && ends.length > 0)
    findings.add({ code: 'successorUndecided', shard: 0, message: `it runs, but ${refusal}` })
  if (ends.length !== shards || ends.some(({ report }, shard) => report.shard !== shard))
    return reportWithoutReplay(pieces, ends)
  const uncompared = checkImportedHeaders(ends, own.isRunning, findings)
  const supply = checkSupply(ends, own, findings)
  const report: GenerationReport = {
    generation,
    networkId,
    shards,
    state: 'ran',
    perShard: ends.map((end) => end.report),
    supply,
    callsUnderWay: supply.holds === true ? checkCallsUnderWay(ends, findings) : null,
    cut: own.predecessor === null ? null : judgeCut(listCuts(ends, predecessor, own), findings),
  }
  const outcome = findDrainOutcome(ends, shards)
  checkDrainSettled(ends, outcome, findings)
  const gaps = uncompared.map((reason) => ({ generation, isCut: false, reason }))
  return { report, gaps: [...findIncompleteChecks(report, ends), ...gaps], outcome }
}

/** A piece's comparison counts only if all of the predecessor confirms the state that it used. */
function listCuts(
  ends: readonly ShardEnd[],
  predecessor: DrainOutcome | null,
  own: GenerationPiece,
): ShardCut[] {
  return ends.map(({ cut }, shard) => {
    const reason = predecessor && explainUnknownInheritance(predecessor, own, shard)
    return reason === null ? must(cut, 'a successor’s cut') : { kind: 'notChecked', shard, reason }
  })
}

function judgeCut(perShard: readonly ShardCut[], findings: FindingLog): CutReport {
  if (findings.hasAny(['predecessorWrong', 'successorUndecided', 'attemptWrong', 'cutWrong']))
    return { verdict: 'failed', perShard }
  const isCompared = perShard.every(({ kind }) => kind === 'compared')
  return { verdict: isCompared ? 'passed' : 'notChecked', perShard }
}

function reportWithoutReplay(
  pieces: readonly GenerationPiece[],
  ends: readonly ShardEnd[],
): JoinedGeneration {
  const { generation, networkId, shards, ...own } = must(pieces[0], 'a piece')
  const state = pieces.every((one) => one.state === 'standby') ? 'standby' : 'absent'
  const reason =
    state === 'standby'
      ? 'no validator has inherited the predecessor’s state'
      : 'no folder was given'
  const cuts = Array.from({ length: shards }, (_, shard): ShardCut => {
    return { kind: 'notChecked', shard, reason }
  })
  const cut = own.predecessor === null ? null : ({ verdict: 'notChecked', perShard: cuts } as const)
  const supply = { genesis: own.supply, balances: '0', escrows: '0', inFlight: '0', holds: null }
  const lacking = explainLackingShard(pieces, ends)
  const lost = `generation ${generation} has served, and no folder of it has a state`
  const gap = { generation, isCut: false, reason: lacking ?? lost }
  const identity = { generation, networkId, shards }
  return {
    report: { ...identity, state, perShard: [], supply, callsUnderWay: null, cut },
    gaps: lacking !== null || own.hasServed ? [gap] : [],
    outcome: { kind: 'unknown', reason: lacking ?? 'no folder of the predecessor has a state' },
  }
}

/** Names a shard without a replay, in a generation that may have run; null if none has. */
function explainLackingShard(
  pieces: readonly GenerationPiece[],
  ends: readonly ShardEnd[],
): string | null {
  const { generation } = must(pieces[0], 'a piece')
  const [lost] = pieces.flatMap(({ lostShard }) => lostShard ?? [])
  if (lost !== undefined) return `no folder of shard ${lost} of generation ${generation} is left`
  if (ends.length === 0) return null
  const first = ends.findIndex(({ report }, shard) => report.shard !== shard)
  return `shard ${first < 0 ? ends.length : first} of generation ${generation} was not replayed`
}
