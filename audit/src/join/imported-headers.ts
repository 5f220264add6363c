/**
 * Compares each header that a shard has imported from another piece with its source. It must be on
 * the source's committed chain, and the signers of its certificates must have their votes in their
 * own logs, as `../checks/own-signatures.ts` demands inside a piece. The rest follows from the
 * pieces' own checks: the destination has proved the messages under a header's outbox root, and the
 * source has compared that root with its replay.
 */
import { must } from '@shardnet/protocol/primitives'
import type { FindingSink } from '../findings/finding-log.ts'
import type { KeptHeaders, ShardEnd } from '../findings/piece-report.ts'
import {
  decodeImportedHeaders,
  decodeSignedBlocks,
  type ImportedHeader,
  subtractSigners,
} from '../formats/header-rows.ts'

/**
 * Reports the imports that contradict their source. Returns the reason for those that could not be
 * compared, because the copies of a running source end before them.
 */
export function checkImportedHeaders(
  ends: readonly ShardEnd[],
  isRunning: boolean,
  findings: FindingSink,
): string[] {
  const reasons: string[] = []
  const all = ends.flatMap(({ report, imported }) =>
    imported.map((one) => ({ ...one, shard: report.shard })),
  )
  for (const group of Map.groupBy(all, (one) => `${one.source} ${one.epoch}`).values()) {
    const { source, epoch } = must(group[0], 'a group has imports')
    const kept = new SourceEpoch(ends[source]?.chain ?? [], epoch)
    for (const { shard, dueHeight, headers } of group) {
      let uncompared: number | null = null
      for (const header of decodeImportedHeaders(headers)) {
        const name = `height ${header.height} of shard ${source}`
        for (const validator of kept.listUnlogged(header)) {
          const message = `commit in view ${header.view} on the imported ${name} has the validator's signature, but is not in its log`
          findings.add({ code: 'signatureUnwritten', shard: source, validator, message })
        }
        const place = kept.locate(header)
        if (place === 'onChain' || place === 'pruned') continue
        if (place === 'beyond' && header.height > dueHeight) continue
        if (place === 'beyond' && isRunning) uncompared = header.height
        else {
          const message = `the imported ${name} is not on the source's committed chain of epoch ${epoch}`
          findings.add({ code: 'importUncommitted', shard, message })
        }
      }
      if (uncompared === null) continue
      const name = `shard ${source} up to height ${uncompared}`
      reasons.push(`shard ${shard} has imported from ${name}, and its copies end before that`)
    }
  }
  return reasons
}

/** One epoch of a source, decoded for looking up headers. The source need not have kept it. */
class SourceEpoch {
  readonly #kept: KeptHeaders | undefined
  readonly #isPast: boolean
  readonly #blocks: readonly string[]
  readonly #voters: ReadonlyMap<string, string>

  constructor(chain: readonly KeptHeaders[], epoch: number) {
    this.#kept = chain.find((one) => one.epoch === epoch)
    this.#isPast = chain.some((one) => one.epoch > epoch)
    const voted = decodeSignedBlocks(this.#kept?.voted ?? '')
    this.#blocks = voted.map(({ block }) => block)
    this.#voters = new Map(voted.map(({ block, signers }) => [block, signers]))
  }

  /** Lists the signers of a header whose logs should have their vote for it, and lack it. */
  listUnlogged({ block, view, signers }: ImportedHeader): number[] {
    const absent = subtractSigners(signers, this.#voters.get(block) ?? '')
    return absent.filter((signer) => view <= (this.#kept?.floors[signer] ?? 0))
  }

  locate({ height, block, content }: ImportedHeader): 'onChain' | 'offChain' | 'pruned' | 'beyond' {
    const kept = this.#kept
    if (kept !== undefined && height <= kept.base + kept.length)
      return block === this.#blocks[height - kept.base - 1] ? 'onChain' : 'offChain'
    if (typeof kept?.filler === 'string') return content === kept.filler ? 'onChain' : 'offChain'
    if (!this.#isPast) return 'beyond'
    // If the source's block is pruned, the header's certificate is the only proof.
    return kept?.isReplayed === true ? 'offChain' : 'pruned'
  }
}
