/**
 * The thread that runs a user's driver, and checks the form of what it returns. `driver-thread.ts`
 * starts it, and is its only caller.
 */
import { basename } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inspect, types } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import type { Block, Driver, DriverFunctions } from './api.ts'

/** The settings of a driver's thread. */
export interface DriverWorkerData {
  readonly file: string
  readonly answerMs: number
  /** Takes the calls of `next`, for whose replies the caller blocks. */
  readonly port: MessagePort
  /** Becomes 1 when a reply is in `port`. */
  readonly hasReplied: Int32Array
}

/** A call's value, or the words for its failure. `form`: it returned something of a wrong form. */
export type DriverReply<Value = unknown> =
  | { readonly value: Value }
  | { readonly failure: 'threw' | 'late' | 'form'; readonly text: string }

const { file, answerMs, port, hasReplied }: DriverWorkerData = workerData
const { href } = pathToFileURL(file)
const ID_LENGTH_MAX = 1_024
let driver: DriverFunctions

class FormError extends Error {
  constructor(expected: string, got: unknown) {
    super(`${inspect(got, { breakLength: Infinity, depth: 1 }).slice(0, 80)}, not ${expected}`)
  }
}

const isId = (id: unknown) => typeof id === 'string' && id !== '' && id.length <= ID_LENGTH_MAX

const methods = {
  async open(_: AbortSignal, run: string): Promise<{ hasPool: boolean }> {
    const { default: create }: { default: Driver } = await import(href)
    if (typeof create !== 'function') throw new FormError('a function as default export', create)
    driver = await create({ run })
    for (const name of ['next', 'submit', 'head', 'block'] as const)
      if (typeof driver?.[name] !== 'function')
        throw new FormError(`an object with the function ${name}`, driver)
    return { hasPool: driver.hasPool === true }
  },
  async submit(signal: AbortSignal, url: string, wire: string): Promise<null> {
    const result = await driver.submit(url, deserialize(Buffer.from(wire, 'base64')), signal)
    if (!(result instanceof Response)) return null
    // `fetch` resolves with any status, and an unread body holds its connection.
    const body = result.bodyUsed ? '' : await result.text()
    if (!result.ok) throw new Error(`HTTP ${result.status} ${body}`)
    return null
  },
  async head(signal: AbortSignal, url: string): Promise<number> {
    const head = await driver.head(url, signal)
    if (!Number.isSafeInteger(head) || head < 0) throw new FormError('a whole number', head)
    return head
  },
  async block(signal: AbortSignal, url: string, height: number): Promise<Required<Block>> {
    const block = await driver.block(url, height, signal)
    const { ids, hash = '' } = { ...block }
    if (!Array.isArray(ids) || !ids.every(isId) || typeof hash !== 'string')
      throw new FormError('{ ids: [text], hash?: text }', block)
    return { ids, hash }
  },
}

/** The calls that a driver's thread answers in any order. */
export type DriverMethods = typeof methods

function makeTransaction(n: number) {
  const transaction = driver.next(n)
  if (types.isPromise(transaction)) transaction.catch(() => undefined)
  if (!isId(transaction?.id)) throw new FormError('an object with a text as id', transaction)
  const bytes = serialize(transaction)
  return { id: transaction.id, wire: bytes.toString('base64'), bytes: bytes.length }
}

/** Words an error, with its cause and its line in the driver's file. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return inspect(error)
  const line = /^\d+/.exec(error.stack?.split(`${href}:`)[1] ?? '')
  const cause = error.cause instanceof Error ? `: ${error.cause.message}` : ''
  return `${String(error)}${cause}${line === null ? '' : `, at ${basename(file)}:${line[0]}`}`
}

function describeFailure(name: string, error: unknown): DriverReply {
  if (error instanceof FormError) return { failure: 'form', text: `${name} gave ${error.message}` }
  return { failure: 'threw', text: `${name} threw ${describeError(error)}` }
}

parentPort?.on('message', ([id, method, ...words]: [number, keyof DriverMethods, ...unknown[]]) => {
  const name = method === 'open' ? 'its start' : method
  const stop = new AbortController()
  const reply = (message: DriverReply): void => {
    clearTimeout(timer)
    parentPort?.postMessage([id, message], [])
  }
  const timer = setTimeout(() => {
    reply({ failure: 'late', text: `${name} gave no answer in ${answerMs / 1_000} s` })
    stop.abort()
  }, answerMs)
  Reflect.apply(methods[method], null, [stop.signal, ...words]).then(
    (value: unknown) => reply({ value }),
    (error: unknown) => reply(describeFailure(name, error)),
  )
})

port.on('message', (numbers: readonly number[]) => {
  try {
    port.postMessage({ value: numbers.map(makeTransaction) })
  } catch (error) {
    port.postMessage(describeFailure('next', error))
  }
  Atomics.store(hasReplied, 0, 1)
  Atomics.notify(hasReplied, 0)
})

process.on('uncaughtException', (error) => {
  parentPort?.postMessage([null, describeFailure('code outside its functions', error)], [])
})
