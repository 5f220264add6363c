/** Calls into a child process over its IPC channel. A call may return a socket. */
import type { ChildProcess } from 'node:child_process'
import { Socket } from 'node:net'

type Methods = Readonly<Record<string, (argument: never) => unknown>>

interface Call {
  readonly id: number
  readonly method: string
  readonly argument: never
}

interface Reply {
  readonly id?: number
  readonly result?: unknown
  readonly error?: string
}

/** Calls a method of a child process. It rejects if the method throws, or the child has ended. */
export type Caller<Served extends Methods> = <Name extends keyof Served & string>(
  method: Name,
  ...argument: Parameters<Served[Name]>
) => Promise<Awaited<ReturnType<Served[Name]>>>

/** @param name is the child's in the error after its end. */
export function callerOf<Served extends Methods>(child: ChildProcess, name: string) {
  const open = new Map<number, PromiseWithResolvers<unknown>>()
  const gone = new Error(`${name} has ended`)
  let count = 0
  child.on('message', ({ id = 0, result, error }: Reply, socket) => {
    if (error === undefined) open.get(id)?.resolve(socket ?? result)
    else open.get(id)?.reject(new Error(error))
    open.delete(id)
  })
  child.on('exit', () => {
    for (const { reject } of open.values()) reject(gone)
  })
  return ((method: string, argument: unknown) => {
    const call = Promise.withResolvers()
    open.set(++count, call)
    child.send({ id: count, method, argument }, (error) => error && call.reject(gone))
    return call.promise
  }) as Caller<Served>
}

/**
 * Answers the calls of the parent, and runs `end` when standard input closes. The channel's own
 * `disconnect` is not emitted if the parent dies while a socket is handed over.
 */
export function serve(methods: Methods, end: () => unknown): void {
  process.stdin.on('close', end).resume()
  const answer = async ({ id, method, argument }: Call): Promise<void> => {
    try {
      const result = await methods[method]?.(argument)
      if (result instanceof Socket) tell({ id }, result)
      else tell({ id, result })
    } catch (error) {
      tell({ id, error: error instanceof Error ? error.message : String(error) })
    }
  }
  process.on('message', (call: Call) => void answer(call))
}

/** Sends a message to the parent, if that is still there. */
export function tell(message: object, socket?: Socket): void {
  process.send?.(message, socket, {}, () => undefined)
}
