/**
 * Follows the confirmed blocks of all shards, for the load generator and the RPC node. A pool keeps
 * streams to enough validators, and confirms a block once f + 1 members of its shard report the
 * same commit event.
 */
export { type Availability, chooseValidator, SILENT_MS } from './choose-validator.ts'
export { followsAllValidators } from './choose-streams.ts'
export { ConfirmationTracker } from './confirmation-tracker.ts'
export { ConnectError, ConnectionPool, type ValidatorAnswer } from './connection-pool.ts'
export { FIRST_OPEN_HEIGHT, PauseMeter } from './pause-meter.ts'
export type { NetworkLayout, Seating } from './seating.ts'
export { type OpenStream, stripUrlPath, type StreamHandlers, type Target } from './stream.ts'
export { NO_ROW, ValidatorLink } from './validator-link.ts'
export { openWebSocketStream } from './websocket-stream.ts'
