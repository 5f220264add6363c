/**
 * Asks every validator of a testnet for its status after a load. A shard goes on without f of its
 * validators, so no figure of the load shows one that hangs, or that did not come back from a
 * fault. Those that do not follow their shard at once are asked again for the time that they have
 * to recover. `verdict/following.ts` decides what it means that some remain.
 */
import { nullIfCallFailed, RpcClient } from '@shardnet/client/rpc'
import type { Target } from '@shardnet/node/follow'
import { type Answer, measureCpuStarvation, STATUS_BYTES_MAX } from '@shardnet/node/observe'
import { seatName } from '@shardnet/protocol/wire'
import type { LoadFigures } from '../result/result.ts'
import type { StuckValidator } from '../result/roll-call-shape.ts'
import { RECOVERY_MS } from '../verdict/account.ts'

/** The blocks by which a validator has to be below another of its shard to count as behind. */
const BEHIND_BLOCKS = 4
const AT_ONCE = 256
const ANSWER_MS = 5_000
const PAUSE_MS = 250

/** A validator with its latest answer. It has no `state` once it follows its shard and votes. */
interface Called {
  readonly target: Target
  answer?: Answer
  state?: StuckValidator['state'] | undefined
}

/** Adds a roll call of these validators to the figures of a load, unless that was interrupted. */
export async function addRollCall(
  figures: LoadFigures,
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<LoadFigures> {
  if (figures.interrupted) return figures
  const all = targets.map((target): Called => ({ target, state: 'silent' }))
  const heights = new Map<number, number>()
  // An observer has no vote before its next epoch, which an idle shard does not reach.
  const listAwaited = () => all.filter(({ state }) => state !== undefined && state !== 'observing')
  await callOnce(all, heights, signal)
  const endMs = performance.now() + RECOVERY_MS
  while (listAwaited().length > 0 && performance.now() < endMs && !signal.aborted) {
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
    await callOnce(listAwaited(), heights, signal)
  }
  if (signal.aborted) return { ...figures, interrupted: true }
  const stuck = all.flatMap(({ target, answer, state }) =>
    state === undefined ? [] : { name: seatName(target), shard: (answer ?? target).shard, state },
  )
  const isStarved = measureCpuStarvation(all.flatMap(({ answer }) => answer ?? [])) !== null
  return { ...figures, rollCall: { endedAt: new Date().toISOString(), isStarved, stuck } }
}

/**
 * Asks each of these validators once, and updates its state.
 * @param heights the highest block of each shard so far, which this raises.
 */
async function callOnce(
  some: readonly Called[],
  heights: Map<number, number>,
  signal: AbortSignal,
): Promise<void> {
  const answers = new Map<Called, Answer>()
  const queue = some.values()
  const askInTurn = async () => {
    for (const each of queue) {
      const answer = await fetchStatus(each.target, signal)
      if (answer === null) continue
      answers.set(each, answer)
      heights.set(answer.shard, Math.max(heights.get(answer.shard) ?? 0, answer.executedHeight))
    }
  }
  await Promise.all(some.slice(0, AT_ONCE).map(askInTurn))
  for (const each of some) {
    const answer = answers.get(each)
    each.state = answer ? findState(answer, each.answer, heights.get(answer.shard) ?? 0) : 'silent'
    if (answer) each.answer = answer
  }
}

function fetchStatus({ httpAddress }: Target, signal: AbortSignal): Promise<Answer | null> {
  return new RpcClient(httpAddress)
    .status({ signal, timeoutMs: ANSWER_MS, answerBytesMax: STATUS_BYTES_MAX })
    .catch((error: unknown) => (signal.aborted ? null : nullIfCallFailed(error)))
}

/** Finds what keeps a validator from taking part in its shard. One that catches up takes part. */
function findState(answer: Answer, before: Answer | undefined, shardHeight: number) {
  const { notReadyCode, executedHeight, reconfiguration } = answer
  // Where committees change, some validator is often on its way to another shard.
  if (notReadyCode === 'joining') return reconfiguration === null ? 'joining' : undefined
  if (notReadyCode === 'starting' || notReadyCode === 'observing') return notReadyCode
  if (executedHeight > (before?.executedHeight ?? Infinity)) return undefined
  return executedHeight + BEHIND_BLOCKS <= shardHeight ? 'behind' : undefined
}
