/**
 * How an author sends a batch: whole, or in erasure-coded chunks after the IDA gossip of RapidChain
 * (Zamani et al., CCS 2018) when that is faster. See docs/explanation/batches.md.
 */
import { carrierOf, chunkCodeOf, encodeChunks } from '../chunk-code.ts'
import type { Replica } from '../replica.ts'
import type { BatchEntry } from '../state/batch-pool.ts'

/** Sends a batch of our own that is on our disk: whole to all, or a chunk to each carrier. */
export function sendOwnBatch(replica: Replica, { signed, body, isDirect }: BatchEntry): void {
  // On the stream of the proposal that follows, so that no member finds it missing.
  if (isDirect) return replica.send('all', 'consensus', { kind: 'batch', signed, body })
  const { coder, crypto, self, timing } = replica.parameters
  const code = chunkCodeOf(replica.parameters, body.length)
  if (!coder || !code || !replica.load.areChunksFaster(code, body.length, timing.networkDelayMs))
    return replica.send('all', 'data', { kind: 'batch', signed, body })
  for (const [index, chunk] of encodeChunks({ coder, crypto }, code, { signed, body }).entries())
    replica.send([carrierOf(code, self, index)], 'data', { kind: 'chunk', chunk })
  replica.emit({ kind: 'note', note: { kind: 'coded', outcome: 'sent' } })
}
