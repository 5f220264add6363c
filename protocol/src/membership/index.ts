/** Who sits in which committee, and how likely a committee has too many faulty members. */
export { captureOf, type Population, smallestCommitteeOf } from './capture.ts'
export { afterMoves, Configurations } from './configurations.ts'
export { drawMoves } from './cuckoo.ts'
export { drawContextOf } from './draw.ts'
export { commitShares, split } from './sharing.ts'
export {
  type ConfigurationMessage,
  encodeConfigurationMessage,
  isConfigurationFrame,
  PROOFS_PER_REPLY_MAX,
  readConfigurationMessage,
} from './configuration-messages.ts'
export {
  decodeMembershipFile,
  encodeMembershipFile,
  type MembershipFile,
} from './membership-file.ts'
export { type Assignment, isLastLinkOf, planMove } from './move.ts'
export { type RoutedFrame, SeatRouter } from './seat-router.ts'
