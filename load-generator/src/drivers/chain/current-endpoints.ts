/**
 * Chooses the endpoints whose answers about a chain's state are believed. No endpoint tells that it
 * is wrong: a node without its consensus client answers everything from an old state, and one on a
 * fork of its own may be far higher than the chain. So the endpoints are compared. Those that show
 * another recent block than most are left out, and of the rest only those are asked that are near
 * the height which a quorum has reached. `askAnyEndpoint` of `network.ts` is the caller.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { Chain } from './chain.ts'
import { type Endpoint, RpcError, catchRpcError } from './endpoint.ts'

/** Endpoints are compared at most this often, and get this long to answer if others do. */
const SURVEY_MS = { every: 250, answer: 1_000 }
/** The most blocks by which an endpoint may differ from the quorum's height and still be asked. */
const NEAR_BLOCKS = 2

/** A chain's RPC and endpoints, and the number of endpoints that must show a block. */
export interface ComparedEndpoints {
  readonly chain: Chain
  readonly endpoints: readonly Endpoint[]
  readonly quorum: number
}

/** The endpoints that may be asked, and the failure of one that gave no head. */
export interface Current {
  readonly endpoints: readonly Endpoint[]
  readonly failure?: readonly [Endpoint, RpcError] | undefined
}

/** An endpoint with its head, and its hash of the compared block if it has told that. */
interface Sighted {
  readonly endpoint: Endpoint
  readonly head: number
  readonly hash?: string | undefined
}

type Ask = <Answer>(
  endpoints: readonly Endpoint[],
  question: (endpoint: Endpoint) => Promise<Answer>,
) => Promise<ReadonlyMap<Endpoint, Answer | RpcError>>

const surveys = new WeakMap<readonly Endpoint[], { endedMs: number; current: Promise<Current> }>()
/** The endpoints that still owe an answer. One that hangs is waited for only once. */
const owing = new WeakSet<Endpoint>()

/** Lists the endpoints that agree with a quorum, the highest first. */
export async function listCurrentEndpoints(access: ComparedEndpoints): Promise<Current> {
  const { endpoints } = access
  if (endpoints.length === 1) return { endpoints }
  const last = surveys.get(endpoints)
  if (last !== undefined && performance.now() - last.endedMs < SURVEY_MS.every) return last.current
  const next = { endedMs: Infinity, current: surveyTwice(access) }
  surveys.set(endpoints, next)
  return next.current.finally(() => (next.endedMs = performance.now()))
}

/** Waits for slow endpoints only if the quick ones are no quorum. */
async function surveyTwice(access: ComparedEndpoints): Promise<Current> {
  const quick = await survey(access, askBriefly)
  return quick.endpoints.length > 0 ? quick : survey(access, askPatiently)
}

async function survey({ chain, endpoints, quorum }: ComparedEndpoints, ask: Ask): Promise<Current> {
  const answers = await ask(endpoints, (each) => chain.head(each))
  const nodes: Sighted[] = []
  let failure: Current['failure']
  for (const endpoint of endpoints) {
    const head = answers.get(endpoint)
    if (head instanceof RpcError) failure ??= [endpoint, head]
    else if (head !== undefined) nodes.push({ endpoint, head })
  }
  nodes.sort((a, b) => b.head - a.head)
  // Most have this block, and a short reorganisation does not reach it.
  const height = Math.max(0, (nodes[nodes.length >> 1]?.head ?? 0) - NEAR_BLOCKS)
  const holders = nodes.flatMap(({ endpoint, head }) => (head >= height ? endpoint : []))
  const headers = await ask(holders, (each) => chain.headers(each, [height]))
  const sighted = nodes.map((node) => {
    const read = headers.get(node.endpoint)
    return { ...node, hash: read instanceof RpcError ? undefined : read?.[0]?.hash }
  })
  return { endpoints: selectAgreeing(sighted, quorum), failure }
}

/** Selects from nodes that are sorted by their heads, with the highest first. */
function selectAgreeing(nodes: readonly Sighted[], quorum: number): readonly Endpoint[] {
  const hashes = nodes.flatMap(({ hash }) => hash ?? [])
  const countOf = (hash: string) => hashes.filter((each) => each === hash).length
  const [common] = hashes.toSorted((a, b) => countOf(b) - countOf(a))
  // A node that has pruned the block, or is behind it, contradicts nobody.
  const agreeing = nodes.filter(({ hash }) => hash === undefined || hash === common)
  const reached = agreeing[quorum - 1]?.head ?? Infinity
  return agreeing.flatMap(({ endpoint, head }) =>
    Math.abs(head - reached) <= NEAR_BLOCKS ? endpoint : [],
  )
}

const askPatiently: Ask = async (endpoints, question) => {
  const all = endpoints.map(
    async (each) => [each, await question(each).catch(catchRpcError)] as const,
  )
  return new Map(await Promise.all(all))
}

const askBriefly: Ask = async <Answer>(
  endpoints: readonly Endpoint[],
  question: (endpoint: Endpoint) => Promise<Answer>,
) => {
  const answers = new Map<Endpoint, Answer>()
  const asked = endpoints
    .filter((each) => !owing.has(each))
    .map(async (each) => {
      owing.add(each)
      answers.set(each, await question(each).finally(() => owing.delete(each)))
    })
  await Promise.race([Promise.allSettled(asked), delay(SURVEY_MS.answer, null, { ref: false })])
  return answers
}
