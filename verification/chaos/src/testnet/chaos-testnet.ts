import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { RpcCallError, RpcClient, type RpcReply } from '@shardnet/client/rpc'
import { parseMetrics } from '@shardnet/node/metrics'
import { FaultPlan } from '@shardnet/operator/api'
import {
  clearFaults,
  type FaultStatus,
  faultsOf,
  LocalError,
  type LocalPlace,
  putFaults,
  statusOf,
  type TestnetStatus,
  type ValidatorStatus,
} from '@shardnet/operator/local'
import { type Seat, seatName } from '@shardnet/protocol/wire'

/** A fault, with the fields of the `Fault` kind. */
export type FaultRequest = Pick<FaultPlan, 'action'> & Partial<FaultPlan>

/** A committed block, and where its shard is meanwhile. */
export interface NewestBlock {
  readonly height: number
  readonly view: number
  /** By the clock of its proposer, which is this machine's. */
  readonly timeMs: number
  readonly shardView: number
}

const POLL_EVERY_MS = 100
const ANSWER_MS = 2_000
/** Each attempt takes up to 15 s. */
const ASKED_TIMES_MAX = 8
/** The longest wait without progress; enough for a machine ten times slower than a laptop. */
const WAIT_MS_MAX = 120_000

/** An expected event did not happen, and slowness cannot explain it: a liveness violation. */
export class StuckError extends Error {
  override readonly name = 'StuckError'
}

/**
 * A handle on a local testnet: it injects faults through the supervisor and polls the validators'
 * APIs.
 */
export class ChaosTestnet {
  readonly name: string
  readonly #place: LocalPlace
  readonly #signal: AbortSignal

  constructor(place: LocalPlace, name: string, signal: AbortSignal) {
    this.#place = place
    this.name = name
    this.#signal = signal
  }

  status(): Promise<TestnetStatus> {
    return this.#withRetries(() => statusOf(this.#place, this.name))
  }

  /** A supervisor on a machine that is too busy may answer late: it is asked again. */
  async #withRetries<T>(ask: () => Promise<T>): Promise<T> {
    for (let turn = 1; ; turn++) {
      try {
        return await ask()
      } catch (error) {
        const isLate = error instanceof LocalError && error.code === 'notRunning'
        if (!isLate || turn >= ASKED_TIMES_MAX) throw error
        await delay(POLL_EVERY_MS, undefined, { signal: this.#signal })
      }
    }
  }

  async validator(seat: Seat): Promise<ValidatorStatus> {
    const { validators } = await this.status()
    const found = validators.find(
      ({ shard, validator }) => shard === seat.shard && validator === seat.validator,
    )
    if (found === undefined) throw new StuckError(`there is no ${seat.shard}/${seat.validator}`)
    return found
  }

  /** Injects a fault, and resolves when it has begun. */
  async put(fault: FaultRequest): Promise<FaultStatus> {
    const plans = [FaultPlan.parse(fault)]
    const [put] = await this.#withRetries(() => putFaults(this.#place, this.name, plans))
    if (put === undefined) throw new StuckError('the supervisor took no fault')
    return put
  }

  /** A fault as it stands now. */
  async fault(id: string): Promise<FaultStatus> {
    const all = await this.#withRetries(() => faultsOf(this.#place, this.name))
    const found = all.find((each) => each.id === id)
    if (found === undefined) throw new StuckError(`the supervisor forgot fault ${id}`)
    return found
  }

  async clear(id: string | null): Promise<void> {
    await this.#withRetries(() => clearFaults(this.#place, this.name, id))
  }

  /** Ends a validator with SIGKILL and keeps it down until the returned function is called. */
  async hold(seat: Seat): Promise<() => Promise<void>> {
    const selector = { shards: [seat.shard], validators: [seat.validator] }
    const { id } = await this.put({ action: 'kill', for: '2h', selector })
    await this.until(`${seatName(seat)} is down`, async () => {
      const { state, pid } = await this.validator(seat)
      return state === 'down' && pid === null
    })
    return () => this.clear(id)
  }

  /**
   * Polls until a condition holds. The timeout restarts whenever `progress` changes, so a slow
   * machine does not fail.
   * @throws {StuckError} after two minutes without progress.
   */
  async until(
    what: string,
    isSo: () => Promise<boolean>,
    progress: () => string = () => '',
    everyMs = POLL_EVERY_MS,
  ): Promise<void> {
    let sinceMs = performance.now()
    let reported = progress()
    while (!(await isSo())) {
      const now = progress()
      if (now !== reported) sinceMs = performance.now()
      reported = now
      if (performance.now() - sinceMs > WAIT_MS_MAX)
        throw new StuckError(`${what}: not within ${WAIT_MS_MAX / 1_000} s ${reported}`.trimEnd())
      await delay(everyMs, undefined, { signal: this.#signal })
    }
  }

  /** Asks until there is an answer that is not null. @throws {StuckError} when none comes. */
  async poll<T>(what: string, ask: () => Promise<T | null>, progress?: () => string): Promise<T> {
    const answers: T[] = []
    const hasAnswer = async (): Promise<boolean> => {
      const answer = await ask()
      if (answer !== null) answers.push(answer)
      return answer !== null
    }
    await this.until(what, hasAnswer, progress)
    const [answer] = answers
    if (answer === undefined) throw new StuckError(`${what}: answered and not kept`)
    return answer
  }

  /** A validator's status; null if it does not answer. */
  askStatus(at: Pick<ValidatorStatus, 'httpAddress'>): Promise<RpcReply<'shardnet_status'> | null> {
    return orNull(new RpcClient(at.httpAddress).status({ timeoutMs: ANSWER_MS }))
  }

  /** Committed height of a shard, as its furthest validator says. */
  async heightOf(shard: number): Promise<number> {
    const { validators, network } = await this.status()
    const mayHaveMoved = (network?.protocol.reconfigureEveryMs ?? 0) > 0
    const asked = validators.filter(
      (each) => (mayHaveMoved || each.shard === shard) && each.state === 'running',
    )
    const replies = await Promise.all(asked.map((each) => this.askStatus(each)))
    return Math.max(
      0,
      ...replies.map((reply) => (reply?.shard === shard ? reply.committedHeight : 0)),
    )
  }

  /**
   * Newest committed block of a shard, from its furthest validator but one that is left out; null
   * when nobody answers.
   */
  async newestBlock(shard: number, without: number | null = null): Promise<NewestBlock | null> {
    const { validators } = await this.status()
    const asked = validators.filter(
      (each) => each.shard === shard && each.state === 'running' && each.validator !== without,
    )
    const replies = (
      await Promise.all(asked.map(async (each) => ({ each, reply: await this.askStatus(each) })))
    ).flatMap(({ each, reply }) => (reply === null ? [] : [{ each, ...reply }]))
    const [furthest] = replies.toSorted((a, b) => b.committedHeight - a.committedHeight)
    if (furthest === undefined) return null
    const { each, committedHeight: height } = furthest
    const client = new RpcClient(each.httpAddress)
    const block = await orNull(
      client.call('shardnet_getBlock', { height }, { timeoutMs: ANSWER_MS }),
    )
    const shardView = Math.max(...replies.map(({ view }) => view))
    return block && { view: block.view, timeMs: block.timeMs, height, shardView }
  }

  /**
   * Waits until a validator is ready or observes, has a quorum of peers, and executed what its
   * shard had committed by now.
   */
  async untilInSync(seat: Seat): Promise<void> {
    let target = { shard: seat.shard, height: await this.heightOf(seat.shard) }
    let seen = ''
    const isInSync = async (): Promise<boolean> => {
      const status = await this.validator(seat)
      if (status.state !== 'running') {
        seen = `(${status.state}, ${status.restarts} restarts, last: ${status.lastEnd})`
        return false
      }
      const reply = await this.askStatus(status)
      seen =
        reply === null
          ? '(no answer)'
          : `(committed ${reply.committedHeight}, executed ${reply.executedHeight}, ${reply.notReady})`
      if (reply !== null && reply.shard !== target.shard)
        target = { shard: reply.shard, height: await this.heightOf(reply.shard) }
      const isFollowing = reply !== null && (reply.notReady?.startsWith('observing') ?? true)
      return isFollowing && reply.executedHeight >= target.height
    }
    await this.until(
      `${seatName(seat)} is in sync with height ${target.height}`,
      isInSync,
      () => seen,
    )
  }

  /**
   * Frames that a validator's link rules dropped or held back since its start. It is asked until it
   * answers: silence is no number.
   */
  shapedFrames(seat: Seat): Promise<number> {
    return this.poll(`frames that ${seatName(seat)} shaped`, async () => {
      const { httpAddress } = await this.validator(seat)
      return this.metric(httpAddress, 'shardnet_network_shaped_frames_total')
    })
  }

  /** 0 without such an account. The validator is asked until it answers. */
  balanceOf(
    { httpAddress }: Pick<ValidatorStatus, 'httpAddress'>,
    address: string,
  ): Promise<number> {
    const client = new RpcClient(httpAddress)
    const ask = async (): Promise<number> => {
      const account = await client.call(
        'shardnet_getAccount',
        { address },
        { timeoutMs: ANSWER_MS },
      )
      return Number(account?.balance ?? 0)
    }
    return this.poll(`the balance of ${address}`, () => orNull(ask()))
  }

  /** Sum of a metric over its labels; null when there is no answer, or it is not in it. */
  async metric(httpAddress: string, name: string): Promise<number | null> {
    const client = new RpcClient(httpAddress)
    const page = await orNull(client.get('/metrics', { timeoutMs: ANSWER_MS }))
    const metrics = parseMetrics(page?.text ?? '')
    return metrics.samples(name).length === 0 ? null : metrics.total(name)
  }
}

/** What was asked of a validator, or null when it did not answer. */
async function orNull<T>(asked: Promise<T>): Promise<T | null> {
  try {
    return await asked
  } catch (error) {
    if (error instanceof RpcCallError) return null
    throw error
  }
}

/** What a log file gained since this was made. */
export class LogSince {
  readonly #file: string
  readonly #from: number

  constructor(file: string) {
    this.#file = file
    this.#from = withFile(file, (descriptor) => fstatSync(descriptor).size)
  }

  text(): string {
    return withFile(this.#file, (descriptor) => {
      const bytes = Buffer.alloc(Math.max(0, fstatSync(descriptor).size - this.#from))
      readSync(descriptor, bytes, 0, bytes.length, this.#from)
      return bytes.toString('utf8')
    })
  }
}

function withFile<T>(file: string, read: (descriptor: number) => T): T {
  const descriptor = openSync(file, 'r')
  try {
    return read(descriptor)
  } finally {
    closeSync(descriptor)
  }
}
