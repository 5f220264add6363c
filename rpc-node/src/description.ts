import { z } from 'zod'
import { FAULT_ACTIONS } from '@shardnet/node/config'

const whole = z.int().min(0)

const NetworkDescription = z.object({
  generation: whole,
  networkId: z.string().regex(/^[0-9a-f]{64}$/),
  shards: whole.min(1),
  validatorsPerShard: whole.min(1),
  /**
   * The `host:port` of each validator's HTTP port, by the shard and the index of its id; null for
   * one that cannot be reached. A shard may have a template with `{validator}` in place of a list.
   */
  addresses: z.array(z.union([z.string(), z.array(z.string().nullable())])),
})
/** One generation of a testnet whose validators run, with their addresses. */
export type NetworkDescription = z.infer<typeof NetworkDescription>

const FaultDescription = z.object({
  /** The id or name by which the user knows the fault. */
  id: z.string(),
  action: z.enum(FAULT_ACTIONS),
  /** A short label, such as `delay 100ms for 10s`. */
  text: z.string(),
  /** The ids of the validators that the fault has hit, as far as they are known. */
  targets: z.array(z.object({ shard: whole, validator: whole })),
  startedAtMs: z.number(),
  /** The time at which the fault ended, or else is due to end. */
  endsAtMs: z.number(),
})
/** An injected fault that has begun, as described to the RPC node. Times are Unix milliseconds. */
export type FaultDescription = z.infer<typeof FaultDescription>

/** Schema of the file by which a supervisor or an operator describes a testnet to its RPC node. */
export const TestnetDescription = z.object({
  name: z.string(),
  /** The origins of web pages that may call the JSON-RPC, or `*` for all. */
  corsOrigins: z.array(z.string()),
  /** The generation that serves; null before it has a genesis. */
  serving: whole.nullable(),
  /** The serving generation, and a successor or predecessor while its validators run. */
  networks: z.array(NetworkDescription),
  /**
   * The active faults, and any that ended recently. The RPC node remembers those that leave the
   * list.
   */
  faults: z.array(FaultDescription),
  /** The resharding that is under way, if any. */
  resharding: z
    .object({
      /** The number of shards after the resharding. */
      shards: whole,
      /**
       * Whether the resharding has paused the testnet, so that no generation accepts transactions.
       */
      isPaused: z.boolean(),
      /**
       * A sentence that gives the step the resharding waits for, or the reason why it is stalled.
       */
      message: z.string(),
    })
    .nullable(),
  /**
   * The operator's finding that network links between validators are broken; absent without one.
   */
  links: z.object({ isPartition: z.boolean(), message: z.string() }).optional(),
})
/**
 * The description of a testnet that its RPC node reads from a file: networks, addresses, faults and
 * resharding. It is read again whenever the file changes.
 */
export type TestnetDescription = z.infer<typeof TestnetDescription>

/** Schema of the mark in an RPC node's data folder (`data-mark.ts`). */
export const DataMark = z.object({ id: z.string().min(1).max(64), count: whole.max(2 ** 31 - 1) })
/** The id of an RPC node's data, and a count that only rises while that data is kept. */
export type DataMark = z.infer<typeof DataMark>

/** Schema of the answer to `GET /api/report`, which is also the heartbeat to a supervisor. */
export const RpcNodeReport = z.object({
  /** The generation that the RPC node serves; null until a validator has given it that genesis. */
  serving: whole.nullable(),
  /**
   * The oldest generation from whose validators the RPC node still needs blocks; 0 while unknown.
   */
  generation: whole,
  /**
   * Whether the RPC node follows the serving generation's blocks. If that is too large, it only
   * forwards calls.
   */
  isFollowing: z.boolean(),
  /**
   * The validators of the serving generation that the RPC node has failed to connect to for some
   * time.
   */
  unreachable: z
    .array(z.object({ shard: whole, validator: whole, address: z.string() }))
    .optional(),
  /** The mark of the data folder. Absent in 0.5.0, and until it could be written. */
  data: DataMark.optional(),
  /** The Ethereum chains, with the fields of `ChainRow`. */
  chains: z.array(
    z.object({
      index: whole,
      failure: z.string().nullable(),
      gap: z.object({ first: whole, last: whole }).nullable(),
    }),
  ),
})
/**
 * An RPC node's status report to its supervisor or operator. It is made without asking a validator.
 */
export type RpcNodeReport = z.infer<typeof RpcNodeReport>

/** Finds the `host:port` of the validator with this id; null if the description has none. */
export function findValidatorAddress(
  { addresses, validatorsPerShard }: NetworkDescription,
  { shard, validator }: { readonly shard: number; readonly validator: number },
): string | null {
  const ofShard = validator < validatorsPerShard ? addresses[shard] : undefined
  if (typeof ofShard === 'string') return ofShard.replace('{validator}', String(validator))
  return ofShard?.[validator] ?? null
}
