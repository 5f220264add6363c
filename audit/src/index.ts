export { auditTestnet, type AuditInput, type GenerationFiles } from './audit-files.ts'
export { auditRunning, auditRunningPiece, type RunningInput } from './running.ts'
export type { FaultyValidator } from './audit-generation.ts'
export type { AuditOptions } from './audit.ts'
export { judgeAudit } from './outcome/outcome.ts'
export { summarizeAudit } from './outcome/report-facts.ts'
export type { ValidatorFolder } from './read/folder.ts'
export type { ExecutedTransaction } from './replay/replay.ts'
export type { ExecutedDecision } from './findings/report.ts'
export {
  describeFinding,
  describeReplayStart,
  type AuditReport,
  type CutReport,
  type Finding,
  type FindingCode,
  type GenerationReport,
  type ShardReport,
} from './findings/report.ts'
export {
  describeBrokenRules,
  VoteRuleChecker,
  VOTE_RULES,
  type EpochBase,
  type Lineage,
  type RuleRecord,
} from './read/vote-rules.ts'
export { hashMessageLeaf } from './formats/message-tree.ts'
export { checkBatchForm, type FormFacts } from './formats/transaction-form.ts'
export { Replay, type ReplayBlock, type ReplayState } from './replay/replay.ts'
export type { ReplayedEvmBlock } from './replay/evm.ts'
export { reexecuteEvmBlock } from './replay/evm-sample.ts'
export { computeInheritedState } from './replay/inherited-state.ts'
export { createAuditVerifier, type TransactionVerifier } from './checks/signature-check.ts'
