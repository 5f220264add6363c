import type { Testnet } from '@shardnet/operator/api'
import {
  applyTo,
  commandsFor,
  LocalError,
  type Mode,
  observeStatus,
  rpcNodeProblemOf,
  statusOf,
  type TestnetStatus,
  waitForRpcNode,
} from '@shardnet/operator/local'
import { changesNetwork, discardsLedger } from '@shardnet/operator/plan'
import { totalmem } from 'node:os'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { flagProblem, InputError } from '../process/input-error.ts'
import { textStream, writeJson } from '../arguments/output.ts'
import { localPlace } from '../process/place.ts'
import { bytesText } from '../view/format.ts'
import { blockText, urlRows } from '../view/launch-text.ts'
import { layoutText } from '../view/resharding-text.ts'
import { sentencesText } from '../view/wrap.ts'
import { followChange, stoppedError } from './follow-change.ts'
import { statusJson } from '../testnet/funded-account.ts'
import { isInterruption, watchInterrupts } from '../process/interrupt.ts'
import { VALIDATOR_BYTES_MIN } from './machine-checks.ts'

/** Minimum memory that one validator needs in dense mode. */
const DENSE_VALIDATOR_BYTES_MIN = 8_000_000

/** Options of `changeTestnet`. */
export interface ChangeOptions {
  readonly json?: string | undefined
  /** Must be the one that the testnet runs in. */
  readonly mode?: Mode | 'bySize'
  /** Must be the `host:port` on which its RPC node listens. */
  readonly listen?: string | undefined
  readonly drainTimeoutMs?: number | null
}

/**
 * Gives a running testnet another document, and follows the change. Its supervisor does the work,
 * so the end of this process ends nothing.
 * @throws {LocalError} when the change is refused, or the testnet does not run.
 */
export async function changeTestnet(testnet: Testnet, options: ChangeOptions): Promise<ExitCode> {
  const { json, drainTimeoutMs = null } = options
  const { name } = testnet.metadata
  const stream = textStream(json)
  const say = (text: string) => void stream.write(`${text}\n`)
  const before = await statusOf(localPlace(), name)
  mustKeepLaunchFlags(before, options)
  if (changesNetwork(before.document, testnet)) mustFitInMemory(before, testnet)
  const interrupt = watchInterrupts(() =>
    say(`The change continues in the background; see: ${commandsFor(name).status}`),
  )
  try {
    const first = await applyTo(localPlace(), testnet, drainTimeoutMs)
    if (first.network === null) {
      say(
        `Testnet ${name} is still starting, and will apply the change; see: ${commandsFor(name).status}`,
      )
      if (json !== undefined) writeJson(json, await statusJson(await observeStatus(first)))
      return exitCode.passed
    }
    if (first.resharding !== null) say(sentencesText(headlineOf(before, testnet)))
    const knownSteps = before.steps.at(-1)?.number ?? 0
    const read = () => readRunning(name)
    const { signal } = interrupt
    const outcome = await followChange({ first, knownSteps, read, say, signal })
    const status = outcome.isDone ? await waitForRpcNode(read, signal) : outcome.status
    const problem = outcome.isDone ? rpcNodeProblemOf(status) : null
    const isDone = outcome.isDone && problem === null
    if (problem !== null) say(sentencesText(problem))
    if (isDone) say(blockText([...urlRows(status), ['Next', commandsFor(name).status]]))
    if (json !== undefined) writeJson(json, await statusJson(await observeStatus(status)))
    return isDone ? exitCode.passed : exitCode.failed
  } catch (error) {
    if (isInterruption(error, interrupt.signal)) return exitCode.interrupted
    throw error
  } finally {
    interrupt.release()
  }
}

async function readRunning(name: string): Promise<TestnetStatus> {
  try {
    return await statusOf(localPlace(), name)
  } catch (error) {
    throw error instanceof LocalError && error.code === 'notRunning' ? stoppedError(name) : error
  }
}

function headlineOf({ name, network, document }: TestnetStatus, testnet: Testnet): string {
  const [from, to] = [layoutText(network ?? document.spec), layoutText(testnet.spec)]
  const change = from === to ? `to ${to} as its manifest now says` : `from ${from} to ${to}`
  return discardsLedger(document, testnet)
    ? `Recreating testnet ${name}, ${change}: it starts with a new ledger, and the old one is removed.`
    : `Resharding testnet ${name}, ${change}.`
}

function mustKeepLaunchFlags({ name, mode, rpcNode }: TestnetStatus, options: ChangeOptions): void {
  for (const [flag, present, wanted] of [
    ['--mode', mode, options.mode === 'bySize' ? undefined : options.mode],
    ['--listen', rpcNode?.listen, options.listen],
  ] as const) {
    if (wanted === undefined || present === undefined || wanted === present) continue
    const expected = `${present} while testnet ${name} runs: stop it first with ${commandsFor(name).down}`
    throw new InputError([flagProblem(flag, expected, wanted)])
  }
}

/**
 * Refuses a successor that does not fit in memory, since the kernel might kill serving validators.
 */
export function mustFitInMemory({ validators, mode }: TestnetStatus, { spec }: Testnet): void {
  const wanted = spec.shards * spec.validatorsPerShard
  const eachBytes = mode === 'dense' ? DENSE_VALIDATOR_BYTES_MIN : VALIDATOR_BYTES_MIN
  const room = Math.floor(totalmem() / eachBytes) - validators.length
  if (wanted <= Math.max(room, validators.length)) return
  throw new InputError([
    `shards x validators: expected at most ${room} validators, which fit in ${bytesText(totalmem())} of memory next to the ${validators.length} running ones, got ${wanted}`,
  ])
}
