import { parentPort } from 'node:worker_threads'
import { program } from '../src/main.ts'
import { runIn, type MockFaults } from './mock-run.ts'

// Pulumi keeps a stack trace for every promise; nobody reads them here, and they are most of the
// time that a run takes.
Error.stackTraceLimit = 0

/** One run that a test asks for. */
export interface MockRequest {
  readonly id: number
  readonly config: Readonly<Record<string, unknown>>
  readonly faults: MockFaults
}

let turn: Promise<void> = Promise.resolve()

async function answer(before: Promise<void>, { id, config, faults }: MockRequest): Promise<void> {
  await before
  const { state = '{"deployment":{}}' } = faults
  const run = await runIn(config, () => program(() => Promise.resolve(state)), faults)
  parentPort?.postMessage({ id, run }, [])
}

// The SDK has one state for the whole thread: runs take turns.
parentPort?.on('message', (request: MockRequest) => {
  turn = answer(turn, request)
})
