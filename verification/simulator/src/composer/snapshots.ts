import { ByteWriter, decodeWith, type Random } from '@shardnet/protocol/primitives'
import type { PeerMessage } from '@shardnet/protocol/wire'
import type { MachineSnapshots } from '../world/machine-snapshots.ts'
import type { Character } from './habits.ts'
import type { Pool, PooledSnapshot } from './pool.ts'

/** Reads a snapshot that was just saved, as a joining member would. */
export function pooledSnapshotOf(
  snapshots: MachineSnapshots,
  file: { readonly epoch: number; readonly bytes: number },
): PooledSnapshot | null {
  const ask = (index: number | null) => {
    const request = new ByteWriter().u64(file.epoch).optional(index, (to, at) => to.u32(at))
    const answer = snapshots.answer(request.finish(), [file])
    return answer?.kind === 'state' ? { ...answer, bytes: answer.bytes.slice() } : null
  }
  const offer = ask(null)
  const pieces: PeerMessage[] = []
  for (let piece = ask(0); piece !== null; piece = ask(pieces.length)) pieces.push(piece)
  return offer && { epoch: file.epoch, offer, pieces }
}

/** The answers to a `fetchState`: the piece that it asks for, or an offer with all its pieces. */
export function stateAnswersTo(
  request: Uint8Array,
  server: { readonly pool: Pool; readonly shard: number; readonly prefers: Character['snapshots'] },
  random: Random,
): readonly PeerMessage[] {
  const decoded = decodeWith(request, (from) => ({
    epoch: from.u64(),
    index: from.optional((value) => value.u32()),
  }))
  if (decoded.kind === 'malformed') return []
  const { epoch, index } = decoded.value
  const { pool, shard, prefers } = server
  const own = pool.snapshots.get(shard) ?? []
  if (index !== null) {
    const piece = own.find((snapshot) => snapshot.epoch === epoch)?.pieces[index]
    return piece === undefined ? [] : [piece]
  }
  const all = [...[...pool.snapshots.values()].flat(), ...pool.inheritedSnapshots]
  const chosen = {
    oldest: () => own.find((snapshot) => snapshot.epoch >= epoch),
    newest: () => own.at(-1),
    any: () => (all.length === 0 ? undefined : random.pick(all)),
  }[prefers]()
  return chosen === undefined ? [] : [chosen.offer, ...chosen.pieces]
}
