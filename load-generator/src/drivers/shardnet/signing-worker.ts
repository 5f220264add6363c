import { Tinypool } from 'tinypool'
import { Signer } from './signer.ts'
import type { EncodedJob, SigningJob, SigningSettings } from './signing-job.ts'

// Started by SigningPool only, which passes exactly these.
const signer = new Signer(Tinypool.workerData as SigningSettings)
// Node throws and catches an error of its own for each key that it reads, and writing down its
// stack takes a third of the time.
Error.stackTraceLimit = 0

/** Signs a job in a worker of the pool. The result moves to the main thread without a copy. */
export function sign(job: SigningJob | EncodedJob): unknown {
  return Tinypool.move('rows' in job ? signer.sign(job) : signer.signEncoded(job))
}
