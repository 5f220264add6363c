import { z } from 'zod'
import { SeatNumber, ShardNumber } from '@shardnet/client/genesis'
import type { Seat } from '@shardnet/protocol/wire'

/** The longest duration of a link rule, one day, so that a forgotten fault ends. */
const LINK_RULE_MS_MAX = 86_400_000
export const LINK_RULES_MAX = 64
const PEERS_MAX = 4_096
/** A network has at most so many shards, and a shard so many validators. */
const NUMBERS_MAX = 1_024
const LATENCY_MS_MAX = 60_000
/**
 * The maximum bandwidth that a link rule may set. A higher one would slow no loopback or cloud
 * link.
 */
const BYTES_PER_SECOND_MAX = 10_000_000_000

/** Schema of a link rule's name. A rule replaces an earlier one of the same name. */
const LinkRuleId = z
  .string()
  .regex(/^[a-z0-9][-a-z0-9]{0,62}$/, 'at most 63 small letters, digits and dashes')

/** Schema of a group of peers: the validators with these indices in each of these shards. */
const PeerGroup = z.strictObject({
  shards: z.array(ShardNumber).min(1).max(NUMBERS_MAX),
  validators: z.array(SeatNumber).min(1).max(NUMBERS_MAX),
})
/** A group of peers: the validators with these indices in each of these shards. */
export type PeerGroup = z.infer<typeof PeerGroup>

const effects = {
  isPartitioned: z
    .boolean()
    .default(false)
    .describe('No frame passes; the connection itself stays.'),
  latencyMs: z.int().min(0).max(LATENCY_MS_MAX).default(0).describe('Added to every frame.'),
  jitterMs: z
    .int()
    .min(0)
    .max(LATENCY_MS_MAX)
    .default(0)
    .describe('Up to so much more, evenly drawn for each frame.'),
  reorders: z
    .boolean()
    .default(false)
    .describe('Jitter lets frames overtake each other; else a frame waits for those before it.'),
  loss: z.number().min(0).max(1).default(0).describe('Share of the frames that vanish.'),
  bytesPerSecond: z
    .int()
    .min(1)
    .max(BYTES_PER_SECOND_MAX)
    .nullable()
    .default(null)
    .describe('Bytes that pass each second, all purposes of a link together.'),
  isShared: z
    .boolean()
    .optional()
    .describe('The links of a direction have bytesPerSecond together, as behind one uplink.'),
}

const fields = {
  id: LinkRuleId,
  direction: z.enum(['outbound', 'inbound', 'both']).default('both'),
  peers: z
    .union(
      [
        z.literal('all'),
        z
          .array(z.strictObject({ shard: ShardNumber, validator: SeatNumber }))
          .min(1)
          .max(PEERS_MAX),
        z.strictObject({ allExcept: z.array(PeerGroup).min(1).max(NUMBERS_MAX) }),
      ],
      {
        error: `"all", 1 to ${PEERS_MAX} seats of shard and validator, or allExcept with groups of shards and validators`,
      },
    )
    .describe('Identities at the other end of the links.'),
  ...effects,
}

/**
 * Schema of a fault on a validator's links (partition, delay, loss, bandwidth), with its expiry
 * time.
 */
export const LinkRule = z.strictObject({
  ...fields,
  untilMs: z.number().min(0).describe('Milliseconds since 1970 on the clock of the validator.'),
})
/** A fault on a validator's links (partition, delay, loss, bandwidth), with its expiry time. */
export type LinkRule = z.infer<typeof LinkRule>

/** Whether the `peers` of a link rule include a validator. */
export function includesPeer(peers: LinkRule['peers'], { shard, validator }: Seat): boolean {
  if (peers === 'all') return true
  if (Array.isArray(peers))
    return peers.some((peer) => peer.shard === shard && peer.validator === validator)
  return !peers.allExcept.some(
    ({ shards, validators }) => shards.includes(shard) && validators.includes(validator),
  )
}

/** Schema of a request for a link rule. It has a duration, so that clocks need not agree. */
const LinkRuleOrder = z
  .strictObject({ ...fields, forMs: z.int().min(1).max(LINK_RULE_MS_MAX) })
  .superRefine((rule, context) => {
    const changes =
      rule.isPartitioned ||
      rule.latencyMs > 0 ||
      rule.jitterMs > 0 ||
      rule.loss > 0 ||
      rule.bytesPerSecond !== null
    if (!changes) {
      const message =
        'at least one of isPartitioned, latencyMs, jitterMs, loss, bytesPerSecond with an effect'
      context.addIssue({ code: 'custom', path: [], message })
    }
    if (rule.isShared === true && rule.bytesPerSecond === null) {
      const message = 'no isShared without bytesPerSecond'
      context.addIssue({ code: 'custom', path: ['isShared'], message })
    }
    if (rule.reorders && rule.jitterMs === 0) {
      const message = 'no reorders without jitterMs'
      context.addIssue({ code: 'custom', path: ['reorders'], message })
    }
  })
/** A request for a link rule. It has a duration, `forMs`, so that clocks need not agree. */
export type LinkRuleOrder = z.input<typeof LinkRuleOrder>

/** Schema of the body of `PUT /v1/links`: the link rules (network faults) to add to a validator. */
export const LinkRuleOrders = z.strictObject({
  rules: z.array(LinkRuleOrder).min(1).max(LINK_RULES_MAX),
})

/** Answer of every request about links: the rules that are in force now. */
export const LinkRules = z.strictObject({ rules: z.array(LinkRule) })

const PAUSE_MS_MAX = 60_000

/** Schema of the body of `POST /v1/pause`: the time for which to freeze a validator. */
export const PauseOrder = z.strictObject({ forMs: z.int().min(1).max(PAUSE_MS_MAX) })

/** The longest CPU profile that a validator records. */
export const PROFILE_MS_MAX = 300_000

/** Schema of the query of `GET /v1/profile`: the time for which to record a CPU profile. */
export const ProfileOrder = z.strictObject({
  forMs: z.coerce.number().int().min(1).max(PROFILE_MS_MAX),
})

/**
 * Schema of the body of `PUT /v1/holds/ID`: the time for which a restarted validator is kept from
 * starting.
 */
export const HoldOrder = z.strictObject({ forMs: z.int().min(1).max(LINK_RULE_MS_MAX) })

/**
 * Schema of the answer to every request about holds, which keep a restarted validator from
 * starting: whether it is running.
 */
export const HoldAnswer = z.strictObject({
  isRunning: z.boolean().describe('False in a process that a hold keeps from starting.'),
})

/** The body of `POST /v1/pings`: the ids of the peers to ping, all at once. */
export const PingOrder = z.strictObject({
  peers: z.array(z.strictObject({ shard: z.int().min(0), validator: z.int().min(0) })).max(64),
})

/** The response of `POST /v1/pings`: each peer's round trip in ms, or null if it did not answer. */
export const PingAnswer = z.looseObject({ roundTripsMs: z.array(z.number().nullable()) })
