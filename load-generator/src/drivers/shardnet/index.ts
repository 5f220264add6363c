/** How a load follows the confirmed blocks of all shards. The RPC node does it in the same way. */
export { ConnectionPool } from './connection-pool.ts'
export { openWebSocketStream } from './websocket-stream.ts'
