import { z } from 'zod'

/**
 * The key, in the Secret of a safety check's Job, of the secret behind all tokens for reading
 * validators' data.
 */
export const DATA_SECRET_KEY = 'data-secret'

/** The mounts of the pod of a safety check. */
export const SAFETY_PATHS = {
  /**
   * The folder in which a safety check's pod mounts its Job's Secret, which gives access to the
   * validators' data.
   */
  tokens: '/etc/shardnet/tokens',
  /** The folder for a safety check's copies of the validators' data. */
  scratch: '/tmp',
  genesis: (generation: number) => `/etc/shardnet/genesis-${generation}`,
  /**
   * The folder at which the safety check's pod mounts a generation's validator addresses, if these
   * validators are in another cluster.
   */
  book: (generation: number) => `/etc/shardnet/validators-${generation}`,
} as const

/** The schema of the configuration of a safety check's pod, in the variable `SHARDNET_SAFETY`. */
export const SafetyPod = z.strictObject({
  /** The generations that had validators when the safety check began, oldest first. */
  generations: z.array(
    z.strictObject({
      generation: z.int().min(1),
      genesisParts: z.int().min(1),
      /** Host and port of a validator, with {shard} and {validator} in it. */
      httpHost: z.string(),
      /** Whether some validators may be of 0.5.0, since they run another image than this pod. */
      mayLackTls: z.boolean(),
    }),
  ),
  /** The generation that served when the safety check began. */
  serving: z.int().min(1),
  /** The number of pieces, each with some of the shards. A pod checks the one of its index. */
  pieces: z.int().min(1),
  /**
   * A time before the Job was created, up to which everything is compared, in Unix milliseconds.
   */
  orderedMs: z.number(),
  /** Maximum total size of one pod's copies of the validators' data, in bytes. */
  bytesMax: z.int().min(1),
})
export type SafetyPod = z.infer<typeof SafetyPod>
