/** The clients that only the platform needs: the admin API for faults, and the stream for load. */
export { AdminCallError, AdminClient } from './admin-client.ts'
export { type LinkRuleOrder } from './link-rule.ts'
export { CeremonyReport, fetchCeremonyReport, REGISTRY_REFUSALS } from './ceremony-report.ts'
export { fetchKeyClaim } from './key-claim.ts'
export { BlsVerifier } from '../config/bls.ts'
export { nativeTrustOf } from './native-trust.ts'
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
