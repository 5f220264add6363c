import {
  commandsFor,
  isStalled,
  LocalError,
  observeStatus,
  type ReshardingStatus,
  type TestnetStatus,
  throwIfFailed,
} from '@shardnet/operator/local'
import { changesNetwork } from '@shardnet/operator/plan'
import { setTimeout as delay } from 'node:timers/promises'
import { stateText } from '../view/launch-text.ts'
import { PhaseLog } from '../view/phase-log.ts'
import { layoutText, handoverText } from '../view/resharding-text.ts'
import { sentencesText } from '../view/wrap.ts'
import { upNetworkOf } from '../testnet/load-network.ts'

/** A change of a running testnet that somebody waits for. */
export interface FollowedChange {
  /** The status when the supervisor had taken the document. */
  readonly first: TestnetStatus
  /** How many of the supervisor's steps are of earlier changes. */
  readonly knownSteps: number
  readonly read: () => Promise<TestnetStatus>
  readonly say: (text: string) => void
  readonly signal: AbortSignal
}

/** How a change ended: `isDone` if the testnet is what the document asked for. */
export interface ChangeOutcome {
  readonly isDone: boolean
  readonly status: TestnetStatus
  /** The reason why a resharding was not completed; further lines may give advice. */
  readonly reason?: string | null
}

const POLL_EVERY_MS = 200
const OBSERVE_EVERY_MS = 5_000

/**
 * Prints each phase until the change is made, cannot go on, or is replaced by another.
 * @throws {LocalError} when the testnet stops, or a validator keeps dying.
 */
export async function followChange(change: FollowedChange): Promise<ChangeOutcome> {
  const { first, read, say, signal } = change
  const startMs = first.steps[0] && change.knownSteps === 0 ? first.steps[0].atMs : Date.now()
  let { knownSteps } = change
  let isHandedOver = false
  const phases = new PhaseLog(say, startMs)
  const outages = new OutageWatch(phases)
  const tell = (step: ReshardingStatus, atMs: number): void => {
    isHandedOver ||= step.phase === 'starting'
    phases.tell(step, atMs)
  }
  if (first.resharding !== null && knownSteps > 0) tell(first.resharding, startMs)
  for (let status = first; ; status = await read()) {
    const readAtMs = Date.now()
    if (status.supervisor === null || status.state === 'ending') throw stoppedError(status.name)
    const failure = changesNetwork(first.document, status.document) ? replacedText(status) : null
    for (const step of failure === null ? status.steps : [])
      if (step.number > knownSteps) tell(step, step.atMs)
    knownSteps = status.steps.at(-1)?.number ?? 0
    const reason =
      failure ?? notReshardedText(status) ?? (await outages.stalledText(status, isHandedOver))
    if (reason !== null || status.resharding === null) {
      say(sentencesText(reason ?? doneText(status, isHandedOver)))
      return { isDone: reason === null, status, reason }
    }
    phases.explainWait(readAtMs)
    throwIfFailed(status, first)
    await delay(POLL_EVERY_MS, undefined, { signal })
  }
}

/** Reports shards that do not commit, since a standby would otherwise wait for them silently. */
class OutageWatch {
  readonly #log: PhaseLog
  #notBeforeMs = 0

  constructor(log: PhaseLog) {
    this.#log = log
  }

  /** The text to end with, if waiting cannot help. */
  async stalledText(status: TestnetStatus, isHandedOver: boolean): Promise<string | null> {
    const { resharding } = status
    const isDue = resharding?.phase === 'standby' && performance.now() >= this.#notBeforeMs
    if (resharding !== null && !isDue) return null
    const seen = await observeStatus(status)
    this.#notBeforeMs = performance.now() + OBSERVE_EVERY_MS
    if (isStalled(seen))
      return `Testnet ${seen.name}: ${seen.summary}. ${seen.message}${takeBackText(status)}`
    // A successor takes over before its first block, and before its last validators are ready.
    if (!isHandedOver && seen.state !== 'Available' && seen.state !== 'Resharding')
      this.#log.tellOutage(seen.summary, stateText(seen))
    return null
  }
}

/** The error for a supervisor that exited in the middle of a change. */
export function stoppedError(name: string): LocalError {
  const message = `Testnet ${name} has stopped in the middle of the change. To continue the change: ${commandsFor(name).up}`
  return new LocalError('notRunning', message)
}

function replacedText({ document }: TestnetStatus): string {
  return `Another command has replaced this change: the new target is ${layoutText(document.spec)}.`
}

function notReshardedText(status: TestnetStatus): string | null {
  const problem = status.resharding?.problem ?? null
  return problem === null ? null : `Not resharded. ${problem}${takeBackText(status)}`
}

function takeBackText(status: TestnetStatus): string {
  const { network, name } = upNetworkOf(status)
  const { shards, validatorsPerShard } = network
  const back = commandsFor(name).scale(shards, validatorsPerShard)
  const asked = {
    ...status.document,
    spec: { ...status.document.spec, shards, validatorsPerShard },
  }
  return changesNetwork(status.document, asked) ? `\nTo undo the change: ${back}` : ''
}

function doneText(status: TestnetStatus, isHandedOver: boolean): string {
  const { network, name } = upNetworkOf(status)
  const now = `Testnet ${name} has ${layoutText(network)}.`
  return isHandedOver && status.handover !== null ? `${now}\n${handoverText(status.handover)}` : now
}
