import * as z from 'zod'
import {
  BATCH_BYTES_MAX,
  type CertificateScheme,
  LISTED_VOTES_MAX,
  PAYEES_MAX,
  PAYLOAD_BYTES_MAX,
  faultyMaxOf,
} from '@shardnet/protocol/wire'

/**
 * The smallest value that a genesis may give `epochBytes`, the amount of ordered data that ends an
 * epoch.
 */
export const EPOCH_BYTES_MIN = 65_536

/**
 * The smallest default of `outboxWindow`, the limit on unacknowledged messages to one shard; it
 * holds from 16 shards on.
 */
const PAIR_WINDOW_MIN = 16_384
/**
 * The default limit on a shard's unacknowledged outbox messages to all other shards together, with
 * up to 16 shards.
 */
const SHARD_WINDOW = 15 * PAIR_WINDOW_MIN

const milliseconds = (minimum: number, maximum: number) => z.int().min(minimum).max(maximum)

/** Schema of the protocol parameters in a genesis. Every field has a default. */
export const ProtocolParameters = z
  .strictObject({
    viewTimeoutMs: milliseconds(100, 600_000)
      .default(2_000)
      .describe('A view that made no progress for this long is skipped.'),
    idleBlockIntervalMs: milliseconds(10, 300_000)
      .default(1_000)
      .describe(
        'A shard without work makes one empty block in this time; while nobody waits for a block it may sleep longer, 9 s in all with the defaults.',
      ),
    blockIntervalMs: milliseconds(0, 60_000)
      .default(10)
      .describe(
        'Minimum time between proposals; validators lengthen it according to the cost of their ' +
          'blocks.',
      ),
    batchBytesMax: z
      .int()
      .min(1_024)
      .max(BATCH_BYTES_MAX)
      .default(524_288)
      .describe('A batch of transactions is sent when it reaches this size, at the latest.'),
    batchAgeMs: milliseconds(1, 10_000)
      .default(50)
      .describe(
        'A batch is sent when it reaches this age, at the latest. At light load, of up to 200 to 650 kB a second, a shard needs no batches, and this has no effect.',
      ),
    payloadBytesMax: z
      .int()
      .min(0)
      .max(PAYLOAD_BYTES_MAX)
      .default(65_536)
      .describe('Maximum payload of one transaction in bytes.'),
    outboxWindow: z
      .int()
      .min(PAYEES_MAX)
      .max(1_048_576)
      .default(PAIR_WINDOW_MIN)
      .describe('Maximum number of unacknowledged messages from one shard to another.'),
    networkDelayMs: milliseconds(1, 60_000)
      .default(100)
      .describe('Assumed longest delay of a message while the network is healthy.'),
    epochBlocks: z
      .int()
      .min(0)
      .max(1_000_000)
      .default(10_800)
      .describe(
        'An epoch closes after this many blocks; 0 is one epoch for ever, without pruning.',
      ),
    epochBytes: z
      .int()
      .min(EPOCH_BYTES_MIN)
      .max(2 ** 40)
      .default(536_870_912)
      .describe('An epoch closes earlier when its blocks have ordered this many bytes.'),
    reconfigureEveryMs: milliseconds(0, 2 ** 32 - 1)
      .default(0)
      .describe(
        'Block time between two reconfigurations, which move validators between shards; 0 is ' +
          'never.',
      ),
    // No default: the files of a genesis that does not set it stay as they are.
    routing: z
      .enum(['direct', 'xor'], { error: 'one of "direct", "xor"' })
      .optional()
      .describe(
        'How bundles reach another shard: direct (when left out), or xor, passed on from shard to shard.',
      ),
    certificates: z
      .enum(['ed25519', 'bls'], { error: 'one of "ed25519", "bls"' })
      .optional()
      .describe(
        'How votes are signed: ed25519, where a certificate lists them, or bls, where it has their aggregate. By default ed25519 up to 16 validators a shard, which is its limit, and bls above.',
      ),
  })
  .readonly()
/**
 * Timing, size limits, epoch length, routing and signatures, on which all validators must agree.
 */
export type ProtocolParameters = z.infer<typeof ProtocolParameters>

/**
 * Returns the signature scheme of a network's votes: the configured one, or the default for its
 * committee size.
 */
export function resolveCertificateScheme(network: {
  readonly validatorsPerShard: number
  readonly protocol: Pick<ProtocolParameters, 'certificates'>
}): CertificateScheme {
  const { protocol, validatorsPerShard } = network
  return protocol.certificates ?? (validatorsPerShard <= LISTED_VOTES_MAX ? 'ed25519' : 'bls')
}

/**
 * Returns a testnet's `outboxWindow`, the limit on unacknowledged messages from one shard to
 * another: the configured one, or the default for its number of shards.
 */
export function resolveOutboxWindow(testnet: {
  readonly shards: number
  readonly protocol: { readonly outboxWindow?: number | undefined }
}): number {
  const shared = Math.floor(SHARD_WINDOW / Math.max(1, testnet.shards - 1))
  return testnet.protocol.outboxWindow ?? Math.max(PAIR_WINDOW_MIN, shared)
}

/**
 * The longest time that a sleeping shard goes without a block when the proposer is down too. Status
 * and conditions report a stall 2 s later, so they need not know of sleep.
 */
const BLOCK_GAP_MS_MAX = 11_000
/** The time between the blocks of a sleeping shard, with the default timing. */
const SLEEPING_GAP_MS = 9_000
const STALL_MS_MIN = BLOCK_GAP_MS_MAX + 2_000
/**
 * The smallest `idleBlockIntervalMs` and `epochBlocks` with which shards sleep. A lower value
 * signals that blocks are wanted even without load.
 */
const SLEEPS_FROM = { idleBlockIntervalMs: 1_000, epochBlocks: 1_000 }

/**
 * Computes the milliseconds by which a shard delays an empty block while nobody waits for one:
 * 8,000 with the defaults, and 0 for a network that never sleeps.
 */
export function computeSleepMs(protocol: ProtocolParameters): number {
  const { idleBlockIntervalMs, viewTimeoutMs, epochBlocks } = protocol
  if (idleBlockIntervalMs < SLEEPS_FROM.idleBlockIntervalMs) return 0
  if (epochBlocks > 0 && epochBlocks < SLEEPS_FROM.epochBlocks) return 0
  return Math.max(0, BLOCK_GAP_MS_MAX - viewTimeoutMs - idleBlockIntervalMs)
}

/**
 * Computes the milliseconds without a block after which a shard of `size` members counts as
 * stalled: a sleep, the views of f dead proposers, and one more view. It is at least 13 s.
 * @param timeoutMs the shard's present view timeout, which grows on slow links.
 */
export function computeStallTimeoutMs(timeoutMs: number, size: number): number {
  return Math.max(STALL_MS_MIN, SLEEPING_GAP_MS + (faultyMaxOf(size) + 1) * timeoutMs)
}
