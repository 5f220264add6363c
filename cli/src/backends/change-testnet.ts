import type { Testnet } from '@shardnet/operator/api'
import {
  applyLocalDocument,
  buildSuggestedCommands,
  LocalError,
  type LocalPlace,
  type Mode,
  addLiveHealthToStatus,
  describeRpcNodeProblem,
  fetchLocalStatus,
  type TestnetStatus,
  waitForRpcNode,
  VALIDATOR_BYTES_MIN,
} from '@shardnet/operator/local'
import { changesNetwork, discardsLedger } from '@shardnet/operator/plan'
import { totalmem } from 'node:os'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { writeJson } from '../arguments/output.ts'
import { formatByteSize } from '../view/format.ts'
import { formatIndentedBlock, buildUrlRows } from '../view/launch-text.ts'
import { formatTestnetSize } from '../view/resharding-text.ts'
import { wrapSentences } from '../view/wrap.ts'
import { followTestnetChange, createTestnetStoppedError } from './follow-change.ts'
import { reportLocalStatus } from '../testnet/status-report.ts'

/** The options for changing a running testnet and reporting the progress. */
export interface ChangeOptions {
  /** The file to which `--json` writes the testnet's status after the change. */
  readonly json?: string | undefined
  /** The requested process mode, dense or not. It must match that of the running local testnet. */
  readonly mode?: Mode | 'bySize'
  readonly listen?: string | undefined
  readonly drainTimeoutMs?: number | null
  readonly say: (text: string) => void
  /** Aborts the wait for the testnet's change; the change itself goes on. */
  readonly signal: AbortSignal
}

/**
 * Gives a running testnet another document, and follows the change. Its supervisor does the work,
 * so the end of this process ends nothing. Returns why the change failed, or null.
 * @throws {LocalError} when the change is refused, or the testnet does not run.
 */
export async function changeTestnet(place: LocalPlace, testnet: Testnet, change: ChangeOptions) {
  const { json, drainTimeoutMs = null, say, signal } = change
  const { name } = testnet.metadata
  const before = await fetchLocalStatus(place, name)
  requireSameLaunchFlags(before, change)
  if (changesNetwork(before.document, testnet)) requireEnoughMemory(before, testnet)
  const first = await applyLocalDocument(place, testnet, drainTimeoutMs)
  if (first.network === null) {
    say(
      `Testnet ${name} is still starting, and will apply the change; see: ${buildSuggestedCommands(name).status}`,
    )
    if (json !== undefined)
      writeJson(json, await reportLocalStatus(await addLiveHealthToStatus(first)))
    return null
  }
  if (first.resharding !== null) say(wrapSentences(formatChangeHeadline(before, testnet)))
  const knownSteps = before.steps.at(-1)?.number ?? 0
  const read = () => readRunning(place, name)
  const outcome = await followTestnetChange({ first, knownSteps, read, say, signal })
  const status = outcome.isDone ? await waitForRpcNode(read, signal) : outcome.status
  const problem = outcome.isDone ? describeRpcNodeProblem(status) : null
  if (problem !== null) say(wrapSentences(problem))
  const failure = outcome.reason ?? problem
  if (failure === null)
    say(
      formatIndentedBlock([...buildUrlRows(status), ['Next', buildSuggestedCommands(name).status]]),
    )
  if (json !== undefined)
    writeJson(json, await reportLocalStatus(await addLiveHealthToStatus(status)))
  return failure
}

async function readRunning(place: LocalPlace, name: string): Promise<TestnetStatus> {
  try {
    return await fetchLocalStatus(place, name)
  } catch (error) {
    throw error instanceof LocalError && error.code === 'notRunning'
      ? createTestnetStoppedError(name)
      : error
  }
}

function formatChangeHeadline(
  { name, network, document }: TestnetStatus,
  testnet: Testnet,
): string {
  const from = formatTestnetSize(network ?? document.spec)
  const to = formatTestnetSize(testnet.spec)
  const change = from === to ? `to ${to} as its manifest now says` : `from ${from} to ${to}`
  return discardsLedger(document, testnet)
    ? `Recreating testnet ${name}, ${change}: it starts with a new ledger, and the old one is removed.`
    : `Resharding testnet ${name}, ${change}.`
}

function requireSameLaunchFlags(
  { name, mode, rpcNode }: TestnetStatus,
  options: ChangeOptions,
): void {
  for (const [flag, present, wanted] of [
    ['--mode', mode, options.mode === 'bySize' ? undefined : options.mode],
    ['--listen', rpcNode?.listen, options.listen],
  ] as const) {
    if (wanted === undefined || present === undefined || wanted === present) continue
    const expected = `${present} while testnet ${name} runs: stop it first with ${buildSuggestedCommands(name).down}`
    throw new InputError([formatFlagProblem(flag, expected, wanted)])
  }
}

/**
 * Refuses a successor that does not fit in memory, since the kernel might kill serving validators.
 */
function requireEnoughMemory({ validators, mode }: TestnetStatus, { spec }: Testnet): void {
  const wanted = spec.shards * spec.validatorsPerShard
  const room = Math.floor(totalmem() / VALIDATOR_BYTES_MIN[mode]) - validators.length
  if (wanted <= Math.max(room, validators.length)) return
  throw new InputError([
    `shards x validators: expected at most ${room} validators, which fit in ${formatByteSize(totalmem())} of memory next to the ${validators.length} running ones, got ${wanted}`,
  ])
}
