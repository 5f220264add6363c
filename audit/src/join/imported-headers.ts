/**
 * Checks that the headers which a shard has imported from another piece are on their source's
 * committed chain. The rest follows from the pieces' own checks: the destination has proved the
 * messages under a header's outbox root, and the source has compared that root with its replay.
 */
import type { FindingSink } from '../findings/finding-log.ts'
import type { ImportedHeaders, KeptHeaders, ShardEnd } from '../findings/piece-report.ts'
import { computeFingerprint, FINGERPRINT_CHARACTERS } from '../formats/fingerprint.ts'

/**
 * Reports the imports that are not on their source's chain. Returns the reason for each that could
 * not be compared, because the copies of a running source end before it.
 */
export function checkImportedHeaders(
  ends: readonly ShardEnd[],
  isRunning: boolean,
  findings: FindingSink,
): string[] {
  const reasons: string[] = []
  for (const { report, imported } of ends) {
    for (const headers of imported) {
      const { source, epoch, highest } = headers
      const chain = ends[source]?.chain ?? []
      const outcome = compareHeaders(headers, chain)
      if (outcome === 'onChain' || outcome === 'pruned') continue
      if (outcome === 'beyond' && headers.isLate) continue
      const { shard } = report
      const name = `shard ${source} up to height ${highest.at(-1)?.height}`
      if (outcome === 'beyond' && isRunning)
        reasons.push(`shard ${shard} has imported from ${name}, and its copies end before that`)
      else {
        const message = `imports of ${name}: a header of epoch ${epoch} is not on the source's committed chain`
        findings.add({ code: 'importUncommitted', shard, message })
      }
    }
  }
  return reasons
}

function compareHeaders(
  headers: ImportedHeaders,
  chain: readonly KeptHeaders[],
): 'onChain' | 'offChain' | 'pruned' | 'beyond' {
  const kept = chain.find(({ epoch }) => epoch === headers.epoch)
  const isOnChain = kept === undefined ? null : areOnChain(headers, kept)
  if (isOnChain !== null) return isOnChain ? 'onChain' : 'offChain'
  if (chain.every(({ epoch }) => epoch <= headers.epoch)) return 'beyond'
  // If the source's block is pruned, the header's certificate is the only proof.
  return kept?.isReplayed === true ? 'offChain' : 'pruned'
}

/** Whether all headers are on an epoch's chain; null if it has no end and is too short to tell. */
function areOnChain(headers: ImportedHeaders, kept: KeptHeaders): boolean | null {
  const { base, blocks, filler } = kept
  const last = base + blocks.length / FINGERPRINT_CHARACTERS
  const blockAt = (height: number) => {
    const offset = (height - base - 1) * FINGERPRINT_CHARACTERS
    return offset < 0 ? '' : blocks.slice(offset, offset + FINGERPRINT_CHARACTERS)
  }
  if (filler === null && headers.highest.some(({ height }) => height > last)) return null
  return (
    computeFingerprint(listHeights(headers).map(blockAt).join('')) === headers.digest &&
    headers.highest.every(({ height, block, content }) =>
      height > last ? content === filler : block === blockAt(height),
    )
  )
}

function listHeights({ from, heights }: ImportedHeaders): number[] {
  const all: number[] = []
  for (const [at, byte] of Buffer.from(heights, 'base64').entries())
    for (let bit = 0; bit < 8; bit++) if ((byte >> bit) & 1) all.push(from + 8 * at + bit)
  return all
}
