import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import type { TestContext } from 'node:test'
import { type ReadParams, rpcMethods } from '@shardnet/client/rpc'
import { type EvmBlock, writeEvmBlock } from '@shardnet/protocol/evm'
import { ByteWriter, must } from '@shardnet/protocol/primitives'

/** What a test's validator has and does. A test may change it at any time. */
export interface Behaviour {
  /** The chain's blocks by number, up to the validator's newest. */
  blocks: readonly EvmBlock[]
  oldest: number
  /** Changes a block before it is sent. */
  forge?: (block: EvmBlock) => EvmBlock
  /** Answers the payload of a `fetchState`. */
  serveState?: (request: Uint8Array) => Uint8Array | null
  /** Answers null when it is asked only for its newest block. */
  hidesHead?: boolean
  /** Never answers, or closes each connection. */
  fault?: 'silent' | 'dead' | undefined
}

/** An HTTP server with the two methods of a validator that a follower calls. */
export interface TestValidator extends Behaviour {
  readonly address: string
  /** The number of requests for blocks or headers that it has received. */
  pages: number
}

/** Starts a server that is closed after the test. */
export async function startValidator(context: TestContext, behaviour: Behaviour) {
  const answer = async (request: IncomingMessage, response: ServerResponse) => {
    const call = (await json(request)) as { id: number; method: string; params: unknown }
    const resultOf = call.method === 'shardnet_fetchState' ? stateOf : pageOf
    const result = resultOf(validator, call.params)
    if (validator.fault === 'dead') request.socket.destroy()
    else if (validator.fault !== 'silent')
      response.end(JSON.stringify({ jsonrpc: '2.0', id: call.id, result }))
  }
  const server = createServer((request, response) => {
    // A follower may give a request up before it is read.
    answer(request, response).catch(() => request.socket.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  context.after(() => server.close().closeAllConnections())
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const validator: TestValidator = { ...behaviour, address, pages: 0 }
  return validator
}

function pageOf(validator: TestValidator, params: unknown) {
  const { blocks, oldest, forge = (block) => block } = validator
  const { first, count, headers }: ReadParams<'shardnet_getEvmBlocks'> =
    rpcMethods.shardnet_getEvmBlocks.params.parse(params)
  if (count > 0) validator.pages++
  else if (validator.hidesHead === true) return null
  const records: string[] = []
  for (let at = first; records.length < count && at >= oldest; at += headers ? -1 : 1) {
    const block = blocks[at]
    if (block === undefined) break
    const writer = new ByteWriter()
    writeEvmBlock(writer, { ...forge(block), ...(headers && { transactions: [] }) })
    records.push(Buffer.from(writer.finish()).toString('base64'))
  }
  const newest = forge(must(blocks.at(-1), 'a chain has block 0'))
  return { oldest, newest: newest.number, newestHash: newest.hash, blocks: records }
}

function stateOf({ serveState }: TestValidator, params: unknown) {
  const state = serveState?.(rpcMethods.shardnet_fetchState.params.parse(params).request)
  const identity = { networkId: '0'.repeat(64), shard: 0, validator: 0 }
  return { ...identity, state: state ? Buffer.from(state).toString('base64') : null }
}
