import { z } from 'zod'

/** Recorded fields of a JSON value. A later release may add others. */
const Fields = z.record(z.string(), z.unknown())

const Ledger = z.object({
  networkId: z.string(),
  /** The balances by account. The first account pays the last one in the check. */
  balances: z.record(z.string(), z.string()),
  cells: z.array(z.object({ cell: z.string(), from: z.string(), value: z.string() })).default([]),
})
/** The values that a testnet or its snapshots hold. */
export type Ledger = z.infer<typeof Ledger>

const Ethereum = z.object({
  calls: z.array(
    z.object({
      chain: z.int(),
      method: z.string(),
      params: z.array(z.unknown()),
      result: z.unknown(),
    }),
  ),
  /** Signed transactions that were never sent, each with a call that shows its effect. */
  next: z.array(z.object({ chain: z.int(), raw: z.string(), call: Fields, result: z.string() })),
})
/** The answers of a testnet's Ethereum chains. */
export type Ethereum = z.infer<typeof Ethereum>

const Outcome = z.object({ exitCode: z.int(), figures: Fields })
/** The outcomes of `report show`, by the report's folder. */
const Reports = z.record(z.string(), Outcome)

/** The schema of a file `NAME.expect.json`: the values that a release read from its archive. */
export const Expectation = z.discriminatedUnion('kind', [
  Ledger.extend({
    kind: z.literal('testnet'),
    name: z.string(),
    heights: z.array(z.int()),
    transactions: z.array(z.looseObject({ id: z.string(), result: z.string() })),
    ethereum: Ethereum.optional(),
  }),
  Ledger.extend({ kind: z.literal('snapshots'), files: z.record(z.string(), Fields) }),
  z.object({ kind: z.literal('results'), reports: Reports }),
  z.object({
    kind: z.literal('sweep'),
    reports: Reports,
    diff: Outcome.extend({ a: z.string(), b: z.string() }),
  }),
  z.object({ kind: z.literal('dump'), files: z.record(z.string(), Fields) }),
])
/** The values that a release read from one of its archives. */
export type Expectation<Kind = string> = Extract<z.infer<typeof Expectation>, { kind: Kind }>
