import { faultyMaxOf } from '@shardnet/protocol/wire'
import { setTimeout as delay } from 'node:timers/promises'
import { type ReplacementFollower, replacementRefusal } from '../plan/replacement.ts'
import { askSupervisor } from './control.ts'
import { LocalError } from './local-error.ts'
import type { LocalPlace } from './local-place.ts'
import { type ObservedValidator, observeStatus } from './observe.ts'
import { knownFolder, mustRun, statusOf } from './take-down.ts'
import type { TestnetStatus, ValidatorStatus } from './testnet-status.ts'

const POLL_MS = 300

interface Target {
  readonly place: LocalPlace
  readonly testnet: string
  readonly name: string
}

/** How many of the validators that may share a committee can be missing. */
export function spareOf({ document }: TestnetStatus): number {
  return faultyMaxOf(document.spec.validatorsPerShard)
}

/** The validator of that name. @throws {LocalError} unless the testnet can replace its keys. */
export function replaceableIn(status: TestnetStatus, name: string): ValidatorStatus {
  mustRun(status)
  const { document, resharding, ceremony, validators } = status
  const refusal = replacementRefusal(document.spec, resharding === null && ceremony === undefined)
  const found = validators.find((each) => each.name === name)
  if (refusal === null && found !== undefined) return found
  const reason = refusal ?? 'is served by another generation'
  throw new LocalError('unsupported', `${name} keeps its keys: testnet ${status.name} ${reason}.`)
}

/**
 * Empties the data folders of validators in order, each as soon as its committee can spare it, and
 * waits until all of them vote with new keys.
 * @throws {LocalError} when one cannot be replaced, or the signal's `AbortError`.
 */
export async function replaceValidators(
  place: LocalPlace,
  { testnet, names }: { readonly testnet: string; readonly names: readonly string[] },
  follower: ReplacementFollower,
): Promise<ObservedValidator[]> {
  for (const name of names) {
    const target = { place, testnet, name }
    await awaitSpare(target, follower)
    follower.signal.throwIfAborted()
    // Read first: for a validator that is down, the answer has its new process already.
    const { pid } = replaceableIn(await statusOf(place, testnet), name)
    const { controlSocket } = knownFolder(place, testnet)
    await askSupervisor(controlSocket, { kind: 'replace', validator: name })
    follower.onState(`${name} gets an empty data folder.`)
    // Until its process has ended, it would count as ready for the next one.
    await awaitValidator(target, follower, (seen) => pid === null || seen.pid !== pid)
  }
  const voting: ObservedValidator[] = []
  for (const name of names)
    voting.push(
      await awaitValidator({ place, testnet, name }, follower, ({ state, notReady, lastEnd }) => {
        if (state === 'crashLooping')
          throw new LocalError('launchFailed', `${name} does not start: ${lastEnd}`)
        if (state !== 'ready') follower.onState(`${name}: ${notReady ?? state}.`)
        return state === 'ready'
      }),
    )
  return voting
}

async function awaitSpare(
  { place, testnet, name }: Target,
  { signal, onState }: ReplacementFollower,
): Promise<void> {
  const { loadFellowsOf } = await import('./seats.ts')
  for (; ; await delay(POLL_MS, undefined, { signal })) {
    const status = await statusOf(place, testnet)
    replaceableIn(status, name)
    const fellows = await loadFellowsOf(status, name)
    const { validators, reconfiguration } = await observeStatus(status)
    // A committee of the configuration before may still count on a key that was just replaced.
    const newest = reconfiguration?.configuration
    const missing = validators.filter(
      (each) =>
        fellows.includes(each.name) && (each.state !== 'ready' || each.configuration !== newest),
    )
    if (missing.length < spareOf(status)) return
    onState(`${name} keeps its keys until ${missing[0]?.name} is ready in configuration ${newest}.`)
  }
}

async function awaitValidator(
  { place, testnet, name }: Target,
  { signal }: ReplacementFollower,
  isReached: (seen: ObservedValidator) => boolean,
): Promise<ObservedValidator> {
  for (; ; await delay(POLL_MS, undefined, { signal })) {
    const status = await statusOf(place, testnet)
    mustRun(status)
    const seen = (await observeStatus(status)).validators.find((each) => each.name === name)
    if (seen === undefined)
      throw new LocalError('notRunning', `${name} was removed by a resharding.`)
    if (isReached(seen)) return seen
  }
}
