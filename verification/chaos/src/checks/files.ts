/**
 * Compares what the client was told with the files of a stopped testnet. The audit replays the
 * validators' files, and reports the transactions that it executes. `history.ts` then demands that
 * a transaction which the client recorded as durable or effective took effect exactly once, with
 * the reported result and height. One that was reported at a pruned height is only checked for a
 * second effect. A scenario first waits for its load to finish, so money in flight or in escrow is
 * a violation too.
 *
 * `cells.ts` needs no files: it checks that the client's history of each cell is linearizable, with
 * the search of `linearizability.ts` and the model of `register-model.ts`. `Workload.verify` calls
 * both checks.
 */

import {
  auditTestnet,
  describeFinding,
  describeReplayStart,
  type AuditReport,
} from '@shardnet/audit'
import { hexOf } from '@shardnet/protocol/primitives'
import type { TestnetStatus } from '@shardnet/operator/local'
import type { Seat } from '@shardnet/protocol/wire'
import type { CheckedFigures } from '../result.ts'
import {
  checkableEntries,
  checkHistory,
  type FoundExecution,
  type HistoryEntry,
} from './history.ts'
import { idOf } from '../workload/signer.ts'

/** The outcome of comparing a client's history with the files of a stopped testnet. */
export interface FileVerdict extends Pick<CheckedFigures, 'pruned'> {
  readonly violations: readonly string[]
  readonly foundInFiles: number
  readonly blocks: number
  readonly validatorsRead: number
}

/**
 * Replays every honest validator's files with the audit package, and compares the client's history
 * with them.
 * @throws {ConfigError} if the genesis or the accounts are unusable.
 */
export async function verifyFiles(
  { genesisFile, accountsFile, validators }: TestnetStatus,
  entries: readonly HistoryEntry[],
  faulty: readonly Seat[],
): Promise<FileVerdict> {
  if (genesisFile === null || accountsFile === null)
    return { violations: ['there is no genesis'], foundInFiles: 0, blocks: 0, validatorsRead: 0 }
  const ids = new Set(entries.map(({ id }) => id))
  const found = new Map<string, FoundExecution[]>()
  const report = await auditTestnet({
    genesisFile,
    accountsFile,
    faulty,
    validators: validators.map(({ shard, validator, dataDirectory }) => {
      return { shard, validator, dataDirectory }
    }),
    onExecuted: ({ shard, height, transaction, result, read }) => {
      const id = idOf(transaction)
      if (!ids.has(id)) return
      const executions = found.get(id) ?? []
      executions.push({ shard, height, result, read: read === null ? null : hexOf(read) })
      found.set(id, executions)
    },
  })
  const starts = report.perShard.map((shard) => shard.replayedFrom)
  const checkable = checkableEntries(entries, found, starts)
  const replayedFrom = describeReplayStart(report)
  const transactions = entries.length - checkable.length
  return {
    ...(replayedFrom === null ? {} : { pruned: { replayedFrom, transactions } }),
    violations: [...auditProblems(report), ...checkHistory(checkable, found, ownHeights(report))],
    foundInFiles: found.size,
    blocks: report.checked.blocks,
    validatorsRead: report.checked.folders,
  }
}

/** Without validators that were stopped in a move, before they had a state. */
function ownHeights({ perShard, checked }: AuditReport) {
  return perShard.flatMap(({ shard, validators }) =>
    validators
      .filter(({ height }) => height > 0 || checked.configurations === 0)
      .map(({ validator, height }) => ({ shard, validator, height })),
  )
}

/**
 * Findings of the safety check, plus money that is still in flight or in escrow on an idle network.
 */
export function auditProblems(report: AuditReport): readonly string[] {
  const problems = [
    ...report.findings.map(describeFinding),
    ...report.gaps.map(({ reason }) => reason),
  ]
  if (!report.supply.holds) problems.push(`supply is broken: ${JSON.stringify(report.supply)}`)
  if (report.supply.inFlight !== '0')
    problems.push(`${report.supply.inFlight} are still in flight between the shards`)
  if (report.supply.escrows !== '0') problems.push(`${report.supply.escrows} are still in escrows`)
  return problems
}
