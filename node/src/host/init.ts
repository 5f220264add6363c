import { GENESIS_EPOCH } from '@shardnet/client/genesis'
import { loadNodeSetup } from '../config/node-setup.ts'
import { encodeLogRecord } from '@shardnet/protocol/wire'
import { dataFoldersOf } from './data-folders.ts'
import { WriteAheadLog } from './log/write-ahead-log.ts'

/**
 * Writes the activation record, which lets a new validator vote, as the first record of its log. A
 * log that has records stays as it is. Never call it for a validator that has voted and lost its
 * folder: it could sign twice.
 * @param configFiles the `node.json` of each validator.
 * @throws ConfigError or LogError.
 */
export async function initialise(configFiles: readonly string[]): Promise<void> {
  for (const file of configFiles) {
    const { config, genesis, networkId, loadAccounts } = await loadNodeSetup(file)
    // No validator is activated that could not start.
    if (genesis.predecessor === undefined) await loadAccounts()
    const { log, recovered } = await WriteAheadLog.open({
      directory: dataFoldersOf(config.dataDirectory).log,
      networkId,
    })
    let records = 0
    for await (const record of recovered) if (record.bytes.length > 0) records++
    const activation = {
      kind: 'activation',
      networkId,
      shard: config.shard,
      validator: config.validator,
      epoch: GENESIS_EPOCH,
    } as const
    if (records === 0) await log.append([encodeLogRecord(activation)])
    await log.close()
  }
}
