/**
 * The part of the audit that reads no file. The operator imports it to split a check into pieces,
 * each of which replays some shards and prints a summary. It then judges these summaries together,
 * which covers what crosses shards.
 */

export { countPieces, type RunningPiece } from '../findings/piece-report.ts'
export { judgeRunningPieces } from '../outcome/running-outcome.ts'
