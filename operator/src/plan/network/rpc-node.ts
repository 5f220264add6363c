/**
 * Decisions from the RPC node's report, for local testnets and clusters alike: whether it serves
 * the testnet, which blocks it lacks, and how long a predecessor stays for it.
 */
import type { RpcNodeReport } from '@shardnet/rpc-node/description'
import { isGenerationLiving, isSuccessor } from './generations.ts'
import type { ObservedGeneration, ObservedTestnet } from './observed.ts'

/** How long a predecessor stays for the RPC node at most, from the decision of its resharding. */
const LAST_BLOCKS_MS = 5 * 60_000
/** Maximum length of a quoted failure, so that a condition's message has room for the rest. */
const FAILURE_CHARACTERS_MAX = 300

/** A predecessor that stays because the RPC node may still need its blocks. */
export interface RpcNodeWait {
  readonly predecessor: ObservedGeneration
  readonly message: string
}

/** Whether the predecessor of the serving generation stays for the RPC node; null if not. */
export function planRpcNodeWait(observed: ObservedTestnet, serving: number): RpcNodeWait | null {
  const { generations, rpcGeneration = serving, ageMs, discarded } = observed
  const to = generations.find(({ network }) => network.generation === serving)
  if (to?.attempt === undefined || rpcGeneration >= serving) return null
  const predecessor = generations.find((each) => isSuccessor(to, each) && isGenerationLiving(each))
  const isOver = ageMs >= to.attempt.atAgeMs + LAST_BLOCKS_MS
  if (predecessor === undefined || predecessor.network.generation === discarded || isOver)
    return null
  const message = `Generation ${predecessor.network.generation} stays until the RPC node has its last blocks, for at most ${LAST_BLOCKS_MS / 60_000} minutes.`
  return { predecessor, message }
}

/**
 * Why the RPC node does not serve this generation, as a sentence; null if it does. The chains of a
 * testnet that is too large to follow are never served, so nobody waits for them.
 */
export function explainRpcNodeNotServing(report: RpcNodeReport, serving: number): string | null {
  // It turns to a successor by itself, and may be ahead of the plan.
  if (report.serving === null || report.serving < serving)
    return `The RPC node does not have the genesis of generation ${serving} yet.`
  return report.isFollowing ? failedChainText(report) : null
}

/**
 * Describes the RPC node's permanent shortfalls, in sentences: missing blocks, and chains that it
 * can never serve.
 */
export function describeRpcNodeGaps(report: RpcNodeReport | null | undefined): readonly string[] {
  if (!report) return []
  const [first, ...others] = report.chains.filter(({ gap }) => gap !== null)
  const gap =
    first?.gap &&
    `The RPC node lacks blocks ${first.gap.first} to ${first.gap.last} of chain ${first.index}${moreText(others, 'blocks of ')}, which cannot be fetched any more.`
  return [gap ?? [], (report.isFollowing ? null : failedChainText(report)) ?? []].flat()
}

function failedChainText({ chains }: RpcNodeReport): string | null {
  const [first, ...others] = chains.filter(({ failure }) => failure !== null)
  if (first === undefined) return null
  const failure = first.failure?.slice(0, FAILURE_CHARACTERS_MAX).replace(/\.$/, '')
  return `The RPC node does not serve chain ${first.index}${moreText(others, '')}: ${failure}.`
}

function moreText({ length }: readonly unknown[], what: string): string {
  return length === 0 ? '' : ` (and ${what}${length} more)`
}
