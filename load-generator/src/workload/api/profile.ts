/**
 * The parts of a profile of a testnet's own transactions: fields for `spec.workload`, and a source
 * of drafts. A `Draft` names an operation and its accounts, by shard and index, and has no nonce,
 * validity or signature, so the driver and the model can use the same draws. A
 * source must give the same drafts for the same settings, context and send times, because several
 * generators draw one schedule independently. `fields.ts` has the fields that several profiles
 * share.
 *
 * The two other files are the API for users: `own-profile.ts` for a profile or a placement, and
 * `application.ts` for contracts on Ethereum chains, which the built-in applications use too. The
 * npm package ships these two as the types of `shardnet/profile`.
 */
import type { z } from 'zod'
import { transactionKind } from '@shardnet/protocol/wire'
import type { PlacementFacts, ReplayFacts } from '../../result/replay-shape.ts'
import type { Arrivals } from '../arrivals/arrivals.ts'

/** The accounts that a workload may draw from. */
export interface AccountSpace {
  readonly shards: number
  readonly accountsPerShard: number
}

const { transfer, put, compareAndSet, get, lock } = transactionKind
/** The kinds of drafted transaction, by their numbers on the wire; a deal is two locks. */
export const draftKind = { transfer, put, compareAndSet, get, deal: lock } as const
export type DraftKind = (typeof draftKind)[keyof typeof draftKind]

/** The length in bytes of the numbers that a load writes into cells. */
export const CELL_VALUE_BYTES = 8

/** One transaction as drawn: its operation and accounts, without nonce, validity and signature. */
export interface Draft {
  readonly kind: DraftKind
  readonly payerShard: number
  readonly payerIndex: number
  /** The shard of a transfer's payee or of a deal's second payer; otherwise the payer's own. */
  readonly payeeShard: number
  readonly payeeIndex: number
  /** The amount that the payer pays the payee; 0 for an operation on a cell. */
  readonly amount: number
  /**
   * The number of the cell that a transaction reads or writes, among those of the payer's shard; 0
   * for a transfer.
   */
  readonly cell: number
  /**
   * The value to write into a cell, or the amount that a deal's second payer pays the first; 0 for
   * none.
   */
  readonly value: number
  /** The value that a compareAndSet expects; 0 for a cell that does not exist yet. */
  readonly expected: number
  readonly payloadBytes: number
  /** A random number that selects the payload's bytes. */
  readonly salt: number
}

/** Drafts a transfer of amount 1 without payload. Each account is given as `[shard, index]`. */
export function draftUnitTransfer(
  [payerShard, payerIndex]: readonly [number, number],
  [payeeShard, payeeIndex]: readonly [number, number],
  salt: number,
): Draft {
  return {
    kind: draftKind.transfer,
    payerShard,
    payerIndex,
    payeeShard,
    payeeIndex,
    amount: 1,
    cell: 0,
    value: 0,
    expected: 0,
    payloadBytes: 0,
    salt,
  }
}

/**
 * Produces drafts one after the other, as a function of its settings, its seed and the number of
 * earlier drafts.
 */
export interface DraftSource {
  /** Draws the transaction that is to be sent `scheduledMs` after the start of the run. */
  next(scheduledMs: number): Draft
}

/** A field of a workload document that belongs to some of the profiles. */
export interface Field<Written = unknown, Resolved = unknown> {
  /** The schema of a workload field, with a description that names its default. */
  readonly schema: z.ZodType<Written>
  readonly fallback: Written
  resolve(written: Written): Resolved
}
export type Fields = Readonly<Record<string, Field>>

/** The values of a profile's fields as users write them. */
export type Written<F extends Fields> = { readonly [Name in keyof F]: F[Name]['fallback'] }
/** The values of a profile's fields after they are resolved. */
export type Settings<F extends Fields> = {
  readonly [Name in keyof F]: ReturnType<F[Name]['resolve']>
}

/** Transfers and moves between accounts, which are numbered by their first use. */
export interface PlacedTransfers {
  /** The account numbers of the transfers, flattened: payer, payee, payer, payee, and so on. */
  readonly pairs: Uint32Array
  /**
   * For each account of a replay, a number whose remainder by the number of shards is the account's
   * shard.
   */
  readonly homes: Uint32Array
  /**
   * A replay's account moves in order, flattened: the index of the next transfer, old account, new
   * account.
   */
  readonly moves: Uint32Array
}

/** The recorded or synthetic transfers that a load replays, with their send times. */
export interface Replay extends PlacedTransfers {
  /** The send time of each transfer in ms after the first; null if the files have no times. */
  readonly timesMs: Float64Array | null
  /**
   * The highest shard number in a replay's CSV files, and the CSV cell that has it; null without
   * shard columns.
   */
  readonly shardMax: { readonly shard: number; readonly path: string } | null
  /** The facts about the trace's files, for the result; absent for a synthetic trace. */
  readonly facts?: ReplayFacts | undefined
  /** The index of a replay's first transfer to send; 0 by default. */
  readonly first?: number
  /** After a resharding: each account's shard, and its index there. By default `homes` decides. */
  readonly places?: { readonly shards: Uint32Array; readonly indexes: Uint32Array }
}

/** The number of shards for which an account placement has run, and its facts for the result. */
export interface PlacedAccounts {
  readonly shards: number
  readonly facts: PlacementFacts
}

/** The JavaScript file of a user's profile. */
export interface ProfileModule {
  readonly file: string
  /** The file's code, in which the imports of artefacts are replaced by their content. */
  readonly text: string
  /**
   * Whether the user's file is an application on Ethereum chains, which is so if its default export
   * is async.
   */
  readonly isApplication: boolean
  /** The SHA-256 hash of the code of the user's profile, in hexadecimal digits. */
  readonly sha256: string
  /**
   * The load's send times, which are passed to a user's profile when it is checked before a run.
   */
  readonly arrivals: Arrivals
}

/** The inputs of a draft source, beside the settings of its profile. */
export interface SourceContext {
  readonly seed: number
  /**
   * The seed of the choices that must stay the same in all trials and stages of a load; `seed` by
   * default.
   */
  readonly firstSeed?: number | undefined
  readonly space: AccountSpace
  /** The transfers to send; set for the profile `replay`, and with `accountPlacement`. */
  readonly replay?: Replay | undefined
  /** The user's JavaScript file; set only for the profile `module`. */
  readonly module?: ProfileModule | undefined
}

/** One kind of load: its summary, its fields, and a deterministic source of drafts. */
export interface Profile<F extends Fields = Fields> {
  readonly summary: string
  readonly fields: F
  source(settings: Settings<F>, context: SourceContext): DraftSource
  /** Returns the length of the longest payload that the profile makes. */
  payloadBytesMax(settings: Settings<F>): number
}

/** Returns its argument, so that the compiler infers the profile's fields. */
export function defineProfile<F extends Fields>(profile: Profile<F>): Profile<F> {
  return profile
}
