/**
 * Clients of a validator: JSON-RPC, the binary stream for load, signing, the light client, and the
 * admin API for faults.
 */
export { AdminCallError, AdminClient } from './admin-client.ts'
export { LINK_RULE_MS_MAX, type LinkRule, type LinkRuleOrder } from './link-rule.ts'
export { verifyCellProof, type CellProof, type CellVerdict } from '@shardnet/protocol/ledger'
export { AccountSigner, freeNonceOf, slotOf, type TransactionTerms } from './account-signer.ts'
export type { OutcomeQuestion } from './agreement.ts'
export { decodeCellProof } from './cell-proof.ts'
export { commitProblemOf, type ProofProblem, trustOf } from './commit-proof.ts'
export {
  awaitDecision,
  createDeal,
  type Deal,
  type DealDecision,
  DealError,
  type DealOrder,
  type LockOptions,
  signLock,
} from './deal.ts'
export {
  fetchTrust,
  type ProofSource,
  type Proved,
  verifyAccount,
  verifyCell,
  verifyDrain,
  verifyTransaction,
} from './light-client.ts'
export { agreedOutcome, awaitOutcome, type TransactionOutcome } from './outcome.ts'
export {
  decodeTransactionProof,
  verifyTransactionProof,
  type ProofVerdict,
  type TransactionProof,
} from './proof.ts'
export {
  REFUSAL_NAMES,
  refusalCode,
  refusalNameOf,
  type RefusalCode,
  type RefusalName,
} from './refusal-code.ts'
export {
  RpcCallError,
  RpcClient,
  type RpcCallOptions,
  type RpcClientOptions,
  type RpcFailure,
} from './rpc-client.ts'
export { rpcMethods, type RpcMethod, type RpcParams, type RpcReply } from './rpc-methods.ts'
export {
  StreamClient,
  StreamError,
  type StreamListener,
  type StreamOptions,
  type StreamWelcome,
} from './stream-client.ts'
export {
  decodeClientFrame,
  decodeServerFrame,
  encodeClientFrame,
  encodeServerFrame,
  STREAM_PATH,
  SUBMIT_BYTES_MAX,
  type ClientFrame,
  type EventDetail,
  type ReferenceRange,
  type Refusal,
  type ServerFrame,
} from './stream-protocol.ts'
