import { parentPort, workerData } from 'node:worker_threads'
import { must } from '@shardnet/protocol/primitives'
import { Signer } from './signer.ts'
import type { SigningAnswer, SigningJob, SigningSettings } from './signing-job.ts'

// Started by SigningPool only, which passes exactly these.
const settings = workerData as SigningSettings
const port = must(parentPort, 'the signing worker runs as a worker thread')
const signer = new Signer(settings)
// Node throws and catches an error of its own for each key that it reads, and writing down its
// stack takes a third of the time.
Error.stackTraceLimit = 0

port.on('message', (job: SigningJob) => {
  const answer: SigningAnswer = { id: job.id, transactions: signer.sign(job) }
  port.postMessage(answer, [answer.transactions.buffer])
})
