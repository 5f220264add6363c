import { must } from '@shardnet/protocol/primitives'
import { z } from 'zod'
import { ChainInputError } from '../../workload/profiles/chain-spec.ts'
import { parseJsonOrNull } from '../../common/parsed-json.ts'
import type { Chain, Signed, Source } from './chain.ts'

const Line = z.object({ raw: z.string().min(1), sender: z.string().nullish() })
/** The most unsent transactions of a signed file that are tried as the write after a load. */
const SPARES_MAX = 16
const FORM =
  'a JSON object on each line, with raw as 0x and hex or as base64, and optionally sender'

/**
 * Parses a file of signed transactions, with one JSON object a line. Those of one sender keep their
 * order.
 * @throws {ChainInputError} with the number of the first bad line, and nothing of its text: a key
 * may have been given by mistake.
 */
export function parseSignedFile(text: string, chain: Pick<Chain, 'encode'>): readonly Signed[] {
  const senders = new Map<string | number, number>()
  const lineOf = new Map<string, number>()
  return text.split('\n').flatMap((line, index) => {
    if (line.trim() === '') return []
    const { data } = Line.safeParse(parseJsonOrNull(line))
    const bytes = data === undefined ? null : decodeRaw(data.raw)
    if (bytes === null)
      throw ChainInputError.of('file', FORM, `an invalid entry in line ${index + 1}`)
    const encoded = must(chain.encode?.(bytes), 'the chain has the profile signed')
    if (lineOf.has(encoded.id)) {
      const got = `the transaction of line ${lineOf.get(encoded.id)} again in line ${index + 1}`
      throw ChainInputError.of('file', 'each transaction once', got)
    }
    lineOf.set(encoded.id, index + 1)
    const name = data?.sender?.toLowerCase() ?? index
    const sender = senders.get(name) ?? senders.size
    senders.set(name, sender)
    return { ...encoded, sender, nonce: index }
  })
}

/** Decodes hex or base64 strictly; null if invalid. `Buffer.from` alone would skip bad input. */
function decodeRaw(raw: string): Buffer | null {
  const isHex = raw.startsWith('0x')
  const [text, encoding] = isHex
    ? [raw.slice(2).toLowerCase(), 'hex' as const]
    : [raw, 'base64' as const]
  const bytes = Buffer.from(text, encoding)
  return bytes.length > 0 && bytes.toString(encoding) === text ? bytes : null
}

/** Takes the first transactions of a signed file that the load has not sent. */
export async function takeSpares(source: Source, signal: AbortSignal): Promise<readonly Signed[]> {
  await source.begin(0, signal)
  return Array.from({ length: SPARES_MAX }, () => source.next() ?? []).flat()
}

/**
 * Creates a source that supplies the transactions in their order. A later run begins with those
 * that no node accepted.
 */
export function createSignedTransactionSource(transactions: readonly Signed[]): Source {
  let left = transactions.toReversed()
  const unsent: Signed[] = []
  let isFirst = true
  return {
    begin(count) {
      left = [...left, ...unsent.splice(0).sort((a, b) => b.nonce - a.nonce)]
      // The first run was checked against the file exactly, and `count` is only a bound.
      const isEnough = isFirst || left.length >= count
      isFirst = false
      const reason = `The file has ${left.length} transactions left, and the next run may need ${count}.`
      return Promise.resolve(isEnough ? null : reason)
    },
    next: () => left.pop() ?? null,
    giveBack: (transaction) => void unsent.push(transaction),
  }
}
