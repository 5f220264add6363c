export { auditTestnet, type AuditInput, type GenerationFiles } from './audit-files.ts'
export { auditRunning, type RunningInput } from './running.ts'
export type { FaultyValidator, Generation } from './audit-generation.ts'
export { auditHistory, type AuditOptions } from './audit.ts'
export { outcomeOf } from './outcome.ts'
export { factsOf } from './report-facts.ts'
export type { ValidatorFolder } from './folder.ts'
export type { ExecutedTransaction } from './replay.ts'
export type { ExecutedDecision } from './replay-deals.ts'
export type { NetworkFacts } from './network.ts'
export {
  describeFinding,
  describeReplayStart,
  type AuditReport,
  type CutReport,
  type Finding,
  type FindingCode,
  type GenerationReport,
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
export type { ReplayedEvmBlock } from './replay-evm.ts'
export { executeAgain } from './evm-sample.ts'
export { inheritedStateOf } from './inherited-state.ts'
export {
  ownVerifier,
  type TransactionSignatures,
  type TransactionVerifier,
} from './signature-check.ts'
