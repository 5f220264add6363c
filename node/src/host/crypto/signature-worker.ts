import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads'
import { must } from '@shardnet/protocol/primitives'
import { loadEvmEngine } from '../../evm/engine.ts'
import { releaseBytes } from '../../runtime/release-bytes.ts'
import type { KernelName } from './kernel-instance.ts'
import { KERNEL_INPUT_BYTES_MAX, SignatureKernel } from './kernel.ts'
import { rowCount, type SignatureJob } from '../../runtime/signature-job.ts'
import { verifyJobs } from './verify-jobs.ts'

// They come from the pool, which is the only one to start this file.
const { kernelName, cpuSeconds, hasEvm } = workerData as {
  readonly kernelName: KernelName
  readonly cpuSeconds: Float64Array
  readonly hasEvm: boolean
}
const pool = must(parentPort, 'the signature worker runs in a worker thread')
const kernel = SignatureKernel.load(kernelName)
if (hasEvm) loadEvmEngine()

/**
 * Rows checked before anybody is answered: beyond it larger batches are hardly cheaper, and answers
 * would wait.
 */
const ROWS_AT_ONCE_MAX = 4096
const BYTES_AT_ONCE_MAX = KERNEL_INPUT_BYTES_MAX / 4

pool.on('message', (first: SignatureJob) => {
  // Jobs that came meanwhile lie in the port: together they are cheaper. What is left is the next
  // message.
  const jobs = [first]
  let rows = rowCount(first)
  let bytes = first.bytes.length
  while (rows < ROWS_AT_ONCE_MAX && bytes < BYTES_AT_ONCE_MAX) {
    const next = receiveMessageOnPort(pool)
    if (next === undefined) break
    // Only the pool writes to this port.
    const job = next.message as SignatureJob
    jobs.push(job)
    rows += rowCount(job)
    bytes += job.bytes.length
  }
  for (const verdicts of verifyJobs(kernel, jobs)) pool.postMessage(verdicts, [verdicts.buffer])
  for (const job of jobs) for (const part of [job.bytes, job.rows]) releaseBytes(part)
  const { user, system } = process.threadCpuUsage()
  cpuSeconds[0] = (user + system) / 1e6
})
