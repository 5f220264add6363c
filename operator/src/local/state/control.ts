import type { History } from '@shardnet/node/observe'
import { printWaits } from '@shardnet/node/waits'
import { rmSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { deserialize } from 'node:v8'
import { z } from 'zod'
import { FaultPlan } from '../../api/fault.ts'
import { StoredTestnet } from '../../api/testnet.ts'
import { errorMessage } from '../../common/error-message.ts'
import { FAULTS_MAX, FaultStatus } from './fault-status.ts'
import { LocalError } from './local-error.ts'
import { TestnetStatus } from './testnet-status.ts'

/** Schema of a request from a command to a supervisor, sent as one line of JSON. */
export const ControlRequest = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('status') }),
  /** Asks the supervisor to poll the validators, and to answer with their poll histories. */
  z.strictObject({ kind: z.literal('poll') }),
  /** Asks the supervisor to reconcile the testnet with a document that the command checked. */
  z.strictObject({
    kind: z.literal('apply'),
    document: StoredTestnet,
    drainTimeoutMs: z.number().positive().nullable(),
  }),
  /** Asks the supervisor to inject faults, now or later; each ends by itself. */
  z.strictObject({ kind: z.literal('fault'), faults: z.array(FaultPlan).min(1).max(FAULTS_MAX) }),
  z.strictObject({ kind: z.literal('listFaults') }),
  /** Asks the supervisor to end one fault early, or all. */
  z.strictObject({ kind: z.literal('clearFaults'), id: z.string().nullable() }),
  /** Asks the supervisor to give the named validator an empty data folder, and so new keys. */
  z.strictObject({ kind: z.literal('replace'), validator: z.string() }),
  /** Asks the supervisor to keep running after its launcher exits. */
  z.strictObject({ kind: z.literal('detach') }),
  /** Asks the supervisor to stop every validator and exit. */
  z.strictObject({ kind: z.literal('stop') }),
])
export type ControlRequest = z.infer<typeof ControlRequest>
/** A control request that injects, lists or clears faults. */
export type FaultRequest = Extract<ControlRequest, { kind: 'fault' | 'listFaults' | 'clearFaults' }>

const ControlAnswer = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('status'), status: TestnetStatus }),
  z.strictObject({ kind: z.literal('faults'), faults: z.array(FaultStatus) }),
  /**
   * The supervisor's answer with the validators' poll histories, as a map in V8's serialization and
   * base64, since JSON has no bigints.
   */
  z.strictObject({ kind: z.literal('polls'), histories: z.string() }),
  z.strictObject({ kind: z.literal('refused'), message: z.string() }),
])
/** The supervisor's answer, one JSON line. */
export type ControlAnswer = z.infer<typeof ControlAnswer>

const LINE_CHARACTERS_MAX = 16_000_000
/**
 * The default time to wait for a hanging supervisor; a dead one closes its socket at once. It is
 * long because on a busy machine either side can stall: the supervisor while it spawns validators
 * and syncs its state, and the caller while it generates load.
 */
const ANSWER_TIMEOUT_MS = 120_000

/** Serves control requests on a Unix socket, which only the owner of the folder can reach. */
export function serveSupervisorSocket(
  path: string,
  answer: (request: ControlRequest) => Promise<ControlAnswer>,
): Server {
  rmSync(path, { force: true }) // The claim on the folder says that nobody listens there any more.
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy()) // A command that went away needs no answer.
    readLine(socket, (line) => {
      void answerControlLine(line, answer).then((reply) => socket.end(`${JSON.stringify(reply)}\n`))
    })
  })
  server.listen(path)
  return server
}

async function answerControlLine(
  line: string,
  answer: (request: ControlRequest) => Promise<ControlAnswer>,
): Promise<ControlAnswer> {
  try {
    return await answer(ControlRequest.parse(JSON.parse(line)))
  } catch (error) {
    return { kind: 'refused', message: errorMessage(error) }
  }
}

/**
 * Sends a control request to a supervisor, and returns the testnet's status after it.
 * @throws {LocalError} when it does not answer or refuses.
 */
export async function askSupervisor(
  path: string,
  request: Exclude<ControlRequest, FaultRequest | { kind: 'poll' }>,
  timeoutMs = ANSWER_TIMEOUT_MS,
): Promise<TestnetStatus> {
  const answer = await sendControlRequest(path, request, timeoutMs)
  if (answer.kind === 'status') return answer.status
  throw new LocalError('notRunning', 'The supervisor sent an unexpected reply.')
}

/**
 * Sends a fault request to a supervisor. Returns the faults that were added, or for another request
 * all that it remembers.
 * @throws {LocalError} when it does not answer or refuses.
 */
export async function askSupervisorAboutFaults(
  path: string,
  request: FaultRequest,
): Promise<readonly FaultStatus[]> {
  const answer = await sendControlRequest(path, request, ANSWER_TIMEOUT_MS)
  if (answer.kind === 'faults') return answer.faults
  throw new LocalError('notRunning', 'The supervisor sent an unexpected reply.')
}

/**
 * Has a supervisor poll its validators, and returns their histories by name. There are none if it
 * does not answer, as when it has just ended.
 */
export async function fetchPollHistories(
  path: string,
  timeoutMs: number,
): Promise<Map<string, History>> {
  const answer = await sendControlRequest(path, { kind: 'poll' }, timeoutMs).catch(() => null)
  return answer?.kind === 'polls' ? deserialize(Buffer.from(answer.histories, 'base64')) : new Map()
}

async function sendControlRequest(
  path: string,
  request: ControlRequest,
  timeoutMs: number,
): Promise<Exclude<ControlAnswer, { kind: 'refused' }>> {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  using _ = printWaits('the supervisor of the testnet has not answered')
  const socket = connect(path)
  socket.setTimeout(timeoutMs, () => socket.destroy(new Error('it did not answer in time')))
  socket.once('error', reject)
  socket.once('close', () => reject(new Error('it closed the connection')))
  readLine(socket, resolve)
  socket.write(`${JSON.stringify(request)}\n`)
  try {
    const reply = ControlAnswer.parse(JSON.parse(await promise))
    if (reply.kind !== 'refused') return reply
    throw new LocalError('unsupported', reply.message)
  } catch (error) {
    if (error instanceof LocalError) throw error
    const reason = errorMessage(error)
    throw new LocalError(
      'notRunning',
      `The supervisor of the testnet cannot be reached (${reason}).`,
      { cause: error },
    )
  } finally {
    socket.destroy()
  }
}

function readLine(socket: Socket, take: (line: string) => void): void {
  let text = ''
  socket.setEncoding('utf8')
  socket.on('data', (chunk: string) => {
    text += chunk
    const end = text.indexOf('\n')
    if (end >= 0) take(text.slice(0, end))
    else if (text.length > LINE_CHARACTERS_MAX) socket.destroy()
  })
}
