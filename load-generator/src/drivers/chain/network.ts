import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { ChainInputError, type ChainSpec } from '../../workload/profiles/chain-spec.ts'
import { findChainKind } from '../../common/chain-kinds.ts'
import { LoadError } from '../../common/network.ts'
import type { Answer, Encoded, FinalityTag, Identity } from './chain.ts'
import { type ComparedEndpoints, listCurrentEndpoints } from './current-endpoints.ts'
import { type Endpoint, LIMIT_WAIT_MS, RpcError, catchRpcError } from './endpoint.ts'

const ASK_MS = 15_000
const ASK_AGAIN_MS = 250
/**
 * The limits on retrying an RPC request: its error counts as lasting after this many attempts, or
 * after one attempt of this length.
 */
const RETRY = { tries: 5, ms: 5_000 }
/** The time after which the wait for an endpoint's first answer is mentioned. */
const WAIT_SHOWN_MS = 3_000
const WATCH_EVERY_MS = 20
/** The longest wait for nodes that are syncing. */
const SYNC_MS_MAX = 300_000
/** The longest interval between blocks that is waited for on a chain that is not timed yet. */
export const SLOW_BLOCK_MS = 60_000
/**
 * The longest wait for a block while a chain's block interval is measured. It is shorter if a
 * funder's transfer can time the chain.
 */
const QUIET_MS = { withFunder: 3_000, without: 15_000 }
/**
 * The number of requests that read the starting height, since one URL may lead to nodes that lag.
 */
const START_READS = 4
const MISSING_METHOD =
  /method.{0,60}(?:not (?:found|supported|available|allowed|implemented)|does not exist)|(?:unsupported|unknown) method/i
/**
 * The minimum time for which a chain is watched to measure its block interval. At least one
 * interval is watched.
 */
const TIMED_MS = 1_500
const ASSUMED_BLOCK_MS = 1_000
/** The blocks within which a finality tag must advance; Ethereum finalizes within 3 × 32. */
const TAG_BLOCKS_MAX = 100
const POLLS_PER_BLOCK = 40
const POLL_MS = { min: 10, max: 250, ofTag: 100, gap: 1 }

/** A chain's RPC and endpoints, with the finality rule by which a block counts. */
export interface ChainEndpoints extends ComparedEndpoints {
  readonly tag: 'latest' | FinalityTag
  /** The number of blocks that must follow a block before it counts. */
  readonly confirmations: number
}

/** The pace at which a chain made blocks before the load. */
export interface BlockTiming {
  /**
   * The milliseconds between a chain's blocks, or until a block on demand; an assumed value if the
   * chain could not be timed.
   */
  readonly blockMs: number
  readonly isTimed: boolean
  /** Whether the chain made no block without a transaction. */
  readonly isIdle: boolean
  /**
   * The most blocks by which the newest block that meets the finality rule lagged behind the head.
   */
  readonly lagBlocks: number
}

/** A running chain, as it was found before the load. */
export interface Network extends ChainEndpoints, BlockTiming {
  /** The identity that each endpoint reported. */
  readonly identities: readonly Identity[]
  readonly chainId: string
  /**
   * Whether the blocks that a run counts as committed are final, so that a change of one is
   * reported as a violation.
   */
  readonly isFinal: boolean
  /**
   * The finality tag, such as `finalized`, that is followed beside the newest block; absent on a
   * chain without one.
   */
  readonly finalityTag?: FinalityTag | undefined
  readonly pollMs: number
}

/**
 * Reads the height of an endpoint's newest block with a tag.
 * @throws {RpcError}
 */
export async function readHeight(
  { chain }: Pick<ChainEndpoints, 'chain'>,
  endpoint: Endpoint,
  tag: ChainEndpoints['tag'],
): Promise<number> {
  if (tag === 'latest' || chain.tagged === undefined) return chain.head(endpoint)
  return (await chain.tagged(endpoint, tag)).height
}

/** Whether a node has answered that it lacks a method. */
function isMissingMethod({ code, message }: RpcError): boolean {
  return code === 'refused' && MISSING_METHOD.test(message)
}

/** Whether a node lacks a method, or a proxy forbids it. */
export function isMethodUnavailable(error: RpcError): boolean {
  return error.code === 'denied' || isMissingMethod(error)
}

/**
 * Runs a sequence of RPC calls that an abort signal may stop at any request, also during a pause
 * for a rate limit. No refund to the funder may follow a sequence that fails, since the endpoints
 * then keep the signal.
 */
export async function runInterruptibly<Result>(
  { endpoints }: Pick<ChainEndpoints, 'endpoints'>,
  signal: AbortSignal,
  step: () => Promise<Result>,
): Promise<Result> {
  for (const endpoint of endpoints) endpoint.signal = signal
  const result = await step()
  for (const endpoint of endpoints) endpoint.signal = undefined
  return result
}

/**
 * Asks the endpoints that agree with a quorum, one after the other, until one answers.
 * @throws {LoadError} after 15 seconds of errors or without a quorum, or at once for a missing
 * method, a lasting limit or a closed endpoint.
 */
export async function askAnyEndpoint<Result>(
  access: ComparedEndpoints,
  question: (endpoint: Endpoint) => Promise<Result>,
): Promise<Result> {
  let untilMs = Infinity
  const failed = new Set<Endpoint>()
  for (;;) {
    const current = await awaitCurrentEndpoints(access)
    if (current.every((each) => failed.has(each))) failed.clear()
    const endpoint = must(
      current.find((each) => !failed.has(each)),
      'a chain has endpoints',
    )
    try {
      return await question(endpoint)
    } catch (error) {
      const failure = catchRpcError(error)
      failed.add(endpoint)
      untilMs = Math.min(untilMs, performance.now() + ASK_MS)
      const isOver = isLasting(endpoint, failure) || performance.now() > untilMs
      if (isOver && current.every((each) => failed.has(each)))
        throw createUnreachableError(endpoint, failure)
      await delay(ASK_AGAIN_MS)
    }
  }
}

/**
 * Lists the endpoints that agree with a quorum, once there are any.
 * @throws {LoadError} after 15 seconds, or at once if an endpoint's failure will last.
 */
export async function awaitCurrentEndpoints(
  access: ComparedEndpoints,
): Promise<readonly Endpoint[]> {
  for (const untilMs = performance.now() + ASK_MS; ; await delay(ASK_AGAIN_MS)) {
    const { endpoints, failure } = await listCurrentEndpoints(access)
    if (endpoints.length > 0) return endpoints
    if (performance.now() <= untilMs && !(failure && isLasting(...failure))) continue
    if (failure !== undefined) throw createUnreachableError(...failure)
    throw new LoadError('unreachable', `No ${access.quorum} endpoints have the same recent block.`)
  }
}

function isLasting(endpoint: Endpoint, failure: RpcError): boolean {
  return endpoint.isClosed || failure.code === 'limited' || isMissingMethod(failure)
}

/**
 * Waits until a quorum of the endpoints is not syncing, since the pace of such a node is not the
 * chain's.
 * @throws {LoadError} after five minutes.
 */
export async function waitUntilSynced(
  { chain, endpoints, quorum }: ChainEndpoints,
  say: (text: string) => void,
): Promise<void> {
  const untilMs = performance.now() + SYNC_MS_MAX
  for (let hasSaid = false; ; hasSaid = true) {
    const answers = await Promise.all(
      endpoints.map((each) => chain.isSyncing(each).catch(catchRpcError)),
    )
    // After a wait, silence is no sign that a node has finished.
    const syncing = endpoints.filter((_, i) =>
      hasSaid ? answers[i] !== false : answers[i] === true,
    )
    if (endpoints.length - syncing.length >= quorum) return
    const names = syncing.map(({ name }) => name).join(', ')
    if (performance.now() > untilMs)
      throw new LoadError('unreachable', `${names} did not finish syncing in five minutes.`)
    if (!hasSaid) say(`Waiting for ${names} to finish syncing.`)
    await delay(ASK_AGAIN_MS)
  }
}

/**
 * Finds the finality tag, such as `finalized`, that a run follows beside the newest block;
 * undefined if there is none.
 */
export async function findFinalityTag(access: ChainEndpoints): Promise<FinalityTag | undefined> {
  const { chain, endpoints, tag, confirmations } = access
  if (tag !== 'latest') return tag
  if (confirmations > 0 || chain.tagged === undefined) return undefined
  const answers = await Promise.all(
    endpoints.map((each) => readHeight(access, each, 'finalized').catch(catchRpcError)),
  )
  return answers.every((each) => each instanceof RpcError) ? undefined : 'finalized'
}

function createUnreachableError({ name }: Endpoint, { code, message }: RpcError): LoadError {
  const what =
    code === 'silent'
      ? 'does not answer'
      : code === 'limited'
        ? 'limits requests'
        : 'answers with an error'
  return new LoadError('unreachable', `${name} ${what} (${message}).`)
}

/**
 * Retries a request a few times, so that a transient error is not taken for a mistake in the input.
 */
async function retryBriefly<Result>(question: () => Promise<Result>): Promise<Result | RpcError> {
  for (let tries = 1; ; tries++) {
    const startMs = performance.now()
    const answer = await question().catch(catchRpcError)
    const isSlow = performance.now() - startMs > RETRY.ms
    if (!(answer instanceof RpcError) || isSlow || tries === RETRY.tries) return answer
    await delay(ASK_AGAIN_MS)
  }
}

/**
 * Submits transactions outside of a measurement, and repeats those that a limit turns away.
 * @throws as {@link askAnyEndpoint}.
 */
export function submitTransactions(
  access: ChainEndpoints,
  transactions: readonly Encoded[],
): Promise<Answer[]> {
  let open = [...transactions.entries()]
  const answers: Answer[] = []
  return askAnyEndpoint(access, async (endpoint) => {
    for (let servedMs = performance.now(); open.length > 0;) {
      const given = await access.chain.submit(
        endpoint,
        open.map(([, each]) => each),
      )
      for (const [place, [index]] of open.entries())
        answers[index] = must(given[place], 'an answer for each transaction')
      const limits = given.flatMap((answer) => (answer.kind === 'limited' ? answer.text : []))
      if (limits.length < open.length) servedMs = performance.now()
      else if (performance.now() - servedMs > LIMIT_WAIT_MS)
        throw new RpcError('limited', limits[0] ?? '')
      // Only a read tells a limit on sends from a proxy whose node is dead.
      else await access.chain.head(endpoint)
      open = open.filter(([index]) => answers[index]?.kind === 'limited')
    }
    return answers
  })
}

/**
 * Checks that all endpoints belong to the intended chain, and returns their identities.
 * @throws {ChainInputError} when they are not; {LoadError} when one cannot be reached.
 */
export async function identifyEndpoints(
  { chain, endpoints }: ChainEndpoints,
  spec: ChainSpec,
  say: (text: string) => void,
  isOneNetwork = false,
): Promise<Identity[]> {
  const found = await Promise.all(
    endpoints.map(async (endpoint) => {
      const { name } = endpoint
      const slow = setTimeout(() => say(`Waiting for an answer from ${name}.`), WAIT_SHOWN_MS)
      const identity = await retryBriefly(() => chain.identify(endpoint)).finally(() =>
        clearTimeout(slow),
      )
      if (!(identity instanceof RpcError)) return { ...identity, name }
      if (findChainKind(spec.kind).isDriver) {
        const got = `${name}, where ${identity.message}`
        throw ChainInputError.of('endpoints', `a node whose height ${spec.kind} reads`, got)
      }
      if (['silent', 'limited'].includes(identity.code))
        throw createUnreachableError(endpoint, identity)
      const expected =
        identity.code === 'denied'
          ? 'access to the node (check the user and token of its URL, or add a --header)'
          : `the JSON-RPC of a node of kind ${spec.kind} (check kind, port and token)`
      throw ChainInputError.of('endpoints', expected, `${name}, which returns ${identity.message}`)
    }),
  )
  for (const field of ['chainId', 'genesis'] as const) {
    if (field === 'genesis' && isOneNetwork) continue
    const known = found.filter((each) => each[field] !== null)
    if (new Set(known.map((each) => each[field])).size <= 1) continue
    const got = known.map((each) => `${field} ${each[field]} at ${each.name}`).join(', ')
    throw ChainInputError.of('endpoints', 'nodes of one chain (leave the others out)', got)
  }
  const { chainId, name } = must(found[0], 'a chain has endpoints')
  if ((spec.chainId ?? chainId) === chainId) return found
  const expected = `${chainId}, the id of ${name} (or the endpoints of the chain that you mean)`
  throw ChainInputError.of('chainId', expected, String(spec.chainId))
}

/**
 * Times blocks by this machine's clock, since their timestamps may be whole seconds or made up, and
 * waits for the finality tag to advance.
 * @param hasFunder whether a transaction can time a chain that makes no block for a few seconds.
 * @throws {ChainInputError} for a tag that a node lacks or that stands still.
 */
export async function measureBlockTiming(
  access: ChainEndpoints,
  hasFunder: boolean,
  signal: AbortSignal,
): Promise<BlockTiming> {
  const { tag, confirmations } = access
  const readHead = (wanted: ChainEndpoints['tag']) =>
    askAnyEndpoint(access, (each) => readHeight(access, each, wanted))
  await mustKnowTag(access)
  const looks = await Promise.all(Array.from({ length: START_READS }, () => readHead('latest')))
  const start = {
    height: Math.max(...looks),
    final: await readHead(tag),
    atMs: performance.now(),
  }
  const seen: (typeof start)[] = []
  const quietMs = (): number => {
    if (tag !== 'latest' || confirmations > 0) return SLOW_BLOCK_MS
    return hasFunder ? QUIET_MS.withFunder : seen.length > 0 ? SLOW_BLOCK_MS : QUIET_MS.without
  }
  for (let last = start; performance.now() - last.atMs < quietMs();) {
    await delay(WATCH_EVERY_MS, undefined, { signal })
    const height = await readHead('latest')
    if (height <= last.height) continue
    last = {
      height,
      atMs: performance.now(),
      final: tag === 'latest' ? height : await readHead(tag),
    }
    seen.push(last)
    const [first = last] = seen
    if (last.final <= start.final && height - start.height > TAG_BLOCKS_MAX) break
    if (last.final <= start.final || last.atMs - first.atMs < TIMED_MS) continue
    const lags = tag === 'latest' ? [] : [start, ...seen].map((each) => each.height - each.final)
    const blockMs = (last.atMs - first.atMs) / (height - first.height)
    return { blockMs, isTimed: true, isIdle: false, lagBlocks: Math.max(confirmations, ...lags) }
  }
  const blocks = (seen.at(-1) ?? start).height - start.height
  if (tag !== 'latest') {
    const got = `${tag}, which stayed at block ${start.final} while the chain made ${blocks} blocks`
    throw ChainInputError.of('finality', 'a tag that advances (try latest)', got)
  }
  if (confirmations === 0)
    return { blockMs: ASSUMED_BLOCK_MS, isTimed: false, isIdle: true, lagBlocks: 0 }
  const expected = 'none on a chain that makes no block for a minute (or give it a block time)'
  throw ChainInputError.of('confirmations', expected, String(confirmations))
}

/**
 * Derives the timing of a chain that made no block during `measureBlockTiming`, from how long a
 * transaction waited that was sent right after a block. If the wait was shorter than the time that
 * `measureBlockTiming` watched, the chain makes blocks on demand.
 */
export function deriveBlockTiming(blockMs: number): BlockTiming {
  return { blockMs, isTimed: true, isIdle: blockMs < QUIET_MS.withFunder, lagBlocks: 0 }
}

async function mustKnowTag(access: ChainEndpoints): Promise<void> {
  const { endpoints, tag } = access
  for (const endpoint of tag === 'latest' ? [] : endpoints) {
    const head = await retryBriefly(() => readHeight(access, endpoint, tag))
    if (!(head instanceof RpcError) || ['silent', 'limited'].includes(head.code)) continue
    const got = `${tag}, for which ${endpoint.name} returns ${head.message}`
    throw ChainInputError.of('finality', 'a tag that the node has (try latest)', got)
  }
}

/** Whether the blocks that count must never change. */
function hasFinality({ tag, confirmations }: ChainEndpoints, { kind }: ChainSpec): boolean {
  return findChainKind(kind).isFinal || tag !== 'latest' || confirmations > 0
}

/**
 * Returns the number of endpoints that must show a block for it to count: by default f + 1 of 3f +
 * 1.
 */
export function chooseQuorum(endpoints: readonly Endpoint[], { quorum }: ChainSpec): number {
  return quorum ?? Math.floor((endpoints.length - 1) / 3) + 1
}

/** Builds the description of a running chain, adding its id, finality and poll interval. */
export function buildChainNetwork(
  found: ChainEndpoints & BlockTiming & Pick<Network, 'identities' | 'finalityTag'>,
  spec: ChainSpec,
): Network {
  const { identities, tag, blockMs } = found
  // The answer for a tag is a whole block.
  const ofOne = tag === 'latest' ? POLL_MS.min : POLL_MS.ofTag
  const pollMsMin = Math.max(ofOne, (found.chain.pollGapMs ?? POLL_MS.gap) * found.endpoints.length)
  return {
    ...found,
    chainId: must(identities[0], 'a chain has endpoints').chainId,
    isFinal: hasFinality(found, spec),
    pollMs: Math.round(Math.min(POLL_MS.max, Math.max(pollMsMin, blockMs / POLLS_PER_BLOCK))),
  }
}
