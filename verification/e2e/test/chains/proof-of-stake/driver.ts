/**
 * Plays the consensus client of one geth, over the Engine API. The drivers of a network take turns
 * to propose, a slot each, and fetch each other's blocks. So both sides of a partition build, and
 * the longer chain wins afterwards. A checkpoint is final when more than two thirds vote for it.
 *
 * With `VOTES=no` a driver casts no vote. While the file `$DIR/stand-still` exists it does nothing,
 * as if it had died.
 */
import { createHmac } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'

const SLOT_MS = 1_000
const EPOCH_BLOCKS = 8
const BUILD_MS = 200
const POLL_MS = 150
const PEER_ANSWER_MS = 300
const PORTS = { peers: 28_547, engine: 28_548, step: 10 }
const ZERO = `0x${'0'.repeat(64)}`

/** An execution payload, of which only these fields are read. */
interface Block {
  readonly blockHash: string
  readonly parentHash: string
}

/** What a driver tells its peers: its blocks from the genesis on, and its checkpoint. */
interface State {
  readonly hashes: readonly string[]
  readonly vote: string | null
}

const { NET, DIR, VOTES } = process.env
const index = Number(process.env['INDEX'])
const size = Number(process.env['VALIDATORS'])
const secret = Buffer.from(readFileSync(`${NET}/jwt`, 'utf8'), 'hex')
const blocks = new Map<string, Block>()
let hashes: readonly string[] = []
let finalized = ZERO

async function call<Result>(method: string, ...params: unknown[]): Promise<Result> {
  const claim = [{ alg: 'HS256', typ: 'JWT' }, { iat: Math.floor(Date.now() / 1_000) }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const token = `${claim}.${createHmac('sha256', secret).update(claim).digest('base64url')}`
  const response = await fetch(`http://127.0.0.1:${PORTS.engine + PORTS.step * index}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
  })
  const answer = (await response.json()) as { result: Result; error?: { message: string } }
  if (answer.error !== undefined) throw new Error(`${method}: ${answer.error.message}`)
  return answer.result
}

async function askPeer<Result>(peer: number, path: string): Promise<Result> {
  const url = `http://127.0.0.1:${PORTS.peers + PORTS.step * peer}/${path}`
  const response = await fetch(url, { signal: AbortSignal.timeout(PEER_ANSWER_MS) })
  return (await response.json()) as Result
}

function describeState(): State {
  const checkpoint = EPOCH_BLOCKS * (Math.floor((hashes.length - 1) / EPOCH_BLOCKS) - 1)
  return { hashes, vote: VOTES === 'no' || checkpoint <= 0 ? null : (hashes[checkpoint] ?? null) }
}

function chooseHead(attributes: object | null = null) {
  const choice = {
    headBlockHash: hashes.at(-1),
    safeBlockHash: finalized,
    finalizedBlockHash: finalized,
  }
  return call<{ payloadId: string | null }>('engine_forkchoiceUpdatedV3', choice, attributes)
}

async function importBlock(block: Block): Promise<void> {
  const { status } = await call<{ status: string }>('engine_newPayloadV3', block, [], ZERO)
  if (status === 'VALID') return void blocks.set(block.blockHash, block)
  // After a kill geth has blocks without their state, which it computes for a new head. It
  // ignores that head until its present one is confirmed
  // (verification/findings/geth-head-after-kill.sh).
  const { hash } = await call<{ hash: string }>('eth_getBlockByNumber', 'latest', false)
  for (const headBlockHash of [hash, block.parentHash]) {
    const choice = { headBlockHash, safeBlockHash: ZERO, finalizedBlockHash: ZERO }
    await call('engine_forkchoiceUpdatedV3', choice, null)
  }
  throw new Error(`a block is ${status}`)
}

/** Adopts the longest chain of the peers that has the finalized block, and counts their votes. */
async function follow(): Promise<void> {
  const peers = Array.from({ length: size }, (_, peer) => peer).filter((peer) => peer !== index)
  const answers = await Promise.allSettled(peers.map((peer) => askPeer<State>(peer, '')))
  const states = answers.map((answer) => (answer.status === 'fulfilled' ? answer.value : null))
  const before = `${hashes.at(-1)} ${finalized}`
  for (const [place, state] of states.entries()) {
    const theirs = state?.hashes ?? []
    if (theirs.length <= hashes.length || (finalized !== ZERO && !theirs.includes(finalized)))
      continue
    for (const hash of theirs.slice(1).filter((each) => !blocks.has(each)))
      await importBlock(await askPeer<Block>(peers[place] ?? 0, hash))
    hashes = theirs
  }
  const votes = [describeState(), ...states].flatMap((state) => state?.vote ?? [])
  const winner = votes.find((vote) => 3 * votes.filter((each) => each === vote).length > 2 * size)
  if (winner !== undefined && hashes.indexOf(winner) > hashes.indexOf(finalized)) finalized = winner
  if (before !== `${hashes.at(-1)} ${finalized}`) await chooseHead()
}

async function propose(slot: number): Promise<void> {
  const { payloadId } = await chooseHead({
    timestamp: `0x${slot.toString(16)}`,
    prevRandao: ZERO,
    parentBeaconBlockRoot: ZERO,
    suggestedFeeRecipient: ZERO.slice(0, 42),
    withdrawals: [],
  })
  await delay(BUILD_MS)
  const built = await call<{ executionPayload: Block }>('engine_getPayloadV3', payloadId)
  await importBlock(built.executionPayload)
  hashes = [...hashes, built.executionPayload.blockHash]
  await chooseHead()
}

createServer(({ url = '/' }, response) =>
  response.end(JSON.stringify(blocks.get(url.slice(1)) ?? describeState())),
).listen(PORTS.peers + PORTS.step * index, '127.0.0.1')

for (let proposedSlot = 0; ; await delay(POLL_MS)) {
  if (existsSync(`${DIR}/stand-still`)) continue
  try {
    if (hashes.length === 0)
      hashes = [(await call<{ hash: string }>('eth_getBlockByNumber', '0x0', false)).hash]
    await follow()
    const slot = Math.floor(Date.now() / SLOT_MS)
    if (slot % size !== index || slot === proposedSlot) continue
    proposedSlot = slot
    await propose(slot)
  } catch (error) {
    console.log(`driver: ${String(error)}`)
  }
}
