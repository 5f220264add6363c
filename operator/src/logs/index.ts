/** Reads the logs of validators: their ends, their lines, and the line that explains a failure. */
export * from './log-lines.ts'
export { findFailureLogLines, type LogPart, LOGS_FOLDER } from './log-quotes.ts'
export { LogTail } from './log-tail.ts'
export { listMaskedParts, Masks } from './masks.ts'
export {
  listPrivateTexts,
  type PrivateTexts,
  type ReplaceText,
  replaceTexts,
} from './private-texts.ts'
export { findFailureTime, sortBySuspicion } from './suspects.ts'
