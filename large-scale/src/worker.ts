import { parentPort, workerData } from 'node:worker_threads'
import { type GroupSetup, ShardGroup, type WindowOrder } from './shard-group.ts'

const group = new ShardGroup(workerData as GroupSetup)

/** A thread that runs its shards window by window; null asks for what they came to. */
parentPort?.on('message', (order: WindowOrder | null) => {
  parentPort?.postMessage(order === null ? group.outcome() : group.run(order), [])
})
