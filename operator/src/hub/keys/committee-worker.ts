import { parentPort, workerData } from 'node:worker_threads'
import type { Hash } from '@shardnet/protocol/primitives'
import { type CommitteeJob, deriveCommittees } from './committee-pool.ts'

const [committees, prove] = await deriveCommittees(workerData as CommitteeJob)
const networkId = new Promise<Hash>((resolve) => parentPort?.once('message', resolve))
parentPort?.postMessage(committees, [])
for await (const committee of prove(await networkId)) parentPort?.postMessage(committee, [])
