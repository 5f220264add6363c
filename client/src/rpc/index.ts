/**
 * The definitions of the JSON-RPC methods, which server and client share, and a client of one
 * validator.
 */
export {
  ENTRY_POINTS_MAX,
  SIGNED_CALLS_MAX,
  SIGNED_SUBMISSIONS_MAX,
  signedAnswerDigest,
} from './committee-methods.ts'
export { CONFIGURATIONS_PER_PAGE_MAX } from './configuration-methods.ts'
export { EVM_BLOCKS_PER_PAGE_MAX, EVM_PAGE_BYTES_MAX } from './evm-methods.ts'
export {
  describeConnectionError,
  buildRequestHeaders,
  type HeaderValues,
  createRedactor,
  parseRetryAfterMs,
} from './http.ts'
export { RECEIPTS_PER_CALL_MAX, SEATS_PER_PAGE_MAX } from './proof-methods.ts'
export { parsePrunedHeight } from './pruned.ts'
export {
  FINAL_REFUSALS,
  REFUSAL_NAMES,
  refusalCode,
  refusalNameOf,
  type RefusalCode,
  type RefusalName,
} from './refusal-code.ts'
export {
  extractRpcErrorCode,
  isMethodNotFound,
  nullIfCallFailed,
  RpcCallError,
  RpcClient,
  type RpcCallOptions,
  type RpcClientOptions,
  type RpcFailure,
  parseHttpUrl,
  normalizeRpcUrl,
  appendUrlPath,
} from './rpc-client.ts'
export {
  type MethodDefinition,
  type ReadParams,
  rpcMethods,
  type RpcMethod,
  type RpcParams,
  type RpcReply,
  subscriptionMethods,
  type Topic,
  type WrittenNotice,
  type WrittenResult,
} from './rpc-methods.ts'
export { hash, whole } from './rpc-shapes.ts'
export { WATCH_QUESTIONS_MAX } from './watch-methods.ts'
