import { jsonOf, jsonText } from '@shardnet/protocol/testing/wire'
import { batchVectors, blockVectors, certificateVectors } from './block-vectors.ts'
import { cellVectors } from './cell-vectors.ts'
import { dealVectors } from './deal-vectors.ts'
import { drawVectors } from './draw-vectors.ts'
import { epochVectors } from './epoch-vectors.ts'
import { clientStreamVectors, logRecordVectors, peerMessageVectors } from './message-vectors.ts'
import { registerVectors } from './register-vectors.ts'
import { reshardVectors } from './reshard-vectors.ts'
import { commitEventVectors, crossShardVectors, stateVectors } from './shard-vectors.ts'
import { genesisVectors, transactionVectors } from './transaction-vectors.ts'
import type { VectorFile } from './vector-file.ts'

/** Every file of protocol/spec/vectors by its name, as the code makes it now. */
export function allVectors(): Readonly<Record<string, VectorFile>> {
  return {
    'batch.json': batchVectors(),
    'block.json': blockVectors(),
    'cell.json': cellVectors(),
    'certificate.json': certificateVectors(),
    'client-stream.json': clientStreamVectors(),
    'commit-event.json': commitEventVectors(),
    'cross-shard.json': crossShardVectors(),
    'deal.json': dealVectors(),
    'draw.json': drawVectors(),
    'epoch.json': epochVectors(),
    'genesis.json': genesisVectors(),
    'log-record.json': logRecordVectors(),
    'peer-message.json': peerMessageVectors(),
    'register.json': registerVectors(),
    'reshard.json': reshardVectors(),
    'state.json': stateVectors(),
    'transaction.json': transactionVectors(),
  }
}

/** The text of a vector file. */
export function vectorText(file: VectorFile): string {
  return jsonText(jsonOf(file))
}
