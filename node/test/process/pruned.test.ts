import assert from 'node:assert/strict'
import { on, once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { WebSocket } from 'ws'
import { AccountSigner } from '@shardnet/client'
import { computeNetworkId } from '@shardnet/client/genesis'
import { RpcClient, type RpcMethod, type subscriptionMethods } from '@shardnet/client/rpc'
import {
  type ClientFrame,
  decodeServerFrame,
  encodeClientFrame,
} from '../../src/client/stream-protocol.ts'
import { deriveOwnerSeed } from '../../src/config/validator-keys.ts'
import { ProcessTestnet, type TestValidator } from './testnet.ts'
import { type Status, untilStatus } from './status.ts'
import { WAIT_MS } from '../until.ts'

const FAR = 10_000_000
const UNKNOWN_ID = '00'.repeat(32)
const SIZE = { shards: 1, validatorsPerShard: 4, accountsPerShard: 10 }

type Lowest = Extract<keyof Status, `lowest${string}`>
type Method = RpcMethod | keyof typeof subscriptionMethods

/** The field of the status that bounds a method, how it is asked, and what is no error. */
interface Question {
  readonly bound: Lowest
  readonly params: (height: number) => object
  readonly atLowest: RegExp
  readonly ahead: RegExp
}

const byHeight = {
  bound: 'lowestBlockHeight',
  params: (height: number) => ({ height }),
  ahead: /^null$/,
} as const
const byId: Question = {
  bound: 'lowestResultHeight',
  params: (fromHeight) => ({ id: UNKNOWN_ID, fromHeight }),
  atLowest: /^null$/,
  ahead: /^null$/,
}

/** Null for a method that answers about the present alone, or says which heights it searched. */
const questions: Readonly<Record<Method, Question | null>> = {
  shardnet_status: null,
  shardnet_getNetwork: null,
  shardnet_getPeers: null,
  shardnet_getAccount: null,
  shardnet_getCell: null,
  shardnet_getConfigurations: null,
  shardnet_getGenesis: null,
  shardnet_getProof: null,
  shardnet_getNewestHeader: null,
  shardnet_getReceipts: null,
  shardnet_sendTransaction: null,
  shardnet_fetchState: null,
  shardnet_fetchCopy: null,
  shardnet_getEvmBlocks: null,
  shardnet_getEndpoints: null,
  shardnet_callSigned: null,
  shardnet_findTag: null,
  shardnet_watch: null,
  shardnet_unsubscribe: null,
  shardnet_getTransaction: byId,
  shardnet_getDeal: byId,
  shardnet_getBlock: { ...byHeight, atLowest: /^\{"hash"/ },
  shardnet_getCertificate: { ...byHeight, atLowest: /^\{"kind":"commit"|^null$/ },
  shardnet_subscribe: {
    bound: 'lowestEventHeight',
    params: (fromHeight) => ({ topic: 'commits', fromHeight }),
    atLowest: /^"0x/,
    ahead: /^"0x/,
  },
}

let parent = ''
let old: ProcessTestnet
let next: ProcessTestnet

before(async () => {
  parent = await mkdtemp(join(tmpdir(), 'shardnet-pruned-'))
  const protocol = { epochBlocks: 5, idleBlockIntervalMs: 100 }
  old = await ProcessTestnet.create(parent, { ...SIZE, protocol })
  next = await ProcessTestnet.create(parent, { ...SIZE, predecessor: old })
  await old.startAll()
})

after(async () => {
  await Promise.all([old.end(), next.end()])
  await rm(parent, { recursive: true, force: true })
})

/** The first message that answers one on a new WebSocket, after the stream's `welcome`. */
async function answerTo({ http }: TestValidator, message: string | Uint8Array): Promise<Buffer> {
  const isStream = typeof message !== 'string'
  const socket = new WebSocket(`ws://${http}/${isStream ? 'stream' : ''}`)
  const messages = on(socket, 'message', { close: ['close'] })
  await once(socket, 'open')
  socket.send(message)
  if (isStream) await messages.next()
  const { value } = await messages.next()
  socket.terminate()
  return (value as [Buffer])[0]
}

/** The result as JSON, or the code and data of the error. */
async function said(seat: TestValidator, method: string, params: object): Promise<string> {
  const text = await answerTo(seat, JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }))
  const { result, error } = JSON.parse(String(text)) as Record<string, Record<string, unknown>>
  return JSON.stringify(error === undefined ? result : [error['code'], error['data']])
}

async function askAll(seat: TestValidator, status: Status): Promise<void> {
  for (const [method, question] of Object.entries(questions)) {
    if (question === null) continue
    const { bound, params, atLowest, ahead } = question
    const lowestHeight = status[bound]
    assert.match(await said(seat, method, params(lowestHeight)), atLowest, method)
    assert.match(await said(seat, method, params(FAR)), ahead, method)
    const pruned = JSON.stringify([-32_009, { code: 'PRUNED', lowestHeight }])
    for (const height of lowestHeight === 1 ? [] : [1, lowestHeight - 1])
      assert.equal(await said(seat, method, params(height)), pruned, `${method} ${height}`)
  }
  const lowestHeight = status.lowestEventHeight
  const searched = await said(seat, 'shardnet_findTag', { tag: 'ab'.repeat(8), fromHeight: 1 })
  assert.match(searched, new RegExp(`"fromHeight":${lowestHeight},`))
  const expect = async (frame: ClientFrame, value: object) =>
    assert.partialDeepStrictEqual(
      decodeServerFrame(await answerTo(seat, encodeClientFrame(frame))),
      { value },
    )
  const missing = (height: number) => ({ kind: 'eventMissing', height, lowestHeight })
  const subscription = (fromHeight: number) =>
    ({ kind: 'subscribe', detail: 'digests', fromHeight }) as const
  await expect({ kind: 'eventRequest', height: FAR }, missing(FAR))
  await expect({ kind: 'eventRequest', height: lowestHeight }, { kind: 'event' })
  await expect(subscription(lowestHeight), { kind: 'eventDigest', height: lowestHeight })
  if (lowestHeight === 1) return
  await expect({ kind: 'eventRequest', height: lowestHeight - 1 }, missing(lowestHeight - 1))
  await expect(subscription(1), missing(1))
}

/** With the others paused, so that the heights stand; what was under way may still move them. */
async function mustTellApart({ seats }: ProcessTestnet, seat: TestValidator): Promise<Status> {
  const signalOthers = (signal: NodeJS.Signals) => {
    for (const other of seats) if (other !== seat) other.child?.kill(signal)
  }
  const boundsOf = (one: Status) => [
    one.lowestBlockHeight,
    one.lowestResultHeight,
    one.lowestEventHeight,
  ]
  const hasAll = (one: Status) => one.executedHeight > Math.max(...boundsOf(one))
  await untilStatus(seat, (one) => one.notReady === null && hasAll(one))
  signalOthers('SIGSTOP')
  try {
    for (;;) {
      const status = await untilStatus(seat, hasAll)
      try {
        await askAll(seat, status)
        return status
      } catch (error) {
        if (isDeepStrictEqual(boundsOf(await untilStatus(seat, hasAll)), boundsOf(status)))
          throw error
      }
    }
  } finally {
    signalOthers('SIGCONT')
  }
}

test('every lookup by height distinguishes pruned from future heights, also after kill -9', async () => {
  const seat = old.seat(0, 0)
  const { lowestBlockHeight } = await untilStatus(seat, (status) => status.lowestBlockHeight > 1)
  await mustTellApart(old, seat)
  await old.kill(seat)
  await old.start(seat)
  assert.ok((await mustTellApart(old, seat)).lowestResultHeight >= lowestBlockHeight)
})

test('a validator that joined has nothing from before its snapshot', async () => {
  const seat = old.seat(0, 1)
  const { executedHeight, epoch } = await untilStatus(seat, () => true)
  await old.kill(seat)
  await rm(seat.dataDirectory, { recursive: true })
  await untilStatus(old.seat(0, 0), (status) => status.epoch > epoch + 2)
  await old.start(seat)
  const status = await mustTellApart(old, seat)
  const lowest = [status.lowestBlockHeight, status.lowestResultHeight, status.lowestEventHeight]
  assert.ok(Math.min(...lowest) > executedHeight, lowest.join())
})

test('a successor serves history from height 1, and a late validator only from after its first snapshot', async () => {
  const first = next.seat(0, 0)
  const late = next.seat(0, 3)
  await Promise.all(next.seats.slice(0, 3).map((seat) => next.start(seat)))
  assert.equal(await said(first, 'shardnet_getBlock', { height: 1 }), '[-32007,null]')
  const owner = new AccountSigner(
    computeNetworkId(old.genesis),
    deriveOwnerSeed(old.rootSecret).reveal(),
    0,
  )
  const successor = { networkId: computeNetworkId(next.genesis), shards: 1 }
  const client = new RpcClient(old.seat(0, 0).http, { timeoutMs: WAIT_MS })
  await untilStatus(old.seat(0, 0), ({ notReady }) => notReady === null)
  await client.sendTransaction(owner.reshardRequest({ attempt: 1, successor }))
  const from = (height: number) => {
    return { lowestBlockHeight: height, lowestResultHeight: height, lowestEventHeight: height }
  }
  assert.partialDeepStrictEqual(await mustTellApart(next, first), from(1))
  await old.end()
  await next.start(late)
  assert.partialDeepStrictEqual(await mustTellApart(next, late), from(2))
})
