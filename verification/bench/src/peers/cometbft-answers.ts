import { z } from 'zod'
import { BenchError } from '../bench-error.ts'

/** CometBFT writes integers of 64 bits as text. */
const Count = z.string().regex(/^\d+$/).transform(Number)

const Failure = z.object({ error: z.object({ message: z.string(), data: z.string().optional() }) })

const Status = z.object({
  sync_info: z.object({ latest_block_height: Count, catching_up: z.boolean() }),
})

const BlockEvent = z.object({
  data: z.object({ value: z.object({ height: Count, num_txs: Count }) }).optional(),
})

const Block = z.object({ block: z.object({ data: z.object({ txs: z.array(z.string()) }) }) })

const Submitted = z.union([z.object({ result: z.object({ hash: z.string() }) }), Failure])

/** Reads an answer to `status`. @throws {BenchError} for an error or another form, as all here. */
export function parseStatus(answer: unknown): { height: number; isCatchingUp: boolean } {
  const { sync_info: sync } = resultOf(Status, answer)
  return { height: sync.latest_block_height, isCatchingUp: sync.catching_up }
}

/**
 * Reads an event `NewBlockEvents`, which a node sends when it has executed and stored a block. Null
 * for the answer to `subscribe`, which may come after the first event.
 */
export function parseBlockEvent(answer: unknown): { height: number; transactions: number } | null {
  const block = resultOf(BlockEvent, answer).data?.value
  return block === undefined ? null : { height: block.height, transactions: block.num_txs }
}

/** Reads the transactions of an answer to `block`. */
export function parseTransactions(answer: unknown): Buffer[] {
  return resultOf(Block, answer).block.data.txs.map((text) => Buffer.from(text, 'base64'))
}

/**
 * Reads an answer to a batch of `broadcast_tx_async`: how many transactions the mempool took. A
 * full mempool is no error.
 */
export function parseAcceptedCount(answer: unknown): number {
  // CometBFT answers a batch of one call without the brackets.
  const answers = parsed(z.array(Submitted), Array.isArray(answer) ? answer : [answer])
  const refusals = answers.flatMap((each) => ('error' in each ? [reasonOf(each)] : []))
  const other = refusals.find((reason) => !/mempool is (?:full|still rechecking)/.test(reason))
  if (other !== undefined) throw new BenchError(`CometBFT refused a transaction: ${other}`)
  return answers.length - refusals.length
}

function resultOf<Result>(shape: z.ZodType<Result>, answer: unknown): Result {
  const failure = Failure.safeParse(answer)
  if (failure.success) throw new BenchError(`CometBFT refused a call: ${reasonOf(failure.data)}`)
  return parsed(shape, parsed(z.object({ result: z.unknown() }), answer).result)
}

function reasonOf({ error }: z.infer<typeof Failure>): string {
  return error.data ?? error.message
}

function parsed<Value>(shape: z.ZodType<Value>, value: unknown): Value {
  const outcome = shape.safeParse(value)
  if (outcome.success) return outcome.data
  throw new BenchError(`CometBFT answered in an unknown form: ${z.prettifyError(outcome.error)}`)
}
