/** The part of the audit that reads no file, for whoever splits a check and judges its pieces. */
export { countPieces, type RunningPiece } from '../findings/piece-report.ts'
export { judgeRunningPieces } from '../outcome/running-outcome.ts'
