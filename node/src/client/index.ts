/**
 * The clients of a validator that only the platform needs, and that may therefore use Node. Users'
 * programs take `@shardnet/client` instead. Nothing here imports the host, while the host imports
 * from here the formats that both ends must agree on.
 *
 * `admin-client.ts` injects the faults that `link-rule.ts` defines. `stream-client.ts` submits
 * transactions in bulk and receives commit events, in the frames of `stream-protocol.ts`.
 * `data-copy.ts` downloads a running validator's log and snapshots for the audit, over the TLS
 * of `data-tls.ts`.
 * `ceremony-report.ts` and `key-claim.ts` fetch the keys that a validator without a dealer has
 * made. `native-trust.ts` verifies certificates with native code, and `waits.ts` reports a
 * program's long waits.
 *
 * `follow/` confirms the blocks of all shards over streams, and `observe/` judges whether shards
 * commit.
 */

export { AdminCallError, AdminClient } from './admin-client.ts'
export { includesPeer, type LinkRuleOrder, LinkRuleOrders, type PeerGroup } from './link-rule.ts'
export { CeremonyReport, fetchCeremonyReport, REGISTRY_REFUSALS } from './ceremony-report.ts'
export { fetchKeyClaim } from './key-claim.ts'
export { BlsVerifier } from '../config/bls.ts'
export { createNativeTrust } from './native-trust.ts'
export { StreamClient, StreamError, type StreamWelcome } from './stream-client.ts'
export {
  decodeClientFrame,
  decodeServerFrame,
  encodeClientFrame,
  encodeServerFrame,
  INITIAL_GRANT,
  STREAM_PATH,
  type ClientFrame,
  type EventDetail,
  type ServerFrame,
} from './stream-protocol.ts'
export { PROFILE_MS_MAX } from './link-rule.ts'
