/**
 * The audit checks the safety of a testnet from its validators' files. That all validators agree
 * proves little, since they run the same code and would share a bug. So the audit reads their logs
 * and snapshots with its own readers, and executes the blocks with its own ledger. It must import
 * nothing of `protocol/src/ledger` or `node/src/host`, which `npm run check` enforces. It does
 * share other code with the validator, such as the decoders of records and the EVM's engine.
 *
 * `auditTestnet` (`audit-files.ts`) takes the folders of stopped validators, and `auditRunning`
 * (`running.ts`) first copies those of running ones. The command and the chaos tests call them. The
 * operator splits the work into pieces, each with some of the shards (`auditRunningPiece`).
 *
 * This file audits one piece. It goes through the generations, oldest first, gives each the outcome
 * of its predecessor, and compares their geneses. For one generation, `audit-generation.ts` reads
 * the folders (`read/`, with the formats of `formats/`) and applies the rules of `checks/`;
 * `audit-shard.ts` chooses the state from which a shard is executed again (`replay/`). `join/` then
 * makes the report from all pieces, with the rules that cross them.
 *
 * A rule that validators broke is reported as a finding (`findings/`), and not thrown. A report may
 * also have gaps, which name checks that were not made in full. An audit passes only without
 * either, and `outcome/` words that verdict.
 */
import { mustHold } from '@shardnet/protocol/primitives'
import type { BlockHeader } from '@shardnet/protocol/wire'
import { auditGeneration, type AuditedGeneration, type Generation } from './audit-generation.ts'
import { createUnknownInheritance, type Inheritance } from './checks/cut-check.ts'
import { EvmSample } from './replay/evm-sample.ts'
import { FindingLog } from './findings/finding-log.ts'
import { computeOriginState } from './checks/origin.ts'
import {
  countPieces,
  type GenerationPiece,
  type Piece,
  type PieceReport,
} from './findings/piece-report.ts'
import type { ExecutedDecision } from './findings/report.ts'
import type { ExecutedTransaction, ReplayHooks } from './replay/replay.ts'
import { createAuditVerifier, type TransactionVerifier } from './checks/signature-check.ts'

/**
 * Options of an audit: the signature verifier, and callbacks from the replay. These are called
 * generation by generation and shard by shard, in the order of execution.
 */
export interface AuditOptions {
  /** Verifies transaction signatures. By default the audit's own verifier checks all of them. */
  readonly verifier?: TransactionVerifier
  /**
   * The time for executing Ethereum blocks again with ethereumjs, by default 10 seconds. If it does
   * not suffice, a sample of the whole run is executed. With Infinity all blocks are.
   */
  readonly evmBudgetMs?: number
  /** Called for each transaction that the replay executes. */
  readonly onExecuted?: (executed: ExecutedTransaction, generation: number) => void
  /** Called for each decision on a deal, after the transactions of its block. */
  readonly onDecided?: (decided: ExecutedDecision, generation: number) => void
  /** Called for each block, after its transactions and decisions. */
  readonly onBlock?: (header: BlockHeader, generation: number) => void
}

/** The part of a testnet that a piece audits. */
export interface PieceScope {
  readonly piece: Piece
  /**
   * The time at which the check was ordered, in milliseconds since 1970. Pieces copy running
   * validators at different moments after it. So an import from a source's later block is compared
   * with it only if its copies reach that block. By default the copies must reach all imports.
   */
  readonly orderedMs?: number | undefined
}

type Audited = AuditedGeneration & Generation & { readonly findings: FindingLog }

/**
 * Audits one piece of the generations of a testnet, oldest first. Whatever is wrong with the data
 * is a finding; it throws only for a bug in the audit.
 */
export async function auditGenerationHistory(
  generations: readonly Generation[],
  options: AuditOptions & PieceScope,
): Promise<PieceReport> {
  const { piece, orderedMs = Infinity } = options
  const verifier = options.verifier ?? createAuditVerifier(Infinity, piece.count)
  const history: Audited[] = []
  const evmSample = new EvmSample(options.evmBudgetMs)
  for (const [place, next] of generations.entries()) {
    const { committees, reconfigureEveryMs = 0 } = next.facts
    const most = countPieces([{ shards: committees.length, hasMoves: reconfigureEveryMs > 0 }])
    mustHold(most % piece.count === 0, 'a piece has whole shards, with all their evidence')
    const findings = new FindingLog(next.faulty)
    const audited = await auditGeneration(next, {
      piece,
      untilMs: orderedMs,
      findings,
      verifier,
      evmSample: evmSample.part(place, generations.length),
      hooks: createReplayHooks(options, next.generation),
      predecessor: findInheritance(next, history, findings),
      isNewest: next === generations.at(-1),
    })
    history.push({ ...next, ...audited, findings })
  }
  const signatures = { by: verifier.name, all: verifier.checksAll }
  return { piece, generations: history.map(summarizeGeneration), signatures }
}

function summarizeGeneration(audited: Audited): GenerationPiece {
  const { generation, facts, faulty, state, lostShard, ends } = audited
  const { findings, leftOut } = audited.findings.sorted()
  return {
    generation,
    networkId: facts.networkId,
    predecessor: facts.predecessor,
    hasOrigin: facts.origin !== undefined,
    shards: facts.committees.length,
    supply: String(facts.supply),
    faulty,
    hasServed: audited.hasServed ?? false,
    isRunning: audited.runningHeights !== undefined,
    state,
    lostShard,
    ends,
    findings,
    findingsLeftOut: leftOut,
    checked: audited.findings.checked,
  }
}

function createReplayHooks(
  { onExecuted, onDecided, onBlock }: AuditOptions,
  generation: number,
): ReplayHooks {
  return {
    onExecuted: (executed) => onExecuted?.(executed, generation),
    onDecided: (decided) => onDecided?.(decided, generation),
    onBlock: (header) => onBlock?.(header, generation),
  }
}

/**
 * Finds what the predecessor that a genesis names has left. Only the oldest generation may lack
 * a predecessor.
 */
function findInheritance(
  { facts, lostGenesis }: Generation,
  earlier: readonly Audited[],
  findings: FindingLog,
): Inheritance {
  if (facts.origin !== undefined) return computeOriginState(facts, facts.origin, findings)
  const report = (message: string) => findings.add({ code: 'predecessorWrong', shard: 0, message })
  const named = earlier.find((one) => one.facts.networkId === facts.predecessor)
  if (named === undefined && lostGenesis !== undefined)
    return createUnknownInheritance(`the predecessor's ${lostGenesis} is missing`)
  const oldest = earlier[0]?.facts
  const isSibling = facts.predecessor !== null && facts.predecessor === oldest?.predecessor
  if (named === undefined && oldest !== undefined && !isSibling) {
    const given = earlier.map((one) => one.facts.networkId).join(', ')
    report(
      `its genesis names the predecessor ${facts.predecessor ?? 'no predecessor'}, but the ` +
        `earlier generations are ${given}`,
    )
  }
  if (named === undefined) return createUnknownInheritance("the predecessor's files were not given")
  for (const [field, own] of Object.entries(facts.funding)) {
    const theirs = named.facts.funding[field]
    if (own !== theirs)
      report(`its genesis has the ${field} ${own}, but its predecessor's has ${theirs}`)
  }
  return named.inheritance
}
