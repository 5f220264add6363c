import { performance } from 'node:perf_hooks'
import { CODED_SIZE_MIN, type Uplink } from '@shardnet/protocol/consensus'
import type { Transport } from './transport.ts'
import { PURPOSES } from './purpose.ts'
import type { RuleLinkShaper } from './rule-link-shaper.ts'
import { UplinkMeter } from './uplink-meter.ts'

const SAMPLE_MS = 50
/** Number of samples after each own batch, which is sent only once it is on disk. */
const SAMPLES_AFTER_BATCH = 20

/**
 * Returns what is called for each own batch: it answers with the uplink as it is known, and samples
 * the queues until that batch has left. A committee that never codes samples nothing.
 */
export function watchUplink(
  network: Transport,
  shaper: RuleLinkShaper,
  { size }: { readonly size: number },
): () => Uplink | null {
  if (size < CODED_SIZE_MIN) return () => null
  const meter = new UplinkMeter()
  let samplesLeft = 0
  const sample = (): Uplink | null =>
    meter.take({
      nowMs: performance.now(),
      sentBytes: PURPOSES.reduce((sum, purpose) => sum + network.traffic[purpose].bytesSent, 0),
      waitingBytes: network
        .peers()
        .filter((peer) => network.committee.has(peer) && peer.isConnected)
        .map((peer) => peer.queuedBytes + shaper.backlogBytesTo(peer)),
    })
  const sampleAgain = (): void => {
    sample()
    samplesLeft = Math.max(samplesLeft - 1, meter.isBusy ? 1 : 0)
    if (samplesLeft > 0) setTimeout(sampleAgain, SAMPLE_MS).unref()
  }
  return () => {
    if (samplesLeft === 0) setTimeout(sampleAgain, SAMPLE_MS).unref()
    samplesLeft = SAMPLES_AFTER_BATCH
    return sample()
  }
}
