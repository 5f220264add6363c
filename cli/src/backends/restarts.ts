import type { ResultMark } from '@shardnet/load-generator'
import type { TestnetStatus } from '@shardnet/operator/local'

/** Watches a testnet under load for validators that die and come back, and for new generations. */
export class RestartWatch {
  /** When each successor was first seen, on the run's clock. */
  readonly successorsSeenMs = new Map<number, number>()
  readonly #readStatus: () => Promise<TestnetStatus | null>
  readonly #known = new Map<string, number>()
  readonly #marks: ResultMark[] = []
  readonly #timer: NodeJS.Timeout
  #elapsedMs = 0
  #polling: Promise<void> | null = null

  constructor(first: TestnetStatus, readStatus: () => Promise<TestnetStatus | null>) {
    this.#readStatus = readStatus
    this.#note(first)
    this.#timer = setInterval(() => void this.#poll(), POLL_EVERY_MS)
  }

  /** Takes the run's elapsed time, with which later events are stamped. */
  at(elapsedMs: number): void {
    this.#elapsedMs = elapsedMs
  }

  /** The restarts until now, however late the supervisor reports them. */
  async marks(): Promise<readonly ResultMark[]> {
    await this.#poll()
    return this.#marks
  }

  /** Ends watching. */
  close(): void {
    clearInterval(this.#timer)
  }

  /** Polls the supervisor's status, with at most one request in flight. */
  #poll(): Promise<void> {
    this.#polling ??= this.#turn().finally(() => (this.#polling = null))
    return this.#polling
  }

  async #turn(): Promise<void> {
    try {
      const status = await this.#readStatus()
      if (status !== null) this.#note(status)
    } catch {
      // Busy, and it is asked again; or gone, and whoever needs the supervisor says so.
    }
  }

  #note(status: TestnetStatus): void {
    for (const { generation } of status.otherValidators) {
      const isNew = generation > (status.network?.generation ?? 0)
      if (isNew && !this.successorsSeenMs.has(generation))
        this.successorsSeenMs.set(generation, this.#elapsedMs)
    }
    for (const { name, restarts, lastEnd } of [...status.validators, ...status.otherValidators]) {
      const before = this.#known.get(name)
      this.#known.set(name, restarts)
      if (before === undefined || restarts <= before) continue
      const text = `${name} exited (${lastEnd ?? 'no reason given'})`
      this.#marks.push({ atMs: this.#elapsedMs, kind: 'restart', text })
    }
  }
}

const POLL_EVERY_MS = 500
