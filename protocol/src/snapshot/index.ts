export { type SnapshotContext, SnapshotError } from './context.ts'
export {
  type CopyAnswer,
  type CopyRequest,
  encodeCopyAnswer,
  readCopyAnswer,
  readCopyRequest,
} from './copy-message.ts'
export { answerCopyRequest, type CopySource, isCopyRequestDue } from './copy-server.ts'
export { type Cut, buildCutLedger, readConsistentCut } from './cut.ts'
export { draftSnapshot, estimateSnapshotBytes } from './draft.ts'
export { type CopyCall, type CopyWrite, EarlyCopy, type FinishedCopy } from './early-copy.ts'
export { SNAPSHOT_HEAD_BYTES, type SnapshotDraft, readSnapshotHead } from './file.ts'
export {
  type InheritanceContext,
  type InheritedFiles,
  inheritLedger,
  listSourceShards,
} from './inherit-ledger.ts'
export { Inheritance } from './inheritance.ts'
export { Join } from './join.ts'
export { type CopiedFiles, restoreCopiedLedger } from './ledger-copy.ts'
export { parseSnapshotManifest } from './manifest.ts'
export { isValidSnapshotPiece, type Piece, ROW_BYTES } from './piece.ts'
export { readSnapshot } from './read-snapshot.ts'
export { encodeStateRequest, readStateAnswer } from './state-message.ts'
export { StateServer } from './state-server.ts'
