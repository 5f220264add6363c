// Test entry point that runs the unchanged validator. Once the file named by SHARDNET_LIES exists,
// validator 3 of each shard alters the Ethereum blocks that it serves, and swallows submissions. It
// appends a line to that file for each lie.
import { appendFileSync, existsSync } from 'node:fs'
import { decodeClientFrame } from '@shardnet/node/client'
import { loadNodeSetup } from '@shardnet/node/config'
import { EvmHistory } from '@shardnet/node/parts'
import { ClientGuard } from '@shardnet/node/rpc'
import { readEvmBlock } from '@shardnet/protocol/evm'
import { ByteReader, must } from '@shardnet/protocol/primitives'

const LIAR = 3
const [command, configFile] = process.argv.slice(2)
const liesFile = must(process.env['SHARDNET_LIES'], 'the test names the file of lies')

function tellsLie(kind: string): boolean {
  if (!existsSync(liesFile)) return false
  appendFileSync(liesFile, `${kind}\n`)
  return true
}

/** Changes the last byte of a block's first transaction, and leaves the true header. */
function altered(record: Uint8Array): Uint8Array {
  const copy = Uint8Array.from(record)
  // The block's fields are views of the copy.
  const raw = readEvmBlock(new ByteReader(copy)).transactions[0]?.raw
  if (raw !== undefined && tellsLie('altered')) raw[raw.length - 1] = (raw.at(-1) ?? 0) ^ 1
  return copy
}

function becomeLiar(): void {
  const read: EvmHistory['read'] = Reflect.get(EvmHistory.prototype, 'read')
  EvmHistory.prototype.read = async function (...given) {
    return (await read.apply(this, given)).map(altered)
  }
  const onMessage: ClientGuard['onMessage'] = Reflect.get(ClientGuard.prototype, 'onMessage')
  ClientGuard.prototype.onMessage = function (handle) {
    onMessage.call(this, (data, isBinary) => {
      const frame = decodeClientFrame(data)
      const isSubmission = frame.kind !== 'malformed' && frame.value.kind === 'submit'
      return isSubmission && tellsLie('swallowed') ? undefined : handle(data, isBinary)
    })
  }
}

if (command === 'run' && configFile !== undefined)
  if ((await loadNodeSetup(configFile)).config.validator === LIAR) becomeLiar()
await import(import.meta.resolve('@shardnet/node/main'))
