import { StuckError } from '@shardnet/node/until'
import type { LocalTestnet } from '@shardnet/cli/testing'
import { type ExpectedExit, ExpectedExits } from './expected-exits.ts'

const POLL_EVERY_MS = 250

/** Polls the supervisor, and reports every exit of a validator that no step caused. */
export class ExitWatch {
  readonly #onUnexpected: (violation: string) => void
  readonly #testnet: LocalTestnet
  readonly #expected = new ExpectedExits()
  readonly #timer: NodeJS.Timeout
  #polling: Promise<void> | null = null
  /** Why the last poll failed. Exits are counted, so the next poll makes up for it. */
  #pollError: string | null = null

  constructor(testnet: LocalTestnet, onUnexpected: (violation: string) => void) {
    this.#testnet = testnet
    this.#onUnexpected = onUnexpected
    this.#timer = setInterval(() => void this.#poll(), POLL_EVERY_MS)
  }

  /** Allows these exits until the returned function is called. */
  expect(expected: ExpectedExit): () => void {
    return this.#expected.open(expected)
  }

  /** Stops polling. */
  stop(): void {
    clearInterval(this.#timer)
  }

  /** Stops after a final poll. If that poll fails, this is reported as a violation. */
  async close(): Promise<void> {
    this.stop()
    await this.#polling
    await this.#poll()
    if (this.#pollError !== null)
      this.#onUnexpected(`how validators ended could not be seen: ${this.#pollError}`)
  }

  #poll(): Promise<void> {
    this.#polling ??= this.#pollOnce().finally(() => (this.#polling = null))
    return this.#polling
  }

  async #pollOnce(): Promise<void> {
    const finishPoll = this.#expected.poll()
    try {
      const { state, validators } = await this.#testnet.status()
      // Without a supervisor the status comes from the state file, which has no exit reasons.
      if (state === 'stopped') throw new StuckError('the testnet has no supervisor')
      for (const violation of finishPoll(validators)) this.#onUnexpected(violation)
      this.#pollError = null
    } catch (error) {
      this.#pollError = error instanceof Error ? error.message : String(error)
    }
  }
}
