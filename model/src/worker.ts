import { parentPort } from 'node:worker_threads'
import { must } from '@shardnet/protocol/primitives'
import { type GroupSetup, ShardGroup, type WindowOrder } from './shard-group.ts'

let group: ShardGroup | null = null

/**
 * The worker thread's message handler: a `GroupSetup` starts a run, a `WindowOrder` advances it,
 * and null asks for its outcome.
 */
parentPort?.on('message', (message: GroupSetup | WindowOrder | null) => {
  if (message !== null && 'plan' in message) {
    group = new ShardGroup(message)
    return
  }
  const running = must(group, 'a setup comes first')
  if (message === null) group = null
  parentPort?.postMessage(message === null ? running.outcome() : running.run(message), [])
})
