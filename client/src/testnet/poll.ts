/**
 * Asks the members of one shard's committee the same question until their answers decide it. Each
 * member is asked again and again at its own pace, so one that hangs holds up no other, and only
 * its latest answer counts. The caller's `decide` says when the answers suffice, for example
 * when f + 1 are equal. The steps of a payment ask only f + 1 members at first, and the others as
 * soon as one of those fails, disagrees or is late.
 *
 * That number protects only within the present committee. Answers of two committees do not add up,
 * so a poll begins again when the client learns of a new configuration. Where committees change, f
 * + 1 members of a former one might all be faulty by now, so a question that trusts their answers
 * needs a recent header with a quorum's certificate (`header-search.ts`).
 *
 * While it runs, a poll also asks for new addresses and for a successor network. Reads, sends, and
 * the waits for credits and decisions are built on such questions.
 */
import { parsePrunedHeight } from '../rpc/pruned.ts'
import { RpcCallError } from '../rpc/rpc-client.ts'
import { pause, shuffled, runWithinLimits } from '../waiting.ts'
import { ClientError } from './client-error.ts'
import type { Connection } from './connection.ts'
import { fetchNewestHeaderAge, type HeaderAge, describeHeaderProblem } from './header-search.ts'
import type { Network } from './network.ts'
import type { Progress } from './operation.ts'
import { shareRequests } from './shared-requests.ts'
import type { Validator } from './validator.ts'

/** A poll's pause between two requests to one validator. A large committee is polled less often. */
const PAUSE_MS = { first: 50, growth: 1.5, last: 500, perSeat: 5 }
/**
 * A validator holds a watch until it has news, so a poll asks again at once. It pauses only for
 * this share of the time that it has waited, which bounds the requests of a long wait.
 */
const WATCH_PAUSE_SHARE = 1 / 16
/** The largest committee whose members a poll watches without a pause. */
const WATCHED_SEATS_MAX = 16
const REFRESH_EVERY_MS = { usually: 1_000, inPause: 200 }
/** The time after which a poll that began with f + 1 members also asks the others. */
const WIDEN_MS = { read: 100, watch: 250 }
/** The time that a poll waits for slow validators before its answers count as settled. */
const SETTLE_MS = 1_000
/**
 * Signals that a poll must restart: the committee has changed, and the answers of two committees do
 * not add up to f + 1, or it is no longer known to be the current one.
 */
const RESEATED = Symbol('reseated')

/** The connection, progress and abort signal that all steps of a call share. */
export interface Context {
  readonly connection: Connection
  readonly progress: Progress
  readonly signal: AbortSignal
}

/** The responses that a poll has received from a committee so far. */
export interface CommitteeResponses<Answer> {
  /** The latest answer of each validator that has answered a poll. */
  readonly answers: ReadonlyMap<Validator, Answer>
  /**
   * Whether a poll should wait for no more answers: all but f validators have answered, every
   * request has ended, or a second has passed.
   */
  readonly isSettled: boolean
  /** The milliseconds since a poll first asked a shard's present committee. */
  readonly elapsedMs: number
}

/** A question to all validators of a shard. */
export interface Question<Answer, Result> {
  readonly network: Network
  readonly shard: number
  /** The subject of a poll of validators, as words that complete "timed out while waiting for". */
  readonly subject: string
  /**
   * The behaviour when fewer than f + 1 validators answer: `fail`, or `wait` for them, or
   * `outlive`, which also goes on asking a network that has a successor, for as long as it answers.
   */
  readonly patience: 'fail' | 'wait' | 'outlive'
  /**
   * Whether a poll's question to validators names no height. "Pruned" is then also the answer about
   * an event that is still to come, and no reason to give up.
   */
  readonly isOfAnyHeight?: boolean
  /**
   * Whether a poll verifies the validators' answers instead of trusting them, so that a former
   * committee may be asked.
   */
  readonly believesNobody?: boolean
  /** Whether a validator holds each request of this poll until it has news (`shardnet_watch`). */
  readonly isWatch?: boolean
  /** Whether the answers of f + 1 members usually decide, so that no more are asked at first. */
  readonly asksFewFirst?: boolean
  /** Asks one validator a poll's question. Resolves to null if the validator has no answer yet. */
  ask(validator: Validator, signal: AbortSignal): Promise<Answer | null>
  /**
   * Returns the poll's result once the validators' answers suffice, or undefined to keep polling.
   */
  decide(heard: CommitteeResponses<Answer>): Result | undefined
}

/** The longest pause between two requests of a poll to one validator, in milliseconds. */
export function computeLongestPollPauseMs(committeeSize: number): number {
  return Math.max(PAUSE_MS.last, PAUSE_MS.perSeat * committeeSize)
}

/** Returns the largest group of equal answers, or undefined if it has fewer than `needed`. */
export function findAgreeingAnswers<Answer>(
  answers: Iterable<Answer>,
  needed: number,
  keyOf: (answer: Answer) => string = JSON.stringify,
): readonly Answer[] | undefined {
  const groups = new Map<string, Answer[]>()
  for (const answer of answers) {
    const key = keyOf(answer)
    groups.set(key, [...(groups.get(key) ?? []), answer])
  }
  return [...groups.values()]
    .sort((a, b) => b.length - a.length)
    .find(({ length }) => length >= needed)
}

/**
 * Asks each validator of a shard one question again and again, each at its own pace, until their
 * answers decide it.
 * @returns null if the network has a successor by then, which may be asked instead.
 * @throws ClientError when too few can answer, or they may be a former committee; the reason of the
 * signal.
 */
export async function pollCommittee<Answer, Result>(
  context: Context,
  question: Question<Answer, Result>,
): Promise<Result | null> {
  const { network, shard } = question
  const run = <A, R>(asked: Question<A, R>) =>
    runWithinLimits(context, (signal) => new Poll({ ...context, signal }, asked).run())
  for (;;) {
    context.progress.waitsFor = question.subject
    await locateCommittee(context, network, shard)
    if (mayBeDecided(question)) {
      const result = await run(question)
      if (result !== RESEATED) return result
    } else if ((await run(buildHeaderQuestion(context, question))) === null) return null
  }
}

/** Notes that a call waits for a resharding to end, so that the successor is looked for eagerly. */
export function notePause({ progress }: Context, network: Network): undefined {
  progress.waitsFor = 'a resharding to end'
  network.pausedAtMs = performance.now()
}

type Asked = Pick<Question<never, never>, 'network' | 'shard' | 'patience' | 'believesNobody'>

function mayBeDecided({ network, shard, believesNobody }: Asked): boolean {
  return believesNobody === true || network.isCommitteeCurrent(shard)
}

/**
 * Builds the poll question that asks validators for a recent certified header. It is asked first if
 * their committee may be a former one.
 */
function buildHeaderQuestion(
  { progress }: Context,
  { network, shard, patience }: Asked,
): Question<HeaderAge, true> {
  const { idleBlockIntervalMs, viewTimeoutMs } = network.genesis.protocol
  const block = `recent block of shard ${shard} that proves who its present validators are`
  return {
    network,
    shard,
    subject: `a ${block}`,
    patience,
    believesNobody: true,
    ask: (validator, signal) => fetchNewestHeaderAge(network, shard, validator, signal),
    decide: ({ answers, elapsedMs }) => {
      if (network.isCommitteeCurrent(shard)) return true
      if (answers.size < network.needed) return undefined
      const problem = describeHeaderProblem(network, [...answers.values()])
      progress.waitsFor = `a ${block} (${problem})`
      // A shard that has just been started makes its next block within this time.
      if (patience === 'fail' && elapsedMs > idleBlockIntervalMs + 2 * viewTimeoutMs)
        throw new ClientError('noRecentBlock', `found no ${block}; ${problem}`)
      return undefined
    },
  }
}

/**
 * Discovers a shard's current validators and their addresses. Resolves when they are known, or when
 * all requests have failed.
 */
export async function locateCommittee(
  context: Context,
  network: Network,
  shard: number,
): Promise<void> {
  if (network.mayBeOutdated) await awaitEndpointRefresh(context, network, shard)
  const unknown = network
    .listMemberIdShards(shard)
    .filter((origin) => !network.directory.knows(origin))
  await Promise.all(unknown.map((origin) => awaitEndpointRefresh(context, network, origin)))
}

/** The longest wait for another call's discovery, whose URLs may hang. */
const SHARED_DISCOVERY_MS = 1_000

/** Waits for a discovery of a shard's addresses, which concurrent calls share. */
async function awaitEndpointRefresh(
  { connection, signal }: Context,
  network: Network,
  shard: number,
): Promise<void> {
  const { discoveries } = network
  for (let shared = discoveries.get(shard); shared !== undefined; shared = discoveries.get(shard)) {
    const isDone = await Promise.race([shared, pause(SHARED_DISCOVERY_MS, signal)])
    signal.throwIfAborted()
    if (isDone === true) return
    if (isDone === undefined) break
  }
  const looks = connection.refreshEndpoints(network, shard, signal)
  const all = Promise.all(looks)
  const first = Promise.race([all, ...looks.map(async (look) => (await look) || all)])
  const own = first.then(() => !signal.aborted)
  discoveries.set(shard, own)
  await own.finally(() => discoveries.get(shard) === own && discoveries.delete(shard))
  signal.throwIfAborted()
}

class Poll<Answer, Result> {
  readonly #context: Context
  readonly #question: Question<Answer, Result>
  readonly #committee: readonly Validator[]
  readonly #answers = new Map<Validator, Answer>()
  /** The outcome of a poll's latest request to each validator. */
  readonly #ends = new Map<Validator, 'answered' | 'unreachable' | 'pruned'>()
  /** The validators whose latest request ended without an error. */
  readonly #didAnswer = new Set<Validator>()
  readonly #startMs = performance.now()
  /** Is resolved when the members that were asked first cannot decide by themselves. */
  readonly #needsOthers = Promise.withResolvers<void>()
  #secondChance: 'open' | 'looking' | 'used' = 'open'

  constructor(context: Context, question: Question<Answer, Result>) {
    this.#context = context
    this.#question = question
    this.#committee = question.network.committee(question.shard)
  }

  async run(): Promise<Result | null | typeof RESEATED> {
    const { network, shard, asksFewFirst = false } = this.#question
    if (!asksFewFirst) return Promise.race([this.#watch(), this.#askAll(this.#committee)])
    const others = network.listInAskingOrder(shard)
    const first = others.splice(0, network.needed)
    const result = await Promise.race([this.#watch(), this.#askAll(first), this.#askLater(others)])
    for (const each of first) if (!this.#answers.has(each)) each.outrunAtMs = performance.now()
    return result
  }

  #askAll(members: readonly Validator[]): Promise<Result | null | typeof RESEATED> {
    return Promise.race(members.map((each) => this.#keepAsking(each)))
  }

  /** Asks these members once those that were asked first have failed, disagreed or taken long. */
  async #askLater(members: readonly Validator[]): Promise<Result | null | typeof RESEATED> {
    const { signal } = this.#context
    const widenMs = WIDEN_MS[this.#question.isWatch === true ? 'watch' : 'read']
    await Promise.race([this.#needsOthers.promise, pause(widenMs, signal)])
    signal.throwIfAborted()
    return this.#askAll(members)
  }

  /**
   * Refreshes the endpoints periodically, since addresses change and a successor can appear while
   * its predecessor still answers.
   */
  async #watch(): Promise<never> {
    const { connection, signal } = this.#context
    const { network, shard } = this.#question
    for (; ; await pause(REFRESH_EVERY_MS.inPause / 2, signal)) {
      signal.throwIfAborted()
      const [origin = shard] = shuffled(network.listMemberIdShards(shard))
      const ageMs = performance.now() - (network.lookedAtMs.get(origin) ?? -Infinity)
      // Not awaited, or a validator that hangs would slow down the search for all.
      if (ageMs >= REFRESH_EVERY_MS[network.awaitsSuccessor ? 'inPause' : 'usually'])
        void Promise.allSettled(connection.refreshEndpoints(network, origin, signal))
    }
  }

  async #keepAsking(validator: Validator): Promise<Result | null | typeof RESEATED> {
    const { network, shard } = this.#question
    const { signal } = this.#context
    for (let ms = PAUSE_MS.first; ; ms = Math.min(PAUSE_MS.last, ms * PAUSE_MS.growth)) {
      await this.#askOnce(validator)
      signal.throwIfAborted()
      if (network.committee(shard) !== this.#committee || !mayBeDecided(this.#question))
        return RESEATED
      const result = this.#result()
      if (result !== undefined) return result
      if (!this.#didAnswer.has(validator) || this.#answers.size >= network.needed)
        this.#needsOthers.resolve()
      await this.#giveUpIfHopeless()
      const pauseMs = this.#choosePauseMs(validator, ms)
      if (pauseMs === 0) continue
      const ends = network.awaitsSuccessor
        ? AbortSignal.any([signal, network.handedOver.signal])
        : signal
      await pause(pauseMs, ends)
      signal.throwIfAborted()
    }
  }

  #choosePauseMs(validator: Validator, grownMs: number): number {
    const seats = this.#committee.length
    const hasWaited =
      this.#question.isWatch === true &&
      shareRequests(validator).hasWatch &&
      this.#didAnswer.has(validator)
    if (!hasWaited || seats > WATCHED_SEATS_MAX) return Math.max(grownMs, PAUSE_MS.perSeat * seats)
    const shareMs = (performance.now() - this.#startMs) * WATCH_PAUSE_SHARE
    if (shareMs >= PAUSE_MS.first / 4) return Math.min(shareMs, PAUSE_MS.last)
    // A shorter pause would only part this call from the others that share its requests. A member
    // that has given its answer is asked again only if the others take long.
    return this.#answers.has(validator) ? PAUSE_MS.first : 0
  }

  async #askOnce(validator: Validator): Promise<void> {
    try {
      const answer = await this.#question.ask(validator, this.#context.signal)
      if (answer === null) this.#answers.delete(validator)
      else this.#answers.set(validator, answer)
      this.#ends.set(validator, 'answered')
      this.#didAnswer.add(validator)
    } catch (error) {
      if (!(error instanceof RpcCallError)) throw error
      this.#didAnswer.delete(validator)
      const end = parsePrunedHeight(error) === null ? 'answered' : 'pruned'
      this.#ends.set(validator, error.failure.kind === 'unreachable' ? 'unreachable' : end)
    }
  }

  #result(): Result | null | undefined {
    const { network, patience, subject } = this.#question
    const { length } = this.#committee
    const isReplaced = network.decidedAttempt !== null
    if (isReplaced && patience !== 'outlive') return null
    const elapsedMs = performance.now() - this.#startMs
    const isSettled =
      this.#answers.size > length - network.needed ||
      this.#ends.size === length ||
      elapsedMs > SETTLE_MS
    this.#context.progress.waitsFor = `${subject}${this.#count('answered') < network.needed ? ` (${this.#describeShortage()})` : ''}`
    const result = this.#question.decide({ answers: this.#answers, isSettled, elapsedMs })
    return result === undefined && isReplaced && this.#isHopeless() ? null : result
  }

  /**
   * Refreshes the addresses once if too few validators can answer, and then gives up.
   * @throws ClientError if too many have pruned the answer, or too few answer after the refresh.
   */
  async #giveUpIfHopeless(): Promise<void> {
    const { network, shard, patience, isOfAnyHeight } = this.#question
    if (!this.#isHopeless()) return
    if (this.#count('pruned') >= network.needed) {
      if (isOfAnyHeight === true) return
      throw new ClientError('pruned', this.#describeShortage())
    }
    if (patience !== 'fail' || this.#secondChance === 'looking') return
    if (this.#secondChance === 'used') {
      // The count is only right once every validator has been asked.
      if (this.#ends.size === this.#committee.length)
        throw new ClientError('unreachable', this.#describeShortage())
      return
    }
    this.#secondChance = 'looking'
    await Promise.all(
      this.#context.connection.refreshEndpoints(network, shard, this.#context.signal),
    )
    this.#ends.clear()
    this.#secondChance = 'used'
  }

  #isHopeless(): boolean {
    const lost = this.#count('unreachable') + this.#count('pruned')
    return this.#committee.length - lost < this.#question.network.needed
  }

  #describeShortage(): string {
    const { network, shard } = this.#question
    const all = `of the ${this.#committee.length} validators of shard ${shard}`
    const pruned = this.#count('pruned')
    if (pruned >= network.needed)
      return `${pruned} ${all} have pruned the heights that may hold the answer`
    return `${this.#count('answered')} ${all} answered, and ${network.needed} are needed`
  }

  #count(end: 'answered' | 'unreachable' | 'pruned'): number {
    return [...this.#ends.values()].filter((each) => each === end).length
  }
}
