import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import type { Ledger } from '@shardnet/protocol/ledger'
import { joinBytes } from '@shardnet/protocol/primitives'
import { draftSnapshot } from '@shardnet/protocol/snapshot'
import type { EpochLink } from '@shardnet/protocol/wire'

/** The file as a validator writes it. The writer checks no link, so it needs no committees. */
export function snapshotOf(ledger: Ledger, link: EpochLink): Uint8Array {
  const { parameters } = ledger
  const trust = { networkId: parameters.networkId, committees: [], verifyAggregate: () => false }
  const draft = draftSnapshot(ledger.freeze(), link, { parameters, trust, checksum: crc32 })
  return joinBytes([...draft.chunks])
}

export async function writeSnapshots(
  dataDirectory: string,
  byEpoch: ReadonlyMap<number, Uint8Array>,
): Promise<void> {
  const folder = join(dataDirectory, 'snapshot')
  for (const [epoch, bytes] of byEpoch) {
    await mkdir(folder, { recursive: true })
    await writeFile(join(folder, `${String(epoch).padStart(8, '0')}.state`), bytes)
  }
}
