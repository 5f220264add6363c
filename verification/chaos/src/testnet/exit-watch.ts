import { type ExpectedExit, ExpectedExits } from './expected-exits.ts'
import { StuckError, type ChaosTestnet } from './chaos-testnet.ts'

const POLL_EVERY_MS = 250

/**
 * Notices every end of a validator that no step of the run ordered: a validator never ends by
 * itself.
 */
export class ExitWatch {
  readonly #onUnexpected: (violation: string) => void
  readonly #testnet: ChaosTestnet
  readonly #orders = new ExpectedExits()
  readonly #timer: NodeJS.Timeout
  #polling: Promise<void> | null = null
  /** Why the last look failed. Ends are counted, so that the next one makes up for it. */
  #pollError: string | null = null

  constructor(testnet: ChaosTestnet, onUnexpected: (violation: string) => void) {
    this.#testnet = testnet
    this.#onUnexpected = onUnexpected
    this.#timer = setInterval(() => void this.#poll(), POLL_EVERY_MS)
  }

  /** Until the returned function is called, validators may also end as ordered. */
  expect(order: ExpectedExit): () => void {
    return this.#orders.open(order)
  }

  /** Looks no more. */
  stop(): void {
    clearInterval(this.#timer)
  }

  /**
   * Stops with a last look at how everybody ended until now; that it cannot be had is as bad as
   * what it might have shown.
   */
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
    const finishPoll = this.#orders.poll()
    try {
      const { state, validators } = await this.#testnet.status()
      // Without a supervisor it is the state file that answers, and that knows no reasons.
      if (state === 'stopped') throw new StuckError('the testnet has no supervisor')
      for (const violation of finishPoll(validators)) this.#onUnexpected(violation)
      this.#pollError = null
    } catch (error) {
      this.#pollError = error instanceof Error ? error.message : String(error)
    }
  }
}
