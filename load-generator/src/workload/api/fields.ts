import { z } from 'zod'
import type { Field } from './profile.ts'

/**
 * Bytes of payload that one transaction may carry (docs/reference/wire-format.md); a genesis may
 * allow less.
 */
export const PAYLOAD_BYTES_MAX = 65_536

/** A share of the whole as people write it, from 0% to 100%. */
export const Percent = z
  .string()
  .max(16)
  .regex(/^(100(\.0+)?|\d{1,2}(\.\d+)?)%$/, 'expected a percentage from 0% to 100%, such as 30%')
  .meta({ patternErrorMessage: 'a percentage from 0% to 100%, such as 30%' })

/** Converts a percentage such as `30%` to a fraction from 0 to 1. */
export function shareOf(percent: string): number {
  return Number.parseFloat(percent) / 100
}

/** A share in percent. */
export function shareField(fallback: string, text: string): Field<string, number> {
  return {
    schema: Percent.describe(`${text} ${fallback} if left out.`),
    fallback,
    resolve: shareOf,
  }
}

/** A whole number in a range. */
export function countField(
  range: { readonly min: number; readonly max: number },
  fallback: number,
  text: string,
): Field<number, number> {
  const schema = z.int().min(range.min).max(range.max)
  return {
    schema: schema.describe(`${text} ${fallback} if left out.`),
    fallback,
    resolve: (count) => count,
  }
}

/** Share of transfers between shards: one field of all profiles that make transfers. */
export const crossShardField = shareField(
  '30%',
  'Share of transfers whose payee lives in another shard.',
)
/** Share of transfers that are deals instead; every profile with `crossShard` has it. */
export const dealsField = shareField(
  '0%',
  'Share of transfers that are deals instead: two payers, in two shards where there are several, pay each other.',
)
/** How often each account takes part: uniformly, or the i-th most popular in proportion to 1/i. */
export const accountsField: Field<'uniform' | 'zipf', 'uniform' | 'zipf'> = {
  schema: z
    .enum(['uniform', 'zipf'])
    .describe('Distribution of the transactions over the accounts. uniform if left out.'),
  fallback: 'uniform',
  resolve: (kind) => kind,
}
