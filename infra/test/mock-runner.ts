import assert from 'node:assert/strict'
import { Worker } from 'node:worker_threads'
import type { MockFaults, MockRun } from './mock-run.ts'

/** A run, what it told the user beside its error, and its calls of skopeo for a registry. */
export type ToldRun = MockRun & { readonly said: string; readonly registryCalls: readonly string[] }

/**
 * Runs the program under mocks in a worker thread, because the test runner's promise hooks would
 * cost more than the program.
 */
export class MockRunner {
  readonly #worker = new Worker(new URL('mock-worker.ts', import.meta.url), { stdout: true })
  readonly #waiting = new Map<number, PromiseWithResolvers<ToldRun>>()
  #nextId = 1

  constructor() {
    this.#worker.on('message', ({ id, run }: { readonly id: number; readonly run: ToldRun }) => {
      this.#waiting.get(id)?.resolve(run)
      this.#waiting.delete(id)
    })
    this.#worker.on('error', (error) => {
      for (const { reject } of this.#waiting.values()) reject(error)
    })
  }

  /** Rejects when the worker itself fails, which is a mistake of the test. */
  run(config: Readonly<Record<string, unknown>>, faults: MockFaults = {}): Promise<ToldRun> {
    const id = this.#nextId++
    const waiting = Promise.withResolvers<ToldRun>()
    this.#waiting.set(id, waiting)
    this.#worker.postMessage({ id, config, faults }, [])
    return waiting.promise
  }

  /** A run that has to succeed. */
  async launch(config: Readonly<Record<string, unknown>>, faults?: MockFaults): Promise<ToldRun> {
    const run = await this.run(config, faults)
    assert.equal(run.error, null)
    return run
  }

  async close(): Promise<void> {
    await this.#worker.terminate()
  }
}
