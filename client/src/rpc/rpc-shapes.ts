import * as z from 'zod'
import { bytesOfHex } from '@shardnet/protocol/primitives'

/**
 * Builds a schema that decodes hexadecimal text into `length` bytes, or by default into any number
 * but 0. Decoding also validates: a regular expression would scan a transaction's text a second
 * time, and would scan a mebibyte that is too long anyway.
 */
const hexBytesSchema = (schema: z.ZodString, expected: string, length?: number) =>
  schema.transform((text, context) => {
    const digits = text.startsWith('0x') ? text.slice(2) : text
    try {
      if (digits !== '' && digits.length === 2 * (length ?? digits.length / 2))
        return bytesOfHex(digits)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
    }
    context.addIssue({ code: 'custom', message: expected })
    return z.NEVER
  })

/** Schema of a parameter of 32 bytes, given as hexadecimal text. */
export const bytes32 = hexBytesSchema(z.string(), 'expected 32 bytes as hexadecimal text', 32).meta(
  {
    title: '32 bytes',
  },
)
export const boundedBytes = (lengthMax: number) =>
  hexBytesSchema(
    z.string().max(2 * lengthMax + 2),
    'expected hexadecimal text of even length',
  ).meta({
    title: 'bytes',
  })

/** Schema of the lowest block height that a JSON-RPC lookup of a transaction or deal searches. */
export const searchedFrom = z
  .int()
  .min(0)
  .default(1)
  .describe('the lowest height at which it can have happened, such as the height when it was sent')

/** Schema of a non-negative integer in a JSON-RPC result. */
export const whole = z.int().min(0)
/** Schema of a hash in a result: 64 lower-case hexadecimal digits. */
export const hash = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .meta({ title: '32 bytes' })
export const hex = z
  .string()
  .regex(/^[0-9a-f]*$/)
  .refine((text) => text.length % 2 === 0)
  .meta({ title: 'bytes' })
export const amount = z
  .string()
  .regex(/^\d{1,20}$/)
  .transform(BigInt)
  .meta({ title: 'decimal text' })
const bits = z
  .string()
  .regex(/^0x[0-9a-f]{1,16}$/)
  .transform(BigInt)
  .meta({ title: '`0x…`' })
export const listOf = <T extends z.ZodType>(item: T) => z.array(item).readonly()
/** Schema of an account in the executed state. */
export const accountSchema = () =>
  z.object({
    height: whole.describe('height of the executed state'),
    balance: amount,
    nonceBase: whole.describe('the lowest nonce that is not used'),
    nonceBitmap: bits.describe('bit i: nonceBase + i is used'),
  })
