export { auditTestnet, type AuditInput, type GenerationFiles } from './audit-files.ts'
export { auditRunning, type RunningInput } from './running.ts'
export type { FaultyValidator, Generation } from './audit-generation.ts'
export { auditHistory, type AuditOptions } from './audit.ts'
export { outcomeOf } from './outcome/outcome.ts'
export { factsOf } from './outcome/report-facts.ts'
export type { ValidatorFolder } from './read/folder.ts'
export type { ExecutedTransaction } from './replay/replay.ts'
export type { ExecutedDecision } from './findings/report.ts'
export type { NetworkFacts } from './formats/network.ts'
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
  describeBroken,
  VoteRuleChecker,
  VOTE_RULES,
  type EpochBase,
  type Lineage,
  type RuleRecord,
} from './read/vote-rules.ts'
export { messageLeafOf } from './formats/message-tree.ts'
export { checkBatchForm, type FormFacts } from './formats/transaction-form.ts'
export { Replay, type ReplayBlock, type ReplayState } from './replay/replay.ts'
export type { ReplayedEvmBlock } from './replay/evm.ts'
export { executeAgain } from './replay/evm-sample.ts'
export { inheritedStateOf } from './replay/inherited-state.ts'
export {
  ownVerifier,
  type TransactionSignatures,
  type TransactionVerifier,
} from './checks/signature-check.ts'
