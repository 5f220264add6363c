import { FAULT_ACTIONS, SHARDS_MAX, VALIDATORS_PER_SHARD_MAX } from '@shardnet/node/config'
import { z } from 'zod'
import {
  API_VERSION,
  duration,
  oneOf,
  percent,
  quantity,
  resourceName,
  wholeNumber,
} from './field.ts'
import { Metadata } from './metadata.ts'

const Selector = z.strictObject({
  all: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe('Every validator. A kill, pause or partition names its victims, or sets this field.'),
  shards: z
    .array(wholeNumber(0, SHARDS_MAX - 1))
    .max(64)
    .optional()
    .describe('Only these shards; all when left out.'),
  validators: z
    .array(wholeNumber(0, VALIDATORS_PER_SHARD_MAX - 1))
    .max(64)
    .optional()
    .describe('Only these indexes in each committee; all when left out.'),
  role: oneOf(['Proposer', 'FaultyMinority'])
    .optional()
    .describe('The proposer of the moment, or f validators of each shard.'),
})

const fields = {
  action: oneOf(FAULT_ACTIONS).describe('What is done.'),
  selector: Selector.prefault({}).describe('To which validators.'),
  at: duration().optional().describe('How long after the start; at once when left out.'),
  for: duration()
    .optional()
    .describe('How long; a kill needs none, with one the validator stays down so long.'),
  latency: duration().optional().describe('Delay of each message (delay).'),
  jitter: duration()
    .optional()
    .describe('Up to so much more delay, drawn for each message; order is kept (delay).'),
  share: percent().optional().describe('Share of messages that are dropped (loss).'),
  bytesPerSecond: quantity()
    .optional()
    .describe('Bytes that pass each second on each link (bandwidth).'),
  direction: oneOf(['Both', 'Outbound', 'Inbound'])
    .optional()
    .describe('Which messages of the validators suffer; both when left out (faults of links).'),
}

/** One fault inside a LoadTest. */
export const FaultPlan = z.strictObject(fields)
export type FaultPlan = z.infer<typeof FaultPlan>

/** One fault on a running testnet; always undone. */
export const Fault = z.strictObject({
  apiVersion: z.literal(API_VERSION).describe('Version of the kind.'),
  kind: z.literal('Fault').describe('The kind.'),
  metadata: Metadata.describe('Name of the fault.'),
  spec: z
    .strictObject({ testnet: resourceName().describe('Testnet that suffers it.'), ...fields })
    .describe('What happens to whom, and for how long.'),
})
export type Fault = z.infer<typeof Fault>
