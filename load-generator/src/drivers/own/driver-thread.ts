import { basename } from 'node:path'
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads'
import type { LoadFigures } from '../../result/result.ts'
import { ChainInputError } from '../../workload/profiles/chain-spec.ts'
import type { Encoded } from '../chain/chain.ts'
import type { DriverMethods, DriverReply, DriverWorkerData } from './driver-worker.ts'

/** The thread is looked at this often within the time for one answer. */
const LOOKS = 10
const URLS = /\bhttps?:\/\/\S+/g

type Words<Name extends keyof DriverMethods> =
  Parameters<DriverMethods[Name]> extends [AbortSignal, ...infer Rest] ? Rest : []

/**
 * Runs a user's driver in a thread of its own, so that an endless loop, an uncaught error or an
 * open socket in it cannot take the load with it. The caller closes it.
 */
export class DriverThread {
  /** Aborted with a {@link ChainInputError} when the driver cannot go on. */
  readonly broken: AbortSignal
  /** The thread's CPU time so far, sampled at times in Unix milliseconds. */
  readonly #cpu: { readonly atMs: number; readonly usedMs: number }[] = []
  readonly #break = new AbortController()
  readonly #name: string
  readonly #answerMs: number
  readonly #worker: Worker
  readonly #channel = new MessageChannel()
  readonly #hasReplied = new Int32Array(new SharedArrayBuffer(4))
  readonly #pending = new Map<number, { name: string; resolve: (reply: never) => void }>()
  readonly #timer: NodeJS.Timeout
  #lastId = 0
  #silentLooks = 0
  #endText: string | null = null

  constructor(file: string, answerMs: number) {
    const port = this.#channel.port2
    const workerData: DriverWorkerData = { file, answerMs, port, hasReplied: this.#hasReplied }
    this.broken = this.#break.signal
    this.#name = basename(file)
    this.#answerMs = answerMs
    this.#worker = new Worker(new URL('./driver-worker.ts', import.meta.url), {
      workerData,
      transferList: [port],
    })
      .on('message', ([id, reply]: [number | null, DriverReply]) => this.#onReply(id, reply))
      .on('error', (error) => this.fail(`it ended with ${String(error)}`))
      .on('exit', (code) => this.fail(`it exited with code ${code}`))
    this.#timer = setInterval(() => this.#look(), answerMs / LOOKS)
  }

  /** Calls a function of the driver. It never rejects. */
  call<Name extends keyof DriverMethods>(
    name: Name,
    ...words: Words<Name>
  ): Promise<DriverReply<Awaited<ReturnType<DriverMethods[Name]>>>> {
    if (this.#endText !== null) return Promise.resolve({ failure: 'late', text: this.#endText })
    this.#worker.postMessage([++this.#lastId, name, ...words], [])
    return new Promise((resolve) => this.#pending.set(this.#lastId, { name, resolve }))
  }

  /** Has the transactions with these numbers made. `collect` comes before the next order. */
  order(numbers: readonly number[]): void {
    Atomics.store(this.#hasReplied, 0, 0)
    this.#channel.port1.postMessage(numbers, [])
  }

  /** Returns the ordered transactions, and blocks until they are made. None if it is broken. */
  collect(): readonly Encoded[] {
    if (this.#endText !== null) return []
    Atomics.wait(this.#hasReplied, 0, 0, this.#answerMs)
    const reply: DriverReply<Encoded[]> = receiveMessageOnPort(this.#channel.port1)?.message ?? {
      failure: 'late',
      text: this.#describeBlockage('next'),
    }
    if ('value' in reply) return reply.value
    this.fail(reply.text)
    return []
  }

  /** Returns the share of a core that the thread used in a run's measured time. */
  measureBusyShare({ startedAt, window }: LoadFigures): number {
    const startMs = Date.parse(startedAt)
    const samples = this.#cpu.filter(
      ({ atMs }) => atMs >= startMs + window.fromMs && atMs <= startMs + window.toMs,
    )
    const [first] = samples
    const last = samples.at(-1)
    if (first === undefined || last === undefined || first === last) return 0
    return (last.usedMs - first.usedMs) / (last.atMs - first.atMs)
  }

  /** Ends a driver that is at fault, and returns the error that says so. */
  fail(text: string): unknown {
    const got = `${this.#name}, where ${text.replaceAll(/\p{C}+/gu, ' ')}`
    if (this.#endText === null)
      this.#break.abort(ChainInputError.of('kind', 'a correct driver', got))
    this.close(text)
    return this.broken.reason
  }

  close(text = 'closed'): void {
    this.#endText ??= text
    clearInterval(this.#timer)
    this.#channel.port1.close()
    void this.#worker.terminate()
    for (const id of this.#pending.keys()) this.#onReply(id, { failure: 'late', text })
  }

  #onReply(id: number | null, reply: DriverReply): void {
    this.#silentLooks = 0
    // An error outside of a call names no endpoint, whose secrets could be left out of it.
    if (id === null)
      return void this.fail('text' in reply ? reply.text.replaceAll(URLS, '<URL>') : '')
    this.#pending.get(id)?.resolve(reply as never)
    this.#pending.delete(id)
  }

  /** Counts looks and not time, since this process may have been suspended too. */
  #look(): void {
    this.#worker.cpuUsage().then(
      ({ user, system }) => this.#cpu.push({ atMs: Date.now(), usedMs: (user + system) / 1_000 }),
      () => undefined,
    )
    if (this.#pending.size === 0 || ++this.#silentLooks <= 2 * LOOKS) return
    this.fail(this.#describeBlockage())
  }

  #describeBlockage(...names: readonly string[]): string {
    const all = new Set([...this.#pending.values().map(({ name }) => name), ...names])
    return `${[...all].join(' or ').replace('open', 'its start')} never returned, as in an endless loop`
  }
}
