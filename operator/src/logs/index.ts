/**
 * Reads the logs of validators, and keeps secrets out of what is quoted from them. `log-quotes.ts`
 * finds the line that explains a failure, among the validators that `suspects.ts` puts first.
 * `masks.ts` hides in it the texts that `private-texts.ts` lists. The command, the hub and a
 * program's agent all use this folder.
 */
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
