import { readFile } from 'node:fs/promises'
import { accountsOfShard, loadAccountTable } from '@shardnet/node/accounts'
import { balanceOf, committeesOf, networkIdOf, parseGenesis } from '@shardnet/node/genesis'
import { auditNetwork, type AuditOptions } from './audit.ts'
import type { ValidatorFolder } from './folder.ts'
import type { AuditReport } from './report.ts'

export { auditNetwork, type AuditOptions, type FaultyValidator } from './audit.ts'
export type { ValidatorFolder } from './folder.ts'
export type { ExecutedTransaction } from './replay.ts'
export type { ExecutedDecision } from './replay-deals.ts'
export type { NetworkFacts } from './network.ts'
export {
  describeFinding,
  describeReplayStart,
  summaryOf,
  type AuditReport,
  type Finding,
  type FindingCode,
  type SafetySummary,
  type ShardReport,
} from './report.ts'
export {
  describeBroken,
  VoteRuleChecker,
  VOTE_RULES,
  type EpochBase,
  type Lineage,
  type RuleRecord,
} from './vote-rules.ts'
export { messageLeafOf } from './message-tree.ts'
export { checkBatchForm, type FormFacts } from './transaction-form.ts'
export { Replay, type ReplayBlock } from './replay.ts'
export {
  ownVerifier,
  type TransactionSignatures,
  type TransactionVerifier,
} from './signature-check.ts'

/**
 * A stopped testnet: its two public files, and the data folders of all validators that can be read.
 */
export interface AuditInput extends AuditOptions {
  readonly genesisFile: string
  readonly accountsFile: string
  readonly validators: readonly ValidatorFolder[]
}

/**
 * Checks the safety of a stopped testnet from its validators' data folders: certificates, votes,
 * forks, ordering, execution, cross-shard messages and the money supply. Violations are findings in
 * the report, not exceptions.
 * @throws ConfigError if the genesis or the account table is invalid.
 * @example
 * const report = await auditTestnet({ genesisFile, accountsFile, validators })
 * if (!report.ok) console.error(report.findings.map(describeFinding).join('\n'))
 */
export async function auditTestnet(input: AuditInput): Promise<AuditReport> {
  const { genesisFile, accountsFile, validators, ...options } = input
  const genesis = parseGenesis(await readFile(genesisFile, 'utf8'), genesisFile)
  const { perShard, tableHash } = genesis.accounts
  const table = await loadAccountTable(accountsFile, tableHash)
  const committees = committeesOf(genesis)
  const facts = {
    networkId: networkIdOf(genesis),
    committees,
    outboxWindow: genesis.protocol.outboxWindow,
    epochBlocks: genesis.protocol.epochBlocks,
    epochBytes: genesis.protocol.epochBytes,
    payloadBytesMax: genesis.protocol.payloadBytesMax,
    balance: BigInt(balanceOf(genesis)),
    accounts: committees.map((_, shard) => accountsOfShard(table, perShard, shard)),
  }
  return await auditNetwork(facts, validators, options)
}
