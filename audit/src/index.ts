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
  factsOf,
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
export { Replay, type ReplayBlock, type ReplayState } from './replay.ts'
export { inheritedStateOf } from './inherited-state.ts'
export {
  ownVerifier,
  type TransactionSignatures,
  type TransactionVerifier,
} from './signature-check.ts'

/** One generation of a stopped testnet: a network with its own genesis. */
export interface GenerationFiles {
  /** What findings and facts call it; by default its place among those given, from 1. */
  readonly generation?: number
  readonly genesisFile: string
  /** The data folders of all its validators that can be read. */
  readonly validators: readonly ValidatorFolder[]
}

/** A stopped testnet: its newest generation, and those before it whose files are there. */
export interface AuditInput extends GenerationFiles, AuditOptions {
  /** The table of the first generation's accounts; read only if that generation is given. */
  readonly accountsFile: string
  /**
   * Oldest first. Successors that were replaced before they ran may be among them: each genesis
   * names its own predecessor.
   */
  readonly predecessors?: readonly GenerationFiles[]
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
    ownerKey: Buffer.from(genesis.ownerKey, 'hex'),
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
