import { parentPort, workerData } from 'node:worker_threads'
import { buildGenesis, type GenesisJob } from './genesis.ts'

parentPort?.postMessage(await buildGenesis(workerData as GenesisJob), [])
