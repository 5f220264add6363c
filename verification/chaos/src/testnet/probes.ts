/** What a scenario reads from the validators of its testnet. */
import { nullIfCallFailed, RpcClient, type RpcReply } from '@shardnet/client/rpc'
import { parseMetrics } from '@shardnet/node/metrics'
import type { ValidatorStatus } from '@shardnet/operator/local'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import type { LocalTestnet } from '@shardnet/cli/testing'

/** A committed block, and where its shard is meanwhile. */
export interface NewestBlock {
  readonly height: number
  readonly view: number
  /** By the clock of its proposer, which is this machine's. */
  readonly timeMs: number
  readonly shardView: number
}

const ANSWER_MS = 2_000

/** A validator's status; null if it does not answer. */
export function askStatus(
  at: Pick<ValidatorStatus, 'httpAddress'>,
): Promise<RpcReply<'shardnet_status'> | null> {
  return new RpcClient(at.httpAddress).status({ timeoutMs: ANSWER_MS }).catch(nullIfCallFailed)
}

/** Committed height of a shard, as its furthest validator says. */
export async function heightOf(testnet: LocalTestnet, shard: number): Promise<number> {
  const { validators, network } = await testnet.status()
  const mayHaveMoved = (network?.protocol.reconfigureEveryMs ?? 0) > 0
  const asked = validators.filter(
    (each) => (mayHaveMoved || each.shard === shard) && each.state === 'running',
  )
  const replies = await Promise.all(asked.map((each) => askStatus(each)))
  return Math.max(
    0,
    ...replies.map((reply) => (reply?.shard === shard ? reply.committedHeight : 0)),
  )
}

/**
 * Newest committed block of a shard, from its furthest validator but one that is left out; null
 * when nobody answers.
 */
export async function newestBlock(
  testnet: LocalTestnet,
  shard: number,
  without: number | null = null,
): Promise<NewestBlock | null> {
  const { validators } = await testnet.status()
  const asked = validators.filter(
    (each) => each.shard === shard && each.state === 'running' && each.validator !== without,
  )
  const replies = (
    await Promise.all(asked.map(async (each) => ({ each, reply: await askStatus(each) })))
  ).flatMap(({ each, reply }) => (reply === null ? [] : [{ each, ...reply }]))
  const [furthest] = replies.toSorted((a, b) => b.committedHeight - a.committedHeight)
  if (furthest === undefined) return null
  const { each, committedHeight: height } = furthest
  const client = new RpcClient(each.httpAddress)
  const block = await client
    .call('shardnet_getBlock', { height }, { timeoutMs: ANSWER_MS })
    .catch(nullIfCallFailed)
  const shardView = Math.max(...replies.map(({ view }) => view))
  return block && { view: block.view, timeMs: block.timeMs, height, shardView }
}

/**
 * Waits until a validator is ready or observes, has a quorum of peers, and executed what its
 * shard had committed by now.
 */
export async function untilInSync(testnet: LocalTestnet, seat: Seat): Promise<void> {
  let target = { shard: seat.shard, height: await heightOf(testnet, seat.shard) }
  let seen = ''
  const isInSync = async (): Promise<boolean> => {
    const status = await testnet.validator(seat)
    if (status.state !== 'running') {
      seen = `(${status.state}, ${status.restarts} restarts, last: ${status.lastEnd})`
      return false
    }
    const reply = await askStatus(status)
    seen =
      reply === null
        ? '(no answer)'
        : `(committed ${reply.committedHeight}, executed ${reply.executedHeight}, ${reply.notReady})`
    if (reply !== null && reply.shard !== target.shard)
      target = { shard: reply.shard, height: await heightOf(testnet, reply.shard) }
    const isFollowing = reply !== null && (reply.notReadyCode ?? 'observing') === 'observing'
    return isFollowing && reply.executedHeight >= target.height
  }
  await testnet.until(`${seatName(seat)} is in sync with height ${target.height}`, isInSync, {
    progress: () => seen,
  })
}

/**
 * Frames that a validator's link rules dropped or held back since its start. It is asked until it
 * answers: silence is no number.
 */
export function shapedFrames(testnet: LocalTestnet, seat: Seat): Promise<number> {
  return testnet.until(`frames that ${seatName(seat)} shaped`, async () => {
    const { httpAddress } = await testnet.validator(seat)
    return readMetric(httpAddress, 'shardnet_network_shaped_frames_total')
  })
}

/** 0 without such an account. The validator is asked until it answers. */
export function readBalance(
  testnet: LocalTestnet,
  { httpAddress }: Pick<ValidatorStatus, 'httpAddress'>,
  address: string,
): Promise<number> {
  const client = new RpcClient(httpAddress)
  const ask = async (): Promise<number> => {
    const account = await client.call('shardnet_getAccount', { address }, { timeoutMs: ANSWER_MS })
    return Number(account?.balance ?? 0)
  }
  return testnet.until(`the balance of ${address}`, () => ask().catch(nullIfCallFailed))
}

/** Sum of a metric over its labels; null when there is no answer, or it is not in it. */
export async function readMetric(httpAddress: string, name: string): Promise<number | null> {
  const client = new RpcClient(httpAddress)
  const page = await client.get('/metrics', { timeoutMs: ANSWER_MS }).catch(nullIfCallFailed)
  const metrics = parseMetrics(page?.text ?? '')
  return metrics.samples(name).length === 0 ? null : metrics.total(name)
}
